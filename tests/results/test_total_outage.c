/* The metrics `total_outage` and `partial_outage`, against faults whose effect is known. */
#include <math.h>

#include "sim/results/metrics/metrics.h"
#include "sim/results/metrics/outage_summary.h"
#include "tests/protocols/whole_run.h"
#include "tests/samples.h"

#define MS_NS    1e6
#define ONE_NODE "cluster: {protocol: single, nodes: 1, app: kv}\n"
#define MIX      "keys: 1000, mix: {get: 50%%, put: 50%%}"

static struct metrics metrics;

/* Runs the last scenario with another seed. Returns its longest outage in milliseconds. */
static double outage_of_sample(unsigned sample)
{
	run_seed(samples_seed(sample));
	metrics_of(here, scenario, &result, &metrics);
	metrics_free(&metrics);
	return (double)metrics.total_outage / MS_NS;
}

/* The error is at most one interval between arrivals, and one latency. */
static void a_pause_is_an_outage_of_its_length(void)
{
	static const char *const loads[] = {"arrival: constant, rate: 20/s",
					    "arrival: constant, rate: 1000/s", "clients: 1",
					    "clients: 20"};

	open_theatres();
	for (size_t load = 0; load < sizeof(loads) / sizeof(loads[0]); load++)
		for (unsigned pause = 400; pause <= 2400; pause += 2000) {
			whole_run(ONE_NODE "workload: {%s, patience: 0s, " MIX "}\n"
					   "run: {duration: 4s, warmup: 100ms}\n"
					   "faults: [{at: 1s, pause: n1, for: %ums}]\n",
				  loads[load], pause);
			CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), pause, 60);
			EQUAL(metrics.total_outage_censored, 0);
			CU_ASSERT(metrics.partial_outage == 0);
		}
	close_theatres();
}

static void a_calm_run_has_none_at_any_rate(void)
{
	static const char *const protocols[] = {"raft", "epaxos", "twopc"};

	open_theatres();
	for (unsigned i = 0; i < samples_count(6, 30, 300); i++) {
		whole_run("cluster: {protocol: %s, nodes: 3, app: kv}\n"
			  "workload: {arrival: poisson, rate: %u/s, starts: 700ms, parts: 2, " MIX
			  "}\nrun: {duration: 4s, warmup: 1s}\n",
			  protocols[i % 3], i % 2 ? 3U : 200U);
		CU_ASSERT(outage_of_sample(i) <= 0);
		CU_ASSERT(!(metrics.partial_outage > 0));
	}
	close_theatres();
}

/* A transaction of two keys needs the dead node with probability 5/9. */
static void failures_of_some_keys_are_partial(void)
{
	const unsigned count = samples_count(4, 20, 200);
	double failed = 0, outages = 0;

	open_theatres();
	whole_run(
		"cluster: {protocol: twopc, nodes: 3, app: kv, options: {detector: true, "
		"completions: 4096}}\n"
		"workload: {arrival: poisson, rate: 100/s, parts: 2, exact_parts: true, patience: "
		"auto, shared_routing: true, " MIX "}\n"
		"run: {duration: 7s, warmup: 1s}\nfaults: [{at: 2s, crash: n1, for: 3s}]\n");
	for (unsigned i = 0; i < count; i++) {
		outages += outage_of_sample(i) > 0;
		failed += metrics.partial_outage;
	}
	CU_ASSERT_DOUBLE_EQUAL(failed / count, 5.0 / 9 / 2, 0.05);
	CU_ASSERT(outages <= 1 + count / 10.0);
	close_theatres();
}

static bool refuses_reads;

static void refuses_one_kind(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) >= 1000000000 && env_now(env) < 2000000000 &&
	    (request->kind == REQUEST_READ) == refuses_reads)
		env_refuse(env, request->id);
	else
		original->request(env, state, request);
}

/* No fault is scheduled, and the other kind succeeds throughout. */
static void either_kind_of_operation_suffices(void)
{
	open_theatres();
	for (unsigned reads = 0; reads < 2; reads++) {
		whole_run(ONE_NODE "workload: {arrival: poisson, rate: 400/s, " MIX "}\n"
				   "run: {duration: 3s}\n");
		replace();
		changed.request = refuses_one_kind;
		refuses_reads = reads;
		CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 1000, 80);
	}
	close_theatres();
}

