/* The distributed hash table: joins, leaves, and what migrates with a slot. */
#include "tests/protocols/storage_runs.h"

#include "protocols/dht/dht.h"
#include "sim/workload/history.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"

#include <math.h>

/* With logs of one node, the controller is n2, and data group i is node 2i + 2. */
static const char *cluster_of(unsigned data_groups, const char *log, const char *options)
{
	static char text[2000];
	int length = snprintf(text, sizeof(text), "cluster:\n");

	for (unsigned i = 0; i <= data_groups; i++)
		length += snprintf(text + length, sizeof(text) - (size_t)length,
				   "  - {group: log%u, %s, app: none}\n"
				   "  - {group: g%u, protocol: dht, \"on\": log%u, app: kv, "
				   "options: {%s}}\n",
				   i, log, i, i, i ? "" : options);
	return text;
}

static const char one_node[] = "protocol: single, nodes: 1";

static uint64_t inspect(unsigned node, const char *name)
{
	return world_inspect(theatre_world(here), (process_id)(node - 1), name, UINT64_MAX);
}

static void a_join_moves_its_share_of_the_keys(void)
{
	constexpr int SEEDS = 12;

	open_theatres();
	for (unsigned n = 1; n <= 5; n += 2) {
		double sum = 0, squares = 0;
		char options[64];

		snprintf(options, sizeof(options), "initial_groups: %u, slots: 256", n);
		storage_parse("%sworkload: {clients: 8, think: 0s, keys: 5000, operations: 300,\n"
			      "  mix: {put: 100%%}}\nrun: {duration: 2s}\n"
			      "faults: [{at: 1500ms, join: n%u}]\n",
			      cluster_of(n + 1, one_node, options), 2 * n + 4);
		for (uint64_t seed = 1; seed <= SEEDS; seed++) {
			storage_run(seed, HOLDS);
			double moved = storage_metric("moved_per_epoch");

			CU_ASSERT(fabs(storage_metric("keys_moved") / 290 - moved) < 0.03);
			sum += moved;
			squares += moved * moved;
		}
		double mean = sum / SEEDS;
		double error = sqrt((squares / SEEDS - mean * mean) / (SEEDS - 1));

		CU_ASSERT(fabs(mean - 1.0 / (n + 1)) < 3 * error);
		CU_ASSERT(error < mean / 8);
	}
	close_theatres();
}

static void virtual_nodes_even_out_the_slots(void)
{
	static const char *const options[] = {"slots: 1024, virtual_nodes: 1",
					      "slots: 1024, virtual_nodes: 256"};
	double imbalance[2] = {0};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		storage_parse("%srun: {duration: 500ms}\n", cluster_of(4, one_node, options[i]));
		for (uint64_t seed = 1; seed <= 10; seed++) {
			storage_run(seed, HOLDS);
			imbalance[i] += storage_metric("slot_imbalance") / 10;
		}
	}
	CU_ASSERT(fabs(imbalance[0] - (1 + 1 / 2.0 + 1 / 3.0 + 1 / 4.0)) < 0.5);
	CU_ASSERT(imbalance[1] > 1 && imbalance[1] < 1.15);
	close_theatres();
}

static void the_last_group_and_the_controller_cannot_leave(void)
{
	open_theatres();
	storage_parse(
		"%srun: {duration: 3s}\nfaults: [{at: 500ms, leave: n6}, {at: 1s, leave: n4},\n"
		"  {at: 1500ms, join: n2}, {at: 2s, leave: n2}]\n",
		cluster_of(2, one_node, ""));
	storage_run(1, HOLDS);
	EQUAL(inspect(2, "epoch"), 2);
	EQUAL(inspect(4, "slots"), 64);
	EQUAL(inspect(6, "slots"), 0);
	CU_ASSERT(storage_metric("load_imbalance") == 1);
	close_theatres();
}

static void a_lone_group_stores_the_data_too(void)
{
	open_theatres();
	storage_parse("%srun: {duration: 1s}\n", cluster_of(0, "protocol: raft, nodes: 3", ""));
	storage_run(1, HOLDS);
	EQUAL(inspect(4, "slots"), 64);
	CU_ASSERT(result.operations.ok > 0);
	close_theatres();
}

