/*
 * Total outages: periods in which all reads, all writes or all operations fail or are very slow.
 * sim/docs/reference/metrics.md defines them.
 *
 * A streak is a maximal sequence of such operations, in the order of their invocation. While only
 * some operations fail, streaks arise by chance. A streak is therefore an outage only if the
 * operations around it make it improbable.
 */
#include "sim/results/metrics/measured.h"

#include <stddef.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/scenario/reader.h"

static constexpr int STREAK_LEAST = 3;
static constexpr int SHORT_STREAK_MOST = 4;
static constexpr int NEIGHBOURS = 30;
enum { CALM_SUCCESSES_LEAST = 10, IDLE_INTERVALS = 10 };
#define STREAK_CHANCE       1e-4
#define NEIGHBOURS_BAD_MOST 0.9

enum streak_kind { STREAK_OF_WRITES, STREAK_OF_READS, STREAK_OF_ALL, STREAK_KINDS };

struct rated_call {
	const struct timed_call *call;
	nanoseconds limit; /* The longest latency that is not slow. */
	size_t index;      /* Among all rated calls. */
	bool reads, is_bad;
	bool is_covered; /* It was invoked during an outage. */
};

struct rated_calls {
	struct rated_call *list;
	size_t count;
};

/* ---- Slow operations ------------------------------------------------------------------------- */

static bool call_reads(const struct measured *run, const struct timed_call *call)
{
	const struct app *app = asked_group(run->scenario)->app;

	return app && history_operation(app, (unsigned)call->operation)->reads;
}

/* A class is the reads or the writes of one region's clients. */
static unsigned latency_class(const struct measured *run, const struct timed_call *call)
{
	return 2u * run->scenario->regions.of[CLIENT_FIRST + call->client] + call_reads(run, call);
}

/* Returns the median of a class's successes that ended in a period, or INT64_MAX if they are fewer
 * than `least`. `latency` is scratch space. */
static nanoseconds class_median(const struct measured *run, unsigned which, struct interval period,
				size_t least, nanoseconds *latency)
{
	size_t count = 0;

	for (const struct timed_call *call = run->calls;
	     call < run->calls + run->end && call->invoked < period.to; call++)
		if (call->success && call->ended >= period.from && call->ended < period.to &&
		    latency_class(run, call) == which)
			latency[count++] = call->ended - call->invoked;
	latencies_sort(latency, count);
	return count >= least ? latency[(count - 1) / 2] : INT64_MAX;
}

/* If most operations wait through a fault, only the earlier ones show the usual latency. */
static void rate_class(const struct measured *run, struct rated_calls all, unsigned which,
		       nanoseconds *latency)
{
	const struct interval calm = {0, run->faulty_count ? run->faulty[0].from : 0};
	const nanoseconds before = class_median(run, which, calm, CALM_SUCCESSES_LEAST, latency);
	const nanoseconds usual = lesser(
		before,
		class_median(run, which, (struct interval){run->from, INT64_MAX}, 1, latency));

	for (struct rated_call *at = all.list; at < all.list + all.count; at++) {
		if (latency_class(run, at->call) != which)
			continue;
		at->limit = usual < INT64_MAX ? timely_limit(usual) : 0;
		at->is_bad = !at->call->success || at->call->ended - at->call->invoked > at->limit;
	}
}

/* Returns the calls that are open in the measured interval. The caller frees the list. */
static struct rated_calls rate_calls(const struct measured *run)
{
	struct rated_calls all = {array_new(run->end + 1, sizeof(*all.list)), 0};
	nanoseconds *latency = array_new(run->end + 1, sizeof(*latency));

	for (const struct timed_call *call = run->calls; call < run->calls + run->end; call++) {
		if (call->ended < run->from)
			continue;
		all.list[all.count] = (struct rated_call){
			.call = call, .index = all.count, .reads = call_reads(run, call)};
		all.count++;
	}
	for (unsigned which = 0; which < 2 * (run->scenario->regions.count + 1); which++)
		rate_class(run, all, which, latency);
	free(latency);
	return all;
}

/* ---- Streaks --------------------------------------------------------------------------------- */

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

	return length >= STREAK_LEAST &&
	       pow(fmin(bad, NEIGHBOURS_BAD_MOST), length) < STREAK_CHANCE;
}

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

