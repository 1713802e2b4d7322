/* The worker process of `ordeal fuzz`: it simulates runs and sends the parent a report on each. */
#ifndef SIM_SEARCH_FUZZ_FUZZ_WORKER_H
#define SIM_SEARCH_FUZZ_FUZZ_WORKER_H

#include "sim/search/aiming/aiming.h"
#include "sim/search/database/situations.h"
#include "sim/search/fuzz/fuzz.h"
#include "sim/search/fuzz/round_feed.h"
#include "sim/search/workers/child.h"

enum { FUZZ_FAILURES_MAX = 5, FUZZ_STATES_MAX = 1 << 18 };

/* A violation, or the reason why a run is inconclusive. */
struct fuzz_failure {
	struct finding_key key;
	char sentence[SENTENCE_MAX];
	uint64_t events, operations; /* Up to the failure. */
};

struct fuzz_report {
	uint64_t run; /* Numbered from 0. */
	enum verdict verdict;
	struct fuzz_failure failures[FUZZ_FAILURES_MAX]; /* The first of each checker. */
	unsigned failure_count;
	bool has_circumstances;
	struct circumstances circumstances; /* Of the first violation. */
	uint64_t events, checks[JUDGES], operations, answered, faults;
	nanoseconds simulated;
	uint64_t sometimes[GROUPS_MAX];
	uint64_t fingerprint, reply_digest;
	bool died;            /* The process died, and no plug-in is known to be the cause. */
	bool killed;          /* It has died of SIGKILL, which depends on the machine. */
	bool restarted;       /* A node booted more than once. */
	bool unserved;        /* See struct run_result. */
	bool cut_short;       /* Its failure prevented its last checks. */
	bool confirmed;       /* A second execution had the same violation and fingerprint. */
	bool hosted;          /* It ran with the library of its program. */
	bool examined;        /* The report includes its spot check, or its only repetition. */
	bool repeats_once;    /* See confirm_repeats_once(). */
	bool preliminary;     /* The worker repeats the run, and then sends the final report. */
	bool undrained;       /* With `preliminary`: the system may be only slow. */
	unsigned state_count; /* This many uint32_t abstract states follow the report. */
	struct aiming_result aiming; /* Its points follow the states, each a struct point_count. */
	struct obligations obligations; /* The last member: only its used entries are sent. */
};

/* The bytes of a report that are always sent. The shorter a report is, the further a worker can be
 * ahead of one with a long run. */
enum { FUZZ_REPORT_HEAD = offsetof(struct fuzz_report, obligations.list) };
static_assert(FUZZ_REPORT_HEAD + OBLIGATIONS_MAX * sizeof(struct obligation) ==
		      sizeof(struct fuzz_report),
	      "a later member would not be sent");

/* A worker's memory that is shared with the parent, and outlasts the worker's process. */
struct fuzz_pending {
	_Atomic uint64_t current;       /* Its latest run, from 1; 0 once that is reported. */
	_Atomic int64_t began_ms;       /* The wall_ms() time at which it began that run. */
	struct whereabouts whereabouts; /* The phase of that run. */
	/* The first violation of its last run that had one. `run` is numbered from 1. It is 0 while
	 * `failure` is incomplete, and after a repetition has refuted it. */
	_Atomic uint64_t run;
	struct fuzz_failure failure;
	uint32_t confirmed[FINDINGS_MAX]; /* The finding_hash() of failures that it has repeated. */
	unsigned confirmed_count;
};

struct fuzz_assignment {
	const struct fuzz_options *options;
	struct aiming *aiming;        /* Prepared for the round that has all of the runs. */
	uint64_t first, step, end;    /* The runs are first, first + step, ... below `end`. */
	struct round_feed *feed;      /* If it is open, it provides the runs of later rounds. */
	bool learns_only;             /* The runs belong to other shards: see fuzz.c. */
	const struct child *examiner; /* See fuzz_examine.h. */
	struct fuzz_pending *pending;
};

/* The entry point for child_start(). `assignment` is a struct fuzz_assignment. */
void fuzz_worker_main(int to, void *assignment);

/* Sets the verdict, the counts and the first failure of `report` from a finished run. */
void fuzz_report_fill(struct fuzz_report *report, const struct scenario *scenario,
		      const struct run_result *result);

/* Returns whether the failure is a violation of liveness. */
bool fuzz_failure_is_liveness(const struct fuzz_failure *failure);
/* Returns whether the run has violated liveness, and no later violation can outrank that. */
bool fuzz_report_is_outage(const struct fuzz_report *report);
/* Returns whether the run is inconclusive because of its event limit. */
bool fuzz_report_is_at_limit(const struct fuzz_report *report);
/* Makes `run` the example of `finding`. The first run also provides its message and its verdict. */
void fuzz_report_note(const struct fuzz_options *options, uint64_t run,
		      const struct fuzz_report *report, const struct fuzz_failure *failure,
		      struct found *finding);

/* The scenario and the seed of a run, which is numbered from 0. */
const struct scenario *fuzz_run_frame(const struct fuzz_options *options, uint64_t run);
uint64_t fuzz_run_seed(const struct fuzz_options *options, uint64_t run);

#endif
