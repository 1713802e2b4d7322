/*
 * Any bytes as a database of fuzzing, to be merged and gone on with: it is taken, or refused by its
 * name. Who would spoil one begins with one of this very build, for all others are refused at once.
 */
#include "tests/fuzzers/readers.h"

#include <sqlite3.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/search/database/database.h"

enum { FRAMES = 2, SHARDS = 3, PAGE = 512 };

/* In memory, where nobody waits for a disk. */
static char path[] = "/dev/shm/ordeal-database-XXXXXX";
static struct situations *situations;
static struct scenario *frames[FRAMES];
static const struct fuzz_options begun = {
	.frames = frames, .frame_count = FRAMES, .seed = 1, .runs = 40, .shards = SHARDS};

static void remove_file(void)
{
	unlink(path);
}

static void write_file(const char *bytes, size_t size)
{
	if (!situations) {
		situations = situations_open();
		close(mkstemp(path));
		atexit(remove_file);
	}
	FILE *file = fopen(path, "wb");

	if (!file || fwrite(bytes, 1, size, file) != size || fclose(file) != 0)
		abort();
}

static void add_runs(struct database *database)
{
	static uint32_t met[] = {1, 2, 3};
	const struct found found = {.key.id = "single/linearizability/not-linearizable",
				    .title = "single linearizability: no order agrees",
				    .sentence = "no order of the operations on k0 agrees",
				    .path = "found/single-linearizability-12345678.yaml",
				    .first = 4,
				    .frame = 1,
				    .seed = 2,
				    .steps = 3,
				    .events = 70};

	for (uint64_t i = 0; i < (uint64_t)FRAMES * SHARDS; i++) {
		bool finds = i % 3 == 1;
		struct performed run = {.run = 1 + i * SHARDS,
					.frame = (unsigned)(i * SHARDS % FRAMES),
					.seed = begun.seed + i * SHARDS / FRAMES,
					.verdict = finds ? VIOLATED : HOLDS,
					.fingerprint = 1000 + i,
					.events = 100 + i,
					.found = finds ? &found : NULL,
					.news = i == 1 ? &found : NULL,
					.situations = met,
					.situation_count = 3};

		if (!database_add(database, &run))
			abort();
	}
}

void database_make(struct mutant *whole)
{
	static const char text[] = "scenario: 1\nname: small\n"
				   "cluster: {protocol: single, nodes: 1, app: register}\n"
				   "run: {duration: 1s}\n";
	static struct fuzz fuzz;
	struct complaints complaints;

	write_file("", 0);
	for (unsigned i = 0; i < FRAMES; i++)
		if (!(frames[i] = scenario_parse("small", text, strlen(text), &complaints)))
			abort();
	struct database *database = database_begin(path, &begun, true);

	if (!database || !database_read(database, &fuzz, situations, false))
		abort();
	fuzz.operations = fuzz.checks[0] = 100;
	fuzz.sometimes[0][0] = 5;
	add_runs(database);
	database_keep(database);
	database_end(database);
	sqlite3 *sqlite;

	sqlite3_open(path, &sqlite); /* in as few bytes as it can be */
	sqlite3_exec(sqlite, "PRAGMA page_size = 512; VACUUM", NULL, NULL, NULL);
	sqlite3_close(sqlite);
	if (!mutant_read(whole, path))
		abort();
}

/* ---- What is spoilt -------------------------------------------------------------------------- */

/* Of one line and whoever has the same there, or of all. */
static void spoil_value(struct pcg32 *pcg)
{
	enum { COLUMNS = 34, LINES = 6 };
	static const char *const values[] = {
		"NULL",  "-1",         "0",           "1",       "2",
		"64",    "1000000000", "4294967297",  "1 << 62", "-(1 << 63)",
		"1e300", "''",         "'a / b: %s'", "x'00ff'", "zeroblob(999)"};
	const char *value = values[pcg32_below(pcg, sizeof(values) / sizeof(values[0]))];
	char *text = sqlite3_mprintf("SELECT t.name, c.name FROM sqlite_schema t"
				     " JOIN pragma_table_info(t.name) c LIMIT 1 OFFSET %u",
				     pcg32_below(pcg, COLUMNS));
	sqlite3_stmt *which;
	sqlite3 *sqlite;

	sqlite3_open(path, &sqlite);
	sqlite3_prepare_v2(sqlite, text, -1, &which, NULL);
	sqlite3_free(text);
	if (sqlite3_step(which) == SQLITE_ROW) {
		const unsigned char *table = sqlite3_column_text(which, 0);
		const unsigned char *column = sqlite3_column_text(which, 1);

		text = sqlite3_mprintf("UPDATE %s SET %s = %s WHERE %u OR %s IS"
				       " (SELECT %s FROM %s LIMIT 1 OFFSET %u)",
				       table, column, value, pcg32_below(pcg, 4) == 0, column,
				       column, table, pcg32_below(pcg, LINES));
		sqlite3_reset(which);
		sqlite3_exec(sqlite, text, NULL, NULL, NULL); /* if that can be */
		sqlite3_free(text);
	}
	sqlite3_finalize(which);
	sqlite3_close(sqlite);
}

