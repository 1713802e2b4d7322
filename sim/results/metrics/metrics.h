/*
 * Figures of a finished run, each defined once, here.
 *
 * A success is an `ok` within the deadline. Operations count by the time of their invocation, from
 * the end of the warm-up to the end of arrivals (the heal). Figures that do not exist are NAN, or
 * -1 where they are times.
 *
 * An operation that is open at the heal has the outcome and the latency that it would have had
 * without an unstated heal: see sim/run/experiments/continuation.h.
 *
 * A timeout counts with the deadline as its latency, which is a lower bound. Latencies omit
 * refusals.
 */
#ifndef SIM_RESULTS_METRICS_H
#define SIM_RESULTS_METRICS_H

#include "sim/results/metrics/protocol_metrics.h"
#include "sim/run/failover.h"

/* What became of one operation, in order of invocation. */
struct timed_call {
	nanoseconds invoked, ended;
	enum history_type outcome; /* HISTORY_INFO where it has none */
	bool success;
	bool retried;    /* As in struct history_record. It is false if read from a folder. */
	unsigned client; /* from 0; a folder's history does not tell */
	int operation;   /* As in struct history_record. It is 0 if read from a folder. */
	request_id id;   /* Likewise. */
	bool corrected;  /* Its end is that of the continuation, and differs from the history's. */
	/* Of a timeout: the operations that its client would have invoked if it had not waited. */
	uint32_t omitted;
};

/* Returns the longest latency that is timely, given the median of such operations. In a wide area,
 * an election takes only a few latencies, so the factor falls from 3 towards 2. */
static inline nanoseconds timely_limit(nanoseconds median)
{
	const nanoseconds margin = 50000000;

	return 2 * median + (median < margin ? median : margin);
}

/* Returns how many of a call's omitted operations were due between two times. They are spread
 * evenly over its wait, up to `until`, the end of the measured interval. */
static inline double call_omitted_within(const struct timed_call *call, nanoseconds from,
					 nanoseconds to, nanoseconds until)
{
	const nanoseconds end = call->ended < until ? call->ended : until;
	const nanoseconds shared = (end < to ? end : to) -
				   (call->invoked > from ? call->invoked : from);

	return call->omitted && shared > 0
		       ? call->omitted * (double)shared / (double)(end - call->invoked)
		       : 0;
}

/* Returns true if a client invokes nothing while it waits. */
static inline bool clients_may_block(const struct workload_setup *workload)
{
	return !workload->script_count &&
	       (workload->arrival == ARRIVAL_CLOSED || workload->serial_clients);
}

/* Summaries print the latency during faults if it differs this much from that of the whole run. */
static inline bool fault_changes_latency(double during, double whole)
{
	return during > 1.5 * whole || whole > 1.5 * during;
}

/* A refusal is any unsuccessful end before the deadline, such as an abort or a broken connection.
 * Every other unsuccessful operation is a timeout. */
static inline bool call_is_refusal(const struct timed_call *call, nanoseconds deadline)
{
	return !call->success && call->ended - call->invoked < deadline;
}

/*
 * The time up to the end of arrivals in equal parts: the duration / 200, rounded up to 1, 2 or 5
 * times a power of ten, at least a millisecond.
 */
enum { BUCKETS_MAX = 256 };
struct bucket {
	uint32_t invoked, ok; /* of the operations invoked in it; ok: successes */
	/* The time in it without service that the faults do not explain. */
	nanoseconds avoidable;
	nanoseconds faulty;   /* of it: under a fault */
	nanoseconds p50, p99; /* Latencies without refusals; -1 if there is none. */
	uint32_t completed;   /* Successes whose response arrived in the bucket. */
};

struct outage {
	unsigned fault; /* its number in the run */
	/* The longest outage that overlaps the fault, or 0. It is -1 if that never ended, or if the
	 * run has no metric `outage`. */
	nanoseconds lasted;
	/* From the fault's end to the first of three buckets in a row with at least 95% successes
	 * (those without operations don't count); where no operation came later, until the run had
	 * settled. -1: never. */
	nanoseconds recovered_after;
	};

/* The C types of the rows of table.h. */
#define METRIC_TYPE_TIME  nanoseconds
#define METRIC_TYPE_COUNT int64_t
#define METRIC_TYPE_RATIO double

/* An expectation of latency can limit p50, p95, p99, and the maximum or its `metric`. */
enum { LATENCY_LIMITS = 4 };
struct latency_limit {
	const char *metric;
	nanoseconds most; /* 0 sets no limit. */
};
struct latency_limit latency_limit_of(const struct expectation *expect, unsigned index);

