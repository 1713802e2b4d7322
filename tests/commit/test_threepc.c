/* Three-phase commit, driven by hand: what it costs, who brings to its end what a coordinator has
 * left, and what a partition does to it and to its variant with quorums. */
#include "sim/world/kernel.h" /* first: it brings a header that minds our macros */

#include "protocols/threepc/threepc.h"
#include "tests/protocols/cluster.h"

static struct commit_options options;

static void of_transactions(struct setup *setup)
{
	setup->groups[0].options = &options;
	setup->parts = true;
	setup->foreign = false;
}

/* Member 0 coordinates, and keeps none of the keys that the tests ask for. */
static struct cluster *open_of(const char *protocol)
{
	options = (struct commit_options){.work.timeout = {100 * MS, 100 * MS}};
	struct cluster *at = cluster_open_with(protocol, 5, of_transactions);

	cluster_run(at, 10 * MS);
	return at;
}

static const uint64_t keys[] = {1, 2, 3, 4}; /* of members 1, 2, 3, 4 */

/* Who has decided so, as a set. */
static uint64_t decided(const struct cluster *at, bool commit)
{
	uint64_t who = 0;

	for (unsigned i = 0; i < at->seen_count; i++)
		if (at->seen[i].what == SAW_TXN_DECIDED && at->seen[i].b == commit)
			who |= only(at->seen[i].who);
	return who;
}

/* ---- What it costs --------------------------------------------------------------------------- */

