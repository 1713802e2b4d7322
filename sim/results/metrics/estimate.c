/* See estimate.h. */
#include "sim/results/metrics/estimate.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

#define Z_95             1.96
#define OF_INVOKED(part) part, SLICE_INVOKED, SLICE_INVOKED
#define OF_GAUGE         SLICE_VALUE, SLICE_WEIGHT, SLICE_WEIGHT

/* With fewer slower operations, even the slowest is too often below the true percentile. */
static constexpr int INTERVAL_TAIL_MIN = 10;

/* A percentile with fewer than three slower operations is much too low on average. */
#define TAIL_LEAST  3
#define TAIL_WANTED 20

static const struct estimator estimators[] = {
	[METRIC_SUM] = {"sum", ESTIMATE_RATIO, SLICE_VALUE, SLICE_SECONDS, SLICE_WEIGHT, 20, 0, 0},
	[METRIC_MEAN] = {"mean", ESTIMATE_RATIO, OF_GAUGE, 50, 1, 0},
	[METRIC_MAX] = {"maximum", ESTIMATE_MAX, OF_GAUGE, 10, 0, 0},
	[METRIC_MIN] = {"minimum", ESTIMATE_MIN, OF_GAUGE, 10, 0, 0},
	[METRIC_LAST] = {"last", ESTIMATE_RATIO, OF_GAUGE, 0, 0, 0},
	{"busy", ESTIMATE_RATIO, SLICE_VALUE, SLICE_SECONDS, SLICE_INVOKED, 50, 0, 0},
	{"throughput", ESTIMATE_RATIO, SLICE_COMPLETED, SLICE_SECONDS, SLICE_INVOKED, 50, 5, 0},
	{"availability", ESTIMATE_PROPORTION, OF_INVOKED(SLICE_OK), 50, 5, 0},
	{"timely", ESTIMATE_PROPORTION, OF_INVOKED(SLICE_OK), 50, 5, 0},
	{"aborts", ESTIMATE_PROPORTION, OF_INVOKED(SLICE_ABORTED), 50, 5, 0},
	{"refusals", ESTIMATE_PROPORTION, OF_INVOKED(SLICE_REFUSED), 50, 5, 0},
	{"latency_mean", ESTIMATE_RATIO, OF_INVOKED(SLICE_LATENCY), 400, 50, 0},
	{"latency_p50", ESTIMATE_QUANTILE, OF_INVOKED(SLICE_OK), 100, 20, 0.5},
	{"latency_p95", ESTIMATE_QUANTILE, OF_INVOKED(SLICE_OK), 600, 100, 0.95},
	{"latency_p99", ESTIMATE_QUANTILE, OF_INVOKED(SLICE_OK), 2000, 300, 0.99},
	{"latency_p999", ESTIMATE_QUANTILE, OF_INVOKED(SLICE_OK), 20000, 3000, 0.999},
	{"latency_max", ESTIMATE_QUANTILE, OF_INVOKED(SLICE_OK), 50, 1, 1},
};

const struct estimator *estimator_find(const char *name)
{
	for (size_t i = 0; i < sizeof(estimators) / sizeof(estimators[0]); i++)
		if (!strcmp(estimators[i].name, name))
			return &estimators[i];
	return NULL;
}

const struct estimator *estimator_named(const char *name, struct estimator *storage)
{
	const struct latency_metric metric = latency_metric_named(name);
	const double quantile = metric.millionths / (double)PERCENTILE_MAX;

	if (metric.kind == LATENCY_PATH) {
		*storage = (struct estimator){"path", ESTIMATE_RATIO,
					      .part = SLICE_PATH + metric.row, .whole = SLICE_OK};
		return storage;
	}
	if (metric.kind != LATENCY_PERCENTILE || estimator_find(name))
		return estimator_find(name);
	const double tail = fmin(quantile, 1 - quantile);

	*storage = *estimator_find("latency_p50");
	storage->name = "percentile";
	storage->quantile = quantile;
	storage->wanted = fmax(storage->wanted, round(TAIL_WANTED / tail));
	storage->least = fmax(storage->least, round(TAIL_LEAST / tail));
	return storage;
}

