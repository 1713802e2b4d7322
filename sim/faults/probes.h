/*
 * Faults that Ordeal injects after the final reads, to expose latent damage. They appear in traces
 * and reports. They are absent from metrics and saved schedules, because a key of `run` causes
 * them.
 */
#ifndef SIM_FAULTS_PROBES_H
#define SIM_FAULTS_PROBES_H

#include "sim/faults/faults.h"

/* Returns the number of the other faults, which precede them. */
unsigned faults_count_measured(const struct world *world);

/* Returns whether the fault model allows the loss of these nodes' machines, and the `available`
 * nodes can serve without them. */
bool faults_can_lose(struct world *world, uint64_t nodes, uint64_t available);
/* Separates such a node's machine from all other nodes. If the fault model has no partitions, it
 * pauses or crashes the machine instead. Returns whether a fault has started. */
bool faults_lose(struct world *world, process_id node);
/* Ends the oldest of those faults. At least one must be active. */
void faults_end_oldest_loss(struct world *world);
/* Returns the nodes that the active ones affect. */
uint64_t faults_lost(const struct world *world);

/* Requests the removal of a follower or the addition of a spare node, depending on `attempt`, which
 * starts at 0. Returns false if no such request is possible now. */
bool faults_probe_membership(struct world *world, unsigned attempt);
/* Requests a transfer to a voter that depends on `attempt`. Returns false if none is possible now.
 */
bool faults_probe_transfer(struct world *world, unsigned attempt);
/* Returns the time of the first election after a transfer if its target won, and otherwise 0. */
nanoseconds faults_successor_elected(const struct world *world, unsigned number);

#endif
