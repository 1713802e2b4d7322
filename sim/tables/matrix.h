/* Reads round-trip times between regions from a matrix, or from a table with a row for each pair.
 */
#ifndef SIM_TABLES_MATRIX_H
#define SIM_TABLES_MATRIX_H

#include "sim/tables/table.h"

enum { TABLE_MATRIX_MAX = 16, TABLE_MATRIX_FILE_MAX = 64 << 20 };

/* The caller zeroes it, and sets the first group of members. */
struct table_matrix {
	const char *const *names; /* The regions to read. The file may have others. */
	unsigned count;
	int64_t unit;       /* Of numbers without one, in nanoseconds; 0 for that of the heading. */
	const char *column; /* The heading of the times in a table of pairs; NULL to detect it. */
	bool is_one_way;    /* The file has one-way delays, which are doubled. */
	/* If `size` is not 0, the matrix has that many rows, and no names. */
	unsigned size, positions[TABLE_MATRIX_MAX]; /* The row of each region, from 0. */

	/* The mean of both directions in nanoseconds, or -1 if the file has neither. */
	int64_t values[TABLE_MATRIX_MAX][TABLE_MATRIX_MAX];
	struct table table;
};

/* Returns false with a message in `table.error`. */
bool table_read_matrix(const char *path, struct table_matrix *matrix);

/* Compares two names without regard to case, spaces and punctuation. */
bool table_names_match(const char *a, const char *b);

#endif
