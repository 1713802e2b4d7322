/*
 * The part of persist-before-send that concerns promises which need no new write.
 *
 * The disk assumes that a promise depends on the first write of the handler that reports it. A
 * handler may also write unrelated state, such as a commit index or the next batch of a library.
 */
#ifndef SIM_CHECK_PROMISES_SETTLED_PROMISES_H
#define SIM_CHECK_PROMISES_SETTLED_PROMISES_H

#include "sim/check/ledger.h"

/* Returns true if the node may announce this promise whatever becomes of its pending writes: the
 * promise is durable already, or no outcome depends on it. `a`, `b` and `c` are its arguments. */
bool promise_is_settled(struct world *world, process_id id, enum observation what, uint64_t a,
			uint64_t b, uint64_t c);

#endif
