/*
 * Loops of messages end early, and finite bursts do not. One protocol generates both: it forwards
 * items, and only a node that forwards duplicates too causes a loop.
 */
#include "sim/world/core/pcg.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

enum { ITEMS_MAX = 1 << 15, BUDGET = 5000, MILLISECOND = 1000000 };
enum { ITEM, ACK, RELEASE };
enum { START, FLUSH };

static struct design {
	bool forwards_duplicates;
	unsigned nodes, fan_out;
	unsigned items, sources; /* Each of the first `sources` nodes releases that many items. */
	enum { AT_BOOT, BY_TIMER, BY_MESSAGE, BY_REQUESTS, TRIGGERS } trigger;
	enum { AT_ONCE, AFTER_SYNC, IN_BATCHES, PACES } pace;
	bool acknowledges;
	const char *network;
} design;

struct node {
	bool seen[ITEMS_MAX];
	uint32_t released;
	uint32_t waiting; /* For IN_BATCHES: the acknowledgements that the next FLUSH sends. */
};

/* A fan-out of all other nodes is flooding, and a smaller one is gossip. */
static void forward(struct env *env, uint32_t item)
{
	const unsigned others = design.nodes - 1, first = env_random(env, others);

	for (unsigned i = 0; i < design.fan_out; i++) {
		const unsigned to = (env_self(env) + 1 + (first + i) % others) % design.nodes;

		*(uint32_t *)env_send(env, (process_id)to, ITEM, 0) = item;
	}
}

/* Each new item goes to one node only, which gives Ordeal the least allowance for it. */
static void release(struct env *env, struct node *node, unsigned count)
{
	const process_id next = (process_id)((env_self(env) + 1U) % design.nodes);

	for (; env_self(env) < design.sources && count && node->released < design.items; count--)
		*(uint32_t *)env_send(env, next, ITEM, 0) = env_self(env) * design.items +
							    node->released++;
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)boot;
	if (design.trigger == AT_BOOT)
		release(env, state, design.items);
	else if (design.trigger != BY_REQUESTS)
		env_arm(env, START, 0, (nanoseconds)100 * MILLISECOND,
			(nanoseconds)102 * MILLISECOND);
}

static void on_start(struct env *env, void *state, uint64_t key)
{
	(void)key;
	if (design.trigger == BY_TIMER)
		release(env, state, design.items);
	for (unsigned copy = 0; design.trigger != BY_TIMER && copy < 4; copy++) /* Some are lost. */
		env_send(env, (process_id)((env_self(env) + 1U) % design.nodes), RELEASE, 0);
}

static void on_release(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	(void)from, (void)body, (void)count;
	release(env, state, design.items);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	release(env, state, 60);
	env_refuse(env, request->id);
}

/* In a loop with acknowledgements, the acknowledgement multiplies, and not the item. */
static void on_item(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct node *node = state;
	const uint32_t item = *(const uint32_t *)body;

	(void)count;
	if (design.pace == AFTER_SYNC)
		env_cell_put(env, 0, &item, sizeof(item));
	if (design.acknowledges && design.pace != IN_BATCHES)
		env_send(env, from, ACK, 0);
	else if (design.acknowledges && node->waiting++ == 0)
		env_arm(env, FLUSH, 0, 0, 0);
	if (design.forwards_duplicates ? !design.acknowledges : !node->seen[item])
		forward(env, item);
	node->seen[item] = true;
}

static void on_flush(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;

	(void)key;
	for (; node->waiting; node->waiting--)
		env_send(env, (process_id)((env_self(env) + 1U) % design.nodes), ACK, 0);
}

static void on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	(void)state, (void)from, (void)body, (void)count;
	if (design.forwards_duplicates)
		forward(env, 0);
}

static void run_design(uint64_t seed, const char *more)
{
	static const struct message_type messages[] = {
		[ITEM] = {.name = "Item", .size = sizeof(uint32_t), .handle = on_item},
		[ACK] = {.name = "Ack", .handle = on_ack},
		[RELEASE] = {.name = "Release", .handle = on_release},
		{0}};
	static const struct timer_type timers[] = {
		[START] = {"start", on_start}, [FLUSH] = {"flush", on_flush}, {0}};
	char cluster[100], rest[400];

	snprintf(cluster, sizeof(cluster), "protocol: raft, nodes: %u, app: register",
		 design.nodes);
	snprintf(rest, sizeof(rest),
		 "network: {default: {%s}}\nworkload: {clients: %d, think: 5ms, random_server: "
		 "true}\n"
		 "run: {duration: 150ms, safety_only: true, probe_keys: 0}\n%s",
		 design.network, design.trigger == BY_REQUESTS ? 100 : 0, more);
	parse(cluster, rest);
	replace();
	changed = (struct protocol){.version = original->version,
				    .size = original->size,
				    .name = "items",
				    .state_size = sizeof(struct node),
				    .boot = on_boot,
				    .request = on_request,
				    .patience = original->patience,
				    .options = original->options,
				    .options_size = original->options_size,
				    .messages = messages,
				    .timers = timers,
				    .event_cost = 50000};
	run_seed(seed);
}

