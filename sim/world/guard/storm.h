/* The part of the storm detector that explains a run after it has ended. */
#ifndef SIM_WORLD_GUARD_STORM_H
#define SIM_WORLD_GUARD_STORM_H

#include "sim/world/world.h"

/* For a run that has ended at its event limit. Writes a sentence with the events that repeat, and
 * with the time if the simulated clock has stopped. */
void storm_describe_limit(const struct world *world, char *text, size_t size);

#endif
