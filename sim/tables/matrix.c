/* See matrix.h. A number has the unit of its cell, of its column or of the top left cell. */
#include "sim/tables/matrix_internal.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/tables/latencies.h"

/* Removes a final unit from a heading such as "east (ms)", and returns it; or returns 0. */
static int64_t take_unit(char *label)
{
	for (char *at = label; (at = strpbrk(at, "([_")); at++) {
		char word[TABLE_WORD_SIZE];

		cut_format(word, sizeof(word), "%.*s", (int)strcspn(at + 1, ")]"), at + 1);
		const int64_t unit = table_time_unit(word);

		/* "Ohio (US)", "east_us" and "zone_s" are names. */
		if (unit && unit <= TABLE_SECOND &&
		    (*at == '_' ? !strcmp(word, "ms") : !isupper((unsigned char)*word))) {
			*at = '\0';
			return unit;
		}
	}
	return 0;
}

bool table_names_match(const char *a, const char *b)
{
	static const char ignored[] = " -_.,()*`\u00a0";

	for (;; a++, b++) {
		a += strspn(a, ignored);
		b += strspn(b, ignored);
		if (!*a || tolower((unsigned char)*a) != tolower((unsigned char)*b))
			return !*a && !*b;
	}
}

/* A provider's code may follow or precede a description, as in "Europe (Paris) eu-west-3" and
 * "eu-west-3 (Paris)". */
static bool names_region(const struct table_cells *cells, unsigned column, const char *name)
{
	struct table_text label = table_text(cells, column);

	take_unit(label.text);
	/* A data frame writes the region 1 as "1.0", which must not match the region 10. */
	if (!fnmatch("+([0-9]).+(0)", label.text, FNM_EXTMATCH) &&
	    !name[strspn(name, "0123456789")])
		*strchr(label.text, '.') = '\0';
	const char *code = strrchr(label.text, ' ');
	char *remark = strstr(label.text, " (");

	if (table_names_match(label.text, name) ||
	    (code && strchr(code, '-') && table_names_match(code, name)))
		return true;
	if (!remark || remark == label.text || !isdigit((unsigned char)remark[-1]))
		return false;
	*remark = '\0';
	return table_names_match(label.text, name);
}

unsigned table_matrix_region(const struct table_matrix *matrix, const struct table_cells *cells,
			     unsigned column)
{
	unsigned i = 0;

	while (i < matrix->count && !names_region(cells, column, matrix->names[i]))
		i++;
	return i;
}

bool table_matrix_column(struct table *table, const char *name, unsigned *column)
{
	struct text labels = {0};
	char shown[TABLE_TEXT_SIZE];
	unsigned matches = 0;

	for (unsigned i = 0; i < table->header.count; i++) {
		text_add(&labels, "%s%s", labels.size ? ", " : "",
			 table_text(&table->header, i).text);
		if (names_region(&table->header, i, name) && !matches++)
			*column = i;
	}
	cut_format(shown, sizeof(shown), "%s", labels.bytes ? labels.bytes : "");
	free(labels.bytes);
	return matches == 1 ||
	       table_fail(table, table->header.line,
			  "%u columns name the region \"%s\"; accepted: one for each of "
			  "network.regions, or a row for each pair of them; the header has %s",
			  matches, name, shown);
}

/* Returns the first column with text in the first row. An index or an empty column may precede it.
 */
static unsigned find_labels(struct table *table)
{
	const struct table_cursor start = table->next;
	const unsigned count = table_next_row(table) ? table->row.count : 0;

	table->next = start;
	table->rows = 0;
	for (unsigned i = 0; i < count; i++) {
		const struct table_text cell = table_text(&table->row, i);

		if (isalpha((unsigned char)cell.text[strspn(cell.text, "*`")]) &&
		    !table_is_missing(cell.text))
			return i;
	}
	return 0;
}

/* Returns the unit of a column's bare numbers, or 0 unless it is beyond doubt. */
static int64_t column_unit(const struct table *table, unsigned labels, unsigned column)
{
	const struct table_heading corner = table_heading(table, labels);
	const struct table_text text = table_text(&table->header, labels);
	struct table_text label = table_text(&table->header, column);
	const struct table_text below = table_text(&table->units, column);
	const int64_t stated = corner.duration.length;
	const int64_t own = *below.text ? table_heading_parse(below.text).duration.length
					: take_unit(label.text);
	const bool is_doubtful = corner.duration.is_doubtful || corner.duration.rival ||
				 corner.period || corner.factor > 1 || *corner.multiplier ||
				 !strcmp(text.text, "US") ||
				 (strcasestr(text.text, "(s)") && !(corner.kinds & WORD_LATENCY));

	if (own || *below.text)
		return !stated || stated == own ? own : 0;
	return is_doubtful ? 0 : stated;
}

/* Published tables have a zero for two regions that were not measured. */
bool table_matrix_cell(struct table_matrix *matrix, unsigned title, unsigned column,
		       bool is_diagonal, int64_t *rtt)
{
	struct table *table = &matrix->table;
	const struct table_text cell = table_text(&table->row, column);
	const int64_t stated = column_unit(table, title, column);
	const int64_t unit = stated ? stated : matrix->unit;
	long double value = 0;

	*rtt = -1;
	if (matrix->unit && matrix->unit != unit)
		return table_fail(table, table->header.line,
				  "the heading says %s, but `unit` says %s; remove one of them",
				  table_time_symbol(unit), table_time_symbol(matrix->unit));
	if (table_is_missing(cell.text) || !strcmp(cell.text, "-") ||
	    !strcmp(cell.text, "\u2013") || !strcmp(cell.text, "\u2014"))
		return true;
	if (table_skips_lost_probe(table, cell.text))
		return true;
	if (strcmp(cell.text, "0") != 0 &&
	    !table_read_duration(table, column, cell.text, unit, 1, &value, &(bool){false}))
		return false;
	*rtt = value > 0 || is_diagonal ? llroundl(matrix->is_one_way ? 2 * value : value) : -1;
	return true;
}

