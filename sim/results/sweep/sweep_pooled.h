/*
 * Estimates a point's latency, availability or throughput from the operations of all its seeds. A
 * median over seeds would depend on the load: the p99 of 40 operations is only their maximum.
 */
#ifndef SIM_RESULTS_SWEEP_POOLED_H
#define SIM_RESULTS_SWEEP_POOLED_H

#include "sim/results/sweep/sweep_figure.h"

/* Returns the operations behind a run's metric as one slice, or no slice if they are unknown.
 * `series` may be NULL. The caller calls slices_free(). */
struct slices sweep_pooled_read(const json_t *series, const struct sweep_metric *metric,
				struct sweep_filter filter);

/* Returns true if the figure's points are pooled. */
bool sweep_pooled_applies(const struct sweep_figure *figure);
/* Estimates metric 0 or 1 at a point, minus that at `base` unless it is NULL. The value is NAN if
 * there are too few operations. */
struct statistic sweep_pooled_estimate(struct sweep_figure *figure,
				       const struct sweep_data_point *point,
				       const struct sweep_data_point *base, unsigned metric);
/* Warns in the caption and the log if points lack a value or are biased for lack of operations. */
void sweep_pooled_warn(const struct sweep_figure *figure);

#endif
