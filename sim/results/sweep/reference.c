/* See reference.h. */
#include "sim/results/sweep/reference.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/scenario/spelling.h"
#include "sim/tables/latencies.h"
#include "sim/tables/matrix.h"
#include "sim/tables/rates.h"
#include "sim/tables/statistics.h"

enum { SERIES_MAX = 256, NO_COLUMN = TABLE_COLUMNS_MAX };

struct column {
	enum quantity_kind kind; /* QUANTITY_TEXT for categories. */
	unsigned index;
	double unit; /* Of bare numbers, in the axis's base unit. 0 until the first one is read. */
	bool is_series; /* Its heading names a series, and `unit` is final. */
};

struct curve_reader {
	struct reference *reference;
	const struct plot_spec *spec;
	unsigned series; /* The index of that column, or NO_COLUMN. */
	struct column columns[2];
	struct chart_axis categories;
	const char *x_name; /* The key or metric of the x axis. */
	bool ignores_names;
	unsigned selected[SERIES_MAX], selected_count; /* By the option `columns`. */
	/* For each parameter that the plot fixes: the column that selects rows, or NO_COLUMN. */
	unsigned filters[SWEEP_DATA_PARAMETERS_MAX];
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
		table_check_unit(table, column->index, time);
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

		if (unit == 0 && *number.suffix)
			return fail_cell(
				table, column,
				"has a unit that does not fit its axis; correct it, or select "
				"other columns with columns=X,Y");
		if (unit == 0)
			return table_fail(
				table, table->row.line,
				"\"%.40s\" has no unit of time, nor has its column %s; accepted: a "
				"heading such as latency_ms, or a cell such as 2.5ms",
				cell.text, table_column_name(table, column->index).text);
		if (!table_value(table, column->index, &number, &count))
			return false;
		*value = (double)count * unit;
	}
	if (!(*value >= 0 && *value <= (double)INT64_MAX))
		return fail_cell(table, column,
				 isnan(*value) ? "is not a number; correct or empty the cell, or "
						 "select other columns with columns=X,Y"
					       : "is out of range; accepted: 0 to 9.2e18");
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
		table_ambiguous(table, table->row.line,
				"the row has more numbers than the header has columns; quote a "
				"number that contains a comma, or add a heading");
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

/* ---- Columns --------------------------------------------------------------------------------- */

