/* The checkers of the evidence for a decision. Unless a test says otherwise, n1 leads term 1. */
#include "tests/check/court.h"

#include "sim/check/ledger.h"
#include "sim/workload/history.h"
#include "tests/tests.h"

/* Opens a court whose protocol declares the observations, which end with OBSERVATION_COUNT. */
static struct world *open_with(unsigned members, const unsigned *observes)
{
	court_observes = observes;
	struct world *world = court_open(members);

	court_observes = NULL;
	return world;
}

static void pass(struct world *world, nanoseconds time)
{
	const char *limit;

	world_run(world, world->now + time, &limit);
}

/* ---- follower-match -------------------------------------------------------------------------- */

/* The leader of term 3 has "abc". n2 shares two entries with it, and n3 one. */
static struct world *with_logs(void)
{
	static const unsigned observes[] = {SAW_TERM_ENTERED, SAW_COMMIT_ADVANCED,
					    SAW_FOLLOWER_CAUGHT_UP, SAW_FOLLOWER_MATCHED,
					    OBSERVATION_COUNT};
	struct world *world = open_with(3, observes);

	court_log(world, N1, "abc", "113");
	court_log(world, N2, "ab", "11");
	court_log(world, N3, "ax", "12");
	return world;
}

static struct world *matches(struct world *world, process_id follower, uint64_t index)
{
	court_says(world, N1, SAW_FOLLOWER_MATCHED, follower, index, 3);
	return world;
}

static void a_match_index_must_be_true_on_the_followers_disk(void)
{
	court_acquits(matches(with_logs(), N2, 2), JUDGE_FOLLOWER_MATCH);
	court_acquits(matches(with_logs(), N3, 1), JUDGE_FOLLOWER_MATCH);
	court_expect_skipped(matches(with_logs(), N3, 0), JUDGE_FOLLOWER_MATCH);
	court_convicts(matches(with_logs(), N3, 2), JUDGE_FOLLOWER_MATCH, N1,
		       "n3 had an entry of term 2 at that index");
	court_convicts(matches(with_logs(), N2, 3), JUDGE_FOLLOWER_MATCH, N1,
		       "n2 had a durable log that ended at index 2");
	court_convicts(matches(with_logs(), N2, UINT64_MAX), JUDGE_FOLLOWER_MATCH, N1,
		       "although that log ended at index 3");
	struct world *world = with_logs();

	court_appends(world, N2, 3, 'c');
	court_expect(matches(world, N2, 3), RULE_FALSE_MATCH_INDEX, N1);
}

static void only_a_later_term_or_a_lost_disk_explains_a_removed_entry(void)
{
	for (uint64_t term = 3; term <= 4; term++) {
		struct world *world = with_logs();

		court_says(world, N2, SAW_TERM_ENTERED, term, 0, 0);
		court_truncates(world, N2, 2);
		court_expect(matches(world, N2, 2), term == 3 ? RULE_FALSE_MATCH_INDEX : RULE_NONE,
			     N1);
	}
	/* No write is pending, or that of another entry, or that of the leader's entry. */
	for (unsigned i = 0; i < 6; i++) {
		struct world *world = with_logs();

		if (i % 3)
			court_appends(world, N2, 1 + i % 3, i % 3 == 2 ? 'c' : 'y');
		court_says(world, N2, SAW_TERM_ENTERED, 3 + i / 3, 0, 0);
		court_truncates(world, N2, 2);
		court_expect(matches(world, N2, 3), i == 5 ? RULE_NONE : RULE_FALSE_MATCH_INDEX,
			     N1);
	}
	for (uint64_t index = 2; index <= 3; index++) {
		struct world *world = with_logs();

		world_crash_now(world, N2);
		world_wipe(world, N2);
		court_expect(matches(world, N2, index),
			     index == 2 ? RULE_NONE : RULE_FALSE_MATCH_INDEX, N1);
	}
}

/* A follower in a later term rejects the leader's entries. The leader must not count that response.
 */
static void only_a_later_leader_explains_an_unwritten_entry(void)
{
	enum { NO_LEADER, REPORTED, UNREPORTED };

	for (unsigned leader = NO_LEADER; leader <= UNREPORTED; leader++) {
		struct world *world = with_logs();

		court_says(world, N2, SAW_TERM_ENTERED, 4, 0, 0);
		if (leader == REPORTED)
			court_says(world, N3, SAW_LEADER_ELECTED, 4, 0, 0);
		if (leader == UNREPORTED)
			court_appends(world, N2, 4, 'y');
		court_expect(matches(world, N2, 3),
			     leader == NO_LEADER ? RULE_FALSE_MATCH_INDEX : RULE_NONE, N1);
	}
}

