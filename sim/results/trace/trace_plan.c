/* See trace_plan.h. */
#include "sim/results/trace/trace_plan.h"

#include <stdlib.h>

#include "sim/results/trace/evidence.h"

/* The shares of the budget, in thousandths. An anchor is a conflicting event, the last response
 * before a stall, or the invocation of an operation that got no response. */
enum { START = 50, END = 20, BEFORE_FOCUS = 380, AFTER_FOCUS = 20 };
enum { BEFORE_ANCHOR = 10, AFTER_ANCHOR = 40, ANCHORS_MAX = FACTS_MAX + 2 + STALL_OPERATIONS };
enum { GAP_MIN = 16 }; /* Closer spans are joined. */

static_assert(START + END + BEFORE_FOCUS + AFTER_FOCUS +
			      ANCHORS_MAX * (BEFORE_ANCHOR + AFTER_ANCHOR) <
		      990,
	      "the spans fit the budget");
static_assert(4 + ANCHORS_MAX + 2 * EVIDENCE_EVENTS_MAX <= TRACE_SPANS_MAX, "the spans fit a plan");

struct planner {
	struct trace_plan plan;
	uint64_t events, budget;
};

static void add_span(struct planner *planner, uint64_t first, uint64_t last)
{
	assert(planner->plan.count < TRACE_SPANS_MAX);
	last = last < planner->events ? last : planner->events;
	if (first <= last)
		planner->plan.spans[planner->plan.count++] = (struct trace_span){(uint32_t)first,
										 (uint32_t)last};
}

/* `before` and `after` are shares of the budget. */
static void add_around(struct planner *planner, uint64_t event, uint64_t before, uint64_t after)
{
	uint64_t earlier = planner->budget * before / 1000;

	add_span(planner, event > earlier ? event - earlier : 0,
		 event + planner->budget * after / 1000);
}

/* Returns the event of the last record of the history at or before `time`, or 0. */
static uint32_t event_at(struct world *world, nanoseconds time)
{
	size_t count = history_count(world);

	while (count && history_at(world, count - 1)->time > time)
		count--;
	return count ? history_at(world, count - 1)->event : 0;
}

static uint64_t focus_event(const struct trace_survey *survey)
{
	const struct run_result *result = survey->result;
	const struct violation *first = &result->check.first;

	if (result->check.violated && first->event)
		return first->event;
	if (result->check.violated && first->fact_count)
		return first->fact[first->fact_count - 1].fact.event;
	if (!result->check.violated && survey->worst_moment)
		return event_at(survey->world, survey->worst_moment);
	return result->events;
}

static void add_stall(struct planner *planner, const struct trace_survey *survey)
{
	const struct stall *stall = survey->stall;

	add_around(planner, event_at(survey->world, stall->answered_at), BEFORE_ANCHOR,
		   AFTER_ANCHOR);
	for (unsigned i = 0; i < stall->told; i++)
		add_around(planner, event_at(survey->world, stall->operation[i].since),
			   BEFORE_ANCHOR, AFTER_ANCHOR);
}

/* Adds the last messages of the pairs of nodes that communicated most recently. */
static void add_last_messages(struct planner *planner, const struct trace_survey *survey)
{
	uint32_t below = UINT32_MAX;

	for (unsigned i = 0; i < EVIDENCE_EVENTS_MAX && below; i++) {
		uint32_t latest = 0;

		for (unsigned pair = 0; pair < PROCESSES_MAX * PROCESSES_MAX; pair++) {
			uint32_t event =
				survey->last_message[pair / PROCESSES_MAX][pair % PROCESSES_MAX];

			if (event < below && event > latest)
				latest = event;
		}
		add_span(planner, latest, latest);
		below = latest;
	}
}

static void add_violation(struct planner *planner, const struct trace_survey *survey)
{
	const struct violation *violation = &survey->result->check.first;
	uint32_t causes[EVIDENCE_EVENTS_MAX];
	unsigned count = evidence_causes(survey->world, violation, causes);

	for (unsigned i = 0; i < violation->fact_count; i++)
		add_around(planner, violation->fact[i].fact.event, BEFORE_ANCHOR, AFTER_ANCHOR);
	for (unsigned i = 0; i < count; i++)
		add_span(planner, causes[i], causes[i]);
	if (violation->request)
		add_around(planner, event_at(survey->world, violation->invoked), BEFORE_ANCHOR,
			   AFTER_ANCHOR);
	if (!count)
		add_last_messages(planner, survey);
}

static int by_first_event(const void *a, const void *b)
{
	const struct trace_span *left = a, *right = b;

	return (left->first > right->first) - (left->first < right->first);
}

static void join_spans(struct trace_plan *plan)
{
	struct trace_span *joined = plan->spans;

	qsort(plan->spans, plan->count, sizeof(*joined), by_first_event);
	for (unsigned i = 1; i < plan->count; i++)
		if (plan->spans[i].first > (uint64_t)joined->last + GAP_MIN)
			*++joined = plan->spans[i];
		else if (plan->spans[i].last > joined->last)
			joined->last = plan->spans[i].last;
	plan->count = (unsigned)(joined - plan->spans) + 1;
}

struct trace_plan trace_plan_make(const struct trace_survey *survey, uint32_t budget,
				  struct trace_span extra)
{
	const struct run_result *result = survey->result;
	struct planner planner = {
		.plan.landmarks = budget / 10, .events = result->events, .budget = budget};

	add_around(&planner, 0, 0, START);
	add_around(&planner, result->events, END, 0);
	add_around(&planner, focus_event(survey), BEFORE_FOCUS, AFTER_FOCUS);
	add_span(&planner, extra.first, extra.last);
	if (survey->stall->stalled)
		add_stall(&planner, survey);
	if (result->check.violated)
		add_violation(&planner, survey);
	join_spans(&planner.plan);
	assert(planner.plan.spans[0].first == 0);
	return planner.plan;
}

json_t *trace_plan_json(const struct trace_plan *plan)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < plan->count; i++)
		json_array_append_new(list, json_pack("[I, I]", (json_int_t)plan->spans[i].first,
						      (json_int_t)plan->spans[i].last));
	return list;
}

void trace_plan_print(const json_t *spans, FILE *out)
{
	for (size_t i = 0; i < json_array_size(spans); i++) {
		const json_t *span = json_array_get(spans, i);

		fprintf(out, "%s%lld..%lld", i ? ", " : "events ",
			(long long)json_integer_value(json_array_get(span, 0)),
			(long long)json_integer_value(json_array_get(span, 1)));
	}
}
