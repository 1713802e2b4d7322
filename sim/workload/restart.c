/* See restart.h. */
#include "sim/workload/restart.h"

#include "sim/workload/internal.h"

static void abandon_operations(struct world *world, process_id node)
{
	struct workload *w = workload(world);

	for (uint32_t index = w->oldest, next; index != NOBODY; index = next) {
		next = slot_at(world, index)->newer;
		if (slot_at(world, index)->server != node)
			continue;
		w->counts.unknown++;
		end_operation(world, index, HISTORY_INFO, NULL, 0);
	}
}

/* A script lists all operations, and a client in a closed loop continues by itself. */
static bool may_add_operation(struct world *world)
{
	const struct workload *w = workload(world);

	return !w->setup.script_count && w->setup.arrival != ARRIVAL_CLOSED && w->counts.invoked &&
	       (!w->setup.operations || w->counts.invoked < w->setup.operations);
}

void workload_node_restarted(struct world *world, process_id node)
{
	const struct workload *w = workload(world);

	if (!w || !w->setup.bound_clients || w->stopped)
		return;
	assert(node >= w->server_first);
	unsigned client = (unsigned)(node - w->server_first);

	abandon_operations(world, node);
	if (client >= w->setup.clients || !may_add_operation(world))
		return;
	workload_invoke(world,
			(struct invocation){.kind = INVOKE_SINGLE,
					    .client = client,
					    .operation = draw_operation(
						    world, client, w->clients[client].begun + 1),
					    .key = (uint32_t)(w->counts.invoked % w->setup.keys),
					    .server = node});
}
