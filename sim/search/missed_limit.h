/*
 * Minimizes a run that misses a limit on a metric. Only faults and random accidents are removed,
 * because the metric would mean something else with fewer operations or nodes.
 */
#ifndef SIM_SEARCH_MISSED_LIMIT_H
#define SIM_SEARCH_MISSED_LIMIT_H

#include "sim/search/shrink/shrink.h"

struct missed_limit {
	char *text; /* The scenario, with one seed. The caller frees it. */
	char reason[REASON_MAX];
	uint64_t seed;
	bool is_minimal; /* Otherwise, the time was over. */
};

/* Minimizes the first of the seeds that misses a limit. Returns false if none does. */
bool missed_limit_shrink(const struct scenario *scenario, uint64_t first, uint64_t last,
			 const struct shrink_options *options, struct missed_limit *result);

#endif
