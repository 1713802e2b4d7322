/*
 * Outages as pauses, in which no read, no write, no operation or no bad operation succeeds.
 *
 * A streak is a maximal sequence of bad operations, in the order of their invocation. Its successes
 * divide it into pauses. While only some operations are bad, streaks arise by chance. A pause is
 * therefore an outage only if the operations around the streak make it improbable.
 */
#include "sim/results/metrics/outage.h"

#include <stddef.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

static constexpr int SHORT_STREAK_MOST = 4;
static constexpr int NEIGHBOURS = 30;
static constexpr double NEIGHBOURS_BAD_MOST = 0.9;
static constexpr int TIMEOUT_PARTS = 100;  /* One part of the timeout, or of a second, is jitter. */
static constexpr int SCANNED_MOST = 10000; /* Calls, on each side of a pause. */

struct streak {
	enum outage_kind kind;
	struct rated_calls calls; /* All of its kind. */
	size_t first, end;
};

/* ---- Chance ---------------------------------------------------------------------------------- */

/* Returns how many of `count` calls from `at` on, in the direction `step`, are bad. A long streak
 * may be another outage, so it counts as one call. */
static double bad_calls_from(struct rated_calls calls, ptrdiff_t at, ptrdiff_t step, unsigned count)
{
	unsigned seen = 0, bad = 0;

	while (seen < count && at >= 0 && at < (ptrdiff_t)calls.count) {
		size_t length = 0;

		for (; at >= 0 && at < (ptrdiff_t)calls.count && calls.list[at].is_bad; at += step)
			if (++length > NEIGHBOURS) /* The calls beyond it are no neighbours. */
				return bad + 1;
		const unsigned weight = length <= SHORT_STREAK_MOST ? (unsigned)length : 1;

		bad += weight;
		seen += weight + 1;
		at += step;
	}
	return bad;
}

/* Returns the most bad calls among the NEIGHBOURS before, after or around a streak. */
static double bad_neighbours(struct rated_calls calls, size_t first, size_t end)
{
	const ptrdiff_t before = (ptrdiff_t)first - 1, after = (ptrdiff_t)end;
	const double around = bad_calls_from(calls, before, -1, NEIGHBOURS / 2) +
			      bad_calls_from(calls, after, 1, NEIGHBOURS / 2);

	return fmax(around, fmax(bad_calls_from(calls, before, -1, NEIGHBOURS),
				 bad_calls_from(calls, after, 1, NEIGHBOURS)));
}

/* Returns how many of NEIGHBOURS would be bad, judging by the other kind during a streak. */
static double bad_bystanders(struct rated_calls all, const struct rated_call *head,
			     const struct rated_call *tail, size_t length)
{
	const size_t others = tail->index + 1 - head->index - length;
	size_t bad = 0;

	for (size_t i = head->index; others && i <= tail->index; i++)
		bad += all.list[i].is_bad;
	return others ? NEIGHBOURS * (double)(bad - length) / (double)others : 0;
}

/* The probability of a bad call is taken two standard deviations above that of the neighbours. */
static bool is_improbable(double length, double neighbours)
{
	const double bad = (neighbours + 2 * sqrt(neighbours)) / NEIGHBOURS;

	return length >= OUTAGE_CALLS_LEAST &&
	       pow(fmin(bad, NEIGHBOURS_BAD_MOST), length) < OUTAGE_CHANCE;
}

/* Returns true if `waiting` calls in a row are more than chance, given those around the streak. */
static bool is_significant(const struct outage_search *search, struct streak streak, size_t waiting,
			   struct interval pause, nanoseconds length)
{
	const struct rated_call *head = &streak.calls.list[streak.first],
				*tail = &streak.calls.list[streak.end - 1];
	const double clients = fmin((double)waiting, search->run->scenario->workload.clients);
	/* Without a fault, one client's retry is no outage, however many operations it delays. */
	const bool counts_omitted = streak.calls.count == search->all.count &&
				    (length >= search->run->scenario->workload.timeout ||
				     faulty_within(search->run, pause.from, pause.to));
	const double omitted = counts_omitted ? clients * search->blocked_rate * (double)length : 0;
	const double neighbours = fmax(bad_neighbours(streak.calls, streak.first, streak.end),
				       bad_neighbours(search->all, head->index, tail->index + 1));
	const double bystanders = bad_bystanders(search->all, head, tail,
						 streak.end - streak.first);

