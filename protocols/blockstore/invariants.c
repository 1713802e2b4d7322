/*
 * The properties of the block store that no client observes. A wrong slot, a missing repair or an
 * uneven placement loses a file only after further failures, so the nodes assert them directly.
 */
#include "protocols/blockstore/blockstore.h"
#include "protocols/blockstore/namenode.h"

#include <inttypes.h>
#include <string.h>

/* A check of all blocks would slow a larger namespace down. */
enum { CHECKED_BLOCKS_MAX = 64 };

/* ---- Placement ------------------------------------------------------------------------------- */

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

/* No rack has two fragments more than a rack with an unused candidate. */
static void assert_spread(struct env *env, const struct bs_layout *layout, uint64_t holders,
			  uint64_t unused)
{
	unsigned first = bs_first(layout->nodes), most = 0;
	uint8_t load[PROCESSES_MAX] = {0};

	for (; holders; holders &= holders - 1) {
		unsigned count = ++load[(bs_first(holders) - first) % layout->racks];

		most = count > most ? count : most;
	}
	for (; most > 1 && unused; unused &= unused - 1)
		ORDEAL_ASSERT(env, load[(bs_first(unused) - first) % layout->racks] + 1U >= most);
}

void namespace_assert_pipeline(struct env *env, const struct namenode *names,
			       const struct bs_block *block, const struct bs_command *command)
{
	const struct namespace_head *head = &names->head;
	uint64_t unused = head->layout.nodes & ~head->leaving & ~command->avoid & ~block->holders;
	uint64_t writer = command->type == BS_CREATE ? bs_bit(command->node) : 0;

	ORDEAL_ASSERT(env, !(block->holders & head->leaving));
	if (unused)
		ORDEAL_ASSERT(env, !(block->holders & command->avoid & ~writer));
	if (writer & ~head->leaving)
		ORDEAL_ASSERT(env, block->slots[0].holder == command->node);
	if (writer)
		assert_spread(env, &head->layout, block->holders, unused);
}

/* ---- Plans and decommissioning --------------------------------------------------------------- */

static uint64_t nodes_in_use(const struct namenode *names)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < names->head.block_count; i++)
		nodes |= names->blocks[i]->holders | names->blocks[i]->targets;
	return nodes;
}

/* Empty slots come first. A slot waits only if the block is lost, or if no node is free. */
static void assert_repairs_ordered(struct env *env, const struct bs_layout *layout,
				   const struct bs_block *block, uint64_t fit)
{
	unsigned held = bs_count(block->holders);

	ORDEAL_ASSERT(env, !(block->targets & ~fit));
	if (held < layout->k || !(fit & ~block->holders & ~block->targets))
		return;
	for (const struct bs_slot *slot = block->slots; slot < block->slots + layout->width; slot++)
		if (slot->holder == NO_PROCESS ||
		    (held == layout->width && !(fit & bs_bit(slot->holder))))
			ORDEAL_ASSERT(env, slot->target != NO_PROCESS);
}

void monitor_assert_idle(struct env *env, const struct namenode *names,
			 const struct bs_command *heartbeat, uint64_t dead)
{
	const struct namespace_head *head = &names->head;
	const struct bs_layout *layout = &heartbeat->layout;
	uint64_t fit = layout->nodes & ~dead & ~head->leaving;
	nanoseconds since = env_now(env) - layout->dead_after;

	if (head->block_count > CHECKED_BLOCKS_MAX)
		return;
	for (uint64_t left = layout->nodes & ~dead; left; left &= left - 1)
		ORDEAL_ASSERT(env, names->heard[bs_first(left)] >= since);
	if (head->leaving != head->retired)
		ORDEAL_ASSERT(env, !(head->leaving & ~head->retired & ~nodes_in_use(names)));
	for (size_t i = 0; i < head->block_count; i++) {
		const struct bs_block *block = names->blocks[i];

		if (block->writer == NO_PROCESS)
			ORDEAL_ASSERT(env, table_get(&names->files, block->key) == block->id);
		else if (block->writer == heartbeat->node)
			ORDEAL_ASSERT(env, block->id > heartbeat->index);
		else if (dead & bs_bit(block->writer))
			ORDEAL_ASSERT(env, block->id > names->last_pass_index);
		if (block->writer == NO_PROCESS && !BUG(env, NAMENODE_BUG_NEVER_REPAIRS) &&
		    (bs_count(block->holders & fit) < layout->width || block->targets))
			assert_repairs_ordered(env, layout, block, fit);
	}
}

void monitor_assert_plan(struct env *env, const struct namenode *names,
			 const struct bs_entry *entries, size_t count, uint64_t dead)
{
	uint64_t unfit = dead | names->head.leaving, used = 0;

	for (const struct bs_entry *entry = entries; entry < entries + count; entry++) {
		const struct bs_block *block = namespace_find(names, entry->block);
		process_id target = (process_id)entry->value;

		if (entry->value >> 16 == BS_ABANDON && block->id > names->finished[block->writer])
			ORDEAL_ASSERT(env, dead & bs_bit(block->writer) &&
						   block->id <= names->last_pass_index);
		if (entry->value >> 16 != BS_ASSIGN)
			continue;
		const struct bs_slot *slot = &block->slots[entry->value >> 8 & UINT8_MAX];

		if (entry == entries || entry[-1].block != entry->block)
			used = block->holders | block->targets;
		ORDEAL_ASSERT(env, target != slot->target);
		ORDEAL_ASSERT(env, slot->target == NO_PROCESS || unfit & bs_bit(slot->target));
		if (target == NO_PROCESS)
			continue;
		ORDEAL_ASSERT(env, slot->holder == NO_PROCESS || unfit & bs_bit(slot->holder));
		ORDEAL_ASSERT(env, !((used | unfit) & bs_bit(target)));
		used |= bs_bit(target);
	}
}

