/*
 * Finds the subjects of a violation, with one rule for all checkers.
 *
 * A checker reports while it examines an action, so the main subject is that of the last action
 * before the report. Each earlier fact narrows this subject, or adds its own. A request brings in
 * the entries and the transaction that carried it.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/results/story/internal.h"
#include "sim/world/trace/decode.h"

static bool subjects_overlap(const struct subject *a, const struct subject *b)
{
	const bool are_comparable = a->kind && a->kind == b->kind && a->group == b->group;

	return are_comparable && a->first <= b->last && b->first <= a->last;
}

bool story_uses_key(const struct story *story, const struct action *action, uint64_t key)
{
	const unsigned kind = action->head.kind;

	if (kind != TRACE_APPLY && kind != TRACE_QUERY && !story_is_message(action, MESSAGE_ANSWER))
		return false;
	const struct history_record *invoked = decode_operation(action->request)
						       ? history_invocation(story->world,
									    action->request)
						       : NULL;

	return invoked && invoked->key == key;
}

const struct subject *story_concern(const struct story *story, const struct action *action)
{
	const struct subject request = {SUBJECT_REQUEST, action->request, action->request, 0};

	for (unsigned i = 0; i < story->subject_count; i++)
		if (subjects_overlap(&story->subjects[i], &action->subject))
			return &story->subjects[i];
	for (unsigned i = 0; i < story->subject_count; i++)
		if (subjects_overlap(&story->subjects[i], &request))
			return &story->subjects[i];
	if (story->subjects[0].kind == SUBJECT_KEY &&
	    story_uses_key(story, action, story->subjects[0].first))
		return &story->subjects[0];
	return NULL;
}

bool story_names_blocker(const struct story *story, const struct action *action)
{
	/* A promise for all slots is part of an election. */
	if (!story->stuck || action->subject.last == UINT64_MAX)
		return false;
	if (action->head.kind == TRACE_TIMER && story->subjects[0].kind == SUBJECT_TRANSACTION)
		return action->argument == story->subjects[0].first;
	const struct subject *subject = story_concern(story, action);

	return subject && (!story->has_blocker || subject == story->subjects);
}

/* Narrows a known subject to `subject`. Returns false if none overlaps it. */
static bool narrow_subject(struct story *story, struct subject subject)
{
	for (unsigned i = 0; i < story->subject_count; i++) {
		struct subject *known = &story->subjects[i];

		if (!subjects_overlap(known, &subject))
			continue;
		known->first = subject.first > known->first ? subject.first : known->first;
		known->last = subject.last < known->last ? subject.last : known->last;
		return true;
	}
	return false;
}

static void add_subject(struct story *story, struct subject subject)
{
	if (!subject.kind || (subject.kind == SUBJECT_REQUEST && !subject.first))
		return;
	if (!narrow_subject(story, subject) && story->subject_count < STORY_SUBJECTS_MAX)
		story->subjects[story->subject_count++] = subject;
}

static void add_item(struct story *story, enum subject_kind kind, uint64_t item)
{
	add_subject(story, (struct subject){kind, item, item, 0});
}

/* Returns true if the fact may mean this effect. A checker of the history cites the arrival of a
 * response. */
static bool is_at_fact(const struct action *effect, const struct fact *fact)
{
	const struct trace_head *head = &effect->head;

	if (trace_is_message(head))
		return head->kind == TRACE_DELIVER && head->to >= CLIENT_FIRST &&
		       head->event == fact->event;
	return head->kind != TRACE_LINE_DURABLE &&
	       (head->event == fact->event || head->cause == fact->event);
}

/* `words` is NULL unless the fact is one of the violation's. */
static void cite_step(const struct story *story, struct story_step *step, const char *words)
{
	step->breaks_guard |= story->cites_guard && !step->cited;
	step->fact = step->fact ? step->fact : words;
	step->cited = true;
}

/* Returns true if `words`, which may be NULL, have the subject's number as a word. */
static bool names_subject(const char *words, const struct subject *subject)
{
	for (const char *at = words; at && *at; at++)
		if (*at == ' ' && isdigit((unsigned char)at[1]) &&
		    strtoull(at + 1, NULL, 10) == subject->first)
			return true;
	return false;
}

/* Marks the steps of a fact that concern a known subject. If none does, adds their subject: one
 * that the fact names, or else the first. */
static void cite_fact(struct story *story, const struct fact *fact, const char *words)
{
	struct story_step *cited = story_find_step(story, fact->event, fact->process);
	struct subject subject = {0};
	bool is_known = false;

	for (size_t i = story->step_count; i-- > 0;) {
		struct story_step *step = &story->steps[i];

		for (size_t e = step->effect_count; step->node == fact->process && e-- > 0;) {
			const struct action *effect = &step->effects[e];

			if (!effect->subject.kind || !is_at_fact(effect, fact))
				continue;
			if (narrow_subject(story, effect->subject)) {
				cite_step(story, step, words);
				is_known = true;
			}
			if (subject.kind && subject.kind == story->subjects[0].kind &&
			    effect->subject.kind != subject.kind)
				continue; /* Conflicting facts are usually of one kind. */
			if (subject.kind == effect->subject.kind &&
			    names_subject(words, &subject) &&
			    !names_subject(words, &effect->subject))
				continue;
			cited = step;
			subject = effect->subject;
		}
	}
	if (!cited || is_known)
		return;
	cite_step(story, cited, words);
	add_subject(story, subject.kind || story->subject_count ? subject : cited->input.subject);
}

