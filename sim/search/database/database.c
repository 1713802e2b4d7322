/* The database of fuzzing: see database.h. */
#include "sim/search/database/database_internal.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/search/database/legacy_signature.h"
#include "sim/search/database/unmet.h"

enum { KEEP_EVERY_MS = 1000, TOTAL_NAME_MAX = 80 };

/* The names in the table `totals` are stored keys, not messages. They never change. */
#define CHECKS_KEY "checks of "
#define RUNS_KEY   "runs judged by "
#define RESTART_KEY  "restart after " /* A finding's ID, frame and seed follow. */
#define REQUIRED_KEY "required "
#define POINT_KEY    "point %lld " /* Of a sweep, from 1; 0 if the point is unknown. */

static bool is_of_shard(struct database *database)
{
	sqlite3_stmt *query = sql_query(database, "SELECT shard FROM shards");
	unsigned shard = database->options->shard + 1;
	bool is = true;

	while (sql_next(database, query))
		if ((unsigned)sqlite3_column_int(query, 0) != shard) {
			if (is)
				complain_of(
					"%s belongs to shard %d; accepted: one database per shard",
					database->path, sqlite3_column_int(query, 0));
			is = false;
		}
	return is;
}

/* Removes the runs whose process died and the findings of uncounted runs. Both are run again. */
static bool forget_the_dead(struct database *database)
{
	return sql_execute(database,
			   "DELETE FROM runs WHERE verdict = 'unknown' AND fingerprint = 0;"
			   "DELETE FROM findings WHERE died OR run NOT IN (SELECT run FROM runs)");
}

/* ---- Beginning and end ----------------------------------------------------------------------- */

/* Creates the tables, or checks that they belong to this campaign and shard. */
static bool prepare_tables(struct database *database, struct database_header *expected)
{
	if (!database_header_read(database))
		return false;
	if (!database->header.build) {
		database->header = *expected;
		*expected = (struct database_header){0};
		return database_header_write(database) && database_programs_begin(database);
	}
	return database_programs_expect(database, expected) &&
	       database_header_expect(database, expected) && is_of_shard(database) &&
	       database_programs_begin(database) && forget_the_dead(database);
}

struct database *database_begin_for(const char *path, const struct fuzz_options *options,
				    struct database_header *expected, bool resumes)
{
	struct database *database = NULL;

	if (!resumes && access(path, F_OK) == 0)
		complain_of("%s already exists; accepted: another name, or --resume to continue it",
			    path);
	else
		database = sql_open(path, options, true);
	bool prepared = database && sql_execute(database, "BEGIN IMMEDIATE") &&
			prepare_tables(database, expected);

	database_header_free(expected);
	if (prepared &&
	    sql_execute(database, "INSERT OR REPLACE INTO shards VALUES (%u, %lld); COMMIT",
			options->shard + 1, (long long)options->runs)) {
		database->add_run = sql_query(database,
					      "INSERT INTO runs VALUES (?,?,?,?,?,?,?,?)");
		return database;
	}
	database_end(database);
	return NULL;
}

struct database *database_begin(const char *path, const struct fuzz_options *options, bool resumes)
{
	struct database_header expected;

	database_header_from_options(&expected, options);
	return database_begin_for(path, options, &expected, resumes);
}

/* ---- Totals ---------------------------------------------------------------------------------- */

/* The i-th that is kept, with its name; NULL behind the last. Some are sets: those of several
 * shards are united, and not summed. */
static uint64_t *total_at(struct fuzz *fuzz, unsigned i, char name[TOTAL_NAME_MAX], bool *is_set)
{
	uint64_t *const plain[] = {&fuzz->cut_short,
				   (uint64_t *)&fuzz->simulated, &fuzz->operations, &fuzz->answered,
				   &fuzz->faults, &fuzz->unserved};
	static const char *const names[] = {"cut_short_runs",
					    "simulated_ns", "operations", "answered", "faults", "unserved_runs"};
	enum { PLAIN = sizeof(plain) / sizeof(plain[0]) };

	*is_set = false;
	if (i < PLAIN) {
		snprintf(name, TOTAL_NAME_MAX, "%s", names[i]);
		return plain[i];
	}
	i -= PLAIN;
	if (i < 2 * judge_count) {
		snprintf(name, TOTAL_NAME_MAX, i < judge_count ? CHECKS_KEY "%s" : RUNS_KEY "%s",
			 judges[i % judge_count].name);
		return i < judge_count ? &fuzz->checks[i] : &fuzz->judged[i - judge_count];
	}
	i -= 2 * judge_count;
	if (i >= FRAMES_MAX * GROUPS_MAX)
		return NULL;
	*is_set = true;
	snprintf(name, TOTAL_NAME_MAX, "sometimes of frame %u, group %u", i / GROUPS_MAX,
		 i % GROUPS_MAX);
	return &fuzz->sometimes[i / GROUPS_MAX][i % GROUPS_MAX];
}

