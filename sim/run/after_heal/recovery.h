/* The short wait after the heal, for `run.end_on_recovery`. */
#ifndef SIM_RUN_AFTER_HEAL_RECOVERY_H
#define SIM_RUN_AFTER_HEAL_RECOVERY_H

#include "sim/run/run.h"

/*
 * Runs the simulation until the nodes are settled, a request has succeeded, and each available
 * server has responded. Returns true then, with no operation open. Returns false if the run has
 * ended, or if that takes more than one response time or `events_most` events of the whole run. It
 * reports nothing. `until` is as in liveness_advance().
 */
bool recovery_await(struct world *world, const struct scenario *scenario, nanoseconds until,
		    uint64_t events_most, struct run_result *result);

#endif
