/*
 * Finds the times at which a series changes, by circular binary segmentation. Events should be
 * spread in proportion to their exposure: responses over time, or slow operations over all
 * operations. A period is split around the interval that deviates most, unless chance explains it.
 * The three parts are then examined in turn.
 */
#include "sim/results/metrics/time_series.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

/* Independent events split a steady period with a probability of about exp(-N). */
static constexpr int CHANGE_EVIDENCE = 6;
/* A slow interval has at least N times the fraction of slow operations that the rest has. */
static constexpr int SLOW_RATIO = 2;
/* Random bursts in a queue stay below this evidence, and their latencies below the third quartile
 * plus N times its distance from the median. An exponential tail has 0.02% above that limit. */
static constexpr int BURST_EVIDENCE = 100;
static constexpr int BURST_SPREADS = 10;
#define CHI_SQUARED_MEDIAN 0.455 /* With one degree of freedom. */

struct slice_span {
	size_t first, end;
	double evidence; /* A log-likelihood ratio. */
};

struct change_scan {
	struct time_series *series;
	enum slice_sum sum;        /* The events of a rate, or SLICE_LATENCY. */
	double *events, *exposure; /* Running totals before each slice. */
	bool are_outliers; /* The events are operations that are too slow for a random burst. */
};

/* Returns the exponent of the Chernoff bound for `part` of `all` events, if the fraction `fair` is
 * expected. It may return 0 for a result below `needed`. */
static double chernoff_exponent(double part, double all, double fair, double needed)
{
	const double excess = part - fair * all, rest = all - part;

	if (excess * excess <= needed * all * fair * (1 - fair)) /* Chi-squared is larger. */
		return 0;
	return (part > 0 ? part * log(part / (all * fair)) : 0) +
	       (rest > 0 ? rest * log(rest / (all * (1 - fair))) : 0);
}

/* Returns the variance of the events relative to a Poisson process, and at least 1. The median
 * difference of adjacent slices is not affected by a few changes. */
static double dispersion_of(const struct change_scan *scan, struct slice_span period)
{
	enum { PAIRS_MIN = 8 };
	const double *events = scan->events, *exposure = scan->exposure;
	struct bounded *squares = array_new(period.end - period.first, sizeof(*squares));
	size_t count = 0;

	for (size_t i = period.first; i + 1 < period.end; i++) {
		double a = exposure[i + 1] - exposure[i], b = exposure[i + 2] - exposure[i + 1];
		double excess = (events[i + 1] - events[i]) * b -
				(events[i + 2] - events[i + 1]) * a;
		double variance = (events[i + 2] - events[i]) * a * b;
		double square = variance > 0 ? excess * excess / variance : 0;

		squares[count++] = (struct bounded){square, square};
	}
	double median = count < PAIRS_MIN ? 0
					  : statistic_of(squares, count, STATISTIC_MEDIAN).value;

	free(squares);
	return fmax(median / CHI_SQUARED_MEDIAN, 1);
}

/* Whether a fault or a rate begins or ends at the start of this slice, or the period does. */
static bool is_at_cause(const struct time_series *series, struct slice_span period, size_t at)
{
	if (at == period.first || at == period.end)
		return true;
	return series->starts[at] || series->ends[at] || series->rate_changes[at];
}

/* Slow operations also come in random bursts, which belong to the usual tail. So an interval must
 * have a possible cause near one end, and exactly at both ends if it could be such a burst. */
static bool has_latency_cause(const struct change_scan *scan, struct slice_span period,
			      struct slice_span span)
{
	const struct time_series *series = scan->series;

	if (is_at_cause(series, period, span.first) && is_at_cause(series, period, span.end))
		return true;
	if (!scan->are_outliers && span.evidence < BURST_EVIDENCE)
		return false;
	return series->near_cause[span.first] || series->near_cause[span.end - 1];
}

/* An interval has the fraction `fair` of the operations, and `slow` of the slow ones. Only a slow
 * period is split around a fast interval. */
static bool latency_differs(enum service service, double slow, double fair)
{
	const double inside = slow / fair, outside = (1 - slow) / (1 - fair);

	return inside >= SLOW_RATIO * outside ||
	       (service >= SERVICE_SLOW && outside >= SLOW_RATIO * inside);
}

/* Updates `best` with the intervals of a period. Periodic arrivals are in step in all runs, so one
 * event per run is no evidence for a rate. */
static void scan_intervals(const struct change_scan *scan, struct slice_span period,
			   struct slice_span *best)
{
	const double *events = scan->events, *exposure = scan->exposure;
	const double all = events[period.end] - events[period.first];
	const double whole = exposure[period.end] - exposure[period.first];
	const double dispersion = dispersion_of(scan, period);
	const bool is_latency = scan->sum == SLICE_LATENCY;
	const double slack = is_latency ? 0 : (double)scan->series->run_count;