/* An obligation has one total for each of these words: "condition WORD ID SUBJECT". */
static const char *const obligation_words[] = {"count",  "runs",   "other",
					       "strict", "waived", "required"};
enum { OBLIGATION_TOTALS = sizeof(obligation_words) / sizeof(obligation_words[0]) };

static uint64_t *obligation_member(struct obligation *entry, unsigned word)
{
	bool misses = obligation_counts_misses(entry->kind);
	uint64_t *const members[OBLIGATION_TOTALS] = {
		misses ? &entry->missed : &entry->met, &entry->runs,
		misses ? &entry->met : &entry->missed, &entry->strict, &entry->waived,
		&entry->required};

	return members[word];
}

/* The totals of a sweep's point have a `prefix`, and are added to the stored ones. */
static bool put_obligations(struct database *database, const char *prefix,
			    struct obligations *obligations)
{
	bool put = true;

	for (unsigned i = 0; put && i < obligations->count * OBLIGATION_TOTALS; i++) {
		struct obligation *entry = &obligations->list[i / OBLIGATION_TOTALS];
		unsigned word = i % OBLIGATION_TOTALS;
		long long value = (long long)*obligation_member(entry, word);

		if (value || !prefix[0])
			put = sql_execute(
				database,
				"INSERT INTO totals VALUES ('%qcondition %q %q %q', %u, %lld)"
				" ON CONFLICT DO UPDATE SET value = excluded.value + %s",
				prefix, obligation_words[word],
				obligation_names[entry->kind], entry->subject,
				database->options->shard + 1, value, prefix[0] ? "value" : "0");
	}
	return put;
}

static bool flush_point(struct database *database)
{
	char prefix[TOTAL_NAME_MAX];

	snprintf(prefix, sizeof(prefix), POINT_KEY, (long long)database->point + 1);
	bool put = put_obligations(database, prefix, &database->obligations);

	database->obligations.count = 0;
	return put;
}

void database_sweep_add_obligations(struct database *database, uint64_t point,
				    const struct obligations *run)
{
	if (point != database->point)
		flush_point(database);
	database->point = point;
	obligations_add(&database->obligations, run);
}

static bool put_totals(struct database *database)
{
	char name[TOTAL_NAME_MAX];
	bool put = true, is_set;
	const uint64_t *total;

	for (unsigned i = 0; put && (total = total_at(database->fuzz, i, name, &is_set)); i++)
		if (*total)
			put = sql_execute(database,
					  "INSERT OR REPLACE INTO totals VALUES (%Q, %u, %lld)",
					  name, database->options->shard + 1, (long long)*total);
	for (unsigned i = 0; put && i < database->fuzz->required_count; i++)
		put = sql_execute(database,
				  "INSERT OR REPLACE INTO totals VALUES ('" REQUIRED_KEY
				  "%q', %u, 1)",
				  database->fuzz->required[i].id, database->options->shard + 1);
	return put && put_obligations(database, "", &database->fuzz->obligations);
}

/* Finds or adds the total of a checker that this build lacks. Returns NULL for any other key. */
static uint64_t *other_checker_total(struct fuzz *fuzz, const char *key)
{
	bool checks = strncmp(key, CHECKS_KEY, strlen(CHECKS_KEY)) == 0;
	unsigned i = 0;

	if (!checks && strncmp(key, RUNS_KEY, strlen(RUNS_KEY)) != 0)
		return NULL;
	const char *name = key + strlen(checks ? CHECKS_KEY : RUNS_KEY);

	while (i < fuzz->other_checker_count && strcmp(fuzz->other_checkers[i].name, name) != 0)
		i++;
	if (i == OTHER_CHECKERS_MAX)
		return NULL;
	struct checker_total *total = &fuzz->other_checkers[i];

	fuzz->other_checker_count += i == fuzz->other_checker_count;
	snprintf(total->name, sizeof(total->name), "%s", name);
	return checks ? &total->checks : &total->runs;
}

