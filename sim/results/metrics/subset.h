/* Exact metrics of the operations of one region, type and period, each of which is optional. */
#ifndef SIM_RESULTS_METRICS_SUBSET_H
#define SIM_RESULTS_METRICS_SUBSET_H

#include "sim/results/metrics/measured.h"
#include "sim/scenario/workload/measures.h"

/* Returns true if `time` is in both the period and the measured interval. */
bool period_has(const struct measured *run, struct period period, nanoseconds time);
/* Returns true if the operation is measured and belongs to the period. Explicit times select it by
 * its invocation, and a named period by its whole span: see fault_period(). */
bool period_has_call(const struct measured *run, struct period period,
		     const struct timed_call *call);
/* Returns how many of the call's omitted operations belong to the period. */
double period_omitted(const struct measured *run, struct period period,
		      const struct timed_call *call);
/* Returns the time that the period shares with the measured interval. */
nanoseconds period_duration(const struct measured *run, struct period period);

/* A call or a path of the current period. A sweep selects many subsets from these. */
struct subset_member {
	size_t index;
	struct selection own;    /* Its region and type. */
	bool invoked, completed; /* In the period. */
	double omitted;
};

struct subset {
	const struct measured *run;
	struct timed_call *path_calls; /* The operation of each path. */
	struct subset_member *period_calls, *period_paths;
	size_t period_call_count, period_path_count;
	nanoseconds duration;     /* Of the period. */
	bool *chosen;             /* For each path: the subset has it. */
	struct timed_call *calls; /* The subset's `invoked` operations. */
	nanoseconds *latency;     /* Of its `ok` successes, sorted. */
	size_t invoked, unrefused, ok;
	double omitted;
	/* Only the availability, the latencies, their breakdown and throughput are set. */
	struct metrics metrics;
};

/* Returns an empty subset. The caller calls subset_free(). */
struct subset *subset_new(const struct measured *run);
void subset_free(struct subset *subset);
/* Sets the period of the next calls of subset_select(). */
void subset_set_period(struct subset *subset, struct period period);
/* Replaces the subset's operations, and measures them. */
void subset_select(struct subset *subset, struct selection selection);
/* Returns NAN if there is no operation to measure. */
double subset_latency(const struct subset *subset, struct latency_metric metric);

/* The positions of the values that a sweep stores for a subset. Their order is released. Version 1
 * starts at STORED_INVOKED. */
enum {
	STORED_UNREFUSED,
	STORED_OMITTED,
	STORED_INVOKED,
	STORED_THROUGHPUT,
	STORED_OK,
	STORED_MEAN,
	STORED_PERCENTILE, /* The first of stored_percentiles. */
	STORED_PATH = STORED_PERCENTILE + 7,
	STORED_TAIL = STORED_PATH + BREAKDOWN_ROWS,
	STORED_VALUES = STORED_TAIL + BREAKDOWN_ROWS
};
extern const unsigned stored_percentiles[STORED_PATH - STORED_PERCENTILE]; /* In millionths. */

/* Returns these values as a new list, which ends before the first value that is absent. */
json_t *subset_json(const struct subset *subset);

#endif
