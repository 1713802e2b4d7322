/* See sweep_pooled.h. */
#include "sim/results/sweep/sweep_pooled.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

/* Returns NULL unless the metric is pooled. A maximum would grow with the number of seeds, and the
 * totals of a run have no breakdown. */
static const struct estimator *estimator_of(const struct sweep_metric *metric,
					    struct estimator *storage)
{
	const char *name = sweep_metric_expand(
		sweep_metric_base(metric),
		&(struct sweep_filter){.is_former = metric->only.is_former});

	if (metric->series_key || metric->column)
		return NULL;
	const struct estimator *estimator = estimator_named(name, storage);

	return estimator && estimator->quantile < 1 && estimator->part < SLICE_PATH ? estimator
										    : NULL;
}

struct slices sweep_pooled_read(const json_t *series, const struct sweep_metric *metric,
				struct sweep_filter filter)
{
	struct estimator storage;
	struct sweep_cell *cell = NULL;

	if (estimator_of(metric, &storage) && json_object_get(series, "slices"))
		sweep_cell_read(series, sweep_metric_base(metric), filter, &cell);
	if (!cell)
		return (struct slices){.count = 0};
	struct slices whole = cell->slices;

	whole.width = whole.until - whole.from;
	whole = slices_pool(&whole, &cell->slices, 1);
	if (sweep_metric_is(metric, "availability"))
		slices_include_omitted(&whole);
	sweep_cell_free(cell);
	return whole;
}

/* Returns true if the seeds of some point are too short for a latency of their own. */
static bool has_short_runs(const struct sweep_figure *figure)
{
	const struct sweep_metric *metric = figure->spec->metrics[0];
	struct estimator storage;
	const struct estimator *estimator = estimator_of(metric, &storage);

	return estimator && metric->kind == QUANTITY_DURATION &&
	       figure->data->fewest_operations < estimator->wanted;
}

/* A difference stays paired by seed if it can, because that resolves far smaller effects. */
bool sweep_pooled_applies(const struct sweep_figure *figure)
{
	const struct plot_spec *spec = figure->spec;

	return !spec->has_statistic && !figure->data->lacks_totals && spec->form != PLOT_FORM_CDF &&
	       (spec->form != PLOT_FORM_DIFFERENCE || has_short_runs(figure));
}

static struct statistic estimate_point(struct sweep_figure *figure,
				       const struct sweep_data_point *point, unsigned metric)
{
	struct estimator storage;
	const struct estimator *estimator = estimator_of(figure->spec->metrics[metric], &storage);
	struct slices *runs = array_new(point->sample_count, sizeof(*runs));
	double operations = 0, least = INFINITY, most = 0;
	size_t count = 0;

	assert(estimator);
	for (size_t i = 0; i < point->sample_count; i++) {
		const struct sweep_sample *sample = &point->samples[i];

		if (isnan(sample->metric[metric].least))
			continue;
		runs[count] = slices_pool(&sample->totals[metric], &sample->totals[metric], 1);
		operations += runs[count++].list->sum[SLICE_INVOKED];
		least = fmin(least, sample->metric[metric].least);
		most = fmax(most, sample->metric[metric].least);
	}
	struct statistic result = slices_estimate(runs, count, estimator, 0, 1);
	const double timeout = (double)runs->deadline;

	while (count)
		slices_free(&runs[--count]);
	free(runs);
	if (figure->spec->metrics[metric]->kind != QUANTITY_DURATION)
		return result;
	if (operations < estimator->least) {
		figure->operations_needed = estimator->least;
		return (struct statistic){.value = NAN, .low = NAN, .high = NAN};
	}
	/* The exact values of the seeds bound the pooled one, and so reduce the error of its bin.
	 */
	result.value = fmin(fmax(result.value, least), most);
	figure->binned |= least < most;
	if (result.high >= (result.censoring ? 0 : timeout))
		result.high = INFINITY;
	return result;
}

struct statistic sweep_pooled_estimate(struct sweep_figure *figure,
				       const struct sweep_data_point *point,
				       const struct sweep_data_point *base, unsigned metric)
{
	struct statistic a = estimate_point(figure, point, metric);

	if (!base || isnan(a.value))
		return a;
	const struct statistic b = estimate_point(figure, base, metric);
	const struct bounded bounds = {b.censoring ? -INFINITY : a.value - b.value,
				       a.censoring ? INFINITY : a.value - b.value};
	struct statistic result = statistic_of(&bounds, isnan(b.value) ? 0U : 1U, STATISTIC_MEDIAN);

	/* The margins of independent estimates add in quadrature. Common seeds only reduce the
	 * error. */
	result.low = a.value - b.value - hypot(a.value - a.low, b.high - b.value);
	result.high = a.value - b.value + hypot(a.high - a.value, b.value - b.low);
	result.count = a.count;
	return result;
}

void sweep_pooled_warn(const struct sweep_figure *figure)
{
	FILE *const streams[] = {figure->caption, figure->log};
	const char *name = figure->spec->metrics[0]->name;

	assert(figure->caption);
	for (size_t i = 0; i < 2 && streams[i] && figure->operations_needed > 0; i++)
		fprintf(streams[i],
			"%carning: %s omits points with fewer than %.0f operations; add seeds, or "
			"run longer.\n",
			"Ww"[i], name, figure -> operations_needed);
	if (!sweep_pooled_applies(figure) && has_short_runs(figure))
		fprintf(figure->caption,
			"Warning: some seeds have only about %.0f operations, so their own %s may "
			"be biased low.\n",
			figure->data->fewest_operations, name);
}
