/* The state and the functions that the files of a campaign share. */
#ifndef SIM_SEARCH_CAMPAIGN_INTERNAL_H
#define SIM_SEARCH_CAMPAIGN_INTERNAL_H

#include "sim/search/campaign.h"
#include "sim/search/perform.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

/* The violated checkers and the unmet expectations of one or more runs. */
struct failure_set {
	struct checker_set violated;
	uint64_t unmet; /* One bit for each expectation of the scenario. */
};

/* A campaign in progress, with its workers. */
struct crew {
	const struct scenario *scenario;
	const struct campaign_options *options;
	struct campaign *campaign; /* The results so far. */
	struct letter *letter;     /* The last result that a child has sent. */
	struct child workers[JOBS_MAX];
	/* The position of each worker. The item JOBS_MAX is that of a run with a folder. */
	struct whereabouts *whereabouts;
	unsigned worker_count;
	FILE *table;  /* runs.csv, or NULL if no results are written. */
	FILE *totals; /* totals.csv, or NULL unless `table` is of several seeds. */
	struct folder table_folder, totals_folder;
	unsigned folders;         /* The failed runs for which a folder was requested. */
	struct failure_set found; /* Of all noteworthy runs so far. */
	bool asked, kept;         /* A folder was requested for the last run, and it was written. */
	bool ended;               /* No further run starts. */
	uint64_t runs_at_expiry;  /* Once --for has expired, the number of runs that count; or 0. */
	struct progress progress;
	struct pooled pooled; /* Of all runs so far. */
};

/* ---- campaign.c ------------------------------------------------------------------------------ */

/* Ends the campaign with an exit status that is at least as grave as `status`. */
void campaign_stop(struct crew *crew, int status);
/* Like child_start(), but a failure is printed, and ends the campaign. */
bool campaign_start_child(struct crew *crew, struct child *child, void (*work)(int, void *),
			  void *context);
/* Prints why a result could not be written, and sets the exit status. The run still counts. */
void campaign_unwritten(struct crew *crew, const char *why);

/* ---- kept_run.c ------------------------------------------------------------------------------ */

/* Performs one seed in a child that fills its folder. `known` is an earlier result of the same run,
 * or NULL. If it returns true, `crew->letter` describes the run, which may have died, and
 * `crew->kept` is set if the folder exists. */
bool kept_run_perform(struct crew *crew, uint64_t seed, const struct run_record *known);
/* Reaps a worker that has died during `seed`, and repeats that run. It returns likewise. */
bool kept_run_examine_death(struct crew *crew, unsigned worker, uint64_t seed);

/* ---- campaign_totals.c ----------------------------------------------------------------------- */

/* Returns whether the run has failed in a way that the options accept. Sets `key` to its finding if
 * that is known, and clears it otherwise. */
bool campaign_tolerates(const struct crew *crew, const struct run_record *record,
			struct finding_key *key);
/* Counts a tolerated run. The expectations that it misses become unchecked. */
void campaign_add_tolerated(struct crew *crew, struct run_record *record,
			    const struct finding_key *key, uint64_t seed);
/* Adds a run that has not died to the totals. */
void campaign_add_run(struct crew *crew, const struct run_record *record, uint64_t seed,
		      bool tolerated);
/* Returns whether both sets have the same members. */
bool failure_set_equal(struct failure_set a, struct failure_set b);
/* Returns the union of `crew->found` and the failures of this run. */
struct failure_set campaign_failures_with(const struct crew *crew, const struct run_record *record);
/* Counts a noteworthy run. The summary lists it if there is room, or if its failure `is_new`. */
void campaign_note_run(struct crew *crew, const struct run_record *record, uint64_t seed,
		       bool is_new);
/* Returns whether the campaign has found all the failures that it was asked to look for. */
bool campaign_has_found_enough(const struct crew *crew);
/* Checks the baseline, and returns the exit status of all runs together. */
int campaign_verdict_status(struct crew *crew);

#endif
