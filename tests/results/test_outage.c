/* The metrics `outage` and `outage_share`, against faults whose effect is known. */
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
	return (double)metrics.outage / MS_NS;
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
			EQUAL(metrics.outage_censored, 0);
			CU_ASSERT(metrics.outage_share > 0.95);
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
		CU_ASSERT(metrics.outage_too_few <= 0);
	}
	close_theatres();
}

/* A transaction of two keys needs the dead node with probability 5/9. */
static void failures_of_some_keys_are_partial(void)
{
	const unsigned count = samples_count(4, 20, 200);
	double failed = 0;

	open_theatres();
	whole_run(
		"cluster: {protocol: twopc, nodes: 3, app: kv, options: {detector: true, "
		"completions: 4096}}\n"
		"workload: {arrival: poisson, rate: 100/s, parts: 2, exact_parts: true, patience: "
		"auto, shared_routing: true, " MIX "}\n"
		"run: {duration: 7s, warmup: 1s}\nfaults: [{at: 2s, crash: n1, for: 3s}]\n");
	for (unsigned i = 0; i < count; i++) {
		CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(i), 3000, 300);
		failed += metrics.outage_share;
	}
	CU_ASSERT_DOUBLE_EQUAL(failed / count, 5.0 / 9, 0.07);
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
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 400, 80);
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
		CU_ASSERT(outage_of_sample(i) <= 11000 && !(metrics.outage_share > 0.5) &&
			  metrics.read_outage <= 0 && metrics.write_outage <= 0);
	close_theatres();
}

