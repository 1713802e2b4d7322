/*
 * A store with two-phase commit and presumed abort, which shares no code with the built-in
 * protocols. It has no locking round: Prepare carries the command, and a conflict is a vote to
 * abort. Consecutive cells are the write-ahead log. No transaction is forgotten.
 */
#include "tests/designs/declare.h"

#include <string.h>

enum coordinator { ANY_NODE, FIRST_NODE, DEDICATED_NODE };
enum concurrency { LOCKING, OPTIMISTIC, SERIAL };
enum response_time { WITH_DECISION, AFTER_SYNC, AFTER_ACKS };

struct design {
	int64_t coordinator, concurrency, responds;
	uint8_t replicated, one_phase, polls, refuses;
};

enum {
	IGNORES_LOCKS,
	SKIPS_VALIDATION,
	SKIPS_APPLY,
	APPLIES_ABORTED,
	FORGETS_COMMIT,
	RESPONDS_UNSYNCED,
	BYPASSES_LOCKS,
	NEVER_POLLS,
	REFUSES_WRITES
};
enum kind { READ, VALUES, PREPARE, VOTE, DECISION, ACK, POLL, INQUIRY };
enum { TIMER_TXN, TIMER_POLL };
enum { TIMEOUT = 200000000, BUCKETS = 256 };
enum vote { CONFLICT, YES, NOT_ALLOWED };
enum phase { IDLE, READING, VOTING, SYNCING, COMMITTING };
/* The first four are also the states of a participant. */
enum record_kind { UNSEEN, PREPARED, COMMITTED, ABORTED, DECIDED, ENDED, LOCAL, BOOTED };

struct body {
	uint64_t txn;
	uint64_t value; /* A version, an enum vote, or 1 to commit. */
};

struct command {
	size_t size;
	uint8_t bytes[];
};

struct log_entry {
	uint64_t kind, txn, participants;
	uint8_t command[COMMAND_MAX];
};

struct txn {
	struct txn *next, *next_prepared, *next_syncing;
	uint64_t id; /* The low byte is the coordinator. */
	/* On a participant: */
	enum record_kind state;
	struct command *part;
	/* On the coordinator: */
	enum phase phase;
	request_id request;
	struct command *command, *response;
	uint64_t participants, missing, *versions;
	ticket_t ticket;
};

struct node {
	struct txn *buckets[BUCKETS], *prepared, *syncing;
	uint64_t versions[BUCKETS], records, last_id, coordinates, in_doubt;
	unsigned members;
};

struct keys {
	uint64_t at[PARTS_MAX], writes;
	unsigned count;
};

static const struct design *design_of(const struct env *env)
{
	return env_options(env);
}

static void extend(struct env *env, struct command **command, const void *bytes, size_t size)
{
	size_t before = *command ? (*command)->size : 0;

	*command = env_realloc(env, *command, sizeof(**command) + before + size);
	(*command)->size = before + size;
	if (size)
		memcpy((*command)->bytes + before, bytes, size);
}

static struct keys keys_of(const struct env *env, const void *command, size_t size)
{
	struct keys keys = {0};

	keys.count = env_keys(env, command, size, keys.at, &keys.writes);
	return keys;
}

static struct txn *txn_of(struct env *env, struct node *node, uint64_t id)
{
	struct txn **at = &node->buckets[((id >> 8) * 8 + id) % BUCKETS];

	while (*at && (*at)->id > id)
		at = &(*at)->next;
	if (*at && (*at)->id == id)
		return *at;
	struct txn *txn = env_alloc(env, sizeof(*txn));

	*txn = (struct txn){.next = *at, .id = id};
	return *at = txn;
}

static void *send(struct env *env, process_id to, enum kind kind, uint64_t txn, uint64_t value)
{
	struct body *body = env_send(env, to, kind, 0);

	*body = (struct body){txn, value};
	return body;
}

