/* The checkers slot-ownership and no-lost-key. */
#include "tests/check/court.h"

#include "tests/tests.h"

enum { SLOT = 7 };

/* N1 and N2 form one group, and N3 counts as another. */
static struct world *open_two_groups(void)
{
	struct world *world = court_open(3);

	world_process(world, N3)->group = 1;
	world->groups[1].protocol = world->groups[0].protocol;
	return world;
}

struct slot_report {
	uint64_t slot, epoch, keys, digest;
};

static void report(struct world *world, enum observation what, process_id id,
		   struct slot_report slot)
{
	check_observer.observed(world, id, what, slot.slot, slot.epoch, slot.keys, slot.digest);
}

static void acquire(struct world *world, process_id id, uint64_t epoch, uint64_t keys)
{
	report(world, SAW_SLOT_ACQUIRED, id, (struct slot_report){SLOT, epoch, keys, 1});
}

static void release(struct world *world, process_id id, uint64_t epoch, uint64_t keys)
{
	report(world, SAW_SLOT_RELEASED, id, (struct slot_report){SLOT, epoch, keys, 1});
}

static void late_and_repeated_reports_are_accepted(void)
{
	struct world *world = open_two_groups();

	acquire(world, N1, 1, 0);
	acquire(world, N1, 2, 3); /* It keeps the slot. */
	release(world, N1, 3, 5);
	acquire(world, N3, 3, 5);
	release(world, N3, 6, 8);
	acquire(world, N1, 6, 8);
	acquire(world, N2, 1, 0); /* A replica that lags, or replays its log. */
	acquire(world, N2, 2, 3);
	release(world, N2, 3, 5);
	acquire(world, N2, 6, 8);
	EQUAL(court_result(world).verdict[JUDGE_NO_LOST_KEY], HOLDS);
	court_acquits(world, JUDGE_SLOT_OWNERSHIP);
}

static void a_second_owner_is_detected(void)
{
	struct world *world = open_two_groups();

	acquire(world, N1, 1, 0);
	acquire(world, N3, 1, 0);
	court_expect(world, RULE_TWO_OWNERS_IN_EPOCH, N3);
	world = open_two_groups();
	acquire(world, N1, 1, 0);
	release(world, N3, 2, 0); /* It is not the owner. */
	acquire(world, N3, 2, 0);
	court_expect(world, RULE_SLOT_NOT_RELEASED, N3);
	world = open_two_groups();
	acquire(world, N1, 1, 0);
	release(world, N1, 3, 0);
	acquire(world, N3, 2, 0);
	court_expect(world, RULE_SLOT_NOT_RELEASED, N3);
}

static void changed_contents_are_detected(void)
{
	static const struct slot_report reports[] = {{SLOT, 2, 4, 1}, {SLOT, 2, 5, 2}};

	for (unsigned i = 0; i < 2; i++) {
		struct world *world = open_two_groups();

		acquire(world, N1, 1, 0);
		release(world, N1, 2, 5);
		report(world, SAW_SLOT_ACQUIRED, N3, reports[i]);
		court_expect(world, RULE_SLOT_CONTENTS_CHANGED, N3);
	}
}

static void a_member_with_other_contents_is_detected(void)
{
	struct world *world = open_two_groups();

	acquire(world, N3, 1, 0);
	release(world, N3, 2, 5);
	acquire(world, N1, 2, 5);
	acquire(world, N2, 2, 4);
	court_expect(world, RULE_SLOT_CONTENTS_CHANGED, N2);
	world = open_two_groups();
	acquire(world, N1, 1, 0);
	release(world, N1, 2, 5);
	acquire(world, N3, 2, 5);
	report(world, SAW_SLOT_RELEASED, N2, (struct slot_report){SLOT, 2, 5, 2});
	court_expect(world, RULE_SLOT_CONTENTS_CHANGED, N2);
}

CU_TestInfo slots_tests[] = {
	{"late and repeated reports are accepted", late_and_repeated_reports_are_accepted},
	{"a second owner is detected", a_second_owner_is_detected},
	{"changed contents are detected", changed_contents_are_detected},
	{"a member with other contents is detected", a_member_with_other_contents_is_detected},
	CU_TEST_INFO_NULL,
};
