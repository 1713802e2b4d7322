/*
 * The log-guards checker. In Ongaro's raft.tla, only ClientRequest and HandleAppendEntriesRequest
 * change a log. So a node appends only entries that the leader of its term has, and removes only
 * entries that this leader lacks. It discards entries after it has written a snapshot
 * (thesis, 5.1).
 *
 * A library may write its log some time after the step. The checker therefore accepts the leader of
 * any term from the node's durable term to its latest one.
 */
#include "sim/check/ledger.h"
#include "sim/world/disk/disk_writes.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

/* The changes of the running handler. Its observations arrive later, and may explain them. */
struct log_change {
	uint64_t event;
	process_id node;
	uint64_t durable_term; /* Before the first change. */
	ref_t appended;        /* The last entry that needs a check, or 0. */
	ref_t old_tip;         /* The last entry before the first truncation, or 0. */
};

/* A protocol that has no votes or another commit rule, such as Zab, replicates its log differently.
 */
static bool follows_raft(const struct world *world, const struct ledger *ledger)
{
	if (!ledger->tells_terms || !ledger->elections || world->faulty)
		return false; /* A node's term or its leader may be unknown. */
	return ledger->tells_votes && !ledger->own_logs &&
	       !checker_set_has(ledger->inapplicable, JUDGE_COMMIT_RULE);
}

static bool reports_log_steps(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_VOTED) || protocol_observes(protocol, SAW_COMPACTED);
}

static bool applies(const struct world *world)
{
	return monitor_checks_guards(world, reports_log_steps);
}

/* ---- Appending and truncating ---------------------------------------------------------------- */

static void check_after_handler(struct world *world, struct log_change *change, struct judged *node)
{
	if (change->event != world->events || change->node != node->id)
		*change = (struct log_change){world->events, node->id, node->term, 0, 0};
	doubt(world, node, DOUBT_STEP);
}

static void on_appended(struct world *world, void *state, const struct monitor_event *event)
{
	struct log_change *change = state;
	struct judged *node = judged_of(world, event->node);

	if (!follows_raft(world, node->ledger))
		return;
	const struct entry *entry = entry_at(world, node->tip);

	check_of(world)->checks[JUDGE_LOG_GUARDS]++;
	if (entry->term == node->term && entry->term == node->ledger->last_elected.term)
		return;
	if (entry->ever_held >> node->id & 1)
		return; /* The node may be rewriting its log. */
	check_after_handler(world, change, node);
	change->appended = node->tip;
}

static void on_truncated(struct world *world, void *state, const struct monitor_event *event)
{
	struct log_change *change = state;
	struct judged *node = judged_of(world, event->node);

	if (!follows_raft(world, node->ledger))
		return;
	check_after_handler(world, change, node);
	if (!change->old_tip)
		change->old_tip = node->was_tip;
}

/* Returns the election of a leader that the node may have followed, and that has or lacks the
 * entry. Returns NULL if there is none. */
static const struct term_fact *find_leader(const struct world *world,
					   const struct log_change *change, ref_t entry, bool has)
{
	const struct term_fact *election;

	for (ref_t at = judged_of(world, change->node)->ledger->elections; at;
	     at = election->older) {
		election = term_fact_at(world, at);
		if (election->term < change->durable_term)
			break;
		if (election->term > world->processes[change->node].term)
			continue;
		if (has == (entry_at(world, entry)->term == election->term ||
			    entry_holds(world, election->entry, entry)))
			return election;
	}
	return NULL;
}

/* The node may follow, or be, a leader whose log is unknown. */
static bool has_unreported_leader(struct world *world, const struct log_change *change)
{
	const struct judged *node = judged_of(world, change->node);
	const uint64_t terms[] = {change->durable_term, entry_at(world, node->tip)->term,
				  world->processes[node->id].term};

	for (size_t i = 0; i < sizeof(terms) / sizeof(terms[0]); i++)
		if (terms[i] >= change->durable_term &&
		    election_is_unreported(world, node->ledger, terms[i]))
			return true;
	return false;
}

