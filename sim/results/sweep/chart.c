/* See chart.h. */
#include "sim/results/sweep/chart.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/results/plots/picture.h"
#include "sim/results/sweep/chart_faults.h"

#define ARROW_CM          0.38
#define MARKER_CM         0.1 /* A shorter error bar is hidden by its marker. */
#define LEGEND_ROW_CM     0.38
#define SAMPLE_CM         0.6 /* The length of a line in the legend. */
#define OUTAGE_ROW_CM     0.11
#define FAULT_ROW_CM      0.33
#define BAR_NAME_CM       3.4  /* The longest name below a stacked bar. */
#define UPRIGHT_PITCH_CM  0.25 /* The least distance between upright names. */
#define GROUP_WIDTH       0.8  /* Of a group of bars, in categories. */
#define BAND_REACH        2    /* A band extends the y axis to at most N times its line's peak. */
#define PERCENT_CM        0.7  /* The room for the percentage above a stacked bar. */
#define TITLE_OVERHANG_CM 1.2  /* The y title may be longer than the panel. */

/* The legend's entries after those of the curves. */
enum {
	KEY_REFERENCE = 2 * PLOT_CURVES_MAX,
	KEY_BOUND,
	KEY_BAND,
	KEY_FAULT,
	KEY_OUTAGE,
	KEY_PART,
	KEY_TITLE = KEY_PART + PATH_PARTS,
	KEYS
};

enum { PREFIX_MAX = 24 };

struct layout {
	char prefix[PREFIX_MAX]; /* Of the names of its blocks. */
	double width, left, bottom, panel;
	double top;       /* The height of the outages and the names of faults above the panel. */
	double bar_names; /* The height of the names below stacked bars, or 0. */
	bool upright_names;
	unsigned rows;
	struct {
		bool shown;
		double x;
		unsigned row;
	} keys[KEYS];
};

static const char *block_prefix(const struct chart *chart, char prefix[PREFIX_MAX])
{
	prefix[0] = '\0';
	if (chart->panel)
		snprintf(prefix, PREFIX_MAX, "panel-%u-", chart->panel);
	return prefix;
}

struct statistic chart_exact(double value)
{
	return (struct statistic){.value = value, .low = NAN, .high = NAN};
}

void chart_points_add(struct chart_points *points, struct statistic x, struct statistic y)
{
	points->list = array_reserve(points->list, points->count, 1, sizeof(*points->list));
	points->list[points->count++] = (struct chart_point){x, y, NULL};
}

void chart_free(struct chart *chart)
{
	for (size_t i = 0; i < chart->curve_count; i++) {
		free(chart->curves[i].markers.list);
		free(chart->curves[i].stacks);
		free(chart->curves[i].line.list);
		free(chart->curves[i].outages.list);
		free(chart->curves[i].reference.list);
	}
	free(chart->faults);
	free(chart->onsets);
	chart->curve_count = 0;
}

static bool is_bound(const struct chart_point *point)
{
	return point->x.censoring || point->y.censoring;
}

/* Returns a set: bit 0 if an x value is only a bound, and bit 1 if a y value is. */
static unsigned bounded_axes(const struct chart *chart)
{
	unsigned axes = 0;

	for (size_t i = 0; i < chart->curve_count; i++)
		for (size_t p = 0; p < chart->curves[i].markers.count; p++) {
			const struct chart_point *point = &chart->curves[i].markers.list[p];

			axes |= (point->x.censoring ? 1u : 0) | (point->y.censoring ? 2u : 0);
		}
	return axes;
}

bool chart_has_bounds(const struct chart *chart)
{
	return bounded_axes(chart) != 0;
}

/* Returns the set of the curves that have an outage. */
static unsigned curves_with_outages(const struct chart *chart)
{
	static_assert(2 * PLOT_CURVES_MAX <= 32);
	unsigned curves = 0;

	for (size_t i = 0; i < chart->curve_count; i++)
		curves |= chart->curves[i].outages.count ? 1u << i : 0;
	return curves;
}

bool chart_has_outages(const struct chart *chart)
{
	return curves_with_outages(chart) != 0;
}

void chart_describe_absences(const struct chart *chart, FILE *out)
{
	for (size_t i = 0; i < chart->curve_count; i++)
		if (chart->curves[i].absence && chart->curves[i].label[0])
			fprintf(out, "Not shown: %s (%s).\n", chart->curves[i].label,
				chart->curves[i].absence);
}

/* ---- Layout ---------------------------------------------------------------------------------- */

static void include_statistic(struct chart_axis *axis, const struct statistic *statistic)
{
	chart_axis_include(axis, statistic->value);
	if (isnan(statistic->value))
		return;
	if (statistic->low != 0) /* A lower limit of 0 does not rule out a logarithmic axis. */
		chart_axis_include(axis, statistic->low);
	chart_axis_include(axis, statistic->high);
}

/* One uncertain window must not flatten a line. Latencies get a logarithmic axis instead. */
static void include_points(struct chart *chart, const struct chart_points *points)
{
	const bool clips_band = chart->bands && chart->y.kind != QUANTITY_DURATION;
	double reach = 0;

	for (size_t i = 0; clips_band && i < points->count; i++)
		reach = fmax(reach, BAND_REACH * points->list[i].y.value);
	for (size_t i = 0; i < points->count; i++) {
		struct statistic y = points->list[i].y;

		if (reach > 0 && y.high > reach)
			y.high = reach;
		include_statistic(&chart->x, &points->list[i].x);
		include_statistic(&chart->y, &y);
	}
}

