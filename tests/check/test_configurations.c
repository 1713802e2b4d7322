/* The checkers of configurations that take effect when appended. Sets are written as "1234". */
#include "sim/check/configurations.h"
#include "sim/check/overlap.h"
#include "tests/check/court.h"
#include "tests/tests.h"

static uint64_t nodes(const char *digits)
{
	uint64_t set = 0;

	for (; *digits; digits++)
		set |= (uint64_t)1 << (*digits - '1');
	return set;
}

static process_id node(char digit)
{
	return (process_id)(digit - '1');
}

static void elect(struct world *world, process_id leader, uint64_t term, const char *voters)
{
	for (const char *at = voters; *at; at++)
		court_says(world, node(*at), SAW_VOTED, term, leader, 0);
	court_rests(world);
	court_says(world, leader, SAW_LEADER_ELECTED, term, 0, 0);
}

static void replicate(struct world *world, const char *to, uint64_t term)
{
	for (const char *at = to; *at; at++)
		court_appends(world, node(*at), term, 'a');
	court_rests(world);
}

static void append_config(struct world *world, const char *to, uint64_t term, const char *set,
			  const char *old)
{
	for (const char *at = to; *at; at++) {
		process_id id = node(*at);
		struct env *env = court_begins(world, id);
		uint64_t command[] = {0, nodes(set), nodes(old)};
		uint64_t index = env_log_append(env, term, command, sizeof(command)).index;

		env_observe(env, SAW_CONFIG_ACTIVATED, index, nodes(set), nodes(old), NULL, 0);
		court_ends(world, id);
	}
	court_rests(world);
}

/* Five nodes. Node n1 leads term 1, and has committed entry 1 on all initial voters. */
static struct world *cluster_of(const char *voters)
{
	struct world *world = court_open(5);

	world->groups[0].first_voters.set = world->groups[0].voters.set = nodes(voters);
	for (const char *at = "12345"; *at; at++)
		judged_of(world, node(*at))->configuration.set = nodes(voters);
	elect(world, N1, 1, voters);
	replicate(world, "12345", 1);
	court_commits(world, N1, 1, 1, true);
	return world;
}

/* ---- Overlap --------------------------------------------------------------------------------- */

/* Node n1 is adding n5, and n2 has been elected without that entry. */
static struct world *change_interrupted(void)
{
	struct world *world = cluster_of("1234");

	append_config(world, "15", 1, "12345", "");
	elect(world, N2, 2, "234");
	replicate(world, "234", 2);
	return world;
}

static void a_change_before_the_leaders_first_commit_can_lose_the_overlap(void)
{
	struct world *world = change_interrupted();

	append_config(world, "2", 2, "234", "");
	court_convicts(world, JUDGE_CONFIGURATION_OVERLAP, N2,
		       "quorum {n3, n4} is disjoint from the quorum {n1, n2, n5}");
}

/* The deposed leader n1 appends its change before or after that of n2. */
static void without_reports_an_entry_of_the_new_term_on_a_quorum_is_committed(void)
{
	for (unsigned i = 0; i < 4; i++) {
		const bool has_quorum = i & 1, deposed_first = i & 2;
		struct world *world = cluster_of("1234");

		judged_of(world, N1)->ledger->tells_commits = false;
		if (deposed_first)
			append_config(world, "15", 1, "12345", "");
		elect(world, N2, 2, "234");
		replicate(world, has_quorum ? "234" : "23", 2);
		append_config(world, "2", 2, "234", "");
		if (!deposed_first)
			append_config(world, "1", 1, "12345", "");
		if (has_quorum)
			court_acquits(world, JUDGE_CONFIGURATION_OVERLAP);
		else
			court_expect(world, RULE_DISJOINT_CONFIGURATIONS, deposed_first ? N2 : N1);
	}
}

