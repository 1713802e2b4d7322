/*
 * What every test file includes. A file tests/<area>/test_<name>.c holds one suite: an array
 * `<name>_tests` of {"a sentence that says what holds", function}, ended by CU_TEST_INFO_NULL.
 * The Makefile finds the array by its declaration.
 *
 * CU_ASSERT_FATAL leaves the test by longjmp: what a test takes, its suite's teardown frees.
 */
#ifndef TESTS_TESTS_H
#define TESTS_TESTS_H

#include <CUnit/CUnit.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Numbers that differ are printed, with the line. */
#define EQUAL(actual, expected)                                                                    \
	assert_equal((long long)(actual), (long long)(expected), #actual, __FILE__, __LINE__)
/* So is a text that lacks a part. */
#define CONTAINS(text, part) assert_contains((text), (part), __FILE__, __LINE__)

/*
 * Ends the test as skipped unless optional dependencies are installed. `groups` holds group names of
 * sim/packaging/dependencies.sh, separated by spaces. An unknown group fails the test.
 */
#define REQUIRE(groups) test_require(groups)
void test_require(const char *groups);

/* In a build with sanitizers, ends the test as "not for this build". It is not counted as passed. */
#define REQUIRE_UNSANITIZED(reason) test_require_unsanitized(reason)
void test_require_unsanitized(const char *reason);

/* Every assertion goes through this function, so that a host's refusal is no failure (skip.h). */
#define CU_assertImplementation(holds, line, what, file, function, fatal) \
	test_assert(holds, line, what, file, fatal)
void test_assert(bool holds, unsigned line, const char *what, const char *file, bool fatal);

/* How much runs: `make test`, `make test LEVEL=full` or `make test-all`. */
enum test_level { LEVEL_QUICK, LEVEL_FULL, LEVEL_ALL };

/* Returns the level that TEST_LEVEL names, by default the quick one. Exits if the name is unknown.
 * make test-all repeats each test that calls this, so prefer by_level(). To defer a whole test,
 * list it in tests/levels.tsv instead. */
enum test_level test_level(void);
/* Returns the argument for the current level, such as a number of generated cases. make test-all
 * repeats the test if `all` differs from `full`. */
unsigned by_level(unsigned quick, unsigned full, unsigned all);

/* Functions, for thousands of asserts in place would take compilers half a minute. */
void assert_equal(long long actual, long long expected, const char *what, const char *file,
		  unsigned line);
void assert_contains(const char *text, const char *part, const char *file, unsigned line);

#endif
