/*
 * What is committed, by whom, and on how many disks: commit rule, commit durable, leader
 * completeness, commit monotone, and the half of state machine safety that looks at logs.
 *
 * Invariant: the first advance over an index fixes the entry committed there for the whole run.
 * What is committed at one index is compared by the command alone, what a leader must hold by the
 * entry: its index, term and prefix (Raft, Figure 3 and 5.4).
 */
#include "sim/base/text.h"
#include "sim/check/configurations.h"
#include "sim/check/promises/surviving_promises.h"

#include <inttypes.h>

static const struct commit *commit_at(const struct world *world, const struct ledger *ledger,
				      uint32_t number)
{
	return pages_at(&world->arena, &ledger->commits, number);
}

/* The advance by which an index became committed. */
static const struct commit *commit_of(const struct world *world, const struct ledger *ledger,
				      uint64_t index)
{
	uint32_t low = 0, high = ledger->commit_count;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (commit_at(world, ledger, middle)->last < index)
			low = middle + 1;
		else
			high = middle;
	}
	return commit_at(world, ledger, low);
}

/* ---- What a leader may commit ---------------------------------------------------------------- */

/* Did the node hold the entry until a crash erased its memory, or a wipe its disk? */
static bool forgot(const struct world *world, const struct judged *judged, ref_t entry)
{
	uint64_t index = entry_at(world, entry)->index;
	const ref_t *held = pages_find(&world->arena, &judged->log, index);

	return index <= judged->forgot && held && *held == entry;
}

/* The nodes that hold the entry in their durable log or, if it is committed, in a snapshot. */
static uint64_t holders_of(const struct world *world, const struct ledger *ledger, ref_t ref)
{
	const struct entry *entry = entry_at(world, ref);
	const struct position *position = pages_find(&world->arena, &ledger->positions,
						     entry->index);
	uint64_t holders = entry->holders | world->faulty; /* See members/filter.c. */

	if (entry->index > ledger->committed || !position || position->committed != ref)
		return holders;
	for (unsigned id = 0; id < world->process_count; id++) {
		const struct judged *judged = judged_of(world, (process_id)id);

		if (judged->ledger == ledger && log_stored_snapshot(world, judged) >= entry->index)
			holders |= (uint64_t)1 << id;
	}
	return holders;
}

/* Adds the nodes that have lost the entry, because the leader may still count their
 * acknowledgements. A wiped node may have held any committed entry in a snapshot. */
uint64_t commits_countable_holders(const struct world *world, const struct ledger *ledger,
				   ref_t entry)
{
	uint64_t holders = holders_of(world, ledger, entry);
	bool committed = entry_at(world, entry)->index <= ledger->committed;

	for (unsigned i = 0; i < world->process_count; i++)
		if (world->processes[i].group == ledger->group &&
		    ((committed && world->processes[i].wiped) ||
		     forgot(world, judged_of(world, (process_id)i), entry)))
			holders |= (uint64_t)1 << i;
	return holders;
}

/* A leader may count the previous voters, unless it had applied the change before its election.
 * The time at which it switches is not known, because its adapter may report commits late. */
static never_inline bool is_lagging_quorum(const struct world *world, const struct judged *node,
					   uint64_t index, uint64_t holders)
{
	const struct ledger *ledger = node->ledger;
	bool counts = node->is_leader && index > ledger->committed;
	struct voters voters = voters_lagging(world, ledger, index, counts ? node->adopted : 0);

	return voters_hold(&world->groups[ledger->group], &voters, PHASE_2, holders);
}

/* `tip` is as in configuration_commits(). */
static bool is_commit_quorum(const struct world *world, const struct judged *node, ref_t entry,
			     ref_t tip, uint64_t holders)
{
	const struct ledger *ledger = node->ledger;
	uint64_t index = entry_at(world, entry)->index;

	if (unlikely(ledger->configurations != 0))
		return configuration_commits(world, ledger, entry, tip, holders);
	return ledger_is_quorum(world, ledger, index, PHASE_2, holders) ||
	       is_lagging_quorum(world, node, index, holders);
}

/* No other node can be elected and overwrite a sole voter's entries (Raft, 5.4.2). */
static bool is_sole_voter(const struct world *world, const struct judged *judged)
{
	const struct voters *voters = &world->groups[judged->ledger->group].voters;

	return (voters->set | voters->also) == (uint64_t)1 << judged->id;
}

/*
 * In Figure 8 of Raft, a node without the old entry wins an election with a higher last term. If
 * all voters store the entry, no such node exists (Raft, 5.4.2). They must also have entered the
 * leader's term, or a delayed message of an earlier leader could still overwrite the entry.
 */
