/* The error for an unknown option. */
#ifndef SIM_CLI_UNKNOWN_OPTION_H
#define SIM_CLI_UNKNOWN_OPTION_H

#include "sim/cli/args/cli.h"

/* Sets the commands that the error names if they have the option. NULL ends the list. */
void unknown_option_set_commands(const struct command *const *commands);

/* Reports `word`, such as "--slow=2" or "-n", with the options or the scenario key that it may
 * mean. `more` has `count` further options of the command, without the leading dashes; an
 * underscore in them is printed as a dash. Returns STATUS_UNUSABLE. */
int unknown_option_refuse(const struct command *command, const char *word, const char *const *more,
			  size_t count);

#endif
