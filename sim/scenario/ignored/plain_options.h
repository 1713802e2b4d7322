/*
 * A plain scenario states its protocol's `plain_options`. A setting or --exec may then select
 * another protocol, which need not have them.
 */
#ifndef SIM_SCENARIO_PLAIN_OPTIONS_H
#define SIM_SCENARIO_PLAIN_OPTIONS_H

#include "sim/scenario/yaml/tree.h"

/* Returns whether the mapping `options` has all plain options of some protocol, with their values,
 * and `name` is one of them. */
bool plain_options_include(const struct node *options, const char *name);

#endif
