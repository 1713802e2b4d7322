/* See broken_store.h. */
#include "tests/selftest/broken_store.h"

#include "protocols/apps/keyed.h"

#include <string.h>

enum { WRITES_MAX = 256, BYTES_MAX = 64, RESEND_NS = 20000000, ONSET_NS = 680000000 };
enum { REPLICATE };        /* The message. */
enum { RESEND, CATCH_UP }; /* The timers. */

struct store_write {
	struct command_head empty; /* To the group below, this is not a client's command. */
	uint64_t number, key, size;
	uint8_t command[BYTES_MAX];
};

struct store {
	struct store_write writes[WRITES_MAX]; /* By number, from 1. */
	uint64_t ordered;                      /* The last number that this node has assigned. */
	uint64_t received;                     /* It has all writes up to this number. */
	uint64_t applied;                      /* The number of writes that it has applied. */
	request_id held;                       /* The request whose response is held back, or 0. */
	size_t held_size;
	uint8_t held_response[BYTES_MAX];
};

static struct store_design design;

/* Returns the member at `place`, modulo the size of the group. */
static process_id member(const struct env *env, uint64_t place)
{
	const process_id *members;
	unsigned count = env_members(env, env_group(env), &members);

	return members[place % count];
}

static bool has_backup_flaw(const struct env *env, enum store_flaw flaw)
{
	return design.flaw == flaw && env_self(env) == member(env, 2);
}

static void apply_write(struct env *env, struct store *store, const struct store_write *write)
{
	size_t size = design.flaw == FLAW_NEVER_STORES ? 0 : write->size;

	store->applied++;
	env_apply(env, design.log == LOG_NONE ? 0 : store->applied, size ? write->command : NULL,
		  size, &size);
	if (design.flaw == FLAW_FORGETS_WRITES || has_backup_flaw(env, FLAW_BACKUP_FORGETS))
		env_key_drop(env, write->key);
}

/* Waits for the end of the workload, and then applies the missing writes in reverse. */
static void on_catch_up(struct env *env, void *state, uint64_t key)
{
	struct store *store = state;

	if (env_workload_active(env)) {
		env_arm(env, CATCH_UP, key, RESEND_NS, RESEND_NS);
		return;
	}
	for (uint64_t number = store->received; store->applied < store->received; number--)
		apply_write(env, store, &store->writes[number]);
}

static void on_replicate(struct env *env, void *state, process_id from, const void *body,
			 size_t count)
{
	struct store *store = state;
	struct store_write write;

	(void)from, (void)count;
	memcpy(&write, body, sizeof(write));
	store->writes[write.number] = write;
	while (store->writes[store->received + 1].number &&
	       (!store->ordered || store->received < write.number))
		store->received++;
	if (has_backup_flaw(env, FLAW_BACKUP_REORDERS)) {
		on_catch_up(env, store, 0);
		return;
	}
	while (store->applied < store->received)
		apply_write(env, store, &store->writes[store->applied + 1]);
}

static void on_applied(struct env *env, void *state, group_id group, uint64_t index,
		       const void *command, size_t size)
{
	struct store *store = state;
	struct store_write write;

	(void)group, (void)index;
	if (size != sizeof(write))
		return;
	memcpy(&write, command, size);
	if (!store->ordered || write.number == store->received + 1)
		on_replicate(env, state, NO_PROCESS, &write, 0);
}

/* The group below may lose a proposal. */
static void on_resend(struct env *env, void *state, uint64_t key)
{
	const struct store *store = state;

	for (uint64_t number = store->received + 1; number <= store->ordered; number++)
		env_propose(env, env_base(env), &store->writes[number], sizeof(store->writes[0]));
	if (store->received < store->ordered)
		env_arm(env, RESEND, key, RESEND_NS, RESEND_NS);
}

static void order_write(struct env *env, struct store *store, const struct request *request)
{
	ORDEAL_ASSERT(env, store->ordered + 2 < WRITES_MAX && request->size <= BYTES_MAX);
	struct store_write *write = &store->writes[++store->ordered];

	*write = (struct store_write){
		.number = store->ordered, .key = request->keys[0], .size = request->size};
	memcpy(write->command, request->command, request->size);
	apply_write(env, store, write);
	if (design.flaw == FLAW_NEVER_REPLICATES)
		return;
	if (design.layered) {
		on_resend(env, store, 0);
		return;
	}
	for (unsigned place = 1; member(env, place) != env_self(env); place++)
		memcpy(env_send(env, member(env, place), REPLICATE, 0), write, sizeof(*write));
}

