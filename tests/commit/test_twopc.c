/* Two-phase commit, driven by hand: what it costs, who waits for whom, and what a crash leaves. */
#include "sim/world/kernel.h" /* first: it brings a header that minds our macros */

#include "protocols/twopc/twopc.h"
#include "tests/protocols/cluster.h"

static struct twopc_options options;

static void of_transactions(struct setup *setup)
{
	setup->groups[0].options = &options;
	setup->parts = true;
	setup->foreign = false;
}

/* Member 0 coordinates, and keeps none of the keys that the tests ask for. */
static struct cluster *open_presuming(enum presumption presumes)
{
	options = (struct twopc_options){.shared.work = {.restarts = 10,
							 .timeout = {100 * MS, 100 * MS}},
					 .presumes = presumes,
					 .termination = ASKS_EVERYBODY,
					 .guesses_after = 5};
	struct cluster *at = cluster_open_with("twopc", 5, of_transactions);

	cluster_run(at, 10 * MS);
	return at;
}

static const uint64_t keys[] = {1, 2, 3, 4}; /* of members 1, 2, 3, 4 */

static bool done(const struct cluster *at, request_id id)
{
	const struct answer *told = cluster_told(at, id);

	return told && told->kind == MESSAGE_ANSWER && told->told.matched;
}

/* ---- What it costs --------------------------------------------------------------------------- */

static void commits_and_reads_cost_what_the_textbook_says(void)
{
	/* Mohan, Lindsay and Obermarck, 3; for N participants beside the coordinator: forced
	 * writes of the coordinator, of each participant, and messages, in N. */
	static const struct {
		enum presumption presumes;
		unsigned operation;
		uint64_t coordinator, participant, messages;
	} rows[] = {
		{PRESUMES_NOTHING, WRITE, 1, 2, 4}, {PRESUMES_ABORT, WRITE, 1, 2, 4},
		{PRESUMES_COMMIT, WRITE, 2, 1, 3},  {PRESUMES_ABORT, READ, 0, 0, 2},
		{PRESUMES_COMMIT, READ, 1, 0, 2},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		for (unsigned n = 1; n <= 4; n++) {
			struct cluster *at = open_presuming(rows[i].presumes);
			struct cost cost = cluster_cost(at, rows[i].operation, keys, n);

			EQUAL(cost.messages, rows[i].messages * n);
			EQUAL(cost.forced, rows[i].coordinator + rows[i].participant * n);
		}
}

/* One more takes part, and votes no. */
static void aborts_cost_what_the_textbook_says(void)
{
	static const struct {
		enum presumption presumes;
		uint64_t coordinator, participant, messages;
	} rows[] = {
		{PRESUMES_NOTHING, 1, 2, 4}, {PRESUMES_ABORT, 0, 1, 3}, {PRESUMES_COMMIT, 1, 2, 4}};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		for (unsigned n = 1; n <= 3; n++) {
			struct cost cost = cluster_cost_refused(open_presuming(rows[i].presumes),
								keys, n + 1);

			EQUAL(cost.messages - 2, rows[i].messages * n);
			EQUAL(cost.forced, rows[i].coordinator + rows[i].participant * n);
		}
}

/* ---- Who waits for whom ---------------------------------------------------------------------- */

/* All have voted; the coordinator dies before it has written down what it decided. */
static struct cluster *orphaned(enum termination termination)
{
	struct cluster *at = open_presuming(PRESUMES_ABORT);

	options.termination = termination;
	cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see_all(at, "in_doubt"), 2);
	world_crash_now(at->world, 0);
	return at;
}

static void members_in_doubt_wait_for_the_coordinator(void)
{
	struct cluster *at = orphaned(ASKS_EVERYBODY);

	cluster_run(at, 3000 * MS); /* each knows only that the other does not know either */
	EQUAL(cluster_see_all(at, "in_doubt"), 2);
	request_id other = cluster_ask_parts(at, 3, WRITE, keys, 1, 8);

	cluster_run(at, 1000 * MS);
	CU_ASSERT_PTR_NULL(cluster_told(at, other)); /* its key is locked */
	world_restart(at->world, 0);
	cluster_run(at, 500 * MS);
	EQUAL(cluster_see_all(at, "in_doubt"), 0);
	CU_ASSERT(done(at, other));
}

/* The coordinator has told one of them, and died. */
static void one_who_knows_is_enough(void)
{
	static const struct {
		enum termination termination;
		uint64_t still;
	} of[] = {{ASKS_EVERYBODY, 0}, {ASKS_COORDINATOR, 1}};

	for (size_t i = 0; i < 2; i++) {
		struct cluster *at = open_presuming(PRESUMES_ABORT);

		options.termination = of[i].termination;
		request_id id = cluster_ask_parts(at, 0, WRITE, keys, 2, 7);

		cluster_run(at, 5 * MS);
		world_cut(at->world, 0, 2);
		cluster_run(at, 5 * MS);
		CU_ASSERT(done(at, id));
		EQUAL(cluster_see_all(at, "in_doubt"), 1);
		world_crash_now(at->world, 0);
		cluster_run(at, 310 * MS); /* it asks after two time-outs, and others after three */
		EQUAL(cluster_see_all(at, "in_doubt"), of[i].still);
	}
}

