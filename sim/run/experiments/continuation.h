/*
 * Finds the outcomes that metrics use for the operations that are open at the heal. A child process
 * continues the run without new operations, until each has a response or times out. It omits an
 * unstated heal, and makes a stated one restore all nodes. The run itself is not affected.
 */
#ifndef SIM_RUN_EXPERIMENTS_CONTINUATION_H
#define SIM_RUN_EXPERIMENTS_CONTINUATION_H

#include "sim/run/run.h"
#include "sim/world/path/path.h"

struct continued_operation {
	request_id id;
	nanoseconds ended;
	enum history_type outcome;
};

struct continuation {
	struct continued_operation *operations; /* In order of invocation. */
	size_t count;
	/* The paths of their successes. They replace those of the run from `first_path` on. */
	struct operation_path *paths;
	size_t first_path, path_count;
	uint64_t fingerprint; /* Of the run at the heal. */
	bool reached;         /* The child has reached the heal with that fingerprint. */
};

/* Call it just before the heal, outside world_enter(). Returns NULL if no operation is open, if the
 * child has nothing to change, or if it fails. The caller calls continuation_free(). */
struct continuation *continuation_perform(struct theatre *theatre);
/* Accepts NULL. */
void continuation_free(struct continuation *continuation);
/* Returns NULL unless the operation was open at the heal. */
struct continued_operation *continuation_find(const struct continuation *continuation,
					      request_id id);

#endif