static struct world *caught_up(process_id follower, uint64_t term)
{
	struct world *world = with_logs();

	court_commits(world, N2, 2, 2, false);
	court_says(world, N1, SAW_FOLLOWER_CAUGHT_UP, follower, term, 0);
	return world;
}

static void a_follower_that_has_caught_up_stores_the_committed_entries(void)
{
	court_acquits(caught_up(N2, 3), JUDGE_FOLLOWER_MATCH);
	court_expect(caught_up(N3, 3), RULE_NOT_CAUGHT_UP, N1);
	court_expect_skipped(caught_up(N3, 1), JUDGE_FOLLOWER_MATCH); /* It was deposed. */
}

/* ---- read-confirmation ----------------------------------------------------------------------- */

/* Five nodes. n2 acknowledged the leader before the read was invoked, and n3 afterwards.
 * n5 entered a later term before the invocation. */
static struct world *with_read(void)
{
	static const unsigned observes[] = {SAW_LEADER_ACKNOWLEDGED, SAW_READ_CONFIRMED,
					    OBSERVATION_COUNT};
	struct world *world = open_with(5, observes);

	court_says(world, N2, SAW_LEADER_ACKNOWLEDGED, N1, 2, 0);
	court_says(world, N5, SAW_TERM_ENTERED, 3, 0, 0);
	*history_append(world) = (struct history_record){.time = world->now,
							 .type = HISTORY_INVOKE,
							 .event = (uint32_t)++world->events,
							 .id = request_name(1, 0)};
	court_says(world, N3, SAW_LEADER_ACKNOWLEDGED, N1, 2, 0);
	return world;
}

static struct world *confirms(struct world *world)
{
	court_says(world, N1, SAW_READ_CONFIRMED, request_name(1, 0), 2, 0);
	return world;
}

static struct world *acknowledged(process_id node, process_id leader, uint64_t term)
{
	struct world *world = with_read();

	court_says(world, node, SAW_LEADER_ACKNOWLEDGED, leader, term, 0);
	return world;
}

static void a_read_needs_a_quorum_after_its_invocation(void)
{
	court_acquits(confirms(acknowledged(N2, N1, 2)), JUDGE_READ_CONFIRMATION);
	court_convicts(confirms(with_read()), JUDGE_READ_CONFIRMATION, N1,
		       "although only n3 had acknowledged its term 2 since then");
	court_expect(confirms(acknowledged(N3, N1, 2)), RULE_READ_UNCONFIRMED, N1);
	court_expect(confirms(acknowledged(N4, N1, 1)), RULE_READ_UNCONFIRMED, N1);
	court_expect(confirms(acknowledged(N4, N5, 2)), RULE_READ_UNCONFIRMED, N1);
}

static void a_node_in_a_later_term_confirms_only_earlier_reads(void)
{
	struct world *world = with_read();

	court_says(world, N4, SAW_TERM_ENTERED, 3, 0, 0);
	court_says(world, N4, SAW_LEADER_ACKNOWLEDGED, N1, 2, 0);
	court_acquits(confirms(world), JUDGE_READ_CONFIRMATION);
	court_expect(confirms(acknowledged(N5, N1, 2)), RULE_READ_UNCONFIRMED, N1);
}

static void a_late_acknowledgement_does_not_hide_a_newer_one(void)
{
	struct world *world = acknowledged(N4, N1, 2);

	court_says(world, N4, SAW_TERM_ENTERED, 3, 0, 0);
	court_says(world, N4, SAW_LEADER_ACKNOWLEDGED, N1, 1, 0);
	court_acquits(confirms(world), JUDGE_READ_CONFIRMATION);
}

static void a_read_may_have_been_confirmed_by_earlier_voters(void)
{
	struct world *world = acknowledged(N2, N1, 2);

	court_says(world, N1, SAW_VOTERS_CHANGED, 2, 1 << N1 | 1 << N4 | 1 << N5, 0);
	judged_of(world, N1)->applied = 1;
	court_acquits(confirms(world), JUDGE_READ_CONFIRMATION);
}

/* n1 has committed a change from five voters to n1, n2 and n3 up to `commit`, and applied nothing.
 */
static struct world *shrinks(struct world *world, uint64_t commit)
{
	court_says(world, N1, SAW_VOTERS_CHANGED, 3, 1 << N1 | 1 << N2 | 1 << N3, 0);
	judged_of(world, N1)->commit = commit;
	return world;
}

