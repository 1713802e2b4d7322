/*
 * Each process's log, and whose disks hold what: log matching, log terms, leader append-only.
 *
 * A log is a list of references into the tree of entries. Its first `durable` ones are marked in
 * the entries themselves as held by this process, so that a quorum is counted with one popcount; a
 * crash leaves those marks, for the disk outlives its process.
 *
 * Invariant: a process's bit stands in an entry's `holders` exactly where the entry is in its log,
 * at an index up to `durable`; what a snapshot replaces keeps it.
 */
#include "sim/check/configurations.h"

#include <inttypes.h>

/* ---- The list -------------------------------------------------------------------------------- */

static void log_put(struct world *world, struct judged *judged, uint64_t index, ref_t entry)
{
	*(ref_t *)pages_make(&world->arena, &judged->log, index) = entry;
	judged->last = index;
	judged->tip = entry;
}

/* Marks what has become durable. */
static void log_hold(struct world *world, struct judged *judged, uint64_t durable)
{
	if (durable > judged->last)
		durable = judged->last;
	for (; judged->durable < durable; judged->durable++) {
		ref_t entry = judged_entry(world, judged, judged->durable + 1);

		if (unlikely(!entry))
			continue;
		entry_at(world, entry)->holders |= (uint64_t)1 << judged->id;
		entry_at(world, entry)->ever_held |= (uint64_t)1 << judged->id;
	}
}

/* What stands at the end of a log that ends at `last`: where a snapshot has taken its place, what
 * the ledger knows as committed there. */
static ref_t tip_at(struct world *world, const struct judged *judged, uint64_t last)
{
	struct ledger *ledger = judged->ledger;
	ref_t tip = judged_entry(world, judged, last);

	if (!tip)
		tip = position_at(world, ledger, last)->committed;
	return tip ? tip : ledger->entries.root;
}

/* Drops the entries from that index on, and their marks. */
static void log_drop(struct world *world, struct judged *judged, uint64_t first)
{
	if (first > judged->last)
		return;
	/* A snapshot may have skipped billions of indexes, which have no entries. */
	for (uint64_t index = judged->durable; index >= first && index >= judged->first; index--) {
		ref_t entry = judged_entry(world, judged, index);

		if (entry)
			entry_at(world, entry)->holders &= ~((uint64_t)1 << judged->id);
	}
	if (judged->durable >= first)
		judged->durable = first - 1;
	judged->tip = tip_at(world, judged, first - 1);
	judged->last = first - 1;
	if (judged->first > first)
		judged->first = first;
}

/* A snapshot has taken the place of all up to `last`, and the log goes on behind it. */
static void log_jump(struct world *world, struct judged *judged, uint64_t last)
{
	log_drop(world, judged, last + 1);
	judged->tip = tip_at(world, judged, last);
	judged->first = last + 1;
	judged->last = judged->durable = last;
}

/* Where another entry stood at `last`, its log is what follows the snapshot, and that stands behind
 * the committed one (Raft, Figure 13, 6 and 7). */
void log_installed(struct world *world, struct judged *judged, uint64_t last)
{
	struct ledger *ledger = judged->ledger;
	ref_t committed = position_at(world, ledger, last)->committed;
	ref_t own = judged_entry(world, judged, last);

	if (!committed || !own || own == committed)
		return;
	judged->orphan = judged_entry(world, judged, last + 1);
	if (judged->orphan)
		doubt(world, judged, DOUBT_SUFFIX);
	log_drop(world, judged, last);
	log_jump(world, judged, last);
}

/* A node may remove a conflicting suffix later, as long as it keeps the entry that conflicts. */
static void check_orphan(struct world *world, struct judged *judged)
{
	const struct entry *orphan = entry_at(world, judged->orphan);
	const struct log_record *first = world_log(world, judged->id, orphan->index);

	if (!first || first->term != orphan->term ||
	    world->processes[judged->id].disk.log_first != orphan->index)
		return;
	judged->orphan = 0;
	check_fact_now(world, judged->id,
		       "kept entry %" PRIu64 " of term %" PRIu64
		       " after a snapshot that conflicts with the entry before it",
		       orphan->index, orphan->term);
	check_report(world, RULE_CONFLICTING_SUFFIX_KEPT, judged->id,
		     "a node must discard its whole log if the log conflicts with a snapshot");
}

uint64_t log_stored_snapshot(const struct world *world, const struct judged *judged)
{
	ref_t ref = world->processes[judged->id].disk.snapshot;
	const struct snapshot_block *block = arena_at(&world->arena, ref);

	if (ref)
		return block->state == WHOLE ? block->index : 0;
	return judged->restored; /* the protocol may keep snapshots in cells or in memory */
}

