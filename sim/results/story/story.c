/* Builds the JSON form of a story, and prints it: see story.h. */
#include "sim/results/story/story.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/external/external.h"
#include "sim/external/hello.h"
#include "sim/faults/faults.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"
#include "sim/results/trace/circumstances.h"

/* The short report has the last BRIEF_PRINTED_LINES lines that a marked step printed. */
enum { SUBJECTS_SHOWN = 4, BRIEF_PRINTED_LINES = 3 };

/* No step becomes decisive after the violation and the decisive steps have this many words. A whole
 * report then has about 250. */
enum { BRIEF_WORDS = 180 };
/* The limit for the violation and the whole brief story of a stuck cluster, and the part of it
 * that is left for the stacks of blocked tasks. */
enum { STUCK_WORDS = 240, STACK_WORDS = 60 };

/* Returns the text as a JSON string, and frees it. */
static json_t *take_text(struct text *text)
{
	json_t *string = result_json_text(text->bytes);

	free(text->bytes);
	*text = (struct text){0};
	return string;
}

static json_t *node_json(endpoint_t node)
{
	return node == ENDPOINTS ? json_null() : json_sprintf("n%d", node + 1);
}

static json_t *subjects_json(const struct story *story)
{
	json_t *list = json_array();
	struct text name = {0};

	for (unsigned i = 0; i < story->subject_count && json_array_size(list) < SUBJECTS_SHOWN;
	     i++) {
		/* The story of a key includes its operations. */
		if (story->subjects[0].kind == SUBJECT_KEY &&
		    story->subjects[i].kind == SUBJECT_REQUEST)
			continue;
		json_t *nodes = json_array();

		for (process_id id = 0; id < story->world->process_count; id++) {
			json_t *actions = story_summarize(story, &story->subjects[i], id);

			if (json_array_size(actions))
				json_array_append_new(nodes,
						      json_pack("{s:o, s:O}", "node", node_json(id),
								"actions", actions));
			json_decref(actions);
		}
		story_name_subject(story, &story->subjects[i], &name);
		json_array_append_new(
			list, json_pack("{s:o, s:o}", "name", take_text(&name), "nodes", nodes));
	}
	return list;
}

static json_t *steps_json(const struct story *story)
{
	json_t *list = json_array();
	struct text text = {0};

	for (size_t i = 0; i < story->step_count; i++) {
		const struct story_step *step = &story->steps[i];

		if (!step->selected)
			continue;
		story_describe_step(story, step, STORY_FULL, &text);
		json_t *item = json_pack("{s:I, s:I, s:o, s:b, s:o, s:O*}", "event",
					 (json_int_t)step->input.head.event, "time",
					 (json_int_t)step->input.head.time, "node",
					 node_json(step->node), "cited", step->cited, "text",
					 take_text(&text), "printed", step->printed);

		if (step->printed && step->input.request)
			put(item, "request", json_sprintf("%" PRIu64, step->input.request));
		if (step->decisive) {
			story_describe_step(story, step, STORY_BRIEF, &text);
			put(item, "brief", take_text(&text));
		}
		json_array_append_new(list, item);
	}
	return list;
}

static json_t *waits_json(const struct story *story)
{
	json_t *list = json_array();
	struct text text = {0};

	for (process_id id = 0; id < story->world->process_count; id++) {
		struct text brief = {0};

		story_describe_wait(story, id, STORY_FULL, &text);
		story_describe_wait(story, id, STORY_BRIEF, &brief);
		json_array_append_new(list,
				      json_pack("{s:o, s:o, s:o}", "node", node_json(id), "text",
						take_text(&text), "brief", take_text(&brief)));
	}
	return list;
}

/* A checker of the history reports at the end of the run, but its story ends with its last fact. */
static uint32_t last_event_of(const struct story *story)
{
	const struct violation *violation = story->violation;

	if (violation->fact_count && violation->process == NO_PROCESS && !story->stuck)
		return violation->fact[violation->fact_count - 1].fact.event;
	return (uint32_t)(violation->event ? violation->event : story->world->events);
}

