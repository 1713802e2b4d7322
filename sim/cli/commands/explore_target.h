/*
 * The scenario that `ordeal explore` checks. Both functions apply `settings`, and write the keys
 * that exploration ignores to the empty text `ignored`. They return NULL after printing an error.
 */
#ifndef SIM_CLI_EXPLORE_TARGET_H
#define SIM_CLI_EXPLORE_TARGET_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/setting.h"

/* Reads the file or shipped scenario that `argument` names. It may omit `run.duration`. */
struct scenario *explore_file(const char *argument, const struct setting_list *settings,
			      struct text *ignored);
/* Returns a scenario with three nodes of the protocol and its simplest app. A NULL name selects
 * the protocol of the plug-ins. */
struct scenario *explore_target(const char *protocol, const struct setting_list *settings,
				struct text *ignored);

#endif
