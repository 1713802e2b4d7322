/* The key `run.fit`, which chooses omitted values so that they do not distort a measurement. */
#ifndef SIM_SCENARIO_FIT_FIT_H
#define SIM_SCENARIO_FIT_FIT_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* The values of the key, by enum fit_level. The list ends with NULL. */
extern const char *const fit_level_names[];

/* `stated` is the scenario of `root`, and has a fit. Returns a copy of the tree with the fitted
 * values. The caller frees it. */
struct node *fit_tree(const struct scenario *stated, const struct node *root);
/* Removes the fit from `fitted`, the scenario of that copy, and records which values it chose. */
void fit_finish(struct scenario *fitted, const struct scenario *stated);

#endif