static struct record_view attachment(const void *message)
{
	struct record_view view = {0};

	env_next_record(message, &view);
	return view;
}

static ticket_t write_record(struct env *env, struct node *node, enum record_kind kind,
			     const struct txn *txn)
{
	struct log_entry entry = {kind, txn->id, txn->participants, {0}};
	size_t size = kind == PREPARED || kind == LOCAL ? txn->part->size : 0;

	if (size)
		memcpy(entry.command, txn->part->bytes, size);
	return env_cell_put(env, node->records++, &entry,
			    offsetof(struct log_entry, command) + size);
}

/* ---- The participant ------------------------------------------------------------------------- */

static bool conflicts(const struct env *env, const struct node *node, struct keys keys)
{
	if (design_of(env)->concurrency == SERIAL)
		return node->prepared;
	for (const struct txn *it = node->prepared; it; it = it->next_prepared) {
		struct keys held = keys_of(env, it->part->bytes, it->part->size);

		for (unsigned i = 0; i < keys.count; i++)
			for (unsigned k = 0; k < held.count; k++)
				if (keys.at[i] == held.at[k] &&
				    (keys.writes >> i | held.writes >> k) & 1)
					return true;
	}
	return false;
}

static uint64_t version_of(const struct node *node, struct keys keys)
{
	uint64_t sum = 0;

	for (unsigned i = 0; i < keys.count; i++)
		sum += node->versions[keys.at[i] % BUCKETS];
	return sum;
}

static const void *apply(struct env *env, struct node *node, const struct txn *txn, size_t *size)
{
	struct keys keys = keys_of(env, txn->part->bytes, txn->part->size);

	for (unsigned i = 0; i < keys.count; i++)
		node->versions[keys.at[i] % BUCKETS] += keys.writes >> i & 1;
	return env_apply(env, 0, txn->part->bytes, txn->part->size, size);
}

static void report_locks(struct env *env, const struct txn *txn, enum observation what)
{
	struct keys keys = keys_of(env, txn->part->bytes, txn->part->size);

	for (unsigned i = 0; i < keys.count; i++)
		env_observe(env, what, keys.at[i], txn->id,
			    what == SAW_LOCKED && keys.writes >> i & 1, NULL, 0);
}

/* Takes the step of a new or a recovered record. */
static void set_state(struct env *env, struct node *node, struct txn *txn, enum record_kind state)
{
	struct txn **at = &node->prepared;
	const bool errs = env_self(env) == 2 && (txn->id >> 8) % 2 &&
			  BUG(env, state == COMMITTED ? SKIPS_APPLY : APPLIES_ABORTED);
	const bool applies = (state == COMMITTED) != errs;

	while (*at && *at != txn)
		at = &(*at)->next_prepared;
	txn->state = state;
	if (state == PREPARED) {
		*at = txn;
		node->in_doubt++;
	} else if (*at) {
		*at = txn->next_prepared;
		node->in_doubt--;
		if (applies)
			apply(env, node, txn, &(size_t){0});
		env_observe(env, SAW_TXN_DECIDED, txn->id, state == COMMITTED, 0, NULL, 0);
	}
}

static void attach_values(struct env *env, void *body, struct record_view part)
{
	size_t size;
	const void *values = env_query(env, part.command, part.size, &size);

	env_attach(env, body, 0, 0, values, size);
}

static void on_read(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	const struct body *body = message;
	struct record_view part = attachment(message);
	uint64_t version = version_of(state, keys_of(env, part.command, part.size));

	attach_values(env, send(env, from, VALUES, body->txn, version), part);
}

