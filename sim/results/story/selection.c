/*
 * Chooses the steps of a story. Each rule names one way in which a step can cause a violation, and
 * the rules run from the most direct cause to the least. A chosen step is decisive if the short
 * report still has room for it. A step that no rule chooses, such as a heartbeat, is left out.
 */
#include <limits.h>
#include <stdlib.h>

#include "sim/faults/faults.h"
#include "sim/results/story/internal.h"

enum {
	STEPS_MAX = 24,        /* Only required steps exceed it. */
	REQUIRED_MAX = 64,     /* A scenario may have thousands of overrides. */
	DECISIVE_MIN = 6,      /* This many steps are decisive, however long their text is. */
	DECISIVE_PER_RULE = 3, /* One rule must not fill the short report. */
	CAUSES_FOLLOWED = 4
};

/* A required step is in the story even if the story is full. Background is never decisive. */
enum importance { BACKGROUND, RELEVANT, REQUIRED };

struct selection {
	struct story *story;
	struct story_step *chosen[REQUIRED_MAX]; /* In the order of their choice. */
	unsigned count, decisive_count;
	unsigned words;    /* The room for decisive steps. */
	uint64_t involved; /* The suspects, and the nodes of the decisive steps. */
};

static bool has_room(const struct selection *selection)
{
	struct text text = {0};

	for (unsigned i = 0; i < selection->count; i++)
		if (selection->chosen[i]->decisive) {
			text_add(&text, " | #event node ");
			story_describe_step(selection->story, selection->chosen[i], STORY_BRIEF,
					    &text);
		}
	const unsigned words = story_count_words(text.bytes);

	free(text.bytes);
	return words <= selection->words;
}

/* Adds a step, which may be NULL or chosen already. */
static void choose(struct selection *selection, struct story_step *step, enum importance importance)
{
	if (!step || step->decisive)
		return;
	if (!step->selected) {
		if (selection->count >= (importance == REQUIRED ? REQUIRED_MAX : STEPS_MAX))
			return;
		selection->chosen[selection->count++] = step;
		step->selected = true;
	}
	if (importance == BACKGROUND ||
	    (selection->decisive_count >= DECISIVE_MIN && !step->cited && !has_room(selection)))
		return;
	step->decisive = true;
	selection->decisive_count++;
	selection->involved |= story_node_bit(step);
}

/* Returns the node's last step before `step` in one of the classes, or NULL. */
static struct story_step *previous(const struct story *story, struct story_step *step,
				   unsigned classes)
{
	for (struct story_step *other = step; step && other != story->steps;)
		if ((--other)->node == step->node && story_step_is(other, classes))
			return other;
	return NULL;
}

/* Chooses up to `limit` of the latest steps in one of the classes, one of each shape. */
static void choose_latest(struct selection *selection, unsigned classes, uint64_t nodes,
			  unsigned limit, enum importance importance)
{
	uint64_t shapes[STEPS_MAX];
	unsigned count = 0;

	assert(limit <= STEPS_MAX);
	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		unsigned same = 0;

		if (count == limit)
			return;
		if (step->decisive || !(story_node_bit(step) & nodes) ||
		    !story_step_is(step, classes))
			continue;
		shapes[count] = step->shape;
		while (shapes[same] != step->shape)
			same++;
		if (same == count) {
			choose(selection, step, importance);
			count++;
		}
	}
}

static void choose_last_of_each(struct selection *selection, unsigned classes, uint64_t nodes)
{
	STORY_FOR_EACH_BACKWARDS (selection->story, step)
		if (nodes & story_node_bit(step) && story_step_is(step, classes)) {
			nodes &= ~story_node_bit(step);
			choose(selection, step, RELEVANT);
		}
}

/* ---- Rules ----------------------------------------------------------------------------------- */

static bool is_about_other_transaction(const struct story *story, const struct action *message)
{
	return story->subjects[0].kind == SUBJECT_TRANSACTION && message->subject.kind &&
	       !story_concern(story, message);
}

/* Chooses each peer's last reply that may have counted, and the original of a duplicate. If a
 * message has led to the decision, only replies of its type and about its subject count. */