static void without_reports_an_entry_of_an_old_term_on_a_quorum_is_not_committed(void)
{
	struct world *world = change_interrupted();

	judged_of(world, N1)->ledger->tells_commits = false;
	elect(world, N3, 3, "234");
	append_config(world, "3", 3, "234", "");
	court_expect(world, RULE_DISJOINT_CONFIGURATIONS, N3);
}

static void a_commit_in_the_new_term_rules_out_the_interrupted_change(void)
{
	struct world *world = change_interrupted();

	court_commits(world, N2, 2, 2, true);
	append_config(world, "2", 2, "234", "");
	court_acquits(world, JUDGE_CONFIGURATION_OVERLAP);
}

static void a_deposed_leader_may_append_a_change_that_cannot_commit(void)
{
	struct world *world = cluster_of("1234");

	elect(world, N2, 2, "234");
	replicate(world, "234", 2);
	court_commits(world, N2, 2, 2, true);
	append_config(world, "2", 2, "234", "");
	append_config(world, "1", 1, "12345", "");
	court_acquits(world, JUDGE_CONFIGURATION_OVERLAP);
}

static void several_voters_change_only_through_a_committed_joint_configuration(void)
{
	struct world *world = cluster_of("123");

	append_config(world, "1", 1, "345", "");
	court_expect(world, RULE_DISJOINT_CONFIGURATIONS, N1);
	for (unsigned committed = 0; committed < 2; committed++) {
		world = cluster_of("123");
		append_config(world, "1245", 1, "345", "123");
		if (committed)
			court_commits(world, N1, 2, 1, true);
		append_config(world, "1", 1, "345", "");
		court_expect(world, committed ? RULE_NONE : RULE_DISJOINT_CONFIGURATIONS, N1);
	}
}

static bool disjoint_by_enumeration(const struct group *group, const struct voters *a,
				    const struct voters *b)
{
	for (uint64_t set = 0; set < 32; set++)
		if (voters_hold(group, a, PHASE_1, set) && voters_hold(group, b, PHASE_2, ~set))
			return true;
	return false;
}

static void the_overlap_search_agrees_with_enumeration(void)
{
	const struct group group = {.quorums = &(const struct quorums){.kind = MAJORITIES}};
	unsigned wrong = 0, disjoint = 0;
	uint64_t quorums[2];

	for (uint64_t sets = 0; sets < 1 << 20; sets += 37) {
		struct voters a = {0, sets & 31, sets >> 5 & 31},
			      b = {0, sets >> 10 & 31, sets >> 15};

		if (!a.set || !b.set)
			continue;
		bool found = overlap_check(&group, &a, &b, quorums) == OVERLAP_DISJOINT;

		disjoint += found;
		wrong += found != disjoint_by_enumeration(&group, &a, &b);
		wrong += found && (quorums[0] & quorums[1] ||
				   !voters_hold(&group, &a, PHASE_1, quorums[0]) ||
				   !voters_hold(&group, &b, PHASE_1, quorums[1]));
	}
	EQUAL(wrong, 0);
	CU_ASSERT(disjoint > 100);
	EQUAL(overlap_check(&group, &(struct voters){.set = UINT64_MAX},
			    &(struct voters){.set = UINT64_MAX >> 1}, quorums),
	      OVERLAP_ALWAYS);
}

/* ---- Elections and commits ------------------------------------------------------------------- */

static void a_sole_voter_may_commit_the_addition_of_a_second_one_but_nothing_later(void)
{
	for (uint64_t index = 2; index <= 3; index++) {
		struct world *world = cluster_of("1");

		append_config(world, "1", 1, "12", "");
		replicate(world, "1", 1);
		court_commits(world, N1, index, 1, true);
		court_expect(world, index == 2 ? RULE_NONE : RULE_COMMIT_WITHOUT_QUORUM, N1);
	}
}

