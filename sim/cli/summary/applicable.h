/* Separates the checkers that a run has missed from those that belong to other kinds of system. */
#ifndef SIM_CLI_APPLICABLE_H
#define SIM_CLI_APPLICABLE_H

#include "sim/scenario/scenario.h"

/* Returns whether the scenario's protocols declare the observations and promises that the checker
 * needs. It only selects text for a summary, and changes no verdict. */
bool applicable_checker(const struct scenario *scenario, unsigned checker);

#endif
