/* See latencies.h. */
#include "sim/tables/latencies.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/tables/statistics.h"

enum { FILE_MAX = 64 << 20, PREVIEW_ROWS = 100 };
#define VALUE_MAX (3600 * TABLE_SECOND)

bool table_is_missing(const char *cell)
{
	static const char *const words[] = {"", "NA", "N/A", "#N/A", "NaN", "NaT", "null", "None"};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (!strcasecmp(cell, words[i]))
			return true;
	return false;
}

bool table_skips_lost_probe(struct table *table, const char *cell)
{
	struct table_number number;

	if (!table_number_parse(cell, &number) || table_number_value(&number, false) != -1 ||
	    (*number.suffix && !table_time_unit(number.suffix)))
		return false;
	if (!table->has_loss_warning)
		table_warn(table, table->row.line, "skipping each -1 as a lost probe");
	table->has_loss_warning = true;
	return true;
}

/* ---- The column ------------------------------------------------------------------------------ */

/* What the heading and the first rows show. */
struct column {
	struct table_heading heading;
	bool has_cell_units, has_fraction;
	bool has_text;  /* And no number. */
	bool is_rising; /* It has several values, and never falls. */
};

static struct column preview(struct table *table, unsigned index)
{
	struct column column = {.heading = table_heading(table, index)};
	const struct table_cursor start = table->next;
	long double last = NAN;
	bool falls = false;

	while (table->rows < PREVIEW_ROWS && table_next_row(table)) {
		struct table_text cell = table_text(&table->row, index);
		struct table_number number;
		long double value;

		if (!table_number_parse(cell.text, &number)) {
			column.has_text |= !table_is_missing(cell.text) &&
					   !table_is_error(cell.text);
			continue;
		}
		int64_t unit = *number.suffix ? table_time_unit(number.suffix) : 0;

		column.has_cell_units |= unit || (strstr(cell.text, " days ") &&
						  table_parse_clock(cell.text, &value));
		value = table_number_value(&number, false) * (long double)(unit ? unit : 1);
		column.has_fraction |= number.decimal || number.ambiguous;
		column.is_rising |= value > last;
		falls |= value < last;
		last = value;
	}
	column.is_rising &= !falls;
	column.has_text &= isnan(last);
	table->next = start;
	table->rows = 0;
	return column;
}

static bool names_latency(const struct column *column)
{
	return column->heading.kinds & WORD_LATENCY && !column->has_text &&
	       (!column->heading.period || column->heading.duration.length) &&
	       !(column->heading.kinds & (WORD_NOT_LATENCY | WORD_WEIGHT | WORD_COUNT) &&
		 !column->heading.time.length && !column->has_cell_units);
}

static bool has_unit(const struct column *column)
{
	return (column->heading.duration.length && !column->has_text) || column->has_cell_units;
}

static bool has_symbol(const struct column *column)
{
	return has_unit(column) && column->heading.duration.length &&
	       column->heading.ends_in_symbol;
}

/* Returns true for the time of the measurement, and for a rate such as "MB/s". */
static bool is_clock_or_rate(const struct column *column)
{
	const unsigned kinds = column->heading.kinds;

	return column->heading.period == TABLE_SECOND || (column->is_rising && kinds & WORD_CLOCK &&
							  !(kinds & (WORD_LATENCY | WORD_UNKNOWN)));
}

/* Also returns true for a duration such as a timeout. */
static bool is_something_else(const struct column *column)
{
	const unsigned kinds = column->heading.kinds;

	return is_clock_or_rate(column) || kinds & WORD_NOT_LATENCY ||
	       (column->is_rising && !(kinds & WORD_LATENCY) &&
		(kinds & WORD_CLOCK || kinds == WORD_TIME_UNIT));
}

static bool yields_to(const struct column *column, const struct column *rival)
{
	if (!is_something_else(column) || is_something_else(rival))
		return false;
	if (is_clock_or_rate(column))
		return has_unit(rival) || names_latency(rival);
	return has_unit(rival) &&
	       (names_latency(rival) || has_symbol(rival) || !has_symbol(column));
}

static bool fail_to_select(struct table *table)
{
	struct text names = {0};

	for (unsigned i = 0; i < table->width; i++) {
		struct table_text heading = table_text(&table->header, i);

		if (*heading.text)
			text_add(&names, "%s%.60s", i ? ", " : "", heading.text);
		else
			text_add(&names, "%s%u", i ? ", " : "", i + 1);
	}
	table_fail(table, table->header.count ? table->header.line : table->next.line,
		   "select the samples with column=NAME; accepted: %.300s", names.bytes);
	free(names.bytes);
	return false;
}

