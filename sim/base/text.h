/* Layout of text for a terminal or for the manual: wrapped paragraphs and reference tables. */
#ifndef SIM_BASE_TEXT_H
#define SIM_BASE_TEXT_H

#include <stdint.h>
#include <stdio.h>

enum { TEXT_COLUMNS = 100 };

/* Prints `text` and a final newline, breaking lines at spaces so that they fit TEXT_COLUMNS. The
 * caller has already printed `column` characters of the first line. Later lines start with `indent`
 * spaces. A newline in `text` forces a break. A word that is longer than a line is not split. */
void text_wrap(FILE *out, unsigned column, unsigned indent, const char *text);

/* The values of a summary's rows start in this column. */
enum { TEXT_VALUE_COLUMN = 16 };

/* Prints an indented label, which may be empty, and its wrapped value. */
void text_row(FILE *out, const char *label, const char *value);
/* Prints only the label, for a value that must not be wrapped, such as a command. */
void text_label(FILE *out, const char *label);
/* Returns the number of lines that text_wrap() prints. */
unsigned text_wrapped_lines(unsigned column, unsigned indent, const char *text);

enum text_format { TEXT_PLAIN, TEXT_MARKDOWN, TEXT_BRIEF };

/* A reference table. The first column holds an identifier and the second its description. */
struct text_table {
	FILE *out;
	enum text_format format;
	const char *const *columns; /* At least two headings, ended by NULL. Not copied. */
};

/* Prints the heading row in Markdown. A plain table has none. */
void text_table_begin(const struct text_table *table);

/* Prints one cell per column; NULL is an empty cell. A plain row is the identifier and the wrapped
 * description, followed by a line "heading: cell" for each further cell that is not empty.
 * A brief row is one line: the identifier and the start of the description. */
void text_table_row(const struct text_table *table, const char *const *cells);

/* Returns the English plural ending for `count` things: "" or "s". */
static inline const char *plural(uint64_t count)
{
	return count == 1 ? "" : "s";
}

/* Returns the number of newline characters in `text`. */
unsigned text_line_count(const char *text);
/* Returns the number of UTF-8 characters in `size` bytes. */
unsigned text_width(const char *text, size_t size);
/* Returns whether `out` is a terminal that interprets escape sequences. */
bool text_has_escapes(FILE *out);
/* Returns whether `list`, which ends with NULL, contains `word`. */
bool text_is_among(const char *word, const char *const *list);

#endif
