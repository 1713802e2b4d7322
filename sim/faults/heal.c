/*
 * The one heal: all faults end at once, and liveness begins to count.
 *
 * After a heal of everything, faults that only minorities can survive go unnoticed: everyone
 * catches up from everyone. Hence the heal of a core: a random quorum, whole and mutually
 * connected, must make progress alone, while the rest stays dead or cut off for ever. And who
 * survives no restart, and is down, stays so whatever is healed.
 */
#include "sim/faults/internal.h"
#include "sim/faults/servers.h"
#include "sim/world/guard/contract.h"
#include "sim/world/trace/trace.h"

const char *const heal_mode_names[] = {
	[HEAL_ALL] = "all", [HEAL_CORE] = "core", [HEAL_RANDOM] = "random", NULL};

/* One voter after the other, until they and who stays anyway can go on alone, or nobody is left. */
static void add_to_core(struct world *world, group_id group, uint64_t *core, uint64_t among,
			address_t address)
{
	while (!world_can_serve(world, group, *core) && among & ~*core)
		*core |= set_choose(world, address++, among & ~*core, 1);
}

/* Returns the member that every working quorum of the group includes, or the empty set. */
static uint64_t needed_member(const struct group *group)
{
	return (uint64_t)group->protocol->needs_first_member << group->first;
}

/*
 * Returns a random quorum of the group, its non-voters and all other groups. Healthy `preferred`
 * voters come first. Voters that are silent or damaged are included only if the quorum needs them.
 */
static uint64_t choose_core(struct world *world, group_id group, uint64_t preferred)
{
	const struct faults *faults = world->faults;
	uint64_t voters = world->groups[group].voters.set & ~faults->gone;
	uint64_t fit = world_members(world, group) & ~budget_damaged(world) & ~faults->gone;

	for (uint64_t left = fit; left; left &= left - 1)
		if (!process_votes(world_process(world, (process_id)lowest_bit(left))))
			fit &= ~(left & -left);
	uint64_t core = (fit & ~voters) | needed_member(&world->groups[group]);

	add_to_core(world, group, &core, fit & voters & preferred,
		    choice_address(CHOICE_CORE, 0, 0, 7, 0));
	add_to_core(world, group, &core, fit & voters, choice_address(CHOICE_CORE, 0, 0, 0, 0));
	add_to_core(world, group, &core, voters, choice_address(CHOICE_CORE, 0, 0, 1, 0));
	return set_everyone(world) & ~set_machines(world, voters & ~core) & ~faults->gone;
}

/* With all that share their machines; some may still be about to crash. */
static uint64_t gone_for_good(struct world *world)
{
	uint64_t gone = 0;

	for (uint64_t left = set_everyone(world); left; left &= left - 1) {
		const struct process *process = world_process(world, (process_id)lowest_bit(left));

		if ((process->status == DOWN || process->crash_armed) &&
		    !world_declared(world, process->id)->survives.survives_restart)
			gone |= left & -left;
	}
	return set_machines(world, gone & ~membership_absent(world));
}

/* Of those outside the core, the ones that die; the others are cut off alive, if their protocol
 * survives that. */
static uint64_t choose_dead(struct world *world, uint64_t core)
{
	const struct fault cut = {.kind = FAULT_ISOLATE};
	uint64_t dead = 0;

	for (uint64_t left = set_everyone(world) & ~core; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		address_t address = choice_address(CHOICE_CORE, id, 0, 2, 0);

		if (fault_beyond(&cut, world_declared(world, id), world->setup->disk.crash,
				 world->setup->connections) ||
		    choose_below(&world->choices, address, 2))
			dead |= left & -left;
	}
	return dead;
}

/* Applies `change` to the links between a node outside the core, and the core and the clients. */
static void change_links(struct world *world, process_id id,
			 void (*change)(struct world *, endpoint_t, endpoint_t))
{
	struct faults *faults = world->faults;

	for (unsigned i = 0; i < CLIENT_FIRST + world->client_count; i++) {
		endpoint_t other = (endpoint_t)i;

		if (i < CLIENT_FIRST && !(faults->core >> i & 1))
			continue;
		change(world, id, other);
		change(world, other, id);
	}
}

