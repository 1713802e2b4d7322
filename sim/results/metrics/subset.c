/* See subset.h. */
#include "sim/results/metrics/subset.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

const unsigned stored_percentiles[] = {0, 500000, 900000, 950000, 990000, 999000, PERCENTILE_MAX};

static bool period_has_span(const struct measured *run, struct period period, nanoseconds from,
			    nanoseconds to)
{
	if (from < run->from || from > run->until)
		return false;
	if (period.kind == PERIOD_WHOLE)
		return true;
	from = lesser(from, run->until - 1); /* The last period includes the interval's end. */
	if (period.kind == PERIOD_TIMES)
		return from >= period.from && from < period.to;
	return run->faulty_count && period.kind == fault_period(run, from, to);
}

bool period_has(const struct measured *run, struct period period, nanoseconds time)
{
	return period_has_span(run, period, time, time);
}

bool period_has_call(const struct measured *run, struct period period,
		     const struct timed_call *call)
{
	return period_has_span(run, period, call->invoked, call->ended);
}

double period_omitted(const struct measured *run, struct period period,
		      const struct timed_call *call)
{
	if (!call->omitted || call->invoked < run->from)
		return 0;
	return period.kind == PERIOD_TIMES
		       ? call_omitted_within(call, period.from, period.to, run->until)
	       : period_has_call(run, period, call) ? call->omitted
						    : 0;
}

nanoseconds period_duration(const struct measured *run, struct period period)
{
	if (period.kind == PERIOD_WHOLE)
		return run->until - run->from;
	if (period.kind == PERIOD_TIMES)
		return overlap(period.from, period.to, run->from, run->until);
	if (!run->faulty_count)
		return 0;
	const nanoseconds before = overlap(0, run->faulty[0].from, run->from, run->until);
	const nanoseconds during = faulty_within(run, run->from, run->until);

	if (period.kind == PERIOD_AFTER)
		return run->until - run->from - before - during;
	return period.kind == PERIOD_BEFORE ? before : during;
}

static void find_path_calls(const struct measured *run, struct timed_call *calls)
{
	for (size_t i = 0; i < measured_path_count(run); i++) {
		const struct operation_path *path = measured_path(run, i);
		size_t at = invoked_before(run, path->invoked);

		while (at < run->count && run->calls[at].id != path->id)
			at++;
		assert(at < run->count);
		calls[i] = run->calls[at];
	}
}

struct subset *subset_new(const struct measured *run)
{
	struct subset *subset = array_new(1, sizeof(*subset));

	subset->run = run;
	subset->path_calls = array_new(measured_path_count(run) + 1, sizeof(*subset->path_calls));
	subset->period_calls = array_new(run->end + 1, sizeof(struct subset_member));
	subset->period_paths = array_new(measured_path_count(run) + 1,
					 sizeof(struct subset_member));
	subset->chosen = array_new(measured_path_count(run) + 1, sizeof(*subset->chosen));
	subset->calls = array_new(run->end + 1, sizeof(*subset->calls));
	subset->latency = array_new(run->end + 1, sizeof(*subset->latency));
	subset->metrics.deadline = run->scenario->workload.timeout;
	find_path_calls(run, subset->path_calls);
	return subset;
}

void subset_free(struct subset *subset)
{
	free(subset->path_calls);
	free(subset->period_calls);
	free(subset->period_paths);
	free(subset->chosen);
	free(subset->calls);
	free(subset->latency);
	free(subset);
}

/* Returns the number of members. */
static size_t list_members(const struct measured *run, struct period period,
			   const struct timed_call *calls, size_t count,
			   struct subset_member *members)
{
	const uint8_t *regions = run->scenario->regions.of + CLIENT_FIRST;
	size_t found = 0;

	for (size_t i = 0; i < count; i++) {
		members[found] = (struct subset_member){
			.index = i,
			.own = {regions[calls[i].client] - 1, calls[i].operation},
			.omitted = period_omitted(run, period, &calls[i]),
			.invoked = period_has_call(run, period, &calls[i]),
			.completed = calls[i].success && period_has(run, period, calls[i].ended)};
		found += members[found].invoked || members[found].completed ||
			 members[found].omitted > 0;
	}
	return found;
}

