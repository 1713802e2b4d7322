/* The parts that all plots of a sweep share. See sweep_figure.h. */
#include "sim/results/sweep/sweep_figure.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/results/sweep/sweep_pooled.h"

const struct sweep_data_point *sweep_figure_point(const struct sweep_figure *figure,
						  const uint32_t values[SWEEP_DATA_PARAMETERS_MAX])
{
	const struct sweep_data *data = figure->data;

	for (const struct sweep_data_point *point = data->points;
	     point < data->points + data->point_count; point++) {
		size_t i = 0;

		while (i < data->parameter_count &&
		       (point->value[i] == values[i] || point->value[i] == SWEEP_ANY_VALUE))
			i++;
		if (i == data->parameter_count)
			return point;
	}
	return NULL;
}

static int compare_seeds(const void *key, const void *element)
{
	uint64_t seed = *(const uint64_t *)key,
		 other = ((const struct sweep_sample *)element)->seed;

	return (seed > other) - (seed < other);
}

static struct bounded difference(const struct sweep_sample *sample, const struct sweep_sample *base)
{
	if (!base)
		return (struct bounded){NAN, NAN};
	return (struct bounded){sample->metric[0].least - base->metric[0].most,
				sample->metric[0].most - base->metric[0].least};
}

struct bounded *sweep_figure_values(struct sweep_figure *figure,
				    const struct sweep_data_point *point,
				    const struct sweep_data_point *base, unsigned metric,
				    size_t *count)
{
	size_t runs = point ? point->sample_count : 0, censored = 0, failed = 0, left_out = 0;
	struct bounded *values = memory_checked(calloc(runs + 1, sizeof(*values)));

	*count = 0;
	for (size_t i = 0; i < runs; i++) {
		const struct sweep_sample *sample = &point->samples[i];
		const struct sweep_sample *paired = base ? bsearch(&sample->seed, base->samples,
								   base->sample_count,
								   sizeof(*sample), compare_seeds)
							 : NULL;
		struct bounded value = base ? difference(sample, paired) : sample->metric[metric];

		left_out += sample->is_left_out || (paired && paired->is_left_out);
		if (isnan(value.least) || isnan(value.most) || isnan(sample->metric[0].least) ||
		    (figure->spec->metrics[1] && isnan(sample->metric[1].least)))
			continue;
		values[(*count)++] = value;
		figure->binned |= sample->binned;
		figure->approximate |= sample->approximate > 0;
		censored += value.least != value.most ||
			    (figure->spec->metrics[1] && isinf(sample->metric[1].most));
		failed += sample->verdict != SAMPLE_HOLDS ||
			  (paired && paired->verdict != SAMPLE_HOLDS);
	}
	if (metric) /* These runs were counted with the first metric. */
		return values;
	figure->runs += runs;
	figure->missing += runs - *count - left_out;
	figure->left_out += left_out;
	figure->censored += censored;
	figure->failed += failed;
	if (*count && (!figure->least_count || *count < figure->least_count))
		figure->least_count = *count;
	if (*count > figure->most_count)
		figure->most_count = *count;
	return values;
}

/* Returns true if the plot would hide the point's unsuccessful operations. The title of an
 * unstacked path_latency already says that it covers only successes. */
static bool omits_operations(const struct plot_spec *spec, const struct sweep_data_point *point)
{
	if (!spec->stacked && strcmp(sweep_metric_base(spec->metrics[0]), "tail_latency") != 0)
		return false;
	for (size_t i = 0; point && i < point->sample_count; i++)
		if (point->samples[i].availability < 1)
			return true;
	return false;
}

bool sweep_figure_plots_outage(const struct plot_spec *spec, unsigned metric)
{
	return !metric && !spec->has_statistic && spec->form != PLOT_FORM_CDF &&
	       spec->form != PLOT_FORM_DIFFERENCE && sweep_metric_is_outage(spec->metrics[0]);
}