static void an_election_in_a_joint_configuration_needs_both_quorums(void)
{
	static const struct {
		const char *votes;
		enum rule_id rule;
	} cases[] = {{"234", RULE_NONE},
		     {"123", RULE_ELECTED_WITHOUT_JOINT_QUORUM},
		     {"345", RULE_ELECTED_WITHOUT_JOINT_QUORUM},
		     {"3", RULE_ELECTED_WITHOUT_QUORUM}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world *world = cluster_of("123");

		append_config(world, "13", 1, "345", "123");
		elect(world, N3, 2, cases[i].votes);
		court_expect(world, cases[i].rule, N3);

		world = cluster_of("123"); /* The same, reported only with the election. */
		for (const char *at = cases[i].votes; *at; at++)
			court_says(world, node(*at), SAW_VOTED, 2, N3, 0);
		court_says(world, N3, SAW_LEADER_ELECTED, 2, nodes("345"), nodes("123"));
		court_expect(world, cases[i].rule, N3);
	}
}

static void a_candidate_without_the_joint_entry_needs_only_the_old_quorum(void)
{
	struct world *world = cluster_of("123");

	append_config(world, "1", 1, "345", "123");
	elect(world, N2, 2, "23");
	court_expect_skipped(world, JUDGE_JOINT_ELECTION);
}

static void an_uncommitted_configuration_governs_commits(void)
{
	struct world *world = cluster_of("123");

	append_config(world, "12", 1, "1234", "");
	court_commits(world, N1, 2, 1, true);
	court_convicts(world, JUDGE_COMMIT_DURABLE, N1, "in the configuration {n1, n2, n3, n4}");
	world = cluster_of("123");
	append_config(world, "123", 1, "345", "123");
	court_commits(world, N1, 2, 1, true);
	court_expect(world, RULE_COMMIT_WITHOUT_QUORUM, N1);

	world = cluster_of("1234"); /* It also governs the entries before it. */
	replicate(world, "12", 1);
	append_config(world, "1", 1, "123", "");
	court_commits(world, N1, 2, 1, true);
	court_acquits(world, JUDGE_COMMIT_DURABLE);
}

static void progress_needs_a_quorum_of_a_pending_configuration(void)
{
	struct world *world = cluster_of("123");

	append_config(world, "1", 1, "1234", "");
	CU_ASSERT_FALSE(configurations_have_quorums(world, 0, nodes("12")));
	CU_ASSERT_TRUE(configurations_have_quorums(world, 0, nodes("124")));
	court_close(world);
}

/* ---- The active configuration ---------------------------------------------------------------- */

static void truncation_rolls_the_configuration_back(void)
{
	for (unsigned rolls_back = 0; rolls_back < 2; rolls_back++) {
		struct world *world = change_interrupted();
		struct env *env = court_begins(world, N5);

		env_log_truncate(env, 2);
		if (rolls_back)
			env_observe(env, SAW_CONFIG_ACTIVATED, 0, nodes("1234"), 0, NULL, 0);
		court_ends(world, N5);
		court_expect(world, rolls_back ? RULE_NONE : RULE_STALE_CONFIGURATION, N5);
	}
}

static void a_restart_must_not_lose_an_uncommitted_configuration(void)
{
	struct world *world = change_interrupted();

	court_restarts(world, N3);
	court_restarts(world, N5);
	court_convicts(world, JUDGE_ACTIVE_CONFIGURATION, N5,
		       "used the configuration {n1, n2, n3, n4}, but");
}

static void a_snapshot_replaces_a_conflicting_configuration(void)
{
	for (unsigned replaces = 0; replaces < 2; replaces++) {
		struct world *world = change_interrupted();
		uint64_t image = 0;

		court_commits(world, N2, 2, 2, true);
		struct env *env = court_begins(world, N5);

		env_app_restore(env, 2, &image, sizeof(image));
		if (replaces) /* with the snapshot's index in place of the entry's */
			env_observe(env, SAW_CONFIG_ACTIVATED, 2, nodes("1234"), 0, NULL, 0);
		court_ends(world, N5);
		court_expect(world, replaces ? RULE_NONE : RULE_STALE_CONFIGURATION, N5);
	}
}

