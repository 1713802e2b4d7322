/*
 * Publishes the phase of a run in run_options.whereabouts. The parent process names the phase in
 * progress lines, and finishes an overdue run after --for has expired. No result depends on this.
 */
#ifndef SIM_RUN_PHASE_H
#define SIM_RUN_PHASE_H

#include "sim/run/run.h"

/* Derives the phase from the state of the run. The run becomes overdue if the healed cluster takes
 * longer than liveness_response_time() to settle, or then serves no operation for that time. */
void phase_update(const struct theatre *theatre);

/* Names a phase in which the simulated time stands still, until the next phase_update(). `name`
 * must be a string literal. */
void phase_enter(const struct theatre *theatre, const char *name, bool is_overdue);

#endif
