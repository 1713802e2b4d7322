/* The option --set: key paths, errors, and its effect on results. */
#include "tests/tests.h"

#include "sim/scenario/scenario.h"
#include "sim/scenario/setting.h"
#include "tests/cli/shell.h"

#define SETTINGS(...) ((const char *const[]){__VA_ARGS__, NULL})

static void begin(void)
{
	shell_begin();
	shell_file("a.yaml", "scenario: 1\nname: a\n"
			     "cluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "run: {duration: 1s, seeds: 1}\n"
			     "faults:\n"
			     "  - {at: 400ms, crash: n3, for: 100ms}\n"
			     "  - {at: 600ms, pause: n2, for: 200ms}\n"
			     "plots: []\n");
	shell_file("groups.yaml",
		   "scenario: 1\nname: groups\n"
		   "cluster:\n"
		   "  - {group: log, protocol: raft, nodes: 3, app: none}\n"
		   "  - {group: top, protocol: counter, \"on\": log, app: register}\n"
		   "run: {duration: 1s, seeds: 1}\n"
		   "nemesis: [{every: 1s}]\n"
		   "draw: {disk.sync: [1ms, 2ms], disk.torn: [0%, 9%], "
		   "workload.mix: [{read: 100%}]}\n");
}

/* Returns the canonical text of the file with the settings, or else its errors. */
static const char *applied(const char *file, const char *const *arguments)
{
	static char result[4000];
	static struct complaints complaints;
	struct setting_list list = {0};
	char path[1000];
	bool parsed = true;

	for (; *arguments && parsed; arguments++)
		parsed = setting_list_add(&list, *arguments, result);
	snprintf(path, sizeof(path), "%s/%s", getenv("T"), file);
	struct scenario *scenario = parsed ? scenario_read_with(path, &list, &complaints) : NULL;
	char *text = scenario ? scenario_emit(scenario) : NULL;

	if (parsed)
		snprintf(result, sizeof(result), "%s", text ? text : complaints.list[0].text);
	free(text);
	scenario_free(scenario);
	setting_list_free(&list);
	return result;
}

static void paths_reach_every_kind_of_key(void)
{
	static const struct {
		const char *file, *argument, *result;
	} cases[] = {
		{"a.yaml", "cluster.nodes=5", "  nodes: 5\n"},
		{"a.yaml", "cluster.options.batch=8", "  options:\n    batch: 8\n"},
		{"a.yaml", "network.default.latency=uniform(2ms, 9ms)",
		 "latency: uniform(2ms, 9ms)"},
		{"a.yaml", "workload.mix={get: 10%, put: 90%}", "mix: {get: 10%, put: 90%}"},
		{"a.yaml", "faults.2.for=300ms",
		 "for: 100ms}\n  - {at: 600ms, pause: n2, for: 300ms}"},
		{"a.yaml", "faults.3={at: 900ms, crash: n1}", "200ms}\n  - {at: 900ms, crash: n1}"},
		{"a.yaml", "faults.1.for=null", "{at: 400ms, crash: n3}"},
		{"a.yaml", "expect.latency.p99=5ms", "  - live\n  - latency: {p99: 5ms}\n"},
		{"a.yaml", "expect.linearizable=null", "expect:\n  - safe\n  - live\n"},
		{"a.yaml", "disk.sync=null", "app: kv\nworkload:"},
		{"groups.yaml", "cluster.log.nodes=5", "protocol: raft\n    nodes: 5\n"},
		{"groups.yaml", "cluster.1.nodes=5", "protocol: raft\n    nodes: 5\n"},
		{"groups.yaml", "nemesis.every=2s", "every: 2s"},
		{"groups.yaml", "draw.disk.sync=[7ms]", "disk.sync: [7ms]"},
	};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		CONTAINS(applied(cases[i].file, SETTINGS(cases[i].argument)), cases[i].result);
	shell_end();
}

static void settings_combine_in_any_order(void)
{
	begin();
	CONTAINS(applied("a.yaml", SETTINGS("disk.sync=5ms", "disk={write: 2ms, sync: 3ms}")),
		 "disk:\n  write: 2ms\n  sync: 5ms\n");
	CONTAINS(applied("a.yaml", SETTINGS("faults.1=null", "faults.2.for=1ms")),
		 "faults:\n  - {at: 600ms, pause: n2, for: 1ms}\n");
	CONTAINS(applied("groups.yaml", SETTINGS("disk.sync=5ms")), "draw:\n  disk.torn: ");
	CONTAINS(applied("groups.yaml", SETTINGS("disk={torn: 1%}")),
		 "draw:\n  disk.sync: [1ms, 2ms]\n  workload.mix: ");
	shell_end();
}

