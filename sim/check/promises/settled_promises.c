/* See settled_promises.h. */
#include "sim/check/promises/settled_promises.h"

#include "sim/check/ballots.h"
#include "sim/check/commitment.h"
#include "sim/check/promises/surviving_promises.h"

static bool has_accepted(const struct world *world, const struct judged *node, uint64_t number,
			 uint64_t ballot)
{
	ref_t ref = ref_map_get(&group_ledger(world, node->ledger)->slots, number);
	const struct slot *slot = arena_at(&world->arena, ref);

	for (ref_t at = ref ? slot->ballots : 0; at; at = ballot_at(world, at)->lower)
		if (ballot_at(world, at)->number == ballot)
			return ballot_at(world, at)->acceptors >> node->id & 1;
	return false;
}

/* A coordinator of two-phase commit may rely on its recovery to abort. `one-decision` checks that.
 */
static bool is_decided(struct world *world, process_id id, uint64_t txn, bool commit)
{
	struct commitment *commitment = commitment_of(world, txn);
	const struct part_in *part = commitment_part(world, commitment, id);

	if (part->decided)
		return part->commit == commit && !part->by_itself;
	const bool may_coordinate = commitment->place
					    ? commitment->begun_by == id
					    : !commitment_reports(world, id, SAW_TXN_BEGUN);

	return !commit && may_coordinate &&
	       commitment_has_one_coordinator(world_declared(world, id));
}

bool promise_is_settled(struct world *world, process_id id, enum observation what, uint64_t a,
			uint64_t b, uint64_t c)
{
	const struct judged *node = judged_of(world, id);

	/* A write that survived a crash is durable, although its promise was never observed. */
	if (what == SAW_PROMISED
		    ? surviving_promisers(world, a, c) >> id & 1
		    : surviving_nodes(world, what, a, b, SURVIVING_ANY_COMMAND) >> id & 1)
		return true;
	switch (what) {
	case SAW_TERM_ENTERED: return a <= node->term;
	case SAW_VOTED: return election_vote_is_settled(world, node, a);
	case SAW_PROMISED: return ballots_is_bound(world, node, a, b, c);
	case SAW_ACCEPTED: return has_accepted(world, node, a, b);
	case SAW_TXN_DECIDED: return is_decided(world, id, a, b != 0);
	case SAW_TXN_VOTED:
		return b != VOTES_YES ||
		       commitment_part(world, commitment_of(world, a), id)->vote == 1 + VOTES_YES;
	default: return false;
	}
}
