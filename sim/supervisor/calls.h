/* Converts `request` events to the calls of a workload, and keeps the clients' memory. */
#ifndef SIM_SUPERVISOR_CALLS_H
#define SIM_SUPERVISOR_CALLS_H

#include "sim/base/packed.h"
#include "sim/workload/catalog/catalog.h"

/* The memory of one run's clients. It starts zeroed. */
struct call_memory {
	json_t *shared;
	struct client_memory *clients;
	size_t client_count;
};

/* Returns the event's call, which the caller passes to catalog_call_release(). With `isolates`,
 * only a client's latest operation changes its memory, and an earlier one gets a copy. */
struct catalog_call calls_read(struct call_memory *memory, struct packed event, bool isolates);
/* Frees the memory at the end of a run, and zeroes it. */
void calls_clear(struct call_memory *memory);

#endif
