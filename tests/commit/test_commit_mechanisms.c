/* Whole runs with retries, the failure detector, backoff and the capacity: see common/commit.h. */
#include "sim/world/kernel.h" /* It must precede the macros of CUnit. */

#include "protocols/apps/keyed.h"
#include "sim/check/obligations.h"
#include "sim/check/participants/txn_executions.h"
#include "tests/protocols/whole_run.h"
#include "tests/samples.h"

#define CLUSTER "cluster: {protocol: %s, nodes: 3, app: kv, options: {%s}}\n"
#define LOAD(keys, more)                                                                           \
	"workload: {clients: 4, arrival: poisson, keys: " keys ", parts: 2, exact_parts: true,\n"  \
	"  patience: auto, shared_routing: true, mix: {get: 50%%, put: 50%%}, " more "}\n"

static const char *const commit_protocols[] = {"twopc", "e3pc", "paxoscommit", "threepc", NULL};

static bool is_skeen(const char *protocol)
{
	return !strcmp(protocol, "threepc");
}

static bool reached_a_limit(void)
{
	return obligations_total(&result.obligations, OBLIGATION_WITHIN_LIMITS).missed > 0;
}

/* ---- Retries --------------------------------------------------------------------------------- */

/* No response arrives for a second, while reads and appends commit on the same keys. */
static void run_without_responses(const char *protocol, const char *options, const char *restart)
{
	whole_run(
		CLUSTER
		"workload: {clients: 4, rate: 30/s, arrival: constant, keys: 9, parts: 3,\n"
		"  operations: 30, timeout: 10s, patience: 200ms, mix: {get: 50%%, append: 50%%}}\n"
		"run: {duration: 3s}\n"
		"faults: [{at: 1ms, drop: all -> clients, type: answer, for: 1500ms}%s]\n",
		protocol, options, restart);
}

static void a_retry_returns_the_first_result(void)
{
	static const char *const restarts[] = {
		"", ", {at: 1200ms, power_cut: all, for: 1ms}",
		(", {at: 1ms, buggify: all, point: checkpoint-now, share: 50%, for: 1s},\n"
		 "  {at: 1200ms, power_cut: all, for: 1ms}")};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		for (const char *const *protocol = commit_protocols; *protocol; protocol++) {
			if (i && is_skeen(*protocol))
				continue;
			run_without_responses(*protocol, "completions: 100", restarts[i]);
			EQUAL(result.verdict, HOLDS);
			EQUAL(result.operations.ok, result.operations.invoked);
			CU_ASSERT(whole_run_reached("earlier attempt") && !reached_a_limit());
			CU_ASSERT(result.check.checks[JUDGE_EXACTLY_ONCE] > 0);
		}
		run_without_responses("epaxos", "completions: 100", restarts[i]);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.operations.ok, result.operations.invoked);
		CU_ASSERT(whole_run_reached("later attempt"));
	}
	close_theatres();
}

static void an_evicted_request_is_refused(void)
{
	static const char restart[] = ", {at: 1ms, buggify: all, point: checkpoint-now, for: 1s},\n"
				      "  {at: 1200ms, power_cut: all, for: 1ms}";

	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		run_without_responses(i % 2 ? "epaxos" : "twopc", "completions: 1",
				      i / 2 ? restart : "");
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(result.operations.unknown > 0 && reached_a_limit());
	}
	close_theatres();
}

/* Clients retry at every gateway, while the logs change their leaders or restart from snapshots. */
static void shards_return_the_first_result(void)
{
	static const char *const faults[] = {"", ", {at: 1500ms, crash: [n1, n7], for: 1s}",
					     ", {at: 2s, power_cut: all, for: 1ms}"};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		whole_run("cluster:\n"
			  "- {group: x, protocol: raft, nodes: 3, app: none, leader: n1, options: "
			  "{snapshot: 5}}\n"
			  "- {group: a, protocol: shards, on: x, app: kv}\n"
			  "- {group: y, protocol: raft, nodes: 3, app: none, options: {snapshot: "
			  "5}}\n"
			  "- {group: b, protocol: shards, on: y, app: kv}\n"
			  "workload: {clients: 4, rate: 20/s, arrival: constant, keys: 30, parts: "
			  "3,\n"
			  "  starts: 1s, operations: 16, timeout: 10s, patience: 200ms,\n"
			  "  mix: {get: 30%%, append: 70%%}}\n"
			  "run: {duration: 6s}\n"
			  "faults: [{at: 1ms, drop: all -> clients, type: answer, for: 3s}%s]\n",
			  faults[i]);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.operations.ok, result.operations.invoked);
		CU_ASSERT(whole_run_reached("earlier attempt") && !reached_a_limit());
		CU_ASSERT(result.check.checks[JUDGE_EXACTLY_ONCE] > 0);
		if (i)
			CU_ASSERT(whole_run_reached("restored its state"));
	}
	close_theatres();
}

static const struct app *stock_app;

