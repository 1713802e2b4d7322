/*
 * The invariants of a block's metadata. A wrong slot loses a file only after further failures, so a
 * name node asserts them whenever a record changes the slots.
 */
#include "protocols/blockstore/namenode.h"

void namespace_assert_block(struct env *env, const struct namenode *names,
			    const struct bs_block *block)
{
	const struct namespace_head *head = &names->head;
	uint64_t holders = 0, targets = 0;

	for (const struct bs_slot *slot = block->slots; slot < block->slots + head->layout.width;
	     slot++) {
		uint64_t holder = slot->holder == NO_PROCESS ? 0 : bs_bit(slot->holder);
		uint64_t target = slot->target == NO_PROCESS ? 0 : bs_bit(slot->target);

		/* A node has one cell for each block, so it can serve only one of its slots. */
		ORDEAL_ASSERT(env, !((holder | target) & (holders | targets)));
		ORDEAL_ASSERT(env, !(holder & target));
		holders |= holder;
		targets |= target;
		if (block->writer != NO_PROCESS) {
			ORDEAL_ASSERT(env, holder != 0);
			continue;
		}
		/* A block report from before the confirmation must not remove the holder. */
		if (holder)
			ORDEAL_ASSERT(env, slot->confirmed > slot->stamp);
		/* A data node rejects a fragment whose stamp is older than the one that it has. */
		if (target)
			ORDEAL_ASSERT(env, slot->repair_stamp > slot->stamp);
	}
	ORDEAL_ASSERT(env, holders == block->holders);
	ORDEAL_ASSERT(env, targets == block->targets);
	/* A retired node erases its disk, so it must not get new fragments. */
	ORDEAL_ASSERT(env, !(head->retired & ~head->leaving));
	if (!BUG(env, NAMENODE_BUG_IGNORES_OPEN_BLOCKS))
		ORDEAL_ASSERT(env, !((holders | targets) & head->retired));
}
