/* The plot `stack`: bars of a mean latency, divided into the parts of the critical path. */
#include "sim/results/sweep/sweep_figure.h"

#include <math.h>

#include "sim/base/array.h"

void sweep_stack_add(struct sweep_figure *figure, const struct sweep_data_point *point,
		     struct chart_curve *curve)
{
	struct chart_stack stack = {{0}};
	double runs = 0, unsuccessful = 0;

	for (size_t i = 0; point && i < point->sample_count; i++) {
		const struct sweep_sample *sample = &point->samples[i];

		unsuccessful += fmax(1 - sample->availability, 0) / (double)point->sample_count;
		if (isnan(sample->metric[0].least))
			continue;
		runs++;
		figure->approximate |= sample->approximate > 0;
		for (unsigned part = 0; part < PATH_PARTS; part++)
			stack.parts[part] += sample->parts[part];
	}
	for (unsigned part = 0; part < PATH_PARTS; part++)
		stack.parts[part] /= fmax(runs, 1);
	figure->most_unsuccessful = fmax(figure->most_unsuccessful, unsuccessful);
	curve->stacks = array_reserve(curve->stacks, curve->markers.count, 1, sizeof(stack));
	curve->stacks[curve->markers.count] = stack;
}

void sweep_stack_set_titles(const struct sweep_figure *figure, struct chart *chart)
{
	char bars[SWEEP_LABEL_MAX], groups[SWEEP_LABEL_MAX];

	if (chart->legend_title[0]) {
		sweep_parameter_title(&figure->data->parameters[figure->spec->by[0]], bars);
		sweep_parameter_title(chart->x.parameter, groups);
		snprintf(chart->x.title, SWEEP_LABEL_MAX, "%.90s and %.90s", bars, groups);
	}
	snprintf(chart->legend_title, SWEEP_LABEL_MAX, "%s",
		 figure->approximate ? "approximate:" : "");
}

void sweep_stack_describe(const struct sweep_figure *figure, const struct chart *chart)
{
	const bool is_tail = figure->spec->metrics[0] == &sweep_metrics[FIGURE_TAIL_LATENCY];
	FILE *out = figure->caption;

	fputs("A bar's parts are the mean times on the critical path from invocation to response, "
	      "stacked in the order of the legend. Parts that take no time are omitted.",
	      out);
	for (size_t i = 0; chart->curve_count > 1 && i < chart->curve_count; i++)
		fprintf(out, "%s%s%s", i ? "; " : " The bars of a group are, from the left: ",
			chart->curves[i].label, i + 1 == chart->curve_count ? "." : "");
	fputc('\n', out);
	if (figure->approximate)
		fputs("The parts are approximate for unmodified programs, because the causes "
		      "inside "
		      "a process are not visible.\n",
		      out);
	if (figure->most_unsuccessful > 0)
		fprintf(out, "Unsuccessful operations are left out: up to %.3g%% for one bar.\n",
			100 * figure->most_unsuccessful);
	if (is_tail && figure->data->fewest_operations < estimator_find("latency_p99")->least)
		fprintf(out,
			"Warning: some seeds have only about %.0f operations, so their slowest 1%% "
			"may be biased low.\n",
			figure->data->fewest_operations);
}
