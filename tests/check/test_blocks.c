/* The checkers block-recoverable and block-contents, the erasure code, and env_weigh(). */
#include "tests/check/court.h"

#include "sim/world/disk/blocks.h"
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

enum { BLOCK = 7, ALL_THREE = 7 };

static const char contents[] = "contents", fragments[3][2] = {"a", "b", "c"};

static void store(struct world *world, process_id id, unsigned fragment)
{
	const char cell[] = {'h', fragments[fragment][0]};

	env_cell_put(court_begins(world, id), BLOCK, cell, sizeof(cell));
	court_ends(world, id);
}

static void drop(struct world *world, process_id id)
{
	env_cell_drop(court_begins(world, id), BLOCK, BLOCK);
	court_ends(world, id);
}

/* Any two of three fragments recover the block. N1 to N3 have written one each, without a sync. */
static struct world *open_with_block(void)
{
	struct world *world = court_open(4);
	struct env *env = court_begins(world, N1);

	env_observe(env, SAW_BLOCK_WRITTEN, BLOCK, 2, 0, contents, sizeof(contents));
	for (unsigned i = 0; i < 3; i++)
		env_observe(env, SAW_FRAGMENT_ENCODED, BLOCK, i, 1, fragments[i], 1);
	court_ends(world, N1);
	for (unsigned i = 0; i < 3; i++)
		store(world, (process_id)i, i);
	return world;
}

static struct world *open_with_closed_block(void)
{
	struct world *world = open_with_block();

	court_rests(world);
	court_says(world, N1, SAW_BLOCK_PLACED, BLOCK, 1, ALL_THREE);
	return world;
}

static void moves_and_deletions_are_accepted(void)
{
	struct world *world = open_with_closed_block();

	store(world, N4, 0);
	court_rests(world);
	court_says(world, N1, SAW_BLOCK_PLACED, BLOCK, 2, 2 | 4 | 8);
	drop(world, N1);
	court_says(world, N2, SAW_BLOCK_PLACED, BLOCK, 1, ALL_THREE); /* A replica that lags. */
	store(world, N2, 1);                                          /* The same bytes again. */
	court_says(world, N1, SAW_BLOCK_DELETED, BLOCK, 0, 0);
	drop(world, N2);
	drop(world, N3);
	court_acquits(world, JUDGE_BLOCK_RECOVERABLE);
}

static void a_missing_fragment_is_detected(void)
{
	struct world *world = open_with_closed_block();

	drop(world, N2);
	court_expect(world, RULE_REDUNDANCY_REDUCED, NO_PROCESS);
	world = open_with_closed_block();
	store(world, N2, 0); /* A second copy of one fragment does not replace another. */
	court_expect(world, RULE_REDUNDANCY_REDUCED, NO_PROCESS);
	world = open_with_block();
	court_says(world, N1, SAW_BLOCK_PLACED, BLOCK, 1, ALL_THREE); /* Nothing is durable. */
	court_expect(world, RULE_BLOCK_LOST, NO_PROCESS);
}

static void damage_counts_until_the_metadata_has_the_repair(void)
{
	struct world *world = open_with_closed_block();

	CU_ASSERT(world_disk_rot(world, N2, STORE_CELLS, BLOCK));
	drop(world, N2);
	court_says(world, N1, SAW_BLOCK_PLACED, BLOCK, 2, 1 | 4);
	store(world, N4, 1);
	court_rests(world);
	CU_ASSERT(blocks_await_repair(world, N2));
	court_says(world, N1, SAW_BLOCK_PLACED, BLOCK, 3, 1 | 4 | 8);
	CU_ASSERT_FALSE(blocks_await_repair(world, N2));
	drop(world, N4);
	court_expect(world, RULE_REDUNDANCY_REDUCED, NO_PROCESS);
}

static void a_read_must_return_the_contents(void)
{
	for (size_t size = sizeof(contents) - 1; size <= sizeof(contents); size++) {
		struct world *world = open_with_closed_block();

		env_observe(court_begins(world, N2), SAW_BLOCK_READ, BLOCK, 0, 0, contents, size);
		court_ends(world, N2);
		court_expect(world,
			     size == sizeof(contents) ? RULE_NONE : RULE_BLOCK_CONTENTS_DIFFER, N2);
	}
}

