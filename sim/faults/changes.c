/*
 * The pattern `reconfiguration`: faults during membership changes and leadership transfers.
 *
 * An episode combines four choices: how one follower (PARTNERS) lags, which change is requested,
 * how far that change gets, and which fault interrupts it. An episode starts only after the cluster
 * has recovered from the previous one, so a stuck node or change remains for the liveness checks.
 */
#include "sim/faults/steps.h"
#include "sim/world/guard/contract.h"

/* The slots of an episode. */
enum { LAG, INTERRUPTION, BACKLOG };

/* clang-format off */

/* ---- The choices ----------------------------------------------------------------------------- */

/* The follower gets all missed messages at once, so it stores and applies them late. */
static const struct step delays[] = {
	{INJECT, FAULT_HOLD, .from = NO_PARTNER, .to = PARTNERS, .weight = 55},
	{INJECT, FAULT_STALLED_SYNC, .from = PARTNERS, .weight = 25},
	{INJECT, FAULT_PAUSE, .from = PARTNERS, .weight = 20},
};

static const struct step absences[] = {
	{INJECT, FAULT_ISOLATE, .from = PARTNERS, .weight = 65},
	{INJECT, FAULT_CUT, .from = FIRST, .to = PARTNERS, .weight = 15},
	{INJECT, FAULT_CRASH, .from = PARTNERS, .weight = 10},
	{INJECT, FAULT_HOLD, .from = PARTNERS, .to = NO_PARTNER, .weight = 10},
};

static const struct step lags[] = {
	{ONE_OF, .steps = delays, .weight = 55},
	{ONE_OF, .steps = absences, .weight = 45},
};

static const struct step requests[] = {
	{INJECT, FAULT_RECONFIGURE, .from = PARTNERS_TOGGLED, .weight = 30},
	{INJECT, FAULT_RECONFIGURE, .from = OTHER_TOGGLED, .weight = 20},
	{INJECT, FAULT_RECONFIGURE, .from = SOME_TOGGLED, .weight = 20},
	{INJECT, FAULT_RECONFIGURE, .from = WITHOUT_FIRST, .weight = 12},
	{INJECT, FAULT_TRANSFER, .from = HEIR, .weight = 18},
};

static const struct step moments[] = {
	{WAIT_MESSAGES, .from = ALL_NODES, .weight = 40},
	{WAIT_OBSERVED, .from = ALL_NODES, .observation = SAW_VOTERS_CHANGED, .weight = 25},
	{WAIT_OBSERVED, .from = PEERS, .observation = SAW_VOTERS_CHANGED, .weight = 15},
	{WAIT_UNTIL, .condition = CHANGE_APPLIED, .weight = 10},
	{WAIT_SHORT, .weight = 10},
};

static const struct step interruptions[] = {
	{INJECT, FAULT_PARTITION, .from = FIRST, .slot = INTERRUPTION, .weight = 15},
	{INJECT, FAULT_CRASH, .from = FIRST, .slot = INTERRUPTION, .weight = 10},
	{INJECT, FAULT_CUT, .from = FIRST, .to = OTHERS, .slot = INTERRUPTION, .weight = 8},
	{INJECT, FAULT_PARTITION, .from = OLD_QUORUM, .slot = INTERRUPTION, .weight = 10},
	{INJECT, FAULT_PARTITION, .from = NEW_QUORUM, .slot = INTERRUPTION, .weight = 10},
	{INJECT, FAULT_ISOLATE, .from = BYSTANDER, .slot = INTERRUPTION, .weight = 8},
	{INJECT, FAULT_POWER_CUT, .from = FIRST, .weight = 6},
	{INJECT, FAULT_POWER_CUT, .from = PARTNERS, .weight = 5},
	{INJECT, FAULT_POWER_CUT, .from = ALL_NODES, .weight = 8},
	{ONE_OF, .steps = requests, .weight = 14},
	{CHANGE, .from = ANY, .weight = 6},
};

/* ---- Sequences ------------------------------------------------------------------------------- */

/* Operations, and perhaps another request, queue up behind a request. */
static const struct step backlog[] = {
	{INJECT, FAULT_HOLD, .from = PEERS, .to = FIRST, .slot = BACKLOG},
	{.action = WAIT_BRIEF},
	{ONE_OF, .steps = requests, .percent = 30},
	{END, .slot = BACKLOG},
	{.action = RETURN},
};

