/* Overloaded runs: their recovery after the heal, and the budgets that keep them short. */
#include "protocols/registry.h"
#include "sim/run/progress.h"
#include "sim/sampler/sampler.h"
#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define MILLISECOND INT64_C(1000000)

/* ---- Recovery -------------------------------------------------------------------------------- */

static void run_raft(const char *environment, const char *run_keys)
{
	char text[600];

	snprintf(text, sizeof(text),
		 "%s\nworkload: {clients: 2, rate: 50/s, arrival: poisson, timeout: 500ms}\n"
		 "run: {duration: 2s%s}\n",
		 environment, run_keys);
	parse(raft3, text);
	run_seed(1);
}

/* Each of these leaves work in progress at the heal that would outlast the liveness bound. */
static void a_cluster_recovers_from_every_kind_of_delay(void)
{
	static const char *const environments[] = {
		"network: {default: {latency: 1m}}",
		"network: {mode: connections, default: {latency: 'uniform(1s, 1m)'}}",
		"network: {mode: connections, default: {bandwidth: 2B/s}}",
		"disk: {sync: 1m}",
		"disk: {write: 1m}",
		"disk: {bandwidth: 1B/s}",
		"process: {service: 10s}",
		"process: {send: 10s}",
		"process: {send_bandwidth: 2B/s}",
		"process: {nic_bandwidth: 2B/s}",
	};

	open_theatres();
	for (size_t i = 0; i < sizeof(environments) / sizeof(environments[0]); i++) {
		run_raft(environments[i], "");
		assert_equal(result.check.verdict[JUDGE_LIVENESS], VIOLATED, environments[i],
			     __FILE__, __LINE__);
		run_raft(environments[i], ", delay_after_heal: 1ms");
		assert_equal(result.verdict, HOLDS, environments[i], __FILE__, __LINE__);
		EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
		EQUAL(result.check.verdict[JUDGE_USEFULNESS], HOLDS);
		EQUAL(result.check.verdict[JUDGE_PROGRESS], NOT_EXERCISED);
	}
	close_theatres();
}

static void ignore_request(struct env *env, void *state, const struct request *request)
{
	(void)env, (void)state, (void)request;
}

static void a_cluster_that_does_not_recover_violates_liveness(void)
{
	open_theatres();
	parse(raft3, "network: {default: {latency: 1m}}\n"
		     "run: {duration: 1s, delay_after_heal: 1ms}\n");
	replace();
	changed.request = ignore_request;
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], VIOLATED);
	close_theatres();
}

static void at_most_a_quarter_of_the_samples_skip_liveness(void)
{
	enum { SAMPLES = 3000 };
	static struct scenario *frames[FRAMES_MAX];

	guard_open(); /* Otherwise each sample installs signal handlers many times. */
	for (const struct protocol *const *protocol = protocols; *protocol; protocol++) {
		int count = frames_add((*protocol)->name, frames, 0);
		unsigned skipped = 0, recovering = 0;

		CU_ASSERT_FATAL(count > 0);
		for (unsigned i = 0; i < SAMPLES; i++) {
			const struct scenario *frame = frames[i % (unsigned)count];
			struct sample *sample = sample_new(frame, frame, i / (unsigned)count);

			skipped += sample_scenario(sample)->safety_only;
			recovering += sample_scenario(sample)->delay_after_heal != 0;
			sample_free(sample);
		}
		assert_equal(skipped <= SAMPLES / 4, true, (*protocol)->name, __FILE__, __LINE__);
		/* Harsh configurations remain, and so do those in which progress is required. */
		CU_ASSERT(skipped > 0 && recovering > 0);
		CU_ASSERT(skipped + recovering < SAMPLES * 4 / 5);
		while (count > 0)
			scenario_free(frames[--count]);
	}
	guard_close();
}

/* Calls `check` with samples of all frames of a protocol. */
static void for_each_sample(const char *protocol, void (*check)(const struct scenario *))
{
	enum { SEEDS = 2000 };
	static struct scenario *frames[FRAMES_MAX];

	guard_open();
	for (int count = frames_add(protocol, frames, 0); count-- > 0;) {
		for (uint64_t seed = 1; seed <= SEEDS; seed++) {
			struct scenario *drawn = scenario_drawn(frames[count],
								&(struct choices){.seed = seed});
			struct sample *sample = sample_new(frames[count],
							   drawn ? drawn : frames[count], seed);

			check(sample_scenario(sample));
			sample_free(sample);
			scenario_free(drawn);
		}
		scenario_free(frames[count]);
	}
	guard_close();
}

static void check_membership_changes(const struct scenario *sampled)
{
	CU_ASSERT(sampled->heal / sampled->voters_change.a < FAULTS_OF_A_RUN_MAX / 4);
}

