/* Canaries of commits.c: commit-durable, commit-rule, commit-monotone, leader-completeness. */
#include "tests/check/court.h"
#include "tests/tests.h"

/* ---- commit-durable -------------------------------------------------------------------------- */

static void an_entry_on_a_majority_of_disks_may_be_committed(void)
{
	struct world *world = court_open(5);

	court_log(world, N1, "a", "1");
	court_log(world, N2, "a", "1");
	court_log(world, N3, "a", "1");
	world_crash_now(world, N2); /* its disk still counts */
	world_crash_now(world, N3);
	court_commits(world, N1, 1, 1, true);
	court_acquits(world, JUDGE_COMMIT_DURABLE);
}

static void an_entry_on_a_minority_of_disks_may_not_be_committed(void)
{
	struct world *world = court_open(5);

	court_log(world, N1, "a", "1");
	court_log(world, N4, "a", "1");
	court_appends(world, N5, 1, 'a'); /* not durable yet */
	court_commits(world, N1, 1, 1, true);
	court_convicts(
		world, JUDGE_COMMIT_DURABLE, N1,
		"n1 appended entry 1 of term 1 (event 1 at 0.000 s), then n1 committed "
		"entry 1 while it was durable on 2 of 5 nodes (n1, n4) (event 6 at 0.002 s)");
}

static void an_entry_that_was_removed_again_is_not_held(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_log(world, N2, "ab", "11");
	court_truncates(world, N2, 2);
	court_commits(world, N1, 2, 1, true);
	court_convicts(world, JUDGE_COMMIT_DURABLE, N1,
		       "n1 appended entry 2 of term 1 (event 2 at 0.000 s), then n1 committed "
		       "entry 2 while it was durable on 1 of 3 nodes (n1) (event 10 at 0.004 s)");
}

static void a_holder_that_removes_what_others_committed_is_convicted(void)
{
	struct world *world = court_open(5);

	court_log(world, N1, "ab", "11");
	court_log(world, N2, "ab", "11");
	court_log(world, N3, "ab", "11");
	court_log(world, N4, "ab", "11");
	court_commits(world, N1, 2, 1, true);
	court_truncates(world, N4, 2);
	court_acquits(world, JUDGE_COMMIT_DURABLE); /* three still hold it */
	world = court_open(5);
	court_log(world, N1, "ab", "11");
	court_log(world, N2, "ab", "11");
	court_log(world, N3, "ab", "11");
	court_commits(world, N1, 2, 1, true);
	court_truncates(world, N3, 2);
	court_convicts(world, JUDGE_COMMIT_DURABLE, N3,
		       "n1 committed entry 2 (event 13 at 0.006 s), then n3 removed entry 2, "
		       "leaving it durable on 2 of 5 nodes (n1, n2) (event 14 at 0.006 s)");
}

/* It has committed so much itself, and appends `again` in the same handler, in place of "bc". */
static struct world *n3_replaces(uint64_t committed, const char *again, bool as_one)
{
	struct world *world = court_open(3);

	court_log(world, N1, "abc", "111");
	court_log(world, N3, "abc", "111");
	court_commits(world, N1, 3, 1, true);
	if (committed)
		court_commits(world, N3, committed, 1, false);
	struct env *env = court_begins(world, N3);
	ticket_t first = env_log_truncate(env, 2);

	for (; *again; again++) {
		uint8_t command[sizeof(struct command_head) + 1] = {0};

		command[sizeof(command) - 1] = (uint8_t)*again;
		env_log_append(env, 1, command, sizeof(command));
	}
	if (as_one)
		env_write_as_one(env, first);
	court_ends(world, N3);
	return world;
}

static void what_is_put_back_in_the_same_write_was_never_removed(void)
{
	struct world *world = n3_replaces(0, "bcd", true);

	court_commits(world, N1, 3, 1, true); /* it counts all the while */
	court_acquits(world, JUDGE_COMMIT_DURABLE);
	court_convicts(n3_replaces(0, "bcd", false), JUDGE_COMMIT_DURABLE, N3,
		       "then n3 removed entry 2, leaving it durable on 1 of 3 nodes (n1)");
	court_convicts(n3_replaces(0, "b", true), JUDGE_COMMIT_DURABLE, N3,
		       "then n3 removed entry 3, leaving it durable on 1 of 3 nodes (n1)");
	court_acquits(n3_replaces(3, "bc", true), JUDGE_STATE_MACHINE_SAFETY);
	court_convicts(n3_replaces(3, "bc", false), JUDGE_STATE_MACHINE_SAFETY, N3,
		       "then n3 truncated its log from index 2");
	court_convicts(n3_replaces(3, "b", true), JUDGE_STATE_MACHINE_SAFETY, N3,
		       "then n3 truncated its log from index 3");
}

