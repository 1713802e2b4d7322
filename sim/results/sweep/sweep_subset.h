/* Reads a run's metric that has no column, for a subset of its operations, from its series. */
#ifndef SIM_RESULTS_SWEEP_SUBSET_H
#define SIM_RESULTS_SWEEP_SUBSET_H

#include "sim/results/sweep/sweep_cell.h"

struct subset_value {
	struct bounded value; /* NAN if the subset has no operations. */
	bool binned;          /* It comes from a histogram, so it is only within 1%. */
};

/* Returns true if sweep_subset_read() accepts the built-in metric with this name. */
bool sweep_subset_has_metric(const char *name);

/* Uses the stored exact value, or else the run's slices. `root` is the parsed series. */
enum sweep_cell_result sweep_subset_read(const json_t *root, const char *name,
					 struct sweep_filter filter, struct subset_value *result);

#endif
