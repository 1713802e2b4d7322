/* Scenario files, as the commands open them. */
#ifndef SIM_CLI_FILE_H
#define SIM_CLI_FILE_H

#include "sim/scenario/setting.h"

/* Reads the scenario that `argument` names: a file, or a shipped scenario such as "raft/calm".
 * `settings` may be NULL. Returns NULL after printing the errors to stderr. Warnings go to
 * `warnings` unless it is NULL. It also calls own_code_check(). */
struct scenario *scenario_of_file(const char *argument, const struct setting_list *settings,
				  FILE *warnings);
/* Prints errors and warnings to stderr. If an error points into the file, a note lists `settings`,
 * which may have caused it. They may be NULL. */
void scenario_print_errors(const char *path, const struct complaints *complaints,
			   const struct setting_list *settings);
/* Returns true if a regular file has a `sweep` section after `settings` are applied. */
bool scenario_file_has_sweep(const char *path, const struct setting_list *settings);
/* Prints " --set KEY=VALUE" for each setting, quoted for a shell. */
void shell_settings(FILE *out, struct node *const *settings, size_t count);
/* Prints the options --plugin and --exec of this command, each after a space. */
void shell_own_code(FILE *out);

#endif
