/* See requests.h. */
#include "sim/world/trace/requests.h"

#include "sim/base/memory.h"
#include "sim/world/kernel.h"
#include "sim/world/trace/decode.h"

enum { CLIENT_REQUESTS_KEPT = 1 << 14, NODE_REQUESTS_KEPT = 1 << 8 };
enum { REQUESTS_KEPT = CLIENT_REQUESTS_KEPT + PROCESSES_MAX * NODE_REQUESTS_KEPT };

struct traced_requests {
	struct traced_request *slots[REQUESTS_KEPT];
};

/* Clients share one sequence of numbers, and each node has its own. */
static size_t request_slot(request_id id)
{
	if (!is_asker(request_client(id)))
		return request_number(id) % CLIENT_REQUESTS_KEPT;
	const size_t node = asker_named(request_client(id));

	assert(node < PROCESSES_MAX);
	return CLIENT_REQUESTS_KEPT + node * NODE_REQUESTS_KEPT +
	       request_number(id) % NODE_REQUESTS_KEPT;
}

void trace_request_keep(struct world *world, const struct env_message *message)
{
	struct tracer *tracer = &world->outside->tracer;
	const request_id id = decode_request_id(message);
	const size_t size = message->size - sizeof(struct request_body);

	assert(message->kind == MESSAGE_REQUEST);
	if (!tracer->requests)
		tracer->requests = memory_checked(calloc(1, sizeof(*tracer->requests)));
	struct traced_request **slot = &tracer->requests->slots[request_slot(id)];

	*slot = memory_checked(realloc(*slot, sizeof(**slot) + size));
	**slot = (struct traced_request){.id = id, .group = message->group, .size = size};
	memcpy((*slot)->command, message->body + sizeof(struct request_body), size);
}

const struct traced_request *trace_request_find(const struct world *world, request_id id)
{
	const struct traced_requests *requests = world->outside->tracer.requests;
	const struct traced_request *request = requests ? requests->slots[request_slot(id)] : NULL;

	return request && request->id == id ? request : NULL;
}

void trace_requests_forget(struct world *world)
{
	struct tracer *tracer = &world->outside->tracer;

	for (size_t i = 0; tracer->requests && i < REQUESTS_KEPT; i++)
		free(tracer->requests->slots[i]);
	free(tracer->requests);
	tracer->requests = NULL;
}
