/*
 * Chooses the steps that a story shows. Each step gets the weight of its strongest link to the
 * violation, and loses weight if later steps have the same shape. The heaviest steps are shown.
 */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/results/story/internal.h"

enum { STEPS_SHOWN = 20, CAUSES_FOLLOWED = 3, EARLIER_INPUTS = 4 };

enum {
	WEIGHT_CITED = 200,
	WEIGHT_CAUSE = 100,     /* It led to a cited step. */
	WEIGHT_LOSS = 80,       /* It removed the subject from a node. */
	WEIGHT_INPUT = 76,      /* A cited step may have counted it towards a quorum. */
	WEIGHT_LANDMARK = 60,   /* A fault, a restart, an election or a new configuration. */
	WEIGHT_SUBJECT = 56,    /* It did something with the subject. */
	WEIGHT_LOOP = 56,       /* A stuck cluster repeats it. */
	WEIGHT_MESSAGE = 36,    /* It only received a message about the subject. */
	WEIGHT_CHANGE = 32,     /* It changed an inspector. */
	WEIGHT_CITED_NODE = 16, /* Added for a node that the violation cites. */
	WEIGHT_REPEAT = 12,     /* Subtracted for each later step of the same shape. */
	WEIGHT_LEAST = 40       /* A lighter step is never shown. */
};

static void raise_weight(struct story_step *step, int weight)
{
	if (step && weight > step->weight)
		step->weight = weight;
}

static bool is_landmark_action(const struct trace_head *head)
{
	if (head->kind == TRACE_BOOT)
		return head->subtype != BOOT_FIRST;
	return trace_is_node_fault(head) || head->kind == TRACE_RESTORE ||
	       trace_observes(head, SAW_LEADER_ELECTED) ||
	       trace_observes(head, SAW_LEADER_STEPPED_DOWN) ||
	       trace_observes(head, SAW_VOTERS_CHANGED);
}

static int action_weight(const struct story *story, const struct action *action)
{
	const struct trace_head *head = &action->head;
	const bool concerns = story_concern(story, action) != NULL;

	if (concerns && (trace_is_node_fault(head) || head->kind == TRACE_WRITE ||
			 trace_observes(head, SAW_TRUNCATED)))
		return WEIGHT_LOSS;
	if (is_landmark_action(head))
		return WEIGHT_LANDMARK;
	if (concerns && head->kind != TRACE_LINE_DURABLE) /* The summary lists the syncs. */
		return action->verb[0] ? WEIGHT_SUBJECT : WEIGHT_MESSAGE;
	return head->kind == TRACE_LINE_INSPECTORS && head->event ? WEIGHT_CHANGE : 0;
}

/* Returns true if the step is a fault that the step before it shows already, such as a crash. */
static bool repeats_node_fault(const struct story *story, const struct story_step *step)
{
	return step > story->steps && step->input.head.kind != TRACE_HEAL &&
	       step[-1].input.head.time == step->input.head.time && step[-1].input.head.event &&
	       trace_is_node_fault(&step[-1].input.head);
}

static void weigh_step(const struct story *story, struct story_step *step, uint64_t cited_nodes)
{
	if (step->node == ENDPOINTS) {
		if (!repeats_node_fault(story, step))
			step->weight = WEIGHT_LANDMARK + WEIGHT_CITED_NODE;
		return;
	}
	step->weight = action_weight(story, &step->input);
	for (size_t i = 0; i < step->effect_count; i++)
		raise_weight(step, action_weight(story, &step->effects[i]));
	if (cited_nodes >> step->node & 1)
		step->weight += WEIGHT_CITED_NODE;
}

/* ---- Repetitions ----------------------------------------------------------------------------- */

struct step_shape {
	uint64_t hash;
	struct story_step *step;
};

static uint64_t action_bit(const struct action *action)
{
	const uint64_t kind = trace_is_message(&action->head) ? 0 : action->head.kind;
	const uint64_t key = action->variant << 16 | kind << 8 | action->head.subtype;

	return (uint64_t)1 << (key * UINT64_C(0x9e3779b97f4a7c15) >> 58);
}

/* Steps have the same shape if their node, the type of their input and the types of their effects
 * are equal. A collision only affects the choice of steps. */
static uint64_t shape_of(const struct story_step *step)
{
	const struct trace_head *head = &step->input.head;
	uint64_t words[] = {0, step->node, head->kind, head->subtype, step->input.variant};

	for (size_t i = 0; i < step->effect_count; i++)
		words[0] |= action_bit(&step->effects[i]);
	return command_digest(words, sizeof(words));
}

