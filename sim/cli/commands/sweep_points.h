/* Reads and validates a sweep for `ordeal sweep` and `ordeal lint`. */
#ifndef SIM_CLI_SWEEP_POINTS_H
#define SIM_CLI_SWEEP_POINTS_H

#include "sim/results/sweep/sweep_plots.h"
#include "sim/scenario/sweep.h"

struct sweep_arguments {
	struct setting_list set;
	const char *varied[SWEEP_PARAMETERS_MAX]; /* The arguments of --vary. */
	unsigned varied_count;
	const char *plots[SWEEP_PLOTS_MAX]; /* The arguments of --plot, which replace the file's. */
	unsigned plot_count;
	bool has_seeds;
	uint64_t seeds[2];
};

/* It starts zeroed, and sweep_plan_free() releases it. */
struct sweep_plan {
	struct sweep sweep; /* After validation it has seeds. */
	char *name;         /* The scenario's name at the first point. */
	char *columns;      /* The first line of sweep.csv. */
	struct sweep_plot_request plots[SWEEP_PLOTS_MAX];
	unsigned plot_count;
	char *directory;               /* Of the file. */
	struct metric_columns metrics; /* The protocol metrics of all points. */
	struct series_request series;
	nanoseconds longest; /* The longest measured interval of any point. */
};

/* Reads the file or shipped scenario `argument`. `arguments` must outlive the plan. Returns false
 * after printing the errors. */
bool sweep_plan_read(struct sweep_plan *plan, const char *argument,
		     struct sweep_arguments *arguments);
/* Validates every point and plot, and completes the plan. Prints each distinct error or warning
 * once, with the points that have it. Warnings go to `warnings`. Returns false after an error. */
bool sweep_plan_validate(struct sweep_plan *plan, const struct sweep_arguments *arguments,
			 FILE *warnings);
void sweep_plan_free(struct sweep_plan *plan);

#endif
