/* Turns the cells of a CSV file, as sim/tables reads them, into the values and times of a history.
 */
#ifndef SIM_HISTORIES_TABLE_H
#define SIM_HISTORIES_TABLE_H

#include "sim/histories/notation.h"
#include "sim/tables/cells.h"
#include "sim/tables/number.h"

struct table_row {
	unsigned line, count;
	struct datum cells[TABLE_COLUMNS_MAX]; /* Strings in the text or the pool; nil if empty. */
};

/* Reads the row at the notation's position. Returns false after an error. */
bool table_read_row(struct notation *notation, char delimiter, struct table_row *row);

/* Returns the value that a cell spells: a number, Boolean, null, list or map. Any other text, and
 * a number with a leading zero, stays a string. */
struct datum table_cell_value(struct pool *pool, struct datum cell);

/* The call and return times of a table. The caller zeroes it and sets `column`. */
struct table_times {
	unsigned column[2];     /* TABLE_COLUMNS_MAX if there is none. */
	unsigned doubtful_line; /* The first with a time such as 1,250 that stayed ambiguous. */
	int64_t unit[2];        /* Of the headings, in nanoseconds; or 0. */
	bool converts;          /* The times have several units, so they become nanoseconds. */
	bool has_unambiguous;
	char delimiter;
	struct table_marks marks;
};

/* Learns the units and the decimal mark from the header and all `rows`. Returns false if one
 * heading has a known unit, and the other an unknown one; or if the choice between two units of one
 * heading matters. */
bool table_times_survey(struct table_times *times, struct notation rows, char delimiter,
			const struct table_row *header);
/* Rewrites the times of a row that have a unit or thousands separators as plain numbers. */
void table_times_convert(struct table_times *times, struct pool *pool, struct table_row *row);

#endif
