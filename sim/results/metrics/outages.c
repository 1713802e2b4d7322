/* The outage and the recovery that follow each fault, and the longest gaps in service. */
#include "sim/faults/probes.h"
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"

struct idle_periods find_idle_periods(const struct measured *measured)
{
	const struct rate_point *points = measured->scenario->workload.rate_points;
	unsigned count = measured->scenario->workload.rate_point_count;
	struct idle_periods idle = {memory_checked(calloc(count + 1, sizeof(*idle.list))), 0};
	nanoseconds drained = 0;
	size_t call = 0;

	for (unsigned next = 0; count && next <= count; next++) { /* The segment ends at `next`. */
		bool is_last = next == count;
		nanoseconds from = next ? points[next - 1].at : 0;
		nanoseconds to = !is_last && points[next].at < measured->until ? points[next].at
									       : measured->until;

		if ((next && points[next - 1].interval) ||
		    (!is_last && points[next].ramp && points[next].interval))
			continue;
		for (; call < measured->count && measured->calls[call].invoked < to; call++)
			if (measured->calls[call].ended > drained)
				drained = measured->calls[call].ended;
		idle.list[idle.count++] = (struct interval){drained > from ? drained : from, to};
	}
	return idle;
}

nanoseconds loaded_time(const struct idle_periods *idle, nanoseconds from, nanoseconds to)
{
	nanoseconds time = to - from;

	for (unsigned i = 0; i < idle->count; i++)
		time -= overlap(idle->list[i].from, idle->list[i].to, from, to);
	return time;
}

/* Returns the time of the last success at or before `time`, or `time` if there is none. */
static nanoseconds last_success(const struct measured *measured, nanoseconds time)
{
	nanoseconds last = -1, deadline = measured->scenario->workload.timeout;

	for (size_t i = invoked_before(measured, time + 1);
	     i && measured->calls[i - 1].invoked + deadline > last; i--) {
		const struct timed_call *call = &measured->calls[i - 1];

		if (call->success && call->ended <= time && call->ended > last)
			last = call->ended;
	}
	return last < 0 ? time : last;
}

/* Returns the end of the outage of a fault that began at `began`: INT64_MAX if it never ends, and
 * -1 if the workload had finished. Idle time before the probes after the heal is not an outage. */
static nanoseconds outage_end(const struct measured *measured, nanoseconds began)
{
	size_t first = invoked_before(measured, began);
	nanoseconds next = INT64_MAX, drained = -1;

	for (size_t i = first; i < measured->count && measured->calls[i].invoked < next; i++)
		if (measured->calls[i].success && measured->calls[i].ended < next)
			next = measured->calls[i].ended;
	if (first < measured->end)
		return next;
	/* The workload invoked nothing more, so only its open operations can observe the fault. */
	for (size_t i = invoked_before(measured, began - measured->scenario->workload.timeout);
	     i < measured->end; i++) {
		const struct timed_call *call = &measured->calls[i];

		if (call->ended <= began)
			continue;
		if (!call->success || call->ended > measured->until)
			return next;
		drained = call->ended > drained ? call->ended : drained;
	}
	return drained;
}

static nanoseconds recovery(const struct measured *measured, const struct metrics *metrics,
			    const struct idle_periods *idle, nanoseconds end)
{
	unsigned in_a_row = 0, start = 0;
	bool any = false;

	for (unsigned i = (unsigned)(end / metrics->width); i < metrics->bucket_count; i++) {
		const struct bucket *bucket = &metrics->buckets[i];

		if (!bucket->invoked)
			continue;
		any = true;
		if (!bucket_good(bucket))
			in_a_row = 0;
		else if (++in_a_row == 1)
			start = i;
		if (in_a_row == RECOVERED_BUCKETS)
			break;
	}
	if (in_a_row) { /* three, or all that there were */
		nanoseconds from = start * metrics->width;

		return from > end ? loaded_time(idle, end, from) : 0;
	}
	if (!any && measured->result->settled >= end)
		return loaded_time(idle, end, measured->result->settled);
	return -1;
}

/* Between two consecutive successes, a gap spans the moments at which an operation is open. A pause
 * between them counts only if a later operation fails, because service may have resumed in it. */
struct gap {
	size_t open;
	nanoseconds from, to; /* Of the current gap. `from` is -1 if there is none. */
	nanoseconds pause;    /* Without an open operation, after the latest failure. */
	nanoseconds longest;
	int64_t censored; /* 1 if no success ended the longest gap. */
};

