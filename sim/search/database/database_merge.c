/* Combines the databases of one campaign, which any build may have written. See database.h. */
#include "sim/search/database/database_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/status.h"

/* A run whose process died has the fingerprint 0 and is not compared. */
static void compare_runs(struct database *database, struct merged *merged)
{
	bool comparable = !database_programs_have_moved(database);
	sqlite3_stmt *query = sql_query(database,
					"SELECT a.frame, a.seed, a.verdict, b.verdict,"
					" a.verdict != b.verdict OR a.fingerprint != b.fingerprint,"
					" run"
					" FROM main.runs a JOIN other_runs b USING (run)"
					" WHERE a.fingerprint AND b.fingerprint");

	for (; sql_next(database, query); merged->again++) {
		if (!comparable || !sqlite3_column_int(query, 4) || merged->others++)
			continue;
		unsigned frame = (unsigned)sqlite3_column_int(query, 0);
		const char *here = sql_text(query, 2), *there = sql_text(query, 3);
		uint64_t seeds = database->header.sweep.seeds;
		char number[32];

		if (seeds)
			snprintf(number, sizeof(number), "point %" PRIu64,
				 (uint64_t)(sqlite3_column_int64(query, 5) - 1) / seeds + 1);
		else
			snprintf(number, sizeof(number), "scenario %u", frame + 1);
		snprintf(merged->first, sizeof(merged->first),
			 "%s, seed %" PRId64 ": \"%s\" in an earlier file, \"%s\" in %s%s",
			 frame < merged->frame_count ? merged->frames[frame]->name : number,
			 (int64_t)sqlite3_column_int64(query, 1), here, there, database->other,
			 strcmp(here, there) == 0 ? ", with different events" : "");
	}
}

/* `shard` is the SQL expression for a row's shard. */
static bool replace_shards(struct database *database, const char *table, const char *shard)
{
	return sql_execute(database,
			   "DELETE FROM main.%s WHERE %s IN longer;"
			   "INSERT INTO main.%s SELECT * FROM other_%s WHERE %s IN longer",
			   table, shard, table, table, shard);
}

/* The result does not depend on the order of the files. Each shard comes from the file in which it
 * got furthest. Each finding keeps its smallest reproducer, which is inserted last. */
static bool import_rows(struct database *database)
{
	static const char progress[] = "AS shard, total(events) AS events, count(*) AS runs";
	char shard[40];

	snprintf(shard, sizeof(shard), "(run - 1) %% %u + 1", database->header.shards);
	return sql_execute(database,
			   "CREATE TEMP TABLE longer AS SELECT shard"
			   " FROM (SELECT %s %s FROM other_runs GROUP BY 1) b"
			   " LEFT JOIN (SELECT %s %s FROM main.runs GROUP BY 1) a USING (shard)"
			   " WHERE a.runs IS NULL OR (b.events, b.runs) > (a.events, a.runs);"
			   "CREATE TEMP TABLE reproducers AS SELECT * FROM main.findings"
			   " UNION ALL SELECT * FROM other_findings",
			   shard, progress, shard, progress) &&
	       replace_shards(database, "totals", "shard") &&
	       replace_shards(database, "runs", shard) &&
	       replace_shards(database, "findings", shard) &&
	       (!database->header.sweep.seeds || replace_shards(database, "sweep_rows", shard)) &&
	       sql_execute(
		       database,
		       "INSERT OR REPLACE INTO main.findings SELECT * FROM reproducers"
		       " WHERE (run, ifnull(id, signature)) IN"
		       " (SELECT run, ifnull(id, signature) FROM main.findings)"
		       " OR run NOT IN (SELECT run FROM main.runs)"
		       " ORDER BY path = '' DESC, steps DESC, events DESC, path;"
		       "INSERT INTO main.shards SELECT * FROM other_shards WHERE true ON CONFLICT"
		       " DO UPDATE SET runs_asked = max(runs_asked, excluded.runs_asked);"
		       "DROP TABLE longer; DROP TABLE reproducers");
}

/* If shards share a folder, the lowest state of a file wins. */
static bool import_saved(struct database *database)
{
	return sql_execute(database,
			   "REPLACE INTO main.saved SELECT * FROM main.saved"
			   " UNION SELECT * FROM other_saved ORDER BY state DESC, message");
}

void database_merged_free(struct merged *merged)
{
	while (merged->frame_count)
		scenario_free(merged->frames[--merged->frame_count]);
}

/* The first file that is not empty defines the campaign. Takes over the header of `source`. */
static bool adopt_header(struct database *database, struct database *source, struct merged *merged)
{
	const struct database_header *header = &database->header;
	struct complaints complaints;

	database->header = source->header;
	source->header = (struct database_header){0};
	for (unsigned i = 0; i < header->frame_count && !header->sweep.seeds; i++) {
		merged->frames[i] = scenario_parse_for_search(
			source->path, header->frames[i], strlen(header->frames[i]), &complaints);
		if (!merged->frames[i]) {
			database_merged_free(merged);
			break;
		}
		merged->frame_count++;
	}
	char *build = database_current_build(); /* Parsing may have loaded plug-ins. */

	/* The digests of plug-ins come last. One that is not loaded here is not compared. */
	merged->other_build = strncmp(build, header->build, strlen(build)) != 0 ? header->build
										: NULL;
	merged->shards = header->shards;
	merged->limits = header->limits;
	free(build);
	database_header_move(&database->header, source->path, NULL);
	return sql_execute(database, "BEGIN") && database_header_write(database) &&
	       sql_execute(database, "COMMIT");
}

static bool import_file(struct database *database, struct database *source, struct merged *merged)
{
	bool is_first = !database->header.build;

	if (is_first && !adopt_header(database, source, merged))
		return false;
	if (!database_programs_merge(database, source, is_first) ||
	    (!is_first && !database_header_expect(source, &database->header)))
		return false;
	database->other = source->path;
	if (database_schema_attach(database, source->path))
		compare_runs(database, merged);
	bool imported = !database->failed && import_rows(database) && import_saved(database) &&
			database_examples_merge(database) && database_points_merge(database) &&
			database_schema_detach(database);

	database->other = NULL;
	return imported;
}

struct database *database_merge_begin(const char *path, const struct fuzz_options *options)
{
	if (path && access(path, F_OK) == 0) {
		complain_of("%s already exists; accepted: the name of a new file", path);
		return NULL;
	}
	return sql_open(path ? path : "", options, true);
}

bool database_merge(struct database *database, const char *path, struct merged *merged)
{
	if (access(path, R_OK) != 0) {
		complain_of("%s: %s", path, strerror(errno));
		return false;
	}
	struct database *source = sql_open(path, database->options, false);
	bool usable = source && database_header_read(source);

	if (usable && !source->header.build) {
		fprintf(stderr, "ordeal: %s is empty: its shard has done no runs\n", path);
		merged->empty_files++;
	} else if (usable) {
		usable = import_file(database, source, merged);
	}
	database_end(source);
	return usable;
}
