/* The final reads. Call it inside world_enter(). */
#ifndef SIM_RUN_AFTER_HEAL_READ_BACK_H
#define SIM_RUN_AFTER_HEAL_READ_BACK_H

#include "sim/run/run.h"
#include "sim/workload/history.h"

/* Besides this, the result's `final_reads` has the counts of the keys. */
struct read_back_evidence {
	uint64_t nodes, unserved; /* The nodes that were read, and those that missed some read. */
	uint64_t damaged;         /* The nodes that may refuse, because their files are damaged. */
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
/* Repeats the final reads of a recorded workload, except those of single keys. No fault may be
 * active. A read that fails is not held against the system. */
void read_back_repeat_views(struct theatre *theatre);
/* Returns whether the latest poll of some client lacks an acknowledged write. */
bool read_back_lags(struct theatre *theatre);
/* Returns the first operation of a recorded workload's final reads, or else its only operation. */
unsigned read_back_first_operation(const struct scenario *scenario);
/* Returns the group's restored nodes that run despite damaged files. */
uint64_t read_back_damaged_nodes(struct world *world, group_id group);

#endif