struct statistic sweep_figure_statistic(struct sweep_figure *figure,
					const struct sweep_data_point *point,
					const struct sweep_data_point *base, unsigned metric)
{
	size_t count;
	struct bounded *values = sweep_figure_values(figure, point, base, metric, &count);
	struct statistic statistic = count && sweep_pooled_applies(figure)
					     ? sweep_pooled_estimate(figure, point, base, metric)
					     : statistic_of(values, count, figure->spec->statistic);

	if (point && !base && sweep_figure_plots_outage(figure->spec, metric)) {
		const struct outage_summary outages = sweep_data_outages(point);

		statistic = outages.length;
		figure->lacks_outage |= outages.too_few;
		if (!outages.affected && sweep_data_has_former_partial(point))
			statistic.value = statistic.low = statistic.high = NAN; /* It was not 0. */
	}
	if (count && !metric && !base && omits_operations(figure->spec, point))
		statistic.censoring = CENSORED_AT_LEAST;
	figure->has_estimate |= !metric && (!isnan(statistic.value) || statistic.censoring);
	figure->too_few = (figure->operations_needed > 0 || figure->lacks_outage) &&
			  !figure->has_estimate;
	figure->has_interval |= !isnan(statistic.low);
	figure->lacks_interval |= statistic.count && isnan(statistic.low);
	/* The interval of a mean may extend beyond the possible values. */
	if (!base && statistic.low < 0)
		statistic.low = 0;
	if (figure->spec->metrics[metric]->kind == QUANTITY_FRACTION && statistic.high > 1)
		statistic.high = 1;
	free(values);
	return statistic;
}

void sweep_figure_describe_statistic(const struct sweep_figure *figure)
{
	unsigned statistic = figure->spec->statistic;

	if (sweep_pooled_applies(figure))
		fputs("value for all operations, pooled", figure->caption);
	else if (statistic == STATISTIC_MEAN || statistic == STATISTIC_MEDIAN)
		fputs(statistic == STATISTIC_MEAN ? "mean" : "median", figure->caption);
	else
		fprintf(figure->caption, "p%g", statistic / 10.0);
}

void sweep_figure_describe_count(const struct sweep_figure *figure)
{
	fprintf(figure->caption, "n = %zu", figure->least_count);
	if (figure->most_count > figure->least_count)
		fprintf(figure->caption, " to %zu", figure->most_count);
	fputs(figure->most_count == 1 ? " seed" : " seeds", figure->caption);
}

void sweep_figure_describe_interval(const struct sweep_figure *figure, const char *subject)
{
	unsigned statistic = figure->spec->statistic;
	size_t needed = statistic_values_needed(statistic);
	const struct sweep_metric *metric = figure->spec->metrics[0];
	const char *also = sweep_pooled_applies(figure)
				   ? " A percentile also needs ten slower operations."
				   : "";

	if (!figure->has_interval) {
		fprintf(figure->caption,
			"There are no confidence intervals, because they need at least %zu "
			"seeds.%s",
			needed, also);
		return;
	}
	fprintf(figure->caption,
		"%s 95%% confidence intervals (%s), not corrected for multiple comparisons.",
		subject,
		sweep_pooled_applies(figure)
			? "of the pooled value, allowing for dependence within a seed"
		: statistic == STATISTIC_MEAN
			? "Student's t, widened for skewness"
			: "distribution-free, from binomial order statistics");
	if (sweep_pooled_applies(figure) &&
	    latency_metric_named(sweep_metric_base(metric)).kind == LATENCY_PERCENTILE)
		fputs(" A percentile's limits are the latencies at nearby ranks, so they can lie "
		      "far "
		      "outside the seeds' own values.",
		      figure->caption);
	if (figure->lacks_interval)
		fprintf(figure->caption, " A value from fewer than %zu seeds has no interval.%s",
			needed, also);
}

bool sweep_figure_censors_refusals(const struct plot_spec *spec)
{
	return spec->metrics[0]->only.is_former &&
	       !strncmp(sweep_metric_base(spec->metrics[0]), "latency", strlen("latency")) &&
	       !plot_spec_filter(spec, spec->metrics[0]).of[SPLIT_OUTCOME];
}

bool sweep_figure_plots_doubt(const struct plot_spec *spec)
{
	return !strncmp(sweep_metric_base(spec->metrics[0]), "in_doubt", strlen("in_doubt"));
}

