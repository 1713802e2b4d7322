/* Saves one run of a search that ended with the condition `too-slow`. It is no finding, so it stays
 * out of the folder of findings, whose files later searches replay. */
#ifndef SIM_SEARCH_FUZZ_TOO_SLOW_H
#define SIM_SEARCH_FUZZ_TOO_SLOW_H

#include "sim/search/fuzz/fuzz.h"

/* Call this for each run, with its frame, its seed and its obligations. For the first slow one, it
 * writes out/too-slow/NAME-SEED.yaml and sets `fuzz->too_slow`. An error is only a warning. */
void too_slow_note_run(struct fuzz *fuzz, const struct scenario *frame, uint64_t seed,
		       const struct obligations *obligations);

#endif
