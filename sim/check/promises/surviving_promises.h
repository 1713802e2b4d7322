/*
 * Promises whose write was pending at a crash, and reached the disk all the same.
 *
 * The crash cancels the observation, but the restarted node finds the promise on its disk and may
 * acknowledge it without a new write. A quorum is safe because its members remember their promises,
 * so such a promise counts towards a quorum. A coordinator's commit needs no new write either.
 *
 * It does not bind the node. No acknowledgement has left before the crash, so the node may also
 * discard the promise, for example because only some of its handler's writes have survived.
 */
#ifndef SIM_CHECK_PROMISES_SURVIVING_PROMISES_H
#define SIM_CHECK_PROMISES_SURVIVING_PROMISES_H

#include "sim/check/ledger.h"

/* The callback `survived` of struct observer. */
void surviving_note(struct world *world, process_id node, const struct held *promise);

#define SURVIVING_ANY_COMMAND UINT64_MAX
/* Returns the nodes, of any group, with a surviving observation that has these arguments. `digest`
 * is that of its command, 0 if it has none, or SURVIVING_ANY_COMMAND. It scans all of them. */
uint64_t surviving_nodes(const struct world *world, enum observation what, uint64_t a, uint64_t b,
			 uint64_t digest);
/* Likewise for a SAW_PROMISED that covers the slot, with this ballot or a higher one. */
uint64_t surviving_promisers(const struct world *world, uint64_t slot, uint64_t ballot);

/* See shadow_digest.h. */
uint64_t surviving_shadow_digest(const struct world *world);

#endif
