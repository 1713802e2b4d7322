/* The protocols of a case. Each callback checks its input, and then runs random generators. */
#include "tests/calls/calls.h"

#include "protocols/registry.h"
#include "sim/check/invariants/catalog.h"

enum { CALLS_AT_START = 100, CALLS_PER_MILLISECOND = 2, CALLS_MAX = 2000, LEGAL_CALLS_FIRST = 50 };

struct plan plan;
struct progress progress;
struct twin twins[NODES_MAX];
struct protocol base_protocol, layer_protocol, client_protocol;
const struct generator *generators[GENERATORS_MAX];
unsigned generator_count;
uint64_t *generator_uses;

/* ---- Running generators ---------------------------------------------------------------------- */

/* By place: the numbers of the enabled generators, each as often as its weight. */
static struct deck {
	unsigned count;      /* Of the cards. */
	uint8_t cards[1024]; /* Indexes into `generators`. */
} decks[IN_MONITOR + 1];

static void add_cards(struct deck *deck, unsigned number)
{
	assert(deck->count + generators[number]->weight <= COUNT(deck->cards));
	memset(deck->cards + deck->count, (int)number, generators[number]->weight);
	deck->count += generators[number]->weight;
}

void progress_reset(uint64_t seed)
{
	memset(&progress, 0, sizeof(progress));
	progress.seed = seed;
	progress.for_handlers = pcg32_seeded(seed, 1);
	progress.for_queries = pcg32_seeded(seed, 2);
	progress.for_monitors = pcg32_seeded(seed, 3);
	for (unsigned i = 0; i < NODES_MAX; i++)
		twin_begin(&twins[i], 0);
	memset(decks, 0, sizeof(decks));
	for (unsigned i = 0; i < generator_count; i++) {
		if (plan.enabled[i])
			add_cards(&decks[generators[i]->place], i);
		if (plan.enabled[i] && generators[i]->place == IN_QUERY)
			add_cards(&decks[IN_HANDLER], i);
	}
}

static void run_generator(struct callback *call, enum place place)
{
	if (!decks[place].count)
		return;
	unsigned number = decks[place].cards[below(call, decks[place].count)];

	generator_uses[number]++; /* First, because some calls do not return. */
	if (!generators[number]->run(call))
		generator_uses[number]--;
}

static bool illegal_call_is_due(enum place place)
{
	return plan.illegal && plan.illegal->place == place && progress.calls >= LEGAL_CALLS_FIRST;
}

static void make_illegal_call(struct callback *call)
{
	if (plan.illegal->run(call))
		env_failed(call->env, "returned from an illegal call", NULL, 0);
}

/* ---- Handlers -------------------------------------------------------------------------------- */

void compare_disk(struct callback *call)
{
	const struct disk *disk = &process_of(call->env)->disk;

	twin_synced(call->disk.twin, disk->durable, disk->really);
	const char *difference = twin_difference(call->disk.twin, call->env);

	if (difference)
		env_failed(call->env, difference, "the comparison with the twin", 0);
}

static struct {
	const struct observer *original; /* The checkers. */
	struct observer observer;        /* The same, with on_failed(). */
	struct above above;              /* The run's callbacks, with that observer. */
} watch;

static void on_failed(struct world *world, process_id id, const char *what,
		      const struct protocol_crash *crash)
{
	snprintf(progress.failure, sizeof(progress.failure), "%s", what);
	progress.failure_kind = crash->kind;
	watch.original->failed(world, id, what, crash);
}

/* The verdict would not show a failure that follows a fault outside the fault model. */
static void watch_failures(struct world *world)
{
	if (world->above == &watch.above || !world->above->observer)
		return;
	watch.above = *world->above;
	watch.original = watch.above.observer;
	watch.observer = *watch.original;
	watch.observer.failed = on_failed;
	watch.above.observer = &watch.observer;
	world->above = &watch.above;
}

static struct callback enter(struct env *env, void *state)
{
	static struct draft drafts[KEPT];
	struct twin *twin = &twins[env_self(env)];

