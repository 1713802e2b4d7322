/* Atomic commitment: who is convicted, of members that each keep keys, and of those of a shard. */
#include "tests/check/court.h"

#include "sim/check/ledger.h"
#include "tests/tests.h"

enum { TXN = 7, KEY = 1 };

static struct world *participants(void)
{
	court_own_logs = true;
	struct world *world = court_open(3);

	court_own_logs = false;
	return world;
}

/* Its members say the same, one after the other, as their log reaches them. */
static struct world *shard(void)
{
	court_is_a_shard = true;
	struct world *world = court_open(3);

	court_is_a_shard = false;
	return world;
}

static void votes(struct world *world, process_id id)
{
	court_says(world, id, SAW_LOCKED, KEY, TXN, true);
	court_says(world, id, SAW_TXN_VOTED, TXN, VOTES_YES, 0);
}

static void decides(struct world *world, process_id id, bool commit)
{
	court_says(world, id, SAW_TXN_DECIDED, TXN, commit, false);
	court_says(world, id, SAW_UNLOCKED, KEY, TXN, 0);
}

static void all_participants_must_vote_for_it(void)
{
	struct world *world = participants();

	votes(world, N1);
	court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, 0);
	decides(world, N1, true);
	court_convicts(world, JUDGE_UNANIMITY, N1,
		       "committed transaction 7 without the vote of n2");
}

static void a_prepared_transaction_has_a_tentative_place(void)
{
	enum { REQUEST = 9 };
	struct world *world = participants();

	votes(world, N1);
	court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, REQUEST);
	EQUAL(check_undecided_hint(world, REQUEST), 0);
	votes(world, N2);
	EQUAL(check_order_hint(world, REQUEST), 0);
	uint64_t place = check_undecided_hint(world, REQUEST);

	CU_ASSERT(place != 0);
	decides(world, N1, true);
	EQUAL(check_order_hint(world, REQUEST), place);
	EQUAL(check_undecided_hint(world, REQUEST), 0);
	court_acquits(world, JUDGE_UNANIMITY);
}

/* But who has heard nothing for a while may take another one for dead. */
static void what_all_have_voted_for_commits(void)
{
	for (unsigned alarms = 0; alarms < 2; alarms++) {
		struct world *world = participants();

		votes(world, N1);
		votes(world, N2);
		court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, 0);
		world->counters.timers += alarms;
		decides(world, N1, false);
		if (alarms)
			court_expect_skipped(world, JUDGE_UNANIMITY);
		else
			court_convicts(
				world, JUDGE_UNANIMITY, N1,
				"aborted transaction 7 although every participant voted for it");
	}
}

/* But for who was told to abort, and who has only read: a crash has taken his locks. */
static void a_yes_is_no_more_taken_back_than_a_no(void)
{
	static const struct {
		enum txn_vote first, then;
		bool aborts, convicts;
	} cases[] = {{VOTES_YES, VOTES_NO, false, true},
		     {VOTES_NO, VOTES_YES, false, true},
		     {VOTES_YES, VOTES_NO, true, false},
		     {ONLY_HAS_READ, VOTES_NO, false, false}};

	for (unsigned i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct world *world = participants();

		court_says(world, N1, SAW_TXN_VOTED, TXN, cases[i].first, 0);
		if (cases[i].aborts)
			court_says(world, N1, SAW_TXN_DECIDED, TXN, false, false);
		court_says(world, N1, SAW_TXN_VOTED, TXN, cases[i].then, 0);
		votes(world, N2);
		court_says(world, N2, SAW_TXN_BEGUN, TXN, 2, 0);
		if (cases[i].convicts) {
			court_convicts(world, JUDGE_UNANIMITY, N1, "must not change its vote");
		} else {
			decides(world, N2, !cases[i].aborts);
			court_acquits(world, JUDGE_ONE_DECISION);
		}
	}
}

/* Of what has only read it need remember none. */
static void a_crash_changes_no_decision(void)
{
	for (unsigned reads = 0; reads < 2; reads++) {
		struct world *world = participants();

		court_says(world, N1, SAW_TXN_VOTED, TXN, reads ? ONLY_HAS_READ : VOTES_YES, 0);
		court_says(world, N1, SAW_TXN_BEGUN, TXN, 1, 0);
		court_says(world, N1, SAW_TXN_DECIDED, TXN, true, false);
		court_restarts(world, N1);
		court_says(world, N1, SAW_TXN_DECIDED, TXN, false, false);
		if (reads)
			court_expect_skipped(world, JUDGE_ONE_DECISION);
		else
			court_convicts(world, JUDGE_ONE_DECISION, N1, "n1 aborted it");
	}
}

