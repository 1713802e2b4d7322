/* Replacing voters, and declarations that depend on options, in whole runs. */
#include "sim/faults/internal.h"
#include "sim/run/written.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

static const struct voters *final_voters(void)
{
	return &theatre_world(here)->groups[0].voters;
}

static unsigned fired(enum fault_number kind)
{
	const struct world *world = theatre_world(here);
	unsigned count = 0;

	for (unsigned i = 0; i < faults_count(world); i++)
		count += faults_fault(world, i)->kind == kind &&
			 faults_state(world, i)->state == FAULT_OVER;
	return count;
}

#define SIX_NODES "nodes: 6, voters: 3, app: register, "
static const char *const joint = SIX_NODES "protocol: raft, options: {membership: joint}";
static const char *const paxos = SIX_NODES "protocol: multipaxos, options: {window: 8}";

static void all_voters_can_be_replaced_at_once(void)
{
	const char *const clusters[] = {joint, paxos,
					SIX_NODES "protocol: raft, options: {membership: single}"};

	open_theatres();
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		parse(clusters[i],
		      "run: {duration: 3s}\n"
		      "faults: [{at: 1s, replace: all}, {at: 2s, reconfigure: [n5, n6]}]");
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(theatre_world(here)->groups[0].later_voters & 070, 070);
		EQUAL(final_voters()->set, 060);
		EQUAL(final_voters()->also, 0);
	}
	close_theatres();
}

static uint64_t granted(const char *subject)
{
	const struct obligation *entry = obligations_entry(&result.obligations,
							   OBLIGATION_MEMBERSHIP_CHANGES, subject);

	EQUAL(obligation_is_condition(entry) && entry->missed, !entry->met);
	return entry->met;
}

/* One `admit` finds the other pending, and the `dismiss` undoes the granted one. */
static void a_refused_change_is_a_condition(void)
{
	open_theatres();
	parse(SIX_NODES "protocol: raft, options: {membership: joint, transfer: true}",
	      "run: {duration: 3s}\nfaults: [{at: 1s, admit: n4}, {at: 1003ms, admit: n5},\n"
	      "  {at: 1500ms, dismiss: [n4, n5]}, {at: 2s, transfer: follower}]");
	run_seed(1);
	EQUAL(granted("fault 1: admit") + granted("fault 2: admit"), 1);
	EQUAL(granted("fault 3: dismiss") + granted("fault 4: transfer"), 2);
	parse(paxos, "run: {duration: 3s}\nworkload: {voters_change: 200ms}");
	run_seed(1);
	CU_ASSERT(granted("random admit") > 0);
	close_theatres();
}

static void a_replacement_needs_an_intact_spare_and_prefers_an_unused_one(void)
{
	open_theatres();
	parse(joint, "run: {duration: 3s}\n"
		     "faults: [{at: 1s, replace: n1}, {at: 1500ms, wipe: n5, for: 1ms},\n"
		     "  {at: 2s, replace: n2}]");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(final_voters()->set, 054);
	parse(joint, "run: {duration: 3s}\n"
		     "faults: [{at: 500ms, crash: n4}, {at: 1s, replace: all}]");
	run_seed(1);
	EQUAL(faults_state(theatre_world(here), 1)->state, FAULT_NEVER_FIRED);
	close_theatres();
}

static void a_replaced_node_with_a_lost_disk_leaves_the_fault_budget(void)
{
	nanoseconds since;

	open_theatres();
	parse(joint, "run: {duration: 8s}\n"
		     "nemesis: [{every: 500ms, for: 10ms, choose: {wipe: 1}, target: leader, "
		     "weather: steady}]\n"
		     "workload: {rate: 20/s, arrival: poisson, voters_replace: 700ms}");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(fired(FAULT_WIPE) >= 2);
	CU_ASSERT(fired(FAULT_REPLACE) >= 1);
	CU_ASSERT_PTR_NULL(faults_beyond(theatre_world(here), 0, CLAIM_LIVE, UINT64_MAX, &since));
	close_theatres();
}

static void a_nemesis_replaces_a_wiped_voter_first_and_only_if_chosen(void)
{
	open_theatres();
	parse(joint, "run: {duration: 2500ms}\nfaults: [{at: 1s, wipe: n2, for: 1ms}]\n"
		     "nemesis: [{every: 2s, choose: {replace: 1}, target: n3, weather: steady}]");
	run_seed(1);
	EQUAL(final_voters()->set, 015);
	parse(joint, "run: {duration: 3s}\nnemesis: [{every: 20ms, for: 1ms, swarm: false}]");
	run_seed(1);
	CU_ASSERT(fired(FAULT_ADMIT) > 0);
	EQUAL(fired(FAULT_REPLACE) + fired(FAULT_RECONFIGURE), 0);
	close_theatres();
}

