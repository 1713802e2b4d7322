/* Wrapped paragraphs and reference tables: see text.h. */
#include "sim/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"
#include "sim/base/text_filter.h"

enum { IDENTIFIER_COLUMNS = 26 };

bool text_has_escapes(FILE *out)
{
	const char *type = getenv("TERM");

	return isatty(fileno(out)) && !(type && strcmp(type, "dumb") == 0);
}

unsigned text_width(const char *text, size_t size)
{
	unsigned width = 0;

	for (size_t i = 0; i < size; i++)
		width += ((unsigned char)text[i] & 0xC0) != 0x80;
	return width;
}

void text_wrap(FILE *out, unsigned column, unsigned indent, const char *text)
{
	bool line_has_word = false;

	while (*text) {
		size_t spaces = strspn(text, " "), size = spaces + strcspn(text + spaces, " \n");
		unsigned width = text_width(text, size);

		if (size == spaces && (!text[size] || !text[size + 1]))
			break;
		if (size == spaces || (line_has_word && column + width > TEXT_COLUMNS)) {
			text += spaces + (size == spaces);
			column = *text == '\n' ? 0 : indent;
			fprintf(out, "\n%*s", (int)column, "");
			line_has_word = false;
			continue;
		}
		fwrite(text, 1, size, out);
		text += size;
		column += width;
		line_has_word = true;
	}
	fputc('\n', out);
}

void text_label(FILE *out, const char *label)
{
	fprintf(out, "  %-*s ", TEXT_VALUE_COLUMN - 3, label);
}

void text_row(FILE *out, const char *label, const char *value)
{
	text_label(out, label);
	text_wrap(out, TEXT_VALUE_COLUMN, TEXT_VALUE_COLUMN + 2, value);
}

unsigned text_wrapped_lines(unsigned column, unsigned indent, const char *text)
{
	struct text_stream stream;

	text_wrap(text_stream_open(&stream), column, indent, text);
	const unsigned lines = text_line_count(text_stream_close(&stream));

	free(stream.text);
	return lines;
}

void text_table_begin(const struct text_table *table)
{
	if (table->format != TEXT_MARKDOWN)
		return;
	for (const char *const *column = table->columns; *column; column++)
		fprintf(table->out, "| %s ", *column);
	fputs("|\n", table->out);
	for (const char *const *column = table->columns; *column; column++)
		fputs("|---", table->out);
	fputs("|\n", table->out);
}

static void print_markdown_cell(FILE *out, const char *cell, bool identifier)
{
	bool in_code = identifier;

	fputs(identifier ? "| `" : "| ", out);
	for (; cell && *cell; cell++) {
		if (*cell == '`')
			in_code = !in_code;
		if (*cell == '|' || (!in_code && strchr("<*", *cell)))
			fputc('\\', out);
		fputc(*cell == '\n' ? ' ' : *cell, out);
	}
	fputs(identifier ? "` " : " ", out);
}

static void print_plain_row(const struct text_table *table, const char *const *cells)
{
	bool described = cells[1] && cells[1][0];

	if (!described)
		fprintf(table->out, "%s\n", cells[0]);
	else if (strlen(cells[0]) < IDENTIFIER_COLUMNS)
		fprintf(table->out, "%-*s", IDENTIFIER_COLUMNS, cells[0]);
	else
		fprintf(table->out, "%s\n%*s", cells[0], IDENTIFIER_COLUMNS, "");
	if (described)
		text_wrap(table->out, IDENTIFIER_COLUMNS, IDENTIFIER_COLUMNS, cells[1]);
	for (size_t i = 2; table->columns[i]; i++) {
		if (!cells[i] || !cells[i][0])
			continue;
		int column = fprintf(table->out, "%*s%s: ", IDENTIFIER_COLUMNS, "",
				     table->columns[i]);

		text_wrap(table->out, (unsigned)column, IDENTIFIER_COLUMNS + 2, cells[i]);
	}
}

/* The description starts at one of a few stops, so that rows line up. Qualified identifiers, such
 * as raft/calm, tend to be long and skip the first stop. */
static void print_brief_row(FILE *out, const char *name, const char *description)
{
	enum { STOP_COLUMNS = 14 };
	size_t column = IDENTIFIER_COLUMNS + (strpbrk(name, "./") ? STOP_COLUMNS : 0);
	size_t size = strcspn(description, "\n");

	while (column <= strlen(name))
		column += STOP_COLUMNS;
	for (const char *dot = description; (dot = strstr(dot, ". ")); dot++)
		if ((size_t)(dot - description) < size && isupper((unsigned char)dot[2]))
			size = (size_t)(dot + 1 - description);
	const bool is_cut = column + text_width(description, size) > TEXT_COLUMNS;

	while (is_cut && size &&
	       (column + text_width(description, size) + strlen(" ...") > TEXT_COLUMNS ||
		description[size] != ' '))
		size--;
	fprintf(out, "%-*s%.*s%s\n", size ? (int)column : 0, name, (int)size, description,
		is_cut ? " ..." : "");
}

void text_table_row(const struct text_table *table, const char *const *cells)
{
	if (!text_filter_admits(table->out, cells[0], cells[1]))
		return;
	if (table->format == TEXT_BRIEF) {
		print_brief_row(table->out, cells[0], cells[1] ? cells[1] : "");
		return;
	}
	if (table->format == TEXT_PLAIN) {
		print_plain_row(table, cells);
		return;
	}
	for (size_t i = 0; table->columns[i]; i++)
		print_markdown_cell(table->out, cells[i], i == 0);
	fputs("|\n", table->out);
}

unsigned text_line_count(const char *text)
{
	unsigned count = 0;

	for (; (text = strchr(text, '\n')); text++)
		count++;
	return count;
}

bool text_is_among(const char *word, const char *const *list)
{
	while (*list && strcmp(word, *list) != 0)
		list++;
	return *list != NULL;
}
