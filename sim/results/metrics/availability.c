/* Availability over time: under faults, in each bucket and in the worst window. */
#include "sim/faults/probes.h"
#include "sim/results/metrics/measured.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"

/* ---- Faults ---------------------------------------------------------------------------------- */

nanoseconds fault_end(const struct measured *measured, const struct fault_state *state)
{
	return state->state == FAULT_OVER ? state->ended : metrics_end(measured->result);
}

static int by_start(const void *a, const void *b)
{
	const struct interval *x = a, *y = b;

	return (x->from > y->from) - (x->from < y->from);
}

/* The time under a fault, as disjoint intervals. */
void faulty_time(struct measured *measured)
{
	unsigned faults = faults_count_measured(measured->world), count = 0, last = 0;
	struct interval *all = memory_checked(calloc(faults + 1, sizeof(*all)));

	for (unsigned i = 0; i < faults; i++) {
		const struct fault_state *state = faults_state(measured->world, i);

		if (fault_has_fired(state))
			all[count++] = (struct interval){state->began, fault_end(measured, state)};
	}
	qsort(all, count, sizeof(*all), by_start);
	for (unsigned i = 1; i < count; i++) {
		if (all[i].from > all[last].to)
			all[++last] = all[i];
		else if (all[i].to > all[last].to)
			all[last].to = all[i].to;
	}
	measured->faulty = all;
	measured->faulty_count = count ? last + 1 : 0;
}

nanoseconds faulty_within(const struct measured *measured, nanoseconds from, nanoseconds to)
{
	nanoseconds sum = 0;

	for (unsigned i = 0; i < measured->faulty_count; i++)
		sum += overlap(measured->faulty[i].from, measured->faulty[i].to, from, to);
	return sum;
}

static int locate_time(const void *key, const void *element)
{
	nanoseconds time = *(const nanoseconds *)key;
	const struct interval *interval = element;

	return (time >= interval->to) - (time < interval->from);
}

bool under_fault(const struct measured *measured, nanoseconds time)
{
	return bsearch(&time, measured->faulty, measured->faulty_count, sizeof(*measured->faulty),
		       locate_time);
}

enum period_kind fault_period(const struct measured *measured, nanoseconds from, nanoseconds to)
{
	const struct interval *faulty = measured->faulty;
	unsigned started = 0;

	/* The faults end at the heal, but the operations are measured as if they did not. */
	from = lesser(from, measured->until - 1);
	to = lesser(to, measured->until - 1);
	for (unsigned high = measured->faulty_count; started < high;) {
		const unsigned middle = (started + high) / 2;

		if (faulty[middle].from <= to)
			started = middle + 1;
		else
			high = middle;
	}
	for (unsigned i = started; i-- && faulty[i].to > from;)
		if (faulty[i].from < faulty[i].to)
			return PERIOD_DURING;
	return started ? PERIOD_AFTER : PERIOD_BEFORE;
}

/* ---- Buckets --------------------------------------------------------------------------------- */

void fill_buckets(const struct measured *measured, struct metrics *metrics)
{
	nanoseconds *latency = memory_checked(calloc(measured->end + 1, sizeof(*latency)));
	size_t call = 0;

	for (unsigned i = 0; i < metrics->bucket_count; i++) {
		struct bucket *bucket = &metrics->buckets[i];
		bool last = i + 1 == metrics->bucket_count;
		nanoseconds end = (i + 1) * metrics->width;
		size_t first = call;

		while (call < measured->end && (last || measured->calls[call].invoked < end))
			call++;
		size_t ok = latencies(measured->calls, first, call, latency);
		size_t count = call - first, unrefused = count;

		for (size_t at = first; ok < count && at < call; at++)
			unrefused -= call_is_refusal(&measured->calls[at], metrics->deadline);

		bucket->invoked = (uint32_t)count;
		bucket->ok = (uint32_t)ok;
		bucket->p50 = percentile(latency, ok, unrefused, metrics->deadline, 50);
		bucket->p99 = percentile(latency, ok, unrefused, metrics->deadline, 99);
		bucket->faulty = faulty_within(measured, end - metrics->width, end);
	}
	free(latency);
}

