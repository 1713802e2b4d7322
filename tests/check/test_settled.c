/* After the heal: what counts as rest, what convergence convicts; and the witness of the order. */
#include "sim/check/ledger.h"
#include "tests/check/court.h"
#include "tests/tests.h"

enum { ALL = 7 };

/* Three members that have committed and applied "ab", in term 1, and follow n2. */
static struct world *at_rest(void)
{
	struct world *world = court_open(3);

	for (process_id id = N1; id <= N3; id++) {
		court_log(world, id, "ab", "11");
		court_says(world, id, SAW_COMMIT_ADVANCED, 2, 1, 0);
		court_applies(world, id, 1, 'a');
		court_applies(world, id, 2, 'b');
		court_state(world, id)->term = 1;
	}
	court_state(world, N2)->leads = 1;
	return world;
}

/* ---- Settled --------------------------------------------------------------------------------- */

static void settles(struct world *world, uint64_t core)
{
	struct unsettled unsettled;

	check_settled(world, 0, core, 0, &unsettled);
	CU_ASSERT(unsettled.settled);
	CU_ASSERT_STRING_EQUAL(unsettled.why, "");
}

static void is_unsettled(struct world *world, unsigned open_operations, const char *why)
{
	struct unsettled unsettled;

	check_settled(world, 0, ALL, open_operations, &unsettled);
	CU_ASSERT(!unsettled.settled);
	CONTAINS(unsettled.why, why);
}

static void a_cluster_at_rest_has_settled(void)
{
	struct world *world = at_rest();

	settles(world, ALL);
	court_close(world);
}

static void open_operations_are_owed(void)
{
	struct world *world = at_rest();

	is_unsettled(world, 3, "3 operation(s) are still pending");
	court_close(world);
}

static void who_is_down_or_paused_has_not_settled_unless_it_is_left_out(void)
{
	struct world *world = at_rest();

	world_pause(world, N3);
	is_unsettled(world, 0, "n3 is paused");
	world_crash_now(world, N3);
	is_unsettled(world, 0, "n3 is down");
	settles(world, 3);
	court_close(world);
}

static void who_lags_behind_has_not_settled(void)
{
	struct world *world = at_rest();

	court_log(world, N1, "c", "1");
	court_says(world, N1, SAW_COMMIT_ADVANCED, 3, 1, 0);
	court_applies(world, N1, 3, 'c');
	is_unsettled(world, 0, "n1 has applied 3 commands, but n3 has applied 2");
	court_close(world);
}

static void states_that_differ_have_not_settled(void)
{
	struct world *world = at_rest();

	++*(uint64_t *)world_process(world, N3)->app;
	is_unsettled(world, 0, "the states of n1 and n3 differ after 2 commands");
	court_close(world);
}

/* Three who keep no log; n3 only decides. */
static struct world *learners(void)
{
	struct world *world = court_open(3);

	court_state(world, N2)->leads = 1;
	court_applies(world, N1, 0, 'a');
	court_applies(world, N2, 0, 'a');
	return world;
}

static void learners_have_settled_when_they_know_the_same(void)
{
	struct world *world = learners();

	settles(world, ALL);
	court_applies(world, N1, 0, 'b');
	is_unsettled(world, 0, "n1 and n2 have learned different values");
	court_applies(world, N2, 0, 'b');
	check_convergence(world, 0, ALL);
	court_acquits(world, JUDGE_CONVERGENCE);
}

static void a_learner_that_never_hears_it_is_convicted(void)
{
	struct world *world = learners();

	court_applies(world, N1, 0, 'b');
	check_convergence(world, 0, ALL);
	court_convicts(world, JUDGE_CONVERGENCE, NO_PROCESS,
		       "n1 and n2 have learned different values");
}

static void an_election_under_way_has_not_settled(void)
{
	struct world *world = at_rest();

	court_state(world, N3)->term = 2;
	is_unsettled(world, 0, "n2 is the leader of term 1, but n3 is in term 2");
	court_state(world, N3)->term = 1;
	court_state(world, N2)->leads = 0;
	is_unsettled(world, 0, "there is no leader");
	court_close(world);
}

