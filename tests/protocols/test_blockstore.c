/* The block store: recovery from lost fragments, placement, corruption and nominal sizes. */
#include "tests/protocols/storage_runs.h"

#include "protocols/blockstore/blockstore.h"
#include "protocols/blockstore/namenode.h"
#include "sim/world/world.h"

enum { NAMENODE = 2, FIRST_DATA_NODE = 3, FILES = 20, MIB = 1 << 20 };

#define WRITE_FILES                                                                                \
	"workload: {clients: 5, think: 0s, keys: 65536, operations: 20, mix: {put: 100%%}}\n"

static void parse_store(unsigned nodes, const char *options, const char *rest)
{
	storage_parse("cluster:\n  - {group: log, protocol: single, nodes: 1, app: none}\n"
		      "  - {group: names, protocol: namenode, \"on\": log, app: none}\n"
		      "  - {group: data, protocol: blockstore, nodes: %u, asks: [names], app: kv,\n"
		      "     options: {%s}}\n" WRITE_FILES "%s",
		      nodes, options, rest);
	scenario->probe_keys = 0; /* Their writes would leave garbage in the final state. */
}

static uint64_t inspect(unsigned node, const char *name)
{
	return world_inspect(theatre_world(here), (process_id)(node - 1), name, UINT64_MAX);
}

/* The workload's files, and those that the checks after the heal write. */
static uint64_t blocks(void)
{
	uint64_t count = inspect(NAMENODE, "blocks");

	CU_ASSERT(count >= FILES);
	return count;
}

/* Sums the fragments on every `step`-th of the data nodes, from `first` on. The checks
 * after the heal overwrite a file, so a run needs time after them to delete the old blocks. */
static uint64_t fragments_on(unsigned first, unsigned step, unsigned nodes)
{
	uint64_t sum = 0;

	for (unsigned i = first; i < nodes; i += step)
		sum += inspect(FIRST_DATA_NODE + i, "fragments");
	return sum;
}

/* Every block has a fragment on each of the k + m nodes. Those in `set` lose their disks. */
static void wipe_at_once(unsigned k, unsigned m, unsigned set, enum verdict verdict)
{
	char options[64], rest[200];
	int length = snprintf(rest, sizeof(rest),
			      "run: {duration: 1s, safety_only: true}\n"
			      "faults: [{at: 200ms, for: 10ms, wipe: [");

	for (unsigned left = set; left; left &= left - 1)
		length += snprintf(rest + length, sizeof(rest) - (size_t)length, "n%u%s",
				   FIRST_DATA_NODE + bs_first(left),
				   left & (left - 1) ? ", " : "]}]\n");
	snprintf(options, sizeof(options), "k: %u, m: %u, repair_streams: 16", k, m);
	parse_store(k + m, options, rest);
	storage_run(set, verdict);
}

static void m_lost_fragments_are_recovered_and_one_more_is_a_loss(void)
{
	static const unsigned codes[][2] = {{1, 2}, {3, 2}, {6, 3}};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		unsigned k = codes[i][0], m = codes[i][1], seen = 0;

		for (unsigned set = 1; set < 1U << (k + m); set++) {
			unsigned lost = bs_count(set);

			/* The suite `blocks` tries all the sets of RS(6,3) on the code itself. */
			if (lost < m || lost > m + 1 || (k == 6 && seen++ % 16))
				continue;
			wipe_at_once(k, m, set, lost == m ? HOLDS : UNKNOWN);
			CU_ASSERT(storage_metric("lost_files") == (lost == m ? 0 : FILES));
			EQUAL(result.check.verdict[JUDGE_BLOCK_RECOVERABLE],
			      lost == m ? HOLDS : UNKNOWN);
			if (lost > m)
				continue;
			EQUAL(fragments_on(0, 1, k + m), blocks() * (k + m));
			EQUAL(result.check.verdict[JUDGE_BLOCK_CONTENTS], HOLDS);
			CU_ASSERT(storage_metric("repairs") == FILES * m);
			EQUAL((uint64_t)storage_metric("repair_traffic"),
			      FILES * m * (MIB - MIB % k));
		}
	}
	close_theatres();
}