static void it_costs_what_the_textbook_says(void)
{
	/* Bernstein, Hadzilacos and Goodman, 7.5: five messages for each participant. Who comes
	 * back after a crash has more to write down, and says that it has heard the decision. */
	static const struct {
		const char *protocol;
		unsigned operation;
		uint64_t coordinator, participant, messages;
	} rows[] = {
		{"threepc", WRITE, 0, 1, 5},
		{"e3pc", WRITE, 2, 3, 6},
		{"threepc", READ, 0, 0, 2},
		{"e3pc", READ, 0, 0, 2},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		for (unsigned n = 1; n <= 4; n++) {
			struct cost cost = cluster_cost(open_of(rows[i].protocol),
							rows[i].operation, keys, n);

			EQUAL(cost.messages, rows[i].messages * n);
			EQUAL(cost.forced, rows[i].coordinator + rows[i].participant * n);
		}
}

/* One more takes part, and votes no. Of that nothing is written down, and e3pc hears that all have
 * heard. */
static void one_no_is_enough_to_abort(void)
{
	for (unsigned n = 1; n <= 3; n++) {
		struct cost threepc = cluster_cost_refused(open_of("threepc"), keys, n + 1);
		struct cost e3pc = cluster_cost_refused(open_of("e3pc"), keys, n + 1);

		EQUAL(threepc.messages - 2, 3 * n);
		EQUAL(e3pc.messages - 2, 4 * n);
	}
}

/* ---- The termination protocol ---------------------------------------------------------------- */

enum { OTHERS = 0x1e }; /* members 1 to 4 */

/* All have voted, and the coordinator has not heard of it. */
static struct cluster *voted(const char *protocol)
{
	struct cluster *at = open_of(protocol);

	cluster_ask_parts(at, 0, WRITE, keys, 4, 7);
	cluster_run(at, 5 * MS + MS / 2);
	EQUAL(cluster_see_all(at, "in_doubt"), 4);
	return at;
}

static void who_is_left_ends_what_a_dead_coordinator_began(void)
{
	static const struct {
		const char *protocol;
		nanoseconds more;
		bool commit;
	} of[] = {{"threepc", 0, false},
		  {"e3pc", 0, false},
		  {"threepc", 2 * MS, true}, /* all are ready to commit */
		  {"e3pc", 4 * MS, true}};

	for (size_t i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
		struct cluster *at = voted(of[i].protocol);

		cluster_run(at, of[i].more);
		world_crash_now(at->world, 0);
		cluster_run(at, 500 * MS);
		EQUAL(decided(at, of[i].commit), OTHERS);
		EQUAL(decided(at, !of[i].commit), 0);
	}
}

static void whoever_is_elected_may_die_too(void)
{
	struct cluster *at = voted("threepc");

	world_crash_now(at->world, 0);
	cluster_run(at, 300 * MS); /* the first one is elected, and asks */
	world_crash_now(at->world, 1);
	cluster_run(at, 300 * MS);
	world_crash_now(at->world, 2);
	cluster_run(at, 500 * MS);
	EQUAL(decided(at, false), only(3) | only(4));
}

/* Once it is known that they are, and nobody waits with locks for them. */
static void what_the_dead_keep_is_refused_at_once(void)
{
	struct cluster *at = open_of("threepc");

	world_crash_now(at->world, 4);
	for (unsigned tries = 0; tries < 2; tries++) {
		request_id id = cluster_ask_parts(at, 0, WRITE, keys, 4, 7);

		cluster_run(at, tries ? 3 * MS : 500 * MS);
		EQUAL(cluster_told(at, id)->kind, MESSAGE_REFUSAL);
	}
	request_id other = cluster_ask_parts(at, 0, WRITE, keys, 3, 8);

	cluster_run(at, 20 * MS);
	EQUAL(cluster_told(at, other)->kind, MESSAGE_ANSWER);
}

/* From here on nothing that these two say reaches the others. */
static void cut_off_first_two(struct cluster *at)
{
	for (process_id id = 2; id < 5; id++) {
		world_cut(at->world, 0, id);
		world_cut(at->world, 1, id);
	}
}

static void one_who_is_ready_is_enough(void)
{
	struct cluster *at = voted("threepc");

	cut_off_first_two(at);
	cluster_run(at, 2 * MS);
	world_crash_now(at->world, 0);
	for (process_id id = 2; id < 5; id++)
		world_mend(at->world, 1, id);
	cluster_run(at, 500 * MS);
	EQUAL(decided(at, true), OTHERS);
	EQUAL(decided(at, false), 0);
}

/* ---- Partitions, and crashes that are survived ----------------------------------------------- */

static void a_partition_splits_it_but_not_its_variant_with_quorums(void)
{
	for (unsigned quorums = 0; quorums < 2; quorums++) {
		struct cluster *at = voted(quorums ? "e3pc" : "threepc");

		cut_off_first_two(at);
		cluster_run(at, 1000 * MS);
		EQUAL(decided(at, true), quorums ? 0 : only(0) | only(1));
		EQUAL(decided(at, false) & ~(only(0) | only(1)), only(2) | only(3) | only(4));
		if (!quorums)
			continue;
		for (process_id id = 2; id < 5; id++) {
			world_mend(at->world, 0, id);
			world_mend(at->world, 1, id);
		}
		cluster_run(at, 1000 * MS);
		EQUAL(decided(at, true), 0);
		EQUAL(decided(at, false), OTHERS | only(0));
		EQUAL(cluster_see_all(at, "in_doubt"), 0);
	}
}

static void what_a_majority_was_ready_for_outlives_its_crash(void)
{
	struct cluster *at = voted("e3pc");

	cluster_run(at, 4 * MS);
	for (process_id id = 0; id < 5; id++)
		world_crash_now(at->world, id);
	for (process_id id = 1; id < 4; id++)
		world_restart(at->world, id);
	cluster_run(at, 1000 * MS);
	EQUAL(decided(at, true), only(1) | only(2) | only(3));
	world_restart(at->world, 0);
	world_restart(at->world, 4);
	cluster_run(at, 1000 * MS);
	EQUAL(decided(at, true), OTHERS | only(0));
	EQUAL(decided(at, false), 0);
	for (process_id id = 0; id < 5; id++)
		EQUAL(cluster_see(at, id, "coordinates"), 0);
}

/* ---- Full tables ----------------------------------------------------------------------------- */

static struct work *work_of(struct cluster *at, process_id id)
{
	return world_process(at->world, id)->state;
}

/* Member 1 is next in line. Its client jobs all wait for member 0, which has crashed. */
static void client_jobs_cannot_block_termination(void)
{
	struct cluster *at = voted("threepc");

	world_crash_now(at->world, 0);
	cluster_run(at, 280 * MS);
	for (unsigned i = 0; i < JOBS; i++)
		cluster_ask_parts(at, 1, WRITE, &(uint64_t){0}, 1, 8);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see(at, 1, "coordinates"), CLIENT_JOBS);
	cluster_run(at, 50 * MS);
	EQUAL(decided(at, false), OTHERS);
}