/* A broken guard does not end the run, but it is often the cause of a later violation. */
static const struct violation *earlier_guard(const struct story *story)
{
	const struct violation *guard = story->world->check ? broken_guards_first(story->world)
							    : NULL;

	return guard && guard->event < story->last_event ? guard : NULL;
}

/* Returns true if the group has the role "leader", but no live node has it. */
static bool lacks_leader(struct world *world, const struct group *group)
{
	const struct inspector *role = find_inspector(group->protocol, "role");
	uint64_t leader = 0, value;

	if (!role || !role->values)
		return false;
	while (role->values[leader] && strcmp(role->values[leader], "leader") != 0)
		leader++;
	for (unsigned i = 0; i < group->count; i++) {
		struct process *node = world_process(world, group->members[i]);

		if (process_lives(node) && (!trace_inspect(node, role, &value) || value == leader))
			return false;
	}
	return role->values[leader] != NULL;
}

/* Returns a new sentence if a correct protocol can fail in this way, or else null. */
static json_t *hint_json(const struct story *story)
{
	const unsigned rule = story->violation->rule_id;
	const process_id accused = story->violation->process;

	if ((rule == RULE_MESSAGE_TERM_AHEAD || rule == RULE_LOG_TERM_AHEAD) &&
	    world_process(story->world, accused)->boots > 1)
		return json_sprintf("n%d may have loaded a term that it never reported. Report "
				    "term_entered before storing a term, or again at boot.",
				    accused + 1);
	for (process_id id = 0; rule == RULE_NO_PROGRESS && id < story->world->process_count; id++)
		if (process_lives(world_process(story->world, id)) &&
		    story_loses_replies(story, id))
			return json_sprintf(
				"n%d can send but not receive. If such a node blocks progress by "
				"design, declare stalls_in_partial_partitions.",
				id + 1);
	return json_null();
}

/* `object` is the story without its steps. */
static unsigned words_for_steps(const struct story *story, const json_t *object)
{
	const struct protocol *protocol = story->world->groups[0].protocol;
	const bool has_tasks = external_command(protocol) && hello_table_of(protocol)->tasks;
	const unsigned stacks = has_tasks ? STACK_WORDS : 0;
	const unsigned limit = story->stuck ? STUCK_WORDS - stacks : BRIEF_WORDS;
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	if (story->stuck)
		story_print(out, object, STORY_BRIEF, "", false);
	else if (story->guard)
		fputs(story->guard->sentence, out);
	const unsigned used = story_count_words(story->violation->sentence) +
			      story_count_words(text_stream_close(&stream));

	free(stream.text);
	return used < limit ? limit - used : 0;
}

/* Of too many faults, only the last ones before the violation remain. */
static void put_faults(json_t *object, const struct story *story)
{
	const size_t count = json_array_size(story->faults);
	size_t listed = circumstances_listed_faults(count), end = count;
	json_t *list = json_array();

	while (listed < count && end > 0 &&
	       json_get_integer(json_array_get(story->faults, end - 1), "event") >
		       story->last_event)
		end--;
	listed = listed < end ? listed : end;
	for (size_t i = end - listed; i < end; i++)
		json_array_append(list, json_array_get(story->faults, i));
	put(object, "faults", list);
	put(object, "omitted_faults", json_integer((json_int_t)(count - listed)));
}

/* Returns a new text if the heal has left nodes down or cut off before the violation, or else null.
 */
static json_t *partial_heal_json(const struct story *story)
{
	char text[FAULT_TEXT_MAX];

	if (!(faults_dead(story->world) | faults_cut_for_ever(story->world)))
		return json_null();
	STORY_FOR_EACH (story, step)
		if (step->input.head.kind == TRACE_HEAL)
			return result_json_text(faults_describe_heal(story->world, text));
	return json_null();
}