/* A fault interrupts a request. The next leader may get another one right after its election. */
static const struct step interrupted[] = {
	{ONE_OF, .steps = lags, .percent = 50},
	{WAIT_SOME, .percent = 30},
	{ONE_OF, .steps = requests},
	{PERFORM, .steps = backlog, .percent = 25},
	{ONE_OF, .steps = moments, .percent = 85},
	{ONE_OF, .steps = interruptions},
	{END, .slot = LAG, .percent = 75},
	{WAIT_OBSERVED, .from = ALL_NODES, .observation = SAW_LEADER_ELECTED, .timeouts = 1},
	{WAIT_SOME, .percent = 40},
	{RETURN, .percent = 50},
	{.action = RECAST},
	{ONE_OF, .steps = requests},
	{ONE_OF, .steps = moments, .percent = 70},
	{END, .slot = INTERRUPTION},
	{ONE_OF, .steps = interruptions},
	{WAIT_OBSERVED, .from = ALL_NODES, .observation = SAW_LEADER_ELECTED, .timeouts = 1},
	{.action = RETURN},
};

static const struct step other_change[] = {
	{INJECT, FAULT_RECONFIGURE, .from = OTHER_TOGGLED},
	{WAIT_UNTIL, .condition = CHANGE_DECIDED},
	{.action = RETURN},
};

/* A voter misses several changes, and campaigns among the old voters while it catches up. */
static const struct step outdated[] = {
	{SELECT, .from = VOTERS},
	{ONE_OF, .steps = delays},
	{PERFORM, .steps = other_change},
	{PERFORM, .steps = other_change, .percent = 90},
	{PERFORM, .steps = other_change, .percent = 50},
	{INJECT, FAULT_TRANSFER, .from = PARTNERS, .percent = 85},
	{END, .slot = LAG},
	{WAIT_OBSERVED, .from = PARTNERS, .observation = SAW_TERM_ENTERED},
	{INJECT, FAULT_PARTITION, .from = OLD_QUORUM, .slot = INTERRUPTION, .percent = 85},
	{.action = WAIT_SOME},
	{.action = RETURN},
};

/* Repetition makes it likely that the leader's latest snapshot is from the middle of a change. */
static const struct step removal[] = {
	{INJECT, FAULT_RECONFIGURE, .from = WITH_PARTNERS},
	{WAIT_UNTIL, .condition = CHANGE_APPLIED, .timeouts = 1},
	{INJECT, FAULT_RECONFIGURE, .from = WITHOUT_PARTNERS},
	{WAIT_UNTIL, .condition = CHANGE_APPLIED, .timeouts = 1},
	{REPEAT, .condition = COMPACTED, .percent = 85},
	{.action = RETURN},
};

static const struct step readmissions[] = {
	{INJECT, FAULT_RECONFIGURE, .from = PAIR, .weight = 65},
	{INJECT, FAULT_RECONFIGURE, .from = WITH_PARTNERS, .weight = 35},
};

/* A node is removed in its absence, and is mostly added again. If the quorum then needs it, no
 * later entry or snapshot can hide a failure to catch up. */
static const struct step returning[] = {
	{ONE_OF, .steps = absences},
	{WAIT_LONG, .percent = 50},
	{PERFORM, .steps = removal},
	{CHANGE, .from = PARTNERS, .percent = 15},
	{ONE_OF, .steps = readmissions, .percent = 75},
	{ONE_OF, .steps = moments, .percent = 60},
	{END, .slot = LAG},
	{RETURN, .percent = 65},
	{WAIT_MESSAGES, .from = PARTNERS},
	{ONE_OF, .steps = interruptions},
	{.action = WAIT_LONG},
	{.action = RETURN},
};

/* The messages of a transfer arrive after the next request. The first hold keeps the messages of
 * the second one, and lets later ones pass. */
static const struct step overtaken[] = {
	{SELECT, .from = VOTERS},
	{INJECT, FAULT_HOLD, .from = FIRST, .to = PARTNERS, .share = 1},
	{INJECT, FAULT_HOLD, .from = FIRST, .to = PARTNERS, .slot = BACKLOG},
	{INJECT, FAULT_TRANSFER, .from = PARTNERS},
	{.action = WAIT_BRIEF},
	{END, .slot = BACKLOG, .percent = 70},
	{WAIT_LONG, .percent = 80},
	{END, .slot = BACKLOG},
	{ONE_OF, .steps = requests},
	{ONE_OF, .steps = moments},
	{WAIT_BRIEF, .percent = 60},
	{.action = RETURN},
};

/* Only an undisturbed transfer must succeed. */
static const struct step undisturbed[] = {
	{INJECT, FAULT_TRANSFER, .from = VOTERS},
	{WAIT_UNTIL, .condition = TRANSFERRED, .timeouts = 4},
	{.action = RETURN},
};

static const struct step sequences[] = {
	{PERFORM, .steps = interrupted, .weight = 38},
	{PERFORM, .steps = outdated, .weight = 25},
	{PERFORM, .steps = returning, .weight = 20},
	{PERFORM, .steps = overtaken, .weight = 7},
	{PERFORM, .steps = undisturbed, .weight = 10},
};

