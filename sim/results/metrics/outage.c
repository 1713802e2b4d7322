/* The metrics of outages. See outage.h. */
#include "sim/results/metrics/outage.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/faults/probes.h"
#include "sim/run/series.h"
#include "sim/scenario/reader.h"

enum { CALM_SUCCESSES_LEAST = 10, IDLE_INTERVALS = 10 };
/* With this many calls on average, a failover almost always meets OUTAGE_CALLS_LEAST of them. */
static constexpr double FAILOVER_CALLS_WANTED = 10;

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
		if (at->group != which)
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
		all.list[all.count] = (struct rated_call){.call = call,
							  .index = all.count,
							  .group = latency_class(run, call),
							  .reads = call_reads(run, call)};
		all.count++;
	}
	for (unsigned which = 0; which < 2 * (run->scenario->regions.count + 1); which++)
		rate_class(run, all, which, latency);
	free(latency);
	return all;
}

/* ---- Outages --------------------------------------------------------------------------------- */

/* The first unserved call arrives some time after an outage has begun. If a fault has started since
 * the service last worked, the outage is taken to begin with the latest one. */
static nanoseconds outage_start(const struct outage_search *search, struct found_outage found)
{
	nanoseconds start = -1;

	for (unsigned i = 0; i < search->metrics->outage_count; i++) {
		const nanoseconds began =
			faults_state(search->run->world, search->metrics->outages[i].fault)->began;

		if (began >= found.served && began <= found.time.from)
			start = greater(start, began);
	}
	return greater(start < 0 ? found.time.from : start, search->run->from);
}

/* Returns the unserved fraction of the calls that were invoked in a period. A call that was
 * invoked just before the service resumed is not slow, and does not count as served either. */
static double unserved_share(struct rated_calls all, struct found_outage found)
{
	size_t served = 0, unserved = 0;

	for (const struct rated_call *at = all.list;
	     found.kind != OUTAGE_OF_ALL && at < all.list + all.count &&
	     at->call->invoked <= found.time.to;
	     at++) {
		if (at->call->ended < found.time.from)
			continue;
		const bool is_unserved = !at->call->success || at->is_stalled;

		unserved += is_unserved + (size_t)at->call->omitted;
		served += !is_unserved && at->call->invoked >= found.time.from &&
			  at->call->ended < found.time.to;
	}
	return served ? ratio(unserved, served + unserved) : 1;
}

static void note_faults(const struct outage_search *search, struct interval time,
			nanoseconds lasted)
{
	for (struct outage *at = search->metrics->outages;
	     at < search->metrics->outages + search->metrics->outage_count; at++) {
		const struct fault_state *state = faults_state(search->run->world, at->fault);

		if (at->lasted >= 0 && state->began <= time.to &&
		    fault_end(search->run, state) >= time.from)
			at->lasted = lasted < 0 ? lasted : greater(at->lasted, lasted);
	}
}

static void keep_longer(nanoseconds length, bool is_censored, nanoseconds *longest,
			int64_t *censored)
{
	if (length > *longest) {
		*longest = length;
		*censored = is_censored;
	}
}

void outage_record(const struct outage_search *search, struct found_outage found)
{
	struct metrics *metrics = search->metrics;
	const nanoseconds from = outage_start(search, found);
	const struct interval time = {from,
				      greater(from, lesser(found.time.to, search->run->until))};
	const nanoseconds length = loaded_time(&search->idle, time.from, time.to);
	const bool is_censored = found.is_open || time.to >= search->run->until;

	if (length > metrics->outage)
		*search->longest = found;
	keep_longer(length, is_censored, &metrics->outage, &metrics->outage_censored);
	if (found.kind == OUTAGE_OF_READS || found.kind == OUTAGE_OF_ALL)
		keep_longer(length, is_censored, &metrics->read_outage,
			    &metrics->read_outage_censored);
	if (found.kind == OUTAGE_OF_WRITES || found.kind == OUTAGE_OF_ALL)
		keep_longer(length, is_censored, &metrics->write_outage,
			    &metrics->write_outage_censored);
	note_faults(search, time, is_censored ? -1 : length);
}

