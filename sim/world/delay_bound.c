/*
 * A bound on all delays of the environment, which `run.delay_after_heal` sets at the heal.
 *
 * This is the global stabilization time of partial synchrony (Dwork, Lynch and Stockmeyer, JACM
 * 35(2), 1988): a protocol must be safe under any delays, and live once they are short.
 */
#include "sim/base/compare.h"
#include "sim/world/disk/internal.h"

static bool is_late_message(void *context, struct queue_item item)
{
	const struct world *world = context;

	return item.ref % ARENA_ALIGN == ITEM_MESSAGE && item.time > world->now + world->delay_max;
}

/* Messages that wait for a node's processor are in the queue too. */
static void bound_messages(struct world *world)
{
	struct queue late;

	queue_init(&world->arena, &late);
	queue_extract(&world->arena, &world->queue, &late,
		      (struct queue_filter){is_late_message, world, 0, INT64_MAX});
	while (late.count) { /* New sequence numbers keep the order among equal times. */
		struct queue_item item = queue_pop(&world->arena, &late);

		world_push(world, world_bounded(world, item.time), item.ref);
	}
	queue_free(&world->arena, &late);
}

static void bound_links(struct world *world)
{
	struct link *end = world->client_links + 2 * world->client_count * world->process_count;

	for (struct link *link = world->links; link < end; link++) {
		if (link->last > world->now + world->delay_max)
			link->last = world->now + world->delay_max;
		if (!link->wire)
			continue;
		struct wire *wire = world_wire(world, link);

		world->counters.shortened += wire->bandwidth != 0;
		wire->bandwidth = wire->pace = 0;
		wire->free = world->now;
	}
}

void world_bound_delays(struct world *world, nanoseconds most)
{
	assert(most > 0);
	if (!world->delay_max)
		world->bounded_since = world->now;
	world->delay_max = most;
	bound_messages(world);
	bound_links(world);
	for (unsigned i = 0; i < world->process_count; i++) {
		struct process *process = &world->processes[i];

		cpu_bound_delays(world, process);
		disk_bound_delays(world, process);
	}
}

nanoseconds world_longest_delay(struct world *world)
{
	nanoseconds last = world->now;

	for (uint32_t i = 0; i < queue_positions(&world->queue); i++) {
		struct queue_item item = queue_at(&world->queue, i);

		if (item.ref % ARENA_ALIGN == ITEM_MESSAGE)
			last = greater(last, item.time);
	}
	for (unsigned i = 0; i < world->process_count; i++) {
		const struct disk *disk = &world->processes[i].disk;

		last = greater(last, greater(disk->busy_until, disk->syncing ? disk->sync_due : 0));
		last = greater(last, cpu_backlog_end(&world->processes[i]));
	}
	return last - world->now;
}
