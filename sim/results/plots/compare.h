/* The plots that draw a curve for each of several results from their pooled totals. */
#ifndef SIM_RESULTS_COMPARE_H
#define SIM_RESULTS_COMPARE_H

#include "sim/results/formats/compared.h"
#include "sim/results/plots/plots.h"

/* Begins a script, and defines `results` and the array `names`. */
void compare_script_begin(const char *name, const struct compared *list, unsigned count,
			  bool column, FILE *out);
/* Ends a caption with the results' build ID, or with one for each result if they differ. */
void compare_caption_end(const struct compared *list, unsigned count, FILE *out);

/* Renders the plot `blocked` if the coordinators of every result crashed often enough. Otherwise it
 * writes nothing, and returns PLOTS_SKIPPED. */
enum plots_outcome blocked_draw(struct folder *folder, const struct compared *list, unsigned count,
				bool column, FILE *say);

#endif