static void an_operator_can_ask_each_new_leader(void)
{
	open_theatres();
	for (unsigned asks = 0; asks < 2; asks++) {
		char text[200];

		snprintf(text, sizeof(text),
			 "run: {duration: 1s}\nworkload: {clients: 0, voters_change: 1h, "
			 "voters_change_on_election: %u%%}",
			 100 * asks);
		parse("protocol: raft, nodes: 6, voters: 4, app: kv, options: {membership: single}",
		      text);
		run_seed(1);
		EQUAL(fired(FAULT_ADMIT) + fired(FAULT_DISMISS), asks);
	}
	/* The request reproduces as a scheduled fault, which minimizing depends on. */
	struct complaints complaints;
	uint64_t fingerprint = result.fingerprint;
	char *written = scenario_written(theatre_world(here), scenario, 1);

	scenario_free(scenario);
	scenario = scenario_parse("written", written, strlen(written), &complaints);
	free(written);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	EQUAL(scenario->fault_count, 1);
	run_seed(1);
	EQUAL(result.fingerprint, fingerprint);
	close_theatres();
}

static void a_core_heal_during_a_change_keeps_a_quorum_of_each_set(void)
{
	open_theatres();
	for (unsigned spare = 0; spare < 2; spare++) {
		parse("protocol: raft, nodes: 6, voters: 5, app: kv, options: {membership: joint}",
		      spare ? "run: {duration: 1001ms, heal_mode: core}\n"
			      "faults: [{at: 1s, reconfigure: [n4, n5, n6]}]"
			    : "run: {duration: 1001ms, heal_mode: core}\n"
			      "faults: [{at: 1s, reconfigure: [n5, n6]}]");
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(count_bits(faults_core(theatre_world(here))), 6 - spare);
	}
	close_theatres();
}

/* ---- Declarations ---------------------------------------------------------------------------- */

static void options_decide_which_faults_a_nemesis_injects(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 3s}\nworkload: {clients: 0, voters_change: 50ms}\n"
		     "nemesis: [{every: 20ms, for: 1ms, choose: {drop: 1}, target: leader}]");
	run_seed(1);
	EQUAL(fired(FAULT_ADMIT) + fired(FAULT_DISMISS) + fired(FAULT_TRANSFER), 0);
	CU_ASSERT(fired(FAULT_DROP) > 20);
	for (unsigned i = 0; i < faults_count(theatre_world(here)); i++)
		CU_ASSERT(!strstr(faults_fault(theatre_world(here), i)->type, "Snapshot"));
	parse("protocol: raft, nodes: 3, app: kv, options: {transfer: true}",
	      "run: {duration: 1s}\nworkload: {clients: 0, voters_change: 200ms}");
	run_seed(1);
	CU_ASSERT(fired(FAULT_TRANSFER) > 0);
	close_theatres();
}

static void a_drift_bound_applies_only_with_leases(void)
{
	const char *const drift = "run: {duration: 1s}\n"
				  "faults: [{at: 1ms, clock_drift: n1, ppm: 200000ppm}]";
	nanoseconds since;

	open_theatres();
	parse(raft3, drift);
	run_seed(1);
	CU_ASSERT_PTR_NULL(faults_beyond(theatre_world(here), 0, CLAIM_SAFE, UINT64_MAX, &since));
	parse("protocol: raft, nodes: 3, app: kv, options: {reads: lease}", drift);
	run_seed(1);
	CU_ASSERT_PTR_NOT_NULL(
		faults_beyond(theatre_world(here), 0, CLAIM_SAFE, UINT64_MAX, &since));
	close_theatres();
}

/* Returns the first error or warning. It is valid until the next call. */
static const char *first_complaint(const char *cluster, const char *more)
{
	static struct complaints complaints;
	char text[500];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: test\ncluster: {%s}\nrun: {duration: 1s}\n%s", cluster, more);
	scenario_free(contended_parse("test", text, strlen(text), &complaints));
	return complaints.count       ? complaints.list[0].text
	       : complaints.odd_count ? complaints.odd[0].text
				      : "";
}

static void requests_that_the_options_disable_are_reported(void)
{
	CONTAINS(first_complaint(raft3, "nemesis: [{every: 1s, choose: {replace: 1}}]"),
		 "excludes a membership change");
	CONTAINS(first_complaint(raft3, "workload: {voters_replace: 1s}"),
		 "raft cannot change its voters with these options");
	CONTAINS(first_complaint(joint, "workload: {voters_change_on_election: 50%}"),
		 "no effect without voters_change");
	EQUAL(strlen(first_complaint(joint, "workload: {voters_replace: 1s}")), 0);
}

CU_TestInfo replacement_tests[] = {
	{"all voters can be replaced at once", all_voters_can_be_replaced_at_once},
	{"a replacement needs an intact spare and prefers an unused one",
	 a_replacement_needs_an_intact_spare_and_prefers_an_unused_one},
	{"a replaced node with a lost disk leaves the fault budget",
	 a_replaced_node_with_a_lost_disk_leaves_the_fault_budget},
	{"a nemesis replaces a wiped voter first and only if chosen",
	 a_nemesis_replaces_a_wiped_voter_first_and_only_if_chosen},
	{"an operator can ask each new leader", an_operator_can_ask_each_new_leader},
	{"options decide which faults a nemesis injects",
	 options_decide_which_faults_a_nemesis_injects},
	{"a drift bound applies only with leases", a_drift_bound_applies_only_with_leases},
	{"requests that the options disable are reported",
	 requests_that_the_options_disable_are_reported},
	{"a core heal during a change keeps a quorum of each set",
	 a_core_heal_during_a_change_keeps_a_quorum_of_each_set},
	{"a refused change is a condition", a_refused_change_is_a_condition},
	CU_TEST_INFO_NULL,
};