/* And so nobody else has them in between. */
static void who_restarts_in_doubt_takes_his_locks_again(void)
{
	for (unsigned takes = 0; takes < 2; takes++) {
		struct world *world = participants();

		votes(world, N1);
		commitment_crashed(world, N1);
		commitment_booted(world, N1);
		if (takes) {
			court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
			decides(world, N1, false);
		}
		court_says(world, N1, SAW_LOCKED, KEY, TXN + 1, true);
		if (takes)
			court_acquits(world, JUDGE_LOCKS);
		else
			court_convicts(world, JUDGE_LOCKS, N1, "must reacquire its write locks");
	}
}

/* Each wrong guess is counted, and the first is cited by a conservation violation. */
static void who_guesses_wrong_is_counted(void)
{
	struct world *world = participants();
	struct blocked blocked;

	votes(world, N1);
	votes(world, N2);
	votes(world, N3);
	court_says(world, N1, SAW_TXN_DECIDED, TXN, true, true);
	decides(world, N3, false);
	court_says(world, N2, SAW_TXN_DECIDED, TXN, true, true);
	decides(world, N1, false);
	decides(world, N2, false);
	check_blocked(world, &blocked);
	EQUAL(blocked.damage, 2);
	check_of(world)->setup.stop_on = checker_set_of(JUDGE_CONSERVATION);
	check_guess(world);
	check_report(world, RULE_TOTAL_CHANGED, NO_PROCESS, "something is missing");
	struct check_result result = court_result(world);

	EQUAL(result.violations, 2);
	EQUAL(result.first.rule_id, RULE_TOTAL_CHANGED);
	EQUAL(result.first.fact_count, 1);
	EQUAL(result.first.fact[0].fact.process, N1);
	court_close(world);
}

static void one_member_of_a_shard_speaks_for_all(void)
{
	struct world *world = shard();
	struct blocked blocked;

	votes(world, N2);
	court_says(world, N2, SAW_TXN_BEGUN, TXN, 1, 0); /* a shard is known by its first member */
	votes(world, N3);
	check_blocked(world, &blocked);
	EQUAL(blocked.undecided, 1);
	decides(world, N2, true);
	check_blocked(world, &blocked);
	EQUAL(blocked.decided, 1);
	EQUAL(blocked.undecided, 0);
	decides(world, N3, true);
	votes(world, N1); /* it lags behind */
	decides(world, N1, true);
	check_locks(world, 7);
	court_acquits(world, JUDGE_ONE_DECISION);
}

static void members_of_a_shard_decide_the_same(void)
{
	struct world *world = shard();

	votes(world, N1);
	votes(world, N2);
	decides(world, N1, true);
	decides(world, N2, false);
	court_convicts(world, JUDGE_ONE_DECISION, N2, "n2 aborted it");
}

static void what_is_decided_keeps_no_locks(void)
{
	struct world *world = shard();

	votes(world, N1);
	votes(world, N2);
	decides(world, N1, true);
	check_locks(world, 7);
	court_convicts(world, JUDGE_LOCKS, N2, "a decided transaction must release its locks");
}

static void who_still_writes_may_have_let_go(void)
{
	struct world *world = shard();

	votes(world, N1);
	votes(world, N2);
	decides(world, N1, true);
	world_process(world, N2)->disk.forced++;
	check_locks(world, 7);
	court_acquits(world, JUDGE_LOCKS);
}

static void who_is_down_waits_for_nobody(void)
{
	struct world *world = participants();
	struct blocked blocked;

	world->now = 10;
	votes(world, N1);
	world->now = 20;
	commitment_crashed(world, N1);
	world->now = 50;
	commitment_crashed(world, N1); /* as when its disk is wiped */
	check_blocked(world, &blocked);
	EQUAL(blocked.total, 10);
	commitment_booted(world, N1);
	world->now = 60;
	check_blocked(world, &blocked);
	EQUAL(blocked.total, 20);
	decides(world, N1, false);
	check_blocked(world, &blocked);
	EQUAL(blocked.total, 20);
	EQUAL(blocked.longest, 20);
	court_acquits(world, JUDGE_ONE_DECISION);
}

