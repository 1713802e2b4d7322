/* A user's protocol or app replaces the built-in one of that name. Ordeal parses a scenario again
 * to repeat, minimize or save a run, so a name must have one meaning throughout a command. */
#ifndef SIM_CLI_NAMESAKES_H
#define SIM_CLI_NAMESAKES_H

#include "sim/scenario/scenario.h"

/* Reserves the names of the scenario's protocols and apps, and prints one note for each that has
 * replaced a built-in one. Returns false after an error if a name is ambiguous. */
bool namesakes_settle(const struct scenario *scenario);
/* Prints that error. `kind` is "protocol" or "app". */
void namesakes_refuse(const char *path, const char *kind, const char *name);

#endif
