/* The reasons why a pass may prove less than it seems: a guess, skipped input or no evidence. */
#ifndef SIM_HISTORIES_CAVEATS_H
#define SIM_HISTORIES_CAVEATS_H

#include "sim/histories/notation.h"

enum caveat {
	CAVEAT_NO_EVIDENCE,
	CAVEAT_INFERRED_INITIAL,
	CAVEAT_ASSUMED_MEANING,
	CAVEAT_COARSE_CLOCK,
	CAVEAT_CONFLICTING_ORDER,
	CAVEAT_AMBIGUOUS_RESPONSE,
	CAVEAT_SKIPPED_LINE,
	CAVEAT_MISSING_RESULT,
	CAVEAT_NEVER_SUCCEEDED,
	CAVEAT_UNDELIVERED,
	CAVEATS
};

/* Stable IDs for JSON output, such as "no-evidence". */
extern const char *const caveat_ids[CAVEATS];

struct file_check;
struct file_check_options;

/* Stores a warning for each caveat of a history that has passed. Line 0 means none. */
void caveats_find(const struct file_check *checked, const struct file_check_options *options,
		  struct trouble caveats[CAVEATS]);
/* Returns whether no result depends on any write of a history that has passed, so that the check
 * could have detected nothing. Call caveats_find() first. */
bool caveats_void_pass(const struct file_check *checked);

#endif
