/* See capacity.h. */
#include "protocols/common/capacity.h"

#include "protocols/common/commit.h"

static void abort_prepared_branch(struct env *env, struct work *work)
{
	struct branch *branch = manager_branch_from(&work->manager, 0);

	if (!branch || branch->state != BRANCH_PREPARED)
		return;
	manager_decide(env, &work->manager, branch, false, true);
	work_wake(env, work);
}

static void report_overflow(struct env *env, struct work *work)
{
	(void)work;
	env_sometimes(env, COMMIT_TABLE_FULL);
	if (BUG(env, EVICTS_PREPARED))
		abort_prepared_branch(env, work);
}

void capacity_boot(const struct env *env, struct work *work)
{
	work->manager.capacity = (unsigned)commit_options_of(env)->capacity;
	work->hooks.overflowed = report_overflow;
}
