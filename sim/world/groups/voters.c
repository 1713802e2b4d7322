/* The voters of a group, their changes, and the quorums that they form. */
#include "sim/world/groups/internal.h"
#include "sim/world/guard/misuse.h"

static unsigned spare_of(const struct group *group, uint64_t voters)
{
	return quorums_tolerance(group->quorums, voters >> group->first);
}

unsigned world_spare(const struct world *world, group_id id)
{
	const struct group *group = &world->groups[id];
	unsigned first = spare_of(group, group->voters.set);
	unsigned second = group->voters.also ? spare_of(group, group->voters.also) : first;

	if (group->protocol->tolerates)
		return group->tolerates;
	return first < second ? first : second;
}

unsigned world_minority(const struct world *world, group_id id)
{
	const struct group *group = &world->groups[id];

	if (group->protocol->tolerates) /* Even if it tolerates more, or none. */
		return (group->count - 1U) / 2;
	if (group->quorums->kind == EVERYONE)
		return (count_bits(group->voters.set) - 1) / 2;
	return world_spare(world, id);
}

/* A faulty member may refuse to help, and a witness cannot supply a missing replica's commands. */
bool world_can_serve(const struct world *world, group_id id, uint64_t set)
{
	const struct group *group = &world->groups[id];
	uint64_t missing = world_replicas(world, (group->voters.set | group->voters.also) & ~set);

	if (group->protocol->needs_first_member && !(set >> group->first & 1))
		return false;
	return set & group->servers &&
	       world_can_decide(world, id, missing ? world_replicas(world, set) : set);
}

void voters_change(struct world *world, const struct process *process, struct voters voters)
{
	struct group *group = &world->groups[process->group];

	group->later_voters |= voters.set | voters.also;
	if (voters.from <= group->voters.from ||
	    (group->next_voters.from != UINT64_MAX && voters.from <= group->next_voters.from))
		return; /* This change, or a later one, is known already. */
	if (group->next_voters.from != UINT64_MAX)
		group->voters = group->next_voters; /* they have decided already */
	group->changing_voters &= ~(voters.set ^ group->voters.set);
	group->next_voters = voters;
	voters_reach(world, group, process->applied);
}

void voters_take_over(struct world *world, struct group *group)
{
	const struct voters *next = &group->next_voters;
	uint64_t ready = 0;

	for (uint64_t left = next->set; left; left &= left - 1)
		if (world->processes[lowest_bit(left)].applied + 1 >= next->from)
			ready |= left & -left;
	if (!voters_hold(group, next, PHASE_1, ready) || !voters_hold(group, next, PHASE_2, ready))
		return;
	group->voters = *next;
	group->next_voters.from = UINT64_MAX;
}

uint64_t env_voters(const struct env *env)
{
	const struct process *process = process_of(env);

	return process->world->groups[process->group].first_voters.set;
}

uint64_t env_servers(const struct env *env)
{
	const struct process *process = process_of(env);

	return process->world->groups[process->group].servers;
}

static inline void must_be_phase(const struct env *env, const char *call, enum quorum_phase phase)
{
	API_REQUIRE(env, (unsigned)phase < PHASES, "phase",
		    "%s with phase %u; accepted: PHASE_1 or PHASE_2", call, phase);
}

bool env_is_quorum(const struct env *env, enum quorum_phase phase, uint64_t voters, uint64_t set)
{
	const struct process *process = process_of(env);
	const struct group *group = &process->world->groups[process->group];

	must_be_phase(env, "called env_is_quorum", phase);
	return quorums_hold(group->quorums, phase, voters >> group->first, set >> group->first);
}

unsigned env_quorum_size(const struct env *env, enum quorum_phase phase, uint64_t voters)
{
	const struct process *process = process_of(env);
	const struct group *group = &process->world->groups[process->group];

	must_be_phase(env, "called env_quorum_size", phase);
	return count_bits(voters) - quorums_spare(group->quorums, phase, voters >> group->first);
}
