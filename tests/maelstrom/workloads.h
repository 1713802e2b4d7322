/* The example program programs/workloads.c, for tests that use tests/cli/shell.h. */
#ifndef TESTS_MAELSTROM_WORKLOADS_H
#define TESTS_MAELSTROM_WORKLOADS_H

/* Calls shell_begin(), and compiles the program to ./node. */
void workloads_begin(void);
/* Tests ./node on three nodes for 2 s at 50 requests per second. `options` may override these.
 * Returns the exit status. */
int workloads_test(const char *workload, bool broken, const char *options);
/* Tests ./node with a flaw that programs/workloads.c lists. Otherwise like workloads_test(). */
int workloads_test_flaw(const char *workload, const char *flaw, const char *options);

#endif