static void an_outage_without_an_end_is_censored(void)
{
	open_theatres();
	whole_run(ONE_NODE "workload: {arrival: constant, rate: 50/s, " MIX "}\n"
			   "run: {duration: 3s}\nfaults: [{at: 1s, crash: n1}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 2000, 40);
	EQUAL(metrics.outage_censored, 1);
	close_theatres();
}

static void seeds_without_an_outage_do_not_hide_the_others(void)
{
	const struct run_outage runs[] = {{{NAN, NAN}, NAN, true}, {{10, 10}, 0.2, false},
					  {{0, 0}, NAN, false},    {{0, 0}, NAN, false},
					  {{0, 0}, NAN, false},    {{30, 30}, 1, false},
					  {{50, 50}, 1, false},    {{NAN, NAN}, NAN, false}};
	const struct outage_summary all = outage_summary_of(runs, 8);

	CU_ASSERT(all.runs == 6 && all.affected == 3 && all.length.value == 30);
	CU_ASSERT(!all.is_partial && !all.too_few && outage_summary_of(runs, 3).is_partial);
	CU_ASSERT(outage_summary_of(runs, 2).too_few &&
		  isnan(outage_summary_of(runs, 2).length.value));
	CU_ASSERT(outage_summary_of(runs + 2, 3).length.value == 0);
}

/* ---- Known answers at every load ------------------------------------------------------------- */

static const unsigned rates[] = {5, 20, 100, 1000};
enum { RATES = sizeof(rates) / sizeof(rates[0]), RUNS_MAX = 40 };

/* Runs Poisson arrivals with a fault from 8 s to 11 s, long after the first election. Its seeds get
 * one summary. */
static struct outage_summary summarize(const char *cluster, const char *load, unsigned rate,
				       const char *faults)
{
	const unsigned count = rate > 100 ? samples_count(1, 2, 6) : samples_count(6, 12, RUNS_MAX);
	struct run_outage runs[RUNS_MAX];

	whole_run("cluster: %s\nworkload: {arrival: poisson, rate: %u/s, starts: 500ms, connect: "
		  "true, patience: "
		  "auto, shared_routing: true, %s" MIX "}\n"
		  "run: {duration: 13s, warmup: 6s}\nfaults: [%s]\n",
		  cluster, rate, load, faults);
	for (unsigned i = 0; i < count && i < RUNS_MAX; i++) {
		const double length = outage_of_sample(i);

		runs[i] = (struct run_outage){
			{length < 0 ? NAN : length, length < 0 ? NAN : length},
			metrics.outage_share,
			metrics.outage_too_few > 0};
		/* The election is an independent measure of a failover that enough operations meet.
		 */
		if (rate >= 100 && metrics.failover > 0 && metrics.outage_share > 0.9)
			CU_ASSERT_DOUBLE_EQUAL(length, (double)metrics.failover / MS_NS + 60, 120);
	}
	return outage_summary_of(runs, count < RUNS_MAX ? count : RUNS_MAX);
}

#define RAFT "{protocol: raft, nodes: 3, app: kv}"

static void a_failover_is_measured_or_has_too_few_operations(void)
{
	open_theatres();
	for (unsigned i = 0; i < RATES; i++) {
		const struct outage_summary found = summarize(RAFT, "", rates[i],
							      "{at: 8s, crash: leader, for: 3s}");

		CU_ASSERT(found.too_few ? rates[i] <= 20
					: found.length.value > 140 && found.length.value < 700);
		CU_ASSERT(rates[i] < 100 || (found.affected == found.runs && !found.is_partial));
	}
	close_theatres();
}

static void a_lost_quorum_is_an_outage_of_its_length(void)
{
	open_theatres();
	for (unsigned i = 0; i < RATES; i++) {
		const struct outage_summary found = summarize(RAFT, "", rates[i],
							      "{at: 8s, crash: [n1, n2], for: 3s}");

		CU_ASSERT_DOUBLE_EQUAL(found.length.value, 3250, 300);
		CU_ASSERT(found.affected == found.runs && !found.is_partial);
	}
	close_theatres();
}

static void a_slow_leader_is_no_outage(void)
{
	open_theatres();
	for (unsigned i = 0; i < 2 * RATES; i++) {
		const struct outage_summary found = summarize(
			"{protocol: raft, nodes: 3, app: kv, options: {election_timeout: 1s..2s, "
			"heartbeat: 100ms}, leader: n1}",
			"", rates[i / 2],
			i % 2 ? "{at: 8s, delay: n1 <-> rest, by: 30ms, for: 3s}"
			      : "{at: 8s, delay: n1 <-> rest, by: 100ms, for: 3s}");

		/* In about one run of 500, the calls at the fault's end look like a stall. */
		CU_ASSERT(found.affected <= 1 && !(found.length.value > 250));
		CU_ASSERT(rates[i / 2] < 20 || !found.too_few);
	}
	close_theatres();
}

/* A transaction of two keys needs the lost shard with probability 5/9. */
static void a_lost_shard_is_a_partial_outage_of_its_length(void)
{
	open_theatres();
	for (unsigned i = 0; i < RATES; i++) {
		const struct outage_summary found = summarize(
			"{protocol: twopc, nodes: 3, app: kv, options: {detector: true, "
			"completions: 4096}}",
			"parts: 2, exact_parts: true, ", rates[i], "{at: 8s, crash: n1, for: 3s}");

		CU_ASSERT_DOUBLE_EQUAL(found.length.value, 3000, 200 + 5000.0 / rates[i]);
		CU_ASSERT_DOUBLE_EQUAL(found.share, 5.0 / 9, 0.1 + 1.5 / rates[i]);
	}
	close_theatres();
}

/* Requests to one node wait, and succeed within their timeout. */
static void a_stalled_shard_counts_but_a_slow_one_does_not(void)
{
	static const char cluster[] = "{protocol: twopc, nodes: 3, app: kv}";

	open_theatres();
	const struct outage_summary stalled = summarize(cluster,
							"parts: 1, timeout: 5s, patience_max: 1x, ",
							100, "{at: 8s, pause: n1, for: 800ms}");

	CU_ASSERT_DOUBLE_EQUAL(stalled.length.value, 800, 150);
	CU_ASSERT(stalled.is_partial);
	CU_ASSERT(summarize(cluster, "parts: 1, ", 100,
			    "{at: 8s, delay: n1 <-> rest, by: 20ms, for: 3s}")
			  .length.value == 0);
	close_theatres();
}

static void separate_faults_have_separate_outages(void)
{
	open_theatres();
	const struct outage_summary found = summarize(
		"{protocol: twopc, nodes: 3, app: kv, options: {detector: true, completions: "
		"4096}}",
		"parts: 2, exact_parts: true, ", 20,
		"{at: 7s, crash: n1, for: 500ms}, {at: 9s, crash: n1, for: 500ms}, {at: 11s, "
		"crash: n1, for: 500ms}");

	CU_ASSERT_DOUBLE_EQUAL(found.length.value, 500, 200);
	close_theatres();
}

/* Some operations time out throughout the run, and the fault changes nothing. */
static void background_loss_does_not_prolong_a_fault(void)
{
	open_theatres();
	whole_run("cluster: " RAFT "\nnetwork: {default: {loss: 15%%}}\nworkload: {arrival: "
		  "poisson, rate: 100/s, patience: auto, " MIX "}\n"
		  "run: {duration: 10s, warmup: 1s}\nfaults: [{at: 1s, slow_disk: n2, times: 2x, "
		  "for: 100ms}]\n");
	for (unsigned i = 0; i < samples_count(3, 10, 100); i++)
		CU_ASSERT(outage_of_sample(i) < 1500);
	close_theatres();
}

static void a_blocked_client_of_two_loses_half_of_the_service(void)
{
	open_theatres();
	whole_run(ONE_NODE "workload: {clients: 2, timeout: 500ms, " MIX
			   "}\nrun: {duration: 10s, warmup: 1s}\n"
			   "faults: [{at: 4s, partition: [[c1], rest], for: 3s}]\nexpect: "
			   "[availability: {min: 99%%, period: 1s..4s}]\n");
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 3000, 100);
	CU_ASSERT_DOUBLE_EQUAL(metrics.outage_share, 0.5, 0.1);
	CU_ASSERT(metrics.selected[0].availability > 0.98);
	close_theatres();
}

