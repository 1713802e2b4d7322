/* The results of `ordeal worst`: its table, scenario files, limit and JSON. */
#ifndef SIM_CLI_WORST_REPORT_H
#define SIM_CLI_WORST_REPORT_H

#include "sim/cli/commands/sweep_perform.h"
#include "sim/search/worst/worst.h"

/* It starts with zeroed `measured`, and worst_report_free() releases it. */
struct worst_report {
	const struct worst_search *search;
	struct sweep_task *task;
	const char *limit_text; /* NULL if there is no limit. */
	double limit;
	struct worst_measured {
		size_t runs, count; /* All runs, and those that have the metric. */
		struct bounded *values;
		double availability; /* The sum over the runs. */
	} measured[WORST_CELLS_MAX];
};

/* The functions of a struct sweep_extension, whose context is the report. */
void worst_report_observe(void *context, uint64_t point, const struct run_record *record);
void worst_report_write(void *context, const char *directory, FILE *out,
			struct sweep_result *result);
void worst_report_free(struct worst_report *report);

/* Returns a name such as "raft, 1 crash", or only the system's. The caller frees it. */
char *worst_cell_name(const struct worst_search *search, uint64_t point, bool with_budget);

#endif
