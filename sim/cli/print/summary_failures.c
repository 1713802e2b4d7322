/* The failures in the text summary, each with its evidence and the command that reproduces it. */
#include "sim/cli/print/summary_parts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/blocked_tasks.h"
#include "sim/external/external.h"
#include "sim/results/formats/program_errors.h"
#include "sim/results/formats/stall.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/report/report.h"
#include "sim/results/story/story.h"

static void print_values(FILE *out, const json_t *facts)
{
	for (size_t i = 0; i < json_array_size(facts); i++) {
		const json_t *fact = json_array_get(facts, i);
		const char *value = json_string_value(json_object_get(fact, "value"));

		if (value)
			fprintf(out, "    value of %s in event %lld: %s\n",
				json_string_value(json_object_get(fact, "process")),
				(long long)json_integer_value(json_object_get(fact, "event")),
				value);
	}
}

/* Prints the stalled operations, the values and the story of the run's verdict.json. If the story
 * does not suffice, the trace lines take its place. */
static void print_events(FILE *out, const char *folder, const struct check_result *check,
			 const struct scenario *scenario, enum story_length length)
{
	const bool from_zero = summary_counts_from_zero(scenario);
	json_t *verdict = verdict_of(folder);
	json_t *story = json_object_get(verdict, "story");
	const bool violated = check->violated,
		   has_story = story_replaces_excerpt(story, scenario, check);
	const json_t *stall = json_object_get(verdict, "stall");
	json_t *waiting = json_object_get(stall, "waiting");
	const json_t *violation = json_object_get(verdict, "violation");
	const json_t *lines = has_story ? NULL : json_object_get(violation, "led_to");
	struct text_stream draft, part;
	FILE *events = text_stream_open(&draft), *named = text_stream_open(&part);

	if (violated) /* print_cause() has printed it. */
		json_object_del(story, "broken_guard");
	while (has_story && length == STORY_BRIEF && json_array_size(waiting) > 1)
		json_array_remove(waiting, 1);
	if (stall)
		stall_print(named, stall, !json_array_size(json_object_get(story, "waits")));
	if (violated)
		print_values(named, json_object_get(violation, "facts"));
	draft_print_translated(&part, events, from_zero);
	if (has_story || !json_array_size(json_object_get(story, "steps")))
		story_print(events, story, length, "    ", from_zero);
	if (violated && json_array_size(lines))
		fprintf(events, "    %s:\n",
			json_object_get(stall, "unanswered")
				? "messages of the unanswered operation"
			: stall ? "last messages between the nodes"
				: "events that led to it");
	named = text_stream_open(&part);
	for (size_t i = 0; violated && i < json_array_size(lines); i++)
		fprintf(named, "    | %s\n", json_string_value(json_array_get(lines, i)));
	draft_print_translated(&part, events, from_zero);
	draft_print(&draft, out, TRACE_INDENT);
	json_decref(verdict);
}

static void print_program_errors(FILE *out, const struct campaign_options *options,
				 const struct noted *noted, bool from_zero)
{
	char folder[FOLDER_PATH_MAX];
	struct text_stream draft;

	folder_of(folder, options, noted->seed);
	program_errors_print(text_stream_open(&draft), folder, from_zero);
	draft_print(&draft, out, TRACE_INDENT);
}

static void print_trace_limit(FILE *out, const char *folder)
{
	json_t *verdict = verdict_of(folder);
	const json_t *spans = json_object_get(verdict, "trace_events");
	struct text_stream draft;
	FILE *line = text_stream_open(&draft);

	if (spans) {
		fputs("    partial trace: the run is too long, so the trace and the viewer keep ",
		      line);
		trace_plan_print(spans, line);
		fputs(". For all events, add --trace to the command that reproduces the run.",
		      line);
		draft_print(&draft, out, TRACE_INDENT);
	} else {
		free(text_stream_close(&draft));
	}
	json_decref(verdict);
}

static void print_evidence(FILE *out, const struct campaign_options *options,
			   const struct noted *noted, const struct scenario *scenario,
			   enum story_length length)
{
	const struct check_result *check = &noted->record.result.check;
	char folder[FOLDER_PATH_MAX], path[FOLDER_PATH_MAX + 32];

	folder_of(folder, options, noted->seed);
	if (noted->record.result.failed_experiment) /* The files describe only the run itself. */
		return;
	print_events(out, folder, check, scenario, length);
	if (!options->inspect && (!check->violated || rule_table[check->first.rule_id].is_liveness))
		blocked_tasks_print(out, "    ", folder);
	if (summary_counts_from_zero(scenario))
		fputs("    names: the program's n0 is n1 in the scenario, the viewer and JSON "
		      "files\n",
		      out);
	snprintf(path, sizeof(path), "%s/" VIEWER_FILE, folder);
	if (access(path, F_OK) == 0)
		fprintf(out, "    viewer: %s\n", path);
	snprintf(path, sizeof(path), "%s/" EXTERNAL_OUTPUT_FILE, folder);
	if (access(path, F_OK) == 0)
		fprintf(out, "    program output: %s\n", path);
	snprintf(path, sizeof(path), "%s/" REPORT_PAGE, folder);
	if (access(path, F_OK) == 0)
		fprintf(out, "    bug report: %s\n", path);
	if (check->violated)
		fprintf(out, "    trace: %s/trace.txt\n", folder);
	print_trace_limit(out, folder);
	if (!check->violated || check->first.judge != JUDGE_LINEARIZABILITY)
		return;
	snprintf(path, sizeof(path), "%s/history.jsonl", folder);
	fprintf(out, "    conflict: %s check", options->program);
	shell_word(out, path);
	fputc('\n', out);
}

