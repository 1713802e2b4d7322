/*
 * Selects the trace lines that explain a violation.
 *
 * From each conflicting fact, a causal chain leads back through the messages and syncs that caused
 * it. Faults of the nodes involved are added. An unanswered operation is explained by its own
 * messages, and any other violation without facts by the last message between each pair of nodes.
 * An ignored message causes nothing, so it is in no chain; ignored.c selects those.
 */
#include "sim/results/trace/evidence.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/faults/faults.h"
#include "sim/results/io/json.h"
#include "sim/results/trace/circumstances.h"
#include "sim/results/trace/ignored.h"

enum { LINES = EVIDENCE_EVENTS_MAX, NODE_FAULTS_MAX = 4, OBSERVATIONS_MAX = 4 /* per event */ };

/* ---- The facts ------------------------------------------------------------------------------- */

json_t *facts_json(const struct violation *violation)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < violation->fact_count; i++) {
		const struct told_fact *told = &violation->fact[i];
		json_t *object = json_object();

		put(object, "event", json_integer(told->fact.event));
		put(object, "time", json_integer(told->fact.time));
		put(object, "process", json_sprintf("n%d", told->fact.process + 1));
		put(object, "what", result_json_text(told->what));
		if (told->value[0])
			put_text(object, "value", told->value);
		json_array_append_new(list, object);
	}
	return list;
}

/* ---- What brought them about ----------------------------------------------------------------- */

/* Events, the latest first; those before `looked` have been asked for their causes. */
struct chain {
	uint32_t event[LINES];
	unsigned count, most;
};

static bool chain_add(struct chain *chain, uint32_t event)
{
	unsigned place = 0;

	while (place < chain->count && chain->event[place] > event)
		place++;
	if (place < chain->count && chain->event[place] == event)
		return false;
	if (place >= chain->most)
		return false;
	if (chain->count < chain->most)
		chain->count++;
	memmove(&chain->event[place + 1], &chain->event[place],
		(chain->count - place - 1) * sizeof(chain->event[0]));
	chain->event[place] = event;
	return true;
}

/* The latest causes, up to so many events: nothing comes before what brought it about, so that one
 * pass from the latest to the earliest sees them all. */
static void go_back(struct world *world, struct chain *chain, uint32_t from)
{
	uint32_t by[CAUSES_MAX];

	chain_add(chain, from);
	for (unsigned at = 0; at < chain->count; at++) {
		unsigned count = world_causes(world, chain->event[at], by);

		for (unsigned i = 0; i < count; i++)
			chain_add(chain, by[i]);
	}
}

/* ---- Lines of the causal chains -------------------------------------------------------------- */

struct selection {
	const struct violation *violation;
	struct chain chain[FACTS_MAX];
	uint32_t first, last; /* The events of the first fact and of the violation. */
	unsigned node_faults, observations[FACTS_MAX]; /* Selected so far. */
	bool reported;                                 /* The violation's own line has been read. */
};

void evidence_append(struct evidence *evidence, const struct trace_line *line)
{
	evidence->lines = array_reserve(evidence->lines, evidence->count, 1,
					sizeof(*evidence->lines));
	evidence->lines[evidence->count++] = *line;
}

static bool in_chain(const struct selection *selection, uint32_t event)
{
	for (unsigned i = 0; i < FACTS_MAX; i++)
		for (unsigned at = 0; at < selection->chain[i].count; at++)
			if (selection->chain[i].event[at] == event)
				return true;
	return false;
}

static bool select_node_fault(struct selection *selection, const struct trace_head *head)
{
	for (unsigned i = 0; i < selection->violation->fact_count; i++)
		if (selection->violation->fact[i].fact.process == head->from)
			return head->event >= selection->first &&
			       selection->node_faults++ < NODE_FAULTS_MAX;
	return false;
}

static bool select_observation(struct selection *selection, const struct trace_head *head)
{
	for (unsigned i = 0; i < selection->violation->fact_count; i++)
		if (selection->violation->fact[i].fact.event == head->event)
			return selection->observations[i]++ < OBSERVATIONS_MAX;
	return false;
}

