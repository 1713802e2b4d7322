/*
 * Decides whether a system has regained the service that it gave before the first fault.
 *
 * It compares the fractions of timely successes, so that a collapse shows with any client timeout.
 * The final service is that of the last quarter of the time since a fault last began or ended.
 */
#include "sim/faults/probes.h"
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

enum { EARLIER_SUCCESSES_MIN = 20, TIMELY_P90_MULTIPLE = 4, SHORTFALL_STANDARD_ERRORS = 3 };
#define REGAINED_FRACTION 0.9

struct service_level {
	double operations, timely;
};

static void count_operation(struct service_level *level, const struct timed_call *call,
			    nanoseconds bound)
{
	level->operations++;
	level->timely += call->success && call->ended - call->invoked <= bound;
}

static nanoseconds last_fault_change(const struct measured *run)
{
	nanoseconds last = 0;

	for (unsigned i = 0; i < faults_count_measured(run->world); i++) {
		const struct fault_state *state = faults_state(run->world, i);
		const nanoseconds end = fault_end(run, state);

		if (fault_has_fired(state))
			last = greater(last, end < run->until ? end : state->began);
	}
	return last;
}

/* Returns the greatest timely latency, or -1 if too few operations succeeded before `fault`. */
static nanoseconds timely_bound(const struct measured *run, nanoseconds fault)
{
	nanoseconds *latency = array_new(run->end + 1, sizeof(*latency));
	size_t ok = 0;

	for (size_t i = run->first; i < run->end; i++)
		if (run->calls[i].success && run->calls[i].ended < fault)
			latency[ok++] = run->calls[i].ended - run->calls[i].invoked;
	latencies_sort(latency, ok);
	const nanoseconds p90 = percentile(latency, ok, ok, 0, 90);

	free(latency);
	return ok < EARLIER_SUCCESSES_MIN ? -1 : TIMELY_P90_MULTIPLE * p90;
}

/* The shortfall must be both large and significant in a two-proportion z-test. */
static bool falls_short(struct service_level final, struct service_level earlier)
{
	const double was = earlier.timely / earlier.operations,
		     is = final.timely / final.operations;
	const double both = (earlier.timely + final.timely) /
			    (earlier.operations + final.operations);
	const double error = sqrt(both * (1 - both) *
				  (1 / earlier.operations + 1 / final.operations));

	return is < REGAINED_FRACTION * was && was - is > SHORTFALL_STANDARD_ERRORS * error;
}

int64_t metrics_recovered(const struct measured *run)
{
	const nanoseconds window = (run->until - last_fault_change(run)) / 4;

	if (!run->faulty_count || window < scenario_patience(run->scenario))
		return -1;
	const nanoseconds fault = run->faulty[0].from, bound = timely_bound(run, fault);
	/* Blocked clients invoke nothing, so their open operations count instead. */
	const bool is_blocked = invoked_before(run, run->until - window) == run->end;
	struct service_level earlier = {0}, final = {0};

	for (size_t i = run->first; i < run->end; i++) {
		const struct timed_call *call = &run->calls[i];

		if (call->ended < fault)
			count_operation(&earlier, call, bound);
		else if (is_blocked ? call->ended > run->until
				    : call->invoked >= run->until - window)
			count_operation(&final, call, bound);
	}
	return bound < 0 || final.operations <= 0 ? -1 : !falls_short(final, earlier);
}
