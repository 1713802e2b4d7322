/* See trace_filter.h. */
#include "sim/results/trace/trace_filter.h"

#include <inttypes.h>

#include "sim/results/trace/trace_jsonl.h"
#include "sim/world/trace/trace_text.h"

/* Begins a gap if `event` follows the current span. */
static void leave_span(struct trace_filter *filter, struct world *world, uint64_t event)
{
	const struct trace_plan *plan = &filter->limit->plan;

	if (filter->in_gap || !plan->count || event <= plan->spans[filter->span].last)
		return;
	struct event_range gap = {.first = plan->spans[filter->span++].last + UINT64_C(1)};

	filter->in_gap = true;
	fprintf(filter->text, "# omitted: events %" PRIu64 "..", gap.first);
	if (filter->span < plan->count) {
		gap.end = plan->spans[filter->span].first;
		fprintf(filter->text, "%" PRIu64, gap.end - 1);
	}
	fputc('\n', filter->text);
	trace_jsonl_begin_gap(filter->jsonl_sink, world, gap);
}

/* Returns true for the entries that a gap keeps. The number of faults has a limit of its own. */
static bool take_landmark(struct trace_filter *filter, const struct trace_head *head)
{
	if (head->kind == TRACE_FAULT_BEGIN || head->kind == TRACE_FAULT_END ||
	    head->kind == TRACE_HEAL)
		return true;
	bool is_landmark = trace_is_node_fault(head) || head->kind == TRACE_VIOLATION ||
			   head->kind == TRACE_EXCUSED || head->kind == TRACE_FRAME ||
			   trace_observes(head, SAW_LEADER_ELECTED) ||
			   trace_observes(head, SAW_LEADER_STEPPED_DOWN);

	if (!is_landmark || filter->landmarks == filter->limit->plan.landmarks)
		return false;
	filter->landmarks++;
	filter->saw_landmark = true;
	return true;
}

static void write_entry(struct trace_sink *sink, struct world *world,
			const struct trace_entry *entry)
{
	struct trace_filter *filter = (struct trace_filter *)sink;
	const struct trace_head *head = &entry->head;
	/* A message that is dropped on arrival has the number of the next event. */
	bool early = head->event && (head->kind == TRACE_LOST || head->kind == TRACE_CORRUPT);

	if (trace_is_message(head) && head->from < PROCESSES_MAX && head->to < PROCESSES_MAX)
		filter->limit->survey.last_message[head->from][head->to] = head->event;
	if (filter->limit->exceeded)
		return;
	leave_span(filter, world, head->event - early);
	if (filter->in_gap && !take_landmark(filter, head)) {
		trace_jsonl_skip(filter->jsonl_sink, world, entry);
		trace_spool_skip(filter->spool, world, entry);
		return;
	}
	trace_print_line(world, entry, filter->text);
	filter->jsonl_sink->write(filter->jsonl_sink, world, entry);
	filter->spool->sink.write(&filter->spool->sink, world, entry);
}

/* The reserve is for the `end` record and the entries that follow the last event. */
static void check_size(struct trace_filter *filter)
{
	enum { RESERVE = 2 << 20 };
	struct trace_limit *limit = filter->limit;

	limit->exceeded = !limit->unchecked && (limit->written > TRACE_EVENTS_MAX ||
						ftello(filter->jsonl) > TRACE_BYTES_MAX - RESERVE ||
						ftello(filter->text) > TRACE_BYTES_MAX - RESERVE);
}

static void end_event(struct trace_sink *sink, struct world *world)
{
	struct trace_filter *filter = (struct trace_filter *)sink;
	struct trace_limit *limit = filter->limit;

	if (limit->exceeded)
		return;
	leave_span(filter, world, world->events);
	limit->written += !filter->in_gap && world->events != filter->last_event;
	filter->last_event = world->events;
	if (filter->in_gap && filter->span < limit->plan.count &&
	    world->events + 1 >= limit->plan.spans[filter->span].first) {
		filter->in_gap = false;
		trace_jsonl_end_gap(filter->jsonl_sink, world);
	}
	if (filter->in_gap && !filter->saw_landmark) {
		trace_jsonl_skip(filter->jsonl_sink, world, NULL);
		return;
	}
	filter->saw_landmark = false;
	filter->jsonl_sink->between_events(filter->jsonl_sink, world);
	filter->spool->sink.between_events(&filter->spool->sink, world);
	check_size(filter);
}

void trace_filter_begin(struct trace_filter *filter)
{
	filter->sink = (struct trace_sink){.write = write_entry, .between_events = end_event};
	filter->limit->written = 0;
	/* After a seek, glibc tracks the offset, so check_size() makes no system call. */
	fseeko(filter->jsonl, 0, SEEK_CUR);
	fseeko(filter->text, 0, SEEK_CUR);
	memset(filter->limit->survey.last_message, 0, sizeof(filter->limit->survey.last_message));
	if (!filter->limit->plan.count)
		return;
	json_t *spans = trace_plan_json(&filter->limit->plan);

	fputs("# This trace is partial. It has ", filter->text);
	trace_plan_print(spans, filter->text);
	fputs(",\n# and elsewhere only faults and elections. For all events, run the seed with "
	      "--trace.\n",
	      filter->text);
	json_decref(spans);
}
