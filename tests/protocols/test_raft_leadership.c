/* Raft: PreVote, leader stickiness, CheckQuorum and leadership transfer. */
#include "tests/protocols/raft_features.h"
#include "tests/protocols/whole_run.h"

/* ---- PreVote and stickiness ------------------------------------------------------------------ */

static void with_pre_vote_a_returning_node_does_not_depose_the_leader(void)
{
	for (uint8_t pre_vote = 0; pre_vote <= 1; pre_vote++) {
		struct cluster *at = open_raft(3, 3, (struct raft_options){.pre_vote = pre_vote});
		uint64_t term = cluster_see(at, 0, "term");

		cluster_isolate(at, 2);
		cluster_run(at, 2 * SECOND);
		EQUAL(cluster_see(at, 2, "term") == term, pre_vote);
		cluster_rejoin(at, 2);
		cluster_run(at, SECOND);
		EQUAL(did(at, LEADER_DEPOSED), !pre_vote);
	}
}

static void a_node_that_hears_a_leader_denies_pre_votes(void)
{
	struct cluster *at = open_raft(3, 3, (struct raft_options){.pre_vote = true});
	uint64_t term = cluster_see(at, 0, "term");

	world_cut(at->world, 0, 2);
	cluster_run(at, 2 * SECOND);
	CU_ASSERT(did(at, PRE_VOTE_DENIED));
	EQUAL(cluster_see_all(at, "term"), 3 * term);
	world_crash_now(at->world, 0);
	CU_ASSERT(write_value(at, cluster_elect(at), 5));
}

static void a_pre_vote_is_denied_to_a_stale_log(void)
{
	struct cluster *at = open_raft(3, 3, (struct raft_options){.pre_vote = true});
	uint64_t term = cluster_see(at, 0, "term");

	cluster_isolate(at, 2);
	CU_ASSERT(write_value(at, 0, 5));
	world_crash_now(at->world, 0);
	world_clock_drift(at->world, 2, 9000000);
	cluster_rejoin(at, 2);
	EQUAL(cluster_elect(at), 1);
	EQUAL(cluster_see(at, 1, "term"), term + 1);
}

/* Process 1 has the longer log and process 2 the higher term. */
static void a_denied_pre_vote_reports_the_higher_term(void)
{
	for (int buggy = 0; buggy <= 1; buggy++) {
		struct cluster *at = open_raft(3, 3, (struct raft_options){.pre_vote = true});

		if (buggy)
			cluster_bug(at, "pre-vote-drops-lower-terms");
		cluster_isolate(at, 2);
		CU_ASSERT(write_value(at, 0, 5));
		world_crash_now(at->world, 0);
		world_mend(at->world, 1, 2);
		forge_request_vote(at, 1, 2, 9, 0, 0);
		world_mend(at->world, 2, 1);
		cluster_run(at, 3 * SECOND);
		EQUAL(cluster_leader(at), buggy ? NO_PROCESS : 1);
	}
}

static void a_sticky_node_ignores_vote_requests_until_the_leader_is_silent(void)
{
	struct cluster *at = open_raft(3, 3, (struct raft_options){.sticky_leader = true});
	uint64_t term = cluster_see(at, 0, "term");

	forge_request_vote(at, 2, 0, term + 5, 100, term);
	forge_request_vote(at, 2, 1, term + 5, 100, term);
	EQUAL(cluster_see_all(at, "term"), 3 * term);
	world_crash_now(at->world, 0);
	cluster_run(at, 155 * MS);
	forge_request_vote(at, 2, 1, term + 5, 100, term);
	EQUAL(cluster_see(at, 1, "term"), term + 5);
}

static void a_leader_that_hears_no_quorum_is_not_sticky(void)
{
	struct cluster *at = open_raft(4, 3, (struct raft_options){.sticky_leader = true});
	uint64_t term = cluster_see(at, 0, "term");

	world_crash_now(at->world, 1);
	world_crash_now(at->world, 2);
	cluster_run(at, 400 * MS);
	forge_request_vote(at, 3, 0, term + 1, 100, term);
	EQUAL(raft_state(at, 0)->voted_for, 3);
}

/* ---- CheckQuorum ----------------------------------------------------------------------------- */

/* PreVote keeps the former leader from deposing its successor. */
static void only_check_quorum_replaces_a_leader_that_receives_nothing(void)
{
	for (uint8_t check = 0; check <= 1; check++) {
		struct cluster *at = open_raft(
			3, 3, (struct raft_options){.check_quorum = check, .pre_vote = true});

		world_cut(at->world, 1, 0);
		world_cut(at->world, 2, 0);
		cluster_run(at, 4 * SECOND);
		EQUAL(did(at, QUORUM_LOST), check);
		EQUAL(write_value(at, cluster_leader(at), 5), check);
	}
}

/* ---- Leadership transfer --------------------------------------------------------------------- */

static const struct raft_options transfers = {
	.transfer = true, .pre_vote = true, .sticky_leader = true};

static void a_transfer_overrides_pre_vote_and_stickiness(void)
{
	struct cluster *at = open_raft(5, 5, transfers);
	uint64_t term = cluster_see(at, 0, "term");

	request_transfer(at, 0, 3);
	cluster_run(at, 15 * MS);
	EQUAL(cluster_leader(at), 3);
	EQUAL(cluster_see(at, 3, "term"), term + 1);
}