/* A row of a triangular matrix may end at the diagonal, or before it. */
static bool read_row(struct table_matrix *matrix, unsigned from, unsigned labels,
		     const unsigned *columns)
{
	struct table *table = &matrix->table;
	const unsigned count = table->row.count;

	if (count != table->width && count != columns[from] && count != columns[from] + 1)
		return table_fail(table, table->row.line,
				  "the row has %u fields; accepted: %u, as in the header", count,
				  table->width);
	for (unsigned to = 0; to < matrix->count; to++)
		if (!table_matrix_cell(matrix, labels, columns[to], from == to,
				       &matrix->values[from][to]))
			return false;
	return true;
}

static void merge_directions(struct table_matrix *matrix, unsigned a, unsigned b, unsigned line)
{
	int64_t *there = &matrix->values[a][b], *back = &matrix->values[b][a];
	const double scale = matrix->is_one_way ? 2e6 : 1e6;

	if (*there < 0 || *back < 0)
		*there = *back = *there < 0 ? *back : *there;
	else if (*there > 2 * *back || *back > 2 * *there)
		table_warn(
			&matrix->table, line,
			"using the mean of %g ms from %s to %s and %g ms back; to keep both, set "
			"each direction's latency in network.links",
			(double)*there / scale, matrix->names[a], matrix->names[b],
			(double)*back / scale);
	*there = *back = (*there + *back) / 2;
}

static bool read_matrix(struct table_matrix *matrix, unsigned labels)
{
	struct table *table = &matrix->table;
	unsigned columns[TABLE_MATRIX_MAX] = {0}, lines[TABLE_MATRIX_MAX] = {0};

	if (table->header.count < 2)
		return table_fail(
			table, 1,
			"no matrix; accepted: a header such as rtt_ms,a,b, or a square of numbers");
	for (unsigned i = 0; i < matrix->count; i++) {
		if (!table_matrix_column(table, matrix->names[i], &columns[i]))
			return false;
		table_survey(table, columns[i]);
	}
	while (table_next_row(table))
		for (unsigned i = 0; i < matrix->count; i++) {
			if (!names_region(&table->row, labels, matrix->names[i]))
				continue;
			if (lines[i])
				return table_fail(table, table->row.line,
						  "line %u also names \"%s\"; accepted: one row",
						  lines[i], matrix->names[i]);
			lines[i] = table->row.line;
			if (!read_row(matrix, i, labels, columns))
				return false;
		}
	for (unsigned a = 0; a < matrix->count; a++)
		if (!lines[a])
			table_warn(table, table->header.line,
				   "no row names \"%s\", so only its column counts",
				   matrix->names[a]);
	table_note(table, "round-trip times for %u of %u regions", matrix->count, table->width - 1);
	return true;
}

static bool read_rows(struct table *table, void *context)
{
	struct table_matrix *matrix = context;
	unsigned title = find_labels(table), ends[2] = {0};
	bool is_matrix = false;

	memset(matrix->values, -1, sizeof(matrix->values));
	for (unsigned i = 0; i < table->header.count; i++)
		is_matrix |= table_matrix_region(matrix, &table->header, i) < matrix->count;
	if (table->width == 3 && table_is_value(&table->header, 2) &&
	    table_matrix_region(matrix, &table->header, 0) < matrix->count)
		return table_fail(table, table->header.line,
				  "no header; accepted: one such as from,to,rtt_ms");
	const struct table_grid grid = table_grid_survey(table);
	const bool is_grid = matrix->size ||
			     (grid.is_square && (is_matrix || !table->header.count));
	const bool has_pairs = !is_grid && !is_matrix && table_pairs_find(matrix, ends);

	if (matrix->column && (is_grid || is_matrix))
		return table_fail(table, table->header.line,
				  "`column` does not apply to a matrix; remove it");
	if (is_grid     ? !table_grid_read(matrix, grid)
	    : has_pairs ? !table_pairs_read(matrix, ends, &title)
			: !read_matrix(matrix, title))
		return false;
	const struct table_text corner = table_text(&table->header, title);

	for (unsigned a = 0; a < matrix->count; a++)
		for (unsigned b = 0; b < a; b++)
			merge_directions(matrix, a, b, table->header.line);
	if (!matrix->is_one_way &&
	    (strcasestr(corner.text, "owd") ||
	     (strcasestr(corner.text, "one") && strcasestr(corner.text, "way"))))
		table_warn(table, table->header.line,
			   "reading round-trip times, but the heading suggests one-way delays; "
			   "declare those with {file: FILE, one_way: true}");
	if (!matrix->count)
		table_warn(
			table, table->header.line,
			"the matrix has no effect without network.regions; add regions such as %s",
			table_column_name(table, 1).text);
	return true;
}

bool table_read_matrix(const char *path, struct table_matrix *matrix)
{
	assert(matrix->count <= TABLE_MATRIX_MAX);
	matrix->table.path = path;
	matrix->table.size_max = TABLE_MATRIX_FILE_MAX;
	matrix->table.unit_advice = "in the header, as in rtt_ms, or in the scenario, as in rtt: "
				    "{file: FILE, unit: ms}";
	return table_read(&matrix->table, read_rows, matrix);
}
