/* See chart_axis.h. */
#include "sim/results/sweep/chart_axis.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/results/plots/picture.h"

#define SLANTED_LABEL_CM 2.4 /* The longest label that is slanted. */
#define LABEL_HEIGHT_CM  0.27
#define LABEL_LINE_CM    0.33
enum { SLANT_DEGREES = 40, UPRIGHT_DEGREES = 90 };

/* ---- Text ------------------------------------------------------------------------------------ */

static bool continues_character(char byte)
{
	return ((unsigned char)byte & 0xC0) == 0x80;
}

/* The widths are those of DejaVu Sans, the widest font that replaces Helvetica in practice. */
double chart_text_cm(const char *text)
{
	double cm = 0;

	for (; *text; text++)
		if (!continues_character(*text))
			cm += strchr(" .,:;()/-ijlrtf", *text) ? 0.1
			      : strchr("mwMW%", *text)         ? 0.26
			      : (unsigned char)*text >= 0xE3   ? 0.29 /* From U+3000: CJK. */
			      : *text >= 'a' && *text <= 'z'   ? 0.17
			      : *text >= 'A' && *text <= 'Z'   ? 0.2
							       : 0.18;
	return cm;
}

/* `text` must have space for three more bytes. */
static void cut_off(char *text, double room)
{
	static const char dots[] = "...";
	size_t length = strlen(text);

	if (chart_text_cm(text) <= room + 1e-6)
		return;
	while (length && chart_text_cm(text) + chart_text_cm(dots) > room) {
		while (--length && continues_character(text[length]))
			continue;
		text[length] = '\0';
	}
	memcpy(text + length, dots, sizeof(dots));
}

void chart_labels_add(struct chart_labels *labels, struct chart_label label, const char *text,
		      double room)
{
	snprintf(label.text, sizeof(label.text) - 3, "%s", text);
	cut_off(label.text, room);
	labels->list = array_reserve(labels->list, labels->count, 1, sizeof(*labels->list));
	labels->list[labels->count++] = label;
}

void chart_labels_write(struct chart_labels *labels, const char *prefix, FILE *out)
{
	static const char *const blocks[] = {"text-left", "text-center", "text-right"};

	for (unsigned align = 0; align < CHART_ALIGNMENTS; align++) {
		char name[64];

		snprintf(name, sizeof(name), "%s%s", prefix, blocks[align]);
		begin_block(out, name, "x (cm), y (cm), text, angle, colour");
		for (size_t i = 0; i < labels->count; i++) {
			const struct chart_label *label = &labels->list[i];

			if (label->align != align || !label->text[0])
				continue;
			fprintf(out, "%.3f %.3f \"", label->x, label->y);
			plot_write_label(out, label->text, strlen(label->text));
			fprintf(out, "\" %d %d\n", label->angle, label->white ? 0xFFFFFF : 0);
		}
		end_block(out);
	}
	free(labels->list);
	*labels = (struct chart_labels){NULL, 0};
}

const char *chart_number(double value, int digits, char text[CHART_NUMBER_MAX])
{
	int decimals = value != 0 && isfinite(value) ? digits - 1 - (int)floor(log10(fabs(value)))
						     : 0;

	snprintf(text, CHART_NUMBER_MAX, "%.*f",
		 decimals < 0   ? 0
		 : decimals > 9 ? 9
				: decimals,
		 value + 0.0);
	return text;
}

/* ---- Ranges ---------------------------------------------------------------------------------- */

static struct chart_axis empty_axis(enum quantity_kind kind, const struct axis_options *options)
{
	return (struct chart_axis){.kind = kind,
				   .options = *options,
				   .skipped = -1,
				   .least = INFINITY,
				   .most = -INFINITY,
				   .least_positive = INFINITY};
}

struct chart_axis chart_axis_of_metric(const struct sweep_metric *metric,
				       const struct axis_options *options)
{
	struct chart_axis axis = empty_axis(metric->kind, options);

	axis.from_zero = metric->kind != QUANTITY_FRACTION;
	axis.log_ratio = metric->kind == QUANTITY_DURATION ? 30 : 0;
	snprintf(axis.title, sizeof(axis.title), "%s", metric->title);
	return axis;
}