	watch_failures(process_of(env)->world);
	progress.any_env = env;
	twin->may_rot = plan.rots;
	return (struct callback){
		.env = env,
		.random = &progress.for_handlers,
		.node = state,
		.disk = {twin, env, &progress.for_handlers, twin_ticket(twin), plan.extreme},
		.drafts = drafts};
}

/* The rate of calls is limited, so that they spread over the faults and cause no storm. A handler
 * that is about to crash, or that has received records, is too rare to skip. */
static bool may_call(const struct callback *call)
{
	const struct process *process = process_of(call->env);
	int64_t allowed = CALLS_AT_START +
			  CALLS_PER_MILLISECOND * process->world->now / MILLISECONDS;

	if (process->crash_armed || (call->received && env_record_count(call->received)))
		allowed += CALLS_AT_START;
	return progress.calls < allowed && progress.calls < CALLS_MAX;
}

static bool twin_has_room(const struct callback *call)
{
	return call->disk.twin->count + 2 * TWIN_ENTRIES + 8 < TWIN_VERSIONS;
}

static void generate(struct callback *call)
{
	unsigned count = may_call(call) ? below(call, below(call, 4) ? 16 : 60) : 0;

	compare_disk(call);
	for (; count > 0 && twin_has_room(call); count--, progress.calls++)
		run_generator(call, IN_HANDLER);
	if (illegal_call_is_due(IN_HANDLER))
		make_illegal_call(call);
	compare_disk(call);
	drafts_complete(call);
}

/* For a handler that has no input to check. */
static void handle_event(struct env *env, void *state)
{
	struct callback call = enter(env, state);

	generate(&call);
}

static void arm_heartbeat(struct env *env)
{
	if (progress.calls < CALLS_MAX || plan.illegal)
		env_arm(env, HEARTBEAT, 0, MILLISECONDS, 50 * MILLISECONDS);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	if (boot == BOOT_FIRST && progress.booted >> env_self(env) & 1)
		progress_reset(progress.seed); /* A liveness checker repeats the run. */
	progress.booted |= UINT64_C(1) << env_self(env);
	struct callback call = enter(env, state);
	struct twin *twin = call.disk.twin;

	CHECK(&call, memcmp(state, &(struct node){0}, offsetof(struct node, later_calls)) == 0);
	if (!twin_recover(twin, env, plan.crash)) {
		if (boot != BOOT_EMPTY)
			env_failed(env, "booted with a disk that no crash can leave", NULL, 0);
		twin_begin(twin, twin_ticket(twin));
	}
	arm_heartbeat(env);
	generate(&call);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct callback call = enter(env, state);
	struct shared *shared = own_shared(&call);
	struct kept_request *kept = &shared->requests[shared->request_count++ % KEPT];

	CHECK(&call, request->id != 0 && request->size <= COMMAND_MAX);
	kept->id = request->id;
	kept->kind = request->kind;
	kept->size = request->size;
	memcpy(kept->command, request->command, request->size);
	generate(&call);
}

static void on_message(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct callback call = enter(env, state);

	call.received = body;
	message_check(&call, from, count);
	generate(&call);
}

static void on_heartbeat(struct env *env, void *state, uint64_t key)
{
	(void)key;
	arm_heartbeat(env);
	handle_event(env, state);
}

static void on_timer(struct env *env, void *state, unsigned type, uint64_t key)
{
	struct callback call = enter(env, state);

	timer_check(&call, type, key);
	generate(&call);
}

static void on_first_timer(struct env *env, void *state, uint64_t key)
{
	on_timer(env, state, FIRST_TIMER, key);
}

static void on_second_timer(struct env *env, void *state, uint64_t key)
{
	on_timer(env, state, FIRST_TIMER + 1, key);
}

void on_later(struct env *env, void *state, void *argument)
{
	struct node *node = state;

	ORDEAL_ASSERT(env, argument == state && node->later_calls > 0);
	node->later_calls--;
	handle_event(env, state);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	ORDEAL_ASSERT(env, ticket == process_of(env)->disk.durable);
	handle_event(env, state);
}