static bool has_part(const struct chart *chart, unsigned part)
{
	for (size_t i = 0; chart->stacked && i < chart->curve_count; i++)
		for (size_t p = 0; p < chart->curves[i].markers.count; p++)
			if (chart->curves[i].stacks[p].parts[part] > 0)
				return true;
	return false;
}

/* Returns the set of the curves that have a visible band. */
static unsigned curves_with_bands(const struct chart *chart)
{
	unsigned curves = 0;

	for (size_t i = 0; chart->bands && i < chart->curve_count; i++)
		for (size_t k = 0; k < chart->curves[i].line.count; k++)
			if (chart->curves[i].line.list[k].y.low <
			    chart->curves[i].line.list[k].y.high)
				curves |= 1u << i;
	return curves;
}

static const char *key_text(const struct chart *chart, unsigned key)
{
	bool references = false;

	for (size_t i = 0; i < chart->curve_count; i++)
		references |= chart->curves[i].reference.count > 0;
	if (key == KEY_TITLE)
		return chart->legend_title;
	if (key >= KEY_PART)
		return has_part(chart, key - KEY_PART) ? path_part_titles[key - KEY_PART] : "";
	if (key == KEY_BOUND && chart->stacked)
		return chart_has_bounds(chart) ? "timed out or failed" : "";
	if (key == KEY_BOUND && chart->bands) /* A window may also have too few samples. */
		return chart_has_bounds(chart) ? "lower bound" : "";
	if (key == KEY_BOUND)
		return chart_has_bounds(chart) ? "censored" : "";
	if (key == KEY_OUTAGE)
		return chart_has_outages(chart) ? "no success at all" : "";
	if (key == KEY_BAND)
		return curves_with_bands(chart) ? "95% interval" : "";
	if (key == KEY_FAULT)
		return chart->fault_count ? "fault" : "";
	if (key == KEY_REFERENCE && chart->reference_label)
		return chart->reference_label;
	if (key == KEY_REFERENCE)
		return references ? "reference" : "";
	if (key >= chart->curve_count || chart->stacked || chart->curves[key].absence)
		return "";
	return chart->curves[key].label;
}

static double key_cm(const struct chart *chart, unsigned key)
{
	return chart_text_cm(key_text(chart, key)) + (key == KEY_TITLE ? 0 : SAMPLE_CM + 0.1) + 0.3;
}

/* Places keys in a table whose first row is `row`. Returns the table's width. */
static double place_keys(const struct chart *chart, const unsigned *keys, unsigned count,
			 unsigned columns, unsigned row, struct layout *layout)
{
	double x = 0;

	assert(columns > 0);
	for (unsigned column = 0; column < columns; column++) {
		double widest = 0;

		for (unsigned i = column; i < count; i += columns) {
			layout->keys[keys[i]].x = x;
			layout->keys[keys[i]].row = row + i / columns;
			widest = fmax(widest, key_cm(chart, keys[i]));
		}
		x += widest;
	}
	layout->rows = row - 1 + (count + columns - 1) / columns;
	return x;
}

/* The legend is one row if it fits. Otherwise it is a table below its title. */
static void place_legend(const struct chart *chart, struct layout *layout)
{
	unsigned keys[KEYS], count = 0;
	double room = layout->width - 0.1;

	for (unsigned i = 0; i < KEYS; i++) {
		unsigned key = (i + KEY_TITLE) % KEYS;

		layout->keys[key].shown = key_text(chart, key)[0];
		if (layout->keys[key].shown)
			keys[count++] = key;
	}
	if (!count)
		return;
	unsigned titled = keys[0] == KEY_TITLE;
	double width = place_keys(chart, keys, count, count, 1, layout);

	for (unsigned columns = count - titled; width > room && columns; columns--)
		width = place_keys(chart, keys + titled, count - titled, columns, 1 + titled,
				   layout);
	width = fmax(width, key_cm(chart, KEY_TITLE));
	for (unsigned i = 0; i < count; i++)
		layout->keys[keys[i]].x += fmin(LEFT_CM, fmax(layout->width - width + 0.1, 0.2));
}

static double key_y(const struct layout *layout, unsigned key)
{
	return 0.25 + LEGEND_ROW_CM * (layout->rows - layout->keys[key].row);
}

static double panel_cm(bool column)
{
	return column ? 4.6 : 6.4;
}

double chart_y_title_cm(bool column)
{
	return panel_cm(column) + TITLE_OVERHANG_CM;
}

/* Extends an axis to those of the other panels that show its quantity. Returns the cm to reserve
 * for the arrows of bounds. */