static void choose_quorum(struct selection *selection, struct story_step *decision)
{
	const struct story *story = selection->story;
	const struct action *input = &decision->input;
	const bool has_type = story_is_message(input, MESSAGE_PROTOCOL);
	const struct story_step *boot = previous(story, decision, STEP_RESTART);
	uint64_t counted = 0;

	if (!story_step_is(decision, has_type ? STEP_REPLY : STEP_DECIDES) ||
	    input->head.kind == TRACE_BOOT)
		return;
	for (struct story_step *reply = has_type ? decision : previous(story, decision, STEP_REPLY);
	     reply && (!boot || reply > boot); reply = previous(story, reply, STEP_REPLY)) {
		const uint64_t peer = (uint64_t)1 << reply->input.head.from;

		if (counted & peer || story_step_is(reply, STEP_UNCOUNTED) ||
		    (has_type && (uint8_t)reply->input.variant != (uint8_t)input->variant) ||
		    (reply != decision && is_about_other_transaction(story, &reply->input)))
			continue;
		counted |= reply->duplicate ? 0 : peer;
		choose(selection, reply, REQUIRED);
	}
}

/* Chooses up to `depth` steps of the chain of messages and syncs that led to the step. */
static void choose_causes(struct selection *selection, struct story_step *step, unsigned depth)
{
	while (depth && (step = story_cause_of(selection->story, step))) {
		choose(selection, step, RELEVANT);
		depth -= step->input.head.kind != TRACE_SYNC &&
			 !story_is_message(&step->input, MESSAGE_CALL);
	}
}

/* Chooses a restart, its crash, and the handler whose work the crash has cut off or undone. */
static void choose_restart(struct selection *selection, struct story_step *boot)
{
	const struct story *story = selection->story;
	struct story_step *crash = previous(story, boot, STEP_CRASH);
	struct story_step *handler = crash ? story_find_step(story, crash->input.head.event,
							     crash->node)
					   : NULL;
	const bool loses = crash && story_step_is(crash, STEP_LOSES_WRITES);

	choose(selection, boot, RELEVANT);
	if (handler && handler->interrupted)
		choose(selection, handler, REQUIRED);
	choose(selection, crash, loses ? RELEVANT : BACKGROUND);
	if (loses)
		choose(selection, previous(story, crash, STEP_WRITES), RELEVANT);
}

/* A node's later steps rest on the state that it has loaded. */
static void choose_restarts(struct selection *selection, uint64_t nodes)
{
	uint64_t active = selection->story->stuck ? nodes : 0;

	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		active |= step->decisive ? story_node_bit(step) : 0;
		if (nodes & active & story_node_bit(step) && story_step_is(step, STEP_RESTART)) {
			nodes &= ~story_node_bit(step);
			choose_restart(selection, step);
		}
	}
}

/* A crash has steps of its own, which show it better. */
static void choose_faults(struct selection *selection, enum importance importance, unsigned limit)
{
	struct world *world = selection->story->world;

	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		const unsigned number = (unsigned)step->input.argument;

		if (!limit || step->input.head.kind != TRACE_FAULT_BEGIN ||
		    faults_fault(world, number)->kind == FAULT_CRASH ||
		    !faults_had_effect(world, number))
			continue;
		choose(selection, step, importance);
		limit--;
	}
}

static void choose_ends_of_faults(struct selection *selection)
{
	for (unsigned i = 0, count = selection->count; i < count; i++) {
		const struct action *begin = &selection->chosen[i]->input;

		if (begin->head.kind != TRACE_FAULT_BEGIN)
			continue;
		STORY_FOR_EACH (selection->story, step)
			if (step->input.head.kind == TRACE_FAULT_END &&
			    step->input.argument == begin->argument &&
			    step->input.head.time > begin->head.time)
				choose(selection, step, BACKGROUND);
	}
}

/* Chooses the senders of lost messages whose type they never sent to that live node again. */
static void choose_final_losses(struct selection *selection, uint64_t live)
{
	uint64_t types[PROCESSES_MAX][PROCESSES_MAX] = {0};
	unsigned count = 0;

	STORY_FOR_EACH_BACKWARDS (selection->story, step)
		STORY_FOR_EACH_EFFECT (step, sent) {
			if (!story_is_message(sent, MESSAGE_PROTOCOL) ||
			    !(live >> sent->head.to & 1))
				continue;
			uint64_t *later = &types[step->node][sent->head.to];
			const uint64_t type = (uint64_t)1 << (uint8_t)sent->variant;

			if (sent->head.kind == TRACE_LOST && !(*later & type) &&
			    live & story_node_bit(step) && count++ < DECISIVE_PER_RULE)
				choose(selection, step, RELEVANT);
			*later |= type;
		}
}

