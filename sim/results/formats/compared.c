/* See compared.h. Cells are copied by the name of their column, and no statistic is computed. */
#include "sim/results/formats/compared.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/csv.h"
#include "sim/results/io/json.h"
#include "sim/scenario/metrics/stored_names.h"

static_assert((int)RECORDED_WHY_MAX <= (int)FOLDER_ERROR_MAX, "a reader's error fits in `why`");

/* The columns that precede the metrics in the merged table, and in one made from run folders. */
static const char *const leading_columns[] = {
	"seed", "verdict", "finding", "deadline_ns", METRICS_VERSION_COLUMN, "faults_fired"};
enum { LEADING_COLUMNS = sizeof(leading_columns) / sizeof(leading_columns[0]) };

/* ---- Cells ----------------------------------------------------------------------------------- */

/* Returns the index of a column, or -1. */
static int find_column(const struct compared *compared, const char *column)
{
	for (unsigned i = 0; i < compared->column_count; i++)
		if (!strcmp(compared->columns[i], column))
			return (int)i;
	return -1;
}

static const char *cell_of(const struct compared *compared, const struct compared_row *row,
			   const char *column)
{
	const int index = find_column(compared, column);

	return index < 0 ? "" : row->cells[index];
}

static bool has_value(const struct compared *compared, const char *column)
{
	for (size_t i = 0; i < compared->seeds; i++)
		if (*cell_of(compared, &compared->rows[i], column))
			return true;
	return false;
}

size_t compared_seeds_without_totals(const struct compared *compared)
{
	size_t count = 0;

	for (size_t i = 0; i < compared->seeds; i++)
		count += !compared->rows[i].totals &&
			 (*cell_of(compared, &compared->rows[i], "availability") ||
			  *cell_of(compared, &compared->rows[i], FORMER_PREFIX "availability"));
	return count;
}

/* ---- Tables ---------------------------------------------------------------------------------- */

static int by_row_seed(const void *a, const void *b)
{
	const struct compared_row *x = a, *y = b;

	return (x->seed > y->seed) - (x->seed < y->seed);
}

static struct compared_row *row_of_seed(const struct compared *compared, uint64_t seed)
{
	const struct compared_row sought = {.seed = seed};

	return compared->seeds ? bsearch(&sought, compared->rows, compared->seeds, sizeof(sought),
					 by_row_seed)
			       : NULL;
}

/* Only the metrics and the times have to be numbers. */
static bool needs_number(const char *column)
{
	char name[FIGURE_COLUMN_MAX];
	const char *suffix = strrchr(column, '_');

	for (unsigned i = 0; i < RUN_FIGURES; i++)
		if (!strcmp(column, figure_column(&run_figures[i], name)))
			return true;
	return suffix && !strcmp(suffix, "_ns") && !strchr(column, '.');
}

static bool add_table_row(struct compared *to, const struct csv_reader *csv, const bool *numeric)
{
	char *end;

	if (csv->count != to->column_count)
		return false;
	for (unsigned i = 0; i < csv->count; i++)
		if (numeric[i] && !(strtod(csv->field[i], &end) >= 0 && !*end))
			return false;
	to->rows = array_reserve(to->rows, to->seeds, 1, sizeof(*to->rows));
	struct compared_row *row = &to->rows[to->seeds++];

	*row = (struct compared_row){.cells = array_new(csv->count, sizeof(*row->cells))};
	memcpy(row->cells, csv->field, csv->count * sizeof(*row->cells));
	const char *seed = cell_of(to, row, "seed"), *totals = cell_of(to, row, "series");

	row->seed = strtoull(seed, &end, 10);
	row->fingerprint = strtoull(cell_of(to, row, "fingerprint"), NULL, 16);
	row->totals = *totals ? copy_text(totals) : NULL;
	return *seed && !*end;
}

static void free_columns(struct compared *compared)
{
	while (compared->column_count)
		free(compared->columns[--compared->column_count]);
	free((void *)compared->columns);
}