static void a_fixed_rate_of_membership_changes_bounds_the_length(void)
{
	for_each_sample("blockstore", check_membership_changes);
}

static unsigned seeds_since_cut, longest_gap;

static void measure_gap_between_cuts(const struct scenario *sampled)
{
	const struct nemesis *first = &sampled->nemeses[0];

	if (++seeds_since_cut > longest_gap)
		longest_gap = seeds_since_cut;
	if (sampled->nemesis_count == 1 && first->direction == DIRECTION_INBOUND &&
	    first->target.item[0].kind == TARGET_LEADER && !sampled->delay_after_heal &&
	    !sampled->safety_only &&
	    sampled->heal > first->between[0] + first->every.b + progress_window(sampled))
		seeds_since_cut = 0;
}

static void a_leader_regularly_receives_nothing_for_a_whole_window(void)
{
	for_each_sample("multipaxos", measure_gap_between_cuts);
	CU_ASSERT(longest_gap > 0 && longest_gap <= 120);
}

static void a_short_search_finds_a_leader_that_never_steps_down(void)
{
	shell_begin();
	for (unsigned seed = 1001; seed < 10000; seed += 4000) {
		char line[200];

		snprintf(
			line, sizeof(line),
			"$ORDEAL fuzz --protocol raft --bug raft.leads-unheard --runs 100 --jobs 1 "
			"--fail-fast --shrink-budget 1 --seed %u --found found-%u",
			seed, seed);
		EQUAL(shell(line), 1);
		CONTAINS(shell_out(), "progress/no-progress");
	}
	shell_end();
}

static void check_no_long_cut(const struct scenario *sampled)
{
	bool checks_progress = !sampled->safety_only && !sampled->delay_after_heal &&
			       sampled->heal > progress_window(sampled);

	for (unsigned i = 0; checks_progress && i < sampled->nemesis_count; i++)
		EQUAL(sampled->nemeses[i].weight[FAULT_CUT], 0);
}

/* A holder that is cut off from the resource alone blocks its key. */
static void locks_need_not_progress_in_partial_partitions(void)
{
	for_each_sample("lock", check_no_long_cut);
}

static void fuzz_reports_the_runs_that_checked_liveness(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 10 --jobs 1 --set run.safety_only=true "
		    "--verbose"),
	      0);
	CONTAINS(shell_out(), "liveness      recovery after the heal checked in 0 of 10 runs (0%)");
	CONTAINS(shell_out(), "progress under faults checked in 0 of 10 runs (0%)");
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 40 --jobs 1 --worlds --verbose > all && "
		    "grep \"heal checked in $((40 - $(grep -c 'safety_only: true' all))) of 40\" "
		    "all"),
	      0);
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 40 --jobs 1 --worlds "
		    "--set run.safety_only=false | grep delay_after_heal"),
	      1);
	shell_end();
}

/* The delays are stated, so only the waiver lets the sampler shorten them. */
#define ALL_RELAXED                                                                                \
	"$ORDEAL fuzz a.yaml --runs 12 --jobs 1 --worlds --set run.waive=no-room-for-progress > "  \
	"all "                                                                                     \
	"&& "                                                                                      \
	"grep -Ec 'safety_only: true|delay_after_heal' all | grep -x 12"

/* This log commits one entry per round trip, and the data nodes retry faster than that. */
static void the_sampler_recognizes_a_slow_log_below_busy_nodes(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\ncluster:\n"
		   "  - {group: log, protocol: raft, nodes: 2, app: none,\n"
		   "     options: {batch: 1, pipeline: 1}}\n"
		   "  - {group: names, protocol: namenode, app: none, on: log}\n"
		   "  - {group: data, protocol: blockstore, nodes: 3, app: kv, asks: [names],\n"
		   "     options: {m: 1, heartbeat: 50ms, dead_after: 200ms, report: 100ms,\n"
		   "               retry: 29ms..43ms}}\n"
		   "network: {default: {latency: 6300us, loss: 20%}}\ndisk: {sync: 1ms}\n"
		   "workload: {clients: 1, rate: 24/s, arrival: poisson, patience: 23ms}\n"
		   "run: {duration: 1923ms}\n");
	EQUAL(shell(ALL_RELAXED), 0);
	shell_end();
}

/* The same holds for a coordinator that repeats its messages to the shards. */
static void the_sampler_recognizes_a_slow_log_below_transactions(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\ncluster:\n"
		   "  - {group: log, protocol: raft, nodes: 3, app: none,\n"
		   "     options: {batch: 1, pipeline: 1, election_timeout: 100ms..200ms}}\n"
		   "  - {group: top, protocol: shards, app: kv, on: log}\n"
		   "network: {default: {latency: 10ms}}\ndisk: {sync: 1ms}\n"
		   "workload: {clients: 1, rate: 1/s, arrival: poisson, timeout: 2s}\n"
		   "run: {duration: 1s}\n");
	EQUAL(shell(ALL_RELAXED), 0);
	shell_end();
}

