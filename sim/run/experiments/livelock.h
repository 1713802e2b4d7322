/*
 * Distinguishes a livelock from overload. Both end with the load, but an overloaded system
 * completes work meanwhile. The experiments are repetitions of the run: see repetition.h.
 */
#ifndef SIM_RUN_EXPERIMENTS_LIVELOCK_H
#define SIM_RUN_EXPERIMENTS_LIVELOCK_H

#include "sim/run/experiments/drain.h"

/* Repeats the run with its load continuing, from the end of a drain's load or from a stall at the
 * heal. `heals` ends all faults at the former. In a livelock, no node then commits, applies or
 * serves a request for a whole liveness bound. Returns a static clause on the evidence against
 * overload, or NULL if there is no livelock. The system must have passed `drain`. */
const char *livelock_explains(struct theatre *theatre, const struct drain *drain, bool heals);

/* The heal stops the workload, which may end a livelock before any bound is missed. This reports
 * one if the healthy cluster had stopped serving by then. Call it inside world_enter(), after the
 * last phase. */
void livelock_check_heal(struct theatre *theatre);

/* Notes whether the finished run served an operation before the heal, or failed to although it was
 * undisturbed. This covers the livelocks that no experiment can distinguish from overload. */
void livelock_note_service(struct theatre *theatre);

#endif
