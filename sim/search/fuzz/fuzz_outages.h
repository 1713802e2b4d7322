/*
 * Outages in a search. A violation of liveness is certain only after a long wait, a drain and a
 * repetition. The search therefore saves it before those repetitions, and does not let --for end a
 * run that may have one.
 */
#ifndef SIM_SEARCH_FUZZ_FUZZ_OUTAGES_H
#define SIM_SEARCH_FUZZ_FUZZ_OUTAGES_H

#include "sim/search/fuzz/fuzz_rounds.h"

/* If the report on the awaited run has a new violation of liveness, or is the first at the event
 * limit, saves and announces it. It stays `uncounted` until fuzz_outages_conclude(). */
void fuzz_outages_announce(struct fuzzing *at, const struct fuzz_report *report);
/* Confirms or withdraws that finding, if there is one. `report` is the run's final report, or NULL
 * if the run was cancelled. */
void fuzz_outages_conclude(struct fuzzing *at, const struct fuzz_report *report);

/* Returns whether --for has expired, and the worker's run must finish nevertheless: it is overdue,
 * or has taken most of the search's time. */
bool fuzz_outages_must_finish(struct fuzzing *at, unsigned worker);
/* Postpones the deadline of child_set_deadline() for such a run. Call it while waiting for one. */
void fuzz_outages_extend_deadline(struct fuzzing *at, unsigned worker);
/* Stops the workers after --for has expired, but lets such runs finish. `next` is the first run
 * that is not counted. Records the failures of those runs, and the violations of liveness from
 * `next` on, as `uncounted` findings. If the search is abandoned, it records all other violations
 * too. */
void fuzz_outages_salvage(struct fuzzing *at, uint64_t next);

#endif
