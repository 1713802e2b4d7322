/*
 * Implements table_read() of table.h. No single rule finds the header and the delimiter of every
 * file, so each plausible layout is tried in turn. A line of data is never skipped as a title.
 */
#include "sim/tables/table.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/input.h"
#include "sim/tables/log.h"

enum { TITLE_LINES_MAX = 20, COMMENT_LINES_MAX = 100 };

static bool is_blank_line(const char *line)
{
	return strchr("\r\n", line[strspn(line, " \t,;\"")]) != NULL;
}

static unsigned count_values(const struct table_cells *cells)
{
	unsigned count = 0;

	for (unsigned i = 0; i < cells->count; i++)
		count += table_is_value(cells, i);
	return count;
}

static bool names_column(const struct table *table, unsigned column)
{
	struct table_heading heading = table_heading(table, column);

	return heading.time.length || heading.period ||
	       heading.kinds & (WORD_CLOCK | WORD_RATE | WORD_LATENCY | WORD_RAMP);
}

static bool has_ramp(const struct table *table)
{
	for (unsigned i = 0; table->header.count > 2 && i < table->header.count; i++)
		if (!strcasecmp(table_text(&table->header, i).text, "ramp"))
			return true;
	return false;
}

/* Returns true if the header names a column or a unit. Prose does not, even if it has a comma and a
 * unit: "# one day, by the hour". */
static bool header_is_evident(const struct table *table)
{
	bool is_evident = false;

	for (unsigned i = 0; i < table->header.count; i++) {
		struct table_text cell = table_text(&table->header, i);
		struct table_heading heading = table_heading(table, i);
		bool states_unit = (strpbrk(cell.text, "([") && !*heading.bracketed) ||
				   (heading.duration.length && strstr(cell.text, " in "));
		bool is_label = !strchr(cell.text, ' ') || (!(heading.kinds & WORD_NUMBER) &&
							    (states_unit || !*heading.unknown));

		if (table_is_value(&table->header, i) ||
		    (!is_label && heading.time.length > TABLE_SECOND))
			return false;
		is_evident |= is_label && names_column(table, i);
	}
	return is_evident;
}

/* Returns true if `row` has units for the header's columns, as "s,req/s" has for "time,rate". */
static bool are_units(const struct table *table, const struct table_cells *row, bool is_comment)
{
	const unsigned names = WORD_CLOCK | WORD_RATE | WORD_LATENCY | WORD_RAMP;
	bool has_unit = false;

	for (unsigned i = 0; i < row->count; i++) {
		const struct table_text cell = table_text(row, i);
		const struct table_heading unit = table_heading_parse(cell.text),
					   above = table_heading(table, i);

		if (above.kinds == WORD_RAMP || !unit.words || !strncmp(cell.text, "1/", 2))
			continue;
		if (!above.words || table_is_value(row, i) || unit.kinds & names ||
		    above.kinds & (unit.period        ? WORD_CLOCK
				   : unit.time.length ? WORD_RATE
						      : 0) ||
		    (is_comment && (*unit.unknown || row->count < 2)))
			return false;
		has_unit |= !*unit.unknown &&
			    (unit.period || (unit.time.length && unit.words == 1));
		has_unit |= !is_comment && has_ramp(table) &&
			    (unit.period || unit.time.length || *unit.refused || *unit.bracketed);
	}
	return has_unit;
}

/* Reads the line at the cursor as the header, and then its row of units, which may be a comment.
 * Returns header_is_evident(). */
static bool read_header(struct table *table, struct table_cursor *cursor)
{
	table->units.count = 0;
	table_split_row(cursor, &table->header);
	if (!header_is_evident(table))
		return false;
	struct table_cursor below = *cursor;

	while (below.at < below.end && is_blank_line(below.at))
		table_skip_line(&below);
	const char *comment = table_comment_at(below.at);

	below.at = comment ? comment : below.at;
	table_split_row(&below, &table->row);
	if (are_units(table, &table->row, comment != NULL)) {
		table->units = table->row;
		*cursor = below;
	}
	return true;
}

