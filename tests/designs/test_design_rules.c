/* The rules that admit the designs in README.md, each at its boundary. Fuzzing rarely gets there.
 */
#include "sim/check/configurations.h"
#include "sim/check/obligations.h"
#include "tests/check/court.h"
#include "tests/tests.h"

enum { ALL_FIVE = 0x1f, WITHOUT_N5 = 0x0f, WITHOUT_N4_AND_N5 = 0x07 };

static void observe(struct env *env, enum observation what, uint64_t a, uint64_t b)
{
	env_observe(env, what, a, b, 0, NULL, 0);
}

static void elect(struct world *world, process_id leader, uint64_t term, unsigned voters)
{
	for (; voters; voters &= voters - 1)
		court_says(world, (process_id)lowest_bit(voters), SAW_VOTED, term, leader, 0);
	court_says(world, leader, SAW_LEADER_ELECTED, term, 0, 0);
}

/* Five nodes hold three entries of n1. The first removes n5, and the second may remove n4. */
static struct world *remove_voters(unsigned changes)
{
	struct world *world = court_open(5);

	elect(world, N1, 1, ALL_FIVE);
	for (process_id node = N1; node <= N5; node++)
		court_log(world, node, "abc", "111");
	court_commits(world, N1, 3, 1, true);
	court_says(world, N1, SAW_VOTERS_CHANGED, 2, WITHOUT_N5, 0);
	court_says(world, N1, SAW_VOTERS_CHANGED, 3, changes == 2 ? WITHOUT_N4_AND_N5 : WITHOUT_N5,
		   0);
	return world;
}

static void apply_all(struct world *world, process_id node)
{
	court_commits(world, node, 3, 1, false);
	for (unsigned index = 1; index <= 3; index++)
		court_applies(world, node, index, (char)('a' + index - 1));
}

static void a_candidate_may_lag_by_one_unapplied_change(void)
{
	for (unsigned changes = 1; changes <= 2; changes++)
		for (unsigned applied = 0; applied <= 1; applied++) {
			struct world *world = remove_voters(changes);

			if (applied)
				apply_all(world, N5);
			elect(world, N5, 2, 1 << N3 | 1 << N4 | 1 << N5);
			court_expect(world,
				     changes == 1 && !applied ? RULE_NONE
							      : RULE_ELECTED_WITHOUT_QUORUM,
				     N5);
		}
}

static void a_leader_may_lag_by_one_change_after_its_election(void)
{
	for (unsigned changes = 1; changes <= 2; changes++)
		for (unsigned applied = 0; applied <= 1; applied++) {
			struct world *world = remove_voters(changes);

			if (applied)
				apply_all(world, N3);
			elect(world, N3, 2, ALL_FIVE);
			for (process_id node = N3; node <= N5; node++)
				court_log(world, node, "d", "2");
			court_commits(world, N3, 4, 2, true);
			court_expect(world,
				     changes == 1 && !applied ? RULE_NONE
							      : RULE_COMMIT_WITHOUT_QUORUM,
				     N3);
		}
}

/* n3, n4 and n5 are a quorum of the five previous voters, and n1 and n2 one of three new voters. */
static void no_node_may_lag_if_the_quorums_are_disjoint(void)
{
	for (unsigned commits = 0; commits <= 1; commits++) {
		struct world *world = court_open(5);

		elect(world, N3, 1, ALL_FIVE);
		for (process_id node = N1; node <= N5; node++)
			court_log(world, node, node < N3 ? "a" : "ab", "11");
		court_commits(world, N3, 1, 1, true);
		court_says(world, N3, SAW_VOTERS_CHANGED, 2, WITHOUT_N4_AND_N5, 0);
		for (process_id node = N1; node <= N3; node++) {
			court_commits(world, node, 1, 1, node == N3);
			court_applies(world, node, 1, 'a');
		}
		if (commits)
			court_commits(world, N3, 2, 1, true);
		else
			elect(world, N5, 2, 1 << N3 | 1 << N4 | 1 << N5);
		court_expect(world,
			     commits ? RULE_COMMIT_WITHOUT_QUORUM : RULE_ELECTED_WITHOUT_QUORUM,
			     commits ? N3 : N5);
	}
}