const struct estimator *estimator_of_statistic(enum metric_statistic statistic)
{
	assert(statistic <= METRIC_LAST);
	return &estimators[statistic];
}

struct window {
	const struct slices *runs;
	size_t count, first, end;
};

static double total(const struct window *window, size_t run, enum slice_sum sum)
{
	return slices_total(&window->runs[run], sum, window->first, window->end);
}

static double total_of_all(const struct window *window, enum slice_sum sum)
{
	double all = 0;

	for (size_t run = 0; run < window->count; run++)
		all += total(window, run, sum);
	return all;
}

/* Divides the runs' `parts` by their `whole`. The interval is Student's t of the residuals. */
static struct statistic ratio_of(const struct window *window, const double *parts,
				 enum slice_sum whole)
{
	struct bounded *residuals = array_new(window->count, sizeof(*residuals));
	double divisor = total_of_all(window, whole), ratio = 0;
	size_t count = 0;

	for (size_t run = 0; run < window->count; run++)
		ratio += parts[run];
	ratio /= divisor;
	for (size_t run = 0; run < window->count; run++) {
		double own = total(window, run, whole), residual = parts[run] - ratio * own;

		if (own > 0)
			residuals[count++] = (struct bounded){residual, residual};
	}
	struct statistic mean = statistic_of(residuals, count, STATISTIC_MEAN);
	double margin = (mean.high - mean.low) / 2 * (double)count / divisor;

	free(residuals);
	return (struct statistic){.value = ratio, .low = ratio - margin, .high = ratio + margin};
}

/* Returns the number of independent operations, at most `samples`, that would give the interval of
 * this proportion. It is NAN without an interval. */
static double effective_size(struct statistic proportion, double samples)
{
	double error = (proportion.high - proportion.value) / Z_95;
	double variance = proportion.value * (1 - proportion.value);

	if (isnan(error))
		return NAN;
	return variance > 1e-9 && error > 0 ? fmin(variance / (error * error), samples) : samples;
}

/* Returns Wilson's interval for the proportion `p` of `size` independent samples. */
static struct statistic wilson(double p, double size)
{
	double spread = Z_95 * Z_95 / size, half = sqrt(spread * p * (1 - p) + spread * spread / 4);

	return (struct statistic){.value = p,
				  .low = (p + spread / 2 - half) / (1 + spread),
				  .high = (p + spread / 2 + half) / (1 + spread)};
}

double estimate_latency_at(const double counts[SLICE_BINS], double rank, double deadline)
{
	unsigned bin = slice_bin_at_rank(counts, rank);

	return bin < SLICE_BINS ? fmin(slice_bin_latency(bin), deadline) : deadline;
}

/* `below` is scratch space for each run. */
static struct statistic proportion_up_to(const struct window *window, unsigned bin, double *below)
{
	for (size_t run = 0; run < window->count; run++)
		below[run] = slices_successes_up_to(&window->runs[run], bin, window->first,
						    window->end);
	return ratio_of(window, below, SLICE_INVOKED);
}

/* Returns the highest value that a quantile has in a single run. */
static double highest_quantile(const struct window *window, double quantile)
{
	double highest = 0;

	for (size_t run = 0; run < window->count; run++) {
		double counts[SLICE_BINS] = {0}, samples = total(window, run, SLICE_INVOKED);

		slices_histogram(&window->runs[run], window->first, window->end, counts);
		if (samples > 0)
			highest = fmax(highest,
				       estimate_latency_at(counts, quantile * samples,
							   (double)window->runs->deadline));
	}
	return highest;
}

/* Woodruff's method: the interval of the proportion below the quantile gives the limits' ranks. */
static struct statistic quantile_of(const struct window *window, double quantile, double *below)
{
	double counts[SLICE_BINS] = {0}, samples = total_of_all(window, SLICE_INVOKED);
	double deadline = (double)window->runs->deadline;