/* Returns the last line before `end` that seems to state a unit other than seconds, or 0. */
static unsigned find_stated_unit(struct table_cursor at, unsigned end)
{
	unsigned found = 0;

	for (; at.line < end && at.line <= COMMENT_LINES_MAX; table_skip_line(&at)) {
		char text[TABLE_TEXT_SIZE];

		table_cell_copy(&(struct table_cell){at.at, strcspn(at.at, "\r\n"), false}, text,
				sizeof(text));
		struct table_heading line = table_heading_parse(text);
		bool is_named = line.duration.length || strcasestr(text, " in ") ||
				strpbrk(text, "_([,:=");

		if ((is_named && ((line.time.length && line.time.length != TABLE_SECOND) ||
				  line.kinds & WORD_OTHER_UNIT)) ||
		    (line.period && line.period != TABLE_SECOND) || line.factor > 1)
			found = at.line;
	}
	return found;
}

struct search {
	struct table *table;
	bool (*read)(struct table *, void *);
	void *context;
	struct table_cursor top;
	bool is_over, has_succeeded;
	bool has_spaced_columns; /* Then "1 250" is not one number. */
	bool has_ramp_header;    /* A later header must not drop that column. */
	bool has_evident_header; /* A vague line below that one is a bad row, and no header. */
	bool has_evident_column; /* The same for a single column. */
	unsigned
		full_header; /* The line of the first evident header that has no empty last cell. */
	unsigned refused_header; /* The line of a comment that could not be read as the header. */
	unsigned titles;         /* The lines that were skipped, apart from comments. */
	unsigned header_line, units_line; /* Of the attempt that has succeeded, or 0. */
	unsigned error_rank;
	char error[TABLE_ERROR_SIZE]; /* Of the first of the most plausible attempts. */
};

/* Spaces also occur within headings and values, as in "RTT (ms)" and "2.5 ms". */
static bool spaces_separate_columns(const struct table *table)
{
	for (unsigned i = 0; i < table->header.count; i++)
		if (strchr("([", *table->header.list[i].text))
			return false;
	return table->next.has_words || count_values(&table->row) >= 2;
}

/* Reads the rows from `start`, under the header that the table has. */
static void attempt(struct search *search, struct table_cursor start)
{
	struct table *table = search->table;

	table->next = start;
	bool has_row = table_next_row(table);

	table->width = table->header.count || !has_row ? table->header.count : table->row.count;
	bool fits = has_row && table->row.count == table->width && count_values(&table->row);
	bool has_several = table->width > 1 && start.delimiter != ' ';
	unsigned rank = 1U + (fits ? 2U : 0U) + (has_several ? 1U : 0U);

	if (start.delimiter == ' ' && !(fits && spaces_separate_columns(table)))
		return;
	search->has_spaced_columns |= start.delimiter == ' ';
	table->unit_line = search->refused_header;
	if (!table->unit_line)
		table->unit_line = find_stated_unit(
			search->top, table->header.count ? table->header.line : start.line);
	table->next = start;
	table->rows = table->summaries = table->messages.size = 0;
	table->marks = (struct table_marks){0};
	table->has_loss_warning = false;
	*table->ambiguity = '\0';
	if (search->full_header && search->full_header < table->header.line)
		table_ambiguous(table, search->full_header,
				"this line or line %u may be the header; merge the two, or start a "
				"title with #",
				table->header.line);
	search->has_succeeded = search->read(table, search->context);
	if (search->has_succeeded && table->header.count) {
		search->header_line = table->header.line;
		search->units_line = table->units.count ? table->units.line : 0;
	}
	search->is_over = search->has_succeeded || table->rows > 1;
	if (search->has_succeeded && *table->ambiguity && table->origin == TABLE_FROM_USER) {
		memcpy(table->error, table->ambiguity, sizeof(table->error));
		search->has_succeeded = false;
	}
	if (search->is_over || rank > search->error_rank) {
		memcpy(search->error, table->error, sizeof(search->error));
		search->error_rank = rank;
	}
}