static void check_append(struct world *world, const struct log_change *change)
{
	const struct entry *entry = entry_at(world, change->appended);
	const struct judged *node = judged_of(world, change->node);

	if (position_at(world, node->ledger, entry->index)->committed == change->appended)
		return; /* It may come from any node, or be a bootstrap entry. */
	if (entry->term < node->ledger->first_voted_term ||
	    find_leader(world, change, change->appended, true))
		return;
	check_fact_now(world, node->id,
		       "appended entry %" PRIu64 " of term %" PRIu64 " while in term %" PRIu64
		       ", %s",
		       entry->index, entry->term, world->processes[node->id].term,
		       find_leader(world, change, change->appended, false)
			       ? "whose leader does not have that entry"
			       : "which has no leader");
	check_report(world, RULE_APPENDED_WITHOUT_LEADER, node->id,
		     "a node may append only entries from the leader of its current term");
}

/* Returns the first entry of the old log that is now in neither the log nor the snapshot, or 0. */
static ref_t first_removed(const struct world *world, const struct judged *node, ref_t old_tip)
{
	uint64_t snapshot = log_snapshot(world, node);
	ref_t removed = 0;

	for (ref_t at = old_tip;
	     entry_at(world, at)->index > snapshot && !entry_holds(world, node->tip, at);
	     at = entry_at(world, at)->parent)
		removed = at;
	return removed;
}

static void check_truncation(struct world *world, const struct log_change *change)
{
	ref_t removed = first_removed(world, judged_of(world, change->node), change->old_tip);
	char name[8];

	if (!removed || find_leader(world, change, removed, false))
		return;
	const struct term_fact *election = find_leader(world, change, removed, true);
	const struct entry *entry = entry_at(world, removed);

	if (!election || !(entry->ever_held >> change->node & 1))
		return; /* The node cannot have acknowledged it to a current leader. */
	check_fact(world, &entry->appended, "appended entry %" PRIu64 " of term %" PRIu64,
		   entry->index, entry->term);
	check_fact_now(world, change->node,
		       "truncated its log from that entry, although %s, the leader of term %" PRIu64
		       ", has it",
		       endpoint_name(election->whom, name), election->term);
	check_report(world, RULE_TRUNCATED_WITHOUT_CONFLICT, change->node,
		     "a follower may remove only entries that conflict with its leader's log");
}

static void on_handled(struct world *world, void *state, const struct monitor_event *event)
{
	struct log_change *change = state;

	if (change->event != world->events || change->node != event->node)
		return;
	if (has_unreported_leader(world, change))
		return;
	if (change->appended)
		check_append(world, change);
	if (change->old_tip)
		check_truncation(world, change);
	change->appended = change->old_tip = 0;
}

/* ---- Compacting ------------------------------------------------------------------------------ */

/* Returns the index of the oldest snapshot that a crash can leave together with the node's latest
 * write. Only a disk that reorders can keep a write and lose an earlier one. */
static uint64_t surviving_snapshot(struct world *world, process_id node)
{
	struct disk *disk = &world_process(world, node)->disk;
	ref_t snapshot = disk->snapshot;
	bool atomic = true; /* A crash cannot separate the write from the next one. */

	if (world_declared(world, node)->survives.survives_reordered_unsynced)
		for (uint32_t i = disk->waiting_count; i > disk->durable - disk->really; i--) {
			const struct disk_write *write = waiting_at(disk, i - 1);

			if (write->kind == WRITE_SNAPSHOT && !atomic)
				snapshot = write->before;
			atomic = write->joined;
		}
	const struct snapshot_block *block = arena_at(&world->arena, snapshot);

	return snapshot ? block->index : 0;
}

static void on_compacted(struct world *world, void *state, const struct monitor_event *event)
{
	uint64_t covered = surviving_snapshot(world, event->node);

	(void)state;
	check_count(world, JUDGE_LOG_GUARDS, event->a != 0);
	if (event->a <= covered)
		return;
	check_fact_now(world, event->node,
		       "discarded its entries or votes up to index %" PRIu64
		       " while its durable snapshot ended at index %" PRIu64,
		       event->a, covered);
	check_report(world, RULE_COMPACTED_BEFORE_SNAPSHOT, event->node,
		     "a node may compact only after the snapshot is durable");
}

static const struct monitor_handler handlers[] = {
	{ON_LOG_APPENDED, on_appended},
	{ON_LOG_TRUNCATED, on_truncated},
	{ON_HANDLED, on_handled},
	{SAW_COMPACTED, on_compacted},
	{0},
};

const struct monitor log_steps_monitor = {
	.state_size = sizeof(struct log_change), .handlers = handlers, .applies = applies};
