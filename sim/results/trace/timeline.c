/* Selects the trace lines that summarize a run: see timeline.h. */
#include "sim/results/trace/timeline.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/results/io/folder.h"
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

static void print_timeline(struct world *world, const struct violation *violation, FILE *spool,
			   FILE *out, char *sentence)
{
	struct evidence evidence = evidence_collect(world, violation, spool);
	struct listed listed = {.operation_count = history_count(world) + 1};
	struct trace_line line;

	listed.operations = memory_checked(calloc(listed.operation_count, sizeof(bool)));
	rewind(spool);
	while (trace_spool_read(spool, &line)) {
		if (!is_notable(&line, &listed) && !evidence_contains(&evidence, &line))
			continue;
		if (line.head.kind == TRACE_NOTE &&
		    world->setup->groups[0].machine.notes_messages &&
		    !keep_message_note(violation, &evidence, &line))
			continue;
		if (line.head.kind == TRACE_FRAME && line.head.subtype == 0)
			add_call_site(sentence, &line);
		trace_line_print(&line, out);
		fputc('\n', out);
	}
	free(listed.operations);
	free(evidence.lines);
}

/* Explains a missing timeline with errno. */
static void print_omission(FILE *out)
{
	fprintf(out, "The timeline is omitted: cannot write a temporary file: %s\n",
		strerror(errno));
}

static void run_and_print(const struct scenario *scenario, struct run_options options, FILE *file,
			  FILE *out, char *sentence)
{
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct run_result *result = memory_checked(malloc(sizeof(*result)));
	struct trace_spool spool;

	trace_spool_begin(&spool, file);
	options.trace_sinks = &spool.sink;
	run_scenario(theatre, scenario, &options, result);
	trace_spool_end(&spool);
	if (file_flush(file)) /* A limit on file sizes applies to a file in memory too. */
		print_timeline(theatre_world(theatre), &result->check.first, file, out, sentence);
	else
		print_omission(out);
	free(result);
	theatre_close(theatre);
}

char *timeline_of_run(const struct scenario *scenario, const struct run_options *options,
		      char sentence[SENTENCE_MAX])
{
	char *text = NULL;
	size_t size;
	FILE *out = memory_checked(open_memstream(&text, &size));
	FILE *file = file_open_in_memory(); /* Works without a writable /tmp. */

	if (file) {
		run_and_print(scenario, *options, file, out, sentence);
		fclose(file);
	} else {
		print_omission(out);
	}
	if (ferror(out) || fclose(out) != 0)
		out_of_memory();
	return memory_checked(text);
}
