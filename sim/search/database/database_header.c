/*
 * The schema, version and identity of a campaign database. See database_internal.h.
 *
 * Version 1 appends campaign.check_budget, findings.id and findings.subject to version 0.
 * Version 2 adds the tables of a sweep (database_sweep.h).
 */
#include "sim/base/text.h"
#include "sim/scenario/directory.h"
#include "sim/search/database/database_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/digest.h"
#include "sim/sampler/sampler.h"

static const char tables[] =
	"CREATE TABLE campaign (build TEXT, seed INTEGER, shards INTEGER, check_budget INTEGER);"
	"CREATE TABLE frames (frame INTEGER PRIMARY KEY, scenario TEXT);"
	"CREATE TABLE shards (shard INTEGER PRIMARY KEY, runs_asked INTEGER);"
	"CREATE TABLE runs (run INTEGER PRIMARY KEY, frame INTEGER, seed INTEGER, verdict TEXT,"
	" fingerprint INTEGER, events INTEGER, finding INTEGER, situations BLOB);"
	"CREATE TABLE findings (run INTEGER PRIMARY KEY, signature TEXT, sentence TEXT, path TEXT,"
	" frame INTEGER, seed INTEGER, operations INTEGER, filed INTEGER, whole INTEGER,"
	" steps INTEGER, events INTEGER, inconclusive INTEGER, died INTEGER, id TEXT, subject "
	"TEXT);"
	"CREATE TABLE totals (total TEXT, shard INTEGER, value INTEGER,"
	" PRIMARY KEY (total, shard)) WITHOUT ROWID;";

/* Conditions that every row satisfies from a version on. Version 0 can hold impossible counts for a
 * run in which a plug-in corrupted memory; merging replaces them with 0. */
static const struct {
	int since;
	const char *table, *condition;
} constraints[] = {
	{0, "(SELECT count(*) AS lines FROM campaign)", "lines = 1"},
	{0, "shards", "shard BETWEEN 1 AND (SELECT shards FROM campaign)"},
	{0, "shards", "runs_asked BETWEEN 0 AND 1 << 62"},
	{0, "runs", "run > 0"},
	{0, "runs", "(run - 1) % (SELECT shards FROM campaign) + 1 IN (SELECT shard FROM shards)"},
	{0, "runs", "frame = (run - 1) % (SELECT count(*) FROM frames)"},
	{1, "runs", "events BETWEEN 0 AND 1 << 40"},
	{0, "runs", "finding IS NULL OR finding IN (SELECT run FROM findings)"},
	{0, "findings", "frame BETWEEN 0 AND (SELECT count(*) - 1 FROM frames)"},
	/* A finding that outlived --for has no row in `runs`. */
	{1, "findings",
	 "(frame, seed) IN (SELECT frame, seed FROM runs WHERE finding IS NOT NULL) OR"
	 " seed = (run - 1) / (SELECT count(*) FROM frames) + (SELECT seed FROM campaign)"},
	{0, "findings", "signature LIKE '% %: %'"},
	{0, "findings", "instr(substr(signature, 1, instr(signature, ': ')), '/') = 0"},
	{0, "findings", "steps BETWEEN 0 AND 1000001"},
	{1, "findings", "events BETWEEN 0 AND 1 << 40"},
	{1, "findings", "id IS NULL OR id LIKE '_%/_%/_%'"},
	{1, "totals", "value >= 0 OR total LIKE 'sometimes%'"},
	{2, "(SELECT count(*) AS lines FROM sweep)", "lines = 1"},
	{2, "sweep", "points > 0 AND seeds > 0 AND points * seeds <= 1 << 40"},
	{2, "runs", "run <= (SELECT points * seeds FROM sweep)"},
	{2, "runs", "run IN (SELECT run FROM sweep_rows)"},
	{2, "sweep_rows", "outcome BETWEEN 0 AND 6"},
};
_Static_assert(SWEEP_OUTCOMES == 7, "the constraint on sweep_rows lists the outcomes");