static bool all_voters_keep(const struct world *world, const struct judged *leader, ref_t entry,
			    uint64_t term)
{
	const struct ledger *ledger = leader->ledger;
	struct voters voters = voters_of_node(world, leader);
	uint64_t all = (voters.set | voters.also) & world_members(world, ledger->group);
	uint64_t entered = surviving_nodes(world, SAW_TERM_ENTERED, term, 0, 0) | world->faulty;

	for (uint64_t left = all & ~entered; left && ledger->tells_terms; left &= left - 1)
		if (judged_of(world, (process_id)lowest_bit(left))->term < term)
			return false;
	return !(all & ~commits_countable_holders(world, ledger, entry));
}

/* An entry of the leader's term on a quorum commits all earlier ones, even if the leader advances
 * its commit index in smaller steps. The first such entry has the most copies. */
static bool own_entry_on_quorum(struct world *world, const struct judged *leader, uint64_t after,
				uint64_t term)
{
	for (ref_t entry; (entry = judged_entry(world, leader, ++after)) != 0;) {
		if (entry_at(world, entry)->term != term)
			continue;
		const uint64_t holders = commits_countable_holders(world, leader->ledger, entry);

		return is_commit_quorum(world, leader, entry, leader->tip, holders) ||
		       quorum_assume(world, leader, PHASE_2, holders, RULE_COMMIT_OF_OLD_TERM);
	}
	return false;
}

/* The rule is needed if voters compare the terms of last entries. A protocol without votes selects
 * its leader's log in another way, such as the last normal view of Viewstamped Replication. */
static void commit_rule(struct world *world, const struct judged *judged, ref_t committed,
			uint64_t term)
{
	const struct entry *entry = entry_at(world, committed);

	if (unlikely(!judged->ledger->tells_votes)) {
		check_skipped(world, JUDGE_COMMIT_RULE,
			      "this checker applies only to protocols that report SAW_VOTED");
		return;
	}
	if (unlikely(entry->term != term) && is_sole_voter(world, judged)) {
		check_skipped(world, JUDGE_COMMIT_RULE,
			      "a sole voter may commit entries of any term");
		return;
	}
	check_of(world)->checks[JUDGE_COMMIT_RULE]++;
	if (likely(entry->term == term) || entry->index <= judged->ledger->committed ||
	    all_voters_keep(world, judged, committed, term) ||
	    own_entry_on_quorum(world, judged, entry->index, term) ||
	    quorum_assume(world, judged, PHASE_2, (uint64_t)1 << judged->id,
			  RULE_COMMIT_OF_OLD_TERM))
		return;
	check_fact(world, &entry->appended, "appended entry %" PRIu64 " in term %" PRIu64,
		   entry->index, entry->term);
	check_fact_now(world, judged->id,
		       "advanced its commit index to %" PRIu64 " as leader of term %" PRIu64,
		       entry->index, term);
	check_report(world, RULE_COMMIT_OF_OLD_TERM, judged->id,
		     "a leader may commit by counting replicas only for entries of its own term");
}

static void report_no_quorum(struct world *world, const struct judged *judged, ref_t committed,
			     uint64_t holders)
{
	const struct ledger *ledger = judged->ledger;
	const struct entry *entry = entry_at(world, committed);
	char set[SET_TEXT_MAX];

	if (ledger->configurations) {
		struct voters voters = configuration_of_log(world, ledger, committed, UINT64_MAX);
		char text[VOTERS_TEXT_MAX];

		check_fact(world, &entry->appended,
			   "appended entry %" PRIu64 " of term %" PRIu64 " in the configuration %s",
			   entry->index, entry->term, voters_text(&voters, text));
	} else {
		check_fact(world, &entry->appended, "appended entry %" PRIu64 " of term %" PRIu64,
			   entry->index, entry->term);
	}
	check_fact_now(world, judged->id,
		       "committed entry %" PRIu64 " while it was durable on %u of %u node%s (%s)",
		       entry->index, count_bits(holders), ledger->members, plural(ledger->members),
		       set_text(holders, set));
	if (!ledger->configurations)
		voters_explain_shortfall(world, ledger, ledger_voters(world, ledger, entry->index),
					 PHASE_2, holders);
	check_report(world, RULE_COMMIT_WITHOUT_QUORUM, judged->id,
		     "a committed entry must be durable on a quorum, counting crashed nodes");
}

