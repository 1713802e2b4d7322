/* `process.messages`: CPU costs by kind of message. sim/world/cpu.c applies them. */
#ifndef SIM_SCENARIO_NODES_MESSAGE_COSTS_H
#define SIM_SCENARIO_NODES_MESSAGE_COSTS_H

#include "sim/scenario/types.h"

parts_reader read_message_costs;
parts_writer emit_message_costs;
schema_maker schema_of_message_costs; /* In json_schema.c. */

/* Returns the enum cpu_cost of the key of `process` with this name, or 0 if it is no CPU cost. */
unsigned message_cost_bit(const char *name);

enum { MESSAGE_NAMES_MAX = GROUPS_MAX * MESSAGE_TYPES_MAX + MESSAGE_SORTS - MESSAGE_TYPES_MAX };
/* Lists the cluster's message types, starting with those of the clients' group, and returns their
 * number. Every group must have a protocol, which owns the names. In faults.c. */
unsigned cluster_message_names(const struct scenario *scenario,
			       const char *names[MESSAGE_NAMES_MAX]);

#endif
