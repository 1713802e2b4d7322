/*
 * Distinguishes a livelock from overload. Both end with the load, but an overloaded system
 * completes work meanwhile. The experiments are repetitions of the run: see repetition.h.
 */
#ifndef SIM_RUN_EXPERIMENTS_LIVELOCK_H
#define SIM_RUN_EXPERIMENTS_LIVELOCK_H

#include "sim/run/experiments/drain.h"

/* Repeats the run until `from->stop`, and continues its load. Returns true if no node then commits,
 * applies or serves a request for a whole liveness bound, although all delays are below the
 * shortest timeout, and the cluster serves the same load without faults. `from` is the experiment
 * that the system has passed without load, so its duration is that of any invisible backlog. */
bool livelock_confirmed(const struct theatre *theatre, const struct drain *from);

/* The heal stops the workload, which may end a livelock before any bound is missed. This reports
 * one if the healthy cluster had stopped serving by then. Call it inside world_enter(), after the
 * last phase. */
void livelock_check_heal(struct theatre *theatre);

#endif