static void commit_durable(struct world *world, struct judged *judged, ref_t committed)
{
	const struct ledger *ledger = judged->ledger;
	const struct entry *entry = entry_at(world, committed);

	check_of(world)->checks[JUDGE_COMMIT_DURABLE]++;
	if (likely(is_commit_quorum(world, judged, committed, judged->tip, entry->holders)))
		return;
	uint64_t holders = commits_countable_holders(world, ledger, committed);

	if (is_commit_quorum(world, judged, committed, judged->tip, holders))
		return;
	if (ledger->configurations || !world_declared(world, judged->id)->changes_voters) {
		report_no_quorum(world, judged, committed, entry->holders);
		return;
	}
	/* One report may cover a change of voters and entries that the new voters have committed.
	 */
	judged->unproven = committed;
	judged->unproven_holders = holders;
	judged->unproven_voters = ledger_voters(world, ledger, UINT64_MAX).from;
	doubt(world, judged, DOUBT_QUORUM);
}

void commits_check_unproven(struct world *world, const struct judged *judged)
{
	const ref_t entry = judged->unproven;

	assert(entry);
	/* The change may also have made the node the sole voter: see awaits_sync(). */
	if (!is_commit_quorum(world, judged, entry, judged->tip, judged->unproven_holders) &&
	    !(judged->unproven_voters != ledger_voters(world, judged->ledger, UINT64_MAX).from &&
	      is_commit_quorum(world, judged, entry, judged->tip, (uint64_t)1 << judged->id)) &&
	    !quorum_assume(world, judged, PHASE_2, judged->unproven_holders,
			   RULE_COMMIT_WITHOUT_QUORUM))
		report_no_quorum(world, judged, entry, judged->unproven_holders);
}

/* ---- Leader completeness --------------------------------------------------------------------- */

static void incomplete(struct world *world, process_id accused, const struct ledger *ledger,
		       uint64_t missing, const struct fact *election, uint64_t leader_term)
{
	const struct commit *commit = commit_of(world, ledger, missing);

	check_fact(world, &commit->fact, "committed entry %" PRIu64 " in term %" PRIu64, missing,
		   commit->term);
	check_fact(world, election, "was elected leader of term %" PRIu64 " without entry %" PRIu64,
		   leader_term, missing);
	check_report(world, RULE_LEADER_MISSING_ENTRY, accused,
		     "a leader must hold every entry committed in earlier terms");
}

void completeness_of(struct world *world, struct judged *judged, uint64_t term)
{
	struct ledger *ledger = judged->ledger;
	uint32_t before = ledger->commit_count;

	if (ledger->own_logs || !(ledger->tells_commits || before)) {
		check_skipped(world, JUDGE_LEADER_COMPLETENESS,
			      "the protocol reports no commits in a replicated log "
			      "(SAW_COMMIT_ADVANCED)");
		return;
	}
	while (before && commit_at(world, ledger, before - 1)->term >= term)
		before--;
	if (!before)
		return;
	check_of(world)->checks[JUDGE_LEADER_COMPLETENESS]++;
	uint64_t last = commit_at(world, ledger, before - 1)->last;
	uint64_t snapshot = log_snapshot(world, judged);
	uint64_t missing = snapshot < judged->first ? judged->first : snapshot + 1;

	if (last < missing ||
	    judged_entry(world, judged, last) == position_at(world, ledger, last)->committed)
		return;
	while (judged_entry(world, judged, missing) ==
	       position_at(world, ledger, missing)->committed)
		missing++;
	struct fact now = fact_now(world, judged->id);

	incomplete(world, judged->id, ledger, missing, &now, term);
}

/* What is committed in `term` only now: the leaders of later terms, elected before, must have held
 * it too. */
static void completeness_of_later(struct world *world, const struct judged *judged,
				  uint64_t first_new, uint64_t term)
{
	struct ledger *ledger = judged->ledger;

	for (ref_t at = ledger->elections; at && term_fact_at(world, at)->term > term;
	     at = term_fact_at(world, at)->older) {
		const struct term_fact *election = term_fact_at(world, at);
		uint64_t missing = first_new;

		check_of(world)->checks[JUDGE_LEADER_COMPLETENESS]++;
		while (missing <= ledger->committed &&
		       entry_holds(world, election->entry,
				   position_at(world, ledger, missing)->committed))
			missing++;
		if (missing <= ledger->committed)
			incomplete(world, judged->id, ledger, missing, &election->fact,
				   election->term);
	}
}

/* ---- Advances -------------------------------------------------------------------------------- */

/* Returns the record at `index` of the log that ends in `last`. */
static const struct log_record *record_before(struct world *world, ref_t last, uint64_t index)
{
	const struct entry *entry = entry_at(world, last);

	while (entry->index > index)
		entry = entry_at(world, entry->parent);
	return world_record(world, entry->record);
}

