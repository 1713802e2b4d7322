/* The settings that the user gave, for the heading of a summary. */
#ifndef SIM_CLI_STATED_SETTINGS_H
#define SIM_CLI_STATED_SETTINGS_H

#include <stdio.h>

#include "sim/scenario/yaml/tree.h"

struct scenario;

/* Returns a mapping of key paths to values, which the caller frees. It has each stated key that
 * affects the runs and differs from its default, unless scenario_text_brief() or
 * scenario_text_faults() states it. A value that is long or may be secret is "...". */
struct node *stated_settings(const struct scenario *scenario);

/* Prints "START; FAULTS; KEY=VALUE, ...". A part that does not fit on the line gets a row in
 * `rows`. If `faults` is NULL, it prints "no faults" only if `is_calm`: any setting may inject
 * something. */
void stated_settings_print_heading(FILE *out, FILE *rows, const char *start, const char *faults,
				   const struct node *settings, bool is_calm);

#endif
