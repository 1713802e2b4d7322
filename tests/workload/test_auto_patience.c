/* `patience: auto` follows the protocol's timeouts, so that the clients do not prolong an outage.
 */
#include "sim/results/metrics/metrics.h"
#include "sim/scenario/workload/clients.h"
#include "tests/run/stage.h"

static constexpr nanoseconds MS = 1'000'000;

/* A typical operation takes under 3 ms. The election timeout is from `shortest_ms` to twice that.
 */
static void parse_crash(unsigned shortest_ms, const char *workload)
{
	char cluster[200], more[400];

	snprintf(cluster, sizeof(cluster),
		 "%s, options: {heartbeat: 2ms, election_timeout: %ums..%ums}", raft3, shortest_ms,
		 2 * shortest_ms);
	snprintf(more, sizeof(more),
		 "network: {default: {latency: 200us}}\ndisk: {sync: 200us}\n"
		 "workload: {arrival: constant, rate: 1000/s, %s}\n"
		 "faults: [{at: 500ms, crash: leader, for: 300ms}]\n"
		 "run: {duration: 900ms, warmup: 400ms}\n",
		 workload);
	parse_as_file(cluster, more);
}

static void the_retry_timeout_follows_the_election_timeout(void)
{
	open_theatres();
	for (unsigned ms = 10; ms <= 40; ms *= 2) {
		parse_crash(ms, "patience: auto");
		EQUAL(scenario_retry_timeout(scenario).a, ms * MS);
		parse_crash(ms, "timeout: 10s");
		EQUAL(scenario_retry_timeout(scenario).a, ms * MS);
	}
	parse_crash(150, "patience: auto");
	EQUAL(scenario_retry_timeout(scenario).a, 50 * MS);
	close_theatres();
}

static void clients_wait_for_a_typical_operation(void)
{
	open_theatres();
	parse_as_file("protocol: raft, nodes: 3, app: kv, "
		      "options: {heartbeat: 2ms, election_timeout: 10ms..20ms}",
		      "network: {default: {latency: 10ms}}\nworkload: {patience: auto}\n");
	CU_ASSERT(scenario_retry_timeout(scenario).a >= 40 * MS); /* Four message delays. */
	close_theatres();
}

/* Returns the mean time by which the outage exceeds the failover. */
static nanoseconds delay_by_clients(void)
{
	enum { SEEDS = 10 };
	static struct metrics metrics;
	nanoseconds sum = 0;

	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		run_scenario(here, scenario, &(struct run_options){.seed = seed, .series = true},
			     &result);
		EQUAL(result.verdict, HOLDS);
		metrics_of(here, scenario, &result, &metrics);
		CU_ASSERT(metrics.failover > 0 && metrics.outage >= metrics.failover);
		sum += metrics.outage - metrics.failover;
		metrics_free(&metrics);
	}
	return sum / SEEDS;
}

static void the_outage_tracks_the_failover(void)
{
	open_theatres();
	for (unsigned ms = 10; ms <= 40; ms *= 2) {
		parse_crash(ms, "patience: auto");
		CU_ASSERT(delay_by_clients() < 5 * MS);
	}
	/* Clients that ignore the election timeout set the length of the outage. */
	parse_crash(10, "patience: \"uniform(50ms, 100ms)\"");
	CU_ASSERT(delay_by_clients() > 20 * MS);
	close_theatres();
}

CU_TestInfo auto_patience_tests[] = {
	{"the retry timeout follows a short election timeout, and not the deadline",
	 the_retry_timeout_follows_the_election_timeout},
	{"clients still wait for a typical operation", clients_wait_for_a_typical_operation},
	{"the outage of a leader's crash tracks the failover", the_outage_tracks_the_failover},
	CU_TEST_INFO_NULL,
};
