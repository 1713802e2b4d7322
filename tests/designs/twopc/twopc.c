/*
 * Two-phase commit with a switch for each design of `options`. The built-in protocols' resource
 * manager executes and locks. The log is never compacted, and no outcome is forgotten.
 */
#include "protocols/common/work.h"
#include "tests/designs/common/outbox.h"
#include "tests/designs/declare.h"

enum presumption { PRESUMES_NOTHING, PRESUMES_ABORT, PRESUMES_COMMIT, ASKS_AGAIN };

struct design {
	struct work_options work;
	int64_t presumes, sends;
	uint8_t own_record, early_abort, lazy_participant, cooperative, group_commit, late_phase_2;
};

enum { ABORTS_IN_DOUBT = WORK_BUGS, COMMITS_UNSYNCED, FLUSHES_NEWER_WRITES, ACKS_DECISION_EARLY };
enum { PREPARE = WORK_MESSAGES, VOTE, DECISION, EARLY_DECISION, ACK, INQUIRY };
enum { TIMER_FLUSH = WORK_TIMERS, TIMER_OUTBOX, TIMER_PHASE_2 };
enum { VOTING = WORK_EXECUTING + 1, RECOVERING, TELLING };
enum { RECORD_PARTICIPANTS = RECORD_OTHER, RECORD_COMMIT, RECORD_ABORT, RECORD_END, RECORD_FLUSH };
enum { FLUSH_DELAY = 5000000, PHASE_2_DELAY = 20000000 };

struct body {
	uint64_t txn;
	uint64_t value; /* The participant's boot count, its vote, or 1 to commit. */
};

struct outcome {
	struct outcome *next;
	uint64_t txn;
	enum fate fate;
};

struct node {
	struct work work;
	struct outcome *archive;
	struct outbox outbox;
};

static const struct design *design_of(const struct env *env)
{
	return env_options(env);
}

static struct outbox *outbox_of(void *state)
{
	return &((struct node *)state)->outbox;
}

static void send(struct env *env, void *state, ticket_t after, process_id to, unsigned type,
		 struct body body)
{
	*(struct body *)outbox_send(env, outbox_of(state), after, to, type, sizeof(body)) = body;
}

static void on_outbox_timer(struct env *env, void *state, uint64_t key)
{
	outbox_on_timer(env, outbox_of(state), key);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	outbox_on_durable(env, outbox_of(state),
			  BUG(env, FLUSHES_NEWER_WRITES) ? env_log_ticket(env) : ticket);
}

static bool needs_acks(const struct env *env, bool commit)
{
	return design_of(env)->presumes != (commit ? PRESUMES_COMMIT : PRESUMES_ABORT);
}

/* ---- The coordinator ------------------------------------------------------------------------- */

static ticket_t write_record(struct env *env, uint64_t kind, const struct job *job)
{
	return manager_write(env, (struct manager_record){kind, job->txn, job->who, 0});
}

/* Is it a commit that follows from the participants' durable votes? */
static bool is_derived(const struct env *env, const struct job *job)
{
	return design_of(env)->presumes == ASKS_AGAIN && job->commit && !job->out;
}

/* Would recovery make the same decision without its record? */
static bool is_early(struct env *env, const struct job *job)
{
	if (design_of(env)->presumes == ASKS_AGAIN)
		return is_derived(env, job);
	return job->commit ? BUG(env, COMMITS_UNSYNCED) : design_of(env)->early_abort;
}

static void ask(struct env *env, struct work *work, const struct job *job)
{
	for (uint64_t left = job->who & ~job->heard; left; left &= left - 1) {
		process_id to = (process_id)__builtin_ctzll(left);
		uint64_t boots = job->phase == VOTING ? job->boots[job_rank(job, to)] : UINT64_MAX;

		if (job->phase != TELLING)
			send(env, work, job->depends_on, to, PREPARE,
			     (struct body){job->txn, boots});
		else
			send(env, work, job->depends_on, to,
			     is_derived(env, job) ? EARLY_DECISION : DECISION,
			     (struct body){job->txn, job->commit});
	}
}