static void abandon_rest(struct world *world)
{
	struct faults *faults = world->faults;

	for (uint64_t left = set_everyone(world) & ~faults->core; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);

		if (faults->dead >> id & 1)
			world_crash_now(world, id);
		else
			change_links(world, id, world_cut);
	}
}

/* A change of voters may still be under way, and who would be left out be needed soon; or somebody
 * lacks what others decided who vote no more. */
static bool old_voters_can_go(struct world *world)
{
	const struct faults *faults = world->faults;
	const struct voters *voters = &world->groups[faults->setup.group].voters;

	for (uint64_t left = voters->set; left; left &= left - 1) {
		const struct process *process = world_process(world, (process_id)lowest_bit(left));

		if (process->status == UP && process->applied + 1 < voters->from)
			return false;
	}
	return voters_settled(world) && voters_have_stored(world);
}

/* If configurations take effect when appended, any node may hold the one that prevails. Leaving
 * out only as many voters as each possible configuration can spare keeps a quorum of them all. */
static uint64_t choose_core_during_change(struct world *world)
{
	const struct faults *faults = world->faults;
	const struct group *group = &world->groups[faults->setup.group];
	uint64_t members = world_members(world, faults->setup.group);
	uint64_t unfit = members & ~world_replicas(world, ~(budget_damaged(world) | faults->gone));
	unsigned spare = voters_spare(world, faults->setup.group);

	for (uint64_t left = members; left; left &= left - 1)
		if (!process_votes(world_process(world, (process_id)lowest_bit(left))))
			unfit |= left & -left;
	uint64_t voters = (group->voters.set | group->voters.also) & ~unfit & ~needed_member(group);
	uint64_t out = set_choose(world, choice_address(CHOICE_CORE, 0, 0, 4, 0), voters,
				  spare > count_bits(unfit) ? spare - count_bits(unfit) : 0);

	if (!(group->servers & ~unfit & ~out & group->voters.set))
		out = 0;
	return set_everyone(world) & ~set_machines(world, out) & ~faults->gone;
}

/* A layered group has no quorum of its own unless it declares one, so any of its servers will do.
 */
bool heal_group_can_work(const struct world *world, group_id id, uint64_t core)
{
	const struct group *group = &world->groups[id];

	if (needed_member(group) & ~core)
		return false;
	if (group->base != id && !group->protocol->tolerates && !group->protocol->needs_all_members)
		return core & group->servers;
	return world_can_serve(world, id, core);
}

/* Leaving out a machine also removes its nodes of other groups. Adds machines to the core until
 * each of those groups can work, and prefers machines without a damaged disk. */
static void keep_every_group(struct world *world)
{
	struct faults *faults = world->faults;
	uint64_t damaged = set_machines(world, budget_damaged(world));

	for (group_id id = 0; id < world->group_count; id++) {
		const struct group *group = &world->groups[id];
		address_t address = choice_address(CHOICE_CORE, id, 0, 5, 0);

		while (id != faults->setup.group && !heal_group_can_work(world, id, faults->core)) {
			uint64_t wanted = faults->core & group->servers ? world_members(world, id)
									: group->servers;
			uint64_t out = wanted & ~faults->core & ~faults->gone;

			if (!out)
				break;
			faults->core |= set_machines(
				world, set_choose(world, address++,
						  out & ~damaged ? out & ~damaged : out, 1));
		}
	}
}

/* Returns the group of which only a quorum is restored. Among servers, that may be any group. */
static group_id reduced_group(struct world *world)
{
	const struct faults *faults = world->faults;

	if (world->group_count == 1 || !faults_hit_servers(world))
		return faults->setup.group;
	return (group_id)choose_below(&world->choices, choice_address(CHOICE_CORE, 0, 0, 6, 0),
				      world->group_count);
}

