/* See reference.h. */
#include "sim/results/sweep/reference.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/spelling.h"
#include "sim/tables/latencies.h"
#include "sim/tables/matrix.h"
#include "sim/tables/rates.h"

enum { SERIES_MAX = 256 };

struct column {
	enum quantity_kind kind; /* QUANTITY_TEXT for categories. */
	unsigned index;
	double unit; /* Of bare numbers, in the axis's base unit. 0 until the first one is read. */
	bool is_series; /* Its heading names a series, and `unit` is final. */
};

struct curve_reader {
	struct reference *reference;
	const struct plot_spec *spec;
	unsigned series; /* The index of that column. */
	struct column columns[2];
	struct chart_axis categories;
	const char *x_name; /* The key or metric of the x axis. */
	bool is_ambiguous;  /* No layout could be inferred. */
	bool assumes_long;  /* The first attempt has failed. */
};

/* Returns the size of a unit such as "ms", "K req/s", "%" or "KiB", or 0 if `kind` has no such
 * unit. */
static double unit_named_for(enum quantity_kind kind, const char *name)
{
	char text[TABLE_TEXT_SIZE + 2];
	long double period;

	if (kind == QUANTITY_DURATION)
		return (double)table_time_unit(name);
	if (kind == QUANTITY_RATE) {
		const double factor = (double)table_rate_suffix(name, &period);

		return period > 0 ? factor * 1e9 / (double)period : factor;
	}
	snprintf(text, sizeof(text), "1%s", strcasecmp(name, "percent") ? name : "%");
	char *canonical = spelling_canonical(TYPE_COUNT, text);
	const struct quantity one = quantity_parse(canonical);

	free(canonical);
	return one.kind == kind ? one.value : 0;
}

/* Returns the unit that a heading states, or 0 if a duration has none. Warns if it is doubtful. */
static double unit_of_heading(struct table *table, const struct column *column)
{
	const struct table_heading heading = table_heading(table, column->index);
	const char *doubt = *heading.refused ? heading.refused : heading.bracketed;
	double unit = 1;

	if (column->kind == QUANTITY_DURATION) {
		struct table_unit time = heading.duration.length ? heading.duration : heading.time;

		time.is_doubtful |= time.length > TABLE_SECOND && heading.kinds & WORD_LATENCY;
		table_warn_of_unit(table, column->index, time);
		unit = (double)time.length;
		doubt = "";
	} else if (column->kind == QUANTITY_RATE) {
		unit = heading.period ? 1e9 / (double)heading.period : 1;
		if (!heading.period && heading.time.length && heading.time.length != TABLE_SECOND)
			doubt = table_time_symbol(heading.time.length);
	} else if (*doubt) {
		const double size = unit_named_for(
			column->kind == QUANTITY_BANDWIDTH ? QUANTITY_SIZE : column->kind, doubt);

		unit = size > 0 ? size : 1;
		doubt = size > 0 ? "" : doubt;
	}
	if (*heading.multiplier || *doubt)
		table_warn(table, table->header.line,
			   "\"%s\" in the heading %s may state another unit; to select one, use a "
			   "heading "
			   "such as latency_ms, kops/s or cdf_percent",
			   *doubt ? doubt : heading.multiplier,
			   table_column_name(table, column->index).text);
	/* A heading such as "k" names a parameter. */
	return heading.words > 1 || column->kind == QUANTITY_RATE ? unit * (double)heading.factor
								  : unit;
}

static bool fail_cell(struct table *table, const struct column *column, const char *cause)
{
	return table_fail(table, table->row.line, "\"%.40s\" %s",
			  table_text(&table->row, column->index).text, cause);
}

bool reference_names_match(const char *a, const char *b)
{
	static const char number[] = "*[0-9][-.,][0-9]*";

	if (!fnmatch(number, a, 0) || !fnmatch(number, b, 0))
		return !strcasecmp(a, b);
	return table_names_match(a, b);
}

/* Returns the index of the parameter's value with this name, or -1. An exact match wins. */
static int value_named(const struct sweep_plot_parameter *parameter, const char *name)
{
	int found = -1;

	for (size_t i = 0; *name && i < parameter->value_count; i++) {
		if (sweep_parameter_matches(parameter, i, name))
			return (int)i;
		if (reference_names_match(parameter->values[i], name))
			found = (int)i;
	}
	return found;
}

