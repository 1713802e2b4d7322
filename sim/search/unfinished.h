/* A run that has not finished: its progress, and the log that remains if it is stopped. */
#ifndef SIM_SEARCH_UNFINISHED_H
#define SIM_SEARCH_UNFINISHED_H

#include "sim/search/campaign.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

struct unfinished {
	const struct scenario *scenario;
	const struct campaign_options *options;
	uint64_t seed;
	struct child *worker;
	const struct whereabouts *whereabouts; /* The worker updates it. */
};

enum { UNFINISHED_PHASE_MAX = 128 };
/* Describes the phase of a run, such as "repetition, recovery, overdue". Returns `text`. */
const char *unfinished_phase(const struct whereabouts *run, char text[UNFINISHED_PHASE_MAX]);

/* Waits like child_speaks() until the wall_ms() time `ends`. Meanwhile it shows the run's simulated
 * time and phase. */
bool unfinished_await(const struct unfinished *run, struct progress *progress, int64_t ends);

/* Kills the worker. If its nodes are servers or have logged anything, writes their log to the
 * folder `interrupted` beside the scenario's results, and prints the path or an error to stderr. */
void unfinished_stop(const struct unfinished *run, struct progress *progress);

#endif
