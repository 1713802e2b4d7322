/*
 * Chooses the steps of a story. Each rule names one way in which a step can cause a violation, and
 * the rules run from the most direct cause to the least. A chosen step is decisive if it has a
 * bearing on the violation, and the short report still has room for its row. A step that no rule
 * chooses, such as a heartbeat, is left out.
 */
#include <limits.h>
#include <stdlib.h>

#include "sim/results/story/internal.h"

enum {
	STEPS_MAX = 24,        /* Only required steps exceed it. */
	REQUIRED_MAX = 64,     /* A scenario may have thousands of overrides. */
	DECISIVE_PER_RULE = 3, /* One rule must not fill the short report. */
	CAUSES_FOLLOWED = 4
};

/* A required step is in the story even if the story is full. Background is never decisive. An
 * essential step is required, and is decisive even if its own effects have no bearing. */
enum importance { BACKGROUND, RELEVANT, REQUIRED, ESSENTIAL };

struct selection {
	struct story *story;
	struct story_step *chosen[REQUIRED_MAX]; /* In the order of their choice. */
	unsigned count, decisive_count;
	unsigned lines;    /* The room for decisive steps. */
	uint64_t involved; /* The suspects, and the nodes of the decisive steps. */
};

/* A new row can shorten or lengthen another, so all are measured. */
static bool has_room(const struct selection *selection)
{
	struct text text = {0};
	unsigned lines = 0;

	for (unsigned i = 0; i < selection->count; i++)
		if (selection->chosen[i]->decisive) {
			text.size = 0;
			story_describe_row(selection->story, selection->chosen[i], &text);
			lines += text_wrapped_lines(TEXT_COLUMNS - STORY_ROW_COLUMNS,
						    TEXT_COLUMNS - STORY_ROW_COLUMNS + 2,
						    text.bytes);
		}
	free(text.bytes);
	return lines <= selection->lines;
}

static bool is_repetition(const struct story_step *step, const struct story_step *other)
{
	return other->decisive && other->shape == step->shape && other->repeats &&
	       !story_step_is(step, STEP_ACTS_ON_BLOCKER);
}