/* An empty cell, and a category that the sweep does not have, give NAN. */
static bool read_cell(struct table *table, const struct chart_axis *categories,
		      struct column *column, double *value)
{
	const struct table_text cell = table_text(&table->row, column->index);
	struct table_number number;
	long double count;

	*value = NAN;
	if (column->kind == QUANTITY_TEXT && *cell.text) {
		const int found = value_named(categories->parameter, cell.text);

		if (found >= 0)
			*value = chart_axis_place(categories, (size_t)found);
		else
			table_warn(table, table->header.line,
				   "omitting \"%.40s\", which is not a value of %s", cell.text,
				   categories->parameter->key);
	}
	if (column->kind == QUANTITY_TEXT || table_is_missing(cell.text))
		return true;
	if (column->kind == QUANTITY_DURATION && table_parse_clock(cell.text, &count)) {
		*value = (double)(count * TABLE_SECOND);
	} else if (table_number_parse(cell.text, &number)) {
		if (!*number.suffix && column->unit == 0 && !column->is_series)
			column->unit = unit_of_heading(table, column);
		const double unit = *number.suffix ? unit_named_for(column->kind, number.suffix)
						   : column->unit;

		if (unit == 0)
			return fail_cell(table, column,
					 *number.suffix ? "has a unit that does not fit its axis"
							: "has no unit; accepted: a heading such "
							  "as latency_ms, or a cell such as 2.5ms");
		/* Release 1.5.0 accepted a decimal comma only with semicolons. */
		if (!table_value(table, column->index, &number,
				 number.ambiguous != MARK_COMMA || table->next.delimiter == ';',
				 &count))
			return false;
		*value = (double)count * unit;
	}
	if (!(*value >= 0 && *value <= (double)INT64_MAX))
		return fail_cell(table, column,
				 isnan(*value) ? "is not a number" : "is out of range");
	return column->kind != QUANTITY_FRACTION || *value <= 1.01 ||
	       fail_cell(table, column,
			 "is not a fraction from 0 to 1; for percentages, end the column's name "
			 "with _percent");
}

static struct reference_series *series_named(struct reference *reference, const char *name)
{
	assert(reference->series);
	for (size_t i = reference->count; i--;)
		if (!strncmp(reference->series[i].name, name, SWEEP_LABEL_MAX - 1))
			return &reference->series[i];
	if (reference->count == SERIES_MAX)
		return NULL;
	snprintf(reference->series[reference->count].name, SWEEP_LABEL_MAX, "%.*s",
		 SWEEP_LABEL_MAX - 1, name);
	return &reference->series[reference->count++];
}

/* Adds the current row's point to the series with this name. */
static bool read_point(struct table *table, struct curve_reader *reading, const char *name)
{
	double values[2];

	if (table->row.count > table->width && table_is_value(&table->row, table->width))
		table_warn(table, table->header.line,
			   "ignoring numbers beyond the last heading; quote a number that contains "
			   "a comma");
	for (unsigned i = 0; i < 2; i++)
		if (!read_cell(table, &reading->categories, &reading->columns[i], &values[i]))
			return false;
	struct reference_series *series = series_named(reading->reference, name);

	if (!series)
		return table_fail(table, table->row.line, "there are more than %d series",
				  SERIES_MAX);
	if (!isnan(values[0]) && !isnan(values[1]))
		chart_points_add(&series->points, chart_exact(values[0]), chart_exact(values[1]));
	return true;
}

/* ---- Layouts --------------------------------------------------------------------------------- */

/* Whether a heading is the last part of a key, with or without a unit. */
static bool heading_names(const struct table *table, unsigned column, const char *key)
{
	const char *dot = strrchr(key, '.'), *name = dot ? dot + 1 : key;
	const struct table_text heading = table_text(&table->header, column);

	return !strncasecmp(heading.text, name, strlen(name)) &&
	       strchr(" ([", heading.text[strlen(name)]);
}

