/*
 * Transactions on their way: a command of several parts, and its answer.
 *
 * Each part stands behind a head that says its place in the operation, so that a command can be
 * taken apart, and its answers put together in any order. Only where setup.parts says so; a command
 * of another run is one part, without a head.
 */
#ifndef SIM_WORLD_PARTS_H
#define SIM_WORLD_PARTS_H

#include "sim/world/world.h"

struct part {
	uint32_t place; /* in its operation, from 0 */
	uint32_t size;
	uint8_t bytes[]; /* the app's, and nothing up to a multiple of 8 */
};

/* Whether the group's commands have parts. A group with an app other than the clients' one receives
 * only commands that another protocol has built, and these have none. */
static inline bool parts_in_group(const struct world *world, group_id group)
{
	const struct app *app = world->groups[group].app;

	return world->setup->parts && (!app || app == world->groups[world->group_count - 1].app);
}

/* What a part of so many bytes takes. */
static inline size_t part_room(size_t size)
{
	return sizeof(struct part) + (size + 7) / 8 * 8;
}
/* The one behind `part`, or of NULL the first; NULL: there is none that is whole. */
const struct part *part_next(const void *parts, size_t size, const struct part *);
/* Puts one at `end`, whose bytes stand there already; returns its end. */
void *part_close(void *end, uint32_t place, size_t size);

/* Returns whether the node's app would accept one part, given without any head. */
bool part_allowed(struct process *process, const void *command, size_t size);

/* As env_keys(), for a command without its head. */
unsigned app_accesses(struct process *process, const void *command, size_t size, uint64_t *keys,
		      uint64_t *writes);

#endif