static bool select_line(struct selection *selection, const struct trace_head *head)
{
	if (trace_is_node_fault(head))
		return in_chain(selection, head->event) || select_node_fault(selection, head);
	switch (head->kind) {
	case TRACE_DELIVER:
	case TRACE_ALTERED:
	case TRACE_TIMER:
	case TRACE_SYNC: return in_chain(selection, head->event);
	case TRACE_OBSERVATION: return select_observation(selection, head);
	case TRACE_FRAME: return !selection->reported;
	case TRACE_VIOLATION:
		selection->reported |= head->subtype == selection->violation->judge;
		return false;
	default: return false;
	}
}

static bool has_chains(const struct violation *violation)
{
	return violation->fact_count || violation->process != NO_PROCESS;
}

static struct selection find_chains(struct world *world, const struct violation *violation)
{
	struct selection selection = {.violation = violation};
	unsigned chains = violation->fact_count ? violation->fact_count : 1;

	selection.first = selection.last = (uint32_t)violation->event;
	for (unsigned i = 0; i < chains; i++) {
		uint32_t event = violation->fact_count ? violation->fact[i].fact.event
						       : selection.last;

		selection.chain[i].most = LINES / chains;
		go_back(world, &selection.chain[i], event);
		if (event < selection.first)
			selection.first = event;
	}
	return selection;
}

unsigned evidence_causes(struct world *world, const struct violation *violation,
			 uint32_t events[EVIDENCE_EVENTS_MAX])
{
	struct selection selection = find_chains(world, violation);
	unsigned count = 0;

	for (unsigned i = 0; has_chains(violation) && i < FACTS_MAX; i++)
		for (unsigned at = 0; at < selection.chain[i].count; at++)
			events[count++] = selection.chain[i].event[at];
	return count;
}

static void collect_chains(struct world *world, const struct violation *violation, FILE *spool,
			   struct evidence *evidence)
{
	struct selection selection = find_chains(world, violation);
	struct trace_line line;

	while (trace_spool_read(spool, &line))
		if (line.head.event <= selection.last && select_line(&selection, &line.head))
			evidence_append(evidence, &line);
}

/* ---- The last messages ----------------------------------------------------------------------- */

static int by_position(const void *a, const void *b)
{
	const struct trace_line *x = a, *y = b;

	return (x->position > y->position) - (x->position < y->position);
}

/* Returns the slot of this pair of nodes, or else the least recently used slot. */
static struct trace_line *slot_of(struct trace_line slots[LINES], const struct trace_head *head)
{
	struct trace_line *oldest = slots;

	for (unsigned i = 0; i < LINES; i++) {
		if (slots[i].head.from == head->from && slots[i].head.to == head->to)
			return &slots[i];
		if (slots[i].position < oldest->position)
			oldest = &slots[i];
	}
	return oldest;
}

static void collect_last_messages(FILE *spool, struct evidence *evidence)
{
	struct trace_line slots[LINES] = {0}, line;

	while (trace_spool_read(spool, &line))
		if (line.head.kind == TRACE_FRAME)
			evidence_append(evidence, &line);
		else if (trace_is_message(&line.head) && line.head.from < CLIENT_FIRST &&
			 line.head.to < CLIENT_FIRST)
			*slot_of(slots, &line.head) = line;
	for (unsigned i = 0; i < LINES; i++)
		if (slots[i].position)
			evidence_append(evidence, &slots[i]);
}

/* ---- The messages of one operation ----------------------------------------------------------- */

/* Includes the client's session requests, because a write waits for them. */
static bool belongs_to_request(const struct violation *violation, const struct trace_line *line)
{
	return line->request == violation->request ||
	       line->request == request_name(SESSION_NUMBER, request_client(violation->request));
}

