/* The work before a commit protocol: see work.h. First the coordinator's side, then the member's.
 */
#include "protocols/common/work.h"

#include <string.h>

static const struct work_options *options_of(const struct env *env)
{
	return env_options(env); /* they begin with these */
}

/* Sends a message that depends on no log record. A participant may even read the result of a commit
 * whose record is still being written: after a crash, it would learn that commit again. */
static void *send_unlogged(struct env *env, const struct work *work, process_id to, unsigned type,
			   size_t count)
{
	return env_send_after(env, work->manager.boot_write, to, type, count);
}

/* ---- Jobs ------------------------------------------------------------------------------------ */

static uint8_t job_hash(uint64_t txn)
{
	return txn ? (uint8_t)(1 + txn % 251) : 0;
}

/* With a `txn` of 0, returns the first free place. Returns NULL if there is none. */
static struct job **place_of(struct work *work, uint64_t txn)
{
	const uint8_t *hashes = work->job_hashes, hash = job_hash(txn);
	const uint8_t *end = hashes + (txn ? work->job_limit : 2 * work->manager.capacity);

	for (const uint8_t *at = hashes; (at = memchr(at, hash, (size_t)(end - at))); at++)
		if (!txn || work->jobs[at - hashes]->txn == txn)
			return &work->jobs[at - hashes];
	return NULL;
}

struct job *job_of(const struct work *work, uint64_t txn)
{
	struct job **place = place_of((struct work *)(uintptr_t)work, txn);

	return place ? *place : NULL;
}

static struct job *job_create(struct env *env, struct work *work, struct job **place, uint64_t txn,
			      uint64_t who)
{
	struct job *job = *place = env_alloc(env, sizeof(*job) + work->calls->job_data_size);

	*job = (struct job){.txn = txn,
			    .who = who,
			    .depends_on = ALL_WRITES,
			    .place = (unsigned)(place - work->jobs),
			    .timeouts = 1};
	work->job_hashes[job->place] = job_hash(txn);
	if (work->job_limit <= job->place)
		work->job_limit = job->place + 1;
	work->coordinates++;
	return job;
}

struct job *job_recall(struct env *env, struct work *work, uint64_t txn, uint64_t who)
{
	struct job **place = place_of(work, 0);

	return place ? job_create(env, work, place, txn, who) : NULL;
}

struct job *job_take_over(struct env *env, struct work *work, uint64_t txn, uint64_t who)
{
	for (unsigned i = work->manager.capacity; i < 2 * work->manager.capacity; i++)
		if (!work->jobs[i])
			return job_create(env, work, &work->jobs[i], txn, who);
	return job_recall(env, work, txn, who);
}

static void note_overflow(struct env *env, struct work *work)
{
	if (work->hooks.overflowed)
		work->hooks.overflowed(env, work);
}

bool work_is_full(struct env *env, struct work *work)
{
	struct job **place = place_of(work, 0);

	if (place && place < work->jobs + work->manager.capacity)
		return env_buggify(env, COORDINATOR_FULL);
	note_overflow(env, work);
	return true;
}

/* Starts a transaction for a client. Returns NULL if only reserved slots are free. */
static struct job *job_start(struct env *env, struct work *work, uint64_t txn, uint64_t who)
{
	return work_is_full(env, work) ? NULL : job_recall(env, work, txn, who);
}

void job_end(struct env *env, struct work *work, struct job *job)
{
	work->jobs[job->place] = NULL;
	work->job_hashes[job->place] = 0;
	work->coordinates--;
	env_free(env, job->answer);
	env_free(env, job->command);
	env_free(env, job);
}

void *job_send(struct env *env, const struct job *job, process_id to, unsigned type)
{
	if (job->depends_on == ALL_WRITES)
		return env_send(env, to, type, 0);
	return env_send_after(env, job->depends_on, to, type, 0);
}

void job_depend_on_all(const struct work *work, uint64_t txn)
{
	struct job *job = job_of(work, txn);

	if (job)
		job->depends_on = ALL_WRITES;
}