/* He gives up, and crashes; nobody hears of it, and all others go on to lock their keys. */
static void who_forgets_that_he_gave_up_executes_anew(void)
{
	for (unsigned crashes = 0; crashes < 2; crashes++) {
		struct world *world = participants();

		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
		court_says(world, N2, SAW_LOCKED, KEY + 1, TXN, false);
		if (crashes)
			court_restarts(world, N1);
		votes(world, N1);
		votes(world, N2);
		court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, 0);
		decides(world, N1, true);
		if (crashes)
			court_acquits(world, JUDGE_LOCKS);
		else
			court_convicts(world, JUDGE_LOCKS, N1,
				       "n1 unlocked a key of transaction 7");
	}
}

/* A message that was late asks him to execute what has long been decided. */
static void who_forgets_that_he_has_read_reads_on(void)
{
	for (unsigned crashes = 0; crashes < 2; crashes++) {
		struct world *world = participants();

		court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, 0);
		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		votes(world, N2);
		court_says(world, N1, SAW_TXN_VOTED, TXN, ONLY_HAS_READ, 0);
		court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
		if (crashes)
			court_restarts(world, N1);
		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		decides(world, N2, true);
		if (crashes)
			court_acquits(world, JUDGE_LOCKS);
		else
			court_convicts(world, JUDGE_LOCKS, N2,
				       "n1 unlocked a key of transaction 7");
	}
}

static void a_wrong_heuristic_decision_is_a_violation_that_does_not_stop_the_run(void)
{
	for (unsigned heuristic = 1; heuristic <= 3; heuristic++)
		for (unsigned wrong = 0; wrong < 2; wrong++) {
			struct world *world = participants();

			check_of(world)->setup.stop_on = checker_set_of(JUDGE_ONE_DECISION);
			votes(world, N1);
			votes(world, N2);
			court_says(world, N1, SAW_TXN_DECIDED, TXN, true, heuristic & 1);
			court_says(world, N2, SAW_TXN_DECIDED, TXN, !wrong, heuristic & 2);
			CU_ASSERT(!world->stop);
			court_expect(world, wrong ? RULE_HEURISTIC_DAMAGE : RULE_NONE,
				     heuristic & 2 ? N2 : N1);
		}
}

static void a_crash_in_the_event_of_an_unlock_or_vote_comes_after_it(void)
{
	for (unsigned voted = 0; voted < 2; voted++) {
		struct world *world = participants();

		votes(world, N2);
		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
		if (voted)
			court_says(world, N1, SAW_TXN_VOTED, TXN, ONLY_HAS_READ, 0);
		world_crash_now(world, N1);
		world_restart(world, N1);
		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		decides(world, N2, true);
		court_acquits(world, JUDGE_LOCKS);
	}
}

static void a_crash_excuses_only_the_unlocks_of_the_crashed_node(void)
{
	struct world *world = participants();

	court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
	court_says(world, N2, SAW_LOCKED, KEY, TXN, false);
	court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
	court_says(world, N2, SAW_UNLOCKED, KEY, TXN, 0);
	court_restarts(world, N1);
	votes(world, N1);
	decides(world, N1, true);
	court_expect(world, RULE_LOCK_AFTER_UNLOCK, N1);
}

static void a_new_lock_after_a_yes_vote_is_growth_unless_the_node_recovers(void)
{
	for (unsigned recovers = 0; recovers < 2; recovers++) {
		struct world *world = participants();

		court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
		court_says(world, N2, SAW_LOCKED, KEY, TXN, false);
		court_says(world, N2, SAW_TXN_VOTED, TXN, ONLY_HAS_READ, 0);
		court_says(world, N2, SAW_UNLOCKED, KEY, TXN, 0);
		if (recovers)
			court_restarts(world, N1);
		court_says(world, N1, SAW_TXN_VOTED, TXN, VOTES_YES, 0);
		court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
		decides(world, N1, true);
		court_expect(world, recovers ? RULE_NONE : RULE_LOCK_AFTER_UNLOCK, N1);
	}
}

static void one_unlock_releases_an_upgraded_lock(void)
{
	struct world *world = participants();

	court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
	court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
	court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
	court_says(world, N1, SAW_LOCKED, KEY, TXN + 1, true);
	court_acquits(world, JUDGE_LOCKS);
}

static void a_read_only_vote_does_not_end_a_doubt(void)
{
	struct world *world = participants();

	votes(world, N1);
	court_says(world, N1, SAW_TXN_VOTED, TXN, ONLY_HAS_READ, 0);
	court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
	court_expect(world, RULE_UNLOCK_IN_DOUBT, N1);
}

