/*
 * Shortens the delays of a repetition. That happens only at the time of the miss, so a bug that the
 * delays have triggered remains. Cuts, crashes and message loss are not affected.
 */
#ifndef SIM_RUN_EXPERIMENTS_DELAYS_H
#define SIM_RUN_EXPERIMENTS_DELAYS_H

#include "sim/run/run.h"

/* Returns whether syncs block some node for a significant part of a timeout. A disk that a fault
 * has slowed does not count. */
bool delays_have_slow_syncs(const struct theatre *theatre);
/* Shortens those syncs. */
void delays_shorten_syncs(struct theatre *theatre);
/* Makes every message, sync and wait for a processor as short, including those in progress. */
void delays_shorten_all(struct theatre *theatre);

#endif
