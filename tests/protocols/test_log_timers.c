/* Replicated timers on one node, whose base reports no elections and so always leads. */
#include "protocols/common/log_timers.h"
#include "tests/check/court.h"
#include "tests/tests.h"

enum { ID = 7 };

static struct log_timers timers;
static unsigned expiries, takeovers;
static uint64_t expiry_index;

static void count_expiry(struct env *env, uint64_t id, uint64_t index)
{
	(void)env;
	EQUAL(id, ID);
	expiries++;
	expiry_index = index;
}

static void count_takeover(struct env *env)
{
	(void)env;
	takeovers++;
}

static void on_timer(struct env *env, void *state, uint64_t key)
{
	(void)state;
	log_timers_fire(env, &timers, key);
}

/* The node has set a timer of one second at index 1, and has then become the leader. */
static struct world *with_new_leader(void)
{
	static const struct timer_type types[] = {{"timer", on_timer}, {0}};
	static const unsigned observes[] = {OBSERVATION_COUNT};
	static const nanoseconds retry[2] = {SECOND / 10, SECOND / 10};
	static struct protocol protocol;
	struct world *world = court_open(1);

	protocol = *world->groups[0].protocol;
	protocol.timers = types;
	protocol.observes = observes;
	world->groups[0].protocol = world_process(world, N1)->protocol = &protocol;
	world_process(world, N1)->code = &protocol;
	timers = (struct log_timers){
		.retry = retry, .propose_expiry = count_expiry, .propose_takeover = count_takeover};
	expiry_index = expiries = takeovers = 0;
	struct env *env = court_begins(world, N1);

	log_timer_set(env, &timers, ID, 1, SECOND);
	CU_ASSERT(log_timers_note_leader(env, &timers));
	court_ends(world, N1);
	return world;
}

static void pass(struct world *world, nanoseconds time)
{
	const char *limit;

	world_run(world, world->now + time, &limit);
}

static void take_over(struct world *world, uint64_t index)
{
	struct env *env = court_begins(world, N1);

	log_timers_note_applied(env, &timers);
	log_timers_take_over(env, &timers, index);
	court_ends(world, N1);
}

static void a_takeover_outdates_earlier_expiries(void)
{
	struct world *world = with_new_leader();

	EQUAL(takeovers, 1);
	pass(world, SECOND / 5);
	EQUAL(takeovers, 2);
	CU_ASSERT(log_timer_is_current(&timers, ID, 1));
	take_over(world, 5);
	CU_ASSERT(!log_timer_is_current(&timers, ID, 1));
	CU_ASSERT(log_timer_is_current(&timers, ID, 5));
	pass(world, SECOND / 2);
	EQUAL(takeovers, 2);
	court_close(world);
}

static void only_a_slow_test_of_the_log_restarts_a_timer(void)
{
	for (int is_slow = 0; is_slow <= 1; is_slow++) {
		struct world *world = with_new_leader();

		take_over(world, 2);
		pass(world, is_slow ? 2 * SECOND : SECOND + SECOND / 20);
		EQUAL(expiries, 0);
		take_over(world, 3);
		pass(world, SECOND / 20);
		EQUAL(expiries, !is_slow);
		pass(world, 2 * SECOND);
		CU_ASSERT(expiries > 0);
		EQUAL(expiry_index, 3);
		court_close(world);
	}
}

CU_TestInfo log_timers_tests[] = {
	{"a takeover is repeated, and outdates earlier expiries",
	 a_takeover_outdates_earlier_expiries},
	{"only a slow test of the log restarts a timer, and only once",
	 only_a_slow_test_of_the_log_restarts_a_timer},
	CU_TEST_INFO_NULL,
};