static void a_transfer_blocks_writes_and_waits_for_the_target_to_catch_up(void)
{
	struct cluster *at = open_raft(3, 3, transfers);

	world_cut(at->world, 0, 2);
	CU_ASSERT(write_value(at, 0, 5));
	request_transfer(at, 0, 2);
	cluster_run(at, 5 * MS);
	CU_ASSERT_FALSE(write_value(at, 0, 6));
	EQUAL(last_index(at, 0), 2);
	world_mend(at->world, 0, 2);
	cluster_run(at, 80 * MS);
	EQUAL(cluster_leader(at), 2);
}

static void the_leader_resumes_after_a_transfer_times_out(void)
{
	struct cluster *at = open_raft(3, 3, transfers);

	world_crash_now(at->world, 2);
	request_transfer(at, 0, 2);
	cluster_run(at, 360 * MS);
	CU_ASSERT(did(at, TRANSFER_TIMED_OUT));
	CU_ASSERT(write_value(at, 0, 5));
}

static void a_transfer_to_an_ineligible_node_is_refused(void)
{
	struct cluster *at = open_raft(4, 3, transfers);
	const process_id targets[] = {0, 2, 3, NO_PROCESS}; /* Itself, down, a learner, unknown. */

	world_crash_now(at->world, 2);
	cluster_run(at, 400 * MS);
	for (size_t i = 0; i < sizeof(targets); i++) {
		request_transfer(at, 0, targets[i]);
		cluster_run(at, 5 * MS);
		CU_ASSERT(write_value(at, 0, 5));
	}
}

static void a_timeout_now_of_an_earlier_term_is_ignored(void)
{
	struct cluster *at = open_raft(3, 3, transfers);
	struct timeout_now *m = cluster_forge(at, 0, 1, TIMEOUT_NOW);

	m->term = cluster_see(at, 0, "term") - 1;
	cluster_run(at, 20 * MS);
	CU_ASSERT_FALSE(did(at, TRANSFER_STARTED_ELECTION));
}

static void operator_requests_do_nothing_by_default(void)
{
	struct cluster *at = open_raft(3, 3, (struct raft_options){0});

	request_transfer(at, 0, 1);
	request_voters(at, 0, N1 | N2);
	cluster_run(at, 100 * MS);
	EQUAL(cluster_leader(at), 0);
	EQUAL(last_index(at, 0), 1);
}

static void prolong_transfer(struct env *env, void *state)
{
	((struct raft *)state)->transfer.deadline = env_now(env) + SECOND;
}

static void a_transfer_that_outlasts_an_election_timeout_is_a_violation(void)
{
	const char *text =
		"cluster: {protocol: raft, nodes: 3, app: kv, options: {transfer: true}}\n"
		"workload: {clients: 0}\nrun: {duration: 3s}\n"
		"faults: [{at: 500ms, drop: all <-> all, type: TimeoutNow, for: 2s},\n"
		"  {at: 1s, transfer: follower}]\n";

	open_theatres();
	whole_run("%s", text);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(whole_run_reached("transfer timed out"));
	whole_run_tamper(APPEND_ENTRIES_REPLY, prolong_transfer);
	whole_run("%s", text);
	WHOLE_RUN_VIOLATED("transfer->deadline");
	close_theatres();
}

/* n1 is elected at once. Its fourth timer is the first period of CheckQuorum's disk check. */
static void a_shortened_quorum_check_deposes_the_leader_without_a_violation(void)
{
	open_theatres();
	whole_run("cluster: {protocol: raft, nodes: 3, app: kv, options: {pre_vote: true}}\n"
		  "workload: {clients: 1}\nrun: {duration: 3s}\noverrides:\n"
		  "- {choice: timer, of: election, from: n1, nth: 1, is: 1ms}\n"
		  "- {choice: timer, of: election, from: n1, nth: 4, is: 900ms}\n"
		  "- {choice: timer, of: election, from: n1, nth: 5, is: 100us}\n");
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(whole_run_reached("no quorum responded"));
	close_theatres();
}

CU_TestInfo raft_leadership_tests[] = {
	{"with pre vote a returning node does not depose the leader",
	 with_pre_vote_a_returning_node_does_not_depose_the_leader},
	{"a node that hears a leader denies pre votes",
	 a_node_that_hears_a_leader_denies_pre_votes},
	{"a pre vote is denied to a stale log", a_pre_vote_is_denied_to_a_stale_log},
	{"a denied pre vote reports the higher term", a_denied_pre_vote_reports_the_higher_term},
	{"a sticky node ignores vote requests until the leader is silent",
	 a_sticky_node_ignores_vote_requests_until_the_leader_is_silent},
	{"only check quorum replaces a leader that receives nothing",
	 only_check_quorum_replaces_a_leader_that_receives_nothing},
	{"a transfer overrides pre vote and stickiness",
	 a_transfer_overrides_pre_vote_and_stickiness},
	{"a transfer blocks writes and waits for the target to catch up",
	 a_transfer_blocks_writes_and_waits_for_the_target_to_catch_up},
	{"the leader resumes after a transfer times out",
	 the_leader_resumes_after_a_transfer_times_out},
	{"a transfer to an ineligible node is refused",
	 a_transfer_to_an_ineligible_node_is_refused},
	{"a timeout now of an earlier term is ignored",
	 a_timeout_now_of_an_earlier_term_is_ignored},
	{"operator requests do nothing by default", operator_requests_do_nothing_by_default},
	{"a leader that hears no quorum is not sticky",
	 a_leader_that_hears_no_quorum_is_not_sticky},
	{"a transfer that outlasts an election timeout is a violation",
	 a_transfer_that_outlasts_an_election_timeout_is_a_violation},
	{"a shortened quorum check deposes the leader without a violation",
	 a_shortened_quorum_check_deposes_the_leader_without_a_violation},
	CU_TEST_INFO_NULL,
};
