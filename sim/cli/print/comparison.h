/* The description of a comparison: its common setup, and how its protocols differ by design. */
#ifndef SIM_CLI_COMPARISON_H
#define SIM_CLI_COMPARISON_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/sweep.h"

/* `sweep` is valid, and has the parameter `protocol`. Prints the parts of the setup that all points
 * share to `out`, unless it is NULL. Appends a line to `notes` for each difference that can decide
 * the result. Differences come from the protocols' declarations. */
void comparison_describe(const struct sweep *sweep, FILE *out, struct text *notes);

#endif