static void a_leader_outside_the_core_leads_nobody(void)
{
	struct world *world = at_rest();
	struct unsettled unsettled;

	check_settled(world, 0, ALL & ~(1u << N2), 0, &unsettled);
	CU_ASSERT(!unsettled.settled);
	CONTAINS(unsettled.why, "the leader n2 is not a healthy voter");
	check_settled(world, 0, 0, 0, &unsettled); /* nobody is left */
	CU_ASSERT(!unsettled.settled);
	court_close(world);
}

static void who_rightly_keeps_silent_is_exempt_while_a_quorum_is_left(void)
{
	struct world *world = at_rest();

	court_restarts(world, N3); /* it has applied nothing yet */
	court_state(world, N3)->term = 1;
	is_unsettled(world, 0, "n1 has applied 2 commands, but n3 has applied 0");
	world_process(world, N3)->status = SILENT;
	settles(world, ALL);
	world_process(world, N1)->status = SILENT;
	is_unsettled(world, 0,
		     "has stopped voting after data loss, and the other nodes are not a quorum");
	court_close(world);
}

/* ---- Convergence ----------------------------------------------------------------------------- */

static struct check_result converged(struct world *world)
{
	struct check_result result;

	check_convergence(world, 0, ALL);
	world->events++;
	check_result(world, &result);
	return result;
}

static void members_that_did_what_was_committed_have_converged(void)
{
	struct world *world = at_rest();
	struct check_result result = converged(world);

	EQUAL(result.verdict[JUDGE_CONVERGENCE], HOLDS);
	EQUAL(result.checks[JUDGE_CONVERGENCE], 3); /* two pairs, and the replay */
	court_close(world);
}

static void members_that_differ_are_convicted(void)
{
	struct world *world = at_rest();

	++*(uint64_t *)world_process(world, N3)->app;
	struct check_result result = converged(world);

	EQUAL(result.verdict[JUDGE_CONVERGENCE], VIOLATED);
	CONTAINS(result.first.sentence,
		 "the replicas did not converge: the states of n1 and n3 differ");
	court_close(world);
}

static void members_that_agree_on_another_state_than_the_ledgers_are_convicted(void)
{
	struct world *world = at_rest();

	for (process_id id = N1; id <= N3; id++)
		++*(uint64_t *)world_process(world, id)->app;
	struct check_result result = converged(world);

	EQUAL(result.verdict[JUDGE_CONVERGENCE], VIOLATED);
	CONTAINS(result.first.sentence,
		 "n1 ended in a state that differs from a replay of the 2 committed commands");
	court_close(world);
}

static void an_app_whose_image_lacks_something_is_convicted(void)
{
	struct world *world = at_rest();

	court_images_forget = true;
	struct check_result result = converged(world);

	court_images_forget = false;
	EQUAL(result.verdict[JUDGE_CONVERGENCE], VIOLATED);
	CONTAINS(result.first.sentence,
		 "runs a state machine whose snapshot after 2 commands restores a different state");
	court_close(world);
}

static void what_the_log_wraps_is_not_replayed(void)
{
	struct world *world = court_open(1);

	court_log(world, N1, "a", "1");
	court_says(world, N1, SAW_COMMIT_ADVANCED, 1, 1, 0);
	court_applies(world, N1, 1, 'b'); /* another command than stands in the log */
	check_convergence(world, 0, 1);
	struct check_result result;

	check_result(world, &result);
	EQUAL(result.verdict[JUDGE_CONVERGENCE], UNKNOWN);
	CONTAINS(result.unknown[JUDGE_CONVERGENCE], "its entries wrap commands in different ways");
	court_close(world);
}

/* ---- The witness ----------------------------------------------------------------------------- */

static void applies(struct world *world, process_id id, uint64_t index, uint64_t number)
{
	court_executes(world, id, index, request_name(number, 0), 0);
}

static void queries(struct world *world, process_id id, uint64_t number)
{
	court_queries(world, id, request_name(number, 0));
}

