/*
 * What threepc does without: who is silent for a time-out is dead, and stays so (BHG, 7.5: only
 * site failures, and they are detected). So nobody needs a number, or a disk, to be the only one:
 * the lowest of those who write and are alive coordinates, and all who are alive decide.
 *
 * Where that is not so, where links are cut or somebody is merely slow, two may coordinate at once,
 * and decide differently: scenarios/commit/threepc-partition.yaml.
 */
#include "protocols/threepc/threepc.h"

enum { EVENT_ELECTED };

/* Presumes that these peers have crashed. The option `detector` revives one that responds. */
static void take_for_dead(struct env *env, struct threepc *threepc, uint64_t whom)
{
	threepc->work.dead |= whom & ~only(env_self(env));
	if (threepc->work.hooks.missed)
		threepc->work.hooks.missed(env, &threepc->work, whom);
}

static bool all_alive(const struct env *env, const struct threepc *threepc, const struct job *job)
{
	(void)env;
	return !(job->who & ~job->heard & ~threepc->work.dead);
}

/* The termination rules TR3 and TR4: nobody who is left has decided. */
static void resolve(struct env *env, struct threepc *threepc, struct job *job)
{
	if (bid_of(job)->commits) {
		env_sometimes(env, MADE_READY);
		threepc_attempt(env, threepc, job, true);
	} else {
		env_sometimes(env, ABORTED_UNCERTAIN);
		threepc_decide(env, threepc, job, false);
	}
}

static process_id lowest(uint64_t set)
{
	process_id id = 0;

	while (!(set >> id & 1))
		id++;
	return id;
}

/* The election (BHG, 7.5): everybody knows the order, and strikes out who is dead. */
static void elect(struct env *env, struct threepc *threepc, struct branch *branch)
{
	process_id next = lowest(branch->writers & ~threepc->work.dead);

	stance_of(branch)->coordinator = next;
	branch_wait(env, &threepc->work, branch, PATIENCE);
	if (next != env_self(env)) {
		struct about *about = env_send(env, next, UR_ELECTED, 0);

		about->txn = branch->txn;
	} else if (!job_of(&threepc->work, branch->txn)) {
		if (BUG(env, IDLES_WHEN_FULL) && work_is_full(env, &threepc->work))
			return;
		struct job *job = job_take_over(env, &threepc->work, branch->txn, branch->writers);

		/* Each branch has a reserved slot, and its job ends no later than the branch. */
		ORDEAL_ASSERT(env, job);
		threepc_ask_states(env, threepc, job);
	}
}

/* Whoever coordinates has found the first one dead, and all before himself. */
void skeen_asked(struct env *env, struct threepc *threepc, const struct branch *branch,
		 process_id coordinator)
{
	if (threepc->variant->recovers)
		return;
	take_for_dead(env, threepc,
		      only(txn_coordinator(branch->txn)) |
			      (branch->writers & (only(coordinator) - 1)));
	stance_of(branch)->coordinator = coordinator;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void threepc_on_ur_elected(struct env *env, void *state, process_id from, const void *body,
			   size_t count)
{
	const struct about *about = body;
	struct threepc *threepc = state;
	struct branch *branch = manager_branch(&threepc->work.manager, about->txn);

	(void)count;
	if (!branch || branch->state != BRANCH_PREPARED) {
		threepc_tell_state(env, threepc, from, about->txn);
		return;
	}
	ORDEAL_REPORT(env, EVENT_ELECTED, about->txn);
	skeen_asked(env, threepc, branch, env_self(env));
	elect(env, threepc, branch);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

static void again(struct env *env, struct work *work, struct job *job)
{
	struct threepc *threepc = (struct threepc *)work;

	env_sometimes(env, DID_WITHOUT);
	take_for_dead(env, threepc, job->who & ~job->heard);
	if (job->phase == ASKING)
		resolve(env, threepc, job);
	else
		threepc_decide(env, threepc, job, job->phase == ATTEMPTING);
}

static void in_doubt(struct env *env, struct work *work, struct branch *branch)
{
	struct threepc *threepc = (struct threepc *)work;
	const struct stance *stance = stance_of(branch);

	if (BUG(env, DECIDES_ALONE)) {
		manager_decide(env, &work->manager, branch, stance->commits, true);
		work_wake(env, work);
		return;
	}
	take_for_dead(env, threepc, only(stance->coordinator));
	elect(env, threepc, branch);
	if (stance->coordinator == env_self(env))
		ORDEAL_REPORT(env, EVENT_ELECTED, branch->txn);
}

const struct variant skeen = {
	.calls = {.silent_is_dead = true,
		  .begun = threepc_begun,
		  .again = again,
		  .in_doubt = in_doubt,
		  .checks_waits = true,
		  .job_data_size = sizeof(struct bid)},
	.detector_types = {SKEEN_PING, SKEEN_PONG, PING_TIMER},
	.enough = all_alive,
	.resolve = resolve,
};

/* ---- Invariants ------------------------------------------------------------------------------ */

/* The other participants wait for the elected one alone. If it stayed idle, they would presume it
 * dead and elect a second coordinator. This holds with any delays. */
static void check_elected(struct invariant_context *context, const struct invariant_event *event)
{
	const struct threepc *threepc = invariant_node(context, event->node);

	if (threepc)
		invariant_assert(context, job_of(&threepc->work, event->fields[0]) != NULL,
				 "the elected participant did not start the termination protocol");
}

const struct invariant_event_type skeen_events[] = {
	[EVENT_ELECTED] = {.name = "elected", .fields = {"txn"}},
	{0},
};

const struct invariant skeen_invariants[] = {
	{.name = "elected-coordinates",
	 .summary = "An in-doubt participant that is elected runs the termination protocol.",
	 .on_event = check_elected},
	{0},
};
