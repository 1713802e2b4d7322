/* Chooses the windows of a time series. See time_series.h. */
#include "sim/results/metrics/time_series.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

/* Runs with periodic arrivals are in step, so pooling them does not smooth a rate. */
enum { RATE_SAMPLES_PER_RUN = 4, RATE_WINDOWS_MIN = 5 };

struct division {
	const struct time_series *series;
	const struct estimator *estimator;
	unsigned statistic;
	bool is_rate, is_latency;
	double wanted, least;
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

/* Whether the plotted quantity changes at the start of a slice. */
static bool changes_at(const struct division *division, size_t slice)
{
	if (service_at(division, slice) != service_at(division, slice - 1))
		return true;
	if (division->is_rate)
		return division->series->rate_changes[slice];
	return division->is_latency && division->series->latency_changes[slice];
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

/* The last window of a period includes a small remainder. */
static size_t window_end(const struct division *division, size_t first, size_t limit)
{
	size_t end = first + 1;

	while (end < limit && samples_in(division, first, end) < division->wanted)
		end++;
	return samples_in(division, end, limit) < fmax(0.75 * division->wanted, division->least)
		       ? limit
		       : end;
}

static struct statistic over_runs(const struct division *division, size_t first, size_t end)
{
	const struct time_series *series = division->series;
	struct bounded *values = array_new(series->run_count, sizeof(*values));
	size_t count = 0;

	for (size_t i = 0; i < series->run_count; i++) {
		struct statistic y = slices_estimate(&series->runs[i], 1, division->estimator,
						     first, end);

		if (!isnan(y.value))
			values[count++] = (struct bounded){y.value,
							   y.censoring ? INFINITY : y.value};
	}
	struct statistic result = statistic_of(values, count, division->statistic);

	free(values);
	return result;
}

/* An outage, a slow burst or a slow fault is shown however few operations it has. A high percentile
 * is then a lower bound. */
static struct time_window estimate_window(const struct division *division, size_t first, size_t end)
{
	const struct time_series *series = division->series;
	struct time_window window = {.first = first,
				     .end = end,
				     .samples = division->before[end] - division->before[first]};
	bool outage = false;

	window.y = division->statistic == STATISTIC_MEAN
			   ? slices_estimate(series->runs, series->run_count, division->estimator,
					     first, end)
			   : over_runs(division, first, end);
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
				    .before = before};

	for (size_t i = 0; i < slices; i++)
		before[i + 1] = before[i] + series->pooled.list[i].sum[estimator->samples];
	if (division.is_rate && estimator->samples == SLICE_INVOKED)
		division.wanted = fmax(division.wanted, RATE_SAMPLES_PER_RUN * runs);
	if (division.is_rate)
		division.wanted = fmax(fmin(division.wanted, before[slices] / RATE_WINDOWS_MIN),
				       2 * division.least);
	*count = 0;
	for (size_t first = 0, limit = 0, end; first < slices; first = end) {
		if (first == limit)
			limit = period_end(&division, first);
		if (window)
			end = width < slices - first ? first + width : slices;
		else
			end = window_end(&division, first, limit);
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
