/*
 * Chooses the steps that a story shows. Each step gets the weight of its strongest link to the
 * violation, and loses weight if later steps have the same shape. The heaviest steps are shown.
 */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/results/story/internal.h"

enum { STEPS_SHOWN = 18, CAUSES_FOLLOWED = 3, EARLIER_INPUTS = 4, LAST_STEPS = 4 };

enum {
	WEIGHT_CITED = 200,
	WEIGHT_CAUSE = 100,     /* It led to a cited step. */
	WEIGHT_LOSS = 80,       /* It may have removed the subject from a node. */
	WEIGHT_INPUT = 76,      /* A cited step may have counted it towards a quorum. */
	WEIGHT_LANDMARK = 60,   /* A fault, election, snapshot, truncation or configuration. */
	WEIGHT_SUBJECT = 56,    /* It did something with the subject. */
	WEIGHT_LOOP = 64,       /* A stuck cluster repeats it. */
	WEIGHT_MESSAGE = 28,    /* It only received a message about the entry. */
	WEIGHT_CHANGE = 32,     /* It changed an inspector. */
	WEIGHT_CITED_NODE = 16, /* Added for a node that the violation cites. */
	WEIGHT_PRELUDE = 18,    /* Subtracted if the subject did not exist yet. */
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
	if (head->kind == TRACE_WRITE)
		return head->subtype == TRACE_SNAPSHOT_COMMIT ||
		       head->subtype == TRACE_LOG_TRUNCATE;
	if (trace_observes(head, SAW_CONFIG_ACTIVATED))
		return head->event != 0;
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
	if (concerns && !action->verb[0] && action->subject.kind == SUBJECT_INDEX)
		return WEIGHT_MESSAGE;
	if (concerns && head->kind != TRACE_LINE_DURABLE) /* The summary lists the syncs. */
		return WEIGHT_SUBJECT;
	return head->kind == TRACE_LINE_INSPECTORS && head->event ? WEIGHT_CHANGE : 0;
}

static uint64_t node_bit(const struct story_step *step)
{
	return step->node == ENDPOINTS ? 0 : (uint64_t)1 << step->node;
}

/* Returns true if a step at the same time shows the fault already, as a crash or the heal does. */
static bool is_shown_nearby(const struct story *story, const struct story_step *step)
{
	const struct trace_head *fault = &step->input.head;
	const struct story_step *other = step;

	while (other > story->steps && other[-1].input.head.time == fault->time)
		other--;
	for (; other < story->steps + story->step_count && other->input.head.time == fault->time;
	     other++) {
		const struct trace_head *head = &other->input.head;

		if (fault->kind == TRACE_FAULT_END &&
		    (head->kind == TRACE_HEAL || head->kind == TRACE_BOOT))
			return true;
		if (fault->kind == TRACE_FAULT_END && head->kind == TRACE_FAULT_BEGIN &&
		    other->input.argument == step->input.argument)
			return true;
		if (fault->kind == TRACE_FAULT_BEGIN && other + 1 == step &&
		    head->kind == TRACE_CRASH)
			return true;
	}
	return false;
}

static bool acts_on_subject(const struct story *story, const struct story_step *step)
{
	for (size_t i = 0; i < step->effect_count; i++)
		if (step->effects[i].verb[0] && story_concern(story, &step->effects[i]))
			return true;
	return step->cited;
}

