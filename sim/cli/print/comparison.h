/* The setup of a comparison: what its rows share, and the values that `run.fit` has chosen. */
#ifndef SIM_CLI_COMPARISON_H
#define SIM_CLI_COMPARISON_H

#include "sim/scenario/sweep.h"

/* Prints the setup that all points of a valid sweep share, after `name`, which may be empty. */
void comparison_print_heading(const struct sweep *sweep, const char *name, FILE *out);

/* `sweep` is valid, and has the parameter `protocol`. Prints the setup to `out` unless it is NULL:
 * in one line, or with `verbose` whole. Stores it as the sweep's `shows`, for captions. Returns its
 * lines "LABEL: TEXT", which the caller frees. */
char *comparison_describe(struct sweep *sweep, FILE *out, bool verbose);

#endif
