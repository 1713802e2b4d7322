/* See probes.h. */
#include "sim/faults/probes.h"

#include "sim/faults/internal.h"
#include "sim/faults/servers.h"

unsigned faults_count_measured(const struct world *world)
{
	const struct faults *faults = world->faults;

	return faults ? faults->count - faults->probe_count : 0;
}

static bool is_allowed(const struct world *world, enum fault_number kind)
{
	static const struct nemesis usual;

	return budget_kinds(world, &usual) >> kind & 1;
}

static bool inject(struct world *world, enum fault_number kind, process_id node)
{
	struct faults *faults = world->faults;
	const struct fault fault = {
		.kind = kind,
		.at = world->now,
		.part_count = kind == FAULT_PARTITION ? 2 : 1,
		.part = {{1, {{TARGET_ENDPOINT, node, 0}}}, {1, {{TARGET_REST, 0, 0}}}}};

	assert(faults->healed);
	if (!faults_fire_now(world, 0, 0, 0, &fault))
		return false;
	faults->probe_count++;
	return true;
}

/* A restart may repair a replica, so a crash is the last choice. Returns FAULT_KINDS for none. */
static enum fault_number loss_kind(const struct world *world)
{
	static const struct fault restart = {.kind = FAULT_CRASH, .lasts = 1};

	if (is_allowed(world, FAULT_PARTITION))
		return FAULT_PARTITION;
	if (is_allowed(world, FAULT_PAUSE))
		return FAULT_PAUSE;
	for (group_id id = 0; id < world->group_count; id++)
		if (budget_excludes(world, &restart, id) ||
		    world->groups[id].declared->survives.forgets_on_restart)
			return FAULT_KINDS;
	return is_allowed(world, FAULT_CRASH) ? FAULT_CRASH : FAULT_KINDS;
}

/* A server with damaged files may be part of the quorum, unless the loss is a crash: the fault
 * budget counts crashed and damaged nodes together. */
bool faults_can_lose(struct world *world, uint64_t nodes, uint64_t available)
{
	const uint64_t lost = set_machines(world, nodes);
	const enum fault_number kind = loss_kind(world);
	uint64_t unfit = faults_damaged(world);

	for (group_id id = 0; kind != FAULT_CRASH && id < world->group_count; id++)
		unfit &= ~faults_restored_with_damage(world, id);
	for (group_id id = 0; id < world->group_count; id++)
		if (world_members(world, id) & lost &&
		    !heal_group_can_work(world, id, available & ~lost & ~unfit))
			return false;
	return kind != FAULT_KINDS;
}

bool faults_lose(struct world *world, process_id node)
{
	return inject(world, loss_kind(world), node);
}

void faults_end_oldest_loss(struct world *world)
{
	faults_end(world, faults_next_active(world, &(unsigned){0})->number);
}

uint64_t faults_lost(const struct world *world)
{
	const struct fault_entry *entry;
	uint64_t lost = 0;

	for (unsigned at = faults_count_measured(world); (entry = faults_next_active(world, &at));)
		lost |= entry->hit[0].processes;
	return lost;
}

static bool request(struct world *world, enum fault_number kind, uint64_t nodes, unsigned turn)
{
	if (!nodes || !is_allowed(world, kind))
		return false;
	for (turn %= count_bits(nodes); turn; turn--)
		nodes &= nodes - 1;
	return budget_layers_allow(world, &(struct fault){.kind = kind}, nodes & -nodes) &&
	       inject(world, kind, (process_id)lowest_bit(nodes));
}

/* A system may refuse to shrink, to grow or to lose a certain node, so the requests vary. */
bool faults_probe_membership(struct world *world, unsigned attempt)
{
	struct faults *faults = world->faults;
	const struct group *group = &world->groups[faults->setup.group];
	const uint64_t voters = group->voters.set, followers = heirs(world, voters);
	const uint64_t spares = world_members(world, faults->setup.group) & ~voters;
	const bool may_shrink = count_bits(voters) > SERVERS_FEWEST &&
				count_bits(voters) >
					quorums_fewest_voters(group->protocol, group->count);

	faults->probes_membership = true;
	return (may_shrink && (attempt % 3 != 2 || !spares) &&
		request(world, FAULT_DISMISS, followers ? followers : voters, attempt)) ||
	       request(world, FAULT_ADMIT, spares, attempt / 3);
}

bool faults_probe_transfer(struct world *world, unsigned attempt)
{
	struct faults *faults = world->faults;

	faults->probes_transfers = true;
	return !membership_changing(world) && !world->groups[faults->setup.group].voters.also &&
	       request(world, FAULT_TRANSFER, heirs(world, UINT64_MAX), attempt);
}

nanoseconds faults_successor_elected(const struct world *world, unsigned number)
{
	assert(fault_entry(world, number)->fault->kind == FAULT_TRANSFER);
	return fault_entry(world, number)->successor_elected;
}