static void end(struct env *env, struct work *work, struct job *job)
{
	env_write_lazily(env, write_record(env, RECORD_END, job));
	job_end(env, work, job);
}

static void start_phase_2(struct env *env, void *state, uint64_t txn)
{
	struct job *job = job_of(state, txn);

	if (!job)
		return;
	ask(env, state, job);
	if (!job->who || !needs_acks(env, job->commit))
		end(env, state, job);
}

static void announce(struct env *env, struct work *work, struct job *job)
{
	env_observe(env, SAW_TXN_DECIDED, job->txn, job->commit, 0, NULL, 0);
	job_enter(env, work, job, TELLING);
	if (design_of(env)->late_phase_2)
		env_arm(env, TIMER_PHASE_2, job->txn, 0, PHASE_2_DELAY);
	else
		start_phase_2(env, work, job->txn);
}

static void decide(struct env *env, struct work *work, struct job *job, bool commit)
{
	job->who &= ~job->out;
	job->commit = commit;
	if (commit || design_of(env)->presumes != PRESUMES_ABORT) {
		ticket_t ticket = write_record(env, commit ? RECORD_COMMIT : RECORD_ABORT, job);

		outbox_defer_sync(env, outbox_of(work), ticket - 1);
		if (is_early(env, job))
			job->depends_on = 0;
		else if (design_of(env)->own_record || design_of(env)->group_commit)
			job->depends_on = ticket;
		else
			job->depends_on = ALL_WRITES;
	}
	if (job->command)
		job_answer(env, work, job);
	announce(env, work, job);
}

static void on_begun(struct env *env, struct work *work, struct job *job)
{
	ticket_t ticket = 0;

	if (design_of(env)->presumes >= PRESUMES_COMMIT)
		ticket = write_record(env, RECORD_PARTICIPANTS, job);
	job->depends_on = design_of(env)->own_record ? ticket : ALL_WRITES;
	job_enter(env, work, job, VOTING);
	ask(env, work, job);
}

static void on_vote(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	const struct body *body = message;
	struct job *job = job_of(state, body->txn);

	if (!job || (job->phase != VOTING && job->phase != RECOVERING))
		return;
	job->heard |= UINT64_C(1) << from;
	if (body->value != VOTES_YES)
		job->out |= UINT64_C(1) << from;
	/* A transaction with a read-only vote commits only by its record. */
	if (body->value == VOTES_NO || (job->phase == RECOVERING && job->out))
		decide(env, state, job, false);
	else if (job->heard == job->who)
		decide(env, state, job, true);
}

static void on_ack(struct env *env, void *state, process_id from, const void *message, size_t count)
{
	struct job *job = job_of(state, ((const struct body *)message)->txn);

	if (!job || job->phase != TELLING)
		return;
	job->heard |= UINT64_C(1) << from;
	if (!(job->who & ~job->heard))
		end(env, state, job);
}

static void on_timeout(struct env *env, struct work *work, struct job *job)
{
	if (job->phase == VOTING && job->tries >= TRIES) {
		decide(env, work, job, false);
		return;
	}
	ask(env, work, job);
	job_wait(env, work, job);
}

/* ---- The participant ------------------------------------------------------------------------- */

static void on_prepare(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *body = message;
	struct work *work = state;
	const ticket_t before = env_log_ticket(env);
	enum txn_vote vote;

	if (!work_vote(env, work, body->txn, body->value, &vote))
		vote = VOTES_YES; /* It has committed already. */
	const struct body reply = {body->txn, vote};

	if (vote == VOTES_YES) {
		outbox_defer_sync(env, outbox_of(state), before);
		send(env, state, ALL_WRITES, from, VOTE, reply);
	} else {
		*(struct body *)work_send_vote(env, work, vote, from, VOTE, 0) = reply;
	}
	const struct branch *branch = manager_branch(&work->manager, body->txn);

	if (branch)
		branch_wait(env, work, branch, 2);
	work_wake(env, work);
}