unsigned job_rank(const struct job *job, process_id id)
{
	return (unsigned)__builtin_popcountll(job->who & (((uint64_t)1 << id) - 1));
}

/* Arms a timer for `times` timeouts. If silence means a crash, a node that waits three timeouts
 * must outlast a peer that waits one, so the range is narrowed to a ratio of at most 3:2. */
static void arm_timeout(struct env *env, const struct work *work, unsigned timer, uint64_t key,
			unsigned times)
{
	const nanoseconds *timeout = options_of(env)->timeout;
	nanoseconds least = timeout[0];

	if (work->calls->silent_is_dead && least < timeout[1] / 3 * 2)
		least = timeout[1] / 3 * 2;
	if (!work->calls->silent_is_dead && env_buggify(env, EARLY_TIMEOUT))
		env_arm(env, timer, key, timeout[0] / 100, timeout[0] / 10);
	else
		env_arm(env, timer, key, least * times, timeout[1] * times);
}

void job_wait(struct env *env, struct work *work, const struct job *job)
{
	arm_timeout(env, work, COORDINATE, job->place, job->timeouts);
}

void job_enter(struct env *env, struct work *work, struct job *job, unsigned phase)
{
	job->phase = phase;
	job->heard = 0;
	job->tries = 0;
	job_wait(env, work, job);
}

/* ---- The coordinator: has all parts executed ------------------------------------------------- */

/* Who keeps a command's keys. */
struct keepers {
	uint64_t who, writers; /* sets */
	unsigned count;
	process_id of[PARTS_MAX]; /* each part */
};

static struct keepers keepers_of(const struct env *env, const struct work *work,
				 const void *command, size_t size)
{
	uint64_t keys[PARTS_MAX], writes;
	struct keepers keepers = {.count = env_keys(env, command, size, keys, &writes)};

	for (unsigned i = 0; i < keepers.count; i++) {
		keepers.of[i] = work->members[keys[i] % work->member_count];
		keepers.who |= (uint64_t)1 << keepers.of[i];
		keepers.writers |= (writes >> i & 1) << keepers.of[i];
	}
	return keepers;
}

static void send_execute(struct env *env, const struct work *work, const struct job *job,
			 const struct keepers *keepers, process_id to)
{
	struct execute *execute = send_unlogged(env, work, to, EXECUTE, 0);
	uint8_t part[COMMAND_MAX];
	uint64_t parts = 0;

	*execute = (struct execute){
		.txn = job->txn, .age = job->age, .who = job->who, .writers = keepers->writers};
	for (unsigned i = 0; i < keepers->count; i++)
		parts |= (uint64_t)(keepers->of[i] == to) << i;
	env_attach(env, execute, 0, 0, part,
		   env_part(env, job->command, job->command_size, parts, part));
}

static void note_age(struct work *work, uint64_t age)
{
	if (age > work->youngest)
		work->youngest = age;
}

/* Wound-wait keeps the age of a restarted transaction, so that it cannot starve. With timeouts, it
 * joins the end of the lock queues instead. At their front, it would overtake transactions that
 * already hold its locks on other nodes, so each restart would cause further deadlocks. */
static uint64_t restart_age(const struct env *env, struct work *work, const struct job *job)
{
	if (options_of(env)->deadlocks == WOUND_WAIT)
		return job->request;
	work->youngest += 1U + env_self(env); /* The node's ID makes a tie less likely. */
	return work->youngest;
}

static void execute_all(struct env *env, struct work *work, struct job *job)
{
	const struct keepers keepers = keepers_of(env, work, job->command, job->command_size);

	for (unsigned i = 0; i < work->member_count; i++)
		if (job->who & ~job->heard & (uint64_t)1 << work->members[i])
			send_execute(env, work, job, &keepers, work->members[i]);
	job_wait(env, work, job);
}

