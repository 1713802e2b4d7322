/* Clients connect during the warm-up, or the results warn that they have not. */
#include "sim/results/metrics/metrics.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define WAN    "network: {default: {latency: 10ms}}\n"
#define OPEN   "clients: 1000, arrival: poisson, rate: 100/s, "
#define WRITES "mix: {put: 100%}"

enum { MS = 1000000 };
static struct metrics metrics;

static void measure_cluster(const char *cluster, const char *workload, const char *more)
{
	char text[500];

	snprintf(text, sizeof(text),
		 "workload: {starts: 0s, shared_routing: false, %s}\n"
		 "run: {duration: 3s, warmup: 1500ms}\n%s",
		 workload, more);
	parse_as_file(cluster, text);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	metrics_of(here, scenario, &result, &metrics);
	metrics_free(&metrics);
}

static void measure(const char *workload, const char *more)
{
	measure_cluster("protocol: raft, nodes: 3, app: kv", workload, more);
}

/* An operation takes four message delays. A redirect adds two, and a session adds four. */
static void no_measured_operation_connects(void)
{
	static const char *const workloads[] = {
		OPEN WRITES,
		OPEN "mix: {get: 100%}",
		OPEN "mix: {get: 80%, put: 20%}",
		"clients: 100, think: exponential(mean=2s), " WRITES,
		"clients: 500, arrival: poisson, rate: [{at: 1500ms, rate: 50/s}], " WRITES,
	};
	char off[200];

	open_theatres();
	for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++) {
		measure(workloads[i], WAN);
		CU_ASSERT(metrics.p50 / MS >= 40 && metrics.max / MS < 50);
		CU_ASSERT(metrics.first_operations == 0);
		snprintf(off, sizeof(off), "connect: false, %s", workloads[i]);
		measure(off, WAN);
		CU_ASSERT(metrics.p95 / MS >= 60);
		CU_ASSERT(metrics.first_operations > 0);
	}
	close_theatres();
}

static uint64_t hash_measured_operations(void)
{
	struct world *world = theatre_world(here);
	uint64_t hash = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_INVOKE && record->time >= scenario->warmup &&
		    record->time < scenario->heal)
			hash = hash * 31 + (uint64_t)record->time + record->key * 8 +
			       record->operation;
	}
	return hash;
}

/* With `read_after_write`, the key of a read would depend on the latency of the writes. */
static void the_measured_load_stays(void)
{
	open_theatres();
	measure(OPEN "operations: 200, read_after_write: 0%, connect: false", WAN);
	const uint64_t hash = hash_measured_operations();

	measure(OPEN "operations: 200, read_after_write: 0%", WAN);
	CU_ASSERT(hash && hash_measured_operations() == hash);
	close_theatres();
}

static void a_slow_cluster_gets_no_backlog(void)
{
	open_theatres();
	measure(OPEN "connect: false", WAN "process: {service: 1ms}\n");
	const nanoseconds p99 = metrics.p99;

	measure(OPEN "connect: true", WAN "process: {service: 1ms}\n");
	CU_ASSERT(metrics.availability == 1 && metrics.p99 <= p99 * 5 / 4);
	close_theatres();
}

static void a_busy_cluster_drains_before_the_measurement(void)
{
	char workload[200];
	nanoseconds worst[2];

	open_theatres();
	for (unsigned rate = 4; rate <= 24; rate += 4) {
		for (unsigned connect = 0; connect < 2; connect++) {
			snprintf(workload, sizeof(workload),
				 "clients: 300, arrival: constant, rate: %u/s, connect: %s, "
				 "patience: 0s, timeout: 5s, %s",
				 rate, connect ? "true" : "false", WRITES);
			measure_cluster("protocol: raft, nodes: 1, app: kv", workload,
					"process: {service: 20ms}\n");
			worst[connect] = metrics.max;
		}
		CU_ASSERT(worst[1] <= worst[0] + MS);
	}
	close_theatres();
}

static void no_session_is_evicted_before_its_use(void)
{
	open_theatres();
	parse_as_file("protocol: raft, nodes: 3, app: kv, options: {sessions: 120}",
		      "workload: {" OPEN WRITES "}\nrun: {duration: 3s, warmup: 1s}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	metrics_of(here, scenario, &result, &metrics);
	CU_ASSERT(metrics.availability == 1);
	metrics_free(&metrics);
	close_theatres();
}

/* Only extra operations are invoked before the last millisecond. */
static void a_violation_shrinks_and_replays(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {clients: 12, think: 999ms, starts: 0s, " WRITES "}\n"
			     "run: {duration: 1s, warmup: 900ms}\nbugs: [raft.stamps-old-term]\n");
	EQUAL(shell("$ORDEAL shrink s.yaml --seed 1 --jobs 1 >min.yaml"), 0);
	CONTAINS(shell_text("min.yaml"), "script:");
	CONTAINS(shell_text("min.yaml"), "violation");
	EQUAL(shell("$ORDEAL run min.yaml --no-plots"), 0);
	shell_end();
}

static void sweeps_and_runs_warn(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {" OPEN WRITES "}\n"
			     "run: {duration: 1s, warmup: 0s, seeds: 1}\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 0);
	CONTAINS(shell_out(), "first operations");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set run.warmup=500ms "
		    "--set expect.availability.min=90%"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "first operations"));
	EQUAL(shell("$ORDEAL sweep s.yaml --vary disk.sync=1ms,2ms --jobs 1 --dir s "
		    "--plot 'latency_p50 vs sync name=p' 2>&1"),
	      0);
	CONTAINS(shell_out(), "first operations");
	CONTAINS(shell_text("s/p.txt"), "first operations");
	shell_end();
}

static void expectations_do_not_change_the_run(void)
{
	static const char *const tests[] = {
		"expect: [baseline]\n",
		"expect: [{messages_per_operation: {max: 99}}]\n",
		"expect: [{latency: {p99: 1s}}]\n",
		"expect: [{availability: {min: 99%}}]\n",
		"regression: {finding: raft/log-matching/x}\n",
	};

	open_theatres();
	measure(OPEN "operations: 5", "");
	const uint64_t hash = scenario_world_hash(scenario);

	for (size_t i = 0; i < sizeof(tests) / sizeof(tests[0]); i++) {
		measure(OPEN "operations: 5", tests[i]);
		CU_ASSERT(scenario->workload.connect);
		CU_ASSERT(i > 3 || scenario_world_hash(scenario) == hash);
	}
	close_theatres();
}

CU_TestInfo warmup_tests[] = {
	{"no measured operation connects its client, or else there is a warning",
	 no_measured_operation_connects},
	{"the measured operations stay the same, also with a limit", the_measured_load_stays},
	{"a slow cluster gets no backlog", a_slow_cluster_gets_no_backlog},
	{"a busy cluster drains before the measurement",
	 a_busy_cluster_drains_before_the_measurement},
	{"no session is evicted before its use", no_session_is_evicted_before_its_use},
	{"a violation in an extra operation shrinks and replays", a_violation_shrinks_and_replays},
	{"a run, a sweep and its caption warn", sweeps_and_runs_warn},
	{"clients connect whatever a scenario expects", expectations_do_not_change_the_run},
	CU_TEST_INFO_NULL,
};