uint64_t log_snapshot(const struct world *world, const struct judged *judged)
{
	uint64_t stored = log_stored_snapshot(world, judged);

	return stored > judged->restored ? stored : judged->restored;
}

ref_t log_last_held(struct world *world, const struct judged *judged)
{
	uint64_t snapshot = log_snapshot(world, judged);

	return snapshot > judged->last ? tip_at(world, judged, snapshot) : judged->tip;
}

/* ---- Appending ------------------------------------------------------------------------------- */

static void judge_terms(struct world *world, const struct judged *judged, const struct entry *entry)
{
	const struct entry *before = entry_at(world, entry->parent);

	if (entry->term >= before->term)
		return;
	check_fact(world, &before->appended, "appended entry %" PRIu64 " of term %" PRIu64,
		   before->index, before->term);
	check_fact_now(world, judged->id, "appended entry %" PRIu64 " of term %" PRIu64 " after it",
		       entry->index, entry->term);
	check_report(world, RULE_LOG_TERM_DECREASED, judged->id,
		     "terms must not decrease along a log");
}

static void judge_rival(struct world *world, const struct judged *judged, const struct entry *entry,
			const struct entry *rival)
{
	const char *how = entry_digest(world, entry) != entry_digest(world, rival)
				  ? "with a different command"
				  : "after a different prefix";

	check_fact(world, &rival->appended, "appended entry %" PRIu64 " of term %" PRIu64,
		   rival->index, rival->term);
	check_fact_record(world, judged->id, world_record(world, rival->record));
	check_fact_now(world, judged->id, "appended entry %" PRIu64 " of term %" PRIu64 " %s",
		       entry->index, entry->term, how);
	check_fact_record(world, judged->id, world_record(world, entry->record));
	check_report(world, RULE_LOG_MISMATCH, judged->id,
		     "entries with the same index and term must have the same command and prefix");
}

/* The record's place in the tree, when it is not the one that it was last seen at. */
static never_inline ref_t log_place(struct world *world, const struct judged *judged,
				    struct log_record *record)
{
	struct entries *entries = &judged->ledger->entries;
	uint64_t before = world->arena.used;
	ref_t rival, ref = entry_place(world, entries, judged->tip, record, judged->id, &rival);
	const struct entry *entry = entry_at(world, ref);

	if (world->arena.used == before)
		return ref; /* it was in the tree already, and judged then */
	judge_terms(world, judged, entry);
	if (unlikely(rival != 0))
		judge_rival(world, judged, entry, entry_at(world, rival));
	return ref;
}

static inline void log_append(struct world *world, struct judged *judged, struct log_record *record)
{
	ref_t entry = record->node;

	/* A node may append after a snapshot that it has stored but not yet restored. */
	if (unlikely(record->index == world->processes[judged->id].disk.log_first) &&
	    judged->applied < record->index - 1)
		log_installed(world, judged, record->index - 1);
	if (unlikely(record->index != judged->last + 1))
		log_jump(world, judged, record->index - 1);
	if (!entry || entry_at(world, entry)->parent != judged->tip)
		entry = log_place(world, judged, record);
	log_put(world, judged, record->index, entry);
}

void judged_appended(struct world *world, process_id id, struct log_record *record)
{
	struct check *check = check_of(world);
	struct judged *judged = &check->judged[id];

	if (judged->ledger->own_logs)
		return;
	log_append(world, judged, record);
	configuration_may_change(world, judged);
	check->checks[JUDGE_LOG_MATCHING]++;
	check->checks[JUDGE_LOG_TERMS]++;
	check->checks[JUDGE_LEADER_APPEND_ONLY] += judged->is_leader &&
						   judged->ledger->tells_step_downs;
}

/* Returns the node's term, durable or not. Without SAW_TERM_ENTERED, only its log may show it. */
static uint64_t latest_term(const struct world *world, const struct judged *judged)
{
	const uint64_t reported = world->processes[judged->id].term;
	const uint64_t logged = entry_at(world, judged->tip)->term;

	return judged->ledger->tells_terms || reported > logged ? reported : logged;
}

/*
 * LogTerms has a second half: no entry's term exceeds its process's own. The process enters a term
 * by a promise, which binds only when it is durable, while the append binds at once: so this is
 * looked at where the process itself says in which term it acts.
 */
void log_within(struct world *world, struct judged *judged, uint64_t term)
{
	const struct entry *tip = entry_at(world, judged->tip);

	check_of(world)->checks[JUDGE_LOG_TERMS] += tip->index != 0;
	if (likely(tip->term <= term))
		return;
	/* The rest of the handler may have written the next batch, with its term and its entries.
	 */
	if (term >= judged->term && tip->term <= latest_term(world, judged) &&
	    !(tip->ever_held >> judged->id & 1))
		return;
	check_fact(world, &tip->appended, "appended entry %" PRIu64 " of term %" PRIu64, tip->index,
		   tip->term);
	check_fact_now(world, judged->id,
		       "acted in term %" PRIu64 " with entry %" PRIu64 " of term %" PRIu64
		       " in its log",
		       term, tip->index, tip->term);
	check_report(world, RULE_LOG_TERM_AHEAD, judged->id,
		     "an entry's term must not exceed the node's current term");
}

