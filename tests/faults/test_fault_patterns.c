/* The nemesis's fault patterns, and holds of one message type, in whole runs. */
#include "sim/faults/internal.h"
#include "sim/run/written.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

#include <stdlib.h>
#include <string.h>

#define MS INT64_C(1000000)

static const char raft5[] = "protocol: raft, nodes: 5, app: kv";

static struct world *world(void)
{
	return theatre_world(here);
}

/* `more` has further keys of the scenario, and `keys` those of the nemesis. */
static void parse_pattern(const char *cluster, const char *pattern, const char *keys,
			  const char *more)
{
	char text[500];

	snprintf(text, sizeof(text),
		 "run: {duration: 6s}\nworkload: {clients: 3, rate: 20/s, arrival: poisson}\n%s"
		 "nemesis: [{every: 200ms, weather: steady, swarm: false, pattern: %s,\n"
		 "  for: 'uniform(300ms, 600ms)', wait: 'uniform(0s, 5ms)', %s}]\n",
		 more, pattern, keys);
	parse(cluster, text);
}

static unsigned count_faults(enum fault_number kind)
{
	unsigned count = 0;

	for (unsigned i = 0; i < faults_count(world()); i++)
		count += faults_fault(world(), i)->kind == kind;
	return count;
}

/* The scenario that the last run saves must give the same run without a nemesis. */
static void check_reproduction(uint64_t seed)
{
	struct complaints complaints;
	char *text = scenario_written(world(), scenario, seed);
	struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);
	struct run_result again;

	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
	EQUAL(saved->nemesis_count, 0);
	run_scenario(elsewhere, saved, &(struct run_options){.seed = seed}, &again);
	EQUAL(again.fingerprint, result.fingerprint);
	scenario_free(saved);
}

static void every_pattern_holds_and_reproduces_as_scheduled_faults(void)
{
	static const char *const clusters[] = {raft5, "protocol: multipaxos, nodes: 3, app: kv",
					       "protocol: abd, nodes: 3, app: register"};

	open_theatres();
	for (unsigned pattern = PATTERN_NONE + 1; pattern < FAULT_PATTERNS; pattern++)
		for (uint64_t seed = 1; seed <= 6; seed++) {
			parse_pattern(clusters[seed % 3], fault_pattern_names[pattern],
				      "choose: {crash: 1}",
				      seed > 3 ? "network: {mode: connections}\n" : "");
			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			CU_ASSERT(faults_count(world()) >= 2);
			CU_ASSERT(seed <= 3 || count_faults(FAULT_HOLD) == 0);
			check_reproduction(seed);
		}
	close_theatres();
}

static void reelection_favours_a_node_of_the_deposed_minority(void)
{
	unsigned bridged = 0;

	open_theatres();
	parse_pattern(raft5, "reelection", "choose: {clock_jump: 1}", "");
	for (uint64_t seed = 1; seed <= 8; seed++) {
		run_seed(seed);
		CU_ASSERT(world()->observed[SAW_LEADER_ELECTED] >= 3);
		uint64_t minority = 0;

		for (unsigned i = 0; i < faults_count(world()); i++) {
			enum fault_number kind = faults_fault(world(), i)->kind;
			uint64_t first = faults_part(world(), i, 0)->processes;

			if (kind == FAULT_PARTITION) {
				minority = first;
				EQUAL(count_bits(minority), 2);
			} else if (kind == FAULT_BRIDGE) {
				bridged++;
				CU_ASSERT(first && !(first & ~minority));
			}
		}
	}
	CU_ASSERT(bridged >= 4);
	close_theatres();
}

static void a_handover_is_hidden_from_the_old_leader_and_its_learner(void)
{
	const uint64_t learner = 1 << 3;
	unsigned granted[FAULT_KINDS] = {0};

	open_theatres();
	parse_pattern("protocol: raft, nodes: 4, voters: 3, app: kv,\n"
		      "  options: {transfer: true, membership: joint}",
		      "handover", "choose: {transfer: 1}", "");
	for (uint64_t seed = 1; seed <= 4; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		for (unsigned i = 0; i + 1 < faults_count(world()); i++) {
			const enum fault_number kind = faults_fault(world(), i)->kind;

			if (kind == FAULT_TRANSFER)
				continue;
			EQUAL(count_bits(faults_part(world(), i, 0)->processes), 2);
			CU_ASSERT(faults_part(world(), i, 1)->processes > learner);
			if (faults_state(world(), i + 1)->began < faults_state(world(), i)->ended)
				granted[kind] += faults_request_granted(world(), i + 1);
		}
		check_reproduction(seed);
	}
	CU_ASSERT(granted[FAULT_CUT] >= 2);
	CU_ASSERT(granted[FAULT_DELAY] >= 2);
	close_theatres();
}

#define ROUNDS     " --exec 'python3 rounds.py' --jobs 1 --set run.safety_only=true"
#define ROUNDS_BUG " --bug rounds.request-names-round"

