/* The keys of `server.client`: their validation, and the types of their values. */
#ifndef SIM_SCENARIO_CLIENT_CLIENT_H
#define SIM_SCENARIO_CLIENT_CLIENT_H

#include "sim/scenario/types.h"

/* Replaces the placeholders of the scenario's client for one node, counted from 0, and checks the
 * result against the schema. `written` is the value of `server.client`. Returns false after
 * reporting errors. */
bool server_client_check(struct reading *reading, const struct node *written, unsigned node);

/* The rows of types.c. These readers only validate, and store nothing. */
value_reader read_client_number, read_client_choice;
parts_reader read_client_choices, read_client_text, read_client_texts, read_client_headers;
schema_maker schema_of_client, schema_of_client_number, schema_of_client_choice,
	schema_of_client_choices, schema_of_client_text, schema_of_client_texts,
	schema_of_client_headers;

#endif
