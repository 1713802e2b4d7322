/* Performs a sweep for `ordeal sweep` and `ordeal compare`: its database, runs, report and files.
 */
#ifndef SIM_CLI_SWEEP_PERFORM_H
#define SIM_CLI_SWEEP_PERFORM_H

#include "sim/cli/commands/sweep_points.h"
#include "sim/cli/print/reports.h"
#include "sim/cli/print/sweep_output.h"
#include "sim/results/metrics/judgement.h"
#include "sim/search/database/totals.h"

/* Replaces the summary of a sweep, which then cannot be resumed. */
struct sweep_extension {
	void *context;       /* The first argument of the functions. */
	const char *options; /* They are part of the default directory's name. */
	void (*observe)(void *context, uint64_t point, const struct run_record *record);
	/* Prints to `out` unless it is NULL, writes its files, and may change the result. */
	void (*report)(void *context, const char *directory, FILE *out,
		       struct sweep_result *result);
};

/* The strings are borrowed from the command line. */
struct sweep_task {
	/* The scenario in a command that reproduces a run. NULL means the one in the results. */
	const char *file;
	struct sweep_arguments arguments;
	struct sweep_plan plan;
	struct fuzz_options search;
	const char *out, *directory, *database; /* Each may be NULL. */
	const char *command, *setup;            /* Of a comparison, for its page; otherwise NULL. */
	bool resumes, column, plots_off, viewer, verbose, json;
	int findings_exit; /* -1 if the option is absent. */
	struct reports reports;
	const struct sweep_extension *extension; /* Or NULL. */
};

#define SWEEP_OUTPUT_FLAGS                                                                         \
	{"verbose", NULL,                                                                          \
	 "also print the whole setup, the definitions of the columns, and the path of each plot",  \
	 FLAG_PARSER(NULL, bool, task.verbose)},                                                   \
	{                                                                                          \
		"json", NULL,                                                                      \
			"print one JSON document instead, with each point's measurements and "     \
			"their intervals",                                                         \
			FLAG_PARSER(NULL, bool, task.json)                                         \
	}

/* Returns the stream for text, or NULL if the standard output has a document. */
FILE *sweep_task_text(const struct sweep_task *task);
/* Performs the task's plan, which sweep_plan_validate() has accepted. `command` and `shorts` are
 * part of the default directory's name. Returns an exit status. */
int sweep_task_perform(struct sweep_task *task, const char *command,
		       const struct short_options *shorts);
/* Completes the reports that reports_begin() has opened. Returns the command's exit status. */
int sweep_task_end_reports(struct sweep_task *task, const char *name, int status);

#endif
