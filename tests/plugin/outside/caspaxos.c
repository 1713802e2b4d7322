/*
 * CASPaxos (Rystsov, 2018): registers without a leader or a log. This is the example of
 * "Ballot rules" in sim/docs/reference/plugin-observations.md.
 */
#include <string.h>

#include "sim/ordeal.h"

enum { PREPARE, PROMISE, ACCEPT, ACCEPTED, REJECT }; /* message types */
enum { RETRY_TIMER };                                /* timers */
enum { WRITTEN };                                    /* events */
enum { TAKES_LAST_PROMISE, ONE_VERSION_PER_BATCH };  /* planted bugs */
enum { RETRY_INTERVAL = 20000000, ROUNDS_MAX = 16, BATCH_MAX = 8 };

struct value {
	uint64_t ballot, version, number; /* `version` counts the key's writes. */
};
struct message { /* An acceptor's cell has the same form, with its promise as `ballot`. */
	uint64_t key, ballot;
	struct value value;
};

/* An acceptor stores each key in a cell. The key is also the slot of the observations. */
static struct message load(struct env *env, uint64_t key)
{
	struct message cell = {.key = key};
	const void *bytes;
	size_t size;

	if (env_cell_get(env, key, &bytes, &size) == WHOLE)
		memcpy(&cell, bytes, sizeof(cell));
	return cell;
}

static void send(struct env *env, process_id to, unsigned type, const struct message *message)
{
	memcpy(env_send(env, to, type, 0), message, sizeof(*message));
}

/* Handles Prepare and Accept. Only an Accept has a value. */
static void on_vote_request(struct env *env, void *state, process_id from, const void *body,
			    size_t count)
{
	const struct message *request = body;
	struct message cell = load(env, request->key);

	(void)state, (void)count;
	if (request->ballot < cell.ballot) {
		send(env, from, REJECT, &cell);
		return;
	}
	cell.ballot = request->ballot;
	if (request->value.ballot)
		cell.value = request->value;
	bool accepted = cell.value.ballot == cell.ballot;

	/* Every vote is reported, because a crash may have discarded an earlier report. */
	if (accepted)
		env_observe(env, SAW_ACCEPTED, cell.key, cell.ballot, 0, &cell.value,
			    sizeof(cell.value));
	else
		env_observe(env, SAW_PROMISED, cell.key, cell.key, cell.ballot, NULL, 0);
	env_cell_put(env, cell.key, &cell, sizeof(cell));
	send(env, from, accepted ? ACCEPTED : PROMISE, &cell);
}

struct operation {
	request_id id;
	bool writes;
	uint8_t command[64], response[8];
	size_t size, response_size;
	uint64_t version;
};
/* A proposer runs one round for each key at a time. */
struct round {
	struct message request; /* Its value is set in phase 2. */
	struct value highest;   /* Of the promises. */
	uint64_t voters, rival; /* The acceptors that have replied; a higher ballot. */
	unsigned count;         /* 0 if the round is unused. */
	struct operation batch[BATCH_MAX];
};

/* A key's round is element key % ROUNDS_MAX of the node's state. */
static struct round *round_of(void *state, uint64_t key)
{
	return (struct round *)state + key % ROUNDS_MAX;
}

static void broadcast(struct env *env, const struct round *round)
{
	const process_id *members;

	for (unsigned i = env_members(env, env_group(env), &members); i-- > 0;)
		if (!(round->voters >> members[i] & 1))
			send(env, members[i], round->request.value.ballot ? ACCEPT : PREPARE,
			     &round->request);
	env_arm(env, RETRY_TIMER, round->request.key % ROUNDS_MAX, RETRY_INTERVAL,
		3 * RETRY_INTERVAL);
}

/* The node promises its own ballot first, so it cannot reuse the ballot after a crash. */
static void prepare(struct env *env, struct round *round, uint64_t key)
{
	struct message cell = load(env, key);
	uint64_t highest = cell.ballot > round->rival ? cell.ballot : round->rival;

	cell.ballot = (highest / PROCESSES_MAX + 1) * PROCESSES_MAX + env_self(env);
	env_cell_put(env, key, &cell, sizeof(cell));
	env_observe(env, SAW_PROMISED, key, key, cell.ballot, NULL, 0);
	round->request = (struct message){.key = key, .ballot = cell.ballot};
	round->highest = (struct value){0};
	round->voters = round->rival = 0;
	broadcast(env, round);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct round *round = round_of(state, request->keys[0]);

	if (round->count && (round->request.key != request->keys[0] ||
			     round->request.value.ballot || round->count == BATCH_MAX)) {
		env_redirect(env, request->id, env_self(env)); /* The client retries later. */
		return;
	}
	struct operation *operation = &round->batch[round->count++];

	ORDEAL_ASSERT(env, request->size <= sizeof(operation->command));
	*operation = (struct operation){
		.id = request->id, .writes = request->kind == REQUEST_WRITE, .size = request->size};
	memcpy(operation->command, request->command, request->size);
	if (round->count == 1)
		prepare(env, round, request->keys[0]);
}

/*
 * Loads the register into the app, and executes the commands with index 0. The third argument of
 * SAW_PROPOSED names the ballot that the proposer started from.
 */
