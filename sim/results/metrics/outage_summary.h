/* The outages of several runs, as summaries, tables and plots report them. */
#ifndef SIM_RESULTS_METRICS_OUTAGE_SUMMARY_H
#define SIM_RESULTS_METRICS_OUTAGE_SUMMARY_H

#include "sim/results/metrics/statistic.h"

/* The metrics `outage`, in nanoseconds, `outage_share` and `outage_too_few`. */
struct run_outage {
	struct bounded length; /* NAN if it is absent. */
	double share;
	bool too_few;
};

struct outage_summary {
	size_t runs;     /* Those that have the metric. With `too_few`, also those without it. */
	size_t affected; /* Those that have an outage. */
	/* The median over the affected runs, because a median of all would hide a rare outage. It
	 * is 0 if there are none, and NAN without runs or with `too_few`. */
	struct statistic length;
	double share;    /* Its median over the same runs, or NAN. */
	bool is_partial; /* The share is below 90%. */
	bool too_few;    /* That holds for half of the runs, or for one if no run has an outage. */
};

struct outage_summary outage_summary_of(const struct run_outage *runs, size_t count);

#endif
