/* The output of `ordeal fuzz --coverage`: an lcov tracefile and a summary. */
#ifndef SIM_CLI_COVERAGE_REPORT_H
#define SIM_CLI_COVERAGE_REPORT_H

struct fuzz_options;

/* Checks that the code is instrumented and that `path` is writable, and prepares the counters.
 * Returns STATUS_GO_ON, or prints an error and returns its status. */
int coverage_report_begin(const char *path, const struct fuzz_options *options);

/* Writes the tracefile and frees the counters. If `prints`, it also prints the totals and the
 * functions that were never called. Returns STATUS_HELD, or prints an error and returns its status.
 */
int coverage_report_end(const char *path, bool prints);

#endif
