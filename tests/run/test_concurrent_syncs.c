/* `disk.concurrent_syncs`, compared with queueing theory and with calculated schedules. */
#include <math.h>
#include <stdlib.h>

#include "sim/world/load.h"
#include "sim/world/path/path.h"
#include "tests/run/stage.h"

#define MS INT64_C(1000000)

/* ---- Queueing theory ------------------------------------------------------------------------- */

struct queue_means {
	double latency, wait; /* In mean fsync latencies. */
	double utilization;
};

/* Sets up Poisson writes against exponential fsyncs. `load` is the arrivals per mean fsync. With
 * many clients, their probes after the heal would raise the mean. */
static void parse_queue(unsigned slots, double load)
{
	const unsigned writes = by_level(20000, 100000, 400000);
	char text[500];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 0s}}\nrun: {duration: %.0fms}\n"
		 "disk: {sync: exponential(mean=1ms), concurrent_syncs: %u}\n"
		 "workload: {clients: 2, arrival: poisson, rate: %.0f/s, mix: {write: 100%%},\n"
		 "  patience: 0s, starts: 10ms}\n",
		 writes / load, slots, 1000 * load);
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

static double exponential(unsigned short state[3])
{
	return -log(1 - erand48(state));
}

/* The queue as a recurrence. Fsync n starts after fsync n - slots has ended, and ends after both
 * its own latency and fsync n - 1. With group commit, a write joins an fsync that has not started.
 */
static struct queue_means solve_recurrence(unsigned slots, double load, bool group_commit)
{
	constexpr int WRITES = 1000000;
	constexpr int SLOTS_MAX = 32;
	unsigned short state[3] = {1, 2, 3};
	double ends[SLOTS_MAX] = {0}, now = 0, start = 0, end = 0, busy = 0;
	struct queue_means means = {0};

	assert(slots <= SLOTS_MAX);
	for (unsigned i = 0, syncs = 0; i < WRITES; i++) {
		now += exponential(state) / load;
		if (!group_commit || now > start) {
			start = fmax(now, ends[syncs % slots]);
			end = ends[syncs++ % slots] = fmax(end, start + exponential(state));
			busy += end - start;
		}
		means.latency += (end - now) / WRITES;
		means.wait += (start - now) / WRITES;
	}
	means.utilization = busy / slots / end;
	return means;
}

/* With free slots, a write ends within x if its own fsync does, and no earlier one remains. The
 * number of those is Poisson with the mean load * e^-x, as in M/M/infinity. */
static void latencies_have_their_closed_form(void)
{
	open_theatres();
	for (unsigned load = 16; load >= by_level(16, 1, 1); load /= 4) {
		parse_queue(CONCURRENT_SYNCS_MAX, load);
		run_queue();
		const struct world *world = theatre_world(here);

		for (int x = 1; x <= 8; x++) {
			double within = 0;

			for (size_t i = 0; i < path_count(world); i++)
				within += path_latency(path_at(world, i)) <= x * MS;
			CU_ASSERT_DOUBLE_EQUAL(within / (double)path_count(world),
					       (1 - exp(-x)) * exp(-exp(-x) * load), 0.04);
		}
	}
	close_theatres();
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

static void single_writes_agree_with_the_recurrence(void)
{
	open_theatres();
	for (unsigned slots = 2; slots <= by_level(2, 8, 32); slots *= 2) {
		const double load = sqrt(slots) / 2;
		const struct queue_means model = solve_recurrence(slots, load, false);

		parse_queue(slots, load);
		replace();
		changed.request = hold_request;
		changed.durable = start_after_sync;
		held.arrived = held.started = 0;
		const struct queue_means means = run_queue();

		expect_close(means.latency, model.latency);
		expect_close(means.utilization, model.utilization);
	}
	close_theatres();
}

static void group_commit_agrees_with_the_recurrence(void)
{
	open_theatres();
	for (unsigned slots = 2; slots <= by_level(2, 8, 32); slots *= 2) {
		const struct queue_means model = solve_recurrence(slots, slots, true);

		parse_queue(slots, slots);
		const struct queue_means means = run_queue();

		expect_close(means.utilization, model.utilization);
		expect_close(means.wait, model.wait);
		expect_close(means.latency, model.latency);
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
	{"without group commit, fsyncs agree with a recurrence",
	 single_writes_agree_with_the_recurrence},
	{"with group commit, they also do", group_commit_agrees_with_the_recurrence},
	{"no fsync ends early: latencies have their closed form", latencies_have_their_closed_form},
	{"four writes end as calculated, also under faults", four_writes_end_as_calculated},
	{"correct protocols survive disk faults", correct_protocols_survive_disk_faults},
	CU_TEST_INFO_NULL,
};
