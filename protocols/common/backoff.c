/* See backoff.h. */
#include "protocols/common/backoff.h"

#include "protocols/common/commit.h"

static unsigned doubled(const struct env *env, unsigned timeouts)
{
	if (!commit_options_of(env)->backoff || !timeouts)
		return 1;
	return timeouts < BACKOFF_TIMEOUTS_MAX ? 2 * timeouts : BACKOFF_TIMEOUTS_MAX;
}

void backoff_job(const struct env *env, struct job *job)
{
	job->timeouts = doubled(env, job->timeouts);
}

void backoff_branch_wait(struct env *env, const struct work *work, struct branch *branch)
{
	ORDEAL_ASSERT(env, branch->state == BRANCH_PREPARED);
	if (BUG(env, BACKOFF_GIVES_UP) && branch->timeouts == BACKOFF_TIMEOUTS_MAX)
		return;
	branch->timeouts = doubled(env, branch->timeouts);
	branch_wait(env, work, branch, branch->timeouts);
}

void backoff_reset(struct env *env, struct work *work)
{
	for (unsigned i = 0; i < work->job_limit; i++) {
		struct job *job = work->jobs[i];

		if (!job || job->timeouts == 1)
			continue;
		job->timeouts = 1;
		job_wait(env, work, job);
	}
	for (struct branch *branch = manager_branch_from(&work->manager, 0); branch;
	     branch = manager_branch_from(&work->manager, branch->place + 1)) {
		if (branch->timeouts <= 1)
			continue;
		branch->timeouts = 1;
		branch_wait(env, work, branch, 1);
	}
}