/* Prints the other seeds with the same failure: "same result: seeds 3, 8, 9 and 31 more". */
static void print_alike(FILE *out, const struct campaign *campaign, unsigned first)
{
	uint64_t more = campaign->noted[first].alike - 1;
	const char *before = more == 1 ? "seed " : "seeds ";
	struct text_stream draft;

	if (!more)
		return;
	FILE *line = text_stream_open(&draft);

	fputs("    same result: ", line);
	for (unsigned i = first + 1; i < campaign->noted_count; i++) {
		if (campaign->noted[i].first != first)
			continue;
		fprintf(line, "%s%" PRIu64, before, campaign->noted[i].seed);
		before = ", ";
		more--;
	}
	if (more && before[0] == ',')
		fprintf(line, " and %" PRIu64 " more", more);
	else if (more)
		fprintf(line, "%" PRIu64 " more seed%s", more, plural(more));
	draft_print(&draft, out, DETAIL_INDENT + 2);
}

static void print_cause(FILE *out, const struct scenario *scenario, const struct noted *noted)
{
	const struct check_result *check = &noted->record.result.check;
	const char *verdict = record_verdict(scenario, &noted->record);
	char *reason = node_names_translate(record_reason(scenario, &noted->record),
					    summary_counts_from_zero(scenario));
	int column = fprintf(out, "  seed %" PRIu64 " ", noted->seed);

	if (check->violated) {
		fprintf(out, "violated %s:\n%*s", judges[check->first.judge].name, DETAIL_INDENT,
			"");
		column = DETAIL_INDENT;
	} else if (strcmp(verdict, "unknown") == 0) {
		column += fprintf(out, "inconclusive: ");
	} else {
		column += fprintf(out, "missed an expectation: ");
	}
	text_wrap(out, (unsigned)column, DETAIL_INDENT, reason);
	free(reason);
	if (check->violated && check->broken_guard[0]) {
		column = fprintf(out, "%*sbroken guard: ", DETAIL_INDENT, "");
		text_wrap(out, (unsigned)column, DETAIL_INDENT + 2, check->broken_guard);
	}
}

static void print_failure(FILE *out, const struct scenario *scenario,
			  const struct campaign_options *options, const struct noted *noted)
{
	char *command = again_text(options, noted->seed);
	struct finding_key finding;

	print_cause(out, scenario, noted);
	fprintf(out, "    reproduce: %s\n", command);
	free(command);
	verdict_finding(scenario, &noted->record.result, &finding);
	if (finding.id[0])
		fprintf(out, "    finding: %s\n", finding.id);
}

/* Prints each distinct failure once. Only the first violation comes with its events. */
void print_failures(FILE *out, const struct scenario *scenario,
		    const struct campaign_options *options, const struct campaign *campaign,
		    enum summary_detail detail)
{
	uint64_t all = campaign->violated + campaign->unmet + campaign->unknown, printed = 0;
	bool explained = false;

	for (unsigned i = 0; i < campaign->noted_count; i++) {
		const struct noted *noted = &campaign->noted[i];
		bool violated = noted->record.result.check.violated;

		if (noted->first != i)
			continue;
		print_failure(out, scenario, options, noted);
		print_alike(out, campaign, i);
		if (noted->kept)
			print_program_errors(out, options, noted,
					     summary_counts_from_zero(scenario));
		if (noted->kept && !(violated && explained))
			print_evidence(out, options, noted, scenario,
				       detail == SUMMARY_VERBOSE ? STORY_FULL : STORY_BRIEF);
		explained |= violated;
		printed += noted->alike;
	}
	if (!scenario_hunts(scenario) && all > printed)
		fprintf(out, "  %" PRIu64 " more run%s did not pass; see runs.csv\n", all - printed,
			plural(all - printed));
}

/* Of the run whose folder is worth opening first. */
void print_inspection(FILE *out, const struct campaign_options *options,
		      const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX], path[FOLDER_PATH_MAX + 16], line[INSPECT_LINE_MAX];

	folder_of(folder, options, campaign->latest);
	snprintf(path, sizeof(path), "%s/" INSPECT_FILE, folder);
	FILE *file = fopen(path, "re");
	struct text_stream draft;
	FILE *state = text_stream_open(&draft);

	fprintf(state, "\n  seed %" PRIu64 ":\n", campaign->latest);
	while (file && fgets(line, sizeof(line), file))
		fprintf(state, line[0] == '\n' ? "%s" : "  %s", line);
	if (file)
		fclose(file);
	draft_print(&draft, out, TRACE_INDENT);
}
