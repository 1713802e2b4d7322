/* The plots of a sweep that consist of curves: lines, trade-offs, differences and CDFs. */
#include "sim/results/sweep/sweep_figure.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/results/plots/scripts.h"
#include "sim/results/plots/survival.h"
#include "sim/results/sweep/sweep_hues.h"
#include "sim/results/sweep/sweep_pooled.h"

enum { CDF_STEPS = 1000, CDF_MARKERS = 5, CDF_CENSORED_MARKERS = 8 };

struct builder {
	struct sweep_figure *figure;
	const struct plot_spec *spec;
	const struct sweep_plot_parameter *parameters;
	struct chart chart;
	/* The parameter values of each measured curve. */
	uint32_t values[PLOT_CURVES_MAX][SWEEP_DATA_PARAMETERS_MAX];
	size_t measured;
	struct statistic medians[PLOT_CURVES_MAX]; /* Of a CDF. */
	struct text omitted; /* The quoted names of the reference series that are not drawn. */
	bool lacks_runs[PLOT_CURVES_MAX]; /* Violations have ended all runs of a point. */
	json_t *remarks;                  /* The labels of the markers. */
	struct text uneven; /* For the caption: the points that lack some of their runs. */
	struct text bounds, unbounded; /* The censored points of a difference, for the caption. */
};

/* ---- Curves and their names ------------------------------------------------------------------ */

/* Words such as "raft" need no title. */
static bool is_self_explanatory(const struct sweep_plot_parameter *parameter)
{
	for (size_t i = 0; i < parameter->value_count; i++) {
		const char *value = parameter->values[i];

		if (quantity_parse(value).kind != QUANTITY_TEXT ||
		    !value[strspn(value, "0123456789-.")] || strchr(value, '(') ||
		    !strcmp(value, "true") || !strcmp(value, "false"))
			return false;
	}
	return true;
}

/* Returns whether the parameter is an option that no point of the curve has. */
static bool curve_lacks(const struct builder *builder, const uint32_t *values, unsigned parameter)
{
	const int x = builder->spec->x;
	uint32_t at[SWEEP_DATA_PARAMETERS_MAX];
	bool lacks = builder->figure->data->saved_runs > 0;

	memcpy(at, values, sizeof(at));
	for (uint32_t i = 0; lacks && i < (x < 0 ? 1 : builder->parameters[x].value_count); i++) {
		if (x >= 0)
			at[x] = i;
		const struct sweep_data_point *point = sweep_figure_point(builder->figure, at);

		lacks = point && point->value[parameter] == SWEEP_ANY_VALUE;
	}
	return lacks;
}

static void name_curve(struct builder *builder, const uint32_t *values, char name[SWEEP_LABEL_MAX])
{
	const struct plot_spec *spec = builder->spec;
	char title[SWEEP_LABEL_MAX], label[SWEEP_LABEL_MAX];
	bool alone = spec->by_count == 1; /* The legend's title then names the parameter. */

	for (unsigned i = 0; i < spec->by_count; i++) {
		const struct sweep_plot_parameter *parameter = &builder->parameters[spec->by[i]];
		size_t length = strlen(name);

		if (!alone && curve_lacks(builder, values, spec->by[i]))
			continue;
		sweep_parameter_title(parameter, title);
		sweep_parameter_label(parameter, values[spec->by[i]], true, label);
		bool counted = sweep_parameter_kind(parameter) == QUANTITY_NUMBER &&
			       (!strcmp(title, "nodes") || !strcmp(title, "clients") ||
				!strcmp(title, "keys"));
		bool titled = !counted && !is_self_explanatory(parameter);

		if (counted && !strcmp(label, "1"))
			title[strlen(title) - 1] = '\0';
		if (titled && alone)
			snprintf(builder->chart.legend_title, SWEEP_LABEL_MAX, "%.190s:", title);
		titled &= !alone;
		if (snprintf(name + length, SWEEP_LABEL_MAX - length, "%s%s%s%s",
			     length ? ", " : "", titled ? title : label,
			     titled || counted ? " " : "",
			     titled    ? label
			     : counted ? title
				       : "") < 0)
			return;
	}
}

/* A parameter with one value would give all curves the same colour. */
static unsigned hue_of_curve(const struct builder *builder, const uint32_t *values)
{
	const struct plot_spec *spec = builder->spec;
	unsigned hue = 0;

	for (unsigned i = 0; !hue && i < spec->by_count; i++)
		if (spec->by_count == 1 || builder->parameters[spec->by[i]].value_count > 1)
			hue = sweep_hue_of(&builder->parameters[spec->by[i]], values[spec->by[i]]);
	return hue;
}

/* Gives each further variant of a protocol a colour of its own, while some are free. */
static void separate_hues(struct chart *chart)
{
	unsigned taken = 0, seen = 0, free_hue = CHART_HUES;

	for (size_t i = 0; i < chart->curve_count; i++)
		taken |= 1u << chart->curves[i].hue;
	for (struct chart_curve *curve = chart->curves; curve < chart->curves + chart->curve_count;
	     curve++) {
		while (free_hue && taken >> free_hue & 1)
			free_hue--;
		if (curve->hue && free_hue && seen >> curve->hue & 1)
			curve->hue = free_hue--;
		seen |= 1u << curve->hue;
	}
}