/* ---- Truncating ------------------------------------------------------------------------------ */

static void judge_removal(struct world *world, const struct judged *judged, uint64_t first_removed)
{
	check_fact(world, &judged->advanced, "committed up to entry %" PRIu64, judged->commit);
	check_fact_now(world, judged->id, "truncated its log from index %" PRIu64, first_removed);
	check_report(world, RULE_COMMITTED_ENTRY_REMOVED, judged->id,
		     "a node must not remove committed entries");
}

void judged_truncated(struct world *world, process_id id, uint64_t first_removed)
{
	struct judged *judged = judged_of(world, id);

	if (judged->ledger->own_logs)
		return;
	check_of(world)->checks[JUDGE_LEADER_APPEND_ONLY] += judged->is_leader &&
							     judged->ledger->tells_step_downs;
	if (judged->is_leader && judged->ledger->tells_step_downs &&
	    first_removed <= judged->last) {
		judged->truncated = first_removed;
		doubt(world, judged, DOUBT_TRUNCATED);
	}
	judged->was_durable = judged->durable;
	judged->was_tip = judged->tip;
	judged->truncated_in = world->events;
	if (unlikely(first_removed <= judged->kept)) {
		judged->lost = first_removed;
		judged->lost_to = judged->kept;
		doubt(world, judged, DOUBT_REMOVED);
	} else if (unlikely(first_removed <= judged->ledger->committed) &&
		   committed_needs(world, judged, first_removed)) {
		doubt(world, judged, DOUBT_LOST);
	}
	log_drop(world, judged, first_removed);
	configuration_may_change(world, judged);
}

static void judge_loss(struct world *world, struct judged *judged, unsigned doubts)
{
	if (doubts & DOUBT_REMOVED)
		judge_removal(world, judged, judged->lost);
	else if (doubts & DOUBT_LOST)
		committed_lost(world, judged, judged->lost);
}

/* The node still holds the truncated entries up to `held`: rewritten, or in a snapshot. */
static void excuse_loss(struct world *world, struct judged *judged, uint64_t held)
{
	if (held >= judged->lost_to)
		explained(world, judged, DOUBT_REMOVED | DOUBT_LOST);
	else if (held >= judged->lost)
		judged->lost = judged->doubts & DOUBT_REMOVED ? held + 1 : judged->lost_to;
}

void judged_replaced(struct world *world, process_id id, uint64_t same)
{
	struct judged *judged = judged_of(world, id);

	if (judged->ledger->own_logs)
		return;
	log_hold(world, judged, same < judged->was_durable ? same : judged->was_durable);
	excuse_loss(world, judged, same);
}

/* ---- Logs that their protocols keep themselves ------------------------------------------------
 */

static bool holds(const struct world *world, const struct judged *judged,
		  const struct log_record *record)
{
	ref_t known = judged_entry(world, judged, record->index);
	const struct entry *entry = entry_at(world, known);

	return known && entry->term == record->term &&
	       (entry_digest(world, entry) == record->digest || world->witnesses >> judged->id & 1);
}

/* What its handler has removed and put back was on its disk all the time. */
static void put_back(struct world *world, struct judged *judged, uint64_t index, ref_t before)
{
	if (before && judged_entry(world, judged, index) == before)
		judged_replaced(world, judged->id, index);
}

void judged_told(struct world *world, struct judged *judged, struct log_record *record)
{
	uint64_t index = record->index;
	ref_t before = 0;

	judged->tells_log = true;
	if (holds(world, judged, record))
		return; /* told again, after a restart */
	if (index <= judged->last)
		judged_truncated(world, judged->id, index);
	if (judged->truncated_in == world->events && index <= judged->was_durable)
		before = *(ref_t *)pages_at(&world->arena, &judged->log, index);
	judged_appended(world, judged->id, record);
	put_back(world, judged, index, before);
}

void judged_kept(struct world *world, process_id id, const struct log_record *record)
{
	struct judged *judged = judged_of(world, id);

	if (!judged->ledger->own_logs && holds(world, judged, record))
		log_hold(world, judged, record->index);
}

/* ---- The disk -------------------------------------------------------------------------------- */

