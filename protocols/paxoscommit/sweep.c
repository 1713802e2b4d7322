/*
 * When acceptors may forget: when nobody is in doubt any more, nor ever will be.
 *
 * A transaction is over for its coordinator when it has no job for it, and asks nobody to prepare;
 * from then on each member's branch of it ends once, and for good. So the coordinator looks back
 * from time to time and asks all below which name theirs have ended, on their disks too. What is
 * over for all, no leader will ask about. This costs no message a transaction, and no promise is
 * broken: of what is forgotten an acceptor never speaks again.
 */
#include "protocols/paxoscommit/paxoscommit.h"

static void wait(struct env *env)
{
	nanoseconds patience = work_patience(env_options(env));

	env_arm(env, LOOK_BACK, 0, patience, patience);
}

void sweep_later(struct env *env, struct paxoscommit *self)
{
	if (!self->sweeping)
		wait(env);
	self->sweeping = true;
}

/* Its next transaction's name: all that it ever began are below. */
static uint64_t next_of(const struct env *env, const struct work *work)
{
	return txn_name(work->manager.boots, work->begun + 1, env_self(env));
}

static uint64_t over_for_coordinator(const struct env *env, const struct work *work)
{
	uint64_t below = next_of(env, work);

	for (unsigned i = 0; i < work->job_limit; i++) {
		const struct job *job = work->jobs[i];

		if (job && txn_coordinator(job->txn) == env_self(env) && job->txn < below)
			below = job->txn;
	}
	return below;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

/* What is forgotten is written down, and forced: so the decisions before it, which were not, are
 * durable when the answer leaves. */
void paxoscommit_on_sweep(struct env *env, void *state, process_id from, const void *body,
			  size_t count)
{
	const struct sweep *sweep = body;
	const struct work *work = state;
	struct swept *swept = env_send(env, from, SWEPT, 0);

	(void)count;
	*swept = (struct swept){sweep->below, env_log_last(env), sweep->over};
	for (const struct branch *branch = manager_branch_from(&work->manager, 0); branch;
	     branch = manager_branch_from(&work->manager, branch->place + 1))
		if (txn_coordinator(branch->txn) == from && branch->txn < swept->below)
			swept->below = branch->txn;
	acceptor_forgets(env, state, from, BUG(env, FORGETS_TOO_SOON) ? sweep->below : sweep->over);
}

void paxoscommit_on_swept(struct env *env, void *state, process_id from, const void *body,
			  size_t count)
{
	const struct swept *swept = body;
	struct paxoscommit *self = state;

	(void)env, (void)count;
	if (swept->below > self->swept[from])
		self->swept[from] = swept->below;
	if (swept->deleted > self->deleted[from])
		self->deleted[from] = swept->deleted;
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

/* Returns the lowest value of an array that is indexed by node. */
static uint64_t least_of(const struct work *work, const uint64_t *by_node)
{
	uint64_t least = UINT64_MAX;

	for (unsigned i = 0; i < work->member_count; i++)
		if (by_node[work->members[i]] < least)
			least = by_node[work->members[i]];
	return least;
}

/* A Sweep may be lost, so it is repeated until every acceptor has confirmed the deletion. */
void paxoscommit_on_look_back(struct env *env, void *state, uint64_t key)
{
	struct paxoscommit *self = state;
	const struct work *work = state;
	struct sweep next = {over_for_coordinator(env, work), least_of(work, self->swept)};

	(void)key;
	self->sweeping = least_of(work, BUG(env, ENDS_SWEEP_EARLY) ? self->swept : self->deleted) <
			 next_of(env, work);
	if (!self->sweeping)
		return;
	for (unsigned i = 0; i < work->member_count; i++) {
		struct sweep *sweep = env_send(env, work->members[i], SWEEP, 0);

		*sweep = next;
	}
	wait(env);
}

/* ---- Invariants ------------------------------------------------------------------------------ */

/* A sweep needs a response from every node. */
static void check_reclaimed(struct invariant_context *context)
{
	for (unsigned node = 0; node < context->node_count && context->up == context->members;
	     node++) {
		if (!(context->members >> node & 1))
			continue;
		uint64_t stored = invariant_inspect(context, node, "stored");

		invariant_assert(context, stored == 0,
				 "n%u still stores %llu finished transaction(s)", node + 1,
				 (unsigned long long)stored);
	}
}

const struct invariant paxoscommit_invariants[] = {
	{.name = "storage-reclaimed",
	 .summary = "If all nodes are up, they delete the records that no node needs any more.",
	 .kind = INVARIANT_EVENTUALLY,
	 .check = check_reclaimed},
	RECOVERY_QUORUMS_INVARIANT,
	{0},
};
