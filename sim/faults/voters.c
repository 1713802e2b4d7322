/*
 * No accident, but as hard on a protocol: an operator changes who votes, or who leads. He asks the
 * leader, once; whether and when that is done is for the protocol to say.
 */
#include "sim/faults/internal.h"
#include "sim/world/disk/disk_writes.h"

/* What was asked for in vain may be granted later, before or behind what was asked for last: of
 * several requests nobody knows when the last one is over. */
bool voters_settled(struct world *world)
{
	struct faults *faults = world->faults;
	const struct voters *voters = &world->groups[faults->setup.group].voters;

	if (faults->asks == 1 && faults->asked_for == voters->set && !voters->also)
		faults->asks = 0;
	return !faults->asks && !membership_changing(world);
}

static bool snapshot_covers(const struct world *world, ref_t snapshot, uint64_t index)
{
	const struct snapshot_block *block = arena_at(&world->arena, snapshot);

	return snapshot && block->index >= index;
}

/* A node applies a snapshot before it is durable. Any other applied state counts as stored, because
 * a protocol may keep it in cells. */
static bool has_stored(const struct world *world, struct process *process, uint64_t index)
{
	struct disk *disk = &process->disk;

	if (disk->log_durable >= index)
		return true;
	for (uint32_t i = 0; i < disk->waiting_count; i++)
		if (waiting_at(disk, i)->kind == WRITE_SNAPSHOT)
			return snapshot_covers(world, waiting_at(disk, i)->before, index);
	return snapshot_covers(world, disk->snapshot, index) ||
	       (process->status != DOWN && process->applied >= index);
}

bool voters_have_stored(struct world *world)
{
	struct faults *faults = world->faults;
	const struct group *group = &world->groups[faults->setup.group];
	const struct voters *voters = &group->voters;
	uint64_t stored = 0;

	if (!faults->asked_for || voters->from <= 1 || voters->from == faults->stored_from)
		return true;
	for (uint64_t left = voters->set | voters->also; left; left &= left - 1)
		if (has_stored(world, world_process(world, (process_id)lowest_bit(left)),
			       voters->from - 1))
			stored |= left & -left;
	if (!voters_hold(group, voters, PHASE_2, stored))
		return false;
	faults->stored_from = voters->from;
	return true;
}

unsigned voters_spare(struct world *world, group_id id)
{
	const struct faults *faults = world->faults;
	unsigned spare = world_spare(world, id);

	if (id != faults->setup.group)
		return spare;
	if (!voters_have_stored(world) && faults->spare_before < spare)
		spare = faults->spare_before;
	if (voters_settled(world) || spare < faults->spare_then)
		return spare;
	return faults->spare_then;
}

/* Removes the granted requests from the list. It runs before a new request can undo them. */
static void note_granted(struct world *world)
{
	struct faults *faults = world->faults;
	const struct voters *now = &world->groups[faults->setup.group].voters;
	const uint64_t other = now->also ? now->also : now->set; /* Of a joint configuration. */

	for (struct fault_entry **link = &faults->requests, *entry; (entry = *link);) {
		entry->joins &= ~(now->set & other);
		entry->leaves &= now->set | other;
		if (entry->joins | entry->leaves)
			link = &entry->next_request;
		else
			*link = entry->next_request;
	}
}

bool faults_request_granted(struct world *world, unsigned number)
{
	const struct faults *faults = world->faults;
	const struct fault_entry *entry = fault_entry(world, number);

	if (entry->joins | entry->leaves)
		note_granted(world);
	return !(entry->joins | entry->leaves) &&
	       faults->elections[entry->successor] >= entry->successor_election;
}

static bool send_request(struct world *world, uint64_t voters)
{
	struct faults *faults = world->faults;
	struct group *group = &world->groups[faults->setup.group];
	process_id leader = world_leader(world, faults->setup.group);

	if (voters == group->voters.set)
		return true; /* it is so already */
	if (membership_uses_commands(world))
		return membership_request(world, voters);
	if (world->faulty & world_members(world, faults->setup.group))
		return false; /* The checkers would miss a configuration from a faulty leader. */
	/* Any other quorums are made for certain voters. */
	if (leader == NO_PROCESS || !world_replicas(world, voters) ||
	    !quorums_allow_changes(group->quorums))
		return false;
	unsigned spare = quorums_tolerance(group->quorums, voters >> group->first);

	faults->spare_before = voters_spare(world, faults->setup.group);
	if (voters_settled(world) || spare < faults->spare_then)
		faults->spare_then = spare;
	faults->asks++;
	faults->asked_for = voters;
	group->voters_requested = true;
	group->changing_voters |= voters ^ group->voters.set;
	world_ask(world, leader, REQUEST_VOTERS, &voters, sizeof(voters));
	return true;
}

bool voters_request(struct world *world, const struct endpoint_set *hit, uint64_t voters)
{
	struct faults *faults = world->faults;
	const uint64_t before = world->groups[faults->setup.group].voters.set;

	note_granted(world);
	if (!send_request(world, voters))
		return false;
	struct fault_entry *entry = fault_entry_of(world, hit);

	assert(!(entry->joins | entry->leaves));
	entry->next_request = faults->requests;
	faults->requests = entry;
	entry->joins = voters & ~before;
	entry->leaves = before & ~voters;
	return true;
}

bool begin_admit(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	const struct faults *faults = world->faults;
	group_id group = faults->setup.group;

	(void)fault;
	return voters_request(world, hit, world->groups[group].voters.set |
					     (hit->processes & world_members(world, group)));
}

bool begin_dismiss(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	const struct faults *faults = world->faults;

	(void)fault;
	return voters_request(world, hit,
			      world->groups[faults->setup.group].voters.set & ~hit->processes);
}

uint64_t heirs(struct world *world, uint64_t set)
{
	const struct faults *faults = world->faults;
	process_id leader = world_leader(world, faults->setup.group);
	uint64_t voters = world->groups[faults->setup.group].voters.set;

	return leader == NO_PROCESS ? 0 : set & voters & ~((uint64_t)1 << leader);
}

bool begin_transfer(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	struct faults *faults = world->faults;
	uint64_t set = heirs(world, hit->processes);

	(void)fault;
	if (!set)
		return false;
	process_id heir = (process_id)lowest_bit(set);

	if (!commands_performing(commands_table(world, faults->setup.group), PERFORMS_TRANSFER))
		world_ask(world, world_leader(world, faults->setup.group), REQUEST_TRANSFER, &heir,
			  sizeof(heir));
	else if (!membership_transfer(world, heir))
		return false;
	struct fault_entry *entry = fault_entry_of(world, hit);

	entry->successor = heir;
	entry->successor_election = faults->elections[heir] + 1;
	entry->next_request = faults->transfers;
	faults->transfers = entry;
	return true;
}

void voters_note_election(struct world *world, process_id leader)
{
	struct faults *faults = world->faults;

	faults->elections[leader] += !faults->probes_transfers;
	if (world_process(world, leader)->group != faults->setup.group)
		return;
	for (; faults->transfers; faults->transfers = faults->transfers->next_request)
		if (faults->transfers->successor == leader)
			faults->transfers->successor_elected = world->now;
}
