/* The runs of a search that upgrade nodes from the base. */
#ifndef SIM_SEARCH_FUZZ_FUZZ_BASE_H
#define SIM_SEARCH_FUZZ_FUZZ_BASE_H

#include "sim/search/fuzz/fuzz_rounds.h"

/* Inserts a frame with sampled upgrades after each one that has a base and no upgrades of its own.
 * It raises options->runs, so that the other frames keep their runs. `frames` is the array of
 * options->frames. The new frames borrow from the others. Returns false after printing an error. */
bool fuzz_base_add_frames(struct fuzz_options *options, struct scenario *frames[FRAMES_MAX]);
/* Returns how many of the search's first `runs` runs mix the two versions. */
uint64_t fuzz_base_count_runs(const struct fuzz_options *options, uint64_t runs);

/* Adds the evidence of a run with sampled upgrades to `sum`. It only shows that nodes are upgraded,
 * because the base's work is no evidence for the new version. */
void fuzz_base_add_evidence(struct obligations *sum, const struct obligations *run);

/* Drops the secondary violations of a run with both versions. If the search has attributed its
 * failure to the base before, and tests no further runs, gives it the ID of that finding. */
void fuzz_base_recognize(const struct fuzzing *at, struct fuzz_report *report, bool is_brief);
/* Likewise, but tests any other failure on the base alone, however little of --for is left.
 * `is_brief`: see struct base_failure_query. Returns false if that test was cancelled. */
bool fuzz_base_attribute(struct fuzzing *at, struct fuzz_report *report, bool is_brief);

/* Replays the failing files of a finished search on the base, and sets their `is_in_base`. */
void fuzz_base_test_findings(const struct fuzz_options *options, struct fuzz *fuzz);

#endif
