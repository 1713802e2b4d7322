/* Combines the verdicts of the scenarios of `ordeal run` into its verdict line. */
#ifndef SIM_CLI_SUMMARY_RUN_VERDICTS_H
#define SIM_CLI_SUMMARY_RUN_VERDICTS_H

#include <stdio.h>

/* It starts as zeros, except for `planned`. */
struct run_verdicts {
	unsigned planned, added; /* Numbers of scenarios. */
	unsigned passed, allowed, failed, printed;
	int status;          /* The enum exit_status of the most important scenario, ... */
	char *name, *reason; /* ... and its name and reason. Owned. */
};

/* Call it before a scenario's summary. It prints a blank line after an earlier one. */
void run_verdicts_separate(struct run_verdicts *verdicts, FILE *out);
/* Takes over `reason`. `is_allowed` means that --allow-unknown accepts an inconclusive result. With
 * several scenarios, prints a row to `out` unless that is NULL. */
void run_verdicts_add(struct run_verdicts *verdicts, const char *name, int status, bool is_allowed,
		      char *reason, FILE *out);
/* Records the verdict line, unless no scenario ran, or `is_quiet` and all passed silently. `status`
 * is the command's. Frees the members. */
void run_verdicts_end(struct run_verdicts *verdicts, int status, bool is_quiet);

#endif
