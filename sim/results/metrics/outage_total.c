/*
 * Total outages: periods in which no read, no write or no operation succeeds.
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
			   nanoseconds length)
{
	const struct rated_call *head = &streak.calls.list[streak.first],
				*tail = &streak.calls.list[streak.end - 1];
	const double clients = fmin((double)waiting, search->run->scenario->workload.clients);
	const double omitted = streak.calls.count == search->all.count
				       ? clients * search->blocked_rate * (double)length
				       : 0;
	const double neighbours = fmax(bad_neighbours(streak.calls, streak.first, streak.end),
				       bad_neighbours(search->all, head->index, tail->index + 1));
	const double bystanders = bad_bystanders(search->all, head, tail,
						 streak.end - streak.first);

	return is_improbable(fmax((double)waiting, omitted), fmax(neighbours, bystanders));
}

/* ---- Slow service ---------------------------------------------------------------------------- */

/* Returns the lowest latency of a group's successes just before (`step` -1) or after a pause, or 0.
 * It examines the nearest one, and those that were invoked within the pause's length of it. */
static nanoseconds latency_beside(struct rated_calls calls, const struct rated_call *waiter,
				  struct interval pause, ptrdiff_t step)
{
	const struct timed_call *nearest = NULL;
	nanoseconds lowest = 0;
	int left = SCANNED_MOST;

	for (ptrdiff_t at = waiter - calls.list; at >= 0 && at < (ptrdiff_t)calls.count && left;
	     at += step) {
		const struct timed_call *call = calls.list[at].call;

		if (nearest && step * (call->invoked - nearest->invoked) > pause.to - pause.from)
			break;
		if (step > 0 ? call->invoked < pause.to : call->ended > pause.from)
			continue;
		left--;
		if (!call->success || calls.list[at].group != waiter->group)
			continue;
		lowest = nearest ? lesser(lowest, call->ended - call->invoked)
				 : call->ended - call->invoked;
		nearest = nearest ? nearest : call;
	}
	return lowest;
}

/* Responses also pause when the latency rises, and between the operations of few slow clients. The
 * latency on one side of such a pause is about as long as the pause. A backlog after the loss of a
 * leader looks the same, so it does not count. */
static bool is_slow_service(const struct outage_search *search, struct rated_calls calls,
			    const struct rated_call *waiter, struct interval pause)
{
	const struct failover *failover = &search->run->result->failover;
	const nanoseconds length = pause.to - pause.from;
	const bool lost_leader = failover->stage != FAILOVER_NONE &&
				 failover->lost + waiter->limit >= pause.from &&
				 failover->lost < pause.to;

	return length < search->run->scenario->workload.timeout &&
	       (length <= timely_limit(latency_beside(calls, waiter, pause, -1)) ||
		(!lost_leader && length <= timely_limit(latency_beside(calls, waiter, pause, 1))));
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

static bool is_waiting(const struct timed_call *call, struct interval pause)
{
	return call->success ? call->ended > pause.from : call->ended >= pause.from;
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
	size_t waiting = 0, end = streak.first;

	if (length <= waiter->limit || is_slow_service(search, streak.calls, waiter, pause))
		return;
	while (end < streak.end && list[end].call->invoked <= pause.to)
		waiting += is_waiting(list[end++].call, pause);
	if (streak.kind != OUTAGE_OF_SOME && !is_significant(search, streak, waiting, length))
		return;
	/* A call that waits alone may only have asked a dead node first. */
	for (size_t i = streak.first; i < end; i++) {
		struct rated_call *rated = &search->all.list[list[i].index];

		rated->is_stalled |= is_waiting(rated->call, pause);
		rated->is_unserved |= is_waiting(rated->call, pause) &&
				      (streak.kind != OUTAGE_OF_SOME ||
				       waiting >= OUTAGE_CALLS_LEAST);
	}
	if (streak.kind == OUTAGE_OF_SOME)
		return;
	for (size_t i = list[streak.first].index;
	     i < search->all.count && search->all.list[i].call->invoked <= pause.to; i++)
		search->all.list[i].is_covered |= search->all.list[i].call->ended >= pause.from;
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

/* Returns the index after the streak that starts at `first`. It ends if no call is open after a
 * slow success, or for a long time after a failure: a gap between arrivals is no outage. */
static size_t extend_streak(struct rated_calls calls, size_t first, nanoseconds idle_most)
{
	const struct timed_call *latest = calls.list[first].call;
	size_t end = first + 1;

	for (; end < calls.count && calls.list[end].is_bad; end++) {
		const struct timed_call *next = calls.list[end].call;

		if (next->invoked - latest->ended > (latest->success ? 0 : idle_most))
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

void outage_search_streaks(const struct outage_search *search, enum outage_kind kind)
{
	struct rated_calls calls = {array_new(search->all.count, sizeof(*calls.list)), 0};

	for (size_t i = 0; i < search->all.count; i++)
		if (is_of_kind(&search->all.list[i], kind))
			calls.list[calls.count++] = search->all.list[i];
	for (size_t first = 0, end; first < calls.count; first = end) {
		end = calls.list[first].is_bad ? extend_streak(calls, first, search->idle_most)
					       : first + 1;
		if (calls.list[first].is_bad)
			judge_streak(search, (struct streak){kind, calls, first, end});
	}
	free(calls.list);
}