/* The coordinator has died before it could ask him; and he may have crashed since, and know nothing
 * of it any more. */
static void one_who_has_not_voted_is_enough(void)
{
	for (unsigned crashes = 0; crashes < 2; crashes++) {
		struct cluster *at = open_presuming(PRESUMES_ABORT);

		cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
		cluster_run(at, 2 * MS + MS / 2); /* both have executed */
		world_cut(at->world, 0, 2);
		cluster_run(at, 2 * MS);
		world_crash_now(at->world, 0);
		EQUAL(cluster_see_all(at, "in_doubt"), 1);
		if (crashes) {
			world_crash_now(at->world, 2);
			world_restart(at->world, 2);
		}
		cluster_run(at, 310 * MS);
		EQUAL(cluster_see_all(at, "in_doubt"), 0);
	}
}

static void who_guesses_says_so_and_is_told_later(void)
{
	struct cluster *at = open_presuming(PRESUMES_ABORT);

	options.heuristic = GUESSES_COMMIT;
	cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
	cluster_run(at, 5 * MS);
	world_crash_now(at->world, 0);
	cluster_run(at, 500 * MS);
	request_id other = cluster_ask_parts(at, 3, READ, keys, 2, 0);

	cluster_run(at, 50 * MS);
	CU_ASSERT_PTR_NULL(cluster_told(at, other)); /* not yet */
	cluster_run(at, 3000 * MS);
	unsigned guesses = 0;

	for (unsigned i = 0; i < at->seen_count; i++)
		guesses += at->seen[i].what == SAW_TXN_DECIDED && at->seen[i].c;
	EQUAL(guesses, 2);
	request_id read = cluster_ask_parts(at, 3, READ, keys, 2, 0); /* they hold no locks */

	cluster_run(at, 50 * MS);
	CU_ASSERT(done(at, read));
	world_restart(at->world, 0);
	cluster_run(at, 300 * MS);
	EQUAL(cluster_see_all(at, "in_doubt"), 0);
}

/* ---- Locks ----------------------------------------------------------------------------------- */

/* Two transactions on the same two keys, from two sides: each has locked what is near first. */
static void a_circle_is_broken(void)
{
	static const uint64_t one[] = {1, 2}, other[] = {2, 1};

	for (int64_t deadlocks = BY_TIME_OUT; deadlocks <= WOUND_WAIT; deadlocks++) {
		struct cluster *at = open_presuming(PRESUMES_ABORT);

		options.shared.work.deadlocks = deadlocks;
		world_link(at->world, 1, 2)->slower = world_link(at->world, 2, 1)->slower = 5 * MS;
		request_id first = cluster_ask_parts(at, 1, WRITE, one, 2, 7);
		request_id second = cluster_ask_parts(at, 2, WRITE, other, 2, 8);

		cluster_run(at, 1000 * MS);
		CU_ASSERT(done(at, first) && done(at, second));
		if (deadlocks == WOUND_WAIT) /* the older one had its turn first */
			CU_ASSERT(cluster_told(at, first) < cluster_told(at, second));
		CU_ASSERT(at->world->sometimes[0] >> BEGAN_ANEW & 1);
		EQUAL(cluster_see_all(at, "in_doubt"), 0);
	}
}

/* ---- What a crash leaves --------------------------------------------------------------------- */

static void commit_many(struct cluster *at, unsigned count)
{
	for (unsigned i = 1; i <= count; i++) {
		request_id id = cluster_ask_parts(at, 0, WRITE, keys, 2, i);

		cluster_run(at, 12 * MS);
		CU_ASSERT_FATAL(done(at, id));
	}
}

static void a_log_is_begun_anew_and_nothing_is_lost(void)
{
	for (int64_t presumes = PRESUMES_NOTHING; presumes <= PRESUMES_COMMIT; presumes++) {
		struct cluster *at = open_presuming((enum presumption)presumes);

		commit_many(at, 400);
		for (process_id id = 0; id < 5; id++) {
			const struct disk *disk = &world_process(at->world, id)->disk;
			uint64_t digest = world_app_digest(at->world, id);

			CU_ASSERT(disk->log_last + 1 - disk->log_first <= 513);
			EQUAL(disk->snapshot != 0, id <= 2);
			world_crash_now(at->world, id);
			world_restart(at->world, id);
			cluster_run(at, 300 * MS); /* of the last one it may be in doubt */
			EQUAL(world_app_digest(at->world, id), digest);
		}
	}
}

/* One has voted for it, and the other was never asked; then the coordinator's log is begun anew,
 * and it crashes. What it knows nothing of would be taken for a commit. */
