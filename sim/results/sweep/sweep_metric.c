/* See sweep_metric.h. */
#include "sim/results/sweep/sweep_metric.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/scenario/workload/measures.h"

const char *const split_names[SPLITS] = {"region", "operation", "period", "outcome"};
const char *const sweep_outcome_names[] = {"success", "refusal", "timeout", "unrefused"};

const struct sweep_metric sweep_metrics[] = {
#define METRIC(id, name, member, type, quantity, title, censored_by, ...)                          \
	{name, title, QUANTITY_##quantity, censored_by, .column = NULL},
#include "sim/scenario/metrics/table.h"
	/* The other numeric columns of runs.csv. */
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

enum call_outcome sweep_outcome_named(const char *name)
{
	for (enum call_outcome i = SWEEP_SUCCESS; name && i < SWEEP_ANY_OUTCOME; i++)
		if (!strcmp(name, sweep_outcome_names[i]))
			return i;
	return SWEEP_ANY_OUTCOME;
}

bool sweep_metric_is(const struct sweep_metric *metric, const char *name)
{
	return !metric->column && !strcmp(sweep_metric_base(metric), name);
}

bool sweep_metric_is_outage(const struct sweep_metric *metric)
{
	return metric->only.is_former ? sweep_metric_is(metric, "total_outage")
				      : sweep_metric_is(metric, "outage") ||
						sweep_metric_is(metric, "read_outage") ||
						sweep_metric_is(metric, "write_outage");
}

static bool is_latency(const char *name)
{
	const struct latency_metric latency = latency_metric_named(name);

	return latency.kind == LATENCY_PERCENTILE || latency.kind == LATENCY_MEAN ||
	       !strcmp(name, "latency");
}

const char *sweep_metric_expand(const char *name, struct sweep_filter *filter)
{
	const char *successor = current_metric_name(name);

	if (!is_latency(successor) || filter->of[SPLIT_OUTCOME])
		return name;
	if (!filter->is_former)
		filter->of[SPLIT_OUTCOME] = sweep_outcome_names[SWEEP_UNREFUSED];
	else if (strcmp(successor, name) != 0)
		filter->of[SPLIT_OUTCOME] = sweep_outcome_names[SWEEP_SUCCESS];
	return successor;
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
	const char *name = metric ? sweep_metric_base(metric) : "";

	if (!strcmp(name, "path_latency"))
		return &sweep_metrics[FIGURE_PATH_NETWORK];
	return !strcmp(name, "tail_latency") ? &sweep_metrics[FIGURE_TAIL_NETWORK] : NULL;
}

const struct sweep_metric sweep_derived_metrics[SWEEP_DERIVED_METRICS] = {
	{"aborts", "aborted operations", QUANTITY_FRACTION, .series_key = "aborts"},
	{"timely", "served at own usual speed", QUANTITY_FRACTION, .series_key = "timely"},
	{"utilization", "CPU utilization", QUANTITY_FRACTION, .series_key = "utilization"},
	{"disk_utilization", "disk utilization", QUANTITY_FRACTION,
	 .series_key = "disk_utilization"},
};

bool sweep_metric_column_of(const struct sweep_metric *metric, struct sweep_filter filter,
			    char column[SWEEP_METRIC_COLUMN_MAX])
{
	struct operation_class which = {
		.dimension = filter.of[DIMENSION_REGION] ? DIMENSION_REGION : DIMENSION_OPERATION};

	if (!sweep_filter_count(filter)) {
		sweep_metric_column(metric, column);
		return metric->column || sweep_metric_find(sweep_metric_base(metric)) ||
		       stored_name_find(sweep_metric_base(metric));
	}
	if (sweep_filter_count(filter) > 1 || !filter.of[which.dimension])
		return false;
	snprintf(which.name, sizeof(which.name), "%s", filter.of[which.dimension]);
	for (unsigned i = 0; i < CLASS_METRICS; i++)
		if (!strcmp(sweep_metric_base(metric), class_metric_names[i])) {
			char current[CLASS_COLUMN_SIZE];
			char *former = stored_column(class_column(&which, i, current));

			snprintf(column, SWEEP_METRIC_COLUMN_MAX, "%s",
				 filter.is_former ? former : current);
			free(former);
			return true;
		}
	return false;
}

/* Reads a prefix such as "region.east." into `value`. Returns its length, or 0 if it is not one. */
static size_t read_prefix(const struct class_list *classes, const char *name, unsigned split,
			  char value[CLASS_NAME_MAX + 1])
{
	const size_t start = strlen(split_names[split]) + 1;
	struct operation_class which = {.dimension = (uint8_t)split};
	struct period period;
	size_t end = start;

	if (strncmp(name, split_names[split], start - 1) != 0 || name[start - 1] != '.')
		return 0;
	while (name[end] && (name[end] != '.' || !isalpha((unsigned char)name[end + 1])))
		end++;
	if (!name[end] || end == start || end - start > CLASS_NAME_MAX)
		return 0;
	memcpy(which.name, name + start, end - start);
	memcpy(value, which.name, sizeof(which.name));
	if (split == SPLIT_PERIOD)
		return period_parse(value, &period) ? end + 1 : 0;
	if (split == SPLIT_OUTCOME)
		return sweep_outcome_named(value) != SWEEP_ANY_OUTCOME ? end + 1 : 0;
	return class_list_find(classes, &which) < classes->count ? end + 1 : 0;
}

static bool has_row(uint64_t set, const struct stored_name *row)
{
	return row && set >> (row - stored_names) & 1;
}

/* Returns the name of the metric that a table offers for `name`, and whether that is a former one.
 * A retired name means its stored values, if the table has any. A latency without a column of its
 * own is like the p99. */
static const char *resolve(const struct metric_columns *columns, const char *name, bool *is_former)
{
	const struct stored_name *row = stored_name_find(name);

	*is_former = !strncmp(name, FORMER_PREFIX, strlen(FORMER_PREFIX));
	if (*is_former)
		return name + strlen(FORMER_PREFIX);
	*is_former = has_row(columns->former.present | columns->former.unmatched, row) &&
		     strcmp(row->successor, name) != 0;
	if (*is_former)
		return name;
	name = current_metric_name(name);
	row = stored_name_find(!stored_name_find(name) && is_latency(name) ? "latency_p99" : name);
	*is_former = has_row(columns->former.unmatched & ~columns->former.superseded, row);
	return name;
}

/* Sets the metric and the title of `storage` for a name without prefixes and "_ns". */
static bool find_base(const struct metric_columns *columns, const char *name, bool is_former,
		      struct sweep_protocol_metric *storage)
{
	const struct stored_name *row = is_former ? stored_name_find(name) : NULL;
	const struct sweep_metric *known = sweep_metric_find(current_metric_name(name));
	const struct latency_metric latency = latency_metric_named(name);

	storage->metric = known ? *known : sweep_metrics[FIGURE_P50];
	if (row && row->title)
		storage->metric.censored_by = row->censored_by;
	if (known)
		snprintf(storage->title, sizeof(storage->title), "%s",
			 row && row->title ? row->title : known->title);
	else if (latency.kind == LATENCY_PERCENTILE)
		snprintf(storage->title, sizeof(storage->title), "p%g%s",
			 100.0 * latency.millionths / (double)PERCENTILE_MAX,
			 is_former ? ", refusals as timeouts" : " latency");
	if (is_former)
		return columns->former.present &&
		       (row ? row->title != NULL : latency.kind == LATENCY_PERCENTILE);
	return known || latency.kind == LATENCY_PERCENTILE;
}

bool sweep_metric_counts_refusals(const struct metric_columns *columns)
{
	bool is_former;

	resolve(columns, "latency", &is_former);
	return is_former;
}

static const struct sweep_metric *find_built_in(const struct metric_columns *columns,
						const char *name,
						struct sweep_protocol_metric *storage)
{
	struct sweep_filter only = {};
	size_t at = 0;

	if (snprintf(storage->requested, sizeof(storage->requested), "%s", name) >=
	    SWEEP_METRIC_COLUMN_MAX / 2)
		return NULL;
	for (unsigned i = 0; i < SPLITS * SPLITS; i++) { /* The prefixes may have any order. */
		const unsigned split = i % SPLITS;
		size_t length = only.of[split] ? 0
					       : read_prefix(&columns->classes, name + at, split,
							     storage->values[split]);

		if (length)
			only.of[split] = storage->values[split];
		at += length;
	}
	char *suffix = strrchr(storage->requested + at, '_');

	if (suffix && !strcmp(suffix, "_ns"))
		*suffix = '\0';
	const char *base = resolve(columns, storage->requested + at, &only.is_former);

	if (!find_base(columns, base, only.is_former, storage))
		return NULL;
	snprintf(storage->name, sizeof(storage->name), "%.*s%s%.100s", (int)at, name,
		 only.is_former ? FORMER_PREFIX : "", base);
	for (unsigned split = 0; split < SPLITS; split++) {
		const size_t length = strlen(storage->title);

		if (!only.of[split])
			continue;
		const bool of_faults = split == SPLIT_PERIOD && !strchr(only.of[split], '.');

		snprintf(storage->title + length, sizeof(storage->title) - length, ", %s%s",
			 only.of[split], of_faults ? " faults" : "");
	}
	storage->metric.name = storage->name;
	storage->metric.title = storage->title;
	storage->metric.only = only;
	storage->metric.prefix_length = strlen(storage->name) - strlen(base);
	storage->metric.requested = storage->requested;
	return &storage->metric;
}

const struct sweep_metric *sweep_metric_of_protocol(const struct metric_columns *columns,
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
	return NULL;
}

const struct sweep_metric *sweep_metric_find_in(const struct metric_columns *columns,
						const char *name,
						struct sweep_protocol_metric *storage)
{
	const bool is_reserved = sweep_metric_find(name) || stored_name_find(name);
	const struct sweep_metric *own = is_reserved
						 ? NULL
						 : sweep_metric_of_protocol(columns, name, storage);

	return own ? own : find_built_in(columns, name, storage);
}