/* Whether `name` is a value of a parameter that distinguishes or selects the plot's curves. */
static bool names_curve(const struct plot_spec *spec, const char *name)
{
	for (int i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++)
		if (i != spec->x && value_named(&spec->parameters[i], name) >= 0)
			return true;
	return false;
}

/* Splits a heading of the wide layout, such as "Raft (ms)" or "raft_ms", into a name and a unit. */
static struct column series_column(const struct table *table, const struct curve_reader *reading,
				   unsigned index, struct table_text *name)
{
	struct column column = {reading->columns[1].kind, index, .is_series = true};

	*name = table_text(&table->header, index);
	for (char *at = name->text;
	     !names_curve(reading->spec, name->text) && (at = strpbrk(at, " _([")); at++) {
		char unit[TABLE_TEXT_SIZE];

		snprintf(unit, sizeof(unit), "%s", at + strspn(at, " _(["));
		unit[strcspn(unit, ")]")] = '\0';
		/* The ends of "Raft 2" and "Plan B" are not units. */
		if (strlen(at) <= (*at == ' ' ? 2 : 1) || isdigit((unsigned char)*unit))
			continue;
		column.unit = unit_named_for(column.kind, unit);
		if (column.unit > 0) {
			*at = '\0';
			return column;
		}
	}
	column.is_series = !*table_text(&table->units, index).text;
	column.unit = column.is_series && column.kind != QUANTITY_DURATION;
	return column;
}

/* Each column with a heading is a series, except for the column `x`. */
static bool read_wide(struct table *table, struct curve_reader *reading, unsigned x)
{
	struct table_text name;

	reading->columns[0] = (struct column){reading->columns[0].kind, .index = x};
	for (unsigned i = 0; i < table->header.count; i++)
		table_survey(table, i);
	while (table_next_row(table))
		for (unsigned i = 0, count = 0; i < table->header.count; i++) {
			reading->columns[1] = series_column(table, reading, i, &name);
			if (i == x || !*name.text)
				continue;
			if (!read_point(table, reading, name.text))
				return false;
			if (++count > reading->reference->count)
				return table_fail(table, table->header.line,
						  "two columns name the series \"%.40s\"",
						  name.text);
		}
	return true;
}

/* x and y are the first two columns apart from the series, after any index or margin without a
 * heading. x is first, unless the second has its name. */
static bool read_long(struct table *table, struct curve_reader *reading)
{
	struct column *columns = reading->columns;
	unsigned next = 0;

	for (struct column *column = columns; column < columns + 2; column++) {
		while (next == reading->series ||
		       (next < reading->series && !table->header.list[next].size))
			next++;
		*column = (struct column){column->kind, .index = next++};
		table_survey(table, column->index);
	}
	if (heading_names(table, columns[1].index, reading->x_name) &&
	    !heading_names(table, columns[0].index, reading->x_name) &&
	    columns[0].kind != columns[1].kind) {
		columns[1].index = columns[0].index;
		columns[0].index = next - 1;
	}
	while (next <= table->header.count && !table_is_value(&table->header, next - 1) &&
	       table_next_row(table)) {
		if (table->row.count <= columns[1].index)
			return table_fail(table, table->row.line,
					  "expected three fields: series, x and y");
		if (!read_point(table, reading, table_text(&table->row, reading->series).text))
			return false;
	}
	return true;
}

/* Whether the first column looks like x, and not like series: no value repeats or names a curve. */
static bool starts_with_x(struct table *table, const struct curve_reader *reading)
{
	const struct table_cursor start = table->next;
	json_t *seen = json_object();
	bool is_x = true, are_curves = true;

	while (is_x && table_next_row(table)) {
		const struct table_text cell = table_text(&table->row, 0);

		is_x = reading->columns[0].kind == QUANTITY_TEXT
			       ? value_named(reading->categories.parameter, cell.text) >= 0
			       : table_is_value(&table->row, 0);
		is_x &= !json_object_get(seen, cell.text);
		are_curves &= names_curve(reading->spec, cell.text);
		json_object_set_new(seen, cell.text, json_true());
	}
	json_decref(seen);
	table->next = start;
	table->rows = 0;
	return is_x && !are_curves;
}

