/* Sorts the steps into the classes to which the rules of selection.c refer. */
#include "sim/results/story/internal.h"

/* A promise for all slots is part of an election. */
static bool affects_subject(const struct story *story, const struct action *effect)
{
	const struct subject *subject = effect->verb[0] ? story_concern(story, effect) : NULL;

	if (!subject || effect->head.kind == TRACE_LINE_DURABLE ||
	    effect->subject.last == UINT64_MAX)
		return false;
	return subject->kind != SUBJECT_KEY;
}

static bool acts_on_subject(const struct story *story, const struct story_step *step)
{
	STORY_FOR_EACH_EFFECT (step, effect) {
		if (story_is_message(effect, MESSAGE_REDIRECT) &&
		    effect->request == step->input.request)
			return false;
		if (affects_subject(story, effect))
			return true;
	}
	if (!story_concern(story, &step->input))
		return false;
	return step->ignored || step->input.verb[0] || step->input.subject.kind != SUBJECT_INDEX;
}

static bool is_reply(const struct story_step *step)
{
	if (!story_is_message(&step->input, MESSAGE_PROTOCOL) || !step->remote_cause)
		return false;
	const struct story_step *request = step->remote_cause->remote_cause;

	return request && request->node == step->node;
}

static unsigned observation_classes(const struct story_step *step, unsigned observation)
{
	switch (observation) {
	case SAW_LEADER_ELECTED: return STEP_ELECTION | STEP_DECIDES;
	case SAW_COMMIT_ADVANCED:
	case SAW_CHOSEN:
	case SAW_MAJORITY_COUNTED:
	case SAW_READ_CONFIRMED:
	case SAW_LEASE_HELD:
	case SAW_TXN_DECIDED: return STEP_DECIDES;
	case SAW_FOLLOWER_MATCHED: return is_reply(step) ? STEP_COUNTED : 0;
	case SAW_LEADER_STEPPED_DOWN: return STEP_LANDMARK;
	case SAW_TRUNCATED: return STEP_REPLACES_STATE;
	case SAW_CONFIG_ACTIVATED:
	case SAW_VOTERS_CHANGED:
		return step->input.head.kind == TRACE_BOOT ? 0 : STEP_CHANGES_VOTERS;
	default: return 0;
	}
}

static unsigned effect_classes(const struct story *story, const struct story_step *step,
			       const struct action *effect)
{
	const unsigned subtype = effect->head.subtype;

	switch (effect->head.kind) {
	case TRACE_OBSERVATION: return observation_classes(step, subtype);
	case TRACE_APPEND: return STEP_WRITES | (effect->overwrites ? STEP_REPLACES_STATE : 0);
	case TRACE_APPLY: return STEP_DECIDES | (story_concern(story, effect) ? STEP_ON_KEY : 0);
	case TRACE_QUERY: return STEP_DECIDES;
	case TRACE_DELIVER: return subtype == MESSAGE_ANSWER ? STEP_DECIDES : 0;
	case TRACE_WRITE:
		return STEP_WRITES | (subtype == TRACE_LOG_TRUNCATE ? STEP_REPLACES_STATE : 0);
	case TRACE_RESTORE: return STEP_REPLACES_STATE;
	case TRACE_NOTE: return subtype == TEXT_LOST_WRITE ? STEP_LOSES_WRITES : 0;
	case TRACE_LOST:
		return story_is_overridden(story, effect, CHOICE_LOSS) ? STEP_OVERRIDDEN : 0;
	case TRACE_LINE_INSPECTORS: return effect->head.event ? STEP_CHANGES_INSPECTOR : 0;
	case TRACE_LINE_TIMERS:
		return effect->argument || !effect->head.event ? STEP_CHANGES_TIMER : 0;
	default: return 0;
	}
}

static unsigned input_classes(const struct story *story, const struct story_step *step)
{
	const struct trace_head *head = &step->input.head;

	if (head->kind == TRACE_TIMER || story_is_message(&step->input, MESSAGE_PROTOCOL))
		return STEP_PROTOCOL;
	if (story_is_from_operator(head))
		return story->world->group_count == 1 ? STEP_LANDMARK : 0;
	switch (head->kind) {
	case TRACE_BOOT: return head->subtype == BOOT_FIRST ? 0 : STEP_LANDMARK | STEP_RESTART;
	case TRACE_CRASH:
	case TRACE_EXIT: return STEP_LANDMARK | STEP_CRASH;
	case TRACE_ROT: return STEP_REPLACES_STATE;
	default: return trace_is_node_fault(head) ? STEP_LANDMARK : 0;
	}
}

