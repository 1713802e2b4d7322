/* Relates each step to others: its cause, its repetitions, and the fate of its message. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/faults/faults.h"
#include "sim/results/story/internal.h"

enum { LOOP_REPEATS_MIN = 3 };

struct story_step *story_cause_of(const struct story *story, const struct story_step *step)
{
	const struct trace_head *head = step ? &step->input.head : NULL;

	if (!head || (head->kind != TRACE_DELIVER && head->kind != TRACE_SYNC) ||
	    story_is_from_operator(head) || head->cause >= head->event)
		return NULL;
	return story_find_step(story, head->cause, head->from);
}

/* ---- Late messages --------------------------------------------------------------------------- */

bool story_is_overridden(const struct story *story, const struct action *message,
			 enum choice_kind kind)
{
	const address_t address = message->address | choice_address(kind, 0, 0, 0, 0);

	for (unsigned i = 0; message->address && i < story->scenario->override_count; i++) {
		const struct override *override = &story->scenario->overrides[i];

		if (override->value && override->address + override->before == address)
			return true;
	}
	return false;
}

/* Returns true if the step's message was sent during a fault that delays such messages. */
static bool has_met_delay(const struct story *story, const struct story_step *step,
			  const struct story_step *sender)
{
	const nanoseconds sent = sender->input.head.time, arrived = step->input.head.time;
	const uint64_t ends = story_node_bit(step) | story_node_bit(sender);

	for (unsigned i = 0; i < faults_count(story->world); i++) {
		const struct fault *fault = faults_fault(story->world, i);
		const struct fault_state *state = faults_state(story->world, i);
		const uint64_t hit = state->hit.processes & ends;
		const bool is_over = state->state == FAULT_OVER;
		const bool keeps = fault->kind == FAULT_HOLD || fault->kind == FAULT_REPLAY;

		if (!fault_has_fired(state) || sent < state->began ||
		    (is_over && sent > state->ended))
			continue;
		if (fault->kind == FAULT_DELAY && hit == ends && arrived - sent >= fault->amount)
			return true;
		if (is_over && arrived >= state->ended &&
		    ((keeps && hit == ends) ||
		     (fault->kind == FAULT_PAUSE && hit & story_node_bit(step))))
			return true;
	}
	return false;
}

static void find_late_messages(struct story *story)
{
	/* By sender and receiver: the event that sent the newest message received so far. */
	uint32_t newest[PROCESSES_MAX][PROCESSES_MAX] = {0};

	STORY_FOR_EACH (story, step) {
		const struct trace_head *head = &step->input.head;
		const struct story_step *sender = story_cause_of(story, step);

		if (story_is_overridden(story, &step->input, CHOICE_LATENCY))
			step->delay = DELAY_OVERRIDE;
		if (!sender || !story_is_message(&step->input, MESSAGE_PROTOCOL))
			continue;
		STORY_FOR_EACH_EFFECT (sender, copy)
			step->duplicate |= copy->address == step->input.address &&
					   copy->head.kind == TRACE_DELIVER &&
					   copy->head.event < head->event;
		if (step->duplicate && story_is_overridden(story, &step->input, CHOICE_DUPLICATE))
			step->delay = DELAY_OVERRIDE;
		if (!step->delay && has_met_delay(story, step, sender))
			step->delay = DELAY_FAULT;
		step->overtaken = head->cause < newest[head->from][head->to];
		if (!step->overtaken)
			newest[head->from][head->to] = head->cause;
	}
}

/* ---- Repetitions ----------------------------------------------------------------------------- */

static uint64_t action_bit(const struct action *action)
{
	const uint64_t kind = trace_is_message(&action->head) ? 0 : action->head.kind;
	const uint64_t key = action->variant << 16 | kind << 8 | action->head.subtype;

	return (uint64_t)1 << (key * UINT64_C(0x9e3779b97f4a7c15) >> 58);
}

/* A collision only affects the choice of steps. */
static uint64_t shape_of(const struct story_step *step, uint64_t suspects)
{
	const struct trace_head *head = &step->input.head;
	uint64_t words[] = {0, story_node_bit(step) & suspects, head->kind, head->subtype,
			    step->input.variant};

	STORY_FOR_EACH_EFFECT (step, effect)
		words[0] |= action_bit(effect);
	return command_digest(words, sizeof(words));
}

static int by_shape_latest_first(const void *a, const void *b)
{
	const struct story_step *x = *(struct story_step *const *)a;
	const struct story_step *y = *(struct story_step *const *)b;

	if (x->shape != y->shape)
		return x->shape < y->shape ? -1 : 1;
	return (x < y) - (x > y);
}

/* Returns true for the second half of the run, by both events and time. */
static bool is_recent(const struct story *story, const struct story_step *step)
{
	const struct trace_head *last = &story->steps[story->step_count - 1].input.head;

	return step->input.head.event >= last->event / 2 && step->input.head.time >= last->time / 2;
}

static bool inputs_vary(const struct story_step *a, const struct story_step *b)
{
	return a->node == b->node && a->input.head.from == b->input.head.from &&
	       strcmp(a->input.text, b->input.text) != 0;
}

static void count_repetitions(struct story *story)
{
	const size_t count = story->step_count;
	struct story_step **sorted = array_new(count + 1, sizeof(struct story_step *));

	for (size_t i = 0; i < count; i++)
		sorted[i] = &story->steps[i];
	qsort(sorted, count, sizeof(struct story_step *), by_shape_latest_first);
	for (size_t i = 0; i < count;) {
		struct story_step *latest = sorted[i];

		for (; i < count && sorted[i]->shape == latest->shape; i++)
			if (is_recent(story, sorted[i])) {
				latest->repeated_by |= story_node_bit(sorted[i]);
				latest->input_varies |= inputs_vary(latest, sorted[i]);
				latest->repeats++;
			}
		if (!latest->repeated_by || latest->repeats < LOOP_REPEATS_MIN)
			latest->repeats = 0;
	}
	free(sorted);
}

static uint64_t find_suspects(const struct story *story)
{
	const struct world *world = story->world;
	uint64_t nodes = 0, applied = 0;

	if (story->violation->process != NO_PROCESS)
		nodes = (uint64_t)1 << story->violation->process;
	STORY_FOR_EACH (story, step)
		nodes |= step->cited ? story_node_bit(step) : 0;
	for (unsigned id = 0; id < world->process_count; id++)
		if (world->processes[id].applied > applied)
			applied = world->processes[id].applied;
	for (unsigned id = 0; story->stuck && id < world->process_count; id++)
		if (process_lives(&world->processes[id]))
			nodes |= (uint64_t)(world->processes[id].applied < applied) << id;
	return nodes;
}

void story_link_steps(struct story *story)
{
	story->suspects = find_suspects(story);
	STORY_FOR_EACH (story, step)
		step->shape = shape_of(step, story->suspects);
	find_late_messages(story);
	if (story->stuck)
		count_repetitions(story);
}