static size_t read_key(struct env *env, const struct request *request, void *response)
{
	uint8_t saved[BYTES_MAX];
	size_t size, saved_size = 0;

	if (design.flaw == FLAW_READS_INITIAL || design.flaw == FLAW_MISREADS_AND_STOPS) {
		const void *exported = env_key_export(env, request->keys[0], &saved_size);

		if (saved_size)
			memcpy(saved, exported, saved_size);
		env_key_drop(env, request->keys[0]);
	}
	const void *answer = env_query(env, request->command, request->size, &size);

	memcpy(response, answer, size);
	if (saved_size)
		env_key_import(env, request->keys[0], saved, saved_size);
	return size;
}

/* Returns whether a flaw keeps the node from serving the request. */
static bool denies_service(struct env *env, const struct request *request)
{
	uint8_t result[BYTES_MAX];

	if (env_now(env) < ONSET_NS)
		return false;
	if (has_backup_flaw(env, FLAW_BACKUP_IGNORES) || design.flaw == FLAW_MISREADS_AND_STOPS)
		return true;
	if (design.flaw == FLAW_BACKUPS_DROP)
		return env_self(env) == member(env, request->kind == REQUEST_READ ? 1 : 2);
	if (request->kind == REQUEST_READ)
		return false;
	switch (design.flaw) {
	case FLAW_REFUSES_WRITES: env_refuse(env, request->id); return true;
	case FLAW_POSTPONES_WRITES: env_redirect(env, request->id, env_self(env)); return true;
	case FLAW_CYCLES_WRITES:
		env_redirect(env, request->id, member(env, env_self(env) == member(env, 0)));
		return true;
	case FLAW_FAILS_WRITES: env_session_over(env, request->id); return true;
	case FLAW_REJECTS_WRITES:
		env_reply(env, request->id, result, keyed_answer(result, false));
		return true;
	default: return design.flaw == FLAW_DROPS_WRITES;
	}
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct store *store = state;
	struct command_head head;

	memcpy(&head, request->command, sizeof(head));
	process_id server = member(env, design.flaw == FLAW_NEVER_REPLICATES ? head.id : 0);

	if (denies_service(env, request))
		return;
	if (server != env_self(env)) {
		env_redirect(env, request->id, server);
		return;
	}
	if (store->held)
		env_reply(env, store->held, store->held_response, store->held_size);
	if (request->kind == REQUEST_READ) {
		store->held_size = read_key(env, request, store->held_response);
	} else {
		order_write(env, store, request);
		store->held_size = keyed_answer(store->held_response, true);
	}
	if (design.flaw == FLAW_ANSWERS_LATE)
		store->held = request->id;
	else
		env_reply(env, request->id, store->held_response, store->held_size);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static uint64_t replicas_of(const struct env *env, const void *state, uint64_t key)
{
	(void)state, (void)key;
	return env_voters(env);
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return RESEND_NS;
}

static const struct field write_fields[] = {
	FIELD(struct store_write, empty, FIELD_BYTES),
	FIELD(struct store_write, number, FIELD_NUMBER),
	FIELD(struct store_write, key, FIELD_NUMBER),
	FIELD(struct store_write, size, FIELD_NUMBER),
	FIELD(struct store_write, command, FIELD_BYTES),
	{0},
};

static const struct protocol common_table = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "broken",
	.paper = "none",
	.summary = "a register store with a chosen flaw",
	.state_size = sizeof(struct store),
	.blind_writes_only = true,
	.moves_keys = true,
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.messages = (const struct message_type[]){[REPLICATE] = {.name = "Replicate",
								 .size = sizeof(struct store_write),
								 .fields = write_fields,
								 .handle = on_replicate},
						  {0}},
	.timers = (const struct timer_type[]){[RESEND] = {"resend", on_resend},
					      [CATCH_UP] = {"catch_up", on_catch_up},
					      {0}},
	.inspectors = (const struct inspector[]){{0}},
	.options = (const struct option[]){{0}},
	.observes = (const unsigned[]){OBSERVATION_COUNT},
	.bugs = (const struct bug[]){{0}},
	.sometimes = (const struct sometimes[]){{0}},
};

const struct protocol *broken_store(const struct store_design *chosen)
{
	static struct protocol table;

	design = *chosen;
	table = common_table;
	table.own_logs = design.log == LOG_OWN;
	table.consistency = design.consistency;
	table.write_copies = design.write_copies;
	table.orders_by_wall_clock = design.orders_by_wall_clock;
	table.regular_reads = design.regular_reads;
	table.replicas_of = design.names_replicas ? replicas_of : NULL;
	table.applied = design.layered ? on_applied : NULL;
	return &table;
}
