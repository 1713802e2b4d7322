/*
 * Trials: does this scenario, too, convict of the same? Several at once, each in a process of its
 * own, so that whatever a candidate does harms nobody.
 */
#ifndef SIM_SEARCH_TRIAL_H
#define SIM_SEARCH_TRIAL_H

#include "sim/run/finding.h"

enum { TRIALS_MAX = 64 };

struct candidate {
	char *text;     /* a scenario */
	unsigned seeds; /* so many runs, from its first seed on: one that is convicted is enough */
	uint64_t events_max;   /* a run that needs more is none; 0: its own bound */
	bool needs_bug;        /* with its planted bugs off it may not be convicted of that */
	uint64_t check_budget; /* See struct run_options. */
	uint64_t events_total; /* If not 0, no further seed starts after this many events. */
};

/* Work is a deterministic estimate of CPU time, in events of a built-in protocol. */
enum { TRIAL_UNIT_WORK = 3000 /* About 1 ms. */ };

struct trial_limits {
	unsigned jobs;
	int64_t ends;  /* The deadline, in wall_ms(). */
	uint64_t work; /* Remaining. trials() subtracts the work of each candidate that counts. */
};
#define TRIAL_UNLIMITED ((struct trial_limits){1, INT64_MAX, UINT64_MAX})

struct convicted {
	uint64_t seed;
	uint64_t events; /* of the run */
	struct violation violation;
	uint64_t work; /* Of the run without its checks, at the declared costs. */
	nanoseconds ended;
};

/* After a run: does it take a closer look? Then `how` is set for one that is held to the first, and
 * it is to be run once more. What speaks against a plug-in does: it may have broken memory before
 * it broke a rule, or do otherwise each time. If external_excuse_divergence() voids both runs,
 * `how` is set for the first one again. */
bool takes_closer_look(const struct run_result *, struct run_options *how, struct course *first);

/* Runs the scenario, again with memory checks if needed, and identifies its failure. The second run
 * of an external program can reveal only nondeterminism, so it is skipped if the search is for
 * another finding. `finding_id` is NULL if the finding is not known yet. */
void run_candidate(struct theatre *theatre, const struct scenario *scenario, struct run_options *how,
		   const char *finding_id, struct run_result *result, struct finding_key *finding);
/* Whether the finding is that two runs of one seed differ. */
bool is_divergence(const char *finding_id);

/* While `keep` is true, trials() reuses its workers, so that an external program is not started for
 * each candidate. Every call ends the workers that were kept. */
void trials_keep_workers(bool keep);
/* Returns the first candidate that has the finding. Returns `count` if none does, if a limit is
 * reached first, or after an interrupt. The work that is charged does not depend on `jobs`. */
unsigned trials(const struct candidate *, unsigned count, struct trial_limits *limits,
		const char *finding_id, struct convicted *);

/* Returns whether the run differed from an earlier execution. The verdict for that is "unknown" if
 * a limit of the host could be the cause, but the in-process supervisor could be the cause too. */
static inline bool trial_has_diverged(const struct run_result *result)
{
	enum verdict verdict = result->check.verdict[JUDGE_NOT_DETERMINISTIC];

	return verdict == VIOLATED || verdict == UNKNOWN;
}

#endif