static bool find_named(struct table *table, const char *name, unsigned *index)
{
	char *end = NULL;
	unsigned long position = strtoul(name, &end, 10);

	for (*index = 0; *index < table->header.count; ++*index)
		if (!strcmp(table_text(&table->header, *index).text, name))
			return true;
	*index = (unsigned)position - 1;
	return (!*end && position >= 1 && position <= table->width) || fail_to_select(table);
}

/* The candidates are the columns with a unit, and those named like a latency if the user gave the
 * unit. Exactly one must remain. */
static bool detect(struct table_latencies *latencies, const struct column *columns, unsigned *index)
{
	struct table *table = &latencies->table;
	unsigned candidates = 0, named = 0;

	for (unsigned i = 0; i < table->width; i++) {
		const struct column *column = &columns[i];
		bool yields = false;

		for (unsigned j = 0; j < table->width; j++)
			yields |= yields_to(column, &columns[j]);
		if (yields)
			continue;
		if (names_latency(column))
			named = i + 1;
		if (!has_unit(column) && !(latencies->unit && names_latency(column)))
			continue;
		candidates++;
		*index = i;
	}
	if (!candidates && named) {
		*index = named - 1; /* Its first value is refused, because it has no unit. */
		return true;
	}
	return candidates == 1 || fail_to_select(table);
}

static void warn_of_others(struct table *table, const struct column *columns, unsigned index)
{
	const struct table_text name = table_column_name(table, index);
	const unsigned line = table->header.count ? table->header.line : table->next.line;

	for (unsigned i = 0; i < table->width; i++) {
		const struct column *other = &columns[i];

		if (i == index || yields_to(other, &columns[index]))
			continue;
		if (has_unit(other) || (names_latency(other) && !names_latency(&columns[index]))) {
			table_warn(table, line,
				   "reading the samples from column %s, but they may be in column "
				   "%s; select one with column=NAME",
				   name.text, table_column_name(table, i).text);
			return;
		}
	}
	if (table->width > 1 ? is_something_else(&columns[index])
			     : columns->heading.period == TABLE_SECOND)
		table_warn(table, line,
			   "reading the samples from column %s, which may hold timestamps, "
			   "settings or rates and not latencies; "
			   "select a column with column=NAME",
			   name.text);
}

static void warn_of_weights(struct table *table, const struct column *columns, unsigned index)
{
	for (unsigned i = 0; columns[index].is_rising && i < table->width; i++)
		if (i != index && columns[i].heading.kinds & WORD_WEIGHT) {
			table_warn(table, table->header.line,
				   "reading each row as one sample, but column %s suggests a "
				   "histogram or percentiles; "
				   "write those as empirical(p50=..., ...), or else remove that "
				   "column",
				   table_column_name(table, i).text);
			return;
		}
}

static bool select_column(struct table_latencies *latencies, unsigned *index)
{
	struct table *table = &latencies->table;
	struct column *columns = array_new(table->width, sizeof(*columns));

	for (unsigned i = 0; i < table->width; i++)
		columns[i] = preview(table, i);
	const bool may_be_one = !table->header.count && table->width == 2 && !table->decimal &&
				table->next.delimiter == ',' && !columns[0].has_text &&
				!columns[0].has_cell_units && !columns[0].has_fraction &&
				!columns[1].has_fraction;
	bool found = latencies->column ? find_named(table, latencies->column, index)
				       : table->width == 1 || detect(latencies, columns, index);

	if (found && !latencies->column && may_be_one)
		table_ambiguous(table, table->next.line,
				"the comma may separate two columns or be a decimal mark; add "
				"column=2 or decimal=comma");
	else if (found && !latencies->column)
		warn_of_others(table, columns, *index);
	if (found)
		warn_of_weights(table, columns, *index);
	free(columns);
	return found;
}

/* ---- The values ------------------------------------------------------------------------------ */

static bool fail_cell(struct table *table, unsigned index, const char *cause)
{
	return table_fail(
		table, table->row.line,
		"\"%.40s\" in column %s %s; accepted: a duration from 0 to 1h with its unit "
		"(ns, us, ms or s) in the cell, as in 2.5ms, %s",
		table_text(&table->row, index).text, table_column_name(table, index).text, cause,
		table->unit_advice);
}

bool table_read_duration(struct table *table, unsigned index, const char *cell, int64_t unit,
			 long double scale, long double *value, bool *is_bare)
{
	struct table_number number;

	if (strchr(cell, ':') && table_parse_clock(cell, value)) {
		unit = TABLE_SECOND;
	} else if (table_number_parse(cell, &number)) {
		*is_bare |= !*number.suffix;
		unit = *number.suffix ? table_time_unit(number.suffix) : unit;
		if (!unit)
			return fail_cell(table, index,
					 *number.suffix ? "has an unknown unit"
							: "has no known unit");
		if (!table_value(table, index, &number, value))
			return false;
	} else {
		return fail_cell(table, index, "is not a duration");
	}
	*value *= (long double)unit * scale;
	return (*value >= 0 && *value <= VALUE_MAX) || fail_cell(table, index, "is out of range");
}