/* Finds or adds a total of an obligation. Returns NULL for any other key. */
static uint64_t *obligation_total(struct obligations *obligations, const char *key)
{
	char prefix[TOTAL_NAME_MAX];

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		for (unsigned word = 0; word < OBLIGATION_TOTALS; word++) {
			size_t length = (size_t)snprintf(prefix, sizeof(prefix), "condition %s %s ",
							 obligation_words[word],
							 obligation_names[kind]);

			if (strncmp(key, prefix, length) == 0)
				return obligation_member(
					obligations_entry(obligations, kind, key + length), word);
		}
	return NULL;
}

void database_sweep_obligations(struct database *database, uint64_t point, struct obligations *sum)
{
	char prefix[TOTAL_NAME_MAX] = "point ";

	if (point != SWEEP_ALL_POINTS)
		snprintf(prefix, sizeof(prefix), POINT_KEY, (long long)point + 1);
	sqlite3_stmt *query = sql_query(
		database,
		"SELECT substr(total, instr(total, 'condition ')), sum(value)"
		" FROM totals WHERE total BETWEEN '%q' AND '%q~' GROUP BY 1",
		prefix, prefix);

	sum->count = 0;
	while (sql_next(database, query)) {
		uint64_t *total = obligation_total(sum, sql_text(query, 0));

		if (total)
			*total += (uint64_t)sqlite3_column_int64(query, 1);
	}
}

static uint64_t *total_named(struct fuzz *fuzz, const char *key, bool *is_set)
{
	char name[TOTAL_NAME_MAX];
	uint64_t *total = obligation_total(&fuzz->obligations, key);

	*is_set = false;
	if (total)
		return total;
	for (unsigned i = 0; (total = total_at(fuzz, i, name, is_set)); i++)
		if (strcmp(name, key) == 0)
			return total;
	return other_checker_total(fuzz, key);
}

static void read_totals(struct database *database, struct fuzz *fuzz)
{
	sqlite3_stmt *query = sql_query(database, "SELECT total, value FROM totals");

	while (sql_next(database, query)) {
		bool is_set;
		uint64_t *total = total_named(fuzz, sql_text(query, 0), &is_set);
		uint64_t value = (uint64_t)sqlite3_column_int64(query, 1);

		if (total)
			*total = is_set ? *total | value : *total + value;
		else if (strncmp(sql_text(query, 0), REQUIRED_KEY, strlen(REQUIRED_KEY)) == 0)
			unmet_require(fuzz, sql_text(query, 0) + strlen(REQUIRED_KEY));
	}
}

/* ---- Runs and findings ----------------------------------------------------------------------- */

bool database_begin_transaction(struct database *database)
{
	if (database->began)
		return true;
	database->began = wall_ms();
	return sql_execute(database, "BEGIN IMMEDIATE");
}

bool database_keep(struct database *database)
{
	if (!database->began || database->failed)
		return !database->failed;
	database->began = 0;
	return (database->fuzz ? put_totals(database) : flush_point(database)) &&
	       database_programs_store(database) && database_points_store(database) &&
	       sql_execute(database, "COMMIT");
}

bool database_keep_if_due(struct database *database)
{
	return wall_ms() - database->began < KEEP_EVERY_MS || database_keep(database);
}

static bool put_restart(struct database *database, const struct found *found)
{
	return !finding_restart_name(&found->key) ||
	       sql_execute(database,
			   "REPLACE INTO totals VALUES ('" RESTART_KEY "%q %u %lld', %u, %d)",
			   found->key.id, found->frame, (long long)found->seed,
			   database->options->shard + 1, (int)found->key.restart);
}

bool database_file(struct database *database, const struct found *found)
{
	return !database->failed && database_begin_transaction(database) &&
	       sql_execute(database,
			   "INSERT OR REPLACE INTO findings VALUES"
			   " (%lld, %Q, %Q, %Q, %u, %lld, %lld, %u, %d, %u, %lld, %d, %d, %Q, %Q)",
			   (long long)found->first, found->title, found->sentence, found->path,
			   found->frame, (long long)found->seed, (long long)found->operations,
			   found->filed, found->whole, found->steps, (long long)found->events,
			   found->inconclusive, found->died, found->key.id, found->key.subject) &&
	       put_restart(database, found) && database_keep(database);
}

