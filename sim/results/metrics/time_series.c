/* Pools the runs of a time series, and finds its outages. See time_series.h. */
#include "sim/results/metrics/time_series.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

/* Random arrivals leave a gap of N mean intervals with the probability exp(-N). */
static constexpr int OUTAGE_INTERVALS = 8;
static constexpr int OUTAGE_INTERVALS_AT_FAULT = 3;
static constexpr int IDLE_INTERVALS = 20;
static constexpr int OUTAGE_MEDIAN_LATENCIES = 5;
static constexpr int OUTAGE_OPERATIONS = 3;
/* More groups would narrow an interval by less than 4%. */
static constexpr size_t GROUPS_MOST = 32;

struct time_series time_series_new(const struct slices *runs, size_t count)
{
	assert(count > 0);
	struct time_series series = {.runs = runs,
				     .run_count = count,
				     .group_count = count < GROUPS_MOST ? count : GROUPS_MOST};
	struct slices grid = runs[0];

	for (size_t i = 1; i < count; i++) {
		if (runs[i].until > grid.until) { /* A run that ended early may have no slices. */
			grid.from = runs[i].from;
			grid.until = runs[i].until;
		}
		grid.width = greater(grid.width, runs[i].width);
		grid.deadline = greater(grid.deadline, runs[i].deadline);
	}

	series.pooled = slices_pool(&grid, runs, count);
	series.service = array_new(series.pooled.count + 1, sizeof(*series.service));
	series.run_starts = array_new(count, (series.pooled.count + 1) * sizeof(bool));
	series.starts = array_new(series.pooled.count + 1, sizeof(size_t));
	series.ends = array_new(series.pooled.count + 1, sizeof(size_t));
	series.near_cause = array_new(series.pooled.count + 1, sizeof(bool));
	series.rate_changes = array_new(series.pooled.count + 1, sizeof(bool));
	series.latency_changes = array_new(series.pooled.count + 1, sizeof(bool));
	series.disturbed = array_new(series.pooled.count + 1, sizeof(bool));
	series.disturbed[0] = !grid.from; /* The nodes boot. */
	return series;
}

void time_series_free(struct time_series *series)
{
	for (size_t i = 0; series->groups && i < series->group_count; i++)
		slices_free(&series->groups[i]);
	slices_free(&series->pooled);
	free(series->groups);
	free(series->service);
	free(series->run_starts);
	free(series->near_cause);
	free(series->rate_changes);
	free(series->latency_changes);
	free(series->starts);
	free(series->ends);
	free(series->disturbed);
}

void time_series_add_fault(struct time_series *series, size_t run, nanoseconds start,
			   nanoseconds end)
{
	const struct slices *all = &series->pooled;

	assert(run < series->run_count);
	if (start >= all->from && start < all->until) {
		size_t slice = (size_t)((start - all->from) / all->width);

		series->starts[slice]++;
		series->run_starts[run * all->count + slice] = true;
	}
	if (end > all->from && end < all->until) /* The fault keeps its last, partial slice. */
		series->ends[(end - all->from - 1) / all->width + 1]++;
	for (size_t i = 0; start >= 0 && i < all->count; i++)
		series->disturbed[i] |= slices_time(all, i + 1) > start &&
					(end < 0 || slices_time(all, i) - all->deadline <= end);
}

/* Returns the first slice from `at` on in which a sum is not 0, or the number of slices. */
static size_t next_with(const struct slices *slices, enum slice_sum sum, size_t at)
{
	while (at < slices->count && slices->list[at].sum[sum] <= 0)
		at++;
	return at;
}

static double invoked_per_slice(const struct slices *slices)
{
	return slices_total(slices, SLICE_INVOKED, 0, slices->count) /
	       fmax((double)slices->count, 1);
}

static bool is_unserved(const struct slice *slice)
{
	return slice->sum[SLICE_WAITING] > 0 || slice->sum[SLICE_OK] < slice->sum[SLICE_INVOKED];
}

/* `run` is the index of a run, or their number for their pool. */
static bool fault_starts_in(const struct time_series *series, size_t run, size_t at)
{
	return run == series->run_count ? series->starts[at] > 0
					: series->run_starts[run * series->pooled.count + at];
}

/* Sets `down` in each period without a success that neither the arrivals nor the usual latency
 * explain, from the first to the last slice in which an operation waits or fails. Without a
 * fault, one or two slow operations belong to the usual tail. */