/* Each write takes 100 ms instead of 7, but has ended before the next one arrives. */
static void the_time_between_arrivals_does_not_count(void)
{
	open_theatres();
	whole_run(ONE_NODE
		  "workload: {arrival: constant, rate: 4/s, patience: 0s, mix: {put: 100%%}}\n"
		  "run: {duration: 20s}\n"
		  "faults: [{at: 5s, delay: n1 -> clients, by: 100ms, for: 3s}]\n");
	CU_ASSERT(outage_of_sample(0) == 0);
	CU_ASSERT((double)metrics.max > 100 * MS_NS);
	close_theatres();
}

static void a_long_idle_time_separates_failures(void)
{
	open_theatres();
	whole_run(ONE_NODE
		  "workload: {arrival: constant, timeout: 100ms, " MIX ",\n"
		  "  rate: [{at: 0s, rate: 100/s}, {at: 1s, rate: 1/h}, {at: 4s, rate: 100/s}]}\n"
		  "run: {duration: 5s}\n"
		  "faults: [{at: 900ms, crash: n1, for: 200ms}, {at: 3900ms, crash: n1, for: "
		  "400ms}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 300, 80);
	close_theatres();
}

static void outages_do_not_hide_each_other(void)
{
	open_theatres();
	whole_run(ONE_NODE
		  "workload: {arrival: constant, rate: 20/s, patience: 0s, " MIX "}\n"
		  "run: {duration: 6s}\nfaults: [{at: 1s, pause: n1, for: 700ms},\n"
		  "  {at: 2s, pause: n1, for: 900ms}, {at: 3100ms, pause: n1, for: 700ms}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 900, 60);
	close_theatres();
}

static void the_usual_latency_is_that_before_a_long_fault(void)
{
	open_theatres();
	whole_run(ONE_NODE
		  "workload: {arrival: constant, rate: 50/s, timeout: 20s, patience: 0s, " MIX
		  "}\nrun: {duration: 6s}\nfaults: [{at: 1s, pause: n1, for: 4900ms}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 4900, 60);
	close_theatres();
}

static void one_waiting_client_of_many_is_no_total_outage(void)
{
	open_theatres();
	whole_run(ONE_NODE
		  "workload: {clients: 20, think: exponential(mean=1s), " MIX "}\n"
		  "run: {duration: 20s}\nfaults: [{at: 5s, partition: [[c1], rest], for: 10s}]\n");
	for (unsigned i = 0; i < samples_count(3, 10, 30); i++)
		CU_ASSERT(outage_of_sample(i) == 0 && metrics.partial_outage > 0);
	close_theatres();
}

static void an_outage_without_an_end_is_censored(void)
{
	open_theatres();
	whole_run(ONE_NODE "workload: {arrival: constant, rate: 50/s, " MIX "}\n"
			   "run: {duration: 3s}\nfaults: [{at: 1s, crash: n1}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 2000, 40);
	EQUAL(metrics.total_outage_censored, 1);
	close_theatres();
}

static void seeds_without_an_outage_do_not_hide_the_others(void)
{
	const struct run_outage runs[] = {{{0, 0}, 0},   {{0, 0}, 0.1},   {{0, 0}, 0},
					  {{10, 10}, 0}, {{30, 30}, 0.1}, {{NAN, NAN}, NAN}};
	const struct outage_summary all = outage_summary_of(runs, 6);

	CU_ASSERT(all.runs == 5 && all.length.count == 2 && all.length.value == 20);
	CU_ASSERT(!all.is_partial && outage_summary_of(runs, 2).is_partial);
}

CU_TestInfo total_outage_tests[] = {
	{"a pause is an outage of its length", a_pause_is_an_outage_of_its_length},
	{"a calm run has none at any rate", a_calm_run_has_none_at_any_rate},
	{"failures of some keys are partial", failures_of_some_keys_are_partial},
	{"either kind of operation suffices", either_kind_of_operation_suffices},
	{"the time between arrivals does not count", the_time_between_arrivals_does_not_count},
	{"a long idle time separates failures", a_long_idle_time_separates_failures},
	{"outages do not hide each other", outages_do_not_hide_each_other},
	{"the usual latency is that before a long fault",
	 the_usual_latency_is_that_before_a_long_fault},
	{"one waiting client of many is no total outage",
	 one_waiting_client_of_many_is_no_total_outage},
	{"an outage without an end is censored", an_outage_without_an_end_is_censored},
	{"seeds without an outage do not hide the others",
	 seeds_without_an_outage_do_not_hide_the_others},
	CU_TEST_INFO_NULL};
