/* The names of periods and of latency metrics, which expectations and plots share. */
#ifndef SIM_SCENARIO_MEASURES_H
#define SIM_SCENARIO_MEASURES_H

#include "sim/world/path/path.h"

/* A part of the measured interval. A run without faults has none of the first three. */
struct period {
	enum period_kind {
		PERIOD_BEFORE, /* No fault has started. */
		PERIOD_DURING, /* A fault is active. */
		PERIOD_AFTER,  /* A fault has ended, and none is active. */
		PERIOD_TIMES,
		PERIOD_WHOLE
	} kind;
	nanoseconds from, to; /* Of PERIOD_TIMES, which excludes `to`. Otherwise 0. */
};

enum { NAMED_PERIODS = PERIOD_TIMES, PERIODS_MAX = 32, PERIOD_KEY_SIZE = 48 };
extern const char *const period_names[NAMED_PERIODS];
#define PERIODS_ACCEPTED "before, during, after, or increasing times such as 2s..3s"

/* Distinct periods of the kind PERIOD_TIMES. It starts zeroed. */
struct period_list {
	unsigned count;
	struct period list[PERIODS_MAX];
};

/* Returns false if the text is invalid. NULL and "" are PERIOD_WHOLE. */
bool period_parse(const char *text, struct period *period);
/* Returns the name of a period, or FROM..TO in nanoseconds. It must not be PERIOD_WHOLE. */
const char *period_key(struct period period, char key[PERIOD_KEY_SIZE]);
/* Adds a period if it has explicit times and is new. Returns false if it does not fit. */
bool period_list_add(struct period_list *periods, struct period period);

enum { PERCENTILE_MAX = 1000000 };
/* The rows of a breakdown: the latency, its parts, and two counts. */
enum { BREAKDOWN_MESSAGES = 1 + PATH_PARTS, BREAKDOWN_FSYNCS, BREAKDOWN_ROWS };

struct latency_metric {
	enum { LATENCY_NONE, LATENCY_PERCENTILE, LATENCY_MEAN, LATENCY_PATH, LATENCY_TAIL } kind;
	unsigned millionths; /* Of a percentile: 900000 for p90. */
	unsigned row;        /* Of a breakdown. */
};

/* Parses a name such as latency_p90, latency_max, latency_mean, path_fsync or tail_messages. Any
 * other name gives LATENCY_NONE. */
struct latency_metric latency_metric_named(const char *name);

#endif
