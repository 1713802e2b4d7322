/*
 * Until the heal: is anybody served while a connected majority is well?
 */
#ifndef SIM_RUN_PROGRESS_H
#define SIM_RUN_PROGRESS_H

#include "sim/run/stall.h"
#include "sim/scenario/workload/progress_window.h"

/* The state of the checker `progress` between calls of safety_phase(). It starts zeroed. */
struct progress_watch {
	nanoseconds next;         /* The time of the next check. */
	nanoseconds startup_seen; /* The last check at which a starting server was syncing. */
	uint64_t starting;        /* Those servers, until a whole window has had none. */
};

/* Runs until that time, at most the heal. A further call continues. If `progress` is violated, the
 * stall describes which nodes wait for which. */
void safety_phase(struct world *, const struct scenario *, nanoseconds until,
		  struct progress_watch *, struct stall *);

#endif
