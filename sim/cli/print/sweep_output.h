/* The report of a sweep, made from its database by `ordeal sweep` and `merge`. */
#ifndef SIM_CLI_SWEEP_OUTPUT_H
#define SIM_CLI_SWEEP_OUTPUT_H

#include <jansson.h>

#include "sim/cli/print/reports.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/search/database/database_sweep.h"

/* The outcome of a sweep's recorded runs. */
struct sweep_result {
	int status;                /* The enum exit_status that they imply. */
	bool killed;               /* A worker was killed. */
	struct advice_topic topic; /* The most severe problem. */
	char *reason;              /* For the verdict line. */
	json_t *document; /* The members of --json, except for the status and the points. */
};

/* Prints each distinct failure and condition to `out` unless it is NULL, and adds them to
 * `reports`. `planned` is the number of runs to expect. The caller passes the result to
 * sweep_result_free(). */
struct sweep_result sweep_output_report(struct database *database, uint64_t planned,
					struct known_findings *known, struct reports *reports,
					FILE *out, bool verbose);
void sweep_result_free(struct sweep_result *result);

#endif
