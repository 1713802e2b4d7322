/* `disk.concurrent_syncs`, compared with queueing theory and with calculated schedules. */
#include "sim/world/load.h"
#include "sim/world/path/path.h"
#include "tests/run/stage.h"

#define MS INT64_C(1000000)

/* ---- Queueing theory ------------------------------------------------------------------------- */

struct queue_means {
	double latency, wait; /* In mean fsync latencies. */
	double utilization;
};

/* Sets up Poisson writes against exponential fsyncs. `load` is the arrivals per mean fsync. */
static void parse_queue(unsigned slots, double load)
{
	enum { WRITES = 20000 };
	char text[500];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 0s}}\nrun: {duration: %.0fms}\n"
		 "disk: {sync: exponential(mean=1ms), concurrent_syncs: %u}\n"
		 "workload: {clients: 100, arrival: poisson, rate: %.0f/s, mix: {write: 100%%},\n"
		 "  patience: 0s, starts: 10ms}\n",
		 WRITES / load, slots, 1000 * load);
	parse(single, text);
}

static struct queue_means run_queue(void)
{
	const struct run_options options = {
		.seed = 1, .series = true, .load = true, .unjudged = true};
	struct queue_means means = {0};

	run_scenario(here, scenario, &options, &result);
	const struct world *world = theatre_world(here);
	const struct load_series *load = world->setup->load;
	const double unit = (double)path_count(world) * MS;

	for (size_t i = 0; i < path_count(world); i++) {
		means.latency += (double)path_latency(path_at(world, i)) / unit;
		means.wait += (double)path_at(world, i)->parts[PATH_DISK_WAIT] / unit;
	}
	for (unsigned i = 0; i < LOAD_BUCKETS; i++)
		means.utilization += (double)load->disk[0].busy[i] / (double)load->end;
	return means;
}

static void expect_close(double measured, double calculated)
{
	CU_ASSERT_DOUBLE_EQUAL(measured, calculated, 0.05 * calculated);
}

/* The probability that all servers of M/M/c/c are busy. */
static double erlang_b(unsigned servers, double load)
{
	double blocked = 1;

	for (unsigned k = 1; k <= servers; k++)
		blocked = load * blocked / (k + load * blocked);
	return blocked;
}

/* A server without group commit: it holds each request until the disk has a free slot. */
enum { HELD_MAX = 256 };
static struct {
	struct request requests[HELD_MAX];
	uint64_t commands[HELD_MAX][16];
	unsigned arrived, started;
} held;

static void start_next(struct env *env, void *state)
{
	if (held.started < held.arrived &&
	    env_log_last(env) - env_log_durable(env) < scenario->disk.concurrent_syncs)
		original->request(env, state, &held.requests[held.started++ % HELD_MAX]);
}

static void hold_request(struct env *env, void *state, const struct request *request)
{
	const unsigned at = held.arrived++ % HELD_MAX;

	assert(held.arrived - held.started <= HELD_MAX);
	assert(request->size <= sizeof(held.commands[at]));
	held.requests[at] = *request;
	held.requests[at].command = memcpy(held.commands[at], request->command, request->size);
	start_next(env, state);
}

static void start_after_sync(struct env *env, void *state, ticket_t ticket)
{
	original->durable(env, state, ticket);
	start_next(env, state);
}

static void single_writes_agree_with_erlang_c(void)
{
	const double utilization = 0.6;

	open_theatres();
	for (unsigned slots = 2; slots <= by_level(2, 8, 32); slots *= 2) {
		const double load = utilization * slots, blocked = erlang_b(slots, load);
		const double waits = blocked / (1 - utilization * (1 - blocked));

		parse_queue(slots, load);
		replace();
		changed.request = hold_request;
		changed.durable = start_after_sync;
		held.arrived = held.started = 0;
		const struct queue_means means = run_queue();

		expect_close(means.latency, 1 + waits / (slots - load));
		expect_close(means.utilization, utilization);
	}
	close_theatres();
}

/* All waiting writes share the next fsync, so the fsyncs form an M/M/c/c+1 queue. A write that
 * finds every slot busy waits for the next of c ends. */
