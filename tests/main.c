/*
 * Runs every suite, or the suites named as arguments. ONLY_TEST=TEXT in the environment selects the
 * tests whose names contain TEXT, whatever their level. Otherwise, tests above TEST_LEVEL are only
 * counted. The exit status is 1 if a test failed or none ran, and 2 for a wrong table of levels.
 * If EVERY_TEST is set, they run too, with the cases of TEST_LEVEL.
 *
 * The full level prints a line "VARIES: NAME" for each test that may have other cases at the level
 * `all` or with another seed. FULL_LOG=FILE selects the tests that such an output lists as varying
 * or as deferred.
 */
#include "tests/tests.h"

#include <CUnit/Basic.h>
#include <sys/resource.h>

#include "sim/base/input.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/supervisor/supervisor.h"
#include "tests/levels.h"
#include "tests/skip.h"

#define SUITE(name) extern CU_TestInfo name##_tests[];
#include "suites.h"
#undef SUITE

/* Recording deep allocation stacks is a third of the time of some suites. To see them in a report,
 * set ASAN_OPTIONS=malloc_context_size=30. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "malloc_context_size=2:quarantine_size_mb=32";
}

void test_assert(bool holds, unsigned line, const char *what, const char *file, bool fatal)
{
	if (!holds)
		skip_if_refused();
	(CU_assertImplementation)(holds, line, what, file, "", fatal);
}

void assert_equal(long long actual, long long expected, const char *what, const char *file,
		  unsigned line)
{
	if (actual != expected)
		printf("\n  %s:%u: %s is %lld, not %lld", file, line, what, actual, expected);
	CU_assertImplementation(actual == expected, line, what, file, "", CU_FALSE);
}

/* A space in `part` also matches a line break and its indentation, and a single space matches
 * several. A quotation then depends neither on wrapping nor on alignment. */
static bool starts_with(const char *text, const char *part)
{
	for (; *part; part++) {
		if (*part == ' ' && *text == '\n')
			text += 1 + strspn(text + 1, " ");
		else if (*part == ' ' && part[1] != ' ' && *text == ' ')
			text += strspn(text, " ");
		else if (*text++ != *part)
			return false;
	}
	return true;
}

static bool text_contains(const char *text, const char *part)
{
	for (const char *at = strchr(text, *part); at; at = strchr(at + 1, *part))
		if (starts_with(at, part))
			return true;
	return false;
}

void assert_contains(const char *text, const char *part, const char *file, unsigned line)
{
	bool contains = text && text_contains(text, part);

	if (!contains)
		printf("\n  %s:%u: \"%s\" is not in:\n%s", file, line, part,
		       text ? text : "(nothing)");
	CU_assertImplementation(contains, line, part, file, "", CU_FALSE);
}

static const struct {
	const char *name;
	CU_TestInfo *tests;
} suites[] = {
#define SUITE(name) {#name, name##_tests},
#include "suites.h"
#undef SUITE
};

static struct text varying;

/* CUnit calls this function for every test. add_suite() refuses two tests of one name. */
static void run_current_test(void)
{
	size_t suite = 0;

	while (strcmp(suites[suite].name, CU_get_current_suite()->pName))
		suite++;
	const CU_TestInfo *test = suites[suite].tests;

	while (strcmp(test->pName, CU_get_current_test()->pName))
		test++;
	skip_run_test(test->pTestFunc);
	if (levels_test_varied() && levels_current() == LEVEL_FULL)
		text_add(&varying, "VARIES: %s\n", test->pName);
}

static struct input full_log; /* Its text is NULL without FULL_LOG. */

static bool read_full_log(void)
{
	enum { LOG_SIZE_MAX = 1 << 28 };
	const char *path = getenv("FULL_LOG");

	if (path && !input_read(path, LOG_SIZE_MAX, &full_log)) {
		fprintf(stderr, "%s: cannot read the log that FULL_LOG names\n", path);
		return false;
	}
	unsetenv("FULL_LOG"); /* A test may start this program again. */
	return true;
}

static bool full_log_lists(const char *label, const char *test)
{
	char line[strlen(label) + strlen(test) + sizeof(": \n")];

	snprintf(line, sizeof(line), "%s: %s\n", label, test);
	return memmem(full_log.text, full_log.size, line, strlen(line)) != NULL;
}

static bool has_new_cases(const char *test)
{
	return !full_log.text || full_log_lists("VARIES", test) || full_log_lists("DEFERRED", test);
}

static bool chosen(const char *name, int count, char **names)
{
	for (int i = 0; i < count; i++)
		if (!strcmp(names[i], name))
			return true;
	return count == 0;
}

/* Prints the CPU time that this process and its children have used since the last call. */
static void print_cost(void)
{
	static long long before_us;
	long long total_us = 0;

	for (int i = 0; i < 2; i++) {
		struct rusage usage;

		getrusage(i ? RUSAGE_CHILDREN : RUSAGE_SELF, &usage);
		total_us += (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000000LL +
			    usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
	}
	printf(" %lld ms, ", (total_us - before_us) / 1000);
	before_us = total_us;
}

/* Looks up the tests of every suite, so that any run notices an outdated row of the table.
 * tests/step.sh counts the lines that start with "DEFERRED: ". */
static bool add_suite(const char *name, const CU_TestInfo *tests, bool is_chosen)
{
	const char *filter = getenv("ONLY_TEST");
	CU_pSuite suite = NULL;

	if (is_chosen)
		suite = CU_add_suite_with_setup_and_teardown(name, NULL, NULL, NULL, print_cost);
	for (const CU_TestInfo *test = tests; test->pName; test++) {
		enum test_level level = levels_lookup(name, test->pName);

		if (!is_chosen || (filter && !strstr(test->pName, filter)) ||
		    !has_new_cases(test->pName))
			continue;
		if (!filter && !getenv("EVERY_TEST") && level > levels_current())
			printf("DEFERRED: %s\n", test->pName);
		else if (!CU_add_test(suite, test->pName, run_current_test) || CU_get_error()) {
			printf("%s: %s: %s\n", name, test->pName, CU_get_error_msg());
			return false;
		}
	}
	return true;
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], EXTERNAL_SUPERVISE_COMMAND))
		return supervisor_main(); /* A test runs a server in this process. */
	setvbuf(stdout, NULL, _IOLBF, 0);
	named_code_allow(NAMED_CODE_PLUGINS);
	if (!levels_read() || !read_full_log())
		return 2;
	if (CU_initialize_registry() != CUE_SUCCESS)
		return 1;
	for (size_t i = 0; i < sizeof(suites) / sizeof(suites[0]); i++)
		if (!add_suite(suites[i].name, suites[i].tests,
			       chosen(suites[i].name, argc - 1, argv + 1)))
			return 1;
	if (!levels_all_matched())
		return 2;
	skip_probe_host();
	CU_basic_set_mode(CU_BRM_VERBOSE);
	CU_ErrorCode status = CU_basic_run_tests();
	bool failed = status != CUE_SUCCESS || CU_get_number_of_failures() != 0 ||
		      CU_get_number_of_tests_run() == 0;

	if (CU_get_number_of_tests_run() == 0)
		puts("no test ran: ONLY_TEST must match a name, and a suite needs one quick test");
	if (varying.size)
		fputs(varying.bytes, stdout);
	CU_cleanup_registry();
	return failed;
}
