/* The colours of the curves in a sweep's plot. A built-in protocol has the same one everywhere. */
#ifndef SIM_RESULTS_SWEEP_HUES_H
#define SIM_RESULTS_SWEEP_HUES_H

#include "sim/results/sweep/chart.h"
#include "sim/results/sweep/sweep_data.h"

/* Returns the `hue` of struct chart_curve for a value of a parameter that names protocols. Other
 * values get the remaining colours, from the last. Returns 0 if no value names a protocol, if two
 * name the same one, or if there are more values than colours. */
unsigned sweep_hue_of(const struct sweep_plot_parameter *parameter, size_t value);

#endif