static void a_stored_snapshot_supplies_the_configuration_of_a_shorter_log(void)
{
	struct world *world = cluster_of("123");

	append_config(world, "124", 1, "1234", "");
	court_commits(world, N1, 2, 1, true);
	struct env *env = court_begins(world, N3);

	env_snapshot_stage(env, 0, "image", 5);
	env_snapshot_commit(env, 2, 5, NULL, 0);
	env_log_discard(env, 2);
	env_observe(env, SAW_CONFIG_ACTIVATED, 2, nodes("1234"), 0, NULL, 0);
	judged_of(world, N3)->applied = 2; /* as after a failed write of an applied entry */
	court_ends(world, N3);
	court_acquits(world, JUDGE_ACTIVE_CONFIGURATION);
}

/* Node n1 created entry 2 of term 1. The configuration at that index is in entry 2 of term 2. */
static void a_snapshot_attaches_no_configuration_to_an_entry_that_it_replaces(void)
{
	struct world *world = cluster_of("123");
	uint64_t image = 0;

	replicate(world, "1515", 1);
	court_says(world, N1, SAW_LEADER_STEPPED_DOWN, 1, 0, 0);
	elect(world, N2, 2, "23");
	append_config(world, "234", 2, "1234", "");
	replicate(world, "234", 2);
	court_commits(world, N2, 3, 2, true);
	struct env *env = court_begins(world, N1);

	env_log_truncate(env, 3);
	env_log_discard(env, 3);
	env_app_restore(env, 3, &image, sizeof(image));
	env_observe(env, SAW_CONFIG_ACTIVATED, 2, nodes("1234"), 0, NULL, 0);
	court_ends(world, N1);
	replicate(world, "5", 1);
	court_acquits(world, JUDGE_ACTIVE_CONFIGURATION);
}

static void an_entry_that_was_corrupted_after_its_acknowledgement_still_counts(void)
{
	struct world *world = cluster_of("123");

	replicate(world, "12", 1);
	CU_ASSERT_TRUE(world_disk_rot(world, N2, STORE_LOG, 2));
	env_log_discard(court_begins(world, N2), 1);
	court_ends(world, N2);
	court_restarts(world, N2); /* The crash undoes the discard. */
	EQUAL(judged_of(world, N2)->last, 1);
	court_commits(world, N1, 2, 1, true);
	court_acquits(world, JUDGE_COMMIT_DURABLE);
}

static void a_conflicting_suffix_must_go_before_the_prefix_does(void)
{
	for (unsigned truncates = 0; truncates < 2; truncates++) {
		struct world *world = cluster_of("123");
		uint64_t image = 0;

		court_log(world, N1, "bc", "11");
		elect(world, N2, 2, "23");
		replicate(world, "23", 2);
		court_commits(world, N2, 2, 2, true);
		court_says(world, N1, SAW_LEADER_STEPPED_DOWN, 1, 0, 0);
		env_app_restore(court_begins(world, N1), 2, &image, sizeof(image));
		court_ends(world, N1);
		if (truncates)
			court_truncates(world, N1, 2);
		env_log_discard(court_begins(world, N1), 2);
		court_ends(world, N1);
		court_log(world, N1, "d", "2");
		court_expect(world, truncates ? RULE_NONE : RULE_CONFLICTING_SUFFIX_KEPT, N1);
	}
}

/* ---- Snapshots ------------------------------------------------------------------------------- */

/* Entry 2 has added n4, and entry 3 is a pending removal. Nodes n1 and n2 have applied 1 and 2. */
static struct world *ready_for_snapshot(void)
{
	struct world *world = cluster_of("123");
	size_t size;

	append_config(world, "1234", 1, "1234", "");
	for (const char *at = "12"; *at; at++) {
		process_id id = node(*at);

		court_commits(world, id, 2, 1, id == N1);
		court_applies(world, id, 1, 'a');
		env_apply(court_begins(world, id), 2, NULL, 0, &size);
		court_ends(world, id);
	}
	append_config(world, "1", 1, "124", "");
	return world;
}