bool bucket_good(const struct bucket *bucket)
{
	return (uint64_t)bucket->ok * 100 >= (uint64_t)bucket->invoked * THRESHOLD_PERCENT;
}

double good_slices(const struct measured *measured, const struct metrics *metrics)
{
	unsigned good = 0, all = 0;

	for (unsigned i = 0; i < metrics->bucket_count; i++) {
		const struct bucket *bucket = &metrics->buckets[i];

		if (i * metrics->width < measured->from || !bucket->invoked)
			continue;
		all++;
		good += bucket_good(bucket);
	}
	return ratio(good, all);
}

/* ---- Windows --------------------------------------------------------------------------------- */

struct call_totals {
	size_t ok, due; /* The successes, and the operations that were invoked or omitted. */
};

static double availability_between(const struct call_totals *totals, size_t first, size_t end)
{
	return ratio(totals[end].ok - totals[first].ok, totals[end].due - totals[first].due);
}

/* A window of time, and which calls were invoked in it. It only moves on. */
struct window {
	const struct measured *measured;
	const struct call_totals *totals; /* Element N is of the first N calls. */
	nanoseconds width;
	size_t first, end;
};

/* How many calls were invoked before `time`. */
size_t invoked_before(const struct measured *measured, nanoseconds time)
{
	size_t low = 0, high = measured->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (measured->calls[middle].invoked < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* The lower of `worst` and the ratio of the window from `start` on. */
static double slide(struct window *window, nanoseconds start, double worst)
{
	const struct measured *measured = window->measured;
	nanoseconds end = start + window->width;

	if (start < measured->from || end > measured->until)
		return worst;
	while (window->first < measured->count && measured->calls[window->first].invoked < start)
		window->first++;
	while (window->end < measured->count && measured->calls[window->end].invoked < end)
		window->end++;
	return fmin(worst, availability_between(window->totals, window->first, window->end));
}

/* Skips to the calls from `start` on, without visiting those in between. */
static void jump(struct window *window, nanoseconds start)
{
	size_t first = invoked_before(window->measured, start);

	window->first = first > window->first ? first : window->first;
	window->end = first > window->end ? first : window->end;
}

/*
 * The worst ratio over all windows of a width that lie within the measured time. A shorter measured
 * time is one window. As a window slides, its ratio changes only where a call enters or leaves it,
 * and it is 1 unless that call is within the width of an unsuccessful one.
 */
static double worst_window(const struct measured *measured, const struct call_totals *totals,
			   nanoseconds width)
{
	const struct timed_call *calls = measured->calls;
	size_t first = measured->first, end = measured->end, next = first;
	struct window entered = {measured, totals, width, first, first}, left = entered;

	if (measured->until - measured->from < width)
		return availability_between(totals, first, end);
	double worst = slide(&entered, measured->from,
			     invoked_before(measured, measured->until) > first ? 1 : NAN);

	for (size_t failed = first;
	     failed < end && totals[end].ok - totals[failed].ok < end - failed; failed++) {
		if (calls[failed].success)
			continue;
		nanoseconds at = calls[failed].invoked;

		if (next < end && calls[next].invoked < at - width) {
			next = invoked_before(measured, at - width);
			jump(&entered, at - 2 * width);
			jump(&left, at - width);
		}
		for (; next < end && calls[next].invoked <= at + width; next++) {
			worst = slide(&entered, calls[next].invoked - width + 1, worst);
			worst = slide(&left, calls[next].invoked + 1, worst);
		}
	}
	return worst;
}

void windowed(const struct measured *measured, struct metrics *metrics)
{
	static const nanoseconds widths[] = {1, 2, 5, 10, 30};
	struct call_totals *totals = memory_checked(calloc(measured->count + 1, sizeof(*totals)));

	for (size_t i = 0; i < measured->count; i++)
		totals[i + 1] = (struct call_totals){totals[i].ok + measured->calls[i].success,
						     totals[i].due + 1 +
							     measured->calls[i].omitted};
	for (unsigned i = 0; i < 5; i++)
		metrics->windowed[i] = worst_window(measured, totals, widths[i] * second);
	free(totals);
}
