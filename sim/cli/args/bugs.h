/* The planted bugs that --bug options name. */
#ifndef SIM_CLI_BUGS_H
#define SIM_CLI_BUGS_H

#include "sim/cli/args/cli.h"

enum { BUG_LIST_MAX = 32 };

struct bug_list {
	const char *names[BUG_LIST_MAX]; /* Borrowed from the command line. */
	unsigned count;
};

/* The parser of --bug: appends `name` to a list, or fails if the list is full. See values.h. */
bool bug_list_add(void *target, const char *name, char complaint[COMPLAINT_MAX]);
#define PARSE_BUG(member) FLAG_PARSER(bug_list_add, struct bug_list, member)

/* Enables the bugs in `scenario` and returns STATUS_GO_ON. If its protocols lack one of them,
 * prints the valid names and returns STATUS_UNUSABLE. */
int bug_list_enable(const struct bug_list *list, struct scenario *scenario);

/* Reports that the scenario has no such bug, with the nearest name. Returns STATUS_UNUSABLE. */
int bug_report_unknown(const struct scenario *scenario, const char *name);

#endif
