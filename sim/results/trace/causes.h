/*
 * Lists the possible causes of a violation: the faults, the load and each setting that is not its
 * default. Minimization tests them, and only one whose removal made the run pass is called a need.
 * A need may only set the timing of that run. Reports count such needs, and name the others.
 */
#ifndef SIM_RESULTS_TRACE_CAUSES_H
#define SIM_RESULTS_TRACE_CAUSES_H

#include <jansson.h>

#include "sim/run/run.h"

#define CAUSES_LABEL "needs: "
/* In a list of keys, it precedes a need that only sets the timing. */
#define CAUSES_TIMING_MARK "~"
/* In that list, it precedes the kind of each fault that is needed. */
#define CAUSES_FAULT_MARK "+"

/* Returns a new array for the run that has just ended in `world`: the member `needs` of
 * verdict.json. `scenario` is the scenario as it ran. */
json_t *causes_of_run(struct world *world, const struct scenario *scenario,
		      const struct run_result *result);

/* Marks the entries whose key is in `keys` as tested, and removes the others. Spaces separate the
 * keys, which may have CAUSES_TIMING_MARK. `causes` may be NULL. */
void causes_keep_needed(json_t *causes, const char *keys);
/* Returns true if the list has been through causes_keep_needed() and is not empty. */
bool causes_are_tested(const json_t *causes);

/* Prints one printable line for each cause, and one that counts the timing entries, each after
 * `prefix`. `causes` may be NULL, or come from a file. For `from_zero`, see node_names_translate().
 */
void causes_print(FILE *out, const char *prefix, const json_t *causes, bool from_zero);

#endif
