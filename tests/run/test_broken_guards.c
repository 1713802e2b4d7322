/* Broken guards in whole runs: planted bugs, the opt-in, and the precedence of other checkers. */
#include "tests/run/stage.h"

#include "sim/check/steps/broken_guards.h"
#include "tests/cli/shell.h"

/* No node crashes, so the bug does no damage. */
#define PAXOS    "protocol: multipaxos, nodes: 3, app: register, options: {snapshot: 5}"
#define HARMLESS "bugs: [multipaxos.drops-before-durable]\nrun: {duration: 2s, strict: true}\n"

static uint64_t conditions(void)
{
	return obligations_total(&result.obligations, OBLIGATION_GUARDS_HOLD).missed;
}

static void only_the_verdict_depends_on_the_opt_in(void)
{
	open_theatres();
	parse(PAXOS, HARMLESS);
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.rule_id, RULE_COMPACTED_BEFORE_SNAPSHOT);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	EQUAL(conditions(), 0);
	uint64_t fingerprint = result.fingerprint;

	replace();
	changed.enforces_guards = false;
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	EQUAL(result.fingerprint, fingerprint);
	EQUAL(result.check.verdict[JUDGE_LOG_GUARDS], NOT_EXERCISED);
	EQUAL(conditions(), 1);
	CONTAINS(result.check.broken_guard, "discarded its entries or votes up to index 5");

	changed.enforces_guards = true;
	changed.inapplicable_checkers = (const char *const[]){"log-guards", NULL};
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(conditions(), 0);
	close_theatres();
}

static void a_later_violation_takes_precedence(void)
{
	open_theatres();
	parse(PAXOS, HARMLESS);
	replace();
	changed.request = request_asserts;
	run_seed(1);
	EQUAL(result.check.first.rule_id, RULE_ASSERTION_FAILED);
	EQUAL(result.check.violations, 1);
	EQUAL(conditions(), 0);
	CONTAINS(result.check.broken_guard, "only after the snapshot is durable");
	close_theatres();
}

static void a_scenario_about_another_checker_does_not_fail(void)
{
	static const char *const scenarios[] = {
		HARMLESS "expect: [{violation: {of: shows-safe, within: 1}}]\n",
		HARMLESS "regression: {finding: multipaxos/shows-safe/unsafe-proposal}\n"};

	open_theatres();
	for (size_t i = 0; i < sizeof(scenarios) / sizeof(scenarios[0]); i++) {
		parse(PAXOS, scenarios[i]);
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(conditions(), 1);
	}
	close_theatres();
}

/* Returns the first guard that one of the scenario's first seeds breaks, or RULE_NONE. */
static enum rule_id guard_broken_in_zoo(const char *name)
{
	const struct violation *broken = NULL;
	char path[100];

