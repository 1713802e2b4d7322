/* See database_sweep.h. */
#include "sim/base/text.h"
#include "sim/search/database/database_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/scenario/metrics/stored_names.h"

/* ---- The header ------------------------------------------------------------------------------ */

static char *copy_column(sqlite3_stmt *query, int column)
{
	return memory_checked(strdup(sql_text(query, column)));
}

void database_sweep_header_read(struct database *database)
{
	sqlite3_stmt *query = sql_query(
		database, "SELECT name, columns, plots, points, seeds FROM sweep LIMIT 1");

	while (sql_next(database, query))
		database->header.sweep = (struct sweep_header){
			copy_column(query, 0), copy_column(query, 1), copy_column(query, 2),
			(uint64_t)sqlite3_column_int64(query, 3),
			(uint64_t)sqlite3_column_int64(query, 4)};
}

bool database_sweep_header_write(struct database *database)
{
	const struct sweep_header *header = &database->header.sweep;

	return sql_execute(database, "INSERT INTO sweep VALUES (%Q, %Q, %Q, %lld, %lld)",
			   header->name, header->columns, header->plots, (long long)header->points,
			   (long long)header->seeds);
}

static void make_header(struct database_header *header, const struct fuzz_options *options,
			const char *text, const struct sweep_header *sweep)
{
	database_header_from_options(header, options);
	header->frames[0] = memory_checked(strdup(text));
	header->frame_count = 1;
	header->sweep = (struct sweep_header){
		memory_checked(strdup(sweep->name)), memory_checked(strdup(sweep->columns)),
		memory_checked(strdup(sweep->plots)), sweep->points, sweep->seeds};
}

const struct sweep_header *database_sweep_header(const struct database *database)
{
	return database->header.sweep.seeds ? &database->header.sweep : NULL;
}

const char *database_sweep_text(const struct database *database)
{
	return database->header.frames[0];
}

const char *database_sweep_path(const struct database *database)
{
	return database->path;
}

const char *database_sweep_build(const struct database *database)
{
	return database->header.build;
}

/* ---- Opening --------------------------------------------------------------------------------- */

struct database *database_sweep_begin(const char *path, const struct fuzz_options *options,
				      const char *text, const struct sweep_header *header,
				      bool resumes)
{
	struct database_header expected;

	make_header(&expected, options, text, header);
	struct database *database = database_begin_for(path, options, &expected, resumes);

	if (!database)
		return NULL;
	/* Rows are only appended and read in order, so a larger page cache would not help. */
	sql_execute(database, "PRAGMA cache_size = -256");
	free(database->header.sweep.plots);
	database->header.sweep.plots = memory_checked(strdup(header->plots));
	if (sql_execute(database, "UPDATE sweep SET plots = %Q WHERE plots IS NOT %Q",
			header->plots, header->plots))
		database->add_row = sql_query(
			database, "INSERT OR REPLACE INTO sweep_rows VALUES (?,?,?,?,?,?,?)");
	if (!database->failed)
		return database;
	database_end(database);
	return NULL;
}

bool database_sweep_has_failure(struct database *database, uint64_t run, const char *id)
{
	return sql_number(database, "SELECT count(*) FROM sweep_rows WHERE run = %lld AND id = %Q",
			  (long long)run, id) != 0;
}

bool database_sweep_may_replace(const char *path)
{
	static const struct fuzz_options none;

	if (access(path, F_OK) != 0)
		return true;
	struct database *database = sql_open(path, &none, false);
	bool readable = database && database_header_read(database);
	bool replaceable = readable && (!database->header.build || database_sweep_header(database));

	if (!replaceable)
		complain_of("cannot write %s: it exists and is not the database of a sweep; move "
			    "it or choose another path",
			    path);
	database_end(database);
	return replaceable;
}

bool database_sweep_refuse_unfinished(const char *path, const struct fuzz_options *options,
				      const char *text, const struct sweep_header *header)
{
	struct database *database = access(path, F_OK) == 0 ? sql_open(path, options, false) : NULL;
	char difference[DATABASE_DIFFERENCE_MAX];
	struct database_header expected;

	make_header(&expected, options, text, header);
	bool readable = database && database_header_read(database) && database->header.build;
	bool same = readable && !database_header_differs(&database->header, &expected, difference);
	uint64_t runs = readable ? database_sweep_run_count(database) : 0;
	uint64_t planned = readable && !same
				   ? database->header.sweep.points * database->header.sweep.seeds
				   : fuzz_shard_runs(options);
	bool unfinished = runs > 0 && runs < planned;

	if (unfinished && same)
		complain_of("%s holds a part of this sweep; add --resume to continue it, or delete "
			    "the file to start again",
			    path);
	else if (unfinished)
		complain_of("%s holds %" PRIu64 " of the %" PRIu64
			    " run%s of another sweep or build; choose another --dir, or delete the "
			    "file to discard these runs",
			    path, runs, planned, plural(planned));
	database_header_free(&expected);
	database_end(database);
	return unfinished;
}