static void group_commit_agrees_with_one_waiting_place(void)
{
	open_theatres();
	for (unsigned slots = 2; slots <= by_level(2, 8, 32); slots *= 2) {
		const double blocked = erlang_b(slots, slots), full = blocked / (1 + blocked);

		parse_queue(slots, slots);
		const struct queue_means means = run_queue();

		expect_close(means.utilization, 1 - full);
		expect_close(means.wait, 2 * full / slots);
	}
	close_theatres();
}

/* ---- Faults ---------------------------------------------------------------------------------- */

/* Four writes arrive at 100, 102, 104 and 106 ms. An fsync takes 10 ms, and there are two slots. */
static void four_writes_end_as_calculated(void)
{
	enum { WRITES = 4 };
	static const struct {
		const char *settings;
		int64_t ends_ms[WRITES]; /* 0: the write does not succeed. */
	} cases[] = {
		{"", {110, 112, 120, 120}},
		{"per_node: {n1: {disk: {concurrent_syncs: 1}}}", {110, 120, 120, 120}},
		{"per_node: {n1: {disk: {concurrent_syncs: 1024}}}", {110, 112, 114, 116}},
		{"faults: [{at: 108ms, slow_disk: n1, times: 2x, for: 50ms}]",
		 {112, 116, 132, 132}},
		{"faults: [{at: 99ms, slow_disk: n1, times: 2x, for: 9ms}]", {114, 115, 124, 124}},
		{"faults: [{at: 108ms, stalled_sync: n1, for: 3ms}]", {111, 112, 121, 121}},
		{"faults: [{at: 108ms, stalled_sync: n1, for: 22ms}]", {130, 130, 140, 140}},
		{"faults: [{at: 111ms, power_cut: n1, for: 2ms}]", {110}},
		{"faults: [{at: 111ms, full_disk: n1, for: 2ms}]", {110}},
	};
	char text[700];

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "%s\nnetwork: {default: {latency: 0s}}\nrun: {duration: 1s}\n"
			 "disk: {sync: 10ms, concurrent_syncs: 2}\nworkload:\n  script:\n"
			 "  - {at: 100ms, client: c1, asks: n1, to: write k0}\n"
			 "  - {at: 102ms, client: c2, asks: n1, to: write k0}\n"
			 "  - {at: 104ms, client: c3, asks: n1, to: write k0}\n"
			 "  - {at: 106ms, client: c4, asks: n1, to: write k0}\n",
			 cases[i].settings);
		parse(single, text);
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		for (unsigned client = 0; client < WRITES; client++) {
			const struct history_record *end = history_latest(
				theatre_world(here), request_name(client + 1, client));

			EQUAL(end->type == HISTORY_OK ? end->time : 0,
			      cases[i].ends_ms[client] * MS);
		}
	}
	close_theatres();
}

static void correct_protocols_survive_disk_faults(void)
{
	static const char *const clusters[] = {"protocol: raft, nodes: 3, app: kv",
					       "protocol: multipaxos, nodes: 3, app: kv",
					       "protocol: twopc, nodes: 3, app: bank"};

	open_theatres();
	for (uint64_t seed = 1; seed <= by_level(3, 30, 300); seed++) {
		parse(clusters[seed % 3],
		      "disk: {sync: exponential(mean=8ms), write: 100us, concurrent_syncs: 3}\n"
		      "workload: {clients: 8, keys: 16}\nrun: {duration: 3s, delay_after_heal: "
		      "9ms}\n"
		      "nemesis: [{every: 200ms, for: 100ms, choose: {power_cut: 3, pause: 1,\n"
		      "  slow_disk: 1, stalled_sync: 1, full_disk: 1, write_error: 1}}]\n");
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

CU_TestInfo concurrent_syncs_tests[] = {
	{"without group commit, fsyncs agree with M/M/c", single_writes_agree_with_erlang_c},
	{"with group commit, they agree with M/M/c/c+1",
	 group_commit_agrees_with_one_waiting_place},
	{"four writes end as calculated, also under faults", four_writes_end_as_calculated},
	{"correct protocols survive disk faults", correct_protocols_survive_disk_faults},
	CU_TEST_INFO_NULL,
};
