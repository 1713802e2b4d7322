/* The runs of `ordeal run`, which `ordeal view` performs too. */
#ifndef SIM_CLI_COMMANDS_RUN_H
#define SIM_CLI_COMMANDS_RUN_H

#include "sim/cli/commands/run_options.h"

/* Runs the scenarios that the operands name, and reports the results. Returns an exit status. */
int run_operands(int count, const char *const *operands, struct settings *settings);

#endif
