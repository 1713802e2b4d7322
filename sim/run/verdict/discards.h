/* Detects that a protocol discards its replicated log, and that `log-guards` cannot report a wrong
 * discard. The fact is stored with the obligations, so that it reaches the totals of a resumed
 * search. */
#ifndef SIM_RUN_VERDICT_DISCARDS_H
#define SIM_RUN_VERDICT_DISCARDS_H

#include "sim/check/obligations.h"
#include "sim/world/world.h"

/* Notes such a discard of the finished run. It notes no miss, so it causes no condition. */
void discards_note_unchecked(const struct world *world, struct obligations *obligations);
/* Returns true if one of the runs in `obligations` has noted one for this protocol. */
bool discards_noted(const struct obligations *obligations, const struct protocol *protocol);

#endif