/* It may end there, or a page stands twice; mostly a bit is wrong. */
static void spoil_byte(struct mutant *mutant, struct pcg32 *pcg)
{
	size_t at = pcg32_below(pcg, (uint32_t)mutant->size);
	uint32_t kind = pcg32_below(pcg, 8), pages = (uint32_t)(mutant->size / PAGE);

	if (kind == 0)
		mutant->size = at;
	else if (kind == 1 && pages)
		memmove(mutant->text + (size_t)PAGE * pcg32_below(pcg, pages),
			mutant->text + (size_t)PAGE * pcg32_below(pcg, pages), PAGE);
	else
		mutant->text[at] = (char)(mutant->text[at] ^ 1 << pcg32_below(pcg, 8));
}

void database_spoil(struct mutant *mutant, struct pcg32 *pcg)
{
	if (pcg32_below(pcg, 2)) {
		write_file(mutant->text, mutant->size);
		spoil_value(pcg);
		mutant_read(mutant, path);
		return;
	}
	for (uint32_t times = 1 + pcg32_below(pcg, 3); times && mutant->size; times--)
		spoil_byte(mutant, pcg);
}

/* ---- What is read ---------------------------------------------------------------------------- */

struct lacking {
	struct fate *fate;
	unsigned shards; /* The number that the file states, which a mutation may have changed. */
};

static void take_lacking(void *context, unsigned shard, uint64_t runs, uint64_t of)
{
	const struct lacking *lacking = context;

	if (!shard || shard > lacking->shards || (of && runs >= of))
		snprintf(lacking->fate->wrong, WRONG_MAX,
			 "shard %u is reported as unfinished, but it is complete or does not exist",
			 shard);
}

/* Alone, and after itself. */
static bool merge(struct fate *fate)
{
	static struct fuzz fuzz;
	struct fuzz_options options = {0};
	struct merged merged = {0};
	struct database *database = database_merge_begin(NULL, &options);
	bool taken = database && database_merge(database, path, &merged) &&
		     database_merge(database, path, &merged);

	memset(&fuzz, 0, sizeof(fuzz));
	if (taken && merged.shards && !database_read(database, &fuzz, situations, false))
		snprintf(fate->wrong, WRONG_MAX, "an accepted database cannot be read");
	if (taken && merged.shards)
		database_lacks(database, take_lacking, &(struct lacking){fate, merged.shards});
	for (unsigned i = 0; i < fuzz.finding_count; i++)
		if (fuzz.findings[i].frame >= FRAMES)
			snprintf(fate->wrong, WRONG_MAX,
				 "a finding refers to a scenario that does not exist");
	database_end(database);
	database_merged_free(&merged);
	return taken;
}

static bool go_on(void)
{
	static struct fuzz fuzz;
	struct database *database = database_begin(path, &begun, true);
	bool taken = database != NULL;

	memset(&fuzz, 0, sizeof(fuzz));
	taken = taken && database_read(database, &fuzz, situations, true);
	database_end(database);
	return taken;
}

/* Complaints are looked at, and not printed. */
void read_database_bytes(const char *bytes, size_t size, struct fate *fate)
{
	FILE *kept = stderr;
	char *said = NULL;
	size_t length;

	*fate = (struct fate){0};
	write_file(bytes, size);
	stderr = open_memstream(&said, &length);
	fate->taken = merge(fate);
	fflush(stderr);
	bool told = fate->taken || strstr(said, path);
	size_t before = length;
	bool goes_on = go_on();

	fclose(stderr);
	stderr = kept;
	if (!told || !(goes_on || strstr(said + before, path)))
		snprintf(fate->wrong, WRONG_MAX, "the error does not name the rejected file: %s",
			 said);
	free(said);
}