bool database_add(struct database *database, const struct performed *run)
{
	const struct found *found = run->found;
	sqlite3_stmt *add = database->add_run;

	if (database->failed || !database_begin_transaction(database))
		return false;
	sqlite3_bind_int64(add, 1, (int64_t)run->run);
	sqlite3_bind_int64(add, 2, run->frame);
	sqlite3_bind_int64(add, 3, (int64_t)run->seed);
	sqlite3_bind_text(add, 4, verdict_names[run->verdict], -1, SQLITE_STATIC);
	sqlite3_bind_int64(add, 5, (int64_t)run->fingerprint);
	sqlite3_bind_int64(add, 6, (int64_t)run->events);
	sqlite3_bind_null(add, 7);
	if (found)
		sqlite3_bind_int64(add, 7, (int64_t)found->first);
	sqlite3_bind_blob64(add, 8, run->situations,
			    run->situation_count * sizeof(run->situations[0]), SQLITE_STATIC);
	if (sqlite3_step(add) != SQLITE_DONE) {
		if (sqlite3_errcode(database->sqlite) != SQLITE_CONSTRAINT)
			return sql_fail(database);
		complain_of("%s: another process is adding the same runs to this database",
			    database->path);
		database->failed = true;
		return false;
	}
	sqlite3_reset(add);
	if (run->news && run->news->first == run->run)
		return database_file(database, run->news);
	return database_keep_if_due(database);
}

static void read_runs(struct database *database, struct fuzz *fuzz, struct situations *situations,
		      bool to_gap)
{
	sqlite3_stmt *query = sql_query(database,
					"SELECT run, events, situations FROM runs ORDER BY run");
	const struct fuzz_options *options = database->options;
	uint32_t *met = NULL;

	for (; sql_next(database, query); fuzz->runs++) {
		uint64_t run = (uint64_t)sqlite3_column_int64(query, 0);
		size_t size = (size_t)sqlite3_column_bytes(query, 2);

		if (to_gap && run != fuzz->runs * options->shards + options->shard + 1) {
			fuzz->gap_end = run;
			sqlite3_finalize(query);
			break;
		}
		fuzz->events += (uint64_t)sqlite3_column_int64(query, 1);
		if (size) {
			met = memory_checked(realloc(met, size));
			memcpy(met, sqlite3_column_blob(query, 2), size);
		}
		situations_add(situations, met, (unsigned)(size / sizeof(met[0])));
	}
	free(met);
	fuzz->situations = situations_count(situations);
	fuzz->lately = situations_lately(situations);
}

/* The key of a row without an ID comes from its signature. */
static void read_key(const char *id, const char *subject, const char *signature,
		     struct finding_key *key)
{
	if (finding_key_parse(key, id))
		snprintf(key->subject, sizeof(key->subject), "%s", subject);
	else if (!legacy_signature_key(signature, key))
		finding_key_set(key, "_", FINDING_INCONCLUSIVE, LEGACY_UNCLASSIFIED, signature);
}

