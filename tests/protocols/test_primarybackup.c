/* Primary-backup replication in whole runs. n1 is the view service, and n2 the first primary. */
#include "protocols/primarybackup/primarybackup.h"
#include "sim/results/metrics/protocol_metrics.h"
#include "tests/contended.h"
#include "tests/protocols/whole_run.h"

static void run_store(const char *store, const char *faults)
{
	whole_run("cluster:\n  - {group: views, protocol: raft, nodes: 1, app: views}\n"
		  "  - {group: store, protocol: primarybackup, asks: [views], %s}\n"
		  "network: {default: {latency: \"uniform(1ms, 3ms)\"}}\n"
		  "workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 4, timeout: 500ms}\n"
		  "run: {duration: 3500ms, heal: 3s}\nfaults: [%s]\n",
		  store, faults);
	EQUAL(result.verdict, HOLDS);
}

static double lost_writes(void)
{
	struct protocol_metrics metrics = {0};

	protocol_metrics_collect(theatre_world(here), &metrics);
	return protocol_metrics_get(&metrics, &(struct metric_column){.name = "lost_writes"});
}

static const char *const isolate_primary = "{at: 1s, partition: [[leader], [rest]], for: 1s}";

static void synchronous_replication_fails_over_without_losing_a_write(void)
{
	open_theatres();
	run_store("nodes: 3, app: kv", isolate_primary);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	CU_ASSERT(result.linearizability.by_witness);
	CU_ASSERT(whole_run_reached("replaced the primary") && whole_run_reached("truncated"));
	CU_ASSERT(whole_run_reached("rejoined") && !whole_run_reached("rolled"));
	EQUAL(whole_run_inspect(2, "in_sync"), 0xe);
	EQUAL(lost_writes(), 0);
	close_theatres();
}

static void an_isolated_primary_loses_acknowledged_writes_only_if_it_is_asynchronous(void)
{
	open_theatres();
	run_store("nodes: 3, app: kv, options: {replication: semi-sync}", isolate_primary);
	EQUAL(lost_writes(), 0);
	run_store("nodes: 3, app: kv, options: {replication: async}", isolate_primary);
	EQUAL(result.consistency, CONSISTENCY_EVENTUAL);
	CU_ASSERT(lost_writes() > 20);
	CU_ASSERT(whole_run_reached("rolled"));
	close_theatres();
}

static void the_lost_writes_are_those_that_the_isolated_primary_acknowledged(void)
{
	open_theatres();
	whole_run("cluster:\n  - {group: views, protocol: raft, nodes: 1, app: views}\n"
		  "  - {group: store, protocol: primarybackup, asks: [views], nodes: 3, app: "
		  "register,\n"
		  "     options: {replication: async, snapshot: 5}}\n"
		  "workload: {clients: 1, rate: 10/s, arrival: constant, mix: {write: 100%%}}\n"
		  "run: {duration: 3s}\n"
		  "faults: [{at: 1050ms, partition: [[n2], [n1, n3, n4]], for: 1s}]\n");
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(whole_run_successes(1050, 2050) >= 10);
	EQUAL(lost_writes(), whole_run_successes(1050, 2050));
	close_theatres();
}

static void semi_synchronous_failover_prefers_the_backup_that_acknowledged(void)
{
	open_theatres();
	run_store("nodes: 3, app: kv, options: {replication: semi-sync}",
		  "{at: 900ms, cut: n2 -> n3, for: 500ms}, {at: 1s, crash: n2, for: 1s}");
	EQUAL(whole_run_inspect(3, "leader"), 3);
	EQUAL(lost_writes(), 0);
	close_theatres();
}

static void transactions_are_rolled_back_to_a_snapshot(void)
{
	open_theatres();
	run_store("nodes: 3, app: bank, options: {replication: async, snapshot: 10}",
		  isolate_primary);
	EQUAL(result.check.verdict[JUDGE_CONSERVATION], HOLDS);
	CU_ASSERT(whole_run_reached("rolled"));
	close_theatres();
}