static void a_replayed_request_meets_its_old_replies(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/protocols/external/python/ordeal.py "
		    "\"$HERE\"/tests/data/search/rounds.py ."),
	      0);
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: rounds, nodes: 3, app: register}\n"
		   "workload: {clients: 8, rate: 200/s, keys: 5, random_server: true}\n"
		   "run: {duration: 1s, seeds: 1..3}\nexpect: [safe]\n"
		   "nemesis: [{every: 20ms, pattern: replayed_round, for: 80ms, wait: 1ms}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots" ROUNDS), 0);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots" ROUNDS ROUNDS_BUG), 1);
	CONTAINS(shell_out(), "read-confirmation");
	EQUAL(shell("$ORDEAL fuzz --runs 300 --fail-fast --shrink-budget 1" ROUNDS ROUNDS_BUG), 1);
	CONTAINS(shell_out(), "rounds/read-confirmation/read-unconfirmed");
	shell_end();
}

static bool began_during_another_fault(unsigned number)
{
	for (unsigned i = 0; i < number; i++)
		if (faults_state(world(), i)->ended > faults_state(world(), number)->began)
			return true;
	return false;
}

static void reconfiguration_makes_requests_with_and_without_faults(void)
{
	unsigned disturbed[FAULT_KINDS] = {0}, undisturbed[FAULT_KINDS] = {0};

	open_theatres();
	parse_pattern("protocol: raft, nodes: 5, voters: 3, app: kv,\n"
		      "  options: {transfer: true, membership: joint}",
		      "reconfiguration", "choose: {crash: 1}", "");
	for (uint64_t seed = 1; seed <= 8; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		for (unsigned i = 0; i < faults_count(world()); i++) {
			unsigned *counts = began_during_another_fault(i) ? disturbed : undisturbed;

			counts[faults_fault(world(), i)->kind]++;
		}
		check_reproduction(seed);
	}
	CU_ASSERT(disturbed[FAULT_RECONFIGURE] >= 10);
	CU_ASSERT(disturbed[FAULT_TRANSFER] >= 4);
	CU_ASSERT(undisturbed[FAULT_TRANSFER] >= 2);
	close_theatres();
}

static void reconfiguration_without_any_request_leaves_an_obligation_unmet(void)
{
	static const char *const clusters[] = {
		"protocol: abd, nodes: 3, app: register",
		"protocol: raft, nodes: 3, app: kv, options: {transfer: true, membership: joint}"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		parse_pattern(clusters[i], "reconfiguration", "choose: {crash: 1}", "");
		run_seed(1);
		const struct obligation *requests = obligations_entry(&result.obligations,
								      OBLIGATION_MEMBERSHIP_CHANGES,
								      "nemesis 1: any request");

		EQUAL(requests->runs, 1);
		EQUAL(obligation_status(requests, EXTENT_RUN),
		      i ? OBLIGATION_MET : OBLIGATION_UNMET);
	}
	close_theatres();
}

static void reconfiguration_waits_while_a_voter_is_behind(void)
{
	open_theatres();
	parse_pattern(raft5, "reconfiguration", "choose: {crash: 1}",
		      "faults: [{at: 0s, isolate: n5}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(faults_count(world()), 1);
	close_theatres();
}

static void a_late_message_is_kept_across_two_failovers(void)
{
	open_theatres();
	parse_pattern(raft3, "late_message", "choose: {crash: 1}", "");
	for (uint64_t seed = 1; seed <= 6; seed++) {
		run_seed(seed);
		const struct fault_state *keeping = faults_state(world(), 0);
		enum fault_number kind = faults_fault(world(), 0)->kind;
		unsigned failovers = 0;

		CU_ASSERT(kind == FAULT_HOLD || kind == FAULT_REPLAY);
		for (unsigned i = 1; i < faults_count(world()); i++)
			failovers += faults_fault(world(), i)->kind == FAULT_PARTITION &&
				     faults_state(world(), i)->began < keeping->ended;
		CU_ASSERT(failovers >= 2);
	}
	close_theatres();
}

static void the_cluster_changes_while_acknowledgements_are_held(void)
{
	unsigned changes = 0;

	open_theatres();
	parse_pattern(raft3, "unacknowledged", "choose: {pause: 1}", "");
	for (uint64_t seed = 1; seed <= 6; seed++) {
		run_seed(seed);
		EQUAL(faults_fault(world(), 0)->kind, FAULT_HOLD);
		changes += faults_fault(world(), 1)->kind == FAULT_PAUSE;
		CU_ASSERT(faults_state(world(), 1)->began < faults_state(world(), 0)->ended);
	}
	CU_ASSERT(changes >= 2);
	close_theatres();
}

static void a_quick_restart_is_short_and_within_the_fault_model(void)
{
	open_theatres();
	parse_pattern(raft3, "quick_restart", "choose: {pause: 1}", "");
	run_seed(1);
	CU_ASSERT(count_faults(FAULT_POWER_CUT) > 0);
	for (unsigned i = 0; i < faults_count(world()); i++)
		if (faults_fault(world(), i)->kind == FAULT_POWER_CUT)
			CU_ASSERT(faults_fault(world(), i)->lasts < MS);

	/* Three-phase commit tolerates neither restarts nor partitions. */
	parse_pattern("protocol: threepc, nodes: 3, app: bank", "quick_restart",
		      "choose: {crash: 1}", "");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(faults_count(world()), count_faults(FAULT_CRASH));
	close_theatres();
}

static void a_node_restarts_while_messages_are_kept(void)
{
	open_theatres();
	parse_pattern(raft3, "restart_in_flight", "choose: {pause: 1}", "");
	for (uint64_t seed = 1; seed <= 6; seed++) {
		run_seed(seed);
		const struct fault_state *keeping = faults_state(world(), 0);
		const struct fault_state *restart = faults_state(world(), 1);

		EQUAL(faults_fault(world(), 1)->kind, FAULT_POWER_CUT);
		EQUAL(count_bits(restart->hit.processes & keeping->hit.processes), 1);
		CU_ASSERT(keeping->began < restart->began && restart->ended < keeping->ended);
	}
	close_theatres();
}

static void a_hold_with_a_type_spares_other_messages(void)
{
	static const char *const types[] = {"RequestVote", "AppendEntries"};
	char text[200];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		snprintf(text, sizeof(text),
			 "run: {duration: 2s}\n"
			 "faults: [{at: 1s, hold: leader -> rest, type: %s, for: 900ms}]\n",
			 types[i]);
		parse(raft3, text);
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(world()->observed[SAW_LEADER_ELECTED], 1 + i);
		check_reproduction(1);
	}
	close_theatres();
}