struct streak_search {
	const struct measured *run;
	const struct idle_periods *idle;
	struct rated_calls all;
	/* One client's calls per nanosecond if it invokes none while it waits, or else 0. */
	double blocked_rate;
	nanoseconds idle_most; /* The longest time without an open call within an outage. */
	struct metrics *metrics;
};

static void judge_streak(const struct streak_search *search, struct rated_calls calls, size_t first,
			 size_t end)
{
	const struct measured *run = search->run;
	const struct rated_call *head = &calls.list[first], *tail = &calls.list[end - 1];
	const bool is_of_all = calls.count == search->all.count;
	const nanoseconds from = greater(head->call->invoked, run->from);
	const nanoseconds to = streak_end(calls, first, end);
	const nanoseconds length = loaded_time(search->idle, from,
					       greater(from, lesser(to, run->until)));
	const double waiting = fmin((double)(end - first), run->scenario->workload.clients);
	const double omitted = is_of_all ? waiting * search->blocked_rate * (double)length : 0;

	if (length <= head->limit)
		return;
	const double neighbours = fmax(bad_neighbours(calls, first, end),
				       bad_neighbours(search->all, head->index, tail->index + 1));
	const double bystanders = bad_bystanders(search->all, head, tail, end - first);

	if (!is_improbable(fmax((double)(end - first), omitted), fmax(neighbours, bystanders)))
		return;
	for (size_t i = head->index;
	     i < search->all.count && search->all.list[i].call->invoked <= to; i++)
		search->all.list[i].is_covered = true;
	if (length > search->metrics->total_outage) {
		search->metrics->total_outage = length;
		search->metrics->total_outage_censored = to >= run->until || (end == calls.count &&
									      !tail->call->success);
	}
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

static void search_streaks(const struct streak_search *search, enum streak_kind kind)
{
	struct rated_calls calls = {array_new(search->all.count, sizeof(*calls.list)), 0};

	for (size_t i = 0; i < search->all.count; i++)
		if (kind == STREAK_OF_ALL || search->all.list[i].reads == (kind == STREAK_OF_READS))
			calls.list[calls.count++] = search->all.list[i];
	for (size_t first = 0, end; first < calls.count; first = end) {
		end = calls.list[first].is_bad ? extend_streak(calls, first, search->idle_most)
					       : first + 1;
		if (calls.list[first].is_bad)
			judge_streak(search, calls, first, end);
	}
	free(calls.list);
}

/* Returns the stated time between arrivals: at the peak of a varying rate, and 0 for a script. */
static nanoseconds mean_interval(const struct workload_setup *workload)
{
	if (workload->script_count || !workload->clients)
		return 0;
	return workload->arrival == ARRIVAL_CLOSED
		       ? distribution_typical(&workload->think) / workload->clients
		       : workload->interval;
}

void total_outage_measure(const struct measured *run, struct metrics *metrics)
{
	const struct workload_setup *workload = &run->scenario->workload;

	metrics->total_outage = metrics->total_outage_censored = -1;
	metrics->partial_outage = NAN;
	if (run->first >= run->end || run->from >= run->until)
		return;
	struct idle_periods idle = find_idle_periods(run);
	struct streak_search search = {run, &idle, rate_calls(run), .metrics = metrics};
	size_t bad = 0, failed = 0;

	if (!workload->script_count &&
	    (workload->arrival == ARRIVAL_CLOSED || workload->serial_clients))
		search.blocked_rate = (double)search.all.count / (double)(run->until - run->from) /
				      fmax(workload->clients, 1);
	search.idle_most = greater(second, IDLE_INTERVALS * mean_interval(workload));
	metrics->total_outage = metrics->total_outage_censored = 0;
	for (size_t i = 0; i < search.all.count; i++)
		bad += search.all.list[i].is_bad;
	for (enum streak_kind kind = 0; bad && kind < STREAK_KINDS; kind++)
		search_streaks(&search, kind);
	for (const struct rated_call *at = search.all.list; at < search.all.list + search.all.count;
	     at++)
		failed += !at->call->success && !at->is_covered && at->call->invoked >= run->from;
	metrics->partial_outage = ratio(failed, run->end - run->first);
	free(search.all.list);
	free(idle.list);
}