static void attempt_comment(struct search *search, struct table_cursor comment,
			    struct table_cursor start)
{
	if (!comment.at || search->is_over)
		return;
	read_header(search->table, &comment);
	attempt(search, start);
}

/* The header may be a comment above `start`, as numpy.savetxt writes it. A comment with unknown
 * names is the last resort. */
static void attempt_first_row(struct search *search, struct table_cursor start, unsigned width)
{
	struct table *table = search->table;
	struct table_cursor evident = {.at = NULL}, vague = {.at = NULL};
	unsigned suspect_line = 0, units_line = 0;

	for (struct table_cursor above = search->top;
	     above.at < start.at && above.line <= COMMENT_LINES_MAX; table_skip_line(&above)) {
		struct table_cursor comment = above;

		if (above.line == units_line || !(comment.at = table_comment_at(above.at)))
			continue;
		comment.at += strspn(comment.at, "#");
		comment.delimiter = start.delimiter;
		const struct table_cursor candidate = comment;
		const bool is_evident = read_header(table, &comment);

		if (table->header.count < width || table->header.count > width + 1)
			continue;
		units_line = table->units.count ? table->units.line : 0;
		if (is_evident)
			evident = candidate;
		else if (width > 1 && !count_values(&table->header))
			vague = candidate;
		for (unsigned i = 0; i < table->header.count; i++)
			if (names_column(table, i))
				suspect_line = above.line;
	}
	attempt_comment(search, evident, start);
	table->header.count = 0;
	search->refused_header = suspect_line;
	if (!search->is_over)
		attempt(search, start);
	search->refused_header = 0;
	attempt_comment(search, suspect_line ? (struct table_cursor){.at = NULL} : vague, start);
}

/* Tries the line at `start` as the header or the first row, with the delimiter of `start`. Returns
 * true if the line starts with a value. Skips a line with fewer than `width_min` cells. */
static bool attempt_delimiter(struct search *search, struct table_cursor start, unsigned width_min)
{
	struct table *table = search->table;
	struct table_cursor below = start;
	const bool is_evident = read_header(table, &below);
	const unsigned width = table->header.count, values = count_values(&table->header);

	if (width < width_min || search->is_over)
		return false;
	const bool has_spaces = start.delimiter == ' ';
	const bool is_row = table_is_value(&table->header, 0) && (!has_spaces || values == width);
	const bool is_below_header = search->has_evident_header ||
				     (width == 1 && search->has_evident_column);
	const bool may_be_header = search->titles ? is_evident || (!values && !is_below_header)
						  : !values || !has_spaces;
	const bool splits_numbers = start.delimiter == ',' && table->decimal == MARK_COMMA;

	search->has_evident_header |= is_evident && width > 1 && !has_spaces;
	search->has_evident_column |= is_evident && width == 1;
	if (!search->full_header && is_evident && width > 1 && !has_spaces &&
	    table->header.list[width - 1].size)
		search->full_header = start.line;
	search->has_ramp_header |= has_ramp(table) && !has_spaces;
	if (!is_row && may_be_header && (has_ramp(table) || !search->has_ramp_header))
		attempt(search, below);
	if (values && !search->titles && !search->is_over && !splits_numbers)
		attempt_first_row(search, start, width);
	return is_row;
}

/* Tries each delimiter, and then a single column. Returns true if the line may be a title. */
static bool attempt_line(struct search *search, struct table_cursor start)
{
	const bool has_decimal_comma = search->table->decimal == MARK_COMMA;
	bool is_row = false;

	for (const char *delimiter = ";\t|, "; *delimiter; delimiter++) {
		start.delimiter = *delimiter;
		is_row |= attempt_delimiter(search, start, 2);
	}
	struct table_cursor below = start;

	below.delimiter = start.delimiter = has_decimal_comma ? ';' : ',';
	table_split_row(&below, &search->table->header);
	if (search->table->header.count == 1 && !search->has_spaced_columns &&
	    !memchr(start.at, ';', (size_t)(below.at - start.at)) &&
	    !memchr(start.at, '\t', (size_t)(below.at - start.at)))
		is_row |= attempt_delimiter(search, start, 1);
	return !is_row;
}

