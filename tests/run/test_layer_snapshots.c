/* Log compaction in a base group: sim/world/groups/layers.c, and the callbacks of counter and
 * shards. */
#include "sim/check/rules.h"
#include "sim/world/guard/contract.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

static const char *const raft = "raft, options: {snapshot: 7, snapshot_chunk: 512}";
static const char *const paxos = "multipaxos, options: {snapshot: 7, snapshot_layers: true}";

/* Node n3 lags and installs a snapshot while it runs. All machines then restart from snapshots. */
static const char faults[] = "run: {duration: 3500ms}\n"
			     "faults:\n"
			     "  - {at: 1s, isolate: n3, clients: stay, for: 700ms}\n"
			     "  - {at: 2500ms, crash: all, for: 50ms}\n";

static void load(const char *cluster)
{
	struct complaints complaints = {0};
	char text[2000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: layers\ncluster:\n%s%s"
		 "workload: {clients: 4, rate: 60/s, arrival: poisson, keys: 8}\n",
		 cluster, faults);
	scenario_free(scenario);
	scenario = contended_parse("layers", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "layers", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
}

static void load_counter(const char *base, unsigned nodes)
{
	char cluster[300];

	snprintf(cluster, sizeof(cluster),
		 "  - {group: log, nodes: 3, app: none, protocol: %s}\n"
		 "  - {group: top, protocol: counter, on: log, nodes: %u, app: kv}\n",
		 base, nodes);
	load(cluster);
}

static bool has_snapshot(process_id id)
{
	return world_process(theatre_world(here), id)->disk.snapshot != 0;
}

static bool restored_a_snapshot(group_id group)
{
	const struct sometimes *point = scenario->groups[group].protocol->sometimes;
	unsigned i = 0;

	while (point[i].name && !strstr(point[i].name, "from a snapshot"))
		i++;
	return theatre_world(here)->sometimes[group] >> i & 1;
}

static void both_logs_compact_under_counter(void)
{
	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		load_counter(i ? paxos : raft, 3);
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(has_snapshot(0) && has_snapshot(1) && has_snapshot(2));
		CU_ASSERT(restored_a_snapshot(1));
		CU_ASSERT(i || world_process(theatre_world(here), 0)->disk.log_first > 100);
	}
	close_theatres();
}

static void both_logs_compact_under_shards(void)
{
	char cluster[500];

	open_theatres();
	snprintf(cluster, sizeof(cluster),
		 "  - {group: a, nodes: 3, app: none, protocol: %s}\n"
		 "  - {group: top_a, protocol: shards, on: a, app: bank}\n"
		 "  - {group: b, nodes: 3, app: none, protocol: %s}\n"
		 "  - {group: top_b, protocol: shards, on: b, app: bank}\n",
		 raft, paxos);
	load(cluster);
	for (uint64_t seed = 1; seed <= 2; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.check.verdict[JUDGE_CONSERVATION], HOLDS);
		CU_ASSERT(restored_a_snapshot(1) && restored_a_snapshot(3));
	}
	close_theatres();
}

static void a_snapshot_includes_layers_on_layers(void)
{
	char cluster[400];

	open_theatres();
	snprintf(cluster, sizeof(cluster),
		 "  - {group: log, nodes: 3, app: none, protocol: %s}\n"
		 "  - {group: middle, protocol: counter, on: log, app: none}\n"
		 "  - {group: top, protocol: counter, on: middle, app: kv}\n",
		 raft);
	load(cluster);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(restored_a_snapshot(1) && restored_a_snapshot(2));
	close_theatres();
}

static void a_machine_without_the_layer_may_receive_snapshots(void)
{
	open_theatres();
	load_counter(raft, 2);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(has_snapshot(2));
	close_theatres();
}

static void change_counter(void)
{
	changed = *(original = scenario->groups[1].protocol);
	scenario->groups[1].protocol = &changed;
}

static void compaction_needs_the_consent_of_both_protocols(void)
{
	char why[CONTRACT_WHY_MAX];

	open_theatres();
	load_counter("multipaxos, options: {snapshot: 7}", 3);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT_FALSE(has_snapshot(0));
	load_counter(raft, 3);
	change_counter();
	changed.image = NULL;
	CU_ASSERT_FALSE(contract_kept(&changed, why));
	CONTAINS(why, "both `image` and `restore`");
	changed.restore = NULL;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT_FALSE(has_snapshot(0));
	close_theatres();
}

static void restore_nothing(struct env *env, void *state, uint64_t index, const void *bytes,
			    size_t size)
{
	(void)env, (void)state, (void)index, (void)bytes, (void)size;
}

static void boot_from_garbage(struct env *env, void *state, enum boot boot)
{
	static const char garbage[64] = "no image";

	(void)state, (void)boot;
	env_app_restore(env, 1, garbage, sizeof(garbage));
}

static void a_wrong_restore_is_blamed_on_its_protocol(void)
{
	open_theatres();
	load_counter(raft, 3);
	change_counter();
	changed.restore = restore_nothing;
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	CU_ASSERT(result.check.first.process >= 3 && result.check.first.process < 6);
	load_counter(raft, 3);
	replace();
	changed.boot = boot_from_garbage;
	run_seed(1);
	EQUAL(result.check.first.rule_id, RULE_API_MISUSE);
	CONTAINS(result.check.first.sentence, "that env_app_image did not return");
	close_theatres();
}

CU_TestInfo layer_snapshots_tests[] = {
	{"both logs compact under counter", both_logs_compact_under_counter},
	{"both logs compact under shards", both_logs_compact_under_shards},
	{"a snapshot includes layers on layers", a_snapshot_includes_layers_on_layers},
	{"a machine without the layer may receive snapshots",
	 a_machine_without_the_layer_may_receive_snapshots},
	{"compaction needs the consent of both protocols",
	 compaction_needs_the_consent_of_both_protocols},
	{"a wrong restore is blamed on its protocol", a_wrong_restore_is_blamed_on_its_protocol},
	CU_TEST_INFO_NULL,
};