/* Sets the members that follow from the final state of a stuck cluster. */
static void examine_stall(struct story *story, nanoseconds healed, FILE *spool)
{
	struct world *world = story->world;
	const struct history_record *invoked = story_find_request(story, healed, spool);

	for (unsigned id = 0; id < world->process_count; id++)
		story->live |= (uint64_t)process_lives(&world->processes[id]) << id;
	story->live &= ~faults_cut_for_ever(world);
	for (size_t i = history_count(world); !story->last_success && i-- > 0;)
		if (history_at(world, i)->type == HISTORY_OK)
			story->last_success = history_at(world, i)->event;
	story->request.invoked = invoked;
	if (!invoked || story->violation->fact_count)
		return;
	const uint64_t key = invoked->operation < OPERATION_TRANSACTION
				     ? invoked->key
				     : history_part(world, invoked, 0)->key;
	const struct held_lock lock = locks_oldest(world, story->live, key);

	if (lock.acquired.time < invoked->time)
		story->lock = lock;
}

json_t *story_of_run(struct world *world, const struct scenario *scenario,
		     const struct run_result *result, FILE *spool)
{
	static const struct violation no_violation = {.judge = JUDGE_LIVENESS,
						      .process = NO_PROCESS};
	const bool violated = result->check.violated, is_visible = !scenario->traits.black_box;
	const struct violation *violation = violated ? &result->check.first : &no_violation;
	const struct linearizability *history = &result->linearizability;
	struct story story = {.world = world,
			      .scenario = scenario,
			      .app = scenario->groups[scenario->workload.group].app,
			      .waiter = NO_PROCESS,
			      .violation = violation,
			      .stuck = !violated || rule_table[violation->rule_id].is_liveness};

	if (violated ? result->failed_experiment : strcmp(result->reason_id, "limit-events") != 0)
		return NULL;
	if (violation->judge != JUDGE_LINEARIZABILITY || !history->stuck_count)
		history = NULL;
	if (story.stuck && is_visible)
		story.lacks_leader = violation->rule_id == RULE_LEADER_UNSTABLE ||
				     lacks_leader(world, &world->groups[0]);
	story.last_event = last_event_of(&story);
	story.guard = earlier_guard(&story);
	story.faults = json_array();
	if (story.stuck)
		examine_stall(&story, result->healed, spool);
	story_read_steps(&story, spool);
	story_find_subjects(&story, history);
	if (is_visible) {
		story_link_steps(&story);
		story_classify_steps(&story);
	}
	json_t *object = json_object();

	put_text(object, "broken_guard", story.guard ? story.guard->sentence : NULL);
	put(object, "results", story_explain_responses(&story, story.app, history));
	put(object, "subjects", is_visible ? subjects_json(&story) : json_array());
	put(object, "waits", story.stuck && is_visible ? waits_json(&story) : json_array());
	put(object, "hint", is_visible ? hint_json(&story) : json_null());
	put(object, "request", story_take_request(&story));
	put(object, "suspect", node_json(story.waiter == NO_PROCESS ? ENDPOINTS : story.waiter));
	put_faults(object, &story);
	put(object, "partial_heal", partial_heal_json(&story));
	if (is_visible)
		story_select_steps(&story, words_for_steps(&story, object));
	if (is_visible && violation->judge != JUDGE_NOT_DETERMINISTIC)
		story_read_printed(&story, spool);
	put(object, "steps", steps_json(&story));
	json_decref(story.faults);
	story_free_steps(&story);
	return object;
}

bool story_replaces_excerpt(const json_t *story, unsigned checker, bool is_program)
{
	if ((checker == JUDGE_PROTOCOL_CRASHED && !is_program) ||
	    checker == JUDGE_NOT_DETERMINISTIC)
		return false;
	return json_array_size(json_object_get(story, "steps")) > 0;
}

/* ---- Text ------------------------------------------------------------------------------------ */

