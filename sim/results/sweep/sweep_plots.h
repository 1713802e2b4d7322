/*
 * Plots of a parameter sweep, computed from the sweep.csv in its folder. Each plot is described by
 * a one-line specification such as "failover vs election_timeout by nodes"; see plot_spec.h.
 */
#ifndef SIM_RESULTS_SWEEP_PLOTS_H
#define SIM_RESULTS_SWEEP_PLOTS_H

#include <jansson.h>

#include "sim/results/metrics/protocol_metrics.h"
#include "sim/results/metrics/run_series.h"
#include "sim/results/plots/plots.h"

enum { SWEEP_PLOT_ERROR_MAX = 2000 };

/* In a sweep's scenario.yaml, this comment precedes the ID of the build that made the runs. */
#define SWEEP_BUILD_COMMENT "# Build: "
/* This one precedes each note that a reader needs to interpret the results. */
#define SWEEP_NOTE_COMMENT "# Note: "
/* A comparison also has its command, and lines of the form "LABEL: TEXT" with its setup. */
#define SWEEP_COMMAND_COMMENT "# Command: "
#define SWEEP_SETUP_COMMENT   "# Setup: "

/* A varied scenario key, named as its column in sweep.csv, with its values as text. */
struct sweep_plot_parameter {
	const char *key;
	const char *const *values;
	size_t value_count;
	const char *title; /* Static. If it is NULL, the key determines the title. */
};

struct sweep_plot_request {
	const char *spec;
	/* A relative `reference=` file is looked up here. NULL means the working directory. */
	const char *directory;
	bool is_stored; /* It keeps the meaning of stored_plots.h. */
};

/* Returns `spec` with a relative `reference=` file placed below `directory`. The caller frees it.
 */
char *sweep_plots_move_reference(const char *spec, const char *directory);

/* Checks the specifications against the parameters, and reads their reference files. Call it before
 * the sweep runs. Returns the index of the first invalid request, with a message in `error`, or
 * `count` if all are valid. Adds the needs of the plots to `*series`. */
size_t sweep_plots_check(const struct sweep_plot_request *requests, size_t count,
			 const struct sweep_plot_parameter *parameters, size_t parameter_count,
			 const struct metric_columns *metrics, struct series_request *series,
			 char error[SWEEP_PLOT_ERROR_MAX]);

/* Renders the plots into `folder`, which folder_open() has opened and which contains sweep.csv.
 * The specifications are saved in its plots.json. Without requests, the saved plots are rendered
 * again, or default plots if none are saved. Prints warnings to `log` unless it is NULL, and
 * with `lists_files` a line per plot. If the table lacks runs, the log and the captions say so.
 * Returns PLOTS_UNWRITTEN with `folder->error` if an input is invalid or a write fails. */
enum plots_outcome sweep_plots_draw(struct folder *folder,
				    const struct sweep_plot_request *requests, size_t count,
				    bool column, FILE *log, bool lists_files);

/* Lets the next reading of the table, such as for its summary, also serve sweep_plots_draw(). */
void sweep_plots_announce(const char *folder, const struct sweep_plot_request *requests,
			  size_t count);

/* Prints the warnings about the measurements of the sweep in `folder`, as sweep_plots_draw() does.
 * The further lines of a warning are indented. */
void sweep_plots_warn(const char *folder, FILE *log);

/* Returns the alternatives of a pattern for plots.json and the files of the plots that it lists, as
 * in "plots.json|latency.@(svg|png)". The caller frees them. */
char *sweep_plots_members(const char *folder);

/* Returns a new list of the plots that are saved in `folder`: objects with a "name" and a "spec".
 * Returns NULL with a message if its plots.json is invalid. */
json_t *sweep_plots_saved(const char *folder, char error[SWEEP_PLOT_ERROR_MAX]);

#endif