/* Lists the combinations of the `by` parameters. The first one changes slowest. */
static void list_curves(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	uint32_t values[SWEEP_DATA_PARAMETERS_MAX];
	bool skips_base = spec->form == PLOT_FORM_DIFFERENCE && spec->x != (int)spec->compared;

	for (unsigned i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++)
		values[i] = spec->fixed[i] < 0 ? 0 : (uint32_t)spec->fixed[i];
	for (bool more = true; more;) {
		bool is_repeated = false;

		for (unsigned i = 0; spec->by_count > 1 && i < spec->by_count; i++)
			is_repeated |= values[spec->by[i]] &&
				       curve_lacks(builder, values, spec->by[i]);
		if (!is_repeated && (!skips_base || values[spec->compared] != spec->base)) {
			memcpy(builder->values[builder->measured], values, sizeof(values));
			builder->chart.curves[builder->measured].hue = hue_of_curve(builder,
										    values);
			name_curve(builder, values,
				   builder->chart.curves[builder->measured++].label);
		}
		more = false;
		for (unsigned i = spec->by_count; !more && i--;) {
			more = ++values[spec->by[i]] < builder->parameters[spec->by[i]].value_count;
			values[spec->by[i]] *= more;
		}
	}
	builder->chart.curve_count = builder->measured;
	if (builder->figure->data->saved_runs)
		separate_hues(&builder->chart);
}

/* Titles a panel with its letter and the values that `where` selects, as in "(a) fault = crash". */
static void title_panel(struct builder *builder)
{
	char name[SWEEP_LABEL_MAX], label[SWEEP_LABEL_MAX];
	const size_t columns = builder->figure->data->parameter_count - builder->spec->splits.count;
	struct text title = {0};
	bool any = false;

	text_add(&title, "(%c)", 'a' + (int)builder->figure->panel - 1);
	for (size_t i = 0; i < builder->figure->data->parameter_count; i++) {
		const struct sweep_plot_parameter *parameter = &builder->parameters[i];
		const char *omission = sweep_figure_omission(builder->figure, i);

		if (builder->spec->fixed[i] < 0 || (parameter->value_count < 2 && i < columns))
			continue;
		sweep_parameter_title(parameter, name);
		sweep_parameter_label(parameter, (size_t)builder->spec->fixed[i], true, label);
		if (omission)
			text_add(&title, "%s %s", any ? "." : "", omission);
		else
			text_add(&title, "%s %s = %s", any ? "," : "", name, label);
		any = true;
	}
	snprintf(builder->chart.title, SWEEP_LABEL_MAX, "%s", title.bytes);
	free(title.bytes);
}

/* ---- Statistics against a parameter ---------------------------------------------------------- */

struct stop {
	double order;
	uint32_t value;
};

static int by_order(const void *a, const void *b)
{
	const struct stop *x = a, *y = b;

	if (x->order != y->order)
		return x->order < y->order ? -1 : 1;
	return (x->value > y->value) - (x->value < y->value);
}

static void list_point(const struct builder *builder, size_t curve, uint32_t value,
		       struct text *list)
{
	const char *name = builder->chart.curves[curve].label;
	char label[SWEEP_LABEL_MAX];

	sweep_parameter_label(&builder->parameters[builder->spec->x], value, true, label);
	text_add(list, "%s%s%s%s", list->size ? "; " : "", name, *name ? " at " : "", label);
}

static bool has_violation(const struct sweep_data_point *point)
{
	for (size_t i = 0; point && i < point->sample_count; i++)
		if (point->samples[i].verdict == SAMPLE_VIOLATED || point->samples[i].is_excused)
			return true;
	return false;
}

static void remark_on_outage(const struct plot_spec *spec, const struct sweep_data_point *point,
			     struct text *remark)
{
	const struct outage_summary outages = sweep_data_outages(point);

	if (outages.is_partial && sweep_metric_is(spec->metrics[0], "outage"))
		text_add(remark, "%s%.0f%%", remark->size ? ", " : "",
			 fmax(100 * outages.share, 1));
	if (outages.affected && 2 * outages.affected <= outages.runs &&
	    sweep_figure_plots_outage(spec, 0))
		text_add(remark, "%sin %zu/%zu", remark->size ? " " : "", outages.affected,
			 outages.runs);
	if (sweep_data_has_former_partial(point))
		text_add(remark, "%spartial", remark->size ? ", " : "");
}

/* Lists a point for the caption, unless all or none of its seeds have a measured outage. */
static void note_outage(struct builder *builder, size_t curve, const struct sweep_data_point *point,
			uint32_t value)
{
	const struct outage_summary outages = sweep_data_outages(point);

	if (!outages.too_few && (!outages.affected || outages.affected == outages.runs))
		return;
	list_point(builder, curve, value, &builder->uneven);
	if (outages.too_few)
		text_add(&builder->uneven, ": too few operations to measure an outage");
	else
		text_add(&builder->uneven, ": an outage in %zu of %zu seeds", outages.affected,
			 outages.runs);
}

