/* The level of this run of the tests, and the table of tests that wait for a higher one. */
#include "tests/levels.h"

#include <assert.h>
#include <errno.h>
#include <sys/mman.h>

#include "sim/base/array.h"

#define TABLE "tests/levels.tsv"

enum { ROW_MAX = 400 };

static const char *const level_names[] = {"quick", "full", "all"};

static struct row {
	enum test_level level;
	char suite[64], test[ROW_MAX];
	unsigned line;
	bool matched;
} * rows;
static size_t row_count;
static bool *varies; /* Shared with the children of a test. */

static bool parse_level(const char *name, enum test_level *level)
{
	for (*level = LEVEL_QUICK; *level <= LEVEL_ALL; (*level)++)
		if (!strcmp(name, level_names[*level]))
			return true;
	return false;
}

enum test_level levels_current(void)
{
	const char *name = getenv("TEST_LEVEL");
	enum test_level level = LEVEL_QUICK;

	if (name && !parse_level(name, &level)) {
		fprintf(stderr, "TEST_LEVEL is '%s'; accepted: quick, full, all\n", name);
		exit(2);
	}
	return level;
}

void levels_note_varying(void)
{
	if (varies)
		*varies = true;
}

bool levels_test_varied(void)
{
	assert(varies);
	const bool varied = *varies;

	*varies = false;
	return varied;
}

enum test_level test_level(void)
{
	levels_note_varying();
	return levels_current();
}

unsigned by_level(unsigned quick, unsigned full, unsigned all)
{
	if (all != full)
		levels_note_varying();
	return (unsigned[]){quick, full, all}[levels_current()];
}

bool levels_read(void)
{
	FILE *file = fopen(TABLE, "re");
	char text[ROW_MAX], level[8];
	bool valid = true;

	assert(row_count == 0);
	varies = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	assert(varies != MAP_FAILED);
	if (!file) {
		fprintf(stderr, TABLE ": %s; run the tests in the top folder\n", strerror(errno));
		return false;
	}
	for (unsigned line = 1; valid && fgets(text, sizeof(text), file); line++) {
		struct row row = {.line = line};

		if (strchr("#\r\n", text[0]))
			continue;
		valid = sscanf(text, "%7s %63s %399[^\r\n]", level, row.suite, row.test) == 3 &&
			parse_level(level, &row.level);
		if (!valid)
			fprintf(stderr, TABLE ":%u: expected full or all, a suite and a test\n",
				line);
		rows = array_reserve(rows, row_count, 1, sizeof(*rows));
		rows[row_count++] = row;
	}
	fclose(file);
	return valid;
}

enum test_level levels_lookup(const char *suite, const char *test)
{
	for (size_t i = 0; i < row_count; i++) {
		if (!strcmp(rows[i].suite, suite) && !strcmp(rows[i].test, test)) {
			rows[i].matched = true;
			return rows[i].level;
		}
	}
	return LEVEL_QUICK;
}

bool levels_all_matched(void)
{
	bool matched = true;

	for (size_t i = 0; i < row_count; i++) {
		if (!rows[i].matched)
			fprintf(stderr, TABLE ":%u: the suite %s has no test \"%s\"\n",
				rows[i].line, rows[i].suite, rows[i].test);
		matched &= rows[i].matched;
	}
	return matched;
}
