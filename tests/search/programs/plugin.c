/* A single server with the flaw that -DFLAW selects. Only `crashes` shows in a single execution. */
#include "sim/ordeal.h"

enum flaw { correct, crashes, freed, stack, address, overflow };
#ifndef FLAW
#define FLAW correct
#endif

enum { BLOCK_SIZE = 60, TICK_NS = 1000000 };
static const enum flaw flaw = FLAW;

static void on_tick(struct env *env, void *state, uint64_t key)
{
	(void)env, (void)state, (void)key;
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	unsigned char *block = env_alloc(env, BLOCK_SIZE);
	nanoseconds delay = TICK_NS;

	(void)state, (void)boot;
	if (flaw == overflow)
		block[BLOCK_SIZE] = 1;
	if (flaw == address)
		delay += (nanoseconds)((uintptr_t)block >> 32);
	if (flaw == stack)
		delay += (nanoseconds)((uintptr_t)__builtin_frame_address(0) % (1 << 24));
	env_free(env, block);
	if (flaw == freed)
		delay += block[BLOCK_SIZE / 2];
	env_arm(env, 0, 0, delay, delay);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	size_t size;
	const void *response = env_apply(env, 0, request->command, request->size, &size);

	(void)state;
	if (flaw == crashes)
		__builtin_trap();
	env_reply(env, request->id, response, size);
}

static nanoseconds longest_timeout(const void *options)
{
	(void)options;
	return (nanoseconds)100 * TICK_NS;
}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "flawed",
	.summary = "a single server with one flaw",
	.timers = (const struct timer_type[]){{"tick", on_tick}, {0}},
	.boot = on_boot,
	.request = on_request,
	.patience = longest_timeout,
};
