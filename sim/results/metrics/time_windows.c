/* Chooses the windows of a time series. See time_series.h. */
#include "sim/results/metrics/time_series.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

/* Runs with periodic arrivals are in step, so pooling them does not smooth a rate. */
static constexpr int RATE_SAMPLES_PER_RUN = 4;
static constexpr int RATE_WINDOWS_MIN = 5;
/* A step of the load is long if it fills 1/N of the plot. */
enum { LONG_STEP_DIVISOR = 10 };

struct division {
	const struct time_series *series;
	const struct estimator *estimator;
	unsigned statistic;
	bool is_rate, is_latency;
	double wanted, least;
	double fastest; /* No latency of the series is lower. */
	double *before; /* The samples before each slice, and after the last. */
};

/* For a rate, these are the samples that the mean rate predicts. Windows that ended after a number
 * of real samples would overstate the rate, and would span its dips. */
static double samples_in(const struct division *division, size_t first, size_t end)
{
	size_t count = division->series->pooled.count;

	return division->is_rate ? division->before[count] * (double)(end - first) / (double)count
				 : division->before[end] - division->before[first];
}

static enum service service_at(const struct division *division, size_t slice)
{
	enum service service = division->series->service[slice];

	if (service == SERVICE_SLOW && !division->is_latency)
		return SERVICE_NORMAL;
	return service == SERVICE_EDGE && division->estimator->whole != SLICE_INVOKED
		       ? SERVICE_NORMAL
		       : service;
}

static bool is_in_most_runs(const struct time_series *series, size_t faults)
{
	return 2 * faults > series->run_count;
}

/* Whether a window should end before this slice, if it has enough samples. A fault also hits the
 * operations in flight, which must not spoil a wide window before it. */
static bool is_boundary(const struct division *division, size_t slice)
{
	const struct time_series *series = division->series;
	size_t later = slice + series->in_flight;

	if (is_in_most_runs(series, series->starts[slice]) ||
	    is_in_most_runs(series, series->ends[slice]))
		return true;
	if (!division->is_rate && (series->rate_changes[slice] || series->latency_changes[slice]))
		return true;
	return later < series->pooled.count && is_in_most_runs(series, series->starts[later]) &&
	       division->estimator->whole == SLICE_INVOKED &&
	       (division->estimator->form != ESTIMATE_PROPORTION ||
		slices_total(&series->pooled, SLICE_OK, slice, later) <
			samples_in(division, slice, later));
}

/* Whether a step of the load that has enough samples meets a long step here. The long step must not
 * show its neighbour's latency, even if it gets no value. Short or sparse steps, as in a ramp, may
 * share a window. */
static bool separates_loads(const struct division *division, size_t slice)
{
	const struct time_series *series = division->series;
	const size_t count = series->pooled.count;
	size_t first = slice - 1, end = slice + 1;

	if (!series->rate_changes[slice])
		return false;
	while (first && !series->rate_changes[first] && !series->latency_changes[first])
		first--;
	while (end < count && !series->rate_changes[end] && !series->latency_changes[end])
		end++;
	const double before = samples_in(division, first, slice);
	const double after = samples_in(division, slice, end);
	const size_t sparser = before < after ? slice - first : end - slice;

	return fmax(before, after) >= division->least && LONG_STEP_DIVISOR * sparser >= count;
}

/* Whether the plotted quantity changes at the start of a slice. */
static bool changes_at(const struct division *division, size_t slice)
{
	if (service_at(division, slice) != service_at(division, slice - 1))
		return true;
	if (division->is_rate)
		return division->series->rate_changes[slice];
	return division->is_latency &&
	       (division->series->latency_changes[slice] || separates_loads(division, slice));
}

/* A period ends at a change, or at a boundary that has enough samples on both sides. */
static size_t period_end(const struct division *division, size_t first)
{
	size_t end = first + 1;

	while (end < division->series->pooled.count && !changes_at(division, end))
		end++;
	for (size_t i = first + 1; i < end; i++)
		if (is_boundary(division, i) &&
		    fmin(samples_in(division, first, i), samples_in(division, i, end)) >=
			    division->least)
			return i;
	return end;
}

/* Returns the samples_in() that each window of a period should have. A period below the mean load
 * needs wider windows than the mean predicts. */
static double wanted_in_period(const struct division *division, size_t first, size_t end)
{
	const double actual = division->before[end] - division->before[first];

	if (!division->is_rate || division->estimator->samples != SLICE_INVOKED || actual <= 0)
		return division->wanted;
	return division->wanted * fmax(samples_in(division, first, end) / actual, 1);
}

/* The last window of a period includes a small remainder. */
static size_t window_end(const struct division *division, size_t first, size_t limit, double wanted)
{
	size_t end = first + 1;

	while (end < limit && samples_in(division, first, end) < wanted)
		end++;
	return samples_in(division, end, limit) < fmax(0.75 * wanted, division->least) ? limit
										       : end;
}

static struct statistic over_runs(const struct division *division, size_t first, size_t end)
{
	const struct time_series *series = division->series;
	assert(series->group_count == series->run_count);
	struct bounded *values = array_new(series->run_count, sizeof(*values));
	size_t count = 0;

	for (size_t i = 0; i < series->run_count; i++) {
		struct statistic y = slices_estimate(&series->groups[i], 1, division->estimator,
						     first, end);

		if (!isnan(y.value))
			values[count++] = (struct bounded){y.value,
							   y.censoring ? INFINITY : y.value};
	}
	struct statistic result = statistic_of(values, count, division->statistic);