static void a_failed_backup_is_removed_and_rejoins_from_a_snapshot(void)
{
	open_theatres();
	run_store("nodes: 3, app: kv, options: {snapshot: 20, snapshot_chunk: 32}",
		  "{at: 1s, crash: n4, for: 1s}");
	CU_ASSERT(whole_run_successes(1300, 2000) > 40);
	CU_ASSERT(whole_run_reached("installed") && whole_run_reached("rejoined"));
	EQUAL(whole_run_inspect(2, "term"), 1);
	close_theatres();
}

static void writes_stop_below_the_minimum_of_in_sync_replicas(void)
{
	const char *crash = "{at: 1s, power_cut: [n3, n4], for: 1s}";

	open_theatres();
	run_store("nodes: 3, app: kv", crash);
	EQUAL(whole_run_successes(1000, 2000), 0);
	run_store("nodes: 3, app: kv, options: {min_in_sync: 1}", crash);
	CU_ASSERT(whole_run_successes(1300, 2000) > 40);
	close_theatres();
}

static void a_pair_fails_over_but_not_to_a_backup_that_is_out_of_sync(void)
{
	open_theatres();
	run_store("nodes: 2, app: kv", "{at: 1s, crash: n2, for: 1500ms}");
	CU_ASSERT(whole_run_successes(1700, 2500) > 40);
	run_store("nodes: 2, app: kv",
		  "{at: 500ms, crash: n3, for: 1s}, {at: 1400ms, crash: n2, for: 1s}");
	EQUAL(whole_run_successes(1450, 2400), 0);
	close_theatres();
}

static void the_view_service_is_needed_only_for_changes(void)
{
	open_theatres();
	run_store("nodes: 3, app: kv",
		  "{at: 800ms, crash: n1, for: 2s}, {at: 2s, crash: n2, for: 900ms}");
	CU_ASSERT(whole_run_successes(1000, 2000) > 70);
	EQUAL(whole_run_successes(2050, 2800), 0);
	close_theatres();
}

/* The first attempt succeeds and is read, but its response is lost and its effect is undone. */
static void a_comparison_may_fail_after_its_first_attempt_was_visible(void)
{
	open_theatres();
	whole_run(
		"cluster:\n  - {group: views, protocol: raft, nodes: 1, app: views}\n"
		"  - {group: store, protocol: primarybackup, asks: [views], nodes: 3,\n"
		"     app: register, options: {replication: async}}\n"
		"workload: {clients: 6, rate: 300/s, arrival: poisson, keys: 1, timeout: 3s,\n"
		"  mix: {read: 50%%, cas: 50%%}}\nrun: {duration: 2s}\n"
		"faults:\n  - {at: 1s, partition: [[n2], [n1, n3, n4]]}\n"
		"  - {at: 1s, cut: n2 -> c1 + c2 + c3}\n  - {at: 1100ms, crash: n2, for: 800ms}\n");
	EQUAL(result.check.verdict[JUDGE_WRITTEN_VALUES], HOLDS);
	close_theatres();
}

static void the_view_service_must_run_the_app_for_views(void)
{
	static const char text[] =
		"scenario: 1\nname: test\nrun: {duration: 1s}\ncluster:\n"
		"  - {group: views, protocol: raft, nodes: 1, app: kv}\n"
		"  - {group: store, protocol: primarybackup, nodes: 3, asks: [views], app: kv}\n";
	struct complaints complaints = {0};

	CU_ASSERT_PTR_NULL(contended_parse("test", text, strlen(text), &complaints));
	CONTAINS(complaints.list[0].text, "one group with app: views");
}

static void count_any_reply_as_progress(struct env *env, void *state)
{
	for (unsigned i = 0; i < PB_REPLICAS_MAX; i++)
		((struct pb *)state)->peers[i].progressed = env_now(env);
}

