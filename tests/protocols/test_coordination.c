/* Whole runs of the coordination service and its clients. */
#include <math.h>

#include "protocols/coordination/coordination.h"
#include "sim/results/metrics/protocol_metrics.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/plugin/page.h"
#include "tests/run/stage.h"

enum { MS = 1000000 };

/* With three log nodes, the clients begin at n7. */
static const char registry[] = "{group: c, protocol: registry, nodes: 3, asks: s, app: registry}";
static const char config[] = "{group: c, protocol: config, nodes: 2, asks: s, app: coordination}";
static const char lock[] = "{group: r, protocol: resource, nodes: 1, app: none}, {group: c, "
			   "protocol: lock, nodes: 3, asks: [s, r], app: coordination}";
static const char raft[] = "protocol: raft, nodes: 3";

static void parse_cluster(const char *log, const char *service, const char *clients,
			  const char *more)
{
	struct complaints complaints = {0};
	char text[2000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: test\nnetwork: {default: {latency: 1ms}}\n"
		 "cluster: [{group: log, %s, app: none},\n"
		 "  {group: s, protocol: coordination, on: log, app: coordination%s}, %s]\n%s%s",
		 log, service, clients, more,
		 strstr(more, "workload:")
			 ? ""
			 : "workload: {clients: 6, rate: 100/s, arrival: poisson, keys: 2, "
			   "random_server: true}\n");
	scenario_free(scenario);
	scenario = contended_parse("test", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "test", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
}

static void run_must_hold(uint64_t seed)
{
	run_seed(seed);
	CU_ASSERT_STRING_EQUAL(result.check.first.sentence, "");
	EQUAL(result.verdict, HOLDS);
}

static void run_cluster(const char *log, const char *service, const char *clients, const char *more)
{
	parse_cluster(log, service, clients, more);
	run_must_hold(1);
}

/* Lets the workload generate commands that the shipped app does not. */
static struct app *generate_with(size_t (*draw)(const struct drawn *drawn, void *bytes))
{
	static struct app app;

	app = app_coordination;
	app.draw = draw;
	scenario->groups[scenario->group_count - 1].app = &app;
	return &app;
}

static double metric(const char *name)
{
	struct protocol_metrics metrics;

	protocol_metrics_collect(theatre_world(here), &metrics);
	for (unsigned i = 0; i < metrics.columns.count; i++)
		if (!strcmp(metrics.columns.list[i].name, name))
			return metrics.values[i];
	return NAN;
}

static bool reached(group_id group, const char *point)
{
	const struct sometimes *points = scenario->groups[group].protocol->sometimes;

	for (unsigned i = 0; points[i].name; i++)
		if (strstr(points[i].name, point))
			return theatre_world(here)->sometimes[group] >> i & 1;
	return false;
}

static void locks_work_on_every_log(void)
{
	static const char *const logs[] = {raft, "protocol: multipaxos, nodes: 3",
					   "protocol: zab, nodes: 3", "protocol: single, nodes: 1"};

	open_theatres();
	for (size_t i = 0; i < sizeof(logs) / sizeof(logs[0]); i++) {
		run_cluster(logs[i], "", lock,
			    "run: {duration: 2s}\nfaults: [{at: 700ms, crash: n1, for: 200ms}]\n");
		EQUAL(result.check.verdict[JUDGE_MUTUAL_EXCLUSION], HOLDS);
		EQUAL(result.check.verdict[JUDGE_WATCH_ORDER], HOLDS);
		EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
		CU_ASSERT(result.linearizability.by_witness);
		EQUAL(metric("lost_updates"), 0);
	}
	close_theatres();
}

/* The last keep-alive was up to a third of the TTL before the crash. */
static void a_dead_instance_is_listed_for_its_ttl(void)
{
	open_theatres();
	run_cluster(raft, "",
		    "{group: c, protocol: registry, nodes: 3, asks: s, app: registry, "
		    "options: {check_failures: 0}}",
		    "run: {duration: 3s}\nfaults: [{at: 1s, crash: n7}]\n");
	CU_ASSERT(metric("dead_instance_listed") > 280 * MS);
	CU_ASSERT(metric("dead_instance_listed") < 600 * MS);
	EQUAL(metric("false_expiries"), 0);
	EQUAL(result.check.verdict[JUDGE_SESSION_CLEANUP], HOLDS);
	close_theatres();
}

static void leases_survive_an_outage_of_the_log(void)
{
	open_theatres();
	run_cluster("protocol: raft, nodes: 3, options: {snapshot: 20}", "",
		    "{group: c, protocol: registry, nodes: 3, asks: s, app: registry, "
		    "options: {retry: 5ms..10ms}}",
		    "run: {duration: 4s}\nfaults: [{at: 1s, crash: [n1, n2, n3], for: 1500ms}]\n");
	CU_ASSERT(reached(1, "restored leases"));
	CU_ASSERT(reached(1, "a new leader restarted"));
	EQUAL(metric("false_expiries"), 0);
	close_theatres();
}

/* The old leader keeps running, and is often elected again. */
static void leases_survive_a_partition_of_the_log(void)
{
	static const char *const logs[] = {raft, "protocol: multipaxos, nodes: 3",
					   "protocol: zab, nodes: 3"};

	open_theatres();
	for (size_t i = 0; i < sizeof(logs) / sizeof(logs[0]); i++) {
		parse_cluster(logs[i], "",
			      "{group: c, protocol: registry, nodes: 3, asks: s, app: registry, "
			      "options: {ttl: 1s, retry: 5ms..10ms}}",
			      "run: {duration: 5s}\nfaults: [{at: 1s, for: 2s, "
			      "partition: [[n1, n4], [n2, n5], [n3, n6], [n7, n8, n9]]}]\n");
		for (uint64_t seed = 1; seed <= 3; seed++) {
			run_must_hold(seed);
			EQUAL(metric("false_expiries"), 0);
		}
	}
	close_theatres();
}

static void leases_expire_if_the_leader_has_no_server(void)
{
	open_theatres();
	run_cluster("protocol: raft, nodes: 5", ", nodes: 1", registry,
		    "run: {duration: 3s}\n"
		    "faults: [{at: 0s, pause: n1, for: 500ms}, {at: 1500ms, crash: n7}]\n");
	CU_ASSERT(world_leader(theatre_world(here), 0) != 0);
	CU_ASSERT(reached(1, "a lease expired"));
	close_theatres();
}

/* A reconnect takes at least 100 ms, so only notifications can be this fast. */
static void changes_are_pushed_to_watchers(void)
{
	open_theatres();
	run_cluster("protocol: single, nodes: 1", "", config,
		    "run: {duration: 1s, warmup: 200ms}\n");
	CU_ASSERT(metric("longest_update_delay") < 10 * MS);
	EQUAL(metric("compacted_watches"), 0);
	close_theatres();
}

static void a_compacted_watcher_lists_several_pages(void)
{
	open_theatres();
	run_cluster("protocol: single, nodes: 1", "", config,
		    "workload: {clients: 16, think: 0s, keys: 1500, mix: {write: 90%, read: 10%}}\n"
		    "run: {duration: 3s}\nfaults: [{at: 2500ms, isolate: n3, for: 400ms}]\n");
	CU_ASSERT(result.final_reads.keys > 1100);
	CU_ASSERT(metric("compacted_watches") > 0);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	close_theatres();
}

/* The log accepts one proposal at a time, and drops the others. */
static void a_burst_drains_at_the_rate_of_the_log(void)
{
	open_theatres();
	run_cluster("protocol: multipaxos, nodes: 1, options: {window: 1, pipeline: 1}", "", config,
		    "workload: {clients: 27, keys: 1}\ndisk: {sync: 3ms}\nrun: {duration: 2s}\n");
	CU_ASSERT(result.operations.ok > 200);
	CU_ASSERT(result.linearizability.by_witness);
	close_theatres();
}

/* Writing the value 0 deletes a key. */
static size_t draw_deletions(const struct drawn *drawn, void *bytes)
{
	struct drawn copy = *drawn;

	if (drawn->fresh % 2)
		copy.fresh = 0;
	return app_coordination.draw(&copy, bytes);
}

static void a_new_listing_removes_deleted_keys(void)
{
	open_theatres();
	parse_cluster(
		"protocol: single, nodes: 1", ", options: {history: 2}", config,
		"workload: {clients: 8, rate: 400/s, arrival: poisson, keys: 30, timeout: 100ms, "
		"random_server: true, mix: {write: 50%, read: 50%}}\n"
		"run: {duration: 2s}\nfaults: [{at: 500ms, isolate: n3, for: 700ms}]\n");
	generate_with(draw_deletions);
	run_must_hold(1);
	CU_ASSERT(metric("compacted_watches") > 0);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	close_theatres();
}

/* Bit 26 of a key falls on a bit that is set in the locks' prefix. */
static size_t draw_large_keys(const struct drawn *drawn, void *bytes)
{
	struct drawn copy = *drawn;

	copy.key <<= 26;
	return app_coordination.draw(&copy, bytes);
}

static unsigned original_keys(const void *bytes, size_t size, uint64_t *key)
{
	unsigned count = app_coordination.keys(bytes, size, key);

	*key >>= 26;
	return count;
}

static void tell_original_key(const void *bytes, size_t size, const void *answer,
			      size_t answer_size, struct told *told)
{
	app_coordination.tell(bytes, size, answer, answer_size, told);
	told->key >>= 26;
}

static void large_keys_have_their_own_locks(void)
{
	open_theatres();
	parse_cluster(raft, "", lock, "run: {duration: 2s}\n");
	run_must_hold(1);
	double wait = metric("lock_wait");
	struct app *app = generate_with(draw_large_keys);

	app->keys = original_keys;
	app->tell = tell_original_key;
	run_must_hold(1);
	CU_ASSERT(metric("lock_wait") == wait);
	close_theatres();
}

/* Lost notifications delay reads, which clients then retry on other watchers. */
static void delayed_reads_keep_their_place_in_the_witness(void)
{
	open_theatres();
	parse_cluster(raft, "", config,
		      "workload: {clients: 20, keys: 1, random_server: true}\nrun: {duration: 2s}\n"
		      "faults: [{at: 500ms, isolate: n7, for: 200ms}, "
		      "{at: 1s, crash: leader, for: 200ms}]\nbuggify: 100%\n");
	for (uint64_t seed = 1; seed <= 5; seed++) {
		run_must_hold(seed);
		CU_ASSERT(reached(2, "a read waited"));
		CU_ASSERT(result.linearizability.by_witness);
	}
	close_theatres();
}

static void clients_must_ask_the_right_groups(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run coordination/chaos --set cluster.holders.asks=service"), 2);
	CONTAINS(shell_err(), "lock cannot use these groups");
	EQUAL(shell("$ORDEAL run coordination/chaos --set cluster.holders.app=register"), 2);
	CONTAINS(shell_err(), "lock does not support \"register\"");
	EQUAL(shell("$ORDEAL run coordination/chaos --set cluster.storage.app=kv"), 2);
	CONTAINS(shell_err(), "resource does not support \"kv\"");
	EQUAL(shell("$ORDEAL run coordination/chaos --set cluster.service.app=none"), 2);
	CONTAINS(shell_err(), "the coordination group has app: none");
	EQUAL(shell("$ORDEAL run coordination/chaos --set workload.parts=2"), 2);
	CONTAINS(shell_err(), "lock does not support transactions");
	shell_end();
}

static void manual_commands_work(void)
{
	follow_page("scenarios/coordination/README.md", 1, 2, 3);
	shell_end();
}

CU_TestInfo coordination_tests[] = {
	{"locks work on every log", locks_work_on_every_log},
	{"a dead instance is listed for about its TTL", a_dead_instance_is_listed_for_its_ttl},
	{"leases survive a snapshot and an outage of the log", leases_survive_an_outage_of_the_log},
	{"leases survive a partition of the log", leases_survive_a_partition_of_the_log},
	{"leases expire if the leader's machine has no server",
	 leases_expire_if_the_leader_has_no_server},
	{"changes are pushed to watchers", changes_are_pushed_to_watchers},
	{"a compacted watcher lists several pages", a_compacted_watcher_lists_several_pages},
	{"a burst drains at the rate of the log", a_burst_drains_at_the_rate_of_the_log},
	{"a new listing removes deleted keys from the cache", a_new_listing_removes_deleted_keys},
	{"large keys have their own locks", large_keys_have_their_own_locks},
	{"delayed reads keep their place in the witness",
	 delayed_reads_keep_their_place_in_the_witness},
	{"unsupported groups, apps and workloads are refused", clients_must_ask_the_right_groups},
	{"the commands of the manual print what it shows", manual_commands_work},
	CU_TEST_INFO_NULL,
};