static uint64_t witness(struct world *world, uint64_t number)
{
	return check_witness(world, request_name(number, 0));
}

static void operations_stand_in_the_order_in_which_they_were_first_applied(void)
{
	struct world *world = court_open(3);

	EQUAL(witness(world, 1), 0);
	for (uint64_t i = 1; i <= 200; i++)
		applies(world, N1, i, 1000 - i);
	applies(world, N2, 1, 999);
	for (uint64_t i = 1; i <= 200; i++)
		EQUAL(witness(world, 1000 - i), i << 20);
	EQUAL(witness(world, 1000), 0);
	court_close(world);
}

static void an_operation_applied_at_two_indexes_stands_at_the_first(void)
{
	struct world *world = court_open(3);

	applies(world, N1, 1, 77);
	applies(world, N1, 2, 77);
	EQUAL(witness(world, 77), 1 << 20);
	court_close(world);
}

static void queries_stand_behind_the_last_command_that_their_process_applied(void)
{
	struct world *world = court_open(3);

	queries(world, N1, 5);
	applies(world, N1, 1, 77);
	queries(world, N1, 6);
	queries(world, N2, 7);       /* it has applied nothing yet */
	court_queries(world, N1, 0); /* which is no client's */
	queries(world, N1, 8);
	EQUAL(witness(world, 5), 1);
	EQUAL(witness(world, 7), 2);
	EQUAL(witness(world, 6), (1 << 20) + 1);
	EQUAL(witness(world, 8), (1 << 20) + 2);
	queries(world, N1, 7); /* asked again, of another: where was its client told? */
	EQUAL(witness(world, 7), 2);
	court_answers(world, N1, request_name(7, 0), 1);
	EQUAL(witness(world, 7), (1 << 20) + 3);
	court_close(world);
}

/* ---- Memory ---------------------------------------------------------------------------------- */

static void who_loses_memory_leaks(void)
{
	struct world *world = court_open(3);
	void *memory = env_alloc(court_begins(world, N2), 100);

	court_ends(world, N2);
	court_state(world, N2)->leads = (uintptr_t)memory;
	check_memory(world);
	EQUAL(court_result(world).violated, 0);
	court_state(world, N2)->leads = 0;
	check_memory(world);
	court_convicts(world, JUDGE_PROTOCOL_CRASHED, N2, "n2 leaked 1 block(s) of memory");
}

static void only_dismissed_members_need_not_converge(void)
{
	enum { LEARNER, WIPED, DISMISSED, ADMITTED_THEN_DISMISSED, CASES };

	for (unsigned n3 = 0; n3 < CASES; n3++) {
		struct world *world = court_open(3);

		judged_of(world, N1)->ledger->tells_commits = false;
		world_process(world, N3)->only_learns = n3 == WIPED;
		if (n3 == LEARNER || n3 == ADMITTED_THEN_DISMISSED)
			world->groups[0].first_voters.set = world->groups[0].voters.set = 3;
		if (n3 == ADMITTED_THEN_DISMISSED)
			court_says(world, N1, SAW_VOTERS_CHANGED, 1, 7, 0);
		if (n3 >= DISMISSED)
			court_says(world, N1, SAW_VOTERS_CHANGED, 2, 3, 0);
		court_applies(world, N1, 1, 'a');
		court_applies(world, N2, 1, 'a');
		check_convergence(world, 0, 7);
		court_expect(world, n3 >= DISMISSED ? RULE_NONE : RULE_APPLIED_INDEXES_DIFFER,
			     NO_PROCESS);
	}
}

static void only_a_running_proposer_may_lead_without_a_vote(void)
{
	static const unsigned raft[] = {SAW_VOTED, SAW_LEADER_ELECTED, SAW_COMMIT_ADVANCED,
					OBSERVATION_COUNT};
	struct unsettled unsettled;

	for (unsigned is_paxos = 0; is_paxos <= 1; is_paxos++) {
		court_observes = is_paxos ? NULL : raft;
		struct world *world = at_rest();

		court_says(world, N2, SAW_VOTERS_CHANGED, 2, ALL & ~(1U << N2), 0);
		check_settled(world, 0, ALL, 0, &unsettled);
		EQUAL(unsettled.rule_id, is_paxos ? RULE_NONE : RULE_LEADER_NOT_VOTER);
		check_settled(world, 0, ALL & ~(1U << N2), 0, &unsettled);
		EQUAL(unsettled.rule_id, RULE_LEADER_NOT_VOTER);
		court_close(world);
	}
}

