/* Reads round-trip times from rows such as "east,west,66". See matrix_internal.h. */
#include "sim/tables/matrix_internal.h"

#include <fnmatch.h>
#include <string.h>

#include "sim/tables/latencies.h"

static bool heading_matches(const struct table *table, unsigned column, const char *pattern)
{
	return !fnmatch(pattern, table_text(&table->header, column).text,
			FNM_EXTMATCH | FNM_CASEFOLD);
}

/* A number names a region under a heading such as "source", or in a row such as "1,2,66". */
static bool may_number_regions(const struct table *table, unsigned column)
{
	return (table->width == 3 && !table->header.count && column < 2 &&
		table_is_value(&table->row, !column)) ||
	       heading_matches(table, column,
			       "@(from|to|source|src|dest|destination|dst|target|sender|receiver|"
			       "region|site|node|i|j)?(?(?)@(id|region|site|node|[12ab]))");
}

static bool has_times(const struct table *table, unsigned column)
{
	const struct table_heading heading = table_heading(table, column);

	return heading.kinds & WORD_LATENCY || heading.duration.length;
}

/* A wider rule: a word of the heading names a place or a direction, or only two columns remain
 * beside the times. */
static bool could_number_regions(const struct table *table, unsigned column)
{
	if (column >= table->header.count || has_times(table, column))
		return false;
	return (table->width == 3 && table->header.list[column].size &&
		(has_times(table, (column + 1) % 3) || has_times(table, (column + 2) % 3))) ||
	       heading_matches(table, column,
			       "*@(region|zone|site|node|host|source|origin|dest)*") ||
	       heading_matches(table, column,
			       "?(*[!a-z])@(from|to|src|dst|target|dc|az|client|server)?([!a-z]*)");
}

static bool find_ends(struct table_matrix *matrix, unsigned ends[2],
		      bool (*accepts_numbers)(const struct table *, unsigned column))
{
	struct table *table = &matrix->table;
	const struct table_cursor start = table->next;
	unsigned found = 0;

	while (table->width > 2 && found < 2 && table_next_row(table)) {
		found = 0;
		for (unsigned i = 0; i < table->row.count; i++)
			if (table_matrix_region(matrix, &table->row, i) < matrix->count &&
			    (!table_is_value(&table->row, i) || accepts_numbers(table, i)))
				ends[found++ > 0] = i;
	}
	table->next = start;
	table->rows = 0;
	return found == 2 && table->row.count <= table->width + 1;
}

bool table_pairs_find(struct table_matrix *matrix, unsigned ends[2])
{
	return find_ends(matrix, ends, may_number_regions) ||
	       find_ends(matrix, ends, could_number_regions);
}

/* Rates a column of the first row. A duration beats other numbers, and then a mean or median wins.
 */
static unsigned rank_column(const struct table_matrix *matrix, unsigned column)
{
	const struct table *table = &matrix->table;
	const struct table_heading heading = table_heading(table, column);
	const struct table_text cell = table_text(&table->row, column);

	if (matrix->column)
		return !strcasecmp(table_text(&table->header, column).text, matrix->column);
	if (!((heading.duration.length && table->header.list[!column].size) ||
	      table_is_value(&table->row, column) || table_is_missing(cell.text) ||
	      *cell.text == '-') ||
	    table_is_value(&table->header, column) || (table->header.count && !heading.words) ||
	    heading.kinds & (WORD_NOT_LATENCY | WORD_RATE | WORD_WEIGHT) ||
	    heading_matches(table, column, "*@(stamp|loss)*"))
		return 0;
	if (heading_matches(table, column, "*@(min|max|p9)*"))
		return 1;
	return (heading.kinds & WORD_LATENCY || heading.duration.length ? 3U : 1U) +
	       heading_matches(table, column, "*@(avg|average|mean|median|p50|p_50)*");
}

static bool select_column(struct table_matrix *matrix, const unsigned ends[2], unsigned *column)
{
	struct table *table = &matrix->table;
	unsigned best = 0;
	bool is_unique = false;

	for (unsigned i = 0; i < table->width; i++) {
		const unsigned rank = i == ends[0] || i == ends[1] ? 0 : rank_column(matrix, i);

		is_unique = rank > best || (is_unique && rank < best);
		if (rank > best) {
			best = rank;
			*column = i;
		}
	}
	return is_unique || table_fail(table, table->header.line,
				       "no single column has the round-trip times; select one by "
				       "its heading, as in {file: FILE, column: avg}");
}

bool table_pairs_read(struct table_matrix *matrix, const unsigned ends[2], unsigned *column)
{
	struct table *table = &matrix->table;
	int64_t rows[TABLE_MATRIX_MAX][TABLE_MATRIX_MAX] = {{0}};
	long double sums[TABLE_MATRIX_MAX][TABLE_MATRIX_MAX] = {{0}};
	const struct table_cursor start = table->next;

	if (!table_next_row(table) || !select_column(matrix, ends, column))
		return false;
	table->next = start;
	table->rows = 0;
	table_survey(table, *column);
	while (table_next_row(table)) {
		const unsigned from = table_matrix_region(matrix, &table->row, ends[0]);
		const unsigned to = table_matrix_region(matrix, &table->row, ends[1]);
		int64_t rtt;

		if (from == matrix->count || to == matrix->count)
			continue;
		if (table->row.count > table->width)
			return table_fail(table, table->row.line,
					  "the row has %u fields; accepted: %u, as in the header",
					  table->row.count, table->width);
		if (!table_matrix_cell(matrix, *column, *column, from == to, &rtt))
			return false;
		if (rtt < 0)
			continue;
		if (++rows[from][to] == 2)
			table_warn(table, table->header.line,
				   "using the mean of the rows that have the same pair of regions");
		sums[from][to] += rtt;
		matrix->values[from][to] = (int64_t)(sums[from][to] / rows[from][to]);
	}
	table_note(table, "round-trip times of pairs from column %s",
		   table_column_name(table, *column).text);
	return true;
}