/* Whether a heading is a key, or its last part with or without a unit. */
static bool heading_names(const struct table *table, unsigned column, const char *key)
{
	const char *dot = strrchr(key, '.'), *name = dot ? dot + 1 : key;
	const struct table_text heading = table_text(&table->header, column);

	if (!strcasecmp(heading.text, key))
		return true;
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

/* Returns the name of the metric or parameter on an axis: 0 for x, 1 for y. */
static const char *axis_name(const struct curve_reader *reading, unsigned axis)
{
	const struct plot_spec *spec = reading->spec;

	if (spec->form == PLOT_FORM_CDF)
		return axis ? "cdf" : spec->series ? "latency" : spec->metrics[0]->name;
	return axis ? spec->metrics[0]->name : reading->x_name;
}

/* Returns the statistic in the metric's name, or else the one over seeds. */
static struct table_text axis_statistic(const struct curve_reader *reading, unsigned axis)
{
	const unsigned per_mille = reading->spec->statistic;
	struct table_text name = table_statistic(axis_name(reading, axis));

	if (*name.text || !axis || reading->spec->form == PLOT_FORM_CDF)
		return name;
	snprintf(name.text, sizeof(name.text), "p%g", per_mille / 10.0);
	return table_statistic(per_mille == STATISTIC_MEAN ? "mean" : name.text);
}

/* Whether a heading such as p50_ms contradicts a metric such as latency_p99. */
static bool has_other_statistic(const char *heading, const char *metric)
{
	const struct table_text has = table_statistic(heading), wanted = table_statistic(metric);

	return *has.text && *wanted.text && strcmp(has.text, wanted.text) != 0;
}

/* Returns how clearly a heading names an axis; 0 if it does not. */
static unsigned clarity(const struct table *table, const struct curve_reader *reading,
			unsigned axis, unsigned column)
{
	const struct table_text text = table_text(&table->header, column);
	const struct table_text statistic = table_statistic(text.text);
	const struct table_heading heading = table_heading(table, column);
	const enum quantity_kind kind = reading->columns[axis].kind;
	const char *key = axis_name(reading, axis), *dot = strrchr(key, '.');
	const bool is_rate = heading.period || heading.kinds & WORD_RATE;
	const bool is_duration = !is_rate &&
				 (heading.duration.length || heading.kinds & WORD_LATENCY);

	if (heading_names(table, column, key) && !*statistic.text)
		return 8;
	if (has_other_statistic(text.text, key) || !strcmp(statistic.text, "spread") ||
	    (is_rate && kind == QUANTITY_DURATION) || (is_duration && kind != QUANTITY_DURATION))
		return 0;
	const bool has_name = strlen(dot ? dot + 1 : key) > 2 &&
			      strcasestr(text.text, dot ? dot + 1 : key);
	const bool has_statistic = *statistic.text &&
				   !strcmp(statistic.text, axis_statistic(reading, axis).text);
	const bool has_kind = is_rate ? kind == QUANTITY_RATE
				      : heading.kinds & WORD_LATENCY && strstr(key, "latency");

	return 4U * has_name + 2U * has_statistic + has_kind;
}

/* Returns the only column other than `taken` that names an axis most clearly, or NO_COLUMN. */
static unsigned find_axis(const struct table *table, const struct curve_reader *reading,
			  unsigned axis, unsigned taken)
{
	unsigned best = 0, found = NO_COLUMN;

	for (unsigned i = 0; i < table->header.count; i++) {
		const unsigned rank = i == taken ? 0 : clarity(table, reading, axis, i);

		if (rank >= best)
			found = rank > best ? i : NO_COLUMN;
		best = rank > best ? rank : best;
	}
	return found;
}

/* Returns the column apart from x and y that has the heading `series` or that of a `by` parameter,
 * or else the first with text in the first row. The first column may also have numbers. */
static unsigned find_series(struct table *table, const struct curve_reader *reading, unsigned x,
			    unsigned y)
{
	const struct plot_spec *spec = reading->spec;
	const struct table_cursor start = table->next;
	const unsigned count = table_next_row(table) ? table->header.count : 0;
	unsigned best = 0, found = NO_COLUMN;

	for (unsigned i = 0; i < count; i++) {
		const struct table_text cell = table_text(&table->row, i);
		unsigned rank = !i && table->header.list[0].size && x != NO_COLUMN;

		if (isalpha((unsigned char)*cell.text) && !table_is_missing(cell.text))
			rank = 2;
		if (rank && names_curve(spec, cell.text))
			rank = 3;
		for (unsigned by = 0; by < spec->by_count; by++)
			rank = heading_names(table, i, spec->parameters[spec->by[by]].key) ? 4
											   : rank;
		rank = heading_names(table, i, "series") ? 5 : rank;
		if (i != x && i != y && rank > best) {
			best = rank;
			found = i;
		}
	}
	table->next = start;
	table->rows = 0;
	return found;
}

/* Resolves the headings or numbers of the option `columns`. */
static bool select_columns(struct table *table, struct curve_reader *reading)
{
	const unsigned most = reading->spec->layout == REFERENCE_WIDE ? SERIES_MAX : 3;
	char list[PLOT_SPEC_MAX], *rest = list, *end = NULL;

	snprintf(list, sizeof(list), "%s", reading->spec->columns);
	for (reading->selected_count = 0; rest;) {
		const char *name = strsep(&rest, ",");
		const unsigned long number = strtoul(name, &end, 10);
		unsigned long column = *end ? NO_COLUMN : number - 1;

		for (unsigned i = table->header.count; i--;)
			if (reference_names_match(table_text(&table->header, i).text, name))
				column = i;
		if (column >= table->header.count)
			return table_fail(table, table->header.line,
					  "there is no column \"%.40s\"; accepted: a heading, or a "
					  "number from 1 to %u",
					  name, table->header.count);
		if (reading->selected_count == most)
			return table_fail(table, table->header.line,
					  "too many columns; accepted: Y, X,Y or SERIES,X,Y, or "
					  "X,Y1,Y2,... with layout=wide");
		reading->selected[reading->selected_count++] = (unsigned)column;
	}
	return true;
}

static bool is_selected(const struct curve_reader *reading, unsigned column)
{
	for (unsigned i = 0; i < reading->selected_count; i++)
		if (reading->selected[i] == column)
			return true;
	return !reading->selected_count;
}

/* ---- Rows ------------------------------------------------------------------------------------ */

/* Whether the current row has the values at which the plot fixes its parameters. An empty cell
 * matches any value. */
static bool passes_filters(struct table *table, const struct curve_reader *reading)
{
	for (unsigned i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++) {
		const struct sweep_plot_parameter *parameter = &reading->spec->parameters[i];
		const unsigned column = reading->filters[i];

		if (column == NO_COLUMN)
			continue;
		const struct table_text cell = table_text(&table->row, column);

		if (!*cell.text || value_named(parameter, cell.text) == reading->spec->fixed[i])
			continue;
		if (sweep_parameter_is_numeric(parameter) && !isdigit((unsigned char)*cell.text))
			table_warn(table, table->header.line, "\"%.40s\" is not a value of %s",
				   cell.text, parameter->key);
		return false;
	}
	return true;
}

static bool any_row_passes(struct table *table, const struct curve_reader *reading)
{
	const struct table_cursor start = table->next;
	bool passes = false;

	while (!passes && table_next_row(table))
		passes = passes_filters(table, reading);
	table->next = start;
	table->rows = 0;
	return passes;
}

/* Finds the columns of the fixed parameters, after those of the axes have been chosen. */
static void find_filters(struct table *table, struct curve_reader *reading)
{
	const struct plot_spec *spec = reading->spec;

	for (unsigned i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++)
		reading->filters[i] = NO_COLUMN;
	for (unsigned i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++) {
		const struct sweep_plot_parameter *parameter = &spec->parameters[i];
		unsigned column = 0;

		if (!parameter->key || spec->fixed[i] < 0)
			continue;
		while (column < table->header.count &&
		       !heading_names(table, column, parameter->key))
			column++;
		if (column == table->header.count || column == reading->columns[0].index ||
		    column == reading->columns[1].index)
			continue;
		reading->filters[i] = column;
		if (any_row_passes(table, reading))
			continue;
		reading->filters[i] = NO_COLUMN;
		if (column != reading->series) /* Otherwise the legend shows the other values. */
			table_warn(table, table->header.line,
				   "no row has the plot's %s=%s; ignoring that column",
				   parameter->key, parameter->values[spec->fixed[i]]);
	}
}

static bool is_filter(const struct curve_reader *reading, unsigned column)
{
	for (unsigned i = 0; i < SWEEP_DATA_PARAMETERS_MAX; i++)
		if (reading->filters[i] == column)
			return true;
	return false;
}

/* With `has_steps`, consecutive points may have the same x. */
static bool repeats_x(const struct chart_points *points, bool has_steps)
{
	double *xs = array_new(points->count + 1, sizeof(*xs));
	size_t count = 0;
	bool repeats = false;

	for (size_t i = 0; i < points->count; i++)
		if (!has_steps || !count || xs[count - 1] != points->list[i].x.value)
			xs[count++] = points->list[i].x.value;
	qsort(xs, count, sizeof(*xs), compare_double);
	for (size_t i = 1; i < count; i++)
		repeats |= xs[i - 1] == xs[i];
	free(xs);
	return repeats;
}

/* Only a curve of one metric against another can turn back. */
static void warn_of_repeated_x(struct table *table, const struct curve_reader *reading)
{
	const enum plot_form form = reading->spec->form;

	for (size_t i = 0; i < reading->reference->count; i++) {
		const struct reference_series *series = &reading->reference->series[i];

		if (form != PLOT_FORM_TRADEOFF &&
		    repeats_x(&series->points, form != PLOT_FORM_LINES)) {
			table_warn(
				table, table->header.line,
				"the series \"%.40s\" repeats a value of x, so its line may join "
				"different experiments; keep one row for each series and x",
				series->name);
			return;
		}
	}
}

/* "Raft" and "Raft*" may be two systems, so such series are not joined. */
static void warn_of_similar_names(struct table *table, const struct reference *reference)
{
	for (size_t i = 0; i < reference->count; i++)
		for (size_t j = 0; j < i; j++) {
			const char *a = reference->series[j].name, *b = reference->series[i].name;

			if (!reference_names_match(a, b))
				continue;
			table_warn(
				table, table->header.line,
				"reading \"%.40s\" and \"%.40s\" as two series; if they are one, "
				"spell them alike",
				a, b);
			return;
		}
}

/* ---- Layouts --------------------------------------------------------------------------------- */

/* Skips the rows of other experiments, and summary rows. The latter have no x, whereas a series
 * that is named "mean" has one. */
static bool next_row(struct table *table, const struct curve_reader *reading)
{
	const struct column *x = &reading->columns[0];

	while (table_next_row(table)) {
		const struct table_text cell = table_text(&table->row, x->index);
		struct table_number number;
		const bool has_x = x->kind == QUANTITY_TEXT
					   ? value_named(reading->categories.parameter,
							 cell.text) >= 0
					   : table_number_parse(cell.text, &number);

		if ((has_x || !table_skips_summary(table)) && passes_filters(table, reading))
			return true;
	}
	return false;
}

/* A spreadsheet's last row may also have the sum of x. It then seems to begin a series "Total". */
static bool skips_total(struct table *table, const struct reference *reference, const char *name)
{
	const char *rest = table->next.at;
	bool begins_last_series = reference->count && !rest[strspn(rest, " \t\r\n,;\"")];

	for (size_t i = 0; begins_last_series && i < reference->count; i++)
		begins_last_series = strcmp(reference->series[i].name, name) != 0;
	return begins_last_series && table->origin == TABLE_FROM_USER && table_skips_summary(table);
}

/* Shortens "raft_p99" to the curve "raft" in a plot of p99. */
static void drop_statistic(const struct curve_reader *reading, struct table_text *name)
{
	const struct table_text wanted = axis_statistic(reading, 1);
	struct table_text start = *name;

	for (size_t i = strlen(name->text); *wanted.text && !reading->ignores_names && i--;) {
		start.text[i] = '\0';
		if (strchr(" _", name->text[i]) && names_curve(reading->spec, start.text) &&
		    !names_curve(reading->spec, name->text) &&
		    !strcmp(table_statistic(name->text + i).text, wanted.text))
			*name = start;
	}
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
			drop_statistic(reading, name);
			return column;
		}
	}
	drop_statistic(reading, name);
	column.is_series = !*table_text(&table->units, index).text;
	column.unit = column.is_series && column.kind != QUANTITY_DURATION;
	return column;
}