static void no_setting_is_dropped(void)
{
	static const struct {
		const char *file, *first, *second, *error;
	} cases[] = {
		{"a.yaml", "disk.sync", NULL, "accepted: KEY=VALUE"},
		{"a.yaml", "disk.sync=", NULL, "the value is missing"},
		{"a.yaml", "disk..sync=1ms", NULL, "is not a key path"},
		{"a.yaml", "x-unused=1", NULL, "unknown key \"x-unused\""},
		{"a.yaml", "nodes=5", NULL, "did you mean \"cluster.nodes\"?"},
		{"a.yaml", "run.buggify=0%", NULL, "\"buggify\" at the top level"},
		{"a.yaml", "faults=[a", NULL, "invalid YAML"},
		{"a.yaml", "disk.snyc=1ms", NULL,
		 "--set disk.snyc=1ms: unknown key \"snyc\" in disk"},
		{"a.yaml", "disk.snyc=null", NULL, "disk.snyc cannot be removed"},
		{"a.yaml", "cluster.nodes=0", NULL,
		 "--set cluster.nodes=0: nodes: \"0\" is out of"},
		{"a.yaml", "cluster.options.lease=1s", NULL, "is not a known option of raft"},
		{"a.yaml", "faults.4.for=1s", NULL,
		 "has no item 4; accepted: a number from 1 to 3"},
		{"a.yaml", "faults.0.for=1s", NULL, "faults has no item 0"},
		{"a.yaml", "faults.for=1s", NULL, "faults is a list"},
		{"a.yaml", "run.duration.x=1", NULL, "run.duration has no keys"},
		{"a.yaml", "disk.sync=1ms", "disk.sync=2ms", "disk.sync is set twice"},
		{"groups.yaml", "cluster.nodes=5", NULL, "or group: log, top"},
		{"groups.yaml", "cluster.log.nodes=5", "cluster.1.nodes=7",
		 "would replace the value"},
		{"groups.yaml", "workload.mix.read=100%", NULL, "`draw` samples workload.mix"},
		{"groups.yaml", "disk.sync=1ms", "draw.disk.sync=[2ms]",
		 "`draw` samples disk.sync"},
	};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		CONTAINS(applied(cases[i].file, SETTINGS(cases[i].first, cases[i].second)),
			 cases[i].error);
	EQUAL(shell("$ORDEAL lint a.yaml --set cluster.nodes=2"), 2);
	CONTAINS(shell_err(), "a.yaml:6:24: error: \"n3\"");
	CONTAINS(shell_err(), "note: the scenario was read with --set cluster.nodes=2\n");
	shell_end();
}

static void results_carry_the_values(void)
{
	begin();
	EQUAL(shell("$ORDEAL run a.yaml --set 'disk.sync=uniform(5ms, 9ms)' "
		    "--set \"shows='it''s: here'\" --set expect.latency.p50=1ms > first.txt"),
	      1);
	CONTAINS(shell_text("out/latest/scenario.yaml"), "sync: uniform(5ms, 9ms)");
	EQUAL(shell("eval \"$(sed -n 's/^ *reproduce  *//p' first.txt)\" | diff first.txt -"), 0);
	EQUAL(shell("$ORDEAL run a.yaml --set cluster.nodes=4 && $ORDEAL run a.yaml && "
		    "test -d out/a/seed-1 -a -d out/a+cluster.nodes=4/seed-1 -a "
		    "-d out/a+disk.sync=*/seed-1"),
	      0);
	shell_end();
}

static void a_baseline_applies_only_to_its_configuration(void)
{
	begin();
	EQUAL(shell("echo 'expect: [safe, baseline]' >> a.yaml; $ORDEAL run a.yaml "
		    "--save-baseline"),
	      0);
	EQUAL(shell("$ORDEAL run a.yaml --set cluster.options.heartbeat=5ms"), 0);
	CONTAINS(shell_out(), "the baseline does not apply with --set");
	EQUAL(shell("$ORDEAL run a.yaml --set expect.baseline.within=1% --verbose"), 0);
	CONTAINS(shell_out(), "baseline: {within: 1%} met");
	EQUAL(shell("$ORDEAL run a.yaml --set cluster.nodes=5 --save-baseline"), 2);
	CONTAINS(shell_err(), "--save-baseline cannot be combined with");
	shell_end();
}

static void fuzzing_keeps_the_values_fixed(void)
{
	begin();
	EQUAL(shell("$ORDEAL fuzz a.yaml --set disk.sync=3ms --runs 3 --worlds --db a.db "
		    "--set workload.clients=1 | grep -c 'sync: 3ms'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "3\n");
	EQUAL(shell("$ORDEAL fuzz a.yaml --set disk.sync=4ms --runs 3 --db a.db --resume "
		    "--set workload.clients=1"),
	      2);
	CONTAINS(shell_err(), "or other --set options");
	EQUAL(shell("$ORDEAL fuzz --protocol abd --set cluster.nodes=6 --set cluster.app=register "
		    "--set workload.operations=5 --runs 3 --worlds | "
		    "grep -cE 'nodes: 6|app: register'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "6\n");
	EQUAL(shell("$ORDEAL fuzz --protocol abd --set cluster.options.batch=1"), 2);
	CONTAINS(shell_err(), "--set cluster.options.batch=1: \"batch\" is not a known option");
	shell_end();
}

static void shrinking_starts_from_the_values(void)
{
	begin();
	EQUAL(shell("$ORDEAL shrink a.yaml --set run.duration=800ms --seed 1"), 2);
	CONTAINS(shell_err(), "in seed 1");
	EQUAL(shell("$ORDEAL shrink a.yaml --set 'bugs=[raft.stamps-old-term]' --for 1ms --seed 1"),
	      0);
	CONTAINS(shell_out(), "# From a.yaml --set 'bugs=[raft.stamps-old-term]', seed 1");
	CONTAINS(shell_out(), "\nbugs: [raft.stamps-old-term]\n");
	shell_end();
}

CU_TestInfo set_tests[] = {
	{"a path reaches options, list items and omitted keys", paths_reach_every_kind_of_key},
	{"settings combine in any order, and replace sampled values",
	 settings_combine_in_any_order},
	{"a setting that cannot take effect is an error", no_setting_is_dropped},
	{"results and reproduce commands carry the values", results_carry_the_values},
	{"a baseline applies only to its own configuration",
	 a_baseline_applies_only_to_its_configuration},
	{"fuzzing keeps the values fixed", fuzzing_keeps_the_values_fixed},
	{"shrinking starts from the values", shrinking_starts_from_the_values},
	CU_TEST_INFO_NULL,
};
