/*
 * The coordinator, whether a client has asked it or others have elected it.
 *
 * Commit takes three rounds: votes, readiness, and the decision (BHG, 7.5). In between, nobody is
 * ever committable while another one may still say no, nor committed while another one does not
 * know that he could be: so those who are left when a coordinator dies can tell from their states
 * what it may have decided.
 */
#include "protocols/threepc/threepc.h"

/* ---- What it asks and tells ------------------------------------------------------------------ */

void threepc_tell_decision(struct env *env, process_id to, uint64_t txn, bool commit)
{
	struct decision *decision = env_send(env, to, DECISION, 0);

	decision->txn = txn;
	decision->commit = commit;
}

static void ask_one(struct env *env, const struct job *job, process_id to)
{
	if (job->phase == TELLING) {
		struct decision *decision = job_send(env, job, to, DECISION);

		*decision = (struct decision){job->txn, job->commit};
	} else if (job->phase == VOTING) {
		struct prepare *prepare = job_send(env, job, to, PREPARE);

		prepare->txn = job->txn;
		prepare->boots = job->boots[job_rank(job, to)];
		retries_attach_result(env, job, prepare);
	} else {
		const struct bid *bid = bid_of(job);
		unsigned attempt = bid->commits ? PRECOMMIT : PREABORT;
		struct numbered *numbered = job_send(env, job, to,
						     job->phase == ASKING ? STATE_REQ : attempt);

		numbered->txn = job->txn;
		numbered->number = bid->number;
	}
}

uint64_t threepc_audience(const struct env *env, const struct job *job)
{
	process_id first = txn_coordinator(job->txn);

	/* The first one knows if there ever was an attempt, and must hear how it ended. */
	if (first != env_self(env) && (job->phase == ASKING || job->phase == TELLING))
		return job->who | only(first);
	return job->who;
}

void threepc_ask(struct env *env, struct threepc *threepc, const struct job *job)
{
	uint64_t whom = threepc_audience(env, job) & ~job->heard & ~threepc->work.dead;

	for (unsigned i = 0; i < threepc->work.member_count; i++)
		if (whom >> threepc->work.members[i] & 1)
			ask_one(env, job, threepc->work.members[i]);
}

void threepc_begun(struct env *env, struct work *work, struct job *job)
{
	job->depends_on = 0;
	job_enter(env, work, job, VOTING);
	threepc_ask(env, (struct threepc *)work, job);
}

void threepc_ask_states(struct env *env, struct threepc *threepc, struct job *job)
{
	struct bid *bid = bid_of(job);

	env_sometimes(env, WAS_ELECTED);
	bid->attempt = 0;
	bid->commits = false;
	job_enter(env, &threepc->work, job, ASKING);
	threepc_ask(env, threepc, job);
}

/* ---- The decision ---------------------------------------------------------------------------- */

/* Reports the end of a phase to `recovery-quorums`. */
static void threepc_assert_quorum(struct env *env, const struct job *job, const struct bid *bid,
				  unsigned phase)
{
	if (bid->number > FIRST && !BUG(env, ASKS_ONLY_ONE) && !BUG(env, DECIDES_BY_MINORITY) &&
	    !BUG(env, OBEYS_EARLIER) && !BUG(env, FORGETS_ATTEMPT))
		ORDEAL_REPORT(env, RECOVERY_COUNTED, job->txn, bid->number, phase, bid->commits,
			      job->heard & job->who,
			      (unsigned)__builtin_popcountll(job->who) / 2 + 1);
}

void threepc_decide(struct env *env, struct threepc *threepc, struct job *job, bool commit)
{
	/* Before the first attempt nobody can have committed, and who knows nothing of a
	 * transaction says that it was aborted: so nothing is to be kept. */
	bool keeps = threepc->variant->recovers && job->phase != VOTING;

	job->who &= ~job->out;
	job->commit = commit;
	if (keeps)
		threepc_keep(env, threepc, commit ? RECORD_DECIDED : RECORD_REJECTED, job->txn,
			     job->who);
	env_observe(env, SAW_TXN_DECIDED, job->txn, commit, 0, NULL, 0);
	job_answer(env, &threepc->work, job);
	job_enter(env, &threepc->work, job, TELLING);
	threepc_ask(env, threepc, job);
	if (!keeps)
		job_end(env, &threepc->work, job);
}

/* All who write make ready for it (BHG, 7.5: PRE-COMMIT; KD, 4: also PRE-ABORT). */
void threepc_attempt(struct env *env, struct threepc *threepc, struct job *job, bool commit)
{
	struct bid *bid = bid_of(job);

	bid->commits = commit;
	threepc_assert_quorum(env, job, bid, 1);
	if (threepc->variant->recovers) /* Each further phase starts with a forced write. */
		job->depends_on = ALL_WRITES;
	if (job->phase == VOTING)
		threepc_keep(env, threepc, RECORD_ATTEMPTS, job->txn, job->who);
	job_enter(env, &threepc->work, job, ATTEMPTING);
	if (BUG(env, SKIPS_PRECOMMIT))
		threepc_decide(env, threepc, job, commit);
	else
		threepc_ask(env, threepc, job);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void threepc_on_vote(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct vote *vote = body;
	struct threepc *threepc = state;
	struct job *job = job_of(&threepc->work, vote->txn);

	(void)count;
	if (!job || job->phase != VOTING)
		return;
	job->heard |= only(from);
	if (vote->vote != VOTES_YES)
		job->out |= only(from);
	if (vote->vote == VOTES_NO) {
		threepc_decide(env, threepc, job, false);
	} else if (job->heard == job->who) {
		job->who &= ~job->out;
		if (job->who)
			threepc_attempt(env, threepc, job, true);
		else /* all have only read */
			threepc_decide(env, threepc, job, true);
	}
}

void threepc_on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct numbered *ack = body;
	struct threepc *threepc = state;
	struct job *job = job_of(&threepc->work, ack->txn);

	(void)count;
	if (!job || job->phase != ATTEMPTING || ack->number != bid_of(job)->number)
		return;
	job->heard |= only(from);
	if (!threepc->variant->enough(env, threepc, job))
		return;
	const struct bid *bid = bid_of(job);

	if (threepc->variant->recovers)
		env_observe(env, SAW_MAJORITY_COUNTED, job->txn, bid->number, job->who,
			    &bid->commits, sizeof(bid->commits));
	threepc_assert_quorum(env, job, bid, 2);
	threepc_decide(env, threepc, job, bid->commits);
}

void threepc_on_state(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct state *told = body;
	struct threepc *threepc = state;
	struct job *job = job_of(&threepc->work, told->txn);

	(void)count;
	if (!job || (job->phase != ASKING && job->phase != ATTEMPTING))
		return;
	struct bid *bid = bid_of(job);

	if (told->number > bid->highest)
		bid->highest = told->number;
	if (job->phase != ASKING || told->number != bid->number)
		return;
	job->heard |= only(from);
	if (told->attempt > bid->attempt) {
		bid->attempt = told->attempt;
		bid->commits = told->commits;
	}
	if (threepc->variant->enough(env, threepc, job))
		threepc->variant->resolve(env, threepc, job);
}
