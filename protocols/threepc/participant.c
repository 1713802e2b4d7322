/*
 * The participant: votes, makes ready, does what it is told, and tells whoever is elected how it
 * stands. From its yes until the decision it does nothing by itself but have somebody elected.
 */
#include "protocols/threepc/threepc.h"

static struct branch *prepared(const struct threepc *threepc, uint64_t txn)
{
	struct branch *branch = manager_branch(&threepc->work.manager, txn);

	return branch && branch->state == BRANCH_PREPARED ? branch : NULL;
}

/* ---- What it tells --------------------------------------------------------------------------- */

/* Reports a response to `recovery-quorums`. Only the elections of e3pc have numbers above FIRST. */
static void threepc_assert_response(struct env *env, const struct stance *stance, unsigned phase)
{
	if (stance->elected > FIRST)
		ORDEAL_REPORT(env, RECOVERY_RESPONDED, stance->txn, stance->elected, phase,
			      stance->commits, stance->attempt);
}

static void send_state(struct env *env, process_id to, const struct stance *stance)
{
	threepc_assert_response(env, stance, 1);
	struct state *told = env_send(env, to, STATE, 0);

	told->txn = stance->txn;
	told->number = stance->elected;
	told->attempt = stance->attempt;
	told->commits = stance->commits;
	if (stance->elected > FIRST)
		env_observe(env, SAW_LAST_VOTE_SENT, told->txn, told->attempt, 0, NULL, 0);
}

/* Does it know more as a coordinator than as a member? The first one keeps in mind whatever it has
 * attempted until all have heard the outcome: what it knows nothing of was aborted. */
static bool coordinator_tells(struct env *env, struct threepc *threepc, process_id to, uint64_t txn)
{
	const struct job *job = job_of(&threepc->work, txn);
	bool first = threepc->variant->recovers && txn_coordinator(txn) == env_self(env);

	if (job ? job->phase == TELLING : first) {
		threepc_tell_decision(env, to, txn, job && job->commit);
		return true;
	}
	return first && !(job->who >> env_self(env) & 1);
}

void threepc_tell_state(struct env *env, struct threepc *threepc, process_id to, uint64_t txn)
{
	struct manager *manager = &threepc->work.manager;
	const struct branch *branch = prepared(threepc, txn);
	enum fate fate = manager_fate(manager, txn);

	if (coordinator_tells(env, threepc, to, txn))
		return;
	if (branch) {
		send_state(env, to, stance_of(branch));
	} else if (fate >= ABORTED) {
		threepc_tell_decision(env, to, txn, fate == COMMITTED);
	} else if (manager_branch(manager, txn) || fate == NEVER_VOTED) {
		manager_refuse(env, manager, txn); /* one who has not voted is enough to abort */
		threepc_tell_decision(env, to, txn, false);
		work_wake(env, &threepc->work);
	} /* Otherwise the member only read, or it lost the outcome in a restart. */
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void threepc_on_prepare(struct env *env, void *state, process_id from, const void *body,
			size_t count)
{
	const struct prepare *prepare = body;
	struct threepc *threepc = state;
	enum txn_vote vote;

	(void)count;
	retries_take_result(env, &threepc->work, prepare->txn, body);
	if (work_vote(env, &threepc->work, prepare->txn, prepare->boots, &vote)) {
		struct vote *told = work_send_vote(env, &threepc->work, vote, from, VOTE, 0);

		told->txn = prepare->txn;
		told->vote = vote;
		const struct branch *branch = prepared(threepc, prepare->txn);

		if (branch) /* uncertain from now on */
			branch_wait(env, &threepc->work, branch, PATIENCE);
	}
	work_wake(env, &threepc->work);
}

void threepc_on_state_req(struct env *env, void *state, process_id from, const void *body,
			  size_t count)
{
	const struct numbered *asked = body;
	struct threepc *threepc = state;
	struct branch *branch = prepared(threepc, asked->txn);

	(void)count;
	if (branch) {
		struct stance *stance = stance_of(branch);

		skeen_asked(env, threepc, branch, from);
		if (asked->number > stance->elected) {
			stance->elected = asked->number;
			threepc_keep(env, threepc, RECORD_ELECTED, asked->txn, asked->number);
		}
		env_observe(env, SAW_PROMISED, asked->txn, asked->txn, stance->elected, NULL, 0);
		branch_wait(env, &threepc->work, branch, PATIENCE);
	}
	threepc_tell_state(env, threepc, from, asked->txn);
}

static void make_ready(struct env *env, struct threepc *threepc, process_id from,
		       const struct numbered *asked, bool commits)
{
	struct branch *branch = prepared(threepc, asked->txn);
	struct stance *stance = branch ? stance_of(branch) : NULL;

	/* It has promised a later coordinator not to (KD, 4). */
	if (!stance || (asked->number < stance->elected && !BUG(env, OBEYS_EARLIER))) {
		/* A coordinator may count this response for its own, later election. */
		if (stance && from == env_self(env))
			env_observe(env, SAW_PROMISED, asked->txn, asked->txn, stance->elected,
				    NULL, 0);
		threepc_tell_state(env, threepc, from, asked->txn);
		return;
	}
	if (stance->attempt != asked->number && !BUG(env, FORGETS_ATTEMPT))
		threepc_keep(env, threepc, commits ? RECORD_PRECOMMIT : RECORD_PREABORT, asked->txn,
			     asked->number);
	stance->elected = stance->attempt = asked->number;
	stance->commits = commits;
	env_observe(env, SAW_ACCEPTED, asked->txn, asked->number, 0, &commits, sizeof(commits));
	branch_wait(env, &threepc->work, branch, PATIENCE);
	threepc_assert_response(env, stance, 2);
	struct numbered *ack = threepc->variant->recovers ? env_send(env, from, ACK, 0)
							  : env_send_after(env, 0, from, ACK, 0);

	*ack = *asked;
}

void threepc_on_precommit(struct env *env, void *state, process_id from, const void *body,
			  size_t count)
{
	(void)count;
	make_ready(env, state, from, body, true);
}

void threepc_on_preabort(struct env *env, void *state, process_id from, const void *body,
			 size_t count)
{
	(void)count;
	make_ready(env, state, from, body, false);
}

void threepc_on_decision(struct env *env, void *state, process_id from, const void *body,
			 size_t count)
{
	const struct decision *decision = body;
	struct threepc *threepc = state;
	bool recovers = threepc->variant->recovers;
	struct branch *branch = manager_branch(&threepc->work.manager, decision->txn);
	struct job *job = job_of(&threepc->work, decision->txn);

	(void)count;
	if (branch) /* who also coordinates it tells others */
		manager_decide(env, &threepc->work.manager, branch, decision->commit,
			       !recovers && !job);
	job_depend_on_all(&threepc->work, decision->txn);
	if (job && job->phase != TELLING) /* the rules TR1 and TR2: so have all others */
		threepc_decide(env, threepc, job, decision->commit);
	if (recovers) {
		struct about *heard = env_send(env, from, HEARD, 0);

		heard->txn = decision->txn;
	}
	work_wake(env, &threepc->work);
	manager_tidy(env, &threepc->work.manager, quorum_rest, threepc);
}