/* N3 has committed "abc". In one atomic write, it replaces "bc" by `again` and compacts its log. */
static struct world *n3_replaces_and_compacts(const char *again, uint64_t snapshot)
{
	struct world *world = court_open(3);

	court_log(world, N1, "abc", "111");
	court_log(world, N3, "abc", "111");
	court_commits(world, N1, 3, 1, true);
	court_commits(world, N3, 3, 1, false);
	struct env *env = court_begins(world, N3);
	ticket_t first = env_log_truncate(env, 2);

	for (; *again; again++) {
		uint8_t command[sizeof(struct command_head) + 1] = {0};

		command[sizeof(command) - 1] = (uint8_t)*again;
		env_log_append(env, 1, command, sizeof(command));
	}
	env_snapshot_commit(env, snapshot, 0, NULL, 0);
	env_log_discard(env, snapshot);
	env_write_as_one(env, first);
	court_ends(world, N3);
	return world;
}

static void an_atomic_write_may_truncate_and_discard(void)
{
	court_acquits(n3_replaces_and_compacts("", 20), JUDGE_STATE_MACHINE_SAFETY);
	court_acquits(n3_replaces_and_compacts("bc", 2), JUDGE_STATE_MACHINE_SAFETY);
	court_convicts(n3_replaces_and_compacts("b", 2), JUDGE_STATE_MACHINE_SAFETY, N3,
		       "then n3 truncated its log from index 3");
}

static void a_lost_disk_may_have_held_it(void)
{
	for (unsigned members = 3; members <= 5; members += 2) {
		struct world *world = court_open(members);

		court_log(world, N1, "a", "1");
		court_log(world, N2, "a", "1");
		world_crash_now(world, N2);
		world_wipe(world, N2);
		court_commits(world, N1, 1, 1, true);
		if (members == 3)
			court_acquits(world, JUDGE_COMMIT_DURABLE);
		else
			court_convicts(world, JUDGE_COMMIT_DURABLE, N1,
				       "while it was durable on 1 of 5 nodes (n1) (event");
	}
}

static void a_leader_that_does_not_say_so_is_judged_as_one(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_says(world, N1, SAW_LEADER_ELECTED, 1, 0, 0);
	court_commits(world, N1, 2, 1, false);
	court_convicts(world, JUDGE_COMMIT_DURABLE, N1, "durable on 1 of 3 nodes");
}

/* ---- commit-rule ----------------------------------------------------------------------------- */

static void a_leader_commits_entries_of_its_own_term(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "12");
	court_log(world, N2, "ab", "12");
	court_commits(world, N1, 2, 2, true);
	court_acquits(world, JUDGE_COMMIT_RULE);
}

static void a_leader_that_commits_an_older_entry_by_count_is_convicted(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "12");
	court_log(world, N2, "a", "1");
	court_commits(world, N1, 1, 2, true);
	court_convicts(world, JUDGE_COMMIT_RULE, N1,
		       "n1 appended entry 1 in term 1 (event 1 at 0.000 s), then n1 advanced its "
		       "commit index to 1 as leader of term 2 (event 7 at 0.003 s)");
}

/* It has learnt of a later term, and its disk is still at work on that: it leads no more. */
static void a_leader_of_an_earlier_term_commits_as_a_follower(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "a", "1");
	court_log(world, N2, "a", "1");
	court_says(world, N1, SAW_LEADER_ELECTED, 1, 0, 0);
	struct env *env = court_begins(world, N1);
	uint64_t term = 2;

	env_cell_put(env, 0, &term, sizeof(term));
	env_observe(env, SAW_TERM_ENTERED, term, 0, 0, NULL, 0);
	env_observe(env, SAW_COMMIT_ADVANCED, 1, term, false, NULL, 0);
	court_ends(world, N1);
	court_acquits(world, JUDGE_COMMIT_MONOTONE);
}

