/*
 * Buggify points: legal but unusual paths that a protocol marks with env_buggify(). The idea is
 * FoundationDB's BUGGIFY macro. A point is off until a `buggify` fault gives it a probability.
 */
#include "sim/world/external_nodes.h"
#include "sim/world/guard/contract.h"
#include "sim/world/guard/internal.h"
#include "sim/world/versions/nodes.h"

/* The state of one point on one node. It survives a crash. */
struct buggify_state {
	probability_t chance;
	uint32_t calls; /* Calls while the point was enabled: the ordinal of its random choices. */
};

unsigned buggify_point_count(const struct protocol *protocol)
{
	unsigned count = 0;

	while (protocol->buggify && protocol->buggify[count].name)
		count++;
	return count;
}

unsigned buggify_point_named(const struct protocol *protocol, const char *name)
{
	for (unsigned i = 0; protocol->buggify && protocol->buggify[i].name; i++)
		if (strcmp(protocol->buggify[i].name, name) == 0)
			return i;
	return BUGGIFY_POINTS_MAX;
}

unsigned buggify_names_add(const struct protocol *protocol, const char **names, unsigned count)
{
	for (const struct buggify_point *it = protocol->buggify; it && it->name; it++) {
		unsigned i = 0;

		while (i < count && strcmp(names[i], it->name) != 0)
			i++;
		if (i == count)
			names[count++] = it->name;
	}
	return count;
}

void world_buggify(struct world *world, process_id id, unsigned point, probability_t chance)
{
	struct process *process = world_process(world, id);
	unsigned count = buggify_point_count(process->protocol);

	assert(point < count);
	if (!process->buggify)
		process->buggify = world_take(world, count * sizeof(*process->buggify));
	process->buggify[point].chance = chance;
}

bool world_buggify_is_enabled(struct env *env, unsigned point)
{
	const struct process *process = process_of(env);

	point = versions_common_row(process, LIST_BUGGIFY, point);
	return process->buggify && point != NO_ROW && process->buggify[point].chance;
}

static void check_call(struct env *env, unsigned point)
{
	struct process *process = process_of(env);

	must_be_handler(env, "called env_buggify");
	if (point >= buggify_point_count(process->code))
		fail_run(process->world, FAILURE_API_MISUSE, "table-index",
			 "called env_buggify with buggify point %u, which is not in the protocol's "
			 "table",
			 point);
}

static never_inline bool decide(struct env *env, unsigned point)
{
	struct process *process = process_of(env);
	struct world *world = process->world;

	if (unlikely(world->outside->foreign))
		check_call(env, point);
	point = versions_common_row(process, LIST_BUGGIFY, point);
	if (likely(!process->buggify) || point == NO_ROW || !process->buggify[point].chance)
		return false;
	struct buggify_state *state = &process->buggify[point];

	if (!choose_chance(&world->choices,
			   choice_address(CHOICE_BUGGIFY, process->id, 0, point, ++state->calls),
			   state->chance))
		return false;
	world->counters.buggified++;
	env_note(env, "buggify: %s", process->protocol->buggify[point].name);
	report_activity(world, process->id, ACTIVITY_BUGGIFY, point);
	return true;
}

link_inline bool env_buggify(struct env *env, unsigned point)
{
	const struct process *process = process_of(env);

	return unlikely(process->buggify || process->world->outside->foreign) && decide(env, point);
}