	return is_improbable(fmax((double)waiting, omitted), fmax(neighbours, bystanders));
}

/* ---- Slow service ---------------------------------------------------------------------------- */

/* Returns the range of the latencies of the successes just before (`step` -1) or after a pause, or
 * 0. It covers the nearest one, and those that were invoked within the pause's length of it. */
static struct interval latencies_beside(struct streak streak, const struct rated_call *waiter,
					struct interval pause, ptrdiff_t step)
{
	const struct rated_calls calls = streak.calls;
	const struct timed_call *nearest = NULL;
	struct interval range = {0, 0};
	int left = SCANNED_MOST;

	for (ptrdiff_t at = waiter - calls.list; at >= 0 && at < (ptrdiff_t)calls.count && left;
	     at += step) {
		const struct timed_call *call = calls.list[at].call;
		const nanoseconds latency = call->ended - call->invoked;

		if (nearest && step * (call->invoked - nearest->invoked) > pause.to - pause.from)
			break;
		if (step > 0 ? call->invoked < pause.to : call->ended > pause.from)
			continue;
		left--;
		if (!call->success ||
		    (streak.kind != OUTAGE_OF_SOME && calls.list[at].group != waiter->group))
			continue;
		range = (struct interval){nearest ? lesser(range.from, latency) : latency,
					  greater(range.to, latency)};
		nearest = nearest ? nearest : call;
	}
	return range;
}

static bool loses_leader(const struct measured *run, const struct rated_call *waiter,
			 struct interval pause)
{
	const struct failover *failover = &run->result->failover;

	return failover->stage != FAILOVER_NONE && failover->lost + waiter->limit >= pause.from &&
	       failover->lost < pause.to;
}

/* Responses also pause when the latency rises, and between the operations of few slow clients. The
 * latency on one side of such a pause is about as long as the pause. One fast call shows that the
 * service as a whole is not slow. Among the bad calls alone, the slowest one counts. A backlog
 * after the loss of a leader looks like slow service, so it does not count. */
static bool is_slow_service(const struct outage_search *search, struct streak streak,
			    const struct rated_call *waiter, struct interval pause)
{
	const nanoseconds length = pause.to - pause.from;
	const bool lost_leader = loses_leader(search->run, waiter, pause);

	for (ptrdiff_t step = -1;
	     length < search->run->scenario->workload.timeout && step <= (lost_leader ? -1 : 1);
	     step += 2) {
		const struct interval range = latencies_beside(streak, waiter, pause, step);

		if (length <= timely_limit(streak.kind == OUTAGE_OF_SOME ? range.to : range.from))
			return true;
	}
	return false;
}

static bool is_waiting(const struct timed_call *call, struct interval pause)
{
	return call->success ? call->ended > pause.from : call->ended >= pause.from;
}

/* Returns true if most of the waiting calls succeed soon after the pause, although some of them
 * have arrived late in it. Slow calls would each take their own time, except at the end of slow
 * service, which a recent success about as slow as the pause reveals. */
static bool ends_as_convoy(struct streak streak, size_t end, struct interval pause)
{
	const nanoseconds length = pause.to - pause.from;
	size_t waiting = 0, released = 0, early = 0, late = 0;

	for (size_t i = end;
	     i-- && streak.calls.list[i].call->invoked >= pause.from - 4 * length;) {
		const struct timed_call *call = streak.calls.list[i].call;

		if (call->success && call->ended <= pause.from &&
		    4 * (call->ended - call->invoked) >= 3 * length)
			return false;
	}

	for (size_t i = streak.first; i < end; i++) {
		const struct timed_call *call = streak.calls.list[i].call;
		const bool is_released = call->ended <= pause.to + length / 4;

		if (!call->success || !is_waiting(call, pause))
			continue;
		waiting++;
		released += is_released;
		early += is_released && call->invoked <= pause.from + length / 4;
		late += is_released && call->invoked >= pause.from + length / 2;
	}
	return released > OUTAGE_CALLS_LEAST && 4 * released >= 3 * waiting && early && late;
}

