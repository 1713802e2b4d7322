/*
 * The text of a step in the short report: "voted in term 2 for n3, on RequestVote term=2 from n3".
 * A row has only the effects that matter most, and the fields of its input only if the handler's
 * decision may be at fault. The trace has the rest.
 */
#include <inttypes.h>
#include <string.h>

#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"

/* The weight of an effect. A row omits the incidental ones, unless it has no others. */
enum weight { WEIGHT_NONE, WEIGHT_INCIDENTAL, WEIGHT_CONTEXT, WEIGHT_BEARING };

/* The forms of a row, from the longest to the shortest. */
enum row_form { ROW_WHOLE, ROW_WITHOUT_CONTEXT, ROW_WITHOUT_REPLY };

enum { ROW_EFFECTS_MAX = 4, ROW_INCIDENTS_MAX = 2 };

static bool is_examined(const struct violation *violation, const struct action *effect)
{
	return violation && effect->head.kind == TRACE_OBSERVATION &&
	       judges[violation->judge].hears >> effect->head.subtype & 1;
}

static bool changes_role_or_log(const struct action *effect)
{
	static const enum observation changes[] = {SAW_LEADER_ELECTED, SAW_TRUNCATED,
						   SAW_VOTERS_CHANGED, SAW_CONFIG_ACTIVATED};
	const struct trace_head *head = &effect->head;

	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++)
		if (trace_observes(head, changes[i]))
			return true;
	if (head->kind == TRACE_NOTE)
		return head->subtype == TEXT_LOST_WRITE;
	return effect->overwrites || head->kind == TRACE_RESTORE ||
	       (head->kind == TRACE_WRITE && head->subtype == TRACE_LOG_TRUNCATE);
}

/* A step that acts on the entry after a blocking one, but not on that one, has left a gap. */
static bool is_beside_blocker(const struct story *story, const struct action *effect)
{
	const struct subject *blocker = &story->subjects[0], *subject = &effect->subject;

	if (!story->has_blocker || blocker->kind != SUBJECT_INDEX || subject->kind != SUBJECT_INDEX)
		return false;
	return subject->first == blocker->first + 1;
}

static enum weight weigh_message(const struct story *story, const struct story_step *step,
				 const struct action *sent)
{
	const bool is_fact = step->cited && story->violation->judge == JUDGE_PERSIST_BEFORE_SEND;

	if (!story_is_message(sent, MESSAGE_PROTOCOL))
		return step->cited && story_concern(story, sent) ? WEIGHT_BEARING
		       : story->stuck                            ? WEIGHT_CONTEXT
								 : WEIGHT_INCIDENTAL;
	if (is_fact || story->stuck)
		return is_fact ? WEIGHT_BEARING : WEIGHT_CONTEXT;
	STORY_FOR_EACH_EFFECT (step, other)
		if (story_are_alike(sent, other) && story_is_lost(other) &&
		    story->suspects >> other->head.to & 1)
			return WEIGHT_CONTEXT;
	return WEIGHT_INCIDENTAL;
}

/* The response shows the operation, so its execution on a key, or as a query, needs no words. */
static bool is_answered(const struct story_step *step, const struct action *effect)
{
	STORY_FOR_EACH_EFFECT (step, sent)
		if (story_is_message(sent, MESSAGE_ANSWER) && sent->request == effect->request)
			return step->cited && sent->brief;
	return false;
}

static bool has_examined_effect(const struct story *story, const struct story_step *step)
{
	STORY_FOR_EACH_EFFECT (step, effect)
		if (is_examined(story->violation, effect) && story_concern(story, effect))
			return true;
	return false;
}

static enum weight weigh(const struct story *story, const struct story_step *step,
			 const struct action *effect)
{
	const struct trace_head *head = &effect->head;
	const struct subject *concern = story_concern(story, effect);

	if (story_is_minor(story, step, effect) || head->kind == TRACE_LINE_DURABLE)
		return WEIGHT_NONE;
	if (trace_is_message(head))
		return weigh_message(story, step, effect);
	if (head->kind == TRACE_LINE_INSPECTORS || head->kind == TRACE_LINE_TIMERS)
		return story->stuck ? WEIGHT_CONTEXT : WEIGHT_INCIDENTAL;
	if (changes_role_or_log(effect) || is_beside_blocker(story, effect))
		return WEIGHT_BEARING;
	const bool is_used = is_examined(story->violation, effect) ||
			     is_examined(story->guard, effect);

	if (head->kind == TRACE_OBSERVATION && observation_is_evidence(head->subtype) && !is_used)
		return step->cited && trace_observes(head, SAW_LEASE_USED) ? WEIGHT_CONTEXT
									   : WEIGHT_NONE;
	if (concern && (story->subjects[0].kind == SUBJECT_KEY || head->kind == TRACE_QUERY) &&
	    is_answered(step, effect))
		return WEIGHT_INCIDENTAL;
	if (concern && head->kind == TRACE_APPLY && has_examined_effect(story, step))
		return WEIGHT_CONTEXT;
	if (concern && effect->subject.last != UINT64_MAX)
		return WEIGHT_BEARING;
	if (step->cited && is_used && !effect->subject.kind)
		return WEIGHT_BEARING;
	const bool is_pledge = trace_observes(head, SAW_VOTED) ||
			       trace_observes(head, SAW_PROMISED);

	if (is_pledge || (story->stuck && head->kind == TRACE_OBSERVATION && !story->has_blocker))
		return WEIGHT_CONTEXT;
	return head->kind == TRACE_WRITE && head->subtype == TRACE_CELL_PUT ? WEIGHT_NONE
									    : WEIGHT_INCIDENTAL;
}

