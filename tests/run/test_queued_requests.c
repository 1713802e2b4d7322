/* A request that still waits in the queue of an overloaded node has not been dropped. */
#include "tests/run/stage.h"

static uint64_t missed(enum obligation_kind kind)
{
	return obligations_total(&result.obligations, kind).missed;
}

/* The responses to a heartbeat take the leader longer than the interval between two heartbeats. If
 * sends cost CPU time, only the first queued message has a time of delivery. */
static void a_backlog_of_the_cpu_is_no_drop(void)
{
	open_theatres();
	parse("protocol: multipaxos, nodes: 5, app: register, options: {heartbeat: 20ms}",
	      "process: {service: 20ms, send: 1us}\n"
	      "workload: {clients: 3, rate: 2/s, arrival: poisson, keys: 1, timeout: 800ms}\n"
	      "run: {duration: 4s, safety_only: true, probe_keys: 0, waive: [request-slow]}\n");
	run_seed(1);
	CU_ASSERT(result.repetitions > 0);
	EQUAL(missed(OBLIGATION_REQUEST_ANSWERED), 0);
	close_theatres();
}

/* The leader fills a large window, so a storm ends the drain's first step. */
static void a_drain_that_a_storm_ends_shows_no_drop(void)
{
	open_theatres();
	parse("protocol: multipaxos, nodes: 6, voters: 4, app: decree, options: {window: 3800, "
	      "heartbeat: 6200us, election_timeout: 140ms..280ms, snapshot: 0, sessions: 1, "
	      "lease: 32ms, thrifty: true, batch: 7, pipeline: 1}",
	      "network: {default: {latency: 'uniform(1ms, 4200us)', duplicate: 2.9%, reorder: "
	      "0.47%, "
	      "held_back: 6700us}}\n"
	      "disk: {sync: 'bimodal(670us, 7900us, share=2.3%)'}\nclocks: {drift: 1600ppm}\n"
	      "process: {service: 'bimodal(1900us, 4400us, share=8.1%)'}\n"
	      "workload: {clients: 7, rate: 1300/h, arrival: poisson, backoff: 'uniform(25ms, "
	      "75ms)', "
	      "keys: 1, timeout: 810ms, voters_replace: exponential(mean=820ms), random_server: "
	      "true}\n"
	      "run: {duration: 11300ms, heal: 8200ms, heal_mode: random, heal_events: 3700, "
	      "heal_cost: 5600, safety_only: true, probe_keys: 0, max_events: 20M, "
	      "waive: [request-slow]}\n"
	      "nemesis: [{every: exponential(mean=130ms), for: 'uniform(140ms, 280ms)', "
	      "choose: {reconfigure: 1}, swarm: false, weather: steady, wait: 'uniform(0s, 18ms)', "
	      "single_link: 50%, pattern: late_message}]\nbuggify: 18%\n");
	run_seed(9103795);
	CU_ASSERT(result.repetitions > 0);
	EQUAL(missed(OBLIGATION_REQUEST_ANSWERED), 0);
	close_theatres();
}

CU_TestInfo queued_requests_tests[] = {
	{"a request in the backlog of a CPU is not dropped", a_backlog_of_the_cpu_is_no_drop},
	{"a drain that a storm ends shows no drop", a_drain_that_a_storm_ends_shows_no_drop},
	CU_TEST_INFO_NULL,
};
