/*
 * Leaders and elections. Either of two sources is enough for both: the observation
 * SAW_LEADER_ELECTED, or the inspector "role". With both, the observation marks an election, and
 * the inspector shows whether the node still leads.
 */
#include <string.h>

#include "sim/world/groups/internal.h"
#include "sim/world/guard/contract.h"
#include "sim/world/guard/internal.h"

group_id world_led_group(struct world *world, group_id id)
{
	const struct group *group = &world->groups[id];

	if (protocol_has_leader(group->protocol))
		return id;
	if (group->base == id && group->asks && group->protocol->asked_protocols)
		return world_led_group(world, (group_id)lowest_bit(group->asks));
	return group->base == id ? id : world_led_group(world, group->base);
}

static bool leads(struct process *process, const struct inspector *role)
{
	if (process->status != UP)
		return false;
	if (!role) /* A protocol need not report that a leader steps down. */
		return process->leads && process->term <= process->elected_term;
	const char *name = value_name(role, inspector_value(process, role));

	return name && name[0] == 'l' && strcmp(name, "leader") == 0;
}

process_id world_leader(struct world *world, group_id group)
{
	const struct group *in = &world->groups[group];
	const struct inspector *role = protocol_leader_inspector(in->protocol);
	process_id leader = NO_PROCESS;
	uint64_t highest = 0;

	for (unsigned m = 0; m < in->count; m++) {
		const process_id id = in->members[m];
		struct process *process = world_process(world, id);

		if (!leads(process, role))
			continue;
		const uint64_t term = role ? world_inspect(world, id, "term", process->term)
					   : process->elected_term;

		if (leader == NO_PROCESS || term > highest) {
			leader = id;
			highest = term;
		}
	}
	return leader;
}

void leaders_note_election(struct world *world, struct process *process, uint64_t term)
{
	process->leads = true;
	process->elected_term = term;
	process->elected_ballot = term > process->ballot ? term : process->ballot;
	world->elections++;
	if (world->above->elected)
		world->above->elected(world, process->id);
}

void leaders_note_step_down(struct world *world, struct process *process)
{
	const struct group *group = &world->groups[process->group];
	bool resigns = process->leads && process->status == UP;

	process->leads = false;
	for (unsigned m = 0; m < group->count && resigns; m++) {
		const struct process *other = world_process(world, group->members[m]);

		resigns = other == process ||
			  (!other->leads && other->term <= process->elected_term &&
			   other->ballot <= process->elected_ballot);
	}
	world->resignations += resigns;
}

/* A leader may show another role for a while, such as "syncing". It has stepped down only if that
 * is the first role, a follower's or a candidate's, or that of another member. */
static bool keeps_leadership(struct process *process, const struct inspector *role)
{
	const struct group *group = &process->world->groups[process->group];
	const uint64_t value = inspector_value(process, role);
	const char *name = value_name(role, value);

	for (unsigned m = 0; m < group->count; m++) {
		struct process *other = world_process(process->world, group->members[m]);

		if (other != process && other->status == UP &&
		    inspector_value(other, role) == value)
			return false;
	}
	return value && name && !strcasestr(name, "follower") && !strcasestr(name, "candidate");
}

void leaders_poll_role(struct world *world, struct process *process)
{
	const struct inspector *role = find_inspector(process->protocol, "role");
	const struct group *group = &world->groups[process->group];

	assert(process->polls_role);
	if (!leads(process, role)) {
		if (process->leads &&
		    (process->status != UP || process->term != process->elected_term ||
		     !keeps_leadership(process, role)))
			leaders_note_step_down(world, process);
		return;
	}
	if (process->leads)
		return;
	for (unsigned m = 0; m < group->count; m++) {
		struct process *other = world_process(world, group->members[m]);

		other->leads = other->leads && leads(other, role);
	}
	report_activity(world, process->id, ACTIVITY_OBSERVED, SAW_LEADER_ELECTED);
	leaders_note_election(world, process, process->term);
}
