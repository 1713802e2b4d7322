/* Selects the trace lines that summarize a run: see timeline.h. */
#include "sim/results/story/timeline.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/folder.h"
#include "sim/results/story/story.h"
#include "sim/results/trace/causes.h"
#include "sim/results/trace/evidence.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace_text.h"

/* Retries, and repeated violations of one checker, are listed once. */
struct listed {
	bool checkers[JUDGES];
	bool *operations;
	uint64_t operation_count;
};

static bool first_time(bool *listed)
{
	bool first = !*listed;

	*listed = true;
	return first;
}

static bool is_notable_delivery(const struct trace_line *line, struct listed *listed)
{
	uint64_t operation = decode_operation(line->request);

	if (line->head.subtype == MESSAGE_ANSWER)
		return request_number(line->request) != SESSION_NUMBER;
	return line->head.subtype == MESSAGE_REQUEST && operation &&
	       operation < listed->operation_count && first_time(&listed->operations[operation]);
}

static bool is_notable(const struct trace_line *line, struct listed *listed)
{
	const struct trace_head *head = &line->head;

	switch (head->kind) {
	case TRACE_TIMER:
	case TRACE_SYNC:
	case TRACE_FRAME:
	case TRACE_WRITE: return false;
	case TRACE_DELIVER: return is_notable_delivery(line, listed);
	case TRACE_NOTE: return head->subtype != TEXT_BLOCKING_SYNC;
	case TRACE_LOST: return line->random_loss;
	case TRACE_BOOT: return head->subtype != BOOT_FIRST;
	case TRACE_OBSERVATION:
		return head->subtype == SAW_LEADER_ELECTED || head->subtype == SAW_TXN_DECIDED;
	case TRACE_VIOLATION: return first_time(&listed->checkers[head->subtype]);
	default: return true;
	}
}

/* Appends the innermost frame of a call stack, as in "; allocated in append (log.c:31)". */
static void add_call_site(char sentence[SENTENCE_MAX], const struct trace_line *line)
{
	size_t used = strlen(sentence);
	FILE *out = memory_checked(fmemopen(sentence + used, SENTENCE_MAX - used, "w"));
	struct trace_line site = *line;

	trace_collapse_spaces(site.description);
	site.length = (uint16_t)strlen(site.description);
	if (used + strlen("; ") + site.length < SENTENCE_MAX) {
		fputs("; ", out);
		trace_line_print_description(&site, out);
	}
	fclose(out);
}

static bool explains_violation(const struct violation *violation, const struct evidence *evidence,
			       uint64_t event)
{
	for (size_t i = 0; i < evidence->count; i++)
		if (evidence->lines[i].head.event == event)
			return true;
	return event == violation->event;
}

/* For a program with `notes_messages`. Returns false for the notes of the start-up and of unrelated
 * operations. Reduces any other message to its body. */
static bool keep_message_note(const struct violation *violation, const struct evidence *evidence,
			      struct trace_line *line)
{
	const enum text_tag tag = line->head.subtype;
	char *message = strchr(line->description, '{');

	if (!message || (tag != TEXT_MESSAGE && tag != TEXT_SETUP_MESSAGE))
		return tag != TEXT_READY;
	if (tag == TEXT_SETUP_MESSAGE && line->head.event != violation->event)
		return false;
	if (violation->fact_count && !explains_violation(violation, evidence, line->head.event))
		return false;
	json_t *root = json_loads(message, 0, NULL);
	char *body = json_dumps(json_object_get(root, "body"), JSON_COMPACT);

	if (body && strlen(body) <= strlen(message)) {
		memcpy(message, body, strlen(body) + 1);
		line->length = (uint16_t)strlen(line->description);
	}
	free(body);
	json_decref(root);
	return true;
}

struct entry {
	uint64_t event, operation; /* `operation` is 0 unless it is a client's request or reply. */
	bool is_key, is_fault;
	char *text;
};

static struct entry entry_of(const struct trace_line *line)
{
	char text[2 * TRACE_DESCRIPTION_MAX] = "";
	FILE *out = memory_checked(fmemopen(text, sizeof(text), "w"));
	const unsigned kind = line->head.kind;

	trace_line_print(line, out);
	fclose(out);
	return (struct entry){line->head.event, decode_operation(line->request), false,
			      kind == TRACE_FAULT_BEGIN || kind == TRACE_FAULT_END,
			      copy_text(text)};
}