static always_inline void end_gap(struct gap *gap, const struct idle_periods *idle, bool censored)
{
	if (gap->from < 0 || gap->to - gap->from <= gap->longest)
		return;
	const nanoseconds length = loaded_time(idle, gap->from, gap->to) - gap->pause;

	assert(length >= 0);
	if (length > gap->longest) {
		gap->longest = length;
		gap->censored = censored;
	}
}

static always_inline void advance_gap(struct gap *gap, const struct idle_periods *idle,
				      const struct history_record *record, nanoseconds warmup)
{
	const nanoseconds now = greater(record->time, warmup);

	if (!gap->open && gap->from >= 0)
		gap->pause = loaded_time(idle, gap->to, now);
	gap->to = now;
	gap->open = record->type == HISTORY_INVOKE ? gap->open + 1 : gap->open - 1;
	if (record->type == HISTORY_OK && record->time >= warmup)
		end_gap(gap, idle, false);
	if (record->type != HISTORY_INVOKE)
		gap->pause = 0;
	if (record->type == HISTORY_OK || record->time < warmup || gap->from < 0)
		gap->from = gap->open ? gap->to : -1;
}

static void measure_gaps(const struct measured *measured, const struct idle_periods *idle,
			 struct metrics *metrics)
{
	enum { WRITES, READS, ALL, KINDS };
	const struct app *app = measured->scenario->groups[measured->scenario->workload.group].app;
	const struct history_record *history = history_at(measured->world, 0);
	const struct gap none = {.from = -1, .longest = -1, .censored = -1};
	struct gap gaps[KINDS] = {none, none, none}, *worst = gaps;
	size_t count = app && measured->from < measured->until ? history_count(measured->world) : 0;

	for (size_t i = 0; i < count && history[i].time <= measured->until; i++) {
		if (history[i].type >= HISTORY_FAULT_BEGINS)
			continue;
		const struct history_record *call =
			&history[history[i].type == HISTORY_INVOKE ? i : history[i].invocation];

		if (call->final || call->probe)
			continue;
		advance_gap(&gaps[history_operation(app, call->operation)->reads ? READS : WRITES],
			    idle, &history[i], measured->from);
		advance_gap(&gaps[ALL], idle, &history[i], measured->from);
	}
	for (struct gap *gap = gaps; gap < gaps + KINDS; gap++) {
		gap->to = gap->open ? measured->until : gap->to;
		end_gap(gap, idle, true);
		worst = gap->longest > worst->longest ? gap : worst;
	}
	metrics->service_gap = worst->longest;
	metrics->service_gap_censored = worst->censored;
	metrics->read_gap = gaps[READS].longest;
	metrics->read_gap_censored = gaps[READS].censored;
	metrics->write_gap = gaps[WRITES].longest;
	metrics->write_gap_censored = gaps[WRITES].censored;
}

void list_outages(const struct measured *measured, struct metrics *metrics)
{
	unsigned count = faults_count_measured(measured->world);
	struct idle_periods idle = find_idle_periods(measured);

	metrics->outages = memory_checked(calloc(count + 1, sizeof(*metrics->outages)));
	metrics->outage = metrics->outage_censored = -1;
	for (unsigned i = 0; i < count; i++) {
		const struct fault_state *state = faults_state(measured->world, i);

		if (!fault_has_fired(state))
			continue;
		nanoseconds end = outage_end(measured, state->began);
		bool observed = end >= 0, ended = observed && end != INT64_MAX;
		nanoseconds lasted = loaded_time(&idle, last_success(measured, state->began),
						 ended ? end : metrics_end(measured->result));

		if (observed && lasted > metrics->outage)
			metrics->outage = lasted;
		if (observed)
			metrics->outage_censored = metrics->outage_censored > 0 || !ended;
		metrics->outages[metrics->outage_count++] = (struct outage){
			.fault = i,
			.observed = observed,
			.lasted = ended ? lasted : -1,
			.recovered_after = recovery(measured, metrics, &idle,
						    fault_end(measured, state)),
		};
	}
	measure_gaps(measured, &idle, metrics);
	free(idle.list);
}

void censor_outage_at_heal(const struct measured *measured, struct metrics *metrics)
{
	size_t end = measured->end;

	while (end && !measured->calls[end - 1].success)
		end--;
	for (unsigned i = 0; end < measured->end && i < metrics->outage_count; i++) {
		const struct outage *outage = &metrics->outages[i];
		const nanoseconds began = faults_state(measured->world, outage->fault)->began;

		if (outage->observed && invoked_before(measured, began) >= end)
			metrics->outage_censored = 1;
	}
}