/* If several shards have a finding, the most serious run is reported, and then the shortest. */
static void read_findings(struct database *database, struct fuzz *fuzz)
{
	long long end = fuzz->gap_end ? (long long)fuzz->gap_end : INT64_MAX;
	sqlite3_stmt *query = sql_query(
		database,
		"SELECT signature, f.run, count(r.run), steps, f.events, sentence, path,"
		" f.frame, f.seed, operations, filed, whole, inconclusive, died, id, subject,"
		" f.run NOT IN (SELECT run FROM runs), (SELECT max(value) FROM totals"
		" WHERE total = '" RESTART_KEY "' || id || ' ' || f.frame || ' ' || f.seed)"
		" FROM findings f LEFT JOIN runs r ON r.finding = f.run AND r.run < %lld"
		" WHERE f.run < %lld GROUP BY f.run ORDER BY f.run",
		end, end);

	while (sql_next(database, query)) {
		struct finding_key key;

		read_key(sql_text(query, 14), sql_text(query, 15), sql_text(query, 0), &key);
		key.restart = (enum restart_outcome)sqlite3_column_int(query, 17);
		struct found *found = fuzz_finding(database->options, fuzz, &key,
						   sql_text(query, 0));
		unsigned steps = (unsigned)sqlite3_column_int(query, 3);
		bool filed = sql_text(query, 6)[0] != '\0';

		if (!found)
			continue;
		found->runs += (uint64_t)sqlite3_column_int64(query, 2);
		const bool is_shorter = steps < found->steps &&
					!finding_is_worse(&found->key, key.restart);
		const bool is_better = is_shorter || finding_is_worse(&key, found->key.restart);

		if (found->first && (!filed || (found->path[0] && !is_better)))
			continue;
		found->key.restart = key.restart;
		if (!found->first)
			found->first = (uint64_t)sqlite3_column_int64(query, 1);
		found->steps = steps;
		found->events = (uint64_t)sqlite3_column_int64(query, 4);
		snprintf(found->sentence, SENTENCE_MAX, "%s", sql_text(query, 5));
		snprintf(found->path, FINDING_PATH_MAX, "%s", sql_text(query, 6));
		found->frame = (unsigned)sqlite3_column_int(query, 7);
		found->seed = (uint64_t)sqlite3_column_int64(query, 8);
		found->operations = (uint64_t)sqlite3_column_int64(query, 9);
		found->filed = (unsigned)sqlite3_column_int(query, 10);
		found->whole = sqlite3_column_int(query, 11);
		found->inconclusive = sqlite3_column_int(query, 12);
		found->died = sqlite3_column_int(query, 13);
		found->uncounted = sqlite3_column_int(query, 16);
	}
}

void database_store_saved(struct database *database, const struct fuzz *fuzz)
{
	if (!database || database->failed || !fuzz->saved_count ||
	    !database_begin_transaction(database))
		return;
	sql_execute(database, "DELETE FROM saved");
	for (unsigned i = 0; i < fuzz->saved_count && !database->failed; i++)
		sql_execute(database, "REPLACE INTO saved VALUES (%Q, %Q, %Q, %d)", fuzz->saved[i].path,
			    fuzz->saved[i].id, fuzz->saved[i].message, (int)fuzz->saved[i].state);
}

static void read_saved(struct database *database, struct fuzz *fuzz)
{
	sqlite3_stmt *query = sql_query(database, "SELECT path, id, message, state FROM saved"
					" WHERE state BETWEEN 0 AND %d ORDER BY path",
					SAVED_STATES - 1);

	while (sql_next(database, query)) {
		struct saved_finding saved = {.state = (enum saved_state)sqlite3_column_int(query, 3)};

		snprintf(saved.path, FINDING_PATH_MAX, "%s", sql_text(query, 0));
		snprintf(saved.id, FINDING_ID_MAX, "%s", sql_text(query, 1));
		snprintf(saved.message, SENTENCE_MAX, "%s", sql_text(query, 2));
		fuzz_add_saved(database->options, fuzz, &saved);
	}
}

bool database_read(struct database *database, struct fuzz *fuzz, struct situations *situations,
		   bool to_gap)
{
	database->fuzz = fuzz;
	read_runs(database, fuzz, situations, to_gap);
	read_totals(database, fuzz);
	read_findings(database, fuzz);
	read_saved(database, fuzz);
	database_examples_read(database, fuzz);
	database_points_count(database, fuzz);
	return !database->failed;
}

void database_lacks(struct database *database,
		    void (*take)(void *context, unsigned shard, uint64_t runs, uint64_t of),
		    void *context)
{
	unsigned shards = database->header.shards;
	sqlite3_stmt *query = sql_query(
		database,
		"WITH RECURSIVE every (shard) AS"
		" (SELECT 1 UNION ALL SELECT shard + 1 FROM every WHERE shard < %u)"
		" SELECT shard, count(run), (SELECT max(runs_asked) FROM shards)"
		" FROM every LEFT JOIN"
		" (SELECT run, (run - 1) %% %u + 1 AS shard FROM runs) USING (shard)"
		" GROUP BY shard",
		shards, shards);

	while (sql_next(database, query)) {
		unsigned shard = (unsigned)sqlite3_column_int(query, 0);
		uint64_t runs = (uint64_t)sqlite3_column_int64(query, 1);
		uint64_t all = (uint64_t)sqlite3_column_int64(query, 2);
		uint64_t of = (all + shards - shard) / shards;

		if (all ? runs < of : !runs)
			take(context, shard, runs, of);
	}
}