/* Only member 1 receives the decision. Its outcome ring wraps before the others elect it. */
static void an_evicted_outcome_is_still_reported(void)
{
	struct cluster *at = voted("threepc");

	cluster_run(at, 2 * MS);
	for (process_id id = 2; id < 5; id++)
		world_cut(at->world, 0, id);
	cluster_run(at, 5 * MS);
	world_crash_now(at->world, 0);
	EQUAL(decided(at, true), only(0) | only(1));
	for (unsigned i = 0; i <= OUTCOMES; i++) {
		cluster_ask_parts(at, 1, READ, keys, 1, 0);
		cluster_run(at, MS);
	}
	cluster_run(at, 1000 * MS);
	EQUAL(decided(at, true), only(0) | OTHERS);
	for (process_id id = 2; id < 5; id++)
		EQUAL(work_of(at, id)->dead, only(0));
}

/* Members 1 and 2 write, so together they are the only majority. Only member 1 receives the
 * decision, and its outcome ring wraps before member 2 starts an election. */
static void a_majority_terminates_after_an_outcome_is_evicted(void)
{
	struct cluster *at = open_of("e3pc");

	cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
	cluster_run(at, 9 * MS + MS / 2);
	world_cut(at->world, 0, 2);
	cluster_run(at, 5 * MS);
	world_crash_now(at->world, 0);
	EQUAL(decided(at, true), only(0) | only(1));
	for (unsigned i = 0; i <= OUTCOMES; i++) {
		cluster_ask_parts(at, 1, READ, keys, 1, 0);
		cluster_run(at, MS);
	}
	EQUAL(cluster_see(at, 2, "in_doubt"), 1);
	cluster_run(at, 1000 * MS);
	EQUAL(decided(at, true), only(0) | only(1) | only(2));
	EQUAL(decided(at, false), 0);
}

/* The archive packs the outcomes of consecutive transactions into one word. */
static void archived_outcomes_do_not_overwrite_each_other(void)
{
	static const enum fate outcomes[] = {HAS_READ, ABORTED, COMMITTED};
	struct cluster *at = open_of("threepc");
	const struct manager *manager = &work_of(at, 1)->manager;

	for (unsigned i = 0; i < 2 * OUTCOMES; i++) {
		enum fate outcome = outcomes[i % 3];
		unsigned write = outcome == ABORTED ? CAS : WRITE;

		/* A CAS expects 0, so it aborts once the key has been written. */
		cluster_ask_parts(at, 0, outcome == HAS_READ ? READ : write, keys, 1, 7);
		cluster_run(at, 20 * MS);
	}
	for (unsigned i = 2; i < 2 * OUTCOMES; i++)
		EQUAL(manager_fate(manager, txn_name(1, i + 1, 0)), outcomes[i % 3]);
	CU_ASSERT(((struct threepc *)work_of(at, 1))->old_outcomes.used < OUTCOMES / 8);
}

/* A new E3PC coordinator keeps its job until the crashed one acknowledges the decision. */
static void termination_jobs_leave_the_client_slots_free(void)
{
	struct cluster *at = voted("e3pc");

	world_crash_now(at->world, 0);
	cluster_run(at, 1000 * MS);
	EQUAL(decided(at, false), OTHERS);
	uint64_t terminating = cluster_see_all(at, "coordinates");

	CU_ASSERT(terminating > 0);
	for (process_id id = 1; id < 5; id++)
		for (unsigned i = 0; i <= CLIENT_JOBS; i++)
			cluster_ask_parts(at, id, WRITE, &(uint64_t){0}, 1, 8);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see_all(at, "coordinates"), terminating + (uint64_t)4 * CLIENT_JOBS);
}

static void transaction_ids_are_not_reused_after_a_long_uptime(void)
{
	struct cluster *at = open_of("e3pc");
	uint64_t previous = 0;

	work_of(at, 0)->begun = TXNS_PER_BOOT - 1;
	for (unsigned i = 0; i < 3; i++) {
		if (i == 2) {
			world_crash_now(at->world, 0);
			world_restart(at->world, 0);
		}
		cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
		cluster_run(at, 100 * MS);
	}
	EQUAL(cluster_saw(at, 0, SAW_TXN_BEGUN), 3);
	for (unsigned i = 0; i < at->seen_count; i++)
		if (at->seen[i].what == SAW_TXN_BEGUN) {
			CU_ASSERT(at->seen[i].a > previous);
			previous = at->seen[i].a;
		}
}