static double share_scale(const struct chart *chart, struct chart_axis *axis, bool bounds)
{
	static const char *const families[] = {"latency", "outage", "gap in", "availability",
					       "throughput"};
	const double bound_cm = ARROW_CM + 0.1 + (chart->stacked ? PERCENT_CM : 0);
	struct chart_scale *scale = chart->scales, own = {.reserved_cm = bounds ? bound_cm : 0};
	const char *family = axis->title;

	if (!scale || axis->parameter || axis->options.has_range)
		return own.reserved_cm;
	for (size_t i = 0; i < sizeof(families) / sizeof(families[0]); i++)
		family = strstr(axis->title, families[i]) ? families[i] : family;
	snprintf(own.key, sizeof(own.key), "%d %d %d %d %.140s", axis == &chart->x,
		 (int)axis->options.scale, (int)axis->kind, axis->signed_values, family);
	while (scale->key[0] && strcmp(scale->key, own.key) != 0)
		scale++;
	for (unsigned i = 0; scale->key[0] && i < 3; i++)
		chart_axis_include(axis, scale->extent[i]);
	memcpy(own.extent, (double[]){axis->least, axis->least_positive, axis->most},
	       sizeof(own.extent));
	own.reserved_cm = fmax(own.reserved_cm, scale->reserved_cm);
	*scale = own;
	return own.reserved_cm;
}

static double bar_pitch_cm(const struct chart *chart)
{
	return chart_axis_cm(&chart->x, chart->x.min + GROUP_WIDTH / (double)chart->curve_count);
}

/* If the bars are too narrow even for upright names, only the caption gives their order. */
static void fit_bar_names(const struct chart *chart, struct layout *layout)
{
	const double pitch = bar_pitch_cm(chart);
	double longest = 0;

	for (size_t i = 0; i < chart->curve_count; i++)
		longest = fmax(longest, chart_text_cm(chart->curves[i].label));
	layout->upright_names = longest + 0.1 > pitch;
	if (longest > 0 && pitch >= UPRIGHT_PITCH_CM)
		layout->bar_names = layout->upright_names ? fmin(longest, BAR_NAME_CM) + 0.1
							  : LEGEND_ROW_CM;
	layout->bottom += layout->bar_names;
}

static struct layout lay_out(struct chart *chart, bool column)
{
	struct layout layout = {.width = column ? COLUMN_CM : PAGE_CM, .panel = panel_cm(column)};
	unsigned bounds = bounded_axes(chart);

	block_prefix(chart, layout.prefix);
	for (size_t i = 0; i < chart->curve_count; i++) {
		include_points(chart, &chart->curves[i].markers);
		include_points(chart, &chart->curves[i].line);
		include_points(chart, &chart->curves[i].reference);
	}
	chart_axis_fit(&chart->y, layout.panel, share_scale(chart, &chart->y, bounds & 2));
	/* The usual margin has room for tick labels of four digits. */
	double digits = floor(log10(fmax(chart->y.max / chart->y.unit.size, 1))) + 1;

	if (chart->y.log)
		digits = fmax(digits, 1.5 - ceil(log10(chart->y.min / chart->y.unit.size)));
	layout.left = LEFT_CM + 0.2 * fmin(fmax(digits - 4, 0), 6);
	chart_axis_fit(&chart->x, layout.width - layout.left - CHART_RIGHT_CM,
		       share_scale(chart, &chart->x, bounds & 1));
	if (chart->boxes && !chart->y.options.has_range)
		chart->y.min = 0;
	chart_axis_fit_labels(&chart->x, layout.left);
	chart_faults_place(chart, layout.left, layout.width);
	place_legend(chart, &layout);
	layout.rows += chart->title[0] != '\0'; /* The last row. */
	layout.bottom = 1.08 + LEGEND_ROW_CM * layout.rows + chart_axis_extra_height(&chart->x);
	if (chart->stacked && !chart->bands)
		fit_bar_names(chart, &layout);
	layout.top = chart_has_outages(chart) ? OUTAGE_ROW_CM * (double)chart->curve_count + 0.05
					      : 0;
	return layout;
}

static void begin_numbered_block(const struct chart *chart, FILE *out, const char *kind,
				 size_t index, const char *columns)
{
	char prefix[PREFIX_MAX], name[64];

	snprintf(name, sizeof(name), "%s%s-%02zu", block_prefix(chart, prefix), kind, index + 1);
	begin_block(out, name, columns);
}

/* gnuplot selects a block by the start of any of its comments, so the block of a named curve has a
 * second name, such as `panel-1-line of "2pc"`. */
static void begin_curve_block(const struct chart *chart, FILE *out, const char *kind, size_t curve,
			      const char *columns)
{
	const char *label = chart->curves[curve].label;
	char prefix[PREFIX_MAX];

	fprintf(out, "# %s%s-%02zu\n# ", block_prefix(chart, prefix), kind, curve + 1);
	if (label[0]) {
		fprintf(out, "%s%s of \"", prefix, kind);
		plot_write_label(out, label, strlen(label));
		fputs("\": ", out);
	}
	fprintf(out, "%s\n", columns);
}

