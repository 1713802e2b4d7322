/*
 * Distinguishes a livelock from overload. Both end with the load, but an overloaded system serves
 * new operations meanwhile. The experiments are repetitions of the run: see repetition.h.
 */
#ifndef SIM_RUN_EXPERIMENTS_LIVELOCK_H
#define SIM_RUN_EXPERIMENTS_LIVELOCK_H

#include "sim/run/experiments/drain.h"

/* The end of a violation's message. Its argument is the result of livelock_explains(). */
#define LIVELOCK_CLAUSE                                                                            \
	"; this is a livelock: in a repetition with continued load, no new %s gets a result"

/* Repeats the run with its load continuing, from the end of a drain's load or from a stall at the
 * heal. `heals` ends all faults at the former. In a livelock, no new operation of the failed type
 * gets a result for a whole liveness bound after the backlog. Returns the name of that type, or
 * NULL if there is no livelock. The system must have passed `drain`. */
const char *livelock_explains(struct theatre *theatre, const struct drain *drain, bool heals);

/* The heal stops the workload, which may end a livelock before any bound is missed. This reports
 * one if the healthy cluster had stopped serving a type by then. Call it inside world_enter(),
 * after the last phase. */
void livelock_check_heal(struct theatre *theatre);

/* Notes whether the finished run served an operation before the heal, or failed to although it was
 * undisturbed. This covers the livelocks that no experiment can distinguish from overload. */
void livelock_note_service(struct theatre *theatre);

#endif
