/* Measures a system with a fixed list of deterministic trials, and proposes settings for fuzzing.
 */
#ifndef SIM_CALIBRATE_CALIBRATE_H
#define SIM_CALIBRATE_CALIBRATE_H

#include <jansson.h>

#include "sim/scenario/setting.h"

/* Returns the document of `ordeal calibrate --json`, which the caller owns, and saves the failed
 * trials below the folder `out`. Returns NULL and fills `complaints` if the scenario is invalid.
 * Also returns NULL, before any trial, if `accepts` returns false. */
json_t *calibrate_file(const char *path, const struct setting_list *settings, const char *out,
		       bool (*accepts)(const struct scenario *), struct complaints *complaints);

#endif