/* Chooses the last expiry of each timer that a node has not set again. */
static void choose_final_timeouts(struct selection *selection, uint64_t nodes)
{
	uint64_t types[PROCESSES_MAX] = {0};
	unsigned count = 0;

	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		const unsigned type = step->input.head.subtype;

		if (story_step_is(step, STEP_RESTART))
			nodes &= ~story_node_bit(step);
		if (step->input.head.kind != TRACE_TIMER || !(nodes & story_node_bit(step)) ||
		    types[step->node] >> type & 1)
			continue;
		types[step->node] |= (uint64_t)1 << type;
		if (!trace_changes_next_timer(&selection->story->world->processes[step->node], type,
					      NULL))
			choose(selection, step,
			       count++ < DECISIVE_PER_RULE ? RELEVANT : BACKGROUND);
	}
}

/* Chooses an election, which may be NULL, with its last voter and its quorum. */
static void choose_election(struct selection *selection, struct story_step *election)
{
	if (!election)
		return;
	choose(selection, election, RELEVANT);
	choose_causes(selection, election, 1);
	choose_quorum(selection, election);
}

/* A leader change between two conflicting steps should have carried over the earlier one. */
static struct story_step *election_between(const struct story_step *first, struct story_step *last)
{
	for (; last > first; last--)
		if (story_step_is(last, STEP_ELECTION))
			return last;
	return NULL;
}

/* The steps chosen so far are the facts, the latest first. */
static void explain_wrong_step(struct selection *selection)
{
	const struct story *story = selection->story;
	const uint64_t suspects = story->suspects;
	const unsigned count = selection->count;
	struct story_step **facts = selection->chosen;

	assert(count > 0);
	choose_restarts(selection, suspects);
	choose_latest(selection, STEP_STALE, suspects, 2, REQUIRED);
	choose_causes(selection, facts[0], 1);
	choose_latest(selection, STEP_REPLACES_STATE, selection->involved, 1, RELEVANT);
	choose_faults(selection, RELEVANT, 1);
	choose_quorum(selection, facts[0]);
	choose_election(selection, election_between(facts[count - 1], facts[0]));
	choose_restarts(selection, selection->involved);
	choose_latest(selection, STEP_ON_SUBJECT, suspects, 2, RELEVANT);
	choose_last_of_each(selection, STEP_ON_KEY, story_node_bit(facts[0]));
	for (unsigned i = 1; i < count; i++) {
		choose_quorum(selection, facts[i]);
		choose_causes(selection, facts[i], 1);
	}
	choose_latest(selection, STEP_OVERRIDDEN, UINT64_MAX, DECISIVE_PER_RULE, REQUIRED);
	choose_last_of_each(selection, STEP_CHANGES_VOTERS, suspects);
	choose_faults(selection, RELEVANT, DECISIVE_PER_RULE);
	choose_latest(selection, STEP_OVERTAKEN | STEP_DELAYED, suspects, 1, RELEVANT);
	choose_latest(selection, STEP_ON_SUBJECT | STEP_ON_KEY, UINT64_MAX, DECISIVE_PER_RULE,
		      RELEVANT);
	choose_restarts(selection, selection->involved);
	choose_latest(selection, STEP_HEARS_OF_SUBJECT, suspects, DECISIVE_PER_RULE, RELEVANT);
	for (unsigned i = 0; i < count; i++)
		choose(selection, previous(story, facts[i], STEP_ELECTION), RELEVANT);
	choose_last_of_each(selection, STEP_CHANGES_INSPECTOR, suspects);
	for (unsigned i = 0; i < count; i++)
		choose_causes(selection, facts[i], CAUSES_FOLLOWED);
}

/* Chooses repeating steps, and for each reply among them the step that handled the request. */
static void choose_loop(struct selection *selection, unsigned classes, uint64_t nodes,
			unsigned limit)
{
	const unsigned first = selection->count;

	choose_latest(selection, classes, nodes, limit, RELEVANT);
	for (unsigned i = first, count = selection->count; i < count; i++)
		if (story_step_is(selection->chosen[i], STEP_REPLY))
			choose_causes(selection, selection->chosen[i], 1);
}

/* A reply that never changes shows an exchange without progress. If a stuck node is part of it,
 * the other loops are probably healthy traffic. */
