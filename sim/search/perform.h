/*
 * What a child process does: performs runs, and sends a letter about each.
 */
#ifndef SIM_SEARCH_PERFORM_H
#define SIM_SEARCH_PERFORM_H

#include "sim/results/formats/pooled.h"
#include "sim/search/campaign.h"

struct letter {
	char unwritten[FOLDER_ERROR_MAX]; /* why its folder is not whole; "": it is */
	char plots[PLOTS_NOTE_MAX];
	struct run_record record; /* whatever became of the folder */
	struct pooled pooled;     /* Of this run, if the campaign saves results. */
	size_t totals_size;
};

/* Many runs without a folder: seeds first, first + step, ...: `count` of them. Each letter is
 * followed by `totals_size` bytes with the run's row of totals.csv. */
struct bulk {
	const struct scenario *scenario;
	const struct campaign_options *options;
	uint64_t first, step, count;
	struct whereabouts *whereabouts;
};
void bulk_work(int to, void *context); /* a struct bulk */
/* Performs a run without a folder, as CONFIRM_SEED. Returns the result of confirm_run(). */
bool perform_seed(struct theatre *, const struct scenario *, struct run_options *,
		  struct run_record *);

/*
 * One run that fills its folder. The trace is written where the caller asks for it or the run turns
 * out to be worth a second look.
 */
struct keep {
	const struct scenario *scenario;
	const struct campaign_options *options;
	uint64_t seed;
	struct folder *folder;
	struct whereabouts *whereabouts;
	/* The run has ended a process before: it is looked at closely from the start. */
	bool died;
	const struct death *death; /* where, if that was within foreign code; or NULL */
	const struct run_record
		*known; /* of the same run done before; NULL: this is the first look */
};
void keep_work(int to, void *context); /* a struct keep */

#endif
