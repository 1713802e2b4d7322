/* Prints the evidence for one failed run. `run`, `fuzz` and `merge` share it. All of it comes from
 * the run's result folder, so it agrees with the trace and the viewer there. */
#ifndef SIM_CLI_PRINT_RUN_REPORT_H
#define SIM_CLI_PRINT_RUN_REPORT_H

#include <stdbool.h>
#include <stdio.h>

struct run_report {
	const char *folder; /* The results of the run. */
	const char *margin; /* The start of each line. */
	bool from_zero;     /* See sim/base/node_names.h. */
	bool is_program;    /* The nodes run in other processes. */
	bool is_verbose;    /* The report has no word limit. */
	bool omits_tasks;   /* The caller prints the stacks of blocked tasks. */
};

/* Prints the lines that follow the message of the failure, and the paths of the run's files. */
void run_report_print(FILE *out, const struct run_report *report);

#endif
