/* Entries of plots.json that releases before 2.0.0 have written. They keep their meaning. */
#ifndef SIM_RESULTS_STORED_PLOTS_H
#define SIM_RESULTS_STORED_PLOTS_H

#include "sim/results/sweep/reference.h"

/* Like reference_parse(), but it also accepts an ambiguous file, as those releases did. */
bool stored_plot_reference(const char *text, const struct plot_spec *spec,
			   struct reference *reference, char error[SWEEP_PLOT_ERROR_MAX]);

/* The member "format" of a new entry. An entry without it has the format 0. */
enum { PLOT_FORMAT = 3 };

/* Returns the specification `text` of an entry, with the names that select the same values now.
 * The caller frees it. */
char *stored_plot_spec(const char *text, json_int_t format,
		       const struct metric_columns *protocol_metrics);

#endif
