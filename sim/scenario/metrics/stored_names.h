/*
 * The migration of metrics from format version 1, which releases 1.x wrote.
 *
 * Invariant: a stored value gets a current metric's name only if it has that metric's definition.
 * Any other value keeps its name, with the prefix "v1_". A name may follow the prefixes of a
 * subset, as in region.east.latency_p99, and a column may end in "_ns".
 */
#ifndef SIM_SCENARIO_METRICS_STORED_NAMES_H
#define SIM_SCENARIO_METRICS_STORED_NAMES_H

#include <stddef.h>

/* The version of the metrics in verdict.json, baselines, CSV tables and series. */
static constexpr int METRICS_VERSION = 2;

/* A CSV table without this column has version 1. */
#define METRICS_VERSION_COLUMN "format_version"
#define FORMER_PREFIX          "v1_"

struct stored_name {
	const char *name;      /* In version 1. */
	const char *successor; /* The metric that replaces it. */
	/* The runs in which the stored value is also the successor's. */
	enum stored_agreement {
		AGREES_ALWAYS,
		AGREES_WITHOUT_REFUSALS,
		AGREES_WITHOUT_OMISSIONS, /* No client was blocked by a timeout. */
		AGREES_NEVER
	} agrees;
	/* Of the former definition, unless it always agrees. See struct sweep_metric. */
	const char *title, *censored_by;
};

extern const struct stored_name stored_names[];
extern const size_t stored_name_count;

/* Returns the row of a name without prefixes and suffix, or NULL if the metric is unchanged. */
const struct stored_name *stored_name_find(const char *name);

/* Returns the metric that a name means in a new run. That is `name` itself unless it is retired. */
const char *current_metric_name(const char *name);

/* Returns the current name of a key or column of version 1. The caller frees it. */
char *stored_column(const char *column);

#endif
