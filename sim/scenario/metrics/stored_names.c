/* See stored_names.h. */
#include "sim/scenario/metrics/stored_names.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

#define RENAMED(name, successor)                                                                   \
	{                                                                                          \
		name, successor, AGREES_ALWAYS, NULL, NULL                                         \
	}
#define LATENCY(name, title, censored_by)                                                          \
	{                                                                                          \
		name, name, AGREES_WITHOUT_REFUSALS, title ", refusals as timeouts", censored_by   \
	}
#define AVAILABILITY(name, title)                                                                  \
	{                                                                                          \
		name, name, AGREES_WITHOUT_OMISSIONS, "successes per invocation" title, NULL       \
	}
#define REPLACED(name, successor, title)                                                           \
	{                                                                                          \
		name, successor, AGREES_NEVER, title, NULL                                         \
	}
/* A duration, and the flag that marks it as a lower bound. */
#define REPLACED_BOUND(name, successor, title)                                                     \
	{name, successor, AGREES_NEVER, title, FORMER_PREFIX name "_censored"},                    \
		REPLACED(name "_censored", successor "_censored", "censored: " title)

const struct stored_name stored_names[] = {
	RENAMED("unrefused_p50", "latency_p50"),
	RENAMED("unrefused_p99", "latency_p99"),
	RENAMED("measured_messages_per_operation", "messages_per_operation"),
	RENAMED("measured_bytes_per_operation", "bytes_per_operation"),
	RENAMED("measured_link_bytes_per_operation", "link_bytes_per_operation"),
	RENAMED("measured_forced_writes_per_operation", "forced_writes_per_operation"),
	RENAMED("measured_fsyncs_per_operation", "fsyncs_per_operation"),
	RENAMED("leader_changes", "elections"),
	AVAILABILITY("availability", ""),
	AVAILABILITY("availability_majority", ", majority side"),
	AVAILABILITY("availability_minority", ", minority side"),
	LATENCY("latency_p50", "p50", "deadline_ns"),
	LATENCY("latency_p95", "p95", "deadline_ns"),
	LATENCY("latency_p99", "p99", "deadline_ns"),
	LATENCY("latency_p999", "p99.9", "deadline_ns"),
	LATENCY("latency_max", "maximum", "deadline_ns"),
	LATENCY("latency_mean", "mean", FORMER_PREFIX "latency_mean_censored"),
	LATENCY("latency_mean_censored", "censored means", NULL),
	REPLACED("p50", "latency_p50", "p50 latency of successes"),
	REPLACED("p95", "latency_p95", "p95 latency of successes"),
	REPLACED("p99", "latency_p99", "p99 latency of successes"),
	REPLACED("max", "latency_max", "maximum latency of successes"),
	REPLACED_BOUND("total_outage", "outage", "longest outage or slowdown"),
	REPLACED_BOUND("service_gap", "outage", "longest gap in service"),
	REPLACED_BOUND("outage", "outage", "gap at fault onset"),
	REPLACED_BOUND("read_gap", "read_outage", "longest gap in reads"),
	REPLACED_BOUND("write_gap", "write_outage", "longest gap in writes"),
	REPLACED("partial_outage", "outage_share", "failures outside total outages"),
	REPLACED("messages_per_operation", "messages_per_operation",
		 "messages per operation, whole run"),
	REPLACED("bytes_per_operation", "bytes_per_operation", "bytes per operation, whole run"),
	REPLACED("link_bytes_per_operation", "link_bytes_per_operation",
		 "link bytes per operation, whole run"),
	REPLACED("forced_writes_per_operation", "forced_writes_per_operation",
		 "forced writes per operation, whole run"),
	REPLACED("messages_per_commit", "messages_per_operation",
		 "messages per operation, whole run"),
	REPLACED("bytes_per_commit", "bytes_per_operation", "bytes per operation, whole run"),
	REPLACED("in_doubt_longest", "in_doubt_longest", "longest time in doubt that ended"),
};

const size_t stored_name_count = sizeof(stored_names) / sizeof(stored_names[0]);

const struct stored_name *stored_name_find(const char *name)
{
	for (const struct stored_name *row = stored_names; row < stored_names + stored_name_count;
	     row++)
		if (!strcmp(name, row->name))
			return row;
	return NULL;
}

const char *current_metric_name(const char *name)
{
	const struct stored_name *row = stored_name_find(name);

	return row ? row->successor : name;
}

/* Returns the length of a prefix such as "region.east.", or 0. Other columns with a dot belong to a
 * protocol's metric or to a key of `draw`. */
static size_t class_prefix_length(const char *column)
{
	const bool is_of_class = !strncmp(column, "region.", strlen("region.")) ||
				 !strncmp(column, "operation.", strlen("operation."));

	return is_of_class ? (size_t)(strrchr(column, '.') + 1 - column) : 0;
}

char *stored_column(const char *column)
{
	const size_t prefix = class_prefix_length(column);
	const char *suffix = strrchr(column + prefix, '_');

	if (!suffix || strcmp(suffix, "_ns") != 0)
		suffix = column + strlen(column);
	char *name = text_printf("%.*s", (int)(suffix - (column + prefix)), column + prefix);
	const struct stored_name *row = stored_name_find(name);

	free(name);
	if (!row)
		return copy_text(column);
	return text_printf("%.*s%s%s%s", (int)prefix, column, row->agrees ? FORMER_PREFIX : "",
			   row->agrees ? row->name : row->successor, suffix);
}
