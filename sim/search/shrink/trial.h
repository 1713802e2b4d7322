/*
 * Tests whether candidate scenarios have a given finding. Several run at once in child processes,
 * so that they cannot damage the caller.
 */
#ifndef SIM_SEARCH_TRIAL_H
#define SIM_SEARCH_TRIAL_H

#include "sim/run/verdict/finding.h"

enum { TRIALS_MAX = 64 };

struct candidate {
	char *text;     /* a scenario */
	unsigned seeds; /* so many runs, from its first seed on: one that is convicted is enough */
	uint64_t events_max;   /* a run that needs more is none; 0: its own bound */
	bool needs_bug;        /* with its planted bugs off it may not be convicted of that */
	bool needs_upgrade;    /* If it mixes two versions, the base alone must lack the finding. */
	struct search_limits limits; /* Those of its runs. */
	uint64_t events_total; /* If not 0, no further seed starts after this many events. */
	uint64_t nearby_work;  /* If it has the finding, its nearby runs may take this much work. */
	bool other_seeds;      /* Its runs are the nearby runs that have new random choices. */
	/* Its runs skip the memory checks, accept a failure of a program's library, and presume that
	 * a system that misses a bound is stuck. A pass is still certain. */
	bool is_tentative;
	bool is_livelock;  /* Only a livelock counts; other outages can have the same ID. */
	uint64_t work_max; /* trials() sets it to `candidate_work`. */
};

/* Work is a deterministic estimate of CPU time, in events of a built-in protocol. */
enum { TRIAL_UNIT_WORK = 3000 /* About 1 ms. */ };
enum { TRIAL_PROCESS_WORK = 2 * TRIAL_UNIT_WORK }; /* For starting a child process. */

struct trial_limits {
	unsigned jobs;
	int64_t ends;  /* The deadline, in wall_ms(). */
	uint64_t work; /* Remaining. trials() subtracts the work of each candidate that counts. */
	uint64_t reserve; /* A candidate starts only while more work remains. */
	uint64_t candidate_work; /* If not 0, a candidate starts no further seed after this work. */
};
#define TRIAL_UNLIMITED ((struct trial_limits){1, INT64_MAX, .work = UINT64_MAX})

/* Returns false if the work or the time is used up, or after an interrupt. */
bool trial_can_start(const struct trial_limits *limits);
/* Subtracts `work` from the remaining work, down to 0. */
void trial_charge(struct trial_limits *limits, uint64_t work);

/* A measurement of the nearby runs that have new random choices. */
struct nearby_rate {
	uint32_t runs, failures;
	uint64_t run_work; /* The mean work of those without the finding, or else of all. */
};

struct convicted {
	uint64_t seed;
	uint64_t events; /* of the run */
	struct violation violation;
	uint64_t work; /* Of the run without its checks, at the declared costs. */
	nanoseconds ended;
	struct nearby_rate nearby;
};

/* Performs the run as CONFIRM_SHRINK, and identifies its failure. `finding_id` is the finding that
 * is being minimized, or NULL if it is not known yet. With `presumes_stuck`, the run is tentative. */
void run_candidate(struct theatre *theatre, const struct scenario *scenario, struct run_options *how,
		   const char *finding_id, struct run_result *result, struct finding_key *finding);
/* Returns the work of a finished run, with its checks. */
uint64_t trial_work(const struct scenario *scenario, const struct run_options *options,
		    const struct run_result *result);
/* Whether the finding is that two runs of one seed differ. */
bool is_divergence(const char *finding_id);

/* While `keep` is true, trials() reuses its workers, so that a candidate needs no new process
 * or program. Every call ends the workers that were kept. */
void trials_keep_workers(bool keep);
/* Returns the first candidate that has the finding. Returns `count` if none does, if a limit is
 * reached first, or after an interrupt. The work that is charged does not depend on `jobs`. */
unsigned trials(struct candidate *, unsigned count, struct trial_limits *limits,
		const struct finding_key *finding, struct convicted *);

#endif
