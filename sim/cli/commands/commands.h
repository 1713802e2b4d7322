/* The subcommands of `ordeal`. Each one is defined in the file of its name. */
#ifndef SIM_CLI_COMMANDS_H
#define SIM_CLI_COMMANDS_H

#include "sim/cli/args/cli.h"

extern const struct command fuzz_command, explore_command, merge_command, shrink_command,
	zoo_command, run_command, check_command, lint_command, list_command, schema_command,
	report_command, help_command, init_command, view_command, sweep_command, maelstrom_command,
	calibrate_command, explain_command, show_command, compare_command, worst_command;

/* All subcommands, in the order of --help. Ended by NULL. */
extern const struct command *const commands[];

/* Returns the heading of the group of commands that starts with this one, or NULL. */
const char *command_heading(const struct command *command);

/* Returns the subcommand `name`. Returns NULL after printing an error if there is none. */
const struct command *command_named(const char *name);

/* Calls options_read(), and prints the command's help page if it was requested. Returns
 * STATUS_GO_ON, or the status with which the command must exit. */
int command_read_options(const struct command *command, int argc, char **argv, void *settings,
			 int *operands);

#endif
