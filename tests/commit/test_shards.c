/* Replicated shards, driven by hand: who waits for whom, and for how long. */
#include "sim/world/kernel.h" /* first: it brings a header that minds our macros */

#include "protocols/shards/shards.h"
#include "tests/protocols/cluster.h"

static struct shards_options options;

/* Two of them, each on a log of its own: a keeps the even keys, b the odd ones. */
static void two_shards(struct setup *setup)
{
	struct group_setup log = setup->groups[0], shard = log;

	options = (struct shards_options){
		.restarts = 100, .timeout = {100 * MS, 100 * MS}, .completions = 10};
	shard.protocol = protocol_named("shards");
	shard.options = &options;
	log.app = NULL;
	for (uint8_t i = 0; i < 2; i++) {
		setup->groups[2 * i] = log;
		shard.on = (uint8_t)(2 * i + 1);
		setup->groups[2 * i + 1] = shard;
	}
	setup->group_count = 4;
	setup->parts = true;
	setup->foreign = false;
}

enum { LOG_A, A, LOG_B, B }; /* groups; and their processes, where each has one */
static const uint64_t keys[] = {0, 1};

static struct cluster *open_on(const char *log, unsigned members, nanoseconds until_it_leads)
{
	struct cluster *at = cluster_open_with(log, members, two_shards);

	cluster_run(at, until_it_leads);
	return at;
}

static bool done(const struct cluster *at, request_id id)
{
	const struct answer *told = cluster_told(at, id);

	return told && told->kind == MESSAGE_ANSWER && told->told.matched;
}

static uint64_t in_doubt(struct cluster *at)
{
	uint64_t count = 0;

	for (process_id id = 0; id < at->world->process_count; id++)
		if (world_process(at->world, id)->status == UP &&
		    world_process(at->world, id)->group % 2 == A)
			count += cluster_see(at, id, "in_doubt");
	return count;
}

/* Until all have voted for it, and its gateway has just proposed to commit. */
static request_id ask_until_voted(struct cluster *at, process_id gateway)
{
	request_id id = cluster_ask_parts(at, gateway, WRITE, keys, 2, 7);

	while (!cluster_saw(at, gateway, SAW_TXN_BEGUN) && world_step(at->world))
		;
	CU_ASSERT(in_doubt(at) > 0);
	return id;
}

static void it_is_done_in_all_shards(void)
{
	struct cluster *at = open_on("single", 1, 200 * MS);
	uint64_t before[2] = {world_app_digest(at->world, A), world_app_digest(at->world, B)};
	request_id id = ask_until_voted(at, B);

	CU_ASSERT_PTR_NULL(cluster_told(at, id)); /* the log has not decided yet */
	cluster_run(at, 20 * MS);
	CU_ASSERT(done(at, id));
	EQUAL(in_doubt(at), 0);
	CU_ASSERT(world_app_digest(at->world, A) != before[0]);
	CU_ASSERT(world_app_digest(at->world, B) != before[1]);
	EQUAL(at->world->sometimes[B], 0);
}

static void a_crash_takes_no_promise(void)
{
	struct cluster *at = open_on("single", 1, 200 * MS);
	request_id id = ask_until_voted(at, B);

	world_cut(at->world, A, B);
	world_cut(at->world, B, A);
	cluster_run(at, 20 * MS);
	CU_ASSERT(done(at, id));
	EQUAL(in_doubt(at), 1);
	world_crash_now(at->world, A);
	world_restart(at->world, A);
	cluster_run(at, 200 * MS);
	EQUAL(in_doubt(at), 1);
	request_id other = cluster_ask_parts(at, A, WRITE, keys, 1, 8);

	cluster_run(at, 100 * MS);
	CU_ASSERT_PTR_NULL(cluster_told(at, other)); /* its key is locked */
	world_mend(at->world, A, B);
	world_mend(at->world, B, A);
	cluster_run(at, 300 * MS);
	EQUAL(in_doubt(at), 0);
	CU_ASSERT(done(at, other));
}

/* The client may receive the first response late, so no later attempt may commit. */
static void a_rejection_is_final(void)
{
	struct cluster *at = open_on("single", 1, 200 * MS);

	cluster_ask_parts(at, B, WRITE, keys, 1, 7);
	cluster_run(at, 20 * MS);
	for (unsigned is_retry = 0; is_retry < 2; is_retry++) {
		const unsigned responses = at->told_count;

		at->requests -= is_retry; /* The retry gets the same ID. */
		request_id id = cluster_ask_parts(at, is_retry ? A : B, CAS, keys, 2, 8);

		cluster_run(at, 20 * MS);
		EQUAL(at->told_count, responses + 1);
		EQUAL(cluster_told(at, id)->kind, MESSAGE_ANSWER);
		CU_ASSERT(!done(at, id));
		EQUAL(at->world->sometimes[A] >> REPEATED_RESULT & 1, is_retry);
		EQUAL(in_doubt(at), 0);
	}
}

/* ---- Three members each ---------------------------------------------------------------------- */

enum { MEMBERS = 3 };

static process_id member(group_id group, unsigned i)
{
	return (process_id)(group * MEMBERS + i);
}

/* With its machine: in one case that of the leader of its log. */
static void nobody_waits_for_a_gateway_that_died(void)
{
	for (unsigned i = 0; i < MEMBERS; i++) {
		struct cluster *at = open_on("raft", MEMBERS, 1000 * MS);

		ask_until_voted(at, member(B, i));
		world_crash_now(at->world, member(B, i));
		cluster_run(at, 1000 * MS); /* an election, and an inquiry */
		EQUAL(in_doubt(at), 0);
		request_id other = cluster_ask_parts(at, member(A, 0), WRITE, keys, 2, 8);

		cluster_run(at, 500 * MS);
		CU_ASSERT(done(at, other));
		CU_ASSERT(at->world->sometimes[B] >> DECIDED_FOR_IT & 1);
	}
}

/* An abort, which somebody in doubt has asked for: the gateway hears of it, and begins anew. */
static void the_first_decision_counts(void)
{
	struct cluster *at = open_on("raft", MEMBERS, 1000 * MS);
	unsigned follower = world_leader(at->world, LOG_B) == member(LOG_B, 0);
	request_id id = ask_until_voted(at, member(B, follower));

	cluster_isolate(at, member(LOG_B, follower)); /* what it proposes is lost */
	cluster_run(at, 600 * MS);
	EQUAL(cluster_see(at, member(A, 0), "in_doubt"), 0);
	CU_ASSERT_PTR_NULL(cluster_told(at, id));
	cluster_rejoin(at, member(LOG_B, follower));
	cluster_run(at, 2000 * MS);
	CU_ASSERT(done(at, id));
	EQUAL(at->world->sometimes[B] >> BEGAN_ANEW & 1, 1);
	cluster_close();
}

CU_TestInfo shards_tests[] = {
	{"it is done in all shards", it_is_done_in_all_shards},
	{"a crash takes no promise", a_crash_takes_no_promise},
	{"a rejection is final", a_rejection_is_final},
	{"nobody waits for a gateway that died", nobody_waits_for_a_gateway_that_died},
	{"the first decision counts", the_first_decision_counts},
	CU_TEST_INFO_NULL,
};
