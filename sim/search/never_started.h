/* Tells a mistake in a server's scenario from a bug that stops only some of its first starts. */
#ifndef SIM_SEARCH_NEVER_STARTED_H
#define SIM_SEARCH_NEVER_STARTED_H

#include "sim/run/verdict/finding.h"

/* The server has never started in the run with `seed`, and `violation` describes its exit. If the
 * next seeds have the same finding, prints an error and returns true. `scenario` may be a frame. */
bool never_started_reject(const struct scenario *scenario, uint64_t seed,
			  const struct finding_key *finding, const char *violation,
			  const struct search_limits *limits);

#endif
