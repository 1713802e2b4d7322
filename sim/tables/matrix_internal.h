/* The parts that the forms of a table of round-trip times share. */
#ifndef SIM_TABLES_MATRIX_INTERNAL_H
#define SIM_TABLES_MATRIX_INTERNAL_H

#include "sim/tables/matrix.h"

/* Returns the index of the region that a cell names, or `matrix->count`. */
unsigned table_matrix_region(const struct table_matrix *matrix, const struct table_cells *cells,
			     unsigned column);
/* Reads a time of the current row in nanoseconds, or -1 if it is missing. The heading of the column
 * `title` describes all times. Returns false with the table's error. */
bool table_matrix_cell(struct table_matrix *matrix, unsigned title, unsigned column,
		       bool is_diagonal, int64_t *rtt);

/* Finds the only column whose heading names a region. Returns false with the table's error. */
bool table_matrix_column(struct table *table, const char *name, unsigned *column);

struct table_grid {
	size_t rows;
	unsigned columns;   /* Without empty ones at the end. */
	bool has_index;     /* The first column counts up in steps of 1. */
	bool has_labels;    /* The first column names the rows. */
	bool has_numbering; /* The first row is like 0,1,2, and may be a header. */
	bool is_square;     /* The table is a matrix without labels. */
};
/* Returns the shape of the remaining rows, without consuming them. */
struct table_grid table_grid_survey(struct table *table);
/* Reads each direction into `matrix->values`. Returns false with the table's error. */
bool table_grid_read(struct table_matrix *matrix, struct table_grid grid);

/* Returns true if exactly two columns name regions in their rows, and stores their indexes. */
bool table_pairs_find(struct table_matrix *matrix, unsigned ends[2]);
/* Reads each direction into `matrix->values`, and stores the index of the column of times. Returns
 * false with the table's error. */
bool table_pairs_read(struct table_matrix *matrix, const unsigned ends[2], unsigned *column);

#endif
