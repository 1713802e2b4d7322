/*
 * What a CI is told of a command that judges many things: --junit, --tap and --allow-unknown.
 *
 * A command has a `struct reports reports` among its settings and REPORT_FLAGS among its options.
 * It begins them before its first run, so that a place that cannot be written to is known at once;
 * adds a case for each thing that was judged; and ends them, whatever has happened since.
 */
#ifndef SIM_CLI_REPORTS_H
#define SIM_CLI_REPORTS_H

#include "sim/results/io/cases.h"
#include "sim/results/io/folder.h"

enum report_format { REPORT_JUNIT, REPORT_TAP, REPORTS };

struct reports {
	const char *path[REPORTS]; /* "-": standard output; NULL: not wanted */
	bool allow_unknown;        /* what is inconclusive counts as held */
	struct cases cases;
	FILE *file[REPORTS];
	struct folder folder[REPORTS];
};

#define REPORT_FLAGS REPORT_FLAGS_IN(reports)
#define REPORT_FLAGS_IN(reports)                                                                   \
	{"junit", "FILE",                                                                          \
	 "write a JUnit XML report, in which violated, unmet and inconclusive cases fail; "        \
	 "`-` prints it instead of the normal output",                                             \
	 .at = offsetof(struct settings, reports.path[REPORT_JUNIT])},                             \
		{"tap", "FILE", "like --junit, in the Test Anything Protocol (TAP)",               \
		 .at = offsetof(struct settings, reports.path[REPORT_TAP])},                       \
	{                                                                                          \
		"allow-unknown", NULL,                                                             \
			"count inconclusive runs as passed, in reports and in the exit status",    \
			.at = offsetof(struct settings, reports.allow_unknown)                     \
	}

/* Is one of them printed, so that nothing else may be? */
bool reports_printed(const struct reports *);
/* Opens the reports. `documents` is the number of other outputs that need stdout for themselves.
 * Returns STATUS_GO_ON, or STATUS_UNUSABLE after printing an error. */
int reports_begin(struct reports *, int documents);
void reports_add(struct reports *, const struct one_case *);
/* An error: of `group`, not all could be run or judged, and it ended with this status. It says what
 * was complained about last. */
#define RUNS_CASE "runs"
void reports_add_trouble(struct reports *, const char *group, int status, nanoseconds simulated);
/* Writes them. STATUS_HELD, or complained about. */
int reports_end(struct reports *);

#endif
