/*
 * The coordinator: gets a transaction voted on, decided, and heard of.
 *
 * What it forces to its log is what presumptions save (MLO, 3): who presumes abort writes nothing
 * of an abort, for whoever asks about what is not known is told that it was aborted; who presumes
 * commit must write down first who takes part, so that a crash does not make a commit of it.
 */
#include "protocols/twopc/twopc.h"

/* ---- What it asks and tells ------------------------------------------------------------------ */

static void send_decision(struct env *env, process_id to, uint64_t txn, bool commit)
{
	struct decision *decision = env_send(env, to, DECISION, 0);

	decision->txn = txn;
	decision->commit = commit;
}

#define WRONG_ID_PREFIX UINT64_C(1000000000000000) /* Only for a planted bug. */

/* Changes the ID of a transaction from an earlier boot. The result names the same coordinator, and
 * no participant knows it. */
static uint64_t wrong_id(const struct work *work, uint64_t txn)
{
	return txn + (txn_sequence(txn) / TXNS_PER_BOOT < work->manager.boots ? WRONG_ID_PREFIX : 0);
}

/* To all who take part and have not answered in this phase. */
static void ask(struct env *env, const struct work *work, const struct job *job)
{
	for (unsigned i = 0; i < work->member_count; i++) {
		process_id to = work->members[i];

		if (!(job->who & ~job->heard & (uint64_t)1 << to))
			continue;
		if (job->phase == TELLING) {
			struct decision *decision = job_send(env, job, to, DECISION);

			*decision = (struct decision){job->txn, job->commit};
			if (BUG(env, RECOVERS_WRONG_ID))
				decision->txn = wrong_id(work, job->txn);
			continue;
		}
		struct prepare *prepare = job_send(env, job, to, PREPARE);

		prepare->txn = job->txn;
		prepare->boots = job->boots[job_rank(job, to)];
		retries_attach_result(env, job, prepare);
	}
}

/* ---- The decision ---------------------------------------------------------------------------- */

static int64_t presumes(const struct env *env)
{
	return ((const struct twopc_options *)env_options(env))->presumes;
}

bool wants_acks(const struct env *env, bool commit)
{
	return presumes(env) == PRESUMES_NOTHING || commit == (presumes(env) == PRESUMES_ABORT);
}

/* The job's later messages wait for the record, unless it is lazy. */
static void write_down(struct env *env, uint64_t kind, struct job *job, bool lazily)
{
	ticket_t ticket = manager_write(
		env, (struct manager_record){.kind = kind, .txn = job->txn, .who = job->who});

	if (lazily)
		env_write_lazily(env, ticket);
	else
		job->depends_on = ticket;
}

/* MLO, 3.1 to 3.3: which presumption needs which record. */
static void log_decision(struct env *env, struct job *job)
{
	bool any = job->who != 0; /* needs it */

	if (job->commit && (any || presumes(env) == PRESUMES_COMMIT))
		write_down(env, RECORD_DECIDED, job, !any || BUG(env, FORGETS_DECISION));
	else if (!job->commit && any && presumes(env) == PRESUMES_NOTHING)
		write_down(env, RECORD_REJECTED, job, false);
	else if (!job->commit && !any && presumes(env) == PRESUMES_COMMIT)
		write_down(env, RECORD_END, job, true); /* of what it was collecting for */
}

static void decide(struct env *env, struct work *work, struct job *job, bool commit)
{
	job->who &= ~job->out;
	job->commit = commit;
	log_decision(env, job);
	job->record = env_log_last(env);
	env_observe(env, SAW_TXN_DECIDED, job->txn, commit, 0, NULL, 0);
	job_answer(env, work, job);
	job_enter(env, work, job, TELLING);
	ask(env, work, job);
	if (!job->who || !wants_acks(env, commit))
		job_end(env, work, job);
}

