/* The metric that `ordeal worst` makes as bad as possible. */
#ifndef SIM_SEARCH_WORST_OBJECTIVE_H
#define SIM_SEARCH_WORST_OBJECTIVE_H

#include "sim/results/metrics/metrics.h"
#include "sim/results/metrics/statistic.h"
#include "sim/results/sweep/quantity.h"
#include "sim/search/worst/fault_set.h"

struct objective {
	char name[METRIC_COLUMN_SIZE], title[2 * METRIC_COLUMN_SIZE];
	enum quantity_kind kind;
	const char *censored_by;         /* As in struct sweep_metric. */
	const struct run_figure *figure; /* NULL for a protocol's metric, which has `column`. */
	struct metric_column column;
	bool less_is_worse;
	bool needs_whole_run; /* A run that stops early may lack it. */
};

/* Finds a column of runs.csv, also with dashes, or a latency without its prefix, as in "p99". */
bool objective_find(struct objective *objective, const char *name,
		    const struct metric_columns *columns);
/* Returns a run's value, which is NAN if it is absent. */
struct bounded objective_value(const struct objective *objective, const struct metrics *metrics);
/* Returns a number from 0 up that is higher for a worse run. */
double objective_score(const struct objective *objective, const struct metrics *metrics);
/* Returns the score of a system that does nothing from the faults' start until `end`, or INFINITY.
 */
double objective_saturation(const struct objective *objective, const struct fault_space *space,
			    nanoseconds end);

#endif