/* Does its log up to `index` hold what is committed there? Convicts where it does not. */
static inline bool agrees(struct world *world, struct judged *judged, uint64_t index,
			  uint64_t up_to)
{
	struct ledger *ledger = judged->ledger;
	ref_t committed = position_at(world, ledger, index)->committed;
	ref_t held = judged_entry(world, judged, index);

	if (likely(held == committed) || !held || !committed)
		return true; /* or a snapshot stands in its place */
	uint64_t parted = entries_part(world, held, committed);

	if (!parted)
		return true;
	const struct commit *commit = commit_of(world, ledger, parted);

	check_fact(world, &commit->fact, "committed entry %" PRIu64, parted);
	check_fact_record(world, judged->id, record_before(world, committed, parted));
	check_fact_now(world, judged->id,
		       "advanced its commit index to %" PRIu64
		       " with a different command at index %" PRIu64,
		       up_to, parted);
	check_fact_record(world, judged->id, record_before(world, held, parted));
	check_report(world, RULE_CONFLICTING_COMMIT, judged->id,
		     "all nodes must commit the same command at an index");
	return false;
}

static void extend(struct world *world, struct judged *judged, uint64_t up_to, uint64_t term)
{
	struct ledger *ledger = judged->ledger;
	uint64_t first_new = ledger->committed + 1;
	struct commit *commit = pages_make(&world->arena, &ledger->commits, ledger->commit_count++);

	*commit = (struct commit){up_to, term, fact_now(world, judged->id)};
	if (first_new < judged->first)
		first_new = judged->first;
	for (uint64_t index = first_new; index <= up_to; index++)
		position_at(world, ledger, index)->committed = judged_entry(world, judged, index);
	ledger->committed = up_to;
	lease_note_decision(world, judged, term);
	completeness_of_later(world, judged, first_new, term);
}

static void fell_back(struct world *world, const struct judged *judged, uint64_t before)
{
	check_fact(world, &judged->advanced, "advanced its commit index to %" PRIu64, before);
	check_fact_now(world, judged->id, "moved its commit index back to %" PRIu64,
		       judged->commit);
	check_report(world, RULE_COMMIT_INDEX_DECREASED, judged->id,
		     "a commit index may decrease only at a restart");
}

static void beyond_log(struct world *world, const struct judged *judged)
{
	check_fact_now(world, judged->id,
		       "advanced its commit index to %" PRIu64
		       " although its log ended at index %" PRIu64,
		       judged->commit, judged->last);
	bool has_no_log = !world->observed[SAW_APPENDED];

	for (process_id id = 0; id < world->process_count; id++)
		has_no_log &= !world->processes[id].disk.log_last;
	check_report(world, RULE_COMMIT_BEYOND_LOG, judged->id,
		     "a node may commit only entries that are in its log%s",
		     has_no_log ? ". No node has appended to Ordeal's log; if it keeps a log of its "
				  "own, report `appended` for each entry"
				: "");
}

/* Does the node know `index` only from a snapshot? Entries that it applied itself remain checkable,
 * even if the same handler has compacted them. */
static bool only_in_snapshot(const struct world *world, const struct judged *judged, uint64_t index)
{
	if (index < judged->first || index <= judged->restored)
		return true;
	if (index <= judged->applied && index <= judged->last)
		return false;
	return index < world->processes[judged->id].disk.log_first ||
	       index <= log_snapshot(world, judged);
}

/* Checks the bounds of a commit index. Returns whether the log has an entry to check at it. */
static bool within_bounds(struct world *world, struct judged *judged, uint64_t up_to)
{
	uint64_t before = judged->commit;

	judged->commit = judged->kept = up_to;
	check_of(world)->checks[JUDGE_COMMIT_MONOTONE]++;
	if (unlikely(up_to < before))
		fell_back(world, judged, before);
	judged->advanced = fact_now(world, judged->id);
	if (judged->ledger->own_logs || only_in_snapshot(world, judged, up_to))
		return false;
	if (likely(up_to <= judged->last))
		return true;
	beyond_log(world, judged);
	return false;
}

/* Would what is committed at `index` be on too few disks without its own? */
static bool needs(struct world *world, const struct judged *judged, uint64_t index)
{
	struct ledger *ledger = judged->ledger;
	ref_t entry = judged_entry(world, judged, index);

	if (!entry || entry != position_at(world, ledger, index)->committed)
		return false; /* another one was committed here */
	check_of(world)->checks[JUDGE_COMMIT_DURABLE]++;
	return !is_commit_quorum(world, judged, entry, 0,
				 holders_of(world, ledger, entry) & ~((uint64_t)1 << judged->id));
}

