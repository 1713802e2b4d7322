/* The leader-lease checker. Node n1 leads term 1, and n2 takes over in term 2. */
#include "tests/check/court.h"
#include "tests/tests.h"

static struct world *with_lease(bool successors_wait)
{
	struct world *world = court_open(3);

	for (process_id id = N1; id <= N3; id++)
		court_log(world, id, "a", "2");
	court_says(world, N1, SAW_LEASE_HELD, 1, SECOND, successors_wait);
	return world;
}

static void pass(struct world *world, nanoseconds time)
{
	const char *limit;

	world_run(world, world->now + time, &limit);
}

static void an_election_must_wait_until_the_lease_has_expired(void)
{
	struct world *world = with_lease(false);

	pass(world, SECOND - 1);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_convicts(world, JUDGE_LEADER_LEASE, N1, "n2 was elected in term 2, while that lease");
	world = with_lease(false);
	pass(world, SECOND);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_acquits(world, JUDGE_LEADER_LEASE);
}

static void an_endless_lease_is_reported_with_its_rest(void)
{
	struct world *world = with_lease(false);

	court_says(world, N1, SAW_LEASE_HELD, 1, UINT64_MAX, 0);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_convicts(world, JUDGE_LEADER_LEASE, N1, "lease had 922337203");
}

static void a_lease_runs_on_the_clock_of_its_holder(void)
{
	struct world *world = with_lease(false);

	world_clock_drift(world, N1, -100000);
	pass(world, SECOND);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_expect(world, RULE_LEASE_OUTLIVES_LEADER, N1);
}

static void a_deposed_leader_must_not_renew_its_lease(void)
{
	struct world *world = with_lease(false);

	pass(world, SECOND);
	court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
	court_says(world, N1, SAW_LEASE_HELD, 1, UINT64_MAX, 0);
	court_expect(world, RULE_LEASE_OUTLIVES_LEADER, N1);
}

static void a_lease_ends_with_a_release_a_step_down_or_a_crash(void)
{
	for (unsigned how = 0; how < 3; how++) {
		struct world *world = with_lease(false);

		if (how == 2)
			court_restarts(world, N1);
		else
			court_says(world, N1, how ? SAW_LEADER_STEPPED_DOWN : SAW_LEASE_HELD, 1, 0,
				   0);
		court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
		court_acquits(world, JUDGE_LEADER_LEASE);
	}
}

static void a_successor_that_waits_may_be_elected_but_must_not_commit(void)
{
	for (unsigned waits = 0; waits < 2; waits++) {
		struct world *world = with_lease(true);

		court_says(world, N2, SAW_LEADER_ELECTED, 2, 0, 0);
		pass(world, waits ? SECOND : SECOND / 2);
		court_commits(world, N2, 1, 2, true);
		court_expect(world, waits ? RULE_NONE : RULE_LEASE_OUTLIVES_LEADER, N1);
	}
}

static void a_lease_alone_is_not_counted_as_checked(void)
{
	struct world *world = with_lease(false);
	struct check_result result;

	check_result(world, &result);
	EQUAL(result.verdict[JUDGE_LEADER_LEASE], NOT_EXERCISED);
	court_close(world);
}

CU_TestInfo leader_leases_tests[] = {
	{"a lease alone is not counted as checked", a_lease_alone_is_not_counted_as_checked},
	{"an election must wait until the lease has expired",
	 an_election_must_wait_until_the_lease_has_expired},
	{"a lease runs on the clock of its holder", a_lease_runs_on_the_clock_of_its_holder},
	{"a deposed leader must not renew its lease", a_deposed_leader_must_not_renew_its_lease},
	{"a lease ends with a release a step down or a crash",
	 a_lease_ends_with_a_release_a_step_down_or_a_crash},
	{"a successor that waits may be elected but must not commit",
	 a_successor_that_waits_may_be_elected_but_must_not_commit},
	{"an endless lease is reported with its rest", an_endless_lease_is_reported_with_its_rest},
	CU_TEST_INFO_NULL,
};
