/* The reaction of bound clients to the restart of their node. */
#ifndef SIM_WORKLOAD_RESTART_H
#define SIM_WORKLOAD_RESTART_H

#include "sim/workload/workload.h"

/*
 * Ends the open operations that were sent to the node, with an unknown outcome, and sends the node
 * a request. A bound client has no connection that could break, and uses no other node. It would
 * otherwise wait for its whole timeout, and the node could crash again without a request.
 *
 * Does nothing unless the clients are bound and the workload is running.
 */
void workload_node_restarted(struct world *world, process_id node);

#endif