	for (size_t run = 0; run < window->count; run++)
		slices_histogram(&window->runs[run], window->first, window->end, counts);
	unsigned bin = slice_bin_at_rank(counts, quantile * samples);
	struct statistic result = {
		.value = estimate_latency_at(counts, quantile * samples, deadline),
		.censoring = bin < SLICE_BINS ? CENSORED_NOT : CENSORED_AT_LEAST,
		.low = NAN,
		.high = NAN};

	if (window->count < ESTIMATE_INTERVAL_RUNS || (1 - quantile) * samples < INTERVAL_TAIL_MIN)
		return result;
	/* Slow operations come in bursts. A window that missed them seems to have independent
	 * samples, so the dependence is also measured in a tail that is ten times as large. */
	unsigned lower = slice_bin_at_rank(counts, fmax(1 - 10 * (1 - quantile), 0.5) * samples);
	double size = fmin(effective_size(proportion_up_to(window, bin, below), samples),
			   effective_size(proportion_up_to(window, lower, below), samples));

	/* If many latencies share the quantile's bin, the runs may differ only below it. */
	if (bin > 0)
		size = fmin(size,
			    effective_size(proportion_up_to(window, bin - 1, below), samples));
	struct statistic ranks = wilson(quantile, size);
	double high = (ranks.high + 1 / size) * samples;

	if (!isnan(high)) {
		result.low = estimate_latency_at(counts, ranks.low * samples, deadline);
		/* If a few runs differ widely, `high` reaches their outliers. A latency is too high
		 * if every run has less than half of the quantile's tail above it. */
		result.high = fmin(estimate_latency_at(counts, fmin(high, samples), deadline),
				   highest_quantile(window, (1 + quantile) / 2));
	}
	return result;
}

static double extreme_of(const struct window *window, const struct estimator *estimator)
{
	double extreme = NAN;

	for (size_t run = 0; run < window->count; run++)
		for (size_t i = window->first; i < window->end; i++) {
			const double *sum = window->runs[run].list[i].sum;

			if (sum[estimator->whole] > 0)
				extreme = (estimator->form == ESTIMATE_MAX ? fmax : fmin)(
					extreme, sum[estimator->part] / sum[estimator->whole]);
		}
	return extreme;
}

static struct statistic mean_of(const struct window *window, const struct estimator *estimator,
				double *parts)
{
	bool censored = false;

	for (size_t run = 0; run < window->count; run++) {
		double failed = total(window, run, SLICE_INVOKED) - total(window, run, SLICE_OK);

		parts[run] = total(window, run, estimator->part);
		if (estimator->part == SLICE_LATENCY && failed > 1e-6) {
			parts[run] += failed * (double)window->runs->deadline;
			censored = true;
		}
	}
	struct statistic result = ratio_of(window, parts, estimator->whole);

	if (estimator->form == ESTIMATE_PROPORTION)
		return wilson(fmin(result.value, 1),
			      effective_size(result, total_of_all(window, estimator->whole)));
	/* Means of values that cannot be negative are skewed, so the interval is symmetric on a
	 * logarithmic scale. It keeps its length. */
	if (result.value > 0) {
		double factor = exp(asinh(result.high / result.value - 1));

		result.low = result.value / factor;
		result.high = result.value * factor;
	}
	result.censoring = censored ? CENSORED_AT_LEAST : CENSORED_NOT;
	return result;
}

struct statistic slices_estimate(const struct slices *runs, size_t count,
				 const struct estimator *estimator, size_t first, size_t end)
{
	const struct window window = {runs, count, first, end};
	struct statistic result = {.value = NAN, .low = NAN, .high = NAN};

	if (total_of_all(&window, estimator->whole) <= 0)
		return result;
	double *parts = array_new(count, sizeof(*parts));

	if (estimator->form == ESTIMATE_QUANTILE)
		result = quantile_of(&window, estimator->quantile, parts);
	else if (estimator->form >= ESTIMATE_MAX)
		result.value = extreme_of(&window, estimator);
	else
		result = mean_of(&window, estimator, parts);
	if (estimator->form == ESTIMATE_QUANTILE || estimator->part == SLICE_LATENCY) {
		result.low /= 1.01; /* The error of a bin. */
		result.high *= 1.01;
	}
	result.count = count;
	free(parts);
	return result;
}
