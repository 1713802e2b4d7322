/*
 * The text summary of a campaign: the verdict, each failure with the command that reproduces it,
 * and then the totals over all runs.
 */
#include "sim/cli/print/summary.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/print/summary_parts.h"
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

json_t *verdict_of(const char *folder)
{
	char path[FOLDER_BEFORE_MAX + 16];

	snprintf(path, sizeof(path), "%s/verdict.json", folder);
	return json_load_file(path, 0, NULL);
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* For an expected violation that was not found: names the checkers that were violated instead. */
static void print_other_checkers(FILE *out, const struct campaign *campaign)
{
	const char *before = "  violated instead: ";
	struct text_stream draft;
	FILE *text = text_stream_open(&draft);

	for (unsigned i = 0; i < judge_count; i++) {
		uint64_t runs = campaign->verdicts[i][VIOLATED];

		if (!runs)
			continue;
		fprintf(text, "%s%s in %" PRIu64 " run%s", before, judges[i].name, runs,
			plural(runs));
		before = ", ";
	}
	fputs(before[0] == ',' ? "\n" : "  no checker reported a violation\n", text);
	if (campaign->excused)
		fprintf(text,
			"  %" PRIu64
			" run%s had a violation outside the protocol's fault model. To "
			"count it, set `beyond_model: true` and name one of the unknown checkers "
			"below in `of`.\n",
			campaign->excused, plural(campaign->excused));
	draft_print(&draft, out, DETAIL_INDENT);
}

static const char *headline(const struct scenario *scenario, const struct campaign *campaign)
{
	if (external_error_status() == STATUS_UNUSABLE)
		return "ERROR in the external program";
	/* A write error has been reported already, and does not change the verdict. */
	switch (campaign->status == STATUS_UNUSABLE ? campaign->verdict : campaign->status) {
	case STATUS_HELD:
		if (scenario_hunts(scenario))
			return "violation found, as expected";
		if (campaign->tolerated.excluded[0])
			return "passes, because the fault model now excludes this finding";
		if (campaign->tolerated.known_count)
			return "no new findings";
		if (campaign->cut_short)
			return scenario->step_count ? "holds for the steps that were taken"
						    : "holds up to the --until limit";
		return scenario_buggy(scenario) ? "holds; the planted bug was not detected"
						: "holds";
	case STATUS_VIOLATED:
		if (scenario_hunts(scenario))
			return "EXPECTED VIOLATION NOT FOUND";
		return campaign->violated ? "VIOLATED" : "UNMET";
	case STATUS_INCONCLUSIVE: return "INCONCLUSIVE";
	case STATUS_INTERRUPTED: return "interrupted; finished results are kept";
	case STATUS_DEFECT: return "INTERNAL ERROR in Ordeal";
	default: return "";
	}
}

static void print_unmet_obligations(FILE *out, const struct campaign *campaign)
{
	const struct obligation *unmet = NULL;
	char reason[OBLIGATION_TEXT_MAX];

	while ((unmet = campaign_unmet_obligation(campaign, unmet))) {
		obligation_reason(unmet, reason, sizeof(reason));
		text_wrap(out, (unsigned)fprintf(out, "  "), 4, reason);
	}
}

static void print_tolerated(FILE *out, const struct campaign_options *options,
			    const struct tolerated *tolerated)
{
	if (tolerated->excluded[0])
		print_row(out, "excluded:", "%s", tolerated->excluded);
	for (unsigned i = 0; i < tolerated->known_count; i++) {
		const struct known_runs *known = &tolerated->known[i];
		char *command = again_text(options, known->seed);

		fprintf(out, "  known:         %s, in %" PRIu64 " run%s\n    reproduce: %s\n",
			known->id, known->runs, plural(known->runs), command);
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
	rule_advice_print_command(out, "  explain:       ", topic.name, &campaign->obligations);
}

void summary_print(FILE *out, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign,
		   enum summary_detail detail)
{
	if (campaign->runs == 0 ||
	    (detail == SUMMARY_FAILURES && campaign->status == STATUS_HELD &&
	     !campaign->nearby.is_doubtful && !campaign->tolerated.excluded[0]))
		return;
	text_wrap(out, (unsigned)fprintf(out, "%s: ", scenario->name), 2,
		  headline(scenario, campaign));
	if (campaign->status == STATUS_VIOLATED && scenario_hunts(scenario))
		print_other_checkers(out, campaign);
	print_failures(out, scenario, options, campaign, detail);
	if (external_error_status()) /* The totals of an aborted run would suggest a result. */
		return;
	print_unmet_obligations(out, campaign);
	if (detail == SUMMARY_VERBOSE && scenario->shows && scenario->shows[0])
		print_row(out, "scenario:", "%s", scenario->shows);
	print_tolerated(out, options, &campaign->tolerated);
	if (detail == SUMMARY_VERBOSE || (detail == SUMMARY_CONCISE && !campaign->violated))
		print_setup(out, scenario, options, campaign);
	print_runs(out, options, campaign);
	if (campaign->died < campaign->runs) {
		struct text_stream totals;

		print_totals(text_stream_open(&totals), scenario, options, campaign, detail);
		draft_print_translated(&totals, out, summary_counts_from_zero(scenario));
	}
	print_files(out, options, campaign);
	if (options->inspect || options->cores)
		print_inspection(out, options, campaign);
	print_explain_command(out, scenario, campaign);
	fputc('\n', out);
}
