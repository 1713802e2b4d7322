/* The speed and memory of `ordeal explore`. The counts are those of one complete search. */
#include <string.h>

#include "sim/base/array.h"
#include "sim/explore/explore.h"
#include "tests/bench/bench.h"

struct exploration_benchmark {
	const char *name, *cluster, *workload;
	unsigned reductions;
	uint8_t requests, timeouts, crashes;
	bool all_timers; /* If not, only the first type of timer fires. */
};

/* `stale` repeats a search until its drops are verified, so states per second exclude it. */
static const struct exploration_benchmark benchmarks[] = {
	{"explore_synod", "protocol: synod, nodes: 3, app: decree", "keys: 1",
	 REDUCE_ALL & ~REDUCE_STALE, 2, 0, 1, false},
	{"explore_twopc", "protocol: twopc, nodes: 3", "mix: {write: 100%}",
	 REDUCE_ALL & ~REDUCE_STALE, 1, 3, 1, true},
	{"explore_raft", "protocol: raft, nodes: 3", "mix: {write: 100%}", REDUCE_ALL, 1, 2, 1,
	 false},
};

static void report(const char *name, const char *suffix, double value, const char *unit)
{
	char text[64];

	snprintf(text, sizeof(text), "%s_%s", name, suffix);
	bench_report(text, value, unit);
}

static void measure(const struct exploration_benchmark *benchmark)
{
	struct scenario *scenario = bench_scenario(benchmark->cluster, benchmark->workload,
						   "run: {duration: 1s}");
	struct explore_options options = {.has_bounds = true, .reductions = benchmark->reductions};
	struct exploration *result = array_new(1, sizeof(*result));
	uint8_t *bounds = options.bounds.of;
	char rate_name[64];
	double began = bench_cpu_seconds();

	memset(bounds, benchmark->all_timers ? BOUND_UNLIMITED : 0, BOUND_COUNT);
	bounds[BOUND_REQUESTS] = benchmark->requests;
	bounds[BOUND_TIMEOUTS] = benchmark->timeouts;
	bounds[BOUND_TIMER] = BOUND_UNLIMITED;
	bounds[BOUND_CRASHES] = benchmark->crashes;
	bounds[BOUND_DELAYS] = 0;
	explore(scenario, &options, result);
	double seconds = bench_cpu_seconds() - began, states = (double)result->completed[0].states;

	if (result->verdict == EXPLORE_NO_VIOLATION) {
		report(benchmark->name, "time", seconds, "CPU seconds");
		snprintf(rate_name, sizeof(rate_name), "%s_rate", benchmark->name);
		bench_report_rate(rate_name, states / seconds, "distinct states per CPU second",
				  BENCH_EXPLORE_RATE_MIN);
		report(benchmark->name, "memory", (double)result->memory / states,
		       "bytes per state");
	} else {
		printf("%s DID NOT PASS: %s %s\n", benchmark->name, result->reason,
		       result->violation.sentence);
		bench_failed = true;
	}
	exploration_free(result);
	free(result);
	scenario_free(scenario);
}

void bench_exploration(void)
{
	for (size_t i = 0; i < sizeof(benchmarks) / sizeof(benchmarks[0]); i++)
		if (bench_wanted(benchmarks[i].name))
			measure(&benchmarks[i]);
}