static int by_shape_latest_first(const void *a, const void *b)
{
	const struct step_shape *x = a, *y = b;

	if (x->hash != y->hash)
		return x->hash < y->hash ? -1 : 1;
	return (x->step < y->step) - (x->step > y->step);
}

/* Weighs `count` steps of one shape, of which the latest comes first. */
static void weigh_repetitions(const struct story *story, struct step_shape *shapes, size_t count)
{
	struct story_step *latest = shapes[0].step;
	const struct trace_head *input = &latest->input.head;
	int heaviest = 0, penalty = 0;

	for (size_t i = 0; i < count; i++) {
		struct story_step *step = shapes[i].step;

		if (step->weight > heaviest) {
			heaviest = step->weight;
			penalty = 0;
		} else if (step->weight == heaviest) {
			penalty += WEIGHT_REPEAT;
		}
		step->weight -= penalty;
	}
	if (!story->stuck || count < 3 || input->time < story->world->now / 4 * 3)
		return;
	latest->repeats = (unsigned)count;
	if (input->kind == TRACE_TIMER || story_is_message(&latest->input, MESSAGE_PROTOCOL))
		raise_weight(latest, WEIGHT_LOOP + WEIGHT_CITED_NODE);
	else if (story_is_message(&latest->input, MESSAGE_REQUEST))
		raise_weight(latest, WEIGHT_LOOP);
}

static void weigh_shapes(struct story *story)
{
	const size_t count = story->step_count;
	struct step_shape *shapes = array_new(count + 1, sizeof(*shapes));

	for (size_t i = 0; i < count; i++)
		shapes[i] = (struct step_shape){shape_of(&story->steps[i]), &story->steps[i]};
	qsort(shapes, count, sizeof(*shapes), by_shape_latest_first);
	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && shapes[end].hash == shapes[first].hash)
			end++;
		weigh_repetitions(story, &shapes[first], end - first);
	}
	free(shapes);
}

/* ---- Causes ---------------------------------------------------------------------------------- */

/* Returns the step that sent the message or began the sync, or NULL. */
static struct story_step *cause_of(const struct story *story, const struct story_step *step)
{
	const struct trace_head *head = &step->input.head;

	if (head->kind != TRACE_DELIVER && head->kind != TRACE_SYNC)
		return NULL;
	return story_find_step(story, head->cause, head->from);
}

/* A decision on a message may rest on the earlier messages of that type. */
static void weigh_earlier_inputs(const struct story *story, struct story_step *cited)
{
	int found = 0;

	if (!story_is_message(&cited->input, MESSAGE_PROTOCOL))
		return;
	for (struct story_step *step = cited; step > story->steps && found < EARLIER_INPUTS;) {
		step--;
		if (step->node == cited->node && story_is_message(&step->input, MESSAGE_PROTOCOL) &&
		    (uint8_t)step->input.variant == (uint8_t)cited->input.variant)
			raise_weight(step, WEIGHT_INPUT - WEIGHT_REPEAT / 2 * found++);
	}
}

static void weigh_causes(const struct story *story, struct story_step *cited)
{
	struct story_step *step = cited;

	raise_weight(cited, WEIGHT_CITED);
	weigh_earlier_inputs(story, cited);
	for (int depth = 0; step && depth < CAUSES_FOLLOWED; depth++) {
		step = cause_of(story, step);
		raise_weight(step, WEIGHT_CAUSE - WEIGHT_REPEAT * depth);
	}
}

/* Selects the heaviest remaining step, or the latest of several. Returns false if none is left. */
static bool select_heaviest(struct story *story)
{
	struct story_step *best = NULL;

	for (size_t i = 0; i < story->step_count; i++) {
		struct story_step *step = &story->steps[i];

		if (!step->selected && step->weight >= (best ? best->weight : WEIGHT_LEAST))
			best = step;
	}
	if (best)
		best->selected = true;
	return best != NULL;
}

void story_select_steps(struct story *story)
{
	uint64_t cited_nodes = story->stuck ? UINT64_MAX : 0;

	for (size_t i = 0; i < story->step_count; i++)
		if (story->steps[i].cited)
			cited_nodes |= (uint64_t)1 << story->steps[i].node;
	for (size_t i = 0; i < story->step_count; i++)
		weigh_step(story, &story->steps[i], cited_nodes);
	weigh_shapes(story);
	for (size_t i = 0; i < story->step_count; i++)
		if (story->steps[i].cited)
			weigh_causes(story, &story->steps[i]);
	for (unsigned shown = 0; shown < STEPS_SHOWN && select_heaviest(story);)
		shown++;
}
