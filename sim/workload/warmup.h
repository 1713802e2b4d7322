/*
 * Connects clients during the warm-up. A client that has had no success, or lacks its session,
 * invokes one extra operation. That operation is in the history, so a script can repeat it.
 */
#ifndef SIM_WORKLOAD_WARMUP_H
#define SIM_WORKLOAD_WARMUP_H

#include "sim/workload/workload.h"

/* Call it after workload_begin(). The workload ends at time `heal`. */
void warmup_begin(struct world *, nanoseconds heal);
/* Returns whether an operation waited for its client's first session, or was the client's first
 * operation (`is_first`) and had to search for the leader. */
bool warmup_was_missed(const struct world *, unsigned client, unsigned operation,
		       nanoseconds invoked, bool is_first);

#endif
