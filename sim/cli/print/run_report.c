/* Prints the evidence for one failed run. `run`, `fuzz` and `merge` share it. All of it comes from
 * the run's result folder, so it agrees with the trace and the viewer there. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/json_read.h"
#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/cli/print/blocked_tasks.h"
#include "sim/cli/print/summary_parts.h"
#include "sim/external/external.h"
#include "sim/results/formats/program_errors.h"
#include "sim/results/formats/stall.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/report/report.h"
#include "sim/results/story/story.h"

/* The message and the evidence leave 50 of a report's 300 words for its needs, paths and totals. */
enum { EVIDENCE_WORDS = 250 };

static size_t count_words(const char *text)
{
	size_t count = 0;

	for (; text && *(text += strspn(text, " |\n")); text += strcspn(text, " \n"))
		count++;
	return count;
}

/* Prints and frees a draft. The report's margin replaces the indentation of its first line. */
static void print_draft(FILE *out, const struct run_report *report, struct text_stream *draft)
{
	char *text = text_stream_close(draft);
	const size_t indentation = strspn(text, " ");

	for (char *rest = text; rest && *rest;) {
		const char *line = strsep(&rest, "\n");
		const unsigned column = (unsigned)fprintf(out, "%s", report->margin);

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
	const json_t *facts = json_object_get(json_object_get(verdict, "violation"), "facts");
	const json_t *waits = json_object_get(json_object_get(verdict, "story"), "waits");
	const json_t *stall = json_object_get(verdict, "stall"), *fact;
	json_t *waiting = json_object_get(stall, "waiting");
	struct text_stream draft, translated;
	FILE *lines = text_stream_open(&draft);
	size_t i;

	while (!report->is_verbose && json_array_size(waiting) > 1)
		json_array_remove(waiting, 1);
	if (stall && (report->is_verbose || !story_suffices(report, verdict)))
		stall_print(lines, stall, !json_array_size(waits));
	json_array_foreach(facts, i, fact)
	{
		if (json_get_text(fact, "value"))
			fprintf(lines, "    value of %s in event %lld: %s\n",
				json_get_text_or(fact, "process", ""),
				json_get_integer(fact, "event"), json_get_text(fact, "value"));
	}
	draft_print_translated(&draft, text_stream_open(&translated), report->from_zero);
	print_draft(out, report, &translated);
}

/* `used` is the number of words so far. The short report has the last lines that fit. */
static void print_excerpt(FILE *out, const struct run_report *report, const json_t *verdict,
			  size_t used)
{
	const json_t *excerpt = json_object_get(json_object_get(verdict, "violation"), "led_to");
	const json_t *stall = json_object_get(verdict, "stall");
	size_t first = report->is_verbose ? 0 : json_array_size(excerpt);
	struct text_stream draft, translated;
	FILE *lines = text_stream_open(&draft);

	for (; first > 0 && !stall; first--) {
		used += count_words(json_string_value(json_array_get(excerpt, first - 1)));
		if (used > EVIDENCE_WORDS)
			break;
	}
	if (first < json_array_size(excerpt))
		fprintf(lines, "%s%s:\n",
			json_object_get(stall, "unanswered")
				? "messages of the unanswered operation"
			: stall ? "last messages between the nodes"
				: "events that led to it",
			first ? " (`run --verbose` adds earlier ones)" : "");
	for (size_t i = first; json_is_string(json_array_get(excerpt, i)); i++)
		fprintf(lines, "| %s\n", json_string_value(json_array_get(excerpt, i)));
	draft_print_translated(&draft, text_stream_open(&translated), report->from_zero);
	print_draft(out, report, &translated);
}

static void print_explanation(FILE *out, const struct run_report *report, const json_t *verdict)
{
	const json_t *violation = json_object_get(verdict, "violation");
	json_t *story = json_object_get(verdict, "story");
	const char *guard = json_get_text(verdict, "broken_guard");
	const bool has_story = story_suffices(report, verdict);
	struct text_stream all, draft;
	FILE *lines = text_stream_open(&all);

	if (guard && json_is_object(violation)) {
		fprintf(text_stream_open(&draft), "broken guard: %s", guard);
		print_draft(lines, report, &draft);
		json_object_del(story, "broken_guard");
	}
	print_state(lines, report, verdict);
	if (!has_story)
		json_object_del(story, "steps");
	story_print(lines, story, report->is_verbose ? STORY_FULL : STORY_BRIEF, report->margin,
		    report->from_zero);
	program_errors_print(text_stream_open(&draft), report->folder, report->from_zero,
			     report->is_verbose);
	print_draft(lines, report, &draft);
	char *text = text_stream_close(&all);

	fputs(text, out);
	if (!has_story)
		print_excerpt(out, report, verdict,
			      count_words(text) +
				      count_words(json_get_text(violation, "sentence")));
	free(text);
}

static void print_path(FILE *out, const struct run_report *report, const char *label,
		       const char *file)
{
	char *path = text_printf("%s/%s", report->folder, file);

	if (access(path, F_OK) == 0)
		fprintf(out, "%s%s: %s\n", report->margin, label, path);
	free(path);
}

static void print_paths(FILE *out, const struct run_report *report, const json_t *verdict)
{
	const json_t *spans = json_object_get(verdict, "trace_events");
	struct text_stream draft;
	FILE *note = text_stream_open(&draft);

	if (report->from_zero)
		fprintf(out,
			"%snames: the program's n0 is n1 in the scenario, the viewer and JSON "
			"files\n",
			report->margin);
	print_path(out, report, "viewer", VIEWER_FILE);
	print_path(out, report, "program output", EXTERNAL_OUTPUT_FILE);
	print_path(out, report, "bug report", REPORT_PAGE);
	if (json_is_object(json_object_get(verdict, "violation")))
		print_path(out, report, "trace", "trace.txt");
	if (spans) {
		fputs("partial trace: the run is too long, so the trace and the viewer keep ",
		      note);
		trace_plan_print(spans, note);
		fputs(". For all events, add --trace to the command that reproduces the run.",
		      note);
	}
	print_draft(out, report, &draft);
}

void run_report_print(FILE *out, const struct run_report *report)
{
	json_t *verdict = verdict_of(report->folder);
	const json_t *violation = json_object_get(verdict, "violation");
	struct finding_key key = {0};

	finding_key_parse(&key, json_get_text_or(verdict, "finding", ""));
	const bool is_stuck = !json_is_object(violation) ||
			      rule_table[rule_find(key.rule, strlen(key.rule))].is_liveness;

	/* The files do not describe a repetition, as the message says. */
	if (!json_is_true(json_object_get(violation, "in_repetition"))) {
		print_explanation(out, report, verdict);
		if (is_stuck && !report->omits_tasks)
			blocked_tasks_print(out, report->margin, report->folder);
		print_paths(out, report, verdict);
	}
	json_decref(verdict);
}
