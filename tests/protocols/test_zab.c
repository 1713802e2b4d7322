/* ZAB in whole runs. Without `staggered`, the highest number wins among equal histories. */
#include "protocols/zab/zab.h"
#include "sim/world/world.h"
#include "tests/protocols/whole_run.h"

static void run_zab(const char *cluster, const char *faults)
{
	whole_run("cluster: {protocol: zab, %s}\n"
		  "network: {default: {latency: \"uniform(1ms, 3ms)\"}}\n"
		  "workload: {clients: 6, rate: 100/s, arrival: poisson, keys: 4, timeout: 500ms}\n"
		  "run: {duration: 3500ms, heal: 3s}\nfaults: [%s]\n",
		  cluster, faults);
	EQUAL(result.verdict, HOLDS);
}

static void every_app_runs_with_both_kinds_of_reads(void)
{
	static const char *const names[] = {"register", "kv", "bank", "decree"};
	char cluster[80];

	open_theatres();
	for (size_t i = 0; i < 2 * sizeof(names) / sizeof(names[0]); i++) {
		CU_ASSERT(snprintf(cluster, sizeof(cluster),
				   "nodes: 3, app: %s, options: {sync: %s}", names[i / 2],
				   i % 2 ? "true" : "false") > 0);
		run_zab(cluster, "{at: 1s, crash: leader, for: 500ms}");
		EQUAL(result.consistency,
		      i % 2 ? CONSISTENCY_LINEARIZABLE : CONSISTENCY_SEQUENTIAL);
		EQUAL(scenario->expect[1].kind, EXPECT_CONSISTENT);
		EQUAL(result.check.verdict[JUDGE_PRIMARY_ORDER], HOLDS);
		EQUAL(result.check.verdict[JUDGE_COMMIT_RULE], NOT_EXERCISED);
		CU_ASSERT(whole_run_successes(1500, 3000) > 100);
	}
	close_theatres();
}

static void a_lagging_follower_gets_diff_if_the_log_reaches_back_and_snap_otherwise(void)
{
	const char *crash = "{at: 1s, crash: follower, for: 1s}";

	open_theatres();
	run_zab("nodes: 3, app: kv, options: {snapshot: 20, committed_log: 1000}", crash);
	CU_ASSERT(whole_run_reached("by DIFF") && !whole_run_reached("by SNAP"));
	run_zab("nodes: 3, app: kv, options: {snapshot: 20, committed_log: 5, snapshot_chunk: 32}",
		crash);
	CU_ASSERT(whole_run_reached("by SNAP") && whole_run_reached("restored a snapshot"));
	EQUAL(result.leader_changes, 1);
	close_theatres();
}

static void a_deposed_leader_is_truncated(void)
{
	open_theatres();
	run_zab("nodes: 3, app: kv, leader: n3", "{at: 1s, partition: [[n3], [n1, n2]], for: 1s}");
	CU_ASSERT(whole_run_reached("no quorum responded") && whole_run_reached("by TRUNC"));
	EQUAL(whole_run_inspect(3, "current_epoch"), 2);
	close_theatres();
}

static void the_best_history_wins_against_a_higher_number(void)
{
	open_theatres();
	run_zab("nodes: 3, app: kv, leader: n3",
		"{at: 500ms, crash: n2, for: 1s}, {at: 1400ms, crash: n3, for: 1500ms}");
	EQUAL(world_leader(theatre_world(here), 0), 0);
	EQUAL(result.leader_changes, 2);
	close_theatres();
}

static void a_node_that_reaches_no_quorum_does_not_block_the_election(void)
{
	open_theatres();
	run_zab("nodes: 5, app: kv, options: {staggered: false}",
		"{at: 0s, partition: [[n5], [n1, n2, n3]]}");
	EQUAL(world_leader(theatre_world(here), 0), 3);
	CU_ASSERT(whole_run_successes(500, 3000) > 150);
	close_theatres();
}