void judged_durable(struct world *world, process_id id, uint64_t last)
{
	struct judged *judged = judged_of(world, id);

	if (!judged->ledger->own_logs)
		log_hold(world, judged, last);
	if (unlikely(judged->orphan != 0))
		check_orphan(world, judged);
	if (unlikely(judged->configuration_due != 0))
		configuration_may_change(world, judged);
}

void judged_recovered(struct world *world, process_id id, uint64_t first_changed)
{
	struct judged *judged = judged_of(world, id);
	const struct process *process = world_process(world, id);
	const ref_t old_tip = judged->tip;
	struct log_record *record;

	if (!process_lives(process)) {
		judged->is_leader = false;
		judged->lease.until = 0;
		judged->doubts = 0; /* it may have died before it could explain itself */
		commitment_crashed(world, id);
	}
	if (judged->ledger->own_logs)
		return;
	if (judged->tells_log) { /* it is on the disk, in whatever form, or it was in memory */
		bool forgets = world_declared(world, id)->survives.forgets_on_restart;

		if (process_lives(process))
			return;
		if ((forgets || process->wiped) && judged->durable > judged->forgot)
			judged->forgot = judged->durable;
		log_drop(world, judged, forgets ? 1 : judged->durable + 1);
		election_forget_unsynced(world, judged, old_tip);
		return;
	}
	if (process->wiped && judged->durable > judged->forgot)
		judged->forgot = judged->durable;
	if (first_changed <= judged->kept)
		judged->kept = first_changed - 1;
	if (first_changed < process->disk.log_first)
		first_changed = process->disk.log_first;
	uint64_t was_durable = judged->durable;

	log_drop(world, judged, first_changed);
	for (uint64_t index = first_changed; (record = world_log(world, id, index)); index++)
		log_append(world, judged, record);
	log_hold(world, judged, process->disk.log_durable);
	if (!process_lives(process))
		election_forget_unsynced(world, judged, old_tip);
	/* A corrupt record has ended the log early, but its acknowledgements may be in flight. */
	if (was_durable > judged->last && was_durable > judged->forgot &&
	    world_disk_rotten(world, id))
		judged->forgot = was_durable;
}

void judged_booted(struct world *world, process_id id, enum boot boot)
{
	struct judged *judged = judged_of(world, id);

	(void)boot; /* what it promised binds it, whatever became of its disk */
	/* Without a disk, a node cannot recover a term that only it has entered. Its votes bind. */
	if (world_declared(world, id)->survives.forgets_on_restart)
		judged->term = judged->entered_from = 0;
	check_of(world)->checks[JUDGE_PROTOCOL_CRASHED]++;
	judged->is_leader = false;
	judged->doubts = 0;
	judged->commit = judged->kept = 0;
	judged->commit_awaits_sync = false;
	judged->configuration_due = 0;
	judged->applied = judged->restored = 0;
	/* A later write of a withdrawn promise may have survived the crash without being observed.
	 */
	ref_map_clear(&judged->withdrawn);
	commitment_booted(world, id);
	judged->configuration = world->groups[judged->ledger->group].first_voters;
	configuration_may_change(world, judged);
}

/* ---- Doubts that nothing has explained ------------------------------------------------------- */

void judged_handled(struct world *world, process_id id)
{
	struct judged *judged = judged_of(world, id);

	if (judged->doubts & (DOUBT_REMOVED | DOUBT_LOST))
		excuse_loss(world, judged, log_stored_snapshot(world, judged));
	unsigned doubts = judged->doubts;

	if (likely(!doubts))
		return; /* all is explained */
	judged->doubts = 0;
	if (doubts & DOUBT_QUORUM)
		commits_check_unproven(world, judged);
	judge_loss(world, judged, doubts);
	if (doubts & DOUBT_SUFFIX && judged->orphan)
		check_orphan(world, judged);
	if (doubts & DOUBT_CONFIGURATION)
		configuration_check_active(world, judged);
	if (doubts & DOUBT_STEP)
		monitor_publish(world, &(struct monitor_event){.kind = ON_HANDLED, .node = id});
	/* A leader that has entered a later term may report after its sync that it stepped down. */
	if (doubts & DOUBT_TRUNCATED && latest_term(world, judged) <= judged->leads) {
		check_fact_now(world, id,
			       "truncated its log from index %" PRIu64
			       " as leader of term %" PRIu64,
			       judged->truncated, judged->leads);
		check_report(world, RULE_LEADER_TRUNCATED, id,
			     "a leader must not remove entries from its own log");
	}
	if (doubts & DOUBT_AHEAD) {
		check_fact_now(world, id,
			       "applied entry %" PRIu64 " with its commit index at %" PRIu64,
			       judged->ahead, judged->commit);
		check_report(world, RULE_APPLIED_BEFORE_COMMIT, id,
			     "an entry must be committed before it is applied");
	}
}
