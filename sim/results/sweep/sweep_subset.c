/* See sweep_subset.h. */
#include "sim/results/sweep/sweep_subset.h"

#include <string.h>

#include "sim/results/metrics/subset.h"

bool sweep_subset_has_metric(const char *name)
{
	name = sweep_metric_expand(name, &(struct sweep_filter){{NULL}});
	return latency_metric_named(name).kind != LATENCY_NONE || !strcmp(name, "invoked") ||
	       !strcmp(name, "availability") || !strcmp(name, "throughput") ||
	       !strcmp(name, "refusals");
}

static double element(const json_t *list, size_t index)
{
	return index < json_array_size(list) ? json_number_value(json_array_get(list, index)) : NAN;
}

/* Returns the stored value twice, or the two stored percentiles that enclose the metric. */
static struct bounded stored_range(const json_t *list, const char *name)
{
	const struct latency_metric metric = latency_metric_named(name);
	unsigned at = 0;

	switch (metric.kind) {
	case LATENCY_PERCENTILE:
		while (stored_percentiles[at] < metric.millionths)
			at++;
		return (struct bounded){
			element(list, STORED_PERCENTILE + at -
					      (stored_percentiles[at] > metric.millionths)),
			element(list, STORED_PERCENTILE + at)};
	case LATENCY_MEAN: at = STORED_MEAN; break;
	case LATENCY_PATH: at = STORED_PATH + metric.row; break;
	case LATENCY_TAIL: at = STORED_TAIL + metric.row; break;
	case LATENCY_NONE: at = !strcmp(name, "throughput") ? STORED_THROUGHPUT : STORED_INVOKED;
	}
	double value = element(list, at);

	if (!strcmp(name, "availability"))
		value = value > 0 ? element(list, STORED_OK) / value : NAN;
	return (struct bounded){value, value};
}

static bool is_lower_bound(const json_t *list, struct latency_metric metric)
{
	const double invoked = element(list, STORED_INVOKED), ok = element(list, STORED_OK);

	if (metric.kind == LATENCY_PERCENTILE)
		return ok * (double)PERCENTILE_MAX < invoked * metric.millionths;
	return metric.kind == LATENCY_MEAN && ok < invoked;
}

/* The true value lies within `range`. */
static enum sweep_cell_result estimate(const json_t *root, const char *name,
				       struct sweep_filter filter, struct bounded range,
				       struct subset_value *result)
{
	const struct latency_metric metric = latency_metric_named(name);
	const bool counts = !strcmp(name, "invoked");
	struct sweep_cell *cell;

	if (metric.kind == LATENCY_TAIL || (root && !json_object_get(root, "slices")))
		return SWEEP_CELL_UNRECORDED;
	enum sweep_cell_result outcome = sweep_cell_read(root, counts ? "availability" : name,
							 filter, &cell);

	if (!cell)
		return outcome;
	struct statistic y = slices_estimate(&cell->slices, 1, cell->estimator, 0,
					     cell->slices.count);

	if (counts)
		y.value = slices_total(&cell->slices, SLICE_INVOKED, 0, cell->slices.count);
	if (!isnan(y.value))
		y.value = fmin(fmax(y.value, range.least), range.most);
	result->value = (struct bounded){y.value, y.censoring ? INFINITY : y.value};
	result->binned = metric.kind == LATENCY_PERCENTILE || metric.kind == LATENCY_MEAN;
	sweep_cell_free(cell);
	return outcome;
}

enum sweep_cell_result sweep_subset_read(const json_t *root, const char *name,
					 struct sweep_filter filter, struct subset_value *result)
{
	const json_t *subsets = json_object_get(sweep_cell_period(root, filter), "subsets");
	const char *region = filter.of[DIMENSION_REGION], *type = filter.of[DIMENSION_OPERATION];
	const json_t *list = json_object_get(json_object_get(subsets, region ? region : "*"),
					     type ? type : "*");

	assert(sweep_subset_has_metric(name));
	*result = (struct subset_value){.value = {NAN, NAN}};
	name = sweep_metric_expand(name, &filter);
	if (filter.of[SPLIT_OUTCOME] || !strcmp(name, "refusals")) /* No exact value is stored. */
		return estimate(root, name, filter, (struct bounded){0, INFINITY}, result);
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!json_is_number(json_array_get(list, i)) || element(list, i) < 0 ||
		    element(list, i) > (double)INT64_MAX)
			return SWEEP_CELL_INVALID;
	const struct bounded range = subsets ? stored_range(list, name)
					     : (struct bounded){0, INFINITY};

	if (range.least < range.most)
		return estimate(root, name, filter, range, result);
	result->value = (struct bounded){
		range.least,
		is_lower_bound(list, latency_metric_named(name)) ? INFINITY : range.least};
	return SWEEP_CELL_VALID;
}
