/* See circumstances.h. Each kind of line has a limit, and a note marks the omitted ones. */
#include "sim/results/trace/circumstances.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/external/external.h"
#include "sim/faults/faults.h"

enum { LOSSES_SHOWN = 3, DROPS_SHOWN = 2, CONSEQUENCES_MAX = 256 };
enum { FEW_REQUESTS = 8, TIMEOUTS_SHOWN = 2, FAILED_CALLS_SHOWN = 4 };

struct search {
	struct world *world;
	const struct violation *violation;
	const struct evidence *evidence;
	nanoseconds last; /* The time of the violation. */
	struct evidence result;
};

/* Adds a note in the place of `line`. */
static void add_note(struct search *search, struct trace_line line, enum text_tag tag,
		     const char *text)
{
	line.head.kind = TRACE_NOTE;
	line.head.subtype = (uint16_t)tag;
	line.text_start = 0;
	line.head.from = ENDPOINTS;
	line.length = (uint16_t)snprintf(line.description, sizeof(line.description), "%s", text);
	evidence_append(&search->result, &line);
}

/* ---- Requests -------------------------------------------------------------------------------- */

static bool is_request(const struct trace_line *line)
{
	return line->head.kind == TRACE_DELIVER && line->head.subtype == MESSAGE_REQUEST;
}

/* Returns true if the line is a response, and a fact of the violation. */
static bool is_cited_response(const struct violation *violation, const struct trace_line *line)
{
	for (unsigned i = 0; line->request && i < violation->fact_count; i++)
		if (violation->fact[i].fact.event == line->head.event)
			return line->head.kind == TRACE_DELIVER && line->head.to >= CLIENT_FIRST;
	return false;
}

/* Returns the index of the response to the line's operation, or responses->count. */
static size_t response_to(const struct evidence *responses, const struct trace_line *line)
{
	size_t i = 0;

	while (i < responses->count && responses->lines[i].request != line->request)
		i++;
	return i;
}

/* A violation of linearizability cites its operations. Other violations may depend on any, so all
 * requests are selected if they are few. */