char *database_current_build(void)
{
	struct text build = {0};

	text_add(&build, "%s", build_digest);
	for (unsigned i = 0; plugin_path(i); i++)
		text_add(&build, "+%016" PRIx64, plugin_digest(i));
	if (plugin_base_digest())
		text_add(&build, "+%016" PRIx64, plugin_base_digest());
	return build.bytes;
}

/* The text identifies the frame, so a comment adds the state that a scenario cannot express. */
static char *frame_text(const struct scenario *frame)
{
	char *scenario = scenario_emit(frame);
	struct text text = {0};

	if (!frame->sampling)
		return scenario;
	text_add(&text, "%s# fixed keys: %016" PRIx64 "%s\n", scenario,
		 sampler_digest(frame->sampling), frame->strategy.mixed ? ", mixed strategy" : "");
	free(scenario);
	return text.bytes;
}

void database_header_from_options(struct database_header *header,
				  const struct fuzz_options *options)
{
	*header = (struct database_header){.version = DATABASE_VERSION_FUZZ,
					   .build = database_current_build(),
					   .seed = options->seed,
					   .limits = options->limits,
					   .shards = options->shards,
					   .frame_count = options->frame_count};
	for (unsigned i = 0; i < options->frame_count; i++)
		header->frames[i] = frame_text(options->frames[i]);
}

void database_header_free(struct database_header *header)
{
	free(header->build);
	free(header->sweep.name);
	free(header->sweep.columns);
	free(header->sweep.plots);
	for (unsigned i = 0; i < header->frame_count; i++)
		free(header->frames[i]);
}

void database_header_move(struct database_header *header, const char *from, const char *to)
{
	for (unsigned i = 0; i < header->frame_count; i++) {
		char *moved = scenario_text_moved(header->frames[i], from, to);

		free(header->frames[i]);
		header->frames[i] = moved;
	}
}

bool database_header_write(struct database *database)
{
	struct database_header *header = &database->header;

	database_header_move(header, NULL, database->path);
	sql_execute(database,
		    "PRAGMA user_version = %d; %s INSERT INTO campaign VALUES (%Q, %lld, %u, %lld)",
		    header->sweep.seeds ? DATABASE_VERSION_SWEEP : DATABASE_VERSION_FUZZ, tables,
		    header->build, (long long)header->seed, header->shards,
		    (long long)header->limits.check_budget);
	for (unsigned i = 0; i < header->frame_count && !database->failed; i++)
		sql_execute(database, "INSERT INTO frames VALUES (%u, %Q)", i, header->frames[i]);
	return !database->failed && (!header->sweep.seeds || database_sweep_header_write(database));
}

static void check_constraint(struct database *database, const char *table, const char *condition)
{
	if (database->failed)
		return;
	sqlite3_stmt *query = sql_query(database, "SELECT 1 FROM %s WHERE (%s) IS NOT TRUE LIMIT 1",
					table, condition);

	while (sql_next(database, query))
		database->failed = complain_of("%s is damaged: a row of %s violates %s",
					       database->path, table, condition);
}

static void check_constraints(struct database *database)
{
	static const char fuzz_seed[] =
		"seed = (run - 1) / (SELECT count(*) FROM frames) + (SELECT seed FROM campaign)";
	static const char sweep_seed[] =
		"seed = (run - 1) % (SELECT seeds FROM sweep) + (SELECT seed FROM campaign)";

	for (size_t i = 0; i < sizeof(constraints) / sizeof(constraints[0]); i++)
		if (database->header.version >= constraints[i].since)
			check_constraint(database, constraints[i].table, constraints[i].condition);
	check_constraint(database, "runs",
			 database->header.version == DATABASE_VERSION_SWEEP ? sweep_seed
									    : fuzz_seed);
}