static uint64_t take(struct world *world, process_id id, uint64_t label, const char *voters,
		     const char *sessions)
{
	struct env *env = court_begins(world, id);
	uint64_t image;
	size_t size;

	memcpy(&image, env_app_image(env, &size), sizeof(image));
	env_observe(env, SAW_SNAPSHOT_TAKEN, label, nodes(voters), 0, sessions, strlen(sessions));
	court_ends(world, id);
	return image;
}

static void install(struct world *world, uint64_t image, const char *voters, const char *sessions)
{
	struct env *env = court_begins(world, N5);

	env_app_restore(env, 2, &image, sizeof(image));
	env_observe(env, SAW_CONFIG_ACTIVATED, 2, nodes("1234"), 0, NULL, 0);
	env_observe(env, SAW_SNAPSHOT_RESTORED, 2, nodes(voters), 0, sessions, strlen(sessions));
	court_ends(world, N5);
}

static void a_snapshot_may_report_only_some_of_its_contents(void)
{
	struct world *world = ready_for_snapshot();

	take(world, N2, 2, "", "");
	install(world, take(world, N1, 2, "1234", "sessions"), "1234", "sessions");
	court_acquits(world, JUDGE_SNAPSHOT_CONTENTS);
}

static void a_snapshot_may_be_reported_after_later_commands_were_applied(void)
{
	struct world *world = ready_for_snapshot();
	size_t size;

	env_app_image(court_begins(world, N1), &size);
	court_ends(world, N1);
	append_config(world, "24", 1, "124", "");
	court_commits(world, N1, 3, 1, true);
	env_apply(court_begins(world, N1), 3, NULL, 0, &size);
	court_ends(world, N1);
	take(world, N1, 3, "124", "");
	court_says(world, N1, SAW_SNAPSHOT_TAKEN, 2, nodes("1234"), 0);
	court_acquits(world, JUDGE_SNAPSHOT_CONTENTS);
}

static void a_new_image_must_not_reuse_an_old_index(void)
{
	struct world *world = ready_for_snapshot();
	size_t size;

	take(world, N1, 2, "", "");
	append_config(world, "24", 1, "124", "");
	court_commits(world, N1, 3, 1, true);
	env_apply(court_begins(world, N1), 3, NULL, 0, &size);
	court_ends(world, N1);
	take(world, N1, 2, "", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_INDEX, N1);
}

static void each_wrong_part_of_a_snapshot_is_detected(void)
{
	struct world *world = ready_for_snapshot();

	take(world, N1, 3, "", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_INDEX, N1);
	world = ready_for_snapshot();
	take(world, N1, 2, "124", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_CONFIGURATION, N1);
	world = ready_for_snapshot();
	install(world, take(world, N1, 2, "1234", ""), "123", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_CONFIGURATION, N5);
	world = ready_for_snapshot();
	install(world, take(world, N1, 2, "1234", "sessions"), "1234", "none");
	court_expect(world, RULE_SNAPSHOT_WRONG_SESSIONS, N5);
	world = ready_for_snapshot();
	++*(uint64_t *)world_process(world, N1)->app;
	take(world, N1, 2, "", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_STATE, N1);
	world = ready_for_snapshot();
	install(world, 7, "", "");
	court_expect(world, RULE_SNAPSHOT_WRONG_STATE, N5);
}

/* ---- Learners -------------------------------------------------------------------------------- */

static uint64_t see_learners(const struct env *env, const void *state)
{
	(void)env, (void)state;
	return nodes("4");
}

