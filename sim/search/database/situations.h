/*
 * The situations that a search has met. One that meets no new ones any more has seen what it can
 * see.
 */
#ifndef SIM_SEARCH_SITUATIONS_H
#define SIM_SEARCH_SITUATIONS_H

#include "sim/world/situation.h"

/* Run by run. A process that is started has its own from then on. */
struct situations;
struct situations *situations_open(void);
void situations_close(struct situations *);
/* What a run has met, which ends with that: leaves those in the list that are new, and returns how
 * many. */
unsigned situations_add(struct situations *, uint32_t *met, unsigned count);
uint64_t situations_count(const struct situations *);
uint64_t situations_lately(const struct situations *); /* new in the last LATELY runs */
enum { LATELY = 1000 };

#endif