void subset_set_period(struct subset *subset, struct period period)
{
	const struct measured *run = subset->run;
	const size_t paths = measured_path_count(run);

	subset->duration = period_duration(run, period);
	subset->period_call_count = list_members(run, period, run->calls, run->end,
						 subset->period_calls);
	subset->period_path_count = list_members(run, period, subset->path_calls, paths,
						 subset->period_paths);
	memset(subset->chosen, 0, paths * sizeof(*subset->chosen));
}

static inline bool includes(struct selection selection, const struct subset_member *member)
{
	return (selection.region < 0 || selection.region == member->own.region) &&
	       (selection.operation < 0 || selection.operation == member->own.operation);
}

void subset_select(struct subset *subset, struct selection selection)
{
	const struct measured *run = subset->run;
	uint64_t completed = 0;

	subset->invoked = subset->unrefused = 0;
	subset->omitted = 0;
	for (size_t i = 0; i < subset->period_call_count; i++) {
		const struct subset_member *member = &subset->period_calls[i];

		if (!includes(selection, member))
			continue;
		completed += member->completed;
		subset->omitted += member->omitted;
		if (!member->invoked)
			continue;
		const struct timed_call *call = &run->calls[member->index];

		subset->calls[subset->invoked++] = *call;
		subset->unrefused += !call_is_refusal(call, subset->metrics.deadline);
	}
	for (size_t i = 0; i < subset->period_path_count; i++)
		subset->chosen[subset->period_paths[i].index] = subset->period_paths[i].invoked &&
								includes(selection,
									 &subset->period_paths[i]);
	subset->ok = calls_summarize(subset->calls, 0, subset->invoked, subset->latency,
				     &subset->metrics);
	subset->omitted = round(subset->omitted);
	subset->metrics.availability = ratio(subset->ok, subset->invoked + (size_t)subset->omitted);
	path_metrics_compute(run, subset->chosen, subset->latency, subset->ok, &subset->metrics);
	subset->metrics.throughput = (double)second * ratio(completed, (uint64_t)subset->duration);
}

double subset_latency(const struct subset *subset, struct latency_metric metric)
{
	static const unsigned first_rows[] = {[LATENCY_MEAN] = FIGURE_MEAN,
					      [LATENCY_PATH] = FIGURE_PATH_LATENCY,
					      [LATENCY_TAIL] = FIGURE_TAIL_LATENCY};

	assert(metric.kind != LATENCY_NONE);
	if (!subset->unrefused)
		return NAN;
	if (metric.kind != LATENCY_PERCENTILE)
		return figure_value(&subset->metrics,
				    &run_figures[first_rows[metric.kind] + metric.row]);
	const size_t index = metric.millionths
				     ? (subset->unrefused * metric.millionths - 1) / PERCENTILE_MAX
				     : 0;

	return (double)(index < subset->ok ? subset->latency[index] : subset->metrics.deadline);
}

json_t *subset_json(const struct subset *subset)
{
	double values[STORED_VALUES] = {
		[STORED_UNREFUSED] = (double)subset->unrefused,
		[STORED_OMITTED] = subset->omitted,
		[STORED_INVOKED] = (double)subset->invoked,
		[STORED_THROUGHPUT] = subset->metrics.throughput,
		[STORED_OK] = (double)subset->ok,
		[STORED_MEAN] = figure_value(&subset->metrics, &run_figures[FIGURE_MEAN])};
	json_t *list = json_array();

	for (unsigned i = 0; i < STORED_PATH - STORED_PERCENTILE; i++)
		values[STORED_PERCENTILE + i] = subset_latency(
			subset, (struct latency_metric){LATENCY_PERCENTILE,
							.millionths = stored_percentiles[i]});
	for (unsigned row = 0; row < BREAKDOWN_ROWS; row++) {
		values[STORED_PATH + row] = subset_latency(
			subset, (struct latency_metric){LATENCY_PATH, .row = row});
		values[STORED_TAIL + row] = subset_latency(
			subset, (struct latency_metric){LATENCY_TAIL, .row = row});
	}
	for (unsigned i = 0; i < STORED_VALUES && !isnan(values[i]); i++)
		json_array_append_new(list, values[i] == floor(values[i])
						    ? json_integer(llround(values[i]))
						    : json_real(values[i]));
	return list;
}