static void mark_outages(const struct time_series *series, const struct slices *slices, size_t run,
			 double median, bool *down)
{
	double usual = invoked_per_slice(slices);

	for (size_t first = 0, end; first < slices->count; first = end + 1) {
		bool at_fault = first && fault_starts_in(series, run, first - 1);
		bool disturbed = at_fault;
		size_t from = 0, to = 0, unserved = 0;

		end = next_with(slices, SLICE_COMPLETED, first);
		for (size_t i = first; i < end; i++) {
			at_fault |= fault_starts_in(series, run, i);
			disturbed |= series->disturbed[i];
			if (is_unserved(&slices->list[i])) {
				from = unserved++ ? from : i;
				to = i + 1;
			}
		}
		double expected = usual * (double)(to - from), width = (double)slices->width;
		double operations = slices_total(slices, SLICE_INVOKED, first, end) +
				    (first ? slices->list[first - 1].sum[SLICE_WAITING] : 0);

		if (!disturbed && operations < OUTAGE_OPERATIONS)
			continue;
		if (at_fault ? expected >= OUTAGE_INTERVALS_AT_FAULT &&
				       (double)unserved * width > median
			     : expected >= OUTAGE_INTERVALS &&
				       ((double)unserved - 1) * width >
					       OUTAGE_MEDIAN_LATENCIES * median)
			while (from < to)
				down[from++] = true;
	}
}

/* Corrects coordinated omission: a run whose clients are blocked would have no weight in the pool.
 * If its outages have under half of its usual operations, the waiting ones replace the rest. */
static bool fill_outages(struct slices *run, const bool *down)
{
	double invoked[2] = {0}, seconds[2] = {0};

	for (size_t i = 0; i < run->count; i++) {
		invoked[down[i]] += run->list[i].sum[SLICE_INVOKED];
		seconds[down[i]] += run->list[i].sum[SLICE_SECONDS];
	}
	if (2 * invoked[1] * seconds[0] >= invoked[0] * seconds[1])
		return false;
	for (size_t i = 0; i < run->count; i++) {
		double *sum = run->list[i].sum, ok = sum[SLICE_WAITING_OK];
		double missing = invoked[0] / seconds[0] * sum[SLICE_SECONDS] - sum[SLICE_INVOKED];

		if (!down[i] || missing <= 0 || sum[SLICE_WAITING] <= 0)
			continue;
		sum[SLICE_INVOKED] += missing;
		if (ok > 0)
			slice_add_successes(&run->list[i],
					    slice_bin_of(1e3 * sum[SLICE_WAITING_US] / ok),
					    missing * ok / sum[SLICE_WAITING]);
	}
	return true;
}

/* A short pause between bursts of operations is not idle time. */
static void mark_idle_time(struct time_series *series)
{
	const struct slices *all = &series->pooled;
	double usual = invoked_per_slice(all) / (double)series->run_count;

	for (size_t first = 0, end; first < all->count; first = end + 1) {
		end = next_with(all, SLICE_INVOKED, first);
		if (!first || (usual * (double)(end - first) >= IDLE_INTERVALS &&
			       10 * (end - first) >= all->count))
			for (size_t i = first; i < end && usual * (double)end >= OUTAGE_INTERVALS;
			     i++)
				series->service[i] = SERVICE_IDLE;
	}
}

/* An outage hits the operations in flight at its start, and lasts until all runs have recovered. */
static void mark_edges(struct time_series *series, const size_t *runs_down)
{
	enum service *service = series->service;

	for (size_t i = series->pooled.count, left = 0; i--;)
		if (service[i] > SERVICE_EDGE) {
			left = series->in_flight;
		} else if (left && is_unserved(&series->pooled.list[i])) {
			service[i] = SERVICE_EDGE;
			left -= !runs_down[i];
		} else {
			left = 0;
		}
	for (size_t i = 1; i < series->pooled.count; i++)
		if (service[i] < SERVICE_EDGE && service[i - 1] >= SERVICE_EDGE && runs_down[i - 1])
			service[i] = SERVICE_EDGE;
}

/* A short burst would set the percentiles of a whole wide window. It must follow the start of the
 * run, an outage, or the start or end of a fault: random bursts belong to the usual tail. */