/* Whether it allows a read changes with the node's state. */
static bool allows_some_reads(const void *state, const void *command, size_t size)
{
	return !stock_app->operations[keyed_look(command, size).operation].reads ||
	       stock_app->digest(state) % 3;
}

/* Returns the number of rejected writes, and asserts that none of them took effect. */
static unsigned count_rejections(struct world *world)
{
	unsigned count = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_OK || !record->refused)
			continue;
		EQUAL(txn_execution_of(world, record->id).nodes, 0);
		count++;
	}
	return count;
}

/* The history checker knows that registers reject no read, so this test ignores the verdict. */
static void a_reader_does_not_reject_a_committed_request(void)
{
	static struct app app;

	open_theatres();
	parse("protocol: twopc, nodes: 3, app: register",
	      "network: {default: {loss: 15%}}\nrun: {duration: 2s, safety_only: true}\n"
	      "workload: {rate: 30/s, arrival: poisson, keys: 30, parts: 2, exact_parts: true,\n"
	      "  patience: 30ms, mix: {read: 50%, write: 50%}}\n");
	stock_app = scenario->groups[0].app;
	app = *stock_app;
	app.allowed = allows_some_reads;
	scenario->groups[0].app = &app;
	for (unsigned i = 0; i < samples_count(10, 40, 400); i++) {
		run_seed(samples_seed(i));
		CU_ASSERT(count_rejections(theatre_world(here)) > 0);
	}
	close_theatres();
}

static uint64_t empty_digest;

/* The first call comes before any write. */
static bool allows_reads_until_a_write(const void *state, const void *command, size_t size)
{
	if (!empty_digest)
		empty_digest = stock_app->digest(state) + 1;
	return !stock_app->operations[keyed_look(command, size).operation].reads ||
	       stock_app->digest(state) + 1 == empty_digest;
}

/* The writer n3 executes n1's attempt, and forgets it in a crash. Another attempt commits. Then the
 * reader n4 receives the first attempt, which it no longer allows. */
static void a_late_reader_does_not_reject_a_committed_request(void)
{
	static struct app app;

	open_theatres();
	parse("protocol: twopc, nodes: 4, app: register",
	      "network: {default: {latency: 1ms}}\nrun: {duration: 3s, safety_only: true}\n"
	      "workload: {clients: 2, keys: 4, parts: 2, patience: 40ms, script: [\n"
	      "  {at: 1s, client: c1, asks: n1, to: read k3 + write k2},\n"
	      "  {at: 1200ms, client: c2, asks: n4, to: write k3}]}\n"
	      "faults: [{at: 900ms, cut: n1 -> n4, for: 350ms},\n"
	      "  {at: 900ms, cut: n2 + n3 + n4 -> c1, for: 1s},\n"
	      "  {at: 1010ms, crash: n3, for: 10ms}]\n");
	stock_app = scenario->groups[0].app;
	app = *stock_app;
	app.allowed = allows_reads_until_a_write;
	scenario->groups[0].app = &app;
	for (unsigned i = 0; i < samples_count(10, 40, 400); i++) {
		run_seed(samples_seed(i));
		count_rejections(theatre_world(here));
	}
	close_theatres();
}

/* The load is about a tenth above the capacity, and clients then retry each request. */
static void an_overloaded_node_sheds_its_load(void)
{
	open_theatres();
	whole_run(CLUSTER LOAD("1000", "rate: 300/s") "run: {duration: 5s}\n"
						      "process: {service: 1ms}\n",
		  "twopc", "");
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(whole_run_reached("overloaded"));
	close_theatres();
}

static void the_records_and_the_log_are_bounded(void)
{
	uint64_t memory[2];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		whole_run(CLUSTER LOAD("30", "rate: 200/s") "run: {duration: %us}\n", "twopc",
			  "completions: 50", i ? 20U : 4U);
		const struct process *node = world_process(theatre_world(here), 0);

		memory[i] = node->memory;
		CU_ASSERT(node->disk.log_last < node->disk.log_first + 600);
	}
	CU_ASSERT(memory[1] < memory[0] * 5 / 4);
	close_theatres();
}

static void a_calm_commit_costs_nothing_more(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; *protocol; protocol++) {
		struct counters costs[2];

		for (unsigned i = 0; i < 2; i++) {
			whole_run(CLUSTER LOAD("1000", "rate: 20/s") "run: {duration: 2s}\n",
				  *protocol, i ? "" : "completions: 0, detector: false");
			costs[i] = result.counters;
		}
		CU_ASSERT(costs[0].syncs > 0);
		EQUAL(costs[1].sent, costs[0].sent);
		EQUAL(costs[1].writes, costs[0].writes);
		EQUAL(costs[1].syncs, costs[0].syncs);
	}
	close_theatres();
}