static enum vote validate(struct env *env, const struct node *node, struct record_view part,
			  uint64_t version)
{
	struct keys keys = keys_of(env, part.command, part.size);

	if (conflicts(env, node, keys) && !BUG(env, IGNORES_LOCKS))
		return CONFLICT;
	if (design_of(env)->concurrency == OPTIMISTIC && version != version_of(node, keys) &&
	    !BUG(env, SKIPS_VALIDATION))
		return CONFLICT;
	if (BUG(env, REFUSES_WRITES) && keys.writes)
		return NOT_ALLOWED;
	return env_allowed(env, part.command, part.size) ? YES : NOT_ALLOWED;
}

static void on_prepare(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *body = message;
	struct txn *txn = txn_of(env, state, body->txn);
	struct record_view part = attachment(message);

	if (txn->state != UNSEEN)
		return;
	enum vote vote = validate(env, state, part, body->value);

	extend(env, &txn->part, part.command, part.size);
	if (vote == YES)
		report_locks(env, txn, SAW_LOCKED);
	set_state(env, state, txn, vote == YES ? PREPARED : ABORTED);
	write_record(env, state, txn->state, txn);
	env_observe(env, SAW_TXN_VOTED, txn->id, vote == YES, 0, NULL, 0);
	void *reply = send(env, from, VOTE, txn->id, vote);

	if (vote == YES && design_of(env)->concurrency != OPTIMISTIC)
		attach_values(env, reply, part);
}

static void on_decision(struct env *env, void *state, process_id from, const void *message,
			size_t count)
{
	const struct body *body = message;
	struct txn *txn = txn_of(env, state, body->txn);
	const enum record_kind before = txn->state, outcome = body->value ? COMMITTED : ABORTED;

	if (before <= PREPARED) {
		write_record(env, state, outcome, txn);
		set_state(env, state, txn, outcome);
	}
	if (before == PREPARED)
		report_locks(env, txn, SAW_UNLOCKED);
	if (body->value)
		send(env, from, ACK, txn->id, 0);
}

static void on_poll(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	for (const struct txn *it = ((struct node *)state)->prepared; it; it = it->next_prepared)
		if ((process_id)it->id == from)
			send(env, from, INQUIRY, it->id, 0);
}

/* ---- The coordinator ------------------------------------------------------------------------- */

/* Returns the set of the parts whose keys the member stores. */
static uint64_t parts_on(const struct env *env, const struct node *node, const struct txn *txn,
			 process_id member)
{
	const unsigned first = design_of(env)->coordinator == DEDICATED_NODE;
	struct keys keys = keys_of(env, txn->command->bytes, txn->command->size);
	uint64_t parts = 0;

	if (member < first || member >= node->members)
		return 0;
	for (unsigned i = 0; i < keys.count; i++)
		if (design_of(env)->replicated ||
		    first + keys.at[i] % (node->members - first) == member)
			parts |= BIT(i);
	return parts;
}

static void send_round(struct env *env, const struct node *node, const struct txn *txn)
{
	uint8_t part[COMMAND_MAX];

	for (uint64_t left = txn->missing; left; left &= left - 1) {
		const process_id to = (process_id)__builtin_ctzll(left);

		if (txn->phase == IDLE || txn->phase == COMMITTING) {
			send(env, to, DECISION, txn->id, txn->phase == COMMITTING);
			continue;
		}
		size_t size = env_part(env, txn->command->bytes, txn->command->size,
				       parts_on(env, node, txn, to), part);
		void *body = send(env, to, txn->phase == READING ? READ : PREPARE, txn->id,
				  txn->versions[to]);

		env_attach(env, body, 0, 0, part, size);
	}
}

static void enter(struct env *env, struct node *node, struct txn *txn, enum phase phase)
{
	node->coordinates += (uint64_t)((phase != IDLE) - (txn->phase != IDLE));
	txn->phase = phase;
	txn->missing = txn->participants;
	if (phase == VOTING)
		env_observe(env, SAW_TXN_BEGUN, txn->id, txn->participants, txn->request, NULL, 0);
	if (phase == IDLE || phase == SYNCING)
		env_disarm(env, TIMER_TXN, txn->id);
	else
		env_arm(env, TIMER_TXN, txn->id, TIMEOUT, TIMEOUT);
}

