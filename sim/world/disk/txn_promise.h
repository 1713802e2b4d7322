/*
 * The time at which a transaction's vote or decision counts.
 *
 * Concurrent transactions share a disk, but do not depend on each other's writes. If a node
 * announces a vote or decision without waiting for those writes, the checkers must not wait either.
 */
#ifndef SIM_WORLD_DISK_TXN_PROMISE_H
#define SIM_WORLD_DISK_TXN_PROMISE_H

#include "sim/world/world.h"

struct effect;

static inline bool txn_promise_is(uint32_t observation)
{
	return observation == SAW_TXN_VOTED || observation == SAW_TXN_DECIDED;
}

/* Returns the write that must be durable before `saw` counts, or 0. `saw` is a vote or decision of
 * the handler that has just returned. A node's reports about one transaction keep their order. */
ticket_t txn_promise_ticket(const struct world *world, const struct process *process,
			    const struct effect *saw);

/* A type of ACTIVITY_WROTE after those of enum trace_write_kind. */
enum { WROTE_UNSYNCED_ABORT = 6 };

/* Reports WROTE_UNSYNCED_ABORT if `saw` is an abort, and a message of its handler does not wait for
 * that handler's writes. Only a crash before the sync shows whether recovery aborts too. */
void txn_promise_note_abort(struct world *world, const struct process *process,
			    const struct effect *saw);

/* Iterates over the node's votes and decisions of `txn` that still wait for the disk, oldest first.
 * Pass NULL as `previous` to start. Returns NULL at the end. */
const struct held *txn_promise_next(const struct world *world, const struct process *process,
				    uint64_t txn, const struct held *previous);

#endif
