/* An operator's commands: `server.commands`, and the key `command` of a fault or a nemesis. */
#ifndef SIM_SCENARIO_SERVER_COMMANDS_H
#define SIM_SCENARIO_SERVER_COMMANDS_H

#include "sim/scenario/types.h"

/* The rows of types.c. */
parts_reader read_operator_commands, read_operator_target, read_operator_command;
parts_writer emit_operator_command;
schema_maker schema_of_operator_commands, schema_of_operator_target;

/* Reads the key `command` of the fault in `map`. `at` is the key `run`. */
void commands_read_fault(struct reading *reading, const struct node *map, const struct node *at,
			 struct fault *fault);
/* Appends the value of a key `command`. */
void commands_write(const struct command_line *line, struct text *out);

/* Returns whether a nemesis without the key `command` has a command to run. */
bool commands_are_sampled(const struct scenario *scenario);

/* Reports the errors in one group's `commands` that depend on the cluster. */
void commands_check_section(struct reading *reading, unsigned group);
/* Reports faults and nemeses that need a command which the scenario lacks. */
void commands_check_faults(struct reading *reading, const struct node *root);

#endif