static void respond(struct env *env, const struct txn *txn, enum response_time now)
{
	if (txn->request && design_of(env)->responds == now)
		env_reply(env, txn->request, txn->response->bytes, txn->response->size);
}

static void reject(struct env *env, request_id request, enum vote reason)
{
	if (design_of(env)->refuses)
		env_refuse(env, request);
	else if (reason == CONFLICT)
		env_redirect(env, request, env_self(env));
	else
		env_reply(env, request, "", 0);
}

static void abort_txn(struct env *env, struct node *node, struct txn *txn, enum vote reason)
{
	const bool has_begun = txn->phase == VOTING;

	reject(env, txn->request, reason);
	enter(env, node, txn, IDLE);
	if (!has_begun)
		return;
	env_observe(env, SAW_TXN_DECIDED, txn->id, 0, 0, NULL, 0);
	send_round(env, node, txn);
}

/* Returns whether this was the last missing reply of the phase. One replica's values suffice. */
static bool collect(struct env *env, struct txn *txn, enum phase phase, process_id from,
		    const void *message)
{
	struct record_view values = attachment(message);

	if (txn->phase != phase || !(txn->missing & BIT(from)))
		return false;
	if (!design_of(env)->replicated || from == __builtin_ctzll(txn->participants))
		extend(env, &txn->response, values.command, values.size);
	if (phase == READING)
		txn->versions[from] = ((const struct body *)message)->value;
	txn->missing &= ~BIT(from);
	return !txn->missing;
}

static void on_values(struct env *env, void *state, process_id from, const void *message,
		      size_t count)
{
	struct txn *txn = txn_of(env, state, ((const struct body *)message)->txn);

	if (!collect(env, txn, READING, from, message))
		return;
	enter(env, state, txn, VOTING);
	send_round(env, state, txn);
}

static void on_vote(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	const struct body *body = message;
	struct node *node = state;
	struct txn *txn = txn_of(env, node, body->txn);

	if (txn->phase == VOTING && body->value != YES)
		abort_txn(env, node, txn, (enum vote)body->value);
	if (!collect(env, txn, VOTING, from, message))
		return;
	txn->ticket = write_record(env, node, DECIDED, txn);
	env_observe(env, SAW_TXN_DECIDED, txn->id, 1, 0, NULL, 0);
	if (BUG(env, RESPONDS_UNSYNCED))
		env_reply_after(env, 0, txn->request, txn->response->bytes, txn->response->size);
	respond(env, txn, WITH_DECISION);
	enter(env, node, txn, SYNCING);
	txn->next_syncing = node->syncing;
	node->syncing = txn;
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	struct txn **at = &((struct node *)state)->syncing;

	while (*at && (*at)->ticket > ticket)
		at = &(*at)->next_syncing;
	for (; *at; *at = (*at)->next_syncing) {
		respond(env, *at, AFTER_SYNC);
		enter(env, state, *at, COMMITTING);
		send_round(env, state, *at);
	}
}

static void on_ack(struct env *env, void *state, process_id from, const void *message, size_t count)
{
	struct txn *txn = txn_of(env, state, ((const struct body *)message)->txn);

	if (!collect(env, txn, COMMITTING, from, message))
		return;
	respond(env, txn, AFTER_ACKS);
	env_write_lazily(env, write_record(env, state, ENDED, txn));
	enter(env, state, txn, IDLE);
}

static void on_inquiry(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct txn *txn = txn_of(env, state, ((const struct body *)message)->txn);

	if (txn->phase == IDLE)
		send(env, from, DECISION, txn->id, 0);
}

static void on_timeout(struct env *env, void *state, uint64_t id)
{
	struct txn *txn = txn_of(env, state, id);

	if (txn->phase != COMMITTING) {
		abort_txn(env, state, txn, CONFLICT);
		return;
	}
	send_round(env, state, txn);
	env_arm(env, TIMER_TXN, id, TIMEOUT, TIMEOUT);
}

