/* Builds the JSON form of a story: see story.h. */
#include "sim/results/story/story.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/faults/faults.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"
#include "sim/results/trace/circumstances.h"

enum { SUBJECTS_SHOWN = 4 };

/* The short report of a safety violation has REPORT_LINES lines. The command needs FRAME_LINES of
 * them for its heading, finding, commands, viewer and verdict. */
enum { REPORT_LINES = 20, FRAME_LINES = 6, STUCK_STEP_LINES = 10 };
/* The rows for faults: those that the steps leave room for, and the most. */
enum { FAULT_ROWS_RESERVED = 2, FAULT_ROWS_MAX = 4 };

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
		story_describe_step(story, step, &text);
		json_t *item = json_pack("{s:I, s:I, s:o, s:b, s:o, s:O*}", "event",
					 (json_int_t)step->input.head.event, "time",
					 (json_int_t)step->input.head.time, "node",
					 node_json(step->node), "cited", step->cited, "text",
					 take_text(&text), "printed", step->printed);

		if (step->printed && step->input.request)
			put(item, "request", json_sprintf("%" PRIu64, step->input.request));
		if (step->is_marked_loop)
			put(item, "loops", json_true());
		if (step->decisive) {
			story_describe_row(story, step, &text);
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

/* Sets the rows, and returns the number of lines of the whole short report. */
static unsigned put_rows_and_measure(json_t *object, const struct story *story,
				     unsigned most_faults)
{
	struct text_stream stream;

	story_put_rows(object, story, most_faults);
	story_print(text_stream_open(&stream), object, STORY_BRIEF, "", false);
	const unsigned lines = FRAME_LINES + text_line_count(text_stream_close(&stream));

	free(stream.text);
	return lines +
	       (json_array_size(json_object_get(object, "rows")) ? 0 : STORY_TABLE_FRAME_LINES);
}

/* `object` has all members except for the steps. */
static unsigned lines_for_steps(json_t *object, const struct story *story)
{
	if (story->violation->judge == JUDGE_NOT_DETERMINISTIC)
		return 0;
	if (story->stuck)
		return STUCK_STEP_LINES;
	const unsigned used = put_rows_and_measure(object, story, FAULT_ROWS_RESERVED);

	return used < REPORT_LINES ? REPORT_LINES - used : 0;
}

/* Sets the rows, with as many faults as fit, but at least one. */
static void put_rows(json_t *object, const struct story *story)
{
	unsigned faults = FAULT_ROWS_MAX;

	while (put_rows_and_measure(object, story, faults) > REPORT_LINES && !story->stuck &&
	       faults > 1)
		faults--;
}

static json_t *values_json(const struct violation *violation)
{
	json_t *list = json_array();
	struct text text = {0};

	for (const struct told_fact *at = violation->fact;
	     at < violation->fact + violation->fact_count; at++)
		if (at->value[0]) {
			text_add(&text, "n%d in event %" PRIu32 ": %s", at->fact.process + 1,
				 at->fact.event, at->value);
			json_array_append_new(list, take_text(&text));
		}
	return list;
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
	put(object, "values", values_json(violation));
	story_put_summary(object, &story);
	if (is_visible)
		story_select_steps(&story, lines_for_steps(object, &story));
	if (is_visible && violation->judge != JUDGE_NOT_DETERMINISTIC)
		story_read_printed(&story, spool);
	put(object, "steps", steps_json(&story));
	put_rows(object, &story);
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
