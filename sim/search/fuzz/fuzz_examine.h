/*
 * Repeats runs of a search in new processes, as `ordeal run` performs them.
 *
 * The parent examines a run if that depends on earlier runs, as for a new finding. The workers
 * order all other spot checks, so that these run in parallel. A worker has executed user code, so
 * it cannot fork a clean process. It waits for its examiner instead: an idle copy of the parent.
 */
#ifndef SIM_SEARCH_FUZZ_FUZZ_EXAMINE_H
#define SIM_SEARCH_FUZZ_FUZZ_EXAMINE_H

#include "sim/search/fuzz/fuzz_rounds.h"

/* In the parent: examines `run` if the policy selects it, unless an examiner has done so. A failure
 * replaces that of `report`. Call it for the runs in order. Returns false if the examination was
 * cancelled, and the worker's report cannot stand in for it. */
bool fuzz_examine(struct fuzzing *at, uint64_t run, struct fuzz_report *report);

/* Starts `at->examiners[worker]`, before that worker starts. If the search has no user code, or the
 * system refuses a process, there is none. child_kill() ends it. */
void fuzz_examiner_start(struct fuzzing *at, unsigned worker);

/* In a worker that has followed the feed: waits until its examiner has done the same. */
void fuzz_examiner_follow(const struct fuzz_assignment *assignment);

/* In a worker: has a passing run examined if it is due for a spot check, and sets
 * `report->examined`. If the examiner fails, `report` is unchanged, and the parent does the check.
 */
void fuzz_spot_check(const struct fuzz_assignment *assignment, struct fuzz_report *report);

#endif
