/* How a plot names a parameter of a sweep and its values. */
#ifndef SIM_RESULTS_SWEEP_PARAMETER_H
#define SIM_RESULTS_SWEEP_PARAMETER_H

#include "sim/results/sweep/quantity.h"
#include "sim/results/sweep/sweep_plots.h"

enum { SWEEP_LABEL_MAX = 200 };

/* Returns the kind that all values have, or QUANTITY_TEXT. Durations among ranges are ranges. */
enum quantity_kind sweep_parameter_kind(const struct sweep_plot_parameter *parameter);
/* Returns true if the values are positions on a numeric axis, and not categories. */
bool sweep_parameter_is_numeric(const struct sweep_plot_parameter *parameter);
/* Returns the unit for all values. Sizes have none, because 4KiB reads best as it was written. */
struct unit sweep_parameter_unit(const struct sweep_plot_parameter *parameter);

/* The meaning of faults.N.by depends on the fault. Returns its static title according to the
 * scenario beside `table`, which is the path of sweep.csv. Returns NULL for other keys. */
const char *sweep_parameter_fault_title(const char *table, const char *key);
/* Stores a title such as "election timeout" for cluster.options.election_timeout. */
void sweep_parameter_title(const struct sweep_plot_parameter *parameter,
			   char title[SWEEP_LABEL_MAX]);
/* Stores a value as a number in the parameter's unit ("150–300"), or as it was written. */
void sweep_parameter_label(const struct sweep_plot_parameter *parameter, size_t value,
			   bool with_unit, char label[SWEEP_LABEL_MAX]);
/* Returns true if `text` names that value. A number or range without a unit, such as 150-300, may
 * be in milliseconds or in the parameter's unit. */
bool sweep_parameter_matches(const struct sweep_plot_parameter *parameter, size_t value,
			     const char *text);

#endif