/* ---- commit-monotone ------------------------------------------------------------------------- */

static void a_commit_index_may_begin_anew_after_a_restart(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_commits(world, N1, 2, 1, false);
	court_restarts(world, N1);
	court_commits(world, N1, 1, 1, false);
	court_commits(world, N1, 2, 1, false);
	court_acquits(world, JUDGE_COMMIT_MONOTONE);
}

static void a_commit_index_that_falls_is_convicted(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_commits(world, N1, 2, 1, false);
	court_commits(world, N1, 1, 1, false);
	court_convicts(world, JUDGE_COMMIT_MONOTONE, N1,
		       "n1 advanced its commit index to 2 (event 5 at 0.002 s), then n1 moved its "
		       "commit index back to 1 (event 6 at 0.002 s)");
}

static void a_handler_may_apply_before_it_tells_that_it_committed(void)
{
	struct world *world = court_open(3);
	size_t size;

	court_log(world, N1, "a", "1");
	struct env *env = court_begins(world, N1);

	env_apply(env, 1, NULL, 0, &size);
	env_observe(env, SAW_COMMIT_ADVANCED, 1, 1, false, NULL, 0);
	court_ends(world, N1);
	court_acquits(world, JUDGE_COMMIT_MONOTONE);
}

static void a_commit_explains_no_more_than_its_index(void)
{
	struct world *world = court_open(3);
	size_t size;

	court_log(world, N1, "ab", "11");
	struct env *env = court_begins(world, N1);

	env_apply(env, 1, NULL, 0, &size);
	env_apply(env, 2, NULL, 0, &size);
	env_observe(env, SAW_COMMIT_ADVANCED, 1, 1, false, NULL, 0);
	court_ends(world, N1);
	court_convicts(world, JUDGE_COMMIT_MONOTONE, N1,
		       "n1 applied entry 2 with its commit index at 1");
}

static void what_is_applied_beyond_the_commit_index_is_convicted(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_commits(world, N1, 1, 1, false);
	court_applies(world, N1, 1, 'a');
	court_applies(world, N1, 2, 'b');
	court_convicts(world, JUDGE_COMMIT_MONOTONE, N1,
		       "n1 applied entry 2 with its commit index at 1");
}

/* ---- leader-completeness --------------------------------------------------------------------- */

static void a_leader_that_holds_what_was_committed_passes(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	court_log(world, N2, "abc", "112");
	court_commits(world, N1, 2, 1, true);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_acquits(world, JUDGE_LEADER_COMPLETENESS);
}

static void a_leader_that_lacks_what_was_committed_is_convicted(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "abc", "111");
	court_log(world, N3, "abc", "111");
	court_log(world, N2, "ax", "12");
	court_commits(world, N1, 3, 1, true);
	court_says(world, N2, SAW_LEADER_ELECTED, 3, 0, 0);
	court_convicts(world, JUDGE_LEADER_COMPLETENESS, N2,
		       "n1 committed entry 2 in term 1 (event 15 at 0.006 s), then n2 was elected "
		       "leader of term 3 without entry 2 (event 16 at 0.006 s)");
}

static void a_leader_of_an_older_term_need_not_hold_what_later_terms_committed(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "15");
	court_log(world, N2, "ab", "15");
	court_log(world, N3, "a", "1");
	court_commits(world, N1, 2, 5, true);
	court_says(world, N3, SAW_LEADER_ELECTED, 4, 0, 0); /* its votes came late */
	court_expect_skipped(world, JUDGE_LEADER_COMPLETENESS);
}

static void a_late_commit_convicts_the_leader_that_was_elected_without_it(void)
{
	struct world *world = court_open(5);

	court_log(world, N1, "ab", "11");
	court_log(world, N2, "ab", "11");
	court_log(world, N3, "ab", "11");
	court_log(world, N4, "a", "1");
	court_says(world, N4, SAW_LEADER_ELECTED, 2, 0, 0);
	court_appends(world, N4, 2, 'c');
	court_commits(world, N1, 2, 1, true);
	court_convicts(world, JUDGE_LEADER_COMPLETENESS, N1,
		       "n4 was elected leader of term 2 without entry 2 (event 15 at 0.007 s), "
		       "then n1 committed entry 2 in term 1 (event 17 at 0.007 s)");
}

