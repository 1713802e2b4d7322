/*
 * A node that fails an assertion after a restart. The macros are edits: RESTART and LOST are its
 * fault model, NODES its smallest cluster and ORDERED its transport. SECOND adds a failure in some
 * first boots.
 */
#include "sim/ordeal.h"

#ifndef RESTART
#define RESTART true
#endif
#ifndef LOST
#define LOST true
#endif
#ifndef NODES
#define NODES 0
#endif
#ifndef ORDERED
#define ORDERED false
#endif

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)state;
	ORDEAL_ASSERT(env, boot == BOOT_FIRST);
#ifdef SECOND
	ORDEAL_ASSERT(env, env_random(env, 20) != 7);
#endif
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	(void)env, (void)state, (void)request;
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return 100000000;
}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "fragile",
	.summary = "an assertion that fails after a restart",
	.state_size = sizeof(uint64_t),
	.survives = {.survives_restart = RESTART, .survives_lost_unsynced = LOST},
	.members_min = NODES,
	.succumbs_to_reordering = ORDERED,
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
};