/* Final reads and censored operations (see calls_drop_censored) count in no metric. */
struct metrics {
	/* One member for each row of table.h, which defines their meanings. */
#define METRIC(id, name, member, type, ...) METRIC_TYPE_##type member;
#include "sim/scenario/metrics/table.h"
	nanoseconds width; /* of a bucket */
	unsigned bucket_count;
	struct bucket *buckets;      /* malloced */
	double availability_outside; /* Of the operations that overlap no fault. */
	double slices;      /* share of the buckets that saw operations: those with at least 95% */
	double windowed[5]; /* the worst window of 1, 2, 5, 10, 30 s (Hauer et al., NSDI '20) */
	nanoseconds deadline;      /* how long a client waits */
	nanoseconds slowest_ended; /* when the last of the slowest was answered, or given up */
	nanoseconds silence[2];    /* the longest time without a success: from, to */

	double retried;          /* The fraction of operations retried before any fault, or NAN. */
	double first_operations; /* See metrics_first_operations() in measured.h. */

	nanoseconds during_p50, during_p99; /* Of the operations that overlap a fault, or -1. */
	size_t heal_corrected;     /* The result of calls_undo_heal(). */
	unsigned outage_count;
	struct outage *outages; /* malloced, one for each fault that fired */
	struct protocol_metrics protocol;
	struct breakdown breakdown; /* By client region and by operation type. */
	/* For each expectation of availability or latency: the metrics of its operations. */
	struct selected_metrics {
		double invoked, availability, availability_outside, refusals;
		double latency[LATENCY_LIMITS]; /* Of the limits that are stated. NAN if absent. */
		bool has_timeouts;
	} selected[EXPECTATIONS_MAX];
};

/* The figures of a run that runs are compared by: columns of runs.csv, and in verdict.json, too. */
struct run_figure {
	const char *name; /* as in the verdict */
	size_t at;        /* in struct metrics */
	enum run_figure_type { FIGURE_TIME, FIGURE_RATIO, FIGURE_COUNT } type;
	bool held;         /* By a baseline. Except for the availability, less is better. */
	bool needs_fault;  /* It is 0 or absent if a correct protocol runs without faults. */
	bool over_time;    /* A sweep's series has its value in each window. */
};
enum {
#define METRIC(id, ...) FIGURE_##id,
#include "sim/scenario/metrics/table.h"
	RUN_FIGURES
};
extern const struct run_figure run_figures[RUN_FIGURES];
/* Returns the metric with this name, or NULL. */
const struct run_figure *figure_named(const char *name);

/* NAN where it does not exist. */
double figure_value(const struct metrics *, const struct run_figure *);
/* Its column: the name with its unit, "latency_p99_ns". */
enum { FIGURE_COLUMN_MAX = 40 };
const char *figure_column(const struct run_figure *, char text[FIGURE_COLUMN_MAX]);

/* From this value of `retried` up, results get a warning. Its format takes the percentage. */
#define METRICS_RETRIES_FREQUENT 0.1
#define METRICS_RETRIES_WARNING(separator)                                                         \
	"clients retried %.0f%% of the operations without a fault." separator                      \
	"Retries add load; raise workload.patience, or set it to 0s to disable them."
/* Writes a warning about `subject`, such as "this run", if its `retried` is high. */
void metrics_warn_of_retries(const char *subject, double fraction, FILE *out);
/* Likewise if `first_operations` is above 0. */
#define METRICS_FIRST_OPERATIONS_WARNING(separator)                                                \
	"clients' first operations (%.0f%% of all) raise the latency." separator                   \
	"Use fewer clients, or a longer run.warmup."
void metrics_warn_of_first_operations(const char *subject, double fraction, FILE *out);

/* The time at which the final reads began, or the run's end if it had none. */
static inline nanoseconds metrics_end(const struct run_result *result)
{
	return result->ended - result->final_reads.duration;
}

/* Of the theatre's last run; the same of the world in which it took place. */
void metrics_of(struct theatre *, const struct scenario *, const struct run_result *,
		struct metrics *);
void metrics_of_world(struct world *, const struct scenario *, const struct run_result *,
		      struct metrics *);
void metrics_free(struct metrics *);

/* The operations of the history, malloced. What has no outcome is unknown, as of `ended`. */
struct timed_call *calls_of(struct world *, nanoseconds timeout, nanoseconds ended, size_t *count);
/* Gives the operations that were open at the heal their ends in the run's continuation, if it has
 * one. Returns the number that this has changed. */
size_t calls_undo_heal(const struct world *world, struct timed_call *calls, size_t count);
/* Removes the operations that were open and within their deadline when the run ended: they have
 * neither an outcome nor a latency. Returns the number that remain. */
size_t calls_drop_censored(struct timed_call *calls, size_t count, nanoseconds deadline,
			   nanoseconds ended);
/* How long the successes among calls[from] and those up to calls[to] took, sorted, into `latency`;
 * their number. */
size_t latencies(const struct timed_call *calls, size_t from, size_t to, nanoseconds *latency);
/* Sorts latencies in increasing order. */
void latencies_sort(nanoseconds *latency, size_t count);
/* Of `count` operations, of which `ok` succeeded: the nearest rank, or the deadline where that one
 * did not. -1: there are none. */
nanoseconds percentile(const nanoseconds *sorted, size_t ok, size_t count, nanoseconds deadline,
		       size_t percent);

#endif
