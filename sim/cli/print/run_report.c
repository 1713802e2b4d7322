/* See run_report.h. The evidence comes from the run's result folder, so it agrees with the trace
 * and the viewer there. */
#include "sim/cli/print/run_report.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/json_read.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/cli/print/blocked_tasks.h"
#include "sim/cli/print/rows.h"
#include "sim/external/external.h"
#include "sim/results/formats/program_errors.h"
#include "sim/results/formats/stall.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/report/report.h"
#include "sim/results/story/story.h"

enum { EXCERPT_LINES = 8 };

/* Prints and frees a draft. Its first line is indented like the labels of the rows. */
static void print_draft(FILE *out, struct text_stream *draft)
{
	char *text = text_stream_close(draft);
	const size_t indentation = strspn(text, " ");

	for (char *rest = text; rest && *rest;) {
		const char *line = strsep(&rest, "\n");
		const unsigned column = (unsigned)fprintf(out, "  ");

		line += strspn(line, " ") < indentation ? 0 : indentation;
		text_wrap(out, column, column + (*line == '|' ? TRACE_INDENT - DETAIL_INDENT : 2),
			  line);
	}
	free(text);
}

static bool story_suffices(const struct run_report *report, const json_t *verdict)
{
	const char *checker = json_get_text_or(json_object_get(verdict, "violation"), "judge", "");

	return story_replaces_excerpt(json_object_get(verdict, "story"),
				      judge_named(checker, strlen(checker)), report->is_program);
}

static void print_state(FILE *out, const struct run_report *report, const json_t *verdict)
{
	const json_t *waits = json_object_get(json_object_get(verdict, "story"), "waits");
	const json_t *stall = json_object_get(verdict, "stall");
	json_t *waiting = json_object_get(stall, "waiting");
	struct text_stream draft, translated;

	if (!stall || (!report->is_verbose && story_suffices(report, verdict)))
		return;
	while (!report->is_verbose && json_array_size(waiting) > 1)
		json_array_remove(waiting, 1);
	stall_print(text_stream_open(&draft), stall, !json_array_size(waits));
	draft_print_translated(&draft, text_stream_open(&translated), report->from_zero);
	print_draft(out, &translated);
}

/* Returns the index of the first stack frame in the excerpt, or its size if it has none. */
static size_t start_of_stack(const json_t *violation)
{
	const json_t *start = json_object_get(violation, "stack_start");

	return json_is_integer(start) ? (size_t)json_integer_value(start)
				      : json_array_size(json_object_get(violation, "led_to"));
}

/* Returns the index of the first line to print. The short report always has the whole stack. It
 * needs no other lines if it has the state of a stalled cluster, or a table with the facts. */
static size_t start_of_excerpt(const struct run_report *report, const json_t *verdict)
{
	const json_t *violation = json_object_get(verdict, "violation");
	const json_t *excerpt = json_object_get(violation, "led_to");
	const bool has_facts = json_object_get(violation, "facts") &&
			       json_object_get(verdict, "story");
	const size_t stack = start_of_stack(violation);
	size_t first = json_array_size(excerpt);

	if (report->is_verbose)
		return 0;
	if (json_object_get(verdict, "stall") || has_facts)
		return stack;
	for (unsigned lines = 0; first > 0; first--) {
		const char *line = json_string_value(json_array_get(excerpt, first - 1));

		lines += text_wrapped_lines(DETAIL_INDENT, TRACE_INDENT, line ? line : "");
		if (lines > EXCERPT_LINES)
			break;
	}
	return first < stack ? first : stack;
}

static void print_excerpt(FILE *out, const struct run_report *report, const json_t *verdict)
{
	const json_t *violation = json_object_get(verdict, "violation");
	const json_t *excerpt = json_object_get(violation, "led_to");
	const json_t *stall = json_object_get(verdict, "stall");
	const size_t first = start_of_excerpt(report, verdict);
	struct text_stream draft, translated;
	FILE *lines = text_stream_open(&draft);

	if (first < json_array_size(excerpt) && first == start_of_stack(violation))
		fputs("call stack:\n", lines);
	else if (first < json_array_size(excerpt))
		fprintf(lines, "%s%s:\n",
			json_object_get(stall, "unanswered")
				? "messages of the unanswered operation"
			: stall ? "last messages between the nodes"
				: "events that led to it",
			first ? " (`run --verbose` adds earlier ones)" : "");
	for (size_t i = first; json_is_string(json_array_get(excerpt, i)); i++)
		fprintf(lines, "| %s\n", json_string_value(json_array_get(excerpt, i)));
	draft_print_translated(&draft, text_stream_open(&translated), report->from_zero);
	print_draft(out, &translated);
}