static void unanimity_is_checked_once_the_participants_are_known(void)
{
	struct world *world = participants();

	votes(world, N1);
	decides(world, N1, true);
	EQUAL(court_result(world).verdict[JUDGE_UNANIMITY], NOT_EXERCISED);
	court_says(world, N1, SAW_TXN_BEGUN, TXN, 3, 0);
	court_expect(world, RULE_COMMIT_WITHOUT_ALL_VOTES, N1);
}

/* ---- Reports while the disk is busy ---------------------------------------------------------- */

/* One handler. It may force a write, and sends a message that waits for `ticket`. */
static void reports(struct world *world, process_id id, enum observation what, uint64_t value,
		    bool writes, ticket_t ticket)
{
	struct env *env = court_begins(world, id);

	if (writes)
		env_cell_put(env, 0, "", 0);
	env_observe(env, what, TXN, value, 0, NULL, 0);
	env_send_after(env, ticket, N3, COURT_ENTRIES, 0);
	court_ends(world, id);
}

static struct world *with_unrelated_write(process_id id)
{
	struct world *world = participants();

	env_cell_put(court_begins(world, id), 1, "", 0);
	court_ends(world, id);
	return world;
}

static void a_busy_disk_does_not_reorder_locks(void)
{
	for (unsigned busy = N1; busy <= N2; busy++) {
		for (unsigned late = 0; late < 2; late++) {
			struct world *world = with_unrelated_write((process_id)busy);

			court_says(world, N2, SAW_LOCKED, KEY, TXN, false);
			if (!late)
				court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
			court_says(world, N2, SAW_UNLOCKED, KEY, TXN, 0);
			if (late)
				court_says(world, N1, SAW_LOCKED, KEY, TXN, false);
			court_rests(world);
			court_says(world, N3, SAW_TXN_DECIDED, TXN, true, false);
			court_expect(world, late ? RULE_LOCK_AFTER_UNLOCK : RULE_NONE, N3);
		}
	}
}

static void an_unlock_follows_the_pending_vote_and_decision(void)
{
	for (unsigned decided = 0; decided < 2; decided++) {
		struct world *world = participants();

		court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
		reports(world, N1, SAW_TXN_VOTED, VOTES_YES, true, AFTER_ALL);
		if (decided)
			reports(world, N1, SAW_TXN_DECIDED, false, true, AFTER_ALL);
		court_says(world, N1, SAW_UNLOCKED, KEY, TXN, 0);
		court_expect(world, decided ? RULE_NONE : RULE_UNLOCK_IN_DOUBT, N1);
	}
}

static void a_vote_waits_only_for_the_writes_that_it_depends_on(void)
{
	static const struct {
		ticket_t ticket;
		enum txn_vote vote;
		bool writes, repeats, counts;
	} cases[] = {{.vote = ONLY_HAS_READ, .writes = true, .counts = true},
		     {.vote = VOTES_YES, .counts = true},
		     {.vote = VOTES_YES, .ticket = AFTER_ALL},
		     {.vote = VOTES_YES, .ticket = 1},
		     {.vote = VOTES_YES, .writes = true},
		     {.vote = VOTES_YES, .writes = true, .repeats = true}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct world *world = with_unrelated_write(N1);

		court_says(world, N2, SAW_TXN_BEGUN, TXN, 1, 0);
		reports(world, N1, SAW_TXN_VOTED, cases[i].vote, cases[i].writes, cases[i].ticket);
		if (cases[i].repeats)
			reports(world, N1, SAW_TXN_VOTED, cases[i].vote, false, 0);
		court_says(world, N2, SAW_TXN_DECIDED, TXN, true, false);
		court_expect(world, cases[i].counts ? RULE_NONE : RULE_COMMIT_WITHOUT_ALL_VOTES,
			     N2);
	}
}

static void an_announced_decision_binds_across_a_crash(void)
{
	for (unsigned announced = 0; announced < 2; announced++) {
		struct world *world = with_unrelated_write(N1);

		reports(world, N1, SAW_TXN_DECIDED, true, false, announced ? 0 : AFTER_ALL);
		court_restarts(world, N1);
		court_says(world, N2, SAW_TXN_DECIDED, TXN, false, false);
		court_expect(world, announced ? RULE_CONFLICTING_DECISIONS : RULE_NONE, N2);
	}
}

