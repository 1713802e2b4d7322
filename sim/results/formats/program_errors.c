/* See program_errors.h. All text comes from the files of the run. */
#include "sim/results/formats/program_errors.h"

#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/base/json_read.h"
#include "sim/base/log_line.h"
#include "sim/base/memory.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/check/check.h"
#include "sim/external/external.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/results/io/node_log.h"
#include "sim/results/trace/circumstances.h"

enum { TAIL_SHOWN = 10, LOG_ERRORS_SHOWN = 4, CLIENT_ERRORS_SHOWN = 3, QUOTE_MAX = 240 };
enum { BRIEF_LOG_ERRORS_SHOWN = 2, BRIEF_CLIENT_ERRORS_SHOWN = 1 };
enum { BRIEF_TAIL_SHOWN = 5 };
enum { FATAL_LINES_SHOWN = 16, FATAL_WITHIN_US = 1000000, FRAMES_SHOWN = 10 };

struct log_error {
	char node[8], text[QUOTE_MAX], words[LOG_LINE_EXAMINED + 2];
	int64_t time_us;
	size_t node_line; /* The number of lines of the crashed node before it, if it is one. */
	bool is_warning;
	bool is_shared; /* Another node has logged the same words. */
};

struct run_files {
	json_t *verdict, *violation;
	char *crashed;          /* The program's name of the node that crashed, or NULL. */
	char *tail[TAIL_SHOWN]; /* A ring of that node's last lines. */
	size_t tail_count;
	struct text fatal; /* Its lines from the first fatal one on, in its last second. */
	size_t fatal_line; /* The `node_line` of the first of them. */
	struct log_error errors[LOG_ERRORS_SHOWN + 1]; /* Distinct ones, the oldest first. */
	unsigned error_count, error_limit;
};

/* ---- Reading --------------------------------------------------------------------------------- */

/* An error replaces its earlier instance. In a full list, the oldest warning is dropped first. */
static void add_error(struct run_files *run, const struct log_error *error)
{
	unsigned dropped = 0, count = run->error_count;

	run->errors[count] = *error;
	while (strcmp(run->errors[dropped].words, error->words) != 0)
		dropped++;
	run->errors[count].is_shared = run->errors[dropped].is_shared ||
				       strcmp(run->errors[dropped].node, error->node) != 0;
	if (dropped == count && count < run->error_limit) {
		run->error_count++;
		return;
	}
	if (dropped == count) {
		for (dropped = 0; dropped <= count && !run->errors[dropped].is_warning;)
			dropped++;
		dropped = dropped > count ? 0 : dropped;
	}
	memmove(&run->errors[dropped], &run->errors[dropped + 1],
		(count - dropped) * sizeof(*error));
}

static void add_fatal_line(struct run_files *run, const struct log_error *line, const char *text,
			   enum severity severity)
{
	const int64_t end_us = json_integer_value(json_object_get(run->violation, "time")) / 1000;

	if (line->time_us < end_us - FATAL_WITHIN_US || line->time_us > end_us ||
	    (!run->fatal.size && severity < SEVERITY_FATAL))
		return;
	if (!run->fatal.size)
		run->fatal_line = line->node_line;
	if (line->node_line < run->fatal_line + FATAL_LINES_SHOWN)
		text_add(&run->fatal, "%.*s\n", QUOTE_MAX, text);
}

static void read_line(struct run_files *run, const char *line)
{
	const json_t *end_ns = json_object_get(run->violation, "time");
	struct node_log_line parsed;

	if (!node_log_parse(line, &parsed))
		return;
	struct log_error error = {.time_us = parsed.time_us, .node_line = SIZE_MAX};
	const char *text = parsed.text - 1; /* Quotations start with the space before it. */
	enum severity severity = log_line_quoted_severity(parsed.text);

	snprintf(error.node, sizeof(error.node), "n%u", parsed.node);
	if (run->crashed && !strcmp(error.node, run->crashed)) {
		error.node_line = run->tail_count++;
		free(run->tail[error.node_line % TAIL_SHOWN]);
		run->tail[error.node_line % TAIL_SHOWN] = copy_text(text);
		add_fatal_line(run, &error, text, severity);
	}
	if ((json_is_integer(end_ns) && error.time_us > json_integer_value(end_ns) / 1000) ||
	    severity < SEVERITY_WARNING)
		return;
	error.is_warning = severity < SEVERITY_ERROR;
	cut_format(error.text, sizeof(error.text), "%s", text);
	log_line_words(text, error.words);
	add_error(run, &error);
}