bool story_has_bearing(const struct story *story, const struct story_step *step)
{
	if (trace_is_node_fault(&step->input.head) || story_step_is(step, STEP_RESTART))
		return true;
	if (story_is_message(&step->input, MESSAGE_PROTOCOL) &&
	    story_step_is(step, STEP_STALE | STEP_OVERRIDDEN) && !step->ignored)
		return true;
	/* A suspect may have failed to act on a message about the subject. A late reply needs no
	 * action. */
	if (story_is_message(&step->input, MESSAGE_PROTOCOL) &&
	    (step->ignored || !step->effect_count) && !story_step_is(step, STEP_REPLY) &&
	    story_node_bit(step) & story->suspects && story_concern(story, &step->input))
		return true;
	STORY_FOR_EACH_EFFECT (step, effect)
		if (weigh(story, step, effect) == WEIGHT_BEARING)
			return true;
	return false;
}

/* ---- Effects --------------------------------------------------------------------------------- */

static bool is_on_entry(const struct action *effect)
{
	return effect->brief &&
	       (effect->head.kind == TRACE_APPEND || effect->head.kind == TRACE_APPLY);
}

static void describe_response(const struct story *story, const struct story_step *step,
			      const struct action *answer, struct text *text)
{
	const struct story_step *received = step;

	while (received > story->steps && (received->input.request != answer->request ||
					   !story_is_message(&received->input, MESSAGE_REQUEST)))
		received--;
	if (received->input.request == answer->request && received->input.brief && answer->brief)
		text_add(text, "answered %s (operation %" PRIu64 "): %s", received->input.brief,
			 request_number(answer->request), answer->brief);
	else
		text_add(text, "sent %s", answer->text);
}

/* Returns the length of a message's text without a final run of fields that are 0. */
static int length_without_zeros(const char *message)
{
	const size_t whole = strlen(message);
	size_t length = whole;
	unsigned zeros = 0;

	for (const char *space;
	     (space = memrchr(message, ' ', length)) && !strncmp(message + length - 2, "=0", 2);
	     zeros++)
		length = (size_t)(space - message);
	return (int)(zeros > 1 ? length : whole);
}

/* Describes `first` and the step's later effects of its type and weight. */
static void describe_like_effects(const struct story *story, const struct story_step *step,
				  const struct action *first, struct text *text)
{
	const struct action *last = first;

	STORY_FOR_EACH_EFFECT (step, effect)
		if (story_are_alike(effect, first) && is_on_entry(effect) &&
		    weigh(story, step, effect) == weigh(story, step, first))
			last = effect;
	if (story_is_message(first, MESSAGE_PROTOCOL)) {
		/* The fields of a loop's reply show why its request fails. */
		const bool has_fields = step->is_marked_loop &&
					step->input.head.kind == TRACE_DELIVER &&
					first->head.to == step->input.head.from;

		text_add(text, "sent %.*s",
			 has_fields ? length_without_zeros(first->text) : story_type_length(first),
			 first->text);
		story_describe_receivers(step, first, text);
	} else if (story_is_message(first, MESSAGE_ANSWER)) {
		describe_response(story, step, first, text);
	} else if (trace_is_message(&first->head)) {
		text_add(text, "sent %s", first->text);
	} else if (last != first) {
		text_add(text, "%s entries %" PRIu64 " to %" PRIu64,
			 first->head.kind == TRACE_APPLY ? "applied" : "appended", first->argument,
			 last->argument);
	} else if (first->head.kind == TRACE_LINE_INSPECTORS) {
		text_add(text, "now %s", first->text);
	} else {
		/* The command itself matters if the violation is about its request or key. */
		const bool needs_command = (first->head.kind == TRACE_APPLY ||
					    first->head.kind == TRACE_QUERY) &&
					   story_concern(story, first) &&
					   (story->violation->judge == JUDGE_EXACTLY_ONCE ||
					    (story->subjects[0].kind != SUBJECT_INDEX &&
					     story->subjects[0].kind != SUBJECT_TERM));

		text_add(text, "%s", first->brief && !needs_command ? first->brief : first->text);
	}
	text_add(text, "%s", first->overwrites ? " (overwriting)" : "");
}

