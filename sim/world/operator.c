/* See operator.h. */
#include "sim/world/operator.h"

#include "sim/world/kernel.h"
#include "sim/world/trace/internal.h"

struct operation {
	operator_handler *handler;
	const void *argument;
};

static void operate(struct process *process, const void *with)
{
	const struct operation *operation = with;

	operation->handler(&process->env, process->state, operation->argument);
}

void world_operate(struct world *world, process_id node, operator_handler *handler,
		   const void *argument)
{
	struct process *process = world_process(world, node);

	assert(process->status == UP || handler == world_traits(world, node)->inject);
	assert(!world->outside->in_handler);
	handle(world, process, operate, &(struct operation){handler, argument});
}

void world_set_voters(struct world *world, process_id node, uint64_t set, uint64_t also)
{
	const struct process *process = world_process(world, node);
	struct group *group = &world->groups[process->group];

	assert(set);
	assert(!((set | also) & ~world_members(world, process->group)));
	group->voters = (struct voters){0, set, also};
	group->later_voters |= set | also;
	world_digest(world, set, also);
	if (world_tracing(world))
		trace_saw(world, process, SAW_VOTERS_CHANGED, 0, set, also, 0);
}
