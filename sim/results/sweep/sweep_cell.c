/* See sweep_cell.h. metrics/run_series.c and run_slices.c write the cells. */
#include "sim/results/sweep/sweep_cell.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/json_read.h"
#include "sim/world/load.h"

static nanoseconds member(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

static double element(const json_t *array, size_t index)
{
	return json_number_value(json_array_get(array, index));
}

static bool read_slice(const json_t *list, struct slice *slice)
{
	double bin = 0;

	for (size_t i = 0; i < json_array_size(list); i++) {
		double number = element(list, i);

		if (!json_is_integer(json_array_get(list, i)) || bin >= SLICE_BINS ||
		    (i < SLICE_STORED && number < 0))
			return false;
		if (i < SLICE_STORED)
			slice->sum[i] += number;
		else if (number < 0)
			bin -= number;
		else
			slice_add_successes(slice, (unsigned)bin++, number);
	}
	return json_is_array(list) && slice->sum[SLICE_OK] <= slice->sum[SLICE_INVOKED];
}

static bool read_paths(const json_t *rows, struct slice *slice)
{
	for (unsigned row = 0; row < BREAKDOWN_ROWS; row++) {
		if (element(rows, row) < 0 || element(rows, row) > 0x1p65)
			return false;
		slice->sum[SLICE_PATH + row] += element(rows, row);
	}
	return true;
}

static bool is_selected(const json_t *entry, struct sweep_filter filter)
{
	for (unsigned i = 0; i < DIMENSIONS; i++) {
		const char *name = json_get_text(entry, dimension_names[i]);

		if (filter.of[i] && (!name || strcmp(name, filter.of[i]) != 0))
			return false;
	}
	return true;
}

/* The stored slices that cover a period. */
struct span {
	const json_t *stored; /* The object with their `classes`; NULL for release 1.5.0. */
	nanoseconds from, until, width;
	size_t first; /* The index of the slice that starts at `from`. */
};

const json_t *sweep_cell_period(const json_t *root, struct sweep_filter filter)
{
	const json_t *slices = json_object_get(root, "slices");
	char key[PERIOD_KEY_SIZE];
	struct period period;

	period_parse(filter.of[SPLIT_PERIOD], &period);
	if (period.kind == PERIOD_WHOLE)
		return slices;
	return json_object_get(json_object_get(slices, "periods"), period_key(period, key));
}

/* Narrows the span of a whole run to the filter's period. Returns false unless the period was
 * recorded or consists of whole slices. */
static bool narrow(const json_t *root, struct sweep_filter filter, struct span *span)
{
	const json_t *recorded = sweep_cell_period(root, filter);
	const nanoseconds start = span->from, end = span->until;
	struct period period;

	if (recorded) {
		const nanoseconds width = greater(member(recorded, "width"), 0);

		*span = (struct span){recorded, .until = width, .width = width};
		return true;
	}
	period_parse(filter.of[SPLIT_PERIOD], &period);
	span->from = lesser(greater(period.from, start), end);
	span->until = lesser(greater(period.to, start), end);
	span->first = (size_t)((span->from - start) / span->width);
	return period.kind == PERIOD_TIMES &&
	       (span->from == end || (span->from - start) % span->width == 0) &&
	       (span->until == end || (span->until - start) % span->width == 0);
}

static bool lacks_key(struct span span, const char *key)
{
	const json_t *entry = json_array_get(json_object_get(span.stored, "classes"), 0);

	return entry && !json_object_get(entry, key);
}

static bool read_class(struct span span, const json_t *entry, const char *key,
		       struct slices *slices)
{
	const json_t *counts = json_object_get(entry, key),
		     *paths = json_object_get(entry, "paths"),
		     *omitted = json_object_get(entry, "omitted");

	for (size_t i = 0; i < slices->count; i++) {
		if (!read_slice(json_array_get(counts, span.first + i), &slices->list[i]) ||
		    !read_paths(json_array_get(paths, span.first + i), &slices->list[i]))
			return false;
		slices->list[i].sum[SLICE_OMITTED] += fmax(element(omitted, span.first + i), 0);
	}
	return true;
}

/* Removes the slow successes among those that were read since `before`. */
static void drop_slow_successes(struct slices *slices, const size_t *before)
{
	double counts[SLICE_BINS] = {0}, successes = 0;

	for (size_t i = 0; i < slices->count; i++)
		for (size_t b = before[i]; b < slices->list[i].bin_count; b++) {
			counts[slices->list[i].bins[b].index] += slices->list[i].bins[b].count;
			successes += slices->list[i].bins[b].count;
		}
	const double median = slice_bin_latency(slice_bin_at_rank(counts, successes / 2));
	const double limit = (double)timely_limit((nanoseconds)fmin(median, 1e18));

	for (size_t i = 0; i < slices->count; i++) {
		struct slice *slice = &slices->list[i];

		slice->sum[SLICE_WAITING_OK] = 0; /* They would fill an outage with successes. */
		for (size_t b = before[i]; b < slice->bin_count; b++)
			if (slice_bin_latency(slice->bins[b].index) > limit) {
				slice->sum[SLICE_OK] -= slice->bins[b].count;
				slice->bins[b].count = 0;
			}
	}
}

static bool read_timely_class(struct span span, const json_t *entry, const char *key,
			      struct slices *slices)
{
	size_t *before = array_new(slices->count + 1, sizeof(*before));

	for (size_t i = 0; i < slices->count; i++)
		before[i] = slices->list[i].bin_count;
	const bool valid = read_class(span, entry, key, slices);

	if (valid)
		drop_slow_successes(slices, before);
	free(before);
	return valid;
}

static bool read_classes(struct span span, const char *key, struct sweep_filter filter,
			 bool only_timely, struct slices *slices)
{
	const json_t *classes = json_object_get(span.stored, "classes");

	for (size_t c = 0; c < json_array_size(classes); c++) {
		const json_t *entry = json_array_get(classes, c);

		if (is_selected(entry, filter) &&
		    !(only_timely ? read_timely_class : read_class)(span, entry, key, slices))
			return false;
	}
	return json_is_array(classes);
}

/* Keeps the operations with one outcome. The responses and the waiting operations remain those of
 * all outcomes, because they define the outages. */
static void keep_outcome(struct slice *slice, const struct slice *refusals,
			 enum call_outcome outcome)
{
	double *sum = slice->sum;
	const double refused = refusals->sum[SLICE_OK];
	const double timeouts = fdim(sum[SLICE_INVOKED], sum[SLICE_OK] + refused);

	sum[SLICE_REFUSED] = refused;
	if (outcome == SWEEP_ANY_OUTCOME)
		return;
	if (outcome == SWEEP_REFUSAL || outcome == SWEEP_TIMEOUT) {
		slice->bin_count = 0;
		sum[SLICE_OK] = sum[SLICE_LATENCY] = 0;
	}
	for (size_t i = 0; outcome == SWEEP_REFUSAL && i < refusals->bin_count; i++)
		slice_add_successes(slice, refusals->bins[i].index, refusals->bins[i].count);
	sum[SLICE_INVOKED] = sum[SLICE_OK];
	if (outcome == SWEEP_TIMEOUT || outcome == SWEEP_UNREFUSED)
		sum[SLICE_INVOKED] += timeouts;
	if (outcome ==
	    SWEEP_UNREFUSED) /* Otherwise a waiting refusal would be filled in as a timeout. */
		sum[SLICE_WAITING] = fdim(sum[SLICE_WAITING], refusals->sum[SLICE_WAITING]);
}

static bool select_outcome(struct span span, struct sweep_filter filter, bool needs_refusals,
			   struct sweep_cell *cell)
{
	const enum call_outcome outcome = sweep_outcome_named(filter.of[SPLIT_OUTCOME]);

	if (outcome == SWEEP_ANY_OUTCOME && !needs_refusals)
		return true;
	struct slices refusals = slices_new(span.from, span.until, span.width, 0);
	const bool valid = !needs_refusals ||
			   read_classes(span, "refusals", filter, false, &refusals);

	for (size_t i = 0; i < refusals.count; i++)
		keep_outcome(&cell->slices.list[i], &refusals.list[i], outcome);
	cell->may_block &= outcome == SWEEP_UNREFUSED;
	slices_free(&refusals);
	return valid;
}

static bool read_gauge(const json_t *gauge, struct sweep_cell *cell)
{
	const char *statistic = json_get_text(gauge, "statistic");

	cell->estimator = estimator_find(statistic ? statistic : "");
	for (size_t i = 0; i < cell->slices.count; i++) {
		const json_t *pair = json_array_get(json_object_get(gauge, "values"), i);

		for (unsigned n = 0; n < 2; n++) {
			cell->slices.list[i].sum[SLICE_VALUE + n] = element(pair, n);
			if (!pair || element(pair, n) < 0 || element(pair, n) > 0x1p65)
				return false;
		}
	}
	return cell->estimator != NULL;
}

/* A throughput gives the number of responses. Any other value becomes a sample of a gauge. */
static void read_reduced(const json_t *values, struct sweep_cell *cell)
{
	cell->reduced = cell->estimator->part != SLICE_COMPLETED;
	if (cell->reduced)
		cell->estimator = estimator_of_statistic(METRIC_LAST);
	for (size_t i = 0; i < cell->slices.count; i++) {
		double *sum = cell->slices.list[i].sum;

		sum[SLICE_VALUE] = element(values, i);
		sum[SLICE_WEIGHT] = json_is_number(json_array_get(values, i));
		sum[SLICE_SECONDS] *= sum[SLICE_WEIGHT];
		if (cell->reduced)
			continue;
		sum[SLICE_INVOKED] = sum[SLICE_COMPLETED] = sum[SLICE_VALUE] * sum[SLICE_SECONDS];
		slice_add_successes(&cell->slices.list[i], 0, sum[SLICE_INVOKED]);
	}
}

static void add_latency(struct sweep_cell *cell, double latency, double successes)
{
	cell->latencies = array_reserve(cell->latencies, cell->latency_count, 1,
					sizeof(*cell->latencies));
	cell->latencies[cell->latency_count++] = (struct latency_bin){latency, successes};
}

/* The histogram of all successes is finer than that of the slices. */
static void read_distribution(const json_t *root, bool of_class, struct sweep_cell *cell)
{
	const json_t *bins = json_object_get(root, "latency");
	double counts[SLICE_BINS] = {0};

	cell->invoked = json_object_get(root, "slices")
				? slices_total(&cell->slices, SLICE_INVOKED, 0, cell->slices.count)
				: (double)member(root, "invoked");
	for (size_t i = 0; !of_class && i < json_array_size(bins); i++)
		add_latency(cell, element(json_array_get(bins, i), 0),
			    element(json_array_get(bins, i), 1));
	slices_histogram(&cell->slices, 0, of_class ? cell->slices.count : 0, counts);
	for (unsigned i = 0; i < SLICE_BINS; i++)
		if (counts[i] > 0)
			add_latency(cell, fmin(slice_bin_latency(i), (double)cell->slices.deadline),
				    counts[i]);
}

enum sweep_cell_result sweep_cell_read(const json_t *root, const char *key,
				       struct sweep_filter filter, struct sweep_cell **cell)
{
	const json_t *stored = json_object_get(root, "slices");
	const bool is_subset = sweep_filter_count(filter) > 0,
		   has_outcome = filter.of[SPLIT_OUTCOME];

	key = sweep_metric_expand(key, &filter);
	/* A table that did not record refusals offers the current latencies only if it has none. */
	if (!has_outcome && !filter.is_former &&
	    (!stored || lacks_key((struct span){.stored = stored}, "refusals")))
		filter.of[SPLIT_OUTCOME] = NULL;
	const enum call_outcome outcome = sweep_outcome_named(filter.of[SPLIT_OUTCOME]);
	const bool needs_refusals = !strcmp(key, "refusals") ||
				    (outcome != SWEEP_ANY_OUTCOME && outcome != SWEEP_SUCCESS);
	const json_t *gauge = json_object_get(json_object_get(stored, "gauges"), key);
	nanoseconds from = member(root, "from"), until = member(root, "until");
	nanoseconds width = member(stored ? stored : root, "width");
	bool distribution = !strcmp(key, "latency"), valid = true;
	struct span span = {stored, from, until, width, 0};
	struct estimator storage;

	*cell = NULL;
	if (width <= 0 || from < 0 || until < from || (until - from) / width > LOAD_BUCKETS)
		return SWEEP_CELL_INVALID;
	if (!stored && from < until && (sweep_filter_count(filter) || !json_object_get(root, key)))
		return SWEEP_CELL_TOO_OLD;
	if ((filter.of[SPLIT_PERIOD] && !narrow(root, filter, &span)) ||
	    (latency_metric_named(key).kind == LATENCY_PATH && lacks_key(span, "paths")) ||
	    (needs_refusals && lacks_key(span, "refusals")))
		return SWEEP_CELL_UNRECORDED;
	if (span.from == span.until || (!gauge && !distribution && !estimator_named(key, &storage)))
		return SWEEP_CELL_VALID;
	struct sweep_cell *read = array_new(1, sizeof(*read));

	*read = (struct sweep_cell){
		.slices = slices_new(span.from, span.until, span.width, member(root, "deadline")),
		.faults = json_incref(json_object_get(root, "faults")),
		.fault_labels = json_incref(json_object_get(root, "fault_labels")),
		.fault_entries = json_incref(json_object_get(root, "fault_entries")),
		.may_block = json_is_true(json_object_get(stored, "may_block"))};
	read->estimator = estimator_named(key, &read->storage);
	if (stored)
		valid = read_classes(span, "counts", filter, !strcmp(key, "timely"),
				     &read->slices) &&
			select_outcome(span, filter, needs_refusals, read) &&
			(!gauge || read_gauge(gauge, read));
	else if (read->estimator)
		read_reduced(json_object_get(root, key), read);
	if (!valid) {
		sweep_cell_free(read);
		return SWEEP_CELL_INVALID;
	}
	if (distribution)
		read_distribution(root, is_subset, read);
	*cell = read;
	return SWEEP_CELL_VALID;
}

void sweep_cell_free(struct sweep_cell *cell)
{
	if (!cell)
		return;
	slices_free(&cell->slices);
	json_decref(cell->faults);
	json_decref(cell->fault_labels);
	json_decref(cell->fault_entries);
	free(cell->latencies);
	free(cell);
}