static void a_read_may_be_confirmed_by_committed_voters(void)
{
	court_acquits(confirms(shrinks(with_read(), 2)), JUDGE_READ_CONFIRMATION);
	court_expect(confirms(shrinks(with_read(), 1)), RULE_READ_UNCONFIRMED, N1);
}

/* ---- lease-promise --------------------------------------------------------------------------- */

/* n2 has promised one second, and n1 has reported a lease of this length. */
static struct world *with_lease(uint64_t length)
{
	static const unsigned observes[] = {SAW_LEASE_HELD, SAW_LEASE_PROMISED, SAW_LEASE_USED,
					    OBSERVATION_COUNT};
	struct world *world = open_with(3, observes);

	court_says(world, N2, SAW_LEASE_PROMISED, N1, 1, SECOND);
	court_says(world, N1, SAW_LEASE_HELD, 1, length, 0);
	return world;
}

static void a_lease_ends_before_the_promises_of_a_quorum(void)
{
	court_acquits(with_lease(SECOND), JUDGE_LEASE_PROMISE);
	court_expect(with_lease(SECOND + 2000), RULE_LEASE_OUTLASTS_PROMISES, N1);
	court_expect(with_lease(UINT64_MAX), RULE_LEASE_OUTLASTS_PROMISES, N1);
	for (unsigned successors_wait = 0; successors_wait <= 1; successors_wait++) {
		struct world *world = with_lease(0);

		court_says(world, N1, SAW_LEASE_HELD, 2, 1, successors_wait);
		court_expect(world, successors_wait ? RULE_NONE : RULE_LEASE_OUTLASTS_PROMISES, N1);
	}
}

static void a_lease_allows_for_the_declared_drift(void)
{
	const uint64_t safe = (uint64_t)SECOND * 9 / 11;

	court_drift_ppm = 100000;
	court_acquits(with_lease(safe), JUDGE_LEASE_PROMISE);
	court_expect(with_lease(safe + 2000), RULE_LEASE_OUTLASTS_PROMISES, N1);
	court_drift_ppm = -1;
	struct world *world = with_lease(SECOND);

	world_clock_drift(world, N2, 100000);
	court_says(world, N1, SAW_LEASE_HELD, 1, SECOND, 0);
	court_expect(world, RULE_LEASE_OUTLASTS_PROMISES, N1);
	court_drift_ppm = 0;
}

static struct world *votes(struct world *world, process_id candidate)
{
	court_says(world, N2, SAW_VOTED, 2, candidate, 0);
	return world;
}

static void a_promise_binds_until_it_ends_or_is_released(void)
{
	court_expect(votes(with_lease(SECOND), N3), RULE_VOTED_DURING_PROMISE, N2);
	court_expect(votes(with_lease(SECOND), N2), RULE_VOTED_DURING_PROMISE, N2);
	court_acquits(votes(with_lease(SECOND), N1), JUDGE_LEASE_PROMISE);
	for (unsigned how = 0; how < 4; how++) {
		struct world *world = with_lease(SECOND);

		if (how == 0)
			pass(world, SECOND);
		else if (how == 1)
			court_restarts(world, N1);
		else
			court_says(world, N1, how == 2 ? SAW_LEADER_STEPPED_DOWN : SAW_LEASE_HELD,
				   1, 0, 0);
		court_acquits(votes(world, N3), JUDGE_LEASE_PROMISE);
	}
}

static void a_promise_survives_a_restart(void)
{
	for (uint64_t quarters = 2; quarters <= 3; quarters++) {
		struct world *world = with_lease(SECOND);

		pass(world, SECOND / 4);
		court_restarts(world, N2);
		court_says(world, N2, SAW_LEASE_PROMISED, NO_PROCESS, 0, quarters * SECOND / 4);
		court_expect(world, quarters == 2 ? RULE_PROMISE_FORGOTTEN : RULE_NONE, N2);
	}
	struct world *world = with_lease(SECOND);

	court_restarts(world, N2);
	court_says(world, N2, SAW_PROMISED, 1, UINT64_MAX, 2);
	court_expect(world, RULE_VOTED_DURING_PROMISE, N2);
}

