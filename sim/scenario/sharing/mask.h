/*
 * Removes the values of environment variables, and the user's paths, from files that are meant for
 * sharing. See sim/docs/reference/output-files.md. The caller frees every result.
 *
 * A scenario and a setting are masked by key, so every value is hidden. Other text, such as a
 * server's log, is searched for the values and the projects of all scenarios read so far.
 */
#ifndef SIM_SCENARIO_SHARING_MASK_H
#define SIM_SCENARIO_SHARING_MASK_H

#include <jansson.h>

#include "sim/scenario/yaml/tree.h"

/* Replaces a value. The scenario reader refuses it. */
#define MASKED_VALUE "(hidden)"

/* The scenario reader calls these for each variable, for a `directory`, which is absolute, and for
 * the name. A value that is part of a name is not searched for. */
void mask_add_name(const char *name);
void mask_add_variable(const char *name, const char *value);
void mask_add_directory(const char *directory);

/* Returns whether a setting (see setting.h) gives a value to an environment variable. */
bool mask_affects_setting(const struct node *setting);
/* Returns the scenario `text` of `file` for sharing, or NULL if it is invalid. Adds its variables
 * and its directory. */
char *mask_scenario(const char *text, const char *file);
/* Masks the options --set and --vary, repeated values, and paths. */
char *mask_text(const char *text);
/* Returns a copy with mask_text() applied to each string and key. */
json_t *mask_json(json_t *value);

/* Returns the project of a scenario's directory, which may be NULL: the working directory if the
 * directory is in it, and otherwise the directory. */
char *mask_project(const char *directory);
/* Replaces the path of `project` and that of the home directory. */
char *mask_paths(const char *text, const char *project, const char *for_project,
		 const char *for_home);

#endif
