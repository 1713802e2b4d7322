/*
 * Divides the slices of one or more runs into windows, and estimates a metric in each. A window
 * holds enough samples for its statistic, and never spans a change of the service, the rate or the
 * latency.
 */
#ifndef SIM_RESULTS_TIME_SERIES_H
#define SIM_RESULTS_TIME_SERIES_H

#include "sim/results/metrics/estimate.h"

enum service {
	SERVICE_NORMAL,
	SERVICE_IDLE,        /* Clients invoke nothing for a long time. */
	SERVICE_SLOW,        /* A burst of slow operations, as during a short election. */
	SERVICE_EDGE,        /* Next to an outage, which hits some of its operations. */
	SERVICE_MOSTLY_DOWN, /* At least half of the runs have an outage. */
	SERVICE_DOWN
};

struct time_series {
	const struct slices *runs; /* Borrowed until the analysis. They may be parked. */
	/* The analysis adds the runs to the groups in turn. Intervals treat a group as one sample.
	 */
	struct slices *groups, pooled; /* All have the same times. */
	size_t run_count, group_count;
	enum service *service; /* By slice. */
	bool *run_starts;      /* By run, and then by slice: a fault starts in it. */
	size_t *starts, *ends; /* By slice: the faults of all runs that start or end in it. */
	bool *disturbed;       /* By slice: some run has a fault, or has just had one. */
	bool *near_cause;      /* By slice: it is near a fault's start or end, or a new load. */
	bool *rate_changes, *latency_changes; /* By slice: it differs from the one before. */
	size_t in_flight;                     /* The slices that an operation usually spans. */
};

struct time_window {
	size_t first, end; /* Its slices. */
	double samples;
	bool too_few;       /* It has some samples, but too few for a value. */
	struct statistic y; /* The value is NAN if there is none. */
};

/* Takes at least one run. A caller that needs the values of each run sets `group_count` to their
 * number. The caller calls time_series_free(). */
struct time_series time_series_new(const struct slices *runs, size_t count);
void time_series_free(struct time_series *series);
/* Notes a fault of the run with this index. `end` is negative if the fault never ended. With a
 * negative `start`, `end` is only a time at which a window should end. */
void time_series_add_fault(struct time_series *series, size_t run, nanoseconds start,
			   nanoseconds end);
/* Sets `service` and the changes. Call it once, after the faults are added. If clients `may_block`,
 * it also adds the operations that they did not invoke during outages. Returns true if it did. */
bool time_series_analyze(struct time_series *series, bool may_block);
/* A step of the analysis. Adds the changes of a sum's rate to `rate_changes`. With SLICE_LATENCY,
 * it adds to `latency_changes` instead, and marks slow intervals as SERVICE_SLOW. */
void time_series_find_changes(struct time_series *series, enum slice_sum sum);

/* Returns `*count` adjacent windows, which the caller frees. Unless `window` is 0, it is their
 * width, rounded to whole slices. With STATISTIC_MEAN the runs are pooled. Any other `statistic` is
 * taken over the runs' own values, so each run needs the samples. */
struct time_window *time_series_windows(const struct time_series *series,
					const struct estimator *estimator, nanoseconds window,
					unsigned statistic, size_t *count);
/* Writes a phrase such as "windows of 20 to 140 ms", and the reason for any gaps. Returns false if
 * most of the curve lacks samples. */
bool time_series_describe(const struct time_series *series, const struct estimator *estimator,
			  const struct time_window *windows, size_t count, FILE *out);

#endif
