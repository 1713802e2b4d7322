/* The key `run.first_operation`, which selects one operation type of the mix. */
#ifndef SIM_SCENARIO_WORKLOAD_FIRST_OPERATION_H
#define SIM_SCENARIO_WORKLOAD_FIRST_OPERATION_H

#include "sim/scenario/types.h"

/* Returns the index in the app of `run.first_operation`, or OPERATIONS_MAX if there is none. */
unsigned scenario_first_operation(const struct scenario *scenario);

/* Reports an error if the key names no operation of the mix. Call it after all keys are read. */
void first_operation_check(struct reading *reading, const struct node *root);

#endif
