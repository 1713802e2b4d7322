/*
 * What e3pc adds: whoever is silent may be alive, and coordinate too (KD, 4).
 *
 * So each election has a number of its own. A member that has heard of one obeys no earlier one,
 * and keeps the numbers of the last election and of the last attempt on its disk. Only what a
 * majority of those who write has made ready for is decided, to commit as to abort; and whoever is
 * elected asks a majority, and goes on with the latest attempt that it is told of. Two majorities
 * meet, so it is told of whatever may have been decided.
 */
#include "protocols/threepc/threepc.h"

/* Of those who write, and not of the group: the others know nothing of the transaction. */
static bool majority(const struct env *env, const struct threepc *threepc, const struct job *job)
{
	unsigned all = 0, heard = 0;

	(void)threepc;
	for (process_id id = 0; id < PROCESSES_MAX; id++) {
		all += job->who >> id & 1;
		heard += job->who >> id & job->heard >> id & 1;
	}
	if ((job->phase == ASKING && BUG(env, ASKS_ONLY_ONE)) ||
	    (job->phase == ATTEMPTING && BUG(env, DECIDES_BY_MINORITY)))
		return heard > 0;
	return 2 * heard > all;
}

/* KD, 4: the decision rule. Without an attempt nobody can have committed. */
static void resolve(struct env *env, struct threepc *threepc, struct job *job)
{
	const struct bid *bid = bid_of(job);

	env_observe(env, SAW_MAJORITY_COUNTED, job->txn, bid->number, job->who, NULL, 0);
	env_sometimes(env, bid->commits ? MADE_READY : ABORTED_UNCERTAIN);
	threepc_attempt(env, threepc, job, bid->commits);
}

/* The log has the participant's latest election and attempt. */
static void quorum_assert_stance(struct env *env, const struct stance *stance)
{
	struct manager_record record;

	ORDEAL_ASSERT(env, stance->elected >= stance->attempt);
	if (stance->elected) {
		record = manager_assert_logged(env, stance->txn, RECORD_ELECTED, RECORD_PREABORT);
		ORDEAL_ASSERT(env, record.who == stance->elected);
	}
	if (stance->attempt) {
		record = manager_assert_logged(env, stance->txn, RECORD_PRECOMMIT, RECORD_PREABORT);
		ORDEAL_ASSERT(env, record.who == stance->attempt);
		ORDEAL_ASSERT(env, (record.kind == RECORD_PRECOMMIT) == stance->commits);
	}
}

/* The log has the coordinator's decision, or else the first coordinator's attempt and election. */
static void quorum_assert_job(struct env *env, const struct job *job, const struct bid *bid)
{
	unsigned decision = job->commit ? RECORD_DECIDED : RECORD_REJECTED;

	if (job->phase != TELLING && txn_coordinator(job->txn) != env_self(env))
		return;
	struct manager_record record = manager_assert_logged(env, job->txn, RECORD_ATTEMPTS,
							     RECORD_END);

	ORDEAL_ASSERT(env, record.kind == (job->phase == TELLING ? decision : RECORD_ATTEMPTS));
	if (job->phase != TELLING && bid->txn == job->txn && bid->number > FIRST) {
		record = manager_assert_logged(env, job->txn, RECORD_ELECTED, RECORD_ELECTED);
		ORDEAL_ASSERT(env, record.who >= bid->number);
	}
}

/* A missing record would otherwise show only after a crash and a competing election. */
static void quorum_assert_recoverable(struct env *env, const struct threepc *threepc)
{
	const struct work *work = &threepc->work;

	if (!threepc->variant->recovers || BUG(env, FORGETS_ATTEMPT) || BUG(env, OBEYS_EARLIER))
		return;
	for (unsigned i = 0; i < work->job_limit; i++)
		if (work->jobs[i] && work->jobs[i]->phase > VOTING)
			quorum_assert_job(env, work->jobs[i], job_data(work->jobs[i]));
	for (const struct branch *branch = manager_branch_from(&work->manager, 0); branch;
	     branch = manager_branch_from(&work->manager, branch->place + 1))
		if (branch->state == BRANCH_PREPARED)
			quorum_assert_stance(env, branch_data(branch));
}