static uint64_t next_txn_id(struct env *env, struct work *work)
{
	uint64_t txn = manager_name_txn(env, &work->manager, ++work->begun);

	if (work->begun % TXNS_PER_BOOT == 0)
		work->manager.boot_write = env_log_ticket(env);
	return txn;
}

/* With a backlog of restarts, the coordinator refuses old requests sooner. Their clients have
 * probably given up, and they would keep the locks from new requests. Wound-wait needs a lower
 * limit, because it lets them abort the new ones. */
static bool may_restart(const struct env *env, const struct work *work, const struct job *job)
{
	enum { RESTART_BACKLOG = 8, OLD_AFTER_TIMEOUTS = 16 };
	const struct work_options *options = options_of(env);
	const nanoseconds old = options->deadlocks == WOUND_WAIT
					? work_patience(options)
					: OLD_AFTER_TIMEOUTS * options->timeout[1];
	unsigned restarted = 0;

	if (!job->request || job->restarts >= options->restarts || job->who & work->suspected ||
	    manager_is_stale(env, options->timeout, job->asked))
		return false;
	if (env_now(env) - job->asked <= old)
		return true;
	for (unsigned i = 0; i < work->manager.capacity && i < work->job_limit; i++)
		restarted += work->jobs[i] && work->jobs[i]->request && work->jobs[i]->restarts;
	return restarted <= RESTART_BACKLOG;
}

static bool begin_anew(struct env *env, struct work *work, struct job *job)
{
	uint64_t txn = next_txn_id(env, work);
	struct job *next = NULL;

	if (work->begun % TXNS_PER_BOOT == 0) /* This handler has now forced a write. */
		job->depends_on = ALL_WRITES;
	if (may_restart(env, work, job))
		next = job_start(env, work, txn,
				 keepers_of(env, work, job->command, job->command_size).who);
	if (!next)
		return false;
	env_sometimes(env, BEGAN_ANEW);
	next->request = job->request;
	next->asked = job->asked;
	next->command = job->command;
	next->command_size = job->command_size;
	next->restarts = job->restarts + 1;
	job->request = 0;
	job->command = NULL;
	manager_stand_back(env, options_of(env)->timeout, next->restarts / 2, COORDINATE,
			   next->place);
	return true;
}

static void answer(struct env *env, struct job *job)
{
	if (!job->request)
		return;
	size_t size = job->commit ? job->answer_size : 0; /* Empty if an app refused its part. */

	if (!job->commit && !job->refused)
		env_refuse(env, job->request);
	else if (job->depends_on == ALL_WRITES)
		env_reply(env, job->request, job->answer, size);
	else
		env_reply_after(env, job->depends_on, job->request, job->answer, size);
	job->request = 0;
}

void job_answer(struct env *env, struct work *work, struct job *job)
{
	if (job->commit || job->refused || !begin_anew(env, work, job))
		answer(env, job);
}

/* Returns whether another coordinator is likely to reach the suspected participants. */
static bool may_be_cut_off(const struct env *env, const struct work *work, uint64_t who)
{
	return 2 * (unsigned)__builtin_popcountll(work->suspected) > work->member_count &&
	       !(who >> env_self(env) & 1);
}

void work_request(struct env *env, void *state, const struct request *request)
{
	struct work *work = state;
	const uint64_t missing = work->hooks.missed ? work->suspected : work->dead;
	const uint64_t who = request->kind > REQUEST_READ
				     ? 0
				     : keepers_of(env, work, request->command, request->size).who;

	note_age(work, request->id);
	if (!who || (who & missing && !may_be_cut_off(env, work, who))) {
		env_refuse(env, request->id);
		return;
	}
	struct job *job = who & missing ? NULL : job_start(env, work, next_txn_id(env, work), who);

	if (!job) {
		env_redirect(env, request->id, env_self(env)); /* not now */
		return;
	}
	job->request = request->id;
	job->age = request->id;
	if (work->hooks.admit && job->age < work->youngest) /* A retry queues like a restart. */
		job->age = restart_age(env, work, job);
	job->asked = env_now(env);
	job->command = memcpy(env_alloc(env, request->size), request->command, request->size);
	job->command_size = request->size;
	execute_all(env, work, job);
}