/* Returns NULL, or a label that lasts as long as the builder. */
static const char *remark_of(struct builder *builder, const struct sweep_data_point *point,
			     const struct sweep_data_point *base)
{
	struct text remark = {0};

	if (has_violation(point) || has_violation(base))
		text_add(&remark, "violated");
	if (point && sweep_metric_is_outage(builder->spec->metrics[0]))
		remark_on_outage(builder->spec, point, &remark);
	json_t *kept = remark.size ? json_string(remark.bytes) : json_null();

	json_array_append_new(builder->remarks, kept);
	free(remark.bytes);
	return json_string_value(kept);
}

static void add_marker(struct builder *builder, size_t curve, uint32_t *values)
{
	const struct plot_spec *spec = builder->spec;
	struct sweep_figure *figure = builder->figure;
	const struct sweep_data_point *point = sweep_figure_point(figure, values), *base = NULL;
	struct statistic x = spec->form == PLOT_FORM_TRADEOFF
				     ? sweep_figure_statistic(figure, point, NULL, 1)
				     : chart_exact(chart_axis_place(&builder->chart.x,
								    values[spec->x]));

	if (spec->form == PLOT_FORM_DIFFERENCE) {
		uint32_t compared = values[spec->compared];

		values[spec->compared] = spec->base;
		base = sweep_figure_point(figure, values);
		values[spec->compared] = compared;
		point = base ? point : NULL;
	}
	/* The caption counts the runs of a level line once. */
	const bool is_repeated = point && !base && spec->x >= 0 && values[spec->x] &&
				 point->value[spec->x] == SWEEP_ANY_VALUE;
	struct sweep_figure copy = *figure;
	struct statistic y = sweep_figure_statistic(is_repeated ? &copy : figure, point, base, 0);

	if (base && y.censoring)
		list_point(builder, curve, values[spec->x],
			   isnan(y.value) ? &builder->unbounded : &builder->bounds);
	if (point && spec->x >= 0 && sweep_figure_plots_outage(spec, 0))
		note_outage(builder, curve, point, values[spec->x]);
	if (spec->x >= 0 && isnan(y.value) && (has_violation(point) || has_violation(base))) {
		builder->lacks_runs[curve] = true;
		list_point(builder, curve, values[spec->x], &builder->uneven);
		text_add(&builder->uneven, ": violated, and without a value");
	}
	if (spec->stacked)
		sweep_stack_add(point, values[spec->x], &builder->chart.curves[curve]);
	struct chart_points *markers = &builder->chart.curves[curve].markers;

	chart_points_add(markers, x, y);
	markers->list[markers->count - 1].remark = remark_of(builder, point, base);
}

/* Numbers are visited in increasing order, and other values in the order of the table. */
static void add_markers(struct builder *builder, size_t curve)
{
	uint32_t *values = builder->values[curve];
	int along = builder->spec->x;

	if (along < 0) {
		add_marker(builder, curve, values);
		return;
	}
	const struct sweep_plot_parameter *parameter = &builder->parameters[along];
	struct stop *stops = memory_checked(calloc(parameter->value_count, sizeof(*stops)));
	bool numeric = sweep_parameter_is_numeric(parameter);

	for (uint32_t i = 0; i < parameter->value_count; i++)
		stops[i] = (struct stop){numeric ? quantity_parse(parameter->values[i]).value : 0,
					 i};
	qsort(stops, parameter->value_count, sizeof(*stops), by_order);
	for (size_t i = 0; i < parameter->value_count; i++) {
		values[along] = stops[i].value;
		if ((int)stops[i].value != builder->chart.x.skipped)
			add_marker(builder, curve, values);
	}
	free(stops);
}

/* ---- Distributions --------------------------------------------------------------------------- */

static bool shows_tail(const struct plot_spec *spec)
{
	return spec->form == PLOT_FORM_CDF && spec->axes[1].scale == AXIS_SCALE_LOG;
}

/* Returns the y coordinate at which this fraction of the runs has a larger value. */
static struct statistic cdf_level(const struct builder *builder, double remaining)
{
	return chart_exact(shows_tail(builder->spec) ? remaining : 1 - remaining);
}

static double value_of(uint64_t bits)
{
	return (union ordered){.bits = bits}.value;
}