/* Takes over `text`. The columns get their current names. */
static bool parse_runs(struct compared *to, char *text, char why[FOLDER_ERROR_MAX])
{
	struct csv_reader csv = {.next = text};
	bool numeric[CSV_FIELDS_MAX] = {};
	bool valid = csv_next_row(&csv) && csv_find_field(&csv, "seed") >= 0;

	const bool is_current = csv_find_field(&csv, METRICS_VERSION_COLUMN) >= 0;

	assert(!to->seeds);
	free(to->text);
	free_columns(to);
	to->text = text;
	to->column_count = csv.count;
	to->columns = array_new(csv.count, sizeof(*to->columns));
	for (unsigned i = 0; i < csv.count; i++) {
		to->columns[i] = is_current ? copy_text(csv.field[i]) : stored_column(csv.field[i]);
		numeric[i] = needs_number(to->columns[i]);
	}
	while (valid && csv_next_row(&csv))
		valid = add_table_row(to, &csv, numeric);
	if (!valid)
		snprintf(why, FOLDER_ERROR_MAX,
			 "%.2000s/runs.csv:%zu: invalid row; accepted: a header that names `seed` "
			 "and the metrics, then rows of as many comma-separated fields, with "
			 "numbers such as 0.95",
			 to->path, csv.row);
	else if (to->seeds)
		qsort(to->rows, to->seeds, sizeof(*to->rows), by_row_seed);
	return valid;
}

/* Sets `*text` to the contents of a file, which the caller frees, or to NULL if it is absent. */
static bool read_optional(const char *folder, const char *name, char **text,
			  char why[FOLDER_ERROR_MAX])
{
	char *path = text_printf("%s/%s", folder, name);
	struct input input = {};
	const bool read = !result_folder_has(folder, name) ||
			  input_read(path, RECORDED_FILE_MAX, &input);

	if (!read)
		snprintf(why, FOLDER_ERROR_MAX, "cannot read %.2000s: %.200s", path, input.error);
	*text = input.text;
	free(path);
	return read;
}

/* Uses the rows of totals.csv that are of the same runs as those of runs.csv. */
static bool read_totals(struct compared *to, char why[FOLDER_ERROR_MAX])
{
	char *text;

	if (!read_optional(to->path, "totals.csv", &text, why))
		return false;
	for (struct csv_reader csv = {.next = text}; text && csv_next_row(&csv);) {
		if (csv.row == 1 || csv.count != 3)
			continue;
		struct compared_row *row = row_of_seed(to, strtoull(csv.field[0], NULL, 10));
		const bool is_same_run = row &&
					 row->fingerprint == strtoull(csv.field[1], NULL, 16);

		if (is_same_run && !row->totals)
			row->totals = copy_text(csv.field[2]);
	}
	free(text);
	return true;
}

/* Reads pooled.json. It counts only if the table has the same runs for all of its seeds. */
static bool read_pooled(struct compared *to, struct pooled_source *source,
			char why[FOLDER_ERROR_MAX])
{
	uint64_t count = 0, sum = 0;

	if (!result_folder_has(to->path, "pooled.json"))
		return true;
	if (!pooled_read(to->path, source, &to->pooled, why))
		return false;
	for (size_t i = 0; i < to->seeds; i++)
		if (to->rows[i].seed - source->first_seed < source->seed_count) {
			count++;
			sum += to->rows[i].fingerprint;
		}
	if (count != source->seed_count || sum != to->pooled.fingerprints) {
		to->pooled = (struct pooled){};
		source->seed_count = 0;
	}
	return true;
}

/* ---- Run folders ----------------------------------------------------------------------------- */

static void write_folders_header(FILE *out)
{
	char column[FIGURE_COLUMN_MAX];

	for (unsigned i = 0; i < LEADING_COLUMNS; i++)
		fprintf(out, "%s,", leading_columns[i]);
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		fprintf(out, "%s,", figure_column(&run_figures[i], column));
	for (const struct stored_name *row = stored_names; row < stored_names + stored_name_count;
	     row++)
		fprintf(out, FORMER_PREFIX "%s%s,", row->name,
			figure_named(row->successor)->type == FIGURE_TIME ? "_ns" : "");
	fputs("series\n", out);
}

