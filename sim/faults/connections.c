/*
 * The faults of single TCP connections between servers. The supervisor selects the connection, and
 * drops its packets from then on. A reset is such a fault that ends at once.
 */
#include "sim/base/compare.h"
#include "sim/faults/internal.h"
#include "sim/faults/servers.h"
#include "sim/faults/watches.h"
#include "sim/world/operator.h"

/* Passes the start or the end of the fault to one node. */
static void notify_node(struct world *world, const struct fault_entry *entry, process_id node,
			bool ends)
{
	const uint64_t to = set_has(&entry->hit[0], node) ? entry->hit[1].processes : 0;
	const uint64_t from = set_has(&entry->hit[1], node) ? entry->hit[0].processes : 0;
	const uint64_t either_way = entry->fault->both_ways ? to | from : 0;
	const struct server_fault request = {.fault = entry->fault,
					     .number = entry->number,
					     .ends = ends,
					     .files = &entry->fault->files,
					     .connects_to = to | either_way,
					     .accepts_from = from | either_way};

	world_operate(world, node, world_traits(world, node)->inject, &request);
}

bool connections_break(struct world *world, const struct fault *fault,
		       const struct endpoint_set *hit)
{
	const struct fault_entry *entry = fault_entry_of(world, hit);
	const process_id at_point = entry->point.node;

	assert(fault_has(fault->kind, FAULT_ON_CONNECTION));
	if (!world->setup->traits.peer_sockets)
		return false;
	if (watches_hold(world, at_point) && set_has(&entry->state.hit, at_point))
		notify_node(world, entry, at_point, false);
	for (uint64_t left = hit[0].processes; left && !entry->had_effect; left &= left - 1)
		notify_node(world, entry, (process_id)lowest_bit(left), false);
	if (entry->had_effect && fault->kind == FAULT_RESET_CONNECTION)
		connections_reset(world, fault, hit);
	return entry->had_effect;
}

void connections_reset(struct world *world, const struct fault *fault,
		       const struct endpoint_set *hit)
{
	const struct fault_entry *entry = fault_entry_of(world, hit);

	assert(fault_has(fault->kind, FAULT_ON_CONNECTION));
	if (entry->detected_by)
		return;
	for (uint64_t left = entry->state.hit.processes; left; left &= left - 1)
		notify_node(world, entry, (process_id)lowest_bit(left), true);
}

/* Returns the time in which all of the nodes detect a dead connection, or 0 if one may never. */
static nanoseconds detection_time(const struct world *world, uint64_t nodes)
{
	nanoseconds longest = 0;

	for (; nodes; nodes &= nodes - 1) {
		const nanoseconds own =
			world_traits(world, (process_id)lowest_bit(nodes))->dead_connection_timeout;

		if (!own)
			return 0;
		longest = greater(longest, own);
	}
	return longest;
}

/* The time counts from the heal, because other faults may have kept a node from running. */
uint64_t connections_prepare_heal(struct world *world)
{
	uint64_t first = 0;

	for (unsigned at = 0; next_active(world, FAULT_DEAD_CONNECTION, &at);) {
		struct fault_entry *entry = fault_entry(world, at - 1);
		const nanoseconds time = detection_time(world, entry->state.hit.processes);

		if (!time)
			continue;
		entry->detected_by = world->now + time;
		first = first ? first : entry->state.hit.processes;
	}
	return first;
}

nanoseconds faults_detection_deadline(const struct world *world, unsigned number)
{
	return fault_entry(world, number)->detected_by;
}
