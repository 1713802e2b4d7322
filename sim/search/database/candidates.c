/* See candidates.h. */
#include "sim/search/database/candidates.h"

#include "sim/search/database/database_internal.h"

void database_add_candidate(struct database *database, const struct example_candidate *candidate)
{
	const struct circumstances *had = &candidate->circumstances;

	if (database && !database->failed && database_begin_transaction(database))
		sql_execute(
			database, "REPLACE INTO candidates VALUES (%lld, %lld, %lld, %lld, %lld)",
			(long long)candidate->run, (long long)candidate->finding,
			(long long)had->faults, (long long)had->settings, (long long)had->guard);
}

void database_remove_candidate(struct database *database, uint64_t run)
{
	if (database && !database->failed && database_begin_transaction(database))
		sql_execute(database, "DELETE FROM candidates WHERE run = %lld", (long long)run);
}

bool database_next_candidate(struct database *database, struct example_candidate *candidate)
{
	const uint64_t after = candidate->run;

	if (!database || database->failed)
		return false;
	sqlite3_stmt *query = sql_query(
		database,
		"SELECT run, finding, faults, settings, guard FROM candidates"
		" JOIN runs USING (run, finding)"
		" WHERE run > %lld ORDER BY run LIMIT 1",
		(long long)after);

	while (sql_next(database, query))
		*candidate = (struct example_candidate){(uint64_t)sqlite3_column_int64(query, 0),
							(uint64_t)sqlite3_column_int64(query, 1),
							{(uint64_t)sqlite3_column_int64(query, 2),
							 (uint64_t)sqlite3_column_int64(query, 3),
							 (uint64_t)sqlite3_column_int64(query, 4)}};
	return candidate->run > after;
}
