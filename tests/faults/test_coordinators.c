/* The target `coordinator`, compared with the checker's own record of transactions in doubt. */
#include "tests/protocols/whole_run.h"

#define LOAD                                                                                       \
	"workload: {clients: 4, rate: 20/s, arrival: poisson, keys: 100}\nrun: {duration: 3s}\n"
#define TWOPC "cluster: {protocol: twopc, nodes: 4, app: kv}\n" LOAD

/* The participants that were waiting for a fault's node when the fault began. */
struct waiters {
	const struct fault_state *fault;
	uint64_t nodes;
	unsigned at_start, throughout;
};

static void count_waiter(void *context, const struct told_doubt *doubt)
{
	struct waiters *waiters = context;
	const nanoseconds began = waiters->fault->began;

	if (doubt->coordinator < 0 || !(waiters->nodes >> doubt->coordinator & 1) ||
	    waiters->nodes >> doubt->voted.process & 1 || doubt->voted.time > began ||
	    (doubt->made >= 0 && doubt->made < began))
		return;
	waiters->at_start++;
	waiters->throughout += doubt->until >= waiters->fault->ended;
}

static struct waiters waiters_of(unsigned fault)
{
	struct world *world = theatre_world(here);
	struct waiters waiters = {.fault = faults_state(world, fault),
				  .nodes = faults_part(world, fault, 0)->processes};

	check_doubts(world, count_waiter, &waiters);
	return waiters;
}

static void each_fault_blocks_two_phase_commit(void)
{
	static const char *const faults[] = {
		"crash: coordinator",        "crash: leader",
		"isolate: coordinator",      "pause: coordinator",
		"partition: [leader, rest]", "cut: coordinator -> rest"};

	open_theatres();
	for (unsigned i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
		whole_run(TWOPC "faults: [{at: 1s, %s, for: 1s}]\n", faults[i]);
		for (uint64_t seed = 1; seed <= 20; seed++) {
			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			EQUAL(count_bits(waiters_of(0).nodes), 1);
			assert_equal(waiters_of(0).throughout > 0, true, faults[i], __FILE__,
				     __LINE__);
		}
	}
	close_theatres();
}

static void nonblocking_protocols_decide_without_it(void)
{
	static const char *const clusters[] = {"{protocol: paxoscommit, nodes: 4, app: kv}",
					       "[{group: x, protocol: raft, nodes: 3, app: none}, "
					       "{group: a, protocol: shards, on: x, app: kv},"
					       " {group: y, protocol: raft, nodes: 3, app: none}, "
					       "{group: b, protocol: shards, on: y, app: kv}]"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		whole_run("cluster: %s\n" LOAD
			  "faults: [{at: 1s, crash: coordinator, for: 1500ms}]\n",
			  clusters[i]);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(waiters_of(0).at_start > 0);
		EQUAL(waiters_of(0).throughout, 0);
	}
	close_theatres();
}

static void a_nemesis_waits_for_a_coordinator(void)
{
	open_theatres();
	whole_run(TWOPC
		  "nemesis: [{choose: {crash: 1}, target: coordinator, every: 400ms, for: 50ms, "
		  "weather: steady}]\n");
	CU_ASSERT(faults_count(theatre_world(here)) >= 4);
	for (unsigned i = 0; i < faults_count(theatre_world(here)); i++)
		CU_ASSERT(waiters_of(i).at_start > 0);
	close_theatres();
}

static void a_group_may_be_named_coordinator(void)
{
	open_theatres();
	whole_run("cluster: [{group: coordinator, protocol: twopc, nodes: 3, app: kv}]\n" LOAD
		  "faults: [{at: 1s, crash: coordinator.coordinator, for: 100ms},"
		  " {at: 2s, pause: coordinator.all, for: 100ms}]\n");
	CU_ASSERT(waiters_of(0).throughout > 0);
	EQUAL(waiters_of(1).nodes, 7);
	close_theatres();
}

static void reads_leave_no_participant_in_doubt(void)
{
	open_theatres();
	whole_run("cluster: {protocol: twopc, nodes: 3, app: kv}\nworkload: {mix: {get: 100%%}}\n"
		  "run: {duration: 1s}\nfaults: [{at: 100ms, crash: coordinator}]\n");
	EQUAL(result.verdict, UNKNOWN);
	EQUAL(result.faults_never_fired, 1);
	close_theatres();
}

CU_TestInfo coordinators_tests[] = {
	{"each fault blocks two-phase commit", each_fault_blocks_two_phase_commit},
	{"nonblocking protocols decide without it", nonblocking_protocols_decide_without_it},
	{"a nemesis waits for a coordinator", a_nemesis_waits_for_a_coordinator},
	{"a group may be named coordinator", a_group_may_be_named_coordinator},
	{"reads leave no participant in doubt", reads_leave_no_participant_in_doubt},
	CU_TEST_INFO_NULL,
};
