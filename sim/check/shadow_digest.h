/*
 * A digest of the checkers' shadow state, for `ordeal explore`.
 *
 * Invariant: if two runs have equal digests, the checkers of shadow_digest_covers() give the same
 * verdicts for any further events. The digest leaves out times, event numbers and the other facts
 * that only the text of a violation uses. A checker whose state is missing here is not covered.
 */
#ifndef SIM_CHECK_SHADOW_DIGEST_H
#define SIM_CHECK_SHADOW_DIGEST_H

#include "sim/check/ledger.h"
#include "sim/world/state_digest.h"

/* Returns true if the digest, together with the clients' history, includes all state of a built-in
 * checker for this protocol. */
bool shadow_digest_covers(const struct protocol *protocol, unsigned checker);
/* Call it between two events of a run with one group. Custom invariants have their own digest. */
uint64_t shadow_digest(struct world *world);

/* Returns the digest of the log that ends with the entry `ref`, which may be 0. */
uint64_t shadow_entry_digest(const struct world *world, ref_t ref);
/* Returns an index from which on all elements of the list are zero or absent. */
uint64_t shadow_used_length(const struct world *world, const struct pages *pages);
/* Lowers `*index`, which is at most that length, to the previous element that is present. Returns
 * false if there is none. A node's wrong index can leave a gap of billions of elements. */
bool shadow_previous_index(const struct pages *pages, uint64_t *index);

/* The parts of the digest. Each is defined in the file that owns the state. */
uint64_t applied_shadow_digest(struct world *world, const struct ledger *ledger);
uint64_t ballots_shadow_digest(const struct world *world, const struct ledger *ledger);
uint64_t commitment_shadow_digest(const struct world *world);
uint64_t configurations_shadow_digest(const struct world *world, const struct ledger *ledger);
uint64_t executions_shadow_digest(struct world *world, const struct ledger *ledger);
uint64_t locks_shadow_digest(const struct world *world, ref_t locks);
uint64_t voters_shadow_digest(const struct world *world, const struct ledger *ledger);

#endif