/* A table of only statistics, such as min, mean and max, has no other samples. */
static bool has_only_summaries(struct table *table, unsigned index)
{
	const struct table_cursor start = table->next;
	const size_t messages = table->messages.size;
	bool only = true;

	while (only && table_next_row(table))
		only = table_skips_summary(table) ||
		       table_is_missing(table_text(&table->row, index).text);
	table->next = start;
	table->rows = table->summaries = 0;
	table->messages.size = messages;
	return only;
}

/* A total may have no label, or one in an unknown language. */
static void warn_of_total(struct table_latencies *latencies)
{
	const size_t others = latencies->count - 1;
	long double sum = 0;

	for (size_t i = 0; i < others; i++)
		sum += latencies->values[i];
	if (others >= 3 && fabsl(sum - latencies->values[others]) < sum / 10000)
		table_warn(&latencies->table, latencies->table.row.line,
			   "the last sample is the sum of the others; remove it if it is a total");
}

static bool read_values(struct table_latencies *latencies, unsigned index, int64_t unit,
			bool *has_bare)
{
	struct table *table = &latencies->table;
	const bool keeps_summaries = has_only_summaries(table, index);
	bool has_error = false;

	while (table_next_row(table)) {
		struct table_text cell = table_text(&table->row, index);
		long double value = 0;

		if (!keeps_summaries && table_skips_summary(table))
			continue;
		if (table_is_error(*cell.text ? cell.text : table->row.list[0].text)) {
			if (!has_error)
				table_warn(table, table->row.line,
					   "skipping each sample that is a spreadsheet error");
			has_error = true;
			continue;
		}
		if (table->row.count != table->width)
			return table_fail(
				table, table->row.line,
				"the row has %u fields; accepted: %u, as in the first row%s",
				table->row.count, table->width,
				table->width == 1
					? "; if a comma is the decimal mark, add decimal=comma"
					: "");
		if (table_is_missing(cell.text) || table_skips_lost_probe(table, cell.text))
			continue;
		if (!table_read_duration(table, index, cell.text, unit, latencies->scale, &value,
					 has_bare))
			return false;
		latencies->values = array_reserve(latencies->values, latencies->count, 1,
						  sizeof(*latencies->values));
		latencies->values[latencies->count++] = llroundl(value);
	}
	return true;
}

static bool read_rows(struct table *table, void *context)
{
	struct table_latencies *latencies = context;
	unsigned index = 0;
	bool has_bare = false;

	free(latencies->values);
	latencies->values = NULL;
	latencies->count = 0;
	if (table->width && !select_column(latencies, &index))
		return false;
	/* pandas names columns by numbers, after an empty heading for the index. */
	if (table_is_value(&table->header, index) && table->header.list[0].size)
		return table_fail(table, table->header.line,
				  "the file has no header; select the samples with column=NUMBER");
	const struct table_heading heading = table_heading(table, index);
	const struct table_text name = table_column_name(table, index);
	const int64_t stated = heading.duration.length;
	const int64_t unit = latencies->unit ? latencies->unit : stated;

	table_survey(table, index);
	if (!read_values(latencies, index, unit, &has_bare))
		return false;
	if (!latencies->count)
		return table_fail(table, table->header.count ? table->header.line : 1,
				  "the file has no samples");
	warn_of_total(latencies);
	if (has_bare && !latencies->unit && (*heading.multiplier || heading.factor > 1))
		table_warn(table, table->header.line,
			   "reading column %s in units of 1%s, but its heading may state a factor; "
			   "set the unit with unit=%s and the factor with scale=",
			   name.text, table_time_symbol(unit), table_time_symbol(unit));
	else if (has_bare && !latencies->unit)
		table_check_unit(table, index, heading.duration);
	if (has_bare && stated && stated != unit && !heading.duration.is_doubtful)
		table_warn(table, table->header.line,
			   "reading column %s in %s as unit= says, but its heading says %s",
			   name.text, table_time_symbol(unit), table_time_symbol(stated));
	table_note(table, "samples from column %s, in %s: %zu read, %zu missing", name.text,
		   has_bare ? table_time_symbol(unit) : "the units of its cells", latencies->count,
		   table->rows - table->summaries - latencies->count);
	return true;
}

bool table_read_latencies(const char *path, struct table_latencies *latencies)
{
	latencies->table.path = path;
	latencies->table.size_max = FILE_MAX;
	latencies->table.unit_advice = "in the heading, as in rtt_ms, or in the option unit=ms";
	latencies->table.mark_advice = "add decimal=point or decimal=comma to samples()";
	return table_read(&latencies->table, read_rows, latencies);
}
