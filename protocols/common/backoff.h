/*
 * Exponential backoff for the termination protocols. Without it, a ballot whose round trips outlast
 * the timeout is always abandoned, and a blocked participant keeps querying at full rate.
 *
 * Each function does nothing but the usual wait unless the option `backoff` is set.
 */
#ifndef PROTOCOLS_COMMON_BACKOFF_H
#define PROTOCOLS_COMMON_BACKOFF_H

#include "protocols/common/work.h"

/* The longest wait. It covers a ballot of two round trips, each as long as an execution may take.
 */
enum { BACKOFF_TIMEOUTS_MAX = 2 * TRIES };

#define BACKOFF_OPTION                                                                             \
	{                                                                                          \
		.name = "backoff",                                                                 \
		.help = "double the wait after each failed round of termination, up to 8 times "   \
			"`timeout`",                                                               \
		.fallback = "true", .kind = OPT_FLAG,                                              \
		.offset = offsetof(struct commit_options, backoff)                                 \
	}

/* Doubles the job's later waits. Call it after a failed round, before job_wait() or job_enter(). */
void backoff_job(const struct env *env, struct job *job);

/* Like branch_wait() for one timeout, but each further call for the branch doubles the wait. */
void backoff_branch_wait(struct env *env, const struct work *work, struct branch *branch);

/* Returns every longer wait to one timeout from now. Call it after an outage has ended. */
void backoff_reset(struct env *env, struct work *work);

#endif