/* The holder runs phase 1 again without giving up its lease. */
static void a_holder_may_raise_its_ballot(void)
{
	for (uint64_t ballot = 2; ballot <= 3; ballot++) {
		struct world *world = with_lease(SECOND);

		court_says(world, N1, SAW_PROMISED, 1, UINT64_MAX, 2);
		court_says(world, N2, SAW_PROMISED, 1, UINT64_MAX, ballot);
		court_expect(world, ballot == 2 ? RULE_NONE : RULE_VOTED_DURING_PROMISE, N2);
	}
	struct world *world = with_lease(SECOND / 2);

	court_says(world, N2, SAW_LEASE_PROMISED, N1, 2, SECOND);
	court_says(world, N1, SAW_LEASE_HELD, 1, SECOND / 2, 0);
	court_acquits(world, JUDGE_LEASE_PROMISE);
}

static void a_lease_may_rest_on_committed_voters(void)
{
	static const unsigned observes[] = {SAW_LEASE_HELD, SAW_LEASE_PROMISED, SAW_LEASE_USED,
					    OBSERVATION_COUNT};

	for (uint64_t commit = 1; commit <= 2; commit++) {
		struct world *world = shrinks(open_with(5, observes), commit);

		court_says(world, N2, SAW_LEASE_PROMISED, N1, 1, SECOND);
		court_says(world, N1, SAW_LEASE_HELD, 1, SECOND, 0);
		court_expect(world, commit == 2 ? RULE_NONE : RULE_LEASE_OUTLASTS_PROMISES, N1);
	}
}

static void only_a_valid_lease_may_be_used(void)
{
	static const unsigned unreported[] = {SAW_LEASE_PROMISED, SAW_LEASE_USED,
					      OBSERVATION_COUNT};

	for (nanoseconds late = 0; late <= 1; late++) {
		struct world *world = with_lease(SECOND / 2);

		pass(world, SECOND / 4 + late * SECOND / 2);
		court_says(world, N1, SAW_LEASE_USED, 1, 0, 0);
		court_expect(world, late ? RULE_EXPIRED_LEASE_USED : RULE_NONE, N1);
		world = open_with(3, unreported);
		court_says(world, N2, SAW_LEASE_PROMISED, N1, 1, SECOND / 2);
		pass(world, SECOND / 4 + late * SECOND / 2);
		court_says(world, N1, SAW_LEASE_USED, 1, 0, 0);
		court_expect(world, late ? RULE_LEASE_OUTLASTS_PROMISES : RULE_NONE, N1);
	}
}

/* ---- quorum-responses ------------------------------------------------------------------------ */

/* n2 has responded to phase 1 of n1's round 7. Another response follows, and n1 counts. */
static struct world *counts(uint64_t needed, process_id node, process_id coordinator,
			    uint64_t round, uint64_t phase)
{
	static const unsigned observes[] = {SAW_ROUND_ANSWERED, SAW_QUORUM_COUNTED,
					    OBSERVATION_COUNT};
	struct world *world = open_with(3, observes);

	court_says(world, N2, SAW_ROUND_ANSWERED, N1, 7, PHASE_1);
	court_says(world, node, SAW_ROUND_ANSWERED, coordinator, round, phase);
	court_says(world, N1, SAW_QUORUM_COUNTED, 7, PHASE_1, needed);
	return world;
}

static void a_quorum_consists_of_distinct_responders_to_one_phase(void)
{
	for (uint64_t needed = 0; needed <= 2; needed += 2) {
		court_acquits(counts(needed, N3, N1, 7, PHASE_1), JUDGE_QUORUM_RESPONSES);
		court_convicts(counts(needed, N2, N1, 7, PHASE_1), JUDGE_QUORUM_RESPONSES, N1,
			       "of round 7, although only n2 had responded to it");
		court_expect(counts(needed, N3, N2, 7, PHASE_1), RULE_QUORUM_NOT_REACHED, N1);
		court_expect(counts(needed, N3, N1, 6, PHASE_1), RULE_QUORUM_NOT_REACHED, N1);
		court_expect(counts(needed, N3, N1, 7, PHASE_2), RULE_QUORUM_NOT_REACHED, N1);
	}
	court_convicts(counts(0, N2, N1, 7, PHASE_1), JUDGE_QUORUM_RESPONSES, N1,
		       "counted a quorum in PHASE_1 of round 7");
	court_expect(counts(3, N3, N1, 7, PHASE_1), RULE_QUORUM_NOT_REACHED, N1);
}

/* ---- election-restriction -------------------------------------------------------------------- */

/* n2 has "ab" of term 1. n1 requests votes for term 3 with this log. */
static struct world *campaigns(const char *letters, const char *terms)
{
	static const unsigned observes[] = {SAW_VOTES_REQUESTED, SAW_CANDIDATE_ENDORSED,
					    OBSERVATION_COUNT};
	struct world *world = open_with(3, observes);