	for (size_t first = period.first; all > 0 && first < period.end; first++)
		for (size_t end = first + 1; end <= period.end; end++) {
			const double own = exposure[end] - exposure[first];

			if (exposure[end] <= exposure[end - 1] || own >= whole)
				continue;
			const double part = events[end] - events[first], fair = own / whole;
			const double excess = part - fair * all;

			if (fabs(excess) <= slack)
				continue;
			double evidence = chernoff_exponent(part - copysign(slack, excess), all,
							    fair, best->evidence * dispersion) /
					  dispersion;

			if (evidence < best->evidence)
				continue;
			const struct slice_span span = {first, end, evidence};

			if (!is_latency ||
			    (has_latency_cause(scan, period, span) &&
			     latency_differs(scan->series->service[first], part / all, fair)))
				*best = span;
		}
}

/* Returns the interval whose rate deviates most, or an empty one. */
static struct slice_span find_other_rate(const struct change_scan *scan, struct slice_span period)
{
	const struct slices *all = &scan->series->pooled;
	struct slice_span best = {.evidence = CHANGE_EVIDENCE +
					      log((double)(period.end - period.first))};

	for (size_t i = period.first; i < period.end; i++) {
		scan->events[i + 1] = scan->events[i] + all->list[i].sum[scan->sum];
		scan->exposure[i + 1] = scan->exposure[i] + all->list[i].sum[SLICE_SECONDS];
	}
	scan_intervals(scan, period, &best);
	return best;
}

/* Returns the last bin that a random burst may reach. */
static unsigned last_usual_bin(const double counts[SLICE_BINS], double successes)
{
	const double median = slice_bin_latency(slice_bin_at_rank(counts, 0.5 * successes));
	const double quartile = slice_bin_latency(slice_bin_at_rank(counts, 0.75 * successes));

	return slice_bin_of(fmax(quartile + BURST_SPREADS * (quartile - median), 2 * quartile));
}

/* Returns the interval with too many of the slowest half, quarter, and so on, of the operations, or
 * an empty one. Unsuccessful operations are the slowest. */
static struct slice_span find_slow_interval(struct change_scan *scan, struct slice_span period)
{
	const struct slices *all = &scan->series->pooled;
	double counts[SLICE_BINS] = {0}, causes = 0;

	for (size_t i = period.first; i < period.end; i++) {
		scan->exposure[i + 1] = scan->exposure[i] + all->list[i].sum[SLICE_INVOKED];
		causes += scan->series->near_cause[i] || scan->series->ends[i];
	}
	struct slice_span best = {.evidence = CHANGE_EVIDENCE + log(fmax(causes, 1))};
	double slower = slices_total(all, SLICE_INVOKED, period.first, period.end), tested = slower;
	const double successes = slices_total(all, SLICE_OK, period.first, period.end);

	slices_histogram(all, period.first, period.end, counts);
	const unsigned usual = last_usual_bin(counts, successes);

	for (unsigned bin = 0; causes > 0 && bin < SLICE_BINS; bin++) {
		slower -= counts[bin];
		if (bin != usual && (counts[bin] <= 0 || slower > tested / 2))
			continue;
		tested = slower;
		scan->are_outliers = bin >= usual;
		for (size_t i = period.first; i < period.end; i++)
			scan->events[i + 1] = scan->events[i] + all->list[i].sum[SLICE_INVOKED] -
					      slices_successes_up_to(all, bin, i, i + 1);
		scan_intervals(scan, period, &best);
	}
	return best;
}

/* Returns the slices from `first` up to the next known change, or the edge of an outage. */
static struct slice_span steady_period(const struct time_series *series, const bool *changes,
				       size_t first)
{
	const bool down = series->service[first] >= SERVICE_MOSTLY_DOWN;
	size_t end = first + 1;

	while (end < series->pooled.count && !changes[end] &&
	       (series->service[end] >= SERVICE_MOSTLY_DOWN) == down)
		end++;
	return (struct slice_span){.first = first, .end = end};
}

void time_series_find_changes(struct time_series *series, enum slice_sum sum)
{
	const size_t count = series->pooled.count;
	const bool is_latency = sum == SLICE_LATENCY;
	struct change_scan scan = {.series = series,
				   .sum = sum,
				   .events = array_new(count + 1, sizeof(double)),
				   .exposure = array_new(count + 1, sizeof(double))};
	bool *changes = is_latency ? series->latency_changes : series->rate_changes;

	for (size_t first = 0; first < count;) {
		const struct slice_span period = steady_period(series, changes, first);
		const struct slice_span found = is_latency ? find_slow_interval(&scan, period)
							   : find_other_rate(&scan, period);

		if (found.first == found.end) {
			first = period.end;
			continue;
		}
		assert(found.end - found.first < period.end - period.first);
		changes[found.first] |= found.first > period.first;
		changes[found.end] |= found.end < period.end;
		for (size_t i = found.first; is_latency && i < found.end; i++)
			if (series->service[i] == SERVICE_NORMAL)
				series->service[i] = SERVICE_SLOW;
	}
	free(scan.events);
	free(scan.exposure);
}
