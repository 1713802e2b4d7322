/* One node with two bugs that share a finding ID. -DBROKEN has the first without a planted bug.
 * With -DTWO_CAUSES, it wrongly claims to survive restarts, and drops writes after a clock jump. */
#include "sim/ordeal.h"

#ifndef BROKEN
#define BROKEN 0
#endif

enum { DROPS_WRITES, DROPS_LATER_WRITES, CRASHES };

static const struct bug bugs[] = {{"drops-writes", "linearizability", "test"},
				  {"drops-later-writes", "linearizability", "test"},
				  {"crashes", "protocol-crashed", "test"},
				  {0}};

struct node {
	uint64_t writes;
	nanoseconds offset; /* Of the wall clock, at the first write. */
	size_t size;
	unsigned char response[64];
};

/* With a bug, a write gets the previous response and is not applied. */
static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;
	size_t size;

	ORDEAL_ASSERT(env, !BUG(env, CRASHES));
	ORDEAL_ASSERT(env, BROKEN < 2);
	if (request->kind == REQUEST_READ) {
		const void *value = env_query(env, request->command, request->size, &size);

		env_reply(env, request->id, value, size);
		return;
	}
	bool drops = (node->writes >= 1 && (BROKEN || BUG(env, DROPS_WRITES))) ||
		     (node->writes >= 2 && BUG(env, DROPS_LATER_WRITES));

#ifdef TWO_CAUSES
	if (!node->writes)
		node->offset = env_wall(env) - env_now(env);
	drops |= env_wall(env) - env_now(env) > node->offset + 1000000000;
#endif
	if (!drops) {
		const void *response = env_apply(env, 0, request->command, request->size,
						 &node->size);

		for (size_t i = 0; i < node->size; i++)
			node->response[i] = ((const unsigned char *)response)[i];
		node->writes++;
	}
	env_reply(env, request->id, node->response, node->size);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return 100000000;
}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "forgetful",
	.summary = "acknowledges writes that it has not applied",
	.state_size = sizeof(struct node),
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.bugs = bugs,
#ifdef TWO_CAUSES
	.survives = {.survives_restart = true, .survives_lost_unsynced = true},
#endif
};
