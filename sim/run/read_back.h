/* The final reads. Call it inside world_enter(). */
#ifndef SIM_RUN_READ_BACK_H
#define SIM_RUN_READ_BACK_H

#include "sim/run/run.h"
#include "sim/workload/history.h"

/* Besides this, the result's `final_reads` has the counts of the keys. */
struct read_back_evidence {
	uint64_t nodes, unserved; /* The nodes that were read, and those that missed some read. */
	unsigned views, missed_views; /* Reads of a whole set, log or the like; and required ones
					 that failed. */
	size_t failure; /* The index of the last completion of a required read that is missing, or
			   0. */
	bool timed_out; /* That read is of a key, and got no response. */
	bool keys_required; /* The cluster had to serve every written key. */
	bool incomplete;    /* A node stayed stale, or a read that was not required is missing. */
};

/* Performs the final reads of any workload. No operation may be open. It reports nothing. */
void read_back_run(struct theatre *theatre, struct read_back_evidence *evidence);

#endif