/* A lagging node may report the voters of its snapshot after a later change. */
static void a_late_report_does_not_undo_a_change(void)
{
	struct world *world = court_open(5);

	court_says(world, N1, SAW_VOTERS_CHANGED, 9, WITHOUT_N4_AND_N5, 0);
	court_says(world, N2, SAW_VOTERS_CHANGED, 7, WITHOUT_N5, 0);
	EQUAL(world->groups[0].next_voters.set, WITHOUT_N4_AND_N5);
	court_close(world);
}

static void acknowledge(struct env *env, uint64_t index)
{
	*(struct court_held *)env_send_after(env, 0, N1, COURT_HELD,
					     0) = (struct court_held){.log = index};
}

/* The log has the entries 1 and 2 when a snapshot of index 2 replaces it. */
static void an_acknowledgement_may_precede_a_pending_snapshot(void)
{
	for (unsigned synced = 0; synced <= 1; synced++)
		for (uint64_t index = 1; index <= 2; index++) {
			struct world *world = court_open(3);

			court_appends(world, N2, 1, 'a');
			court_appends(world, N2, 1, 'b');
			if (synced)
				court_rests(world);
			struct env *env = court_begins(world, N2);

			env_snapshot_commit(env, 2, 0, NULL, 0);
			env_log_truncate(env, 1);
			env_log_discard(env, 2);
			acknowledge(env, index);
			court_ends(world, N2);
			court_expect(world,
				     synced && index == 1 ? RULE_NONE : RULE_SENT_BEFORE_DURABLE,
				     N2);
		}
}

static void only_a_durable_vote_may_be_repeated_during_a_write(void)
{
	for (unsigned repeated = 0; repeated <= 1; repeated++)
		for (unsigned lazy = 0; lazy <= 1; lazy++) {
			struct world *world = court_open(3);

			if (repeated)
				court_says(world, N2, SAW_VOTED, 1, N1, 0);
			struct env *env = court_begins(world, N2);
			ticket_t ticket = env_cell_put(env, 0, "x", 1);

			if (lazy)
				env_write_lazily(env, ticket);
			observe(env, SAW_VOTED, 1, N1);
			*(struct court_vote *)env_send_after(env, 0, N1, COURT_VOTE,
							     0) = (struct court_vote){1};
			court_ends(world, N2);
			court_expect(world, repeated ? RULE_NONE : RULE_SENT_BEFORE_DURABLE, N2);
		}
}

/* The node reports a promise, and sends a message with the numbers 1 and 2 during a write. */
static struct world *promise_early(struct world *world, process_id node, enum observation what,
				   uint64_t b, uint64_t c)
{
	struct env *env = court_begins(world, node);

	env_cell_put(env, 0, "x", 1);
	env_observe(env, what, 1, b, c, NULL, 0);
	struct court_accepted *body = env_send_after(env, 0, N3, COURT_ACCEPTED, 0);

	*body = (struct court_accepted){1, 2};
	court_ends(world, node);
	return world;
}

static void a_vote_needs_its_write_until_the_term_has_a_leader(void)
{
	for (unsigned has_leader = 0; has_leader <= 1; has_leader++) {
		struct world *world = court_open(3);

		if (has_leader)
			elect(world, N1, 1, 1 << N1 | 1 << N3);
		court_expect(promise_early(world, N2, SAW_VOTED, N1, 0),
			     has_leader ? RULE_NONE : RULE_SENT_BEFORE_DURABLE, N2);
	}
}

static void only_a_higher_ballot_needs_a_write(void)
{
	for (uint64_t durable = 1; durable <= 2; durable++) {
		struct world *world = court_open(3);

		court_says(world, N2, SAW_PROMISED, 1, UINT64_MAX, durable);
		court_expect(promise_early(world, N2, SAW_PROMISED, UINT64_MAX, 2),
			     durable == 2 ? RULE_NONE : RULE_SENT_BEFORE_DURABLE, N2);
	}
}

/* n1 coordinates transaction 1, and n2 participates. */
static struct world *with_transaction(void)
{
	static const unsigned observes[] = {SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED,
					    OBSERVATION_COUNT};

