/* The growing hash map of the checkers. */
#include "tests/check/court.h"

#include "sim/check/ledger.h"
#include "sim/world/core/pcg.h"
#include "tests/tests.h"

static void the_map_keeps_every_key_as_it_grows(void)
{
	enum { KEYS = 5000 };
	struct ref_map map = {0};
	struct world *world = court_open(3);

	EQUAL(ref_map_get(&map, 0), 0);
	for (uint64_t i = 0; i < 2 * KEYS; i++)
		ref_map_put(&world->arena, &map, i % KEYS << 40, (ref_t)i + 1);
	EQUAL(map.count, KEYS);
	for (uint64_t i = 0; i < KEYS; i++) {
		EQUAL(ref_map_get(&map, i << 40), KEYS + i + 1);
		EQUAL(ref_map_get(&map, i + 1), 0);
	}
	court_close(world);
}

static void insertions_and_removals_agree_with_an_array(void)
{
	enum { KEYS = 70, STEPS = 3000 };
	ref_t expected[KEYS] = {0};
	struct ref_map map = {0};
	struct pcg32 random = pcg32_seeded(1, 1);
	struct world *world = court_open(3);

	for (ref_t step = 1; step <= STEPS; step++) {
		uint32_t key = pcg32_below(&random, KEYS), count = 0;

		expected[key] = expected[key] ? 0 : step;
		if (expected[key])
			ref_map_put(&world->arena, &map, key, step);
		else
			ref_map_remove(&map, key);
		for (key = 0; key < KEYS; key++) {
			EQUAL(ref_map_get(&map, key), expected[key]);
			count += expected[key] != 0;
		}
		EQUAL(map.count, count);
	}
	court_close(world);
}

CU_TestInfo ref_map_tests[] = {
	{"the map keeps every key as it grows", the_map_keeps_every_key_as_it_grows},
	{"insertions and removals agree with an array",
	 insertions_and_removals_agree_with_an_array},
	CU_TEST_INFO_NULL,
};