static void write_metric(const struct recorded *run, const char *prefix, const char *name,
			 FILE *out)
{
	char *key = text_printf("%s%s", prefix, name);

	if (recorded_metric(run, key) >= 0)
		fprintf(out, "%.15g", recorded_metric(run, key));
	fputc(',', out);
	free(key);
}

static void write_folder_row(const char *folder, const struct recorded *run, const char *totals,
			     FILE *out)
{
	char *path = text_printf("%s/verdict.json", folder);
	json_t *verdict = json_load_file(path, 0, NULL);

	fprintf(out, "%" PRIu64 ",", run->seed);
	csv_write_text(out, json_get_text_or(verdict, "verdict", ""), false);
	fputc(',', out);
	csv_write_text(out, json_get_text_or(verdict, "finding", ""), false);
	fprintf(out, ",%" PRId64 ",%d,%u,", run->deadline, METRICS_VERSION, run->fault_count);
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		write_metric(run, "", run_figures[i].name, out);
	for (size_t i = 0; i < stored_name_count; i++)
		write_metric(run, FORMER_PREFIX, stored_names[i].name, out);
	csv_write_text(out, totals ? totals : "", false);
	fputc('\n', out);
	json_decref(verdict);
	free(path);
}

/* Adds a run's folder. If it `pools`, its operations are added to those of pooled.json. Unless
 * `table` is NULL, it gets the run's row. */
static bool add_run(struct compared *to, const char *path, bool pools, const char *totals,
		    FILE *table, char why[FOLDER_ERROR_MAX])
{
	struct recorded run;
	struct pooled pooled;
	const bool is_first = !to->run.ended;

	if (!recorded_read(path, NULL, &run, why))
		return false;
	const bool same = is_first || !strcmp(run.scenario, to->run.scenario);

	if (!same)
		snprintf(why, FOLDER_ERROR_MAX,
			 "%s contains results of several scenarios; accepted: one scenario per "
			 "path",
			 to->path);
	if (table)
		write_folder_row(path, &run, totals, table);
	if (pools) {
		pooled_of_recorded(&run, &pooled);
		pooled_add(&to->pooled, &pooled);
	}
	if (is_first)
		to->run = run;
	else
		recorded_free(&run);
	return same;
}

/* `table` is NULL if the result has a runs.csv. A folder's totals replace those of totals.csv,
 * because a later command may have repeated that seed alone. */
static bool add_folder(struct compared *to, const char *path, const struct pooled_source *source,
		       FILE *table, char why[FOLDER_ERROR_MAX])
{
	const char *dash = strrchr(path, '-');
	const uint64_t seed = dash ? strtoull(dash + 1, NULL, 10) : 0;
	const bool pools = seed - source->first_seed >= source->seed_count;
	struct compared_row *row = row_of_seed(to, seed);
	char *totals;

	if (!table && !row)
		return true;
	if (!read_optional(path, "totals.json", &totals, why))
		return false;
	if (totals)
		totals[strcspn(totals, "\r\n")] = '\0';
	const bool read = (!pools && to->run.ended) || add_run(to, path, pools, totals, table, why);

	if (row && totals) {
		free(row->totals);
		row->totals = totals;
	} else {
		free(totals);
	}
	return read;
}

bool compared_read(struct compared *compared, const char *path, const struct result_folders *found,
		   char why[FOLDER_ERROR_MAX])
{
	struct pooled_source source = {};
	struct text_stream stream;
	char *text;

	assert(found->count > 0);
	compared->path = path;
	bool read = read_optional(path, "runs.csv", &text, why);

	if (text)
		read = parse_runs(compared, text, why) && read_totals(compared, why) &&
		       read_pooled(compared, &source, why);
	FILE *table = read && !compared->seeds ? text_stream_open(&stream) : NULL;

	if (table)
		write_folders_header(table);
	for (size_t i = 0; read && i < found->count; i++)
		read = add_folder(compared, found->path[i], &source, table, why);
	if (table && !parse_runs(compared, text_stream_close(&stream), why))
		return false;
	return read && (compared->run.ended ||
			add_run(compared, found->path[0], !compared->pooled.runs, NULL, NULL, why));
}

void compared_free(struct compared *compared)
{
	for (size_t i = 0; i < compared->seeds; i++) {
		free(compared->rows[i].cells);
		free(compared->rows[i].totals);
	}
	recorded_free(&compared->run);
	free(compared->rows);
	free_columns(compared);
	free(compared->text);
}

