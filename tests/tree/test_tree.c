/* Checks that the code of a run uses nothing that could make it nondeterministic. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/tree/sources.h"

/* Only what is pure: a protocol has no clock, no chance, no file. */
static bool pure(const char *header)
{
	static const char *const allowed[] = {"stdbool.h",  "stddef.h", "stdint.h",
					      "inttypes.h", "limits.h", "string.h"};

	for (size_t i = 0; i < sizeof(allowed) / sizeof(allowed[0]); i++)
		if (!strcmp(header, allowed[i]))
			return true;
	return false;
}

/* What takes the place of libc, and the libraries that need one: plug-ins, and none of this tree's
 * program. What they may call is for the loader to say. */
static bool foreign(const char *file)
{
	return !strncmp(file, "protocols/foreign/", 18);
}

static void complain(const char *file, const char *what, const char *line)
{
	printf("\n  %s %s: %s", file, what, line);
	CU_FAIL("the tree does not keep its promise");
}

/* Words that have no place in a run. */
static bool forbidden(const char *line)
{
	static const char *const words[] = {
		" rand(",    " random(", "time(NULL", "gettimeofday", "getpid",  "clock_gettime(",
		"\tdouble ", "(double",  "\tfloat ",  "(float",       " qsort(",
	};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (strstr(line, words[i]))
			return true;
	return false;
}

static bool in_a_run(const char *file)
{
	return !strncmp(file, "sim/world/", 10) || !strncmp(file, "sim/faults/", 11) ||
	       !strncmp(file, "sim/workload/", 13) ||
	       (!strncmp(file, "protocols/", 10) && !foreign(file));
}

static void look_at(const char *file)
{
	char line[512], header[256];
	FILE *in = fopen(file, "r");

	CU_ASSERT_PTR_NOT_NULL_FATAL(in);
	while (fgets(line, sizeof(line), in)) {
		if (!strncmp(file, "protocols/", 10) && !foreign(file) &&
		    sscanf(line, "#include <%255[^>]>", header) == 1 && !pure(header))
			complain(file, "includes what is not pure", line);
		if (in_a_run(file) && forbidden(line) && !strstr(line, " * "))
			complain(file, "uses", line);
		if (strlen(line) > 101 + 60) /* tabs count once here: clang-format holds the line */
			complain(file, "has a long line", line);
	}
	fclose(in);
}

static void runs_use_only_pure_code(void)
{
	CU_ASSERT(sources_visit("sim", look_at) > 50);
	CU_ASSERT(sources_visit("protocols", look_at) > 50);
}

static void the_rule_can_say_no(void)
{
	CU_ASSERT_FALSE(pure("stdlib.h"));
	CU_ASSERT(forbidden("	double x = 1;"));
	CU_ASSERT_FALSE(forbidden("	uint64_t x = 1;"));
}

static void has_readme(const char *folder)
{
	char path[600];

	snprintf(path, sizeof(path), "%s/README.md", folder);
	FILE *in = fopen(path, "r");

	if (!in)
		printf("\n  %s is missing", path);
	CU_ASSERT_PTR_NOT_NULL(in);
	if (in)
		fclose(in);
}

static void every_folder_opens_with_a_readme(void)
{
	static const char *const folders[] = {".", "scenarios", "reports", "tests",
					      "tests/data/histories"};

	for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
		has_readme(folders[i]);
}

static void no_file_has_a_conflict_marker(void)
{
	shell_begin();
	EQUAL(shell("cd \"$HERE\" && grep -rIlE '^(<{7}|>{7}) ' README.md protocols reports "
		    "scenarios sim tests"),
	      1);
	shell_end();
}

CU_TestInfo tree_tests[] = {
	{"the code of a run uses no clock, libc randomness or floating point",
	 runs_use_only_pure_code},
	{"impure code is recognized", the_rule_can_say_no},
	{"the folders without C sources have a README", every_folder_opens_with_a_readme},
	{"no file has a conflict marker", no_file_has_a_conflict_marker},
	CU_TEST_INFO_NULL,
};
