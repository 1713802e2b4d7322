/* A single node that queues its requests from 1 s until 8 s, and drops those of the last half
 * second. The macro FLAW selects a bug. All but REFUSES_LOAD begin at 8 s. */
#include <string.h>

#include "sim/ordeal.h"

enum { CORRECT, ASSERTS, CRASHES, EXITS, REJECTS_WRITES, HANGS, IGNORES_WRITES, REFUSES_LOAD };
enum { TICK = 25000000, SECOND = 1000000000, QUEUE_MAX = 256 };

#ifndef FLAW
#define FLAW CORRECT
#endif

struct node {
	uint64_t served, received, applied;
	struct job {
		struct request request;
		uint64_t command[16];
	} queue[QUEUE_MAX];
};

static bool has_bug(struct env *env, int bug)
{
	return bug == FLAW && env_now(env) / SECOND >= 8;
}

static void serve(struct env *env, struct node *node, const struct job *job)
{
	size_t size = job->request.size;
	const void *response = "";

	ORDEAL_ASSERT(env, !has_bug(env, ASSERTS));
#ifdef __x86_64__
	if (has_bug(env, EXITS)) /* exit_group(1), as after the report of a sanitizer. */
		__asm__ volatile("syscall" : : "a"(231), "D"(1));
#endif
	if (has_bug(env, CRASHES) || has_bug(env, EXITS))
		__builtin_trap();
	if (job->request.kind == REQUEST_READ)
		response = env_query(env, job->command, size, &size);
	else if (has_bug(env, REJECTS_WRITES))
		size = 0;
	else
		response = env_apply(env, ++node->applied, job->command, size, &size);
	env_reply_after(env, 0, job->request.id, response, size);
}

static void tick(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;
	const bool is_stalled = FLAW != REFUSES_LOAD && env_now(env) >= SECOND &&
				env_now(env) / SECOND < 8;

	if (is_stalled)
		env_cell_put(env, 0, &key, sizeof(key));
	while (!is_stalled && node->served < node->received)
		serve(env, node, &node->queue[node->served++ % QUEUE_MAX]);
	env_arm(env, 0, key, TICK, TICK);
}

static void on_boot(struct env *env, void *state, enum boot kind)
{
	(void)kind;
	tick(env, state, 0);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;

	if (env_now(env) / (SECOND / 2) == 15)
		return;
	if (has_bug(env, HANGS) || (has_bug(env, IGNORES_WRITES) && request->kind != REQUEST_READ))
		return;
	if (node->received - node->served == QUEUE_MAX ||
	    (FLAW == REFUSES_LOAD && env_now(env) / SECOND < 2)) {
		env_refuse(env, request->id);
		return;
	}
	struct job *job = &node->queue[node->received++ % QUEUE_MAX];

	ORDEAL_ASSERT(env, request->size <= sizeof(job->command));
	job->request = (struct request){
		.id = request->id, .kind = request->kind, .size = request->size};
	memcpy(job->command, request->command, request->size);
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return 4 * TICK;
}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "backlog",
	.state_size = sizeof(struct node),
	.members_max = 1,
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.timers = (const struct timer_type[]){{"tick", tick}, {0}},
};
