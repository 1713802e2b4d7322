/*
 * The text summary of a campaign: the experiment, each failure with the command that reproduces it,
 * and then the totals over all runs.
 */
#include "sim/cli/summary/summary.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/summary/summary_parts.h"
#include "sim/external/external.h"

void folder_of(char folder[FOLDER_PATH_MAX], const struct campaign_options *options, uint64_t seed)
{
	snprintf(folder, FOLDER_PATH_MAX, "%s/%s/seed-%" PRIu64, options->out, options->place,
		 seed);
}

char *again_text(const struct campaign_options *options, uint64_t seed)
{
	return text_printf("%s%s --seed %" PRIu64, options->program,
			   options->replay + strlen("ordeal"), seed);
}

bool summary_counts_from_zero(const struct scenario *scenario)
{
	return scenario->traits.numbered_from_zero;
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* For an expected violation that was not found: names the checkers that were violated instead. */
static void print_other_checkers(FILE *out, const struct campaign *campaign)
{
	const char *before = "";
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	for (unsigned i = 0; i < judge_count; i++) {
		uint64_t runs = campaign->verdicts[i][VIOLATED];

		if (!runs)
			continue;
		fprintf(row, "%s%s in %" PRIu64 " run%s", before, judges[i].name, runs,
			plural(runs));
		before = ", ";
	}
	draft_print_row(&draft, out, "violated");
	if (campaign->excused)
		print_row(out, "excused",
			  "%" PRIu64
			  " run%s had a violation outside the protocol's fault model. To "
			  "count it, set `beyond_model: true` and name one of the unknown checkers "
			  "in `of`.",
			  campaign->excused, plural(campaign->excused));
}

static void print_unmet_obligations(FILE *out, const struct campaign *campaign)
{
	const struct obligation *unmet = NULL;
	char reason[OBLIGATION_TEXT_MAX];

	while ((unmet = campaign_unmet_obligation(campaign, unmet))) {
		obligation_reason(unmet, reason, sizeof(reason));
		text_row(out, "inconclusive", reason);
	}
}

static void print_tolerated(FILE *out, const struct campaign_options *options,
			    const struct tolerated *tolerated)
{
	if (tolerated->excluded[0])
		print_row(out, "excluded", "%s", tolerated->excluded);
	for (unsigned i = 0; i < tolerated->known_count; i++) {
		const struct known_runs *known = &tolerated->known[i];
		char *command = again_text(options, known->seed);

		print_tolerated_row(out, known->id, known->runs);
		print_unwrapped_row(out, "reproduce", "%s", command);
		free(command);
	}
}

static void print_explain_command(FILE *out, const struct scenario *scenario,
				  const struct campaign *campaign)
{
	const struct obligation *unmet = campaign_unmet_obligation(campaign, NULL);
	struct advice_topic topic = {0};
	struct finding_key finding;

	if (campaign->status == STATUS_VIOLATED && scenario_hunts(scenario))
		rule_advice_offer(&topic, STATUS_VIOLATED, "expect.violation");
	for (unsigned i = 0; i < campaign->noted_count; i++) {
		const struct run_result *result = &campaign->noted[i].record.result;

		verdict_finding(scenario, result, &finding);
		rule_advice_offer(&topic, result->check.violated ? STATUS_VIOLATED : STATUS_HELD,
				  finding.id);
	}
	if (campaign->status == STATUS_VIOLATED)
		rule_advice_offer(&topic, STATUS_VIOLATED, "unmet");
	rule_advice_offer(&topic, STATUS_INCONCLUSIVE, campaign->died ? "died" : "");
	rule_advice_offer(&topic, STATUS_HELD, unmet ? obligation_names[unmet->kind] : "");
	rule_advice_offer(&topic, STATUS_HELD,
			  campaign->status == STATUS_INCONCLUSIVE ? FINDING_INCONCLUSIVE : "");
	rule_advice_print_command(out, topic.name, &campaign->obligations);
}

bool summary_starts_with_failures(const struct scenario *scenario, const struct campaign *campaign,
				  bool verbose)
{
	return verbose || campaign->violated || campaign->unknown || scenario_hunts(scenario) ||
	       external_error_status();
}

bool summary_is_silent(const struct campaign *campaign, enum summary_detail detail)
{
	return campaign->runs == 0 ||
	       (detail == SUMMARY_FAILURES && campaign->status == STATUS_HELD &&
		!campaign->nearby.is_doubtful && !campaign->tolerated.excluded[0]);
}

void summary_print(FILE *out, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign,
		   enum summary_detail detail)
{
	const bool verbose = detail == SUMMARY_VERBOSE;
	const bool starts_with_failures = summary_starts_with_failures(scenario, campaign, verbose);

	if (summary_is_silent(campaign, detail))
		return;
	struct text_stream rest; /* A failure follows the first line at once. */

	summary_print_heading(out, text_stream_open(&rest), scenario, verbose);
	if (starts_with_failures)
		print_failures(out, scenario, options, campaign, detail);
	text_stream_close(&rest);
	if (verbose || !campaign->violated) /* Else `reproduce` has the file and the options. */
		fputs(rest.text, out);
	free(rest.text);
	if (external_error_status()) /* The totals of an aborted run would suggest a result. */
		return;
	if (campaign->status == STATUS_VIOLATED && scenario_hunts(scenario))
		print_other_checkers(out, campaign);
	if (campaign->status == STATUS_HELD && scenario_buggy(scenario) &&
	    !scenario_hunts(scenario) && !campaign->tolerated.runs && !campaign->cut_short)
		text_row(out, "warning", "the planted bug was not detected");
	print_unmet_obligations(out, campaign);
	if (verbose && scenario->shows && scenario->shows[0])
		text_row(out, "scenario", scenario->shows);
	print_tolerated(out, options, &campaign->tolerated);
	if (verbose || (detail == SUMMARY_CONCISE && !campaign->violated))
		print_setup(out, scenario, options, campaign, verbose);
	print_runs(out, options, campaign, verbose);
	if (campaign->died < campaign->runs) {
		struct text_stream totals;

		print_totals(text_stream_open(&totals), scenario, options, campaign, detail);
		draft_print_translated(&totals, out, summary_counts_from_zero(scenario));
	}
	if (!starts_with_failures)
		print_failures(out, scenario, options, campaign, detail);
	print_files(out, options, campaign, detail);
	if (options->inspect || options->cores)
		print_inspection(out, options, campaign);
	print_explain_command(out, scenario, campaign);
}
