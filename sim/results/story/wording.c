/* The full text of a step, and of a node's actions on a subject. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/check/rules.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"

enum { LIKE_EFFECTS_SHOWN = 2, EFFECTS_SHOWN = 12, VERBS_SHOWN = 12 };

int story_type_length(const struct action *message)
{
	return (int)strcspn(message->text, " ");
}

void story_describe_delay(const struct story *story, const struct story_step *step,
			  struct text *text)
{
	const struct story_step *sender = story_cause_of(story, step);
	char time[TIME_TEXT_MAX];

	if (step->late_for)
		text_add(text, " (round trip %s, after the timeout in #%" PRIu32 ")",
			 duration_text(step->input.head.time - step->late_for->input.head.time,
				       time),
			 step->late_for->timeout->input.head.event);
	else if (step->duplicate)
		text_add(text, " (duplicate)");
	else if ((step->delay || step->overtaken) && sender)
		text_add(text, " (%stook %s)", step->overtaken ? "reordered, " : "",
			 time_text(step->input.head.time - sender->input.head.time, time));
	else if (step->delay)
		text_add(text, " (delay overridden)");
}

bool story_are_alike(const struct action *a, const struct action *b)
{
	if (a->head.subtype != b->head.subtype || a->variant != b->variant)
		return false;
	return trace_is_message(&a->head) ? trace_is_message(&b->head)
					  : a->head.kind == b->head.kind;
}

static void describe_input(const struct story *story, const struct story_step *step,
			   struct text *text)
{
	const struct action *input = &step->input;
	char sender[8], time[DURATION_TEXT_MAX];

	if (story_is_message(input, MESSAGE_CALL)) {
		text_add(text, "continued #%" PRIu32, input->head.cause);
	} else if (story_is_from_operator(&input->head)) {
		text_add(text, "received %s",
			 story->world->group_count > 1 ? "a proposal" : "an operator's request");
	} else if (input->head.kind == TRACE_DELIVER) {
		text_add(text, "%s %s from %s", step->ignored ? "ignored" : "received", input->text,
			 endpoint_name(input->head.from, sender));
		if (input->head.from < PROCESSES_MAX && input->head.cause)
			text_add(text, " #%" PRIu32, input->head.cause);
		story_describe_delay(story, step, text);
	} else if (input->head.kind == TRACE_TIMER && input->argument) {
		text_add(text, "%s[%" PRIu64 "]", input->text, input->argument);
	} else {
		text_add(text, "%s", input->text);
	}
	const struct story_step *setter = story_find_step(story, input->head.cause, step->node);

	if (story->stuck && input->head.kind == TRACE_TIMER && setter)
		text_add(text, " after %s",
			 duration_text(input->head.time - setter->input.head.time, time));
}

void story_describe_receivers(const struct story_step *step, const struct action *first,
			      struct text *text)
{
	const char *separator = " to";
	uint64_t receivers = 0, reached = 0;

	STORY_FOR_EACH_EFFECT (step, sent)
		if (story_are_alike(first, sent)) {
			receivers |= (uint64_t)1 << sent->head.to;
			reached |= (uint64_t)!story_is_lost(sent) << sent->head.to;
		}
	for (uint64_t left = receivers; left; left &= left - 1) {
		text_add(text, "%s n%u%s", separator, lowest_bit(left) + 1,
			 reached >> lowest_bit(left) & 1 ? "" : " (lost)");
		separator = ",";
	}
}

/* Describes all protocol messages of the step that are like `first`. The fields are omitted for a
 * broadcast, and if the receiver's step shows them. */
static void describe_sending(const struct story *story, const struct story_step *step,
			     const struct action *first, struct text *text)
{
	const struct story_step *arrival = story_find_step(story, first->head.event,
							   first->head.to);
	bool is_broadcast = false;

	STORY_FOR_EACH_EFFECT (step, sent)
		is_broadcast |= story_are_alike(first, sent) && sent->head.to != first->head.to;
	if (is_broadcast || story_is_lost(first) || (arrival && arrival->selected))
		text_add(text, "sent %.*s", story_type_length(first), first->text);
	else
		text_add(text, "sent %s", first->text);
	story_describe_receivers(step, first, text);
}

static void describe_effect(const struct story *story, const struct story_step *step,
			    const struct action *effect, struct text *text)
{
	if (story_is_message(effect, MESSAGE_PROTOCOL))
		describe_sending(story, step, effect, text);
	else
		text_add(text, "%s%s", trace_is_message(&effect->head) ? "sent " : "",
			 effect->text);
	if (effect->overwrites)
		text_add(text, " (overwriting)");
	if (!trace_is_message(&effect->head) && effect->head.event != step->input.head.event &&
	    step->cited)
		text_add(text, " (durable in #%" PRIu32 ")", effect->head.event);
}

