/* A run's cell of the column `series` of sweep.csv. README.md has its format. */
#ifndef SIM_RESULTS_METRICS_RUN_SERIES_H
#define SIM_RESULTS_METRICS_RUN_SERIES_H

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/workload/measures.h"

/* The time series and extra periods that a sweep's plots need. Everything else is always recorded.
 */
struct series_request {
	bool over_time;             /* Windows, slices, paths and gauges. */
	nanoseconds window;         /* The greatest common divisor of the plots' windows, or 0. */
	struct period_list periods; /* Recorded in addition to the named periods. */
	bool only_totals; /* Omits the subsets, and all periods but `during`, to save time. */
};

/* Returns the cell of the latest run. The caller frees it. The windows fit the sweep's `longest`
 * measured interval. With `over_time`, the run needs `load_width` of struct run_options. */
char *metrics_series_json(struct theatre *theatre, const struct scenario *scenario,
			  const struct run_result *result, nanoseconds longest,
			  const struct series_request *request);

#endif
