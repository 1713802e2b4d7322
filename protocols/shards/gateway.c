/*
 * The gateway of a transaction: splits what a client asks, has all shards prepare their parts, and
 * has the log of its own shard decide.
 *
 * Nobody waits in a log for a lock: the shard says no, and it is all begun anew a little later.
 * Before all have voted for it, nobody can have proposed to commit, so an abort needs no record.
 */
#include "protocols/shards/shards.h"

#include <string.h>

/* Of a proposal, what its own record and the heads of both commands leave. */
enum { PART_MAX = COMMAND_MAX - sizeof(struct command_head) - sizeof(struct shards_record) };

/* ---- Jobs ------------------------------------------------------------------------------------ */

/* The place of that transaction, or of 0 a free one; NULL: there is none. */
static struct job **place_of(struct shards *shards, uint64_t txn)
{
	for (unsigned i = 0; i < JOBS; i++)
		if (txn ? shards->jobs[i] && shards->jobs[i]->txn == txn : !shards->jobs[i])
			return &shards->jobs[i];
	return NULL;
}

static bool coordinates(const struct shards *shards, request_id request)
{
	for (unsigned i = 0; i < JOBS; i++)
		if (shards->jobs[i] && shards->jobs[i]->request == request)
			return true;
	return false;
}

static void end(struct env *env, struct shards *shards, struct job *job)
{
	env_disarm(env, COORDINATE, job->txn);
	*place_of(shards, job->txn) = NULL;
	shards->coordinates--;
	env_free(env, job->answer);
	env_free(env, job->command);
	env_free(env, job);
}

static uint64_t next_name(const struct env *env, struct shards *shards)
{
	return txn_name(shards->manager.boots, ++shards->begun, env_self(env));
}

/* ---- To the shards --------------------------------------------------------------------------- */

/* Which shards keep the command's keys; `parts`: those that one of them keeps. */
static uint64_t keepers(const struct env *env, const struct shards *shards, const struct job *job,
			unsigned shard, uint64_t *parts)
{
	uint64_t keys[PARTS_MAX], writes, who = 0;
	unsigned count = env_keys(env, job->command, job->command_size, keys, &writes);

	*parts = 0;
	for (unsigned i = 0; i < count; i++) {
		who |= (uint64_t)1 << keys[i] % shards->count;
		*parts |= (uint64_t)(keys[i] % shards->count == shard) << i;
	}
	return who;
}

static void prepare_all(struct env *env, const struct shards *shards, struct job *job)
{
	for (unsigned i = 0; i < shards->count; i++) {
		uint8_t part[COMMAND_MAX];
		uint64_t parts;

		if (!(job->who >> i & ~(job->heard >> i) & 1))
			continue;
		struct prepare *prepare = env_send(env, shards->contact[i], PREPARE, 0);

		*prepare = (struct prepare){.txn = job->txn,
					    .who = (uint32_t)job->who,
					    .is_recorded = job->is_recorded};
		keepers(env, shards, job, i, &parts);
		env_attach(env, prepare, 0, 0, part,
			   env_part(env, job->command, job->command_size, parts, part));
	}
	shards_wait(env, COORDINATE, job->txn, job->tries++);
}

static void tell_all(struct env *env, const struct shards *shards, const struct job *job,
		     bool commit)
{
	ORDEAL_ASSERT(env, commit || !job->decides); /* The log may commit a proposed decision. */
	for (unsigned i = 0; i < shards->count; i++)
		if (job->who >> i & 1)
			shards_send_outcome(env, shards->contact[i], job->txn, commit);
}

/* ---- How it ends ----------------------------------------------------------------------------- */

/* As another transaction, a little later. */
static void begin_anew(struct env *env, struct shards *shards, struct job *job)
{
	const struct shards_options *options = env_options(env);

	if (job->restarts == options->restarts ||
	    manager_is_stale(env, options->timeout, job->asked)) {
		env_refuse(env, job->request);
		end(env, shards, job);
		return;
	}
	env_sometimes(env, BEGAN_ANEW);
	env_disarm(env, COORDINATE, job->txn);
	env_free(env, job->answer);
	job->txn = next_name(env, shards);
	job->heard = job->repeated = 0;
	job->decides = false;
	job->tries = 0;
	job->restarts++;
	job->answer = NULL;
	job->answer_size = 0;
	manager_stand_back(env, options->timeout, job->restarts / 4, COORDINATE, job->txn);
}

void gateway_decided(struct env *env, struct shards *shards, uint64_t txn, bool commit)
{
	struct job **place = place_of(shards, txn);

	if (place && commit) {
		env_reply(env, (*place)->request, (*place)->answer, (*place)->answer_size);
		end(env, shards, *place);
	} else if (place) { /* somebody in doubt was first */
		begin_anew(env, shards, *place);
	}
}

void gateway_restored(struct env *env, struct shards *shards)
{
	for (unsigned i = 0; i < JOBS; i++) {
		struct job *job = shards->jobs[i];
		enum fate fate = job && job->decides ? shards_decision(shards, job->txn)
						     : NEVER_VOTED;

		if (fate == NOT_KNOWN) { /* It may have committed, so it must not be restarted. */
			env_session_over(env, job->request);
			end(env, shards, job);
		} else if (fate != NEVER_VOTED) {
			env_observe(env, SAW_TXN_DECIDED, job->txn, fate == COMMITTED, 0, NULL, 0);
			gateway_decided(env, shards, job->txn, fate == COMMITTED);
		}
	}
}