static void write_shade(const struct chart *chart, FILE *out)
{
	constexpr int SLICES = 500;
	const struct chart_axis *x = &chart->x;
	double start = x->min;
	size_t before = 0;

	begin_numbered_block(chart, out, "shade", 0, "from, to, fraction of the runs with a fault");
	for (unsigned i = 0; i <= SLICES; i++) {
		double from = chart_axis_value(x, x->cm * i / SLICES);
		double to = chart_axis_value(x, x->cm * (i + 1) / SLICES);
		size_t runs = 0, last = 0;

		for (size_t f = 0; i < SLICES && f < chart->fault_count; f++)
			if (chart->faults[f].from < to && chart->faults[f].to >= from) {
				runs += chart->faults[f].run != last;
				last = chart->faults[f].run;
			}
		if (before && runs != before)
			fprintf(out, "%.9g %.9g %.3g\n", start / x->unit.size, from / x->unit.size,
				(double)before / (double)chart->runs);
		start = runs == before ? start : from;
		before = runs;
	}
	end_block(out);
}

/* The line of a fault continues above the panel, up to its label. Extends `top` of the layout. */
static void write_onsets(const struct chart *chart, struct layout *layout,
			 struct chart_labels *labels, FILE *out)
{
	const double base = layout->top, edge = layout->bottom + layout->panel;

	begin_numbered_block(chart, out, "onsets", 0, "start of a fault");
	for (size_t i = chart->onset_count; i--;)
		if (chart->onsets[i].text[0])
			fprintf(out, "%.9g\n", chart->onsets[i].first / chart->x.unit.size);
	end_block(out);
	begin_numbered_block(chart, out, "callouts", 0, "x (cm), y (cm), height (cm)");
	for (size_t i = 0; i < chart->onset_count; i++) {
		const struct chart_onset *onset = &chart->onsets[i];

		if (!onset->row)
			continue;
		const double y = base + 0.2 + FAULT_ROW_CM * (onset->row - 1);
		const bool on_left = onset->left < onset->x;

		layout->top = fmax(layout->top, y);
		fprintf(out, "%.3f %.3f %.3f\n", onset->x, edge, y + 0.11);
		chart_labels_add(labels,
				 (struct chart_label){.x = onset->x + (on_left ? -0.06 : 0.06),
						      .y = edge + y,
						      .align = on_left ? CHART_RIGHT : CHART_LEFT},
				 onset->text, INFINITY);
	}
	end_block(out);
}

/* Curves are shifted apart on an axis of categories, so that their markers do not overlap. */
static double shifted_x(const struct chart *chart, size_t curve, const struct chart_point *point)
{
	double count = (double)chart->curve_count;

	if (chart->x.kind != QUANTITY_TEXT)
		return point->x.value;
	double step = chart->boxes ? GROUP_WIDTH / count
				   : fmin(0.6 / count,
					  0.14 * (chart->x.max - chart->x.min) / chart->x.cm);

	return point->x.value + step * ((double)curve - (count - 1) / 2);
}

/* Writes the percentage of unsuccessful operations above a bar's arrow and whisker, at `x` cm. */
static void label_unsuccessful(const struct chart *chart, const struct layout *layout, double x,
			       struct statistic top, double fraction, struct chart_labels *labels)
{
	const double tip = fmax(chart_axis_cm(&chart->y, top.value) + ARROW_CM,
				chart_axis_cm(&chart->y, fmax(top.value, top.high)));
	const double y = fmin(fmax(tip, 0), layout->panel - PERCENT_CM);
	struct chart_label label = {.x = x, .y = layout->bottom + y + 0.2, .align = CHART_CENTER};
	char text[16] = "<0.1%";

	if (fraction >= 0.001)
		snprintf(text, sizeof(text), "%.*f%%", fraction < 0.1, 100 * fmin(fraction, 0.99));
	if (chart_text_cm(text) > bar_pitch_cm(chart))
		label = (struct chart_label){
			.x = x, .y = layout->bottom + y + 0.05, .align = CHART_LEFT, .angle = 90};
	chart_labels_add(labels, label, text, INFINITY);
}

/* Names the stacked bars. Marks each missing bar, which would otherwise look like 0. */
static void label_bars(const struct chart *chart, const struct layout *layout,
		       struct chart_labels *labels)
{
	struct chart_label label = {.y = layout->bottom - 0.3, .align = CHART_CENTER};
	struct chart_label missing = {.y = layout->bottom + 0.1, .align = CHART_LEFT, .angle = 90};

	if (layout->upright_names)
		label = (struct chart_label){
			.y = layout->bottom - 0.17, .align = CHART_RIGHT, .angle = 90};
	for (size_t i = 0; chart->boxes && !chart->bands && i < chart->curve_count; i++)
		for (size_t p = 0; p < chart->curves[i].markers.count; p++) {
			double x = shifted_x(chart, i, &chart->curves[i].markers.list[p]);
			struct statistic top = chart->curves[i].markers.list[p].y;
			double unsuccessful = chart->stacked
						      ? chart->curves[i].stacks[p].unsuccessful
						      : 0;

			label.x = missing.x = layout->left + chart_axis_cm(&chart->x, x);
			if (isnan(top.value))
				chart_labels_add(labels, missing,
						 unsuccessful > 0 ? "all timed out or failed"
								  : "no value",
						 INFINITY);
			else if (unsuccessful > 0)
				label_unsuccessful(chart, layout, label.x, top, unsuccessful,
						   labels);
			if (layout->bar_names > 0)
				chart_labels_add(labels, label, chart->curves[i].label,
						 BAR_NAME_CM);
		}
}

