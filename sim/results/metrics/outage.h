/*
 * The steps that find the outages of a run. sim/docs/reference/metrics.md defines them.
 *
 * An operation is bad if it fails or is slow. Slow operations alone are no outage: they must be
 * stalled, which means that they wait through a pause in the responses that their own latency
 * does not explain.
 */
#ifndef SIM_RESULTS_METRICS_OUTAGE_H
#define SIM_RESULTS_METRICS_OUTAGE_H

#include "sim/results/metrics/measured.h"

/* The fewest unserved operations of an outage, and the probability below which they are no chance.
 */
static constexpr int OUTAGE_CALLS_LEAST = 3;
static constexpr double OUTAGE_CHANCE = 1e-4;

struct rated_call {
	const struct timed_call *call;
	nanoseconds limit; /* The longest latency that is not slow. */
	size_t index;      /* Among all rated calls. */
	unsigned group;    /* The reads or the writes of one region's clients. */
	bool reads, is_bad;
	bool is_stalled;
	bool is_unserved; /* It failed, or was stalled together with others. */
	bool is_covered;  /* It was invoked during a total outage. */
};

/* In the order of their invocation. */
struct rated_calls {
	struct rated_call *list;
	size_t count;
};

enum outage_kind { OUTAGE_OF_WRITES, OUTAGE_OF_READS, OUTAGE_OF_ALL, OUTAGE_OF_SOME };

struct found_outage {
	enum outage_kind kind;
	struct interval time;
	nanoseconds served; /* Service is known to have worked at this earlier time. */
	bool is_open;       /* No success shows that it has ended. */
};

struct outage_search {
	const struct measured *run;
	struct idle_periods idle;
	struct rated_calls all; /* The calls that are open in the measured interval. */
	/* One client's calls per nanosecond if it invokes none while it waits, or else 0. */
	double blocked_rate;
	nanoseconds idle_most; /* The longest time without an open call within an outage. */
	struct metrics *metrics;
	struct found_outage *longest; /* It is valid if `outage` is above 0. */
};

/* outage.c. Adds an outage to the metrics. */
void outage_record(const struct outage_search *search, struct found_outage found);

/* outage_total.c. Records the outages of one kind. OUTAGE_OF_SOME only marks the stalled calls. */
void outage_search_streaks(const struct outage_search *search, enum outage_kind kind);

/* outage_partial.c. Records the periods in which far more calls are unserved than before the
 * faults. */
void outage_search_clusters(const struct outage_search *search);

#endif
