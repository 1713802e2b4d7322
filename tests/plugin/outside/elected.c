/*
 * The guard of BecomeLeader in Ongaro's raft.tla, as an invariant for the built-in Raft: an example
 * of the manual. Like the specification, it assumes that all members are voters.
 */
#include "sim/ordeal.h"

/* The specification's votesGranted[node] in a term, as a set of nodes. */
static uint64_t *votes_granted(struct invariant_context *context, process_id node, uint64_t term)
{
	return invariant_record(context, term * PROCESSES_MAX + node, sizeof(uint64_t));
}

static bool is_quorum(const struct invariant_context *context, uint64_t nodes)
{
	return 2 * __builtin_popcountll(nodes) > __builtin_popcountll(context->members);
}

static void become_leader(struct invariant_context *context, const struct invariant_event *event)
{
	const uint64_t *fields = event->fields, self = UINT64_C(1) << event->node;

	if (event->type == INVARIANT_SAW + SAW_LEADER_ELECTED) {
		uint64_t votes = *votes_granted(context, event->node, fields[0]) | self;

		invariant_assert(context, is_quorum(context, votes), "elected without a quorum");
	} else if (fields[2]) { /* sender, term, granted */
		*votes_granted(context, event->node, fields[1]) |= UINT64_C(1) << fields[0];
	}
}

static const struct invariant invariants[] = {
	{.name = "become-leader",
	 .summary = "A new leader has received a quorum of votes for its term.",
	 .events = "delivered_RequestVoteReply saw_leader_elected",
	 .on_event = become_leader},
	{0},
};

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "elected",
	.attaches_to = "raft",
	.invariants = invariants,
};