/* ---- Pauses ---------------------------------------------------------------------------------- */

/* Returns the first success after the streak's last invocation, or else its last failure. */
static nanoseconds streak_end(struct rated_calls calls, size_t first, size_t end)
{
	const nanoseconds last = calls.list[end - 1].call->invoked;
	nanoseconds drained = 0, served = INT64_MAX;

	for (size_t i = first; i < calls.count && (i < end || calls.list[i].call->invoked < served);
	     i++) {
		const struct timed_call *call = calls.list[i].call;

		if (i < end)
			drained = greater(drained, call->ended);
		if (call->success && call->ended >= last)
			served = lesser(served, call->ended);
	}
	return lesser(drained, served);
}

/* Records a pause of the bad calls if it stalls far more successes than are usually slow. A call
 * that waits alone may only have asked a dead node first. outage_failures.c examines the failures.
 */
static void record_stall(const struct outage_search *search, struct streak streak, size_t end,
			 struct interval pause)
{
	const struct rated_call *first = NULL, *last = NULL;
	size_t stalled = 0;

	for (const struct rated_call *at = streak.calls.list + streak.first;
	     at < streak.calls.list + end; at++)
		if (at->call->success && is_waiting(at->call, pause)) {
			first = first ? first : at;
			last = at;
			stalled++;
		}
	if (stalled < OUTAGE_CALLS_LEAST || !faulty_within(search->run, pause.from, pause.to) ||
	    !outage_is_dense((double)stalled, 1, (double)(last->index + 1 - first->index - stalled),
			     search->usually_bad))
		return;
	/* The stall began with its first call, although other slow calls may have succeeded since.
	 */
	pause.from = greater(first->call->invoked, pause.from - (pause.to - pause.from));
	const size_t spacing = 1 + (last->index - first->index) / stalled;
	const size_t earlier = first->index > 3 * spacing ? first->index - 3 * spacing : 0;

	outage_record(search, (struct found_outage){
				      OUTAGE_OF_SOME, pause,
				      .served = pause.from == first->call->invoked
							? search->all.list[earlier].call->invoked
							: pause.from});
}

/* `waiter` is a call of the streak that waited or failed in the pause. */
static void judge_pause(const struct outage_search *search, struct streak streak,
			const struct rated_call *waiter, struct interval pause)
{
	const struct measured *run = search->run;
	const struct rated_call *list = streak.calls.list;
	const nanoseconds from = greater(pause.from, run->from);
	const nanoseconds length = loaded_time(&search->idle, from,
					       greater(from, lesser(pause.to, run->until)));
	size_t waiting = 0;

	if (length <=
	    greater(waiter->limit, lesser(run->scenario->workload.timeout, second) / TIMEOUT_PARTS))
		return;
	const bool is_slow = is_slow_service(search, streak, waiter, pause);

	if (is_slow && streak.kind != OUTAGE_OF_SOME)
		return;
	/* No call that was invoked a timeout before the pause still waits in it. */
	size_t end = (size_t)(waiter - list);

	while (streak.first < end &&
	       list[end - 1].call->invoked + run->scenario->workload.timeout >= pause.from)
		end--;
	const struct streak near = {streak.kind, streak.calls, end, streak.end};

	while (end < streak.end && list[end].call->invoked <= pause.to)
		waiting += is_waiting(list[end++].call, pause);
	if (is_slow && !ends_as_convoy(near, end, pause))
		return;
	const bool is_explained = waiting >= OUTAGE_CALLS_LEAST && loses_leader(run, waiter, pause);

	if (streak.kind != OUTAGE_OF_SOME && !is_explained &&
	    !is_significant(search, streak, waiting, pause, length))
		return;
	size_t known = 0; /* The calls of a total outage. */

	for (size_t i = near.first; i < end; i++) {
		struct rated_call *rated = &search->all.list[list[i].index];

		known += rated->is_stalled && is_waiting(rated->call, pause);
		rated->is_stalled |= is_waiting(rated->call, pause);
	}
	if (streak.kind == OUTAGE_OF_SOME) {
		if (2 * known < waiting)
			record_stall(search, near, end, pause);
		return;
	}
	const bool starts_streak = pause.from == list[streak.first].call->invoked;

	outage_record(search,
		      (struct found_outage){streak.kind, pause,
					    .served = !starts_streak ? pause.from
						      : streak.first
							      ? list[streak.first - 1].call->invoked
							      : run->from,
					    .is_open = streak.end == streak.calls.count &&
						       !waiter->call->success});
}

