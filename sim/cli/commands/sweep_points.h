/* Reads and validates a sweep for the commands that take one. */
#ifndef SIM_CLI_SWEEP_POINTS_H
#define SIM_CLI_SWEEP_POINTS_H

#include "sim/base/text_buffer.h"
#include "sim/cli/args/experiment.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/scenario/sweep.h"

struct sweep_arguments {
	struct setting_list set;
	const char *varied[SWEEP_PARAMETERS_MAX]; /* The arguments of --vary. */
	unsigned varied_count;
	const char *plots[SWEEP_PLOTS_MAX]; /* The arguments of --plot, which replace the file's. */
	unsigned plot_count;
	/* See struct experiment_request. */
	const struct contenders *contenders;
	bool never_restarts;
	bool compares_versions; /* The contenders are the base and the new version. */
	bool has_seeds;
	uint64_t seeds[2];
};

/* The parsers of --vary, --plot and --seeds. See values.h. */
bool sweep_parse_vary(void *target, const char *value, char complaint[COMPLAINT_MAX]);
bool sweep_parse_plot(void *target, const char *value, char complaint[COMPLAINT_MAX]);
bool sweep_parse_seeds(void *target, const char *value, char complaint[COMPLAINT_MAX]);
#define PARSE_SWEEP(option, member)                                                                \
	FLAG_PARSER(sweep_parse_##option, struct sweep_arguments, member)

/* It starts zeroed, and sweep_plan_free() releases it. */
struct sweep_plan {
	struct experiment experiment;
	struct text notes;  /* Lines that a reader needs to interpret the results. */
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

/* Expands the scenario `argument` and its options into `plan->experiment`. Returns false after
 * printing an error. */
bool sweep_plan_expand(struct sweep_plan *plan, const char *argument,
		       const struct sweep_arguments *arguments, const struct short_options *shorts);
/* Reads the sweep of `plan->experiment`. Returns false after printing the errors. */
bool sweep_plan_read(struct sweep_plan *plan);
/* Validates every point and plot, and completes the plan. Prints each distinct error or warning
 * once, with the points that have it. Warnings go to `warnings`. Returns false after an error. */
bool sweep_plan_validate(struct sweep_plan *plan, const struct sweep_arguments *arguments,
			 FILE *warnings);
void sweep_plan_free(struct sweep_plan *plan);

#endif