static void a_wiped_node_counts_only_for_entries_that_it_held(void)
{
	struct world *world = court_open(3);

	court_log(world, N2, "a", "1");
	world_crash_now(world, N2);
	world_wipe(world, N2);
	court_log(world, N1, "ab", "11");
	court_commits(world, N1, 1, 1, true);
	court_commits(world, N1, 2, 1, true);
	court_expect(world, RULE_COMMIT_WITHOUT_QUORUM, N1);
}

static void a_follower_that_commits_first_needs_a_quorum(void)
{
	for (unsigned holders = 2; holders <= 3; holders++) {
		struct world *world = court_open(5);

		court_says(world, N1, SAW_LEADER_ELECTED, 1, 0, 0);
		for (unsigned id = 0; id < holders; id++)
			court_log(world, (process_id)id, "a", "1");
		court_commits(world, N2, 1, 1, false);
		court_expect(world, holders == 2 ? RULE_COMMIT_WITHOUT_QUORUM : RULE_NONE, N2);
	}
}

static void a_bootstrap_entry_may_be_committed_before_any_election(void)
{
	struct world *world = court_open(3);

	court_log(world, N1, "a", "1");
	court_commits(world, N1, 1, 1, false);
	court_expect_skipped(world, JUDGE_COMMIT_DURABLE);
}

static void a_sole_voter_may_commit_an_entry_of_an_old_term(void)
{
	struct world *world = court_open(1);

	court_log(world, N1, "a", "1");
	court_commits(world, N1, 1, 2, true);
	court_expect_skipped(world, JUDGE_COMMIT_RULE);
}

CU_TestInfo commits_tests[] = {
	{"an atomic write may truncate and discard", an_atomic_write_may_truncate_and_discard},
	{"an entry on a majority of disks may be committed",
	 an_entry_on_a_majority_of_disks_may_be_committed},
	{"an entry on a minority of disks may not be committed",
	 an_entry_on_a_minority_of_disks_may_not_be_committed},
	{"an entry that was removed again is not held",
	 an_entry_that_was_removed_again_is_not_held},
	{"a holder that removes what others committed is convicted",
	 a_holder_that_removes_what_others_committed_is_convicted},
	{"what is put back in the same write was never removed",
	 what_is_put_back_in_the_same_write_was_never_removed},
	{"a lost disk may have held what is committed", a_lost_disk_may_have_held_it},
	{"a leader that does not say so is judged as one",
	 a_leader_that_does_not_say_so_is_judged_as_one},
	{"a leader commits entries of its own term", a_leader_commits_entries_of_its_own_term},
	{"a leader that commits an older entry by count is convicted",
	 a_leader_that_commits_an_older_entry_by_count_is_convicted},
	{"a leader of an earlier term commits as a follower",
	 a_leader_of_an_earlier_term_commits_as_a_follower},
	{"a commit index may begin anew after a restart",
	 a_commit_index_may_begin_anew_after_a_restart},
	{"a commit index that falls is convicted", a_commit_index_that_falls_is_convicted},
	{"a handler may apply before it tells that it committed",
	 a_handler_may_apply_before_it_tells_that_it_committed},
	{"a commit explains no more than its index", a_commit_explains_no_more_than_its_index},
	{"what is applied beyond the commit index is convicted",
	 what_is_applied_beyond_the_commit_index_is_convicted},
	{"a leader that holds what was committed passes",
	 a_leader_that_holds_what_was_committed_passes},
	{"a leader that lacks what was committed is convicted",
	 a_leader_that_lacks_what_was_committed_is_convicted},
	{"a leader of an older term need not hold what later terms committed",
	 a_leader_of_an_older_term_need_not_hold_what_later_terms_committed},
	{"a late commit convicts the leader that was elected without it",
	 a_late_commit_convicts_the_leader_that_was_elected_without_it},
	{"a wiped node counts only for entries that it held",
	 a_wiped_node_counts_only_for_entries_that_it_held},
	{"a follower that commits first needs a quorum",
	 a_follower_that_commits_first_needs_a_quorum},
	{"a bootstrap entry may be committed before any election",
	 a_bootstrap_entry_may_be_committed_before_any_election},
	{"a sole voter may commit an entry of an old term",
	 a_sole_voter_may_commit_an_entry_of_an_old_term},
	CU_TEST_INFO_NULL,
};
