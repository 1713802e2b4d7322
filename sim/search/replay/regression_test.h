/* Runs a saved finding as a regression test: its recorded run, and then nearby and wider runs. */
#ifndef SIM_SEARCH_REPLAY_REGRESSION_TEST_H
#define SIM_SEARCH_REPLAY_REGRESSION_TEST_H

#include "sim/scenario/setting.h"
#include "sim/search/campaign.h"
#include "sim/search/database/known.h"

/* Like campaign_run(). If `options` selects only the recorded run of a saved finding, and that has
 * no violation, this tries the other runs in order. `campaign` then describes the run that fails
 * the test, or else the recorded run. `set` has the settings with which `scenario` was read.
 * `known` may be NULL. Returns NULL, or the scenario of that run if it is a wider one; the caller
 * frees it. */
struct scenario *regression_test_run(const struct scenario *scenario,
				     const struct campaign_options *options,
				     const struct setting_list *set, struct known_findings *known,
				     struct campaign *campaign);

/* Returns whether the run has a violation, but not the finding `id`. Such a run does not show
 * whether that finding is fixed. If so, sets `other` to the run's finding. */
bool regression_test_met_other(const char *id, const struct scenario *scenario,
			       const struct run_result *result, struct finding_key *other);

/* Returns whether the campaign's only run has failed with a finding of the base alone. */
bool regression_test_met_base(const struct campaign *campaign);

#endif
