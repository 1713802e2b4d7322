/* The fault `upgrade`, and the way in which a nemesis rolls a new version out. */
#include "sim/faults/internal.h"

static bool has_two_versions(const struct world *world, process_id id)
{
	return world_traits(world, id)->upgrades || world->processes[id].has_base;
}

bool upgrades_are_possible(const struct world *world)
{
	for (process_id id = 0; id < world->process_count; id++)
		if (has_two_versions(world, id))
			return true;
	return false;
}

bool begin_upgrade(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	bool upgraded = fault->amount == VERSION_NEW, any = false;

	for (uint64_t left = hit->processes; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		bool running = world_process(world, id)->status != DOWN;

		if (!has_two_versions(world, id))
			continue;
		any = true;
		world_upgrade(world, id, upgraded);
		if (running)
			faults_release(world, id);
	}
	return any;
}

bool upgrades_aim(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const struct faults *faults = world->faults;
	struct target *target = &fault->part[0];
	uint64_t nodes[VERSIONS] = {0}; /* By the version of their next boot. */

	assert(fault->kind == FAULT_UPGRADE);
	for (process_id id = 0; id < world->process_count; id++)
		if (world->processes[id].has_base)
			nodes[world->processes[id].upgraded ? VERSION_NEW : VERSION_OLD] |=
				UINT64_C(1) << id;
	if (!nodes[VERSION_NEW] && !nodes[VERSION_OLD]) /* A server may get either command. */
		return true;
	if (!faults->setup.downgrades || !nodes[VERSION_NEW])
		fault->amount = VERSION_NEW;
	else if (!nodes[VERSION_OLD])
		fault->amount = VERSION_OLD;
	if (faults->setup.nemeses[number].target.count &&
	    (target->count > 1 || target->item[0].kind != TARGET_RANDOM))
		return true;
	const uint64_t others = nodes[fault->amount == VERSION_NEW ? VERSION_OLD : VERSION_NEW];

	if (!others)
		return false;
	const uint64_t next = set_choose(
		world, draw_address(number, DRAW_ORDER, 0, draw * PROCESSES_MAX), others, 1);

	*target = (struct target){1, {{TARGET_ENDPOINT, (endpoint_t)lowest_bit(next), 0}}};
	return true;
}