static bool follows_its_like(const struct story *story, const struct story_step *step,
			     const struct action *effect, enum weight weight)
{
	if (weight == WEIGHT_BEARING && !is_on_entry(effect) &&
	    !story_is_message(effect, MESSAGE_PROTOCOL))
		return false;
	for (const struct action *other = step->effects; other < effect; other++)
		if (story_are_alike(effect, other) && weigh(story, step, other) >= weight)
			return true;
	return false;
}

/* Returns true if the row has an effect other than sending a protocol message. */
static bool describe_effects(const struct story *story, const struct story_step *step,
			     enum row_form form, struct text *text)
{
	unsigned count[WEIGHT_BEARING + 1] = {0}, room[WEIGHT_BEARING + 1] = {0};
	const size_t start = text->size;
	uint64_t named = 0; /* The last transaction in the row. */
	bool has_change = false;

	STORY_FOR_EACH_EFFECT (step, effect) {
		const enum weight weight = weigh(story, step, effect);

		count[weight] += !follows_its_like(story, step, effect, weight);
	}
	if (step->fact && !count[WEIGHT_BEARING] && !story->stuck) {
		text_add(text, "%s", step->fact);
		return true;
	}
	room[WEIGHT_BEARING] = ROW_EFFECTS_MAX;
	if (count[WEIGHT_BEARING] < ROW_EFFECTS_MAX &&
	    (form == ROW_WHOLE || !count[WEIGHT_BEARING]))
		room[WEIGHT_CONTEXT] = ROW_EFFECTS_MAX - count[WEIGHT_BEARING];
	if (!count[WEIGHT_BEARING] && !count[WEIGHT_CONTEXT])
		room[WEIGHT_INCIDENTAL] = ROW_INCIDENTS_MAX;
	STORY_FOR_EACH_EFFECT (step, effect) {
		const enum weight weight = weigh(story, step, effect);

		if (!room[weight] || follows_its_like(story, step, effect, weight))
			continue;
		room[weight]--;
		text_add(text, "%s", text->size > start ? "; " : "");
		const bool is_on_transaction = effect->head.kind == TRACE_OBSERVATION &&
					       effect->subject.kind == SUBJECT_TRANSACTION;

		if (is_on_transaction && effect->subject.first == named)
			text_add(text, "%s", effect->verb);
		else
			describe_like_effects(story, step, effect, text);
		named = is_on_transaction ? effect->subject.first : named;
		has_change |= !story_is_message(effect, MESSAGE_PROTOCOL) &&
			      effect->head.kind != TRACE_LINE_TIMERS;
	}
	return has_change;
}

/* ---- Inputs ---------------------------------------------------------------------------------- */

static bool causes_fact(const struct story *story, const struct story_step *step)
{
	STORY_FOR_EACH_EFFECT (step, sent) {
		const struct story_step *arrival = story_find_step(story, sent->head.event,
								   sent->head.to);

		if (story_is_message(sent, MESSAGE_PROTOCOL) && arrival && arrival->cited)
			return true;
	}
	return false;
}

/* A handler tests the fields of a request before it acts. A stale reply's fields matter too. */
static bool needs_fields(const struct story *story, const struct story_step *step, bool has_change)
{
	if (!has_change || step->delay || step->duplicate || step->late_for)
		return true;
	if (step->cited && story->subjects[0].kind == SUBJECT_TRANSACTION)
		return true;
	if (story_step_is(step, STEP_ELECTION) && story->subjects[0].kind == SUBJECT_INDEX &&
	    story_concern(story, &step->input))
		return true; /* The new leader has heard of the entry. */
	return !story_step_is(step, STEP_REPLY) && (step->cited || causes_fact(story, step));
}

static void describe_message(const struct story *story, const struct story_step *step,
			     bool has_change, struct text *text)
{
	const struct action *input = &step->input;
	int length = (int)strlen(input->text);
	char sender[8];

	if (story_is_message(input, MESSAGE_PROTOCOL) && !needs_fields(story, step, has_change))
		length = story_type_length(input);
	else if (story_step_is(step, STEP_REPLY))
		length = length_without_zeros(input->text);
	endpoint_name(input->head.from, sender);
	text_add(text, "%.*s", length, input->text);
	if (strncmp(input->text, sender, strlen(sender)) != 0 ||
	    input->text[strlen(sender)] != '\'')
		text_add(text, " from %s", sender);
	if (step->delay || step->duplicate || step->late_for)
		story_describe_delay(story, step, text);
}

