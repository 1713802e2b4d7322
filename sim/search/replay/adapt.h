/*
 * Adapts a saved finding to the present declarations of its system. A search chose the faults and
 * the size of the finding, so the finding must not keep those that the search would now avoid.
 *
 * The fault model itself excuses most violations (sim/run/verdict/model.h). This file covers the
 * declarations that only restrict the sampler.
 */
#ifndef SIM_SEARCH_REPLAY_ADAPT_H
#define SIM_SEARCH_REPLAY_ADAPT_H

#include "sim/scenario/setting.h"
#include "sim/search/campaign.h"

/* Changes or replaces `*finding`, which was read with the settings `set`. It may perform the
 * recorded run, within the check budget of `options`. Sets options->excluded if it removes a fault.
 * Does nothing to a scenario that is no finding. */
void adapt_finding(struct scenario **finding, const struct setting_list *set,
		   struct campaign_options *options);

#endif
