/* The files that come with Ordeal: its data directory, and the example scenarios in it. */
#ifndef SIM_CLI_SHIPPED_H
#define SIM_CLI_SHIPPED_H

#include <stddef.h>

/* Returns the absolute path of the data directory: PREFIX/share/ordeal for PREFIX/bin/ordeal, or
 * the checkout for an executable in its build directory. Returns NULL if there is neither. */
const char *shipped_data_dir(void);

/* Like shipped_data_dir(), but prints an error before it returns NULL. */
const char *shipped_require_data_dir(void);

/* The names of the shipped scenarios, such as "raft/calm", in alphabetical order. */
struct shipped_scenarios {
	char **names;
	size_t count; /* 0 if there is no data directory. */
};

/* Fills `list`, which the caller passes to shipped_scenarios_free() afterwards. */
void shipped_scenarios_find(struct shipped_scenarios *list);
void shipped_scenarios_free(struct shipped_scenarios *list);

/* Returns the path of the shipped scenario `name`, or NULL if there is none. The caller frees it.
 */
char *shipped_scenario_path(const char *name);

/* Returns the file that a scenario argument stands for; the caller frees it. An existing file wins
 * over a shipped scenario or a protocol of the same name. A protocol's name is returned as it is,
 * and then stands for its plain scenario. Returns NULL after an error message if the argument
 * looks like a misspelled name. Any other argument is returned as it is, even if no file exists. */
char *shipped_resolve_scenario(const char *argument);

#endif
