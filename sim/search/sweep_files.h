/* The files of a sweep's directory, made from its database: table, scenario, plots and index. */
#ifndef SIM_SEARCH_SWEEP_FILES_H
#define SIM_SEARCH_SWEEP_FILES_H

#include "sim/results/sweep/sweep_plots.h"
#include "sim/search/database/database_sweep.h"

#define SWEEP_DATABASE_FILE "sweep.db"

/* The comments of the saved scenario.yaml. Each has any number of lines, or is NULL. */
struct sweep_comments {
	const char *command, *setup, *notes;
};

/* Returns the value for sweep_header.plots. `column` selects the plot width, and `off` disables
 * plotting. The caller frees the string. */
char *sweep_files_encode_plots(const struct sweep_plot_request *plots, unsigned count, bool column,
			       bool off, const struct sweep_comments *comments);

/* Prints a sweep as a file: the `text` of sweep_emit(), and its plots. `from` is as for
 * scenario_text_save(). */
void sweep_files_print_scenario(FILE *out, const char *text, const char *from,
				const struct sweep_plot_request *plots, unsigned plot_count);

/* Creates `directory`, and checks that the results would replace no file of the user's. `input` is
 * the command's scenario file, or NULL. Returns STATUS_GO_ON or STATUS_UNUSABLE. */
int sweep_files_prepare(const char *directory, const char *input);

enum sweep_detail { SWEEP_ONLY_PATHS, SWEEP_SUMMARY, SWEEP_VERBOSE };

/* Writes sweep.csv and the scenario into `directory`, and the plots if all runs are recorded.
 * Earlier plots are retired if the table changes. Prints a summary and the paths to `log` unless it
 * is NULL. Returns STATUS_HELD or STATUS_UNUSABLE. */
int sweep_files_write(struct database *database, const char *directory, const char *input,
		      FILE *log, enum sweep_detail detail);

/* Likewise for databases from elsewhere. It keeps the results of another sweep. */
int sweep_files_merge(struct database *database, const char *directory, FILE *log, bool verbose);

#endif
