/* The changes of the main metrics from one point of a sweep to another, paired by seed. */
#ifndef SIM_RESULTS_SWEEP_CHANGES_H
#define SIM_RESULTS_SWEEP_CHANGES_H

#include "sim/results/metrics/statistic.h"
#include "sim/results/sweep/sweep_metric.h"

enum { SWEEP_CHANGES = 5 };

struct sweep_change {
	const struct sweep_metric *metric;
	const char *label; /* Its short name for people. */
	/* Means over the seeds for which both points have a value. Without any, the values are NAN.
	 */
	struct statistic before, after, difference;
	size_t truncated; /* The seeds that are left out, because a violation ended a run early. */
};

struct sweep_changes {
	struct sweep_change of[SWEEP_CHANGES];
};

/* Reads sweep.csv in `folder`. Item i of the result has the changes from point i to point
 * i + `stride`, if that exists. The caller frees the array. Returns NULL unless the table has
 * `points` points. */
struct sweep_changes *sweep_changes_read(const char *folder, size_t points, size_t stride);

/* Returns whether the interval of the difference excludes 0, and it is at least 1% of `before`. */
bool sweep_change_is_clear(const struct sweep_change *change);

#endif
