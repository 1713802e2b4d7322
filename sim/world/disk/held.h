/* The promises of a node whose writes are not yet durable. */
#ifndef SIM_WORLD_DISK_HELD_H
#define SIM_WORLD_DISK_HELD_H

#include "sim/world/world.h"

/* Iterates over the held promises whose first argument is `subject`, oldest first. Pass NULL as
 * `previous` to start. Returns NULL at the end. Omits SAW_APPENDED. */
const struct held *held_next_about(const struct world *, const struct process *, uint64_t subject,
				   const struct held *previous);

#endif
