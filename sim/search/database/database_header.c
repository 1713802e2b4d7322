/* The identity and validity of a campaign database. See database_internal.h. */
#include "sim/base/text.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/stored/unstamped.h"
#include "sim/search/database/database_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/digest.h"
#include "sim/sampler/sampler.h"

/* Conditions that every row satisfies. */
static const struct {
	bool is_of_sweep;
	const char *table, *condition;
} constraints[] = {
	{false, "(SELECT count(*) AS lines FROM campaign)", "lines = 1"},
	{false, "shards", "shard BETWEEN 1 AND (SELECT shards FROM campaign)"},
	{false, "shards", "runs_asked BETWEEN 0 AND 1 << 62"},
	{false, "runs", "run > 0"},
	{false, "runs",
	 "(run - 1) % (SELECT shards FROM campaign) + 1 IN (SELECT shard FROM shards)"},
	{false, "runs", "frame = (run - 1) % (SELECT count(*) FROM frames)"},
	{false, "runs", "events BETWEEN 0 AND 1 << 40"},
	{false, "runs", "finding IS NULL OR finding IN (SELECT run FROM findings)"},
	{false, "findings", "frame BETWEEN 0 AND (SELECT count(*) - 1 FROM frames)"},
	/* A finding that outlived --for has no row in `runs`. */
	{false, "findings",
	 "(frame, seed) IN (SELECT frame, seed FROM runs WHERE finding IS NOT NULL) OR"
	 " seed = (run - 1) / (SELECT count(*) FROM frames) + (SELECT seed FROM campaign)"},
	{false, "findings", "signature LIKE '% %: %'"},
	{false, "findings", "instr(substr(signature, 1, instr(signature, ': ')), '/') = 0"},
	{false, "findings", "steps BETWEEN 0 AND 1000001"},
	{false, "findings", "events BETWEEN 0 AND 1 << 40"},
	{false, "findings", "id IS NULL OR id LIKE '_%/_%/_%'"},
	{false, "totals", "value >= 0 OR total LIKE 'sometimes%'"},
	{true, "(SELECT count(*) AS lines FROM sweep)", "lines = 1"},
	{true, "sweep", "points > 0 AND seeds > 0 AND points * seeds <= 1 << 40"},
	{true, "runs", "run <= (SELECT points * seeds FROM sweep)"},
	{true, "runs", "run IN (SELECT run FROM sweep_rows)"},
	{true, "sweep_rows", "outcome BETWEEN 0 AND 6"},
};
static_assert(SWEEP_OUTCOMES == 7, "the constraint on sweep_rows lists the outcomes");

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
	*header = (struct database_header){.build = database_current_build(),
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
	if (database_schema_create(database, header->sweep.seeds != 0))
		sql_execute(database, "INSERT INTO campaign VALUES (%Q, %lld, %u, %lld)",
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

static void check_constraints(struct database *database, bool is_sweep)
{
	static const char fuzz_seed[] =
		"seed = (run - 1) / (SELECT count(*) FROM frames) + (SELECT seed FROM campaign)";
	static const char sweep_seed[] =
		"seed = (run - 1) % (SELECT seeds FROM sweep) + (SELECT seed FROM campaign)";

	for (size_t i = 0; i < sizeof(constraints) / sizeof(constraints[0]); i++)
		if (is_sweep || !constraints[i].is_of_sweep)
			check_constraint(database, constraints[i].table, constraints[i].condition);
	check_constraint(database, "runs", is_sweep ? sweep_seed : fuzz_seed);
}

static void read_settings(struct database *database)
{
	struct database_header *header = &database->header;
	sqlite3_stmt *query = sql_query(
		database, "SELECT build, seed, shards, check_budget FROM campaign LIMIT 1");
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
			header->frames[header->frame_count++] = unstamped_text(sql_text(query, 0));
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
	bool is_sweep;

	if (!database_schema_migrate(database, &is_sweep))
		return false;
	read_settings(database);
	check_constraints(database, is_sweep);
	if (is_sweep && !database->failed)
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