	free(values);
	return result;
}

/* Whether these slices lie between two slow periods, during a fault or the recovery from it. */
static bool is_inside_slow_fault(const struct division *division, size_t first, size_t end)
{
	for (size_t i = first; i < end; i++)
		if (!division->series->disturbed[i])
			return false;
	return first && service_at(division, first - 1) >= SERVICE_SLOW &&
	       service_at(division, end) >= SERVICE_SLOW;
}

/* Returns a lower bound of the successes' latencies, or 0 if there are none. */
static double fastest_latency(const struct slices *slices)
{
	double counts[SLICE_BINS] = {0};

	slices_histogram(slices, 0, slices->count, counts);
	for (unsigned bin = 0; bin < SLICE_BINS; bin++)
		if (counts[bin] > 0)
			return bin ? slice_bin_latency(bin - 1) : 0;
	return 0;
}

/* An outage, a slow burst or a slow fault is shown however few operations it has. A high percentile
 * is then a lower bound. */
static struct time_window estimate_window(const struct division *division, size_t first, size_t end)
{
	const struct time_series *series = division->series;
	struct time_window window = {.first = first,
				     .end = end,
				     .samples = division->before[end] - division->before[first]};
	bool outage = is_inside_slow_fault(division, first, end);

	window.y = division->statistic == STATISTIC_MEAN
			   ? slices_estimate(series->groups, series->group_count,
					     division->estimator, first, end)
			   : over_runs(division, first, end);
	if (division->is_latency && window.y.low < division->fastest)
		window.y.low = fmin(division->fastest, window.y.value);
	if (isnan(window.y.value) || (division->is_rate ? division->before[series->pooled.count]
							: window.samples) >= division->least)
		return window;
	for (size_t i = first; i < end; i++)
		outage |= service_at(division, i) >= SERVICE_SLOW;
	window.too_few = !outage;
	if (window.too_few)
		window.y = (struct statistic){.value = NAN, .low = NAN, .high = NAN};
	else if (division->estimator->quantile > 0.5)
		window.y.censoring = CENSORED_AT_LEAST;
	return window;
}

struct time_window *time_series_windows(const struct time_series *series,
					const struct estimator *estimator, nanoseconds window,
					unsigned statistic, size_t *count)
{
	const size_t slices = series->pooled.count;
	const size_t width = (size_t)fmax(round((double)window / (double)series->pooled.width), 1);
	const double runs = (double)series->run_count,
		     sets = statistic == STATISTIC_MEAN ? 1 : runs;
	struct time_window *windows = array_new(slices + 1, sizeof(*windows));
	double *before = array_new(slices + 1, sizeof(*before));
	struct division division = {.series = series,
				    .estimator = estimator,
				    .statistic = statistic,
				    .is_rate = estimator->whole == SLICE_SECONDS,
				    .is_latency = estimator->form == ESTIMATE_QUANTILE ||
						  estimator->part == SLICE_LATENCY,
				    .wanted = sets * estimator->wanted,
				    .least = sets * estimator->least,
				    .fastest = fastest_latency(&series->pooled),
				    .before = before};
	double wanted = 0;

	for (size_t i = 0; i < slices; i++)
		before[i + 1] = before[i] + series->pooled.list[i].sum[estimator->samples];
	if (division.is_rate && estimator->samples == SLICE_INVOKED)
		division.wanted = fmax(division.wanted, RATE_SAMPLES_PER_RUN * runs);
	if (division.is_rate)
		division.wanted = fmax(fmin(division.wanted, before[slices] / RATE_WINDOWS_MIN),
				       2 * division.least);
	*count = 0;
	for (size_t first = 0, limit = 0, end; first < slices; first = end) {
		if (first == limit) {
			limit = period_end(&division, first);
			wanted = wanted_in_period(&division, first, limit);
		}
		if (window)
			end = width < slices - first ? first + width : slices;
		else
			end = window_end(&division, first, limit, wanted);
		windows[(*count)++] = estimate_window(&division, first, end);
	}
	free(before);
	return windows;
}

bool time_series_describe(const struct time_series *series, const struct estimator *estimator,
			  const struct time_window *windows, size_t count, FILE *out)
{
	double narrowest = INFINITY, widest = 0, most = 0, shown = 0, lacking = 0;

	for (const struct time_window *window = windows; window < windows + count; window++) {
		double ms = (double)(slices_time(&series->pooled, window->end) -
				     slices_time(&series->pooled, window->first)) /
			    1e6;

		if (window->too_few) {
			lacking += ms;
			most = fmax(most, window->samples);
		} else if (!isnan(window->y.value)) {
			shown += ms;
			narrowest = fmin(narrowest, ms);
			widest = fmax(widest, ms);
		}
	}
	if (narrowest < widest)
		fprintf(out, "windows of %.9g to %.9g ms", narrowest, widest);
	else if (shown > 0)
		fprintf(out, "windows of %.9g ms", widest);
	else
		fputs(lacking > 0 ? "not plotted" : "no samples", out);
	if (lacking > 0)
		fprintf(out,
			"; too few samples for %.9g ms (up to %.0f in a window, and a value needs "
			"%g)",
			lacking, most, estimator->least);
	return shown >= lacking;
}