/* ---- Runs ------------------------------------------------------------------------------------ */

bool database_sweep_next_gap(struct database *database, uint64_t *run, uint64_t *end)
{
	sqlite3_stmt *query = sql_query(database,
					"SELECT run - 1 FROM runs WHERE run > %lld ORDER BY run",
					(long long)*run);

	*end = database->options->runs;
	while (sql_next(database, query)) {
		uint64_t recorded = (uint64_t)sqlite3_column_int64(query, 0);

		if (recorded != *run) {
			*end = recorded;
			sqlite3_finalize(query);
			break;
		}
		*run += database->options->shards;
	}
	return !database->failed;
}

bool database_sweep_add(struct database *database, const struct performed *run, const char *row,
			const struct sweep_failure *failure)
{
	sqlite3_stmt *add = database->add_row;

	if (database->failed || !database_begin_transaction(database))
		return false;
	sqlite3_bind_int64(add, 1, (int64_t)run->run);
	sqlite3_bind_text(add, 2, row, -1, SQLITE_STATIC);
	sqlite3_bind_int(add, 3, (int)failure->outcome);
	sqlite3_bind_text(add, 4, failure->id, -1, SQLITE_STATIC);
	sqlite3_bind_text(add, 5, failure->message, -1, SQLITE_STATIC);
	sqlite3_bind_text(add, 6, failure->point, -1, SQLITE_STATIC);
	sqlite3_bind_text(add, 7, failure->reproduce, -1, SQLITE_STATIC);
	if (sqlite3_step(add) != SQLITE_DONE)
		return sql_fail(database);
	sqlite3_reset(add);
	return database_add(database, run);
}

uint64_t database_sweep_run_count(struct database *database)
{
	return (uint64_t)sql_number(database, "SELECT count(*) FROM runs");
}

/* By default, Python's CSV reader refuses a field of more than 131,072 characters. */
enum { CELL_BYTES_MAX = 120000 };

/* Writes a cell with the IDs of the conditions that need an action, separated by spaces. */
static void write_conditions(const struct obligations *point, FILE *out)
{
	unsigned last = OBLIGATION_KINDS;

	putc(',', out);
	for (const struct obligation *at = point->list; at < point->list + point->count; at++)
		if (at->kind != last && obligation_needs_action(at)) {
			fprintf(out, "%s%s", last < OBLIGATION_KINDS ? " " : "",
				obligation_names[at->kind]);
			last = at->kind;
		}
}

/* Writes a quoted series. A long one is written without its slices, so that the cell stays a JSON
 * object. Returns those slices, or NULL. */
static const char *write_series(const char *cell, FILE *out)
{
	const char *rest = strlen(cell) > CELL_BYTES_MAX ? strstr(cell, ",\"\"slices\"\":") : NULL;

	if (rest)
		fprintf(out, ",%.*s}\"", (int)(rest - cell), cell);
	else
		fprintf(out, ",%s", cell);
	return rest;
}

/* Writes the result of write_series() as `parts` cells, cut before commas. */
static void write_series_parts(const char *rest, int64_t parts, FILE *out)
{
	for (; parts > 0; parts--) {
		const char *end = rest && parts > 1 && strlen(rest) > CELL_BYTES_MAX
					  ? strchr(rest + CELL_BYTES_MAX, ',')
					  : NULL;

		if (end)
			fprintf(out, ",\"%.*s\"", (int)(end - rest), rest);
		else
			fprintf(out, ",%s%s", rest ? "\"" : "", rest ? rest : "");
		rest = end;
	}
}

/* Returns the number of metrics that are newer than the columns `series` and `conditions`. They end
 * a stored line of version 1, but follow those columns in the table, so that no released column
 * moves. */
static unsigned count_newer_metrics(const char *header)
{
	unsigned count = 0;

	if (strstr(header, "," METRICS_VERSION_COLUMN ","))
		return 0;
	for (const char *at = strstr(header, ",path_latency_ns,path_network_ns,"); at;
	     at = strchr(at + 1, ','))
		count++;
	return count;
}

/* The end of a stored line. The pointers refer to that line. */
struct line_end {
	const char *metrics; /* The newer metrics, each after a comma. They have no quotes. */
	size_t metrics_size;
	const char *series; /* The text after the newline. */
};

