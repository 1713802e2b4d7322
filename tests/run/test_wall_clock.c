/* Wall clocks are never negative, and keep their offsets and jumps. */
#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/run/written.h"
#include "sim/world/world.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

#define ONE_HOUR INT64_C(3600000000000)

/* Of the wall clock minus the monotonic clock. */
static nanoseconds least, most;

static void read_clock(struct env *env, void *state, const struct request *request)
{
	CU_ASSERT(env_wall(env) >= 0);
	least = lesser(least, env_wall(env) - env_now(env));
	most = greater(most, env_wall(env) - env_now(env));
	original->request(env, state, request);
}

static void run_reading(uint64_t seed)
{
	least = INT64_MAX;
	most = INT64_MIN;
	replace();
	changed.request = read_clock;
	run_seed(seed);
	CU_ASSERT(least <= most);
}

static void written_scenario_has_same_clocks(void)
{
	static const char *const cases[] = {"clocks: {offset: 1h}\n", "nemesis: [{every: 500ms}]\n",
					    "nemesis: [{every: 100ms, choose: {clock_jump: 1}}]\n",
					    "nemesis: [{every: 1h, choose: {clock_jump: 1}}]\n"};
	enum { CASES = sizeof(cases) / sizeof(cases[0]) };

	open_theatres();
	for (unsigned n = 0; n < CASES * samples_count(3, 6, 30); n++) {
		parse(raft3, cases[n % CASES]);
		run_reading(samples_seed(n));
		const nanoseconds before = least;
		char *text = scenario_written(theatre_world(here), scenario, samples_seed(n));

		scenario_free(scenario);
		scenario = scenario_parse("written", text, strlen(text), &(struct complaints){0});
		free(text);
		run_reading(samples_seed(n));
		EQUAL(least, before);
	}
	close_theatres();
}

static void only_backward_jump_moves_origin(void)
{
	open_theatres();
	parse(single, "faults: [{at: 1s, clock_jump: n1, by: 1h}]\n");
	run_reading(1);
	EQUAL(least, 0);
	parse(single, "faults: [{at: 1s, clock_jump: n1, by: -1h}]\n");
	run_reading(1);
	EQUAL(most - least, ONE_HOUR);
	struct world *world = theatre_world(here);

	world_clock_step(world, 0, -1000 * ONE_HOUR);
	EQUAL(env_wall(&world_process(world, 0)->env), 0);
	close_theatres();
}

CU_TestInfo wall_clock_tests[] = {
	{"no clock is negative, and a written scenario has the same",
	 written_scenario_has_same_clocks},
	{"only a backward jump moves the origin, and it stops at 0",
	 only_backward_jump_moves_origin},
	CU_TEST_INFO_NULL,
};
