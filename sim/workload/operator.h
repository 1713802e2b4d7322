/* What an operator tells the clients. */
#ifndef SIM_WORKLOAD_OPERATOR_H
#define SIM_WORKLOAD_OPERATOR_H

#include "sim/world/observer.h"

/* While the clients are held, they invoke no operation, and no probe either. */
void workload_hold(struct world *world, bool held);
/* Clients choose none of these nodes, unless no other server is left. A redirect or a script may
 * still name them. */
void workload_avoid(struct world *world, uint64_t nodes);

#endif
