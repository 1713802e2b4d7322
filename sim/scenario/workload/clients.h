/* Settings of the clients that depend on the cluster and on the expectations. */
#ifndef SIM_SCENARIO_WORKLOAD_CLIENTS_H
#define SIM_SCENARIO_WORKLOAD_CLIENTS_H

#include "sim/scenario/scenario.h"

/* Returns the default of `workload.connect`. */
bool scenario_connects_by_default(const struct scenario *);
/* Returns the largest number of clients that may connect during the warm-up. */
unsigned scenario_warmup_clients(const struct scenario *);
/* Returns `workload.partitions`, or else the number of participants or shards; 0 if unknown. */
unsigned scenario_partitions(const struct scenario *);

#endif