/* A remark stands upright above its marker, or below it if the marker is high. */
static void label_remarks(const struct chart *chart, const struct layout *layout,
			  struct chart_labels *labels)
{
	for (size_t i = 0; i < chart->curve_count; i++)
		for (size_t p = 0; p < chart->curves[i].markers.count; p++) {
			const struct chart_point *point = &chart->curves[i].markers.list[p];
			const double x = chart_axis_cm(&chart->x, shifted_x(chart, i, point));
			const double y = fmax(chart_axis_cm(&chart->y, point->y.value), 0);

			if (!point->remark || isnan(point->y.value) ||
			    !(x >= 0 && x <= chart->x.cm + 1e-9 && y <= layout->panel + 1e-9))
				continue;
			const bool is_below = y + chart_text_cm(point->remark) + 0.3 >
					      layout->panel;

			chart_labels_add(labels,
					 (struct chart_label){
						 .x = layout->left + x,
						 .y = layout->bottom + y + (is_below ? -0.2 : 0.2),
						 .align = is_below ? CHART_RIGHT : CHART_LEFT,
						 .angle = 90},
					 point->remark, INFINITY);
		}
}

static void write_labels(const struct chart *chart, struct layout *layout, FILE *out)
{
	struct chart_labels labels = {NULL, 0};
	char title[SWEEP_LABEL_MAX];

	chart_axis_title(&chart->x, title);
	chart_labels_add(&labels,
			 (struct chart_label){.x = layout->left + chart->x.cm / 2,
					      .y = 0.35 + LEGEND_ROW_CM * layout->rows,
					      .align = CHART_CENTER},
			 title, chart->x.cm + 2 * CHART_RIGHT_CM);
	if (chart->title[0])
		chart_labels_add(&labels,
				 (struct chart_label){.x = layout->left + chart->x.cm / 2,
						      .y = 0.25,
						      .align = CHART_CENTER},
				 chart->title, chart->x.cm + 2 * CHART_RIGHT_CM);
	chart_axis_title(&chart->y, title);
	/* A title that is longer than the panel extends downwards. */
	double length = fmin(chart_text_cm(title), layout->panel + TITLE_OVERHANG_CM);
	double middle = layout->bottom + fmin(layout->panel / 2, layout->panel + 0.2 - length / 2);

	chart_labels_add(
		&labels,
		(struct chart_label){.x = 0.4, .y = middle, .align = CHART_CENTER, .angle = 90},
		title, length);
	if (chart->bands) {
		write_shade(chart, out);
		write_onsets(chart, layout, &labels, out);
	}
	label_bars(chart, layout, &labels);
	label_remarks(chart, layout, &labels);
	chart_axis_label_values(&chart->x, layout->left, layout->bottom - layout->bar_names,
				&labels);
	for (unsigned key = 0; key < KEYS; key++) {
		double x = layout->keys[key].x + (key == KEY_TITLE ? 0 : SAMPLE_CM + 0.1);

		if (layout->keys[key].shown)
			chart_labels_add(&labels,
					 (struct chart_label){.x = x, .y = key_y(layout, key)},
					 key_text(chart, key), layout->width - x);
	}
	chart_labels_write(&labels, layout->prefix, out);
}

static void write_key(const struct layout *layout, unsigned key, const char *block, FILE *out)
{
	char name[64];

	snprintf(name, sizeof(name), "%s%s", layout->prefix, block);
	begin_block(out, name, "x (cm), y (cm) and length (cm) of the sample in the legend");
	if (layout->keys[key].shown)
		fprintf(out, "%.3f %.3f %.3f\n", layout->keys[key].x, key_y(layout, key),
			SAMPLE_CM);
	end_block(out);
}

/* The sample has a stripe in the colour of each curve of the set `curves`. */
static void write_striped_key(const struct layout *layout, unsigned key, const char *block,
			      unsigned curves, FILE *out)
{
	const double length = 0.8 * SAMPLE_CM / fmax(count_bits(curves), 1);
	double x = layout->keys[key].x + 0.1 * SAMPLE_CM;
	char name[64];

	snprintf(name, sizeof(name), "%s%s", layout->prefix, block);
	begin_block(out, name, "x (cm), y (cm), length (cm) and curve of a stripe in the legend");
	for (unsigned i = 0; curves >> i; i++)
		if (curves >> i & 1) {
			fprintf(out, "%.3f %.3f %.3f %u\n", x, key_y(layout, key), length, i + 1);
			x += length;
		}
	end_block(out);
}

/* ---- Data ------------------------------------------------------------------------------------ */

static void write_xy(const struct chart *chart, double x, double y, FILE *out)
{
	fprintf(out, "%.9g %.9g", x / chart->x.unit.size, y / chart->y.unit.size);
}

