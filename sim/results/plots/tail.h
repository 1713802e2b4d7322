/* The latency tail of all seeds of a result. An unsuccessful operation never leaves the tail, so a
 * curve with such operations ends flat at the client timeout. */
#ifndef SIM_RESULTS_TAIL_H
#define SIM_RESULTS_TAIL_H

#include "sim/results/plots/compare.h"

/* Renders the plot `tail` into an open folder. The caption names the result by its folder, and
 * gives the ID of the `build` that simulated it. */
enum plots_outcome tail_draw(struct folder *folder, const struct pooled *pooled, const char *build,
			     bool column, FILE *log);
/* Likewise with a curve for each result. */
enum plots_outcome tail_draw_each(struct folder *folder, const struct compared *list,
				  unsigned count, bool column, FILE *log);

#endif