/* The number is on its disk before anybody hears of it: it never uses one twice. */
static void elect(struct env *env, struct threepc *threepc, struct job *job)
{
	struct branch *branch = manager_branch(&threepc->work.manager, job->txn);
	struct bid *bid = bid_of(job);

	if (branch && stance_of(branch)->elected > bid->highest)
		bid->highest = stance_of(branch)->elected;
	bid->number = bid->highest = ballot_above(env, bid->highest);
	if (branch)
		stance_of(branch)->elected = bid->number;
	threepc_keep(env, threepc, RECORD_ELECTED, job->txn, bid->number);
	threepc_ask_states(env, threepc, job);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void threepc_on_heard(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct about *about = body;
	struct threepc *threepc = state;
	struct job *job = job_of(&threepc->work, about->txn);

	(void)count;
	if (!job || job->phase != TELLING)
		return;
	job->heard |= only(from);
	if (threepc_audience(env, job) & ~job->heard)
		return;
	env_write_lazily(env, manager_write(env, (struct manager_record){.kind = RECORD_END,
									 .txn = job->txn}));
	job_end(env, &threepc->work, job);
	manager_tidy(env, &threepc->work.manager, quorum_rest, threepc);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

static void again(struct env *env, struct work *work, struct job *job)
{
	struct threepc *threepc = (struct threepc *)work;

	if (job->phase == VOTING && job->tries >= TRIES) {
		threepc_decide(env, threepc, job, false);
	} else if ((job->phase == ASKING || job->phase == ATTEMPTING) && job->tries > 1) {
		if (bid_of(job)->highest > bid_of(job)->number)
			env_sometimes(env, OUTBID);
		backoff_job(env, job);
		elect(env, threepc, job);
	} else {
		if (job->phase == TELLING) {
			env_sometimes(env, TOLD_AGAIN);
			backoff_job(env, job);
		}
		threepc_ask(env, threepc, job);
		job_wait(env, work, job);
	}
}

/* Anybody may be elected: whose wait ends first. */
static void in_doubt(struct env *env, struct work *work, struct branch *branch)
{
	struct threepc *threepc = (struct threepc *)work;
	struct job *job = job_of(work, branch->txn);

	if (!job && txn_coordinator(branch->txn) == env_self(env)) {
		/* It has attempted nothing, and a crash took the rest. */
		manager_decide(env, &work->manager, branch, false, false);
		work_wake(env, work);
		return;
	}
	branch_wait(env, work, branch, PATIENCE);
	if (!job && (job = job_take_over(env, work, branch->txn, branch->writers)))
		elect(env, threepc, job);
}

/* ---- The disk -------------------------------------------------------------------------------- */

void threepc_keep(struct env *env, const struct threepc *threepc, uint64_t kind, uint64_t txn,
		  uint64_t what)
{
	if (threepc->variant->recovers)
		manager_write(env, (struct manager_record){.kind = kind, .txn = txn, .who = what});
}

static void recall_job(struct env *env, struct threepc *threepc, struct job *job,
		       const struct manager_record *record)
{
	if (record->kind == RECORD_END) {
		job_end(env, &threepc->work, job);
		return;
	}
	if (!job)
		job = job_recall(env, &threepc->work, record->txn, record->who);
	job->phase = record->kind == RECORD_ATTEMPTS ? ATTEMPTING : TELLING;
	job->commit = record->kind == RECORD_DECIDED;
}

void quorum_recall(struct env *env, void *state, const struct manager_record *record)
{
	struct threepc *threepc = state;
	struct branch *branch = manager_branch(&threepc->work.manager, record->txn);
	struct job *job = job_of(&threepc->work, record->txn);
	struct stance *stance = branch ? stance_of(branch) : NULL;

	if (record->kind >= RECORD_ATTEMPTS) {
		recall_job(env, threepc, job, record);
		return;
	}
	if (record->kind == RECORD_ELECTED && job)
		bid_of(job)->highest = record->who;
	if (!stance)
		return;
	stance->elected = record->who;
	if (record->kind == RECORD_ELECTED)
		return;
	stance->attempt = record->who;
	stance->commits = record->kind == RECORD_PRECOMMIT;
}

/* What it had attempted as a coordinator it brings to its end. */
void quorum_resume(struct env *env, struct threepc *threepc)
{
	for (unsigned i = 0; i < threepc->work.job_limit; i++) {
		struct job *job = threepc->work.jobs[i];

		if (!job)
			continue;
		env_sometimes(env, WAS_RECALLED);
		if (job->phase != TELLING) {
			elect(env, threepc, job);
			continue;
		}
		env_observe(env, SAW_TXN_DECIDED, job->txn, job->commit, 0, NULL, 0);
		job_enter(env, &threepc->work, job, TELLING);
		threepc_ask(env, threepc, job);
	}
	quorum_assert_recoverable(env, threepc);
}

static void keep_job(struct env *env, struct threepc *threepc, const struct job *job)
{
	if (job->phase == TELLING) {
		threepc_keep(env, threepc, job->commit ? RECORD_DECIDED : RECORD_REJECTED, job->txn,
			     job->who);
	} else if (job->phase > VOTING && txn_coordinator(job->txn) == env_self(env)) {
		threepc_keep(env, threepc, RECORD_ATTEMPTS, job->txn, job->who);
		threepc_keep(env, threepc, RECORD_ELECTED, job->txn, bid_of(job)->number);
	}
}

/* What is not over yet, in a log begun anew. */
void quorum_rest(struct env *env, void *state)
{
	struct threepc *threepc = state;

	env_sometimes(env, TIDIED);
	for (unsigned i = 0; i < threepc->work.job_limit; i++)
		if (threepc->work.jobs[i])
			keep_job(env, threepc, threepc->work.jobs[i]);
	for (const struct branch *branch = manager_branch_from(&threepc->work.manager, 0); branch;
	     branch = manager_branch_from(&threepc->work.manager, branch->place + 1)) {
		if (branch->state != BRANCH_PREPARED)
			continue;
		const struct stance *stance = stance_of(branch);

		if (stance->attempt)
			threepc_keep(env, threepc,
				     stance->commits ? RECORD_PRECOMMIT : RECORD_PREABORT,
				     branch->txn, stance->attempt);
		threepc_keep(env, threepc, RECORD_ELECTED, branch->txn, stance->elected);
	}
	quorum_assert_recoverable(env, threepc);
}

const struct variant quorum = {
	.calls = {.begun = threepc_begun,
		  .again = again,
		  .in_doubt = in_doubt,
		  .checks_waits = true,
		  .job_data_size = sizeof(struct bid)},
	.detector_types = {QUORUM_PING, QUORUM_PONG, PING_TIMER},
	.recovers = true,
	.enough = majority,
	.resolve = resolve,
};
