/* The part of `ordeal compare --base` that says what a new version has changed. */
#ifndef SIM_CLI_PRINT_VERSION_CHANGES_H
#define SIM_CLI_PRINT_VERSION_CHANGES_H

#include <jansson.h>

#include "sim/run/run.h"
#include "sim/scenario/sweep.h"

/* Returns the distance from a point of the base to that of the new version. */
size_t version_changes_stride(const struct sweep *sweep);

/* `sweep` has finished in `folder`, and its parameter `protocol` selects the base and then the new
 * version. Repeats its runs to find the first differing step. Prints the changes to `out` unless it
 * is NULL, and adds the member `changes` to `document`. Returns them in a few words, which the
 * caller frees. `name` is that of the scenario. */
char *version_changes_report(const struct sweep *sweep, const char *name, const char *folder,
			     const struct search_limits *limits, FILE *out, json_t *document);

#endif
