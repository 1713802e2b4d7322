/* The level of this run and the reader of tests/levels.tsv, for the test runner. */
#ifndef TESTS_LEVELS_H
#define TESTS_LEVELS_H

#include "tests/tests.h"

/* Returns the same as test_level(), but does not mark the current test as varying. */
enum test_level levels_current(void);

/* Marks the current test as one whose cases may differ at the level `all` or with another seed. */
void levels_note_varying(void);

/* Returns whether a test has been marked since the last call. levels_read() must precede it. */
bool levels_test_varied(void);

/* Reads the table. Prints the cause and returns false if it is missing or malformed. */
bool levels_read(void);

/* Returns the lowest level that runs a test. */
enum test_level levels_lookup(const char *suite, const char *test);

/* Prints each row that no lookup has matched, and returns true if there is none. */
bool levels_all_matched(void);

#endif
