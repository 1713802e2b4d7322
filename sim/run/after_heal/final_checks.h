/* The entries of `server.commands` with `when: settled`, which check the state of the servers. */
#ifndef SIM_RUN_AFTER_HEAL_FINAL_CHECKS_H
#define SIM_RUN_AFTER_HEAL_FINAL_CHECKS_H

#include "sim/run/run.h"

/*
 * Runs each of these commands on every restored node that its `target` allows, until it succeeds
 * there. Call it once, when the cluster has settled. Simulated time passes as in
 * liveness_advance(). Returns false if it has reported a violation, or if the run has ended.
 */
bool final_checks_run(struct world *world, const struct scenario *scenario, nanoseconds until,
		      struct run_result *result);

#endif
