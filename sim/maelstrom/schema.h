/*
 * Finds the parts of a program's messages that Ordeal accepts, but Maelstrom does not. The rules
 * are the schemas of maelstrom.net and maelstrom.client, and those of each workload's RPCs.
 *
 * Both functions return a new array of sentences, which is empty if Maelstrom accepts the message.
 * A sentence has no values of the message, so that one mistake always gives the same sentence.
 */
#ifndef SIM_MAELSTROM_SCHEMA_H
#define SIM_MAELSTROM_SCHEMA_H

#include "sim/workload/catalog/catalog.h"

/* Checks the members beside the body, in a result of maelstrom_message_parse(). */
json_t *maelstrom_schema_check_message(json_t *message);
/* Checks the body of a response to a client. Its "type" must be `error` or that of a response. */
json_t *maelstrom_schema_check_response(const struct catalog_workload *workload, json_t *body);

#endif
