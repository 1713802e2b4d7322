/* Turns the operands of `compare` and `worst` into a sweep with the parameter `protocol`. */
#ifndef SIM_CLI_COMPARE_PLAN_H
#define SIM_CLI_COMPARE_PLAN_H

#include "sim/cli/commands/sweep_perform.h"

/* The protocols of --plugin and --exec take part even if no operand names them. There may be none.
 * Returns false after printing an error. */
bool compare_find_contenders(struct contenders *all, struct sweep_arguments *arguments, int count,
			     char **operands);
/* Expands the command line and reads its sweep, with the protocols as the last axis. Returns false
 * after printing an error. */
bool compare_plan(struct sweep_plan *plan, struct sweep_arguments *arguments,
		  const struct short_options *shorts, const struct contenders *all);
/* Returns the command without the options that change no result. The caller frees it. */
char *compare_command_text(const char *name, const struct sweep_arguments *arguments,
			   const struct short_options *shorts, int count, char **operands);

#endif