/* A long curve is thinned, except in its tail. Each curve has its markers at other heights. */
static void add_steps(struct builder *builder, size_t index, const struct survivors *steps,
		      size_t count)
{
	struct chart_curve *curve = &builder->chart.curves[index];
	double before = 1, offset = ((double)index + 0.5) / (double)builder->measured;
	unsigned marker = 0;

	for (size_t i = 0; i < count; i += (count - i) / CDF_STEPS + 1) {
		struct statistic x = chart_exact(value_of(steps[i].length));

		chart_points_add(&curve->line, x, cdf_level(builder, before));
		before = steps[i].share;
		if (before > 0 || !shows_tail(builder->spec))
			chart_points_add(&curve->line, x, cdf_level(builder, before));
		for (; marker < CDF_MARKERS && builder->measured > 1; marker++) {
			double remaining = 1 - (marker + offset) / (double)CDF_MARKERS;

			if (remaining < before)
				break;
			chart_points_add(&curve->markers, x, cdf_level(builder, remaining));
		}
	}
}

/* Marks some of the censored runs, always including the last. The curve continues up to it. */
static void add_censored(struct builder *builder, struct chart_curve *curve,
			 const struct search *runs, size_t count, const struct survivors *steps,
			 size_t step_count)
{
	double marked = INFINITY,
	       gap = value_of(runs[count - 1].length) / (double)CDF_CENSORED_MARKERS;

	for (size_t i = count; i--;) {
		struct statistic x = chart_exact(value_of(runs[i].length));

		while (step_count && steps[step_count - 1].length > runs[i].length)
			step_count--;
		struct statistic y = cdf_level(builder,
					       step_count ? steps[step_count - 1].share : 1);

		if (runs[i].found || marked - x.value <= gap)
			continue;
		if (runs[i].length == runs[count - 1].length)
			chart_points_add(&curve->line, x, y);
		marked = x.value;
		x.censoring = CENSORED_AT_LEAST;
		chart_points_add(&curve->markers, x, y);
	}
}

static void add_distribution(struct builder *builder, size_t curve)
{
	struct sweep_figure *figure = builder->figure;
	size_t count;
	struct bounded *values = sweep_figure_values(
		figure, sweep_figure_point(figure, builder->values[curve]), NULL, 0, &count);
	struct search *runs = memory_checked(calloc(count + 1, sizeof(*runs)));
	struct survivors *steps = memory_checked(calloc(count + 1, sizeof(*steps)));

	for (size_t i = 0; i < count; i++)
		runs[i] = (struct search){(union ordered){.value = fabs(values[i].least)}.bits,
					  isfinite(values[i].most)};
	builder->medians[curve] = statistic_of(values, count, STATISTIC_MEDIAN);
	figure->has_interval |= !isnan(builder->medians[curve].low);
	figure->lacks_interval |= count && isnan(builder->medians[curve].low);
	if (count) {
		size_t step_count = survival_of(runs, count, steps);

		add_steps(builder, curve, steps, step_count);
		add_censored(builder, &builder->chart.curves[curve], runs, count, steps,
			     step_count);
	}
	free(values);
	free(runs);
	free(steps);
}

static void add_latencies(struct builder *builder, size_t curve)
{
	struct statistic timeout = chart_exact(0);
	size_t count;
	struct survivors *steps = sweep_series_latencies(
		builder->figure, sweep_figure_point(builder->figure, builder->values[curve]),
		&count, &timeout.value);
	struct statistic last = cdf_level(builder, count ? steps[count - 1].share : 1);

	add_steps(builder, curve, steps, count);
	free(steps);
	if (timeout.value <= 0)
		return;
	timeout.censoring = CENSORED_AT_LEAST;
	chart_points_add(&builder->chart.curves[curve].line, timeout, last);
	chart_points_add(&builder->chart.curves[curve].markers, timeout, last);
}

/* ---- Reference curves ------------------------------------------------------------------------ */

static bool is_value_named(const struct sweep_plot_parameter *parameter, size_t value,
			   const char *name, bool loosely)
{
	return loosely ? reference_names_match(parameter->values[value], name)
		       : sweep_parameter_matches(parameter, value, name);
}

static bool belongs_to(const struct builder *builder, size_t curve, const char *name, bool loosely)
{
	const struct plot_spec *spec = builder->spec;
	const char *label = builder->chart.curves[curve].label;

	if ((loosely ? reference_names_match(name, label) : !strcmp(name, label)) ||
	    (builder->measured == 1 && builder->figure->reference->count == 1))
		return true;
	if (spec->by_count == 1)
		return is_value_named(&builder->parameters[spec->by[0]],
				      builder->values[curve][spec->by[0]], name, loosely);
	for (size_t i = 0; !spec->by_count && i < builder->figure->data->parameter_count; i++)
		if (spec->fixed[i] >= 0 &&
		    is_value_named(&builder->parameters[i], (size_t)spec->fixed[i], name, loosely))
			return true;
	return false;
}

static void copy_reference(const struct builder *builder, const struct reference_series *series,
			   struct chart_curve *curve)
{
	for (size_t i = 0; i < series->points.count; i++) {
		const struct chart_point *point = &series->points.list[i];

		if (!shows_tail(builder->spec))
			chart_points_add(&curve->reference, point->x, point->y);
		else if (point->y.value < 1)
			chart_points_add(&curve->reference, point->x,
					 chart_exact(1 - point->y.value));
	}
}