	court_observes = observes;
	struct world *world = court_open(3);

	court_observes = NULL;
	court_says(world, N1, SAW_TXN_BEGUN, 1, 1 << N2, 0);
	return world;
}

static void only_a_no_vote_or_an_abort_by_the_coordinator_needs_no_write(void)
{
	court_expect(promise_early(with_transaction(), N2, SAW_TXN_VOTED, VOTES_NO, 0), RULE_NONE,
		     N2);
	court_expect(promise_early(with_transaction(), N2, SAW_TXN_VOTED, VOTES_YES, 0),
		     RULE_SENT_BEFORE_DURABLE, N2);
	court_expect(promise_early(with_transaction(), N1, SAW_TXN_DECIDED, false, 0), RULE_NONE,
		     N1);
	court_expect(promise_early(with_transaction(), N2, SAW_TXN_DECIDED, false, 0),
		     RULE_SENT_BEFORE_DURABLE, N2);
}

/* A participant's write may be only a part of its record. */
static void only_a_coordinator_may_rely_on_a_commit_that_survived_a_crash(void)
{
	for (process_id node = N1; node <= N2; node++) {
		struct world *world = with_transaction();

		court_setup(world)->disk.crash = CRASH_KEEP;
		court_says(world, N2, SAW_TXN_VOTED, 1, VOTES_YES, 0);
		struct env *env = court_begins(world, node);

		env_cell_put(env, 1, "x", 1);
		env_observe(env, SAW_TXN_DECIDED, 1, true, 0, NULL, 0);
		court_ends(world, node);
		court_restarts(world, node);
		court_expect(promise_early(world, node, SAW_TXN_DECIDED, true, 0),
			     node == N1 ? RULE_NONE : RULE_SENT_BEFORE_DURABLE, node);
	}
}

static void a_batch_may_report_its_terms_in_any_order(void)
{
	for (uint64_t term = 1; term <= 2; term++) {
		struct world *world = court_open(3);

		court_says(world, N2, SAW_TERM_ENTERED, 2, 0, 0);
		struct env *env = court_begins(world, N2);

		observe(env, SAW_TERM_ENTERED, 3, 0);
		observe(env, SAW_VOTED, term, N1);
		court_ends(world, N2);
		court_expect(world, term == 2 ? RULE_NONE : RULE_TERM_DECREASED, N2);
	}
}

static void only_a_later_term_lets_a_leader_truncate(void)
{
	for (uint64_t term = 1; term <= 2; term++) {
		struct world *world = court_open(3);

		elect(world, N1, 1, 1 << N1 | 1 << N2);
		court_log(world, N1, "a", "1");
		struct env *env = court_begins(world, N1);

		env_log_truncate(env, 1);
		observe(env, SAW_TERM_ENTERED, term, 0);
		court_ends(world, N1);
		court_expect(world, term == 2 ? RULE_NONE : RULE_LEADER_TRUNCATED, N1);
	}
}

static void a_sole_voter_may_commit_but_not_apply_before_its_sync(void)
{
	for (unsigned synced = 0; synced <= 1; synced++) {
		struct world *world = court_open(1);

		elect(world, N1, 1, 1 << N1);
		court_appends(world, N1, 1, 'a');
		court_commits(world, N1, 1, 1, true);
		if (synced)
			court_rests(world);
		court_applies(world, N1, 1, 'a');
		court_expect(world, synced ? RULE_NONE : RULE_COMMIT_WITHOUT_QUORUM, N1);
	}
}

/* Leads term 1, and appends the command without a sync. */
static void lead_alone(struct world *world, bool syncs_term, char command)
{
	struct env *env = court_begins(world, N1);

	env_cell_put(env, 0, "x", 1);
	observe(env, SAW_TERM_ENTERED, 1, 0);
	observe(env, SAW_LEADER_ELECTED, 1, 0);
	court_ends(world, N1);
	if (syncs_term)
		court_rests(world);
	court_appends(world, N1, 1, command);
}

