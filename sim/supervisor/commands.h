/* The operator's commands that run on one node. Their ends are no failures of the node. */
#ifndef SIM_SUPERVISOR_COMMANDS_H
#define SIM_SUPERVISOR_COMMANDS_H

#include "sim/base/packed.h"
#include "sim/supervisor/node.h"

/* Handles the event `command`. The effect `command_ended` follows, unless the node stops first. */
void node_commands_start(struct supervised_node *node, struct packed event);
/* Reports the commands that have ended, and kills those that are overdue. Returns false if the run
 * ends because of one. */
bool node_commands_check(struct supervised_node *node);
/* Returns the earliest timeout of a running command, on the machine's clock, or TIME_NEVER. */
int64_t node_commands_deadline(const struct supervised_node *node);
/* Forgets the commands, after the node's processes have been killed. */
void node_commands_clear(struct supervised_node *node);

#endif
