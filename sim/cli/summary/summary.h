/* What a person reads of a campaign, what a program does, and what a CI. */
#ifndef SIM_CLI_SUMMARY_H
#define SIM_CLI_SUMMARY_H

#include <jansson.h>

#include "sim/cli/print/reports.h"
#include "sim/search/campaign.h"

enum summary_detail {
	SUMMARY_FAILURES, /* Nothing for a scenario that passed, and no metrics. */
	SUMMARY_CONCISE,
	SUMMARY_VERBOSE /* Also the setup, the full stories, each expectation and checker, and all
			   counts. */
};

/* Prints a heading, the failures and the totals, but not the verdict. Medians come from the
 * options' tally. */
void summary_print(FILE *, const struct scenario *, const struct campaign_options *,
		   const struct campaign *, enum summary_detail);
/* Returns true if summary_print() prints nothing. */
bool summary_is_silent(const struct campaign *campaign, enum summary_detail detail);
/* summary_verdict.c: returns the enum exit_status that the verdict line shows. An error in writing
 * the results does not hide a failure. */
int summary_status(const struct campaign *campaign);
/* Returns the reason for that line, which the caller frees. */
char *summary_reason(const struct scenario *scenario, const struct campaign_options *options,
		     const struct campaign *campaign);
/* summary_json.c: of one file. */
json_t *summary_json(const struct scenario *, const struct campaign_options *,
		     const struct campaign *);
/* summary_cases.c: a case each expectation, and one for the runs themselves. */
void summary_cases(struct reports *, const struct scenario *, const struct campaign_options *,
		   const struct campaign *);

/* ---- What they all tell ---------------------------------------------------------------------- */

void folder_of(char folder[FOLDER_PATH_MAX], const struct campaign_options *, uint64_t seed);
/* The command that gives a run again, the way this one was called. Malloced. */
char *again_text(const struct campaign_options *, uint64_t seed);
/* Returns whether the scenario's program calls its first node n0. Printed text then does too. */
bool summary_counts_from_zero(const struct scenario *);
enum fulfilment expectation_over_all(const struct scenario *, const struct campaign *, unsigned i);
/* "99.2% succeeded (at worst, seed 7)", or ""; into `text`, which is returned. */
enum { BECAUSE_MAX = BASELINE_WHY_MAX + 40 };
const char *expectation_because(const struct scenario *, const struct campaign *, unsigned i,
				char text[BECAUSE_MAX]);
/* The worst that a judge said, but `holds` where it saw something at least once. */
enum verdict judge_over_all(const struct campaign *, unsigned judge);

#endif