/* An unsynced term does not bind the node, even if it has reached the disk. */
static void a_sole_voter_may_reuse_only_a_lost_term(void)
{
	unsigned reused = 0;

	for (unsigned seed = 1; seed <= 40; seed++) {
		struct world *world = court_watched(1, &check_observer, seed);
		const struct disk *disk = &world_process(world, N1)->disk;
		bool syncs_term = seed % 2;

		lead_alone(world, syncs_term, 'a');
		court_restarts(world, N1);
		bool lost_term = !disk->cell_count, lost_entry = !disk->log_last;

		if (lost_entry)
			lead_alone(world, true, 'b');
		reused += lost_term;
		court_expect(world, lost_entry && syncs_term ? RULE_LOG_MISMATCH : RULE_NONE, N1);
	}
	CU_ASSERT(reused > 0);
}

/* Without reports of terms, a durable vote or a copy of the entry shows that the term is used. */
static void a_sole_voter_may_reuse_an_unreported_term(void)
{
	static const unsigned observes[] = {SAW_VOTED, SAW_LEADER_ELECTED, OBSERVATION_COUNT};
	enum { NO_TRACE, VOTED, COPIED, COPIED_LATE, CASES };
	unsigned reused[CASES] = {0};

	court_observes = observes;
	for (unsigned seed = 1; seed <= 40; seed++) {
		struct world *world = court_watched(2, &check_observer, seed);
		const unsigned trace = seed % CASES;

		world->groups[0].voters.set = 1 << N1; /* n2 is a learner. */
		elect(world, N1, 1, trace == VOTED ? 1 << N1 : 0);
		if (trace == COPIED)
			court_log(world, N2, "a", "1");
		court_appends(world, N1, 1, 'a');
		court_restarts(world, N1);
		if (world_process(world, N1)->disk.log_last) {
			court_close(world);
			continue;
		}
		reused[trace]++;
		elect(world, N1, 1, 0);
		court_appends(world, N1, 1, 'b');
		if (trace == COPIED_LATE)
			court_appends(world, N2, 1, 'a');
		court_expect(world, trace == NO_TRACE ? RULE_NONE : RULE_LOG_MISMATCH,
			     trace == COPIED_LATE ? N2 : N1);
	}
	court_observes = NULL;
	for (unsigned trace = 0; trace < CASES; trace++)
		CU_ASSERT(reused[trace] > 0);
}

/* Writes term 1 and one entry without a sync, and treats the entry as committed. */
static void bootstrap(struct world *world)
{
	struct env *env = court_begins(world, N1);

	env_cell_put(env, 0, "x", 1);
	observe(env, SAW_TERM_ENTERED, 1, 0);
	court_ends(world, N1);
	court_appends(world, N1, 1, 'a');
	court_commits(world, N1, 1, 1, false);
}

static void a_sole_voter_may_repeat_a_lost_bootstrap(void)
{
	unsigned repeated = 0;

	for (unsigned seed = 1; seed <= 20; seed++) {
		struct world *world = court_watched(1, &check_observer, seed);
		const struct disk *disk = &world_process(world, N1)->disk;

		bootstrap(world);
		court_restarts(world, N1);
		repeated += !disk->cell_count && !disk->log_last;
		if (!disk->log_last) { /* An entry that remains may be torn. */
			bootstrap(world);
			court_rests(world);
			elect(world, N1, 2, 1 << N1);
		}
		court_expect(world, RULE_NONE, N1);
	}
	CU_ASSERT(repeated > 0);
}

static void an_early_abort_binds_an_unnamed_coordinator(void)
{
	static const unsigned observes[] = {SAW_TXN_DECIDED, OBSERVATION_COUNT};

	court_observes = observes;
	court_expect(promise_early(court_open(3), N1, SAW_TXN_DECIDED, false, 0), RULE_NONE, N1);
	court_expect(promise_early(court_open(3), N1, SAW_TXN_DECIDED, true, 0),
		     RULE_SENT_BEFORE_DURABLE, N1);
	struct world *world = promise_early(court_open(3), N1, SAW_TXN_DECIDED, false, 0);

	court_observes = NULL;
	court_restarts(world, N1);
	court_says(world, N1, SAW_TXN_DECIDED, 1, true, 0);
	court_expect(world, RULE_CONFLICTING_DECISIONS, N1);
}

