/* `ordeal run --gdb`: one run that stops in the debugger. */
#ifndef SIM_CLI_RUN_GDB_H
#define SIM_CLI_RUN_GDB_H

#include "sim/run/run.h"

/* Runs a seed, and opens gdb in the first handler at or after `event`. Writes no results. Returns
 * STATUS_HELD after gdb has quit, or prints an error and returns its status. */
int run_in_gdb(const struct scenario *scenario, uint64_t seed, uint64_t event);

#endif