/* ---- Several results ------------------------------------------------------------------------- */

/* Returns the length of the parts with which all paths start, or else end. A slash or a plus sign
 * separates parts. At least one character of each path remains besides the `other` ones. */
static size_t shared_parts(const struct compared *list, unsigned count, bool at_end, size_t other)
{
	size_t shared = 0;

	for (size_t n = 1;; n++) {
		char first = '\0';

		for (unsigned i = 0; i < count; i++) {
			const size_t length = strlen(list[i].path);

			if (n + other >= length)
				return shared;
			const char next = list[i].path[at_end ? length - n : n - 1];

			if (i && next != first)
				return shared;
			first = next;
		}
		shared = first == '/' || first == '+' ? n : shared;
	}
}

void compared_name_all(struct compared *list, unsigned count)
{
	enum { ROOM = COMPARED_NAME_MAX - 2 * sizeof(" (7)") * COMPARED_MAX };
	const size_t start = shared_parts(list, count, false, 0);
	const size_t end = shared_parts(list, count, true, start);

	for (unsigned i = 0; i < count; i++) {
		const size_t length = strlen(list[i].path) - start - end;
		char *name = list[i].name;

		snprintf(name, ROOM, "%.*s", (int)length, list[i].path + start);
		for (char *at = name; *at; at++)
			if ((unsigned char)*at < ' ')
				*at = '?';
		for (unsigned earlier = 0; earlier < i; earlier++)
			if (!strcmp(name, list[earlier].name))
				snprintf(name + strlen(name), COMPARED_NAME_MAX - strlen(name),
					 " (%u)", i + 1);
	}
}

bool compared_share_build(const struct compared *list, unsigned count)
{
	while (count > 1 && !strcmp(list[count - 1].run.build, list[0].run.build))
		count--;
	return count <= 1;
}

/* Returns the merged table's columns between `result` and `series`, as the keys of an object. */
static json_t *merge_columns(const struct compared *list, unsigned count)
{
	json_t *columns = json_object();
	char column[FIGURE_COLUMN_MAX];

	for (unsigned i = 0; i < LEADING_COLUMNS; i++)
		put(columns, leading_columns[i], json_null());
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		put(columns, figure_column(&run_figures[i], column), json_null());
	for (const struct compared *at = list; at < list + count; at++)
		for (unsigned i = 0; i < at->column_count; i++)
			if (strncmp(at->columns[i], FORMER_PREFIX, strlen(FORMER_PREFIX)) != 0 ||
			    has_value(at, at->columns[i]))
				put(columns, at->columns[i], json_null());
	json_object_del(columns, "series");
	return columns;
}

static void write_merged_row(const struct compared *of, const struct compared_row *row,
			     json_t *columns, FILE *out)
{
	csv_write_text(out, of->name, false);
	for (void *at = json_object_iter(columns); at; at = json_object_iter_next(columns, at)) {
		const char *column = json_object_iter_key(at);

		fputc(',', out);
		if (!strcmp(column, "deadline_ns") && find_column(of, column) < 0)
			fprintf(out, "%" PRId64, of->run.deadline); /* Release 08a0b99. */
		else if (!strcmp(column, METRICS_VERSION_COLUMN))
			fprintf(out, "%d", METRICS_VERSION);
		else
			csv_write_text(out, cell_of(of, row, column), false);
	}
	fputc(',', out);
	csv_write_text(out, row->totals ? row->totals : "", false);
	fputc('\n', out);
}

void compared_write_table(const struct compared *list, unsigned count, FILE *out)
{
	json_t *columns = merge_columns(list, count);

	fputs("result,", out);
	for (void *at = json_object_iter(columns); at; at = json_object_iter_next(columns, at)) {
		csv_write_text(out, json_object_iter_key(at), false);
		fputc(',', out);
	}
	fputs("series\n", out);
	for (const struct compared *of = list; of < list + count; of++)
		for (size_t i = 0; i < of->seeds; i++)
			write_merged_row(of, &of->rows[i], columns, out);
	json_decref(columns);
}