/* Returns after n3 has appended the entry at index 1. */
static void send_entry(struct world *world, process_id from, uint64_t term)
{
	struct env *env = court_begins(world, from);

	env_attach(env, env_send(env, N3, COURT_ENTRIES, 0), 1, term, NULL, 0);
	court_ends(world, from);
	while (!world_log(world, N3, 1) || world_log(world, N3, 1)->term != term)
		CU_ASSERT_FATAL(world_step(world));
}

/* n3 acknowledges index 1 to n1, while only the first of two entries for it is durable. */
static void an_acknowledgement_without_a_term_answers_its_recipient(void)
{
	static const struct {
		process_id first, second;
		bool synced_between, is_valid;
	} cases[] = {{N1, N2, false, true}, {N1, N2, true, true},  {N2, N1, false, false},
		     {N2, N1, true, false}, {N1, N1, false, true}, {N1, N1, true, false}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world *world = court_open(3);

		court_setup(world)->disk.sync.a = SECOND;
		send_entry(world, cases[i].first, 1);
		if (cases[i].synced_between)
			court_rests(world);
		send_entry(world, cases[i].second, 2);
		while (!world->processes[N3].disk.durable)
			CU_ASSERT_FATAL(world_step(world));
		acknowledge(court_begins(world, N3), 1);
		court_ends(world, N3);
		court_expect(world, cases[i].is_valid ? RULE_NONE : RULE_SENT_BEFORE_DURABLE, N3);
	}
}

/* n1 counts itself and n2, which are two of four voters. Its entry 2 may remove n4. */
static struct world *count_half(enum rule_id rule, bool is_requested)
{
	static const unsigned observes[] = {
		SAW_VOTED,          SAW_LEADER_ELECTED, SAW_COMMIT_ADVANCED, SAW_LEASE_HELD,
		SAW_LEASE_PROMISED, SAW_ROUND_ANSWERED, SAW_QUORUM_COUNTED,  OBSERVATION_COUNT};
	static struct protocol declared;

	court_observes = observes;
	struct world *world = court_open(4);

	court_observes = NULL;
	declared = *world->groups[0].declared;
	declared.changes_voters = true;
	world->groups[0].declared = &declared;
	world->groups[0].voters_requested = is_requested;
	elect(world, N1, 1, WITHOUT_N5);
	for (process_id node = N1; node <= N2; node++) {
		court_log(world, node, "ab", "11");
		court_says(world, node, SAW_ROUND_ANSWERED, N1, 1, PHASE_2);
	}
	if (rule == RULE_COMMIT_WITHOUT_QUORUM) {
		court_commits(world, N1, 1, 1, true);
	} else if (rule == RULE_ELECTED_WITHOUT_QUORUM) {
		elect(world, N1, 2, 1 << N1 | 1 << N2);
	} else if (rule == RULE_QUORUM_NOT_REACHED) {
		court_says(world, N1, SAW_QUORUM_COUNTED, 1, PHASE_2, 0);
	} else {
		court_says(world, N2, SAW_LEASE_PROMISED, N1, 1, SECOND);
		court_says(world, N1, SAW_LEASE_HELD, 1, SECOND / 2, 0);
	}
	return world;
}

