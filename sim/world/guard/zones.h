/* The checks of red zones that take place outside a handler. */
#ifndef SIM_WORLD_GUARD_ZONES_H
#define SIM_WORLD_GUARD_ZONES_H

#include "sim/world/world.h"

/* Ends the run if a zone of one of the node's heap blocks was overwritten. Call it before the
 * blocks disappear, because the checks after a handler may have skipped some. It does nothing in a
 * run without memory checks. */
void zones_check_heap(struct world *world, process_id id);

/* Records the memory that every handler may only read. Call it again after changing that memory. */
void zones_lend_inputs(struct world *world);

#endif
