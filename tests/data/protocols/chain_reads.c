/* A read-only chain: requests enter at the first node, and the second one responds. */
#include <string.h>

#include "sim/ordeal.h"

struct forward {
	uint64_t id, size;
};

struct word {
	uint64_t value;
};

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	(void)state;
	if (env_self(env) != 0) {
		env_redirect(env, request->id, 0);
		return;
	}
	struct forward *forward = env_send(env, 1, 0, (request->size + 7) / sizeof(struct word));

	*forward = (struct forward){request->id, request->size};
	memcpy(forward + 1, request->command, request->size);
}

static void on_forward(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	const struct forward *forward = body;
	size_t size;
	const void *result = env_query(env, forward + 1, forward->size, &size);

	(void)state, (void)from, (void)count;
	env_reply(env, forward->id, result, size);
}

static nanoseconds longest_timeout(const void *options)
{
	(void)options;
	return 100000000;
}

static const struct field forward_fields[] = {
	FIELD(struct forward, id, FIELD_NUMBER), FIELD(struct forward, size, FIELD_NUMBER), {0}};
static const struct field word_fields[] = {FIELD(struct word, value, FIELD_NUMBER), {0}};

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "chain",
	.boot = on_boot,
	.request = on_request,
	.patience = longest_timeout,
	.messages = (const struct message_type[]){{.name = "Forward",
						   .size = sizeof(struct forward),
						   .fields = forward_fields,
						   .element = sizeof(struct word),
						   .element_fields = word_fields,
						   .handle = on_forward},
						  {0}},
};