static void on_decision(struct env *env, void *state, process_id from, const void *message,
			size_t count)
{
	const struct body *body = message;
	struct work *work = state;
	struct branch *branch = manager_branch(&work->manager, body->txn);
	bool acknowledges = needs_acks(env, body->value), lazy = design_of(env)->lazy_participant;
	const ticket_t before = env_log_ticket(env);

	if (branch)
		manager_decide(env, &work->manager, branch, body->value, lazy || !acknowledges);
	if (acknowledges && !lazy)
		outbox_defer_sync(env, outbox_of(state), before);
	if (acknowledges && lazy)
		env_arm(env, TIMER_FLUSH, body->txn, 0, FLUSH_DELAY);
	else if (acknowledges)
		send(env, state, ALL_WRITES, txn_coordinator(body->txn), ACK, *body);
	work_wake(env, work);
}

static void on_flush(struct env *env, void *state, uint64_t txn)
{
	manager_write(env, (struct manager_record){.kind = RECORD_FLUSH});
	send(env, state, BUG(env, ACKS_DECISION_EARLY) ? 0 : ALL_WRITES, txn_coordinator(txn), ACK,
	     (struct body){txn, 0});
}

static void on_inquiry(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	struct work *work = state;
	struct body body = {((const struct body *)message)->txn, 0};
	const struct job *job = job_of(work, body.txn);
	enum fate fate = manager_fate(&work->manager, body.txn);

	if (txn_coordinator(body.txn) == env_self(env)) {
		if (job && job->phase != TELLING)
			return;
		body.value = job ? job->commit : design_of(env)->presumes == PRESUMES_COMMIT;
	} else if (manager_branch(&work->manager, body.txn) || fate < ABORTED) {
		return;
	} else {
		body.value = fate == COMMITTED;
	}
	send(env, state, ALL_WRITES, from, DECISION, body);
}

static void on_doubt(struct env *env, struct work *work, struct branch *branch)
{
	uint64_t nodes = UINT64_C(1) << txn_coordinator(branch->txn);

	if (BUG(env, ABORTS_IN_DOUBT)) {
		manager_decide(env, &work->manager, branch, false, true);
		work_wake(env, work);
		return;
	}
	if (design_of(env)->cooperative)
		nodes |= branch->writers;
	for (; nodes; nodes &= nodes - 1)
		send(env, work, 0, (process_id)__builtin_ctzll(nodes), INQUIRY,
		     (struct body){branch->txn, 0});
	branch_wait(env, work, branch, 1);
}

/* ---- Recovery -------------------------------------------------------------------------------- */

static void archive_put(struct env *env, void *store, uint64_t txn, enum fate fate)
{
	struct node *node = store;
	struct outcome *outcome = env_alloc(env, sizeof(*outcome));

	*outcome = (struct outcome){node->archive, txn, fate};
	node->archive = outcome;
}

static enum fate archive_get(const void *store, uint64_t txn)
{
	for (const struct outcome *it = ((const struct node *)store)->archive; it; it = it->next)
		if (it->txn == txn)
			return it->fate;
	return NEVER_VOTED;
}

static void recall(struct env *env, void *state, const struct manager_record *record)
{
	struct job *job = job_of(state, record->txn);

	if (record->kind == RECORD_END && job)
		job_end(env, state, job);
	if (record->kind >= RECORD_END)
		return;
	if (!job)
		job = job_recall(env, state, record->txn, record->who);
	job->who = record->who;
	job->commit = record->kind == RECORD_COMMIT;
	job->phase = record->kind == RECORD_PARTICIPANTS ? RECOVERING : TELLING;
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const struct work_calls calls = {
		.begun = on_begun, .again = on_timeout, .in_doubt = on_doubt};
	struct work *work = state;

	work->manager.archive = (struct outcome_archive){state, archive_put, archive_get};
	*outbox_of(state) = (struct outbox){TIMER_OUTBOX, (enum sends)design_of(env)->sends,
					    design_of(env)->group_commit};
	work_boot(env, work, &calls, recall);
	for (unsigned i = 0; i < JOBS; i++) {
		struct job *job = work->jobs[i];

		if (job && job->phase == RECOVERING && design_of(env)->presumes == ASKS_AGAIN) {
			job_enter(env, work, job, RECOVERING);
			ask(env, work, job);
		} else if (job) {
			announce(env, work, job);
		}
	}
}

