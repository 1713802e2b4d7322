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

/* The fraction that is assumed if no call shows the usual service. */
static constexpr double OUTAGE_USUAL_LEAST = 1e-3;

/* Returns an upper estimate of a fraction, two standard deviations above the observed one. */
static inline double upper_fraction(double misses, double weight, double served)
{
	return (misses + 2 * sqrt(misses) + 1 / weight) * weight / (misses * weight + served + 1);
}

struct rated_call {
	const struct timed_call *call;
	nanoseconds limit; /* The longest latency that is not slow. */
	size_t index;      /* Among all rated calls. */
	unsigned group;    /* The reads or the writes of one region's clients. */
	bool reads, is_bad;
	bool is_stalled; /* It waited or failed in a pause that slow service does not explain. */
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
	double usually_bad;    /* An upper estimate of the fraction of bad calls outside faults. */
	nanoseconds idle_most; /* The longest time without an open call within an outage. */
	struct metrics *metrics;
	struct found_outage *longest; /* It is valid if `outage` is above 0. */
};

/* outage.c. Adds an outage to the metrics. */
void outage_record(const struct outage_search *search, struct found_outage found);

/* outage_pauses.c. Records the pauses in which no call of one kind succeeds. OUTAGE_OF_SOME stands
 * for the bad calls. */
void outage_search_pauses(const struct outage_search *search, enum outage_kind kind);

/* outage_failures.c. Records the periods in which far more calls fail than usual. */
void outage_search_failures(const struct outage_search *outages);
/* Returns true if chance does not explain `misses` among `served` other calls, given the usual
 * fraction. Each miss stands for `weight` operations. */
bool outage_is_dense(double misses, double weight, double served, double usual);

#endif