void monitor_assert_silent(struct env *env, const struct namenode *names,
			   const struct bs_layout *layout, uint64_t dead)
{
	for (; dead; dead &= dead - 1)
		ORDEAL_ASSERT(env,
			      env_now(env) - names->heard[bs_first(dead)] >= layout->dead_after);
}

static void assert_plan_applied(struct env *env, const struct namenode *names,
				const struct bs_entry *entries, size_t count)
{
	const struct namespace_head *head = &names->head;

	/* Retirements come first, so a later entry may have freed the node. */
	if (count == 1 && entries->value >> 16 == BS_RETIRE)
		ORDEAL_ASSERT(env, !(bs_bit((process_id)entries->value) & head->leaving &
				     ~head->retired & ~nodes_in_use(names)));
	for (const struct bs_entry *entry = entries; entry < entries + count; entry++)
		for (size_t i = 0; entry->value >> 16 == BS_ABANDON && i < head->block_count; i++)
			if (names->blocks[i]->id == entry->block)
				ORDEAL_ASSERT(env, names->blocks[i]->writer == NO_PROCESS);
}

void namespace_assert_applied(struct env *env, const struct namenode *names,
			      const struct bs_command *command, const struct bs_entry *entries,
			      size_t count)
{
	const struct namespace_head *head = &names->head;
	bool leaves = head->leaving & bs_bit(command->node);

	if (command->type == BS_DECOMMISSION) {
		unsigned staying = bs_count(head->layout.nodes & ~head->leaving);
		unsigned needed = head->layout.width + head->layout.spares;

		ORDEAL_ASSERT(env, leaves ? staying >= needed : staying <= needed);
	} else if (command->type == BS_RECOMMISSION) {
		ORDEAL_ASSERT(env, !leaves);
		ORDEAL_ASSERT(env, !(head->retired & ~head->leaving));
	} else if (command->type == BS_PLAN && head->block_count <= CHECKED_BLOCKS_MAX) {
		assert_plan_applied(env, names, entries, count);
	}
}

/* ---- Data nodes ------------------------------------------------------------------------------ */

void bs_assert_jobs(struct env *env, const struct blockstore *bs, uint64_t finished)
{
	unsigned jobs = 0, repairs = 0;

	for (const struct bs_job *job = bs->jobs; job < bs->jobs + bs->jobs_used; job++) {
		jobs += job->kind != BS_JOB_FREE;
		repairs += job->kind == BS_JOB_REPAIR;
		/* Block IDs decrease only after the name nodes have lost their log. */
		if (job->kind == BS_JOB_WRITE && job->location.block > job->began)
			ORDEAL_ASSERT(env, job->location.block > finished);
	}
	ORDEAL_ASSERT(env, jobs == bs->waiting);
	ORDEAL_ASSERT(env, repairs <= bs->options->repair_streams);
	if (!jobs)
		ORDEAL_ASSERT(env, finished == bs->index);
}

void bs_assert_erased(struct env *env, const struct blockstore *bs,
		      const struct bs_response *response)
{
	struct bs_replica replica;
	const void *value;
	size_t size;

	if (!response->retired || bs->erased_stamp >= response->index)
		return;
	for (uint64_t block = env_cell_next(env, 1); block != UINT64_MAX;
	     block = env_cell_next(env, block + 1)) {
		if (env_cell_get(env, block, &value, &size) != WHOLE)
			continue;
		memcpy(&replica, value, size);
		ORDEAL_ASSERT(env, replica.stamp > response->index);
	}
}

/* ---- storage-reclaimed ----------------------------------------------------------------------- */

/*
 * A node needs at most one fragment of each block. The time to delete the others depends on their
 * number, so a first deletion is enough. It must be due well before the deadline of 30 timeouts.
 * The state is each node's number of fragments at the first check.
 */
static void check_reclaimed(struct invariant_context *context)
{
	nanoseconds timeout = pace_longest(((const struct bs_options *)context->options)->retry);
	uint64_t *before = context->state;

	for (uint64_t left = context->up; left; left &= left - 1) {
		unsigned node = bs_first(left);
		const struct blockstore *bs = invariant_node(context, node);
		uint64_t fragments = invariant_inspect(context, node, "fragments");

		for (unsigned i = 0; i < bs->jobs_used; i++)
			invariant_assert(context, !bs->jobs[i].client,
					 "n%u still has a job for a client's request", node + 1);
		if (!bs->leader.leads || bs->leader.index < bs->index ||
		    bs->leader.blocks > BS_ENTRIES_MAX ||
		    2 * bs->options->report + bs->options->heartbeat > 10 * timeout)
			continue;
		if (!before[node])
			before[node] = fragments;
		invariant_assert(
			context, fragments <= bs->leader.blocks || fragments < before[node],
			"n%u keeps %" PRIu64 " fragments, but only %" PRIu64 " block(s) exist",
			node + 1, fragments, bs->leader.blocks);
	}
}

const struct invariant bs_invariants[] = {
	{.name = "storage-reclaimed",
	 .summary = "If all nodes are up, they delete the records that no node needs any more.",
	 .kind = INVARIANT_EVENTUALLY,
	 .state_size = PROCESSES_MAX * sizeof(uint64_t),
	 .check = check_reclaimed},
	{0},
};
