/* The recovery that follows each fault, and the idle time that counts in no outage. */
#include "sim/faults/probes.h"
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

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

void list_outages(const struct measured *measured, struct metrics *metrics)
{
	unsigned count = faults_count_measured(measured->world);
	struct idle_periods idle = find_idle_periods(measured);

	metrics->outages = memory_checked(calloc(count + 1, sizeof(*metrics->outages)));
	for (unsigned i = 0; i < count; i++) {
		const struct fault_state *state = faults_state(measured->world, i);

		if (fault_has_fired(state))
			metrics->outages[metrics->outage_count++] = (struct outage){
				.fault = i,
				.recovered_after = recovery(measured, metrics, &idle,
							    fault_end(measured, state))};
	}
	free(idle.list);
}
