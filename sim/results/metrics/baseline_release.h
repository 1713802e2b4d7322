/* The comparison with a baseline that another release has saved. */
#ifndef SIM_RESULTS_METRICS_BASELINE_RELEASE_H
#define SIM_RESULTS_METRICS_BASELINE_RELEASE_H

#include "sim/results/metrics/baseline.h"

/*
 * Returns whether the file `baseline->stored` has the hash that its release gives the scenario. If
 * so, excludes each metric whose definition or experiment has changed since. `release` is the
 * number that the file names, or 0.
 */
bool baseline_release_match(struct baseline *baseline, const struct scenario *scenario,
			    unsigned release);

#endif
