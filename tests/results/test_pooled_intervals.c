/* The intervals of pooled percentiles, for generated runs whose distribution is known. */
#include <math.h>
#include <stdlib.h>

#include "sim/results/metrics/estimate.h"
#include "tests/tests.h"

enum { RUNS = ESTIMATE_INTERVAL_RUNS, OPERATIONS = 400 };
#define MS 1e6

/* A run's latencies are uniform from 1 to 1.2 times its scale, but 1% of them take 2 s. */
static struct statistic estimate(const double scales[RUNS], const char *metric,
				 unsigned short state[3])
{
	struct slices runs[RUNS];
	struct estimator storage;

	for (unsigned i = 0; i < RUNS; i++) {
		runs[i] = slices_new(0, 1, 1, (nanoseconds)(5000 * MS));
		runs[i].list->sum[SLICE_INVOKED] = OPERATIONS;
		for (unsigned j = 0; j < OPERATIONS; j++) {
			const double ms = j % 100 ? scales[i] * (1 + erand48(state) / 5) : 2000;

			slice_add_successes(runs[i].list, slice_bin_of(ms * MS), 1);
		}
	}
	const struct statistic result = slices_estimate(runs, RUNS,
							estimator_named(metric, &storage), 0, 1);

	for (unsigned i = 0; i < RUNS; i++)
		slices_free(&runs[i]);
	return result;
}

/* Returns the fraction of intervals that contain the truth. Each run has the scale 140 ms with the
 * probability `slow`, and otherwise 70 ms. */
static double coverage(const char *metric, double quantile, double slow)
{
	enum { TRIALS = 200 };
	const double rank = quantile / 0.99, fast = 1 - slow;
	const double truth = MS * (rank < fast ? 70 + 14 * rank / fast
					       : 140 + 28 * (rank - fast) / slow);
	unsigned short state[3] = {1, 2, 3};
	unsigned covered = 0;
	double highest = 0;

	for (unsigned trial = 0; trial < TRIALS; trial++) {
		double scales[RUNS];

		for (unsigned i = 0; i < RUNS; i++)
			scales[i] = erand48(state) < slow ? 140 : 70;
		const struct statistic interval = estimate(scales, metric, state);

		covered += interval.low <= truth && truth <= interval.high;
		highest = fmax(highest, interval.high);
	}
	CU_ASSERT(highest < 175 * MS);
	return covered / (double)TRIALS;
}

static void intervals_cover_the_truth_without_outliers(void)
{
	const double least = 0.92; /* Two standard errors below 95%. */

	CU_ASSERT(coverage("latency_p50", 0.5, 0) >= least);
	CU_ASSERT(coverage("latency_p50", 0.5, 0.55) >= least);
	CU_ASSERT(coverage("latency_p90", 0.9, 0.5) >= least);
	CU_ASSERT(coverage("latency_p95", 0.95, 0.5) >= least);
	/* A limit of Woodruff's method with six runs: this median lies just below the gap. */
	CU_ASSERT(coverage("latency_p50", 0.5, 0.45) >= 0.85);
}

CU_TestInfo pooled_intervals_tests[] = {
	{"with two kinds of run, intervals cover the truth, and exclude outliers",
	 intervals_cover_the_truth_without_outliers},
	CU_TEST_INFO_NULL,
};