struct chart_axis chart_axis_of_parameter(const struct sweep_plot_parameter *parameter,
					  bool categories, int skipped,
					  const struct axis_options *options)
{
	bool numeric = !categories && sweep_parameter_is_numeric(parameter);
	struct chart_axis axis = empty_axis(
		numeric ? sweep_parameter_kind(parameter) : QUANTITY_TEXT, options);

	axis.parameter = parameter;
	axis.skipped = skipped;
	axis.log_ratio = 16;
	sweep_parameter_title(parameter, axis.title);
	for (size_t i = 0; i < parameter->value_count; i++)
		if ((int)i != skipped)
			chart_axis_include(&axis, chart_axis_place(&axis, i));
	return axis;
}

double chart_axis_place(const struct chart_axis *axis, size_t value)
{
	if (axis->kind != QUANTITY_TEXT)
		return quantity_parse(axis->parameter->values[value]).value;
	return (double)(value - (axis->skipped >= 0 && (int)value > axis->skipped));
}

void chart_axis_include(struct chart_axis *axis, double value)
{
	if (!isfinite(value))
		return;
	axis->least = fmin(axis->least, value);
	axis->most = fmax(axis->most, value);
	if (value > 0)
		axis->least_positive = fmin(axis->least_positive, value);
}

/* Equal steps suit a linear axis, however large the ratio of the ends is. */
static bool is_evenly_spaced(const struct chart_axis *axis)
{
	size_t upper_half = 0;

	for (size_t i = 0; axis->parameter && i < axis->parameter->value_count; i++)
		upper_half += 2 * chart_axis_place(axis, i) > axis->least + axis->most;
	return axis->parameter && axis->parameter->value_count > 3 &&
	       5 * upper_half >= 2 * axis->parameter->value_count;
}

static bool wants_log(const struct chart_axis *axis)
{
	const struct axis_options *options = &axis->options;
	double least = options->has_range ? options->range[0] : axis->least;
	double most = options->has_range ? options->range[1] : axis->most;

	if (options->scale != AXIS_SCALE_AUTO)
		return options->scale == AXIS_SCALE_LOG;
	return axis->log_ratio > 0 && least > 0 && most >= least * axis->log_ratio &&
	       !is_evenly_spaced(axis);
}

static void fit_log(struct chart_axis *axis, double margin)
{
	double least = isfinite(axis->least_positive) ? axis->least_positive : 1;
	double most = fmax(axis->most, least);
	/* A narrower range may contain only one numbered tick. */
	double widen = sqrt(fmax(5 * least / most, 1));
	double factor = fmax(pow(most / least, margin), widen);

	axis->min = least / factor;
	axis->max = most * factor;
}

static void fit_linear(struct chart_axis *axis, double margin)
{
	double least = axis->from_zero ? fmin(axis->least, 0) : axis->least;
	double most = axis->from_zero ? fmax(axis->most, 0) : axis->most;
	double span = most - least;

	if (span <= 1e-9 * fabs(most)) {
		span = axis->kind == QUANTITY_FRACTION   ? 0.01
		       : most != 0                       ? fabs(most)
		       : axis->kind == QUANTITY_DURATION ? 1e6
							 : 1;
		least -= least > 0 || axis->signed_values ? span : 0;
		most += axis->kind == QUANTITY_FRACTION && most == 1 ? 0 : span;
	}
	/* The axis ends at 0, unless a marker would lie on the frame. */
	bool ends_at_zero = !axis->signed_values && !axis->parameter && axis->least > 0 &&
			    least < margin * span;

	axis->min = ends_at_zero ? 0 : least - margin * span;
	axis->max = most + margin * span;
}

