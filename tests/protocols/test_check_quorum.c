/* CheckQuorum of Raft and Multi-Paxos in whole runs. Each test holds for all of its seeds. */
#include "protocols/registry.h"
#include "sim/world/world.h"
#include "tests/protocols/whole_run.h"

enum { SEEDS = 5, MILLISECOND = 1000000, FAULT_MS = 1500, HEARTBEAT_MS = 50 };

static const char *const names[] = {"raft", "multipaxos"};

/* n1 is the first leader. */
static void run(const char *protocol, const char *options, const char *faults, uint64_t seed)
{
	whole_run("cluster: {protocol: %s, nodes: 3, app: kv, leader: n1, options: {%s}}\n"
		  "network: {default: {latency: \"uniform(1ms, 5ms)\"}}\ndisk: {sync: 1ms}\n"
		  "workload: {clients: 30, rate: 20/s, arrival: poisson, keys: 100,\n"
		  "  mix: {put: 100%%}, timeout: 3s, starts: 1s}\n"
		  "run: {duration: 9s, heal: 8s}\nfaults: [%s]\n",
		  protocol, options, faults);
	if (seed != 1)
		run_seed(seed);
	EQUAL(result.verdict, HOLDS);
}

static void note_leader(void *context, struct world *world, const struct stall *)
{
	*(bool *)context = world_leader(world, 0) == 0;
}

/* Repeats the last run, and returns whether n1 leads at that time. */
static bool n1_leads_at(nanoseconds ms)
{
	bool leads = false;
	const struct run_options options = {.seed = result.seed,
					    .series = true,
					    .look_at = ms * MILLISECOND,
					    .look = note_leader,
					    .look_context = &leads};

	run_scenario(here, scenario, &options, &result);
	return leads;
}

/* The leader notices at a heartbeat, so the time is exact to within two of them. */
static void expect_step_down(const char *protocol, const char *options, unsigned period_ms)
{
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		const unsigned start = FAULT_MS + 230 * seed;
		char fault[80];

		snprintf(fault, sizeof(fault), "{at: %ums, cut: rest -> n1, for: 4s}", start);
		run(protocol, options, fault, seed);
		CU_ASSERT(n1_leads_at(start + period_ms - HEARTBEAT_MS));
		CU_ASSERT(!n1_leads_at(start + period_ms + 2 * HEARTBEAT_MS));
	}
}

static void a_deaf_leader_steps_down_one_period_after_any_start_time(void)
{
	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		expect_step_down(names[i], "", 300);
		expect_step_down(names[i], "election_timeout: 300ms..600ms", 600);
		expect_step_down(names[i], "check_quorum_period: 4x", 1200);
		expect_step_down(names[i], "check_quorum_period: 8x", 2400);
	}
	close_theatres();
}

/* An fsync takes 400 ms, and the period is 300 ms. */
static void slow_disks_on_all_nodes_cause_no_election_and_no_failure(void)
{
	open_theatres();
	for (unsigned i = 0; i < 2 * SEEDS; i++) {
		run(names[i % 2], "", "{at: 1500ms, slow_disk: all, times: 400x, for: 6s}",
		    1 + i / 2);
		EQUAL(result.leader_changes, 1);
		CU_ASSERT(result.operations.ok > 100);
		EQUAL(result.operations.ok, result.operations.invoked);
	}
	close_theatres();
}

/* n1 hears a quorum in both cases. In the first it needs its own disk, and n2 and n3 can continue
 * without it. In the second, KeepAlive messages must not keep it in office. */
static void a_leader_whose_quorum_has_a_stalled_disk_is_replaced(void)
{
	static const char *const faults[] = {
		"{at: 1500ms, slow_disk: n1, times: 10000x}, {at: 1500ms, cut: n3 -> n1}",
		"{at: 1500ms, slow_disk: [n2, n3], times: 10000x}"};

	open_theatres();
	for (unsigned i = 0; i < 2 * SEEDS; i++) {
		run(names[i % 2], "", faults[0], 1 + i / 2);
		CU_ASSERT(whole_run_successes(6000, 8000) > 10);
		run(names[i % 2], "", faults[1], 1 + i / 2);
		CU_ASSERT(n1_leads_at(FAULT_MS + 1000));
		CU_ASSERT(!n1_leads_at(FAULT_MS + 3000));
	}
	close_theatres();
}

static unsigned keep_alives;

static void count_keep_alive(struct env *, void *)
{
	keep_alives++;
}

static void only_a_slow_disk_causes_keep_alive_messages(void)
{
	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		const struct message_type *messages = protocol_named(names[i % 2])->messages;
		const bool is_slow = i / 2;
		unsigned type = 0;

		while (strcmp(messages[type].name, "KeepAlive") != 0)
			type++;
		keep_alives = 0;
		whole_run_tamper(type, count_keep_alive);
		run(names[i % 2], "",
		    is_slow ? "{at: 1500ms, slow_disk: n2, times: 400x, for: 2s}" : "", 1);
		EQUAL(keep_alives > 0, is_slow);
	}
	close_theatres();
}

CU_TestInfo check_quorum_tests[] = {
	{"a deaf leader steps down one period after any start time",
	 a_deaf_leader_steps_down_one_period_after_any_start_time},
	{"slow disks on all nodes cause no election and no failure",
	 slow_disks_on_all_nodes_cause_no_election_and_no_failure},
	{"a leader whose quorum has a stalled disk is replaced",
	 a_leader_whose_quorum_has_a_stalled_disk_is_replaced},
	{"only a slow disk causes KeepAlive messages", only_a_slow_disk_causes_keep_alive_messages},
	CU_TEST_INFO_NULL,
};
