/* Reads a user's file of measurements: its delimiter, titles, header and comments. */
#ifndef SIM_TABLES_TABLE_H
#define SIM_TABLES_TABLE_H

#include "sim/base/text_buffer.h"
#include "sim/tables/cells.h"
#include "sim/tables/number.h"
#include "sim/tables/units.h"

enum { TABLE_TEXT_SIZE = 256, TABLE_ERROR_SIZE = 700 };

/* An ambiguity is an error, except in a table that a release before 2.0.0 has accepted and saved.
 */
enum table_origin { TABLE_FROM_USER, TABLE_STORED_REFERENCE, TABLE_STORED_MATRIX };

/* The caller zeroes it, and sets the first group of members. */
struct table {
	const char *path;
	const char *text;        /* The contents if the caller has them already, or NULL. */
	size_t size_max;         /* In bytes. */
	enum table_mark decimal; /* The user's choice, if any. */
	const char *mark_advice; /* How to make that choice, for messages; or NULL. */
	const char *unit_advice; /* Where the unit of a duration may be, apart from its cell. */
	bool hash_needs_space;   /* Below the first row, "#1" starts no comment. */
	enum table_origin origin;

	struct table_cells header; /* Its count is 0 if there is none. */
	struct table_cells units;  /* The row of units under the header. Likewise. */
	struct table_cells row;
	unsigned width;           /* The cells of the header, or else of the first row. */
	unsigned unit_line;       /* A comment or title that seems to state a unit; or 0. */
	size_t rows;              /* The number that table_next_row() has returned. */
	struct table_cursor next; /* To look ahead, save and restore this and `rows`. */
	struct table_marks marks;
	size_t summaries; /* The number of rows that table_skips_summary() has recognized. */
	bool has_loss_warning;
	char ambiguity[TABLE_ERROR_SIZE]; /* The first one, or empty. It has the form of `error`. */
	struct text messages; /* Each ends with a zero byte, and starts with 'w' if it warns. */
	char error[TABLE_ERROR_SIZE]; /* "FILE:LINE: cause" */
};

/* A trimmed copy of a cell, which may be cut short. Control characters are spaces. */
struct table_text {
	char text[TABLE_TEXT_SIZE];
};

/*
 * Calls `read` for each plausible header and delimiter, until a call succeeds or fails beyond the
 * first row. `read` must therefore discard the results of an earlier call. The messages of a
 * successful call go to the log (log.h). Returns false and sets `error` otherwise.
 */
bool table_read(struct table *table, bool (*read)(struct table *, void *), void *context);

/* Moves to the next row that is not empty, a comment or a repeated header. False at the end. */
bool table_next_row(struct table *table);
/* The text is empty if the row has no such column. */
struct table_text table_text(const struct table_cells *cells, unsigned column);
/* Returns true for a number, with or without a unit, a time and a spreadsheet error. */
bool table_is_value(const struct table_cells *cells, unsigned column);
/* Returns a column's quoted heading, or else its number from 1, for messages. */
struct table_text table_column_name(const struct table *table, unsigned column);
/* Interprets a column's heading together with its cell in the row of units. */
struct table_heading table_heading(const struct table *table, unsigned column);

/* Learns the decimal mark from a column of the remaining rows. */
void table_survey(struct table *table, unsigned column);
/* Gives the value of a number of the current row. It fails if the number contradicts `decimal`. */
bool table_value(struct table *table, unsigned column, const struct table_number *number,
		 long double *value);

/* table_fail() returns false. A note says how the file was read, for `ordeal lint --verbose`. */
bool table_fail(struct table *table, unsigned line, const char *format, ...) printf_like(3, 4);
void table_warn(struct table *table, unsigned line, const char *format, ...) printf_like(3, 4);
void table_note(struct table *table, const char *format, ...) printf_like(2, 3);
/* Reports that the file has several meanings. The reader goes on, because this header or delimiter
 * may still prove wrong. If the reader succeeds, table_read() fails and tries no other layout. */
void table_ambiguous(struct table *table, unsigned line, const char *format, ...) printf_like(3, 4);
/* Reports a column's unit if it has a rival or is doubtful. Returns whether it has reported it. */
bool table_check_unit(struct table *table, unsigned column, struct table_unit unit);

#endif
