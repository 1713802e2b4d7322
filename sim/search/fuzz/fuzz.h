/*
 * Fuzzing: runs in worlds that nobody has thought of, until time or runs are spent. What is found
 * is told apart by its finding ID, and the first run of each is shrunk and filed: so a bug that
 * shows in every third run does not bury one that shows once in a night. Where
 * most runs are convicted, what comes behind their first violation is filed as well.
 */
#ifndef SIM_SEARCH_FUZZ_FUZZ_H
#define SIM_SEARCH_FUZZ_FUZZ_H

#include "sim/search/database/totals.h"
#include "sim/search/frames.h"

void fuzz(struct fuzz_options *, struct fuzz *);

#endif
