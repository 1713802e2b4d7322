/* The consistent-hash ring and the sort that it uses. */
#include "tests/check/court.h"

#include "protocols/common/ring.h"
#include "protocols/common/sort.h"
#include "tests/tests.h"

#include <math.h>

static int compare_numbers(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

static void sorting_agrees_with_the_c_library(void)
{
	for (size_t count = 0; count < 70; count++) {
		uint64_t ours[70], theirs[70];

		for (size_t i = 0; i < count; i++)
			ours[i] = theirs[i] = mix(100 * count + i) % (count % 2 ? 9 : UINT64_MAX);
		sort_numbers(ours, count);
		qsort(theirs, count, sizeof(*theirs), compare_numbers);
		EQUAL(memcmp(ours, theirs, count * sizeof(*ours)), 0);
	}
}

static void a_preference_list_has_distinct_members(void)
{
	struct world *world = court_open(1);
	struct env *env = court_begins(world, N1);
	const uint64_t members = 1 | 1 << 5 | UINT64_C(1) << 63;
	const uint64_t positions[] = {0, 1, UINT64_MAX / 2, UINT64_MAX};
	struct ring ring = {0};
	uint8_t list[4];

	EQUAL(ring_walk(&ring, 0, list, 4), 0);
	ring_build(env, &ring, &(struct ring_layout){members, 8, 1});
	for (unsigned i = 0; i < 4; i++) {
		EQUAL(ring_walk(&ring, positions[i], list, 4), 3);
		EQUAL(UINT64_C(1) << list[0] | UINT64_C(1) << list[1] | UINT64_C(1) << list[2],
		      members);
	}
	ring_free(env, &ring);
	court_ends(world, N1);
	court_close(world);
}

/* Returns the fraction of the keys that member `n` takes from the members below it. */
static double moved_by_join(struct env *env, unsigned n, uint64_t seed)
{
	constexpr int KEYS = 1000;
	struct ring before = {0}, after = {0};
	unsigned moved = 0, misplaced = 0;

	ring_build(env, &before, &(struct ring_layout){first_bits(n), 16, seed});
	ring_build(env, &after, &(struct ring_layout){first_bits(n + 1), 16, seed});
	for (uint64_t key = 0; key < KEYS; key++) {
		uint8_t from, to;

		ring_walk(&before, ring_position(key), &from, 1);
		ring_walk(&after, ring_position(key), &to, 1);
		moved += from != to;
		misplaced += from != to && to != n;
	}
	EQUAL(misplaced, 0);
	ring_free(env, &before);
	ring_free(env, &after);
	return (double)moved / KEYS;
}

static void a_join_moves_its_share_of_the_keys(void)
{
	constexpr int SEEDS = 40;
	struct world *world = court_open(1);

	for (unsigned n = 1; n <= 16; n *= 2) {
		struct env *env = court_begins(world, N1);
		double sum = 0, squares = 0;

		for (uint64_t seed = 1; seed <= SEEDS; seed++) {
			double moved = moved_by_join(env, n, seed);

			sum += moved;
			squares += moved * moved;
		}
		double mean = sum / SEEDS;
		double error = sqrt((squares / SEEDS - mean * mean) / (SEEDS - 1));

		CU_ASSERT(fabs(mean - 1.0 / (n + 1)) < 3 * error);
		CU_ASSERT(error < mean / 10);
		court_ends(world, N1);
	}
	court_close(world);
}

CU_TestInfo hash_ring_tests[] = {
	{"sorting agrees with the C library", sorting_agrees_with_the_c_library},
	{"a preference list has distinct members", a_preference_list_has_distinct_members},
	{"a join moves 1/(n+1) of the keys, all to the new member",
	 a_join_moves_its_share_of_the_keys},
	CU_TEST_INFO_NULL,
};
