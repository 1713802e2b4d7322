/* The locks that the nodes have reported, for explanations. */
#ifndef SIM_CHECK_LOCKS_H
#define SIM_CHECK_LOCKS_H

#include "sim/check/check.h"

struct held_lock {
	uint64_t key, txn;
	struct fact acquired; /* Its event is 0 if there is no such lock. */
};

/* Returns the oldest lock that one of the set `nodes` holds now: on `key` if there is one, and
 * otherwise on any key. */
struct held_lock locks_oldest(const struct world *world, uint64_t nodes, uint64_t key);

#endif