/* Gives each unused series to a free curve of its name. Returns false if there was no match. */
static bool match_references(struct builder *builder, bool *used, bool loosely)
{
	const struct reference *reference = builder->figure->reference;
	bool any = false;

	for (size_t i = 0; i < reference->count; i++)
		for (size_t c = 0; !used[i] && c < builder->measured; c++) {
			struct chart_curve *curve = &builder->chart.curves[c];

			if (curve->reference.count ||
			    !belongs_to(builder, c, reference->series[i].name, loosely))
				continue;
			copy_reference(builder, &reference->series[i], curve);
			any = used[i] = true;
		}
	return any;
}

/* If no series belongs to a curve, all of them become curves of their own. */
static void add_references(struct builder *builder)
{
	const struct reference *reference = builder->figure->reference;
	struct chart *chart = &builder->chart;

	if (reference->count && !chart->curves[0].label[0])
		snprintf(chart->curves[0].label, SWEEP_LABEL_MAX, "simulated");
	if (reference->count == 1 && builder->measured == 1 &&
	    quantity_parse(reference->series[0].name).kind == QUANTITY_TEXT &&
	    reference->series[0].name[0] &&
	    strcmp(reference->series[0].name, chart->curves[0].label) != 0)
		chart->reference_label = reference->series[0].name;
	bool *used = memory_checked(calloc(reference->count + 1, sizeof(bool)));
	bool matched = match_references(builder, used, false);

	matched |= match_references(builder, used, true);
	if (!matched && reference->count && reference->series[0].name[0])
		chart->reference_label = ""; /* Each series has its own key. */
	for (size_t i = 0; i < reference->count; i++)
		if (!matched && i < PLOT_CURVES_MAX) {
			struct chart_curve *curve = &chart->curves[chart->curve_count++];

			memcpy(curve->label, reference->series[i].name, sizeof(curve->label));
			copy_reference(builder, &reference->series[i], curve);
		} else if (!used[i]) {
			text_add(&builder->omitted, "%s\"%s\"", builder->omitted.size ? ", " : "",
				 reference->series[i].name);
		}
	if (builder->omitted.size && builder->figure->log)
		fprintf(builder->figure->log,
			"warning: %s: omitting series that match no curve: %s\n",
			builder->spec->reference, builder->omitted.bytes);
	free(used);
}

/* ---- Axes ------------------------------------------------------------------------------------ */

static void set_cdf_axes(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	struct chart *chart = &builder->chart;
	struct sweep_metric share = {
		"", shows_tail(spec) ? "seeds with a larger value" : "CDF over seeds",
		.kind = QUANTITY_FRACTION};

	if (spec->series)
		share.title = shows_tail(spec) ? "slower operations" : "CDF over operations";
	chart->x = chart_axis_of_metric(spec->metrics[0], &spec->axes[0]);
	chart->x.from_zero = false;
	chart->x.log_ratio = 20;
	chart->y = chart_axis_of_metric(&share, &spec->axes[1]);
	chart_axis_include(&chart->y, 0);
	chart_axis_include(&chart->y, 0.1); /* A tail that ends higher must not seem to reach 0. */
	chart_axis_include(&chart->y, 1);
}

static void set_axes(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	struct chart *chart = &builder->chart;
	bool difference = spec->form == PLOT_FORM_DIFFERENCE;
	bool compares_x = difference && spec->x == (int)spec->compared;

	if (spec->form == PLOT_FORM_CDF) {
		set_cdf_axes(builder);
		return;
	}
	if (spec->form == PLOT_FORM_TIME) {
		chart->x = chart_axis_of_metric(
			&(struct sweep_metric){.title = "time", .kind = QUANTITY_DURATION},
			&spec->axes[0]);
		chart->y = chart_axis_of_metric(spec->metrics[0], &spec->axes[1]);
		chart->x.from_zero = false;
		chart->x.log_ratio = 0;
		chart->bands = chart->x.tight = chart->y.from_zero = true;
		chart->stacked = chart->boxes = spec->stacked;
		if (spec->stacked)
			chart->y.log_ratio = 0;
		return;
	}
	chart->x = spec->form == PLOT_FORM_TRADEOFF
			   ? chart_axis_of_metric(spec->metrics[1], &spec->axes[0])
			   : chart_axis_of_parameter(&builder->parameters[spec->x], spec->bars,
						     compares_x ? (int)spec->base : -1,
						     &spec->axes[0]);
	chart->y = chart_axis_of_metric(spec->metrics[0], &spec->axes[1]);
	if (spec->bars) {
		chart->stacked = spec->stacked;
		chart->boxes = chart->y.from_zero = true;
		chart->y.log_ratio = 0;
		return;
	}
	chart->connect = spec->x >= 0 &&
			 sweep_parameter_kind(&builder->parameters[spec->x]) != QUANTITY_TEXT;
	if (!difference)
		return;
	chart->y.signed_values = chart->y.from_zero = true;
	chart->y.log_ratio = 0;
}

