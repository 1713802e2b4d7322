/* The sentence of the short report, and the rows of its table. */
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"

static void add_facts(const struct violation *violation, struct text *text)
{
	char name[8];

	for (unsigned i = 0; i < violation->fact_count; i++)
		text_add(text, "%s%s %s", i ? ", then " : "",
			 endpoint_name(violation->fact[i].fact.process, name),
			 violation->fact[i].what);
}

/* Such facts are plain operations, so only the rule names the error. */
static bool has_operations_as_facts(const struct violation *violation)
{
	return violation->judge == JUDGE_WORKLOAD_PROPERTY ||
	       violation->judge == JUDGE_SERIALIZABILITY || violation->judge == JUDGE_ISOLATION;
}

void story_put_summary(json_t *object, const struct story *story)
{
	const char *rule = check_broken_rule(story->violation);
	const char *result = json_string_value(
		json_array_get(json_object_get(object, "results"), 0));
	const struct violation *guard = story->world->check ? broken_guards_first(story->world)
							    : NULL;
	const char *guard_rule = guard ? check_broken_rule(guard) : NULL;
	struct text text = {0};

	if (rule && has_operations_as_facts(story->violation)) {
		add_facts(story->violation, &text);
		put_text(object, "operations",
			 story->scenario->traits.black_box ? NULL : text.bytes);
		text.size = 0;
		text_add(&text, "%s", rule);
		rule = NULL;
	} else if (rule && story->explains_result && result)
		text_add(&text, "%c%s", toupper((unsigned char)*result), result + 1);
	else if (rule)
		add_facts(story->violation, &text);
	else
		text_add(&text, "%s", story->violation->sentence);
	put_text(object, "summary", text.bytes);
	put(object, "summary_has_result", json_boolean(rule && story->explains_result));
	put_text(object, "rule", rule);
	text.size = 0;
	if (guard_rule && rule && strcmp(guard_rule, rule) == 0)
		guard_rule = NULL; /* The violation is that guard's. */
	if (guard_rule)
		text_add(&text, "event %" PRIu64 ": %s", guard->event, guard_rule);
	put_text(object, "guard_rule", guard_rule ? text.bytes : NULL);
	free(text.bytes);
}

bool story_row_is_later(const json_t *row, json_int_t event, json_int_t time)
{
	const json_int_t own = json_get_integer(row, "event");

	return own == event ? json_get_integer(row, "time") > time : own > event;
}

/* Inserts a row after all rows that are not later, and frees its text. */
static json_t *insert_row(json_t *rows, uint32_t event, nanoseconds time, endpoint_t node,
			  struct text *text)
{
	char name[8];
	size_t place = json_array_size(rows);
	json_t *row = json_pack("{s:I, s:I, s:s?, s:o}", "event", (json_int_t)event, "time",
				(json_int_t)time, "node",
				node == ENDPOINTS ? NULL : endpoint_name(node, name), "text",
				result_json_text(text->bytes));

	while (place && story_row_is_later(json_array_get(rows, place - 1), event, time))
		place--;
	json_array_insert_new(rows, place, row);
	free(text->bytes);
	*text = (struct text){0};
	return row;
}

/* Adds the crashes and restarts, or else the other steps. */
static void add_step_rows(json_t *rows, const struct story *story, bool node_faults)
{
	struct text text = {0};

	STORY_FOR_EACH (story, step) {
		if (!step->decisive || trace_is_node_fault(&step->input.head) != node_faults)
			continue;
		story_describe_row(story, step, &text);
		json_t *row = insert_row(rows, step->input.head.event, step->input.head.time,
					 step->node, &text);

		put(row, "cited", json_boolean(step->cited && !step->breaks_guard));
		if (step->is_marked_loop)
			put(row, "loops", json_true());
		if (step->printed)
			put(row, "printed", json_incref(step->printed));
		if (step->printed && step->input.request)
			put(row, "request", json_sprintf("%" PRIu64, step->input.request));
	}
}

static bool has_cited_step(const struct story *story)
{
	STORY_FOR_EACH (story, step)
		if (step->cited && !story->scenario->traits.black_box)
			return true;
	return false;
}

/* The steps of a black box are unknown, so its facts take their place. */
static void add_fact_rows(json_t *rows, const struct story *story)
{
	const struct violation *violation = story->violation;
	struct text text = {0};

	for (unsigned i = 0; i < violation->fact_count && !has_cited_step(story); i++) {
		const struct fact *fact = &violation->fact[i].fact;

		text_add(&text, "%s", violation->fact[i].what);
		put(insert_row(rows, fact->event, fact->time, fact->process, &text), "cited",
		    json_true());
	}
}

void story_describe_fault(const json_t *fault, struct text *text)
{
	char time[DURATION_TEXT_MAX];

	text_add(text, "fault: %s", json_get_text_or(fault, "text", ""));
	if (json_get_integer(fault, "lasted"))
		text_add(text, ", for %s", duration_text(json_get_integer(fault, "lasted"), time));
}

/* Adds the last faults before the violation, and returns the number of earlier ones. */
static size_t add_fault_rows(json_t *rows, const struct story *story, size_t most)
{
	size_t end = json_array_size(story->faults);
	struct text text = {0};

	while (end && json_get_integer(json_array_get(story->faults, end - 1), "event") >
			      story->last_event)
		end--;
	const size_t first = end > most ? end - most : 0;

	for (size_t i = first; i < end; i++) {
		const json_t *fault = json_array_get(story->faults, i);

		story_describe_fault(fault, &text);
		insert_row(rows, (uint32_t)json_get_integer(fault, "event"),
			   json_get_integer(fault, "time"), ENDPOINTS, &text);
	}
	return first;
}

void story_put_rows(json_t *object, const struct story *story, unsigned most_faults)
{
	json_t *rows = json_array();

	add_step_rows(rows, story, false);
	add_fact_rows(rows, story);
	put_count(object, "earlier_faults", add_fault_rows(rows, story, most_faults));
	add_step_rows(rows, story, true); /* In one event, a crash follows its fault. */
	put(object, "rows", rows);
}
