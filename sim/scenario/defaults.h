/* The values of the keys that depend on a scenario's file or protocol, if the file omits them. */
#ifndef SIM_SCENARIO_DEFAULTS_H
#define SIM_SCENARIO_DEFAULTS_H

#include "sim/scenario/scenario.h"

#define DEFAULT_DURATION "10s"
enum { DEFAULT_CLIENTS = 4, DEFAULT_FEW_KEYS = 5 };

/* Returns a valid scenario name from the stem of a file's name. The caller frees it. */
char *defaults_name(const char *path);

/* Returns 3, or the nearest size that the protocol supports. `protocol` may be NULL. */
unsigned defaults_nodes(const struct protocol *protocol);

/* Returns whether a protocol may get this app without a scenario that names it. */
bool defaults_app_fits(const struct protocol *protocol, const struct app *app);
/* Returns every app in the order of preference, by index from 0, and then NULL. */
const struct app *defaults_preferred_app(unsigned index);
/* Returns the first of them that fits, or else the very first. `protocol` may be NULL. */
const struct app *defaults_app(const struct protocol *protocol);

#endif
