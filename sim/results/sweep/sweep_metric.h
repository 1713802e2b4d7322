/* The columns of sweep.csv that a plot can show. */
#ifndef SIM_RESULTS_SWEEP_METRIC_H
#define SIM_RESULTS_SWEEP_METRIC_H

#include <stddef.h>

#include "sim/results/metrics/protocol_metrics.h"
#include "sim/results/sweep/quantity.h"

/* Operations can be split by each enum dimension, by period and by outcome. */
enum { SPLIT_PERIOD = DIMENSIONS, SPLIT_OUTCOME, SPLITS };
extern const char *const split_names[SPLITS];

/* Each operation has one of the first three outcomes. SWEEP_UNREFUSED is a success or a timeout. */
enum call_outcome {
	SWEEP_SUCCESS,
	SWEEP_REFUSAL,
	SWEEP_TIMEOUT,
	SWEEP_UNREFUSED,
	SWEEP_ANY_OUTCOME
};
extern const char *const sweep_outcome_names[SWEEP_ANY_OUTCOME];
/* Returns SWEEP_ANY_OUTCOME for NULL and for an unknown name. */
enum call_outcome sweep_outcome_named(const char *name);

/* A subset of the operations: a region, a type, a valid period and an outcome, each NULL for any.
 */
struct sweep_filter {
	const char *of[SPLITS];
	bool is_former; /* The metric has its definition of version 1: see stored_names.h. */
};

static inline unsigned sweep_filter_count(struct sweep_filter filter)
{
	unsigned count = 0;

	for (unsigned split = 0; split < SPLITS; split++)
		count += filter.of[split] != NULL;
	return count;
}

struct sweep_metric {
	const char *name;  /* The column, without the suffix _ns of a duration. */
	const char *title; /* For an axis, without a unit. */
	enum quantity_kind kind;
	/* The column that marks a value as a lower bound, or NULL. It is a flag, or it is
	 * deadline_ns, which censors the values that reach it. */
	const char *censored_by;
	const char *column; /* Of a protocol's metric; otherwise NULL. */
	/* If not NULL, the metric comes from SWEEP_SERIES_COLUMN: the key for sweep_cell_read(). */
	const char *series_key;
	bool whole_series; /* The plot needs the series itself, not one value for each run. */
	struct sweep_filter only; /* The subset that the prefixes of its name select. */
	size_t prefix_length;     /* The length of these prefixes, including FORMER_PREFIX. */
	const char *requested;    /* The name that the user wrote, if it differs; or NULL. */
};

/* Returns the name without its prefixes, or the column of a protocol's metric. */
static inline const char *sweep_metric_base(const struct sweep_metric *metric)
{
	return metric->column ? metric->column : metric->name + metric->prefix_length;
}

/* Returns true for the built-in metric with this name, or for its former definition. */
bool sweep_metric_is(const struct sweep_metric *metric, const char *name);
/* Returns true for the length of an outage, whose statistic is that of outage_summary_of(). */
bool sweep_metric_is_outage(const struct sweep_metric *metric);
/* Selects the outcome that a latency implies, unless `filter` has one: the successes and timeouts,
 * or for a former metric all operations. It turns the former p99 into the latency_p99 of the
 * successes, and returns any other name unchanged. */
const char *sweep_metric_expand(const char *name, struct sweep_filter *filter);

extern const struct sweep_metric sweep_metrics[];
extern const size_t sweep_metric_count;

/* The column of the metrics that come from metrics_series_json(). */
#define SWEEP_SERIES_COLUMN "series"

enum { SWEEP_METRIC_COLUMN_MAX = 256 };
/* Stores the metric's column name in `column`, and returns it. */
const char *sweep_metric_column(const struct sweep_metric *metric,
				char column[SWEEP_METRIC_COLUMN_MAX]);

/* Finds a metric by its name or its column. Returns NULL if there is none. */
const struct sweep_metric *sweep_metric_find(const char *name);

/* Returns the PATH_PARTS metrics that add up to `metric`, or NULL if it has no breakdown. */
const struct sweep_metric *sweep_metric_parts(const struct sweep_metric *metric);

/* These have no column, because they are computed from a run's series. */
enum { SWEEP_DERIVED_METRICS = 4 };
extern const struct sweep_metric sweep_derived_metrics[SWEEP_DERIVED_METRICS];

/* Stores the column that has the metric for this subset. Returns false if tables have none. */
bool sweep_metric_column_of(const struct sweep_metric *metric, struct sweep_filter filter,
			    char column[SWEEP_METRIC_COLUMN_MAX]);

/* A metric that is not in sweep_metrics, with the storage for its texts. It must not be copied. */
struct sweep_protocol_metric {
	struct sweep_metric metric;
	char name[SWEEP_METRIC_COLUMN_MAX], title[SWEEP_METRIC_COLUMN_MAX],
		column[CLASS_COLUMN_SIZE];
	char values[SPLITS][CLASS_NAME_MAX + 1], requested[SWEEP_METRIC_COLUMN_MAX];
};

/* Finds a protocol's metric among `columns`. Returns a pointer into `storage`, or NULL. */
const struct sweep_metric *sweep_metric_of_protocol(const struct metric_columns *columns,
						    const char *name,
						    struct sweep_protocol_metric *storage);
/* Returns true if the table's latencies cannot omit the refusals, because they were not recorded.
 */
bool sweep_metric_counts_refusals(const struct metric_columns *columns);
/* Also finds a built-in metric, which hides a protocol's, any percentile, a name of version 1, or a
 * metric with prefixes such as region.east.period.during.latency_mean. If the table has a metric
 * only with its former definition, that one is returned, under its own name and title. */
const struct sweep_metric *sweep_metric_find_in(const struct metric_columns *columns,
						const char *name,
						struct sweep_protocol_metric *storage);

#endif