/* Stores a phrase such as "difference from nodes = 3". */
static void name_difference(const struct builder *builder, char name[SWEEP_LABEL_MAX])
{
	const struct plot_spec *spec = builder->spec;
	const struct sweep_plot_parameter *parameter = &builder->parameters[spec->compared];
	char title[SWEEP_LABEL_MAX], base[SWEEP_LABEL_MAX];
	bool titled = !is_self_explanatory(parameter);

	sweep_parameter_title(parameter, title);
	sweep_parameter_label(parameter, spec->base, true, base);
	snprintf(name, SWEEP_LABEL_MAX, "difference from %.60s%s%.60s", titled ? title : "",
		 titled ? " = " : "", base);
}

static bool y_title_fits(const struct builder *builder)
{
	struct chart_axis axis = builder->chart.y;
	char title[SWEEP_LABEL_MAX];

	axis.unit = quantity_unit(axis.kind, 1e6); /* The widest unit of a duration is ms. */
	chart_axis_title(&axis, title);
	return chart_text_cm(title) <= chart_y_title_cm(builder->figure->column);
}

/* Titles the y axis "p99 latency: multipaxos − raft", or with as much of this as fits. Returns
 * false if the title omits the metric. */
static bool title_subtraction(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	const struct sweep_plot_parameter *parameter = &builder->parameters[spec->compared];
	const char *metric = spec->metrics[0]->title;
	char name[SWEEP_LABEL_MAX] = "", base[SWEEP_LABEL_MAX], other[SWEEP_LABEL_MAX] = "each";
	char *title = builder->chart.y.title;

	if (!is_self_explanatory(parameter))
		sweep_parameter_title(parameter, name);
	sweep_parameter_label(parameter, spec->base, true, base);
	if (parameter->value_count == 2)
		sweep_parameter_label(parameter, !spec->base, true, other);
	for (unsigned parts = 3; parts; parts--) {
		bool named = parts == 3 && name[0];

		snprintf(title, SWEEP_LABEL_MAX, "%.40s%s%.50s − %.50s%s%.40s",
			 parts > 1 ? metric : "", parts > 1 ? ": " : "", other, base,
			 named ? " " : "", named ? name : "");
		if (y_title_fits(builder))
			return parts > 1;
	}
	snprintf(title, SWEEP_LABEL_MAX, "Δ %s", metric);
	return true;
}

static void title_difference(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	char name[SWEEP_LABEL_MAX], by[SWEEP_LABEL_MAX], *title = builder->chart.legend_title;
	bool keeps_title = title[0] && spec->by[0] != spec->compared;
	const char *metric = title_subtraction(builder) ? "" : spec->metrics[0]->title;

	name_difference(builder, name);
	memcpy(by, title, sizeof(by));
	snprintf(title, SWEEP_LABEL_MAX, "%.40s%s%.100s%s%.50s", metric, *metric ? ", " : "", name,
		 keeps_title ? ", by " : "",
		 keeps_title      ? by
		 : spec->by_count ? ":"
				  : "");
}

/* A curve against time, or a distribution, has only one point of the sweep. */
static void mark_curves(struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;

	for (size_t i = 0; i < builder->measured; i++) {
		struct chart_curve *curve = &builder->chart.curves[i];
		size_t length = strlen(curve->label);
		bool empty = !curve->line.count;

		for (size_t p = 0; p < curve->markers.count; p++)
			empty &= !curve->markers.list[p].y.count &&
				 isnan(curve->markers.list[p].y.value);
		const char *absence = sweep_figure_plots_doubt(spec) ? "no votes" : "no data";

		const bool has_one_point = spec->form == PLOT_FORM_TIME ||
					   spec->form == PLOT_FORM_CDF;

		/* A reference line and the gap of a bar still need an entry in the legend. */
		if (builder->lacks_runs[i] ||
		    (has_one_point && !curve->too_few &&
		     has_violation(sweep_figure_point(builder->figure, builder->values[i]))))
			snprintf(curve->label + length, SWEEP_LABEL_MAX - length, " (violated)");
		else if (empty && !curve->too_few && (curve->reference.count || spec->bars))
			snprintf(curve->label + length, SWEEP_LABEL_MAX - length, " (%s)", absence);
		else if (empty && !curve->too_few)
			curve->absence = absence;
		if (curve->too_few)
			snprintf(curve->label + length, SWEEP_LABEL_MAX - length,
				 " (too few samples)");
	}
}

/* ---- Captions -------------------------------------------------------------------------------- */

static void write_value(const struct builder *builder, double value, bool with_unit)
{
	struct unit unit = builder->chart.x.unit;
	char text[CHART_NUMBER_MAX];

	fprintf(builder->figure->caption, "%s%s%s", chart_number(value / unit.size, 4, text),
		with_unit && unit.name[0] && unit.name[0] != '%' ? " " : "",
		with_unit ? unit.name : "");
}

