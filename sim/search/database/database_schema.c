/*
 * The tables of a database, and the migration of files in an older format.
 *
 * A migration only creates tables and views in SQLite's `temp` schema, so it never changes the
 * file. They hide the file's tables of the same name, and all other code sees the current schema.
 * Nothing writes to them, because only the build that created a file may add runs to it.
 *
 * Every change of the schema must raise the version, and add its step to `migrations`.
 */
#include "sim/search/database/database_internal.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"

/* The values of PRAGMA user_version. New versions must be higher than both. */
enum { VERSION_FUZZ = 1, VERSION_SWEEP = 2 };

enum presence {
	IN_EVERY_FILE,
	IN_SWEEPS,
	IN_NEW_FILES /* It was added without a new version. If it is missing, it is empty. */
};

static const struct schema_table {
	const char *name;
	enum presence presence;
	const char *definition;
} schema_tables[] = {
	{"campaign", IN_EVERY_FILE,
	 "(build TEXT, seed INTEGER, shards INTEGER, check_budget INTEGER)"},
	{"frames", IN_EVERY_FILE, "(frame INTEGER PRIMARY KEY, scenario TEXT)"},
	{"shards", IN_EVERY_FILE, "(shard INTEGER PRIMARY KEY, runs_asked INTEGER)"},
	{"runs", IN_EVERY_FILE,
	 "(run INTEGER PRIMARY KEY, frame INTEGER, seed INTEGER, verdict TEXT,"
	 " fingerprint INTEGER, events INTEGER, finding INTEGER, situations BLOB)"},
	{"findings", IN_EVERY_FILE,
	 "(run INTEGER PRIMARY KEY, signature TEXT, sentence TEXT, path TEXT, frame INTEGER,"
	 " seed INTEGER, operations INTEGER, filed INTEGER, whole INTEGER, steps INTEGER,"
	 " events INTEGER, inconclusive INTEGER, died INTEGER, id TEXT, subject TEXT)"},
	{"totals", IN_EVERY_FILE,
	 "(total TEXT, shard INTEGER, value INTEGER, PRIMARY KEY (total, shard)) WITHOUT ROWID"},
	{"sweep", IN_SWEEPS,
	 "(name TEXT, columns TEXT, plots TEXT, points INTEGER, seeds INTEGER)"},
	{"sweep_rows", IN_SWEEPS,
	 "(run INTEGER PRIMARY KEY, csv TEXT, outcome INTEGER, id TEXT, message TEXT, point TEXT,"
	 " reproduce TEXT)"},
	{"programs", IN_NEW_FILES,
	 "(name TEXT, digest TEXT, PRIMARY KEY (name, digest)) WITHOUT ROWID"},
	{"points", IN_NEW_FILES, "(id INTEGER PRIMARY KEY, point TEXT, hit INTEGER)"},
	{"profiles", IN_NEW_FILES, "(run INTEGER PRIMARY KEY, events INTEGER, visits BLOB)"},
	{"saved", IN_NEW_FILES, "(path TEXT PRIMARY KEY, id TEXT, message TEXT, state INTEGER)"},
	{"examples", IN_NEW_FILES,
	 "(path TEXT, id TEXT, needs TEXT, faults INTEGER, settings INTEGER, guard INTEGER)"},
	{"candidates", IN_NEW_FILES,
	 "(run INTEGER PRIMARY KEY, finding INTEGER, faults INTEGER, settings INTEGER,"
	 " guard INTEGER)"},
	{"budgets", IN_NEW_FILES,
	 "(id TEXT PRIMARY KEY, work_left INTEGER, tried_runs INTEGER, same_outage TEXT)"},
};
enum { SCHEMA_TABLES = sizeof(schema_tables) / sizeof(schema_tables[0]) };

/* Version 0 can hold impossible counts for a run in which a plug-in corrupted memory. */
#define PLAUSIBLE_EVENTS "iif(events BETWEEN 0 AND 1 << 40, events, 0) AS events"