/* Writes a stored line up to its last `newer` cells, and returns the rest. */
static struct line_end write_cells(const char *line, unsigned newer, FILE *out)
{
	const char *newline = strrchr(line, '\n');
	const char *end = newline ? newline : line + strlen(line), *metrics = end;

	while (newer && metrics > line)
		newer -= *--metrics == ',';
	fwrite(line, 1, (size_t)(metrics - line), out);
	return (struct line_end){metrics, (size_t)(end - metrics), newline ? newline + 1 : ""};
}

bool database_sweep_write_table(struct database *database, FILE *out)
{
	int64_t longest = sql_number(database,
				     "SELECT max(length(CAST(csv AS BLOB))) FROM sweep_rows"
				     " WHERE substr(csv, -1) = '\"'");
	int64_t parts = longest > CELL_BYTES_MAX ? longest / CELL_BYTES_MAX + 1 : 0;
	bool has_points = sql_number(
		database, "SELECT 1 FROM totals WHERE total GLOB 'point [1-9]*' LIMIT 1");
	sqlite3_stmt *query = sql_query(
		database, "SELECT csv, run - 1 FROM runs JOIN sweep_rows USING (run) ORDER BY run");
	uint64_t loaded = SWEEP_ALL_POINTS;
	struct obligations sum = {0};
	const unsigned newer = count_newer_metrics(database->header.sweep.columns);
	const struct line_end names = write_cells(database->header.sweep.columns, newer, out);

	fputs(has_points ? ",series,conditions" : longest ? ",series" : "", out);
	fwrite(names.metrics, 1, names.metrics_size, out);
	for (int64_t part = 1; part <= parts; part++)
		fprintf(out, ",series_part_%" PRId64, part);
	putc('\n', out);
	while (sql_next(database, query)) {
		const struct line_end row = write_cells(sql_text(query, 0), newer, out);
		const char *slices = longest || has_points ? write_series(row.series, out) : NULL;
		uint64_t point = (uint64_t)sqlite3_column_int64(query, 1) /
				 database->header.sweep.seeds;

		if (point != loaded)
			database_sweep_obligations(database, point, &sum);
		loaded = point;
		if (has_points)
			write_conditions(&sum, out);
		fwrite(row.metrics, 1, row.metrics_size, out);
		write_series_parts(slices, parts, out);
		putc('\n', out);
	}
	return !database->failed;
}

bool database_sweep_points(struct database *database, bool all_known,
			   void (*take)(void *context, const char *name,
					const struct obligations *sum),
			   void *context)
{
	long long seeds = (long long)database->header.sweep.seeds;
	sqlite3_stmt *query = sql_query(
		database,
		"SELECT (run - 1) / %lld, point FROM runs JOIN sweep_rows USING (run)"
		" WHERE outcome NOT IN (%d, %d) GROUP BY 1 HAVING count(*) = %lld ORDER BY 1",
		seeds, all_known ? SWEEP_EXPECTED : SWEEP_VIOLATED, SWEEP_EXPECTED, seeds);
	struct obligations sum;

	while (sql_next(database, query)) {
		database_sweep_obligations(database, (uint64_t)sqlite3_column_int64(query, 0),
					   &sum);
		take(context, sql_text(query, 1), &sum);
	}
	return !database->failed;
}

bool database_sweep_failures(struct database *database,
			     void (*take)(void *context, const struct sweep_failure *first,
					  uint64_t runs, uint64_t points),
			     void *context)
{
	sqlite3_stmt *query = sql_query(
		database,
		"SELECT outcome, id, message, point, reproduce, runs, points, run FROM"
		" (SELECT min(run) AS run, count(*) AS runs,"
		"  count(DISTINCT (run - 1) / %lld) AS points"
		"  FROM runs JOIN sweep_rows USING (run) WHERE outcome GROUP BY outcome, id)"
		" JOIN sweep_rows USING (run) ORDER BY outcome, run",
		(long long)database->header.sweep.seeds);

	while (sql_next(database, query)) {
		struct sweep_failure first = {(enum sweep_outcome)sqlite3_column_int(query, 0),
					      sql_text(query, 1),
					      sql_text(query, 2),
					      sql_text(query, 3),
					      sql_text(query, 4),
					      (uint64_t)sqlite3_column_int64(query, 7)};

		take(context, &first, (uint64_t)sqlite3_column_int64(query, 5),
		     (uint64_t)sqlite3_column_int64(query, 6));
	}
	return !database->failed;
}
