/* Settings of the clients that depend on the cluster. */
#ifndef SIM_SCENARIO_WORKLOAD_CLIENTS_H
#define SIM_SCENARIO_WORKLOAD_CLIENTS_H

#include "sim/scenario/scenario.h"

/* Returns whether the warm-up has generated operations, so that `workload.connect` applies. */
bool scenario_can_connect(const struct scenario *);
/* Returns whether all clients have the same region, server, links and faults. */
bool scenario_clients_are_alike(const struct scenario *);
/* Stores a number for each client, counted from 0. Clients that are alike get the same one. */
void scenario_client_classes(const struct scenario *, uint16_t *classes);
/* Returns whether `workload.shared_routing` would have no effect. */
bool scenario_cannot_share_routes(const struct scenario *);
/* Each returns twice the largest p99 of a delay: between two nodes, and from a node to a client.
 * They ignore `network.links`. */
nanoseconds scenario_node_round_trip(const struct scenario *);
nanoseconds scenario_client_round_trip(const struct scenario *);
/* Returns a retry timeout that allows several attempts within `workload.timeout`. */
struct distribution scenario_deadline_patience(const struct scenario *);
/* Returns the clients' retry timeout: `workload.patience`, with `auto` resolved. */
struct distribution scenario_retry_timeout(const struct scenario *);
/* Returns how long a client with a `workload.server` avoids a server that has not responded. */
nanoseconds scenario_avoidance(const struct scenario *);
/* Returns the number of clients, or the protocol's option for sessions if that is lower. */
unsigned scenario_clients_with_session(const struct scenario *);
/* Returns the largest number of clients that may connect during the warm-up. */
unsigned scenario_warmup_clients(const struct scenario *);
/* Returns `workload.partitions`, or else the number of participants or shards; 0 if unknown. */
unsigned scenario_partitions(const struct scenario *);

/* Returns whether the clients add elements to one set, and read all of it. */
bool scenario_has_set(const struct scenario *);
/* Adds a warning if the default load makes a server's run expensive. It does not apply to fuzzing,
 * which samples the load. */
void scenario_warn_of_load(struct scenario *, struct complaints *);

#endif
