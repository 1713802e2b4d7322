/*
 * Detects a request of the workload that a healthy, idle cluster holds until the next request
 * arrives. It works before and after the heal.
 */
#ifndef SIM_RUN_HELD_H
#define SIM_RUN_HELD_H

#include "sim/run/run.h"

/* The last disturbance of the cluster: a fault's event, an election or a change of status. */
struct held_disturbance {
	nanoseconds time;
	uint64_t losses;        /* See tracking_losses(). */
	nanoseconds unhindered; /* No fault had an effect from then to the end of the last pause. */
};

void held_note_disturbance(struct theatre *);
/* Starts the check. Call it after workload_begin(). */
void held_begin(struct theatre *);
/* Call right after the heal. With `run.quiet_after_heal`, waits until a held request could be
 * detected. Returns whether the run continues. */
bool held_after_heal(struct theatre *);

#endif
