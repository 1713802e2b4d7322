/*
 * The views of the sweep.csv that a command works on. Parsing a row's series is most of the cost of
 * a table or a plot, so a command announces its views first, and one pass fills them all.
 *
 * The results stay valid until a function is called with another table, or with one that has
 * changed.
 */
#ifndef SIM_RESULTS_SWEEP_VIEWS_H
#define SIM_RESULTS_SWEEP_VIEWS_H

#include "sim/results/sweep/sweep_data.h"

/* Returns the table's parameters, points and columns, or NULL with a message. */
const struct sweep_data *sweep_views_shape(const char *path, char error[SWEEP_PLOT_ERROR_MAX]);

/* Adds a view to the next pass. The first metric is required. `splits` may be NULL. */
void sweep_views_want(const char *path, const struct sweep_metric *const metrics[2],
		      const struct sweep_splits *splits);

/* Returns a view, after a pass if it has not been read yet. Returns NULL with a message if the
 * table is invalid, has no rows or lacks the metric. */
const struct sweep_data *sweep_views_get(const char *path,
					 const struct sweep_metric *const metrics[2],
					 const struct sweep_splits *splits,
					 char error[SWEEP_PLOT_ERROR_MAX]);

/* Returns the number of passes over the rows' series that this process has made. */
unsigned sweep_views_passes(void);

#endif