void chart_axis_fit(struct chart_axis *axis, double cm, double reserve)
{
	double free_cm = axis->tight ? 0 : fmax(reserve, 0.25);
	double margin = free_cm / (cm - 2 * free_cm);

	if (axis->least > axis->most)
		axis->least = axis->most = 0;
	axis->cm = cm;
	axis->log = axis->kind != QUANTITY_TEXT && wants_log(axis);
	if (axis->kind == QUANTITY_TEXT) {
		axis->min = -0.5;
		axis->max = axis->most + 0.5;
	} else if (axis->options.has_range) {
		axis->min = axis->options.range[0];
		axis->max = axis->options.range[1];
	} else if (axis->log) {
		fit_log(axis, margin);
	} else {
		fit_linear(axis, margin);
	}
	double largest = fmax(axis->max, -axis->min);

	axis->unit = axis->parameter ? sweep_parameter_unit(axis->parameter)
		     : axis->log     ? quantity_unit(axis->kind, 3 * sqrt(axis->min * axis->max))
				     : quantity_unit_of_ticks(axis->kind, largest / 10, largest);
	if (axis->kind == QUANTITY_TEXT)
		axis->unit.size = 1;
}

double chart_axis_cm(const struct chart_axis *axis, double value)
{
	return axis->cm * (axis->log ? log(value / axis->min) / log(axis->max / axis->min)
				     : (value - axis->min) / (axis->max - axis->min));
}

double chart_axis_value(const struct chart_axis *axis, double cm)
{
	return axis->log ? axis->min * pow(axis->max / axis->min, cm / axis->cm)
			 : axis->min + (axis->max - axis->min) * cm / axis->cm;
}

/* ---- Ticks and titles ------------------------------------------------------------------------ */

static bool shows_value(const struct chart_axis *axis, size_t value)
{
	double place = chart_axis_place(axis, value);

	return (int)value != axis->skipped && place >= axis->min && place <= axis->max;
}

void chart_axis_label(const struct chart_axis *axis, size_t value, char label[SWEEP_LABEL_MAX])
{
	char whole[SWEEP_LABEL_MAX];

	sweep_parameter_label(axis->parameter, value, false, whole);
	int start = axis->numbered ? snprintf(label, SWEEP_LABEL_MAX, "%zu: ", value + 1) : 0;

	snprintf(label + start, SWEEP_LABEL_MAX - 3 - (size_t)start, "%.*s",
		 (int)(strlen(whole) - axis->prefix - axis->suffix), whole + axis->prefix);
	if (axis->label_room > 0)
		cut_off(label, axis->label_room);
}

/* If labels are wrapped, ends `label` at the space nearest to its middle. Returns the second line.
 */
static const char *wrap_label(const struct chart_axis *axis, char *label)
{
	char *middle = label + strlen(label) / 2, *best = NULL;

	for (char *at = label; axis->wrapped && (at = strchr(at, ' ')); at++)
		if (!best || labs(at - middle) < labs(best - middle))
			best = at;
	if (best)
		*best = '\0';
	return best ? best + 1 : "";
}

static double label_cm(const struct chart_axis *axis, size_t value)
{
	char label[SWEEP_LABEL_MAX];

	chart_axis_label(axis, value, label);
	const char *rest = wrap_label(axis, label);

	return fmax(chart_text_cm(label), chart_text_cm(rest));
}

static double longest_label_cm(const struct chart_axis *axis)
{
	double longest = 0;

	for (size_t i = 0; i < axis->parameter->value_count; i++)
		longest = fmax(longest, (int)i != axis->skipped ? label_cm(axis, i) : 0);
	return longest;
}

/* Finds the whole words that all labels start with and end with. No label becomes empty. */
static void find_shared_ends(struct chart_axis *axis)
{
	char first[SWEEP_LABEL_MAX], other[SWEEP_LABEL_MAX];

	sweep_parameter_label(axis->parameter, 0, false, first);
	size_t length = strlen(first), shortest = length, prefix = length - 1, suffix = length - 1;

	for (size_t i = 1; i < axis->parameter->value_count; i++) {
		sweep_parameter_label(axis->parameter, i, false, other);
		size_t size = strlen(other), head = 0, tail = 0;

		while (head < prefix && head + 1 < size && first[head] == other[head])
			head++;
		while (tail < suffix && tail + 1 < size &&
		       first[length - 1 - tail] == other[size - 1 - tail])
			tail++;
		prefix = head;
		suffix = tail;
		shortest = size < shortest ? size : shortest;
	}
	while (prefix && !strchr(" ([{=,:_-", first[prefix - 1]))
		prefix--;
	while (suffix &&
	       (prefix + suffix >= shortest || !strchr(" )]},_-", first[length - suffix])))
		suffix--;
	axis->prefix = prefix;
	axis->suffix = suffix;
}