static void take_answer(struct env *env, struct job *job, const void *body)
{
	struct record_view view = {0};

	if (!env_next_record(body, &view) || !view.size)
		return;
	job->answer = env_realloc(env, job->answer, job->answer_size + view.size);
	memcpy((char *)job->answer + job->answer_size, view.command, view.size);
	job->answer_size += view.size;
}

/* Nobody has voted, and nobody must hear of it; but they hold locks. */
static void release(struct env *env, const struct work *work, process_id member, uint64_t txn)
{
	struct about *about = send_unlogged(env, work, member, RELEASE, 0);

	about->txn = txn;
}

/* If requests are retried, a rejection is final only after all participants have responded: a
 * silent one may know that another attempt has committed. */
static void withdraw_rejection(const struct work *work, struct job *job)
{
	job->refused &= !work->hooks.admit;
}

static void give_up_job(struct env *env, struct work *work, struct job *job)
{
	for (unsigned i = 0; i < work->member_count; i++)
		if (job->who >> work->members[i] & 1)
			release(env, work, work->members[i], job->txn);
	withdraw_rejection(work, job);
	job_answer(env, work, job);
	job_end(env, work, job);
}

/* Like give_up_job(), but without a restart. */
static void refuse_job(struct env *env, struct work *work, struct job *job)
{
	withdraw_rejection(work, job);
	answer(env, job);
	give_up_job(env, work, job);
}

/* The other attempt may give way too, so the client should try again if it gets no result. */
static void postpone_job(struct env *env, struct work *work, struct job *job)
{
	env_redirect(env, job->request, env_self(env));
	job->request = 0;
	give_up_job(env, work, job);
}

static void repeat_result(struct env *env, struct work *work, struct job *job, const void *body)
{
	job->answer_size = 0;
	take_answer(env, job, body);
	job->commit = true;
	job->depends_on = 0;
	give_up_job(env, work, job);
}

/* Only a writer knows whether another attempt has committed, or can keep one from committing. With
 * retries, another participant's rejection therefore only aborts this attempt. */
static bool is_tentative_rejection(const struct env *env, const struct work *work,
				   const struct job *job, process_id from,
				   const struct executed *executed)
{
	if (executed->how != NOT_ALLOWED || !work->hooks.rejected)
		return false;
	const uint64_t writers = keepers_of(env, work, job->command, job->command_size).writers;

	return writers && !(writers >> from & 1);
}

static void note_execution(struct env *env, struct work *work, struct job *job, process_id from,
			   const struct executed *executed)
{
	job->heard |= (uint64_t)1 << from;
	job->refused |= executed->how == NOT_ALLOWED;
	job->boots[job_rank(job, from)] = executed->boots;
	take_answer(env, job, executed);
	if (job->heard != job->who)
		return;
	env_observe(env, SAW_TXN_BEGUN, job->txn, job->who, job->request, NULL, 0);
	work->calls->begun(env, work, job);
}

void on_executed(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct executed *executed = body;
	struct work *work = state;
	struct job *job = job_of(work, executed->txn);

	(void)count;
	if (work->watched >> from & 1)
		work->hooks.responded(env, work, from);
	if (!job && executed->how != GAVE_UP) /* it was asked after it had been released */
		release(env, work, from, executed->txn);
	if (!job || job->phase != WORK_EXECUTING)
		return;
	if (executed->how == GAVE_UP)
		give_up_job(env, work, job);
	else if (executed->how == WORK_COMPLETED)
		repeat_result(env, work, job, body);
	else if (executed->how == WORK_RUNNING)
		postpone_job(env, work, job);
	else if (executed->how == WORK_TOO_OLD ||
		 is_tentative_rejection(env, work, job, from, executed))
		refuse_job(env, work, job);
	else if (!(job->heard >> from & 1))
		note_execution(env, work, job, from, executed);
}