static void read_settings(struct database *database)
{
	struct database_header *header = &database->header;
	sqlite3_stmt *query = sql_query(database,
					"SELECT build, seed, shards, %s FROM campaign LIMIT 1",
					header->version ? "check_budget" : "0");
	int64_t shards = 0, frames = 0;

	while (sql_next(database, query)) {
		header->build = memory_checked(strdup(sql_text(query, 0)));
		header->seed = (uint64_t)sqlite3_column_int64(query, 1);
		shards = sqlite3_column_int64(query, 2);
		header->limits.check_budget = (uint64_t)sqlite3_column_int64(query, 3);
	}
	header->shards = (unsigned)shards;
	query = sql_query(database, "SELECT scenario FROM frames ORDER BY frame");
	while (sql_next(database, query))
		if (frames++ < FRAMES_MAX)
			header->frames[header->frame_count++] = memory_checked(
				strdup(sql_text(query, 0)));
	if (!database->failed &&
	    (!frames || frames > FRAMES_MAX || shards < 1 || shards > SHARDS_MAX))
		database->failed = complain_of("%s is damaged: it has %" PRId64
					       " scenario%s and %" PRId64 " shard%s",
					       database->path, frames, plural((uint64_t)frames),
					       shards, plural((uint64_t)shards));
}

bool database_header_read(struct database *database)
{
	/* A writer creates the tables and sets the version together, so look at the tables first.
	 */
	if (!sql_number(database, "SELECT count(*) FROM sqlite_schema"))
		return !database->failed;
	int version = (int)sql_number(database, "PRAGMA user_version");

	if (version < 0 || version > DATABASE_VERSION_SWEEP) {
		database->failed = complain_of("%s has format version %d and needs a newer release "
					       "of Ordeal; accepted: versions 0 to %d",
					       database->path, version, DATABASE_VERSION_SWEEP);
		return false;
	}
	database->header.version = version;
	read_settings(database);
	check_constraints(database);
	if (version == DATABASE_VERSION_SWEEP && !database->failed)
		database_sweep_header_read(database);
	return !database->failed;
}

static bool same_frames(const struct database_header *a, const struct database_header *b)
{
	bool same = a->frame_count == b->frame_count;

	for (unsigned i = 0; same && i < a->frame_count; i++)
		same = scenario_texts_match(a->frames[i], b->frames[i]);
	return same;
}

bool database_header_differs(const struct database_header *header,
			     const struct database_header *expected,
			     char difference[DATABASE_DIFFERENCE_MAX])
{
	const size_t size = DATABASE_DIFFERENCE_MAX;
	uint64_t seeds = header->sweep.seeds;

	if (!seeds != !expected->sweep.seeds)
		snprintf(difference, size, "was written by ordeal %s",
			 seeds ? "sweep, not by ordeal fuzz" : "fuzz, not by ordeal sweep");
	else if (strcmp(header->build, expected->build) != 0)
		snprintf(difference, size,
			 "was written by build %s, not %s. A seed gives different runs in "
			 "different builds, so they cannot be mixed; `ordeal merge` can "
			 "summarize each build's databases separately",
			 header->build, expected->build);
	else if (seeds && (header->seed != expected->seed || seeds != expected->sweep.seeds))
		snprintf(difference, size, "was created with --seeds %" PRIu64 "..%" PRIu64,
			 header->seed, header->seed + seeds - 1);
	else if (header->seed != expected->seed)
		snprintf(difference, size, "was created with --seed %" PRIu64, header->seed);
	else if (header->shards != expected->shards)
		snprintf(difference, size, "was created with --shard I/%u, not I/%u",
			 header->shards, expected->shards);
	else if (header->limits.check_budget != expected->limits.check_budget &&
		 !header->limits.check_budget)
		snprintf(difference, size, "was created without --check-budget");
	else if (header->limits.check_budget != expected->limits.check_budget)
		snprintf(difference, size, "was created with --check-budget %" PRIu64,
			 header->limits.check_budget);
	else if (!same_frames(header, expected))
		snprintf(difference, size, "was created with %s",
			 seeds ? "another scenario, or other --vary or --set options"
			       : "other scenarios, protocols or bugs, or other --set options");
	else
		return false;
	return true;
}

bool database_header_expect(struct database *database, const struct database_header *expected)
{
	char difference[DATABASE_DIFFERENCE_MAX];

	if (!database_header_differs(&database->header, expected, difference))
		return true;
	complain_of("%s %s", database->path, difference);
	database->failed = true;
	return false;
}
