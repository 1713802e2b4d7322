/* Splits delimited text (RFC 4180) into rows and cells, without changing the text. */
#ifndef SIM_TABLES_CELLS_H
#define SIM_TABLES_CELLS_H

#include <stddef.h>

enum { TABLE_COLUMNS_MAX = 1024 };

struct table_cursor {
	const char *at, *end; /* A zero byte follows the end. */
	unsigned line;        /* Of `at`, from 1. */
	char delimiter;       /* A space stands for any run of spaces. */
	bool cr_ends_line;    /* Otherwise a carriage return is a blank. */
	bool has_words; /* Spaces may also separate names, but not a unit from the preceding cell.
			 */
};

/* It points into the text, and excludes the quotes and the blanks around the cell. */
struct table_cell {
	const char *text;
	size_t size;
	bool has_quotes; /* It contains doubled quotes, which table_cell_copy() undoes. */
};

struct table_cells {
	unsigned line, count;
	/* NULL, or the first flaw of the row. Bad quotes are then ordinary characters, and cells
	 * beyond the limit are dropped. */
	const char *flaw, *flaw_at;
	struct table_cell list[TABLE_COLUMNS_MAX];
};

/* Reads the row at the cursor, which has at least one cell, and moves to the next row. */
void table_split_row(struct table_cursor *cursor, struct table_cells *cells);
/* Moves to the start of the next line, regardless of quotes. */
void table_skip_line(struct table_cursor *cursor);
/* Whether `text` starts with a cell such as #N/A or #DIV/0!, which is no comment. */
bool table_is_error(const char *text);
/* Returns the text after the '#' of a comment line, or NULL. A spreadsheet may have quoted it. */
const char *table_comment_at(const char *line);
/* Copies at most `size` - 1 bytes of a cell and a zero byte. Returns the length of the copy. */
size_t table_cell_copy(const struct table_cell *cell, char *copy, size_t size);

#endif
