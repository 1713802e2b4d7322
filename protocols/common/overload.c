/* See overload.h. */
#include "protocols/common/overload.h"

#include "protocols/common/commit.h"

bool overload_sheds(const struct env *env, const struct commit_node *node)
{
	return env_now(env) < node->sheds_until;
}

static bool awaits_own_execute(const struct env *env, struct work *work, const struct job *job)
{
	return (job->who & ~job->heard) >> env_self(env) & 1 &&
	       !manager_branch(&work->manager, job->txn) &&
	       manager_fate(&work->manager, job->txn) == NEVER_VOTED;
}

bool overload_skips_resend(struct env *env, struct work *work, const struct job *job)
{
	struct commit_node *node = (struct commit_node *)work;
	/* The backlog takes about as long to drain as the message has waited. */
	const nanoseconds until = env_now(env) +
				  commit_options_of(env)->work.timeout[1] * job->tries;

	ORDEAL_ASSERT(env, job->phase == WORK_EXECUTING);
	if (awaits_own_execute(env, work, job) && until > node->sheds_until) {
		env_sometimes(env, COMMIT_OVERLOADED);
		node->sheds_until = BUG(env, SHEDS_FOREVER) ? INT64_MAX : until;
	}
	return overload_sheds(env, node);
}
