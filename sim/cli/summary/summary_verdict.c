/* The reason in the verdict line of one scenario. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/cli/summary/applicable.h"
#include "sim/cli/summary/summary_parts.h"
#include "sim/external/external.h"
#include "sim/results/formats/writers.h"

enum { NAMES_MAX = 3 };

int summary_status(const struct campaign *campaign)
{
	if (external_error_status())
		return external_error_status();
	return campaign->verdict == STATUS_VIOLATED && campaign->status == STATUS_UNUSABLE
		       ? STATUS_VIOLATED
		       : campaign->status;
}

/* Appends "a, b and c", or "a, b, c and 2 more NOUNs". */
static void add_names(struct text *text, char names[][EXPECTATION_TEXT_MAX], unsigned named,
		      unsigned all, const char *noun)
{
	for (unsigned i = 0; i < named; i++)
		text_add(text, "%s%s", !i ? "" : i + 1 == all ? " and " : ", ", names[i]);
	if (named < all)
		text_add(text, "%s%u %s%s%s", named ? " and " : "", all - named,
			 named ? "more " : "", noun, plural(all - named));
}

/* Only an expectation of one word is named. Returns false if none has the outcome. */
static bool add_expectations(struct text *text, const struct scenario *scenario,
			     const struct campaign *campaign, enum fulfilment outcome)
{
	char names[NAMES_MAX + 1][EXPECTATION_TEXT_MAX];
	unsigned named = 0, all = 0;

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation expect = judged_expectation(scenario, i);

		if (expectation_over_all(scenario, campaign, i) != outcome)
			continue;
		all++;
		describe_expectation(&expect, names[named]);
		if (outcome != MET)
			names[named][strcspn(names[named], ":")] = '\0';
		named += named < NAMES_MAX && !strchr(names[named], ' ') &&
			 (outcome != MET || expect.kind != EXPECT_BASELINE);
	}
	text_add(text, "%s", outcome == MET && all && !named ? "met " : "");
	add_names(text, names, named, all, "expectation");
	return all > 0;
}

static void add_runs(struct text *text, const struct campaign *campaign)
{
	if (campaign->runs == 1)
		text_add(text, " in seed %" PRIu64, campaign->first);
	else
		text_add(text, " in %" PRIu64 " runs", campaign->runs);
}

/* Appends "seed 3", or "4 of 10 runs". */
static void add_failed_runs(struct text *text, const struct campaign *campaign, uint64_t failed)
{
	if (campaign->runs == 1)
		text_add(text, "seed %" PRIu64, campaign->first);
	else
		text_add(text, "%" PRIu64 " of %" PRIu64 " runs", failed, campaign->runs);
}

static void add_seeds(struct text *text, const struct campaign *campaign, uint64_t failed)
{
	if (campaign->runs == 1 || failed == campaign->runs || !campaign->noted_count ||
	    campaign->noted[0].alike != failed)
		return;
	text_add(text, " (");
	summary_describe_seeds(campaign, 0, text);
	text_add(text, ")");
}

/* The checker of the first reported violation comes first. */
static void add_violation(struct text *text, const struct campaign *campaign)
{
	char names[NAMES_MAX][EXPECTATION_TEXT_MAX] = {""};
	unsigned first = judge_count, all = 0;

	for (unsigned i = campaign->noted_count; i-- > 0;)
		if (campaign->noted[i].record.result.check.violated)
			first = campaign->noted[i].record.result.check.first.judge;
	if (first < judge_count)
		snprintf(names[all++], sizeof(names[0]), "%s", judges[first].name);
	for (unsigned i = 0; i < judge_count; i++)
		if (campaign->verdicts[i][VIOLATED] && i != first && all++ < NAMES_MAX)
			snprintf(names[all - 1], sizeof(names[0]), "%s", judges[i].name);
	add_failed_runs(text, campaign, campaign->violated);
	text_add(text, " violated ");
	add_names(text, names, all < NAMES_MAX ? all : NAMES_MAX, all, "checker");
	add_seeds(text, campaign, campaign->violated);
}

static void add_checker_count(struct text *text, const struct scenario *scenario,
			      const struct campaign *campaign)
{
	unsigned exercised = 0, applicable = 0;

	for (unsigned i = 0; i < judge_count; i++) {
		exercised += judge_over_all(campaign, i) == HOLDS;
		applicable += judge_over_all(campaign, i) != NOT_EXERCISED ||
			      applicable_checker(scenario, i);
	}
	text_add(text, " (%u checker%s", exercised, plural(exercised));
	if (applicable > exercised)
		text_add(text, "; %u more had nothing to check", applicable - exercised);
	text_add(text, ")");
}

