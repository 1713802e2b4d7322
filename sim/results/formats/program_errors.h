/* Prints what an external program has reported in a run: its log, and the errors of its clients. */
#ifndef SIM_RESULTS_PROGRAM_ERRORS_H
#define SIM_RESULTS_PROGRAM_ERRORS_H

#include <jansson.h>
#include <stdio.h>

/* Prints the last errors and warnings up to the violation, a crashed node's fatal error and last
 * lines, and the clients' most frequent errors. `folder` has the results of one run. The output is
 * empty if the run had no external program. `verbose` adds more of each. The caller wraps the
 * lines. */
void program_errors_print(FILE *out, const char *folder, bool from_zero, bool verbose);

/* Prints the last errors and warnings for a bug report, without indentation. For a crashed node, it
 * adds the start of its fatal error, or else its last lines. */
void program_errors_print_excerpt(FILE *out, const char *folder);

/* Prints the clients' most frequent errors for a bug report, one per line. */
void program_errors_print_client_errors(FILE *out, const char *folder);

/* Prints the calls that injected disk errors have failed before a verdict's violation. */
void program_errors_print_failed_calls(FILE *out, const char *indent, const json_t *verdict);

/* Prints the member `stacks` of a verdict, each with at most `limit` frames. */
void program_errors_print_stacks(FILE *out, const char *indent, const json_t *verdict, size_t limit,
				 bool from_zero);

#endif
