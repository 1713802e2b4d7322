/*
 * Retried transactions take effect once, and return their first result. As in RIFL (see
 * completions.h), the participants keep the completion records, so any coordinator can serve a
 * retry.
 *
 * Each attempt is a transaction of its own. Prepare carries the whole result, and a writer logs it
 * in its prepare record. The commit turns it into a completion record, without another write. A
 * later attempt needs the same locks, so it finds that record.
 *
 * A writer's rejection is a result too. That participant logs it before it responds, and then
 * rejects every later attempt.
 */
#ifndef PROTOCOLS_COMMON_RETRIES_H
#define PROTOCOLS_COMMON_RETRIES_H

#include "protocols/common/work.h"

#define RETRIES_OPTION                                                                             \
	{                                                                                          \
		.name = "completions",                                                             \
		.help = "number of recent results that a participant keeps, so that clients can "  \
			"retry writes; it refuses a request that is older than an evicted one. "   \
			"With 0, clients retry only reads",                                        \
		.fallback = "4096", .kind = OPT_COUNT,                                             \
		.offset = offsetof(struct commit_options, completions), .max = 65536               \
	}

struct commit_node;

/* Sets the hooks, unless the option `completions` is 0. */
void retries_boot(struct env *env, struct commit_node *node);

/* The protocol's `request` handler. It ignores a request that this node is already coordinating,
 * and holds one in whose attempt it participates until that branch ends. */
void retries_request(struct env *env, void *state, const struct request *request);

/* Attaches a copy of the job's result to a Prepare that this handler has just begun. */
void retries_attach_result(struct env *env, const struct job *job, void *prepare);

/* Gives that result to the transaction's branch. Call it before work_vote(). */
void retries_take_result(struct env *env, struct work *work, uint64_t txn, const void *prepare);

#endif