static bool caused_by_selected(const struct trace_line *lines, size_t count,
			       const struct trace_head *head)
{
	for (size_t i = 0; i < count; i++)
		if (lines[i].head.kind == TRACE_DELIVER && lines[i].head.event == head->cause)
			return true;
	return false;
}

/* Selects the first and the last LINES / 2 of the operation's requests and responses, and the first
 * LINES messages between nodes that those cause. */
static void collect_request(const struct violation *violation, FILE *spool,
			    struct evidence *evidence)
{
	enum { HALF = LINES / 2 };
	struct trace_line own[LINES], line;
	size_t own_count = 0;

	while (trace_spool_read(spool, &line)) {
		size_t kept = own_count < LINES ? own_count : LINES;

		if (!trace_is_message(&line.head) || line.head.time < violation->invoked ||
		    line.head.event > violation->event)
			continue;
		if (belongs_to_request(violation, &line)) {
			own[own_count < HALF ? own_count : HALF + own_count % HALF] = line;
			own_count++;
		} else if (evidence->count < LINES && line.head.to < CLIENT_FIRST &&
			   line.head.from < CLIENT_FIRST &&
			   (caused_by_selected(own, kept, &line.head) ||
			    caused_by_selected(evidence->lines, evidence->count, &line.head))) {
			evidence_append(evidence, &line);
		}
	}
	for (size_t i = 0; i < own_count && i < LINES; i++)
		evidence_append(evidence, &own[i]);
}

/* ---- The evidence ---------------------------------------------------------------------------- */

static bool is_callback(const struct trace_head *head)
{
	return trace_is_message(head) && head->subtype == MESSAGE_CALL;
}

/* Adds lines and sorts all of them. Removes duplicates, and callbacks, which only link a chain. */
static void merge(struct evidence *evidence, const struct trace_line *lines, size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++)
		evidence_append(evidence, &lines[i]);
	if (evidence->count)
		qsort(evidence->lines, evidence->count, sizeof(*lines), by_position);
	for (size_t i = 0; i < evidence->count; i++)
		if (!is_callback(&evidence->lines[i].head) &&
		    (!kept || evidence->lines[i].position != evidence->lines[kept - 1].position))
			evidence->lines[kept++] = evidence->lines[i];
	evidence->count = kept;
}

struct evidence evidence_collect(struct world *world, const struct violation *violation,
				 FILE *spool)
{
	struct evidence evidence = {0};
	struct trace_line ignored[IGNORED_LINES_MAX];

	rewind(spool);
	if (violation->request)
		collect_request(violation, spool, &evidence);
	else if (has_chains(violation))
		collect_chains(world, violation, spool, &evidence);
	else
		collect_last_messages(spool, &evidence);
	merge(&evidence, ignored, ignored_select(violation, spool, ignored));
	return evidence;
}

bool evidence_contains(const struct evidence *evidence, const struct trace_line *line)
{
	return evidence->count &&
	       bsearch(line, evidence->lines, evidence->count, sizeof(*line), by_position);
}

/* The one timer of a supervised machine, and the numbers of its disk writes, say nothing about its
 * program. */
static bool is_supervisor_detail(struct world *world, const struct trace_head *head)
{
	if (head->kind != TRACE_TIMER && head->kind != TRACE_SYNC)
		return false;
	return world_traits(world, (process_id)head->from)->black_box;
}

static json_t *printed_json(const struct trace_line *line,
			    void (*print)(const struct trace_line *, FILE *), size_t start)
{
	char text[2 * TRACE_DESCRIPTION_MAX] = "";
	FILE *out = memory_checked(fmemopen(text, sizeof(text), "w"));

	assert(start <= line->length);
	print(line, out);
	fclose(out);
	return result_json_text(text + start);
}

/* Returns the part of a stall's last line that says what happened meanwhile, or NULL. */
static const char *meanwhile(struct world *world, const struct evidence *evidence, unsigned fault)
{
	for (size_t i = 0; i < evidence->count; i++) {
		const struct trace_line *end = &evidence->lines[i];

		if (end->head.kind == TRACE_FAULT_END && end->fault == fault &&
		    fault_has(faults_fault(world, fault)->kind, FAULT_ON_THREAD))
			return strstr(end->description, "meanwhile ");
	}
	return NULL;
}