/* Marks the entries of an event, and those of the event in which its operation was requested. */
static void mark_key_entries(struct entry *entries, size_t count, uint64_t event)
{
	uint64_t operation = 0, requested = event;

	for (size_t i = 0; i < count && !operation; i++)
		if (entries[i].event == event)
			operation = entries[i].operation;
	for (size_t i = count; operation && i-- > 0;)
		if (entries[i].operation == operation)
			requested = entries[i].event;
	for (size_t i = 0; i < count; i++)
		entries[i].is_key |= entries[i].event == event || entries[i].event == requested;
}

/* Omits the middle of a long timeline, except for a few key entries and faults. */
static void print_entries(const struct entry *entries, size_t count, FILE *out)
{
	enum { LINES_AT_EACH_END = 30, KEY_LINES = 16 };
	unsigned omitted = 0, key_lines = 0, fault_lines = 0;

	for (size_t i = 0; i < count; i++) {
		if (i >= LINES_AT_EACH_END && count - i > LINES_AT_EACH_END &&
		    !(entries[i].is_key && key_lines++ < KEY_LINES) &&
		    !(entries[i].is_fault && fault_lines++ < KEY_LINES)) {
			omitted++;
			continue;
		}
		if (omitted)
			fprintf(out, "... %u line%s omitted ...\n", omitted, plural(omitted));
		omitted = 0;
		fprintf(out, "%s\n", entries[i].text);
	}
}

static void print_timeline(struct world *world, const struct violation *violation, FILE *spool,
			   FILE *out, char *sentence)
{
	struct evidence evidence = evidence_collect(world, violation, spool);
	struct listed listed = {.operation_count = history_count(world) + 1};
	struct trace_line line;
	struct entry *entries = NULL;
	size_t count = 0;

	listed.operations = memory_checked(calloc(listed.operation_count, sizeof(bool)));
	rewind(spool);
	while (trace_spool_read(spool, &line)) {
		if (!is_notable(&line, &listed) && !evidence_contains(&evidence, &line))
			continue;
		if (line.head.kind == TRACE_NOTE && world->setup->traits.notes_messages &&
		    !keep_message_note(violation, &evidence, &line))
			continue;
		if (line.head.kind == TRACE_FRAME && line.head.subtype == 0)
			add_call_site(sentence, &line);
		entries = array_reserve(entries, count, 1, sizeof(*entries));
		entries[count++] = entry_of(&line);
	}
	for (unsigned i = 0; i < violation->fact_count; i++)
		mark_key_entries(entries, count, violation->fact[i].fact.event);
	print_entries(entries, count, out);
	while (count)
		free(entries[--count].text);
	free(entries);
	free(listed.operations);
	free(evidence.lines);
}

static void print_account(struct theatre *theatre, const struct run_result *result, FILE *spool,
			  FILE *out, char *sentence)
{
	struct world *world = theatre_world(theatre);
	json_t *story = story_of_run(world, theatre_scenario(theatre), result, spool);

	if (story_replaces_excerpt(story, result->check.first.judge,
				   theatre_scenario(theatre)->traits.out_of_process))
		story_print(out, story, STORY_FULL, STORY_COMMENT, false);
	else if (!result->failed_experiment) /* The spool has another execution. */
		print_timeline(world, &result->check.first, spool, out, sentence);
	json_decref(story);
}

/* Explains a missing timeline with errno. */
static void print_omission(FILE *out)
{
	fprintf(out, "The timeline is omitted: cannot write a temporary file: %s\n",
		strerror(errno));
}

static void run_and_print(const struct scenario *scenario, struct run_options options, FILE *file,
			  FILE *out, char *sentence, json_t **causes)
{
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct run_result *result = memory_checked(malloc(sizeof(*result)));
	struct trace_spool spool;

	trace_spool_begin(&spool, file);
	spool.omits_printed = true; /* A saved finding must not depend on them. */
	options.trace_sinks = &spool.sink;
	run_scenario(theatre, scenario, &options, result);
	trace_spool_end(&spool, result->check.verdict[JUDGE_PROTOCOL_CRASHED] == VIOLATED
					? NULL
					: theatre_world(theatre));
	*causes = causes_of_run(theatre_world(theatre), theatre_scenario(theatre), result);
	if (file_flush(file)) /* A limit on file sizes applies to a file in memory too. */
		print_account(theatre, result, file, out, sentence);
	else
		print_omission(out);
	free(result);
	theatre_close(theatre);
}

char *timeline_of_run(const struct scenario *scenario, const struct run_options *options,
		      char sentence[SENTENCE_MAX], json_t **causes)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	FILE *file = file_open_in_memory(); /* Works without a writable /tmp. */

	if (file) {
		run_and_print(scenario, *options, file, out, sentence, causes);
		fclose(file);
	} else {
		print_omission(out);
	}
	return text_stream_close(&stream);
}
