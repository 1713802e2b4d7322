/*
 * The table `programs`, which has the names and digests of program_files.h. A file that changed
 * during a search has several rows.
 *
 * Rows with the name {{cwd}} have the paths at which a server has seen the scenario's directory.
 */
#include "sim/search/database/database_internal.h"

#include <errno.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/external/inputs.h"

#define PLACE "'{{cwd}}'"

enum { NAMES_SHOWN = 5 };

static bool differ_at_most_in_plugins(const struct database_header *a,
				      const struct database_header *b)
{
	struct database_header same_plugins = *a;
	char difference[DATABASE_DIFFERENCE_MAX];

	if (strncmp(a->build, b->build, strcspn(a->build, "+")) == 0)
		same_plugins.build = b->build;
	return !database_header_differs(&same_plugins, b, difference);
}

static void insert(struct database *database, const char *name)
{
	if (name && !database->failed)
		sql_execute(database, "INSERT OR IGNORE INTO programs VALUES (%Q, %Q)", name,
			    json_string_value(json_object_get(database->programs.digests, name)));
}

/* Counts a changed file, and lists the first ones. */
static void list_name(struct text *names, unsigned *count, const char *name)
{
	if (++*count <= NAMES_SHOWN)
		text_add(names, "%s%s", names->size ? ", " : "", name);
	else if (*count == NAMES_SHOWN + 1)
		text_add(names, " and more");
}

/* ---- Searching ------------------------------------------------------------------------------- */

/* Files of the project come first. */
#define BY_RELEVANCE " ORDER BY name LIKE '/%%', name"

bool database_programs_expect(struct database *database, const struct database_header *expected)
{
	struct text names = {0};
	unsigned count = 0;

	if (!differ_at_most_in_plugins(&database->header, expected))
		return true;
	program_files_find(&database->programs, database->path);
	sqlite3_stmt *query = sql_query(
		database, "SELECT name, digest, count(*) FROM programs WHERE name != " PLACE
			  " GROUP BY name" BY_RELEVANCE);

	while (sql_next(database, query))
		if (sqlite3_column_int(query, 2) > 1 ||
		    program_files_has_changed(&database->programs, sql_text(query, 0),
					      sql_text(query, 1)))
			list_name(&names, &count, sql_text(query, 0));
	if (count)
		database->failed = complain_of(
			"%s has runs of another version of the program: %s %s changed; "
			"accepted: that version, or a new database",
			database->path, names.bytes, count > 1 ? "have" : "has");
	free(names.bytes);
	return !database->failed;
}

bool database_programs_begin(struct database *database)
{
	const char *name;
	json_t *digest;

	if (!database->programs.digests)
		program_files_find(&database->programs, database->path);
	if (!inputs_create())
		database->failed = complain_of("cannot create a memory file: %s", strerror(errno));
	if (database->failed)
		return false;
	json_object_foreach (database->programs.digests, name, digest)
		insert(database, name);
	if (database->programs.sees_directory)
		sql_execute(database, "INSERT OR IGNORE INTO programs VALUES (" PLACE ", %Q)",
			    database->programs.directory);
	return !database->failed;
}

static void store_input(void *context, const char *path)
{
	struct database *database = context;

	insert(database, program_files_add_input(&database->programs, path));
}

bool database_programs_store(struct database *database)
{
	const char *name;
	json_t *version;

	if (!database->programs.digests)
		return true;
	inputs_take(store_input, database);
	json_object_foreach (database->programs.doubtful, name, version)
		if (program_files_is_output(&database->programs, name))
			sql_execute(database, "DELETE FROM programs WHERE name = %Q", name);
	return !database->failed;
}

/* ---- Merging --------------------------------------------------------------------------------- */

bool database_programs_merge(struct database *database, struct database *source, bool is_first)
{
	struct text names = {0};
	unsigned count = 0;

	if (!is_first && !differ_at_most_in_plugins(&database->header, &source->header))
		return true;
	if (!sql_execute(database, "BEGIN; CREATE TEMP TABLE added (name TEXT, digest TEXT)"))
		return false;
	sqlite3_stmt *query = sql_query(source, "SELECT name, digest FROM programs");

	while (sql_next(source, query))
		sql_execute(database, "INSERT INTO added VALUES (%Q, %Q)", sql_text(query, 0),
			    sql_text(query, 1));
	query = sql_query(database,
			  "SELECT DISTINCT name FROM added JOIN programs USING (name)"
			  " WHERE added.digest != programs.digest AND name != " PLACE BY_RELEVANCE);
	while (sql_next(database, query))
		list_name(&names, &count, sql_text(query, 0));
	if (count)
		database->failed = complain_of(
			"%s has runs of another version of the program than an earlier file: %s "
			"%s; accepted: shards of one version",
			source->path, names.bytes, count > 1 ? "differ" : "differs");
	free(names.bytes);
	return !source->failed && !database->failed &&
	       sql_execute(database, "INSERT OR IGNORE INTO programs SELECT * FROM added;"
				     " DROP TABLE added; COMMIT");
}

bool database_programs_have_moved(struct database *database)
{
	return sql_number(database, "SELECT count(*) > 1 FROM programs WHERE name = " PLACE);
}
