/* See table.h. */
#include "sim/histories/table.h"

#include <math.h>
#include <string.h>

#include "sim/tables/units.h"

enum { TIME_TEXT_SIZE = 128 };

bool table_read_row(struct notation *notation, char delimiter, struct table_row *row)
{
	struct table_cursor cursor = {notation->at, notation->end, notation->line,
				      delimiter,    false,         false};
	struct table_cells cells;

	notation->line_begins = notation->at;
	table_split_row(&cursor, &cells);
	if (cells.flaw) {
		for (; notation->at < cells.flaw_at; notation->at++)
			notation->line += *notation->at == '\n';
		return notation_trouble(notation, "%s", cells.flaw);
	}
	row->line = cells.line;
	row->count = cells.count;
	for (unsigned i = 0; i < cells.count; i++) {
		struct table_cell cell = cells.list[i];

		if (cell.has_quotes) {
			char *copy = pool_take(notation->pool, cell.size + 1);

			cell.size = table_cell_copy(&cell, copy, cell.size + 1);
			cell.text = copy;
		}
		row->cells[i] = cell.size ? datum_of_text(DATUM_STRING, cell.text, cell.size)
					  : (struct datum){.kind = DATUM_NIL};
	}
	notation->at = cursor.at;
	notation->line = cursor.line;
	return true;
}

/* Returns true if the whole text is one JSON value, or one EDN value. */
static bool parse_cell(struct pool *pool, const char *text, size_t size, bool json,
		       struct datum *value)
{
	struct trouble trouble = {0};
	struct notation notation = {.at = text,
				    .end = text + size,
				    .line_begins = text,
				    .line = 1,
				    .json = json,
				    .pool = pool,
				    .trouble = &trouble};
	bool more = false;
	bool whole = notation_read(&notation, value) && notation_blanks(&notation, &more) && !more;

	notation_free(&notation);
	return whole;
}

struct datum table_cell_value(struct pool *pool, struct datum cell)
{
	static const struct {
		const char *text;
		enum datum_kind kind;
	} words[] = {{"null", DATUM_NIL},  {"nil", DATUM_NIL},    {"none", DATUM_NIL},
		     {"<nil>", DATUM_NIL}, {"nan", DATUM_NIL},    {"\\N", DATUM_NIL},
		     {"true", DATUM_TRUE}, {"false", DATUM_FALSE}};
	struct datum value;

	if (cell.kind != DATUM_STRING || !cell.size)
		return cell;
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (cell.size == strlen(words[i].text) &&
		    !strncasecmp(cell.text, words[i].text, cell.size))
			return (struct datum){.kind = (uint8_t)words[i].kind};
	bool collection = *cell.text && strchr("[{(#", *cell.text);

	if (!collection && *cell.text != '-' && (*cell.text < '0' || *cell.text > '9'))
		return cell;
	char *text = memcpy(pool_take(pool, (size_t)cell.size + 1), cell.text, cell.size);

	text[cell.size] = '\0';
	if (parse_cell(pool, text, cell.size, true, &value) ||
	    (collection && parse_cell(pool, text, cell.size, false, &value) &&
	     value.kind >= DATUM_LIST))
		return value;
	return cell;
}

/* ---- Times ----------------------------------------------------------------------------------- */

/* Returns false unless the row has a number in that column. Sets `unit` to its own unit, or 0. */
static bool parse_time(const struct table_row *row, unsigned column, struct table_number *number,
		       int64_t *unit)
{
	char text[TIME_TEXT_SIZE];

	if (column >= row->count)
		return false;
	datum_name(&row->cells[column], text, sizeof(text));
	if (!table_number_parse(text, number))
		return false;
	bool has_suffix = *number->suffix;

	*unit = has_suffix ? table_time_unit(number->suffix) : 0;
	number->suffix = "";
	return *unit || !has_suffix;
}

/* A return time of 0 or -1 means that there is none, in any unit. */
static bool is_placeholder(const struct table_number *number)
{
	return !strcmp(number->plain, "0") || !strcmp(number->plain, "-1");
}

bool table_times_survey(struct table_times *times, struct notation rows, char delimiter,
			const struct table_row *header)
{
	struct trouble ignored = {0};
	struct table_row row = {.count = 0};
	bool has_units = false, has_bare = false, has_unknown = false, has_rival = false;

	for (unsigned i = 0; i < 2; i++) {
		char name[TIME_TEXT_SIZE] = "";

		if (times->column[i] < header->count)
			datum_name(&header->cells[times->column[i]], name, sizeof(name));
		struct table_heading heading = table_heading_parse(name);

		times->unit[i] = heading.time.length;
		has_unknown |= !heading.time.length && *heading.bracketed;
		has_rival |= heading.time.rival != 0;
	}
	for (unsigned i = 0; i < 2; i++)
		times->unit[i] = times->unit[i] ? times->unit[i] : times->unit[1 - i];
	rows.trouble = &ignored;
	while (rows.at < rows.end && table_read_row(&rows, delimiter, &row))
		for (unsigned i = 0; i < 2; i++) {
			struct table_number number;
			int64_t unit = 0;

			if (!parse_time(&row, times->column[i], &number, &unit) ||
			    (!unit && is_placeholder(&number)))
				continue;
			table_marks_add(&times->marks, &number);
			times->has_unambiguous |= !number.ambiguous;
			has_units |= unit != 0;
			has_bare |= !unit;
		}
	times->delimiter = delimiter;
	times->converts = times->unit[0] != times->unit[1] ||
			  (has_units && (times->unit[0] || !has_bare));
	return !(has_unknown && times->unit[0]) && !(has_rival && times->converts);
}

void table_times_convert(struct table_times *times, struct pool *pool, struct table_row *row)
{
	for (unsigned i = 0; i < 2; i++) {
		struct table_number number;
		int64_t unit = 0;

		if (!parse_time(row, times->column[i], &number, &unit) ||
		    (unit ? !times->converts : is_placeholder(&number)))
			continue;
		enum table_reading reading = table_marks_reading(&times->marks, &number,
								 times->delimiter);

		/* If every time has an ambiguous point, both readings give the same order. */
		if (reading >= READING_LIKELY_THOUSANDS && !times->doubtful_line &&
		    (number.ambiguous == MARK_COMMA || times->has_unambiguous))
			times->doubtful_line = row->line;
		if (!times->converts && reading != READING_THOUSANDS &&
		    (number.ambiguous || strlen(number.plain) == row->cells[times->column[i]].size))
			continue;
		long double time = table_number_value(&number, reading == READING_THOUSANDS);
		char *text = pool_take(pool, TIME_TEXT_SIZE);

		/* Rounding keeps 0.3s and 300ms equal. */
		if (times->converts)
			time = roundl(time * (long double)(unit ? unit : times->unit[i]));
		int size = snprintf(text, TIME_TEXT_SIZE, "%.21Lg", time);

		row->cells[times->column[i]] = datum_of_text(DATUM_STRING, text, (size_t)size);
	}
}
