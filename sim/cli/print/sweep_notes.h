/* Notes on the workloads of a sweep's points, if they differ or agree unexpectedly. */
#ifndef SIM_CLI_SWEEP_NOTES_H
#define SIM_CLI_SWEEP_NOTES_H

#include <jansson.h>

#include "sim/base/text_buffer.h"
#include "sim/scenario/sweep.h"

struct scenario;

/* It starts zeroed, and sweep_loads_end() releases it. */
struct sweep_loads {
	/* For each combination of the varied keys of `workload`: its first point and that load. */
	json_t *first;
	char *difference;         /* The note on the first two points that differ, or NULL. */
	bool varies_idle_clients; /* The number of clients varies in an open loop. */
};

/* Adds a valid point with its scenario. */
void sweep_loads_add(struct sweep_loads *loads, const struct sweep *sweep, uint64_t point,
		     const struct scenario *scenario);
/* Appends a line to `notes` for each finding. */
void sweep_loads_end(struct sweep_loads *loads, struct text *notes);

#endif