void chart_axis_shorten_labels(struct chart_axis *axis, double room)
{
	if (longest_label_cm(axis) <= room)
		return;
	if (axis->parameter->value_count > 1)
		find_shared_ends(axis);
	axis->numbered = axis->parameter->value_count > 1 && longest_label_cm(axis) > room;
	axis->label_room = room;
}

void chart_axis_describe_labels(const struct chart_axis *axis, FILE *out)
{
	char label[SWEEP_LABEL_MAX];
	const char *separator = ":";

	if (axis->label_room <= 0)
		return;
	fprintf(out, "Shortened labels of %s", axis->title);
	for (size_t i = 0; i < axis->parameter->value_count; i++) {
		if ((int)i == axis->skipped)
			continue;
		chart_axis_label(axis, i, label);
		fprintf(out, "%s \"%s\" is %s", separator, label, axis->parameter->values[i]);
		separator = ";";
	}
	fputs(".\n", out);
}

/* Returns true if the labels of all values fit side by side. */
static bool labels_fit(const struct chart_axis *axis)
{
	size_t count = axis->parameter->value_count;

	if ((double)count * LETTER_CM > axis->cm)
		return false;
	for (size_t i = 0; i < count; i++) {
		double at = chart_axis_cm(axis, chart_axis_place(axis, i));

		if (shows_value(axis, i) && at + label_cm(axis, i) / 2 > axis->cm + CHART_RIGHT_CM)
			return false;
		for (size_t j = 0; j < i && shows_value(axis, i); j++)
			if (shows_value(axis, j) &&
			    fabs(at - chart_axis_cm(axis, chart_axis_place(axis, j))) <
				    (label_cm(axis, i) + label_cm(axis, j)) / 2 + 0.12)
				return false;
	}
	return true;
}

/* The least distance along the axis between labels at this angle. */
static double label_pitch_cm(int degrees)
{
	return LABEL_HEIGHT_CM / sin(degrees * M_PI / 180);
}

/* The angle of labels that do not fit side by side. Crowded ones are upright. */
static int label_degrees(const struct chart_axis *axis)
{
	double pitch = axis->cm / (axis->max - axis->min);

	return pitch < label_pitch_cm(SLANT_DEGREES) ? UPRIGHT_DEGREES : SLANT_DEGREES;
}

void chart_axis_fit_labels(struct chart_axis *axis, double left)
{
	if (axis->kind != QUANTITY_TEXT || labels_fit(axis))
		return;
	axis->wrapped = true;
	if (labels_fit(axis))
		return;
	axis->wrapped = false;
	/* The first slanted label must end inside the image. */
	double room = (left + chart_axis_cm(axis, 0)) / cos(label_degrees(axis) * M_PI / 180);

	chart_axis_shorten_labels(axis, fmin(SLANTED_LABEL_CM, room));
}

/* Reference data can extend the axis far beyond the parameter's values. */
static bool values_span(const struct chart_axis *axis)
{
	double first = axis->cm, last = 0;

	for (size_t i = 0; i < axis->parameter->value_count; i++) {
		first = fmin(first, chart_axis_cm(axis, chart_axis_place(axis, i)));
		last = fmax(last, chart_axis_cm(axis, chart_axis_place(axis, i)));
	}
	return !(chart_axis_cm(axis, axis->most) > last + 1 ||
		 chart_axis_cm(axis, axis->least) < first - 1);
}

static bool ticks_are_values(const struct chart_axis *axis)
{
	return axis->parameter &&
	       (axis->kind == QUANTITY_TEXT || (labels_fit(axis) && values_span(axis)));
}

