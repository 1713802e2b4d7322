/* `ordeal report --compare`: saves results as a sweep, which the code of `compare` then shows. */
#ifndef SIM_RESULTS_REPORT_COMPARE_H
#define SIM_RESULTS_REPORT_COMPARE_H

#include "sim/results/formats/compared.h"
#include "sim/results/sweep/sweep_plots.h"

/* Names the results, writes their sweep and its plots into `directory`, and prints its table. Any
 * `requests` replace the default plot. Returns an exit status. */
int report_compare(struct compared *list, unsigned count, const char *directory,
		   const struct sweep_plot_request *requests, size_t request_count, bool column);

#endif
