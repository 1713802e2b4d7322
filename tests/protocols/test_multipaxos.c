/* Multi-Paxos, driven by hand: one leader, many slots, and what the next one makes of them. */
#include "tests/protocols/multipaxos_stage.h"

static struct cluster *open_paxos(unsigned members)
{
	return open_with(members, (struct multipaxos_options){0});
}

static void a_command_takes_one_round_trip_and_one_sync(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);

	cluster_run(at, 100 * MS);
	request_id id = cluster_ask(at, leader, WRITE, 1, 5);

	/* To the leader and back 2 ms, to the others and back 2 ms, their disks 1 ms. */
	cluster_run(at, 5 * MS);
	CU_ASSERT(answered(at, id));
	EQUAL(at->early, 0);
}

static void phase_one_is_run_once_a_leader(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);
	unsigned promised = cluster_saw(at, leader, SAW_PROMISED);

	for (unsigned i = 0; i < 50; i++) {
		cluster_ask(at, leader, WRITE, i, 5);
		cluster_run(at, 10 * MS);
	}
	EQUAL(cluster_see(at, leader, "commit"), 50);
	EQUAL(cluster_saw(at, leader, SAW_PROMISED), promised);
}

static void the_next_leader_goes_on_where_the_last_one_died(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);
	request_id id = cluster_ask(at, leader, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, id));
	world_crash_now(at->world, leader);
	process_id next = cluster_elect(at);

	CU_ASSERT(next != leader);
	id = cluster_ask(at, next, READ, 1, 0);
	cluster_run(at, 20 * MS);
	CU_ASSERT_FATAL(answered(at, id));
	EQUAL(cluster_told(at, id)->told.result, 5);
}

/* Slot 2 reaches an acceptor, slot 1 nobody. */
static struct cluster *leave_a_hole(const char *bug, process_id *next)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);

	if (bug)
		cluster_bug(at, bug);
	cluster_run(at, 20 * MS);
	cluster_isolate(at, leader);
	cluster_ask(at, leader, WRITE, 1, 5);
	cluster_run(at, 3 * MS);
	cluster_rejoin(at, leader);
	cluster_ask(at, leader, WRITE, 2, 6);
	cluster_run(at, 3 * MS);
	world_crash_now(at->world, leader);
	cluster_run(at, 10 * MS);
	*next = cluster_elect(at);
	cluster_run(at, 100 * MS);
	return at;
}

static void a_hole_is_closed_with_a_no_op(void)
{
	process_id next;
	struct cluster *at = leave_a_hole(NULL, &next);
	request_id lost = cluster_ask(at, next, READ, 1, 0),
		   found = cluster_ask(at, next, READ, 2, 0);

	cluster_run(at, 20 * MS);
	CU_ASSERT_FATAL(answered(at, lost) && answered(at, found));
	EQUAL(cluster_told(at, lost)->told.result, 0);
	EQUAL(cluster_told(at, found)->told.result, 6);
	EQUAL(cluster_see(at, next, "commit"), 4);
}

static void a_hole_left_open_stops_everything(void)
{
	process_id next;
	struct cluster *at = leave_a_hole("skips-holes", &next);
	request_id id = cluster_ask(at, next, READ, 2, 0);

	cluster_run(at, 500 * MS);
	CU_ASSERT(!answered(at, id));
	EQUAL(cluster_see(at, next, "commit"), 0);
}

static void who_was_away_is_told_what_was_chosen(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at), away = leader == 0 ? 1 : 0;

	cluster_isolate(at, away);
	for (unsigned i = 0; i < 100; i++) {
		cluster_ask(at, leader, WRITE, i, 5);
		cluster_run(at, 10 * MS);
	}
	EQUAL(cluster_see(at, away, "commit"), 0);
	cluster_rejoin(at, away);
	leader = cluster_elect(at);
	cluster_run(at, 200 * MS);
	EQUAL(cluster_see(at, away, "commit"), cluster_see(at, leader, "commit"));
	CU_ASSERT(cluster_see(at, away, "commit") >= 100);
}