static void check_all_erasures(struct env *env, unsigned k, unsigned count)
{
	enum { SIZE = 3 };
	uint8_t whole[FRAGMENTS_MAX][SIZE] = {{0}}, damaged[FRAGMENTS_MAX][SIZE];
	unsigned wrong = 0;

	for (unsigned i = 0; i < k * SIZE; i++)
		whole[i / SIZE][i % SIZE] = (uint8_t)(37 * i + 11);
	CU_ASSERT(env_erasure_code(env, whole, SIZE, k, count, first_bits(k)));
	for (uint64_t present = 0; present <= first_bits(count); present++) {
		if (count_bits(present) + 1 < k)
			continue;
		memcpy(damaged, whole, sizeof(whole));
		for (unsigned i = 0; i < count; i++)
			if (!(present >> i & 1))
				memset(damaged[i], 0xee, SIZE);
		bool recovered = env_erasure_code(env, damaged, SIZE, k, count, present);

		wrong += recovered != (count_bits(present) >= k) ||
			 (recovered && memcmp(damaged, whole, sizeof(whole)) != 0);
	}
	EQUAL(wrong, 0);
}

static void any_k_fragments_and_no_fewer_give_the_others(void)
{
	struct world *world = court_open(1);
	struct env *env = court_begins(world, N1);

	check_all_erasures(env, 1, 3);
	check_all_erasures(env, 4, 4);
	check_all_erasures(env, 6, 9);
	check_all_erasures(env, 10, 14);
	check_all_erasures(env, 13, FRAGMENTS_MAX);
	court_ends(world, N1);
	court_close(world);
}

/* The handler has just sent a response. */
static void invalid_arguments_of_a_plug_in_are_reported(void)
{
	static const char *const rows[][2] = {
		{"env_weigh(env, UINT32_MAX); PUT; env_weigh(env, UINT32_MAX - 1); env_weigh(env, "
		 "1);",
		 NULL},
		{"env_weigh(env, UINT32_MAX); env_weigh(env, 1);", "4 GiB or more"},
		{"PUT; env_weigh(env, UINT32_MAX); env_weigh(env, 1);", "4 GiB or more"},
		{"env_observe(env, SAW_BLOCK_DELETED, 1, 0, 0, 0, 0); env_weigh(env, 1);",
		 "not a message or a disk write"},
		{"PUT; env_sync(env, &(enum disk_error){0}); env_weigh(env, 1);",
		 "not a message or a disk write"},
		{"env_erasure_code(env, (char[17]){0}, 1, 2, 17, 3);",
		 "accepted: 1 <= k <= count <= 16"},
	};

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		plug_in_write("#define PUT env_cell_put(env, 1, \"x\", 1)", rows[i][0],
			      ".library = true");
		EQUAL(shell("cc -w -shared -fPIC -I\"$HERE\" mine.c -o mine.so && $ORDEAL run "
			    "mine.yaml --plugin ./mine.so --seed 1 --set "
			    "stop_on=[protocol-crashed] "
			    "| tr -s ' \\n' ' '"),
		      0);
		CONTAINS(shell_out(), rows[i][1] ? rows[i][1] : "seed 1");
		EQUAL(strstr(shell_out(), "violated protocol-crashed") != NULL, rows[i][1] != NULL);
	}
	shell_end();
}

CU_TestInfo blocks_tests[] = {
	{"moves and deletions are accepted", moves_and_deletions_are_accepted},
	{"a missing fragment is detected", a_missing_fragment_is_detected},
	{"damage counts until the metadata has the repair",
	 damage_counts_until_the_metadata_has_the_repair},
	{"a read must return the contents", a_read_must_return_the_contents},
	{"any k fragments, and no fewer, give the others",
	 any_k_fragments_and_no_fewer_give_the_others},
	{"invalid arguments of a plug-in are reported",
	 invalid_arguments_of_a_plug_in_are_reported},
	CU_TEST_INFO_NULL,
};