bool committed_needs(struct world *world, struct judged *judged, uint64_t first)
{
	uint64_t committed = judged->ledger->committed;
	uint64_t last = judged->durable < committed ? judged->durable : committed;

	while (first <= last && !needs(world, judged, first))
		first++;
	if (first > last)
		return false;
	while (last > first && !needs(world, judged, last))
		last--;
	judged->lost = first;
	judged->lost_to = last;
	return true;
}

/* It has removed it: what is committed stands on a quorum's disks without it. */
void committed_lost(struct world *world, const struct judged *judged, uint64_t index)
{
	struct ledger *ledger = judged->ledger;
	uint64_t left = holders_of(world, ledger, position_at(world, ledger, index)->committed) &
			~((uint64_t)1 << judged->id);
	char set[SET_TEXT_MAX];

	check_fact(world, &commit_of(world, ledger, index)->fact, "committed entry %" PRIu64,
		   index);
	check_fact_now(world, judged->id,
		       "removed entry %" PRIu64 ", leaving it durable on %u of %u node%s (%s)",
		       index, count_bits(left), ledger->members, plural(ledger->members),
		       set_text(left, set));
	check_report(world, RULE_COMMIT_LOST_QUORUM, judged->id,
		     "a committed entry must stay durable on a quorum");
}

static inline void record_commit(struct world *world, struct judged *judged, uint64_t up_to,
				 uint64_t term)
{
	struct ledger *ledger = judged->ledger;

	check_of(world)->checks[JUDGE_STATE_MACHINE_SAFETY]++;
	if (up_to <= ledger->committed)
		agrees(world, judged, up_to, up_to);
	else if (agrees(world, judged, ledger->committed, up_to))
		extend(world, judged, up_to, term);
}

/* A sole voter may advance its commit index as it appends an entry. That binds nothing until a node
 * applies the entry or learns of the commit, which must happen after the sync. */
static bool awaits_sync(struct world *world, const struct judged *leader, ref_t entry)
{
	uint64_t committed = leader->ledger->committed;

	return entry_at(world, entry)->index > committed &&
	       (leader->applied <= leader->durable || leader->applied <= committed) &&
	       (is_commit_quorum(world, leader, entry, leader->tip, (uint64_t)1 << leader->id) ||
		quorum_is_plausible(world, leader, PHASE_2, (uint64_t)1 << leader->id));
}

void commits_check_awaited(struct world *world, struct judged *judged, uint64_t index)
{
	uint64_t durable = judged->durable < judged->commit ? judged->durable : judged->commit;
	uint64_t up_to = index > durable ? index : durable;
	ref_t entry = judged_entry(world, judged, up_to);
	ref_t last = judged_entry(world, judged, judged->commit);

	assert(judged->commit_awaits_sync);
	if (!entry || !last || up_to > judged->commit || up_to <= judged->ledger->committed)
		return;
	judged->commit_awaits_sync = up_to < judged->commit;
	commit_durable(world, judged, entry);
	record_commit(world, judged, up_to, entry_at(world, last)->term);
}

link_inline void judged_advanced(struct world *world, struct judged *judged, uint64_t up_to,
				 uint64_t term, bool leads)
{
	struct ledger *ledger = judged->ledger;

	if (up_to >= judged->ahead)
		explained(world, judged, DOUBT_AHEAD);
	judged_acts_in(world, judged, term, "advanced its commit index in");
	log_within(world, judged, term);
	if (!within_bounds(world, judged, up_to))
		return;
	/* Whether it leads is not for the accused alone to say. */
	if (leads || (judged->is_leader && judged->leads == term)) {
		ref_t entry = judged_entry(world, judged, up_to);

		commit_rule(world, judged, entry, term);
		judged->commit_awaits_sync = unlikely(up_to > judged->durable) &&
					     awaits_sync(world, judged, entry);
		if (judged->commit_awaits_sync)
			return;
		commit_durable(world, judged, entry);
	} else if (unlikely(up_to > ledger->committed) && ledger->elections) {
		/* A follower is the first to commit. Before the first election, a library may treat
		 * its bootstrap entries as committed. A sole voter may commit and resign in one
		 * batch, and report the commit last. */
		ref_t entry = judged_entry(world, judged, up_to);

		judged->commit_awaits_sync = up_to > judged->durable && judged->leads == term &&
					     awaits_sync(world, judged, entry);
		if (judged->commit_awaits_sync)
			return;
		commit_durable(world, judged, entry);
	}
	record_commit(world, judged, up_to, term);
}
