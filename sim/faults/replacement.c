/*
 * Membership changes that may affect several voters: `replace` and `reconfigure`.
 *
 * The leader receives the final set of voters in one request. It may reach that set through a joint
 * configuration or one voter at a time, so a nemesis sends the request only if every set on the way
 * keeps a quorum without the impaired nodes.
 */
#include "sim/faults/internal.h"

static const struct group *changing_group(const struct world *world)
{
	const struct faults *faults = world->faults;

	return &world->groups[faults->setup.group];
}

static uint64_t all_members(const struct world *world)
{
	const struct faults *faults = world->faults;

	return world_members(world, faults->setup.group);
}

/* The running non-voters whose disks are intact, and the servers that are ready to start. */
static uint64_t spare_nodes(struct world *world)
{
	const struct voters *voters = &changing_group(world)->voters;
	uint64_t spares = all_members(world) & ~voters->set & ~voters->also &
			  ~faults_damaged(world);

	for (uint64_t left = spares & ~membership_absent(world); left; left &= left - 1)
		if (world->processes[lowest_bit(left)].status != UP)
			spares &= ~(left & -left);
	return spares;
}

uint64_t replacement_voters(struct world *world, uint64_t targets)
{
	const struct group *group = changing_group(world);
	uint64_t former = group->first_voters.set | group->later_voters;
	uint64_t spares = spare_nodes(world), leaving = targets & group->voters.set;
	uint64_t voters = group->voters.set & ~leaving;

	if (!leaving || count_bits(leaving) > count_bits(spares))
		return 0;
	for (; leaving; leaving &= leaving - 1) {
		uint64_t preferred = spares & ~former ? spares & ~former : spares;

		voters |= preferred & -preferred;
		spares &= ~voters;
	}
	return voters;
}

static bool request(struct world *world, const struct endpoint_set *hit, uint64_t voters)
{
	struct faults *faults = world->faults;

	if (!voters || !voters_request(world, hit, voters))
		return false;
	faults->replaced |= changing_group(world)->voters.set & ~voters;
	return true;
}

bool begin_replace(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	return request(world, hit, replacement_voters(world, hit->processes));
}

bool begin_reconfigure(struct world *world, const struct fault *fault,
		       const struct endpoint_set *hit)
{
	(void)fault;
	return request(world, hit, hit->processes & all_members(world));
}

uint64_t replacement_retired(struct world *world)
{
	const struct faults *faults = world->faults;

	if (!faults->replaced || !voters_settled(world) || !voters_have_stored(world))
		return 0;
	return faults->replaced & faults_damaged(world) & ~changing_group(world)->voters.set;
}

/* ---- Requests of a nemesis ------------------------------------------------------------------- */

/* Samples 1 to `most` of the candidates; none if that is impossible. */
static uint64_t sample_nodes(struct world *world, const struct fault_entry *entry,
			     uint64_t candidates, unsigned most)
{
	unsigned nemesis = entry->place - FAULTS_MAX;

	if (most > count_bits(candidates))
		most = count_bits(candidates);
	if (!most)
		return 0;
	unsigned count = 1 + choose_below(&world->choices,
					  draw_address(nemesis, DRAW_AMOUNT, entry->fault->kind,
						       entry->ordinal),
					  most);

	return set_choose(world, draw_address(nemesis, DRAW_SPARED, 0, entry->ordinal), candidates,
			  count);
}

bool replacement_trim(struct world *world, const struct fault_entry *entry, uint64_t impaired,
		      uint64_t *hit)
{
	const struct group *group = changing_group(world);
	const struct voters *current = &group->voters;
	uint64_t damaged = faults_damaged(world) & current->set, voters;

	if (entry->fault->kind == FAULT_REPLACE) {
		*hit = sample_nodes(world, entry, damaged ? damaged : *hit & current->set,
				    count_bits(spare_nodes(world)));
		voters = replacement_voters(world, *hit);
	} else if (drawn_by(world, entry)->pattern == PATTERN_RECONFIGURATION) {
		*hit = voters = *hit & all_members(world); /* The step has chosen them. */
	} else {
		bool aimed = drawn_by(world, entry)->target.count != 0;

		*hit = voters = sample_nodes(
			world, entry, all_members(world) & (aimed ? *hit : UINT64_MAX) & ~impaired,
			PROCESSES_MAX);
	}
	unsigned involved = count_bits(impaired & (voters | current->set | current->also));

	if (count_bits(voters) < quorums_fewest_voters(group->protocol, group->count) ||
	    (membership_uses_commands(world) && count_bits(voters) < SERVERS_FEWEST))
		return false;
	return voters && voters != current->set &&
	       involved <= quorums_tolerance(group->quorums, voters >> group->first) &&
	       involved <= quorums_tolerance(group->quorums, current->set >> group->first);
}
