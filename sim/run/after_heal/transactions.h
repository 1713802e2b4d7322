/* Waits for the participants of a commit protocol, which may finish long after the response. */
#ifndef SIM_RUN_AFTER_HEAL_TRANSACTIONS_H
#define SIM_RUN_AFTER_HEAL_TRANSACTIONS_H

#include "sim/check/monitor.h"
#include "sim/run/run.h"

/* Waits, within the bound for settling, until no participant is in doubt. Unless `run` is NULL, it
 * also waits for the monitors of ON_AWAITING. Returns whether the run continues. */
bool transactions_await(struct theatre *theatre, const struct monitor_run *run);

/* Reports a doubt that has outlasted that bound. Call it last: a request may resolve a doubt. */
void transactions_conclude(struct theatre *theatre);

#endif