void chart_axis_title(const struct chart_axis *axis, char title[SWEEP_LABEL_MAX])
{
	const char *name = axis->options.title ? axis->options.title : axis->title;
	const char *unit = axis->unit.name;

	if (axis->kind == QUANTITY_RATE &&
	    (!axis->parameter || !strcmp(axis->title, "offered load")))
		unit = "operations/s";
	if (axis->kind == QUANTITY_FRACTION && axis->signed_values)
		unit = "percentage points";
	if ((axis->kind == QUANTITY_SIZE || axis->kind == QUANTITY_BANDWIDTH) && axis->parameter &&
	    !ticks_are_values(axis))
		unit = quantity_unit(axis->kind, 0).name;
	if (!*unit || !*name || (axis->options.title && name[strlen(name) - 1] == ')'))
		snprintf(title, SWEEP_LABEL_MAX, "%s", name);
	else
		snprintf(title, SWEEP_LABEL_MAX, "%.170s (%.20s)", name, unit);
}

double chart_axis_step(const struct chart_axis *axis, double least_cm)
{
	double least = (axis->max - axis->min) / axis->unit.size * least_cm / axis->cm;
	double power = pow(10, floor(log10(least)));

	return axis->unit.size * power *
	       (least <= power       ? 1
		: least <= 2 * power ? 2
		: least <= 5 * power ? 5
				     : 10);
}

static void write_linear_ticks(const struct chart_axis *axis, char name, FILE *out)
{
	double step = chart_axis_step(axis, name == 'x' ? (axis->tight ? 0.7 : 1.0) + axis->cm / 30
							: 0.6);
	double first = ceil(axis->min / step - 1e-9);

	fprintf(out, "%c_ticks = '", name);
	for (int i = 0; i < 100 && (first + i) * step <= axis->max + 1e-9 * step; i++) {
		double value = (first + i) * step + 0.0;

		if (axis->kind != QUANTITY_FRACTION || value <= 1 + 1e-9)
			fprintf(out, "%s%.10g", i ? ", " : "", value / axis->unit.size);
	}
	fputs("'\n", out);
}

void chart_axis_write(const struct chart_axis *axis, char name, FILE *out)
{
	double size = axis->unit.size;
	const char *comma = "";

	fprintf(out, "%c_least = %.10g\n%c_most = %.10g\n%c_log = %d\n", name, axis->min / size,
		name, axis->max / size, name, axis->log);
	if (!ticks_are_values(axis)) {
		if (axis->log)
			write_ticks(name, axis->min / size, axis->max / size, axis->cm, out);
		else
			write_linear_ticks(axis, name, out);
		return;
	}
	fprintf(out, "%c_ticks = '", name);
	for (size_t i = 0; i < axis->parameter->value_count; i++)
		if (shows_value(axis, i)) {
			fprintf(out, "%s\"\" %.10g", comma, chart_axis_place(axis, i) / size);
			comma = ", ";
		}
	fputs("'\n", out);
}

double chart_axis_extra_height(const struct chart_axis *axis)
{
	if (axis->kind != QUANTITY_TEXT || labels_fit(axis))
		return axis->wrapped ? LABEL_LINE_CM : 0;
	return fmax(longest_label_cm(axis) * sin(label_degrees(axis) * M_PI / 180) - 0.1, 0.01);
}

void chart_axis_label_values(const struct chart_axis *axis, double left, double bottom,
			     struct chart_labels *labels)
{
	bool slanted = !axis->wrapped && chart_axis_extra_height(axis) > 0;
	int degrees = slanted ? label_degrees(axis) : 0;
	char text[SWEEP_LABEL_MAX];
	double previous = -INFINITY;

	if (!ticks_are_values(axis))
		return;
	for (size_t i = 0; i < axis->parameter->value_count; i++) {
		double x = left + chart_axis_cm(axis, chart_axis_place(axis, i));

		if (!shows_value(axis, i) || (slanted && x - previous < label_pitch_cm(degrees)))
			continue;
		previous = x;
		chart_axis_label(axis, i, text);
		chart_labels_add(labels,
				 (struct chart_label){.x = x,
						      .y = bottom - 0.3 - LABEL_LINE_CM,
						      .align = CHART_CENTER},
				 wrap_label(axis, text), INFINITY);
		chart_labels_add(
			labels,
			(struct chart_label){.x = x + (degrees == SLANT_DEGREES ? 0.05 : 0),
					     .y = bottom - (slanted ? 0.22 : 0.3),
					     .align = slanted ? CHART_RIGHT : CHART_CENTER,
					     .angle = degrees},
			text, INFINITY);
	}
}
