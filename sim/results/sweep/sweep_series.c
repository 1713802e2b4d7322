/* Curves from the column `series` of sweep.csv: metrics against time, and latency distributions. */
#include "sim/results/sweep/sweep_figure.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/results/metrics/time_series.h"
#include "sim/results/sweep/chart_faults.h"

static constexpr int MARKERS = 6; /* Of a curve. */

struct cells {
	const struct sweep_cell **list;
	size_t count;
};

/* Lists the series of a point's runs, and counts the runs for the caption. The caller frees it. */
static struct cells list_cells(struct sweep_figure *figure, const struct sweep_data_point *point)
{
	size_t count;

	free(sweep_figure_values(figure, point, NULL, 0, &count));
	struct cells cells = {array_new(count + 1, sizeof(struct sweep_cell *)), 0};

	for (size_t i = 0; point && i < point->sample_count; i++) {
		const struct sweep_cell *cell = point->samples[i].series;

		if (cell && (!cells.count || !cell->estimator ||
			     !strcmp(cell->estimator->name, cells.list[0]->estimator->name)))
			cells.list[cells.count++] = cell;
	}
	figure->missing += count - cells.count;
	return cells;
}

static void add_faults(struct chart *chart, size_t curve, struct cells cells,
		       struct time_series *series)
{
	size_t first = chart->fault_count;

	for (size_t i = 0; i < cells.count; i++) {
		struct chart_fault fault = {.run = ++chart->runs};

		for (size_t f = 0; !json_unpack(json_array_get(cells.list[i]->faults, f),
						"[F, F, s]", &fault.from, &fault.to, &fault.kind);
		     f++) {
			fault.name = json_string_value(
				json_array_get(cells.list[i]->fault_labels, f));
			fault.name = fault.name ? fault.name : fault.kind;
			fault.entry = json_integer_value(
				json_array_get(cells.list[i]->fault_entries, f));
			chart->faults = array_reserve(chart->faults, chart->fault_count, 1,
						      sizeof(fault));
			chart->faults[chart->fault_count++] = fault;
			time_series_add_fault(series, i, llround(fault.from), llround(fault.to));
		}
	}
	chart_faults_group(chart, curve, first, cells.count);
}

static struct statistic time_of(const struct time_series *series, size_t slice)
{
	return chart_exact((double)slices_time(&series->pooled, slice));
}

/* Each curve has its markers at other times. The highest censored window always gets one. */
static void add_line(struct chart *chart, size_t index, const struct time_series *series,
		     const struct time_window *windows, size_t count)
{
	struct chart_curve *curve = &chart->curves[index];
	double period = (double)(series->pooled.until - series->pooled.from) / MARKERS;
	double phase = ((double)index + 0.5) / (double)chart->curve_count;
	double marker = (double)series->pooled.from + phase * period;
	const struct time_window *highest = NULL;

	for (const struct time_window *window = windows; window < windows + count; window++)
		if (window->y.censoring && (!highest || window->y.value > highest->y.value))
			highest = window;
	for (const struct time_window *window = windows; window < windows + count; window++) {
		struct statistic from = time_of(series, window->first);
		struct statistic to = time_of(series, window->end), y = window->y;

		if (chart->y.kind == QUANTITY_FRACTION && y.high > 1)
			y.high = fmax(y.value, 1);
		chart_points_add(&curve->line, from, y);
		chart_points_add(&curve->line, to, y);
		y.low = y.high = NAN;
		if (window == highest)
			marker = from.value + phase * fmin(to.value - from.value, period);
		for (unsigned i = 0; i < MARKERS && marker < to.value; i++) {
			chart_points_add(&curve->markers, chart_exact(marker), y);
			marker += period;
		}
	}
}

static void add_outages(struct chart_curve *curve, const struct time_series *series)
{
	bool down = false;

	for (size_t i = 0; i <= series->pooled.count; i++)
		if (down != (series->service[i] >= SERVICE_MOSTLY_DOWN)) {
			chart_points_add(&curve->outages, time_of(series, i), chart_exact(0));
			down = !down;
		}
}