/* Returns REFERENCE_AUTO if a table without the heading `series` is ambiguous. */
static enum reference_layout infer_layout(struct table *table, const struct curve_reader *reading,
					  unsigned x)
{
	const bool x_is_named = heading_names(table, x, reading->x_name);
	struct table_text name;
	unsigned curves = 0;

	for (unsigned i = 0; i < table->header.count; i++) {
		series_column(table, reading, i, &name);
		curves += i != x && names_curve(reading->spec, name.text);
	}
	if (x_is_named && curves > 1)
		return REFERENCE_WIDE;
	if (!(x_is_named && !x) && !starts_with_x(table, reading))
		return REFERENCE_LONG;
	if (curves && !table_is_value(&table->header, x))
		return REFERENCE_WIDE;
	/* "year,clients,throughput" is long, but an empty heading may be that of an index. */
	return x == 1 && table->header.list[0].size ? REFERENCE_LONG : REFERENCE_AUTO;
}

static bool read_rows(struct table *table, void *context)
{
	struct curve_reader *reading = context;
	enum reference_layout layout = reading->spec->layout;
	unsigned x = 0; /* The column of x if the table is wide. */

	reference_free(reading->reference);
	reading->reference->series = array_new(SERIES_MAX, sizeof(struct reference_series));
	reading->series = 0;
	for (unsigned i = table->header.count; i--;)
		if (!strcasecmp(table_text(&table->header, i).text, "series")) {
			reading->series = i;
			layout = layout ? layout : REFERENCE_LONG;
		}
	for (unsigned i = 0; i < table->header.count; i++)
		if (heading_names(table, i, reading->x_name))
			x = i;
	if (reading->assumes_long) {
		layout = REFERENCE_LONG;
		table_warn(
			table, table->header.line,
			"assuming the columns series,x,y; add layout=long to the plot to confirm "
			"that, or layout=wide for the columns x,y1,y2,...");
	}
	if (!layout)
		layout = table->header.count > 1 ? infer_layout(table, reading, x) : REFERENCE_LONG;
	reading->is_ambiguous |= !layout;
	if (!layout)
		return table_fail(
			table, table->header.line,
			"the first column may hold x or the series; add layout=wide to the "
			"plot for the columns x,y1,y2,..., or layout=long for series,x,y");
	if (!(layout == REFERENCE_WIDE ? read_wide(table, reading, x) : read_long(table, reading)))
		return false;
	return reading->reference->count ||
	       table_fail(table, table->header.count ? table->header.line : 1,
			  "expected a header such as series,downtime_ms,cdf, and then one row per "
			  "point");
}

bool reference_parse(const char *text, const char *file, const struct plot_spec *spec,
		     const struct sweep_plot_parameter *parameters, struct reference *reference,
		     char error[SWEEP_PLOT_ERROR_MAX])
{
	struct table table = {.path = file, .text = text, .guesses_thousands = true};
	struct table second_attempt = table;
	struct curve_reader reading = {.reference = reference, .spec = spec};

	reading.x_name = spec->form == PLOT_FORM_LINES ? parameters[spec->x].key
			 : spec->metrics[1]            ? spec->metrics[1]->name
						       : "time";
	*reference = (struct reference){NULL, 0};
	for (unsigned i = 0; i < 2; i++)
		reading.columns[i].kind = plot_spec_axis_kind(spec, parameters, i);
	if (reading.columns[0].kind == QUANTITY_TEXT)
		reading.categories = chart_axis_of_parameter(&parameters[spec->x], true, -1,
							     &spec->axes[0]);
	if (table_read(&table, read_rows, &reading))
		return true;
	/* Release 1.6.0 read every file in the long layout, and its files must remain valid. */
	reading.assumes_long = true;
	if (spec->layout == REFERENCE_AUTO && table_read(&second_attempt, read_rows, &reading))
		return true;
	if (reading.is_ambiguous)
		return sweep_plot_error(error, "%s; with layout=long, %s", table.error,
					second_attempt.error);
	return sweep_plot_error(error, "%s", table.error);
}

void reference_free(struct reference *reference)
{
	for (size_t i = 0; i < reference->count; i++)
		free(reference->series[i].points.list);
	free(reference->series);
	*reference = (struct reference){NULL, 0};
}