static void fragments_are_spread_over_the_racks(void)
{
	open_theatres();
	parse_store(12, "k: 6, m: 3, racks: 3", "run: {duration: 5s, heal: 500ms}\n");
	storage_run(1, HOLDS);
	for (unsigned rack = 0; rack < 3; rack++)
		EQUAL(fragments_on(rack, 3, 12), 3 * blocks());
	parse_store(12, "k: 6, m: 3, racks: 3",
		    "run: {duration: 6s, heal: 2s}\n"
		    "faults: [{at: 200ms, wipe: [n3, n6, n9, n12], for: 10ms}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_metric("lost_files") == 0);
	EQUAL(fragments_on(0, 3, 12), 3 * blocks());
	close_theatres();
}

static void the_scrubber_finds_silent_corruption(void)
{
	unsigned hidden = 0;

	open_theatres();
	for (uint64_t seed = 1; seed <= 6; seed++) {
		parse_store(3, "scrub: 300ms",
			    "run: {duration: 2s}\nfaults: [{at: 1s, rot: n4}]\n");
		storage_run(seed, HOLDS);
		CU_ASSERT(storage_metric("corrupt_fragments") == 1);
		CU_ASSERT(storage_metric("repairs") == 1);
		parse_store(3, "scrub: 0s", "run: {duration: 2s}\nfaults: [{at: 1s, rot: n4}]\n");
		storage_run(seed, HOLDS);
		hidden += storage_metric("corrupt_fragments") == 0;
	}
	CU_ASSERT(hidden > 0);
	close_theatres();
}

static void corrupt_packets_are_sent_again(void)
{
	open_theatres();
	parse_store(5, "k: 3, m: 2",
		    "network: {default: {corrupt_undetected: 10%}}\nrun: {duration: 3s}\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_reached("blockstore", BS_MESSAGE_CORRUPT));
	CU_ASSERT(storage_reached("blockstore", BS_PACKETS_RESENT));
	EQUAL(result.check.verdict[JUDGE_BLOCK_CONTENTS], HOLDS);
	close_theatres();
}

static void a_pipeline_replaces_a_failed_node(void)
{
	open_theatres();
	parse_store(5, "report: 200ms",
		    "run: {duration: 2s}\n"
		    "faults: [{at: 0s, drop: n4 -> all, type: Ack, for: 1500ms}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_metric("pipeline_recoveries") > 0);
	CU_ASSERT(storage_reached("namenode", NAMENODE_STALE_REPLICA));
	EQUAL(result.operations.unknown, 0);
	EQUAL(fragments_on(0, 1, 5), 3 * blocks());
	close_theatres();
}

static void a_dead_node_is_replaced_and_later_loses_its_copies(void)
{
	open_theatres();
	parse_store(5, "dead_after: 300ms, report: 200ms",
		    "run: {duration: 7s, heal: 3s}\nfaults: [{at: 200ms, crash: n5, for: 2s}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(inspect(5, "fragments") <= blocks() - FILES);
	EQUAL(fragments_on(0, 1, 5), 3 * blocks());
	close_theatres();
}

static void only_spare_nodes_are_decommissioned(void)
{
	open_theatres();
	parse_store(6, "m: 2",
		    "run: {duration: 6s, heal: 2s}\n"
		    "faults: [{at: 200ms, leave: n3}, {at: 300ms, leave: n4}]\n");
	storage_run(1, HOLDS);
	EQUAL(inspect(NAMENODE, "retired"), 1);
	EQUAL(inspect(3, "fragments"), 0);
	EQUAL(fragments_on(0, 1, 6), 3 * blocks());
	close_theatres();
}

static void a_nemesis_reaches_the_data_nodes(void)
{
	open_theatres();
	parse_store(5, "m: 2",
		    "run: {duration: 3s}\nnemesis: [{every: 300ms, for: 10ms, choose: {wipe: 1},\n"
		    "  target: random, weather: steady}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_metric("repairs") > 0);
	close_theatres();
}

/* A block of 1 MiB takes 10ms on a link or a disk of 100 MiB/s. */
static void nominal_sizes_cost_time(void)
{
	static const char *const limits[] = {"", "disk: {bandwidth: 100MiB/s}\n",
					     "network: {default: {bandwidth: 100MiB/s}}\n"};
	char rest[200];
	nanoseconds unlimited = 0;

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		snprintf(rest, sizeof(rest), "%srun: {duration: 1s}\n", limits[i]);
		parse_store(3, "packets: 1", rest);
		storage_run(1, HOLDS);
		CU_ASSERT(theatre_world(here)->counters.bytes >= (uint64_t)2 * FILES * MIB);
		unlimited = i ? unlimited : storage_metrics.p50;
		CU_ASSERT(!i || storage_metrics.p50 >= unlimited + 9 * BS_MILLISECOND);
	}
	close_theatres();
}

static void other_clusters_are_refused(void)
{
	CONTAINS(storage_error("cluster: {protocol: blockstore, nodes: 3, app: kv}\n"
			       "run: {duration: 1s}\n"),
		 "asks");
	CONTAINS(storage_error(
			 "cluster: [{group: log, protocol: raft, nodes: 3, app: kv},\n"
			 "  {group: d, protocol: blockstore, nodes: 3, asks: [log], app: kv}]\n"
			 "run: {duration: 1s}\n"),
		 "namenode");
	CONTAINS(storage_error(
			 "cluster: [{group: log, protocol: single, nodes: 1, app: none},\n"
			 "  {group: names, protocol: namenode, \"on\": log, app: none},\n"
			 "  {group: a, protocol: blockstore, nodes: 3, asks: [names], app: kv},\n"
			 "  {group: b, protocol: blockstore, nodes: 5, asks: [names], app: kv}]\n"
			 "run: {duration: 1s}\n"),
		 "group \"a\" is a block store already");
}

CU_TestInfo blockstore_tests[] = {
	{"m lost fragments are recovered, and one more is a loss",
	 m_lost_fragments_are_recovered_and_one_more_is_a_loss},
	{"fragments are spread over the racks", fragments_are_spread_over_the_racks},
	{"the scrubber finds silent corruption", the_scrubber_finds_silent_corruption},
	{"corrupt packets are sent again", corrupt_packets_are_sent_again},
	{"a pipeline replaces a failed node", a_pipeline_replaces_a_failed_node},
	{"a dead node is replaced, and later loses its copies",
	 a_dead_node_is_replaced_and_later_loses_its_copies},
	{"only spare nodes are decommissioned", only_spare_nodes_are_decommissioned},
	{"a nemesis reaches the data nodes", a_nemesis_reaches_the_data_nodes},
	{"nominal sizes cost time", nominal_sizes_cost_time},
	{"other clusters are refused", other_clusters_are_refused},
	CU_TEST_INFO_NULL,
};
