/* The plot `stack`: bars of a mean latency, divided into the parts of the critical path. */
#include "sim/results/sweep/sweep_figure.h"

#include <math.h>
#include <string.h>

#include "sim/base/array.h"

static void store(struct chart_curve *curve, struct chart_stack stack)
{
	curve->stacks = array_reserve(curve->stacks, curve->markers.count, 1, sizeof(stack));
	curve->stacks[curve->markers.count] = stack;
}

void sweep_stack_add(const struct sweep_data_point *point, uint32_t category,
		     struct chart_curve *curve)
{
	struct chart_stack stack = {.category = category};
	double runs = 0, runs_with_operations = 0;

	for (size_t i = 0; point && i < point->sample_count; i++) {
		const struct sweep_sample *sample = &point->samples[i];

		stack.unsuccessful += fmax(1 - sample->availability, 0);
		runs_with_operations += !isnan(sample->availability);
		if (isnan(sample->metric[0].least))
			continue;
		runs++;
		for (unsigned part = 0; part < PATH_PARTS; part++)
			stack.parts[part] += sample->parts[part];
	}
	for (unsigned part = 0; part < PATH_PARTS; part++)
		stack.parts[part] /= fmax(runs, 1);
	stack.unsuccessful /= fmax(runs_with_operations, 1);
	store(curve, stack);
}

void sweep_stack_add_window(const struct slices *pooled, const struct time_window *window,
			    struct chart *chart)
{
	const size_t first = window->first, end = window->end;
	const double from = (double)slices_time(pooled, first),
		     to = (double)slices_time(pooled, end);
	const double ok = slices_total(pooled, SLICE_OK, first, end);
	const double invoked = slices_total(pooled, SLICE_INVOKED, first, end);
	struct chart_stack stack = {.width = to - from,
				    .unsuccessful = (invoked - ok) / fmax(invoked, 1)};

	for (unsigned part = 0; !isnan(window->y.value) && part < PATH_PARTS; part++)
		stack.parts[part] = slices_total(pooled, SLICE_PATH + 1 + part, first, end) / ok;
	chart_axis_include(&chart->x, from);
	chart_axis_include(&chart->x, to);
	store(chart->curves, stack);
	chart_points_add(&chart->curves->markers, chart_exact((from + to) / 2), window->y);
}

void sweep_stack_set_titles(const struct sweep_figure *figure, struct chart *chart)
{
	char bars[SWEEP_LABEL_MAX], groups[SWEEP_LABEL_MAX];

	if (chart->legend_title[0] && chart->x.parameter) {
		sweep_parameter_title(&figure->data->parameters[figure->spec->by[0]], bars);
		sweep_parameter_title(chart->x.parameter, groups);
		snprintf(chart->x.title, SWEEP_LABEL_MAX, "%.90s and %.90s", bars, groups);
	}
	snprintf(chart->legend_title, SWEEP_LABEL_MAX, "%s",
		 figure->approximate ? "approximate:" : "");
}

/* Names each bar that leaves out operations. */
static void describe_unsuccessful(const struct chart *chart, FILE *out)
{
	char place[SWEEP_LABEL_MAX];
	bool any = false;

	for (const struct chart_curve *curve = chart->curves;
	     curve < chart->curves + chart->curve_count; curve++)
		for (size_t i = 0; i < curve->markers.count; i++) {
			const struct chart_stack *stack = &curve->stacks[i];
			const double x = curve->markers.list[i].x.value;

			if (stack->unsuccessful <= 0)
				continue;
			if (chart->x.parameter)
				sweep_parameter_label(chart->x.parameter, stack->category, true,
						      place);
			else
				snprintf(place, sizeof(place), "%g to %g s",
					 (x - stack->width / 2) / 1e9,
					 (x + stack->width / 2) / 1e9);
			fprintf(out, "%s%.3g%% (%s%s%s)",
				any ? "; " : "Operations that timed out or failed are left out: ",
				100 * stack->unsuccessful, curve->label,
				curve->label[0] ? ", " : "", place);
			any = true;
		}
	fputs(any ? ".\n" : "", out);
}

void sweep_stack_describe(const struct sweep_figure *figure, const struct chart *chart)
{
	const bool is_tail = !strcmp(sweep_metric_base(figure->spec->metrics[0]), "tail_latency");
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
	describe_unsuccessful(chart, out);
	if (is_tail && figure->data->fewest_operations < estimator_find("latency_p99")->least)
		fprintf(out,
			"Warning: some seeds have only about %.0f operations, so their slowest 1%% "
			"may be biased low.\n",
			figure->data->fewest_operations);
}
