/* The failures in the text summary, each with its evidence and the command that reproduces it. */
#include "sim/cli/print/summary_parts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/cli/args/cli.h"
#include "sim/results/formats/writers.h"

static void print_evidence(FILE *out, const struct campaign_options *options,
			   const struct noted *noted, const struct scenario *scenario, bool verbose)
{
	const struct run_result *result = &noted->record.result;
	char folder[FOLDER_PATH_MAX], path[FOLDER_PATH_MAX + 32];

	folder_of(folder, options, noted->seed);
	run_report_print(out,
			 &(struct run_report){folder, "    ", summary_counts_from_zero(scenario),
					      scenario->traits.out_of_process, verbose,
					      options->inspect != 0});
	if (!result->check.violated || result->check.first.judge != JUDGE_LINEARIZABILITY ||
	    result->failed_experiment)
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

/* Prints each distinct failure once. Only the first violation comes with its evidence, except for a
 * black box, whose log is the main clue. */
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
		if (noted->kept && !(violated && explained && !scenario->traits.black_box))
			print_evidence(out, options, noted, scenario, detail == SUMMARY_VERBOSE);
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
