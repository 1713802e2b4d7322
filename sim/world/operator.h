/* The actions of an operator who works on the nodes' machines, outside their protocol. */
#ifndef SIM_WORLD_OPERATOR_H
#define SIM_WORLD_OPERATOR_H

#include "sim/world/world.h"

typedef void operator_handler(struct env *env, void *state, const void *argument);

/* Calls `handler` at once, as a handler of the node. No handler may be running. The node must be
 * up, unless `handler` is the `inject` of its machine model. */
void world_operate(struct world *world, process_id node, operator_handler *handler,
		   const void *argument);

/* Sets the voters of the node's group, which need quorums of both sets unless `also` is 0. The
 * trace attributes the change to `node`. */
void world_set_voters(struct world *world, process_id node, uint64_t set, uint64_t also);

#endif
