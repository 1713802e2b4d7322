/* A fault outside the fault model excuses only the checkers, nodes and times that it can affect. */
#include "sim/run/progress.h"
#include "sim/run/verdict/model.h"
#include "sim/world/world.h"
#include "tests/run/stage.h"

static const nanoseconds second = 1000000000;

static bool is_excused(enum judge checker, process_id node, nanoseconds at)
{
	return model_excuse(theatre_world(here), scenario, checker, node, at).why != NULL;
}

static void run_with(const char *cluster, const char *faults)
{
	char more[300];

	snprintf(more, sizeof(more), "run: {duration: 2s}\nfaults: [%s]\n", faults);
	parse(cluster, more);
	run_seed(1);
}

static const char paxos[] =
	"protocol: multipaxos, nodes: 3, app: register, options: {lease: 200ms}";
static const char drift[] = "{at: 500ms, clock_drift: n1, ppm: 200000ppm, for: 500ms}";

static void drift_excuses_only_checkers_that_depend_on_clocks(void)
{
	open_theatres();
	run_with(paxos, drift);
	CU_ASSERT(is_excused(JUDGE_FRESH_READ, 0, second));
	CU_ASSERT(is_excused(JUDGE_LINEARIZABILITY, NO_PROCESS, second));
	CU_ASSERT(!is_excused(JUDGE_AGREEMENT, 0, second));
	CU_ASSERT(!is_excused(JUDGE_STATE_MACHINE_SAFETY, 0, second));
	CU_ASSERT(!is_excused(JUDGE_CONSERVATION, NO_PROCESS, second));
	/* Three-phase commit decides by timeouts. */
	run_with("protocol: 3pc, nodes: 3, app: bank", drift);
	CU_ASSERT(is_excused(JUDGE_ONE_DECISION, 0, 100 * second));
	close_theatres();
}

static void the_excuse_of_a_drift_expires(void)
{
	open_theatres();
	run_with(paxos, drift);
	nanoseconds expiry = second + 2 * scenario_patience(scenario);
	nanoseconds window = progress_window(scenario);

	CU_ASSERT(is_excused(JUDGE_FRESH_READ, 0, expiry));
	CU_ASSERT(!is_excused(JUDGE_FRESH_READ, 0, expiry + 1));
	CU_ASSERT(!is_excused(JUDGE_LIVENESS, NO_PROCESS, expiry + 1));
	CU_ASSERT(is_excused(JUDGE_PROGRESS, NO_PROCESS, expiry + window));
	CU_ASSERT(!is_excused(JUDGE_PROGRESS, NO_PROCESS, expiry + window + 1));
	close_theatres();
}

static void lost_state_does_not_excuse_the_votes_of_other_nodes(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 2s}\nfaults: [{at: 1s, wipe: n2, for: 100ms}]\n");
	replace();
	changed.survives.survives_wipe = SUCCUMBS;
	run_seed(1);
	CU_ASSERT(is_excused(JUDGE_VOTE_ONCE, 1, 2 * second));
	CU_ASSERT(!is_excused(JUDGE_VOTE_ONCE, 0, 2 * second));
	CU_ASSERT(is_excused(JUDGE_ELECTION_SAFETY, 0, 2 * second));
	CU_ASSERT(!is_excused(JUDGE_PERSIST_BEFORE_SEND, 1, 2 * second));
	close_theatres();
}

/* A deposed leader serves stale reads from 2 s on. Only a drift during those reads excuses them. */
static void drift_excuses_only_the_reads_that_overlap_it(void)
{
	static const char *const drifts[] = {"at: 100ms, for: 1us", "at: 100ms, for: 4s"};
	char more[400];

	open_theatres();
	for (unsigned overlaps = 0; overlaps < 2; overlaps++) {
		unsigned verdicts[VIOLATED + 1] = {0};

		snprintf(more, sizeof(more),
			 "run: {duration: 5s, heal: 4500ms}\nbugs: [raft.serves-stale-reads]\n"
			 "faults: [{%s, clock_drift: n1, ppm: 10ppm}, "
			 "{at: 2s, partition: [[leader, c1], [rest]], for: 2s}]\n",
			 drifts[overlaps]);
		parse(raft3, more);
		replace();
		changed.survives.clock_drift_ppm = 1;
		for (uint64_t seed = 1; seed <= 10; seed++) {
			run_seed(seed);
			verdicts[result.verdict]++;
		}
		CU_ASSERT(verdicts[overlaps ? UNKNOWN : VIOLATED] > 0);
		EQUAL(verdicts[overlaps ? VIOLATED : UNKNOWN], 0);
	}
	close_theatres();
}

/* Returns whether these lines can explain a violation of a protocol that tolerates nothing. */
static bool excuses_frail_protocol(const char *lines)
{
	char more[400];

	snprintf(more, sizeof(more), "run: {duration: 2s}\n%s\n", lines);
	parse("protocol: abd, nodes: 3, app: register", more);
	replace();
	changed.survives = (struct fault_model){.succumbs_to_delays = true};
	changed.succumbs_to_duplicates = true;
	run_seed(1);
	return is_excused(JUDGE_LINEARIZABILITY, NO_PROCESS, 2 * second);
}

