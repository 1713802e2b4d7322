/* Correct protocols hold in scenarios that stress a limit or an unusual cluster. */
#include <unistd.h>

#include "protocols/common/backlog.h"
#include "protocols/shards/shards.h"
#include "sim/scenario/setting.h"
#include "sim/world/world.h"
#include "tests/run/stage.h"

/* Reads a file of tests/data/verdicts with settings, which end with NULL. */
static void load(const char *name, const char *const *settings)
{
	struct setting_list list = {0};
	struct complaints complaints = {0};
	char path[200], error[SETTING_ERROR_MAX];

	snprintf(path, sizeof(path), "tests/data/verdicts/%s.yaml", name);
	for (; settings && *settings; settings++)
		CU_ASSERT(setting_list_add(&list, *settings, error));
	scenario_free(scenario);
	scenario = scenario_read_with(path, &list, &complaints);
	setting_list_free(&list);
	if (!scenario)
		complaints_print(stdout, path, "", &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
}

static void expect_holds(const char *name, uint64_t seeds, const char *const *settings)
{
	load(name, settings);
	for (uint64_t seed = 1; seed <= seeds; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
	}
}

#define SETTINGS(...) ((const char *const[]){__VA_ARGS__, NULL})

static void a_restarted_follower_delivers_a_long_log(void)
{
	open_theatres();
	expect_holds("zab-long-restart", 1, NULL);
	CU_ASSERT(world_inspect(theatre_world(here), 0, "commit", 0) > EFFECTS_MAX);
	close_theatres();
}

static void a_follower_responds_to_a_slow_forwarded_write(void)
{
	open_theatres();
	expect_holds("zab-slow-forward", 3, NULL);
	close_theatres();
}

static void probes_that_overload_the_cluster_are_repeated(void)
{
	open_theatres();
	load("contended-probes", NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.operations.unknown > 0);
	close_theatres();
}

static void idle_clients_probe_in_batches(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 3, app: kv",
	      "process: {service: 5ms}\nrun: {duration: 3s, warmup: 1s}\n"
	      "workload: {clients: 300, arrival: constant, rate: 2/s, timeout: 2s,\n"
	      "  connect: true}\n");
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	CU_ASSERT(result.operations.ok > PROBES_MAX && !result.operations.unknown);
	scenario->workload.connect = false; /* As in fuzzing. */
	run_seed(1);
	CU_ASSERT(result.operations.unknown > 0);
	close_theatres();
}

static void a_long_fsync_is_reported_as_slow(void)
{
	open_theatres();
	load("long-sync", NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, VIOLATED);
	CONTAINS(result.check.first.sentence, "slow, not stuck");
	CONTAINS(result.check.first.sentence, "a long fsync of n1");
	load("long-sync", SETTINGS("run.waive=[fault-never-took-effect, request-slow]"));
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], NOT_EXERCISED);
	close_theatres();
}