static void propose(struct env *env, struct round *round)
{
	struct value value = round->highest;
	uint64_t key = round->request.key;
	size_t size;

	env_key_import(env, key, &value.number, value.number ? sizeof(value.number) : 0);
	for (struct operation *each = round->batch; each < round->batch + round->count; each++) {
		const void *response = env_apply(env, 0, each->command, each->size, &size);

		memcpy(each->response, response, each->response_size = size);
		value.version += each->writes;
		if (BUG(env, ONE_VERSION_PER_BATCH) && each->writes)
			value.version = round->highest.version + 1;
		each->version = value.version;
	}
	const void *number = env_key_export(env, key, &size);

	memcpy(&value.number, number, size);
	value.ballot = round->request.ballot;
	env_observe(env, SAW_PROPOSED, key, value.ballot, round->highest.ballot, &value,
		    sizeof(value));
	round->request.value = value;
	round->voters = 0;
	broadcast(env, round);
}

static void commit(struct env *env, struct round *round)
{
	const struct message *chosen = &round->request;

	env_observe(env, SAW_CHOSEN, chosen->key, chosen->ballot, 0, &chosen->value,
		    sizeof(chosen->value));
	for (struct operation *each = round->batch; each < round->batch + round->count; each++) {
		if (each->writes)
			ORDEAL_REPORT(env, WRITTEN, chosen->key, each->version);
		env_reply(env, each->id, each->response, each->response_size);
	}
	round->count = 0;
}

/* Handles Promise and Accepted. */
static void on_vote(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct message *vote = body;
	struct round *round = round_of(state, vote->key);
	bool accepting = round->request.value.ballot != 0;

	(void)count;
	if (!round->count || vote->key != round->request.key ||
	    vote->ballot != round->request.ballot ||
	    (accepting && vote->value.ballot != vote->ballot))
		return;
	round->voters |= (uint64_t)1 << from;
	if (vote->value.ballot > round->highest.ballot || BUG(env, TAKES_LAST_PROMISE))
		round->highest = vote->value;
	if (env_is_quorum(env, accepting ? PHASE_2 : PHASE_1, env_voters(env), round->voters))
		(accepting ? commit : propose)(env, round);
}

static void on_reject(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct message *cell = body;
	struct round *round = round_of(state, cell->key);

	(void)env, (void)from, (void)count;
	if (cell->key == round->request.key && cell->ballot > round->request.ballot)
		round->rival = cell->ballot;
}

/*
 * If another proposer overtakes a round in phase 2, its writes may or may not take effect. A retry
 * could execute them twice, so the proposer reports an unknown outcome.
 */
static void on_retry(struct env *env, void *state, uint64_t key)
{
	struct round *round = round_of(state, key);

	if (round->count && !round->rival)
		broadcast(env, round);
	else if (round->count && !round->request.value.ballot)
		prepare(env, round, round->request.key);
	else
		while (round->count)
			env_session_over(env, round->batch[--round->count].id);
}

/* The custom invariant: no two writes of a key get the same version. */
static void on_written(struct invariant_context *context, const struct invariant_event *event)
{
	unsigned long long key = event->fields[0], version = event->fields[1];

	invariant_assert(context, !invariant_first(context, key << 32 | version),
			 "two writes got version %llu of k%llu", version, key);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static nanoseconds longest_timeout(const void *options)
{
	(void)options;
	return 6 * RETRY_INTERVAL;
}

static const struct field fields[] = {FIELD(struct message, key, FIELD_NUMBER),
				      FIELD(struct message, ballot, FIELD_BALLOT),
				      FIELD(struct message, value.ballot, FIELD_BALLOT),
				      FIELD(struct message, value.version, FIELD_NUMBER),
				      FIELD(struct message, value.number, FIELD_NUMBER),
				      {0}};
#define MESSAGE(name, promises, handler)                                                           \
	{                                                                                          \
		name, sizeof(struct message), promises, fields, 0, NULL, handler                   \
	}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "caspaxos",
	.state_size = ROUNDS_MAX * sizeof(struct round),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.boot = on_boot,
	.request = on_request,
	.patience = longest_timeout,
	.serves = &model_cas_register,
	.moves_keys = true,
	.ballots = BALLOTS_REWRITABLE,
	.messages = (const struct message_type[]){MESSAGE("Prepare", false, on_vote_request),
						  MESSAGE("Promise", true, on_vote),
						  MESSAGE("Accept", false, on_vote_request),
						  MESSAGE("Accepted", true, on_vote),
						  MESSAGE("Reject", false, on_reject),
						  {0}},
	.timers = (const struct timer_type[]){{"retry", on_retry}, {0}},
	.observes = (const unsigned[]){SAW_PROMISED, SAW_PROPOSED, SAW_ACCEPTED, SAW_CHOSEN,
				       OBSERVATION_COUNT},
	.events = (const struct invariant_event_type[]){{.name = "written",
							 .fields = {"key", "version"}},
							{0}},
	.invariants = (const struct invariant[]){{.name = "unique-versions",
						  .summary = "Each write has its own version.",
						  .on_event = on_written},
						 {0}},
	.bugs = (const struct bug[]){{"takes-last-promise", "shows-safe", "2.2"},
				     {"one-version-per-batch", "unique-versions", ""},
				     {0}},
};