static void the_committed_log_verifies_a_quorum_of_unreported_voters(void)
{
	static const enum rule_id rules[] = {RULE_COMMIT_WITHOUT_QUORUM,
					     RULE_ELECTED_WITHOUT_QUORUM, RULE_QUORUM_NOT_REACHED,
					     RULE_LEASE_OUTLASTS_PROMISES};
	enum { UNCOMMITTED, REMOVES_N4, REMOVES_N2, NO_CHANGE, OUTCOMES };

	for (unsigned i = 0; i < 4 * OUTCOMES; i++) {
		const enum rule_id rule = rules[i / OUTCOMES];
		const unsigned outcome = i % OUTCOMES;
		struct obligations obligations = {0};

		court_expect(count_half(rule, false), rule, N1);
		struct world *world = count_half(rule, true);

		if (outcome != UNCOMMITTED) {
			court_log(world, N3, "ab", "11");
			court_commits(world, N3, 2, 1, false);
			court_applies(world, N3, 1, 'a');
			court_applies(world, N3, 2, 'b');
		}
		if (outcome == REMOVES_N4 || outcome == REMOVES_N2)
			court_says(world, N3, SAW_VOTERS_CHANGED, 2,
				   WITHOUT_N5 & ~(1U << (outcome == REMOVES_N4 ? N4 : N2)), 0);
		monitor_publish_run(world, ON_FINAL_STATE,
				    &(struct monitor_run){.obligations = &obligations});
		EQUAL(obligations_total(&obligations, OBLIGATION_QUORUMS_VERIFIED).missed,
		      outcome == UNCOMMITTED);
		court_expect(world, outcome <= REMOVES_N4 ? RULE_NONE : rule, N1);
	}
}

static void progress_needs_a_quorum_of_requested_voters(void)
{
	struct world *world = count_half(RULE_QUORUM_NOT_REACHED, true);

	world->groups[0].changing_voters = 1 << N3 | 1 << N4;
	CU_ASSERT(!configurations_have_quorums(world, 0, 1 << N1 | 1 << N3 | 1 << N4));
	CU_ASSERT(configurations_have_quorums(world, 0, 1 << N1 | 1 << N2 | 1 << N4));
	court_log(world, N3, "ab", "11");
	court_commits(world, N1, 2, 1, true);
	court_applies(world, N1, 1, 'a');
	court_applies(world, N1, 2, 'b'); /* No entry can be that change now. */
	CU_ASSERT(configurations_have_quorums(world, 0, 1 << N1 | 1 << N3 | 1 << N4));
	court_close(world);
}

CU_TestInfo design_rules_tests[] = {
	{"a candidate may lag by one unapplied change",
	 a_candidate_may_lag_by_one_unapplied_change},
	{"a leader may lag by one change after its election",
	 a_leader_may_lag_by_one_change_after_its_election},
	{"a late report does not undo a change", a_late_report_does_not_undo_a_change},
	{"an acknowledgement may precede a pending snapshot",
	 an_acknowledgement_may_precede_a_pending_snapshot},
	{"only a durable vote may be repeated during a write",
	 only_a_durable_vote_may_be_repeated_during_a_write},
	{"a batch may report its terms in any order", a_batch_may_report_its_terms_in_any_order},
	{"only a later term lets a leader truncate", only_a_later_term_lets_a_leader_truncate},
	{"a sole voter may commit but not apply before its sync",
	 a_sole_voter_may_commit_but_not_apply_before_its_sync},
	{"a sole voter may reuse only a lost term", a_sole_voter_may_reuse_only_a_lost_term},
	{"a sole voter may reuse an unreported term that has left no trace",
	 a_sole_voter_may_reuse_an_unreported_term},
	{"no node may lag if the quorums are disjoint",
	 no_node_may_lag_if_the_quorums_are_disjoint},
	{"a vote needs its write until the term has a leader",
	 a_vote_needs_its_write_until_the_term_has_a_leader},
	{"only a higher ballot needs a write", only_a_higher_ballot_needs_a_write},
	{"only a no vote or an abort by the coordinator needs no write",
	 only_a_no_vote_or_an_abort_by_the_coordinator_needs_no_write},
	{"only a coordinator may rely on a commit that survived a crash",
	 only_a_coordinator_may_rely_on_a_commit_that_survived_a_crash},
	{"a sole voter may repeat a lost bootstrap", a_sole_voter_may_repeat_a_lost_bootstrap},
	{"an early abort binds an unnamed coordinator",
	 an_early_abort_binds_an_unnamed_coordinator},
	{"an acknowledgement without a term answers its recipient",
	 an_acknowledgement_without_a_term_answers_its_recipient},
	{"the committed log verifies a quorum of unreported voters",
	 the_committed_log_verifies_a_quorum_of_unreported_voters},
	{"progress needs a quorum of requested voters",
	 progress_needs_a_quorum_of_requested_voters},
	CU_TEST_INFO_NULL,
};
