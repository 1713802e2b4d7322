/* See sweep_metric.h. */
#include "sim/results/sweep/sweep_metric.h"

#include <stdio.h>
#include <string.h>

#include "sim/results/metrics/metrics.h"

const struct sweep_metric sweep_metrics[] = {
#define METRIC(id, name, member, type, quantity, title, censored_by, ...)                          \
	{name, title, QUANTITY_##quantity, censored_by, .column = NULL},
#include "sim/results/metrics/table.h"
	/* The other numeric columns of runs.csv. */
	{"p50", "p50 latency of successes", QUANTITY_DURATION, .column = NULL},
	{"p95", "p95 latency of successes", QUANTITY_DURATION, .column = NULL},
	{"p99", "p99 latency of successes", QUANTITY_DURATION, .column = NULL},
	{"max", "maximum latency of successes", QUANTITY_DURATION, .column = NULL},
	{"invoked", "invoked operations", QUANTITY_NUMBER, .column = NULL},
	{"ok", "successful operations", QUANTITY_NUMBER, .column = NULL},
	{"failed", "failed operations", QUANTITY_NUMBER, .column = NULL},
	{"unknown", "operations without an outcome", QUANTITY_NUMBER, .column = NULL},
	{"events", "events", QUANTITY_NUMBER, .column = NULL},
	{"faults_fired", "faults", QUANTITY_NUMBER, .column = NULL},
};
const size_t sweep_metric_count = sizeof(sweep_metrics) / sizeof(sweep_metrics[0]);

const char *sweep_metric_column(const struct sweep_metric *metric,
				char column[SWEEP_METRIC_COLUMN_MAX])
{
	if (metric->column)
		snprintf(column, SWEEP_METRIC_COLUMN_MAX, "%s", metric->column);
	else
		snprintf(column, SWEEP_METRIC_COLUMN_MAX, "%s%s", metric->name,
			 metric->kind == QUANTITY_DURATION ? "_ns" : "");
	return column;
}

const struct sweep_metric *sweep_metric_find(const char *name)
{
	char column[SWEEP_METRIC_COLUMN_MAX];

	for (size_t i = 0; i < sweep_metric_count; i++)
		if (!strcmp(name, sweep_metrics[i].name) ||
		    !strcmp(name, sweep_metric_column(&sweep_metrics[i], column)))
			return &sweep_metrics[i];
	return NULL;
}

const struct sweep_metric *sweep_metric_parts(const struct sweep_metric *metric)
{
	if (metric == &sweep_metrics[FIGURE_PATH_LATENCY])
		return &sweep_metrics[FIGURE_PATH_NETWORK];
	return metric == &sweep_metrics[FIGURE_TAIL_LATENCY] ? &sweep_metrics[FIGURE_TAIL_NETWORK]
							     : NULL;
}

const struct sweep_metric sweep_derived_metrics[SWEEP_DERIVED_METRICS] = {
	{"aborts", "aborted operations", QUANTITY_FRACTION, .series_key = "aborts"},
	{"utilization", "CPU utilization", QUANTITY_FRACTION, .series_key = "utilization"},
	{"disk_utilization", "disk utilization", QUANTITY_FRACTION,
	 .series_key = "disk_utilization"},
};

unsigned sweep_metric_of_class(const struct sweep_metric *metric)
{
	unsigned i = 0;

	while (i < CLASS_METRICS && metric != sweep_metric_find(class_metric_names[i]))
		i++;
	return i;
}

static const struct sweep_metric *find_class_metric(const struct class_list *classes,
						    const char *name,
						    struct sweep_protocol_metric *storage)
{
	for (unsigned i = 0; i < classes->count * CLASS_METRICS; i++) {
		const struct operation_class *which = &classes->list[i / CLASS_METRICS];
		unsigned metric = i % CLASS_METRICS;

		class_column(which, metric, storage->column);
		snprintf(storage->name, sizeof(storage->name), "%s.%s.%s",
			 dimension_names[which->dimension], which->name,
			 class_metric_names[metric]);
		if (strcmp(name, storage->column) != 0 && strcmp(name, storage->name) != 0)
			continue;
		storage->metric = *sweep_metric_find(class_metric_names[metric]);
		snprintf(storage->title, sizeof(storage->title), "%s, %s", storage->metric.title,
			 which->name);
		storage->metric.name = storage->name;
		storage->metric.title = storage->title;
		storage->metric.only = *which;
		storage->metric.column = storage->column;
		return &storage->metric;
	}
	return NULL;
}

const struct sweep_metric *sweep_metric_find_in(const struct metric_columns *columns,
						const char *name,
						struct sweep_protocol_metric *storage)
{
	static const enum quantity_kind kinds[] = {[METRIC_NUMBER] = QUANTITY_NUMBER,
						   [METRIC_DURATION] = QUANTITY_DURATION,
						   [METRIC_FRACTION] = QUANTITY_FRACTION,
						   [METRIC_BYTES] = QUANTITY_SIZE};

	for (unsigned i = 0; i < columns->count; i++) {
		const struct metric_column *column = &columns->list[i];

		if (strcmp(name, metric_column_text(column, storage->column)) != 0 &&
		    strcmp(name, column->name) != 0)
			continue;
		memcpy(storage->name, column->name, sizeof(column->name));
		memcpy(storage->title, column->name, sizeof(column->name));
		for (char *at = storage->title; (at = strchr(at, '_'));)
			*at = ' ';
		storage->metric = (struct sweep_metric){storage->name, storage->title,
							kinds[column->unit],
							.column = storage->column};
		return &storage->metric;
	}
	return find_class_metric(&columns->classes, name, storage);
}