static void a_full_window_says_not_now(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);

	cluster_isolate(at, leader);
	for (unsigned i = 0; i < 16; i++)
		cluster_ask(at, leader, WRITE, i, 5);
	request_id id = cluster_ask(at, leader, WRITE, 16, 5);

	cluster_run(at, 5 * MS);
	CU_ASSERT_FATAL(cluster_told(at, id) != NULL);
	EQUAL(cluster_told(at, id)->kind, MESSAGE_REDIRECT);
	EQUAL(cluster_told(at, id)->whom, leader);
}

static void after_a_crash_of_all_every_answer_still_holds(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);

	for (unsigned i = 0; i < 40; i++) /* more than a window */
		cluster_ask(at, leader, WRITE, i, 100 + i), cluster_run(at, 10 * MS);
	for (process_id who = 0; who < 3; who++)
		world_crash_now(at->world, who);
	for (process_id who = 0; who < 3; who++)
		world_restart(at->world, who);
	leader = cluster_elect(at);
	cluster_run(at, 200 * MS);
	request_id id = cluster_ask(at, leader, READ, 39, 0);

	cluster_run(at, 20 * MS);
	CU_ASSERT_FATAL(answered(at, id));
	EQUAL(cluster_told(at, id)->told.result, 139);
}

static void a_leader_that_hears_nobody_gives_way(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at);

	cluster_isolate(at, leader);
	cluster_run(at, 3000 * MS);
	CU_ASSERT(cluster_see(at, leader, "role") != LEADER);
	EQUAL(cluster_saw(at, leader, SAW_LEADER_STEPPED_DOWN), 1);
}

/* The acceptor's disk takes 200 ms, the network duplicates the Accept, and the third node is down.
 */
static void who_is_asked_again_writes_nothing_more(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at), slow = (process_id)((leader + 1) % 3);

	cluster_run(at, 100 * MS);
	world_crash_now(at->world, (process_id)((leader + 2) % 3));
	world_disk_slower(at->world, slow, 200000);
	world_link(at->world, leader, slow)->duplicate = PROBABILITY_ONE;
	ticket_t before = world_process(at->world, slow)->disk.ticket;

	cluster_ask(at, leader, WRITE, 1, 5);
	cluster_run(at, 190 * MS);
	EQUAL(cluster_saw(at, slow, SAW_ACCEPTED), 0); /* not durable yet */
	EQUAL(world_process(at->world, slow)->disk.ticket, before + 1);
	cluster_run(at, 200 * MS);
	EQUAL(cluster_saw(at, slow, SAW_ACCEPTED), 2); /* The leader has not resent it. */
	EQUAL(world_process(at->world, slow)->disk.ticket, before + 1);
}

static void a_lagging_candidate_catches_up_before_a_promise(void)
{
	struct cluster *at = open_paxos(3);
	process_id leader = cluster_elect(at), other = (process_id)((leader + 1) % 3);

	options.snapshot = 0;
	for (unsigned i = 0; i <= PAXOS_LAG_MAX; i++) {
		cluster_ask(at, leader, WRITE, 1, i);
		cluster_run(at, 10 * MS);
	}
	for (uint64_t first = 1; first <= 2; first++) {
		*(struct prepare *)cluster_forge(at, other, leader,
						 PREPARE) = (struct prepare){100, first};
		cluster_run(at, 5 * MS);
		EQUAL(cluster_see(at, leader, "role"), first == 1 ? LEADER : FOLLOWER);
	}
}

/* Somebody has promised ballot 100, in which nobody leads, or somebody does. */
static void a_leader_outbids_a_candidate_in_vain_and_no_leader(void)
{
	for (unsigned led = 0; led < 2; led++) {
		struct cluster *at = open_paxos(3);
		process_id leader = cluster_elect(at), other = (process_id)((leader + 1) % 3);

		cluster_run(at, 500 * MS);
		struct nack *nack = cluster_forge(at, other, leader, NACK);

		*nack = (struct nack){100, led};
		cluster_run(at, 5 * MS); /* phase 1, and a sync */
		EQUAL(cluster_see(at, leader, "role"), led ? FOLLOWER : LEADER);
		EQUAL(cluster_see(at, leader, "term") > 100, !led);
	}
}

/* ---- Who is asked ---------------------------------------------------------------------------- */

