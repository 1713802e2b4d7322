/*
 * The changes of Ordeal that moved the metrics of unchanged code. A baseline of an earlier release
 * must not fail because of them. If possible, its seeds are repeated with the change undone, so
 * that every metric is still compared.
 */
#ifndef SIM_RESULTS_METRICS_BASELINE_CORRECTIONS_H
#define SIM_RESULTS_METRICS_BASELINE_CORRECTIONS_H

#include "sim/results/metrics/baseline.h"

#define BASELINE_RELEASE(major, minor) (1000U * (major) + (minor))

/* `scenario` is a shallow copy that measures as `*release` does; start with UINT_MAX. Makes it
 * measure as the next earlier release that may have saved the baseline, and lowers `*release`.
 * Returns false if there is no such release with other measurements. */
bool baseline_corrections_undo(const struct baseline *baseline, const struct tally *tally,
			       struct scenario *scenario, unsigned *release);

/* Returns a static description of a later change that can explain a rise of this metric and cannot
 * be undone, or NULL. `of_class` is true for a latency of one region or operation type. */
const char *baseline_correction_of(const struct baseline *baseline, const struct tally *tally,
				   unsigned figure, bool of_class);

#endif
