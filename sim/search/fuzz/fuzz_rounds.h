/* The state of a fuzzing search, and its workers. Only the files fuzz*.c use this. */
#ifndef SIM_SEARCH_FUZZ_FUZZ_ROUNDS_H
#define SIM_SEARCH_FUZZ_FUZZ_ROUNDS_H

#include "sim/search/base_failure.h"
#include "sim/search/fuzz/backlog.h"
#include "sim/search/fuzz/fuzz_worker.h"
#include "sim/search/workers/pool.h"
#include "sim/search/workers/progress.h"

/* After --for expires, the run in progress has this long to finish. If it does not, saving the
 * remaining findings gets the same time again. */
enum { FUZZ_GRACE_MS = 1000 };

struct fuzzing {
	const struct fuzz_options *options;
	struct fuzz *fuzz;
	struct situations *situations;
	uint32_t met[FUZZ_STATES_MAX];         /* The abstract states of the last report. */
	struct fuzz_report *report;            /* Receives the next report. */
	struct point_count points[POINTS_MAX]; /* Those of the last report. */
	struct aiming *aiming;
	struct pool pool;
	struct child examiners[JOBS_MAX]; /* One for each worker; see fuzz_examine.h. */
	uint64_t pool_end;                /* The workers stop before this run. */
	struct round_feed feed;       /* It is open while the workers can stay for another round. */
	bool learns_only;             /* They perform learning runs of other shards. */
	struct fuzz_pending *pending; /* One for each worker. */
	uint64_t awaited;             /* The run whose report comes next. */
	uint64_t finishing[JOBS_MAX]; /* Each worker's run that may outlast --for, from 1; or 0. */
	uint64_t explained;           /* The last such run that a message has named. */
	struct found *preliminary;    /* The finding of `awaited` until it is confirmed; or NULL. */
	bool preliminary_is_drained;  /* Its system was not merely slow. */
	uint32_t withdrawn[FINDINGS_MAX]; /* The finding_hash() of each withdrawn finding. */
	unsigned withdrawn_count;         /* The number of those. */
	struct base_evidence base_evidence;
	struct progress progress;
	struct backlog backlog;
	bool restart_checked; /* A passing run with a restart was repeated. */
};

/* Sets up the pool for `at->options`. */
void fuzz_rounds_init(struct fuzzing *at);
/* Gives the workers the runs from `first` to `end` - 1, which belong to the prepared round. Any
 * earlier workers must have reported all their runs. They are kept or replaced. */
void fuzz_rounds_start_workers(struct fuzzing *at, uint64_t first, uint64_t end, bool learns_only);
/* Kills the workers and their examiners, if there are any. */
void fuzz_rounds_stop_workers(struct fuzzing *at);
/* Returns whether no counted run of the search has had this finding. */
bool fuzz_rounds_is_new(const struct fuzzing *at, const struct finding_key *key);
/* Ends a worker whose report is cut off: the rest of its pipe would be misread. */
enum heard fuzz_rounds_read_report(struct fuzzing *at, struct child *worker,
				   struct fuzz_report *report);
/* Waits for the report on `run`. Returns false if the wait was cancelled. */
bool fuzz_rounds_await_report(struct fuzzing *at, uint64_t run, struct fuzz_report *report);
/* Shows the progress of the search, with the phase of the run that it awaits. `context` is the
 * struct fuzzing. */
void fuzz_rounds_show_phase(void *context, const struct whereabouts *run);
/* Passes the last report on to the aiming. Returns false if the database fails. */
bool fuzz_rounds_learn(struct fuzzing *at, uint64_t run, const struct fuzz_report *report);
/* Returns the status of an event that has ended the search during `run`, or STATUS_HELD. */
int fuzz_rounds_stop_status(const struct fuzz_options *options, uint64_t run);
/* Prepares the aiming for `run`, unless the search is abandoned meanwhile. Returns a status. */
int fuzz_rounds_prepare(struct fuzzing *at, uint64_t run);

#endif