void twopc_begun(struct env *env, struct work *work, struct job *job)
{
	job->depends_on = 0;
	if (presumes(env) == PRESUMES_COMMIT) {
		/* Its commits get no acknowledgements, so on_ack() would not compact the log. */
		manager_tidy(env, &work->manager, coordinator_rest, work);
		write_down(env, RECORD_COLLECTING, job, false);
	}
	job_enter(env, work, job, VOTING);
	ask(env, work, job);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void on_vote(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct vote *vote = body;
	struct work *work = state;
	struct job *job = job_of(work, vote->txn);

	(void)count;
	if (job && job->phase == TELLING && BUG(env, OVERWRITES_DECISION) &&
	    vote->vote == VOTES_YES)
		decide(env, work, job, true);
	if (!job || job->phase != VOTING)
		return;
	job->heard |= (uint64_t)1 << from;
	if (vote->vote != VOTES_YES)
		job->out |= (uint64_t)1 << from;
	if (vote->vote == VOTES_NO)
		decide(env, work, job, false);
	else if (job->heard == job->who || BUG(env, COMMITS_WITHOUT_ALL))
		decide(env, work, job, !BUG(env, ABORTS_AT_WILL));
}

void on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct about *about = body;
	struct work *work = state;
	uint64_t txn = BUG(env, RECOVERS_WRONG_ID) ? about->txn % WRONG_ID_PREFIX : about->txn;
	struct job *job = job_of(work, txn);

	(void)count;
	if (!job || job->phase != TELLING)
		return;
	job->heard |= (uint64_t)1 << from;
	if (job->who & ~job->heard && !BUG(env, ENDS_TOO_SOON))
		return;
	write_down(env, RECORD_END, job, true);
	job_end(env, work, job);
	manager_tidy(env, &work->manager, coordinator_rest, work);
}

void coordinator_asked(struct env *env, struct work *work, process_id from, uint64_t txn)
{
	const struct job *job = job_of(work, txn);

	if (!job)
		send_decision(env, from, txn,
			      (presumes(env) == PRESUMES_COMMIT) != BUG(env, PRESUMES_OTHERWISE));
	else if (job->phase == TELLING)
		send_decision(env, from, txn, job->commit);
	else if (BUG(env, ABORTS_WHILE_VOTING))
		send_decision(env, from, txn, false); /* It finds no commit record. */
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void twopc_again(struct env *env, struct work *work, struct job *job)
{
	if (job->phase == VOTING && job->tries >= TRIES) {
		decide(env, work, job, false);
		return;
	}
	if (job->phase == TELLING) {
		env_sometimes(env, TOLD_AGAIN);
		backoff_job(env, job);
	}
	ask(env, work, job);
	job_wait(env, work, job);
}

/* ---- After a crash --------------------------------------------------------------------------- */

void coordinator_recall(struct env *env, void *state, const struct manager_record *record)
{
	struct work *work = state;
	struct job *job = job_of(work, record->txn);

	if (record->kind == RECORD_END ||
	    (record->kind == RECORD_DECIDED && !wants_acks(env, true))) {
		if (job || !BUG(env, CHECKPOINT_OMITS_COMMIT))
			job_end(env, work, job);
		return;
	}
	if (!job)
		job = job_recall(env, work, record->txn, record->who);
	job->who = record->who;
	job->commit = record->kind == RECORD_DECIDED && !BUG(env, REVERSES_DECISION);
}

/* What had no decision is aborted: nobody can have been told otherwise. */
void coordinator_resume(struct env *env, struct work *work)
{
	for (unsigned i = 0; i < work->job_limit; i++) {
		struct job *job = work->jobs[i];

		if (!job)
			continue;
		env_sometimes(env, RECOVERED);
		env_observe(env, SAW_TXN_DECIDED, job->txn, job->commit, 0, NULL, 0);
		job_enter(env, work, job, TELLING);
		ask(env, work, job);
	}
}

/* A checkpoint keeps each unacknowledged decision, and each vote that must not be presumed to have
 * committed. */
static void coordinator_assert_recoverable(struct env *env, const struct work *work)
{
	for (unsigned i = 0; i < work->job_limit && !BUG(env, CHECKPOINT_OMITS_COMMIT); i++) {
		const struct job *job = work->jobs[i];

		if (!job || job->phase == WORK_EXECUTING ||
		    (job->phase == VOTING && presumes(env) != PRESUMES_COMMIT))
			continue;
		struct manager_record record = manager_assert_logged(env, job->txn,
								     RECORD_COLLECTING, RECORD_END);

		ORDEAL_ASSERT(env, record.kind != RECORD_END && record.who == job->who);
		ORDEAL_ASSERT(env, (record.kind == RECORD_DECIDED) == job->commit);
	}
}

void coordinator_rest(struct env *env, void *state)
{
	const struct work *work = state;

	env_sometimes(env, TIDIED);
	for (unsigned i = 0; i < work->job_limit; i++) {
		struct job *job = work->jobs[i];

		if (job && job->commit && BUG(env, CHECKPOINT_OMITS_COMMIT) &&
		    job->record > env_log_durable(env))
			continue;
		if (job && job->phase == VOTING && presumes(env) == PRESUMES_COMMIT)
			write_down(env, RECORD_COLLECTING, job, false);
		else if (job && job->phase == TELLING)
			write_down(env, job->commit ? RECORD_DECIDED : RECORD_REJECTED, job, false);
	}
	coordinator_assert_recoverable(env, work);
}
