/* Transactions in doubt, as the votes and decisions of a protocol without `in_doubt` show them. */
#ifndef SIM_CHECK_PARTICIPANTS_DOUBTS_H
#define SIM_CHECK_PARTICIPANTS_DOUBTS_H

#include "sim/check/commitment.h"

/* Returns whether the participant has reported a yes since its last boot, and no decision. */
bool doubts_is_current(const struct world *world, const struct part_in *part);

/* Returns whether a participant has voted yes, and can still be expected to report a decision. */
bool doubts_remain(const struct world *world);

/* Returns whether the participant is in doubt, and the outcome may still change its app. */
bool doubts_affects_app(struct world *world, const struct commitment *txn,
			const struct part_in *part);

/* Returns whether that holds for any participant. It may scan all transactions. */
bool doubts_affect_any_app(struct world *world);

/* Reports a doubt that began before `since` and still lasts. `has_stalled` says that the cluster
 * has failed to serve. Returns whether such a doubt may instead be a decision without a report. */
bool doubts_check(struct world *world, nanoseconds since, bool has_stalled);

#endif
