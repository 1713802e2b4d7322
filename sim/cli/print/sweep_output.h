/* The report of a sweep, made from its database by `ordeal sweep` and `merge`. */
#ifndef SIM_CLI_SWEEP_OUTPUT_H
#define SIM_CLI_SWEEP_OUTPUT_H

#include "sim/cli/print/reports.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/search/database/database_sweep.h"

/* Prints each distinct failure and the totals to `out` unless it is NULL, and adds them to
 * `reports`. `planned` is the number of runs to expect. Returns the status that the recorded runs
 * imply, and sets `*killed` if a worker was killed. Offers each problem to `topic`. */
int sweep_output_report(struct database *database, uint64_t planned, struct known_findings *known,
			struct reports *reports, FILE *out, bool *killed,
			struct advice_topic *topic);

#endif