void on_coordinate(struct env *env, void *state, uint64_t place)
{
	struct work *work = state;
	struct job *job = work->jobs[place];

	if (!job)
		return;
	const bool is_restarting = job->restarts && !job->age;

	if (is_restarting)
		job->age = restart_age(env, work, job);
	else if (work->hooks.missed)
		work->hooks.missed(env, work, job->who & ~job->heard);
	job->tries++;
	if (job->phase != WORK_EXECUTING) {
		work->calls->again(env, work, job);
		return;
	}
	if (job->tries == TRIES && work->calls->silent_is_dead)
		work->dead |= job->who & ~job->heard & ~((uint64_t)1 << env_self(env));
	if (job->tries >= TRIES || job->who & ~job->heard & work->dead)
		refuse_job(env, work, job); /* A silent node may be down for long. */
	else if (!is_restarting && work->hooks.skips_resend &&
		 work->hooks.skips_resend(env, work, job))
		job_wait(env, work, job);
	else
		execute_all(env, work, job);
}

/* ---- The member: locks and reads ------------------------------------------------------------- */

void branch_wait(struct env *env, const struct work *work, const struct branch *branch,
		 unsigned times)
{
	arm_timeout(env, work, TAKE_PART, manager_place(&work->manager, branch), times);
}

/* A recorded rejection is the request's result, so the response waits until it is durable. */
static struct executed *tell(struct env *env, const struct work *work, uint64_t txn, unsigned how)
{
	const process_id to = txn_coordinator(txn);
	struct executed *executed = how == NOT_ALLOWED && work->hooks.rejected
					    ? env_send(env, to, EXECUTED, 0)
					    : send_unlogged(env, work, to, EXECUTED, 0);

	*executed = (struct executed){.txn = txn, .boots = work->manager.boots, .how = how};
	return executed;
}

static bool is_allowed(const struct env *env, const struct branch *branch)
{
	return !branch->is_rejected && env_allowed(env, branch->command, branch->size);
}

/* With what it has read. */
static void tell_executed(struct env *env, struct work *work, struct branch *branch)
{
	bool allowed = is_allowed(env, branch);

	if (!allowed && work->hooks.rejected)
		work->hooks.rejected(env, work, branch);
	struct executed *executed = tell(env, work, branch->txn, allowed ? DONE : NOT_ALLOWED);
	size_t size;
	const void *answer = env_query(env, branch->command, branch->size, &size);

	env_attach(env, executed, 0, 0, answer, size);
}

void branch_remind(struct env *env, struct work *work, struct branch *branch)
{
	if (branch->state == BRANCH_EXECUTED)
		tell_executed(env, work, branch);
	if (work->hooks.missed)
		work->hooks.missed(env, work, (uint64_t)1 << txn_coordinator(branch->txn));
}

void branch_end_early(struct env *env, struct work *work, struct branch *branch, unsigned how,
		      const void *result, size_t size)
{
	struct executed *executed = tell(env, work, branch->txn, how);

	ORDEAL_ASSERT(env, branch->state != BRANCH_PREPARED && how >= GAVE_UP);
	if (size)
		env_attach(env, executed, 0, 0, result, size);
	manager_drop(env, &work->manager, branch);
}

/* It has not voted yet, and never will. */
static void give_up(struct env *env, struct work *work, struct branch *branch)
{
	branch_end_early(env, work, branch, GAVE_UP, NULL, 0);
}

static void execute(struct env *env, struct work *work, struct branch *branch)
{
	tell_executed(env, work, branch);
	branch_wait(env, work, branch, 2 * TRIES); /* for a coordinator that has crashed */
}

/* Who is older gets his locks from whoever has not voted (Rosenkrantz, Stearns and Lewis, TODS 3(2)
 * 1978): so no circle of those who wait can close. */
static void wound(struct env *env, struct work *work, const struct branch *branch)
{
	struct branch *other;

	while ((other = manager_in_the_way(&work->manager, branch)) && other->age > branch->age) {
		env_sometimes(env, WAS_WOUNDED);
		give_up(env, work, other);
	}
}

