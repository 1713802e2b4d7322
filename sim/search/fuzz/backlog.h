/*
 * Decides when a search minimizes its findings. Without --for, that is at once. With it, only the
 * first finding is minimized at once. The others wait for the last quarter of the time, and share
 * it. All findings wait while the search aims at a server's boot, because one minimization costs
 * more than all those runs.
 */
#ifndef SIM_SEARCH_FUZZ_BACKLOG_H
#define SIM_SEARCH_FUZZ_BACKLOG_H

#include "sim/search/database/candidates.h"
#include "sim/search/fuzz/fuzz.h"

struct backlog {
	const struct fuzz_options *options;
	struct fuzz *fuzz;
	int64_t time_left_ms; /* Of the quarter. */
	bool has_minimized;
	bool is_held; /* Set by backlog_hold(). */
	struct backlog_entry *entries;
	size_t count;
};

/* Minimizes the run of a saved finding, now or later. `aimed` is its frame, which is copied. */
void backlog_add(struct backlog *backlog, const struct scenario *aimed, struct found *finding);

/* Likewise for another run of the finding, if examples_want() it when its turn comes. The run
 * stays among the candidates of the database if the search ends before that is settled. */
void backlog_offer_example(struct backlog *backlog, const struct scenario *aimed,
			   struct found *finding, const struct example_candidate *candidate);

/* Makes all new runs wait, or else minimizes those that have waited only for that reason. */
void backlog_hold(struct backlog *backlog, bool holds);

/* Minimizes the waiting runs, unless the search is interrupted, and frees them. */
void backlog_finish(struct backlog *backlog);

#endif