/* Returns true if so few calls arrive around this time that a failover might meet none. The
 * protocol's longest timeout stands for its length. */
static bool is_sparse_at(const struct outage_search *search, nanoseconds time)
{
	const struct measured *run = search->run;
	const nanoseconds patience = scenario_patience(run->scenario),
			  reach = greater(patience, second);
	const nanoseconds from = greater(time - reach, run->from),
			  to = lesser(time + reach, run->until);
	const size_t calls = invoked_before(run, to) - invoked_before(run, from);

	return from < to &&
	       (double)calls * (double)patience <
		       FAILOVER_CALLS_WANTED * (double)loaded_time(&search->idle, from, to);
}

/* Returns true if a fault may have caused an outage that too few calls have met. A leader that
 * keeps its place and serves every call shows that there was none. */
static bool lacks_calls(const struct outage_search *search)
{
	const struct measured *run = search->run;
	const struct group *led =
		&run->world->groups[world_led_group(run->world, run->scenario->workload.group)];
	bool is_suspect = run->result->failover.stage != FAILOVER_NONE ||
			  leader_role(led->protocol) < 0;

	for (const struct rated_call *at = search->all.list;
	     at < search->all.list + search->all.count; at++)
		is_suspect |= (at->is_stalled || !at->call->success) &&
			      fault_period(run, at->call->invoked, at->call->ended) ==
				      PERIOD_DURING;
	for (const struct interval *fault = run->faulty;
	     is_suspect && fault < run->faulty + run->faulty_count; fault++)
		if (overlap(fault->from, fault->to, run->from, run->until) &&
		    is_sparse_at(search, greater(fault->from, run->from)))
			return true;
	return false;
}

static double usually_bad(const struct measured *run, struct rated_calls all)
{
	double bad = 0, good = 0;

	for (const struct rated_call *at = all.list; at < all.list + all.count; at++)
		if (fault_period(run, at->call->invoked, at->call->ended) != PERIOD_DURING) {
			bad += at->is_bad;
			good += !at->is_bad;
		}
	return bad + good > 0 ? upper_fraction(bad, 1, good) : OUTAGE_USUAL_LEAST;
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

/* `value` is 0 for a run without an outage, and -1 if outages are not measured. */
static void reset_outages(struct metrics *metrics, int value)
{
	metrics->outage = metrics->read_outage = metrics->write_outage = value;
	metrics->outage_censored = metrics->read_outage_censored = metrics->write_outage_censored =
		value;
	metrics->outage_too_few = value;
	metrics->outage_share = NAN;
	for (unsigned i = 0; i < metrics->outage_count; i++)
		metrics->outages[i].lasted = value;
}

void outages_measure(const struct measured *run, struct metrics *metrics)
{
	const struct workload_setup *workload = &run->scenario->workload;
	const bool has_calls = run->first < run->end && run->from < run->until;
	size_t bad = 0;

	reset_outages(metrics, has_calls ? 0 : -1);
	if (!has_calls)
		return;
	struct outage_search search = {
		run,
		find_idle_periods(run),
		rate_calls(run),
		.idle_most = greater(second, IDLE_INTERVALS * mean_interval(workload)),
		.metrics = metrics,
		.longest = &(struct found_outage){}};

	if (clients_may_block(workload))
		search.blocked_rate = (double)search.all.count / (double)(run->until - run->from) /
				      fmax(workload->clients, 1);
	for (size_t i = 0; i < search.all.count; i++)
		bad += search.all.list[i].is_bad;
	if (bad) {
		search.usually_bad = usually_bad(run, search.all);
		for (enum outage_kind kind = 0; kind <= OUTAGE_OF_SOME; kind++)
			outage_search_pauses(&search, kind);
		outage_search_failures(&search);
	}
	if (metrics->outage)
		metrics->outage_share = unserved_share(search.all, *search.longest);
	if (!metrics->outage && lacks_calls(&search)) {
		reset_outages(metrics, -1);
		metrics->outage_too_few = 1;
	}
	free(search.all.list);
	free(search.idle.list);
}