static void refuses_every_other(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) >= 2000000000 && env_now(env) < 4000000000 && env_now(env) / 1000 % 2)
		env_refuse(env, request->id);
	else
		original->request(env, state, request);
}

static void a_partial_outage_needs_no_fault(void)
{
	open_theatres();
	whole_run(ONE_NODE "workload: {arrival: poisson, rate: 200/s, " MIX
			   "}\nrun: {duration: 7s}\n");
	replace();
	changed.request = refuses_every_other;
	CU_ASSERT_DOUBLE_EQUAL(outage_of_sample(0), 2000, 150);
	CU_ASSERT_DOUBLE_EQUAL(metrics.outage_share, 0.5, 0.15);
	close_theatres();
}

/* Clients wait for 3 of 9 s, and their timeouts cover all of that time. */
static void a_closed_loop_counts_the_operations_that_it_omits(void)
{
	open_theatres();
	for (unsigned clients = 1; clients <= 16; clients *= 4) {
		whole_run(ONE_NODE "workload: {clients: %u, timeout: 250ms, " MIX
				   "}\nrun: {duration: 10s, warmup: 1s}\n"
				   "faults: [{at: 4s, pause: n1, for: 3s}]\n",
			  clients);
		outage_of_sample(clients);
		CU_ASSERT_DOUBLE_EQUAL(metrics.availability, 6.0 / 9, 0.04);
		whole_run(ONE_NODE "workload: {clients: %u, timeout: 5s, " MIX
				   "}\nrun: {duration: 10s, warmup: 1s}\n"
				   "faults: [{at: 4s, pause: n1, for: 3s}]\n",
			  clients);
		outage_of_sample(clients);
		CU_ASSERT(metrics.availability == 1);
	}
	close_theatres();
}

CU_TestInfo outage_tests[] = {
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
	{"a failover is measured or has too few operations",
	 a_failover_is_measured_or_has_too_few_operations},
	{"a lost quorum is an outage of its length", a_lost_quorum_is_an_outage_of_its_length},
	{"a slow leader is no outage", a_slow_leader_is_no_outage},
	{"a lost shard is a partial outage of its length",
	 a_lost_shard_is_a_partial_outage_of_its_length},
	{"a stalled shard counts, but a slow one does not",
	 a_stalled_shard_counts_but_a_slow_one_does_not},
	{"a closed loop counts the operations that it omits",
	 a_closed_loop_counts_the_operations_that_it_omits},
	{"separate faults have separate outages", separate_faults_have_separate_outages},
	{"background loss does not prolong a fault", background_loss_does_not_prolong_a_fault},
	{"a blocked client of two loses half of the service",
	 a_blocked_client_of_two_loses_half_of_the_service},
	{"a partial outage needs no fault", a_partial_outage_needs_no_fault},
	CU_TEST_INFO_NULL};
