/*
 * The disk against its naive twin: random work on log, cells and snapshot, with atomic and lazy
 * writes, crashes, failed writes, lying syncs and rot. The test makes the simulator's random
 * choices itself, so the twin must predict the exact result of each crash.
 */
#include "tests/world/disk_twin_calls.h"
#include "tests/world/stage.h"

#define NO_CRASH UINT32_MAX

static struct twin twin;
static struct {
	struct choice_source source; /* Answers with choose(). */
	struct pcg32 random;         /* For those answers and for the work. */
	ticket_t issued;             /* The last write whose effect the simulator has performed. */
	uint32_t lost[STORES];       /* The writes that the last crash was told to take. */
	uint32_t crash_before;       /* An effect of the current handler, or NO_CRASH. */
	bool torn;                   /* The last crash was told to tear an entry. */
	/* The numbers of events that the test must reach. */
	unsigned crashes, tears, splits, failures, lies, rots[STORES];
} test;

static uint32_t below(uint32_t bound)
{
	return pcg32_below(&test.random, bound);
}

static uint64_t choose(struct choice_source *source, address_t address, uint64_t bound)
{
	unsigned type = address >> 32 & 63, to = address >> 38 & 1023;

	(void)source;
	switch ((enum choice_kind)(address >> 58)) {
	case CHOICE_SURVIVORS:
		EQUAL(bound, test.issued - twin.base + 1);
		return test.lost[type] = below((uint32_t)bound);
	case CHOICE_TORN: return test.torn = below(2);
	case CHOICE_CRASH:
		if (!to)
			return test.crash_before != NO_CRASH;
		CU_ASSERT(test.crash_before < bound);
		return test.crash_before;
	case CHOICE_DISK: return below(4) == 0;
	default: return CHOICE_LEFT_TO_SEED;
	}
}

static void compare(void)
{
	const char *difference = twin_difference(&twin, play_env(0));

	if (difference)
		printf("\n  %s differs from the twin", difference);
	CU_ASSERT_FATAL(!difference);
}

static void crash_twin(void)
{
	enum crash_mode mode = play.setup.disk.crash;
	uint32_t kept[STORES], chosen[STORES];

	for (unsigned store = 0; store < STORES; store++)
		kept[store] = chosen[store] = (uint32_t)(test.issued - twin.base) -
					      test.lost[mode == CRASH_REORDER ? store : 0];
	twin_keep_together(&twin, kept);
	twin_crash(&twin, play_env(0), kept, test.torn);
	test.issued = twin.base;
	test.splits += memcmp(kept, chosen, sizeof(kept)) != 0;
	test.tears += test.torn;
	test.crashes++;
}

static void on_durable(struct env *env, ticket_t ticket)
{
	(void)env;
	test.lies += play_disk(0)->lying;
	twin_synced(&twin, ticket, play_disk(0)->lying ? twin.base : ticket);
}

static void on_failed(struct env *env, ticket_t ticket, enum disk_error error)
{
	EQUAL(error, WRITE_ERROR);
	EQUAL(ticket, twin.base + twin.claimed + 1);
	twin_failed(&twin, env, ticket);
	test.issued = twin.base;
	test.failures++;
}

static void write_once(const struct twin_calls *calls)
{
	switch (below(18)) {
	case 0: twin_call_log_truncate(calls); break;
	case 1: twin_call_log_discard(calls); break;
	case 2:
	case 3: twin_call_cell_put(calls); break;
	case 4: twin_call_cell_drop(calls); break;
	case 5:
	case 6: twin_call_snapshot_stage(calls); break;
	case 7: twin_call_snapshot_commit(calls); break;
	case 8:
	case 9:
	case 10: twin_call_write_as_one(calls); break;
	case 11: twin_call_write_lazily(calls); break;
	default: twin_call_log_append(calls); break;
	}
}