static void a_node_with_a_failing_disk_does_not_block_the_election(void)
{
	open_theatres();
	run_zab("nodes: 3, app: kv, options: {staggered: false}", "{at: 0s, write_error: n3}");
	CU_ASSERT(whole_run_reached("disk write failed"));
	CU_ASSERT(whole_run_successes(1500, 3000) > 100);
	close_theatres();
}

static void a_leader_that_cannot_commit_steps_down(void)
{
	open_theatres();
	run_zab("nodes: 4, app: kv, leader: n4", "{at: 500ms, partition: [[n4], [n2]]}, "
						 "{at: 500ms, slow_disk: n4, times: 10000x}");
	CU_ASSERT(whole_run_reached("could not commit"));
	CU_ASSERT(whole_run_successes(2200, 3000) > 40);
	close_theatres();
}

static void a_layered_protocol_is_restored_from_a_snapshot(void)
{
	open_theatres();
	whole_run("cluster:\n"
		  "  - {group: log, protocol: zab, nodes: 3, app: none, options: {snapshot: 10, "
		  "committed_log: 0}}\n"
		  "  - {group: count, protocol: counter, on: log, app: kv}\n"
		  "workload: {clients: 3, rate: 50/s, arrival: poisson}\n"
		  "run: {duration: 3s}\nfaults: [{at: 1s, crash: leader, for: 1s}]\n");
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(whole_run_reached("from a snapshot"));
	close_theatres();
}

static void the_default_expectation_and_an_explicit_one_survive_emitting(void)
{
	open_theatres();
	for (size_t i = 0; i < 2; i++) {
		whole_run("cluster: {protocol: zab, nodes: 1, app: kv}\nrun: {duration: 1s}\n%s",
			  i ? "expect: [safe, linearizable, live]\n" : "");
		char *text = scenario_emit(scenario);

		EQUAL(strstr(text, "linearizable") != NULL, i);
		CU_ASSERT_PTR_NULL(strstr(text, "consistent"));
		free(text);
	}
	close_theatres();
}

static void a_router_is_linearizable_only_over_synchronized_reads(void)
{
	open_theatres();
	for (int sync = 0; sync <= 1; sync++) {
		whole_run("cluster:\n"
			  "  - {group: a, protocol: zab, nodes: 3, app: kv, options: {sync: %s}}\n"
			  "  - {group: r, protocol: router, nodes: 2, asks: [a], app: kv}\n"
			  "workload: {clients: 3, rate: 50/s, arrival: poisson}\n"
			  "run: {duration: 2s}\n",
			  sync ? "true" : "false");
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.consistency, sync ? CONSISTENCY_LINEARIZABLE : CONSISTENCY_EVENTUAL);
	}
	close_theatres();
}

static void a_demanded_check_says_that_the_protocol_promises_less(void)
{
	open_theatres();
	whole_run("cluster: {protocol: zab, nodes: 3, app: register}\n"
		  "workload: {clients: 30, rate: 500/s, arrival: poisson, keys: 1, random_server: "
		  "true}\n"
		  "network: {default: {latency: \"uniform(1ms, 20ms)\"}}\n"
		  "run: {duration: 2s}\nexpect: [linearizable]\n");
	EQUAL(result.check.verdict[JUDGE_SEQUENTIAL], HOLDS);
	CONTAINS(result.check.first.sentence, "demands more than the protocol promises");
	close_theatres();
}

static void postpone_for_ever(struct env *env, void *state)
{
	(void)env;
	((struct zab *)state)->snapshot_held_until = INT64_MAX;
}

static void forget_to_postpone(struct env *env, void *state)
{
	struct zab *zab = state;

	zab->snapshot_held_until = 0;
	if (zab->role == ZAB_LEADER && zab_peer(zab, 0)->phase == ZAB_SYNCHRONIZING)
		zab_assert_history_kept(env, zab, zab_peer(zab, 0));
}

static void forget_forwarded(struct env *env, void *state)
{
	struct zab *zab = state;

	zab_release_clients(env, zab);
	zab_assert_forwarded_accepted(env, zab, ZAB_SYNC,
				      &(struct zab_sync){.epoch = zab->epochs.accepted});
}

