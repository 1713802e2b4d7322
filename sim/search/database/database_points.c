/*
 * The tables `points` and `profiles`, which hold the data of sim/search/aiming. Only the build that
 * wrote a profile reads it.
 */
#include "sim/search/database/database_internal.h"

#include <string.h>

#include "sim/search/database/database.h"

void database_use_aiming(struct database *database, struct aiming *aiming)
{
	database->aiming = aiming;
	if (!aiming)
		return;
	sqlite3_stmt *query = sql_query(database, "SELECT id, point, hit FROM points");

	while (sql_next(database, query)) {
		struct aiming_point *point = aiming_add_point(
			aiming, (uint64_t)sqlite3_column_int64(query, 0), sql_text(query, 1));

		point->hit = sqlite3_column_int(query, 2);
		point->changed = false;
	}
}

bool database_points_store(struct database *database)
{
	size_t count = 0;
	struct aiming_point *points = database->aiming ? aiming_points(database->aiming, &count)
						       : NULL;

	for (size_t i = 0; i < count && !database->failed; i++) {
		if (points[i].changed)
			sql_execute(database, "INSERT OR REPLACE INTO points VALUES (%lld, %Q, %d)",
				    (long long)points[i].id, points[i].text, points[i].hit);
		points[i].changed = false;
	}
	return !database->failed;
}

void database_points_count(struct database *database, struct fuzz *fuzz)
{
	fuzz->points = (uint64_t)sql_number(database, "SELECT count(*) FROM points");
	fuzz->points_hit = (uint64_t)sql_number(database, "SELECT count(*) FROM points WHERE hit");
}

bool database_add_profile(struct database *database, uint64_t run)
{
	const struct aiming_profile *profile = aiming_profile_of(database->aiming, run);

	assert(profile);
	if (database->failed || !database_begin_transaction(database))
		return false;
	sqlite3_stmt *insert = sql_query(database,
					 "INSERT OR REPLACE INTO profiles VALUES (%lld, %lld, ?)",
					 (long long)run + 1, (long long)profile->events);

	if (insert)
		sqlite3_bind_blob64(insert, 1, profile->visits,
				    profile->count * sizeof(*profile->visits), SQLITE_STATIC);
	sql_next(database, insert);
	return !database->failed;
}

bool database_read_profiles(struct database *database, struct aiming_round round)
{
	static struct aiming_visit visits[POINTS_MAX];

	sqlite3_stmt *query = sql_query(
		database,
		"SELECT run - 1, events, visits FROM profiles WHERE run > %lld AND run <= %lld",
		(long long)round.first, (long long)round.learning_end);

	while (sql_next(database, query)) {
		size_t size = (size_t)sqlite3_column_bytes(query, 2);

		if (size > sizeof(visits) || size % sizeof(visits[0]))
			continue; /* The search repeats the run of a damaged profile. */
		if (size)
			memcpy(visits, sqlite3_column_blob(query, 2), size);
		aiming_add_profile(
			database->aiming, (uint64_t)sqlite3_column_int64(query, 0),
			&(struct aiming_profile){(uint64_t)sqlite3_column_int64(query, 1),
						 (unsigned)(size / sizeof(visits[0])), visits});
	}
	return !database->failed;
}

bool database_points_merge(struct database *database)
{
	return sql_execute(database,
			   "INSERT INTO main.points SELECT id, point, hit FROM other_points WHERE"
			   " true ON CONFLICT DO UPDATE SET hit = hit OR excluded.hit;"
			   "INSERT OR IGNORE INTO main.profiles"
			   " SELECT run, events, visits FROM other_profiles");
}