static void search_layout(struct search *search)
{
	for (struct table_cursor at = search->top; at.at < at.end && !search->is_over;
	     table_skip_line(&at)) {
		if (table_comment_at(at.at) || is_blank_line(at.at))
			continue;
		if (!attempt_line(search, at) || ++search->titles > TITLE_LINES_MAX)
			break;
	}
}

/* Rows such as "east west 70 ms" resemble titles, so this layout is the last resort. */
static void search_words(struct search *search)
{
	struct search words = {.table = search->table,
			       .read = search->read,
			       .context = search->context,
			       .top = search->top};

	words.top.has_words = true;
	search_layout(&words);
	if (words.has_succeeded || words.error_rank > search->error_rank)
		*search = words;
}

/* Only a comment may have bytes that are not UTF-8, unless it serves as the header. A replacement
 * character counts too, because the file has lost a byte there. */
static bool check_encoding(const struct search *search)
{
	struct table *table = search->table;
	const struct text valid = text_replace_invalid(search->top.at, strlen(search->top.at),
						       TEXT_REPLACEMENT);
	struct table_cursor line = search->top;
	bool is_valid = true;

	line.at = valid.bytes;
	line.end = valid.bytes + valid.size;
	for (const char *invalid = strstr(line.at, TEXT_REPLACEMENT); invalid && is_valid;) {
		const char *comment = table_comment_at(line.at);
		const unsigned number = line.line;
		const bool is_header = number == search->header_line ||
				       number == search->units_line;

		table_skip_line(&line);
		if (invalid >= line.at)
			continue;
		is_valid = (comment && !is_header &&
			    (strchr(" \t#", *comment) ||
			     (!table->hash_needs_space && isalpha((unsigned char)*comment)))) ||
			   table_fail(table, number,
				      "this line is not UTF-8 text; accepted: UTF-8 or UTF-16, so "
				      "save the file as \"CSV UTF-8\"");
		invalid = strstr(line.at, TEXT_REPLACEMENT);
	}
	free(valid.bytes);
	return is_valid;
}

bool table_read(struct table *table, bool (*read)(struct table *, void *), void *context)
{
	struct search search = {.table = table, .read = read, .context = context};
	struct input input = {.text = NULL};

	assert(table->text || table->size_max);
	if (!table->text && (!input_read(table->path, table->size_max, &input) ||
			     strlen(input.text) < input.size)) {
		snprintf(table->error, sizeof(table->error), "cannot read %.300s: %s", table->path,
			 input.text ? "it contains a zero byte; accepted: CSV text" : input.error);
		free(input.text);
		return false;
	}
	const char *text = table->text ? table->text : input.text;

	search.top = (struct table_cursor){.at = text,
					   .end = text + strlen(text),
					   .line = 1,
					   .delimiter = ',',
					   .cr_ends_line = true};
	search_layout(&search);
	if (!search.is_over)
		search_words(&search);
	if (!search.error_rank) { /* The reader reports that the file has no rows. */
		table->header.count = 0;
		search.top.end = search.top.at;
		attempt(&search, search.top);
	}
	memcpy(table->error, search.error, sizeof(table->error));
	if (table->origin == TABLE_FROM_USER && !check_encoding(&search))
		search.has_succeeded = false;
	if (!search.has_succeeded && strcasestr(text, " ttl=") && strstr(text, " time="))
		table_fail(table, 1,
			   "the output of ping is not a table; convert it with: "
			   "grep -o 'time=.*ms' FILE | cut -d= -f2 >rtt.csv");
	for (size_t at = 0; search.has_succeeded && at < table->messages.size;) {
		const char *message = table->messages.bytes + at;

		table_log_add(*message == 'w', message + 1);
		at += strlen(message) + 1;
	}
	free(table->messages.bytes);
	free(input.text);
	return search.has_succeeded;
}
