/* Leases of Multi-Paxos: who reads at once, and who waits meanwhile. */
#include "tests/protocols/multipaxos_stage.h"

enum { LEASE = 1000 }; /* in ms; followers lose patience long before */

/* The period of CheckQuorum outlasts the lease, so only the lease ends the reads. */
static struct cluster *open_leases(void)
{
	struct cluster *at = open_with(
		3, (struct multipaxos_options){.lease = LEASE * MS,
					       .check_quorum_period = CHECK_QUORUM_4X});

	cluster_elect(at);
	cluster_run(at, 100 * MS);
	return at;
}

static void a_read_takes_no_slot_and_no_round_trip(void)
{
	struct cluster *at = open_leases();
	process_id leader = cluster_leader(at);
	request_id wrote = cluster_ask(at, leader, WRITE, 1, 5);

	cluster_run(at, 5 * MS);
	CU_ASSERT_FATAL(answered(at, wrote));
	request_id read = cluster_ask(at, leader, READ, 1, 0);

	cluster_run(at, 2 * MS); /* to the leader and back */
	CU_ASSERT_FATAL(answered(at, read));
	EQUAL(cluster_told(at, read)->told.result, 5);
	EQUAL(cluster_see(at, leader, "commit"), 1);
	EQUAL(cluster_saw(at, leader, SAW_READ_SERVED), 1);
}

/* Cut off, it reads for as long as it surely may, and nobody is elected before that. */
static void a_leader_cut_off_reads_until_its_lease_ends_and_no_longer(void)
{
	struct cluster *at = open_leases();
	process_id old = cluster_leader(at);
	unsigned served, elected = 0;

	cluster_isolate(at, old);
	for (unsigned ms = 0; ms < LEASE; ms += 10) {
		cluster_ask(at, old, READ, 1, 0);
		served = cluster_saw(at, old, SAW_READ_SERVED);
		cluster_run(at, 10 * MS);
		for (process_id who = 0; who < 3; who++)
			elected += who != old && cluster_see(at, who, "role") == LEADER;
		if (ms < LEASE / 2)
			CU_ASSERT(cluster_saw(at, old, SAW_READ_SERVED) > served);
		if (cluster_saw(at, old, SAW_READ_SERVED) > served)
			EQUAL(elected, 0);
	}
	EQUAL(cluster_saw(at, old, SAW_READ_SERVED), served);
	cluster_run(at, LEASE * MS);
	for (process_id who = 0; who < 3; who++)
		elected += who != old && cluster_see(at, who, "role") == LEADER;
	CU_ASSERT(elected > 0);
}

/* Both followers restart and have forgotten all leases: is anybody elected while one runs? */
static bool is_elected_early(const char *bug)
{
	struct cluster *at = open_leases();
	process_id old = cluster_leader(at);
	bool elected = false;

	if (bug)
		cluster_bug(at, bug);
	cluster_isolate(at, old);
	for (process_id who = 0; who < 3; who++)
		if (who != old) {
			world_crash_now(at->world, who);
			world_restart(at->world, who);
		}
	cluster_run(at, LEASE * 8 / 10 * MS);
	for (process_id who = 0; who < 3; who++)
		elected |= who != old && cluster_see(at, who, "role") == LEADER;
	return elected;
}

static void a_lease_outlives_a_restart_of_who_granted_it(void)
{
	CU_ASSERT(!is_elected_early(NULL));
	CU_ASSERT(is_elected_early("forgets-lease"));
}

static void without_a_lease_a_read_takes_a_slot(void)
{
	struct cluster *at = open_with(3, (struct multipaxos_options){0});
	process_id leader = cluster_elect(at);
	request_id read = cluster_ask(at, leader, READ, 1, 0);

	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, read));
	EQUAL(cluster_see(at, leader, "commit"), 1);
	EQUAL(cluster_saw(at, leader, SAW_READ_SERVED), 0);
}

CU_TestInfo multipaxos_leases_tests[] = {
	{"a read takes no slot and no round trip", a_read_takes_no_slot_and_no_round_trip},
	{"a leader cut off reads until its lease ends, and no longer",
	 a_leader_cut_off_reads_until_its_lease_ends_and_no_longer},
	{"a lease outlives a restart of who granted it",
	 a_lease_outlives_a_restart_of_who_granted_it},
	{"without a lease a read takes a slot", without_a_lease_a_read_takes_a_slot},
	CU_TEST_INFO_NULL,
};