const struct step changes_steps[] = {
	{WAIT_UNTIL, .condition = CAUGHT_UP},
	{REQUIRE, .condition = CAUGHT_UP},
	{INJECT, FAULT_RECONFIGURE, .from = REFILLED, .percent = 85},
	{WAIT_UNTIL, .condition = CHANGE_APPLIED},
	{.action = RECAST},
	{ONE_OF, .steps = sequences},
	{.action = FINISH},
};

/* clang-format on */

/* ---- Roles and conditions -------------------------------------------------------------------- */

/* Returns the latest configuration that any node has reported as committed. */
static const struct voters *decided_voters(const struct group *group)
{
	return group->next_voters.from == UINT64_MAX ? &group->voters : &group->next_voters;
}

/* Adds voters to `nodes` until it has a majority of them. Those in `avoided` come last. */
static uint64_t bare_quorum(struct world *world, address_t address, uint64_t nodes, uint64_t voters,
			    uint64_t avoided)
{
	assert(voters);
	while (2 * count_bits(nodes & voters) <= count_bits(voters)) {
		const uint64_t left = voters & ~nodes;

		nodes |= set_choose(world, address++, left & ~avoided ? left & ~avoided : left, 1);
	}
	return set_machines(world, nodes);
}

uint64_t changes_nodes(struct world *world, const struct episode *episode, enum role role,
		       address_t address)
{
	const uint64_t members = world_members(world, episode->group);
	const uint64_t first = members & episode->first, partners = members & episode->partners;
	const uint64_t others = members & ~first & ~partners, old = episode->old_voters;
	const uint64_t voters = decided_voters(&world->groups[episode->group])->set;
	const uint64_t wanted = episode->new_voters ? episode->new_voters : voters;

	switch (role) {
	case BYSTANDER: return set_choose(world, address, others & old, 1);
	case OLD_QUORUM:
		return bare_quorum(world, address, partners, old, old & ~wanted ? wanted : first);
	case NEW_QUORUM: return bare_quorum(world, address, first, wanted, old);
	case WITH_PARTNERS: return voters | partners;
	case WITHOUT_PARTNERS: return voters & ~partners;
	case WITHOUT_FIRST: return voters & ~first;
	case PARTNERS_TOGGLED: return voters ^ partners;
	case OTHER_TOGGLED: {
		/* The others should remain a quorum without the node that lags. */
		const uint64_t kept = count_bits(voters) <= 3 ? voters : 0;

		return voters ^ set_choose(world, address, others & ~(voters ^ old) & ~kept, 1);
	}
	case SOME_TOGGLED:
		return voters ^ set_choose(world, address + 1, members,
					   2 + choose_below(&world->choices, address, 4));
	case PAIR: return first | partners;
	default:
		assert(role == REFILLED);
		return voters |
		       set_choose(world, address, members & ~voters, count_bits(voters) < 3);
	}
}

static bool has_caught_up(struct world *world, const struct episode *episode)
{
	const struct voters *voters = decided_voters(&world->groups[episode->group]);

	for (uint64_t left = world_replicas(world, voters->set); left; left &= left - 1) {
		const struct process *voter = world_process(world, (process_id)lowest_bit(left));

		if (voter->status != SILENT && voter->applied < episode->applied)
			return false;
	}
	return !voters->also;
}

static bool are_requested(const struct episode *episode, const struct voters *voters)
{
	return !episode->new_voters || (voters->set == episode->new_voters && !voters->also);
}

bool changes_reached(struct world *world, const struct episode *episode,
		     enum step_condition condition)
{
	const struct group *group = &world->groups[episode->group];

	switch (condition) {
	case CAUGHT_UP: return has_caught_up(world, episode);
	case CHANGE_DECIDED: return are_requested(episode, decided_voters(group));
	case CHANGE_APPLIED: return are_requested(episode, &group->voters);
	case TRANSFERRED:
		return !episode->heir ||
		       world_leader(world, episode->group) == lowest_bit(episode->heir);
	case COMPACTED: break;
	}
	/* Another removal is useless without snapshots, or after one that has failed. */
	return episode->compacted || !episode->new_voters ||
	       !are_requested(episode, &group->voters) ||
	       !protocol_observes(group->protocol, SAW_SNAPSHOT_TAKEN);
}

void changes_observe(const struct world *world, struct episode *episode, enum observation what)
{
	const bool is_joint = decided_voters(&world->groups[episode->group])->also != 0;

	if (what == SAW_VOTERS_CHANGED)
		episode->was_joint |= is_joint;
	else if (what == SAW_SNAPSHOT_TAKEN)
		episode->compacted = is_joint || !episode->was_joint;
}