static void a_fault_without_an_effect_excuses_nothing(void)
{
	static const char *const faults[] = {"partition: [[n1], [rest]]",
					     "cut: n1 -> rest",
					     "isolate: n1",
					     "loss: n1 -> rest, share: 100%",
					     "corrupt: n1 -> rest, share: 100%",
					     "corrupt_undetected: n1 -> rest, share: 100%",
					     "delay: n1 -> rest, by: 10ms",
					     "reorder: n1 -> rest, share: 100%",
					     "duplicate: n1 -> rest, share: 100%",
					     "hold: n1 -> rest",
					     "replay: n1 -> rest",
					     "flaky: n1 -> rest, each: 10ms",
					     "bandwidth: n1 -> rest, to: 100KB/s",
					     "slow_disk: n1",
					     "slow_cpu: n1"};
	char lines[200];

	open_theatres();
	/* The cluster is idle before the first operation. */
	for (size_t i = 0; i < 2 * (sizeof(faults) / sizeof(faults[0])); i++) {
		snprintf(lines, sizeof(lines),
			 "workload: {starts: 1s}\nfaults: [{at: %s, for: 400ms, %s}]",
			 i % 2 ? "1200ms" : "500ms", faults[i / 2]);
		EQUAL(excuses_frail_protocol(lines), i % 2);
	}
	CU_ASSERT(!excuses_frail_protocol("network: {default: {loss: 0.00001%}}"));
	CU_ASSERT(excuses_frail_protocol("network: {default: {loss: 10%}}"));
	CU_ASSERT(!excuses_frail_protocol("network: {default: {duplicate: 0.00001%}}"));
	CU_ASSERT(excuses_frail_protocol("network: {default: {duplicate: 10%}}"));
	close_theatres();
}

/* Nothing starts or ends during these faults, but they prolong a sync, a handler or a transfer. */
static void a_fault_that_slows_current_work_has_an_effect(void)
{
#define ONE_WRITE                                                                                  \
	"workload: {patience: 0s, script: [{at: 1s, client: c1, asks: n1, to: write k0}]}\n"
	open_theatres();
	CU_ASSERT(excuses_frail_protocol(ONE_WRITE
					 "disk: {sync: 300ms}\n"
					 "faults: [{at: 1100ms, for: 50ms, slow_disk: all}]"));
	CU_ASSERT(excuses_frail_protocol(ONE_WRITE
					 "process: {service: 300ms}\n"
					 "faults: [{at: 1100ms, for: 50ms, slow_cpu: all}]"));
	CU_ASSERT(excuses_frail_protocol(
		ONE_WRITE "network: {links: [{from: n1, to: n2, bandwidth: 50B/s}]}\n"
			  "faults: [{at: 1100ms, for: 50ms, bandwidth: n1 -> n2, to: 10B/s}]"));
	close_theatres();
}

static void a_lying_sync_that_loses_nothing_excuses_no_vote(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 2s}\nfaults: [{at: 500ms, lying_sync: n1, for: 100ms}, "
		     "{at: 1s, wipe: n2, for: 100ms}]\n");
	replace();
	changed.survives.survives_wipe = SUCCUMBS;
	run_seed(1);
	CU_ASSERT(is_excused(JUDGE_VOTE_ONCE, 1, 2 * second));
	CU_ASSERT(!is_excused(JUDGE_VOTE_ONCE, 0, 2 * second));
	close_theatres();
}

static void unreported_voters_do_not_excuse_the_history(void)
{
	static const unsigned nothing[] = {OBSERVATION_COUNT};

	open_theatres();
	run_with("protocol: raft, nodes: 3, app: kv, options: {membership: single}",
		 "{at: 1s, dismiss: n3}");
	CU_ASSERT(!is_excused(JUDGE_COMMIT_DURABLE, 0, 2 * second));
	struct world *world = theatre_world(here);

	changed = *world->groups[0].protocol;
	changed.observes = nothing;
	world->groups[0].protocol = &changed;
	world->observed[SAW_VOTERS_CHANGED] = 0;
	CU_ASSERT(is_excused(JUDGE_COMMIT_DURABLE, 0, 2 * second));
	CU_ASSERT(!is_excused(JUDGE_LINEARIZABILITY, NO_PROCESS, 2 * second));
	close_theatres();
}

CU_TestInfo excuses_tests[] = {
	{"a fault without an effect excuses nothing", a_fault_without_an_effect_excuses_nothing},
	{"a fault that slows current work has an effect",
	 a_fault_that_slows_current_work_has_an_effect},
	{"a lying sync that loses nothing excuses no vote",
	 a_lying_sync_that_loses_nothing_excuses_no_vote},
	{"drift excuses only checkers that depend on clocks",
	 drift_excuses_only_checkers_that_depend_on_clocks},
	{"the excuse of a drift expires", the_excuse_of_a_drift_expires},
	{"lost state does not excuse the votes of other nodes",
	 lost_state_does_not_excuse_the_votes_of_other_nodes},
	{"drift excuses only the reads that overlap it",
	 drift_excuses_only_the_reads_that_overlap_it},
	{"unreported voters do not excuse the history",
	 unreported_voters_do_not_excuse_the_history},
	CU_TEST_INFO_NULL,
};