static void on_poll_timer(struct env *env, void *state, uint64_t key)
{
	env_arm(env, TIMER_POLL, 0, TIMEOUT, TIMEOUT);
	for (process_id peer = 0; peer < ((struct node *)state)->members; peer++)
		if (!design_of(env)->polls)
			on_poll(env, state, peer, NULL, 0);
		else if (!BUG(env, NEVER_POLLS))
			send(env, peer, POLL, 0, 0);
}

/* Serves a request that needs no other node, without any observation. Returns whether it did. */
static bool serve_locally(struct env *env, struct node *node, struct txn *txn)
{
	const struct command *command = txn->command;
	const struct keys keys = keys_of(env, command->bytes, command->size);
	const uint64_t self = BIT(env_self(env));
	const bool reads_replica = design_of(env)->replicated && !keys.writes;
	const void *response;
	size_t size;

	if (reads_replica ? !(txn->participants & self) : txn->participants != self)
		return false;
	if (conflicts(env, node, keys) && !BUG(env, BYPASSES_LOCKS))
		return false;
	if (keys.writes) {
		txn->part = txn->command;
		write_record(env, node, LOCAL, txn);
		response = apply(env, node, txn, &size);
	} else {
		response = env_query(env, command->bytes, command->size, &size);
	}
	env_reply(env, txn->request, response, size);
	return true;
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;

	if (design_of(env)->coordinator != ANY_NODE && env_self(env) != 0) {
		env_redirect(env, request->id, 0);
		return;
	}
	struct txn *txn = txn_of(env, node, ++node->last_id << 8 | env_self(env));

	txn->request = request->id;
	txn->versions = env_alloc(env, node->members * sizeof(*txn->versions));
	extend(env, &txn->command, request->command, request->size);
	for (process_id member = 0; member < node->members; member++)
		txn->participants |= parts_on(env, node, txn, member) ? BIT(member) : 0;
	if (design_of(env)->one_phase && serve_locally(env, node, txn))
		return;
	enter(env, node, txn, design_of(env)->concurrency == OPTIMISTIC ? READING : VOTING);
	send_round(env, node, txn);
}

/* ---- Recovery and the table ------------------------------------------------------------------ */

static void replay(struct env *env, struct node *node, const struct log_entry *entry, size_t size)
{
	struct txn *txn = txn_of(env, node, entry->txn);

	extend(env, &txn->part, entry->command, size - offsetof(struct log_entry, command));
	if (entry->kind <= ABORTED) {
		set_state(env, node, txn, (enum record_kind)entry->kind);
	} else if (entry->kind == LOCAL) {
		apply(env, node, txn, &size);
	} else if (entry->kind == ENDED) {
		enter(env, node, txn, IDLE);
	} else if (entry->kind == DECIDED && !BUG(env, FORGETS_COMMIT)) {
		txn->participants = entry->participants;
		env_observe(env, SAW_TXN_DECIDED, txn->id, 1, 0, NULL, 0);
		enter(env, node, txn, COMMITTING);
	}
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct node *node = state;
	const process_id *members;
	struct log_entry entry;
	const void *bytes;
	size_t size;

	node->members = env_members(env, env_group(env), &members);
	for (; env_cell_get(env, node->records, &bytes, &size) == WHOLE; node->records++)
		replay(env, node, memcpy(&entry, bytes, size), size);
	for (const struct txn *it = node->prepared; it; it = it->next_prepared) {
		report_locks(env, it, SAW_LOCKED);
		env_observe(env, SAW_TXN_VOTED, it->id, VOTES_YES, 0, NULL, 0);
	}
	/* No message leaves before this record is durable, so no ID is sent twice. */
	write_record(env, node, BOOTED, &(struct txn){0});
	node->last_id = node->records << 24;
	env_arm(env, TIMER_POLL, 0, 0, TIMEOUT);
}