static void a_new_log_has_what_is_voted_on(void)
{
	struct cluster *at = open_presuming(PRESUMES_COMMIT);
	const struct disk *disk = &world_process(at->world, 0)->disk;
	uint64_t digest = world_app_digest(at->world, 3);

	commit_many(at, 250);
	EQUAL(disk->snapshot, 0);
	cluster_ask_parts(at, 0, WRITE, keys + 2, 2, 7);
	cluster_run(at, 2 * MS + MS / 2); /* both have executed */
	world_cut(at->world, 0, 4);
	commit_many(at, 10);
	CU_ASSERT(disk->snapshot != 0);
	EQUAL(cluster_see(at, 3, "in_doubt"), 1);
	world_crash_now(at->world, 0);
	world_restart(at->world, 0);
	cluster_run(at, 500 * MS);
	EQUAL(cluster_see(at, 3, "in_doubt"), 0);
	EQUAL(world_app_digest(at->world, 3), digest);
}

/* Whoever took part gave up before he voted, so nobody needs to hear of it. */
static void what_concerns_nobody_is_over(void)
{
	struct cluster *at = open_presuming(PRESUMES_COMMIT);

	options.shared.work.restarts = 0;
	for (unsigned i = 0; i <= CLIENT_JOBS; i++) {
		request_id id = cluster_ask_parts(at, 0, WRITE, keys, 1, i);

		cluster_run(at, 2 * MS + MS / 2); /* it has executed */
		world_crash_now(at->world, 1);
		world_restart(at->world, 1);
		cluster_run(at, 20 * MS);
		EQUAL(cluster_told(at, id)->kind, MESSAGE_REFUSAL);
	}
	commit_many(at, 1); /* whose records are forced, and all before them */
	world_crash_now(at->world, 0);
	world_restart(at->world, 0);
	EQUAL(cluster_see(at, 0, "coordinates"), 0);
}

/* It has committed by itself, others have written there since, and its log is begun anew; then it
 * crashes, and is told that it was right. What it did it does not do again. */
static void a_new_log_has_what_was_guessed(void)
{
	struct cluster *at = open_presuming(PRESUMES_ABORT);

	options.termination = ASKS_COORDINATOR;
	options.heuristic = GUESSES_COMMIT;
	cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
	cluster_run(at, 5 * MS);
	world_cut(at->world, 0, 2);
	cluster_run(at, 1000 * MS);
	for (unsigned i = 0; i < 260; i++) {
		request_id id = cluster_ask_parts(at, 3, WRITE, keys + 1, 1, i);

		cluster_run(at, 12 * MS);
		CU_ASSERT_FATAL(done(at, id));
	}
	uint64_t digest = world_app_digest(at->world, 2);

	CU_ASSERT(world_process(at->world, 2)->disk.snapshot != 0);
	world_crash_now(at->world, 2);
	world_restart(at->world, 2);
	world_mend(at->world, 0, 2);
	cluster_run(at, 500 * MS);
	EQUAL(cluster_see(at, 2, "in_doubt"), 0);
	EQUAL(world_app_digest(at->world, 2), digest);
}

/* Its key is locked by a member in doubt, who stays so. */
static void nothing_is_begun_anew_for_ever(void)
{
	struct cluster *at = open_presuming(PRESUMES_ABORT);

	options.shared.work.restarts = 1000;
	options.termination = ASKS_COORDINATOR;
	cluster_ask_parts(at, 0, WRITE, keys, 2, 7);
	cluster_run(at, 5 * MS);
	world_cut(at->world, 0, 2);
	request_id id = cluster_ask_parts(at, 3, WRITE, keys + 1, 1, 8);

	cluster_run(at, 100 * MS * STALE_AFTER);
	CU_ASSERT_PTR_NULL(cluster_told(at, id));
	cluster_run(at, 2000 * MS);
	CU_ASSERT_FATAL(cluster_told(at, id) != NULL);
	EQUAL(cluster_told(at, id)->kind, MESSAGE_REFUSAL);
	EQUAL(cluster_see(at, 3, "coordinates"), 0);
}

CU_TestInfo twopc_tests[] = {
	{"commits and reads cost what the textbook says",
	 commits_and_reads_cost_what_the_textbook_says},
	{"aborts cost what the textbook says", aborts_cost_what_the_textbook_says},
	{"members in doubt wait for the coordinator", members_in_doubt_wait_for_the_coordinator},
	{"one who knows is enough", one_who_knows_is_enough},
	{"one who has not voted is enough", one_who_has_not_voted_is_enough},
	{"who guesses says so and is told later", who_guesses_says_so_and_is_told_later},
	{"a circle is broken", a_circle_is_broken},
	{"a log is begun anew and nothing is lost", a_log_is_begun_anew_and_nothing_is_lost},
	{"a new log has what is voted on", a_new_log_has_what_is_voted_on},
	{"what concerns nobody is over", what_concerns_nobody_is_over},
	{"a new log has what was guessed", a_new_log_has_what_was_guessed},
	{"nothing is begun anew for ever", nothing_is_begun_anew_for_ever},
	CU_TEST_INFO_NULL,
};