/* Adds a step, which may be NULL or chosen already. */
static void choose(struct selection *selection, struct story_step *step, enum importance importance)
{
	if (!step || step->decisive)
		return;
	if (!step->selected) {
		if (selection->count >= (importance >= REQUIRED ? REQUIRED_MAX : STEPS_MAX))
			return;
		selection->chosen[selection->count++] = step;
		step->selected = true;
	}
	for (unsigned i = 0; selection->story->stuck && i < selection->count; i++)
		if (is_repetition(step, selection->chosen[i]))
			return;
	if (importance == BACKGROUND || (importance != ESSENTIAL && !selection->story->stuck &&
					 !story_has_bearing(selection->story, step)))
		return;
	step->decisive = true;
	if ((!step->cited || step->breaks_guard) && !has_room(selection)) {
		step->decisive = false;
		selection->lines = 0; /* A shorter step of a later rule would only distract. */
		return;
	}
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

static bool is_on_other_item(const struct story *story, const struct action *action)
{
	return action->subject.kind && action->subject.kind == story->subjects[0].kind &&
	       !story_concern(story, action);
}

/* A message without a subject of its own has that of the step that sent it. */
static bool is_about_other_item(const struct story *story, const struct story_step *reply)
{
	const struct story_step *sender = story_cause_of(story, reply);

	if (story->subjects[0].kind == SUBJECT_TRANSACTION)
		return is_on_other_item(story, &reply->input);
	if (story->subjects[0].kind != SUBJECT_INDEX || !sender ||
	    story_step_is(sender, STEP_ON_SUBJECT))
		return false;
	STORY_FOR_EACH_EFFECT (sender, effect)
		if (trace_observes(&effect->head, SAW_PROMISED) && is_on_other_item(story, effect))
			return true;
	return false;
}

/* Chooses each peer's last reply that may have counted, and the original of a duplicate. If a
 * message has led to the decision, only replies of its type and about its subject count. Those in
 * one of the classes `essential` are decisive even without an effect. */
static void choose_quorum(struct selection *selection, struct story_step *decision,
			  unsigned essential)
{
	const struct story *story = selection->story;
	const struct action *input = &decision->input;
	const bool has_type = story_is_message(input, MESSAGE_PROTOCOL);
	const struct story_step *boot = previous(story, decision, STEP_RESTART);
	/* A node's own vote can complete its quorum. */
	const bool is_from_peer = has_type && input->head.from != decision->node;
	uint64_t counted = 0;

	if (!story_step_is(decision,
			   (has_type ? STEP_REPLY : 0) | (is_from_peer ? 0 : STEP_DECIDES)) ||
	    input->head.kind == TRACE_BOOT)
		return;
	for (struct story_step *reply = has_type ? decision : previous(story, decision, STEP_REPLY);
	     reply && (!boot || reply > boot); reply = previous(story, reply, STEP_REPLY)) {
		const uint64_t peer = (uint64_t)1 << reply->input.head.from;

		if (counted & peer || story_step_is(reply, STEP_UNCOUNTED) ||
		    (has_type && (uint8_t)reply->input.variant != (uint8_t)input->variant) ||
		    (reply != decision && is_about_other_item(story, reply)))
			continue;
		counted |= reply->duplicate ? 0 : peer;
		choose(selection, reply,
		       has_type && story_step_is(reply, essential) ? ESSENTIAL : REQUIRED);
	}
}

/* Chooses up to `depth` steps of the chain of messages and syncs that led to the step. Only the
 * nearest can be decisive. */
static void choose_causes(struct selection *selection, struct story_step *step, unsigned depth)
{
	enum importance importance = RELEVANT;

	while (depth && (step = story_cause_of(selection->story, step))) {
		const bool continues = step->input.head.kind == TRACE_SYNC ||
				       story_is_message(&step->input, MESSAGE_CALL);

		choose(selection, step,
		       continues && selection->story->stuck ? BACKGROUND : importance);
		depth -= !continues;
		importance = continues ? importance : BACKGROUND;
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
		choose(selection, handler, ESSENTIAL);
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

/* Chooses the steps from the event `since` on whose own timer has expired for the last time. A
 * timer with a key usually expires only once. */
static void choose_final_timeouts(struct selection *selection, uint64_t nodes, uint32_t since)
{
	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		const struct action *input = &step->input;

		if (input->head.event < since)
			return;
		if (story_step_is(step, STEP_RESTART))
			nodes &= ~story_node_bit(step);
		if (!(nodes & story_node_bit(step)) || !story_step_is(step, STEP_CHANGES_TIMER))
			continue;
		if (input->head.kind == TRACE_TIMER && !input->argument &&
		    !trace_changes_next_timer(&selection->story->world->processes[step->node],
					      input->head.subtype, NULL)) {
			nodes &= ~story_node_bit(step);
			choose(selection, step, RELEVANT);
		}
	}
}

/* Chooses an election, which may be NULL, with its last voter and its quorum. */
static void choose_election(struct selection *selection, struct story_step *election)
{
	if (!election)
		return;
	choose(selection, election, RELEVANT);
	choose_causes(selection, election, 1);
	choose_quorum(selection, election, 0);
}

/* A leader change between two conflicting steps should have carried over the earlier one. */
static struct story_step *election_between(const struct story_step *first, struct story_step *last)
{
	for (; last > first; last--)
		if (story_step_is(last, STEP_ELECTION))
			return last;
	return NULL;
}

/* Returns the election of the first fact's node, if that has deposed the last fact's node. */
static struct story_step *deposing_election(const struct story *story, struct story_step *first,
					    struct story_step *last)
{
	struct story_step *newer = previous(story, first, STEP_ELECTION),
			  *older = previous(story, last, STEP_ELECTION);

	return newer && older && newer > older ? newer : NULL;
}

/* The steps chosen so far are the facts, the latest first, and then those of a broken guard. */
static void explain_wrong_step(struct selection *selection)
{
	const struct story *story = selection->story;
	const uint64_t suspects = story->suspects;
	const unsigned count = selection->count;
	struct story_step **facts = selection->chosen;

	assert(count > 0);
	struct story_step *election = election_between(facts[count - 1], facts[0]);

	/* A node cannot act between its crash and its restart. */
	struct story_step *restart = previous(story, facts[0], STEP_RESTART);

	choose(selection, restart && restart > facts[count - 1] ? restart : NULL, RELEVANT);
	choose(selection,
	       election ? election : deposing_election(story, facts[count - 1], facts[0]),
	       RELEVANT);
	choose_restarts(selection, suspects ? suspects : selection->involved);
	choose_latest(selection, STEP_STALE, suspects, 2, REQUIRED);
	/* A step that breaks a guard may only have obeyed a wrong message. */
	for (unsigned i = 1; story->guard && i < count; i++)
		if (facts[i]->input.head.event == story->guard->event && !facts[i]->breaks_guard)
			choose(selection, story_cause_of(story, facts[i]), ESSENTIAL);
	/* A message without an entry or slot cannot have brought the wrong value. */
	if (story->subjects[0].kind == SUBJECT_INDEX && !facts[0]->input.subject.kind)
		choose(selection, previous(story, facts[0], STEP_ON_SUBJECT), RELEVANT);
	choose(selection, story_cause_of(story, facts[0]), ESSENTIAL);
	choose_causes(selection, facts[0], 1);
	const unsigned direct_count = selection->decisive_count;

	choose_latest(selection, STEP_REPLACES_STATE, selection->involved, 1, RELEVANT);
	choose_quorum(selection, facts[0],
		      story_step_is(facts[0], STEP_ELECTION) ? STEP_REPLY : STEP_HEARS_OF_SUBJECT);
	choose_election(selection, election);
	choose_restarts(selection, selection->involved);
	choose_latest(selection, STEP_ON_SUBJECT, suspects, 2, RELEVANT);
	choose_last_of_each(selection, STEP_ON_KEY, story_node_bit(facts[0]));
	for (unsigned i = 1; i < count; i++) {
		choose_quorum(selection, facts[i], 0);
		choose_causes(selection, facts[i], 1);
	}
	choose_latest(selection, STEP_OVERRIDDEN, UINT64_MAX, DECISIVE_PER_RULE, REQUIRED);
	choose_last_of_each(selection, STEP_CHANGES_VOTERS, suspects);
	choose_latest(selection, STEP_OVERTAKEN | STEP_DELAYED, suspects, 1, RELEVANT);
	choose_latest(selection, STEP_ON_SUBJECT | STEP_ON_KEY, UINT64_MAX, DECISIVE_PER_RULE,
		      BACKGROUND);
	choose_restarts(selection, selection->involved);
	choose_latest(selection, STEP_HEARS_OF_SUBJECT, suspects, DECISIVE_PER_RULE, RELEVANT);
	for (unsigned i = 0; i < count; i++)
		choose(selection, previous(story, facts[i], STEP_ELECTION), RELEVANT);
	choose_last_of_each(selection, STEP_CHANGES_INSPECTOR, suspects);
	for (unsigned i = 0; i < count; i++)
		choose_causes(selection, facts[i], CAUSES_FOLLOWED);
	if (selection->decisive_count == direct_count) /* The quorum is the only other lead. */
		choose_quorum(selection, facts[0], STEP_REPLY);
}

/* Chooses the latest steps in one of the classes that involve one of the nodes, one for each type
 * of input. A reply comes with the step that handled its request, or with the timeout that it
 * missed. */
static void choose_exchanges(struct selection *selection, unsigned classes, uint64_t nodes,
			     unsigned limit)
{
	uint64_t types = 0;

	STORY_FOR_EACH_BACKWARDS (selection->story, step) {
		const uint64_t peer = step->remote_cause ? story_node_bit(step->remote_cause) : 0;
		const uint64_t type = (uint64_t)1 << (step->input.head.kind == TRACE_TIMER
							      ? MESSAGE_TYPES_MAX
							      : step->input.variant % 64);

		if (!story_step_is(step, classes) || !story_step_is(step, STEP_PROTOCOL))
			continue;
		if (!((story_node_bit(step) | peer) & nodes) || types & type)
			continue;
		if (!limit--)
			return;
		types |= type;
		choose(selection, step, RELEVANT);
		if (step->late_for)
			choose(selection, step->late_for->timeout, RELEVANT);
		else if (story_step_is(step, STEP_REPLY))
			choose_causes(selection, step, 1);
	}
}

/* Chooses the last steps on the blocker of the node that waits and of the node that created it, and
 * the restart or election after which a node should have resumed it. */
static void choose_blocker(struct selection *selection, uint64_t waiter)
{
	struct story *story = selection->story;
	struct story_step *origin = NULL;

	STORY_FOR_EACH_BACKWARDS (story, step)
		if (story_step_is(step, STEP_ACTS_ON_BLOCKER))
			origin = step;
	if (!origin)
		return;
	const uint64_t nodes = waiter | story_node_bit(origin);

	choose_last_of_each(selection, STEP_ACTS_ON_BLOCKER, waiter);
	choose_last_of_each(selection, STEP_NAMES_BLOCKER, nodes);
	choose(selection, election_between(origin, &story->steps[story->step_count - 1]), RELEVANT);
	choose_last_of_each(selection, STEP_ACTS_ON_BLOCKER, nodes);
	choose_last_of_each(selection, STEP_RESTART, nodes);
	choose_latest(selection, STEP_ACTS_ON_BLOCKER, waiter, 2, RELEVANT);
}

/* Chooses the last step whose message to a lagging node was lost. */
static void choose_loss(struct selection *selection, process_id receiver)
{
	STORY_FOR_EACH_BACKWARDS (selection->story, step)
		STORY_FOR_EACH_EFFECT (step, sent)
			if (story_step_is(step, STEP_LOSES_MESSAGE) && story_is_lost(sent) &&
			    sent->head.to == receiver) {
				choose(selection, step, RELEVANT);
				return;
			}
}

/* A stuck node has its state from its last change, and then repeats steps that do not help. */
static void explain_lack_of_progress(struct selection *selection)
{
	const struct story *story = selection->story;
	const uint64_t live = story->live;
	const uint64_t stuck = story->suspects & live ? story->suspects & live : live;
	/* The loops of other transactions do not explain a blocked one. */
	const uint64_t looping = story->subjects[0].kind == SUBJECT_TRANSACTION ? 0 : stuck;

	choose_exchanges(selection, STEP_LATE_LOOP, live, 1);
	choose_exchanges(selection, STEP_POSTPONES, live, 1);
	choose_latest(selection, STEP_ELECTION, live, story->lacks_leader ? 1 : 0, RELEVANT);
	choose_final_timeouts(selection, live, story->last_success);
	choose_exchanges(selection, STEP_REPLY_LOOP, looping, 1);
	choose_exchanges(selection, STEP_IGNORED_LOOP, looping, 1);
	choose_exchanges(selection, STEP_PROTOCOL_LOOP, looping, story->request.invoked ? 0 : 1);
	choose_blocker(selection, stuck);
	choose_latest(selection, STEP_NAMES_BLOCKER, live, 1, RELEVANT);
	choose_loss(selection, story_least_advanced(story->world, live));
	choose_final_timeouts(selection, live, 0);
	choose_exchanges(selection, STEP_FOR_REQUEST, looping, 1);
	choose_last_of_each(selection, STEP_CHANGES_INSPECTOR | STEP_LANDMARK, story->suspects);
	choose_latest(selection, STEP_CHANGES_INSPECTOR, live, story->suspects ? 0 : 1, RELEVANT);
	choose_exchanges(selection, STEP_PROTOCOL_LOOP, looping, DECISIVE_PER_RULE);
	choose_restarts(selection, stuck);
	choose_latest(selection, STEP_LOSES_MESSAGE, live, 2, RELEVANT);
	choose_latest(selection, STEP_OVERRIDDEN, UINT64_MAX, DECISIVE_PER_RULE, REQUIRED);
	choose_latest(selection, STEP_ELECTION | STEP_CHANGES_VOTERS, live, 2, RELEVANT);
	choose_exchanges(selection, STEP_FOR_REQUEST, live, 2);
	choose_last_of_each(selection, STEP_CHANGES_INSPECTOR | STEP_CHANGES_TIMER | STEP_RESTART,
			    live);
	const bool needs_more = story->lacks_leader || !selection->decisive_count;

	for (uint64_t left = live; left; left &= left - 1)
		choose_latest(selection, STEP_PROTOCOL, left & -left, DECISIVE_PER_RULE,
			      needs_more ? RELEVANT : BACKGROUND);
}

/* Marks the first chosen loop, unless the story cites a fact. If a node waits for a blocker, a loop
 * that does not concern it is only routine. */
static void mark_loop(struct selection *selection)
{
	const unsigned loops = STEP_LATE_LOOP | STEP_POSTPONES | STEP_REPLY_LOOP |
			       STEP_IGNORED_LOOP | STEP_PROTOCOL_LOOP;

	for (unsigned i = 0; i < selection->count && !selection->chosen[i]->cited; i++) {
		struct story_step *step = selection->chosen[i];

		step->is_marked_loop = step->decisive && story_step_is(step, loops) &&
				       (!selection->story->has_blocker ||
					story_step_is(step, STEP_NAMES_BLOCKER));
		if (step->is_marked_loop)
			return;
	}
}

static void choose_background(struct selection *selection)
{
	const struct story *story = selection->story;

	choose_latest(selection, STEP_ON_SUBJECT | STEP_ON_KEY, UINT64_MAX, STEPS_MAX / 2,
		      BACKGROUND);
	choose_latest(selection,
		      STEP_LANDMARK | STEP_ELECTION | STEP_REPLACES_STATE | STEP_CHANGES_VOTERS,
		      UINT64_MAX, STEPS_MAX, BACKGROUND);
	STORY_FOR_EACH_BACKWARDS (story, step)
		if (step->interrupted || story_step_is(step, STEP_OVERRIDDEN))
			choose(selection, step, REQUIRED);
	choose_latest(selection, STEP_DELAYED, UINT64_MAX, STEPS_MAX, REQUIRED);
}

void story_select_steps(struct story *story, unsigned lines)
{
	struct selection selection = {.story = story, .lines = lines, .involved = story->suspects};

	STORY_FOR_EACH_BACKWARDS (story, step)
		if (step->cited && !step->breaks_guard)
			choose(&selection, step, ESSENTIAL);
	STORY_FOR_EACH_BACKWARDS (story, step)
		if (step->breaks_guard)
			choose(&selection, step, ESSENTIAL);
	if (!story->stuck && !selection.count) /* No handler contains a fact. */
		choose_last_of_each(&selection, UINT_MAX,
				    story->suspects ? story->suspects : UINT64_MAX);
	if (story->stuck) {
		explain_lack_of_progress(&selection);
		mark_loop(&selection);
	} else if (selection.count) {
		explain_wrong_step(&selection);
	}
	choose_background(&selection);
}
