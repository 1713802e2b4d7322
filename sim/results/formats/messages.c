/*
 * Writes messages.jsonl, the excerpt of the trace that the message diagram shows. It ends at the
 * first violation. If the lines do not fit, those of the lowest priority are left out first.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/results/formats/recorded.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/json.h"
#include "sim/results/trace/evidence.h"
#include "sim/results/trace/trace_entry_json.h"
#include "sim/run/maelstrom.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace_text.h"

struct excerpt {
	const struct finished *run;
	uint32_t last_event;
	struct evidence evidence;
};

enum priority { OMITTED, NODE_MESSAGE, CLIENT_MESSAGE, ESSENTIAL, PRIORITY_COUNT };

static enum priority priority_of(const struct excerpt *excerpt, const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	if (head->event == 0 || head->event > excerpt->last_event || head->kind == TRACE_SYNC ||
	    head->kind == TRACE_FRAME)
		return OMITTED;
	if (trace_is_node_fault(head) || head->kind == TRACE_FAULT_BEGIN ||
	    head->kind == TRACE_FAULT_END || trace_observes(head, SAW_LEADER_ELECTED) ||
	    evidence_contains(&excerpt->evidence, line))
		return ESSENTIAL;
	if (!trace_is_message(head) || head->from == head->to)
		return OMITTED;
	return head->from >= CLIENT_FIRST || head->to >= CLIENT_FIRST ? CLIENT_MESSAGE
								      : NODE_MESSAGE;
}

/* Prints the result of a recorded workload's operation, which only the history has. */
static void print_result(const struct finished *run, uint32_t event, FILE *out)
{
	struct world *world = run->world;
	const struct scenario *scenario = run->scenario;
	size_t i = 0, count = history_count(world);

	while (i < count &&
	       (history_at(world, i)->event != event || history_at(world, i)->type != HISTORY_OK))
		i++;
	const struct history_record *record = i < count ? history_at(world, i) : NULL;

	if (!record || world->setup->parts)
		return;
	fputs(": ", out);
	maelstrom_result_print(world, scenario_workload(scenario), record, out);
}

static void put_description(json_t *step, const struct finished *run, const struct trace_line *line)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	trace_line_print_description(line, out);
	if (line->head.kind == TRACE_DELIVER && line->head.subtype == MESSAGE_ANSWER &&
	    run->scenario->traits.recorded)
		print_result(run, line->head.event, out);
	char *text = text_stream_close(&stream);

	trace_collapse_spaces(text);
	put(step, "what", result_json_text(text));
	free(text);
}

static void write_step(const struct excerpt *excerpt, const struct trace_line *line, FILE *out)
{
	const struct trace_head *head = &line->head;
	json_t *step = json_object();
	char name[8];

	put_count(step, "event", head->event);
	put_count(step, "time", (uint64_t)(head->time / 1000 * 1000));
	if (head->from != ENDPOINTS)
		put_text(step, "from", endpoint_name(head->from, name));
	if (trace_is_message(head)) {
		put_text(step, "to", endpoint_name(head->to, name));
		if (head->kind == TRACE_LOST || head->kind == TRACE_CORRUPT)
			put(step, "lost", json_true());
		else
			put_count(step, "sent", head->cause);
	}
	put_description(step, excerpt->run, line);
	if (evidence_contains(&excerpt->evidence, line))
		put(step, "led", json_true());
	put_text(step, "kind", trace_kind_name(head->kind));
	if (trace_is_message(head))
		put_text(step, "class", decode_kind_name(head->subtype));
	if (decode_operation(line->request))
		put_count(step, "operation", decode_operation(line->request));
	json_dumpf(step, out, JSON_COMPACT);
	fputc('\n', out);
	json_decref(step);
}

static void write_steps(const struct excerpt *excerpt, FILE *spool, FILE *out)
{
	uint64_t at_least[PRIORITY_COUNT] = {0}; /* Lines of this priority or a higher one. */
	enum priority lowest = NODE_MESSAGE;
	struct trace_line line;

	rewind(spool);
	while (trace_spool_read(spool, &line))
		for (unsigned priority = priority_of(excerpt, &line); priority > OMITTED;
		     priority--)
			at_least[priority]++;
	while (at_least[lowest] > STEPS_MOST && lowest < ESSENTIAL)
		lowest++;
	rewind(spool);
	for (uint64_t left = at_least[lowest]; left && trace_spool_read(spool, &line);)
		if (priority_of(excerpt, &line) >= lowest && left-- <= STEPS_MOST)
			write_step(excerpt, &line, out);
}

void messages_write(FILE *out, const struct finished *run)
{
	const struct check_result *check = &run->record->result.check;
	struct excerpt excerpt = {.run = run, .last_event = UINT32_MAX};
	FILE *spool = trace_spool_open(run->trace);

	if (!spool)
		return;
	if (check->violated)
		excerpt.evidence = evidence_collect(run->world, &check->first, spool);
	if (check->violated && check->first.event)
		excerpt.last_event = (uint32_t)check->first.event;
	write_steps(&excerpt, spool, out);
	free(excerpt.evidence.lines);
	fclose(spool);
}
