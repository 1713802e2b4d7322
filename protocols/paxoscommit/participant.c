/*
 * The resource manager: proposes its vote, and does what is decided.
 *
 * The vote is the value that it proposes in ballot 0 of its own instance, straight to the acceptors
 * (GL 4.2). There is but one proposer in that ballot, and so it must propose one value: who does
 * not know any more what he has said, for he has crashed, says nothing, and a leader aborts for
 * him. Who is in doubt and hears nothing asks nobody what was decided: he gets it decided.
 */
#include "protocols/paxoscommit/paxoscommit.h"

/* ---- Message handlers ------------------------------------------------------------------------ */

static bool has_said_yes(const struct paxoscommit *self, uint64_t txn)
{
	for (unsigned i = 0; i < OUTCOMES; i++)
		if (self->said_yes[i] == txn)
			return true;
	return false;
}

static void propose(struct env *env, const struct paxoscommit *self, const struct prepare *asked,
		    enum txn_vote vote)
{
	const struct paxoscommit_options *options = env_options(env);
	unsigned acceptors = options->thrifty ? self->faults + 1 : 2 * self->faults + 1;

	for (unsigned i = 0; i < acceptors; i++) {
		struct phase_a *phase_2a = work_send_vote(
			env, &self->work, vote, acceptor_of(self, asked->txn, i), PHASE_2A, 1);
		struct value *value = (struct value *)(phase_2a + 1);

		*phase_2a = (struct phase_a){.txn = asked->txn, .who = asked->who};
		*value = (struct value){instance_of(asked->txn, env_self(env)), vote};
	}
}

void paxoscommit_on_prepare(struct env *env, void *state, process_id from, const void *body,
			    size_t count)
{
	const struct prepare *prepare = body;
	struct paxoscommit *self = state;
	struct work *work = state;
	enum txn_vote vote;

	(void)from, (void)count;
	retries_take_result(env, work, prepare->txn, body);
	if (work_vote(env, work, prepare->txn, prepare->boots, &vote)) {
		const struct branch *branch = manager_branch(&work->manager, prepare->txn);
		bool knows = prepare->boots == work->manager.boots &&
			     !has_said_yes(self, prepare->txn);

		if (vote != VOTES_NO || knows || BUG(env, VOTES_ANEW))
			propose(env, self, prepare, vote);
		if (branch) /* in doubt from now on */
			branch_wait(env, work, branch, 2);
		if (branch && BUG(env, PREPARES_BEFORE_DURABLE) &&
		    env_log_durable(env) < env_log_last(env))
			env_write_lazily(env, env_log_ticket(env));
	}
	work_wake(env, work);
}

static void nothing_more(struct env *env, void *state)
{
	(void)state;
	env_sometimes(env, TIDIED);
}

/* The record is not forced: who loses it is in doubt again, and finds out anew. */
void paxoscommit_on_decision(struct env *env, void *state, process_id from, const void *body,
			     size_t count)
{
	const struct decision *decision = body;
	struct paxoscommit *self = state;
	struct work *work = state;
	struct branch *branch = manager_branch(&work->manager, decision->txn);

	(void)from, (void)count;
	if (branch && branch->state == BRANCH_PREPARED)
		self->said_yes[self->next_said_yes++ % manager_outcome_capacity(&work->manager)] =
			decision->txn;
	if (branch) /* who also leads it tells others */
		manager_decide(env, &work->manager, branch, decision->commit,
			       !job_of(work, decision->txn));
	job_depend_on_all(work, decision->txn);
	leader_told(env, work, decision->txn, decision->commit);
	work_wake(env, work);
	manager_tidy(env, &work->manager, nothing_more, work);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void paxoscommit_in_doubt(struct env *env, struct work *work, struct branch *branch)
{
	if (!job_of(work, branch->txn))
		leader_takes_over(env, (struct paxoscommit *)work, branch->txn, branch->who);
	branch_wait(env, work, branch, 1);
}
