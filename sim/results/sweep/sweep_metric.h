/* The columns of sweep.csv that a plot can show. */
#ifndef SIM_RESULTS_SWEEP_METRIC_H
#define SIM_RESULTS_SWEEP_METRIC_H

#include <stddef.h>

#include "sim/results/metrics/protocol_metrics.h"
#include "sim/results/sweep/quantity.h"

struct sweep_metric {
	const char *name;  /* The column, without the suffix _ns of a duration. */
	const char *title; /* For an axis, without a unit. */
	enum quantity_kind kind;
	/* The column that marks a value as a lower bound, or NULL. It is a flag, or it is
	 * deadline_ns, which censors the values that reach it. */
	const char *censored_by;
	const char *column; /* NULL if it follows from the name. */
	/* If not NULL, the metric comes from SWEEP_SERIES_COLUMN: the key for sweep_cell_read(). */
	const char *series_key;
	bool whole_series; /* The plot needs the series itself, not one value for each run. */
	struct operation_class only; /* If it has a name, the metric covers only this class. */
};

extern const struct sweep_metric sweep_metrics[];
extern const size_t sweep_metric_count;

/* The column of the metrics that come from metrics_series_json(). */
#define SWEEP_SERIES_COLUMN "series"

enum { SWEEP_METRIC_COLUMN_MAX = CLASS_COLUMN_SIZE };
/* Stores the metric's column name in `column`, and returns it. */
const char *sweep_metric_column(const struct sweep_metric *metric,
				char column[SWEEP_METRIC_COLUMN_MAX]);

/* Finds a metric by its name or its column. Returns NULL if there is none. */
const struct sweep_metric *sweep_metric_find(const char *name);

/* Returns the PATH_PARTS metrics that add up to `metric`, or NULL if it has no breakdown. */
const struct sweep_metric *sweep_metric_parts(const struct sweep_metric *metric);

/* These have no column, because they are computed from a run's series. */
enum { SWEEP_DERIVED_METRICS = 3 };
extern const struct sweep_metric sweep_derived_metrics[SWEEP_DERIVED_METRICS];

/* Returns the enum class_metric that measures the same for a class, or CLASS_METRICS. */
unsigned sweep_metric_of_class(const struct sweep_metric *metric);

/* A protocol's or a class's metric with the storage for its texts. It must not be copied. */
struct sweep_protocol_metric {
	struct sweep_metric metric;
	char name[CLASS_COLUMN_SIZE], title[CLASS_COLUMN_SIZE], column[CLASS_COLUMN_SIZE];
};

/* Finds a protocol's or a class's metric among `columns` by its name or its column. Returns a
 * pointer into `storage`, or NULL if there is none. */
const struct sweep_metric *sweep_metric_find_in(const struct metric_columns *columns,
						const char *name,
						struct sweep_protocol_metric *storage);

#endif
