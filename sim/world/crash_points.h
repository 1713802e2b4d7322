/* Crashes inside a handler: the positions between its effects at which a node can crash, and the
 * effects that still happen. It is private to sim/world. */
#ifndef SIM_WORLD_CRASH_POINTS_H
#define SIM_WORLD_CRASH_POINTS_H

#include "sim/world/kernel.h"

/* Returns the number of the handler's recorded effects before which its node can crash. */
uint32_t crash_points_count(const struct outside *outside);
/* Returns the least number of effects, from `count` on, after which a crash of the ended handler
 * may leave a state that no later crash in it can. The number of all its effects always qualifies.
 */
uint32_t effects_next_distinct_crash(const struct world *world, uint32_t count);
/* Crashes the node before one of its handler's effects, and carries out only the earlier ones: none
 * if the node has read corrupt data, and all if it has exited. After a message has left, later
 * observations still reach the checkers, because they may describe that message. Returns false, and
 * does nothing, if the crash waits for a later handler. */
bool crash_in_handler(struct world *world, struct process *process);

#endif