static void add_base_runs(struct text *text, const struct tolerated *tolerated)
{
	uint64_t runs = 0;

	for (unsigned i = 0; i < tolerated->known_count; i++)
		runs += finding_is_of_base(tolerated->known[i].id) ? tolerated->known[i].runs : 0;
	if (runs)
		text_add(text, "; the base's own failures left %" PRIu64 " untested", runs);
}

static void explain_pass(struct text *text, const struct scenario *scenario,
			 const struct campaign_options *options, const struct campaign *campaign)
{
	if (scenario_hunts(scenario) && campaign->violated) {
		add_violation(text, campaign);
		text_add(text, ", as expected");
	} else if (scenario_hunts(scenario)) {
		add_failed_runs(text, campaign, campaign->unmet);
		text_add(text, " failed, as expected");
	} else if (campaign->tolerated.excluded[0]) {
		text_add(text, scenario->base.is_missing
				       ? "this finding is excluded, because its base is missing"
				       : "the fault model now excludes this finding");
	} else if (campaign->tolerated.known_count) {
		text_add(text, "no new findings");
		add_runs(text, campaign);
		add_base_runs(text, &campaign->tolerated);
	} else if (campaign->cut_short) {
		text_add(text, "no violation %s%s",
			 options->until_text ? "up to --until " : "in the steps that were taken",
			 options->until_text ? options->until_text : "");
	} else {
		if (!add_expectations(text, scenario, campaign, MET))
			text_add(text, "no violation");
		add_runs(text, campaign);
		add_checker_count(text, scenario, campaign);
	}
}

static void explain_failure(struct text *text, const struct scenario *scenario,
			    const struct campaign *campaign)
{
	if (scenario_hunts(scenario)) {
		text_add(text, "the expected violation was not found");
		add_runs(text, campaign);
	} else if (campaign->violated) {
		add_violation(text, campaign);
	} else {
		if (campaign->unmet)
			add_failed_runs(text, campaign, campaign->unmet);
		text_add(text, "%s missed the expectation ", campaign->unmet ? "" : "the runs");
		add_expectations(text, scenario, campaign, UNMET);
		add_seeds(text, campaign, campaign->unmet);
	}
}

static bool has_outdated_baseline(const struct scenario *scenario, const struct campaign *campaign)
{
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == EXPECT_BASELINE &&
		    expectation_over_all(scenario, campaign, i) == UNSETTLED)
			return true;
	return false;
}

static void explain_doubt(struct text *text, const struct scenario *scenario,
			  const struct campaign *campaign)
{
	const struct obligation *unmet = campaign_unmet_obligation(campaign, NULL);

	if (campaign->unknown || campaign->died) {
		add_failed_runs(text, campaign, campaign->unknown + campaign->died);
		text_add(text, " %s",
			 campaign->unknown ? "could not be checked completely" : "died");
		add_seeds(text, campaign, campaign->unknown + campaign->died);
		if (campaign->unknown && campaign->noted_count &&
		    campaign->noted[0].record.result.reason_id[0])
			text_add(text, ": %s", campaign->noted[0].record.result.reason_id);
	} else if (campaign->out_of_memory) {
		text_add(text, "memory ran out");
	} else if (unmet) {
		text_add(text, "no run had the required evidence (%s)",
			 obligation_names[unmet->kind]);
	} else if (has_outdated_baseline(scenario, campaign)) {
		text_add(text, "some metrics were not compared with the baseline; save it again "
			       "on the last good commit");
	} else {
		text_add(text, "%" PRIu64 " run%s finished without a verdict", campaign->runs,
			 plural(campaign->runs));
	}
}

char *summary_reason(const struct scenario *scenario, const struct campaign_options *options,
		     const struct campaign *campaign)
{
	struct text text = {0};

	if (external_error_status())
		text_add(&text, "the external program could not be tested");
	else if (campaign->verdict == STATUS_VIOLATED &&
		 !(scenario_hunts(scenario) && campaign->status == STATUS_INTERRUPTED))
		explain_failure(&text, scenario, campaign);
	else if (campaign->status == STATUS_INTERRUPTED)
		text_add(&text, "the results of %" PRIu64 " finished run%s are kept",
			 campaign->runs, plural(campaign->runs));
	else if (campaign->verdict == STATUS_HELD &&
		 (campaign->status == STATUS_HELD || campaign->status == STATUS_UNUSABLE) &&
		 campaign->runs)
		explain_pass(&text, scenario, options, campaign);
	else
		explain_doubt(&text, scenario, campaign);
	if (scenario->base.is_same_build)
		text_add(&text, "; without a base, each upgrade restarted the same build");
	return text.bytes;
}