	snprintf(path, sizeof(path), "scenarios/zoo/%s.yaml", name);
	struct scenario *planted = scenario_read(path, &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(planted);
	planted->stop_on = checker_set_empty();
	for (uint64_t seed = 1; !broken && seed <= 20; seed++) {
		run_scenario(here, planted,
			     &(struct run_options){.seed = seed, .events_max = 20000}, &result);
		broken = broken_guards_first(theatre_world(here));
	}
	scenario_free(planted);
	return broken ? (enum rule_id)broken->rule_id : RULE_NONE;
}

static void each_rule_detects_a_planted_bug(void)
{
	static const char *const bugs[RULE_COUNT] = {
		[RULE_VOTE_CLEARED] = "05-step-down-clears-vote",
		[RULE_VOTED_DESPITE_LEADER] = "113-votes-during-lease",
		[RULE_APPENDED_WITHOUT_LEADER] = "95-leads-on-in-newer-term",
		[RULE_TRUNCATED_WITHOUT_CONFLICT] = "14-truncates-matching-suffix",
		[RULE_COMPACTED_BEFORE_SNAPSHOT] = "raft-compacts-before-durable",
		[RULE_RECONFIGURED_DURING_CHANGE] = "37-overlaps-changes",
		[RULE_RECONFIGURED_BEFORE_OWN_COMMIT] = "36-changes-before-own-commit",
		[RULE_PROMISED_WITHOUT_LAST_VOTE] = "e3pc-forgets-attempt",
		[RULE_PROPOSED_WITHOUT_MAJORITY] = "e3pc-asks-only-one",
		[RULE_DECIDED_WITHOUT_MAJORITY] = "paxoscommit-minority-quorum",
		[RULE_DECIDED_BEFORE_COORDINATOR] = "84-aborts-prepared"};

	open_theatres();
	for (enum rule_id rule = RULE_NONE + 1; rule < RULE_COUNT; rule++) {
		/* The built-in Raft switches at the append. tests/designs has that rule's bug. */
		if (!judges[rule_table[rule].checker].checks_guards ||
		    rule == RULE_CAMPAIGNED_BEFORE_CHANGE_APPLIED)
			continue;
		CU_ASSERT_PTR_NOT_NULL_FATAL(bugs[rule]);
		EQUAL(guard_broken_in_zoo(bugs[rule]), rule);
	}
	close_theatres();
}

static void a_report_names_the_step_before_the_damage(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run zoo/36-changes-before-own-commit --jobs 1 --no-plots"), 0);
	CONTAINS(shell_out(), "raft/configuration-overlap/disjoint-configurations");
	CONTAINS(shell_out(), "broken guard event ");
	CONTAINS(shell_out(), ": a leader may add or remove a voter");
	shell("$ORDEAL run zoo/01-vote-not-persisted --jobs 1 --no-plots | grep -c 'broken guard'");
	EQUAL(strcmp(shell_out(), "1\n"), 0);
	shell_end();
}

#define RUN_EXTERNAL                                                                               \
	"PYTHONPATH=\"$HERE\"/protocols/external/python $ORDEAL run clears_vote.yaml --no-plots"

static void an_external_node_opts_in_with_a_feature(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/guards/* ."), 0);
	EQUAL(shell(RUN_EXTERNAL), 3);
	CONTAINS(shell_out(), "(vote-cleared)");
	CONTAINS(shell_out(), "seed 1: n1 voted for n1 in term 1");
	EQUAL(shell("grep 'broken_guard.*n1 voted for n1' out/latest/verdict.json"), 0);
	EQUAL(shell(RUN_EXTERNAL " --set 'run.waive=[guard-broken]'"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "broken guard"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "vote-cleared"));
	EQUAL(shell(RUN_EXTERNAL " --exec 'python3 -B clears_vote.py enforces_guards'"), 1);
	CONTAINS(shell_out(), "clears-vote/election-guards/vote-cleared");
	EQUAL(shell("PYTHONPATH=\"$HERE\"/protocols/external/python $ORDEAL fuzz clears_vote.yaml "
		    "--runs 1 --jobs 1 --verbose --set nemesis=[] --set run.strict=false"),
	      0);
	CONTAINS(shell_out(), "enforces_guards");
	shell_end();
}

#define COMPACTS(feature) " --exec 'python3 -B compacts.py " feature "'"
#define DISCARDS_FIRST    " --bug compacts.discards-first"

static void both_names_enforce_every_guard(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/guards/* ."), 0);
	EQUAL(shell(RUN_EXTERNAL COMPACTS("enforces_guards_v2")), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "broken guard"));
	EQUAL(shell(RUN_EXTERNAL COMPACTS("enforces_guards_v2") DISCARDS_FIRST), 1);
	CONTAINS(shell_out(), "compacts/log-guards/compacted-before-snapshot");
	EQUAL(shell(RUN_EXTERNAL COMPACTS("enforces_guards") DISCARDS_FIRST), 1);
	CONTAINS(shell_out(), "compacts/log-guards/compacted-before-snapshot");
	EQUAL(shell(RUN_EXTERNAL COMPACTS("") DISCARDS_FIRST), 3);
	CONTAINS(shell_out(), "n1 discarded its log up to index 5");
	shell_end();
}

CU_TestInfo broken_guards_tests[] = {
	{"only the verdict depends on the opt-in", only_the_verdict_depends_on_the_opt_in},
	{"a later violation takes precedence", a_later_violation_takes_precedence},
	{"a scenario about another checker does not fail",
	 a_scenario_about_another_checker_does_not_fail},
	{"each rule detects a planted bug", each_rule_detects_a_planted_bug},
	{"a report names the step before the damage", a_report_names_the_step_before_the_damage},
	{"an external node opts in with a feature", an_external_node_opts_in_with_a_feature},
	{"both names of the opt-in enforce every guard", both_names_enforce_every_guard},
	CU_TEST_INFO_NULL,
};
