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

/* A timer whose handler reports an observation, such as a new term or an abort, is a timeout. A
 * message is too late if it follows from the step that has set an expired timeout. */
static void link_timeout(const struct story *story, struct story_step *step)
{
	enum { CAUSES_SEARCHED = 12 };
	const struct trace_head *head = &step->input.head;
	struct story_step *origin = head->kind == TRACE_TIMER
					    ? story_find_step(story, head->cause, step->node)
					    : NULL;

	STORY_FOR_EACH_EFFECT (step, effect)
		if (origin && effect->head.kind == TRACE_OBSERVATION)
			origin->timeout = step;
	if (!story_is_message(&step->input, MESSAGE_PROTOCOL))
		return;
	origin = step;
	for (unsigned i = 0, messages = 0; origin && i < CAUSES_SEARCHED; i++) {
		if (messages == 2 && origin->node == step->node && origin->timeout)
			step->late_for = origin;
		messages += story_is_message(&origin->input, MESSAGE_PROTOCOL);
		origin = story_cause_of(story, origin);
	}
}

/* ---- Repetitions ----------------------------------------------------------------------------- */

static uint64_t type_digest(const struct action *action)
{
	const uint64_t kind = trace_is_message(&action->head) ? 0 : action->head.kind;
	const uint64_t words[] = {action->variant, kind, action->head.subtype};

	return command_digest(words, sizeof(words));
}

/* The effects form a set of 64 bits. A collision must not merge different responses, so the type of
 * the last message has a word of its own. */
static uint64_t shape_of(const struct story *story, const struct story_step *step)
{
	uint64_t words[] = {0,
			    0,
			    story_node_bit(step) & story->suspects,
			    type_digest(&step->input),
			    step->late_for != NULL,
			    story->has_blocker && story_names_blocker(story, &step->input)};

	STORY_FOR_EACH_EFFECT (step, effect) {
		words[0] |= (uint64_t)1 << (type_digest(effect) & 63);
		if (story->stuck && trace_is_message(&effect->head))
			words[1] = type_digest(effect);
	}
	return command_digest(words, sizeof(words));
}

static int by_shape_latest_first(const void *a, const void *b)
{
	const struct story_step *x = *(struct story_step *const *)a;
	const struct story_step *y = *(struct story_step *const *)b;

	if (x->shape != y->shape)
		return x->shape < y->shape ? -1 : 1;
	if (x->node != y->node)
		return x->node - y->node;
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
	return a->input.head.from == b->input.head.from &&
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

		for (; i < count && sorted[i]->shape == latest->shape &&
		       sorted[i]->node == latest->node;
		     i++)
			if (is_recent(story, sorted[i])) {
				latest->input_varies |= inputs_vary(latest, sorted[i]);
				latest->repeats++;
			}
		if (latest->node == ENDPOINTS || latest->repeats < LOOP_REPEATS_MIN)
			latest->repeats = 0;
	}
	free(sorted);
}

/* A leader's heartbeats rightly postpone a timer forever, but without a leader nothing should. */
static void find_postponed_timers(struct story *story)
{
	uint64_t fired[PROCESSES_MAX] = {};

	STORY_FOR_EACH (story, step)
		if (step->input.head.kind == TRACE_TIMER && is_recent(story, step))
			fired[step->node] |= (uint64_t)1 << step->input.head.subtype % 64;
	STORY_FOR_EACH (story, step)
		STORY_FOR_EACH_EFFECT (step, effect)
			if (step->repeats && story_is_message(&step->input, MESSAGE_PROTOCOL))
				step->postponed |= effect->set_timers & ~fired[step->node];
}

static uint64_t find_suspects(const struct story *story)
{
	uint64_t nodes = 0;

	if (story->violation->process != NO_PROCESS)
		nodes = (uint64_t)1 << story->violation->process;
	STORY_FOR_EACH (story, step)
		nodes |= step->cited ? story_node_bit(step) : 0;
	if (story->waiter != NO_PROCESS)
		nodes |= (uint64_t)1 << story->waiter;
	return nodes;
}

void story_link_steps(struct story *story)
{
	story->suspects = find_suspects(story);
	STORY_FOR_EACH (story, step) {
		if (story->stuck)
			link_timeout(story, step);
		step->shape = shape_of(story, step);
	}
	find_late_messages(story);
	if (story->stuck)
		count_repetitions(story);
	if (story->lacks_leader)
		find_postponed_timers(story);
}
