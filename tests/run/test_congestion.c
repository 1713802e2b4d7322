/* The retries of the built-in protocols must not overload them, during a fault or after it. */
#include "tests/protocols/whole_run.h"

#define HOT_KEYS                                                                                   \
	"cluster: {protocol: %s, nodes: 5, app: kv}\n"                                             \
	"workload: {clients: 8, rate: 100/s, arrival: poisson}\nrun: {duration: 8s}\n"

/* The leader sends each value to four followers, so it serves 125 MB/s / (4 x 128 kB). */
enum { WRITES_PER_SECOND = 244 };
#define SATURATED                                                                                  \
	"cluster: {protocol: %s, nodes: 5, app: kv}\n"                                             \
	"network: {mode: connections, default: {latency: 250us}}\n"                                \
	"process: {nic_bandwidth: 125MB/s}\n"                                                      \
	"workload: {clients: %u, think: 0s, keys: 5000, mix: {put: 100%%}, value_size: 128KB,\n"   \
	"  patience: 0s, starts: 500ms, timeout: 2s}\n"

static const char *const commit_protocols[] = {"twopc", "e3pc", "paxoscommit", NULL};
static const char *const log_protocols[] = {"raft", "zab", "multipaxos, options: {batch: 0}",
					    "multipaxos, options: {snapshot: 0}", NULL};

/* Expects a pass with at least `rate` successes per second between the two times, in seconds. */
static void expect_rate(const char *protocol, unsigned from, unsigned until, unsigned rate)
{
	unsigned successes = whole_run_successes(from * INT64_C(1000), until * INT64_C(1000));

	assert_equal(result.verdict, HOLDS, protocol, __FILE__, __LINE__);
	assert_equal(successes >= rate * (until - from), true, protocol, __FILE__, __LINE__);
}

static void commit_protocols_tolerate_loss(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; *protocol; protocol++) {
		whole_run(HOT_KEYS "network: {default: {loss: 1%%}}\n", *protocol);
		expect_rate(*protocol, 1, 8, 75);
	}
	close_theatres();
}

static void commit_protocols_recover_from_a_crash(void)
{
	open_theatres();
	for (const char *const *protocol = commit_protocols; *protocol; protocol++) {
		whole_run(HOT_KEYS "faults: [{at: 1s, crash: n1, for: 3s}]\n", *protocol);
		expect_rate(*protocol, 6, 8, 85);
	}
	close_theatres();
}

/* This load exceeds the capacity of the locks, and wound-wait serves the oldest request first.
 * Without `completions`, clients do not retry writes, so the backlog consists of restarts. */
static void a_backlog_of_restarts_is_shed(void)
{
	open_theatres();
	whole_run(HOT_KEYS "network: {default: {loss: 5%%}}\n",
		  "twopc, options: {deadlocks: wound-wait, completions: 0}");
	expect_rate("wound-wait", 4, 8, 25);
	close_theatres();
}

static void patient_clients_get_few_aborts(void)
{
	open_theatres();
	for (unsigned wounds = 0; wounds < 2; wounds++) {
		whole_run("cluster: {protocol: twopc, options: {deadlocks: %s}}\n"
			  "workload: {clients: 100, timeout: 10s}\nrun: {duration: 5s}\n",
			  wounds ? "wound-wait" : "time-out");
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(result.operations.failed < result.operations.invoked / 100);
	}
	close_theatres();
}

static void a_saturated_leader_sends_each_value_once(void)
{
	open_theatres();
	for (const char *const *protocol = log_protocols; *protocol; protocol++) {
		whole_run(SATURATED "run: {duration: 4s}\n", *protocol, 32U);
		expect_rate(*protocol, 1, 4, WRITES_PER_SECOND * 9 / 10);
	}
	close_theatres();
}

static void a_follower_catches_up_with_a_saturated_leader(void)
{
	open_theatres();
	for (const char *const *protocol = log_protocols; *protocol; protocol++) {
		whole_run(SATURATED
			  "run: {duration: 18s}\nfaults: [{at: 2s, crash: follower, for: 3s}]\n",
			  *protocol, 24U);
		expect_rate(*protocol, 15, 18, WRITES_PER_SECOND * 9 / 10);
	}
	close_theatres();
}

CU_TestInfo congestion_tests[] = {
	{"commit protocols tolerate loss", commit_protocols_tolerate_loss},
	{"commit protocols recover from a crash", commit_protocols_recover_from_a_crash},
	{"a backlog of restarts is shed", a_backlog_of_restarts_is_shed},
	{"patient clients get few aborts", patient_clients_get_few_aborts},
	{"a saturated leader sends each value once", a_saturated_leader_sends_each_value_once},
	{"a follower catches up with a saturated leader",
	 a_follower_catches_up_with_a_saturated_leader},
	CU_TEST_INFO_NULL,
};
