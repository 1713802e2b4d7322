/*
 * One stuck state can violate several rules of liveness, depending on which check meets it first.
 * Two findings are the same outage if the earlier one's scenario has the later ID with another
 * seed, and the later one's run needs the faults of that scenario.
 */
#ifndef SIM_SEARCH_FUZZ_SAME_OUTAGE_H
#define SIM_SEARCH_FUZZ_SAME_OUTAGE_H

#include "sim/search/database/totals.h"
#include "sim/search/shrink/shrink.h"

/* Like shrink(), for the finding's run in `frame`. If it is the outage of an earlier finding, the
 * result comes from that finding's scenario, at little cost, and `same_outage` is set. */
bool same_outage_shrink(const struct fuzz *fuzz, const struct scenario *frame,
			struct found *finding, const struct shrink_options *options,
			struct shrunk *shrunk);

#endif
