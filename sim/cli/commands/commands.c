/* See commands.h. */
#include "sim/cli/commands/commands.h"

#include <string.h>

#include "sim/cli/commands/help.h"

const struct command *const commands[] = {&run_command,     &compare_command,   &show_command,
					  &init_command,    &maelstrom_command, &check_command,
					  &lint_command,    &calibrate_command, &fuzz_command,
					  &explore_command, &shrink_command,    &zoo_command,
					  &view_command,    &sweep_command,     &merge_command,
					  &report_command,  &list_command,      &explain_command,
					  &schema_command,  &help_command,      NULL};

const char *command_heading(const struct command *command)
{
	return command == &run_command    ? "Test"
	       : command == &fuzz_command ? "Search"
	       : command == &view_command ? "Results"
	       : command == &list_command ? "Reference"
					  : NULL;
}

const struct command *command_named(const char *name)
{
	for (size_t i = 0; commands[i]; i++)
		if (!strcmp(commands[i]->name, name))
			return commands[i];
	complain_of("there is no command \"%s\"; see: ordeal help", name);
	return NULL;
}

int command_read_options(const struct command *command, int argc, char **argv, void *settings,
			 int *operands)
{
	int status = options_read(command, argc, argv, settings, operands);

	if (status != OPTIONS_HELP_REQUESTED)
		return status;
	help_command_page(stdout, command);
	return STATUS_HELD;
}
