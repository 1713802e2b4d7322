/* See probe_protocol.h. */
#include "tests/explore/probe_protocol.h"

#include "sim/check/invariants/catalog.h"
#include "sim/world/message.h"

enum { MS = 1000000, STORED = 7, BLOCK = 12, JOBS = 6 };
enum { WROTE, FOUND_NOTHING, PINGED };

struct node {
	uint64_t pings; /* Bit i is set after the ping with value i. */
	uint64_t ready, jobs_done;
	request_id last_request;
	volatile uint8_t *block;
};

struct ping {
	uint64_t value;
};

struct probe_options {
	uint8_t fails;
};

static enum probe probe;

#define FORBID(which, event) ORDEAL_ASSERT(env, probe != PROBE_##which || !(event))

/* ---- Handlers -------------------------------------------------------------------------------- */

static void read_disk(struct env *env)
{
	const void *value = NULL;
	size_t size;
	enum record second = env_cell_get(env, 1, &value, &size);
	enum record first = env_cell_get(env, 0, &value, &size);
	enum record entry = env_log_read(env, 1, &(struct record_view){0});

	FORBID(SPLIT_HANDLER, first == WHOLE && second == ABSENT);
	FORBID(REORDERED_WRITES, first == WHOLE && entry == ABSENT);
	FORBID(TORN_RECORD, entry == TORN);
	FORBID(ROT, entry == ROTTEN);
	FORBID(SILENT_ROT, first == WHOLE && *(const uint8_t *)value != STORED);
	if (second == ABSENT)
		ORDEAL_REPORT(env, FOUND_NOTHING, 0);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)state;
	FORBID(RESTART, boot == BOOT_RESTART);
	FORBID(WIPE, boot == BOOT_EMPTY);
	if (env_self(env) == 0 && boot == BOOT_FIRST)
		env_arm(env, 0, 0, MS, 5 * (nanoseconds)MS);
	else if (env_self(env) == 0)
		read_disk(env);
}

static void read_inputs(struct env *env)
{
	FORBID(WALL_CLOCK, env_wall(env) != env_now(env));
	FORBID(HEAL, !env_workload_active(env));
	FORBID(COMMON_CLUSTER_ID, env_cluster_id(env) % 3 == 0);
	FORBID(RARE_CLUSTER_ID, env_cluster_id(env) % 32 == 1);
	FORBID(SMALL_RANDOM, env_random(env, 16) == 11);
	FORBID(LARGE_RANDOM, env_random(env, 20) == 7);
	FORBID(BUGGIFY, env_buggify(env, 0));
	FORBID(OPTION, ((const struct probe_options *)env_options(env))->fails);
}

/* The sanitizers would end the process at these errors. */
looks_anywhere static void misuse_memory(struct env *env, struct node *node)
{
	node->block = env_alloc(env, BLOCK);
	if (probe == PROBE_USE_AFTER_FREE)
		env_free(env, (void *)(uintptr_t)node->block);
	node->block[probe == PROBE_OVERFLOW ? BLOCK : BLOCK - 1] = 1;
	if (probe == PROBE_LEAK)
		node->block = NULL;
}

static void start_jobs(struct env *env)
{
	for (uint64_t i = 0; i < JOBS; i++) {
		uint64_t *job = env_alloc(env, sizeof(*job));

		*job = i;
		env_arm(env, 0, (uintptr_t)job, MS, 5 * (nanoseconds)MS);
	}
}

static void on_timer(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;
	uint64_t *job = (uint64_t *)(uintptr_t)key;

	if (job) {
		FORBID(POINTER_KEYS, *job != node->jobs_done++);
		env_free(env, job);
		return;
	}
	if (probe == PROBE_POINTER_KEYS)
		start_jobs(env);
	node->ready = true;
	read_inputs(env);
	misuse_memory(env, node);
	env_log_append(env, 1, "", 1);
	env_cell_put(env, 0, &(uint8_t){STORED}, 1);
	env_cell_put(env, 1, &(uint8_t){STORED}, 1);
	ORDEAL_REPORT(env, WROTE, 0);
	for (uint64_t value = 0; value < 2; value++)
		((struct ping *)env_send(env, 1, 0, 0))->value = value;
}

