/* Performs a list of runs with different scenarios in worker processes, and writes no files. */
#ifndef SIM_SEARCH_BATCH_H
#define SIM_SEARCH_BATCH_H

#include "sim/search/campaign.h"

struct batch {
	size_t count;
	struct search_limits limits;
	void *context; /* The first argument of the two functions. */
	/* Returns a new valid scenario for a run, and stores its seed. A worker calls it too. */
	struct scenario *(*describe)(void *context, size_t run, uint64_t *seed);
	/* Receives the records in the order of the runs. Returns false to skip the other runs. */
	bool (*receive)(void *context, size_t run, const struct run_record *record);
	nanoseconds until; /* If it is not 0, the runs stop at this time. */
};

/* Returns false if child_work_cancelled() has ended it early. */
bool batch_perform(const struct batch *batch);

#endif
