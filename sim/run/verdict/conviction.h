/*
 * A run's history is not linearizable, or has no serial order: the judge's sentence about it.
 */
#ifndef SIM_RUN_VERDICT_CONVICTION_H
#define SIM_RUN_VERDICT_CONVICTION_H

#include "sim/check/history/linearizability.h"
#include "sim/check/history/serializability.h"

void convict_history(struct world *, const struct app *, const struct linearizability *);
void convict_transactions(struct world *, const struct app *, const struct serializability *);

#endif
