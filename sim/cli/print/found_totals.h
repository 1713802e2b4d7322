/* The totals of a search, and the gaps that weaken its result. */
#ifndef SIM_CLI_PRINT_FOUND_TOTALS_H
#define SIM_CLI_PRINT_FOUND_TOTALS_H

#include "sim/search/fuzz/fuzz.h"

/* Prints a heading and a row for each gap. `verbose` adds all counts. `this_build` is false if
 * another build did the runs. */
void found_totals_print(FILE *out, const struct fuzz_options *options, const struct fuzz *fuzz,
			bool this_build, bool verbose);
/* For a search with violations: prints only the condition that may explain them, if it has one. */
void found_totals_print_excuse(FILE *out, const struct fuzz *fuzz);

#endif
