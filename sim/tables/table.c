/* See table.h. */
#include "sim/tables/table.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "sim/tables/stored.h"

enum { SURVEY_TEXT_ROWS_MAX = 1000, NAME_MAX_BYTES = 60 };

/* ---- Messages -------------------------------------------------------------------------------- */

bool table_fail(struct table *table, unsigned line, const char *format, ...)
{
	size_t size = (size_t)snprintf(table->error, sizeof(table->error),
				       "%.200s:%u: ", table->path, line);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(table->error + size, sizeof(table->error) - size, format, arguments);
	va_end(arguments);
	return false;
}

void table_warn(struct table *table, unsigned line, const char *format, ...)
{
	char text[TABLE_ERROR_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	text_add(&table->messages, "w%s:%u: warning: %s", table->path, line, text);
	text_append(&table->messages, "", 1);
}

void table_note(struct table *table, const char *format, ...)
{
	char text[TABLE_ERROR_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	text_add(&table->messages, "n%s: %s", table->path, text);
	text_append(&table->messages, "", 1);
}

void table_ambiguous(struct table *table, unsigned line, const char *format, ...)
{
	va_list arguments;

	if (*table->ambiguity)
		return;
	size_t size = (size_t)snprintf(table->ambiguity, sizeof(table->ambiguity),
				       "%.200s:%u: ", table->path, line);

	va_start(arguments, format);
	vsnprintf(table->ambiguity + size, sizeof(table->ambiguity) - size, format, arguments);
	va_end(arguments);
	if (table->origin != TABLE_FROM_USER)
		table_warn(table, line, "the saved table is read as it was, although %s",
			   table->ambiguity + size);
}

bool table_check_unit(struct table *table, unsigned column, struct table_unit unit)
{
	static const char advice[] = "to select a unit, use a heading such as time_s or rtt_ms";
	const struct table_text name = table_column_name(table, column);

	if (unit.is_ambiguous)
		table_ambiguous(table, table->header.line, "column %s may be in %s or in %s; %s",
				name.text, table_time_symbol(unit.length),
				table_time_symbol(unit.rival), advice);
	else if (unit.rival || unit.is_doubtful)
		table_warn(table, table->header.line, "reading column %s in %s, but %s%s; %s",
			   name.text, table_time_symbol(unit.length),
			   unit.rival ? "its heading also says " : "that word may not be its unit",
			   unit.rival ? table_time_symbol(unit.rival) : "", advice);
	return unit.rival || unit.is_doubtful;
}

/* ---- Rows ------------------------------------------------------------------------------------ */

struct table_text table_text(const struct table_cells *cells, unsigned column)
{
	struct table_text copy;
	size_t size = 0;

	if (column < cells->count)
		size = table_cell_copy(&cells->list[column], copy.text, sizeof(copy.text));
	for (size_t i = 0; i < size; i++)
		if ((unsigned char)copy.text[i] < ' ' || copy.text[i] == '\x7f')
			copy.text[i] = ' ';
	while (size && copy.text[size - 1] == ' ')
		size--;
	copy.text[size] = '\0';
	size_t blanks = strspn(copy.text, " ");

	memmove(copy.text, copy.text + blanks, size + 1 - blanks);
	return copy;
}

static struct table_text heading_with_unit(const struct table *table, unsigned column)
{
	struct table_text heading = table_text(&table->header, column);
	const struct table_text unit = table_text(&table->units, column);
	const size_t size = strlen(heading.text);

	if (size && *unit.text && strcasecmp(heading.text, "ramp") != 0)
		snprintf(heading.text + size, sizeof(heading.text) - size, " (%.40s)", unit.text);
	return heading;
}

struct table_text table_column_name(const struct table *table, unsigned column)
{
	struct table_text heading = heading_with_unit(table, column), name;
	int size = (int)strnlen(heading.text, NAME_MAX_BYTES);

	while (size && ((unsigned char)heading.text[size] & 0xC0) == 0x80)
		size--;
	if (size)
		snprintf(name.text, sizeof(name.text), "\"%.*s\"", size, heading.text);
	else
		snprintf(name.text, sizeof(name.text), "%u", column + 1);
	return name;
}

struct table_heading table_heading(const struct table *table, unsigned column)
{
	struct table_text heading = heading_with_unit(table, column);

	/* Spreadsheets put no-break spaces between words. */
	for (char *at = heading.text; (at = strstr(at, "\u00a0"));)
		memset(at, ' ', 2);
	for (char *at = heading.text; (at = strstr(at, "\xEF\xBC")); at++)
		if (at[2] == '\x88' || at[2] == '\x89') { /* Full-width brackets. */
			at[2] = at[2] == '\x88' ? '(' : ')';
			memset(at, ' ', 2);
		}
	return table_heading_parse(heading.text);
}

/* A row of dashes, the rule of a Markdown table and a closing code fence count as empty. */
static bool is_empty(const struct table_cells *cells)
{
	const char *blanks = cells->count > 2 ? " \t-:" : " \t`";

	for (unsigned i = 0; i < cells->count; i++)
		if (cells->list[i].size &&
		    strspn(cells->list[i].text, blanks) < cells->list[i].size)
			return false;
	return true;
}

static bool repeats_header(const struct table *table)
{
	const struct table_cell *heading = table->header.list, *cell = table->row.list;
	bool same = table->row.count == table->header.count;

	for (unsigned i = 0; same && i < table->row.count; i++)
		same = heading[i].size == cell[i].size &&
		       !memcmp(heading[i].text, cell[i].text, cell[i].size);
	return same;
}

bool table_next_row(struct table *table)
{
	while (table->next.at < table->next.end) {
		const char *comment = table_comment_at(table->next.at);

		if (comment && (!table->hash_needs_space || strchr(" \t\r\n#,;", *comment))) {
			table_skip_line(&table->next);
			continue;
		}
		table_split_row(&table->next, &table->row);
		while (table->header.count && table->row.count > table->header.count &&
		       !table->row.list[table->row.count - 1].size)
			table->row.count--;
		if (!is_empty(&table->row) && !repeats_header(table)) {
			table->rows++;
			return true;
		}
	}
	return false;
}

/* ---- Numbers --------------------------------------------------------------------------------- */

void table_survey(struct table *table, unsigned column)
{
	const struct table_cursor start = table->next;
	const size_t rows = table->rows;
	struct table_number number;
	struct table_marks marks = {0};
	bool has_number = false;

	while (!table->decimal && table_next_row(table) && table->row.count <= table->width) {
		struct table_text cell = table_text(&table->row, column);

		if (table_number_parse(cell.text, &number)) {
			table_marks_add(&marks, &number);
			has_number = true;
		} else if (!has_number && table->rows > SURVEY_TEXT_ROWS_MAX) {
			break;
		}
	}
	table->next = start;
	table->rows = rows;
	table_marks_merge(&table->marks, &marks);
}

bool table_value(struct table *table, unsigned column, const struct table_number *number,
		 long double *value)
{
	enum table_reading reading = table_marks_reading(&table->marks, number,
							 table->next.delimiter);

	if (table->decimal && ((number->decimal && number->decimal != table->decimal) ||
			       number->thousands == table->decimal))
		return table_fail(table, table->row.line,
				  "\"%.40s\" in column %u contradicts decimal=%s",
				  table_text(&table->row, column).text, column + 1,
				  table->decimal == MARK_POINT ? "point" : "comma");
	if (table->decimal)
		reading = number->ambiguous == table->decimal ? READING_DECIMAL : READING_THOUSANDS;
	const bool has_thousands = table->origin == TABLE_FROM_USER
					   ? reading == READING_THOUSANDS ||
						     reading == READING_LIKELY_THOUSANDS
					   : table_stored_has_thousands(table, number, reading);

	*value = table_number_value(number, has_thousands);
	if (reading != READING_DOUBTFUL)
		return true;
	char advice[TABLE_TEXT_SIZE];

	snprintf(advice, sizeof(advice), "write either %.0Lf or %s0",
		 table_number_value(number, true), number->plain);
	table_ambiguous(table, table->row.line,
			"\"%.40s\" in column %u is ambiguous: it may mean %Lg or %.0Lf; %s",
			table_text(&table->row, column).text, column + 1,
			table_number_value(number, false), table_number_value(number, true),
			table->mark_advice ? table->mark_advice : advice);
	return true;
}

bool table_is_value(const struct table_cells *cells, unsigned column)
{
	struct table_text cell = table_text(cells, column);
	struct table_number number;
	long double seconds;

	if (table_is_error(cell.text) || table_parse_date(cell.text, &seconds) ||
	    table_parse_clock(cell.text, &seconds))
		return true;
	if (!table_number_parse(cell.text, &number))
		return false;
	const char *group = number.suffix;

	/* A number with an unknown thousands mark is a bad value, and must not pass for a title. */
	while ((unsigned char)*group >= 0x80)
		group++;
	return !*number.suffix || strspn(group, "0123456789") == 3 ||
	       table_time_unit(number.suffix) || table_heading_parse(number.suffix).period;
}
