/* See slow_disks.h. */
#include "sim/run/experiments/slow_disks.h"

#include "sim/base/compare.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"

enum { NORMAL_SPEED = 1000 }; /* The unit of world_disk_slower(). */
/* Each client sends a request at once after the heal, and each request may take a few syncs. */
enum { SYNCS_PER_REQUEST = 4, BURST_LEAST = 25, SPEED_MARGIN = 4 };

/* Returns the factor, in thousandths, that gives the node's blocking syncs a normal duration.
 * Returns 0 if they need none. A program with its own files blocks a thread in each sync. */
static uint32_t speed_up_of(const struct theatre *theatre, process_id id)
{
	const struct process *node = world_process(theatre->world, id);
	const bool blocks = node->blocked_until || world_traits(theatre->world, id)->own_files;
	const nanoseconds sync = distribution_p99(&node->disk_setup->sync);
	const nanoseconds normal = health_shortest_timeout(theatre->scenario) / SYNCS_PER_REQUEST /
				   greater(theatre->scenario->workload.clients, BURST_LEAST);

	if (!blocks || sync <= normal || node->disk.slower > NORMAL_SPEED)
		return 0;
	return (uint32_t)greater(normal * NORMAL_SPEED / SPEED_MARGIN / sync, 1);
}

void slow_disks_speed_up(struct theatre *theatre)
{
	for (process_id id = 0; id < theatre->world->process_count; id++)
		if (speed_up_of(theatre, id))
			world_disk_slower(theatre->world, id, speed_up_of(theatre, id));
}

/* Repeats the check that has failed. A slow leader keeps its followers even if a cut separates it
 * from the clients or from a faster node, so that case heals all faults. */
static void continue_with_fast_disks(struct theatre *theatre, void *state)
{
	struct world *world = theatre->world;
	struct drain *drain = state;

	if (drain->before_heal) {
		workload_stop(world);
		faults_heal(world);
		theatre->result->healed = world->now;
	}
	slow_disks_speed_up(theatre);
	theatre->setup.max_events = world->events + theatre->scenario->max_events;
	theatre->result->settled = 0;
	if (world->healed ? liveness_await_settling(world, theatre->scenario, 0, theatre->result,
						    &theatre->stall)
			  : drain_recovers(theatre, drain))
		drain->completed = world->now;
}

bool slow_disks_explain(const struct theatre *theatre, const struct missed_bound *miss,
			struct drain *drain)
{
	/* A recovery says nothing about a single request that was held or dropped. */
	const bool lacks_progress = drain->goal == DRAIN_RECOVERY && !theatre->world->healed;
	const bool is_repeatable = miss->unsettled || lacks_progress;
	bool applies = miss->slow_leader;

	for (process_id id = 0; is_repeatable && id < theatre->world->process_count; id++)
		applies |= speed_up_of(theatre, id) != 0;
	if (!applies)
		return false;
	drain->before_heal = miss->slow_leader;
	if (miss->unsettled)
		drain->stop = theatre->world->now - 1;
	repetition_perform(theatre, &(struct repetition){.phase = REPETITION_DRAIN,
							 .stop = drain->stop,
							 .patient_from = drain->id,
							 .heals_all = drain->before_heal,
							 .awaits_response = true,
							 .resume = continue_with_fast_disks,
							 .state = drain,
							 .size = sizeof(*drain)});
	return drain->completed != 0;
}
