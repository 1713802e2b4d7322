/*
 * Groups the lines of the trace spool into steps. The trace shows a message when it arrives, and a
 * promise when it is durable. Here both belong to the handler that decided on them.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/faults/faults.h"
#include "sim/results/io/json.h"
#include "sim/results/story/internal.h"

enum { CHURN_MIN = 5 }; /* After this many needless elections, they are the problem. */

/* The indexes that a node's actions have reached so far. */
struct log_marks {
	uint64_t appended, committed, compacted;
};

struct step_reader {
	struct story *story;
	struct log_marks marks[PROCESSES_MAX];
	/* The trace has the effects of a crash or a boot before the crash or boot itself. */
	struct story_step early;
	uint64_t running;   /* The set of nodes between their boot and their crash. */
	unsigned elections; /* Since the last success of a client. */
	bool reported;      /* The violation's own line has been read. */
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
	struct story_step *failure = NULL;

	for (; low < story->step_count && story->steps[low].input.head.event == event; low++) {
		struct story_step *step = &story->steps[low];

		if (step->node != node || step->input.head.kind == TRACE_CRASH)
			continue;
		if (step->input.head.kind != TRACE_DISK_FAILED)
			return step;
		failure = step; /* If the node then crashes and boots, the boot is its handler. */
	}
	return failure;
}

static bool is_near(uint32_t event, uint32_t anchor)
{
	return (event < anchor ? anchor - event : event - anchor) < STORY_WINDOW / 10;
}

/* A cluster may get stuck long before the end of its run. */
static bool is_near_stall(const struct story *story, uint32_t event)
{
	if (story->request.invoked && is_near(event, story->request.invoked->event))
		return true;
	if (story->violation->fact_count && is_near(event, story->violation->fact[0].fact.event))
		return true;
	return is_near(event, story->last_success) || is_near(event, story->lock.acquired.event);
}

static bool is_in_window(const struct story *story, uint32_t event)
{
	for (unsigned i = 0; i < story->violation->fact_count; i++)
		if (story->violation->fact[i].fact.event - event < STORY_WINDOW)
			return true;
	if (story->stuck && event <= story->last_event && is_near_stall(story, event))
		return true;
	if (story->guard && story->guard->event - event < STORY_WINDOW)
		return true;
	return event <= story->last_event &&
	       (event < STORY_WINDOW || story->last_event - event < STORY_WINDOW);
}

/* Limits an action such as "committed up to 7" to the entries for which it changes something. */
static void limit_range(struct log_marks *marks, struct action *action)
{
	const struct trace_head *head = &action->head;
	struct subject *range = &action->subject;

	if (head->kind == TRACE_BOOT && head->subtype == BOOT_EMPTY)
		marks->appended = 0;
	if (range->kind != SUBJECT_INDEX || trace_is_message(head))
		return;
	if (head->kind == TRACE_APPEND || trace_observes(head, SAW_APPENDED)) {
		action->overwrites = head->kind == TRACE_APPEND && range->last <= marks->appended;
		marks->appended = range->last;
	} else if (trace_observes(head, SAW_COMMIT_ADVANCED)) {
		if (marks->committed < range->last)
			range->first = marks->committed + 1;
		marks->committed = range->last;
	} else if (trace_observes(head, SAW_COMPACTED) ||
		   (head->kind == TRACE_WRITE && head->subtype == TRACE_LOG_DISCARD)) {
		range->first = marks->compacted + 1;
		marks->compacted = range->last;
	} else if (range->last == UINT64_MAX && !trace_observes(head, SAW_PROMISED)) {
		range->last = marks->appended;
		marks->appended = range->first - 1;
	}
	if (range->first > range->last)
		range->kind = SUBJECT_NONE;
}

/* Each group has its own terms. A layered group shares the indexes of its base. */
static group_id numbering_group(const struct world *world, endpoint_t node, enum subject_kind kind)
{
	group_id group = world->processes[node].group;

	while (kind == SUBJECT_INDEX && world->groups[group].base != group)
		group = world->groups[group].base;
	return kind == SUBJECT_INDEX || kind == SUBJECT_TERM ? group : 0;
}

static struct action read_action(struct step_reader *reader, const struct trace_line *line)
{
	struct action action = story_action_of(line);
	const struct world *world = reader->story->world;

	if (line->head.from >= world->process_count)
		return action;
	limit_range(&reader->marks[line->head.from], &action);
	action.subject.group = numbering_group(world, line->head.from, action.subject.kind);
	return action;
}

static void append_effect(struct story_step *step, struct action effect)
{
	step->effects = array_reserve(step->effects, step->effect_count, 1, sizeof(effect));
	size_t place = step->effect_count++;

	/* The sync precedes its handler, although the spool has its indexes at the end. */
	if (effect.head.kind == TRACE_LINE_DURABLE && step->input.head.kind == TRACE_SYNC)
		for (; place > 0; place--)
			step->effects[place] = step->effects[place - 1];
	step->effects[place] = effect;
}

static void free_step(struct story_step *step)
{
	STORY_FOR_EACH_EFFECT (step, effect) {
		free(effect->text);
		free(effect->brief);
	}
	free(step->effects);
	free(step->input.text);
	free(step->input.brief);
	json_decref(step->printed);
	*step = (struct story_step){0};
}

/* The trace has the end of a sync before its failure. The story has only the failure. */
static void drop_failed_sync(struct story *story, const struct trace_head *failure)
{
	struct story_step *last = story->step_count ? &story->steps[story->step_count - 1] : NULL;

	assert(failure->kind == TRACE_DISK_FAILED);
	if (!last || last->input.head.kind != TRACE_SYNC || last->effect_count)
		return;
	if (last->node == failure->from && last->input.head.event == failure->event)
		free_step(&story->steps[--story->step_count]);
}