/* Returns false if the run had no external program. Otherwise the caller calls free_files(). */
static bool read_files(struct run_files *run, const char *folder, bool from_zero)
{
	char path[PATH_MAX], *line = NULL;
	size_t capacity = 0;

	run->verdict = verdict_load(folder);
	run->violation = json_object_get(run->verdict, "violation");
	const char *checker = json_string_value(json_object_get(run->violation, "judge"));
	const char *node = json_string_value(json_object_get(run->violation, "process"));

	snprintf(path, sizeof(path), "%s/" EXTERNAL_LOG_FILE, folder);
	FILE *log = fopen(path, "re");

	if (!log && !json_object_get(run->verdict, "inputs") &&
	    !json_object_get(run->verdict, "client_errors")) {
		json_decref(run->verdict);
		return false;
	}
	if (node && checker && !strcmp(checker, judges[JUDGE_PROTOCOL_CRASHED].name))
		run->crashed = node_names_translate(node, from_zero);
	while (log && getline(&line, &capacity, log) > 0) {
		line[strcspn(line, "\n")] = '\0';
		read_line(run, line);
	}
	free(line);
	if (log)
		fclose(log);
	return true;
}

static void free_files(struct run_files *run)
{
	for (unsigned i = 0; i < TAIL_SHOWN; i++)
		free(run->tail[i]);
	free(run->fatal.bytes);
	free(run->crashed);
	json_decref(run->verdict);
}

/* ---- Printing -------------------------------------------------------------------------------- */

static void print_log_error(FILE *out, const char *before, const struct log_error *error)
{
	fprintf(out, "%s%s at %" PRId64 ".%03" PRId64 " s:%s%s\n", before, error->node,
		error->time_us / 1000000, error->time_us / 1000 % 1000, error->text,
		error->is_shared ? " (also on other nodes)" : "");
}

static void print_client_errors(FILE *out, const char *before, const json_t *errors, size_t limit)
{
	for (size_t i = 0, shown = 0; shown < limit && i < json_array_size(errors); i++) {
		const json_t *error = json_array_get(errors, i);
		const char *text = json_string_value(json_object_get(error, "text"));
		uint64_t count = (uint64_t)json_integer_value(json_object_get(error, "count"));

		if (json_is_true(json_object_get(error, "redirect")))
			continue;
		shown++;
		fprintf(out, "%s%s (%" PRIu64 " time%s)\n", before, text ? text : "other errors",
			count, plural(count));
	}
}

static void print_caveats(FILE *out, const char *indent, const json_t *verdict)
{
	const json_t *caveats = json_object_get(verdict, "disk_caveats");

	for (size_t i = 0; json_is_string(json_array_get(caveats, i)); i++)
		fprintf(out, "%sdefault ext4 or XFS may not do this: %s\n", indent,
			json_string_value(json_array_get(caveats, i)));
}

void program_errors_print_stacks(FILE *out, const char *indent, const json_t *verdict, size_t limit,
				 bool from_zero)
{
	json_t *stack, *frames;
	const char *stored, *of;
	json_int_t time;
	size_t index;

	json_array_foreach(json_object_get(verdict, "stacks"), index, stack)
	{
		if (json_unpack(stack, "{s:s, s:s, s:I, s:o}", "node", &stored, "of", &of, "time",
				&time, "frames", &frames))
			continue;
		char *node = node_names_translate(stored, from_zero);

		fprintf(out, "%sstack of %s at its %s at %lld.%03lld s:\n", indent, node, of,
			time / 1000000000, time / 1000000 % 1000);
		for (size_t i = 0; i <= limit && json_is_string(json_array_get(frames, i)); i++)
			fprintf(out, "%s| %s\n", indent,
				i < limit ? json_string_value(json_array_get(frames, i)) : "...");
		free(node);
	}
}

/* Prints the first fatal line and up to `count` further lines that are not blank. It stops before
 * the `node_line` given by `end`, and returns that of the first line that it has omitted. */
static size_t print_fatal_lines(FILE *out, const struct run_files *run, size_t count, size_t end)
{
	const char *text = run->fatal.bytes;
	size_t line = run->fatal_line;

	assert(run->fatal.size);
	for (size_t shown = 0; *text && shown <= count && line < end; line++) {
		const size_t length = strcspn(text, "\n");

		if (strspn(text, " \t") < length) {
			fprintf(out, "  |%.*s\n", (int)length, text);
			shown++;
		}
		text += length + 1;
	}
	return line;
}

/* Prints the errors and warnings, and then a crashed node's fatal error and last `count` lines. */
static void print_log(FILE *out, const struct run_files *run, size_t count)
{
	const size_t first = run->tail_count > count ? run->tail_count - count : 0;
	const size_t start = run->fatal.size && run->fatal_line < first ? run->fatal_line : first;
	struct text_stream fatal;
	FILE *stream = text_stream_open(&fatal);
	const size_t end = start < first ? print_fatal_lines(stream, run, count, first) : first;

	text_stream_close(&fatal);
	for (unsigned i = 0; i < run->error_count; i++) {
		const size_t line = run->errors[i].node_line;

		if (line == SIZE_MAX || line < start || (line >= end && line < first))
			print_log_error(out, "  log of ", &run->errors[i]);
	}
	if (run->tail_count)
		fprintf(out, "  last lines of %s in " EXTERNAL_LOG_FILE ":\n", run->crashed);
	fprintf(out, "%s%s", fatal.text, end < first ? "  | ...\n" : "");
	free(fatal.text);
	for (size_t i = first; i < run->tail_count; i++)
		fprintf(out, "  |%s\n", run->tail[i % TAIL_SHOWN]);
}

