/* The result of `ordeal explore`: for people, as JSON, and as test cases. */
#ifndef SIM_CLI_EXPLORED_H
#define SIM_CLI_EXPLORED_H

#include "sim/cli/print/reports.h"
#include "sim/explore/explore.h"

struct explored {
	const struct scenario *scenario;
	const struct exploration *result;
	const char *file;   /* The saved scenario, or NULL. */
	const char *folder; /* Its results, or NULL. */
	const char *viewer; /* Its trace viewer, or NULL. */
	double cpu_seconds;
	bool verbose;
};

/* Also records the verdict line. */
void explored_print(FILE *out, const struct explored *explored, bool allows_unknown);
void explored_print_json(FILE *out, const struct explored *explored);
/* Adds one case, named "explore". */
void explored_report(struct reports *reports, const struct explored *explored);

#endif
