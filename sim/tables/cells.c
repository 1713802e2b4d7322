/* See cells.h. */
#include "sim/tables/cells.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

#include "sim/tables/units.h"

static bool ends_line(const struct table_cursor *cursor, const char *at)
{
	return at == cursor->end || *at == '\n' ||
	       (*at == '\r' && cursor->cr_ends_line && at[1] != '\n');
}

static bool ends_cell(const struct table_cursor *cursor, const char *at)
{
	return *at == cursor->delimiter || ends_line(cursor, at);
}

static bool is_blank(char character)
{
	return character == ' ' || character == '\t' || character == '\r';
}

static const char *skip_blanks(const struct table_cursor *cursor, const char *at)
{
	while (is_blank(*at) && !ends_cell(cursor, at))
		at++;
	return at;
}

static bool note_flaw(struct table_cells *cells, const char *at, const char *flaw)
{
	if (!cells->flaw) {
		cells->flaw = flaw;
		cells->flaw_at = at;
	}
	return false;
}

static bool read_quoted(struct table_cursor *cursor, struct table_cells *cells,
			struct table_cell *cell)
{
	const char *start = cursor->at + 1, *end = start;
	unsigned lines = 0;
	bool has_quotes = false;

	for (; end < cursor->end && (*end != '"' || end[1] == '"'); end += *end == '"' ? 2 : 1) {
		has_quotes |= *end == '"';
		lines += ends_line(cursor, end);
	}
	if (end >= cursor->end)
		return note_flaw(cells, cursor->at, "this quoted cell has no closing quote");
	const char *after = skip_blanks(cursor, end + 1);

	if (!ends_cell(cursor, after))
		return note_flaw(cells, after,
				 "text follows the closing quote; write a quote as \"\"");
	*cell = (struct table_cell){start, (size_t)(end - start), has_quotes};
	cursor->at = after;
	cursor->line += lines;
	return true;
}

static struct table_cell read_bare(struct table_cursor *cursor)
{
	const char *start = cursor->at, *end = start;

	while (!ends_cell(cursor, end))
		end++;
	cursor->at = end;
	while (end > start && is_blank(end[-1]))
		end--;
	return (struct table_cell){start, (size_t)(end - start), false};
}

/* Extends the last cell by `cell` if that is its unit, as in "70 ms" and "RTT (ms)". */
static bool join_unit(struct table_cells *cells, const struct table_cell *cell)
{
	if (!cells->count || !cell->size)
		return false;
	struct table_cell *last = &cells->list[cells->count - 1];
	const bool follows_number = isdigit((unsigned char)last->text[*last->text == '-']);
	char word[TABLE_WORD_SIZE];

	table_cell_copy(cell, word, sizeof(word));
	if (!strchr("([", *word) && !(follows_number && table_time_unit(word)))
		return false;
	last->size = (size_t)(cell->text + cell->size - last->text);
	return true;
}

void table_split_row(struct table_cursor *cursor, struct table_cells *cells)
{
	const bool joins_units = cursor->has_words && cursor->delimiter == ' ';

	assert(cursor->delimiter);
	cells->line = cursor->line;
	cells->count = 0;
	cells->flaw = NULL;
	for (;; cursor->at++) {
		struct table_cell cell;

		if (cursor->delimiter == ' ')
			cursor->at += strspn(cursor->at, " ");
		cursor->at = skip_blanks(cursor, cursor->at);
		if (cursor->delimiter == ' ' && cells->count && ends_line(cursor, cursor->at))
			break;
		if (*cursor->at != '"' || !read_quoted(cursor, cells, &cell))
			cell = read_bare(cursor);
		if (cells->count == TABLE_COLUMNS_MAX)
			note_flaw(cells, cell.text, "a row has more than 1024 columns");
		else if (!joins_units || !join_unit(cells, &cell))
			cells->list[cells->count++] = cell;
		if (ends_line(cursor, cursor->at))
			break;
	}
	table_skip_line(cursor);
}

void table_skip_line(struct table_cursor *cursor)
{
	while (!ends_line(cursor, cursor->at))
		cursor->at++;
	cursor->at += cursor->at < cursor->end;
	cursor->line++;
}

bool table_is_error(const char *text)
{
	static const char *const errors[] = {
		"#N/A",    "#DIV/0!", "#VALUE!", "#REF!",    "#NAME?",        "#NUM!",
		"#NULL!",  "#SPILL!", "#CALC!",  "#ERROR!",  "#NV",           "#WERT!",
		"#BEZUG!", "#ZAHL!",  "#N/D",    "#VALEUR!", "#\u00a1VALOR!", "#\u00a1DIV/0!"};

	for (size_t i = 0; *text == '#' && i < sizeof(errors) / sizeof(errors[0]); i++) {
		const size_t size = strlen(errors[i]);

		if (!strncmp(text, errors[i], size) &&
		    strchr(",;|\"\t\r\n0123456789", text[size + strspn(text + size, " ")]))
			return true;
	}
	return false;
}

const char *table_comment_at(const char *line)
{
	line += strspn(line, " \t");
	line += *line == '"';
	return *line == '#' && !table_is_error(line) ? line + 1 : NULL;
}

size_t table_cell_copy(const struct table_cell *cell, char *copy, size_t size)
{
	size_t length = 0;

	assert(size);
	for (size_t i = 0; i < cell->size && length + 1 < size; i++) {
		copy[length++] = cell->text[i];
		i += cell->has_quotes && cell->text[i] == '"';
	}
	copy[length] = '\0';
	return length;
}