/* A server that has never been ready may need any other node to join. Leaving out a node also
 * abandons its client programs. */
static bool servers_need_all(struct world *world)
{
	const struct faults *faults = world->faults;

	for (group_id group = 0; group < world->group_count; group++)
		if (world->setup->groups[group].traits.vital_clients)
			return true;
	return world->setup->traits.slow_start &&
	       faults->core & ~membership_absent(world) & ~faults->been_ready;
}

static bool heals_a_core(struct world *world)
{
	const struct faults *faults = world->faults;
	address_t address = choice_address(CHOICE_CORE, 0, 0, 3, 0);

	/* Ordeal cannot see which servers have learned of a membership change. */
	if (commands_preparing(world) || membership_has_changed(world) || servers_need_all(world))
		return false;
	if (!old_voters_can_go(world) &&
	    !protocol_observes(world->groups[faults->setup.group].protocol, SAW_CONFIG_ACTIVATED))
		return false;
	if (faults->setup.heal_mode == HEAL_RANDOM)
		return choose_below(&world->choices, address, 2);
	return faults->setup.heal_mode == HEAL_CORE;
}

static void end_faults(struct world *world)
{
	const struct faults *faults = world->faults;

	for (unsigned i = 0; i < faults->count; i++) {
		struct fault_state *state = &fault_entry(world, i)->state;

		if (state->state == FAULT_WAITING)
			state->state = FAULT_NEVER_FIRED;
		if (state->state == FAULT_ACTIVE)
			faults_end(world, i);
	}
	/* Nodes that are down or paused for any other reason return too. */
	for (uint64_t left = set_everyone(world); left; left &= left - 1) {
		world_resume(world, (process_id)lowest_bit(left));
		faults_release(world, (process_id)lowest_bit(left));
	}
}

void faults_heal(struct world *world)
{
	struct faults *faults = world->faults;
	char text[FAULT_TEXT_MAX];

	if (faults->healed)
		return;
	faults->healed = true;
	faults->gone = faults->dead = gone_for_good(world);
	faults->gone_since = world->now;
	faults->core &= ~faults->gone;
	/* A dead connection matters most if the quorum needs both of its nodes. */
	const uint64_t disconnected = connections_prepare_heal(world);

	if (heals_a_core(world)) {
		faults->core = old_voters_can_go(world) ? choose_core(world, reduced_group(world), disconnected)
							: choose_core_during_change(world);
		keep_every_group(world);
		faults->dead |= choose_dead(world, faults->core);
	}
	world_digest(world, faults->core, faults->dead);
	if (world_tracing(world))
		trace_emit(world, (struct trace_entry){.head.kind = TRACE_HEAL,
						       .head.from = ENDPOINTS,
						       .text = faults_describe_heal(world, text)});
	end_faults(world);
	abandon_rest(world);
	world_heal(world);
}

void faults_restore_all(struct world *world)
{
	struct faults *faults = world->faults;

	if (!faults->healed) {
		faults->setup.heal_mode = HEAL_ALL;
		faults_heal(world);
		return;
	}
	for (uint64_t left = faults_cut_for_ever(world); left; left &= left - 1)
		change_links(world, (process_id)lowest_bit(left), world_mend);
	faults->dead = faults->gone;
	faults->core = set_everyone(world) & ~faults->gone;
	end_faults(world);
}

/* ---- Whom it has left ------------------------------------------------------------------------ */

uint64_t faults_core(struct world *world)
{
	const struct faults *faults = world->faults;

	return faults->core & ~membership_outsiders(world) & ~servers_excused(world);
}

uint64_t faults_dead(struct world *world)
{
	const struct faults *faults = world->faults;

	return faults->dead;
}

uint64_t faults_cut_for_ever(struct world *world)
{
	const struct faults *faults = world->faults;

	return set_everyone(world) & ~faults->core & ~faults->dead;
}
