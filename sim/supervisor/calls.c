/* See calls.h. sim/external/clients/codec.c writes the events. */
#include "sim/supervisor/calls.h"

#include <stdlib.h>

#include "sim/base/array.h"

struct client_memory {
	json_t *object;
	uint64_t latest; /* The highest ID of its operations so far. */
};

/* Returns NULL if the operation is no transaction. */
static json_t *parts_of(struct packed event)
{
	const struct packed_member triples = packed_find(event, "parts");
	json_t *parts = triples.kind ? json_array() : NULL;

	for (size_t i = 0; i < packed_count(triples); i += 3)
		json_array_append_new(parts, json_pack("[III]", (json_int_t)packed_at(triples, i),
						       (json_int_t)packed_at(triples, i + 1),
						       (json_int_t)packed_at(triples, i + 2)));
	return parts;
}

/* Returns NULL if the client never waits. */
static json_t *pauses_of(struct packed event)
{
	const struct packed_member numbers = packed_find(event, "pauses_us");
	json_t *pauses = numbers.kind ? json_array() : NULL;

	for (size_t i = 0; i < packed_count(numbers); i++)
		json_array_append_new(pauses, json_integer((json_int_t)packed_at(numbers, i)));
	return pauses;
}

/* Returns a new reference. A node may still work on an operation that its client has given up. */
static json_t *isolate(struct client_memory *client, uint64_t id)
{
	if (id < client->latest)
		return json_deep_copy(client->object);
	if (client->object->refcount > 1) {
		json_t *earlier = client->object;

		client->object = json_deep_copy(earlier);
		json_decref(earlier);
	}
	client->latest = id;
	return json_incref(client->object);
}

struct catalog_call calls_read(struct call_memory *memory, struct packed event, bool isolates)
{
	unsigned number = (unsigned)packed_integer(event, "client");

	if (!memory->shared)
		memory->shared = json_object();
	while (memory->client_count <= number) {
		memory->clients = array_reserve(memory->clients, memory->client_count, 1,
						sizeof(*memory->clients));
		memory->clients[memory->client_count++] = (struct client_memory){json_object(), 0};
	}
	struct client_memory *client = &memory->clients[number];

	return (struct catalog_call){
		.operation = (unsigned)packed_integer(event, "operation"),
		.key = packed_integer(event, "key"),
		.value = packed_integer(event, "value"),
		.expected = packed_integer(event, "expected"),
		.client = number,
		.final = packed_integer(event, "final"),
		.process = (uint32_t)packed_integer(event, "process"),
		.parts = parts_of(event),
		.pauses_us = pauses_of(event),
		.memory = isolates ? isolate(client, packed_integer(event, "id"))
				   : json_incref(client->object),
		.shared = memory->shared};
}

void calls_clear(struct call_memory *memory)
{
	for (size_t i = 0; i < memory->client_count; i++)
		json_decref(memory->clients[i].object);
	free(memory->clients);
	json_decref(memory->shared);
	*memory = (struct call_memory){0};
}