static void a_paxos_acceptor_follows_any_leader_at_or_above_its_promise(void)
{
	static const unsigned paxos[] = {SAW_PROMISED, SAW_ACCEPTED, SAW_CHOSEN, SAW_LEADER_ELECTED,
					 OBSERVATION_COUNT};
	enum { LEADERS = 5 };
	struct unsettled unsettled;

	for (unsigned i = 0; i < 2 * 3 * 3; i++) {
		const bool is_paxos = i % 2;
		const uint64_t shown = LEADERS - 1 + i / 2 % 3, promised = LEADERS - 1 + i / 6;

		court_observes = is_paxos ? paxos : NULL;
		struct world *world = at_rest();

		court_observes = NULL;
		court_state(world, N1)->term = court_state(world, N2)->term = LEADERS;
		court_state(world, N3)->term = shown;
		court_says(world, N2, SAW_LEADER_ELECTED, LEADERS, 0, 0);
		court_says(world, N3, SAW_PROMISED, 1, UINT64_MAX, promised);
		check_settled(world, 0, ALL, 0, &unsettled);
		const bool differs = is_paxos ? shown > LEADERS && promised > LEADERS
					      : shown != LEADERS;

		EQUAL(unsettled.rule_id, differs ? RULE_TERMS_DIFFER : RULE_NONE);
		court_close(world);
	}
}

CU_TestInfo settled_tests[] = {
	{"a cluster at rest has settled", a_cluster_at_rest_has_settled},
	{"open operations are owed", open_operations_are_owed},
	{"who is down or paused has not settled, unless it is left out",
	 who_is_down_or_paused_has_not_settled_unless_it_is_left_out},
	{"who lags behind has not settled", who_lags_behind_has_not_settled},
	{"states that differ have not settled", states_that_differ_have_not_settled},
	{"learners have settled when they know the same",
	 learners_have_settled_when_they_know_the_same},
	{"a learner that never hears it is convicted", a_learner_that_never_hears_it_is_convicted},
	{"an election under way has not settled", an_election_under_way_has_not_settled},
	{"a leader outside the core leads nobody", a_leader_outside_the_core_leads_nobody},
	{"who rightly keeps silent is exempt while a quorum is left",
	 who_rightly_keeps_silent_is_exempt_while_a_quorum_is_left},
	{"members that did what was committed have converged",
	 members_that_did_what_was_committed_have_converged},
	{"members that differ are convicted", members_that_differ_are_convicted},
	{"members that agree on another state than the ledger's are convicted",
	 members_that_agree_on_another_state_than_the_ledgers_are_convicted},
	{"an app whose image lacks something is convicted",
	 an_app_whose_image_lacks_something_is_convicted},
	{"what the log wraps is not replayed", what_the_log_wraps_is_not_replayed},
	{"who loses memory leaks", who_loses_memory_leaks},
	{"operations stand in the order in which they were first applied",
	 operations_stand_in_the_order_in_which_they_were_first_applied},
	{"an operation applied at two indexes stands at the first",
	 an_operation_applied_at_two_indexes_stands_at_the_first},
	{"queries stand behind the last command that their process applied",
	 queries_stand_behind_the_last_command_that_their_process_applied},
	{"only dismissed members need not converge", only_dismissed_members_need_not_converge},
	{"only a running proposer may lead without a vote",
	 only_a_running_proposer_may_lead_without_a_vote},
	{"a Paxos acceptor follows any leader at or above its promise",
	 a_paxos_acceptor_follows_any_leader_at_or_above_its_promise},
	CU_TEST_INFO_NULL,
};