static void mark_slow_bursts(struct time_series *series, unsigned slow_bin)
{
	const struct slices *all = &series->pooled;
	double invoked = slices_total(all, SLICE_INVOKED, 0, all->count);
	double usual = 1 - slices_successes_up_to(all, slow_bin, 0, all->count) / fmax(invoked, 1);
	size_t limit = all->from ? 0 : 2; /* A burst may start before this slice. */

	for (size_t i = 0; i < all->count; i++) {
		double count = all->list[i].sum[SLICE_INVOKED];
		double slow = count - slices_successes_up_to(all, slow_bin, i, i + 1);
		size_t later = i + series->in_flight;

		if (series->starts[i] ||
		    (later < all->count && (series->starts[later] || series->ends[later])))
			limit = later + 2;
		bool continues = i && series->service[i - 1] == SERVICE_SLOW &&
				 series->ends[i] < series->run_count;

		if (i < limit && series->service[i] == SERVICE_NORMAL && (continues || slow > 1) &&
		    slow >= count * fmax(2 * usual, 0.1))
			series->service[i] = SERVICE_SLOW;
		if (series->service[i] >= SERVICE_SLOW && limit < i + 2)
			limit = i + 2;
	}
}

/* A cause affects the operations in flight, and may take a client timeout to show. */
static void mark_causes(struct time_series *series)
{
	const struct slices *all = &series->pooled;
	const size_t before = series->in_flight, after = (size_t)(all->deadline / all->width) + 1;

	for (size_t at = 0; at < all->count; at++) {
		bool fault_ends = at && series->ends[at] && series->disturbed[at - 1];

		if (!series->starts[at] && !fault_ends && !series->rate_changes[at])
			continue;
		for (size_t i = at > before ? at - before : 0; i <= at + after && i < all->count;
		     i++)
			series->near_cause[i] = true;
	}
}

bool time_series_analyze(struct time_series *series, bool may_block)
{
	struct slices all = series->pooled;
	double counts[SLICE_BINS] = {0}, ok = slices_total(&all, SLICE_OK, 0, all.count);
	bool *all_down = array_new(all.count + 1, sizeof(bool)), filled = false;
	bool *down = array_new(all.count + 1, sizeof(bool));
	size_t *runs_down = array_new(all.count + 1, sizeof(size_t));

	slices_histogram(&all, 0, all.count, counts);
	double median = ok > 0 ? slice_bin_latency(slice_bin_at_rank(counts, ok / 2)) : 0;

	series->in_flight = (size_t)fmin(2 * median / (double)all.width, (double)all.count) + 1;
	mark_idle_time(series);
	mark_outages(series, &series->pooled, series->run_count, median, all_down);
	assert(series->group_count > 0 || series->run_count == 0);
	series->groups = array_new(series->group_count, sizeof(*series->groups));
	for (size_t i = 0; i < series->group_count; i++)
		series->groups[i] = slices_pool(&all, NULL, 0);
	for (size_t index = 0; index < series->run_count; index++) {
		struct slices run = slices_pool(&all, &series->runs[index], 1);
		memcpy(down, all_down, all.count * sizeof(bool));
		mark_outages(series, &run, index, median, down);
		for (size_t i = 0; i < all.count; i++) {
			runs_down[i] += down[i];
			/* Filling the stalls of a healthy run would inflate its steady latency. */
			down[i] &= series->disturbed[i] || (i && down[i - 1]);
		}
		filled |= may_block && fill_outages(&run, down);
		slices_add(&series->groups[index % series->group_count], &run);
		slices_free(&run);
	}
	for (size_t i = 0; i < all.count; i++)
		if (2 * runs_down[i] >= series->run_count)
			series->service[i] = all_down[i] ? SERVICE_DOWN : SERVICE_MOSTLY_DOWN;
	mark_edges(series, runs_down);
	mark_slow_bursts(series, slice_bin_of(OUTAGE_MEDIAN_LATENCIES * median));
	time_series_find_changes(series, SLICE_INVOKED);
	mark_causes(series);
	time_series_find_changes(series, SLICE_COMPLETED);
	time_series_find_changes(series, SLICE_WEIGHT);
	if (filled) {
		series->pooled = slices_pool(&all, series->groups, series->group_count);
		slices_free(&all);
	}
	for (size_t i = 1; i < series->pooled.count; i++)
		series->latency_changes[i] = series->service[i] != series->service[i - 1];
	time_series_find_changes(series, SLICE_LATENCY);
	free(all_down);
	free(down);
	free(runs_down);
	return filled;
}