static void describe_timer(const struct story *story, const struct story_step *step,
			   struct text *text)
{
	const struct action *input = &step->input;
	const struct story_step *setter = story_find_step(story, input->head.cause, step->node);
	char time[DURATION_TEXT_MAX];

	text_add(text, "%s", input->text);
	if (input->argument)
		text_add(text, "[%" PRIu64 "]", input->argument);
	if (story->stuck && setter)
		text_add(text, " after %s",
			 duration_text(input->head.time - setter->input.head.time, time));
}

static bool answers_input(const struct story *story, const struct story_step *step)
{
	STORY_FOR_EACH_EFFECT (step, sent)
		if (story_is_message(sent, MESSAGE_ANSWER) &&
		    sent->request == step->input.request &&
		    story_is_message(&step->input, MESSAGE_REQUEST))
			return weigh(story, step, sent) == WEIGHT_BEARING;
	return false;
}

static void describe_handler(const struct story *story, const struct story_step *step,
			     enum row_form form, struct text *text)
{
	const struct action *input = &step->input;
	const size_t start = text->size;
	const bool has_change = !step->ignored && describe_effects(story, step, form, text);
	const char *verb = input->head.kind != TRACE_DELIVER ? "handled "
			   : step->ignored                   ? "ignored "
							     : "received ";

	if (answers_input(story, step)) {
		text_add(text, ", on its arrival");
		return;
	}
	if (form == ROW_WITHOUT_REPLY && story_step_is(step, STEP_REPLY) &&
	    !needs_fields(story, step, has_change))
		return;
	text_add(text, "%s", text->size > start ? ", on " : verb);
	if (story_is_message(input, MESSAGE_CALL))
		text_add(text, "its own call in event %" PRIu32, input->head.cause);
	else if (story_is_from_operator(&input->head))
		text_add(text, "%s",
			 story->world->group_count > 1 ? "a proposal" : "an operator's request");
	else if (input->head.kind == TRACE_DELIVER)
		describe_message(story, step, has_change, text);
	else if (input->head.kind == TRACE_TIMER)
		describe_timer(story, step, text);
	else
		text_add(text, "a finished fsync");
	if (story->stuck && !step->effect_count && !step->ignored &&
	    input->head.event < story->last_event)
		text_add(text, ", with no immediate effect");
	STORY_FOR_EACH_EFFECT (step, effect) /* A note often says why the message was ignored. */
		if (step->ignored && effect->head.kind == TRACE_NOTE)
			text_add(text, "; %s", effect->text);
}

static void describe_in_form(const struct story *story, const struct story_step *step,
			     enum row_form form, struct text *text)
{
	const struct trace_head *head = &step->input.head;

	if (head->kind == TRACE_DELIVER || head->kind == TRACE_TIMER || head->kind == TRACE_SYNC) {
		describe_handler(story, step, form, text);
	} else {
		static const char *const versions[] = {"",
						       [1 + VERSION_NEW] = " with the new version",
						       [1 + VERSION_OLD] = " with the base"};
		const bool is_restart = head->kind == TRACE_BOOT && head->subtype == BOOT_RESTART &&
					!step->input.subject.kind;

		if (head->kind == TRACE_CRASH) /* The first word of its text is CRASHED. */
			text_add(text, "crashed%s%s; ", strchr(step->input.text, ' ') ? "," : "",
				 strchrnul(step->input.text, ' '));
		else if (is_restart)
			text_add(text, "restarted%s; ", versions[step->input.argument]);
		else
			text_add(text, "%s; ", step->input.text);
		const size_t start = text->size;

		describe_effects(story, step, form, text);
		if (text->size == start)
			text->bytes[text->size -= strlen("; ")] = '\0';
	}
	text_add(text, "%s", step->interrupted ? "; crashed in this step" : "");
	if (step->repeats)
		text_add(text, " (last of %u similar)", step->repeats);
	if (step->is_marked_loop && step->postponed)
		text_add(text, "; each of them postpones timer %s, which never fires",
			 story->world->processes[step->node]
				 .protocol->timers[lowest_bit(step->postponed)]
				 .name);
}

/* Takes the longest form that fits a line. A stuck cluster's steps need their messages. */
void story_describe_row(const struct story *story, const struct story_step *step, struct text *text)
{
	const size_t start = text->size;

	assert(step->node != ENDPOINTS);
	for (enum row_form form = ROW_WHOLE; form <= ROW_WITHOUT_REPLY; form++) {
		text->size = start;
		describe_in_form(story, step, form, text);
		if (story->stuck || text->size - start <= STORY_ROW_COLUMNS)
			return;
	}
	text->size = start;
	describe_in_form(story, step, ROW_WITHOUT_CONTEXT, text);
}
