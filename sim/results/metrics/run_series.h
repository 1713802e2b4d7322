/* A run's cell of the column `series` of sweep.csv. sim/docs/reference/plots.md has its format. */
#ifndef SIM_RESULTS_METRICS_RUN_SERIES_H
#define SIM_RESULTS_METRICS_RUN_SERIES_H

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/workload/measures.h"

/* The data that a sweep's plots need. A zeroed request records only the totals of each class.
 * Record new data only on request: a cell that grows too long loses its key `slices` to other
 * columns. */
struct series_request {
	bool over_time;     /* Windows, slices and gauges. */
	nanoseconds window; /* The greatest common divisor of the plots' windows, or 0. */
	bool subsets;  /* The keys `subsets` and `periods`, and with `over_time` also `paths`. */
	bool outcomes; /* The key `refusals` of each class. */
	struct period_list periods; /* Recorded in addition to the named periods. */
};

/* Returns the cell of the latest run. The caller frees it. The windows fit the sweep's `longest`
 * measured interval. With `over_time`, the run needs `load_width` of struct run_options. */
char *metrics_series_json(struct theatre *theatre, const struct scenario *scenario,
			  const struct run_result *result, nanoseconds longest,
			  const struct series_request *request);

#endif