static void on_ping(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct node *node = state;
	uint64_t value = ((const struct ping *)body)->value;

	(void)count;
	FORBID(CORRUPT_MESSAGE, value > 1);
	FORBID(DUPLICATE, node->pings >> value % 2 & 1);
	FORBID(REORDERED_MESSAGES, value == 0 && node->pings == 2);
	FORBID(ELAPSED_TIME, env_now(env) > MS);
	node->pings |= UINT64_C(1) << value % 2;
	if (probe == PROBE_EVIDENCE)
		env_observe(env, SAW_CANDIDATE_ENDORSED, from, value, 0, NULL, 0);
	if (probe == PROBE_INPUT_WHILE_DOWN)
		ORDEAL_REPORT(env, PINGED, 0);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;
	request_id last = node->last_request;

	FORBID(SESSION, request->kind == REQUEST_SESSION);
	FORBID(TRANSFER, request->kind == REQUEST_TRANSFER);
	FORBID(SECOND_KEY, request->key_count && request->keys[0]);
	if (!node->ready) {
		env_redirect(env, request->id, 0);
		return;
	}
	FORBID(LATE_RETRY, request_number(request->id) < request_number(last));
	FORBID(SAME_CLIENT,
	       last && last != request->id && request_client(last) == request_client(request->id));
	node->last_request = request->id;
	env_refuse(env, request->id);
}

static void on_disk_failed(struct env *env, void *state, ticket_t ticket, enum disk_error error)
{
	(void)state, (void)ticket, (void)error;
	FORBID(DISK_ERROR, true);
}

static void on_disconnected(struct env *env, void *state, process_id from)
{
	(void)state, (void)from;
	FORBID(DISCONNECT, true);
}

/* ---- The invariant --------------------------------------------------------------------------- */

static void on_event(struct invariant_context *context, const struct invariant_event *event)
{
	bool *wrote = context->state, all_up = context->up == context->members, legal = true;

	*wrote |= event->type == WROTE;
	if (probe == PROBE_LOST_WRITE)
		legal = event->type != FOUND_NOTHING || !*wrote;
	else if (probe == PROBE_NODE_DOWN)
		legal = event->type != INVARIANT_NODE_CRASHED;
	else if (probe == PROBE_INPUT_WHILE_DOWN)
		legal = event->type != PINGED || all_up;
	else if (probe == PROBE_EVIDENCE)
		legal = event->type != INVARIANT_SAW + (unsigned)SAW_CANDIDATE_ENDORSED ||
			!event->fields[1];
	invariant_assert(context, legal, "the probe's event has occurred");
}

static const struct invariant invariants[] = {
	{.name = "probe-event",
	 .summary = "The probe's event never occurs.",
	 .on_event = on_event,
	 .events = "wrote found_nothing pinged node_crashed saw_candidate_endorsed",
	 .state_size = sizeof(bool)},
	{0}};

/* ---- The table ------------------------------------------------------------------------------- */

static nanoseconds patience(const void *options)
{
	(void)options;
	return 10 * (nanoseconds)MS;
}

static uint64_t role_of(const struct env *env, const void *state)
{
	(void)state;
	return env_self(env) == 0;
}

static const struct field ping_fields[] = {FIELD(struct ping, value, FIELD_NUMBER), {0}};
static const struct message_type messages[] = {
	{.name = "Ping", .size = sizeof(struct ping), .fields = ping_fields, .handle = on_ping},
	{0}};
static const char *const roles[] = {"follower", "leader", NULL};

static const struct protocol common_table = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "probe",
	.paper = "none",
	.summary = "a protocol that fails if a chosen event occurs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct probe_options),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.own_logs = true,
	.transfers_leadership = true,
	.boot = on_boot,
	.request = on_request,
	.disk_failed = on_disk_failed,
	.disconnected = on_disconnected,
	.patience = patience,
	.messages = messages,
	.timers = (const struct timer_type[]){{"tick", on_timer}, {0}},
	.observes = (const unsigned[]){SAW_CANDIDATE_ENDORSED, OBSERVATION_COUNT},
	.events = (const struct invariant_event_type[]){{"wrote", {"zero"}, false},
							{"found_nothing", {"zero"}, false},
							{"pinged", {"zero"}, false},
							{0}},
	.invariants = invariants,
	.inspectors = (const struct inspector[]){{"role", role_of, roles}, {0}},
	.options = (const struct option[]){{.name = "fails", .help = "Fail.", .fallback = "false"},
					   {0}},
	.buggify = (const struct buggify_point[]){{"fail", "Fail.", false}, {0}},
	.bugs = (const struct bug[]){{0}},
	.sometimes = (const struct sometimes[]){{0}},
};

struct protocol *probe_protocol(enum probe chosen)
{
	static struct protocol table;

	probe = chosen;
	table = common_table;
	table.asked_again = probe == PROBE_SESSION ? ONCE_IN_SESSION : HAPPENS_TWICE;
	invariants_register(invariants, table.name);
	return &table;
}