static void run_handler(bool dies)
{
	uint32_t at = below(6);

	test.crash_before = dies ? 0 : NO_CRASH;
	if (dies)
		world_crash(play.world, 0);
	const struct twin_calls calls = {&twin, play_enter(0), &test.random, twin_ticket(&twin),
					 false};

	for (uint32_t left = 1 + below(7); left > 0; left--)
		write_once(&calls);
	uint32_t writes = (uint32_t)(twin_ticket(&twin) - calls.issued); /* Each is an effect. */

	if (dies)
		test.crash_before = at < writes ? at : writes;
	test.issued = calls.issued + (dies ? test.crash_before : writes);
	compare();
	play_leave();
}

static const struct twin_record *record_in(struct twin_version *version, enum store store,
					   unsigned position)
{
	if (store == STORE_LOG)
		return twin_entry(version, twin_view(&twin)->first + position);
	return store == STORE_CELLS ? &version->cell[position] : &version->snapshot;
}

/* Only a durable record can rot. */
static bool can_rot(enum store store, unsigned position)
{
	uint32_t serial = record_in(twin_view(&twin), store, position)->serial;

	if (!serial || twin.rotten[serial])
		return false;
	if (store == STORE_LOG)
		return twin_view(&twin)->first + position <= twin_log_durable(&twin);
	return record_in(&twin.version[0], store, position)->serial == serial;
}

static void rot(void)
{
	enum store store = (enum store)below(STORES);
	unsigned position = below(store == STORE_LOG ? 3 : TWIN_CELLS);
	const uint64_t keys[STORES] = {twin_view(&twin)->first + position, twin_keys[position], 0};
	bool can = can_rot(store, position);

	EQUAL(world_disk_rot(play.world, 0, store, keys[store]), can);
	if (!can)
		return;
	twin.rotten[record_in(twin_view(&twin), store, position)->serial] = true;
	test.rots[store]++;
}

static void step(void)
{
	bool dies = below(12) == 0, crashes = dies || below(12) == 0;

	test.torn = false;
	memset(test.lost, 0, sizeof(test.lost));
	if (below(30) == 0)
		world_disk_lying(play.world, 0, below(2));
	if (below(10) == 0)
		world_disk_failing(play.world, 0, below(3) ? 0 : PROBABILITY_ONE / 2);
	if (below(4) == 0)
		rot();
	run_handler(dies);
	if (crashes) {
		if (!dies)
			world_crash_now(play.world, 0);
		crash_twin();
		compare();
		world_restart(play.world, 0);
	}
	play_run(play.world->now + (nanoseconds)below(3) * 600 * US);
	if (twin.count > TWIN_VERSIONS / 2) /* The lies have piled up. */
		world_disk_lying(play.world, 0, false);
	compare();
}

static void fuzz(enum crash_mode mode, uint64_t seed)
{
	play_prepare();
	play.quiet = true;
	play.setup.disk.crash = mode;
	play.setup.disk.torn = PROBABILITY_ONE / 2;
	play.setup.max_events = UINT32_MAX;
	play.script.durable = on_durable;
	play.script.disk_failed = on_failed;
	memset(&test, 0, sizeof(test));
	test.source.ask = choose;
	test.random = pcg32_seeded(seed, mode);
	test.crash_before = NO_CRASH;
	twin_begin(&twin, 0);
	play_begin();
	play.world->choices.source = &test.source;
	for (unsigned i = 0; i < 6000; i++)
		step();
	CU_ASSERT(test.crashes > 800 && test.lies > 100 && test.failures > 20);
	CU_ASSERT(test.splits > (mode == CRASH_KEEP ? 10 : 50));
	CU_ASSERT(mode == CRASH_KEEP || test.tears > 50);
	for (unsigned store = 0; store < STORES; store++)
		CU_ASSERT(test.rots[store] > 60);
}

static void random_work_with_crashes_equals_a_twin_that_keeps_every_version(void)
{
	fuzz(CRASH_LOSE_UNSYNCED, 1);
	fuzz(CRASH_REORDER, 2);
	fuzz(CRASH_KEEP, 3);
}

CU_TestInfo disk_twin_tests[] = {
	{"random work with crashes equals a twin that keeps every version",
	 random_work_with_crashes_equals_a_twin_that_keeps_every_version},
	CU_TEST_INFO_NULL,
};
