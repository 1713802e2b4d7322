/* Performs a sweep for `ordeal sweep` and `ordeal compare`: its database, runs, report and files.
 */
#ifndef SIM_CLI_SWEEP_PERFORM_H
#define SIM_CLI_SWEEP_PERFORM_H

#include "sim/cli/commands/sweep_points.h"
#include "sim/cli/print/reports.h"
#include "sim/search/database/totals.h"

/* The strings are borrowed from the command line. */
struct sweep_task {
	/* The scenario in a command that reproduces a run. NULL means the one in the results. */
	const char *file;
	struct sweep_arguments arguments;
	struct sweep_plan plan;
	struct fuzz_options search;
	const char *out, *directory, *database; /* Each may be NULL. */
	bool resumes, column, plots_off, viewer;
	int findings_exit; /* -1 if the option is absent. */
	struct reports reports;
};

/* Performs the task's plan, which sweep_plan_validate() has accepted. `command` and `shorts` are
 * part of the default directory's name. Returns an exit status. */
int sweep_task_perform(struct sweep_task *task, const char *command,
		       const struct short_options *shorts);
/* Completes the reports that reports_begin() has opened. Returns the command's exit status. */
int sweep_task_end_reports(struct sweep_task *task, const char *name, int status);

#endif