static void decide(struct env *env, struct shards *shards, struct job *job)
{
	ORDEAL_ASSERT(env, job->heard == job->who);
	shards_propose(env, shards,
		       &(struct shards_record){.type = DECIDED,
					       .txn = job->txn,
					       .who = (uint32_t)job->who,
					       .commit = true,
					       .by = env_self(env)},
		       NULL, 0);
	shards_wait(env, COORDINATE, job->txn, job->tries++);
	if (BUG(env, ANSWERS_TOO_SOON)) {
		env_reply(env, job->request, job->answer, job->answer_size);
		tell_all(env, shards, job, true);
	}
}

/* ---- Requests, votes, time-outs -------------------------------------------------------------- */

void shards_request(struct env *env, void *state, const struct request *request)
{
	const struct shards_options *options = env_options(env);
	struct shards *shards = state;
	struct job **place = place_of(shards, 0);
	uint64_t parts;

	if (request->kind > REQUEST_READ || request->size > PART_MAX) {
		env_refuse(env, request->id);
		return;
	}
	if (options->completions && coordinates(shards, request->id))
		return;
	if (!place || !shards->manager.boots) {                /* it has no names to give yet */
		env_redirect(env, request->id, env_self(env)); /* not now */
		return;
	}
	struct job *job = *place = env_alloc(env, sizeof(*job));

	*job = (struct job){.txn = next_name(env, shards),
			    .request = request->id,
			    .is_recorded = options->completions && request->kind == REQUEST_WRITE,
			    .asked = env_now(env),
			    .command = env_alloc(env, request->size),
			    .command_size = request->size};
	memcpy(job->command, request->command, request->size);
	job->who = keepers(env, shards, job, 0, &parts);
	shards->coordinates++;
	prepare_all(env, shards, job);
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

/* Spanner, 4.2.1: the set of those who take part, as the judges know them: by their first members.
 */
static uint64_t first_members(const struct env *env, const struct shards *shards, uint64_t who)
{
	const process_id *members;
	uint64_t set = 0;

	for (unsigned i = 0; i < shards->count; i++)
		if (who >> i & 1 && env_members(env, shards->group[i], &members))
			set |= (uint64_t)1 << members[0];
	return set;
}

/* Ends an attempt after a vote that is not YES. */
static void abort_attempt(struct env *env, struct shards *shards, struct job *job, uint64_t how)
{
	tell_all(env, shards, job, false);
	if (how == IN_THE_WAY) {
		begin_anew(env, shards, job);
		return;
	}
	if (how == TOO_OLD)
		env_refuse(env, job->request);
	else
		env_reply(env, job->request, NULL, 0); /* that nothing was done is an answer */
	end(env, shards, job);
}

void shards_on_vote(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct shards *shards = state;
	const struct vote *vote = body;
	struct job **place = place_of(shards, vote->txn);
	unsigned shard = shard_of(env, shards, from);

	(void)count;
	if (!place || (*place)->decides || (*place)->heard >> shard & 1)
		return;
	struct job *job = *place;

	if (shard != shards->own)
		shards->contact[shard] = from;
	if (vote->how != YES && vote->how != COMPLETED) {
		abort_attempt(env, shards, job, vote->how);
		return;
	}
	job->heard |= (uint64_t)1 << shard;
	job->repeated |= (uint64_t)(vote->how == COMPLETED) << shard;
	take_answer(env, job, body);
	if (job->heard != job->who)
		return;
	if (job->repeated == job->who) {
		gateway_decided(env, shards, job->txn,
				true); /* An earlier attempt has committed. */
		return;
	}
	if (job->repeated) { /* Some shards voted before they applied that commit. */
		abort_attempt(env, shards, job, IN_THE_WAY);
		return;
	}
	env_observe(env, SAW_TXN_BEGUN, job->txn, first_members(env, shards, job->who),
		    job->request, NULL, 0);
	job->decides = true;
	job->tries = 0;
	decide(env, shards, job);
}

void shards_coordinate(struct env *env, void *state, uint64_t txn)
{
	struct shards *shards = state;
	struct job *job = *place_of(shards, txn);

	ORDEAL_ASSERT(env, job);
	if (job->decides && BUG(env, ABORTS_AMBIGUOUS_COMMIT)) {
		env_refuse(env, job->request); /* The log may still commit the proposal. */
		end(env, shards, job);
		return;
	}
	if (job->decides) {
		decide(env, shards, job);
		return;
	}
	if (job->tries == TRIES) { /* a shard is gone, or its own log */
		tell_all(env, shards, job, false);
		env_refuse(env, job->request);
		end(env, shards, job);
		return;
	}
	for (unsigned i = 0; i < shards->count; i++)
		if (job->tries && job->who >> i & ~(job->heard >> i) & 1)
			shards_ask_another(env, shards, i);
	prepare_all(env, shards, job);
}