static void write_markers(const struct chart *chart, size_t curve, bool bounds, FILE *out)
{
	const struct chart_points *markers = &chart->curves[curve].markers;

	begin_curve_block(chart, out, bounds ? "bounds" : "points", curve,
			  "x, y, 95% interval of y (low, high), of x (low, high), runs, censored "
			  "runs; in the units of the axes");
	for (size_t i = 0; i < markers->count; i++) {
		const struct chart_point *point = &markers->list[i];
		const double limits[] = {point->y.low, point->y.high, point->x.low, point->x.high};

		if (is_bound(point) != bounds)
			continue;
		write_xy(chart, shifted_x(chart, curve, point), point->y.value, out);
		for (unsigned l = 0; l < 4; l++)
			if (isnan(limits[l]))
				fputs(" NaN", out);
			else
				fprintf(out, " %.9g",
					limits[l] / (l < 2 ? chart->y : chart->x).unit.size);
		fprintf(out, " %zu %zu\n", point->y.count, point->y.censored);
	}
	end_block(out);
}

static double half_bar_width(const struct chart *chart)
{
	return 0.45 * GROUP_WIDTH / (double)chart->curve_count;
}

/* A symbol at the foot of a bar tells the curves apart without colour. A small bar has none. */
static void write_boxes(const struct chart *chart, size_t curve, FILE *out)
{
	const struct chart_points *markers = &chart->curves[curve].markers;
	const struct chart_axis *y = &chart->y;
	double half = half_bar_width(chart);
	bool wide = chart_axis_cm(&chart->x, chart->x.min + 2 * half) > 2 * MARKER_CM;

	begin_curve_block(chart, out, "boxes", curve,
			  "x, y of the symbol, left, right, bottom, top, 1 if it has the symbol");
	for (size_t i = 0; chart->boxes && !chart->stacked && i < markers->count; i++) {
		double x = shifted_x(chart, curve, &markers->list[i]);
		double top = markers->list[i].y.value;

		if (!(top >= y->min))
			continue;
		bool marked = wide && chart->curve_count > 1 &&
			      chart_axis_cm(y, top) > 4 * MARKER_CM;

		write_xy(chart, x, marked ? chart_axis_value(y, 2 * MARKER_CM) : y->min, out);
		fprintf(out, " %.9g %.9g %.9g %.9g %d\n", x - half, x + half, y->min / y->unit.size,
			fmin(top, y->max) / y->unit.size, marked);
	}
	end_block(out);
}

/* Writes one part of all stacked bars, and its key. */
static void write_part(const struct chart *chart, const struct layout *layout, unsigned part,
		       FILE *out)
{
	const double unit = chart->y.unit.size;
	char text[80];

	snprintf(text, sizeof(text), "x, %s, left, right, bottom, top, curve",
		 path_part_titles[part]);
	begin_numbered_block(chart, out, "part", part, text);
	for (size_t i = 0; i < chart->curve_count; i++)
		for (size_t p = 0; p < chart->curves[i].markers.count; p++) {
			const struct chart_stack *stack = &chart->curves[i].stacks[p];
			const double *parts = stack->parts;
			const double x = shifted_x(chart, i, &chart->curves[i].markers.list[p]) /
					 chart->x.unit.size;
			const double half = chart->bands ? stack->width / 2 / chart->x.unit.size
							 : half_bar_width(chart);
			double below = 0;

			for (unsigned lower = 0; lower < part; lower++)
				below += parts[lower];
			if (parts[part] > 0)
				fprintf(out, "%.9g %.9g %.9g %.9g %.9g %.9g %zu\n", x,
					parts[part] / unit, x - half, x + half, below / unit,
					(below + parts[part]) / unit, i + 1);
		}
	end_block(out);
	snprintf(text, sizeof(text), "key-part-%02u", part + 1);
	write_key(layout, KEY_PART + part, text, out);
}

/* Writes a vector between two positions that are in cm from the panel's corner. */
static void write_vector(const struct chart *chart, const double from[2], const double to[2],
			 FILE *out)
{
	double x = chart_axis_value(&chart->x, from[0]), y = chart_axis_value(&chart->y, from[1]);

	write_xy(chart, x, y, out);
	fputc(' ', out);
	write_xy(chart, chart_axis_value(&chart->x, to[0]) - x,
		 chart_axis_value(&chart->y, to[1]) - y, out);
	fputc('\n', out);
}

/* Stores a marker's position in cm. A difference without any bound is marked at 0. Returns false if
 * the position is outside the panel. */
static bool locate(const struct chart *chart, size_t curve, const struct chart_point *point,
		   double at[2])
{
	at[0] = chart_axis_cm(&chart->x, shifted_x(chart, curve, point));
	at[1] = chart_axis_cm(&chart->y,
			      point->y.censoring == CENSORED_BOTH_WAYS ? 0 : point->y.value);
	return at[0] >= 0 && at[0] <= chart->x.cm + 1e-9 && at[1] >= 0 &&
	       at[1] <= chart->y.cm + 1e-9;
}

