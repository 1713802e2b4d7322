/* See situation.h. Fuzzing calls this very often, so it avoids the layers of world_inspect(). */
#include "sim/world/kernel.h" /* It configures xxhash.h, and so comes first. */

#include "sim/world/guard/internal.h"
#include "sim/world/situation.h"

/* The inspector `leader` names a node, and an abstract state has no names. */
static bool is_abstract(const struct inspector *inspector)
{
	const char *name = inspector->name;

	return name[0] != 'l' || name[1] != 'e' || strcmp(name, "leader") != 0;
}

/* An insertion sort: a group has few members. */
static void sort_values(uint64_t *list, unsigned count)
{
	for (unsigned i = 1; i < count; i++) {
		uint64_t value = list[i];
		unsigned at = i;

		for (; at && list[at - 1] > value; at--)
			list[at] = list[at - 1];
		list[at] = value;
	}
}

/* The calls for one group share a guard, which group_state() ends. Each has its own time limit. */
static uint64_t inspect_directly(struct outside *outside, struct process *member, const struct inspector *inspector)
{
	if (!process_lives(member))
		return 0;
	if (outside->foreign) {
		if (!outside->question.function)
			question_guard(member->world, "inspector", inspector->name, member, false);
		outside->question.of = inspector->name;
		outside->question.process = member;
		outside->calls++;
	}
	return inspector->get(&member->env, member->state);
}

/* Stores the inspector's value on each member, or 0 if the member is down. Returns the highest. */
static uint64_t inspect_members(struct world *world, const struct group *group,
				const struct inspector *inspector, bool directly, uint64_t values[PROCESSES_MAX])
{
	struct outside *outside = world->outside;
	struct process *member = &world->processes[group->first];
	uint64_t highest = 0;

	for (unsigned i = 0; i < group->count; i++, member++) {
		values[i] = likely(directly) ? inspect_directly(outside, member, inspector) : world_inspect_by(world, member->id, inspector, 0);
		highest = values[i] > highest ? values[i] : highest;
	}
	return highest;
}

/* A named value counts as it is. A number counts as 0, 1, or 2 or more below the highest. */
static uint64_t group_state(struct world *world, const struct group *group)
{
	const struct inspector *inspector = group->protocol->inspectors;
	const unsigned count = group->count;
	const bool directly = world->outside->escapes && !world->outside->question.function &&
			      !group->protocol->library && !world->versions.on_base;
	uint64_t members[PROCESSES_MAX], values[PROCESSES_MAX];

	for (unsigned i = 0; i < count; i++)
		members[i] = world->processes[group->first + i].status;
	for (; inspector && inspector->name; inspector++) {
		if (!is_abstract(inspector))
			continue;
		uint64_t highest = inspect_members(world, group, inspector, directly, values);

		for (unsigned i = 0; i < count; i++) {
			uint64_t lag = highest - values[i] < 2 ? highest - values[i] : 2;

			members[i] = members[i] * 11 + (inspector->values ? values[i] : lag);
		}
	}
	if (directly)
		question_end(world);
	sort_values(members, count);
	return XXH3_64bits(members, count * sizeof(members[0]));
}

uint32_t situation(struct world *world)
{
	uint64_t all[GROUPS_MAX] = {0};

	for (unsigned i = 0; i < world->group_count; i++)
		all[i] = group_state(world, &world->groups[i]);
	return (uint32_t)(XXH3_64bits(all, sizeof(all)) % SITUATIONS);
}