/* Returns the x at which the drawn segment between two points reaches 50%. */
static double crossing(const struct chart *chart, const struct chart_point *from,
		       const struct chart_point *to)
{
	double start = chart_axis_cm(&chart->y, from->y.value);
	double part = (chart_axis_cm(&chart->y, 0.5) - start) /
		      (chart_axis_cm(&chart->y, to->y.value) - start);

	if (chart->x.log && from->x.value > 0 && to->x.value > 0)
		return from->x.value * pow(to->x.value / from->x.value, part);
	return from->x.value + part * (to->x.value - from->x.value);
}

/* A reference line that does not reach 50% has no known median. */
static void describe_reference_median(const struct builder *builder,
				      const struct chart_points *line)
{
	FILE *out = builder->figure->caption;

	for (size_t i = 0; i < line->count; i++) {
		const struct chart_point *point = &line->list[i];
		bool crosses = i && (point[-1].y.value - 0.5) * (point->y.value - 0.5) < 0;

		if (!crosses && point->y.value != 0.5)
			continue;
		fputs("; reference median ", out);
		write_value(builder,
			    crosses ? crossing(&builder->chart, point - 1, point) : point->x.value,
			    true);
		fputs(crosses && point[-1].x.value != point->x.value ? " (interpolated)" : "", out);
		return;
	}
}

static void describe_median(const struct builder *builder, size_t index)
{
	const struct chart_curve *curve = &builder->chart.curves[index];
	const struct statistic *median = &builder->medians[index];
	FILE *out = builder->figure->caption;

	fprintf(out, "  %s%sn = %zu", curve->label, curve->label[0] ? ": " : "", median->count);
	if (median->censored)
		fprintf(out, " (%zu censored)", median->censored);
	if (median->count) {
		fputs(median->censoring ? ", median at least " : ", median ", out);
		write_value(builder, median->value, true);
	}
	if (isfinite(median->low) && isfinite(median->high)) {
		fputs(" (", out);
		write_value(builder, median->low, false);
		fputs(" to ", out);
		write_value(builder, median->high, false);
		fputc(')', out);
	} else if (isfinite(median->low)) {
		fputs(" (from ", out);
		write_value(builder, median->low, false);
		fputs(", no upper limit)", out);
	}
	describe_reference_median(builder, &curve->reference);
	fputc('\n', out);
}

static void describe_distribution(const struct builder *builder)
{
	const struct sweep_figure *figure = builder->figure;
	FILE *out = figure->caption;

	fprintf(out, "%s of the %s, over ",
		shows_tail(builder->spec) ? "Complementary CDF" : "Cumulative distribution (CDF)",
		builder->spec->metrics[0]->title);
	sweep_figure_describe_count(figure);
	fputs(" per curve. ", out);
	if (figure->censored)
		fputs("The curves are Kaplan-Meier estimates. An open marker with an arrow shows "
		      "censored runs, whose true values are larger. ",
		      out);
	else
		fprintf(out,
			"With 95%% confidence, each curve is within %.1f percentage points of the "
			"true distribution (Dvoretzky-Kiefer-Wolfowitz inequality). ",
			100 * fmin(sqrt(log(2 / 0.05) / 2 / (double)figure->least_count), 1));
	sweep_figure_describe_interval(figure, "The medians below have");
	fputc('\n', out);
	for (size_t i = 0; i < builder->measured; i++)
		describe_median(builder, i);
}

static const char bound_sentence[] =
	"An open marker is a bound, and its arrow points towards the true value";

static void describe_difference(const struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	FILE *out = builder->figure->caption;
	char base[SWEEP_LABEL_MAX];

	sweep_parameter_label(&builder->parameters[spec->compared], spec->base, true, base);
	fprintf(out,
		" The result with %s is subtracted, so a positive difference means a larger value "
		"than with %s.",
		base, base);
	if (builder->bounds.size)
		fprintf(out, " %s: %s.", bound_sentence, builder->bounds.bytes);
	if (builder->unbounded.size)
		fprintf(out,
			" A cross with two arrows has no estimate, because censoring hides the "
			"sign and the size of the difference: %s.",
			builder->unbounded.bytes);
}