static void go_on(struct env *env, struct work *work, struct branch *branch)
{
	if (work->hooks.admit && !work->hooks.admit(env, work, branch))
		return;
	if (BUG(env, LOCKS_AT_PREPARE)) {
		execute(env, work, branch);
		return;
	}
	if (options_of(env)->deadlocks == WOUND_WAIT)
		wound(env, work, branch);
	if (manager_lock(env, &work->manager, branch)) {
		execute(env, work, branch);
		return;
	}
	env_sometimes(env, WAITED_FOR_LOCKS);
	branch_wait(env, work, branch, 1);
}

void work_wake(struct env *env, struct work *work)
{
	struct branch *branch;

	while (!BUG(env, LOCKS_AT_PREPARE) && (branch = manager_next(&work->manager)))
		go_on(env, work, branch);
}

void on_execute(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct execute *asked = body;
	struct work *work = state;
	struct branch *branch = manager_branch(&work->manager, asked->txn);
	struct record_view view = {0};

	(void)from, (void)count;
	note_age(work, asked->age);
	if (branch) {
		if (branch->state == BRANCH_EXECUTED) /* the answer was lost */
			tell_executed(env, work, branch);
		return;
	}
	if (manager_fate(&work->manager, asked->txn) == NEVER_VOTED &&
	    env_next_record(body, &view) && !env_buggify(env, PARTICIPANT_FULL)) {
		branch = manager_begin(env, &work->manager,
				       &(struct branch){.txn = asked->txn,
							.age = asked->age,
							.who = asked->who,
							.writers = asked->writers},
				       view.command, view.size);
		if (!branch)
			note_overflow(env, work);
	}
	if (branch)
		go_on(env, work, branch);
	else
		tell(env, work, asked->txn, GAVE_UP);
	work_wake(env, work);
}

void on_release(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct about *about = body;
	struct work *work = state;
	struct branch *branch = manager_branch(&work->manager, about->txn);

	(void)from, (void)count;
	if (branch && branch->state != BRANCH_PREPARED)
		manager_drop(env, &work->manager, branch);
	work_wake(env, work);
}

/* A branch that waits for a lock depends on its blocker's coordinator. */
static process_id awaited_coordinator(const struct work *work, const struct branch *branch)
{
	const struct branch *blocker = branch->state == BRANCH_WAITING
					       ? manager_branch_from(&work->manager, branch->behind)
					       : NULL;

	return txn_coordinator(blocker ? blocker->txn : branch->txn);
}

void on_take_part(struct env *env, void *state, uint64_t place)
{
	struct work *work = state;
	struct branch *branch = manager_branch_from(&work->manager, (unsigned)place);

	if (!branch || branch->place != place)
		return;
	if (work->hooks.missed)
		work->hooks.missed(env, work, (uint64_t)1 << awaited_coordinator(work, branch));
	if (branch->state == BRANCH_PREPARED) {
		branch->asked++;
		work->calls->in_doubt(env, work, branch);
		return;
	}
	if (branch->state == BRANCH_WAITING && work->calls->checks_waits &&
	    !BUG(env, LOCKS_AT_PREPARE))
		manager_assert_blocked(env, &work->manager, branch,
				       options_of(env)->deadlocks == WOUND_WAIT);
	give_up(env, work, branch);
	work_wake(env, work);
}

void work_abandon(struct env *env, struct work *work, uint64_t nodes)
{
	struct branch *branch;

	for (unsigned i = 0; i < work->job_limit; i++)
		if (work->jobs[i] && work->jobs[i]->phase == WORK_EXECUTING &&
		    work->jobs[i]->who & nodes)
			refuse_job(env, work, work->jobs[i]);
	for (unsigned place = 0; (branch = manager_branch_from(&work->manager, place));) {
		place = branch->place + 1;
		if (branch->state != BRANCH_PREPARED && nodes >> txn_coordinator(branch->txn) & 1)
			give_up(env, work, branch);
	}
	work_wake(env, work);
}

