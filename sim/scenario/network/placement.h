/* The keys `workload.server` and `cluster.leader`, and the regions and operation types by which
 * metrics are broken down. */
#ifndef SIM_SCENARIO_NETWORK_PLACEMENT_H
#define SIM_SCENARIO_NETWORK_PLACEMENT_H

#include "sim/scenario/types.h"

parts_reader read_placement, read_leader;
parts_writer emit_placement, emit_leader;
schema_maker schema_of_placement;

/* Call these after all keys are read. The first resolves `cluster.leader` and reports errors, and
 * the second reports warnings. */
void placement_check(struct reading *reading, const struct node *root);
void placement_warn(const struct reading *reading, const struct node *root);

/* Returns the set of regions that have a client. Bit 0 is the first region. */
uint32_t scenario_client_regions(const struct scenario *scenario);
/* Returns the set of values of history_record.operation that the workload can produce. */
uint32_t scenario_operation_types(const struct scenario *scenario);
/* Returns the name of such a value: that of the app's operation, "txn" or "read_only_txn". */
const char *scenario_operation_name(const struct scenario *scenario, unsigned type);
/* Each returns the index of the region or operation type with this name, or -1. */
int scenario_region_named(const struct scenario *scenario, const char *name);
int scenario_operation_named(const struct scenario *scenario, const char *name);

#endif
