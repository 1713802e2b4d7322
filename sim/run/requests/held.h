/*
 * Detects a request of the workload that a healthy, idle cluster holds until the next request
 * arrives. It works before and after the heal.
 */
#ifndef SIM_RUN_REQUESTS_HELD_H
#define SIM_RUN_REQUESTS_HELD_H

#include "sim/run/run.h"

/* The results of health_calm_since() at the end of the last pause, without and with outages. */
struct held_pause {
	nanoseconds healthy_since, stable_since;
};

/* Starts the check. Call it after workload_begin(). */
void held_begin(struct theatre *);
/* Call right after the heal. With `run.quiet_after_heal`, waits until a held request could be
 * detected. Returns whether the run continues. */
bool held_after_heal(struct theatre *);

#endif