static int by_end(const void *a, const void *b)
{
	const struct rated_call *x = *(const struct rated_call *const *)a,
				*y = *(const struct rated_call *const *)b;

	return x->call->ended != y->call->ended ? compare_int64(&x->call->ended, &y->call->ended)
						: (x > y) - (x < y);
}

static void judge_streak(const struct outage_search *search, struct streak streak)
{
	const struct rated_call **successes = array_new(streak.end - streak.first,
							sizeof(*successes));
	const struct rated_call *last = &streak.calls.list[streak.first];
	nanoseconds from = last->call->invoked;
	const nanoseconds to = streak_end(streak.calls, streak.first, streak.end);
	size_t count = 0;

	for (const struct rated_call *at = last; at < streak.calls.list + streak.end; at++) {
		if (at->call->success && at->call->ended <= to)
			successes[count++] = at;
		last = at->call->ended >= last->call->ended ? at : last;
	}
	qsort((void *)successes, count, sizeof(*successes), by_end);
	for (size_t i = 0; i < count; i++) {
		judge_pause(search, streak, successes[i],
			    (struct interval){from, successes[i]->call->ended});
		from = successes[i]->call->ended;
	}
	judge_pause(search, streak, last, (struct interval){from, to});
	free((void *)successes);
}

/* Returns the time without an open call before `next`. A rate of 0 within a fault does not count.
 */
static nanoseconds gap_before(const struct outage_search *search, const struct timed_call *latest,
			      const struct timed_call *next)
{
	const nanoseconds gap = next->invoked - latest->ended;

	return gap > 0 && !latest->success &&
			       faulty_within(search->run, latest->ended, next->invoked) == gap
		       ? loaded_time(&search->idle, latest->ended, next->invoked)
		       : gap;
}

/* Returns the index after the streak that starts at `first`. It ends if no call is open after a
 * slow success, or for a long time after a failure: a gap between arrivals is no outage. */
static size_t extend_streak(const struct outage_search *search, struct rated_calls calls,
			    size_t first)
{
	const struct timed_call *latest = calls.list[first].call;
	size_t end = first + 1;

	for (; end < calls.count && calls.list[end].is_bad; end++) {
		const struct timed_call *next = calls.list[end].call;

		if (gap_before(search, latest, next) > (latest->success ? 0 : search->idle_most))
			break;
		latest = next->ended > latest->ended ? next : latest;
	}
	return end;
}

static bool is_of_kind(const struct rated_call *call, enum outage_kind kind)
{
	return kind == OUTAGE_OF_SOME
		       ? call->is_bad
		       : kind == OUTAGE_OF_ALL || call->reads == (kind == OUTAGE_OF_READS);
}

void outage_search_pauses(const struct outage_search *search, enum outage_kind kind)
{
	struct rated_calls calls = {array_new(search->all.count, sizeof(*calls.list)), 0};

	for (size_t i = 0; i < search->all.count; i++)
		if (is_of_kind(&search->all.list[i], kind))
			calls.list[calls.count++] = search->all.list[i];
	for (size_t first = 0, end; first < calls.count; first = end) {
		end = calls.list[first].is_bad ? extend_streak(search, calls, first) : first + 1;
		if (calls.list[first].is_bad)
			judge_streak(search, (struct streak){kind, calls, first, end});
	}
	free(calls.list);
}
