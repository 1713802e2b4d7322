/* Rule IDs, and the verdict "not exercised". */
#include "tests/check/court.h"

#include "sim/check/ledger.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/transactions/transactions.h"
#include "tests/tests.h"

static void rule_ids_are_unique_and_cover_every_checker(void)
{
	struct checker_set covered = checker_set_empty();

	for (unsigned rule = RULE_NONE + 1; rule < RULE_COUNT; rule++) {
		const char *id = rule_table[rule].id;

		EQUAL(rule_find(id, strlen(id)), rule);
		EQUAL(judge_named(id, strlen(id)), JUDGES);
		EQUAL(strspn(id, "abcdefghijklmnopqrstuvwxyz-"), strlen(id));
		CU_ASSERT(rule_table[rule].description[0] != '\0');
		checker_set_add(&covered, rule_table[rule].checker);
	}
	for (unsigned checker = 0; checker < JUDGES_BUILTIN; checker++)
		CU_ASSERT(checker_set_has(covered, checker));
	EQUAL(rule_find("two-leaders", 3), RULE_NONE);
}

static void safety_only_ignores_exactly_the_rules_of_liveness(void)
{
	for (enum rule_id rule = RULE_NONE + 1; rule < RULE_COUNT; rule++) {
		struct world *world = court_open(1);

		check_of(world)->setup.safety_only = true;
		check_report(world, rule, N1, "planted");
		broken_guards_conclude(world, checker_set_all(), &(struct obligations){0});
		EQUAL(check_convicted(world),
		      judges[rule_table[rule].checker].part_of != PART_OF_LIVE ||
			      rule == RULE_SNAPSHOT_ROUND_TRIP || rule == RULE_REPLAY_MISMATCH);
		court_close(world);
	}
}

static void published_rule_ids_keep_their_checkers(void)
{
	FILE *list = fopen("tests/data/checkers/rule-ids.txt", "r");
	char checker[64], id[64];
	unsigned count = 0;

	for (; list && fscanf(list, "%63s %63s", checker, id) == 2; count++) {
		enum rule_id rule = rule_find(id, strlen(id));

		CU_ASSERT(rule != RULE_NONE);
		EQUAL(rule_table[rule].checker, judge_named(checker, strlen(checker)));
	}
	CU_ASSERT(count >= JUDGES_BUILTIN);
	if (list)
		fclose(list);
}

/* Release 1.2.0 named G-nonadjacent as G2-item. The two share a rule, so finding IDs are stable. */
static void each_anomaly_has_its_own_rule(void)
{
	for (unsigned anomaly = 0; anomaly < ANOMALIES; anomaly++)
		for (unsigned other = 0; other < anomaly; other++)
			EQUAL(rule_of_anomaly(anomaly) == rule_of_anomaly(other),
			      other == ANOMALY_G_NONADJACENT && anomaly == ANOMALY_G2);
}

static void a_subject_applies_to_one_violation(void)
{
	struct world *world = court_open(3);

	check_of(world)->setup.stop_on = checker_set_of(JUDGE_VOTE_ONCE);
	check_subject(world, "put");
	check_report(world, RULE_NEVER_SUCCEEDS, NO_PROCESS, "first");
	CU_ASSERT_STRING_EQUAL(check_texts(world)->first.subject, "put");
	check_report(world, RULE_DOUBLE_VOTE, N1, "second");
	CU_ASSERT_STRING_EQUAL(check_texts(world)->first.subject, "");
	court_close(world);
}

static void every_unexercised_checker_gives_a_reason(void)
{
	struct world *world = court_open(3);

	for (unsigned checker = 0; checker < judge_count; checker++)
		CU_ASSERT_PTR_NOT_NULL(check_unexercised_reason(world, (enum judge)checker));
	check_skipped(world, JUDGE_PROGRESS, "first");
	check_skipped(world, JUDGE_PROGRESS, "second");
	check_skipped(world, JUDGE_LIVENESS, "partly");
	check_count(world, JUDGE_LIVENESS, 1);
	struct check_result result = court_result(world);

	CU_ASSERT_STRING_EQUAL(result.unknown[JUDGE_PROGRESS], "first");
	CU_ASSERT_STRING_EQUAL(result.unknown[JUDGE_LIVENESS], "");
	court_acquits(world, JUDGE_LIVENESS);
}

static void an_election_alone_exercises_no_log_or_term_checker(void)
{
	static const enum judge checkers[] = {JUDGE_LEADER_COMPLETENESS, JUDGE_LOG_TERMS,
					      JUDGE_TERM_MONOTONE};

	for (size_t i = 0; i < sizeof(checkers) / sizeof(*checkers); i++) {
		struct world *world = court_open(3);

		judged_of(world, N1)->ledger->tells_commits = false;
		judged_of(world, N1)->ledger->tells_terms = false;
		court_says(world, N1, SAW_LEADER_ELECTED, 1, 0, 0);
		court_expect_skipped(world, checkers[i]);
	}
}

static void a_single_replica_without_a_replay_does_not_exercise_convergence(void)
{
	struct world *world = court_open(3);

	judged_of(world, N1)->ledger->tells_commits = false;
	court_applies(world, N1, 1, 'a');
	check_convergence(world, 0, 1);
	court_expect_skipped(world, JUDGE_CONVERGENCE);
}

static uint64_t always_one(const struct env *env, const void *state)
{
	(void)env, (void)state;
	return 1;
}

static void conservation_is_skipped_if_the_sum_may_differ(void)
{
	enum { DEPOSITS, SHARD_NOT_HEALED, IN_DOUBT, CASES };
	static const struct model_operation acts[] = {{"read", ACT_READ}, {"add", ACT_ADD}, {0}};
	static const struct model model = {.operations = acts};
	static const struct inspector inspectors[] = {{"in_doubt", always_one, NULL}, {0}};

	for (unsigned why = 0; why < CASES; why++) {
		struct world *world = court_open(3);
		struct protocol protocol = *world->groups[0].protocol;
		struct app app = *world->groups[0].app;
		const struct app_operation operations[] = {
			{.name = "read", .reads = true},
			{.name = "add", .parts = why == DEPOSITS ? 0 : 2},
			{0}};

		app.model = &model;
		app.operations = operations;
		protocol.shards = true;
		if (why == IN_DOUBT)
			protocol.inspectors = inspectors;
		world->groups[0].app = &app;
		world->groups[0].protocol = world_process(world, N1)->protocol = &protocol;
		monitor_publish_run(world, ON_SETTLED,
				    &(struct monitor_run){.core = why == SHARD_NOT_HEALED ? 0 : 7});
		court_expect_skipped(world, JUDGE_CONSERVATION);
	}
}

CU_TestInfo rules_tests[] = {
	{"conservation is skipped if the sum may differ",
	 conservation_is_skipped_if_the_sum_may_differ},
	{"rule ids are unique and cover every checker",
	 rule_ids_are_unique_and_cover_every_checker},
	{"safety_only ignores exactly the rules of liveness",
	 safety_only_ignores_exactly_the_rules_of_liveness},
	{"published rule ids keep their checkers", published_rule_ids_keep_their_checkers},
	{"each anomaly has its own rule", each_anomaly_has_its_own_rule},
	{"a subject applies to one violation", a_subject_applies_to_one_violation},
	{"every unexercised checker gives a reason", every_unexercised_checker_gives_a_reason},
	{"an election alone exercises no log or term checker",
	 an_election_alone_exercises_no_log_or_term_checker},
	{"a single replica without a replay does not exercise convergence",
	 a_single_replica_without_a_replay_does_not_exercise_convergence},
	CU_TEST_INFO_NULL,
};