/* A node may count replies silently, and report the matches only when it commits. If it also
 * reports them between commits, a reply of that type without effects is no part of its quorum.
 * Reads have their own count, so this holds only for a violation about an entry. */
static void find_uncounted_replies(struct story *story)
{
	uint64_t counted_types[PROCESSES_MAX] = {0};

	if (story->subjects[0].kind != SUBJECT_INDEX)
		return;
	STORY_FOR_EACH (story, step)
		if (story_step_is(step, STEP_COUNTED) && !story_step_is(step, STEP_DECIDES))
			counted_types[step->node] |= (uint64_t)1 << (uint8_t)step->input.variant;
	STORY_FOR_EACH (story, step)
		if (story_step_is(step, STEP_REPLY) && !step->effect_count && !step->cited &&
		    counted_types[step->node] >> (uint8_t)step->input.variant & 1)
			step->classes = (step->classes & ~(unsigned)STEP_STALE) | STEP_UNCOUNTED;
}

/* A heartbeat and its arrival are idle: they only set timers and send messages. Without a
 * violation, the run has reached its event limit, and any loop may be the cause. */
static unsigned loop_classes(const struct story *story, const struct story_step *step)
{
	const bool is_timer = step->input.head.kind == TRACE_TIMER;
	bool is_idle = is_timer || !(story_node_bit(step) & story->suspects);

	if (!step->repeats || !story_step_is(step, STEP_PROTOCOL))
		return 0;
	if (step->late_for)
		return STEP_LATE_LOOP;
	if (is_reply(step))
		return STEP_PROTOCOL_LOOP | (step->input_varies ? 0 : STEP_REPLY_LOOP);
	if (!is_timer && !step->effect_count)
		return step->input.head.from == step->node ? 0 : STEP_IGNORED_LOOP;
	STORY_FOR_EACH_EFFECT (step, effect)
		is_idle &= effect->head.kind == TRACE_LINE_TIMERS ||
			   (is_timer && trace_is_message(&effect->head));
	return is_idle && story->violation->sentence[0] ? 0 : STEP_PROTOCOL_LOOP;
}

static unsigned wait_classes(const struct story *story, const struct story_step *step,
			     const struct story_step *sender)
{
	unsigned classes = sender ? sender->classes & STEP_FOR_REQUEST : 0;

	if (story->request.invoked && step->input.request == story->request.invoked->id)
		classes = STEP_FOR_REQUEST;
	if (story_names_blocker(story, &step->input))
		classes |= STEP_NAMES_BLOCKER;
	STORY_FOR_EACH_EFFECT (step, effect) {
		/* The request's own section has the redirects. */
		if (story_is_message(effect, MESSAGE_REDIRECT) && step->effect_count == 1)
			return 0;
		if (story_is_lost(effect) && effect->head.subtype == MESSAGE_PROTOCOL &&
		    story->live >> effect->head.to & 1)
			classes |= STEP_LOSES_MESSAGE;
		if (story_names_blocker(story, effect) && effect->head.kind != TRACE_LINE_DURABLE)
			classes |= STEP_NAMES_BLOCKER |
				   (effect->verb[0] ? STEP_ACTS_ON_BLOCKER : 0);
	}
	return classes;
}

void story_classify_steps(struct story *story)
{
	static const unsigned delay_classes[] = {
		[DELAY_FAULT] = STEP_DELAYED, [DELAY_OVERRIDE] = STEP_OVERRIDDEN};

	STORY_FOR_EACH (story, step) {
		const struct story_step *sender = story_cause_of(story, step);

		step->remote_cause = sender && sender->node == step->node ? sender->remote_cause
									  : sender;
		step->classes = input_classes(story, step) | delay_classes[step->delay];
		STORY_FOR_EACH_EFFECT (step, effect)
			step->classes |= effect_classes(story, step, effect);
		if (step->cited || acts_on_subject(story, step))
			step->classes |= STEP_ON_SUBJECT;
		if (step->overtaken || step->duplicate)
			step->classes |= STEP_OVERTAKEN | (step->delay ? STEP_STALE : 0);
		if (is_reply(step))
			step->classes |= STEP_REPLY;
		if (step->postponed)
			step->classes |= STEP_POSTPONES;
		if (story->stuck)
			step->classes |= loop_classes(story, step) |
					 wait_classes(story, step, sender);
		if (sender && story_step_is(sender, STEP_ON_SUBJECT) &&
		    story_step_is(step, STEP_PROTOCOL) &&
		    (!step->input.subject.kind || story_concern(story, &step->input)))
			step->classes |= STEP_HEARS_OF_SUBJECT;
	}
	find_uncounted_replies(story);
}