/* Returns the reason why the cluster has not settled if only `applying` apply entry 1. */
static unsigned settles(const char *applying, bool names_learners)
{
	struct world *world = cluster_of("123");
	struct protocol protocol = *world->groups[0].protocol;
	const struct inspector inspectors[] = {protocol.inspectors[0],
					       protocol.inspectors[1],
					       {"learners", see_learners, NULL},
					       {0}};
	struct unsettled unsettled;

	if (names_learners)
		protocol.inspectors = inspectors;
	world->groups[0].protocol = world_process(world, N1)->protocol = &protocol;
	court_state(world, N1)->leads = true;
	for (const char *at = applying; *at; at++) {
		process_id id = node(*at);

		court_commits(world, id, 1, 1, id == N1);
		court_applies(world, id, 1, 'a');
	}
	check_settled(world, 0, nodes("12345"), 0, &unsettled);
	court_close(world);
	return unsettled.rule_id;
}

static void learners_must_converge_and_idle_spares_need_not(void)
{
	EQUAL(settles("1234", true), RULE_NONE);
	EQUAL(settles("1235", true), RULE_REPLICA_LAGS);
	EQUAL(settles("1234", false), RULE_REPLICA_LAGS);
	EQUAL(settles("12345", false), RULE_NONE);
}

CU_TestInfo configurations_tests[] = {
	{"without reports, an entry of the new term on a quorum is committed",
	 without_reports_an_entry_of_the_new_term_on_a_quorum_is_committed},
	{"without reports, an entry of an old term on a quorum is not committed",
	 without_reports_an_entry_of_an_old_term_on_a_quorum_is_not_committed},
	{"a change before the leader's first commit can lose the overlap",
	 a_change_before_the_leaders_first_commit_can_lose_the_overlap},
	{"a commit in the new term rules out the interrupted change",
	 a_commit_in_the_new_term_rules_out_the_interrupted_change},
	{"a deposed leader may append a change that cannot commit",
	 a_deposed_leader_may_append_a_change_that_cannot_commit},
	{"several voters change only through a committed joint configuration",
	 several_voters_change_only_through_a_committed_joint_configuration},
	{"the overlap search agrees with enumeration", the_overlap_search_agrees_with_enumeration},
	{"a sole voter may commit the addition of a second one but nothing later",
	 a_sole_voter_may_commit_the_addition_of_a_second_one_but_nothing_later},
	{"an election in a joint configuration needs both quorums",
	 an_election_in_a_joint_configuration_needs_both_quorums},
	{"a candidate without the joint entry needs only the old quorum",
	 a_candidate_without_the_joint_entry_needs_only_the_old_quorum},
	{"an uncommitted configuration governs commits",
	 an_uncommitted_configuration_governs_commits},
	{"progress needs a quorum of a pending configuration",
	 progress_needs_a_quorum_of_a_pending_configuration},
	{"truncation rolls the configuration back", truncation_rolls_the_configuration_back},
	{"a restart must not lose an uncommitted configuration",
	 a_restart_must_not_lose_an_uncommitted_configuration},
	{"a snapshot replaces a conflicting configuration",
	 a_snapshot_replaces_a_conflicting_configuration},
	{"a snapshot may report only some of its contents",
	 a_snapshot_may_report_only_some_of_its_contents},
	{"a snapshot may be reported after later commands were applied",
	 a_snapshot_may_be_reported_after_later_commands_were_applied},
	{"a new image must not reuse an old index", a_new_image_must_not_reuse_an_old_index},
	{"each wrong part of a snapshot is detected", each_wrong_part_of_a_snapshot_is_detected},
	{"learners must converge and idle spares need not",
	 learners_must_converge_and_idle_spares_need_not},
	{"a conflicting suffix must go before the prefix does",
	 a_conflicting_suffix_must_go_before_the_prefix_does},
	{"a stored snapshot supplies the configuration of a shorter log",
	 a_stored_snapshot_supplies_the_configuration_of_a_shorter_log},
	{"a snapshot attaches no configuration to an entry that it replaces",
	 a_snapshot_attaches_no_configuration_to_an_entry_that_it_replaces},
	{"an entry that was corrupted after its acknowledgement still counts",
	 an_entry_that_was_corrupted_after_its_acknowledgement_still_counts},
	CU_TEST_INFO_NULL,
};