static void describe_statistics(const struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	const struct sweep_figure *figure = builder->figure;
	const char *metric = spec->metrics[0]->title;
	FILE *out = figure->caption;
	char title[SWEEP_LABEL_MAX];

	if (spec->form == PLOT_FORM_DIFFERENCE) {
		name_difference(builder, title);
		fprintf(out, "%s %s in %s", sweep_pooled_applies(figure) ? "The" : "Paired", title,
			metric);
	} else {
		fprintf(out, "%c%s", isdigit(metric[1]) ? metric[0] : toupper(metric[0]),
			metric + 1);
	}
	fprintf(out, " against %s", builder->chart.x.title);
	if (plot_spec_split(spec, DIMENSION_REGION))
		fputs(" (a region's value covers the operations of its clients)", out);
	if (spec->form == PLOT_FORM_TRADEOFF && spec->x >= 0) {
		sweep_parameter_title(&builder->parameters[spec->x], title);
		fprintf(out, ", with one point per value of %s", title);
	}
	fputs(spec->bars ? ". Each bar is the " : ". Each point is the ", out);
	sweep_figure_describe_statistic(figure);
	fputs(spec->form == PLOT_FORM_DIFFERENCE && !sweep_pooled_applies(figure)
		      ? " of the differences between runs with the same seed, over "
		      : " over ",
	      out);
	sweep_figure_describe_count(figure);
	fputs(". ", out);
	sweep_figure_describe_interval(figure, spec->bars ? "Whiskers are" : "Bars are");
	if (spec->form == PLOT_FORM_DIFFERENCE && figure->has_interval)
		fputs(" If an interval contains 0, the data does not show a difference.", out);
	if (figure->censored && figure->has_interval)
		fprintf(out, " A %s without a cap has no limit inside the plot.",
			spec->bars ? "whisker" : "bar");
	if (spec->bars && figure->has_interval)
		fputs(" Intervals shorter than 1 mm are not drawn.", out);
	if (spec->form == PLOT_FORM_DIFFERENCE)
		describe_difference(builder);
	else if (chart_has_bounds(&builder->chart))
		fprintf(out, " %s.", bound_sentence);
	fputc('\n', out);
	if (spec->stacked)
		sweep_stack_describe(figure, &builder->chart);
	chart_axis_describe_labels(&builder->chart.x, out);
}

static void write_caption(const struct builder *builder)
{
	const struct plot_spec *spec = builder->spec;
	const struct chart *chart = &builder->chart;
	FILE *out = builder->figure->caption;

	if (chart->panel)
		fprintf(out, "%.3s ", chart->title);
	if (spec->series)
		sweep_series_describe(builder->figure, chart);
	else if (spec->form == PLOT_FORM_CDF)
		describe_distribution(builder);
	else
		describe_statistics(builder);
	chart_describe_absences(chart, out);
	if (chart->x.log || chart->y.log)
		fprintf(out, "The %s logarithmic%s.\n",
			!chart->x.log  ? "y axis is"
			: chart->y.log ? "axes are"
				       : "x axis is",
			(chart->x.log && chart->x.least <= 0) ||
					(chart->y.log && chart->y.least <= 0 && !shows_tail(spec))
				? ", so values of 0 are not shown"
				: "");
	sweep_figure_describe_runs(builder->figure);
	if (builder->uneven.size)
		fprintf(out, "%s.\n", builder->uneven.bytes);
	if (!spec->reference || !builder->figure->reference->count)
		return;
	const char *slash = strrchr(spec->reference, '/');
	const char *credit = spec->credit ? spec->credit : slash ? slash + 1 : spec->reference;

	fprintf(out, "Dashed lines are reference data. Source: %s%s", credit,
		*credit && credit[strlen(credit) - 1] == '.' ? "" : ".");
	if (builder->omitted.size)
		fprintf(out, " Series of this source that are not shown: %s.",
			builder->omitted.bytes);
	fputc('\n', out);
}

const char *const *sweep_curves_write(struct sweep_figure *figure)
{
	struct builder *builder = memory_checked(calloc(1, sizeof(*builder)));

	builder->figure = figure;
	builder->remarks = json_array();
	builder->chart.panel = figure->panel;
	builder->chart.scales = figure->scales;
	builder->spec = figure->spec;
	builder->parameters = figure->data->parameters;
	set_axes(builder);
	list_curves(builder);
	if (figure->panel)
		title_panel(builder);
	if (figure->spec->form == PLOT_FORM_DIFFERENCE)
		title_difference(builder);
	for (size_t i = 0; i < builder->measured; i++)
		if (figure->spec->form == PLOT_FORM_TIME)
			sweep_series_add_curve(figure,
					       sweep_figure_point(figure, builder->values[i]),
					       &builder->chart, i);
		else if (figure->spec->series)
			add_latencies(builder, i);
		else if (figure->spec->form == PLOT_FORM_CDF)
			add_distribution(builder, i);
		else
			add_markers(builder, i);
	if (figure->too_few && figure->lacks_outage) {
		fputs("There are too few operations to measure an outage; raise workload.rate.\n",
		      figure->caption);
	} else if (figure->too_few && !figure->spec->series) {
		sweep_pooled_warn(figure);
	} else if (figure->too_few) {
		fprintf(figure->caption, "There are too few samples to plot %s against time.\n%s",
			figure->spec->metrics[0]->title, figure->curve_notes.bytes);
	} else if (figure->most_count) {
		add_references(builder);
		mark_curves(builder);
		if (figure->spec->stacked)
			sweep_stack_set_titles(figure, &builder->chart);
		chart_write(&builder->chart, figure->column, figure->values, figure->script);
		write_caption(builder);
	}
	chart_free(&builder->chart);
	free(figure->curve_notes.bytes);
	json_decref(builder->remarks);
	free(builder->omitted.bytes);
	free(builder->uneven.bytes);
	free(builder->bounds.bytes);
	free(builder->unbounded.bytes);
	free(builder);
	return figure->most_count && !figure->too_few ? script_curves : NULL;
}
