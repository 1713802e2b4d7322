/* Reads a cell of the column `series` of sweep.csv, for one metric and a subset of operations. */
#ifndef SIM_RESULTS_SWEEP_CELL_H
#define SIM_RESULTS_SWEEP_CELL_H

#include <jansson.h>

#include "sim/results/metrics/estimate.h"
#include "sim/results/sweep/sweep_metric.h"

struct sweep_cell {
	struct slices slices;
	const struct estimator *estimator;             /* NULL for a distribution. */
	struct estimator storage;                      /* For `estimator`. */
	json_t *faults, *fault_labels, *fault_entries; /* The last two may be NULL. */
	/* Of a distribution: its bins, and the number of its successes and timeouts. */
	struct latency_bin {
		double latency, successes;
	} * latencies;
	size_t latency_count;
	double invoked;
	bool may_block; /* A client invokes nothing while it waits. */
	/* Release 1.5.0 stored a value for each window, without its number of operations. */
	bool reduced;
};

enum sweep_cell_result {
	SWEEP_CELL_VALID,
	SWEEP_CELL_INVALID,
	SWEEP_CELL_TOO_OLD,
	SWEEP_CELL_UNRECORDED /* The run did not record this period or breakdown. */
};

/* Returns the object with the `classes` and `subsets` of the filter's period, or NULL. */
const json_t *sweep_cell_period(const json_t *root, struct sweep_filter filter);

/* `key` is a built-in metric, a protocol metric's column, or "latency" for the distribution.
 * `*cell` becomes NULL unless the run has this metric. The
 * caller calls sweep_cell_free(), which accepts NULL. */
enum sweep_cell_result sweep_cell_read(const json_t *root, const char *key,
				       struct sweep_filter filter, struct sweep_cell **cell);
void sweep_cell_free(struct sweep_cell *cell);

#endif
