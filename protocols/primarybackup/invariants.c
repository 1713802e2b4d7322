/*
 * The invariants of one replica. A broken one loses a write only after a failover at the right
 * moment, so the node asserts them at each tick.
 */
#include "protocols/primarybackup/primarybackup.h"

static void assert_primary(struct env *env, const struct pb *pb)
{
	uint64_t proposed = pb->proposed % ((uint64_t)1 << PB_PRIMARY_SHIFT) << pb->first_member;

	ORDEAL_ASSERT(env, pb->view != 0);
	ORDEAL_ASSERT(env, pb_primary(pb) == pb->self);
	ORDEAL_ASSERT(env, pb->in_sync & pb_bit(pb->self));
	if (pb->proposed) {
		ORDEAL_ASSERT(env, pb->proposed > pb->view);
		ORDEAL_ASSERT(env, pb_view_epoch(pb->proposed) == pb_epoch(pb));
	}
	/* The view service may hold either view, so a commit needs the replicas of both. */
	if (!BUG(env, PB_SPLIT_BRAIN))
		ORDEAL_ASSERT(env, pb->required == (pb->in_sync | proposed));
}

void pb_assert_invariants(struct env *env, const struct pb *pb)
{
	ORDEAL_ASSERT(env, pb->log.snapshot_index <= pb->commit);
	/* The disk stages one image: either this node's own, or one that it receives. */
	if (pb->staged_snapshot) {
		ORDEAL_ASSERT(env, pb->staged_snapshot <= pb->log.applied);
		ORDEAL_ASSERT(env, pb->log.incoming.index == 0);
	}
	if (pb->role >= PB_PROMOTED)
		assert_primary(env, pb);
}
