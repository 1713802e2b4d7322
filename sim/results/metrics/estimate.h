/*
 * Estimates a metric from the pooled slices of several runs. The operations of one run depend on
 * each other, so confidence intervals treat each run as one cluster of samples.
 */
#ifndef SIM_RESULTS_ESTIMATE_H
#define SIM_RESULTS_ESTIMATE_H

#include "sim/results/metrics/slices.h"
#include "sim/results/metrics/statistic.h"

enum { ESTIMATE_INTERVAL_RUNS = 6 }; /* Fewer runs give no interval. */

struct estimator {
	const char *name;
	enum estimator_form {
		ESTIMATE_RATIO,      /* The total of `part` divided by that of `whole`. */
		ESTIMATE_PROPORTION, /* The same, if `part` counts some of `whole`. */
		ESTIMATE_QUANTILE,   /* Of the latency. */
		ESTIMATE_MAX,        /* Of `part` in the slices that have `whole`. */
		ESTIMATE_MIN
	} form;
	enum slice_sum part, whole, samples;
	/* A window grows to `wanted` samples, and has no value with fewer than `least`. */
	double wanted, least;
	double quantile; /* From 0 to 1. */
};

/* Returns the estimator of a built-in metric, or that of a protocol's metric by the name of its
 * statistic. Returns NULL if there is none. */
const struct estimator *estimator_find(const char *name);
/* Also accepts any percentile and the path_ metrics, for which it fills and returns `storage`. */
const struct estimator *estimator_named(const char *name, struct estimator *storage);
const struct estimator *estimator_of_statistic(enum metric_statistic statistic);

/* Returns the latency of the success with this rank, or `deadline` if there are fewer. */
double estimate_latency_at(const double counts[SLICE_BINS], double rank, double deadline);

/* Pools the slices from `first` to `end` of runs whose slices have the same times. The value is NAN
 * without samples. Unsuccessful operations count as the timeout, which censors a latency. */
struct statistic slices_estimate(const struct slices *runs, size_t count,
				 const struct estimator *estimator, size_t first, size_t end);

#endif
