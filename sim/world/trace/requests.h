/*
 * The commands of recent requests. An app decodes a response only together with its command, so a
 * traced run keeps copies. They are outside the arena, and do not affect the run.
 */
#ifndef SIM_WORLD_TRACE_REQUESTS_H
#define SIM_WORLD_TRACE_REQUESTS_H

#include "sim/world/world.h"

struct traced_request {
	request_id id;
	group_id group;
	size_t size;
	alignas(uint64_t) uint8_t command[]; /* It starts with a struct command_head. */
};

/* Keeps the command of a MESSAGE_REQUEST. It may replace that of a much older request. */
void trace_request_keep(struct world *world, const struct env_message *message);

/* Returns a kept request, or NULL. It is valid until the next call of the other functions. */
const struct traced_request *trace_request_find(const struct world *world, request_id id);

/* Frees all copies. */
void trace_requests_forget(struct world *world);

#endif