/* A limit that is infinite or outside the panel has no cap. */
static void write_bar(const struct chart *chart, const struct statistic *statistic, unsigned along,
		      const double at[2], FILE *out)
{
	const struct chart_axis *axis = along ? &chart->y : &chart->x;
	double ends[2][2] = {{at[0], at[1]}, {at[0], at[1]}};

	if (isnan(statistic->value) || !(statistic->low < statistic->high) ||
	    chart_axis_cm(axis, statistic->high) - chart_axis_cm(axis, statistic->low) < MARKER_CM)
		return;
	for (unsigned i = 0; i < 2; i++) {
		double limit = i ? statistic->high : statistic->low;
		bool hidden = statistic->censoring == (i ? CENSORED_AT_LEAST : CENSORED_AT_MOST) &&
			      isinf(limit); /* The arrow replaces this half. */
		bool inside = limit >= axis->min && limit <= axis->max;

		if (!hidden)
			ends[i][along] = inside ? chart_axis_cm(axis, limit) : i * axis->cm;
		double cap[2][2] = {{ends[i][0], ends[i][1]}, {ends[i][0], ends[i][1]}};

		cap[0][!along] -= 0.05;
		cap[1][!along] += 0.05;
		if (inside)
			write_vector(chart, cap[0], cap[1], out);
	}
	write_vector(chart, ends[0], ends[1], out);
}

static void write_arrow(const struct chart *chart, enum censoring censoring, unsigned along,
			const double at[2], FILE *out)
{
	for (unsigned up = 0; censoring && up < 2; up++) {
		double to[2] = {at[0], at[1]};

		to[along] += up ? ARROW_CM : -ARROW_CM;
		if (censoring != (up ? CENSORED_AT_MOST : CENSORED_AT_LEAST))
			write_vector(chart, at, to, out);
	}
}

static void write_decorations(const struct chart *chart, size_t curve, bool arrows, FILE *out)
{
	const struct chart_points *markers = &chart->curves[curve].markers;
	double at[2];

	begin_curve_block(chart, out, arrows ? "arrows" : "bars", curve, "x, y, dx, dy");
	for (size_t i = 0; i < markers->count; i++)
		for (unsigned along = 0; along < 2 && locate(chart, curve, &markers->list[i], at);
		     along++) {
			const struct statistic *statistic = along ? &markers->list[i].y
								  : &markers->list[i].x;

			if (arrows)
				write_arrow(chart, statistic->censoring, along, at, out);
			else
				write_bar(chart, statistic, along, at, out);
		}
	end_block(out);
}

static void write_unbounded(const struct chart *chart, size_t curve, FILE *out)
{
	const struct chart_points *markers = &chart->curves[curve].markers;

	begin_curve_block(chart, out, "unbounded", curve,
			  "x, 0: the markers of differences that have no estimate");
	for (size_t i = 0; i < markers->count; i++)
		if (markers->list[i].y.censoring == CENSORED_BOTH_WAYS) {
			write_xy(chart, shifted_x(chart, curve, &markers->list[i]), 0, out);
			fputc('\n', out);
		}
	end_block(out);
}

/* A segment is dotted if one of its ends is only a bound. A blank line separates two lines. */
static void write_connections(const struct chart *chart, size_t curve, bool dotted, FILE *out)
{
	const struct chart_points *markers = &chart->curves[curve].markers;
	size_t written = 0; /* One past the last marker that was written. */

	for (size_t i = 1; chart->connect && i < markers->count; i++) {
		const struct chart_point *from = &markers->list[i - 1], *to = &markers->list[i];

		if (isnan(from->x.value + from->y.value + to->x.value + to->y.value) ||
		    (is_bound(from) || is_bound(to)) != dotted)
			continue;
		if (written != i) {
			fputs(written ? "\n" : "", out);
			write_xy(chart, shifted_x(chart, curve, from), from->y.value, out);
			fputc('\n', out);
		}
		write_xy(chart, shifted_x(chart, curve, to), to->y.value, out);
		fputc('\n', out);
		written = i + 1;
	}
}

static void write_line(const struct chart *chart, const struct chart_points *line, FILE *out)
{
	for (size_t i = 0; i < line->count; i++) {
		const struct statistic *y = &line->list[i].y;

		if (isnan(y->value)) { /* One blank line interrupts the line. */
			fputs(i && !isnan(line->list[i - 1].y.value) ? "\n" : "", out);
			continue;
		}
		write_xy(chart, line->list[i].x.value, y->value, out);
		if (chart->bands && isfinite(y->high))
			fprintf(out, " %.9g %.9g", y->low / chart->y.unit.size,
				y->high / chart->y.unit.size);
		else if (chart->bands && line->list[i].y.count)
			fputs(" NaN NaN", out);
		fputc('\n', out);
	}
}

/* A dense reference, such as a CDF, has markers on only some points, so that its line shows. */
static void write_reference_markers(const struct chart *chart, size_t curve, FILE *out)
{
	const struct chart_points *points = &chart->curves[curve].reference;
	const double gap_cm = points->count > 16 ? 1.2 : 0;
	double last[2] = {INFINITY, INFINITY};

	begin_curve_block(chart, out, "open", curve, "x, y: the markers of the reference");
	for (size_t i = 0; i < points->count; i++) {
		const double x = points->list[i].x.value, y = points->list[i].y.value;
		const double at[2] = {chart_axis_cm(&chart->x, x), chart_axis_cm(&chart->y, y)};

		if (!isfinite(at[0] + at[1]) || hypot(at[0] - last[0], at[1] - last[1]) < gap_cm)
			continue;
		write_xy(chart, x, y, out);
		fputc('\n', out);
		memcpy(last, at, sizeof(last));
	}
	end_block(out);
}

