/*
 * The part of term-monotone for a term that an external node enters without a sync.
 *
 * Such a term reaches the checkers at once, so that they detect a node that never syncs. But until
 * the node sends a message or acts in the term, no other node can depend on it. A crash in that
 * time is like a crash before the term, so the node may continue in its previous term.
 */
#ifndef SIM_CHECK_PROMISES_PRIVATE_TERMS_H
#define SIM_CHECK_PROMISES_PRIVATE_TERMS_H

#include "sim/check/ledger.h"

/* Like judged_entered(), if no sync covers the node's pending writes. */
void private_term_enter(struct world *world, struct judged *node, uint64_t term);
/* At a boot: returns the node to its previous term, if the latest one is still private. */
void private_term_booted(struct world *world, struct judged *node);

#endif
