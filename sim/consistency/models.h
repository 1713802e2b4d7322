/*
 * The models of containers, locks and versioned keys, and how their operations use `struct told`.
 * Each element, owner and value is a number, and 0 means "none".
 */
#ifndef SIM_CONSISTENCY_MODELS_H
#define SIM_CONSISTENCY_MODELS_H

#include "sim/consistency/consistency.h"

/* ---- Containers ------------------------------------------------------------------------------ */

/*
 * An enqueue (a push) adds `value`. A dequeue (a pop) returns `result`, or 0 if the container is
 * empty. The checker takes no drain: the caller expands it into dequeues. It treats total-queue
 * like unordered-queue, so the caller also removes repeated deliveries.
 */
enum queue_operation { QUEUE_ENQUEUE, QUEUE_DEQUEUE, QUEUE_DRAIN };
extern const struct model model_unordered_queue, model_total_queue, model_stack;

/* ---- Locks ----------------------------------------------------------------------------------- */

/*
 * `matched` tells whether the operation succeeded. `expected` limits the number of holds: the
 * permits of a semaphore, or the nested acquires of an owner, where 0 means no limit. In a lock
 * with owners, `value` is the client, or 0 if that is not known, and an acquire's `result` is its
 * fencing token, or 0.
 */
enum lock_operation { LOCK_ACQUIRE, LOCK_RELEASE };
extern const struct model model_semaphore, model_owned_mutex, model_reentrant_lock;

/* ---- Keys with versions ---------------------------------------------------------------------- */

/*
 * A missing key has the version 0. A write raises the version by 1 in versioned-kv, and by any
 * positive amount in revisioned-kv. `value` is the value written or read. `result` is the version
 * after the operation, or NO_VERSION. `expected` is the version that a put-if requires, or the
 * value that a cas requires, and `matched` tells whether that comparison held.
 */
enum versioned_operation {
	VERSIONED_GET,
	VERSIONED_PUT,
	VERSIONED_PUT_IF,
	VERSIONED_CAS,
	VERSIONED_DELETE
};
#define NO_VERSION UINT64_MAX
extern const struct model model_versioned_kv, model_revisioned_kv;

#endif