static json_t *faults_json(struct world *world, const struct evidence *evidence)
{
	json_t *faults = json_array();

	for (size_t i = 0; i < evidence->count; i++) {
		const struct trace_line *line = &evidence->lines[i];
		bool is_loss = line->head.kind == TRACE_NOTE &&
			       line->head.subtype == TEXT_LOST_WRITE;

		if (!is_loss && line->head.kind != TRACE_FAULT_BEGIN)
			continue;
		json_t *what = printed_json(line, trace_line_print_description, line->text_start);
		const char *during = is_loss ? NULL : meanwhile(world, evidence, line->fault);

		json_array_append_new(
			faults,
			json_pack("{s:I, s:b, s:o*, s:o, s:s*}", "time",
				  (json_int_t)line->head.time, "lost_write", is_loss, "process",
				  is_loss ? json_sprintf("n%d", line->head.from + 1) : NULL, "what",
				  what, "meanwhile", during));
	}
	return faults;
}

/* Adds the key `failed_calls`, if there are any. */
static void put_failed_calls(json_t *object, const struct evidence *evidence)
{
	json_t *calls = json_array();

	for (size_t i = 0; i < evidence->count; i++) {
		const struct trace_line *line = &evidence->lines[i];

		if (line->head.kind != TRACE_NOTE || line->head.subtype != TEXT_FAILED_CALL)
			continue;
		json_t *what = printed_json(line, trace_line_print_description, line->text_start);

		json_array_append_new(calls, json_pack("{s:I, s:o, s:o}", "time",
						       (json_int_t)line->head.time, "process",
						       json_sprintf("n%d", line->head.from + 1),
						       "what", what));
	}
	if (json_array_size(calls))
		json_object_set(object, "failed_calls", calls);
	json_decref(calls);
}

/* Fills `led_to` and `stack_start`, and adds `further_losses` if it is true. */
static void put_lines(json_t *object, struct world *world, const struct evidence *evidence)
{
	json_t *lines = json_object_get(object, "led_to");

	for (size_t i = 0; i < evidence->count; i++) {
		const struct trace_line *line = &evidence->lines[i];

		if (is_supervisor_detail(world, &line->head))
			continue;
		if (line->head.kind == TRACE_FRAME &&
		    json_is_null(json_object_get(object, "stack_start")))
			json_object_set_new(object, "stack_start",
					    json_integer((json_int_t)json_array_size(lines)));
		if (line->head.kind == TRACE_NOTE && line->head.subtype == TEXT_FURTHER_LOSSES)
			json_object_set_new(object, "further_losses", json_true());
		json_array_append_new(lines, printed_json(line, trace_line_print, 0));
	}
}

static void merge_and_free(struct evidence *evidence, struct evidence more)
{
	merge(evidence, more.lines, more.count);
	free(more.lines);
}

void evidence_add_to_json(struct world *world, const struct violation *violation, const char *path,
			  json_t *object)
{
	FILE *spool = trace_spool_open(path);

	json_object_set_new(object, "led_to", json_array());
	json_object_set_new(object, "stack_start", json_null());
	if (!spool)
		return;
	struct evidence evidence = evidence_collect(world, violation, spool);

	merge_and_free(&evidence, circumstances_damage(world, violation, spool));
	if (world->setup->traits.out_of_process)
		merge_and_free(&evidence, circumstances_requests(violation, &evidence, spool));
	if (world->setup->traits.out_of_process || has_chains(violation))
		merge_and_free(&evidence, circumstances_select(world, violation, &evidence, spool));
	if (world->setup->traits.out_of_process)
		json_object_set_new(object, "faults", faults_json(world, &evidence));
	put_failed_calls(object, &evidence);
	put_lines(object, world, &evidence);
	free(evidence.lines);
	fclose(spool);
}