/* Each selected column with a heading is a series, except for the column `x`. */
static bool read_wide(struct table *table, struct curve_reader *reading, unsigned x)
{
	struct table_text name;

	reading->columns[0] = (struct column){reading->columns[0].kind, .index = x};
	reading->series = reading->columns[1].index = NO_COLUMN;
	find_filters(table, reading);
	for (unsigned i = 0; i < table->header.count; i++)
		table_survey(table, i);
	while (next_row(table, reading))
		for (unsigned i = 0, count = 0; i < table->header.count; i++) {
			reading->columns[1] = series_column(table, reading, i, &name);
			if (i == x || !*name.text || !is_selected(reading, i) ||
			    is_filter(reading, i))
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
static void choose_by_position(const struct table *table, const struct curve_reader *reading,
			       unsigned axes[2])
{
	unsigned next = 0;

	for (unsigned i = 0; i < 2; i++) {
		while (next == reading->series ||
		       (next < reading->series && !table->header.list[next].size))
			next++;
		axes[i] = next++;
	}
	if (heading_names(table, axes[1], reading->x_name) &&
	    !heading_names(table, axes[0], reading->x_name) &&
	    reading->columns[0].kind != reading->columns[1].kind) {
		axes[1] = axes[0];
		axes[0] = next - 1;
	}
}

/* Chooses the columns that the user or the headings name. Returns false if y has no name. Without
 * a name, x is the first remaining column. */
static bool choose_by_name(struct table *table, struct curve_reader *reading, unsigned axes[2])
{
	const unsigned count = reading->selected_count, *selected = reading->selected;
	const unsigned y = count ? selected[count - 1] : find_axis(table, reading, 1, NO_COLUMN);
	unsigned x = count > 1 ? selected[count - 2] : find_axis(table, reading, 0, y);
	const unsigned series = count > 2 ? selected[0] : find_series(table, reading, x, y);

	/* A first column of numbers may hold x or the series. */
	if (y == NO_COLUMN || (!count && x == NO_COLUMN && series == NO_COLUMN))
		return false;
	for (unsigned i = 0; x == NO_COLUMN && i < table->header.count; i++)
		if (i != y && i != series && table->header.list[i].size)
			x = i;
	axes[0] = x;
	axes[1] = y;
	reading->series = series;
	return true;
}

/* Refuses a guess among several columns, and warns of a column that may be the wrong one. */
static void check_choice(struct table *table, const struct curve_reader *reading,
			 const unsigned axes[2])
{
	unsigned headings = 0, by_position[2];

	choose_by_position(table, reading, by_position);
	for (unsigned i = 0; i < table->header.count; i++)
		headings += i != reading->series && table->header.list[i].size;
	for (unsigned axis = 0; axis + reading->selected_count < 2; axis++) {
		const char *name = axis_name(reading, axis);
		const unsigned named = find_axis(table, reading, axis, axes[!axis]);
		/* The kind of quantity alone does not tell a throughput from an offered rate. */
		const bool is_guess = named == axes[axis] && named != by_position[axis] &&
				      clarity(table, reading, axis, named) == 1;

		if (named != axes[axis] && headings > 2)
			table_ambiguous(table, table->header.line,
					"several columns may hold %s; to select the columns, add "
					"columns=X,Y or columns=SERIES,X,Y to the plot",
					name);
		else if ((is_guess && headings > 2) ||
			 has_other_statistic(table_text(&table->header, axes[axis]).text, name))
			table_warn(table, table->header.line,
				   "reading %s from column %s; to select the columns, add "
				   "columns=X,Y to the plot",
				   name, table_column_name(table, axes[axis]).text);
	}
}

static bool read_long(struct table *table, struct curve_reader *reading, const unsigned axes[2])
{
	const unsigned last = axes[0] > axes[1] ? axes[0] : axes[1];

	for (unsigned i = 0; i < 2; i++) {
		reading->columns[i] = (struct column){reading->columns[i].kind, .index = axes[i]};
		table_survey(table, axes[i]);
	}
	check_choice(table, reading, axes);
	find_filters(table, reading);
	while (last < table->header.count && !table_is_value(&table->header, last) &&
	       next_row(table, reading)) {
		if (table->row.count <= axes[1])
			return table_fail(table, table->row.line,
					  "expected three fields: series, x and y");
		const struct table_text name = table_text(&table->row, reading->series);

		if (!skips_total(table, reading->reference, name.text) &&
		    !read_point(table, reading, name.text))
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
	unsigned axes[2] = {0};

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
	if (reading->spec->columns) {
		if (!select_columns(table, reading))
			return false;
		layout = layout ? layout : REFERENCE_LONG;
		x = reading->selected[0];
	}
	if (!layout)
		layout = table->header.count > 1 ? infer_layout(table, reading, x) : REFERENCE_LONG;
	/* In three columns of a known layout, the positions decide. */
	const bool needs_names = reading->selected_count || !layout || table->header.count > 3;

	if (layout != REFERENCE_WIDE && needs_names && !reading->ignores_names &&
	    choose_by_name(table, reading, axes))
		layout = REFERENCE_LONG;
	else
		choose_by_position(table, reading, axes);
	if (!layout)
		return table_fail(
			table, table->header.line,
			"the first column may hold x or the series; add layout=wide to the "
			"plot for the columns x,y1,y2,..., or layout=long for series,x,y");
	if (!(layout == REFERENCE_WIDE ? read_wide(table, reading, x)
				       : read_long(table, reading, axes)))
		return false;
	warn_of_repeated_x(table, reading);
	warn_of_similar_names(table, reading->reference);
	return reading->reference->count ||
	       table_fail(table, table->header.count ? table->header.line : 1,
			  "expected a header such as series,downtime_ms,cdf, and then one row per "
			  "point");
}

bool reference_parse(const struct reference_source *source, const struct plot_spec *spec,
		     struct reference *reference, char error[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_plot_parameter *parameters = spec->parameters;
	struct table table = {.path = source->file, .text = source->text, .origin = source->origin};
	struct curve_reader reading = {
		.reference = reference, .spec = spec, .ignores_names = source->ignores_names};

	assert(!source->ignores_names || source->origin == TABLE_STORED_REFERENCE);
	reading.x_name = spec->form == PLOT_FORM_LINES ? parameters[spec->x].key
			 : spec->metrics[1]            ? spec->metrics[1]->name
						       : "time";
	*reference = (struct reference){NULL, 0};
	for (unsigned i = 0; i < 2; i++)
		reading.columns[i].kind = plot_spec_axis_kind(spec, parameters, i);
	if (reading.columns[0].kind == QUANTITY_TEXT)
		reading.categories = chart_axis_of_parameter(&parameters[spec->x], true, -1,
							     &spec->axes[0]);
	return table_read(&table, read_rows, &reading) ||
	       sweep_plot_error(error, "%s", table.error);
}

void reference_free(struct reference *reference)
{
	for (size_t i = 0; i < reference->count; i++)
		free(reference->series[i].points.list);
	free(reference->series);
	*reference = (struct reference){NULL, 0};
}
