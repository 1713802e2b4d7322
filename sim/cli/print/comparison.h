/* The setup of a comparison: what its rows share, and the values that `run.fit` has chosen. */
#ifndef SIM_CLI_COMPARISON_H
#define SIM_CLI_COMPARISON_H

#include "sim/scenario/sweep.h"

/* `sweep` is valid, and has the parameter `protocol`. Prints the setup to `out` unless it is NULL,
 * and stores it as the sweep's `shows`, for captions. */
void comparison_describe(struct sweep *sweep, FILE *out);

#endif