/* The log drops a part of the probes' burst, and the layer retries after the clients' timeout. */
static void a_probe_is_repeated_if_its_session_opened_late(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\ncluster:\n"
		   "  - {group: log, protocol: multipaxos, nodes: 3, app: none,\n"
		   "     options: {window: 4, pipeline: 1}}\n"
		   "  - {group: top, protocol: counter, on: log, app: register,\n"
		   "     options: {retry: 500ms..600ms}}\n"
		   "workload: {clients: 90, rate: 1/s, arrival: poisson, timeout: 200ms,\n"
		   "  mix: {write: 100%}}\n"
		   "run: {duration: 2s, seeds: 1..4}\n");
	EQUAL(shell("$ORDEAL run a.yaml --no-plots --jobs 1"), 0);
	shell_end();
}

/* ---- Budgets --------------------------------------------------------------------------------- */

#define TRANSFERS "protocol: raft, nodes: 3, app: kv, options: {transfer: true}"
#define NO_DELAYS                                                                                  \
	"network: {default: {latency: 1ns}}\ndisk: {sync: 1ns}\n"                                  \
	"workload: {clients: 1, voters_change: 100ms, voters_change_on_election: 100%}\n"

static void the_operator_stops_before_the_limit_on_faults(void)
{
	open_theatres();
	parse(TRANSFERS, NO_DELAYS "run: {duration: 1s}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	CU_ASSERT(result.leader_changes > 1000);
	close_theatres();
}

static void heal_events_ends_a_burst_of_events(void)
{
	char rest[400];

	open_theatres();
	parse(TRANSFERS, NO_DELAYS "run: {duration: 1s, heal_events: 10K}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.events >= 10000 && result.events < 13000);
	const struct run_result early = result;

	/* The same burst in the last moments of a run. */
	snprintf(rest, sizeof(rest), "%srun: {duration: %lldns, heal_events: 10K}\n", NO_DELAYS,
		 (long long)early.healed + 2 * MILLISECOND);
	parse(TRANSFERS, rest);
	run_seed(1);
	EQUAL(result.healed, early.healed);
	/* A finding is saved with the time of its heal, which must give the same run. */
	snprintf(rest, sizeof(rest), "%srun: {duration: %lldns}\n", NO_DELAYS,
		 (long long)early.healed);
	parse(TRANSFERS, rest);
	run_seed(1);
	EQUAL(result.fingerprint, early.fingerprint);
	close_theatres();
}

static void heal_events_counts_the_bytes_of_snapshots(void)
{
	static const char *const logs[] = {"raft", "multipaxos", "zab"};
	char cluster[100];

	open_theatres();
	for (size_t i = 0; i < sizeof(logs) / sizeof(logs[0]); i++) {
		snprintf(cluster, sizeof(cluster),
			 "protocol: %s, nodes: 3, app: kv, options: {snapshot: 1}", logs[i]);
		parse(cluster, "workload: {clients: 4, keys: 2000, mix: {put: 100%}, think: 0s}\n"
			       "run: {duration: 1h, heal_events: 50K}\n");
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(world_work(theatre_world(here)) >= 50000);
		assert_equal(result.events < 30000, true, logs[i], __FILE__, __LINE__);
	}
	close_theatres();
}

static void heal_cost_ends_a_burst_of_events(void)
{
	char rest[400];

	open_theatres();
	parse(TRANSFERS, NO_DELAYS "run: {duration: 1s, heal_cost: 30K}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	CU_ASSERT(run_cost(theatre_world(here)) >= 30000 && run_cost(theatre_world(here)) < 40000);
	const struct run_result early = result;

	snprintf(rest, sizeof(rest), "%srun: {duration: %lldns}\n", NO_DELAYS,
		 (long long)early.healed);
	parse(TRANSFERS, rest);
	run_seed(1);
	EQUAL(result.fingerprint, early.fingerprint);
	close_theatres();
}

static uint64_t events_within_cost(const char *cluster)
{
	parse(cluster, "workload: {clients: 4, keys: 2000, mix: {put: 100%}, think: 0s}\n"
		       "run: {duration: 1h, heal_cost: 100K}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(run_cost(theatre_world(here)) >= 100000);
	return result.events;
}

static void heal_cost_allows_fewer_events_if_they_are_expensive(void)
{
	open_theatres();
	uint64_t plain = events_within_cost("protocol: raft, nodes: 3, app: kv");

	CU_ASSERT(plain < 100000);
	CU_ASSERT(events_within_cost("protocol: raft, nodes: 3, app: kv, options: {snapshot: 1}") <
		  plain * 2 / 3);
	close_theatres();
}

/* The run continues after an early heal, and is checked like any other. */
static void an_early_heal_keeps_the_liveness_check(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 1h, heal_cost: 1}\n");
	run_seed(1);
	CU_ASSERT(result.healed < 1000 * MILLISECOND);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	replace();
	changed.request = ignore_request;
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], VIOLATED);
	close_theatres();
}

/* A cut loses 30,000 queued requests. A scan of the queue for each would be quadratic. */
static void a_broken_connection_scans_its_backlog_a_few_times(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 3, app: kv",
	      "network: {mode: connections, default: {latency: 1ms}}\n"
	      "workload: {clients: 1, rate: 40000/s, arrival: constant, operations: 30000,\n"
	      "  timeout: 5s, patience: 0s, mix: {get: 100%}}\n"
	      "run: {duration: 4s, safety_only: true}\n"
	      "faults: [{at: 0s, delay: clients -> all, by: 1s, for: 3s},\n"
	      "  {at: 900ms, cut: clients -> all, for: 2s}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(theatre_world(here)->scanned > 30000);
	CU_ASSERT(theatre_world(here)->scanned < 30 * result.events);
	close_theatres();
}

/* With N operations, each node may write N snapshots that hold up to N responses. */
static void a_burst_is_short_if_every_operation_causes_a_snapshot(void)
{
	static const char text[] = "scenario: 1\nname: a\ncluster: {protocol: raft, nodes: 3, "
				   "app: kv, options: {snapshot: 1}}\n";
	struct complaints complaints = {0};
	char path[600];
	unsigned bursts = 0;

	shell_begin();
	shell_file("a.yaml", text);
	snprintf(path, sizeof(path), "%s/a.yaml", getenv("T"));
	struct scenario *frame = frame_read(path, &(struct setting_list){0}, &complaints);

	CU_ASSERT_FATAL(frame != NULL);
	guard_open();
	for (unsigned seed = 0; seed < 20000; seed++) {
		struct sample *sample = sample_new(frame, frame, seed);
		const struct workload_setup *workload = &sample_scenario(sample)->workload;

		bursts += workload->starts > 0;
		CU_ASSERT(!workload->starts || workload->operations < 5000);
		sample_free(sample);
	}
	guard_close();
	CU_ASSERT(bursts > 100);
	scenario_free(frame);
	shell_end();
}

CU_TestInfo sampled_overload_tests[] = {
	{"a cluster recovers from every kind of delay",
	 a_cluster_recovers_from_every_kind_of_delay},
	{"a cluster that does not recover violates liveness",
	 a_cluster_that_does_not_recover_violates_liveness},
	{"at most a quarter of the samples skip liveness",
	 at_most_a_quarter_of_the_samples_skip_liveness},
	{"fuzz reports the runs that checked liveness",
	 fuzz_reports_the_runs_that_checked_liveness},
	{"the sampler recognizes a slow log below busy nodes",
	 the_sampler_recognizes_a_slow_log_below_busy_nodes},
	{"the sampler recognizes a slow log below transactions",
	 the_sampler_recognizes_a_slow_log_below_transactions},
	{"a probe is repeated if its session opened late",
	 a_probe_is_repeated_if_its_session_opened_late},
	{"the operator stops before the limit on faults",
	 the_operator_stops_before_the_limit_on_faults},
	{"heal_events ends a burst of events", heal_events_ends_a_burst_of_events},
	{"heal_events counts the bytes of snapshots", heal_events_counts_the_bytes_of_snapshots},
	{"heal_cost ends a burst of events", heal_cost_ends_a_burst_of_events},
	{"heal_cost allows fewer events if they are expensive",
	 heal_cost_allows_fewer_events_if_they_are_expensive},
	{"an early heal keeps the liveness check", an_early_heal_keeps_the_liveness_check},
	{"a broken connection scans its backlog a few times",
	 a_broken_connection_scans_its_backlog_a_few_times},
	{"a burst is short if every operation causes a snapshot",
	 a_burst_is_short_if_every_operation_causes_a_snapshot},
	{"a fixed rate of membership changes bounds the length",
	 a_fixed_rate_of_membership_changes_bounds_the_length},
	{"a leader regularly receives nothing for a whole window",
	 a_leader_regularly_receives_nothing_for_a_whole_window},
	{"a short search finds a leader that never steps down",
	 a_short_search_finds_a_leader_that_never_steps_down},
	{"locks need not progress in partial partitions",
	 locks_need_not_progress_in_partial_partitions},
	CU_TEST_INFO_NULL,
};