/* Each step presents a table of one version in the current schema. */
static const struct migration {
	int version;
	const char *table, *columns, *rows;
	const char *symptom; /* If not NULL, the step applies only if a row satisfies this. */
} migrations[] = {
	{0, "campaign", "build, seed, shards, 0 AS check_budget", "true", NULL},
	{0, "runs",
	 "run, frame, seed, verdict, fingerprint, " PLAUSIBLE_EVENTS ", finding, situations",
	 "true", NULL},
	/* legacy_signature.h translates the signature of a finding without an ID. */
	{0, "findings",
	 "run, signature, sentence, path, frame, seed, operations, filed, whole, "
	 "steps, " PLAUSIBLE_EVENTS ", inconclusive, died, NULL AS id, NULL AS subject",
	 "true", NULL},
	{0, "totals", "*", "value >= 0 OR total LIKE 'sometimes%'", NULL},
	/* Release 1.5.0 did not record the point of a sweep's totals. */
	{2, "totals", "'point 0 ' || total AS total, shard, value", "true",
	 "total GLOB 'condition *'"},
};

bool database_schema_create(struct database *database, bool is_sweep)
{
	sql_execute(database, "PRAGMA user_version = %d", is_sweep ? VERSION_SWEEP : VERSION_FUZZ);
	for (size_t i = 0; i < SCHEMA_TABLES && !database->failed; i++)
		if (is_sweep || schema_tables[i].presence != IN_SWEEPS)
			sql_execute(database, "CREATE TABLE main.%s %s", schema_tables[i].name,
				    schema_tables[i].definition);
	return !database->failed;
}

/* ---- Migration ------------------------------------------------------------------------------- */

/* A file of the connection, and the prefix of the names under which its tables are presented. */
struct stored_file {
	const char *schema, *prefix;
	int version;
};

/* Returns the step for this table, or NULL if the table is current. */
static const struct migration *find_migration(struct database *database,
					      const struct stored_file *file, const char *table)
{
	for (size_t i = 0; i < sizeof(migrations) / sizeof(migrations[0]); i++) {
		const struct migration *step = &migrations[i];

		if (step->version == file->version && strcmp(step->table, table) == 0 &&
		    (!step->symptom || sql_number(database, "SELECT 1 FROM %s.%s WHERE %s LIMIT 1",
						  file->schema, table, step->symptom)))
			return step;
	}
	return NULL;
}

static void present_table(struct database *database, const struct stored_file *file,
			  const struct schema_table *table)
{
	const char *name = table->name;
	const struct migration *step = find_migration(database, file, name);
	const bool is_missing = table->presence == IN_NEW_FILES &&
				!sql_number(database,
					    "SELECT 1 FROM %s.sqlite_schema WHERE name = %Q",
					    file->schema, name);

	if (is_missing)
		sql_execute(database, "CREATE TEMP TABLE %s%s %s", file->prefix, name,
			    table->definition);
	else if (step || file->prefix[0])
		sql_execute(database, "CREATE TEMP VIEW %s%s AS SELECT %s FROM %s.%s WHERE %s",
			    file->prefix, name, step ? step->columns : "*", file->schema, name,
			    step ? step->rows : "true");
}

/* Returns the file's version. */
static int present_file(struct database *database, const char *schema, const char *prefix)
{
	const struct stored_file file = {
		schema, prefix, (int)sql_number(database, "PRAGMA %s.user_version", schema)};

	if (file.version < 0 || file.version > VERSION_SWEEP) {
		complain_of("%s has format version %d and needs a newer release of Ordeal; "
			    "accepted: versions 0 to %d",
			    database->other ? database->other : database->path, file.version,
			    VERSION_SWEEP);
		database->failed = true;
	}
	for (size_t i = 0; i < SCHEMA_TABLES && !database->failed; i++)
		if (file.version == VERSION_SWEEP || schema_tables[i].presence != IN_SWEEPS)
			present_table(database, &file, &schema_tables[i]);
	return file.version;
}

bool database_schema_migrate(struct database *database, bool *is_sweep)
{
	*is_sweep = present_file(database, "main", "") == VERSION_SWEEP;
	return !database->failed;
}

bool database_schema_attach(struct database *database, const char *path)
{
	char *name = sql_file_name(path);

	if (sql_execute(database, "ATTACH %Q AS other; BEGIN", name))
		present_file(database, "other", "other_");
	free(name);
	return !database->failed;
}

bool database_schema_detach(struct database *database)
{
	for (size_t i = 0; i < SCHEMA_TABLES && !database->failed; i++) {
		const char *name = schema_tables[i].name;
		const bool is_table = sql_number(
			database,
			"SELECT type = 'table' FROM temp.sqlite_schema WHERE name = 'other_%q'",
			name);

		sql_execute(database, "DROP %s IF EXISTS temp.other_%s",
			    is_table ? "TABLE" : "VIEW", name);
	}
	return !database->failed && sql_execute(database, "COMMIT; DETACH other");
}