/* Returns true if the next effect says the same or more. */
static bool is_implied(const struct action *effect, const struct action *next)
{
	if (trace_observes(&effect->head, SAW_TERM_ENTERED))
		return trace_observes(&next->head, SAW_VOTED) && effect->argument == next->argument;
	if (!story_are_alike(effect, next) || story_is_message(effect, MESSAGE_PROTOCOL))
		return false;
	return effect->head.kind == TRACE_WRITE ? strcmp(effect->brief, next->brief) == 0
						: strcmp(effect->text, next->text) == 0;
}

/* Timers matter only for progress, and evidence only if a checker has rejected it or it shows
 * how a reply was counted. */
bool story_is_minor(const struct story *story, const struct story_step *step,
		    const struct action *effect)
{
	const struct trace_head *head = &effect->head;

	if (effect + 1 < step->effects + step->effect_count && is_implied(effect, effect + 1))
		return true;
	if (head->kind == TRACE_LINE_TIMERS)
		return !story->stuck;
	if (head->kind == TRACE_WRITE && head->subtype == TRACE_SNAPSHOT_STAGE)
		return true;
	if (story_step_is(step, STEP_COUNTED) && trace_observes(head, SAW_FOLLOWER_MATCHED) &&
	    step->effect_count == 1)
		return false;
	if ((step->cited && story->subjects[0].kind != SUBJECT_KEY) ||
	    head->kind != TRACE_OBSERVATION)
		return false;
	return observation_is_evidence(head->subtype) &&
	       !(effect->verb[0] && story_concern(story, effect));
}

void story_describe_step(const struct story *story, const struct story_step *step,
			 struct text *text)
{
	unsigned shown = 0, omitted = 0;
	const char *state = NULL;

	describe_input(story, step, text);
	STORY_FOR_EACH_EFFECT (step, effect) {
		unsigned earlier = 0;

		if (effect->head.kind == TRACE_LINE_INSPECTORS) {
			state = effect->text;
			continue;
		}
		for (const struct action *other = step->effects;
		     other < effect && earlier < LIKE_EFFECTS_SHOWN; other++)
			earlier += story_are_alike(effect, other) &&
				   !story_is_minor(story, step, other);
		if (story_is_minor(story, step, effect) ||
		    (story_is_message(effect, MESSAGE_PROTOCOL) && earlier))
			continue;
		if ((earlier == LIKE_EFFECTS_SHOWN || shown >= EFFECTS_SHOWN) &&
		    !story_concern(story, effect)) {
			omitted++;
			continue;
		}
		text_add(text, "%s", shown++ ? "; " : " => ");
		describe_effect(story, step, effect, text);
	}
	if (omitted)
		text_add(text, "; %u more", omitted);
	if (state)
		text_add(text, "%s now %s", shown++ ? ";" : " =>", state);
	if (step->interrupted)
		text_add(text, "%s CRASHED", shown++ ? ";" : " =>");
	if (!shown && step->input.head.kind == TRACE_DELIVER && !step->ignored &&
	    step->input.head.event < story->last_event)
		text_add(text, " => no immediate effect");
	if (step->repeats)
		text_add(text, " [last of %u similar]", step->repeats);
}

/* Appends an action to a summary, unless it repeats the last one. */
static void add_verb(json_t *verbs, const char *verb, uint32_t event)
{
	const json_t *last = json_array_get(verbs, json_array_size(verbs) - 1);

	if (last && strcmp(json_get_text_or(last, "verb", ""), verb) == 0)
		return;
	json_array_append_new(verbs,
			      json_pack("{s:s, s:I}", "verb", verb, "event", (json_int_t)event));
}

json_t *story_summarize(const struct story *story, const struct subject *subject, process_id node)
{
	json_t *verbs = json_array();
	char verb[2 * STORY_VERB_MAX];

	for (size_t i = 0; i < story->step_count; i++) {
		const struct story_step *step = &story->steps[i];
		const struct trace_head *input = &step->input.head;

		if (step->node != node)
			continue;
		if (input->kind == TRACE_BOOT && json_array_size(verbs))
			add_verb(verbs,
				 input->subtype == BOOT_EMPTY ? "lost its disk" : "restarted",
				 input->event);
		for (size_t e = 0; e <= step->effect_count; e++) {
			const struct action *action = e ? &step->effects[e - 1] : &step->input;

			if (subject->kind == SUBJECT_KEY &&
			    story_uses_key(story, action, subject->first)) {
				snprintf(verb, sizeof(verb), "%s operation %" PRIu64, action->verb,
					 request_number(action->request));
				add_verb(verbs, verb, input->event);
			} else if (action->verb[0] && story_concern(story, action) == subject) {
				add_verb(verbs, action->verb, input->event);
			}
		}
	}
	while (json_array_size(verbs) > VERBS_SHOWN) { /* Keep both ends. */
		json_array_remove(verbs, VERBS_SHOWN / 2);
		json_object_set_new(json_array_get(verbs, VERBS_SHOWN / 2), "after_gap",
				    json_true());
	}
	return verbs;
}