/* Fuzzing acts like this waiver. In the second case, a cut keeps the clients from the primary. */
static void a_slow_leader_need_not_be_replaced(void)
{
	static const char *const names[] = {"slow-leader", "slow-primary"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		load(names[i], NULL);
		run_seed(scenario->first_seed);
		EQUAL(result.check.verdict[JUDGE_PROGRESS], VIOLATED);
		CONTAINS(result.check.first.sentence, "slow, not stuck");
		load(names[i], SETTINGS("run.waive=[fault-never-took-effect, request-slow]"));
		run_seed(scenario->first_seed);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

/* Raft makes that claim with CheckQuorum. The planted bug breaks it. */
static void a_claim_to_replace_a_slow_leader_is_checked(void)
{
	char settings[300], cluster[100];

	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		const bool claims = i & 1, has_bug = i & 2;

		snprintf(cluster, sizeof(cluster),
			 "protocol: raft, nodes: 3, app: register, options: {check_quorum: %s}",
			 claims ? "true" : "false");
		snprintf(settings, sizeof(settings),
			 "workload: {rate: 5/s, arrival: poisson}\ndisk: {sync: 4ms}\n"
			 "run: {duration: 15s, waive: [request-slow]}\nbugs: [%s]\n"
			 "faults: [{at: 1s, slow_disk: leader, times: 10000x}]\n",
			 has_bug ? "raft.waits-for-own-disk" : "");
		parse(cluster, settings);
		run_seed(1);
		EQUAL(result.verdict, claims && has_bug ? VIOLATED : HOLDS);
	}
	/* This leader is fast enough to stay, but the clients cannot reach it. */
	parse("protocol: raft, nodes: 3, app: register, leader: n1, "
	      "options: {check_quorum: true, pre_vote: true}",
	      "workload: {rate: 5/s, arrival: poisson}\n"
	      "run: {duration: 15s, waive: [request-slow]}\n"
	      "faults: [{at: 1s, slow_disk: n1}, {at: 1s, chain: [n1, n2, [n3, clients]]}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.healed, 0); /* It ended as too slow. */
	close_theatres();
}

/* The window sets the length of the backlog, which ends before, around or after the deadline. */
static void a_backlog_may_end_at_any_time(void)
{
	unsigned slow = 0, prompt = 0;
	char cluster[160];

	open_theatres();
	for (unsigned window = 400; window <= 500; window += 4) {
		snprintf(cluster, sizeof(cluster),
			 "protocol: multipaxos, nodes: 2, app: register, "
			 "options: {window: %u, batch: 1, pipeline: 1}",
			 window);
		parse(cluster,
		      "network: {default: {latency: 10ms}}\nworkload: {clients: 1, operations: 1}\n"
		      "run: {duration: 2s, waive: [request-slow]}\n"
		      "faults: [{at: 2s, dismiss: leader}]\n");
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		prompt += result.check.verdict[JUDGE_LIVENESS] == HOLDS;
		slow += result.check.verdict[JUDGE_LIVENESS] == NOT_EXERCISED;
	}
	CU_ASSERT(prompt > 0 && slow > 0);
	close_theatres();
}

static void ignore_request(struct env *env, void *state, const struct request *request)
{
	if (request->kind == REQUEST_VOTERS)
		original->request(env, state, request);
}

static void a_backlog_is_slow_but_an_idle_cluster_is_stuck(void)
{
	open_theatres();
	parse("protocol: multipaxos, nodes: 2, app: register, "
	      "options: {window: 2048, batch: 1, pipeline: 1}",
	      "network: {default: {latency: 10ms}}\nworkload: {clients: 1, operations: 1}\n"
	      "run: {duration: 2s, waive: [request-slow]}\nfaults: [{at: 2s, dismiss: "
	      "leader}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CONTAINS(result.check.unknown[JUDGE_LIVENESS], "too slow");
	replace();
	changed.request = ignore_request;
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], VIOLATED);
	close_theatres();
}

static void expect_unanswered(const char *explanation)
{
	run_seed(scenario->first_seed);
	CU_ASSERT(result.verdict != VIOLATED);
	CONTAINS(result.obligations.explanation, explanation);
}

static void endless_work_or_elections_show_no_drop(void)
{
	open_theatres();
	load("endless-work", NULL);
	expect_unanswered("was slow");
	load("endless-elections", NULL);
	expect_unanswered("was slow");
	close_theatres();
}

static pid_t test_process;

static void exit_in_a_drain(struct env *env, void *state, const struct request *request)
{
	if (getpid() != test_process)
		_exit(1);
	if (request_number(request->id) != 5)
		original->request(env, state, request);
}

static void a_failed_drain_shows_no_drop(void)
{
	open_theatres();
	parse(single, "workload: {clients: 2, think: 50ms, patience: 0s, timeout: 1s}\n"
		      "run: {duration: 3s, strict: true}\n");
	replace();
	test_process = getpid();
	changed.request = exit_in_a_drain;
	expect_unanswered("the process that waited for it died");
	close_theatres();
}

static void late_errors_and_slow_starts_pass_when_strict(void)
{
	static const char *const names[] = {"late-connection-error", "forgotten-outcome",
					    "late-removal",          "abandoned-write",
					    "altered-packet",        NULL};

	open_theatres();
	expect_holds("dht-slow-start", 3, NULL);
	for (const char *const *name = names; *name; name++) {
		load(*name, NULL);
		run_seed(scenario->first_seed);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

static void a_long_service_time_is_no_held_request(void)
{
	open_theatres();
	parse("protocol: single, nodes: 1, app: kv",
	      "network: {default: {latency: 1us}}\nprocess: {service: exponential(mean=345ms)}\n"
	      "workload: {clients: 4, mix: {get: 100%}, patience: 0s, timeout: 34s,\n"
	      "  think: exponential(mean=1379ms)}\nrun: {duration: 120s}\n");
	for (uint64_t seed = 1; seed <= 10; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

static void probes_do_not_flood_a_busy_leader(void)
{
	open_theatres();
	parse("protocol: single, nodes: 1, app: kv",
	      "network: {default: {latency: 1us}}\nprocess: {service: exponential(mean=250ms)}\n"
	      "workload: {clients: 4, mix: {get: 100%}, patience: 0s, timeout: 25s,\n"
	      "  rate: 2/s, arrival: poisson}\nrun: {duration: 120s}\n");
	run_seed(53);
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

static void a_stale_candidate_yields_to_a_new_voter(void)
{
	open_theatres();
	expect_holds("stale-candidate", 15, NULL);
	close_theatres();
}

static void expect_own_seed_holds(const char *name)
{
	load(name, NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
}

static void a_majority_need_not_replace_a_working_leader(void)
{
	open_theatres();
	expect_own_seed_holds("server-cut-from-leader");
	EQUAL(world_leader(theatre_world(here), 0), 1);
	expect_own_seed_holds("store-cut-from-view-leader");
	close_theatres();
}

static void a_final_read_is_repeated_if_the_servers_session_expired(void)
{
	open_theatres();
	expect_own_seed_holds("routers-share-one-session");
	CU_ASSERT(result.operations.sessions_over > 0);
	EQUAL(result.final_reads.unread, 0);
	close_theatres();
}

static void a_late_reply_to_a_repeated_read_needs_no_search(void)
{
	open_theatres();
	expect_own_seed_holds("late-reply-to-a-repeated-read");
	expect_own_seed_holds("duplicated-reads-at-a-primary");
	close_theatres();
}

static void a_failed_connection_recovers_when_a_delay_ends(void)
{
	open_theatres();
	expect_own_seed_holds("delayed-connection");
	CU_ASSERT(result.settled < 10 * INT64_C(1000000000));
	close_theatres();
}

/* The two old voters can spare no disk, so the corruption is outside the fault model. */
static void a_change_of_voters_counts_after_it_is_stored(void)
{
	open_theatres();
	load("new-voter-loses-snapshot", NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, UNKNOWN);
	CU_ASSERT_PTR_NOT_NULL(strstr(result.check.unknown[JUDGE_LIVENESS], "corrupt disks"));
	/* With a working disk, n3 stores the snapshot, and the new voters can spare n2. */
	load("new-voter-loses-snapshot", SETTINGS("faults.3.full_disk=n1", "faults.3.for=1ms"));
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(faults_beyond(theatre_world(here), 0, CLAIM_LIVE, UINT64_MAX,
				&(nanoseconds){0}) == NULL);
	close_theatres();
}

static void a_replaced_node_counts_until_the_change_is_stored(void)
{
	open_theatres();
	load("early-second-wipe", NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, UNKNOWN);
	CONTAINS(result.check.unknown[JUDGE_LIVENESS], "corrupt disks");
	load("early-second-wipe", SETTINGS("run.duration=1s", "faults.3.at=1s", "faults.4.at=1s"));
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(faults_beyond(theatre_world(here), 0, CLAIM_LIVE, UINT64_MAX,
				&(nanoseconds){0}) == NULL);
	close_theatres();
}

/* If the copies move into the past, the queue loses its order, and so does the layered protocol. */
static void a_new_bandwidth_does_not_move_replayed_messages(void)
{
	open_theatres();
	load("replay-on-slow-link", NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(theatre_world(here)->counters.duplicated > 0);
	close_theatres();
}

static void unknown_appends_to_a_full_list_need_no_search(void)
{
	open_theatres();
	expect_own_seed_holds("unknown-appends-to-a-full-list");
	close_theatres();
}

static void a_leader_answers_a_backlog_of_clients(void)
{
	static const char *const clusters[] = {
		"cluster={protocol: single, nodes: 1, app: register}",
		"cluster={protocol: raft, nodes: 1, app: register}",
		"cluster={protocol: zab, nodes: 1, app: register}",
		"cluster={protocol: multipaxos, nodes: 1, app: register, options: {window: 4096}}"};

	open_theatres();
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		expect_holds(
			"zab-long-restart", 1,
			SETTINGS(clusters[i], "run.duration=3s", "workload.timeout=10s",
				 "workload.patience=0s", "workload.starts=1s",
				 "faults=[{at: 1500ms, slow_disk: n1, times: 600x, for: 1s}]"));
		CU_ASSERT(result.operations.ok > 3500);
	}
	close_theatres();
}

static void a_primary_answers_a_backlog_of_clients(void)
{
	open_theatres();
	expect_holds("primarybackup-reply-backlog", 1, NULL);
	CU_ASSERT(result.operations.ok > 3500);
	close_theatres();
}

/* A served read has two effects, and a rejected one has one. */
static void raft_serves_and_rejects_a_backlog_of_reads(void)
{
	open_theatres();
	expect_holds("raft-read-backlog", 1, NULL);
	CU_ASSERT(result.operations.ok >= 36000);
	expect_holds("raft-read-backlog", 1,
		     SETTINGS("workload.operations=3000", "run.duration=8s",
			      "faults=[{at: 3010ms, isolate: leader, clients: stay, for: 4s}]"));
	CU_ASSERT(result.operations.ok >= 3000);
	close_theatres();
}

static unsigned most_restored;

static void restore_and_count(struct env *env, void *state, uint64_t index, const void *bytes,
			      size_t size)
{
	const struct shards *shards = state;

	shards_restore(env, state, index, bytes, size);
	if (shards->decisions.count > most_restored)
		most_restored = shards->decisions.count;
}

static void a_shard_restores_a_backlog_of_decisions(void)
{
	enum { SHARD = 1, FIRST_MEMBER = 5 };

	open_theatres();
	load("shards-decision-backlog", SETTINGS("run.probe_keys=0"));
	changed = *scenario->groups[SHARD].protocol;
	changed.restore = restore_and_count;
	scenario->groups[SHARD].protocol = scenario->groups[SHARD + 2].protocol = &changed;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(most_restored > BACKLOG_BATCH);
	for (unsigned id = FIRST_MEMBER; id < FIRST_MEMBER + 3; id++) {
		const struct shards *shards = theatre_world(here)->processes[id].state;

		CU_ASSERT_PTR_NULL(shards->decisions.first);
	}
	close_theatres();
}

static void dynamo_purges_a_backlog_of_tombstones(void)
{
	open_theatres();
	expect_holds("dynamo-purge-backlog", 1, SETTINGS("cluster.options.tombstone_grace=0s"));
	CU_ASSERT(theatre_world(here)->processes[0].disk.cell_count > 2 * BACKLOG_BATCH);
	expect_holds("dynamo-purge-backlog", 1, SETTINGS("run.probe_keys=0"));
	for (unsigned id = 0; id < 3; id++) /* The liveness probe may leave one key. */
		CU_ASSERT(theatre_world(here)->processes[id].disk.cell_count <= 1);
	close_theatres();
}

static void a_retired_data_node_erases_many_fragments(void)
{
	enum { RETIRED = 2 };

	open_theatres();
	expect_holds("blockstore-erase-backlog", 1, SETTINGS("faults=[]", "run={duration: 3s}"));
	CU_ASSERT(theatre_world(here)->processes[RETIRED].disk.cell_count > BACKLOG_BATCH);
	expect_holds("blockstore-erase-backlog", 1, NULL);
	EQUAL(theatre_world(here)->processes[RETIRED].disk.cell_count, 0);
	close_theatres();
}

static void blocks_pass_a_link_whose_queue_is_smaller(void)
{
	open_theatres();
	expect_holds("blockstore-bandwidth", 1, NULL);
	expect_holds("blockstore-bandwidth", 1,
		     SETTINGS("network.default.bandwidth=1TB/s",
			      "cluster.data.options={block_size: 134217728, packets: 4}"));
	expect_holds("blockstore-bandwidth", 1,
		     SETTINGS("cluster.data.options={k: 2, block_size: 4000000}"));
	expect_holds(
		"blockstore-bandwidth", 1,
		SETTINGS("network.default.buffer=8KB", "cluster.data.options.block_size=32000"));
	close_theatres();
}

static void a_router_keeps_the_exemptions_of_its_store(void)
{
	open_theatres();
	expect_holds("router-async-cas", 10, NULL);
	close_theatres();
}

static void two_stores_share_a_view_service(void)
{
	open_theatres();
	expect_holds("shared-view-service", 5, NULL);
	close_theatres();
}

static void leader_and_follower_are_nodes_of_the_log(void)
{
	enum { LOG_NODES = 3, RESOURCE = 6 };
	static const char *const faults[] = {"faults=[{at: 1s, crash: leader, for: 300ms}]",
					     "faults=[{at: 1s, crash: follower, for: 300ms}]"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		load("lock-leader-target", SETTINGS(faults[i]));
		for (uint64_t seed = 1; seed <= 8; seed++) {
			unsigned crashes = 0;

			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			for (unsigned id = 0; id < LOG_NODES; id++)
				crashes += theatre_world(here)->processes[id].crashes;
			EQUAL(crashes, 1);
			EQUAL(theatre_world(here)->processes[RESOURCE].crashes, 0);
		}
	}
	close_theatres();
}

static void expect_recorded_seed_holds(const char *name)
{
	open_theatres();
	load(name, NULL);
	run_seed(scenario->first_seed);
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

static void a_limit_explains_an_unknown_outcome(void)
{
	expect_recorded_seed_holds("outcome-after-limit");
}

static void a_commit_without_a_report_needs_no_search(void)
{
	expect_recorded_seed_holds("unreported-commit");
}

CU_TestInfo false_alarms_tests[] = {
	{"a limit explains an unknown outcome", a_limit_explains_an_unknown_outcome},
	{"a commit without a report needs no search", a_commit_without_a_report_needs_no_search},
	{"a restarted follower delivers a long log", a_restarted_follower_delivers_a_long_log},
	{"a stale candidate yields to a new voter", a_stale_candidate_yields_to_a_new_voter},
	{"a leader answers a backlog of clients", a_leader_answers_a_backlog_of_clients},
	{"a primary answers a backlog of clients", a_primary_answers_a_backlog_of_clients},
	{"Raft serves and rejects a backlog of reads", raft_serves_and_rejects_a_backlog_of_reads},
	{"a shard restores a backlog of decisions", a_shard_restores_a_backlog_of_decisions},
	{"Dynamo purges a backlog of tombstones", dynamo_purges_a_backlog_of_tombstones},
	{"a retired data node erases many fragments", a_retired_data_node_erases_many_fragments},
	{"blocks pass a link whose queue is smaller", blocks_pass_a_link_whose_queue_is_smaller},
	{"a router keeps the exemptions of its store", a_router_keeps_the_exemptions_of_its_store},
	{"a long fsync is reported as slow", a_long_fsync_is_reported_as_slow},
	{"a backlog is slow, but an idle cluster is stuck",
	 a_backlog_is_slow_but_an_idle_cluster_is_stuck},
	{"endless work or elections show no drop", endless_work_or_elections_show_no_drop},
	{"a failed drain shows no drop", a_failed_drain_shows_no_drop},
	{"late errors and slow starts pass when strict",
	 late_errors_and_slow_starts_pass_when_strict},
	{"a long service time is no held request", a_long_service_time_is_no_held_request},
	{"probes do not flood a busy leader", probes_do_not_flood_a_busy_leader},
	{"a slow leader need not be replaced", a_slow_leader_need_not_be_replaced},
	{"a claim to replace a slow leader is checked",
	 a_claim_to_replace_a_slow_leader_is_checked},
	{"a backlog may end at any time", a_backlog_may_end_at_any_time},
	{"a follower responds to a slow forwarded write",
	 a_follower_responds_to_a_slow_forwarded_write},
	{"two stores share a view service", two_stores_share_a_view_service},
	{"leader and follower are nodes of the log", leader_and_follower_are_nodes_of_the_log},
	{"probes that overload the cluster are repeated",
	 probes_that_overload_the_cluster_are_repeated},
	{"a majority need not replace a working leader",
	 a_majority_need_not_replace_a_working_leader},
	{"a final read is repeated if the server's session expired",
	 a_final_read_is_repeated_if_the_servers_session_expired},
	{"a late reply to a repeated read needs no search",
	 a_late_reply_to_a_repeated_read_needs_no_search},
	{"a failed connection recovers when a delay ends",
	 a_failed_connection_recovers_when_a_delay_ends},
	{"a change of voters counts after it is stored",
	 a_change_of_voters_counts_after_it_is_stored},
	{"a replaced node counts until the change is stored",
	 a_replaced_node_counts_until_the_change_is_stored},
	{"a new bandwidth does not move replayed messages",
	 a_new_bandwidth_does_not_move_replayed_messages},
	{"unknown appends to a full list need no search",
	 unknown_appends_to_a_full_list_need_no_search},
	{"many idle clients probe in batches", idle_clients_probe_in_batches},
	CU_TEST_INFO_NULL,
};