static void on_disk_failed(struct env *env, void *state, ticket_t ticket, enum disk_error error)
{
	ORDEAL_ASSERT(env, error == WRITE_ERROR || error == DISK_FULL);
	twin_failed(&twins[env_self(env)], env, ticket);
	handle_event(env, state);
}

static void on_disconnected(struct env *env, void *state, process_id from)
{
	ORDEAL_ASSERT(env, from != env_self(env));
	handle_event(env, state);
}

static void on_applied(struct env *env, void *state, group_id group, uint64_t index,
		       const void *command, size_t size)
{
	ORDEAL_ASSERT(env, group == env_base(env) && index > 0 && !command == !size);
	handle_event(env, state);
}

static void on_replied(struct env *env, void *state, process_id from, const struct reply *reply)
{
	(void)from;
	ORDEAL_ASSERT(env, reply->id != 0 && reply->size <= ANSWER_MAX);
	handle_event(env, state);
}

static const char layer_image[] = "the state of a layer";

static void on_restore(struct env *env, void *state, uint64_t index, const void *bytes, size_t size)
{
	(void)index;
	ORDEAL_ASSERT(env, size == sizeof(layer_image) && memcmp(bytes, layer_image, size) == 0);
	handle_event(env, state);
}

/* ---- Queries and monitors -------------------------------------------------------------------- */

static void query(const struct env *env)
{
	struct callback call = {.env = (struct env *)(uintptr_t)env,
				.random = &progress.for_queries};

	if (progress.inspector_misuses)
		make_illegal_call(&call);
	if (progress.any_env && below(&call, 4) == 0)
		run_generator(&call, IN_QUERY);
}

static uint64_t inspect_role(const struct env *env, const void *state)
{
	query(env);
	return ((const struct node *)state)->role;
}

static size_t take_layer_image(const struct env *env, const void *state, void *bytes)
{
	(void)state;
	query(env);
	if (bytes)
		memcpy(bytes, layer_image, sizeof(layer_image));
	return sizeof(layer_image);
}

static void on_event(struct invariant_context *context, const struct invariant_event *event)
{
	struct callback call = {.env = progress.any_env,
				.random = &progress.for_monitors,
				.context = context,
				.event = event};

	if (!call.env)
		return;
	if (illegal_call_is_due(IN_QUERY) && context->up && below(&call, 2)) {
		progress.inspector_misuses = true;
		invariant_inspect(context, lowest_bit(context->up), "role");
		progress.inspector_misuses = false;
	} else if (illegal_call_is_due(IN_QUERY) || illegal_call_is_due(IN_MONITOR)) {
		make_illegal_call(&call);
	}
	/* A false assertion would stop the monitor before the illegal call. */
	for (unsigned left = below(&call, 3); left > 0 && !plan.illegal; left--)
		run_generator(&call, IN_MONITOR);
}

static void on_check(struct invariant_context *context)
{
	on_event(context, NULL);
}

/* ---- Tables ---------------------------------------------------------------------------------- */

static nanoseconds patience(const void *options)
{
	(void)options;
	return 50 * MILLISECONDS;
}

#define BODY_FIELDS(term_kind, index_kind, cell_kind)                                              \
	(const struct field[])                                                                     \
	{                                                                                          \
		FIELD(struct body, awaited, FIELD_NUMBER),                                         \
			FIELD(struct body, records, FIELD_BYTES),                                  \
			FIELD(struct body, term, term_kind),                                       \
			FIELD(struct body, index, index_kind),                                     \
			FIELD(struct body, cell, cell_kind),                                       \
			FIELD(struct body, count, FIELD_NUMBER),                                   \
			FIELD(struct body, filler, FIELD_PROCESS), {0},                            \
	}

static const struct message_type messages[] = {
	[PLAIN] = {"Plain", sizeof(struct body), .handle = on_message,
		   .fields = BODY_FIELDS(FIELD_BALLOT, FIELD_REQUEST, FIELD_FLAG)},
	[LONG] = {"Long", sizeof(struct body), .handle = on_message,
		  .fields = BODY_FIELDS(FIELD_NUMBER, FIELD_NUMBER, FIELD_PROCESS), .element = 1,
		  .element_fields = (const struct field[]){{"byte", 0, 1, FIELD_NUMBER}, {0}}},
	[PROMISE] = {"Promise", sizeof(struct body), .handle = on_message, .promises = true,
		     .fields = BODY_FIELDS(FIELD_TERM, FIELD_DURABLE_INDEX, FIELD_DURABLE_CELL)},
	{0},
};

