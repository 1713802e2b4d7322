/*
 * The follower-match checker: a leader's belief about a follower's log is true on the follower's
 * disk (matchIndex in Raft, Figure 2).
 *
 * Two logs agree up to an index if they hold the same entry of the tree there (entries.h), so each
 * check takes constant time.
 */
#include "sim/check/ledger.h"

#include <inttypes.h>

static bool applies(const struct world *world)
{
	return monitor_has_evidence(world, JUDGE_FOLLOWER_MATCH,
				    judges[JUDGE_FOLLOWER_MATCH].hears);
}

/* A wipe, corruption or a restart may have destroyed a log or a snapshot. */
static bool may_have_lost_state(const struct world *world, const struct judged *follower)
{
	const struct group *group = &world->groups[follower->ledger->group];

	return group->damaged.count || (group->declared->survives.forgets_on_restart &&
					world->processes[follower->id].crashes);
}

static bool snapshot_covers(const struct world *world, const struct judged *follower,
			    uint64_t index)
{
	return index < follower->first || index < world->processes[follower->id].disk.log_first ||
	       index <= log_snapshot(world, follower);
}

/* Can a leader after `term` have replaced the entry? If its election is not reported yet, the
 * follower's log must conflict with the entry. */
static bool may_be_replaced(const struct world *world, const struct judged *follower, ref_t ref,
			    uint64_t term)
{
	ref_t election = follower->ledger->elections;

	if (judged_entry(world, follower, entry_at(world, ref)->index) == ref)
		return false;
	return (election && term_fact_at(world, election)->term > term) ||
	       !entry_holds(world, ref, follower->tip);
}

/* Can the follower have truthfully acknowledged the entry to the leader of `term`? */
static bool has_stored(struct world *world, const struct judged *follower, ref_t ref, uint64_t term)
{
	const struct entry *entry = entry_at(world, ref);

	if (entry->holders >> follower->id & 1)
		return true;
	bool lost = may_have_lost_state(world, follower);
	bool may_truncate = !follower->ledger->tells_terms ||
			    world->processes[follower->id].term > term;

	if (entry->ever_held >> follower->id & 1 && (lost || may_truncate))
		return true;
	/* An entry whose write was pending at a truncation can still become durable before it. */
	if (may_truncate && follower->was_tip && entry->index > follower->was_durable &&
	    entry_holds(world, follower->was_tip, ref))
		return true;
	/* A library may replace an entry of an earlier term in memory, and acknowledge it
	 * unwritten. */
	if (may_truncate && follower->ledger->tells_terms &&
	    may_be_replaced(world, follower, ref, term))
		return true;
	ref_t committed = position_at(world, follower->ledger, entry->index)->committed;

	if (snapshot_covers(world, follower, entry->index))
		return committed == ref || !committed;
	return lost && committed == ref;
}

static void describe_log(struct world *world, const struct judged *follower,
			 const struct entry *entry)
{
	ref_t own = judged_entry(world, follower, entry->index);

	if (own && entry->index <= follower->durable)
		check_fact_now(world, follower->id,
			       "had an entry of term %" PRIu64 " at that index",
			       entry_at(world, own)->term);
	else
		check_fact_now(world, follower->id,
			       "had a durable log that ended at index %" PRIu64, follower->durable);
}

static void on_matched(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *leader = judged_of(world, event->node);
	const struct judged *follower = judged_of(world, (process_id)event->a);
	uint64_t index = event->b;
	char name[8];

	(void)state;
	if (!index || leader->ledger->own_logs || !leader->last)
		return;
	ref_t entry = judged_entry(world, leader, index);

	if (!entry && index <= leader->ledger->committed)
		entry = position_at(world, leader->ledger, index)->committed;
	if (!entry && snapshot_covers(world, leader, index))
		return;
	check_count(world, JUDGE_FOLLOWER_MATCH, 1);
	if (entry && has_stored(world, follower, entry, event->c))
		return;
	endpoint_name(follower->id, name);
	if (entry) {
		check_fact_now(world, leader->id,
			       "believed as leader of term %" PRIu64
			       " that %s had its entry %" PRIu64 " of term %" PRIu64,
			       event->c, name, index, entry_at(world, entry)->term);
		describe_log(world, follower, entry_at(world, entry));
	} else {
		check_fact_now(world, leader->id,
			       "believed that %s matched its log up to index %" PRIu64
			       ", although that log ended at index %" PRIu64,
			       name, index, leader->last);
	}
	check_report(world, RULE_FALSE_MATCH_INDEX, leader->id,
		     "a follower's durable log must match the leader's up to its match index");
}

static void on_caught_up(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *follower = judged_of(world, (process_id)event->a);
	struct ledger *ledger = follower->ledger;
	uint64_t term = event->b;
	char name[8];

	(void)state;
	if (ledger->own_logs || ledger->last_elected.term > term ||
	    ledger->last_decided.term > term)
		return;
	ref_t entry = position_at(world, ledger, ledger->committed)->committed;

	if (!ledger->committed || !entry)
		return;
	check_count(world, JUDGE_FOLLOWER_MATCH, 1);
	if (has_stored(world, follower, entry, term))
		return;
	check_fact_now(
		world, event->node,
		"considered %s caught up while entry %" PRIu64 " of term %" PRIu64 " was committed",
		endpoint_name(follower->id, name), ledger->committed, entry_at(world, entry)->term);
	describe_log(world, follower, entry_at(world, entry));
	check_report(world, RULE_NOT_CAUGHT_UP, event->node,
		     "a follower that has caught up must store every committed entry");
}

static const struct monitor_handler handlers[] = {
	{SAW_FOLLOWER_MATCHED, on_matched},
	{SAW_FOLLOWER_CAUGHT_UP, on_caught_up},
	{0},
};

const struct monitor follower_match_monitor = {.handlers = handlers, .applies = applies};