/* Conflicts alone make most requests outlast the clients' patience. */
static void retries_do_not_congest_hot_keys(void)
{
	open_theatres();
	whole_run(CLUSTER LOAD("3", "rate: 100/s") "run: {duration: 4s}\n", "twopc", "");
	CU_ASSERT(result.operations.silences > result.operations.invoked / 4);
	CU_ASSERT(result.operations.ok > result.operations.invoked * 9 / 10);
	close_theatres();
}

/* ---- The detector ---------------------------------------------------------------------------- */

static void loss_causes_no_suspicion_and_few_failures(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; !is_skeen(*protocol); protocol++) {
		whole_run(CLUSTER LOAD("1000", "rate: 100/s") "run: {duration: 5s}\n"
							      "network: {default: {loss: 10%%}}\n",
			  *protocol, "");
		CU_ASSERT(!whole_run_reached("suspected"));
		CU_ASSERT(result.operations.ok > result.operations.invoked * 98 / 100);
	}
	close_theatres();
}

/* Of the pairs of six keys, 40% avoid the crashed node. Its transaction in doubt has two of them.
 */
static void only_two_phase_commit_blocks_the_other_keys(void)
{
	open_theatres();
	for (unsigned blocks = 0; blocks < 2; blocks++) {
		whole_run(CLUSTER LOAD("6", "rate: 100/s, starts: 100ms") "run: {duration: 4s}\n"
									  "faults: [{at: 1s, "
									  "crash: coordinator}]\n",
			  blocks ? "twopc" : "paxoscommit", "");
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(whole_run_reached("suspected"));
		EQUAL(result.blocked.longest > INT64_C(2500000000), blocks);
		EQUAL(whole_run_successes(2000, 4000) > 60, !blocks);
	}
	close_theatres();
}

static void a_suspicion_ends_with_the_partition(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; *protocol; protocol++) {
		whole_run(CLUSTER LOAD("1000", "rate: 100/s") "run: {duration: 4s}\n"
							      "faults: [{at: 1ms, partition: "
							      "[[n1], rest], for: 2s}]\n",
			  *protocol, "");
		CU_ASSERT(whole_run_reached("suspected"));
		CU_ASSERT(whole_run_successes(1000, 2000) > 35); /* The others need both sides. */
		CU_ASSERT(whole_run_successes(2300, 4000) > 140);
	}
	close_theatres();
}

/* ---- Backoff and capacity -------------------------------------------------------------------- */

static void backoff_ends_a_duel_of_slow_ballots(void)
{
	open_theatres();
	for (unsigned backs_off = 0; backs_off < 2; backs_off++) {
		whole_run(
			CLUSTER LOAD("1000", "rate: 10/s") "run: {duration: 1s, probe_keys: 0}\n"
							   "network: {default: {latency: 100ms}}\n",
			"paxoscommit", backs_off ? "" : "backoff: false");
		EQUAL(result.verdict, backs_off ? HOLDS : VIOLATED);
	}
	close_theatres();
}

/* About 110 transactions are open at each coordinator. The restart recovers more than one page. */
static void a_run_says_if_the_capacity_limited_it(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; !is_skeen(*protocol); protocol++)
		for (unsigned is_small = 0; is_small < 2; is_small++) {
			whole_run(CLUSTER LOAD(
					  "60000",
					  "rate: 1000/s, random_server: true") "run: {duration: "
									       "800ms, probe_keys: "
									       "0}\n"
									       "network: {default: "
									       "{latency: 40ms}}\n"
									       "faults: [{at: "
									       "700ms, power_cut: "
									       "n1, for: 1ms}]\n",
				  *protocol, is_small ? "capacity: 40" : "");
			EQUAL(result.verdict, HOLDS);
			EQUAL(reached_a_limit(), is_small);
		}
	close_theatres();
}

CU_TestInfo commit_mechanisms_tests[] = {
	{"a retry returns the first result", a_retry_returns_the_first_result},
	{"shards return the first result", shards_return_the_first_result},
	{"an evicted request is refused", an_evicted_request_is_refused},
	{"a reader does not reject a committed request",
	 a_reader_does_not_reject_a_committed_request},
	{"a late reader does not reject a committed request",
	 a_late_reader_does_not_reject_a_committed_request},
	{"an overloaded node sheds its load", an_overloaded_node_sheds_its_load},
	{"the records and the log are bounded", the_records_and_the_log_are_bounded},
	{"a calm commit costs nothing more", a_calm_commit_costs_nothing_more},
	{"retries do not congest hot keys", retries_do_not_congest_hot_keys},
	{"loss causes no suspicion, and few failures", loss_causes_no_suspicion_and_few_failures},
	{"only two-phase commit blocks the other keys",
	 only_two_phase_commit_blocks_the_other_keys},
	{"a suspicion ends with the partition", a_suspicion_ends_with_the_partition},
	{"backoff ends a duel of slow ballots", backoff_ends_a_duel_of_slow_ballots},
	{"a run says if the capacity limited it", a_run_says_if_the_capacity_limited_it},
	CU_TEST_INFO_NULL,
};
