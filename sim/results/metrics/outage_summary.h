/* The outages of several runs, as the summaries of `run`, `compare` and `sweep` report them. */
#ifndef SIM_RESULTS_METRICS_OUTAGE_SUMMARY_H
#define SIM_RESULTS_METRICS_OUTAGE_SUMMARY_H

#include "sim/results/metrics/statistic.h"

/* The metrics `total_outage`, in nanoseconds, and `partial_outage`. Both are NAN if absent. */
struct run_outage {
	struct bounded total;
	double partial;
};

struct outage_summary {
	size_t runs;             /* Those that have the metrics. */
	struct statistic length; /* The median over the `length.count` runs with a total outage. */
	bool is_partial;         /* In at least half of the runs, other operations failed. */
};

struct outage_summary outage_summary_of(const struct run_outage *runs, size_t count);

#endif