static void postpone_for_ever(struct env *env, void *state)
{
	(void)env;
	((struct pb *)state)->snapshot_held_until = INT64_MAX;
}

static void ignore_other_logs(struct env *env, void *state)
{
	(void)env;
	for (unsigned i = 0; i < PB_REPLICAS_MAX; i++)
		((struct pb *)state)->peers[i].status.last_id = 0;
}

/* The store holds under these faults, unless it is tampered with. */
static void run_tampered(const char *faults, unsigned type, void (*tamper)(struct env *, void *))
{
	for (int tampered = 0; tampered <= 1; tampered++) {
		whole_run_tamper(type, tampered ? tamper : NULL);
		whole_run("cluster:\n  - {group: views, protocol: raft, nodes: 1, app: views}\n"
			  "  - {group: store, protocol: primarybackup, asks: [views], nodes: 3,\n"
			  "     app: kv, options: {replication: semi-sync, snapshot: 20}}\n"
			  "workload: {clients: 3, rate: 100/s, arrival: poisson}\n"
			  "run: {duration: 3s}\nfaults: [%s]\n",
			  faults);
		EQUAL(result.verdict, tampered ? VIOLATED : HOLDS);
	}
}

static void a_stalled_backup_must_be_removed_and_the_log_compacted(void)
{
	open_theatres();
	run_tampered("{at: 1s, slow_disk: n4, times: 10000x, for: 1s}", PB_ACK,
		     count_any_reply_as_progress);
	WHOLE_RUN_VIOLATED("stalled");
	run_tampered("", PB_ACK, postpone_for_ever);
	WHOLE_RUN_VIOLATED("hold_max");
	close_theatres();
}

/* Both backups are in sync when the primary stops, but n3 lacks the latest writes. */
static void the_backup_with_the_newest_log_must_go_first(void)
{
	open_theatres();
	run_tampered("{at: 1s, cut: n2 -> n3, for: 1s}, {at: 1120ms, crash: n2, for: 1s},"
		     "{at: 1250ms, slow_disk: n1, times: 200x, for: 500ms}",
		     PB_STATUS, ignore_other_logs);
	WHOLE_RUN_VIOLATED("did not defer to n4");
	close_theatres();
}

CU_TestInfo primarybackup_tests[] = {
	{"synchronous replication fails over without losing a write",
	 synchronous_replication_fails_over_without_losing_a_write},
	{"an isolated primary loses acknowledged writes only if it is asynchronous",
	 an_isolated_primary_loses_acknowledged_writes_only_if_it_is_asynchronous},
	{"the lost writes are those that the isolated primary acknowledged",
	 the_lost_writes_are_those_that_the_isolated_primary_acknowledged},
	{"semi-synchronous failover prefers the backup that acknowledged",
	 semi_synchronous_failover_prefers_the_backup_that_acknowledged},
	{"transactions are rolled back to a snapshot", transactions_are_rolled_back_to_a_snapshot},
	{"a failed backup is removed, and rejoins from a snapshot",
	 a_failed_backup_is_removed_and_rejoins_from_a_snapshot},
	{"writes stop below the minimum of in-sync replicas",
	 writes_stop_below_the_minimum_of_in_sync_replicas},
	{"a pair fails over, but not to a backup that is out of sync",
	 a_pair_fails_over_but_not_to_a_backup_that_is_out_of_sync},
	{"the view service is needed only for changes",
	 the_view_service_is_needed_only_for_changes},
	{"the view service must run the app for views",
	 the_view_service_must_run_the_app_for_views},
	{"a comparison may fail after its first attempt was visible",
	 a_comparison_may_fail_after_its_first_attempt_was_visible},
	{"a stalled backup must be removed and the log compacted",
	 a_stalled_backup_must_be_removed_and_the_log_compacted},
	{"the backup with the newest log must go first",
	 the_backup_with_the_newest_log_must_go_first},
	CU_TEST_INFO_NULL,
};