static void a_leader_that_drops_a_sync_is_a_violation(void)
{
	open_theatres();
	whole_run_tamper(ZAB_SYNC, forget_forwarded);
	whole_run("cluster: {protocol: zab, nodes: 3, app: kv, options: {sync: true}}\n"
		  "workload: {clients: 3, rate: 100/s, arrival: poisson}\nrun: {duration: 1s}\n");
	WHOLE_RUN_VIOLATED("syncs.last");
	close_theatres();
}

static void snapshots_must_be_postponed_only_while_a_follower_catches_up(void)
{
	const char *text = "cluster: {protocol: zab, nodes: 3, app: kv,\n"
			   "  options: {snapshot: 20, committed_log: 5, snapshot_chunk: 32}}\n"
			   "workload: {clients: 3, rate: 100/s, arrival: poisson}\n"
			   "run: {duration: 3s}\nfaults: [{at: 500ms, crash: n1, for: 1s}]\n";

	open_theatres();
	whole_run("%s", text);
	EQUAL(result.verdict, HOLDS);
	whole_run_tamper(ZAB_ACK, postpone_for_ever);
	whole_run("%s", text);
	WHOLE_RUN_VIOLATED("hold_max");
	whole_run_tamper(ZAB_ACK_SYNC, forget_to_postpone);
	whole_run("%s", text);
	WHOLE_RUN_VIOLATED("snapshot_held_until");
	close_theatres();
}

static void a_follower_that_catches_up_by_snapshot_loses_no_request(void)
{
	open_theatres();
	/* Clients do not retry. The fault at 0 s also affects their requests for sessions. */
	for (unsigned start = 0; start <= 1; start++) {
		whole_run("cluster: {protocol: zab, nodes: 3, app: kv,\n"
			  "  options: {snapshot: 5, committed_log: 0}}\n"
			  "workload: {clients: 12, rate: 200/s, arrival: poisson, timeout: 2s,\n"
			  "  patience: 0s, random_server: true}\nrun: {duration: 4s}\n"
			  "faults: [{at: %us, drop: n3 -> n1, type: PROPOSAL, for: 700ms}]\n",
			  start);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(whole_run_reached("by SNAP") && whole_run_reached("forwarded a write"));
		EQUAL(result.operations.ok, result.operations.invoked);
	}
	close_theatres();
}

CU_TestInfo zab_tests[] = {
	{"every app runs with both kinds of reads", every_app_runs_with_both_kinds_of_reads},
	{"a lagging follower gets DIFF if the log reaches back, and SNAP otherwise",
	 a_lagging_follower_gets_diff_if_the_log_reaches_back_and_snap_otherwise},
	{"a deposed leader is truncated", a_deposed_leader_is_truncated},
	{"the best history wins against a higher number",
	 the_best_history_wins_against_a_higher_number},
	{"a node that reaches no quorum does not block the election",
	 a_node_that_reaches_no_quorum_does_not_block_the_election},
	{"a node with a failing disk does not block the election",
	 a_node_with_a_failing_disk_does_not_block_the_election},
	{"a leader that cannot commit steps down", a_leader_that_cannot_commit_steps_down},
	{"a layered protocol is restored from a snapshot",
	 a_layered_protocol_is_restored_from_a_snapshot},
	{"the default expectation and an explicit one survive emitting",
	 the_default_expectation_and_an_explicit_one_survive_emitting},
	{"a router is linearizable only over synchronized reads",
	 a_router_is_linearizable_only_over_synchronized_reads},
	{"a demanded check says that the protocol promises less",
	 a_demanded_check_says_that_the_protocol_promises_less},
	{"snapshots must be postponed only while a follower catches up",
	 snapshots_must_be_postponed_only_while_a_follower_catches_up},
	{"a leader that drops a sync is a violation", a_leader_that_drops_a_sync_is_a_violation},
	{"a follower that catches up by snapshot loses no request",
	 a_follower_that_catches_up_by_snapshot_loses_no_request},
	CU_TEST_INFO_NULL,
};
