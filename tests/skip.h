/*
 * Skips the tests that cannot run on this host. A test names its optional packages with REQUIRE().
 * It does not declare that it runs a server: if the host cannot trace programs, the test ends as
 * skipped once a supervisor has refused to start, in any process.
 */
#ifndef TESTS_SKIP_H
#define TESTS_SKIP_H

/* Finds out whether a supervisor starts on this host. Call it once, before the first test. */
void skip_probe_host(void);

/* Runs a test, which skip_test() may end early. A test that returns without an assertion fails. */
void skip_run_test(void (*test)(void));

/* Ends the current test as skipped. Assertions that have already failed still count. */
[[noreturn]] void skip_test(const char *reason);

/* Calls skip_test() if the host has refused a supervisor during the current test. */
void skip_if_refused(void);

#endif