	court_log(world, N2, "ab", "11");
	court_log(world, N1, letters, terms);
	court_says(world, N1, SAW_VOTES_REQUESTED, 3, 0, 0);
	return world;
}

static struct world *endorses(struct world *world)
{
	court_says(world, N2, SAW_CANDIDATE_ENDORSED, N1, 3, 0);
	return world;
}

static void logs_are_compared_by_term_and_then_by_index(void)
{
	court_acquits(endorses(campaigns("ab", "11")), JUDGE_ELECTION_RESTRICTION);
	court_acquits(endorses(campaigns("x", "2")), JUDGE_ELECTION_RESTRICTION);
	court_expect(endorses(campaigns("a", "1")), RULE_STALE_CANDIDATE_ENDORSED, N2);
	struct world *world = campaigns("abcd", "1111");

	court_log(world, N2, "y", "2");
	court_convicts(endorses(world), JUDGE_ELECTION_RESTRICTION, N2,
		       "n2 granted that request although it had entry 3 of term 2");
}

static void the_log_of_the_request_is_compared_with_the_durable_log(void)
{
	struct world *world = campaigns("ab", "11");

	court_truncates(world, N1, 2);
	court_says(world, N1, SAW_VOTES_REQUESTED, 3, 0, 0);
	court_appends(world, N2, 1, 'c');
	court_acquits(endorses(world), JUDGE_ELECTION_RESTRICTION);
	world = campaigns("a", "1");
	court_log(world, N1, "b", "1");
	court_expect(endorses(world), RULE_STALE_CANDIDATE_ENDORSED, N2);
}

/* Pre-votes repeat a term, and the candidate's log may have grown since the last round. */
static void a_candidate_may_endorse_itself_before_it_requests_votes(void)
{
	struct world *world = campaigns("a", "1");

	court_log(world, N1, "b", "1");
	court_says(world, N1, SAW_CANDIDATE_ENDORSED, N1, 3, 0);
	court_says(world, N1, SAW_VOTES_REQUESTED, 3, 0, 0);
	court_acquits(endorses(world), JUDGE_ELECTION_RESTRICTION);
}

CU_TestInfo evidence_checkers_tests[] = {
	{"a match index must be true on the follower's disk",
	 a_match_index_must_be_true_on_the_followers_disk},
	{"only a later term or a lost disk explains a removed entry",
	 only_a_later_term_or_a_lost_disk_explains_a_removed_entry},
	{"a follower that has caught up stores the committed entries",
	 a_follower_that_has_caught_up_stores_the_committed_entries},
	{"a read needs a quorum after its invocation", a_read_needs_a_quorum_after_its_invocation},
	{"a node in a later term confirms only earlier reads",
	 a_node_in_a_later_term_confirms_only_earlier_reads},
	{"a read may have been confirmed by earlier voters",
	 a_read_may_have_been_confirmed_by_earlier_voters},
	{"a lease ends before the promises of a quorum",
	 a_lease_ends_before_the_promises_of_a_quorum},
	{"a lease allows for the declared drift", a_lease_allows_for_the_declared_drift},
	{"a promise binds until it ends or is released",
	 a_promise_binds_until_it_ends_or_is_released},
	{"a promise survives a restart", a_promise_survives_a_restart},
	{"only a valid lease may be used", only_a_valid_lease_may_be_used},
	{"a quorum consists of distinct responders to one phase",
	 a_quorum_consists_of_distinct_responders_to_one_phase},
	{"logs are compared by term and then by index",
	 logs_are_compared_by_term_and_then_by_index},
	{"the log of the request is compared with the durable log",
	 the_log_of_the_request_is_compared_with_the_durable_log},
	{"a read may be confirmed by committed voters",
	 a_read_may_be_confirmed_by_committed_voters},
	{"a holder may raise its ballot", a_holder_may_raise_its_ballot},
	{"a lease may rest on committed voters", a_lease_may_rest_on_committed_voters},
	{"a candidate may endorse itself before it requests votes",
	 a_candidate_may_endorse_itself_before_it_requests_votes},
	{"only a later leader explains an unwritten entry",
	 only_a_later_leader_explains_an_unwritten_entry},
	{"a late acknowledgement does not hide a newer one",
	 a_late_acknowledgement_does_not_hide_a_newer_one},
	CU_TEST_INFO_NULL,
};