/* ---- The table ------------------------------------------------------------------------------- */

static const struct field fields[] = {NUMBER(txn), NUMBER(value), {0}};

static const struct message_type messages[] = {
	WORK_MESSAGES_TABLE,
	[PREPARE] = {DESIGN_MESSAGE("Prepare", on_prepare)},
	[VOTE] = {DESIGN_MESSAGE("Vote", on_vote), .promises = true},
	[DECISION] = {DESIGN_MESSAGE("Decision", on_decision), .promises = true},
	[EARLY_DECISION] = {DESIGN_MESSAGE("EarlyDecision", on_decision)},
	[ACK] = {DESIGN_MESSAGE("Ack", on_ack), .promises = true},
	[INQUIRY] = {DESIGN_MESSAGE("Inquiry", on_inquiry)},
	{0},
};

static const struct option options[] = {
	WORK_OPTIONS_TABLE,
	{DESIGN_CHOICE(presumes, "the outcome without a record, or a new poll of the votes",
		       "nothing", "abort", "commit", "votes")},
	{DESIGN_FLAG(own_record, "a message waits only for the record that it depends on")},
	{DESIGN_FLAG(early_abort, "an abort does not wait for its record")},
	{DESIGN_FLAG(lazy_participant, "a participant unlocks before it syncs the decision")},
	{DESIGN_FLAG(cooperative, "a participant in doubt also asks the other writers")},
	{DESIGN_FLAG(late_phase_2, "a timer sends the decision")},
	OUTBOX_OPTIONS,
	{0},
};

static const struct bug bugs[] = {
	WORK_BUGS_TABLE,
	[ABORTS_IN_DOUBT] = {"aborts-in-doubt", "a prepared participant waits", "TwoPhase.tla"},
	[COMMITS_UNSYNCED] = {"commits-unsynced", "recovery makes the same decision", "Cornus"},
	[FLUSHES_NEWER_WRITES] = {"flushes-newer-writes", "a sync covers only earlier writes",
				  "R*"},
	[ACKS_DECISION_EARLY] = {"acks-decision-early", "an Ack waits for the sync", "R*"},
	{0},
};

#define REPORTS TRANSACTION_REPORTS
DESIGN_OBSERVATIONS;

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "twopc-designs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct design),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.own_logs = true,
	.holds_data = true,
	.needs_all_members = true,
	.enforces_guards = true,
	/* Without it and SAW_TXN_BEGUN, the workload also has plain operations. */
	.isolation = (HIDDEN) >> 3 & 1 ? NULL : "strict-serializable",
	.boot = on_boot,
	.request = work_request,
	.durable = on_durable,
	.patience = work_patience,
	.messages = messages,
	.options = options,
	.bugs = bugs,
	.buggify = work_buggify_points,
	.sometimes = (const struct sometimes[]){WORK_SITUATIONS_TABLE, {0}},
	.timers = (const struct timer_type[]){WORK_TIMERS_TABLE,
					      {"flush", on_flush},
					      {"outbox", on_outbox_timer},
					      {"phase-2", start_phase_2},
					      {0}},
	.inspectors = (const struct inspector[]){{INSPECTOR(0, "coordinates"), see_coordinates},
						 {INSPECTOR(1, "in_doubt"), see_in_doubt},
						 {INSPECTOR(2, "waiting"), see_waiting},
						 {0}},
	.observes = observations,
};
