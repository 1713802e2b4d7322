/* The reader of tests/levels.tsv, for the test runner. */
#ifndef TESTS_LEVELS_H
#define TESTS_LEVELS_H

#include "tests/tests.h"

/* Reads the table. Prints the cause and returns false if it is missing or malformed. */
bool levels_read(void);

/* Returns the lowest level that runs a test. */
enum test_level levels_lookup(const char *suite, const char *test);

/* Prints each row that no lookup has matched, and returns true if there is none. */
bool levels_all_matched(void);

#endif