static void describe_definition(const struct sweep_figure *figure)
{
	FILE *const streams[] = {figure->caption, figure->log};
	const struct sweep_metric *metric = figure->spec->metrics[0];
	const double percentage = 100 * figure->data->most[FIGURE_REFUSALS];
	struct sweep_filter filter = plot_spec_filter(figure->spec, metric);
	const bool has_outcome = filter.of[SPLIT_OUTCOME];

	sweep_metric_expand(sweep_metric_base(metric), &filter);
	if (percentage > 0 && filter.of[SPLIT_OUTCOME])
		fprintf(figure->caption,
			"Up to %.3g%% of a run's operations were refused or aborted%s.\n",
			percentage, has_outcome ? "" : ", and the latencies omit them");
	for (size_t i = 0; filter.is_former && i < 2 && streams[i]; i++)
		fprintf(streams[i],
			"%cote: these runs were stored with an earlier definition of %s, so the "
			"plot shows %s (%s).\n",
			"Nn"[i], sweep_metric_base(metric), metric -> name, metric -> title);
	if (sweep_metric_is_outage(metric) && !filter.is_former)
		fputs("An outage is a time without service. Slow service is no outage. ",
		      figure->caption);
	if (sweep_figure_plots_outage(figure->spec, 0))
		fputs("The median covers the seeds that had an outage. ", figure->caption);
	if (sweep_figure_plots_outage(figure->spec, 0) ||
	    (figure->spec->bars && sweep_metric_is(metric, "outage")))
		fputs("The label of a partial one is the share of the operations that got no "
		      "service.",
		      figure->caption);
	if (sweep_metric_is_outage(metric))
		fputc('\n', figure->caption);
}

const char *sweep_figure_omission(const struct sweep_figure *figure, size_t parameter)
{
	const struct plot_spec *spec = figure->spec;
	const struct sweep_split *split = plot_spec_split(spec, SPLIT_OUTCOME);
	const size_t columns = figure->data->parameter_count - spec->splits.count;

	if (!split || split->fixed < 0 ||
	    parameter != columns + (size_t)(split - spec->splits.list) ||
	    sweep_outcome_named(split->values[split->fixed]) != SWEEP_UNREFUSED)
		return NULL;
	return spec->metrics[0]->kind == QUANTITY_DURATION ? "Latencies omit refused operations"
							   : "Counts omit refused operations";
}

void sweep_figure_describe_runs(const struct sweep_figure *figure)
{
	const struct plot_spec *spec = figure->spec;
	const char *runs = spec->form == PLOT_FORM_DIFFERENCE ? "pairs of runs"
			   : spec->splits.count               ? "parts of runs"
							      : "runs";
	FILE *out = figure->caption;
	char title[SWEEP_LABEL_MAX], label[SWEEP_LABEL_MAX];
	bool any = false;

	describe_definition(figure);

	sweep_pooled_warn(figure);
	if (figure->binned)
		fputs("The latencies come from histograms, and are accurate to 1%.\n", out);
	if (plot_spec_split(spec, SPLIT_PERIOD) || spec->metrics[0]->only.of[SPLIT_PERIOD])
		fputs("An operation that overlaps a fault counts as during it. Otherwise it counts "
		      "in the period of its invocation. Throughput counts responses.\n",
		      out);
	if (figure->censored)
		fprintf(out,
			"%zu of %zu %s %s censored: %sthe client timeout or the end of the "
			"measurement came first. %s.\n",
			figure->censored, figure->runs, runs, figure->censored == 1 ? "is" : "are",
			sweep_figure_censors_refusals(spec) ? "a refusal, " : "",
			figure->censored == 1 ? "It is included as a bound"
					      : "They are included as bounds");
	if (figure->missing)
		fprintf(out, "%zu of %zu %s %s left out.\n", figure->missing, figure->runs, runs,
			figure->missing == 1 ? "has no value and is" : "have no value and are");
	if (figure->left_out)
		fprintf(out, "A violation ended %zu of %zu %s early, so %s left out.\n",
			figure->left_out, figure->runs, runs,
			figure->left_out == 1 ? "it is" : "they are");
	if (figure->failed)
		fprintf(out,
			"%zu of the included %s failed a check or were inconclusive; see the "
			"column verdict of sweep.csv.\n",
			figure->failed, runs);
	for (size_t i = 0; i < figure->data->parameter_count; i++)
		if (sweep_figure_omission(figure, i))
			fprintf(out, "%s.\n", sweep_figure_omission(figure, i));
	for (size_t i = 0; i < figure->data->parameter_count; i++) {
		if (spec->fixed[i] < 0 || sweep_figure_omission(figure, i))
			continue;
		sweep_parameter_title(&figure->data->parameters[i], title);
		sweep_parameter_label(&figure->data->parameters[i], (size_t)spec->fixed[i], true,
				      label);
		fprintf(out, "%s %s = %s", any ? "," : "Fixed:", title, label);
		any = true;
	}
	fputs(any ? ".\n" : "", out);
}