/* ---- The member's vote ----------------------------------------------------------------------- */

bool work_vote(struct env *env, struct work *work, uint64_t txn, uint64_t boots,
	       enum txn_vote *vote)
{
	struct branch *branch = manager_branch(&work->manager, txn);
	enum fate outcome = manager_fate(&work->manager, txn);

	if (branch && BUG(env, LOCKS_AT_PREPARE))
		manager_lock(env, &work->manager, branch);
	if (branch && branch->state == BRANCH_PREPARED) {
		*vote = VOTES_YES; /* again */
	} else if (branch && branch->state == BRANCH_EXECUTED && boots == work->manager.boots &&
		   is_allowed(env, branch) && !env_buggify(env, VOTE_NO)) {
		*vote = manager_prepare(env, &work->manager, branch);
	} else if (branch || outcome == NEVER_VOTED || outcome == ABORTED) {
		/* A crash or an older transaction has taken its locks, or its app is against it. */
		manager_refuse(env, &work->manager, txn);
		*vote = VOTES_NO;
	} else {
		*vote = ONLY_HAS_READ;
		return outcome == HAS_READ;
	}
	return true;
}

void *work_send_vote(struct env *env, const struct work *work, enum txn_vote vote, process_id to,
		     unsigned type, size_t count)
{
	if (vote == VOTES_YES)
		return env_send(env, to, type, count);
	return send_unlogged(env, work, to, type, count);
}

/* ---- Boot ------------------------------------------------------------------------------------ */

void work_boot(struct env *env, struct work *work, const struct work_calls *calls,
	       void (*other)(struct env *, void *state, const struct manager_record *))
{
	work->calls = calls;
	work->member_count = env_members(env, env_group(env), &work->members);
	work->manager.outcome_capacity = (unsigned)options_of(env)->outcomes;
	if (!work->manager.capacity)
		work->manager.capacity = BRANCHES;
	work->jobs = env_alloc(env, sizeof(*work->jobs) * 2 * work->manager.capacity);
	work->job_hashes = env_alloc(env, (size_t)2 * work->manager.capacity);
	manager_boot(env, &work->manager, other, work);
	for (const struct branch *branch = manager_branch_from(&work->manager, 0); branch;
	     branch = manager_branch_from(&work->manager, branch->place + 1))
		branch_wait(env, work, branch, 1);
}

/* ---- For the tables -------------------------------------------------------------------------- */

const struct field execute_fields[] = {TELLS(execute, txn),
				       TELLS(execute, age),
				       TELLS(execute, who),
				       TELLS(execute, writers),
				       {0}};
const struct field executed_fields[] = {
	TELLS(executed, txn), TELLS(executed, boots), TELLS(executed, how), {0}};
const struct field about_fields[] = {TELLS(about, txn), {0}};
const struct buggify_point work_buggify_points[] = {
	[CHECKPOINT_NOW] = {"checkpoint-now",
			    "Writes a checkpoint and truncates the log, however short it is.",
			    false},
	[COORDINATOR_FULL] = {"coordinator-full",
			      "Turns a request away, as if the transaction table were full.", true},
	[PARTICIPANT_FULL] = {"participant-full",
			      "Refuses to execute a part, as if the branch table were full.", true},
	[VOTE_NO] = {"vote-no", "Votes no on a transaction that could commit.", true},
	[EARLY_TIMEOUT] = {"early-timeout",
			   "Shortens a timeout, unless the protocol takes a silent node for dead.",
			   true},
	{0},
};
const char *const deadlock_names[] = {"time-out", "wound-wait", NULL};

uint64_t see_coordinates(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct work *)state)->coordinates;
}

uint64_t see_waiting(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct work *)state)->manager.waiting;
}

uint64_t see_in_doubt(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct work *)state)->manager.in_doubt;
}

nanoseconds work_patience(const void *options)
{
	return TRIES * ((const struct work_options *)options)->timeout[1];
}
