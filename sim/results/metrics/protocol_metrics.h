/*
 * The metrics that protocols define (struct protocol_metric). A metric is identified by its CSV
 * column, such as protocol.handover_ns. The column also encodes the unit, so a table can be plotted
 * without the plug-in that wrote it.
 */
#ifndef SIM_RESULTS_PROTOCOL_METRICS_H
#define SIM_RESULTS_PROTOCOL_METRICS_H

#include "sim/results/metrics/breakdown.h"

enum { METRIC_COLUMNS_MAX = 64, METRIC_COLUMN_SIZE = METRIC_NAME_MAX + 20 };

/* A list of distinct metrics. It starts zeroed. */
struct metric_columns {
	unsigned count;
	struct metric_column {
		char name[METRIC_NAME_MAX + 1];
		uint8_t unit; /* enum metric_unit */
	} list[METRIC_COLUMNS_MAX];
	/* In the layout of a table: the regions and operation types, whose columns follow. */
	struct class_list classes;
	/* Of a table with rows of version 1. Bit N is about row N of stored_names. */
	struct {
		uint64_t present; /* Some run has the former value. */
		/* Some such run, or the whole table, lacks the successor. The two may differ. */
		uint64_t unmatched;
		uint64_t superseded; /* Some run has the successor in its own column. */
	} former;
};

/* Returns the index of `column`, after appending it if it is new. Returns METRIC_COLUMNS_MAX if it
 * is new and the list is full. */
unsigned metric_columns_add(struct metric_columns *columns, const struct metric_column *column);
/* Appends the metrics of the scenario's protocols, and its classes. Returns false if they do not
 * all fit. */
bool metric_columns_add_scenario(struct metric_columns *columns, const struct scenario *scenario);
/* Appends the metrics and classes that a CSV header names. */
void metric_columns_add_header(struct metric_columns *columns, const char *header);
/* Stores the name of the metric's CSV column in `text`, and returns it. */
const char *metric_column_text(const struct metric_column *column, char text[METRIC_COLUMN_SIZE]);

/* The values of one run. A value is NAN if the metric has no sample and is not a sum. */
struct protocol_metrics {
	struct metric_columns columns;
	double values[METRIC_COLUMNS_MAX];
	double counts[METRIC_COLUMNS_MAX];      /* Of the samples. */
	uint8_t statistics[METRIC_COLUMNS_MAX]; /* enum metric_statistic */
};

/* Computes the values of a finished run. Groups that have the same metric pool their samples. */
void protocol_metrics_collect(const struct world *world, struct protocol_metrics *metrics);
/* The same for one bucket of the run's load series, unless `bucket` is negative. */
void protocol_metrics_collect_in(const struct world *world, int bucket,
				 struct protocol_metrics *metrics);
/* Returns the run's value of a metric, or NAN. */
double protocol_metrics_get(const struct protocol_metrics *metrics,
			    const struct metric_column *column);

#endif
