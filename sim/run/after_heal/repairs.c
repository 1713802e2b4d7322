/*
 * The block-repair checker: after the final reads, the run continues while a block store lacks
 * fragments that it can rebuild. The metrics of the run are complete by then.
 *
 * The bound applies to the time between two repairs, so it does not depend on the amount of data.
 */
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/world/disk/blocks.h"

#include <inttypes.h>

enum {
	PATIENCES = 30,
	REPAIR_DELAYS = 4,
	SCRUB_INTERVALS = 2,
	EVENTS_LEAST = 500000, /* The wait may take this many events, or as many as the run. */
};

/* Returns the declarations of the group that promises repairs, or NULL. */
static const struct protocol *find_store(const struct world *world)
{
	for (unsigned i = 0; i < world->group_count; i++)
		if (world->groups[i].declared->repair_delay > 0)
			return world->groups[i].declared;
	return NULL;
}

static uint64_t running_nodes(struct world *world)
{
	uint64_t nodes = 0;

	for (unsigned i = 0; i < world->process_count; i++)
		nodes |= (uint64_t)process_lives(world_process(world, (process_id)i)) << i;
	return nodes;
}

static nanoseconds clamp_duration(nanoseconds duration)
{
	return duration < 0 ? 0 : duration < INT64_MAX / 16 ? duration : INT64_MAX / 16;
}

static nanoseconds repair_bound(const struct protocol *store, nanoseconds patience,
				bool undiscovered)
{
	return PATIENCES * patience + REPAIR_DELAYS * clamp_duration(store->repair_delay) +
	       (undiscovered ? SCRUB_INTERVALS * clamp_duration(store->scrub_interval) : 0);
}

static void report(struct world *world, const struct block_deficit *deficit, nanoseconds waited)
{
	char set[SET_TEXT_MAX];

	check_report(
		world, RULE_BLOCK_NOT_REPAIRED, NO_PROCESS,
		"block %" PRIu64 " has only %u of its %u fragments (on %s), and none of %" PRIu64
		" missing fragment(s) was rebuilt in the last %" PRId64
		" ms: a healed cluster must restore the redundancy of its blocks",
		deficit->example->id, deficit->example_census.distinct, deficit->example->promised,
		set_text(deficit->example_census.nodes, set), deficit->missing, waited / 1000000);
}

/* Any number of the store's disks may be damaged, because only recoverable blocks are checked.
 * Damaged metadata, corrupt messages and lost writes are left to the fault model. */
static bool only_store_is_damaged(const struct world *world, const struct protocol *store)
{
	bool damaged = false;

	for (unsigned i = 0; i < world->group_count; i++) {
		const struct group *group = &world->groups[i];

		if (group->altered.count || group->betrayed.count || group->restarted.count ||
		    (group->damaged.count && group->declared != store))
			return false;
		damaged |= group->damaged.count != 0;
	}
	return damaged;
}

static void await_repairs(struct theatre *theatre, const struct protocol *store)
{
	struct world *world = theatre->world;
	nanoseconds patience = scenario_patience(theatre->scenario), progressed = world->now;
	uint64_t budget = world->events > EVENTS_LEAST ? world->events : EVENTS_LEAST;
	uint64_t spare = (theatre->setup.max_events - world->events) / 2;
	uint64_t last_event = world->events + (budget < spare ? budget : spare);
	struct block_deficit before = {0}, deficit;

	for (;; before = deficit) {
		deficit = blocks_deficit(world, running_nodes(world), store->scrub_interval > 0);
		if (!deficit.missing)
			break;
		if (deficit.missing < before.missing || deficit.undiscovered < before.undiscovered)
			progressed = world->now;
		if (world->now - progressed > repair_bound(store, patience, deficit.undiscovered)) {
			check_count(world, JUDGE_BLOCK_REPAIR, 1);
			theatre->inexcusable = only_store_is_damaged(world, store);
			report(world, &deficit, world->now - progressed);
			theatre->inexcusable = false;
			return;
		}
		if (world->events >= last_event) {
			check_skipped(world, JUDGE_BLOCK_REPAIR,
				      "waiting for the repairs would take too many events");
			return;
		}
		if (!run_advance(theatre, patience / 4 + 1))
			return;
	}
	check_count(world, JUDGE_BLOCK_REPAIR, deficit.restored);
	check_skipped(world, JUDGE_BLOCK_REPAIR, "no remaining block had lost a fragment");
}

void run_await_repairs(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct protocol *store = find_store(world);

	if (!store || world->stop || theatre->result->cut_short)
		return;
	if (theatre->scenario->safety_only)
		check_skipped(world, JUDGE_BLOCK_REPAIR, "run.safety_only is set");
	else if (running_nodes(world) & ~faults_core(world))
		check_skipped(world, JUDGE_BLOCK_REPAIR, "the heal left a running node cut off");
	else
		await_repairs(theatre, store);
}