static void print_sentence(FILE *out, const struct run_report *report, const char *sentence)
{
	char *translated = node_names_translate(sentence, report->from_zero);

	text_wrap(out, 0, 0, translated);
	free(translated);
}

static bool is_stuck(const json_t *verdict)
{
	struct finding_key key = {0};

	finding_key_parse(&key, json_get_text_or(verdict, "finding", ""));
	return !json_is_object(json_object_get(verdict, "violation")) ||
	       rule_table[rule_find(key.rule, strlen(key.rule))].is_liveness;
}

static void print_evidence(FILE *out, const struct run_report *report, const json_t *verdict)
{
	json_t *story = json_object_get(verdict, "story");
	const char *guard = json_get_text(verdict, "broken_guard");
	const bool has_story = story_suffices(report, verdict);
	struct text_stream draft;

	if (!has_story)
		json_object_del(story, "steps");
	story_print(out, story, report->is_verbose ? STORY_FULL : STORY_BRIEF, "",
		    report->from_zero);
	const bool has_guard = json_get_text(story, "broken_guard") ||
			       (!report->is_verbose && json_get_text(story, "guard_rule"));

	if (guard && !has_guard && json_is_object(json_object_get(verdict, "violation")))
		text_row(out, "broken guard", guard);
	print_state(out, report, verdict);
	program_errors_print(text_stream_open(&draft), report->folder, report->from_zero,
			     report->is_verbose);
	print_draft(out, &draft);
	if (!has_story)
		print_excerpt(out, report, verdict);
	if (is_stuck(verdict) && !report->omits_tasks)
		blocked_tasks_print(out, "  ", report->folder);
}

/* Returns a new reference, or NULL. The files do not describe a repetition, as its message says. */
static json_t *read_verdict(const struct run_report *report)
{
	json_t *verdict = report->folder ? verdict_load(report->folder) : NULL;

	if (!json_is_true(json_object_get(json_object_get(verdict, "violation"), "in_repetition")))
		return verdict;
	json_decref(verdict);
	return NULL;
}

static void print_versions(FILE *out, const json_t *verdict)
{
	const json_t *nodes = json_object_get(json_object_get(verdict, "versions"), "nodes");
	struct text text = {0};

	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i);
		const bool is_base = !strcmp(json_get_text_or(node, "version", ""), "base");
		const bool ran_both = json_is_true(json_object_get(node, "ran_both"));

		text_add(&text, "%s%s %s", i ? ", " : "", json_get_text_or(node, "node", "?"),
			 ran_both ? (is_base ? "downgraded" : "upgraded")
				  : (is_base ? "base" : "new"));
	}
	if (text.size)
		text_row(out, "versions", text.bytes);
	free(text.bytes);
}

void run_report_print(FILE *out, const struct run_report *report)
{
	json_t *verdict = read_verdict(report);
	const json_t *story = json_object_get(verdict, "story");

	if (report->is_verbose || !story_has_brief_form(story))
		print_sentence(out, report, report->message);
	else if (report->omits_steps)
		print_sentence(out, report, json_get_text(story, "summary"));
	if (verdict && !report->omits_steps)
		print_evidence(out, report, verdict);
	print_versions(out, verdict);
	json_decref(verdict);
}

/* Returns false if the file does not exist. */
static bool print_path(FILE *out, const struct run_report *report, const char *label,
		       const char *file)
{
	char *path = text_printf("%s/%s", report->folder, file);
	const bool exists = access(path, F_OK) == 0;

	if (exists)
		print_unwrapped_row(out, label, "%s", path);
	free(path);
	return exists;
}

void run_report_print_paths(FILE *out, const struct run_report *report)
{
	json_t *verdict = read_verdict(report);
	const json_t *spans = json_object_get(verdict, "trace_events");
	struct text_stream draft;

	if (!verdict)
		return;
	if (report->from_zero)
		text_row(out, "names",
			 "the program's n0 is n1 in the scenario, the viewer and JSON files");
	if (!print_path(out, report, "viewer", VIEWER_FILE) || report->is_verbose)
		print_path(out, report, "trace", "trace.txt");
	print_path(out, report, "output", EXTERNAL_OUTPUT_FILE);
	print_path(out, report, "bug report", REPORT_PAGE);
	if (spans && !report->is_verbose) {
		text_row(out, "partial trace",
			 "the run is long, so the viewer has a part; --trace keeps all events");
	} else if (spans) {
		fputs("the run is too long, so the trace and the viewer keep ",
		      text_stream_open(&draft));
		trace_plan_print(spans, draft.out);
		fputs("; --trace keeps all", draft.out);
		draft_print_row(&draft, out, "partial trace");
	}
	json_decref(verdict);
}
