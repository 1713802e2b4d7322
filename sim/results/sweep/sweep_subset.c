/* See sweep_subset.h. */
#include "sim/results/sweep/sweep_subset.h"

#include <string.h>

#include "sim/results/metrics/subset.h"
#include "sim/scenario/metrics/stored_names.h"

bool sweep_subset_has_metric(const char *name)
{
	name = current_metric_name(name);
	return latency_metric_named(name).kind != LATENCY_NONE || !strcmp(name, "invoked") ||
	       !strcmp(name, "availability") || !strcmp(name, "throughput") ||
	       !strcmp(name, "refusals");
}

/* Reads a subset's values, which are NAN if absent. Version 1 has no counts of refusals and of
 * omissions, and its values treat both as 0. Returns false if a value is invalid. */
static bool read_values(const json_t *root, const json_t *list, double values[STORED_VALUES])
{
	const unsigned first = json_object_get(root, "version") ? 0 : STORED_INVOKED;

	for (unsigned i = first; i < STORED_VALUES; i++) {
		const json_t *value = json_array_get(list, i - first);

		values[i] = value ? json_number_value(value) : NAN;
		if (value &&
		    (!json_is_number(value) || values[i] < 0 || values[i] > (double)INT64_MAX))
			return false;
	}
	if (first) {
		values[STORED_UNREFUSED] = values[STORED_INVOKED];
		values[STORED_OMITTED] = 0;
	}
	return true;
}

/* Returns the stored value twice, or the two stored percentiles that enclose the metric. */
static struct bounded stored_range(const double *values, const char *name)
{
	const struct latency_metric metric = latency_metric_named(name);
	unsigned at = 0;

	switch (metric.kind) {
	case LATENCY_PERCENTILE:
		while (stored_percentiles[at] < metric.millionths)
			at++;
		return (struct bounded){values[STORED_PERCENTILE + at -
					       (stored_percentiles[at] > metric.millionths)],
					values[STORED_PERCENTILE + at]};
	case LATENCY_MEAN: at = STORED_MEAN; break;
	case LATENCY_PATH: at = STORED_PATH + metric.row; break;
	case LATENCY_TAIL: at = STORED_TAIL + metric.row; break;
	case LATENCY_NONE: at = !strcmp(name, "throughput") ? STORED_THROUGHPUT : STORED_INVOKED;
	}
	double value = values[at];

	if (!strcmp(name, "availability"))
		value = value > 0 ? values[STORED_OK] / (value + values[STORED_OMITTED]) : NAN;
	return (struct bounded){value, value};
}

static bool is_lower_bound(const double *values, struct latency_metric metric)
{
	const double invoked = values[STORED_UNREFUSED], ok = values[STORED_OK];

	if (metric.kind == LATENCY_PERCENTILE)
		return ok * (double)PERCENTILE_MAX < invoked * metric.millionths;
	return metric.kind == LATENCY_MEAN && ok < invoked;
}

/* The true value lies within `range`. */
static enum sweep_cell_result estimate(const json_t *root, const char *name,
				       struct sweep_filter filter, struct bounded range,
				       struct subset_value *result)
{
	const struct latency_metric metric = latency_metric_named(current_metric_name(name));
	const bool counts = !strcmp(name, "invoked");
	struct sweep_cell *cell;

	if (metric.kind == LATENCY_TAIL || (root && !json_object_get(root, "slices")))
		return SWEEP_CELL_UNRECORDED;
	enum sweep_cell_result outcome = sweep_cell_read(root, counts ? "availability" : name,
							 filter, &cell);

	if (!cell)
		return outcome;
	if (!strcmp(name, "availability"))
		slices_include_omitted(&cell->slices);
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

	const struct latency_metric metric = latency_metric_named(name);
	const bool is_latency = metric.kind == LATENCY_PERCENTILE || metric.kind == LATENCY_MEAN;
	double values[STORED_VALUES];

	assert(sweep_subset_has_metric(name));
	*result = (struct subset_value){.value = {NAN, NAN}};
	if (!read_values(root, list, values))
		return SWEEP_CELL_INVALID;
	/* The stored latencies have the definition of their version. */
	const bool has_other_definition = is_latency &&
					  filter.is_former == !!json_object_get(root, "version") &&
					  values[STORED_OK] < values[STORED_INVOKED];

	if (filter.of[SPLIT_OUTCOME] || has_other_definition || !strcmp(name, "refusals") ||
	    strcmp(name, current_metric_name(name)) != 0)
		return estimate(root, name, filter, (struct bounded){0, INFINITY}, result);
	const struct bounded range = subsets ? stored_range(values, name)
					     : (struct bounded){0, INFINITY};

	if (range.least < range.most)
		return estimate(root, name, filter, range, result);
	result->value = (struct bounded){range.least,
					 is_lower_bound(values, metric) ? INFINITY : range.least};
	return SWEEP_CELL_VALID;
}