static void begin_step(struct step_reader *reader, endpoint_t node, const struct trace_line *line)
{
	struct story *story = reader->story;
	struct story_step step = {.node = node,
				  .input = read_action(reader, line),
				  .ignored = line->reaction == TRACE_IGNORED};

	if (reader->early.effect_count && reader->early.effects[0].head.from == node) {
		step.effects = reader->early.effects;
		step.effect_count = reader->early.effect_count;
		reader->early = (struct story_step){0};
	}
	free_step(&reader->early);
	if (line->head.kind == TRACE_DISK_FAILED)
		drop_failed_sync(story, &line->head);
	if (line->head.kind == TRACE_BOOT)
		reader->running |= (uint64_t)1 << node;
	if (line->head.kind == TRACE_CRASH || line->head.kind == TRACE_EXIT) {
		struct story_step *handler = story_find_step(story, line->head.event, node);

		if (handler && handler->input.head.time == line->head.time &&
		    !trace_is_node_fault(&handler->input.head))
			handler->interrupted = true;
		reader->running &= ~((uint64_t)1 << node);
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

static bool is_early(const struct step_reader *reader, const struct trace_head *head)
{
	if (head->from >= PROCESSES_MAX || trace_is_message(head) || head->kind >= TRACE_KIND_COUNT)
		return false;
	return !(reader->running >> head->from & 1) ||
	       (head->kind == TRACE_NOTE && head->subtype == TEXT_LOST_WRITE);
}

static void read_effect(struct step_reader *reader, const struct trace_line *line)
{
	struct story *story = reader->story;
	struct story_step *step = origin_of(story, &line->head);
	const struct trace_head *head = &line->head;

	if (story->stuck && head->event > story->last_success &&
	    trace_observes(head, SAW_LEADER_ELECTED))
		story->lacks_leader |= ++reader->elections >= CHURN_MIN && !story->request.invoked;
	if (is_early(reader, head))
		step = &reader->early;
	if (!step)
		return;
	const struct action effect = read_action(reader, line);

	append_effect(step, effect);
	if (reader->reported || !effect.subject.kind || trace_is_message(&line->head))
		return;
	if (head->event == story->last_event && head->kind != TRACE_LINE_DURABLE)
		story->rejected = effect.subject;
	if (head->event == story->last_event && head->kind == TRACE_APPLY)
		story->last_applied = effect.request;
}

static void read_message(struct step_reader *reader, const struct trace_line *line)
{
	const struct trace_head *head = &line->head;
	struct followed_request *request = &reader->story->request;

	if (request->invoked && line->request == request->invoked->id)
		story_follow_request(request, line);
	if (head->subtype != MESSAGE_CALL && head->subtype != MESSAGE_BROKEN &&
	    !story_is_from_operator(head))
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
	case TRACE_PRINT:
	case TRACE_EXCUSED: break;
	case TRACE_NOTE:
		if (head->subtype != TEXT_BLOCKING_SYNC)
			read_effect(reader, line);
		break;
	default:
		if (trace_is_node_fault(head))
			begin_step(reader, head->from, line);
		else
			read_effect(reader, line);
	}
}

static void read_fault(struct story *story, const struct trace_line *line)
{
	const struct fault_state *state = faults_state(story->world, line->fault);
	char text[FAULT_TEXT_MAX];
	json_t *fault = json_pack(
		"{s:I, s:I, s:o}", "event", (json_int_t)line->head.event, "time",
		(json_int_t)line->head.time, "text",
		result_json_text(faults_describe(story->world, line->fault, text)));

	if (state->state == FAULT_OVER && state->ended > state->began)
		put(fault, "lasted", json_integer(state->ended - state->began));
	json_array_append_new(story->faults, fault);
}

void story_read_steps(struct story *story, FILE *spool)
{
	struct step_reader reader = {.story = story};
	struct trace_line line;

	rewind(spool);
	while (trace_spool_read_detailed(spool, &line)) {
		if (line.head.kind == TRACE_FAULT_BEGIN)
			read_fault(story, &line);
		if (trace_is_message(&line.head))
			read_message(&reader, &line);
		else if (line.head.event <= story->last_event && line.length)
			read_other_line(&reader, &line);
	}
	if (reader.early.effect_count) { /* The run has ended during a boot. */
		line = (struct trace_line){.head = reader.early.effects[0].head,
					   .description = "booting"};
		line.length = (uint16_t)strlen(line.description);
		line.head.kind = TRACE_BOOT;
		line.head.subtype = BOOT_FIRST;
		begin_step(&reader, line.head.from, &line);
	}
}

void story_read_printed(struct story *story, FILE *spool)
{
	enum { LINES_KEPT = 10 };
	struct trace_line line;

	rewind(spool);
	while (trace_spool_read_detailed(spool, &line)) {
		if (line.head.kind != TRACE_PRINT)
			continue;
		struct story_step *step = story_find_step(story, line.head.event, line.head.from);

		if (!step || !step->cited)
			continue;
		if (!step->printed)
			step->printed = json_array();
		if (json_array_size(step->printed) == LINES_KEPT)
			json_array_remove(step->printed, 0);
		json_array_append_new(step->printed,
				      result_json_text(line.description + line.text_start));
	}
}

void story_free_steps(struct story *story)
{
	for (size_t i = 0; i < story->step_count; i++)
		free_step(&story->steps[i]);
	free(story->steps);
}