static void weigh_steps(const struct story *story, uint64_t cited_nodes)
{
	uint64_t holders = 0; /* The nodes that have acted on a subject so far. */
	const bool has_prelude = story->subject_count && !story->stuck;
	bool has_faults = false;

	for (size_t s = 0; s < story->step_count; s++) {
		struct story_step *step = &story->steps[s];

		if (step->node == ENDPOINTS) {
			has_faults |= step->input.head.kind == TRACE_FAULT_BEGIN;
			if (has_faults && !is_shown_nearby(story, step))
				step->weight = WEIGHT_LANDMARK + WEIGHT_CITED_NODE;
			continue;
		}
		step->weight = action_weight(story, &step->input);
		for (size_t i = 0; i < step->effect_count; i++)
			if (!story_is_message(&step->effects[i], MESSAGE_PROTOCOL))
				raise_weight(step, action_weight(story, &step->effects[i]));
		if (!story->stuck && trace_is_node_fault(&step->input.head) &&
		    (holders & node_bit(step)))
			raise_weight(step, WEIGHT_LOSS);
		if (step->ignored && story_concern(story, &step->input))
			raise_weight(step, WEIGHT_SUBJECT);
		if (story_is_from_operator(&step->input.head) && story->world->group_count == 1)
			raise_weight(step, WEIGHT_LANDMARK);
		if (acts_on_subject(story, step))
			holders |= node_bit(step);
		if (story->stuck || (cited_nodes & node_bit(step)))
			step->weight += WEIGHT_CITED_NODE;
		if (!holders && has_prelude && step->weight < WEIGHT_LANDMARK + WEIGHT_CITED_NODE)
			step->weight -= WEIGHT_PRELUDE;
	}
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

/* Steps have the same shape if their inputs and effects have the same types. Only a cited node
 * has shapes of its own. A collision only affects the choice of steps. */
static uint64_t shape_of(const struct story_step *step, uint64_t cited_nodes)
{
	const struct trace_head *head = &step->input.head;
	uint64_t words[] = {0, node_bit(step) & cited_nodes, head->kind, head->subtype,
			    step->input.variant};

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

/* Returns true for the second half of the run, by both events and time. */
static bool is_recent(const struct story *story, const struct story_step *step)
{
	const struct trace_head *last = &story->steps[story->step_count - 1].input.head;

	return step->input.head.event >= last->event / 2 && step->input.head.time >= last->time / 2;
}

/* Weighs `count` steps of one shape, of which the latest comes first. */
static void weigh_repetitions(const struct story *story, struct step_shape *shapes, size_t count)
{
	struct story_step *latest = shapes[0].step;
	const struct trace_head *input = &latest->input.head;
	unsigned recent = 0;
	int heaviest = 0, penalty = 0;

	for (size_t i = 0; i < count; i++) {
		struct story_step *step = shapes[i].step;

		if (step->weight > heaviest) {
			heaviest = step->weight;
			penalty = 0;
		} else if (step->weight >= WEIGHT_LEAST) {
			penalty += WEIGHT_REPEAT;
		}
		step->weight -= penalty;
		if (is_recent(story, step)) {
			latest->repeated_by |= node_bit(step);
			recent++;
		}
	}
	if (!story->stuck || !latest->repeated_by || recent < 3)
		return;
	latest->repeats = recent;
	if (input->kind == TRACE_TIMER || story_is_message(&latest->input, MESSAGE_PROTOCOL))
		raise_weight(latest, WEIGHT_LOOP + WEIGHT_CITED_NODE);
	else if (story_is_message(&latest->input, MESSAGE_REQUEST))
		raise_weight(latest, WEIGHT_LOOP);
}

static void weigh_shapes(struct story *story, uint64_t cited_nodes)
{
	const size_t count = story->step_count;
	struct step_shape *shapes = array_new(count + 1, sizeof(*shapes));

	for (size_t i = 0; i < count; i++)
		shapes[i] = (struct step_shape){shape_of(&story->steps[i], cited_nodes),
						&story->steps[i]};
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

	if ((head->kind != TRACE_DELIVER && head->kind != TRACE_SYNC) ||
	    story_is_from_operator(head))
		return NULL;
	return story_find_step(story, head->cause, head->from);
}

/* A decision may rest on earlier messages. If a message has caused it, they have the same type. */
static void weigh_earlier_inputs(const struct story *story, struct story_step *cited)
{
	const bool any_type = cited->input.head.kind == TRACE_SYNC ||
			      story_is_message(&cited->input, MESSAGE_CALL);
	int found = 0;

	if (!any_type && !story_is_message(&cited->input, MESSAGE_PROTOCOL))
		return;
	for (struct story_step *step = cited; step > story->steps && found < EARLIER_INPUTS;) {
		step--;
		if (step->input.subject.kind == SUBJECT_TRANSACTION &&
		    !story_concern(story, &step->input))
			continue;
		if (step->node == cited->node && step->weight >= WEIGHT_SUBJECT &&
		    step->input.head.kind == TRACE_TIMER && found)
			return; /* It has probably begun the round. */
		if (step->node == cited->node && story_is_message(&step->input, MESSAGE_PROTOCOL) &&
		    (any_type || (uint8_t)step->input.variant == (uint8_t)cited->input.variant))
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

/* A stuck node has its state from its last change, and its timers from the last step that set or
 * ended one. */
static void weigh_last_change(const struct story *story, unsigned kind)
{
	uint64_t seen = 0;

	for (unsigned id = 0; id < story->world->process_count; id++)
		seen |= (uint64_t)!process_lives(&story->world->processes[id]) << id;
	for (size_t s = story->step_count; s-- > 0;) {
		struct story_step *step = &story->steps[s];

		for (size_t i = 0; i < step->effect_count && !(seen & node_bit(step)); i++)
			if (step->effects[i].head.kind == kind) {
				raise_weight(step, WEIGHT_CAUSE);
				seen |= node_bit(step);
			}
	}
}

/* Shows a node's last timers and protocol messages, one of each shape, from the step `first` on. */
static void weigh_last_steps(const struct story *story, process_id node, size_t first)
{
	uint64_t shapes[LAST_STEPS];
	unsigned count = 0;

	for (size_t s = story->step_count; s-- > first && count < LAST_STEPS;) {
		struct story_step *step = &story->steps[s];
		unsigned same = 0;

		if (step->node != node || (step->input.head.kind != TRACE_TIMER &&
					   !story_is_message(&step->input, MESSAGE_PROTOCOL)))
			continue;
		shapes[count] = shape_of(step, 0);
		while (shapes[same] != shapes[count])
			same++;
		if (same == count)
			raise_weight(step, WEIGHT_LOSS - (int)count++);
	}
}

static bool has_observation(const struct story_step *step, enum observation what)
{
	for (size_t i = 0; i < step->effect_count; i++)
		if (trace_observes(&step->effects[i].head, what))
			return true;
	return false;
}

/* A stuck election begins after the last successful one. Of the earlier steps, only the changes of
 * the voters and each node's last change matter. */
static void weigh_election(const struct story *story)
{
	size_t first = 0;

	for (size_t s = 0; s < story->step_count; s++)
		if (has_observation(&story->steps[s], SAW_LEADER_ELECTED))
			first = s;
	for (struct story_step *step = story->steps; step != story->steps + first; step++)
		if (step->weight < WEIGHT_LOSS && !has_observation(step, SAW_CONFIG_ACTIVATED) &&
		    !has_observation(step, SAW_VOTERS_CHANGED))
			step->weight = 0;
	for (process_id id = 0; id < story->world->process_count; id++)
		if (process_lives(&story->world->processes[id]))
			weigh_last_steps(story, id, first);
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

/* In a stuck cluster, the nodes that lag behind count as cited. */
static uint64_t find_cited_nodes(const struct story *story)
{
	const struct world *world = story->world;
	uint64_t nodes = 0, applied = 0;

	for (size_t i = 0; i < story->step_count; i++)
		nodes |= story->steps[i].cited ? node_bit(&story->steps[i]) : 0;
	for (unsigned id = 0; id < world->process_count; id++)
		if (world->processes[id].applied > applied)
			applied = world->processes[id].applied;
	for (unsigned id = 0; story->stuck && id < world->process_count; id++)
		nodes |= (uint64_t)(world->processes[id].applied < applied) << id;
	return nodes;
}

void story_select_steps(struct story *story)
{
	const uint64_t cited_nodes = find_cited_nodes(story);

	weigh_steps(story, cited_nodes);
	if (story->stuck) {
		weigh_last_change(story, TRACE_LINE_INSPECTORS);
		weigh_last_change(story, TRACE_LINE_TIMERS);
	}
	weigh_shapes(story, cited_nodes);
	if (story->lacks_leader && story->step_count)
		weigh_election(story);
	for (size_t i = 0; i < story->step_count; i++)
		if (story->steps[i].cited)
			weigh_causes(story, &story->steps[i]);
	for (unsigned shown = 0; shown < STEPS_SHOWN && select_heaviest(story);)
		shown++;
}
