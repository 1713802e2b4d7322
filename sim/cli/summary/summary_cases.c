/*
 * What a CI shows of a campaign: a suite a scenario, a case each expectation, however many seeds
 * there were. So the list is as long tomorrow, and who looks sees what fails that did not fail
 * before. With whatever fails stands all that a person would have been told.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/summary/summary.h"
#include "sim/results/formats/writers.h"

static char *text_of(const struct scenario *scenario, const struct campaign_options *options,
		     const struct campaign *campaign)
{
	struct text_stream stream;
	char *reason = summary_reason(scenario, options, campaign);

	summary_print(text_stream_open(&stream), scenario, options, campaign, SUMMARY_FAILURES);
	text_row(stream.out, "verdict", reason);
	free(reason);
	return text_stream_close(&stream);
}

static enum case_outcome add_expectation(struct reports *reports, const struct scenario *scenario,
					 const struct campaign_options *options,
					 const struct campaign *campaign, unsigned i,
					 const char *text)
{
	static const enum case_outcome outcomes[] = {[MET] = CASE_HELD,
						     [NOT_JUDGED] = CASE_SKIPPED,
						     [UNSETTLED] = CASE_INCONCLUSIVE,
						     [UNMET] = CASE_FAILED};
	const struct expectation expect = judged_expectation(scenario, i);
	enum case_outcome outcome = outcomes[expectation_over_all(scenario, campaign, i)];
	char name[EXPECTATION_TEXT_MAX], because[BECAUSE_MAX];

	reports_add(reports, &(struct one_case){
				     .group = options->place,
				     .name = expectation_text(&expect, name),
				     .outcome = outcome,
				     .message = expectation_because(scenario, campaign, i, because),
				     .text = outcome > CASE_SKIPPED ? text : NULL});
	return outcome;
}

/* Whatever went wrong that no expectation tells, `worst` of which is the worst. */
static enum case_outcome outcome_of_runs(const struct campaign *campaign, enum case_outcome worst)
{
	if (campaign->died || campaign->out_of_memory || !campaign->runs)
		return CASE_ERROR;
	switch (campaign->status) {
	case STATUS_HELD: return CASE_HELD;
	case STATUS_VIOLATED: return worst < CASE_FAILED ? CASE_FAILED : CASE_HELD;
	case STATUS_INCONCLUSIVE: return worst < CASE_INCONCLUSIVE ? CASE_INCONCLUSIVE : CASE_HELD;
	default: return CASE_ERROR;
	}
}

void summary_cases(struct reports *reports, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign)
{
	char *text = campaign->status == STATUS_HELD ? NULL : text_of(scenario, options, campaign);
	enum case_outcome worst = CASE_HELD;

	for (unsigned i = 0; i < scenario->expectation_count && campaign->died < campaign->runs;
	     i++) {
		enum case_outcome outcome = add_expectation(reports, scenario, options, campaign, i,
							    text);

		worst = outcome > worst ? outcome : worst;
	}
	enum case_outcome outcome = outcome_of_runs(campaign, worst);
	const struct noted *noted = outcome != CASE_HELD && campaign->noted_count ? campaign->noted
										  : NULL;

	if (outcome == CASE_ERROR)
		reports_add_trouble(reports, options->place, campaign->status, campaign->simulated);
	else
		reports_add(reports,
			    &(struct one_case){
				    .group = options->place,
				    .name = RUNS_CASE,
				    .outcome = outcome,
				    .message = noted ? record_reason(scenario, &noted->record) : "",
				    .text = outcome != CASE_HELD ? text : NULL,
				    .simulated = campaign->simulated});
	if (campaign->nearby.is_doubtful) {
		struct text conditions = {0};

		obligations_describe_conditions(&campaign->obligations, true, &conditions);
		reports_add(reports, &(struct one_case){.group = options->place,
							.name = "nearby runs",
							.outcome = CASE_SKIPPED,
							.message = conditions.bytes});
		free(conditions.bytes);
	}
	const struct tolerated *tolerated = &campaign->tolerated;

	for (unsigned i = 0; i < tolerated->known_count; i++)
		reports_add(reports, &(struct one_case){options->place, tolerated->known[i].id,
							CASE_SKIPPED, .message = "known"});
	if (tolerated->excluded[0])
		reports_add(reports, &(struct one_case){options->place, "excluded", CASE_SKIPPED,
							.message = tolerated->excluded});
	free(text);
}