static struct manager *manager_at(const struct cluster *at, process_id node)
{
	return &((struct threepc *)world_process(at->world, node)->state)->work.manager;
}

static void a_crash_in_a_handler_splits_a_broadcast(void)
{
	struct cluster *at = open_of("threepc");
	unsigned voters = 0;

	cluster_ask_parts(at, 0, WRITE, keys, 4, 7);
	while (!cluster_saw(at, 1, SAW_LOCKED))
		cluster_run(at, MS / 10);
	/* The first three Executed messages cause no send, and the fourth causes four Prepares. */
	world_process(at->world, 0)->crash_armed = true;
	cluster_run(at, 10 * MS);
	EQUAL(world_process(at->world, 0)->status, DOWN);
	for (process_id node = 1; node <= 4; node++)
		voters += cluster_saw(at, node, SAW_TXN_VOTED);
	CU_ASSERT(voters >= 1 && voters <= 3);
}

static void the_option_outcomes_limits_the_ring(void)
{
	struct cluster *at;

	options = (struct commit_options){.work = {.timeout = {100 * MS, 100 * MS}, .outcomes = 2}};
	at = cluster_open_with("threepc", 5, of_transactions);
	for (uint64_t count = 1; count <= 5; count++) {
		cluster_ask_parts(at, 0, WRITE, keys, 1, count);
		cluster_run(at, 20 * MS);
		EQUAL(manager_at(at, 1)->forgotten[0], count > 2 ? txn_name(1, count - 2, 0) : 0);
	}
	EQUAL(manager_fate(manager_at(at, 1), txn_name(1, 1, 0)), COMMITTED);
}

static void a_lost_wake_up_fails_an_assertion(void)
{
	struct cluster *at = open_of("threepc");
	const char *limit;

	cluster_ask_parts(at, 0, WRITE, keys, 1, 7);
	while (!cluster_saw(at, 1, SAW_LOCKED))
		cluster_run(at, MS / 10);
	world_crash_now(at->world, 0);
	cluster_ask_parts(at, 2, WRITE, keys, 1, 8);
	cluster_run(at, 10 * MS);
	EQUAL(cluster_see(at, 1, "waiting"), 1);
	manager_at(at, 1)->branches[0]->let_go = true; /* It unlocks without work_wake(). */
	world_run(at->world, at->world->now + 100 * MS, &limit);
	CONTAINS(at->failure, "is_blocked");
}

CU_TestInfo threepc_tests[] = {
	{"it costs what the textbook says", it_costs_what_the_textbook_says},
	{"one no is enough to abort", one_no_is_enough_to_abort},
	{"who is left ends what a dead coordinator began",
	 who_is_left_ends_what_a_dead_coordinator_began},
	{"whoever is elected may die, too", whoever_is_elected_may_die_too},
	{"what the dead keep is refused at once", what_the_dead_keep_is_refused_at_once},
	{"one who is ready is enough", one_who_is_ready_is_enough},
	{"a partition splits it, but not its variant with quorums",
	 a_partition_splits_it_but_not_its_variant_with_quorums},
	{"what a majority was ready for outlives its crash",
	 what_a_majority_was_ready_for_outlives_its_crash},
	{"client jobs cannot block termination", client_jobs_cannot_block_termination},
	{"an evicted outcome is still reported", an_evicted_outcome_is_still_reported},
	{"a majority terminates after an outcome is evicted",
	 a_majority_terminates_after_an_outcome_is_evicted},
	{"archived outcomes do not overwrite each other",
	 archived_outcomes_do_not_overwrite_each_other},
	{"termination jobs leave the client slots free",
	 termination_jobs_leave_the_client_slots_free},
	{"transaction ids are not reused after a long uptime",
	 transaction_ids_are_not_reused_after_a_long_uptime},
	{"a crash in a handler splits a broadcast", a_crash_in_a_handler_splits_a_broadcast},
	{"the option outcomes limits the ring", the_option_outcomes_limits_the_ring},
	{"a lost wake-up fails an assertion", a_lost_wake_up_fails_an_assertion},
	CU_TEST_INFO_NULL,
};
