/* The tables `examples`, which stores fuzz->examples in order, and `budgets`. */
#include "sim/search/database/database_internal.h"

void database_store_examples(struct database *database, const struct fuzz *fuzz)
{
	if (!database || database->failed || !database_begin_transaction(database))
		return;
	sql_execute(database, "DELETE FROM examples");
	for (unsigned i = 0; i < fuzz->example_count && !database->failed; i++) {
		const struct finding_example *each = &fuzz->examples[i];

		sql_execute(database, "INSERT INTO examples VALUES (%Q, %Q, %Q, %lld, %lld, %lld)",
			    each->path, each->id, each->description, (long long)each->needs.faults,
			    (long long)each->needs.settings, (long long)each->needs.guard);
	}
}

void database_store_budget(struct database *database, const struct found *finding)
{
	if (database && !database->failed && database_begin_transaction(database))
		sql_execute(database, "REPLACE INTO budgets VALUES (%Q, %lld, %u, %Q)",
			    finding->key.id, (long long)finding->work_left, finding->tried_runs,
			    finding->same_outage);
}

static void read_budgets(struct database *database, struct fuzz *fuzz)
{
	for (struct found *each = fuzz->findings; each < fuzz->findings + fuzz->finding_count;
	     each++) {
		sqlite3_stmt *query = sql_query(
			database,
			"SELECT work_left, tried_runs, same_outage FROM budgets WHERE id = %Q",
			each->key.id);

		while (sql_next(database, query)) {
			each->work_left = (uint64_t)sqlite3_column_int64(query, 0);
			each->tried_runs = (unsigned)sqlite3_column_int(query, 1);
			snprintf(each->same_outage, FINDING_ID_MAX, "%s", sql_text(query, 2));
		}
	}
}

void database_examples_read(struct database *database, struct fuzz *fuzz)
{
	read_budgets(database, fuzz);
	sqlite3_stmt *query = sql_query(database,
					"SELECT path, id, needs, faults, settings, guard"
					" FROM examples ORDER BY rowid LIMIT %d",
					EXAMPLES_MAX);

	for (fuzz->example_count = 0; sql_next(database, query); fuzz->example_count++) {
		struct finding_example *each = &fuzz->examples[fuzz->example_count];

		snprintf(each->path, sizeof(each->path), "%s", sql_text(query, 0));
		snprintf(each->id, sizeof(each->id), "%s", sql_text(query, 1));
		snprintf(each->description, sizeof(each->description), "%s", sql_text(query, 2));
		each->needs = (struct circumstances){(uint64_t)sqlite3_column_int64(query, 3),
						     (uint64_t)sqlite3_column_int64(query, 4),
						     (uint64_t)sqlite3_column_int64(query, 5)};
	}
}

/* Keeps one file for each ID and needs, whatever the order of the databases. */
bool database_examples_merge(struct database *database)
{
	return sql_execute(database,
			   "CREATE TEMP TABLE all_examples AS"
			   " SELECT * FROM main.examples UNION SELECT * FROM other_examples;"
			   "DELETE FROM main.examples;"
			   "INSERT INTO main.examples"
			   " SELECT min(path), id, needs, faults, settings, guard FROM all_examples"
			   " WHERE needs != '' GROUP BY id, needs ORDER BY length(min(path)), 1, 3;"
			   "DROP TABLE all_examples");
}
