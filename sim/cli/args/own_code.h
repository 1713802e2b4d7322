/* Detects a test that ignores the user's code: that of --plugin, of --exec, or of the key
 * `plugins`. A test is one scenario, all points of a sweep, or all generated clusters of a search.
 */
#ifndef SIM_CLI_OWN_CODE_H
#define SIM_CLI_OWN_CODE_H

#include "sim/scenario/scenario.h"

extern bool own_code_is_required; /* By --require-own-code: built-in code alone is an error. */

/* Adds a scenario to the current test. */
void own_code_add(const struct scenario *scenario);
/* Ends the current test, which may be empty. If it ignores some code, prints an error and returns
 * false. It also fails if namesakes.h did. */
bool own_code_end(const char *name);
/* Does both for a test of one scenario. */
bool own_code_check(const struct scenario *scenario);

#endif
