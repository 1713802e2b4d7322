/*
 * Decides whether a system has regained the service that it gave before the first fault.
 *
 * It compares the fractions of timely successes, so that a collapse shows with any client timeout.
 * The final service is that of the last quarter of the time since a fault last began or ended.
 * If a run is too short for this comparison, a long outage at its end still counts as no recovery.
 */
#include "sim/faults/probes.h"
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

static constexpr int EARLIER_SUCCESSES_MIN = 20;
static constexpr int TIMELY_P90_MULTIPLE = 4;
static constexpr int SHORTFALL_STANDARD_ERRORS = 3;
static constexpr int BATCHES = 4;
static constexpr int LONG_OUTAGE_TIMEOUTS = 4;
#define COLLAPSED_FRACTION 0.25
#define REGAINED_FRACTION  0.9

/* The service before the first fault, with which operations are compared. */
struct normal_service {
	nanoseconds bound; /* The greatest timely latency. */
	double cycle;      /* The mean ns between a closed-loop client's operations; otherwise 0. */
};

struct service_level {
	double operations, timely;
};

/* A period's service in all, and in equal parts of its time. */
struct period_service {
	struct service_level all, batches[BATCHES];
};

static double timely_fraction(struct service_level level)
{
	return level.operations > 0 ? level.timely / level.operations : NAN;
}

/* Counts the operations that ended before `cutoff`. A blocked closed-loop client invokes nothing,
 * so the operations that it would have invoked count as late. */
static struct service_level measure_batch(const struct measured *run, struct normal_service normal,
					  struct interval batch, nanoseconds cutoff)
{
	const size_t end = invoked_before(run, batch.to);
	struct service_level level = {0};

	for (size_t i = invoked_before(run, batch.from - run->scenario->workload.timeout); i < end;
	     i++) {
		const struct timed_call *call = &run->calls[i];
		const nanoseconds due = call->invoked + normal.bound;

		if (call->ended >= cutoff)
			continue;
		if (call->invoked >= batch.from) {
			level.operations++;
			level.timely += call->success && call->ended <= due;
		}
		if (normal.cycle > 0)
			level.operations += (double)overlap(due, call->ended, batch.from,
							    batch.to) /
					    normal.cycle;
	}
	return level;
}

static struct period_service measure_period(const struct measured *run,
					    struct normal_service normal, struct interval period,
					    nanoseconds cutoff)
{
	const nanoseconds width = (period.to - period.from) / BATCHES;
	struct period_service service = {0};

	for (unsigned i = 0; i < BATCHES; i++) {
		const struct interval batch = {period.from + i * width,
					       period.from + (i + 1) * width};

		service.batches[i] = measure_batch(run, normal, batch, cutoff);
		service.all.operations += service.batches[i].operations;
		service.all.timely += service.batches[i].timely;
	}
	return service;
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

/* Returns the end of the warm-up or of the start-up, whichever is later. It requires a success. */
static nanoseconds service_start(const struct measured *run)
{
	size_t first = 0;

	while (!run->calls[first].success)
		first++;
	assert(first < run->end);
	return greater(run->from, run->calls[first].ended);
}

static double client_cycle(const struct measured *run, nanoseconds fault)
{
	const size_t operations = invoked_before(run, fault) - run->first;

	assert(operations > 0);
	if (run->scenario->workload.arrival != ARRIVAL_CLOSED &&
	    !run->scenario->workload.serial_clients)
		return 0;
	return (double)(fault - run->calls[run->first].invoked) * run->scenario->workload.clients /
	       (double)operations;
}

/* Returns the variance of the period's timely fraction by the method of batch means. It exceeds the
 * binomial variance if operations are late together, as in a queue for a lock. */
static double batch_variance(const struct period_service *service)
{
	double squares = 0;

	for (const struct service_level *batch = service->batches;
	     batch < service->batches + BATCHES; batch++) {
		const double residual = batch->timely -
					timely_fraction(service->all) * batch->operations;

		squares += pow(residual / service->all.operations, 2);
	}
	return squares * BATCHES / (BATCHES - 1);
}

/* The shortfall must be both large and significant. */
static bool falls_short(const struct period_service *final, const struct period_service *earlier)
{
	const double was = timely_fraction(earlier->all), is = timely_fraction(final->all);
	const double both = (earlier->all.timely + final->all.timely) /
			    (earlier->all.operations + final->all.operations);
	const double binomial = both * (1 - both) *
				(1 / earlier->all.operations + 1 / final->all.operations);
	const double error = sqrt(fmax(binomial, batch_variance(earlier) + batch_variance(final)));

	return is < REGAINED_FRACTION * was && was - is > SHORTFALL_STANDARD_ERRORS * error;
}

/* Returns 1 or 0, or -1 if either period is too short for a comparison. */
static int64_t compare_service(const struct measured *run)
{
	const nanoseconds window = (run->until - last_fault_change(run)) / 4;
	const nanoseconds fault = run->faulty[0].from;

	if (window < scenario_patience(run->scenario))
		return -1;
	struct normal_service normal = {.bound = timely_bound(run, fault)};

	if (normal.bound < 0)
		return -1;
	normal.cycle = client_cycle(run, fault);
	const struct period_service earlier = measure_period(
		run, normal, (struct interval){service_start(run), fault}, fault);
	const struct period_service final = measure_period(
		run, normal, (struct interval){run->until - window, run->until}, INT64_MAX);

	if (earlier.all.operations <= 0 || final.all.operations <= 0)
		return -1;
	if (!falls_short(&final, &earlier))
		return 1;
	/* One queue for a lock can fill a window, so a partial shortfall must also be a lasting
	 * one. */
	const double was = timely_fraction(earlier.all);
	const struct interval previous = {run->until - 2 * window, run->until - window};

	return timely_fraction(final.all) >= COLLAPSED_FRACTION * was &&
	       timely_fraction(measure_batch(run, normal, previous, INT64_MAX)) >=
		       REGAINED_FRACTION * was;
}

/* Returns how long the workload's last operations were all unsuccessful, after the first fault. */
static nanoseconds final_outage(const struct measured *run)
{
	struct interval outage = {run->until, 0};

	for (size_t i = run->end; i && !run->calls[i - 1].success; i--) {
		outage.from = run->calls[i - 1].invoked;
		outage.to = greater(outage.to, run->calls[i - 1].ended);
	}
	return overlap(outage.from, outage.to, run->faulty[0].from, run->until);
}

int64_t metrics_recovered(const struct measured *run)
{
	if (!run->faulty_count)
		return -1;
	const int64_t compared = compare_service(run);

	if (compared < 0 &&
	    final_outage(run) > LONG_OUTAGE_TIMEOUTS * scenario_patience(run->scenario))
		return 0;
	return compared;
}