static void choose_loops(struct selection *selection, uint64_t stuck, uint64_t live)
{
	const unsigned first = selection->count;
	uint64_t explained = 0;

	choose_loop(selection, STEP_REPLY_LOOP, live, 2);
	for (unsigned i = first; i < selection->count; i++)
		explained |= story_node_bit(selection->chosen[i]);
	if (!(explained & stuck))
		choose_loop(selection, STEP_PROTOCOL_LOOP, stuck, 2);
	choose_latest(selection, STEP_TIMER_LOOP, live, 1, RELEVANT);
	if (!(explained & stuck))
		choose_loop(selection, STEP_PROTOCOL_LOOP, live, DECISIVE_PER_RULE);
}

/* A stuck node has its state from its last change, and then repeats steps that do not help. */
static void explain_lack_of_progress(struct selection *selection)
{
	const struct story *story = selection->story;
	uint64_t live = 0;

	for (unsigned id = 0; id < story->world->process_count; id++)
		live |= (uint64_t)process_lives(&story->world->processes[id]) << id;
	live &= ~faults_cut_for_ever(story->world);
	const uint64_t stuck = story->suspects & live ? story->suspects & live : live;

	choose_latest(selection, STEP_IGNORED_LOOP, live, 2, RELEVANT);
	choose_loops(selection, stuck, live);
	choose_final_timeouts(selection, live);
	choose_restarts(selection, stuck);
	choose_latest(selection, STEP_CHANGES_INSPECTOR, stuck, 2, RELEVANT);
	choose_final_losses(selection, live);
	choose_latest(selection, STEP_OVERRIDDEN, UINT64_MAX, DECISIVE_PER_RULE, REQUIRED);
	choose_latest(selection, STEP_ON_SUBJECT, live, DECISIVE_PER_RULE, RELEVANT);
	choose_restarts(selection, live);
	choose_latest(selection, STEP_ELECTION, live, 1, RELEVANT);
	choose_latest(selection, STEP_CHANGES_VOTERS, live, 1, RELEVANT);
	choose_faults(selection, RELEVANT, DECISIVE_PER_RULE);
	choose_latest(selection, STEP_REQUEST_LOOP, live, DECISIVE_PER_RULE, RELEVANT);
	choose_last_of_each(selection, STEP_CHANGES_TIMER, live);
	choose_last_of_each(selection, STEP_CHANGES_INSPECTOR, live);
	choose_latest(selection, STEP_PROTOCOL_LOOP, live, STEPS_MAX, RELEVANT);
	choose_last_of_each(selection, STEP_PROTOCOL, live);
	for (uint64_t left = story->lacks_leader ? live : 0; left; left &= left - 1)
		choose_latest(selection, STEP_PROTOCOL, left & -left, DECISIVE_PER_RULE, RELEVANT);
}

static void choose_background(struct selection *selection)
{
	const struct story *story = selection->story;

	choose_faults(selection, BACKGROUND, STEPS_MAX / 4);
	choose_latest(selection, STEP_ON_SUBJECT | STEP_ON_KEY, UINT64_MAX, STEPS_MAX / 2,
		      BACKGROUND);
	choose_ends_of_faults(selection);
	choose_latest(selection,
		      STEP_LANDMARK | STEP_ELECTION | STEP_REPLACES_STATE | STEP_CHANGES_VOTERS,
		      UINT64_MAX, STEPS_MAX, BACKGROUND);
	STORY_FOR_EACH_BACKWARDS (story, step)
		if (step->interrupted || story_step_is(step, STEP_OVERRIDDEN))
			choose(selection, step, REQUIRED);
	choose_latest(selection, STEP_DELAYED, UINT64_MAX, STEPS_MAX, REQUIRED);
}

void story_select_steps(struct story *story, unsigned words)
{
	struct selection selection = {.story = story, .words = words, .involved = story->suspects};

	STORY_FOR_EACH_BACKWARDS (story, step)
		if (step->cited)
			choose(&selection, step, REQUIRED);
	if (!story->stuck && !selection.count) /* No handler contains a fact. */
		choose_last_of_each(&selection, UINT_MAX,
				    story->suspects ? story->suspects : UINT64_MAX);
	if (story->stuck)
		explain_lack_of_progress(&selection);
	else if (selection.count)
		explain_wrong_step(&selection);
	choose_background(&selection);
}