static bool omits_only_refusals(const struct plot_spec *spec)
{
	struct sweep_filter filter = plot_spec_filter(spec, spec->metrics[0]);

	sweep_metric_expand(sweep_metric_base(spec->metrics[0]), &filter);
	return sweep_outcome_named(filter.of[SPLIT_OUTCOME]) == SWEEP_UNREFUSED;
}

/* The invoked operations of `pooled` must be the unrefused ones. */
static void note_refusals(const struct slices *pooled, const struct time_window *windows,
			  size_t count, FILE *out)
{
	double worst = 0;

	for (const struct time_window *at = windows; at < windows + count; at++) {
		const double refused = slices_total(pooled, SLICE_REFUSED, at->first, at->end);
		const double others = slices_total(pooled, SLICE_INVOKED, at->first, at->end);

		worst = fmax(worst, refused / fmax(refused + others, 1));
	}
	if (worst > 0)
		fprintf(out, "; %.3g%% of the operations in the worst window were refused",
			100 * worst);
}

/* Adds the curve's line of the caption. If the user should act on it, it is also a warning. */
static void note_curve(struct sweep_figure *figure, struct chart_curve *curve,
		       const struct time_series *series, const struct time_window *windows,
		       size_t count)
{
	bool rounded = figure->spec->window % series->pooled.width != 0, any = false;
	struct text_stream note;
	FILE *out = text_stream_open(&note);

	for (size_t i = 0; i < count; i++) {
		any |= !isnan(windows[i].y.value);
		figure->has_interval |= isfinite(windows[i].y.high) != 0;
	}
	fprintf(out, "%s%s", curve->label, curve->label[0] ? ": " : "");
	curve->too_few = !time_series_describe(series, figure->estimator, windows, count, out);
	figure->too_few = !any && (figure->too_few || !figure->curve_notes.size);
	if (curve->too_few)
		fprintf(out, "; %s%s", figure->spec->window ? "widen the window, or " : "",
			figure->spec->statistic == STATISTIC_MEAN
				? "add seeds, load or time"
				: "remove stat, with which each seed needs that many");
	if (omits_only_refusals(figure->spec))
		note_refusals(&series->pooled, windows, count, out);
	if (rounded)
		fprintf(out, "; the window was rounded to the recorded slices of %g ms",
			(double)series->pooled.width / 1e6);
	if (figure->reduced)
		fputs("; release 1.5.0 stored no counts, so the line is biased if a window has few "
		      "operations per seed; repeat the sweep",
		      out);
	text_add(&figure->curve_notes, "  %s\n", text_stream_close(&note));
	if (figure->log && (curve->too_few || rounded || figure->reduced))
		fprintf(figure->log, "warning: %s vs time: %s\n", figure->spec->metrics[0]->name,
			note.text);
	free(note.text);
}

static bool is_breakdown(const struct estimator *estimator)
{
	return estimator->part >= SLICE_PATH;
}

/* Replaces the values of the mean latency's windows. They stay censored if operations failed. */
static void estimate_breakdown(const struct time_series *series, const struct estimator *estimator,
			       struct time_window *windows, size_t count)
{
	for (struct time_window *window = windows; window < windows + count; window++) {
		const enum censoring censoring = window->y.censoring;

		if (isnan(window->y.value))
			continue;
		window->y = slices_estimate(series->groups, series->group_count, estimator,
					    window->first, window->end);
		if (!isnan(window->y.value))
			window->y.censoring = censoring;
	}
}