#define MONITOR(text, ...)                                                                         \
	{                                                                                          \
		.name = text, .summary = "It makes random calls.", .on_event = on_event,           \
		.state_size = KEPT * sizeof(struct invariant_event), __VA_ARGS__                   \
	}

static const struct invariant invariants[] = {
	MONITOR("calls-always", .check = on_check),
	MONITOR("calls-eventually", .check = on_check, .kind = INVARIANT_EVENTUALLY),
	MONITOR("calls-sometimes", .kind = INVARIANT_SOMETIMES),
	MONITOR("calls-built-in", .across_groups = true,
		.events = "node_booted node_crashed node_applied saw_appended saw_truncated "
			  "saw_term_entered full"),
	{0},
};

static const struct protocol common = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.paper = "none",
	.summary = "makes random calls",
	.state_size = sizeof(struct node),
	.options_size = sizeof(int64_t),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .clock_drift_ppm = -1,
		     .survives_corruption = true},
	.boot = on_boot,
	.request = on_request,
	.durable = on_durable,
	.disk_failed = on_disk_failed,
	.disconnected = on_disconnected,
	.patience = patience,
	.flexible_quorums = true,
	.messages = messages,
	.timers = (const struct timer_type[]){{"heartbeat", on_heartbeat},
					      {"first", on_first_timer},
					      {"second", on_second_timer},
					      {0}},
	.inspectors =
		(const struct inspector[]){
			{"role", inspect_role, (const char *const[]){"follower", "leader", NULL}},
			{0}},
	.options = (const struct option[]){{"five", "unused", "5", OPT_COUNT, .max = 5}, {0}},
	.observes = (const unsigned[]){SAW_TERM_ENTERED, OBSERVATION_COUNT},
	.bugs = (const struct bug[]){{"one", "none", "none"}, {"two", "none", "none"}, {0}},
	.sometimes = (const struct sometimes[]){{"one"}, {"two"}, {0}},
	.buggify = (const struct buggify_point[]){{"one", "A path.", false},
						  {"two", "A path.", true},
						  {0}},
	.metrics = (const struct protocol_metric[]){{"total", METRIC_BYTES, METRIC_SUM},
						    {"average", METRIC_FRACTION, METRIC_MEAN},
						    {"highest", METRIC_DURATION, METRIC_MAX},
						    {"lowest", METRIC_DURATION, METRIC_MIN},
						    {"latest", METRIC_NUMBER, METRIC_LAST},
						    {0}},
	.events =
		(const struct invariant_event_type[]){
			[BARE] = {.name = "bare"},
			[FULL] = {"full", {"a", "b", "c", "d", "e", "f", "g", "h"}, false},
			[DURABLE] = {"stored", {"a"}, true},
			{0}},
	.invariants = invariants,
};

void protocols_reset(void)
{
	base_protocol = layer_protocol = client_protocol = common;
	base_protocol.name = "calls";
	layer_protocol.name = "calls-layer";
	layer_protocol.applied = on_applied;
	layer_protocol.image = take_layer_image;
	layer_protocol.restore = on_restore;
	client_protocol.name = "calls-client";
	client_protocol.replied = on_replied;
}

void generators_list(void)
{
	static const struct generator *const tables[] = {
		disk_generators,    message_generators,     app_generators,
		process_generators, observation_generators, monitor_generators};

	if (generator_count)
		return;
	for (size_t i = 0; i < COUNT(tables); i++)
		for (const struct generator *row = tables[i]; row->run; row++) {
			assert(generator_count < GENERATORS_MAX);
			generators[generator_count++] = row;
		}
}

void protocols_register(void)
{
	if (protocol_named("calls"))
		return;
	protocols_reset();
	registry_add(&base_protocol);
	registry_add(&layer_protocol);
	registry_add(&client_protocol);
	invariants_register(invariants, "tests/calls");
}