/* Consecutive seeds cover the triggers and the paces. */
static struct design sample_design(unsigned seed)
{
	static const char *const networks[] = {"latency: 1ms", "latency: 'uniform(1ms, 2ms)'",
					       "latency: exponential(mean=1ms), loss: 5%",
					       "latency: 'uniform(1ms, 2ms)', duplicate: 5%"};
	struct pcg32 random = pcg32_seeded(seed, 0);
	struct design sampled = {.nodes = 3 + pcg32_below(&random, 23),
				 .items = 8, /* Not all of them are lost. */
				 .sources = 1,
				 .trigger = seed % TRIGGERS,
				 .pace = seed % PACES};

	sampled.fan_out = 2 + pcg32_below(&random, 3);
	sampled.acknowledges = sampled.pace != AT_ONCE || pcg32_below(&random, 2);
	sampled.network = networks[(seed + seed / TRIGGERS) % 4];
	return sampled;
}

static void a_loop_ends_early_and_is_named(void)
{
	open_theatres();
	for (unsigned number = 0; number < samples_count(3, 100, 500); number++) {
		const unsigned seed = samples_seed(number);

		design = sample_design(seed);
		design.forwards_duplicates = true;
		run_design(seed, "");
		if (result.verdict != UNKNOWN)
			printf("\n  seed %u: %s", seed, result.check.first.sentence);
		CONTAINS(result.reason_id, "limit-events");
		CONTAINS(result.reason, "a loop of ");
		CU_ASSERT(strstr(result.reason, "Item") || strstr(result.reason, "Ack"));
		CU_ASSERT(result.events <= UINT64_C(50) * BUDGET);
	}
	close_theatres();
}

static void a_finite_burst_passes(void)
{
	open_theatres();
	for (unsigned number = 0; number < samples_count(2, 40, 200); number++) {
		const unsigned seed = samples_seed(number);

		design = sample_design(seed);
		design.sources = seed % 5 < 3 ? design.nodes : 1;
		/* A design has up to 14 events for each item and node. The total must stay below
		 * the burst of 2^20 events that violates `no-storm`. */
		design.items = 14 * BUDGET / design.nodes / design.sources;
		run_design(seed, "");
		if (result.verdict != HOLDS)
			printf("\n  seed %u: %s%s", seed, result.reason,
			       result.check.first.sentence);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(result.events > UINT64_C(4) * BUDGET);
	}
	close_theatres();
}

static void a_scenario_that_expects_a_storm_gets_it(void)
{
	open_theatres();
	design = (struct design){true, 3, 2, 1, 1, .network = "latency: 1ms"};
	run_design(1, "expect: [{violation: {of: no-storm, within: 1}}]\n");
	EQUAL(result.check.verdict[JUDGE_NO_STORM], VIOLATED);
	close_theatres();
}

/* ---- Commands -------------------------------------------------------------------------------- */

/* The first node appends a line to `boots` in each execution. */
static const char looping_node[] =
	"from ordeal import MessageType, Node, Protocol, serve\n"
	"class Echo(Node):\n"
	"    def on_boot(self, boot):\n"
	"        if self.id: return\n"
	"        with open('boots', 'a') as boots: boots.write('boot\\n')\n"
	"        self.send(1, 'Echo')\n"
	"    def on_message(self, message):\n"
	"        for _ in range(2): self.send(message.sender, 'Echo')\n"
	"    def on_request(self, request): self.refuse(request.id)\n"
	"serve(Protocol(name='echo', timeout=10**8, messages=[MessageType('Echo', [])]), Echo)\n";

static void fuzzing_repeats_a_loop_once(void)
{
	shell_begin();
	shell_file("node.py", looping_node);
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {exec: python3 -B node.py, nodes: 2, app: kv}\n"
		   "network: {default: {latency: 1ms}}\nworkload: {clients: 0}\n"
		   "nemesis: []\nrun: {duration: 1s, seeds: 1}\n");
	EQUAL(shell("PYTHONPATH=$HERE/protocols/external/python ORDEAL_LIBRARY=off "
		    "$ORDEAL fuzz s.yaml --runs 1 --jobs 1"),
	      3);
	CONTAINS(shell_out(), "a loop of Echo messages multiplies");
	CU_ASSERT_STRING_EQUAL(shell_text("boots"), "boot\nboot\n");
	shell_end();
}

CU_TestInfo message_loops_tests[] = {
	{"a loop of messages ends early, and is named", a_loop_ends_early_and_is_named},
	{"a finite burst of messages passes", a_finite_burst_passes},
	{"a scenario that expects a storm gets it", a_scenario_that_expects_a_storm_gets_it},
	{"fuzzing repeats a loop once", fuzzing_repeats_a_loop_once},
	CU_TEST_INFO_NULL,
};