struct evidence circumstances_requests(const struct violation *violation, struct evidence *evidence,
				       FILE *spool)
{
	const bool only_cited = violation->judge == JUDGE_LINEARIZABILITY && violation->fact_count;
	struct evidence responses = {0}, result = {0};
	struct trace_line line, cited[FACTS_MAX] = {0};
	size_t kept = 0;

	for (size_t i = 0; i < evidence->count && responses.count < FACTS_MAX; i++)
		if (is_cited_response(violation, &evidence->lines[i]))
			evidence_append(&responses, &evidence->lines[i]);
	for (size_t i = 0; i < evidence->count; i++)
		if (!only_cited || !evidence->lines[i].request ||
		    response_to(&responses, &evidence->lines[i]) < responses.count)
			evidence->lines[kept++] = evidence->lines[i];
	evidence->count = kept;
	rewind(spool);
	while (trace_spool_read(spool, &line) && line.head.time <= violation->time) {
		size_t i = response_to(&responses, &line);

		if (is_request(&line) && !only_cited && result.count <= FEW_REQUESTS)
			evidence_append(&result, &line);
		if (is_request(&line) && i < responses.count &&
		    line.head.to == responses.lines[i].head.from &&
		    line.position < responses.lines[i].position)
			cited[i] = line;
	}
	if (result.count > FEW_REQUESTS || !violation->fact_count)
		result.count = 0;
	for (size_t i = 0; i < responses.count; i++)
		if (cited[i].position)
			evidence_append(&result, &cited[i]);
	free(responses.lines);
	return result;
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static bool is_power_cut(const struct search *search, unsigned fault)
{
	return faults_fault(search->world, fault)->kind == FAULT_POWER_CUT;
}

/* A node describes its losses in notes, in the event of the power cut. */
static bool is_node_note(const struct trace_head *head)
{
	return head->kind == TRACE_NOTE && head->from < PROCESSES_MAX;
}

/* The line "CRASHED" of a plug-in's node needs no second line for its fault. */
static bool is_shown(const struct search *search, uint32_t event)
{
	for (size_t i = 0;
	     !search->world->setup->traits.out_of_process && i < search->evidence->count; i++)
		if (search->evidence->lines[i].head.event == event &&
		    trace_is_node_fault(&search->evidence->lines[i].head))
			return true;
	return false;
}

static void select_faults(struct search *search, FILE *spool)
{
	bool is_listed[FAULTS_OF_A_RUN_MAX] = {false};
	struct trace_line line;
	size_t count = 0, begun = 0;
	char note[64];

	for (unsigned i = 0; i < faults_count(search->world); i++)
		count += fault_has_fired(faults_state(search->world, i)) &&
			 faults_state(search->world, i)->began <= search->last;
	const size_t omitted = count - circumstances_listed_faults(count);

	snprintf(note, sizeof(note), "%zu earlier faults omitted", omitted);
	rewind(spool);
	while (trace_spool_read(spool, &line) && line.head.time <= search->last) {
		if (line.head.kind != TRACE_FAULT_BEGIN && line.head.kind != TRACE_FAULT_END)
			continue;
		assert(line.fault < FAULTS_OF_A_RUN_MAX);
		if (line.head.kind == TRACE_FAULT_BEGIN) {
			is_listed[line.fault] = ++begun > omitted;
			if (begun == omitted)
				add_note(search, line, TEXT_UNTAGGED, note);
		}
		if (is_listed[line.fault] && !is_shown(search, line.head.event))
			evidence_append(&search->result, &line);
	}
}

/* ---- Lost writes ----------------------------------------------------------------------------- */

static bool is_loss(const struct search *search, const struct trace_head *head)
{
	for (size_t i = 0; is_node_note(head) && i < search->result.count; i++) {
		const struct trace_line *line = &search->result.lines[i];

		if (line->head.kind == TRACE_FAULT_BEGIN && line->head.event == head->event &&
		    is_power_cut(search, line->fault))
			return true;
	}
	return false;
}

/* Returns whether the violation mentions the file of a loss, as "node ID" does for `node-id`. */
static bool is_mentioned(const struct search *search, const struct trace_line *loss)
{
	const char *name = memrchr(loss->description, '/', loss->length);
	char pattern[TRACE_DESCRIPTION_MAX + 32] = "*[!a-z0-9]";
	size_t length = strlen(pattern);

	if (!name)
		return false;
	while (++name < loss->description + loss->length && *name != ';')
		pattern[length++] = isalnum((unsigned char)*name) ? *name : '?';
	snprintf(pattern + length, sizeof(pattern) - length, "[!a-z0-9/]*");
	return !fnmatch(pattern, search->violation->sentence, FNM_CASEFOLD);
}

/* Selects up to `limit` losses of each power cut. Returns the largest number selected. */
static unsigned select_losses(struct search *search, FILE *spool, bool mentioned, unsigned limit)
{
	struct trace_line line;
	uint32_t event = 0;
	unsigned count = 0, most = 0;

	rewind(spool);
	while (trace_spool_read(spool, &line) && line.head.time <= search->last) {
		if (!is_loss(search, &line.head) || is_mentioned(search, &line) != mentioned)
			continue;
		count = line.head.event == event ? count + 1 : 1;
		event = line.head.event;
		most = count > most ? count : most;
		if (count <= limit)
			evidence_append(&search->result, &line);
		else if (count == limit + 1)
			add_note(search, line, TEXT_FURTHER_LOSSES, CIRCUMSTANCES_FURTHER_LOSSES);
	}
	return most < limit ? most : limit;
}

/* ---- Dropped messages ------------------------------------------------------------------------ */

static bool is_cited_node(const struct violation *violation, endpoint_t node)
{
	for (unsigned i = 0; i < violation->fact_count; i++)
		if (violation->fact[i].fact.process == node)
			return true;
	return false;
}

static bool contains(const uint32_t *events, unsigned count, uint32_t event)
{
	while (count)
		if (events[--count] == event)
			return true;
	return false;
}

/* Selects the first dropped messages that a cited request has caused, directly or through other
 * nodes. With `to_cited`, only those to the node of a fact count. Returns their number. */
static unsigned select_drops(struct search *search, FILE *spool, bool to_cited)
{
	uint32_t consequences[CONSEQUENCES_MAX];
	bool has_input[PROCESSES_MAX] = {false}; /* A program may read it at its next timer. */
	unsigned count = 0, drops = 0;
	struct trace_line line;

	rewind(spool);
	while (drops <= DROPS_SHOWN && trace_spool_read(spool, &line) &&
	       line.head.time <= search->last) {
		const struct trace_head *head = &line.head;
		bool is_cited = evidence_contains(search->evidence, &line);

		if (head->kind == TRACE_TIMER && has_input[head->from] &&
		    count < CONSEQUENCES_MAX) {
			consequences[count++] = head->event;
			has_input[head->from] = false;
		}
		if (!trace_is_message(head) || head->to >= PROCESSES_MAX ||
		    !((is_cited && line.request) || contains(consequences, count, head->cause)))
			continue;
		if (head->kind == TRACE_DELIVER && count < CONSEQUENCES_MAX) {
			consequences[count++] = head->event;
			has_input[head->to] = true;
		}
		if (head->kind != TRACE_LOST || is_cited ||
		    (to_cited && !is_cited_node(search->violation, head->to)))
			continue;
		if (drops++ < DROPS_SHOWN)
			evidence_append(&search->result, &line);
		else
			add_note(search, line, TEXT_UNTAGGED, "further dropped messages omitted");
	}
	return drops;
}

/* ---- Crashes and lost data of nodes with the simulator's disk -------------------------------- */

static bool is_damage(const struct trace_head *head)
{
	return (head->kind == TRACE_NOTE && head->subtype == TEXT_LOST_WRITE) ||
	       (head->kind == TRACE_BOOT && head->subtype == BOOT_EMPTY) ||
	       head->kind == TRACE_ROT || head->kind == TRACE_DISK_FAILED;
}

struct evidence circumstances_damage(struct world *world, const struct violation *violation,
				     FILE *spool)
{
	enum { DAMAGE, DAMAGING_STOP, STOP, RESTART, SLOTS };
	enum { OTHER = FACTS_MAX + 1 }; /* Rows: the facts, the accused, other nodes. */
	struct trace_line last[OTHER + 1][SLOTS] = {0}, line;
	const struct trace_head *head = &line.head;
	struct evidence result = {0};

	rewind(spool);
	while (trace_spool_read(spool, &line) && head->event <= violation->event) {
		const bool stops = head->kind == TRACE_CRASH || head->kind == TRACE_EXIT;
		unsigned row = head->from == violation->process ? FACTS_MAX : OTHER;

		for (unsigned i = 0; i < violation->fact_count; i++)
			row = violation->fact[i].fact.process == head->from ? i : row;
		if (head->from >= PROCESSES_MAX || (row == OTHER && violation->fact_count < 2) ||
		    world_traits(world, (process_id)head->from)->own_files)
			continue;
		if (is_damage(head))
			last[row][DAMAGE] = line;
		if (stops && last[row][DAMAGE].position &&
		    last[row][DAMAGE].position + 1 == line.position)
			last[row][DAMAGING_STOP] = line;
		if (row != OTHER &&
		    (stops || (head->kind == TRACE_BOOT && head->subtype != BOOT_FIRST)))
			last[row][stops ? STOP : RESTART] = line;
	}
	for (unsigned i = 0; i < (OTHER + 1) * SLOTS; i++)
		if (last[i / SLOTS][i % SLOTS].position)
			evidence_append(&result, &last[i / SLOTS][i % SLOTS]);
	return result;
}

/* ---- Timeouts and failed calls --------------------------------------------------------------- */

/* Selects the last `limit` notes whose tag is in the set. */
static void select_last_notes(struct search *search, FILE *spool, uint64_t tags, size_t limit)
{
	struct trace_line last[FAILED_CALLS_SHOWN], line;
	size_t count = 0;

	assert(limit <= FAILED_CALLS_SHOWN);
	rewind(spool);
	while (trace_spool_read(spool, &line) && line.head.time <= search->last)
		if (is_node_note(&line.head) && line.head.subtype < 64 &&
		    tags >> line.head.subtype & 1)
			last[count++ % limit] = line;
	for (size_t i = 0; i < count && i < limit; i++)
		evidence_append(&search->result, &last[i]);
}

struct evidence circumstances_select(struct world *world, const struct violation *violation,
				     const struct evidence *evidence, FILE *spool)
{
	struct search search = {.world = world,
				.violation = violation,
				.evidence = evidence,
				.last = violation->time};

	select_faults(&search, spool);
	if (!world->setup->traits.out_of_process)
		return search.result;
	const unsigned mentioned = select_losses(&search, spool, true, LOSSES_SHOWN);

	select_losses(&search, spool, false, LOSSES_SHOWN - mentioned);
	if (!select_drops(&search, spool, true))
		select_drops(&search, spool, false);
	/* The supervisor's clients note a timeout, which is not an error of client_errors.h. */
	select_last_notes(&search, spool, 1U << TEXT_TIMEOUT | 1U << TEXT_CLIENT_KILLED,
			  TIMEOUTS_SHOWN);
	select_last_notes(&search, spool, 1U << TEXT_FAILED_CALL, FAILED_CALLS_SHOWN);
	return search.result;
}