static unsigned votes_in_first_slot(struct cluster *at)
{
	unsigned votes = 0;

	for (process_id who = 0; who < at->world->process_count; who++)
		votes += world_process(at->world, who)->disk.cell_count >
			 1; /* beside the promise */
	return votes;
}

static void a_thrifty_leader_asks_a_quorum_alone(void)
{
	for (uint8_t thrifty = 0; thrifty < 2; thrifty++) {
		struct cluster *at = open_with(5, (struct multipaxos_options){.thrifty = thrifty});
		process_id leader = cluster_elect(at);
		request_id id = cluster_ask(at, leader, WRITE, 1, 5);

		cluster_run(at, 5 * MS);
		CU_ASSERT(answered(at, id));
		EQUAL(votes_in_first_slot(at), thrifty ? 3 : 5);
	}
}

/* Whoever they are: each pair of followers is dead in one of these. */
static void where_the_quorum_is_dead_the_others_are_asked(void)
{
	for (unsigned dead = 0; dead < 4; dead++) {
		struct cluster *at = open_with(5, (struct multipaxos_options){.thrifty = true});
		process_id leader = cluster_elect(at);

		cluster_run(at, 100 * MS);
		world_crash_now(at->world, (process_id)((leader + 1 + dead) % 5));
		world_crash_now(at->world, (process_id)((leader + 1 + (dead + 1) % 4) % 5));
		request_id id = cluster_ask(at, leader, WRITE, 1, 5);

		cluster_run(at, 110 * MS);
		CU_ASSERT(answered(at, id));
		id = cluster_ask(at, leader, WRITE, 1, 5);
		cluster_run(at, 5 * MS); /* by now it knows whom to ask */
		CU_ASSERT(answered(at, id));
	}
}

static void who_only_learns_neither_promises_nor_accepts_nor_campaigns(void)
{
	struct cluster *at = open_voters(5, 3);
	process_id leader = cluster_elect(at);

	CU_ASSERT(leader < 3);
	cluster_ask(at, leader, WRITE, 1, 5);
	cluster_run(at, 200 * MS);
	for (process_id learner = 3; learner < 5; learner++) {
		EQUAL(cluster_see(at, learner, "commit"), 1);
		EQUAL(cluster_saw(at, learner, SAW_ACCEPTED), 0);
	}
	for (process_id voter = 0; voter < 3; voter++)
		world_crash_now(at->world, voter);
	cluster_run(at, 2000 * MS);
	for (process_id learner = 3; learner < 5; learner++) {
		EQUAL(cluster_see(at, learner, "role"), FOLLOWER);
		EQUAL(cluster_saw(at, learner, SAW_PROMISED), 0);
	}
}

CU_TestInfo multipaxos_tests[] = {
	{"a command takes one round trip and one sync",
	 a_command_takes_one_round_trip_and_one_sync},
	{"phase one is run once a leader", phase_one_is_run_once_a_leader},
	{"the next leader goes on where the last one died",
	 the_next_leader_goes_on_where_the_last_one_died},
	{"a hole is closed with a no-op", a_hole_is_closed_with_a_no_op},
	{"a hole left open stops everything", a_hole_left_open_stops_everything},
	{"who was away is told what was chosen", who_was_away_is_told_what_was_chosen},
	{"a full window says \"not now\"", a_full_window_says_not_now},
	{"after a crash of all every answer still holds",
	 after_a_crash_of_all_every_answer_still_holds},
	{"a leader that hears nobody gives way", a_leader_that_hears_nobody_gives_way},
	{"a leader outbids a candidate in vain, and no leader",
	 a_leader_outbids_a_candidate_in_vain_and_no_leader},
	{"who is asked again writes nothing more", who_is_asked_again_writes_nothing_more},
	{"a thrifty leader asks a quorum alone", a_thrifty_leader_asks_a_quorum_alone},
	{"where the quorum is dead the others are asked",
	 where_the_quorum_is_dead_the_others_are_asked},
	{"who only learns neither promises nor accepts nor campaigns",
	 who_only_learns_neither_promises_nor_accepts_nor_campaigns},
	{"a lagging candidate catches up before a promise",
	 a_lagging_candidate_catches_up_before_a_promise},
	CU_TEST_INFO_NULL,
};
