/* The report of one failed run. `run`, `fuzz`, `merge` and `explore` share it. */
#ifndef SIM_CLI_PRINT_RUN_REPORT_H
#define SIM_CLI_PRINT_RUN_REPORT_H

#include <jansson.h>
#include <stdio.h>

struct run_report {
	const char *folder;  /* The results of the run, or NULL if it has none. */
	const char *message; /* The full message of the failure. */
	bool from_zero;      /* See sim/base/node_names.h. */
	bool is_program;     /* The nodes run in other processes. */
	bool is_verbose;     /* The report has the full message and the full story. */
	bool omits_steps;    /* The report has only its sentence. */
	bool omits_tasks;    /* The caller prints the stacks of blocked tasks. */
};

/* Prints the sentence of the failure, and its evidence. */
void run_report_print(FILE *out, const struct run_report *report);
/* Prints the paths of the run's files. */
void run_report_print_paths(FILE *out, const struct run_report *report);

#endif
