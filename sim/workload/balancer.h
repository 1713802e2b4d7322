/* The load balancer of `workload.shared_routing`. */
#ifndef SIM_WORKLOAD_BALANCER_H
#define SIM_WORKLOAD_BALANCER_H

#include "sim/workload/internal.h"

/* Returns whether the balancer selects the servers at present. */
static inline bool balancer_is_active(const struct workload *w)
{
	return unlikely(w->balancers != NULL) && !w->stopped && !w->driven;
}

/* Creates the workload's `balancers` if routes are shared. Call it after placement_begin(). The
 * functions below require that `balancers` is not NULL. */
void balancer_begin(struct world *);
/* Returns the server of a new operation. `routed` is the server of its route, or NO_PROCESS. */
process_id balancer_first_server(struct world *, const struct slot *, process_id routed);
/* Returns the server of a retry. It differs from the last one, if there is another. */
process_id balancer_retry_server(struct world *, const struct slot *);
/* Call these for each request that a client sends, and for each message that it accepts. */
void balancer_note_request(struct world *, const struct slot *);
void balancer_note_response(struct world *, unsigned client, const struct env_message *);

/* Call it after balancer_note_response(), if the message completes an operation. Returns the server
 * for the next one: the sender, unless that responds but redirects requests, like a chain's tail.
 */
process_id balancer_note_result(struct world *world, const struct slot *slot, process_id sender);

#endif
