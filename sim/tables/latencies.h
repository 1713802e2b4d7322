/* Reads a column of measured durations from a table. */
#ifndef SIM_TABLES_LATENCIES_H
#define SIM_TABLES_LATENCIES_H

#include "sim/tables/table.h"

/* The caller zeroes it, and sets the first group of members and optionally `table.decimal`. */
struct table_latencies {
	const char *column; /* A heading, or a position from 1; NULL to detect the column. */
	int64_t unit;       /* Of numbers without one, in nanoseconds; 0 for that of the heading. */
	double scale;       /* A factor for each value. */

	int64_t *values; /* In nanoseconds. The caller frees them, even after an error. */
	size_t count;
	struct table table;
};

/* Reads at least one value, or returns false with a message in `table.error`. */
bool table_read_latencies(const char *path, struct table_latencies *latencies);

/* Whether a cell is a lost probe, as spreadsheets, R, pandas and numpy write it. */
bool table_is_missing(const char *cell);
/* Returns true for -1, which RIPE Atlas and other tools write for a lost probe. Warns once. */
bool table_skips_lost_probe(struct table *table, const char *cell);
/* Reads a cell of the current row in nanoseconds, or fails. `unit` is 0 if the column has none.
 * The limit applies after the multiplication by `scale`. Sets `is_bare` if the cell has no unit. */
bool table_read_duration(struct table *table, unsigned index, const char *cell, int64_t unit,
			 long double scale, long double *value, bool *is_bare);

#endif
