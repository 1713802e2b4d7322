/* Writes the viewer page of a saved run, for `ordeal report`, `view` and `run --viewer`. */
#ifndef SIM_CLI_REPORT_VIEWER_H
#define SIM_CLI_REPORT_VIEWER_H

#include "sim/cli/args/cli.h"
#include "sim/results/html/viewer.h"

/* The complaint of a command that was asked for a page, in a build without the viewer. */
#define VIEWER_LEFT_OUT                                                                            \
	"this build has no trace viewer, because d3 was not installed; run `make deps`, then "     \
	"`make`"

/* Parses the value of --from or --to: an event number, or a time with a unit. */
bool report_viewer_parse_bound(void *target, const char *value, char complaint[COMPLAINT_MAX]);
#define PARSE_VIEWER_BOUND(member)                                                                 \
	FLAG_PARSER(report_viewer_parse_bound, struct viewer_bound, member)

/* Writes run.html into a run's folder, and prints its path to `log` unless that is NULL. If the
 * trace lacks the events, it repeats the run, or does nothing without `may_repeat`. A run whose
 * code named_code.h forbids is an error. Returns an exit status, after printing any error. */
int report_viewer_write(const char *path, const struct viewer_options *options, bool may_repeat,
			FILE *log);
/* Prints the command that repeats the run of a folder with its code, and writes a page. */
void report_viewer_print_command(FILE *out, const char *folder);

#endif
