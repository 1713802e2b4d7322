/* Reads a square matrix whose rows are identified by their position. See matrix_internal.h. */
#include "sim/tables/matrix_internal.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/tables/latencies.h"

/* Whether the cells count up from 0 or 1. The first may be a corner with any text. */
static bool is_numbering(const struct table_cells *cells)
{
	const unsigned long start = strtoul(table_text(cells, 1).text, NULL, 10);
	char *end = NULL;

	for (unsigned i = 1; i < cells->count && cells->list[i].size; i++) {
		const struct table_text cell = table_text(cells, i);

		if (strtoul(cell.text, &end, 10) != start + i - 1 || *end)
			return false;
	}
	return end && start <= 2;
}

static double number_at(const struct table *table, unsigned column)
{
	return strtod(table_text(&table->row, column).text, NULL);
}

/* Whether a cell of the current row has a letter, but is neither a delay nor a missing one. */
static bool is_label(const struct table *table, unsigned column)
{
	const struct table_text cell = table_text(&table->row, column);

	for (const char *at = cell.text; *at; at++)
		if (isalpha((unsigned char)*at))
			return !table_is_missing(cell.text) && !table_is_value(&table->row, column);
	return false;
}

struct table_grid table_grid_survey(struct table *table)
{
	const struct table_cursor start = table->next;
	struct table_grid grid = {.has_index = true};
	double first = 0;
	bool ends_in_largest = false, has_later_labels = false;

	while (table_next_row(table)) {
		const struct table_text cell = table_text(&table->row, 0);

		if (table->rows == 1) {
			first = number_at(table, 0);
			grid.has_numbering = !table->header.count && is_numbering(&table->row);
			grid.has_labels = *cell.text &&
					  !strcmp(cell.text, table_text(&table->header, 1).text);
		}
		grid.has_labels |= is_label(table, 0);
		for (unsigned i = 1; i < table->row.count && !has_later_labels; i++)
			has_later_labels = is_label(table, i);
		grid.has_index &= fabs(number_at(table, 0) - first - (double)(table->rows - 1)) <
				  1e-9;
		for (unsigned i = grid.columns; i < table->row.count; i++)
			if (table->row.list[i].size)
				grid.columns = i + 1;
		ends_in_largest = number_at(table, 2) > number_at(table, 0) &&
				  number_at(table, 2) > number_at(table, 1);
	}
	grid.rows = table->rows;
	/* A diagonal is never the largest value of its row, so three such rows are numbered pairs.
	 */
	grid.is_square = !grid.has_labels && !has_later_labels &&
			 !(grid.columns == 3 && ends_in_largest) &&
			 (!table->header.count || table->header.list[0].size) &&
			 (grid.rows == grid.columns ||
			  grid.rows == grid.columns + grid.has_numbering);
	table->next = start;
	table->rows = 0;
	return grid;
}

/* Stores the index of a region's row, from 0. */
static bool find_position(struct table_matrix *matrix, unsigned region, unsigned size,
			  unsigned *position)
{
	struct table *table = &matrix->table;
	char *end = NULL;

	if (matrix->size) {
		*position = matrix->positions[region];
		return true;
	}
	if (table->header.count)
		return table_matrix_column(table, matrix->names[region], position);
	const unsigned long number = strtoul(matrix->names[region], &end, 10);
	const bool is_row_number = !*end && number >= 1 && number <= size;

	*position = (unsigned)number - 1;
	return is_row_number ||
	       table_fail(table, table->next.line,
			  "the matrix has no names, and \"%s\" is not a row from 1 to %u; name all "
			  "rows, as in {file: FILE, names: [east, west]}, or some, as in names: "
			  "{east: 1, west: 7}",
			  matrix->names[region], size);
}

bool table_grid_read(struct table_matrix *matrix, struct table_grid grid)
{
	struct table *table = &matrix->table;
	const unsigned size = matrix->size ? matrix->size : grid.columns;
	const unsigned margin = grid.columns > size && (grid.has_labels || grid.has_index);
	unsigned positions[TABLE_MATRIX_MAX] = {0};

	if (grid.has_numbering && grid.rows == size + 1 && table_next_row(table)) {
		table->header = table->row;
		grid.rows--;
	}
	if (grid.rows != size || grid.columns != size + margin)
		return table_fail(
			table, table->next.line,
			"the table has %zu rows and %u columns, but `names` lists %u; "
			"accepted: a square matrix, or a mapping such as names: {east: 1}",
			grid.rows, grid.columns, size);
	if (matrix->size && table->header.count && !is_numbering(&table->header))
		return table_fail(table, table->header.line,
				  "the matrix has its own names or a title; accepted in `names`: a "
				  "mapping such as "
				  "{east: Virginia}");
	for (unsigned i = 0; i < matrix->count; i++) {
		if (!find_position(matrix, i, size, &positions[i]))
			return false;
		table_survey(table, margin + positions[i]);
	}
	for (unsigned row = 0; table_next_row(table); row++) {
		if (table->row.count != table->width)
			return table_fail(
				table, table->row.line,
				"the row has %u fields; accepted: %u, as in the first row",
				table->row.count, table->width);
		for (unsigned from = 0; from < matrix->count; from++)
			for (unsigned to = 0; positions[from] == row && to < matrix->count; to++)
				if (!table_matrix_cell(matrix, 0, margin + positions[to],
						       positions[to] == row,
						       &matrix->values[from][to]))
					return false;
	}
	table_note(table, "delays for %u of %u regions, by position", matrix->count, size);
	return true;
}
