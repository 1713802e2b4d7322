/* The description of a comparison: its common setup, and how its protocols differ by design. */
#ifndef SIM_CLI_COMPARISON_H
#define SIM_CLI_COMPARISON_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/sweep.h"

/* `sweep` is valid, and has the parameter `protocol`. Prints the setup to `out` unless it is NULL,
 * and stores it as the sweep's `shows`, for captions. Appends a line to `notes` for each difference
 * in the protocols' declarations that can decide the result. */
void comparison_describe(struct sweep *sweep, FILE *out, struct text *notes);

#endif
