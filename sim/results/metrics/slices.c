/* See slices.h. */
#include "sim/results/metrics/slices.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

#define BIN_RATIO 1.02

struct slices slices_new(nanoseconds from, nanoseconds until, nanoseconds width,
			 nanoseconds deadline)
{
	assert(width > 0);
	size_t count = from < until ? (size_t)((until - from - 1) / width) + 1 : 0;
	struct slices slices = {
		from,          until, width, deadline, array_new(count + 1, sizeof(struct slice)),
		.count = count};

	for (size_t i = 0; i < count; i++)
		slices.list[i].sum[SLICE_SECONDS] =
			(double)(slices_time(&slices, i + 1) - slices_time(&slices, i)) / 1e9;
	return slices;
}

void slices_free(struct slices *slices)
{
	for (size_t i = 0; slices->list && i < slices->count; i++)
		free(slices->list[i].bins);
	free(slices->list);
}

nanoseconds slices_time(const struct slices *slices, size_t index)
{
	return index < slices->count ? slices->from + (nanoseconds)index * slices->width
				     : slices->until;
}

double slices_total(const struct slices *slices, enum slice_sum sum, size_t first, size_t end)
{
	double total = 0;

	assert(end <= slices->count);
	for (size_t i = first; i < end; i++)
		total += slices->list[i].sum[sum];
	return total;
}

/* Returns NULL for a time outside the slices. */
static struct slice *slice_at(struct slices *slices, nanoseconds time)
{
	assert(slices->list || !slices->count);
	if (!slices->count || time < slices->from || time > slices->until)
		return NULL;
	return &slices->list[(lesser(time, slices->until - 1) - slices->from) / slices->width];
}

unsigned slice_bin_of(double latency_ns)
{
	return (unsigned)fmin(round(log(fmax(latency_ns, 1)) / log(BIN_RATIO)), SLICE_BINS - 1);
}

double slice_bin_latency(unsigned index)
{
	return index ? round(pow(BIN_RATIO, index)) : 0;
}

static void append_bin(struct slice *slice, struct slice_bin bin)
{
	slice->bins = array_reserve(slice->bins, slice->bin_count, 1, sizeof(bin));
	slice->bins[slice->bin_count++] = bin;
}

void slice_add_successes(struct slice *slice, unsigned bin, double count)
{
	assert(bin < SLICE_BINS);
	append_bin(slice, (struct slice_bin){bin, count});
	slice->sum[SLICE_OK] += count;
	slice->sum[SLICE_LATENCY] += count * slice_bin_latency(bin);
}

void slices_add_call(struct slices *slices, const struct timed_call *call)
{
	struct slice *start = slice_at(slices, call->invoked), *end = slice_at(slices, call->ended);
	double latency = (double)(call->ended - call->invoked);

	if (call->invoked > slices->until)
		return;
	if (start) {
		start->sum[SLICE_INVOKED]++;
		start->sum[SLICE_ABORTED] += call->outcome == HISTORY_FAIL;
	}
	if (start && call->success)
		slice_add_successes(start, slice_bin_of(latency), 1);
	for (size_t i = start ? (size_t)(start - slices->list) : slices->count;
	     call->omitted && i < slices->count && slices_time(slices, i) < call->ended; i++)
		slices->list[i].sum[SLICE_OMITTED] += call_omitted_within(
			call, slices_time(slices, i), slices_time(slices, i + 1), slices->until);
	if (end)
		end->sum[SLICE_COMPLETED] += call->success;
	for (size_t i = start ? (size_t)(start - slices->list) : 0;
	     i < slices->count && slices_time(slices, i + 1) <= call->ended; i++) {
		slices->list[i].sum[SLICE_WAITING]++;
		slices->list[i].sum[SLICE_WAITING_OK] += call->success;
		slices->list[i].sum[SLICE_WAITING_US] += call->success * latency / 1e3;
	}
}

void slices_add_path(struct slices *slices, const struct operation_path *path)
{
	struct slice *slice = slice_at(slices, path->invoked);

	if (!slice)
		return;
	double *rows = slice->sum + SLICE_PATH;

	rows[0] += (double)path_latency(path);
	for (unsigned part = 0; part < PATH_PARTS; part++)
		rows[1 + part] += (double)path->parts[part];
	rows[BREAKDOWN_MESSAGES] += path->messages;
	rows[BREAKDOWN_FSYNCS] += path->fsyncs;
}

static void merge_bin(struct slice *slice, struct slice_bin bin)
{
	size_t at = 0;

	while (at < slice->bin_count && slice->bins[at].index != bin.index)
		at++;
	if (at < slice->bin_count)
		slice->bins[at].count += bin.count;
	else
		append_bin(slice, bin);
}

void slices_add(struct slices *sum, const struct slices *run)
{
	struct slices loaded = run->list ? *run : slices_unpark(run);

	for (size_t i = 0; i < run->count; i++) {
		struct slice *into = slice_at(sum, slices_time(run, i) / 2 +
							   slices_time(run, i + 1) / 2);

		for (unsigned which = 0; into && which < SLICE_SUMS; which++)
			into->sum[which] += loaded.list[i].sum[which];
		for (size_t bin = 0; into && bin < loaded.list[i].bin_count; bin++)
			merge_bin(into, loaded.list[i].bins[bin]);
	}
	if (!run->list)
		slices_free(&loaded);
}

void slices_include_omitted(struct slices *slices)
{
	for (struct slice *slice = slices->list; slice < slices->list + slices->count; slice++) {
		slice->sum[SLICE_INVOKED] += slice->sum[SLICE_OMITTED];
		slice->sum[SLICE_OMITTED] = 0;
	}
}

struct slices slices_pool(const struct slices *grid, const struct slices *runs, size_t count)
{
	struct slices pooled = slices_new(grid->from, grid->until, grid->width, grid->deadline);

	for (size_t i = 0; i < pooled.count; i++)
		pooled.list[i].sum[SLICE_SECONDS] = 0;
	for (size_t i = 0; i < count; i++)
		slices_add(&pooled, &runs[i]);
	return pooled;
}

void slices_histogram(const struct slices *slices, size_t first, size_t end,
		      double counts[SLICE_BINS])
{
	assert(end <= slices->count);
	for (const struct slice *slice = slices->list + first; slice < slices->list + end; slice++)
		for (size_t i = 0; i < slice->bin_count; i++)
			counts[slice->bins[i].index] += slice->bins[i].count;
}

double slices_successes_up_to(const struct slices *slices, unsigned bin, size_t first, size_t end)
{
	double count = 0;

	for (const struct slice *slice = slices->list + first; slice < slices->list + end; slice++)
		for (size_t i = 0; i < slice->bin_count; i++)
			count += (slice->bins[i].index <= bin) * slice->bins[i].count;
	return count;
}

unsigned slice_bin_at_rank(const double counts[SLICE_BINS], double rank)
{
	double seen = 1e-6; /* Counts may be fractions, whose sum has a rounding error. */

	for (unsigned i = 0; i < SLICE_BINS; i++) {
		seen += counts[i];
		if (counts[i] > 0 && seen >= rank)
			return i;
	}
	return SLICE_BINS;
}
