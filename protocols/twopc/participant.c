/*
 * The participant: votes, and does what it is told.
 *
 * From its yes on it can't decide by itself, and where it hears nothing it asks: first the
 * coordinator, and then everybody who writes (BHG, 7.4, cooperative termination): one who knows
 * the outcome tells it, and one who has not voted never will. If all who can be reached are in
 * doubt too, they wait.
 */
#include "protocols/twopc/twopc.h"

/* ---- Message handlers ------------------------------------------------------------------------ */

void on_prepare(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct prepare *prepare = body;
	struct work *work = state;
	enum txn_vote vote;

	(void)count;
	retries_take_result(env, work, prepare->txn, body);
	if (work_vote(env, work, prepare->txn, prepare->boots, &vote)) {
		const struct branch *branch = manager_branch(&work->manager, prepare->txn);
		struct vote *told = work_send_vote(env, work, vote, from, VOTE, 0);

		told->txn = prepare->txn;
		told->vote = vote == VOTES_NO && BUG(env, VOTES_AFTER_ABORT) ? VOTES_YES : vote;
		if (branch) /* in doubt from now on */
			branch_wait(env, work, branch, 2);
		if (branch && BUG(env, FORGETS_PREPARED) &&
		    env_log_durable(env) < env_log_last(env))
			env_write_lazily(env, env_log_ticket(env));
		if (branch && BUG(env, LETS_GO_EARLY))
			manager_let_go(env, manager_branch(&work->manager, prepare->txn));
	}
	work_wake(env, work);
}

void on_decision(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct decision *decision = body;
	struct work *work = state;
	struct branch *branch = manager_branch(&work->manager, decision->txn);
	bool acks = wants_acks(env, decision->commit);

	(void)count;
	if (branch && from != txn_coordinator(decision->txn))
		env_sometimes(env, HEARD_FROM_ANOTHER);
	if (branch) /* who also coordinates it is about to tell others */
		manager_decide(env, &work->manager, branch, decision->commit,
			       !acks && !job_of(work, decision->txn));
	job_depend_on_all(work, decision->txn);
	if (acks) {
		struct about *about = env_send(env, txn_coordinator(decision->txn), ACK, 0);

		about->txn = decision->txn;
	}
	work_wake(env, work);
	manager_tidy(env, &work->manager, coordinator_rest, work);
}

static void tell_outcome(struct env *env, process_id to, uint64_t txn, bool commit)
{
	struct decision *decision = env_send(env, to, DECISION, 0);

	decision->txn = txn;
	decision->commit = commit;
}

void on_inquiry(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct about *inquiry = body;
	struct work *work = state;
	const struct branch *branch = manager_branch(&work->manager, inquiry->txn);
	enum fate outcome = manager_fate(&work->manager, inquiry->txn);
	bool has_not_voted = branch ? branch->state != BRANCH_PREPARED : outcome == NEVER_VOTED;

	(void)count;
	if (txn_coordinator(inquiry->txn) == env_self(env)) {
		coordinator_asked(env, work, from, inquiry->txn);
	} else if (has_not_voted) {
		manager_refuse(env, &work->manager, inquiry->txn);
		tell_outcome(env, from, inquiry->txn, false);
		work_wake(env, work);
	} else if (!branch && outcome >= ABORTED) {
		tell_outcome(env, from, inquiry->txn, outcome == COMMITTED);
	} else if (branch && BUG(env, ASKS_ONLY_PREPARED)) {
		tell_outcome(env, from, inquiry->txn, false);
	}
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void twopc_in_doubt(struct env *env, struct work *work, struct branch *branch)
{
	const struct twopc_options *options = env_options(env);
	uint64_t whom = (uint64_t)1 << txn_coordinator(branch->txn);

	if (BUG(env, ABORTS_PREPARED) || (BUG(env, ABORTS_SUSPECTED) && whom & work->suspected)) {
		manager_decide(env, &work->manager, branch, false, true);
		work_wake(env, work);
		return;
	}
	env_sometimes(env, WAS_IN_DOUBT);
	/* Who only reads has no record of his vote: after a crash he would take it back, while the
	 * coordinator counts it. */
	uint64_t others = BUG(env, ASKS_READERS) ? branch->who : branch->writers;

	if (branch->asked > 1 && options->termination == ASKS_EVERYBODY)
		whom |= others & ~((uint64_t)1 << env_self(env));
	for (unsigned i = 0; i < work->member_count; i++)
		if (whom >> work->members[i] & 1) {
			struct about *inquiry = env_send(env, work->members[i], INQUIRY, 0);

			inquiry->txn = branch->txn;
		}
	backoff_branch_wait(env, work, branch);
	if (options->heuristic == NEVER_GUESSES || branch->by_itself ||
	    branch->asked < options->guesses_after)
		return;
	env_sometimes(env, GUESSED);
	manager_guess(env, branch, options->heuristic == GUESSES_COMMIT);
	job_depend_on_all(work, branch->txn);
	work_wake(env, work);
}
