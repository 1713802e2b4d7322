/*
 * The ack-durable checker: a response to a write leaves only after the write's log entry has become
 * durable on as many in-sync replicas as the protocol declares in `ack_copies`.
 */
#include "sim/check/ledger.h"
#include "sim/workload/history.h"

#include <inttypes.h>

struct acknowledgements {
	struct ref_map applied[PROCESSES_MAX]; /* By node and operation: its struct entry. */
	uint64_t in_sync[PROCESSES_MAX];       /* By node: its latest report, or 0. */
};

static bool is_declared(const struct world *world)
{
	for (unsigned i = 0; i < world->group_count; i++)
		if (world->groups[i].declared->ack_copies)
			return true;
	return false;
}

static void on_in_sync_changed(struct world *world, void *state, const struct monitor_event *event)
{
	struct acknowledgements *acknowledgements = state;
	uint64_t members = world_members(world, world_process(world, event->node)->group);
	uint64_t in_sync = event->a & members;
	char set[SET_TEXT_MAX];

	acknowledgements->in_sync[event->node] = in_sync;
	if (count_bits(in_sync) >= event->b)
		return;
	check_fact_now(world, event->node, "adopted the in-sync replicas %s",
		       set_text(in_sync, set));
	check_report(world, RULE_TOO_FEW_IN_SYNC, event->node,
		     "at least %" PRIu64 " replicas must remain in sync", event->b);
}

static void on_applied(struct world *world, void *state, const struct monitor_event *event)
{
	struct acknowledgements *acknowledgements = state;
	ref_t entry = judged_entry(world, judged_of(world, event->node), event->index);

	if (entry && event->operation && world_declared(world, event->node)->ack_copies)
		ref_map_put(&world->arena, &acknowledgements->applied[event->node],
			    event->operation, entry);
}

/* Returns the entry at `index` of the node's log if it names the operation, or else 0. */
static ref_t entry_of(struct world *world, const struct judged *judged, uint64_t index,
		      request_id operation)
{
	ref_t entry = judged_entry(world, judged, index);

	if (!entry)
		return 0;
	const struct log_record *record = world_record(world, entry_at(world, entry)->record);

	return memmem(record->command, record->size, &operation, sizeof(operation)) ? entry : 0;
}

/* Finds an operation that the node has not executed: the app rejected the transaction, or the node
 * responds before it applies. Returns 0 if the log lacks it. */
static ref_t search_log(struct world *world, const struct judged *judged, request_id operation)
{
	/* The applied index may be billions of indexes away from the log. */
	const uint64_t below = judged->applied < judged->last ? judged->applied : judged->last;
	const uint64_t above = judged->applied < judged->first ? judged->first
							       : judged->applied + 1;
	ref_t entry = 0;

	for (uint64_t index = below; !entry && index >= judged->first; index--)
		entry = entry_of(world, judged, index, operation);
	for (uint64_t index = above; !entry && index <= judged->last; index++)
		entry = entry_of(world, judged, index, operation);
	return entry;
}

static bool is_client_write(struct world *world, process_id id, request_id operation)
{
	const struct history_record *invocation = history_invocation(world, operation);
	const struct app *app = world->groups[world_process(world, id)->group].app;

	return invocation && app && !history_operation(app, invocation->operation)->reads;
}

/* Returns the `candidates` that have had the entry on their disks. A node may have received a
 * committed entry in a snapshot, and a fault may have destroyed that snapshot since. */
static uint64_t find_copies(struct world *world, const struct judged *judged, ref_t ref,
			    uint64_t candidates)
{
	const struct entry *entry = entry_at(world, ref);
	uint64_t copies = entry->ever_held & candidates;

	if (entry->index > judged->ledger->committed ||
	    position_at(world, judged->ledger, entry->index)->committed != ref)
		return copies;
	for (uint64_t left = candidates & ~copies; left; left &= left - 1) {
		const struct process *process = world_process(world, (process_id)lowest_bit(left));
		const struct snapshot_block *snapshot = arena_at(&world->arena,
								 process->disk.snapshot);

		if (process->wiped || (process->disk.snapshot && snapshot->index >= entry->index) ||
		    judged_of(world, process->id)->restored >= entry->index)
			copies |= left & -left;
	}
	return copies;
}

static void on_replied(struct world *world, void *state, const struct monitor_event *event)
{
	struct acknowledgements *acknowledgements = state;
	process_id id = event->node;
	const struct judged *judged = judged_of(world, id);
	ref_t entry = ref_map_get(&acknowledgements->applied[id], event->operation);
	char sets[2][SET_TEXT_MAX];

	if (judged->ledger->own_logs)
		return;
	/* The entry may have been rolled back, or replaced by a snapshot. */
	if (entry && judged_entry(world, judged, entry_at(world, entry)->index) != entry)
		entry = 0;
	if (entry && entry_at(world, entry)->index <= judged->restored)
		return;
	if (!entry && (judged->restored || !is_client_write(world, id, event->operation)))
		return;
	if (!entry)
		entry = search_log(world, judged, event->operation);
	uint64_t self = (uint64_t)1 << id, reported = acknowledgements->in_sync[id];
	uint64_t in_sync = reported ? reported | self : world_members(world, judged->ledger->group);
	uint64_t copies = entry ? find_copies(world, judged, entry, in_sync) : 0;
	unsigned needed = world_declared(world, id)->ack_copies;

	if (needed > count_bits(in_sync))
		needed = count_bits(in_sync);
	check_count(world, JUDGE_ACK_DURABLE, 1);
	if (copies & self && count_bits(copies | (in_sync & world->faulty)) >= needed)
		return;
	check_fact_now(world, id,
		       "acknowledged operation %" PRIu64
		       " while it was durable on %s, of the in-sync replicas %s",
		       request_number(event->operation),
		       copies ? set_text(copies, sets[0]) : "none", set_text(in_sync, sets[1]));
	check_report(
		world, RULE_ACK_WITHOUT_COPIES, id,
		"an acknowledged write must be durable on %u in-sync replica(s), including the "
		"node that responds",
		needed);
}

static const struct monitor_handler handlers[] = {
	{SAW_IN_SYNC_CHANGED, on_in_sync_changed},
	{ON_APPLIED, on_applied},
	{ON_REPLIED, on_replied},
	{0},
};

const struct monitor acknowledgements_monitor = {.state_size = sizeof(struct acknowledgements),
						 .handlers = handlers,
						 .applies = is_declared};
