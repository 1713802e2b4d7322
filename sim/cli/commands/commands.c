/* See commands.h. */
#include "sim/cli/commands/commands.h"

#include <string.h>

#include "sim/cli/args/unknown_option.h"
#include "sim/cli/commands/help.h"
#include "sim/cli/commands/list.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/suggest.h"

const struct command *const commands[] = {&run_command,       &compare_command,
					  &show_command,      &init_command,
					  &maelstrom_command, &check_command,
					  &lint_command,      &calibrate_command,
					  &fuzz_command,      &explore_command,
					  &worst_command,     &shrink_command,
					  &zoo_command,       &view_command,
					  &sweep_command,     &merge_command,
					  &report_command,    &list_command,
					  &explain_command,   &schema_command,
					  &help_command,      NULL};

const char *command_heading(const struct command *command)
{
	return command == &run_command    ? "Test"
	       : command == &fuzz_command ? "Search"
	       : command == &view_command ? "Results"
	       : command == &list_command ? "Reference"
					  : NULL;
}

/* The word may also be the operand of a command that was left out. */
static void refuse_command(const char *word)
{
	struct suggestion command = {.written = word}, list = command;

	for (size_t i = 0; commands[i]; i++)
		suggest_offer(&command, commands[i]->name, commands[i]->name, NULL,
			      commands[i]->summary);
	suggest_offer(&command, "--version", "version", NULL, NULL);
	for (size_t i = 0; list_kind_name(i); i++)
		suggest_offer(&list, list_kind_name(i), list_kind_name(i), NULL, NULL);
	const bool is_scenario = strpbrk(word, "/.") || spelling_find_protocol(word);
	const bool is_list = list.score >= SUGGEST_TYPO && list.score > command.score;
	const char *near = is_scenario ? word : suggest_result(is_list ? &list : &command);

	if (near)
		complain_of("there is no command \"%s\"; did you mean ordeal %s%s?", word,
			    is_scenario ? "run "
			    : is_list   ? "list "
					: "",
			    near);
	else
		complain_of("there is no command \"%s\"; see: ordeal help", word);
}

const struct command *command_named(const char *name)
{
	for (size_t i = 0; commands[i]; i++)
		if (!strcmp(commands[i]->name, name))
			return commands[i];
	refuse_command(name);
	return NULL;
}

int command_read_options(const struct command *command, int argc, char **argv, void *settings,
			 int *operands)
{
	unknown_option_set_commands(commands);
	int status = options_read(command, argc, argv, settings, operands);

	if (status != OPTIONS_HELP_REQUESTED)
		return status;
	help_command_page(stdout, command);
	return STATUS_HELD;
}
