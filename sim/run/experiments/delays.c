/* See delays.h. */
#include "sim/run/experiments/delays.h"

#include "sim/base/compare.h"
#include "sim/run/context.h"

enum { NORMAL_SPEED = 1000 }; /* The unit of world_disk_slower(). */
/* Each client sends a request at once after the heal, and each request may take a few syncs. */
enum { SYNCS_PER_REQUEST = 4, BURST_LEAST = 25, SPEED_MARGIN = 4 };

/* Returns the longest delay that is no significant part of a timeout. */
static nanoseconds normal_delay(const struct scenario *scenario)
{
	return health_shortest_timeout(scenario) / SYNCS_PER_REQUEST /
	       greater(scenario->workload.clients, BURST_LEAST);
}

/* Returns the factor, in thousandths, that gives the node's blocking syncs a normal duration.
 * Returns 0 if they need none. A program with its own files blocks a thread in each sync. */
static uint32_t speed_up_of(const struct theatre *theatre, process_id id)
{
	const struct process *node = world_process(theatre->world, id);
	const bool blocks = node->blocked_until || world_traits(theatre->world, id)->own_files;
	const nanoseconds sync = distribution_p99(&node->disk_setup->sync);
	const nanoseconds normal = normal_delay(theatre->scenario);

	if (!blocks || sync <= normal || node->disk.slower > NORMAL_SPEED)
		return 0;
	return (uint32_t)greater(normal * NORMAL_SPEED / SPEED_MARGIN / sync, 1);
}

bool delays_have_slow_syncs(const struct theatre *theatre)
{
	for (process_id id = 0; id < theatre->world->process_count; id++)
		if (speed_up_of(theatre, id))
			return true;
	return false;
}

void delays_shorten_syncs(struct theatre *theatre)
{
	for (process_id id = 0; id < theatre->world->process_count; id++)
		if (speed_up_of(theatre, id))
			world_disk_slower(theatre->world, id, speed_up_of(theatre, id));
}

void delays_shorten_all(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const nanoseconds most = normal_delay(theatre->scenario) / SPEED_MARGIN + 1;

	if (!world->delay_max || most < world->delay_max)
		world_bound_delays(world, most);
}