static void add_cells(struct sweep_figure *figure, struct cells cells, struct chart *chart,
		      size_t index)
{
	const struct plot_spec *spec = figure->spec;
	const struct sweep_cell *cell = cells.list[0];
	struct slices *runs = array_new(cells.count, sizeof(*runs));
	size_t count;

	for (size_t i = 0; i < cells.count; i++)
		runs[i] = cells.list[i]->slices;
	struct time_series series = time_series_new(runs, cells.count);

	if (spec->statistic != STATISTIC_MEAN || cell->estimator->form >= ESTIMATE_MAX)
		series.group_count = cells.count;
	add_faults(chart, index, cells, &series);
	figure->estimator = is_breakdown(cell->estimator) ? estimator_find("latency_mean")
							  : cell->estimator;
	figure->reduced = cell->reduced;
	figure->timeout = greater(figure->timeout, series.pooled.deadline);
	figure->filled |= time_series_analyze(&series, cell->may_block && cell->estimator->whole ==
										  SLICE_INVOKED);
	struct time_window *windows = time_series_windows(&series, figure->estimator, spec->window,
							  spec->statistic, &count);

	for (size_t i = 0; cell->reduced && i < count; i++)
		windows[i].y.low = windows[i].y.high = NAN;
	if (cell->estimator == estimator_of_statistic(METRIC_SUM))
		snprintf(chart->y.title, sizeof(chart->y.title), "%s per second",
			 spec->metrics[0]->title);
	if (figure->estimator->whole == SLICE_INVOKED)
		snprintf(chart->x.title, sizeof(chart->x.title), "invocation time");
	if (is_breakdown(cell->estimator))
		estimate_breakdown(&series, cell->estimator, windows, count);
	for (size_t i = 0; spec->stacked && i < count; i++)
		sweep_stack_add_window(&series.pooled, &windows[i], chart);
	if (!spec->stacked)
		add_line(chart, index, &series, windows, count);
	add_outages(&chart->curves[index], &series);
	note_curve(figure, &chart->curves[index], &series, windows, count);
	time_series_free(&series);
	free(windows);
	free(runs);
}

void sweep_series_add_curve(struct sweep_figure *figure, const struct sweep_data_point *point,
			    struct chart *chart, size_t index)
{
	struct cells cells = list_cells(figure, point);

	if (cells.count)
		add_cells(figure, cells, chart, index);
	free(cells.list);
}

static int by_length(const void *a, const void *b)
{
	const struct survivors *x = a, *y = b;

	return (x->length > y->length) - (x->length < y->length);
}

struct survivors *sweep_series_latencies(struct sweep_figure *figure,
					 const struct sweep_data_point *point, size_t *count,
					 double *timeout)
{
	struct cells cells = list_cells(figure, point);
	struct survivors *steps = NULL;
	double invoked = 0, completed = 0;

	*count = 0;
	*timeout = 0;
	for (size_t i = 0; i < cells.count; i++) {
		invoked += cells.list[i]->invoked;
		*timeout = fmax(*timeout, (double)cells.list[i]->slices.deadline);
		for (size_t b = 0; b < cells.list[i]->latency_count; b++) {
			const struct latency_bin *bin = &cells.list[i]->latencies[b];

			steps = array_reserve(steps, *count, 1, sizeof(*steps));
			steps[(*count)++] = (struct survivors){
				.length = (union ordered){bin->latency}.bits,
				.share = bin->successes};
		}
	}
	if (steps)
		qsort(steps, *count, sizeof(*steps), by_length);
	for (size_t i = 0; i < *count; i++) {
		completed += steps[i].share;
		steps[i].share = 1 - completed / fmax(invoked, 1);
	}
	*timeout *= completed < invoked;
	free(cells.list);
	return steps;
}