static void a_retry_finds_its_session_at_the_new_owner(void)
{
	open_theatres();
	storage_parse("%sworkload: {clients: 4, think: 5ms, keys: 8, timeout: 3s,\n"
		      "  mix: {get: 30%%, append: 70%%}}\nrun: {duration: 2s}\n"
		      "faults: [{at: 500ms, drop: n4 -> n6, type: Result, for: 500ms},\n"
		      "  {at: 600ms, leave: n4}]\n",
		      cluster_of(2, one_node, ""));
	storage_run(1, HOLDS);
	CU_ASSERT(storage_reached("dht", DHT_RETRY_AFTER_MIGRATION));
	EQUAL(result.operations.unknown, 0);
	CU_ASSERT(result.linearizability.by_witness);
	close_theatres();
}

/* Without reads, the history cannot show the second execution. */
static void a_write_that_two_groups_execute_is_detected(void)
{
	open_theatres();
	storage_parse("%sworkload: {clients: 4, think: 5ms, keys: 8, timeout: 3s,\n"
		      "  mix: {put: 100%%}}\nrun: {duration: 2s}\nbugs: [dht.leaves-sessions]\n"
		      "faults: [{at: 500ms, drop: n4 -> n6, type: Result, for: 500ms},\n"
		      "  {at: 600ms, leave: n4}]\n",
		      cluster_of(2, one_node, ""));
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_EXACTLY_ONCE], VIOLATED);
	close_theatres();
}

/* Node n6 awaits the slots of n4 for 2 s, and owns the others all the time. Requests for the
 * awaited slots are more than its jobs can hold. */
static void a_stalled_migration_does_not_block_other_slots(void)
{
	enum { KEYS = 200 };
	nanoseconds stalled_from = 800000000, stalled_until = 2000000000;
	unsigned invoked[KEYS] = {0}, succeeded[KEYS] = {0}, served = 0;

	open_theatres();
	storage_parse("%sworkload: {clients: 8, rate: 600/s, arrival: poisson, keys: %d,\n"
		      "  timeout: 300ms, mix: {get: 100%%}}\nrun: {duration: 3s, heal: 2500ms}\n"
		      "faults: [{at: 500ms, drop: n4 -> n6, type: Chunk, for: 2s},\n"
		      "  {at: 600ms, leave: n4}]\n",
		      cluster_of(2, one_node, ""), KEYS);
	storage_run(1, HOLDS);
	struct world *world = theatre_world(here);

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);
		const struct history_record *invocation = history_invocation(world, record->id);

		if (!invocation || invocation->time < stalled_from ||
		    invocation->time > stalled_until)
			continue;
		invoked[invocation->key] += record == invocation;
		succeeded[invocation->key] += record->type == HISTORY_OK;
	}
	for (unsigned key = 0; key < KEYS; key++) {
		CU_ASSERT(!succeeded[key] || succeeded[key] == invoked[key]);
		served += succeeded[key];
	}
	CU_ASSERT(served > 200);
	close_theatres();
}

/* The keys in transit are in no app. All nodes restart from snapshots while they are. */
static void a_transfer_survives_a_power_cut(void)
{
	open_theatres();
	storage_parse("%sworkload: {clients: 8, think: 2ms, keys: 400, timeout: 100ms}\n"
		      "run: {duration: 3s, heal: 2500ms}\n"
		      "faults: [{at: 1s, drop: all -> all, type: Chunk, for: 1s},\n"
		      "  {at: 1100ms, leave: n16}, {at: 1700ms, power_cut: all, for: 100ms}]\n",
		      cluster_of(2, "protocol: raft, nodes: 3, options: {snapshot: 1}", ""));
	storage_run(1, HOLDS);
	CU_ASSERT(storage_reached("dht", DHT_RESTORED_IN_MIGRATION));
	CU_ASSERT(storage_reached("dht", DHT_SEVERAL_CHUNKS));
	EQUAL(inspect(10, "slots"), 64);
	EQUAL(result.check.verdict[JUDGE_NO_LOST_KEY], HOLDS);
	EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], HOLDS);
	close_theatres();
}

