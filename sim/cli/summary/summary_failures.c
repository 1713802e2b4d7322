/* The failures in the text summary, each with its evidence and the command that reproduces it. */
#include "sim/cli/summary/summary_parts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/cli/args/cli.h"
#include "sim/results/formats/writers.h"

void summary_describe_seeds(const struct campaign *campaign, unsigned first, struct text *text)
{
	enum { SEEDS_NAMED_MAX = 5 };
	const uint64_t all = campaign->noted[first].alike;
	uint64_t named = 0;

	text_add(text, "seed%s", plural(all));
	for (unsigned i = first; i < campaign->noted_count && named < SEEDS_NAMED_MAX; i++)
		if (campaign->noted[i].first == first)
			text_add(text, "%s %" PRIu64, named++ ? "," : "", campaign->noted[i].seed);
	if (named < all)
		text_add(text, " and %" PRIu64 " more", all - named);
}

static void print_conflict(FILE *out, const struct campaign_options *options,
			   const struct run_result *result, const char *folder)
{
	char path[FOLDER_PATH_MAX + 32];

	if (!result->check.violated || result->check.first.judge != JUDGE_LINEARIZABILITY ||
	    result->failed_experiment)
		return;
	snprintf(path, sizeof(path), "%s/history.jsonl", folder);
	text_label(out, "conflict");
	fprintf(out, "%s check", options->program);
	shell_word(out, path);
	fputc('\n', out);
}

/* The verdict names the seeds of the only failure. */
static bool has_several_failures(const struct campaign *campaign)
{
	for (unsigned i = 1; i < campaign->noted_count; i++)
		if (campaign->noted[i].first == i)
			return true;
	return false;
}

static void print_failure(FILE *out, const struct scenario *scenario,
			  const struct campaign_options *options, const struct campaign *campaign,
			  unsigned index, struct run_report report)
{
	const struct noted *noted = &campaign->noted[index];
	const struct run_result *result = &noted->record.result;
	const bool is_unmet = !result->check.violated &&
			      strcmp(record_verdict(scenario, &noted->record), "unknown") != 0;
	char folder[FOLDER_PATH_MAX], *command = again_text(options, noted->seed);
	struct finding_key finding;
	struct text seeds = {0};

	folder_of(folder, options, noted->seed);
	report.folder = noted->kept ? folder : NULL;
	report.message = record_reason(scenario, &noted->record);
	/* The row of an unmet expectation has the reason of its worst run. */
	if (!is_unmet || summary_starts_with_failures(scenario, campaign, report.is_verbose))
		run_report_print(out, &report);
	verdict_finding(scenario, result, &finding);
	if (finding.id[0])
		print_unwrapped_row(out, "finding", "%s", finding.id);
	summary_describe_seeds(campaign, index, &seeds);
	if (has_several_failures(campaign))
		text_row(out, "seen in", seeds.bytes);
	print_unwrapped_row(out, "reproduce", "%s", command);
	run_report_print_paths(out, &report);
	if (report.is_verbose && noted->kept)
		print_conflict(out, options, result, folder);
	free(seeds.bytes);
	free(command);
}

/* Prints each distinct failure once. Only the first violation comes with its evidence, except for a
 * black box, whose log is the main clue. */
void print_failures(FILE *out, const struct scenario *scenario,
		    const struct campaign_options *options, const struct campaign *campaign,
		    enum summary_detail detail)
{
	uint64_t all = campaign->violated + campaign->unmet + campaign->unknown, printed = 0;
	struct run_report report = {.from_zero = summary_counts_from_zero(scenario),
				    .is_program = scenario->traits.out_of_process,
				    .is_verbose = detail == SUMMARY_VERBOSE,
				    .omits_tasks = options->inspect != 0};
	bool explained = false;

	for (unsigned i = 0; i < campaign->noted_count; i++) {
		const bool violated = campaign->noted[i].record.result.check.violated;

		if (campaign->noted[i].first != i)
			continue;
		fputs(printed ? "\n" : "", out);
		report.omits_steps = violated && explained && !scenario->traits.black_box;
		print_failure(out, scenario, options, campaign, i, report);
		explained |= violated;
		printed += campaign->noted[i].alike;
	}
	if (!scenario_hunts(scenario) && all > printed)
		print_row(out, "other runs", "%" PRIu64 " more did not pass; see runs.csv",
			  all - printed);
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
