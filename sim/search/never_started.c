/* See never_started.h. */
#include "sim/search/never_started.h"

#include <stdlib.h>

#include "sim/base/status.h"
#include "sim/search/frames.h"
#include "sim/search/shrink/trial.h"

enum { FURTHER_SEEDS = 7 };

bool never_started_reject(const struct scenario *scenario, uint64_t seed,
			  const struct finding_key *finding, const char *violation,
			  const struct search_limits *limits)
{
	bool fails = true;

	assert(finding->never_started);
	for (unsigned i = 1; fails && i <= FURTHER_SEEDS; i++) {
		struct candidate candidate = {world_text(scenario, (seed + i) & INT64_MAX), 1,
					      .limits = *limits};
		struct convicted run;

		fails = trials(&candidate, 1, &TRIAL_UNLIMITED, finding, &run) == 0;
		free(candidate.text);
	}
	if (fails)
		complain_of("%s: check the server's command, files and environment: %s",
			    scenario->path, violation);
	return fails;
}
