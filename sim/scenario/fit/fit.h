/* The key `run.fit`, which chooses omitted values so that they do not distort a measurement. */
#ifndef SIM_SCENARIO_FIT_FIT_H
#define SIM_SCENARIO_FIT_FIT_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* The values of the key, by enum fit_level. The list ends with NULL. */
extern const char *const fit_level_names[];

enum fit_level fit_default(const struct scenario *scenario);
/* Returns whether the scenario's fit scales the durations that the group's options omit. */
bool fit_would_scale(const struct scenario *scenario, const struct cluster_group *group);
/* Returns whether the fit would keep the present `workload.timeout` if the key were omitted. */
bool fit_keeps_deadline(const struct scenario *scenario);

/* `stated` is the scenario of `root`, and has a fit. Returns a copy of the tree with the fitted
 * values, or NULL if there are none. The caller frees it. */
struct node *fit_tree(const struct scenario *stated, const struct node *root);
/* Records in `fitted`, the scenario of that copy, which values the fit has chosen. */
void fit_finish(struct scenario *fitted, const struct scenario *stated);

#endif