/* Each curve has a row above the panel. */
static void write_outages(const struct chart *chart, const struct layout *layout, size_t curve,
			  FILE *out)
{
	const struct chart_points *ends = &chart->curves[curve].outages;
	const struct chart_axis *x = &chart->x;

	begin_curve_block(chart, out, "outages", curve, "from, to; x (cm), y (cm), length (cm)");
	for (size_t i = 0; i < ends->count; i += 2) {
		double from = fmax(ends->list[i].x.value, x->min);
		double to = fmin(ends->list[i + 1].x.value, x->max);

		if (from < to)
			fprintf(out, "%.9g %.9g %.3f %.3f %.3f\n", from / x->unit.size,
				to / x->unit.size, layout->left + chart_axis_cm(x, from),
				layout->bottom + layout->panel +
					OUTAGE_ROW_CM * (double)(chart->curve_count - curve),
				chart_axis_cm(x, to) - chart_axis_cm(x, from));
	}
	end_block(out);
}

static void write_curve(const struct chart *chart, const struct layout *layout, size_t curve,
			FILE *out)
{
	char name[40];

	write_markers(chart, curve, false, out);
	write_markers(chart, curve, true, out);
	write_unbounded(chart, curve, out);
	write_boxes(chart, curve, out);
	write_outages(chart, layout, curve, out);
	begin_curve_block(chart, out, "line", curve,
			  chart->bands ? "x, y, 95% interval of y (low, high)" : "x, y");
	write_line(chart, &chart->curves[curve].line, out);
	write_connections(chart, curve, false, out);
	end_block(out);
	begin_curve_block(chart, out, "dotted", curve, "x, y");
	write_connections(chart, curve, true, out);
	end_block(out);
	begin_curve_block(chart, out, "reference", curve, "x, y");
	write_line(chart, &chart->curves[curve].reference, out);
	end_block(out);
	write_reference_markers(chart, curve, out);
	write_decorations(chart, curve, false, out);
	write_decorations(chart, curve, true, out);
	snprintf(name, sizeof(name), "key-%02zu", curve + 1);
	write_key(layout, (unsigned)curve, name, out);
}

static unsigned hue_of(const struct chart *chart, size_t curve)
{
	return chart->curves[curve].hue ? chart->curves[curve].hue
					: (unsigned)curve % CHART_HUES + 1;
}

/* Curves of one colour differ in their shapes. */
static void write_styles(const struct chart *chart, FILE *script)
{
	fputs("hues = '", script);
	for (size_t i = 0; i < chart->curve_count; i++)
		fprintf(script, " %u", hue_of(chart, i));
	fputs("'\nforms = '", script);
	for (size_t i = 0; i < chart->curve_count; i++) {
		size_t form = hue_of(chart, i);

		for (size_t earlier = 0; earlier < i; earlier++)
			form += hue_of(chart, earlier) == hue_of(chart, i);
		fprintf(script, " %zu", form);
	}
	fputs("'\n", script);
}

void chart_write(struct chart *chart, bool column, FILE *data, FILE *script)
{
	struct layout layout = lay_out(chart, column);
	size_t measured = 0;
	bool lines = chart->connect;

	for (size_t i = 0; i < chart->curve_count; i++) {
		const struct chart_curve *curve = &chart->curves[i];

		write_curve(chart, &layout, i, data);
		lines |= curve->line.count > 0;
		if (curve->markers.count || curve->line.count || !curve->reference.count)
			measured = i + 1;
	}
	for (unsigned part = 0; chart->stacked && part < PATH_PARTS; part++)
		write_part(chart, &layout, part, data);
	write_key(&layout, KEY_REFERENCE, "key-reference", data);
	write_key(&layout, KEY_BOUND, "key-censored", data);
	write_striped_key(&layout, KEY_BAND, "key-band", curves_with_bands(chart), data);
	write_key(&layout, KEY_FAULT, "key-fault", data);
	write_striped_key(&layout, KEY_OUTAGE, "key-outage", curves_with_outages(chart), data);
	write_labels(chart, &layout, data);
	fprintf(script, "left = %g\nhas_bands = %d\n", layout.left, chart->bands);
	if (layout.top > 0) /* The highest of all panels. */
		fprintf(script, "top = exists('top') && top > %g ? top : %g\n", layout.top + 0.3,
			layout.top + 0.3);
	fprintf(script, "curves = %zu\nmeasured = %zu\nbottom = %g\npanel = %g\n",
		chart->curve_count, measured, layout.bottom, layout.panel);
	fprintf(script, "has_lines = %d\nhas_zero_line = %d\nx_grid = %d\n", lines,
		chart->y.signed_values, !chart->x.parameter);
	fprintf(script, "has_boxes = %d\nright = %g\n", chart->boxes, CHART_RIGHT_CM);
	fprintf(script, "parts = %d\n", chart->stacked ? PATH_PARTS : 0);
	fprintf(script, "is_percentage = %d\n", chart->y.kind == QUANTITY_FRACTION);
	write_styles(chart, script);
	chart_axis_write(&chart->x, 'x', script);
	chart_axis_write(&chart->y, 'y', script);
	if (chart->panel)
		fprintf(script, "do for [v in panel_variables] { eval v.'_%u = '.v }\n",
			chart->panel);
}
