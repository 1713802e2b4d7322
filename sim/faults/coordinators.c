/*
 * The target `coordinator`: a node with a transaction between its votes and its decision.
 *
 * The node that reports SAW_TXN_BEGUN coordinates the transaction. It is a target once all other
 * participants have voted, at least one of them yes and none no, and until any node decides. A
 * fault in that interval leaves a participant in doubt. The interval can be as short as one message
 * delay, so its start wakes the waiting faults. Only a run that names the target tracks it.
 */
#include "sim/faults/internal.h"
#include "sim/world/core/ref_map.h"
#include "sim/world/guard/contract.h"

struct tracked_txn {
	enum {
		TRACKED_VOTING,   /* The participants are unknown, or a vote is missing. */
		TRACKED_IN_DOUBT, /* Its coordinator is a target. */
		TRACKED_DECIDED   /* A node has decided it, or has voted no. */
	} state;
	process_id coordinator;
	uint32_t boots;           /* Of the coordinator, when it began the transaction. */
	uint64_t others;          /* The participants other than the coordinator. */
	uint64_t voted, prepared; /* The nodes with any vote, and those with a yes. */
	struct tracked_txn *next;
};

struct coordinators {
	struct ref_map by_txn;        /* struct tracked_txn */
	struct tracked_txn *in_doubt; /* coordinators_find() removes the outdated entries. */
	bool awaited; /* A fault has looked for a coordinator since the last wake-up. */
};

bool coordinators_fill_role(const struct world *world, enum target_kind role, group_id id)
{
	const struct group *group = &world->groups[id];

	if (role != TARGET_LEADER)
		return role == TARGET_COORDINATOR;
	return group->base == id && !protocol_has_leader(group->protocol) &&
	       protocol_observes(group->protocol, SAW_TXN_BEGUN);
}

bool coordinators_named_by(const struct world *world, const struct target *target)
{
	const struct faults *faults = world->faults;

	for (unsigned i = 0; i < target->count; i++) {
		const struct target_item *item = &target->item[i];

		if (item->kind != TARGET_ENDPOINT &&
		    coordinators_fill_role(world, (enum target_kind)item->kind,
					   item->endpoint ? (group_id)(item->endpoint - 1)
							  : faults->setup.group))
			return true;
	}
	return false;
}

bool faults_need_coordinator(const struct world *world, const struct fault *fault)
{
	for (unsigned part = 0; part < fault->part_count; part++)
		if (coordinators_named_by(world, &fault->part[part]))
			return true;
	return false;
}

void coordinators_begin(struct world *world)
{
	struct faults *faults = world->faults;
	bool named = false;

	for (unsigned i = 0; i < faults->setup.count; i++)
		named |= faults_need_coordinator(world, &faults->setup.list[i]);
	for (unsigned i = 0; i < faults->setup.nemesis_count; i++)
		named |= coordinators_named_by(world, &faults->setup.nemeses[i].target);
	if (!named)
		return;
	faults->coordinators = world_take(world, sizeof(*faults->coordinators));
	world->reports_activity = true;
}

uint64_t coordinators_find(struct world *world)
{
	const struct faults *faults = world->faults;
	uint64_t found = 0;

	if (!faults->coordinators)
		return 0;
	faults->coordinators->awaited = true;
	for (struct tracked_txn **link = &faults->coordinators->in_doubt; *link;) {
		struct tracked_txn *txn = *link;
		const struct process *node = world_process(world, txn->coordinator);

		if (txn->state == TRACKED_DECIDED || txn->boots != node->boots) {
			*link = txn->next;
			continue;
		}
		if (node->status == UP)
			found |= UINT64_C(1) << txn->coordinator;
		link = &txn->next;
	}
	return found;
}

static struct tracked_txn *track_txn(struct world *world, struct coordinators *all, uint64_t id)
{
	ref_t known = ref_map_get(&all->by_txn, id);

	if (known)
		return arena_at(&world->arena, known);
	struct tracked_txn *txn = world_take(world, sizeof(*txn));

	ref_map_put(&world->arena, &all->by_txn, id, arena_ref(&world->arena, txn));
	return txn;
}

/* A member of a replicated shard acts for all of its members. */
static uint64_t participant_of(struct world *world, process_id node)
{
	return world_protocol(world, node)->shards
		       ? world_members(world, world_process(world, node)->group)
		       : UINT64_C(1) << node;
}

void faults_transaction(struct world *world, process_id node, enum observation what, uint64_t id,
			uint64_t argument)
{
	const struct faults *faults = world->faults;
	struct coordinators *all = faults->coordinators;

	assert(what >= SAW_TXN_BEGUN && what <= SAW_TXN_DECIDED);
	if (!all)
		return;
	struct tracked_txn *txn = track_txn(world, all, id);

	if (what == SAW_TXN_BEGUN) {
		txn->coordinator = node;
		txn->boots = world_process(world, node)->boots;
		txn->others = argument & ~participant_of(world, node);
	} else if (what == SAW_TXN_DECIDED || argument == VOTES_NO) {
		txn->state = TRACKED_DECIDED;
	} else {
		txn->voted |= participant_of(world, node);
		txn->prepared |= argument == VOTES_YES ? participant_of(world, node) : 0;
	}
	if (txn->state != TRACKED_VOTING || txn->others & ~txn->voted ||
	    !(txn->others & txn->prepared))
		return;
	txn->state = TRACKED_IN_DOUBT;
	txn->next = all->in_doubt;
	all->in_doubt = txn;
	/* The fault starts strictly later, so that a scenario with its time reproduces the run. */
	if (all->awaited)
		faults_schedule_wake(world, compound_free_time(world, world->now + 1));
	all->awaited = false;
}
