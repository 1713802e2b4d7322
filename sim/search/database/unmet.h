/* Turns the unmet obligations and `sometimes` invariants of a search into findings. */
#ifndef SIM_SEARCH_DATABASE_UNMET_H
#define SIM_SEARCH_DATABASE_UNMET_H

#include "sim/search/database/totals.h"

/* Adds the `sometimes` invariants of the frames' protocols to `fuzz->required`. */
void unmet_require_all(const struct fuzz_options *options, struct fuzz *fuzz);
/* Adds one by its finding ID. Ignores a repeated or malformed ID. */
void unmet_require(struct fuzz *fuzz, const char *finding_id);

/* Adds an inconclusive finding for each required obligation that no run met and, for a whole
 * search, each unsatisfied invariant. Call it after the totals are stored. A violation that is not
 * known suppresses them, because it ends runs early. */
void unmet_add_findings(const struct fuzz_options *options, struct fuzz *fuzz,
			enum obligation_extent extent);

/* Sets `key` to the finding of an unmet obligation. */
void unmet_finding_key(const struct obligation *unmet, struct finding_key *key);

#endif