struct story_printer {
	FILE *out;
	const char *margin;
	bool from_zero;
	struct text line;
};

/* Prints and clears the line. If it is too long, it continues `indent` columns after the margin. */
static void flush_line(struct story_printer *printer, unsigned indent)
{
	const unsigned margin = (unsigned)strlen(printer->margin);
	char *line = node_names_translate(printer->line.bytes, printer->from_zero);
	struct text_stream stream;

	text_wrap(text_stream_open(&stream), margin, margin + indent, line);
	char *rest = text_stream_close(&stream);

	for (unsigned skipped = 0; *rest; skipped = margin)
		fprintf(printer->out, "%s%s\n", printer->margin, strsep(&rest, "\n") + skipped);
	free(stream.text);
	free(line);
	printer->line.size = 0;
}

static void print_subject(struct story_printer *printer, const json_t *subject)
{
	const json_t *node, *action;
	size_t i, k;

	json_array_foreach(json_object_get(subject, "nodes"), i, node)
	{
		if (!i)
			fprintf(printer->out, "%sstory of %s:\n", printer->margin,
				json_get_text_or(subject, "name", ""));
		text_add(&printer->line, "| %s", json_get_text_or(node, "node", ""));
		json_array_foreach(json_object_get(node, "actions"), k, action) text_add(
			&printer->line, "%s%s %s #%lld", k ? "," : "",
			json_object_get(action, "after_gap") ? " ...," : "",
			json_get_text_or(action, "verb", ""), json_get_integer(action, "event"));
		flush_line(printer, 5);
	}
}

static void print_printed(struct story_printer *printer, const json_t *step,
			  enum story_length length)
{
	const json_t *lines = json_object_get(step, "printed");
	const size_t count = json_array_size(lines);
	const size_t first = length == STORY_BRIEF && count > BRIEF_PRINTED_LINES
				     ? count - BRIEF_PRINTED_LINES
				     : 0;

	for (size_t i = first; i < count; i++) {
		const char *line = json_string_value(json_array_get(lines, i));

		text_add(&printer->line, "|       printed");
		if (i == first && json_get_text(step, "request"))
			text_add(&printer->line, " (request ID %s)",
				 json_get_text(step, "request"));
		text_add(&printer->line, ": %s", line ? line : "");
		flush_line(printer, 10);
	}
}

/* The heading explains the mark only if a step has it. */
static const char *steps_heading(const json_t *steps, enum story_length length)
{
	bool has_mark = false;

	for (size_t i = 0; i < json_array_size(steps); i++)
		has_mark |= json_is_true(json_object_get(json_array_get(steps, i), "cited"));
	if (length == STORY_BRIEF)
		return has_mark ? "decisive steps (> marks the violation)"
				: "decisive steps (input => effects)";
	return has_mark ? "steps that led to it (#event, input => effects; > marks the violation's "
			  "facts)"
			: "steps that led to it (#event, input => effects)";
}

static void print_steps(struct story_printer *printer, const json_t *steps,
			enum story_length length)
{
	char time[TIME_TEXT_MAX];
	const json_t *step;
	size_t i;

	if (json_array_size(steps))
		fprintf(printer->out, "%s%s:\n", printer->margin, steps_heading(steps, length));
	json_array_foreach(steps, i, step)
	{
		const char *text = json_get_text(step, length == STORY_BRIEF ? "brief" : "text");

		if (!text)
			continue;
		text_add(&printer->line, "%c #%-4lld ",
			 json_is_true(json_object_get(step, "cited")) ? '>' : '|',
			 json_get_integer(step, "event"));
		if (length == STORY_FULL)
			text_add(&printer->line, "%s ",
				 time_text(json_get_integer(step, "time"), time));
		text_add(&printer->line, "%s %s", json_get_text_or(step, "node", "--"), text);
		flush_line(printer, 10);
		print_printed(printer, step, length);
	}
}