void program_errors_print_excerpt(FILE *out, const char *folder)
{
	struct run_files run = {.error_limit = LOG_ERRORS_SHOWN};

	if (!read_files(&run, folder, false))
		return;
	size_t first = run.tail_count > TAIL_SHOWN ? run.tail_count - TAIL_SHOWN : 0;
	size_t count = TAIL_SHOWN;

	if (run.fatal.size) {
		first = run.fatal_line;
		count = FATAL_LINES_SHOWN;
	}
	for (unsigned i = 0; i < run.error_count; i++)
		if (run.errors[i].node_line < first || run.errors[i].node_line >= first + count)
			print_log_error(out, "", &run.errors[i]);
	if (run.tail_count)
		fprintf(out, "%s before it ended:\n%s", run.crashed,
			run.fatal.size ? run.fatal.bytes : "");
	for (size_t i = first; !run.fatal.size && i < run.tail_count; i++)
		fprintf(out, "%.*s\n", QUOTE_MAX, run.tail[i % TAIL_SHOWN]);
	free_files(&run);
}

void program_errors_print_client_errors(FILE *out, const char *folder)
{
	json_t *verdict = verdict_load(folder);

	print_client_errors(out, "", json_object_get(verdict, "client_errors"),
			    CLIENT_ERRORS_SHOWN);
	json_decref(verdict);
}

/* If the story `lists_faults`, only lost writes and the events during a stall remain. */
static void print_faults(FILE *out, const json_t *violation, bool lists_faults, bool from_zero)
{
	const json_t *faults = json_object_get(violation, "faults");

	for (size_t i = 0; i < json_array_size(faults); i++) {
		const json_t *fault = json_array_get(faults, i);
		const char *stored = json_string_value(json_object_get(fault, "what"));
		char *what = node_names_translate(stored ? stored : "", from_zero);
		long long ms = json_integer_value(json_object_get(fault, "time")) / 1000000;
		const bool is_loss = json_is_true(json_object_get(fault, "lost_write"));
		const char *node = json_get_text(fault, "process"); /* Old results lack it. */

		if (is_loss)
			fprintf(out, "  power cut%s%s at %lld.%03lld s: %s\n", node ? " on " : "",
				node ? node : "", ms / 1000, ms % 1000, what);
		else if (!lists_faults)
			fprintf(out, "  fault: %s at %lld.%03lld s\n", what, ms / 1000, ms % 1000);
		free(what);
		if (!(stored = json_string_value(json_object_get(fault, "meanwhile"))))
			continue;
		what = node_names_translate(stored, from_zero);
		fprintf(out, "  stall at %lld.%03lld s: %s\n", ms / 1000, ms % 1000, what);
		free(what);
	}
	if (json_is_true(json_object_get(violation, "further_losses")))
		fputs("  " CIRCUMSTANCES_FURTHER_LOSSES "\n", out);
}

void program_errors_print_failed_calls(FILE *out, const char *indent, const json_t *verdict)
{
	const json_t *calls = json_object_get(json_object_get(verdict, "violation"),
					      "failed_calls");

	for (size_t i = 0; i < json_array_size(calls); i++) {
		const json_t *call = json_array_get(calls, i);
		const long long ms = json_get_integer(call, "time") / 1000000;

		fprintf(out, "%sdisk error on %s at %lld.%03lld s: %s\n", indent,
			json_get_text_or(call, "process", "?"), ms / 1000, ms % 1000,
			json_get_text_or(call, "what", ""));
	}
}

void program_errors_print(FILE *out, const char *folder, bool from_zero, bool verbose)
{
	struct run_files run = {.error_limit = verbose ? LOG_ERRORS_SHOWN : BRIEF_LOG_ERRORS_SHOWN};

	if (!read_files(&run, folder, from_zero))
		return;
	print_faults(out, run.violation,
		     json_object_get(json_object_get(run.verdict, "story"), "faults"), from_zero);
	program_errors_print_failed_calls(out, "  ", run.verdict);
	program_errors_print_stacks(out, "  ", run.verdict, FRAMES_SHOWN, from_zero);
	print_caveats(out, "  ", run.verdict);
	print_log(out, &run, verbose ? TAIL_SHOWN : BRIEF_TAIL_SHOWN);
	print_client_errors(out, "  client error: ", json_object_get(run.verdict, "client_errors"),
			    verbose ? CLIENT_ERRORS_SHOWN : BRIEF_CLIENT_ERRORS_SHOWN);
	free_files(&run);
}