void sweep_series_describe(const struct sweep_figure *figure, const struct chart *chart)
{
	const struct estimator *estimator = figure->estimator;
	const char *title = chart->y.title;
	FILE *out = figure->caption;

	if (figure->spec->form == PLOT_FORM_CDF) {
		fputs("Distribution of the latency, to within 1%, of the measured operations of ",
		      out);
		sweep_figure_describe_count(figure);
		fprintf(out, " per curve. %s are censored at the client timeout.\n",
			sweep_figure_censors_refusals(figure->spec) ? "Unsuccessful operations"
								    : "Timeouts");
		return;
	}
	fprintf(out, "%c%s against time. Each %s ",
		isdigit(title[1]) ? title[0] : toupper(title[0]), title + 1,
		chart->stacked ? "bar" : "line");
	if (figure->spec->statistic == STATISTIC_MEAN && !figure->reduced) {
		fputs("pools ", out);
	} else {
		fputs("is the ", out);
		sweep_figure_describe_statistic(figure);
		fputs(" over ", out);
	}
	sweep_figure_describe_count(figure);
	if (figure->has_interval)
		fprintf(out,
			", and its %s is a 95%% confidence interval for each window with enough "
			"samples",
			chart->stacked ? "whisker" : "band");
	fputc('.', out);
	if (figure->has_interval && chart->y.kind == QUANTITY_FRACTION)
		fputs(" A window at 0% or 100% has no band.", out);
	if (estimator == estimator_find("timely"))
		fputs(" A success is timely within twice the median latency of its type, plus that "
		      "median again up to 50 ms.",
		      out);
	if (sweep_figure_plots_doubt(figure->spec))
		fputs(" A transaction is in doubt while a running participant has voted for it and "
		      "awaits the decision.",
		      out);
	if (figure->most_count < ESTIMATE_INTERVAL_RUNS)
		fprintf(out, " A confidence band needs %d seeds.", ESTIMATE_INTERVAL_RUNS);
	if (estimator->part == SLICE_COMPLETED)
		fputs(" Operations count at their response.", out);
	if (estimator == estimator_find("busy"))
		fputs(" It shows the busiest node of each period with or without faults.", out);
	if (latency_metric_named(figure->spec->metrics[0]->series_key).kind == LATENCY_PATH)
		fputs(" Successes count at their invocation. An open marker shows that other "
		      "operations timed out or failed.",
		      out);
	else if (estimator->whole == SLICE_INVOKED && chart->y.kind == QUANTITY_DURATION &&
		 !sweep_figure_censors_refusals(figure->spec))
		fprintf(out,
			" Operations count at their invocation. An open marker is a lower bound, "
			"such "
			"as the client timeout (up to %g ms).",
			(double)figure->timeout / 1e6);
	else if (estimator->whole == SLICE_INVOKED)
		fprintf(out,
			" Operations count at their invocation, and must succeed within the client "
			"timeout (up to %g ms)%s.",
			(double)figure->timeout / 1e6,
			chart->y.kind == QUANTITY_DURATION
				? ", or else count as that timeout. An open marker is a lower bound"
				: "");
	if (estimator->quantile > 0.5 && estimator->least > 1 && chart_has_bounds(chart))
		fprintf(out,
			" It also marks a slow window with fewer than %g operations, which tends "
			"to understate this percentile.",
			estimator->least);
	if (chart->fault_count)
		fputs(" The background is shaded during faults, and lighter if only some runs have "
		      "one.",
		      out);
	if (chart_has_outages(chart))
		fputs(" A bar above the plot marks a time in which no operation succeeded in at "
		      "least "
		      "half of the seeds. Both ends are rounded inward to the recorded time "
		      "slices, so that time can be longer than its bar.",
		      out);
	if (chart->fault_count && estimator == estimator_find("availability"))
		fputs(" Availability can rise up to one timeout before an outage ends, because "
		      "waiting operations then succeed.",
		      out);
	if (chart->fault_count && figure->data->most[FIGURE_REFUSALS] > 0 &&
	    omits_only_refusals(figure->spec))
		fputs(" Operations that wait until a fault's end succeed late instead of being "
		      "refused, so the latency can rise just before that end.",
		      out);
	if (figure->filled)
		fputs(" During an outage, the waiting operations replace those that blocked "
		      "clients did not invoke.",
		      out);
	fprintf(out, "\n%s", figure->curve_notes.bytes);
	if (chart->stacked)
		sweep_stack_describe(figure, chart);
	chart_faults_describe(chart, out);
}
