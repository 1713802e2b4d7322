/* The calls and the interval of a run that are measured, and the steps of metrics_of_world(). */
#ifndef SIM_RESULTS_METRICS_MEASURED_H
#define SIM_RESULTS_METRICS_MEASURED_H

#include <jansson.h>
#include <math.h>

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/workload/measures.h"
#include "sim/world/world.h"

enum { THRESHOLD_PERCENT = 95, RECOVERED_BUCKETS = 3 };
static const nanoseconds second = 1000000000;

struct interval {
	nanoseconds from, to;
};

/* What is measured: calls by invocation, from the end of the warm-up to the end of arrivals. */
struct measured {
	struct world *world;
	const struct scenario *scenario;
	const struct run_result *result;
	nanoseconds from, until;
	struct timed_call *calls;
	size_t count;
	size_t first, end;       /* of them: invoked after the warm-up, and up to the heal */
	struct interval *faulty; /* disjoint, in order */
	unsigned faulty_count;
	size_t corrected;     /* The result of calls_undo_heal(). */
};

static inline nanoseconds overlap(nanoseconds a, nanoseconds b, nanoseconds from, nanoseconds to)
{
	nanoseconds start = a > from ? a : from, end = b < to ? b : to;

	return end > start ? end - start : 0;
}

static inline double ratio(uint64_t part, uint64_t whole)
{
	return whole ? (double)part / (double)whole : NAN;
}

/* metrics.c. The caller frees `calls` and `faulty`. */
void measured_init(struct measured *measured, struct world *world, const struct scenario *scenario,
		   const struct run_result *result);

/* calls.c */
/* Like latencies(), and sets the availability and latencies of `metrics`, using its deadline. */
size_t calls_summarize(const struct timed_call *calls, size_t from, size_t to, nanoseconds *latency,
		       struct metrics *metrics);
size_t successes(const struct timed_call *calls, size_t count);

/* availability.c */
nanoseconds fault_end(const struct measured *measured, const struct fault_state *state);
void faulty_time(struct measured *measured);
/* Returns the time between `from` and `to` in which a fault is active. */
nanoseconds faulty_within(const struct measured *measured, nanoseconds from, nanoseconds to);
bool under_fault(const struct measured *measured, nanoseconds time);
/* Returns PERIOD_DURING if a fault is active at any time from `from` to `to`, inclusive. Otherwise
 * it returns PERIOD_AFTER if a fault has started by then, and PERIOD_BEFORE if none has. */
enum period_kind fault_period(const struct measured *measured, nanoseconds from, nanoseconds to);
void fill_buckets(const struct measured *measured, struct metrics *metrics);
bool bucket_good(const struct bucket *bucket);
double good_slices(const struct measured *measured, const struct metrics *metrics);
size_t invoked_before(const struct measured *measured, nanoseconds time);
void windowed(const struct measured *measured, struct metrics *metrics);

/* omissions.c. Sets `omitted` of the calls. */
void omissions_count(struct measured *run);

/* fault_outages.c */
/* The periods in which a varying rate is 0 and no operation is open. No client can notice an
 * outage then. */
struct idle_periods {
	struct interval *list;
	unsigned count;
};
/* The caller frees the list. */
struct idle_periods find_idle_periods(const struct measured *measured);
/* Returns the time from `from` to `to`, without the idle periods. */
nanoseconds loaded_time(const struct idle_periods *idle, nanoseconds from, nanoseconds to);
/* Lists the faults that fired, each with its recovery. */
void list_outages(const struct measured *measured, struct metrics *metrics);

/* outage.c. Sets the metrics of outages, and `lasted` of the listed faults. */
void outages_measure(const struct measured *run, struct metrics *metrics);

/* doubt_series.c. Adds the gauges `in_doubt` and `in_doubt_longest` if a participant has voted. */
struct slices;
void doubt_series_add(const struct measured *run, const struct slices *grid, json_t *gauges);

/* recovery.c. Returns the metric `recovered`: 1, 0, or -1 if the run cannot show it. */
int64_t metrics_recovered(const struct measured *run);

/* path_metrics.c. Like path_count() and path_at(), with the paths of the run's continuation. */
size_t measured_path_count(const struct measured *run);
const struct operation_path *measured_path(const struct measured *run, size_t index);
/* `sorted` has the latencies of the `count` measured successes. Unless it is
 * NULL, `chosen` says for each path whether it belongs to them. */
void path_metrics_compute(const struct measured *run, const bool *chosen, const nanoseconds *sorted,
			  size_t count, struct metrics *metrics);

/* run_slices.c. Returns a new object. The run needs `load_width` of struct run_options. */
json_t *run_slices_json(const struct measured *run);
/* Returns a new series that has only one slice, for a sweep without plots against time. */
json_t *run_totals_json(const struct measured *run);
struct period_list;
/* Adds the keys `subsets` and `periods` to the object `slices` of a series. Without `periods`, it
 * adds only the counts of the period `during`. */
void run_subsets_add(const struct measured *run, const struct period_list *periods, json_t *slices);

/* retries.c. The start-up does not count. Returns NAN for fewer than 20 operations. */
double metrics_retried_fraction(const struct measured *run);

/* first_operations.c. Returns the fraction of the successes after the start-up that also connected
 * their client, if they raise a latency percentile. Otherwise it returns 0. */
double metrics_first_operations(const struct measured *run);

/* servable.c */
void sweep_series(const struct measured *measured, struct metrics *metrics);

#endif