/* A retried read is executed several times, possibly by several groups. */
static void the_logs_order_the_history_without_a_search(void)
{
	open_theatres();
	storage_parse("%snetwork: {default: {loss: 5%%, duplicate: 5%%}}\n"
		      "workload: {clients: 6, think: 1ms, keys: 2, voters_change: 100ms}\n"
		      "run: {duration: 2s}\n",
		      cluster_of(3, one_node, ""));
	for (uint64_t seed = 1; seed <= 5; seed++) {
		storage_run(seed, HOLDS);
		CU_ASSERT(inspect(2, "epoch") > 1);
		CU_ASSERT(result.linearizability.by_witness);
	}
	close_theatres();
}

static void fuzzing_counts_its_coverage_points_apart_from_the_logs(void)
{
	char expected[64];

	snprintf(expected, sizeof(expected), " of %d coverage points reached\n",
		 DHT_RESTORED_IN_MIGRATION + 1);
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol dht --runs 2 --jobs 1 --verbose >report"), 0);
	EQUAL(shell("grep '^  coverage  *raft: [0-9]* of ' report"), 0);
	EQUAL(shell("grep '^  coverage  *dht: ' report"), 0);
	CONTAINS(shell_out(), expected);
	shell_end();
}

static void transactions_are_refused(void)
{
	char text[2100];

	snprintf(text, sizeof(text), "%sworkload: {parts: 2}\nrun: {duration: 1s}\n",
		 cluster_of(2, one_node, ""));
	CONTAINS(storage_error(text), "dht does not support transactions");
}

static void each_group_needs_a_log_of_its_own(void)
{
	CONTAINS(storage_error("cluster: [{group: log, protocol: raft, nodes: 3, app: none},\n"
			       "  {group: a, protocol: dht, \"on\": log, app: kv},\n"
			       "  {group: b, protocol: dht, \"on\": log, app: kv}]\n"),
		 "uses this log too");
	CONTAINS(storage_error("cluster: [{group: log, protocol: dynamo, nodes: 3, app: none},\n"
			       "  {group: a, protocol: dht, \"on\": log, app: kv}]\n"),
		 "dynamo has no log");
}

static void a_gateway_that_gives_up_reports_an_unknown_outcome(void)
{
	open_theatres();
	storage_parse("%sworkload: {clients: 1, think: 50ms, keys: 8, timeout: 30s, patience: 0s,\n"
		      "  mix: {put: 100%%}}\nrun: {duration: 16s, heal: 15s}\n"
		      "faults: [{at: 500ms, drop: n4 -> n6, type: Result}]\n",
		      cluster_of(2, one_node, ""));
	storage_run(1, HOLDS);
	EQUAL(result.operations.sessions_over, 1);
	EQUAL(result.operations.failed, 0);
	close_theatres();
}

CU_TestInfo dht_tests[] = {
	{"a join moves 1/(n+1) of the keys", a_join_moves_its_share_of_the_keys},
	{"virtual nodes even out the slots", virtual_nodes_even_out_the_slots},
	{"the last group and the controller cannot leave",
	 the_last_group_and_the_controller_cannot_leave},
	{"a lone group stores the data too", a_lone_group_stores_the_data_too},
	{"a retry finds its session at the new owner", a_retry_finds_its_session_at_the_new_owner},
	{"a write that two groups execute is detected",
	 a_write_that_two_groups_execute_is_detected},
	{"a stalled migration does not block other slots",
	 a_stalled_migration_does_not_block_other_slots},
	{"a transfer survives a power cut", a_transfer_survives_a_power_cut},
	{"the logs order the history without a search",
	 the_logs_order_the_history_without_a_search},
	{"each group needs a log of its own", each_group_needs_a_log_of_its_own},
	{"fuzzing counts its coverage points apart from the logs",
	 fuzzing_counts_its_coverage_points_apart_from_the_logs},
	{"transactions are refused", transactions_are_refused},
	{"a gateway that gives up reports an unknown outcome",
	 a_gateway_that_gives_up_reports_an_unknown_outcome},
	CU_TEST_INFO_NULL,
};