/* N1 reports a lock or an unlock together with a write, and any decision that the unlock needs. */
static void logs_lock_step(struct world *world, enum observation what, bool fails)
{
	world_disk_failing(world, N1, fails ? PROBABILITY_ONE : 0);
	struct env *env = court_begins(world, N1);

	if (what == SAW_UNLOCKED)
		env_observe(env, SAW_TXN_DECIDED, TXN, true, false, NULL, 0);
	env_observe(env, what, KEY, TXN, what == SAW_LOCKED, NULL, 0);
	env_cell_put(env, 0, "", 0);
	court_ends(world, N1);
	court_rests(world);
	world_disk_failing(world, N1, 0);
}

static void a_failed_write_withdraws_only_later_locks(void)
{
	for (unsigned held = 0; held < 2; held++) {
		struct world *world = participants();

		if (held)
			logs_lock_step(world, SAW_LOCKED, false);
		logs_lock_step(world, SAW_LOCKED, true);
		court_says(world, N1, SAW_LOCKED, KEY, TXN + 1, true);
		court_expect(world, held ? RULE_LOCK_CONFLICT : RULE_NONE, N1);
	}
}

static void a_node_may_lock_again_after_a_failed_write(void)
{
	struct world *world = participants();

	court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
	court_says(world, N1, SAW_TXN_VOTED, TXN, VOTES_YES, 0);
	logs_lock_step(world, SAW_UNLOCKED, true);
	court_says(world, N1, SAW_LOCKED, KEY, TXN, true);
	logs_lock_step(world, SAW_UNLOCKED, false);
	court_expect(world, RULE_NONE, N1);
}

CU_TestInfo commitments_tests[] = {
	{"a failed write withdraws only later locks", a_failed_write_withdraws_only_later_locks},
	{"a node may lock again after a failed write", a_node_may_lock_again_after_a_failed_write},
	{"a busy disk does not reorder locks", a_busy_disk_does_not_reorder_locks},
	{"an unlock follows the pending vote and decision",
	 an_unlock_follows_the_pending_vote_and_decision},
	{"a vote waits only for the writes that it depends on",
	 a_vote_waits_only_for_the_writes_that_it_depends_on},
	{"an announced decision binds across a crash", an_announced_decision_binds_across_a_crash},
	{"who forgets that he has read reads on", who_forgets_that_he_has_read_reads_on},
	{"who forgets that he gave up executes anew", who_forgets_that_he_gave_up_executes_anew},
	{"all participants must vote for it", all_participants_must_vote_for_it},
	{"what all have voted for commits", what_all_have_voted_for_commits},
	{"a yes is no more taken back than a no", a_yes_is_no_more_taken_back_than_a_no},
	{"a crash changes no decision", a_crash_changes_no_decision},
	{"who restarts in doubt takes his locks again",
	 who_restarts_in_doubt_takes_his_locks_again},
	{"who guesses wrong is counted", who_guesses_wrong_is_counted},
	{"one member of a shard speaks for all", one_member_of_a_shard_speaks_for_all},
	{"members of a shard decide the same", members_of_a_shard_decide_the_same},
	{"what is decided keeps no locks", what_is_decided_keeps_no_locks},
	{"who still writes may have let go", who_still_writes_may_have_let_go},
	{"who is down waits for nobody", who_is_down_waits_for_nobody},
	{"a wrong heuristic decision is a violation that does not stop the run",
	 a_wrong_heuristic_decision_is_a_violation_that_does_not_stop_the_run},
	{"a crash in the event of an unlock or vote comes after it",
	 a_crash_in_the_event_of_an_unlock_or_vote_comes_after_it},
	{"a crash excuses only the unlocks of the crashed node",
	 a_crash_excuses_only_the_unlocks_of_the_crashed_node},
	{"a new lock after a yes vote is growth unless the node recovers",
	 a_new_lock_after_a_yes_vote_is_growth_unless_the_node_recovers},
	{"a prepared transaction has a tentative place",
	 a_prepared_transaction_has_a_tentative_place},
	{"one unlock releases an upgraded lock", one_unlock_releases_an_upgraded_lock},
	{"a read only vote does not end a doubt", a_read_only_vote_does_not_end_a_doubt},
	{"unanimity is checked once the participants are known",
	 unanimity_is_checked_once_the_participants_are_known},
	CU_TEST_INFO_NULL,
};