/* A counter does not tolerate the removal of the log node below it. */
static void voters_below_a_layer_do_not_change(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\nrun: {duration: 3s, seeds: 1..4}\ncluster:\n"
		   "- {group: log, protocol: raft, nodes: 3, app: none, options: {membership: "
		   "joint}}\n"
		   "- {group: top, protocol: counter, on: log, app: register}\n"
		   "nemesis: [{every: 100ms, weather: steady, choose: {reconfigure: 1}}]\n");
	EQUAL(shell("$ORDEAL run a.yaml --no-plots --jobs 1"), 3);
	CONTAINS(shell_out(), "nemesis-never-fired");
	shell_end();
}

static void invalid_patterns_and_types_are_refused(void)
{
	static const char *const cases[][2] = {
		{"nemesis: [{every: 1s, pattern: reelection, target: leader}]",
		 "\"target\" cannot be combined with \"pattern\""},
		{"nemesis: [{every: 1s, pattern: reelection, until: rare}]", "\"until\" cannot"},
		{"nemesis: [{every: 1s, pattern: reelection, burst: 2}]", "\"burst\" cannot"},
		{"nemesis: [{every: 1s, pattern: reelection, repeat: 1}]", "\"repeat\" cannot"},
		{"nemesis: [{every: 1s, pattern: handover, direction: both}]",
		 "\"direction\" cannot"},
		{"nemesis: [{every: 1s, pattern: chaos}]", "late_message"},
		{"faults: [{at: 1s, replay: n1 -> n2, type: Gossip}]", "AppendEntries"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints;
		char text[300];

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: bad\ncluster: {%s}\nrun: {duration: 2s}\n%s\n", raft3,
			 cases[i][0]);
		CU_ASSERT_PTR_NULL(contended_parse("bad", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		CONTAINS(complaints.list[0].text, cases[i][1]);
	}
}

CU_TestInfo fault_patterns_tests[] = {
	{"every pattern holds, and reproduces as scheduled faults",
	 every_pattern_holds_and_reproduces_as_scheduled_faults},
	{"reelection favours a node of the deposed minority",
	 reelection_favours_a_node_of_the_deposed_minority},
	{"a handover is hidden from the old leader and its learner",
	 a_handover_is_hidden_from_the_old_leader_and_its_learner},
	{"a replayed request meets its old replies", a_replayed_request_meets_its_old_replies},
	{"reconfiguration makes requests with and without faults",
	 reconfiguration_makes_requests_with_and_without_faults},
	{"reconfiguration without any request leaves an obligation unmet",
	 reconfiguration_without_any_request_leaves_an_obligation_unmet},
	{"reconfiguration waits while a voter is behind",
	 reconfiguration_waits_while_a_voter_is_behind},
	{"a late message is kept across two failovers",
	 a_late_message_is_kept_across_two_failovers},
	{"the cluster changes while acknowledgements are held",
	 the_cluster_changes_while_acknowledgements_are_held},
	{"a quick restart is short, and within the fault model",
	 a_quick_restart_is_short_and_within_the_fault_model},
	{"a node restarts while messages are kept", a_node_restarts_while_messages_are_kept},
	{"a hold with a type spares other messages", a_hold_with_a_type_spares_other_messages},
	{"voters below a layer do not change", voters_below_a_layer_do_not_change},
	{"invalid patterns and types are refused", invalid_patterns_and_types_are_refused},
	CU_TEST_INFO_NULL,
};
