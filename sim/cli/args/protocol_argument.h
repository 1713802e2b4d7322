/* A protocol in place of a scenario argument. */
#ifndef SIM_CLI_PROTOCOL_ARGUMENT_H
#define SIM_CLI_PROTOCOL_ARGUMENT_H

#include "sim/ordeal.h"

/* Returns the protocol that `argument` names, or NULL. A file of that name wins. */
const struct protocol *protocol_argument_find(const char *argument);

/* Makes `argument` stand for the protocol's plain scenario. Returns false after printing an error.
 */
bool protocol_argument_define(const char *argument, const struct protocol *protocol);

/* Checks the value of --protocol. If --plugin or --exec has loaded a protocol, a built-in one needs
 * its exact name: another spelling may be the loaded protocol's former name. Returns false after
 * printing an error. */
bool protocol_argument_check_flag(const char *name);

/* Returns the scenario argument of a command that takes one: the only operand, or else a name for
 * the protocol of --plugin or --exec. Returns NULL after printing an error. */
const char *protocol_argument_or_operand(const char *command, int count, char **operands);
/* Returns whether `argument` is such a name, which a command line must leave out. */
bool protocol_argument_is_implied(const char *argument);

#endif