static void print_faults(struct story_printer *printer, const json_t *story)
{
	const json_t *faults = json_object_get(story, "faults");
	char time[TIME_TEXT_MAX], duration[DURATION_TEXT_MAX];

	if (json_get_integer(story, "omitted_faults"))
		fprintf(printer->out, "%s%lld other faults are omitted; the trace has all\n",
			printer->margin, json_get_integer(story, "omitted_faults"));
	for (size_t i = 0; i < json_array_size(faults); i++) {
		const json_t *fault = json_array_get(faults, i);

		text_add(&printer->line, "fault: %s at %s (#%lld)",
			 json_get_text_or(fault, "text", ""),
			 time_text(json_get_integer(fault, "time"), time),
			 json_get_integer(fault, "event"));
		if (json_get_integer(fault, "lasted"))
			text_add(&printer->line, " for %s",
				 duration_text(json_get_integer(fault, "lasted"), duration));
		flush_line(printer, 2);
	}
	if (json_get_text(story, "partial_heal")) {
		text_add(&printer->line, "partial heal: %s", json_get_text(story, "partial_heal"));
		flush_line(printer, 2);
	}
}

static void print_request(struct story_printer *printer, const json_t *request)
{
	const json_t *outcomes = json_object_get(request, "outcomes");
	char time[TIME_TEXT_MAX];

	if (outcomes)
		fprintf(printer->out, "%soperation %lld (%s), invoked at %s:\n", printer->margin,
			json_get_integer(request, "operation"),
			json_get_text_or(request, "type", ""),
			time_text(json_get_integer(request, "time"), time));
	for (size_t i = 0; i < json_array_size(outcomes); i++) {
		const json_t *outcome = json_array_get(outcomes, i);

		text_add(&printer->line, "| %s %s", json_get_text_or(outcome, "nodes", ""),
			 json_get_text_or(outcome, "text", ""));
		if (json_get_integer(outcome, "times") > 1)
			text_add(&printer->line, " [%lld times]",
				 json_get_integer(outcome, "times"));
		flush_line(printer, 5);
	}
	if (json_get_integer(request, "omitted"))
		fprintf(printer->out, "%s| and %lld more\n", printer->margin,
			json_get_integer(request, "omitted"));
}

void story_print(FILE *out, const json_t *story, enum story_length length, const char *margin,
		 bool from_zero)
{
	struct story_printer printer = {out, margin, from_zero, {0}};
	const json_t *item;
	size_t i;

	if (!json_object_get(story, "hint")) /* Release 1.7.0 saved no brief form. */
		length = STORY_FULL;
	if (json_get_text(story, "broken_guard")) {
		text_add(&printer.line, "earlier broken guard: %s",
			 json_get_text(story, "broken_guard"));
		flush_line(&printer, 2);
	}
	json_array_foreach(json_object_get(story, "results"), i, item)
	{
		text_add(&printer.line, "result: %s",
			 json_is_string(item) ? json_string_value(item) : "");
		flush_line(&printer, 2);
	}
	json_array_foreach(json_object_get(story, "subjects"), i, item)
	{
		if (length == STORY_FULL)
			print_subject(&printer, item);
	}
	print_faults(&printer, story);
	print_request(&printer, json_object_get(story, "request"));
	json_array_foreach(json_object_get(story, "waits"), i, item)
	{
		if (!i)
			fprintf(out, "%snodes at the end:\n", margin);
		text_add(&printer.line, "| %s %s", json_get_text_or(item, "node", ""),
			 json_get_text_or(item, length == STORY_BRIEF ? "brief" : "text", ""));
		flush_line(&printer, 5);
	}
	print_steps(&printer, json_object_get(story, "steps"), length);
	if (json_get_text(story, "hint")) {
		text_add(&printer.line, "hint: %s", json_get_text(story, "hint"));
		flush_line(&printer, 2);
	}
	free(printer.line.bytes);
}
