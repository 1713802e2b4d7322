/*
 * Groups the lines of the trace spool into steps. The trace shows a message when it arrives, and a
 * promise when it is durable. Here both belong to the handler that decided on them.
 */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/results/story/internal.h"

/* The number of events that are read before each fact. It limits the memory for a long trace. */
enum { STORY_WINDOW = 20000 };

/* The indexes that a node's actions have reached so far. */
struct log_marks {
	uint64_t appended, committed, compacted;
};

struct step_reader {
	struct story *story;
	struct log_marks marks[PROCESSES_MAX];
	struct action
		lost_writes; /* The note that precedes a crash. `text` is NULL if none does. */
	bool reported;       /* The violation's own line has been read. */
};

struct story_step *story_find_step(const struct story *story, uint32_t event, endpoint_t node)
{
	size_t low = 0, high = story->step_count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (story->steps[middle].input.head.event < event)
			low = middle + 1;
		else
			high = middle;
	}
	for (; low < story->step_count && story->steps[low].input.head.event == event; low++)
		if (story->steps[low].node == node)
			return &story->steps[low];
	return NULL;
}

static bool is_in_window(const struct story *story, uint32_t event)
{
	for (unsigned i = 0; i < story->violation->fact_count; i++)
		if (story->violation->fact[i].fact.event - event < STORY_WINDOW)
			return true;
	return story->last_event - event < STORY_WINDOW;
}

/* Limits an action such as "committed up to 7" to the entries for which it changes something. */
static void limit_range(struct log_marks *marks, struct action *action)
{
	const struct trace_head *head = &action->head;
	struct subject *range = &action->subject;

	if (range->kind != SUBJECT_INDEX || trace_is_message(head))
		return;
	if (head->kind == TRACE_APPEND || trace_observes(head, SAW_APPENDED)) {
		marks->appended = range->last;
	} else if (trace_observes(head, SAW_COMMIT_ADVANCED)) {
		if (marks->committed < range->last)
			range->first = marks->committed + 1;
		marks->committed = range->last;
	} else if (head->kind == TRACE_WRITE && head->subtype == TRACE_LOG_DISCARD) {
		range->first = marks->compacted + 1;
		marks->compacted = range->last;
	} else if (range->last == UINT64_MAX && !trace_observes(head, SAW_PROMISED)) {
		range->last = marks->appended;
		marks->appended = range->first - 1;
	}
	if (range->first > range->last)
		range->kind = SUBJECT_NONE;
}

static struct action read_action(struct step_reader *reader, const struct trace_line *line)
{
	struct action action = story_action_of(line);

	if (line->head.from < PROCESSES_MAX)
		limit_range(&reader->marks[line->head.from], &action);
	return action;
}

static void append_effect(struct story_step *step, struct action effect)
{
	step->effects = array_reserve(step->effects, step->effect_count, 1, sizeof(effect));
	step->effects[step->effect_count++] = effect;
}

static void begin_step(struct step_reader *reader, endpoint_t node, const struct trace_line *line)
{
	struct story *story = reader->story;
	struct story_step step = {.node = node,
				  .input = read_action(reader, line),
				  .ignored = line->reaction == TRACE_IGNORED};

	if (reader->lost_writes.text && reader->lost_writes.head.from == node) {
		append_effect(&step, reader->lost_writes);
		reader->lost_writes.text = NULL;
	}
	story->steps = array_reserve(story->steps, story->step_count, 1, sizeof(step));
	story->steps[story->step_count++] = step;
}

/* Returns the step that has produced the line, or NULL if it was not read. */
static struct story_step *origin_of(const struct story *story, const struct trace_head *head)
{
	if (trace_is_message(head) || (head->cause && head->cause != head->event))
		return story_find_step(story, head->cause, head->from);
	for (size_t i = story->step_count; i-- && story->steps[i].input.head.event == head->event;)
		if (story->steps[i].node == head->from)
			return &story->steps[i];
	return NULL;
}

static void read_effect(struct step_reader *reader, const struct trace_line *line)
{
	struct story *story = reader->story;
	struct story_step *step = origin_of(story, &line->head);

	if (!step)
		return;
	const struct action effect = read_action(reader, line);

	append_effect(step, effect);
	if (reader->reported || !effect.subject.kind || trace_is_message(&line->head))
		return;
	if (line->head.event == story->last_event)
		story->rejected = effect.subject;
}

static void read_message(struct step_reader *reader, const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	if (head->subtype != MESSAGE_CALL && head->subtype != MESSAGE_BROKEN)
		read_effect(reader, line);
	if (head->kind == TRACE_DELIVER && head->to < PROCESSES_MAX &&
	    is_in_window(reader->story, head->event))
		begin_step(reader, head->to, line);
}

static void read_other_line(struct step_reader *reader, const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	switch (head->kind) {
	case TRACE_TIMER:
	case TRACE_SYNC:
		if (is_in_window(reader->story, head->event))
			begin_step(reader, head->from, line);
		break;
	case TRACE_FAULT_BEGIN:
	case TRACE_FAULT_END:
	case TRACE_HEAL: begin_step(reader, ENDPOINTS, line); break;
	case TRACE_VIOLATION:
		reader->reported |= head->subtype == reader->story->violation->judge;
		break;
	case TRACE_EXCUSED: break;
	case TRACE_NOTE:
		if (head->subtype == TEXT_LOST_WRITE) {
			free(reader->lost_writes.text);
			reader->lost_writes = story_action_of(line);
		} else if (head->subtype != TEXT_BLOCKING_SYNC) {
			read_effect(reader, line);
		}
		break;
	default:
		if (trace_is_node_fault(head))
			begin_step(reader, head->from, line);
		else
			read_effect(reader, line);
	}
}

void story_read_steps(struct story *story, FILE *spool)
{
	struct step_reader reader = {.story = story};
	struct trace_line line;

	rewind(spool);
	while (trace_spool_read_detailed(spool, &line)) {
		if (trace_is_message(&line.head))
			read_message(&reader, &line);
		else if (line.head.event <= story->last_event && line.length)
			read_other_line(&reader, &line);
	}
	free(reader.lost_writes.text);
}

void story_free_steps(struct story *story)
{
	for (size_t i = 0; i < story->step_count; i++) {
		struct story_step *step = &story->steps[i];

		while (step->effect_count)
			free(step->effects[--step->effect_count].text);
		free(step->effects);
		free(step->input.text);
	}
	free(story->steps);
}
