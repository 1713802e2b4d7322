/*
 * Promises that bind as soon as a message discloses them, even if their write has no sync yet.
 *
 * The message is no violation, because its type declares no promise, or because the promise needs
 * no write. The checkers see a conflict if the node breaks the promise after a crash.
 */
#ifndef SIM_WORLD_DISK_DISCLOSURE_H
#define SIM_WORLD_DISK_DISCLOSURE_H

#include "sim/world/kernel.h"

/* What the nodes have reported about a transaction, including reports that are still held. */
struct reported_txn {
	request_id request;     /* 0 if it is unknown. */
	process_id coordinator; /* NO_PROCESS if it is unknown. */
	bool is_committed;
};

/* Records a SAW_TXN_BEGUN or SAW_TXN_DECIDED. */
void disclosure_note_txn(struct world *world, const struct process *process,
			 const struct effect *saw);
/* Returns the record of `txn`, or NULL if no node has begun or committed it. */
const struct reported_txn *disclosure_find_txn(const struct world *world, uint64_t txn);

/* Returns the sender of the message that is being handled, or ENDPOINTS. */
endpoint_t disclosure_requester(const struct world *world);

/* Sets `is_disclosed` in the observations of the current handler. Call it before the effects are
 * carried out, which may free the messages. */
void disclosure_mark_effects(struct world *world, const struct process *process);
/* Binds the node's held promises with `binds_if_disclosed` that `message` discloses. NULL stands
 * for the node's election, which discloses its term. */
void disclosure_bind_held(struct world *world, struct process *process,
			  const struct env_message *message);

#endif