static uint64_t inspect_coordinates(const struct env *env, const void *state)
{
	return ((const struct node *)state)->coordinates;
}

static uint64_t inspect_in_doubt(const struct env *env, const void *state)
{
	return ((const struct node *)state)->in_doubt;
}

static nanoseconds longest_timeout(const void *options)
{
	return TIMEOUT;
}

static const struct field fields[] = {NUMBER(txn), NUMBER(value), {0}};

static const struct message_type messages[] = {
	[READ] = {DESIGN_MESSAGE("Read", on_read)},
	[VALUES] = {DESIGN_MESSAGE("Values", on_values)},
	[PREPARE] = {DESIGN_MESSAGE("Prepare", on_prepare)},
	[VOTE] = {DESIGN_MESSAGE("Vote", on_vote), .promises = true},
	[DECISION] = {DESIGN_MESSAGE("Decision", on_decision), .promises = true},
	[ACK] = {DESIGN_MESSAGE("Ack", on_ack), .promises = true},
	[POLL] = {DESIGN_MESSAGE("Poll", on_poll)},
	[INQUIRY] = {DESIGN_MESSAGE("Inquiry", on_inquiry)},
	{0},
};

static const struct option options[] = {
	{DESIGN_CHOICE(coordinator, "any node, n1, or n1 without data", "any", "first",
		       "dedicated")},
	{DESIGN_CHOICE(concurrency, "how a participant detects conflicts", "locking", "optimistic",
		       "serial")},
	{DESIGN_CHOICE(responds, "the handler that responds", "decision", "sync", "acks")},
	{DESIGN_FLAG(replicated, "each participant stores all keys")},
	{DESIGN_FLAG(one_phase, "a request that needs only the coordinator needs no votes")},
	{DESIGN_FLAG(polls, "a participant in doubt waits for the coordinator's poll")},
	{DESIGN_FLAG(refuses, "an abort is a refusal, also if the app rejects the command")},
	{0},
};

static const struct bug bugs[] = {
	[IGNORES_LOCKS] = {"ignores-locks", "a conflict aborts", "README.md"},
	[SKIPS_VALIDATION] = {"skips-validation", "a stale read aborts", "TAPIR"},
	[SKIPS_APPLY] = {"skips-apply", "n3 applies each commit", "README.md"},
	[APPLIES_ABORTED] = {"applies-aborted", "n3 applies only commits", "README.md"},
	[FORGETS_COMMIT] = {"forgets-commit", "a coordinator recovers its commits", "Citus"},
	[RESPONDS_UNSYNCED] = {"responds-unsynced", "a response follows the sync", "README.md"},
	[BYPASSES_LOCKS] = {"bypasses-locks", "a local request respects locks", "Vitess"},
	[NEVER_POLLS] = {"never-polls", "a coordinator resolves all doubt", "Citus"},
	[REFUSES_WRITES] = {"refuses-writes", "a valid write commits", "README.md"},
	{0},
};

#define REPORTS TRANSACTION_REPORTS
DESIGN_OBSERVATIONS;

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "store-designs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct design),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.own_logs = true,
	.holds_data = true,
	.needs_all_members = true,
	.enforces_guards = true,
	.members_min = 2,
	.isolation = "strict-serializable",
	.boot = on_boot,
	.request = on_request,
	.durable = on_durable,
	.patience = longest_timeout,
	.messages = messages,
	.options = options,
	.bugs = bugs,
	.timers = (const struct timer_type[]){{"txn", on_timeout}, {"poll", on_poll_timer}, {0}},
	.inspectors = (const struct inspector[]){{INSPECTOR(0, "coordinates"), inspect_coordinates},
						 {INSPECTOR(1, "in_doubt"), inspect_in_doubt},
						 {0}},
	.observes = observations,
};