/* Adds the entries and transactions that hold the request, or whose execution answered it. */
static void add_carriers(struct story *story, request_id request)
{
	for (size_t i = 0; i < story->step_count; i++) {
		const struct story_step *step = &story->steps[i];

		for (size_t e = 0; e < step->effect_count; e++)
			if (step->effects[e].request == request)
				add_subject(story, step->effects[e].subject);
		const struct action *source = story_foreign_source(story, step, request);

		if (source)
			add_subject(story, source->subject);
	}
}

/* Cites the last step that received the request, and the steps that broke a guard. */
static void cite_other_steps(struct story *story)
{
	const request_id request = story->violation->request;
	const struct violation *guard = story->guard;

	for (size_t i = story->step_count; request && i-- > 0;)
		if (story->steps[i].input.request == request) {
			story->steps[i].cited = true;
			break;
		}
	story->cites_guard = true;
	for (unsigned i = 0; guard && i < guard->fact_count; i++)
		cite_fact(story, &guard->fact[i].fact, NULL);
	if (guard)
		cite_fact(
			story,
			&(struct fact){.event = (uint32_t)guard->event, .process = guard->process},
			NULL);
}

/* If the accused node last booted without some entries, the first of them is the subject. */
static void cite_log_gap(struct story *story)
{
	STORY_FOR_EACH_BACKWARDS (story, step) {
		struct subject gap = step->input.subject;

		if (step->node != story->violation->process || step->input.head.kind != TRACE_BOOT)
			continue;
		gap.last = gap.first;
		step->cited = gap.kind != SUBJECT_NONE;
		add_subject(story, gap);
		return;
	}
}

/* A violation without a node or a fact may have been caused by a response as it arrived. */
static void cite_last_response(struct story *story)
{
	STORY_FOR_EACH (story, step)
		STORY_FOR_EACH_EFFECT (step, effect)
			if (story_is_message(effect, MESSAGE_ANSWER) &&
			    effect->head.event == story->last_event)
				cite_fact(story,
					  &(struct fact){.event = story->last_event,
							 .process = (process_id)step->node},
					  NULL);
}

void story_find_subjects(struct story *story, const struct linearizability *history)
{
	const struct violation *violation = story->violation;

	if (history)
		add_item(story, SUBJECT_KEY, history->key);
	if (!story->stuck)
		add_item(story, SUBJECT_REQUEST, violation->request);
	if (!story->stuck && violation->process != NO_PROCESS) {
		cite_log_gap(story);
		add_subject(story, story->rejected);
		if (violation->judge == JUDGE_EXACTLY_ONCE && story->last_applied)
			add_carriers(story, story->last_applied);
		if (!violation->fact_count)
			cite_fact(story,
				  &(struct fact){.event = story->last_event,
						 .process = violation->process},
				  NULL);
	}
	if (!story->stuck && violation->process == NO_PROCESS && !violation->fact_count)
		cite_last_response(story);
	for (unsigned i = violation->fact_count; i-- > 0;)
		if (!story->stuck || violation->fact[i].fact.event < story->last_event)
			cite_fact(story, &violation->fact[i].fact, violation->fact[i].what);
	if (story->stuck) {
		add_subject(story, story_find_blocker(story));
		story->has_blocker = story->subject_count > 0;
		add_item(story, SUBJECT_REQUEST,
			 story->request.invoked ? story->request.invoked->id : 0);
	}
	cite_other_steps(story);
	for (unsigned i = 0; i < story->subject_count; i++) {
		struct subject *subject = &story->subjects[i];

		if (subject->last > UINT32_MAX) /* A promise for all later slots. */
			subject->last = subject->first;
		subject->first = subject->last;
		if (subject->kind == SUBJECT_REQUEST)
			add_carriers(story, subject->first);
	}
}

void story_name_subject(const struct story *story, const struct subject *subject, struct text *text)
{
	static const char *const nouns[] = {[SUBJECT_TERM] = "term",
					    [SUBJECT_INDEX] = "entry",
					    [SUBJECT_TRANSACTION] = "transaction"};
	const uint32_t *observed = story->world->observed;

	assert(subject->kind != SUBJECT_NONE);
	if (subject->kind == SUBJECT_REQUEST)
		text_add(text, "%s %" PRIu64,
			 decode_operation(subject->first) ? "operation" : "request",
			 request_number(subject->first));
	else if (subject->kind == SUBJECT_KEY)
		text_add(text, "key k%" PRIu64, subject->first);
	else if (subject->kind == SUBJECT_INDEX && observed[SAW_PROMISED] + observed[SAW_ACCEPTED])
		text_add(text, "slot %" PRIu64, subject->first);
	else
		text_add(text, "%s %" PRIu64, nouns[subject->kind], subject->first);
}
