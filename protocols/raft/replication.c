/*
 * Replication: how a leader's log becomes everyone's, and what is committed (5.3, 5.4.2).
 *
 * The invariant: two logs that hold an entry of the same index and term are the same up to there
 * (Log Matching, Figure 3), because a follower takes entries only behind one that it shares; and an
 * entry counts as replicated only where it is durable. A leader sends to its followers while its
 * own disk is still writing (thesis 10.2.1), in batches and several messages ahead of the replies
 * (10.2.2).
 */
#include "protocols/raft/raft.h"

/* ---- State ----------------------------------------------------------------------------------- */

uint64_t raft_term_at(struct env *env, const struct raft *raft, uint64_t index)
{
	struct record_view entry;

	if (index == raft->snapshot.index)
		return raft->snapshot.term;
	enum record found = env_log_read(env, index, &entry);

	ORDEAL_ASSERT(env, found == WHOLE);
	return entry.term;
}

bool raft_log_has(struct env *env, uint64_t index, uint64_t term)
{
	struct record_view entry = {0};

	return env_log_read(env, index, &entry) == WHOLE && entry.term == term;
}

/* The first index whose entry has this term or a later one: terms never fall along a log. */
static uint64_t first_of_term(struct env *env, const struct raft *raft, uint64_t term)
{
	uint64_t low = env_log_first(env);
	uint64_t high = env_log_last(env) + 1;

	while (low < high) {
		uint64_t middle = low + (high - low) / 2;

		if (raft_term_at(env, raft, middle) < term)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* A leader reports a match index only when it sets it up or acts on it. In the steady state, the
 * checkers see its effect on the commit index. */
void raft_report_match(struct env *env, const struct raft *raft, const struct follower *follower)
{
	env_observe(env, SAW_FOLLOWER_MATCHED, raft->members[follower - raft->followers],
		    follower->match, raft->term, NULL, 0);
}

/* ---- Transitions: a leader sends ------------------------------------------------------------- */

/* With no entries it is a heartbeat, and asks whether the follower's log agrees so far. */
static void send_entries(struct env *env, struct raft *raft, process_id to,
			 const struct follower *follower, uint64_t count)
{
	uint64_t prev_term = raft_term_at(env, raft, follower->next - 1);

	/* Ticket 0: it leaves at once, for it promises nothing that this disk must keep. Were
	 * entries to wait for a disk that hangs, the heartbeats would still tell all to be patient.
	 */
	struct append_entries *m = BUG(env, WAITS_FOR_OWN_DISK) && count
					   ? env_send(env, to, APPEND_ENTRIES, 0)
					   : env_send_after(env, 0, to, APPEND_ENTRIES, 0);

	m->term = raft->term;
	m->prev_index = follower->next - 1;
	m->prev_term = prev_term;
	m->commit = env_buggify(env, STALE_COMMIT_INDEX) ? raft->commit / 2 : raft->commit;
	if (count)
		env_attach_log(env, m, follower->next, follower->next + count - 1);
}

static void probe_from(struct follower *follower, uint64_t next)
{
	follower->probing = true;
	follower->next = next;
	follower->flying_count = 0;
}

static void replicate(struct env *env, struct raft *raft, process_id to)
{
	struct follower *follower = raft_follower(raft, to);
	uint32_t window = follower->probing ? 1 : raft->pipeline;
	uint64_t last = env_log_last(env);

	ORDEAL_ASSERT(env, follower->match < follower->next);
	if (raft_needs_snapshot(raft, follower)) {
		if (follower->snapshot <= follower->match) /* No transfer is in progress. */
			raft_send_snapshot(env, raft, to);
		return;
	}
	while (follower->next <= last && follower->flying_count < window) {
		uint64_t left = last - follower->next + 1;
		uint64_t count = left < raft->batch ? left : raft->batch;
		uint32_t place = follower->flying_first + follower->flying_count++;

		if (count > 1 && env_buggify(env, TINY_BATCH))
			count = 1;
		send_entries(env, raft, to, follower, count);
		follower->flying[place % raft->pipeline] = follower->next + count - 1;
		if (!follower->probing)
			follower->next += count; /* thesis 10.2.2: as if it had been taken */
	}
	if (follower->next <= last && !follower->probing)
		env_sometimes(env, PIPELINE_FULL);
}

void raft_replicate_to_all(struct env *env, struct raft *raft)
{
	for (uint64_t left = raft->peers; left; left &= left - 1)
		replicate(env, raft, raft_first(left));
}

void raft_update_peers(struct env *env, struct raft *raft)
{
	uint64_t peers = (raft_all_voters(&raft->config) | raft->config.learners |
			  raft->change.target | raft->departing) &
			 ~raft_bit(raft->self);

	for (uint64_t added = peers & ~raft->peers; added; added &= added - 1) {
		struct follower *follower = raft_follower(raft, raft_first(added));
		uint64_t old_match = follower->match;

		*follower = (struct follower){.flying = follower->flying, .asked = follower->asked};
		if (BUG(env, KEEPS_MATCH_INDEX) && !raft->peers) /* The term has just begun. */
			follower->match = old_match < env_log_last(env) ? old_match
									: env_log_last(env);
		probe_from(follower, env_log_last(env) + 1); /* Figure 2: last log index + 1 */
		raft_report_match(env, raft, follower);
	}
	raft->peers = peers;
}

void raft_begin_replication(struct env *env, struct raft *raft, uint64_t electors)
{
	raft->peers = 0;
	raft_update_peers(env, raft);
	for (uint64_t left = electors & raft->peers; left; left &= left - 1)
		raft_note_responsive(env, raft, raft_first(left));
	/* 8: an entry of its own term, behind which what earlier terms left is committed too. */
	raft->noop = env_log_append(env, raft->term, NULL, 0).index;
	raft_replicate_to_all(env, raft);
}

/* ---- Transitions: what is committed ---------------------------------------------------------- */

void raft_commit_up_to(struct env *env, struct raft *raft, uint64_t index)
{
	if (raft->config.index > raft->commit || BUG(env, IGNORES_UNCOMMITTED_CONFIG))
		raft_commit_configs(env, raft, index);
	raft->commit = index;
	env_observe(env, SAW_COMMIT_ADVANCED, index, raft->term, raft->role == LEADER, NULL, 0);
	raft_apply(env, raft);
}

/* The highest index that `quorum` of the voters hold durably, or the commit index if it is higher.
 * The leader counts only if it is one of the voters (thesis 4.2.2). */
static uint64_t majority_match(struct env *env, struct raft *raft, uint64_t voters, unsigned quorum)
{
	uint64_t own = BUG(env, COUNTS_BEFORE_DURABLE) ? env_log_last(env) : env_log_durable(env);
	uint64_t above[PROCESSES_MAX]; /* the commit index, falling */
	unsigned count = 0;

	ORDEAL_ASSERT(env, quorum > 0);
	for (; voters; voters &= voters - 1) {
		process_id member = raft_first(voters);
		uint64_t match = member == raft->self ? own : raft_follower(raft, member)->match;

		if (match <= raft->commit)
			continue;
		unsigned place = count++;

		for (; place > 0 && above[place - 1] < match; place--)
			above[place] = above[place - 1];
		above[place] = match;
	}
	return count < quorum ? raft->commit : above[quorum - 1];
}

/* Thesis 4.1, 4.3: the latest configuration decides, with both majorities if it is joint. */
static uint64_t quorum_match(struct env *env, struct raft *raft)
{
	uint64_t voters = raft->config.voters;
	unsigned quorum = raft->quorum;

	if (BUG(env, COUNTS_LEARNERS))
		voters |= raft->peers;
	if (BUG(env, REMOVED_LEADER_COUNTS_ITSELF))
		voters |= raft_bit(raft->self);
	if (BUG(env, COMMITS_BY_OLD_CONFIG)) {
		voters = raft->committed_config.voters;
		quorum = env_quorum_size(env, PHASE_2, voters);
	}
	uint64_t index = majority_match(env, raft, voters, quorum);

	if (!raft->config.old_voters)
		return index;
	uint64_t old = majority_match(env, raft, raft->config.old_voters, raft->old_quorum);

	return old < index ? old : index;
}

void raft_advance_commit(struct env *env, struct raft *raft)
{
	if (raft->quorum > 1 && raft->match_bound <= raft->commit)
		return; /* The leader's own disk is usually first, and cannot commit anything alone.
			 */
	uint64_t index = quorum_match(env, raft);

	if (index <= raft->commit)
		return;
	/* 5.4.2, Figure 8: counting replicas commits only entries of the leader's own term, and
	 * with them all before; an entry of an earlier term can be on a quorum and
	 * still be lost. */
	if (index < raft->noop && !BUG(env, COMMITS_OLD_TERMS))
		return;
	if (raft->commit + 1 < raft->noop)
		env_sometimes(env, ENTRY_OF_OLD_TERM_COMMITTED);
	raft_commit_up_to(env, raft, index);
}

/* ---- Transitions: a follower takes ----------------------------------------------------------- */

void raft_remove_suffix(struct env *env, struct raft *raft, uint64_t first_removed)
{
	if (first_removed > env_log_last(env))
		return;
	env_log_truncate(env, first_removed);
	pending_forget(&raft->pending, first_removed);
	if (raft->config.index >= first_removed)
		raft_roll_back_config(env, raft);
	env_sometimes(env, SUFFIX_REMOVED);
}

/* Figure 2, AppendEntries 2: false where the log has no entry at prev_index of prev_term. */
static inline bool shares_previous(struct env *env, struct raft *raft,
				   const struct append_entries *m,
				   struct append_entries_reply *conflict)
{
	uint64_t last = env_log_last(env);

	if (m->prev_index > last) {
		conflict->conflict_index = last + 1;
		return false;
	}
	/* Thesis 5.1: a compacted entry is committed, so the leader has the same one. */
	if (m->prev_index < raft->snapshot.index) {
		if (BUG(env, COMPACTED_ENTRY_CONFLICTS))
			raft_remove_suffix(env, raft, raft->snapshot.index + 1);
		return true;
	}
	uint64_t term = raft_term_at(env, raft, m->prev_index);

	if (term == m->prev_term)
		return true;
	if (env_buggify(env, SLOW_BACKTRACK)) {
		conflict->conflict_index = m->prev_index;
		return false;
	}
	/* 5.3: the term of the conflicting entry, and the first index of it. */
	conflict->conflict_term = term;
	conflict->conflict_index = first_of_term(env, raft, term);
	return false;
}

/* Appends the entries that the log lacks. */
static void take_entries(struct env *env, struct raft *raft, const void *body)
{
	struct record_view entry = {0};

	while (env_next_record(body, &entry)) {
		if (entry.index <= raft->snapshot.index) {
			env_sometimes(env, COMPACTED_ENTRY_SKIPPED);
			if (!BUG(env, APPENDS_COMPACTED_ENTRIES))
				continue;
		} else if (entry.index <= env_log_last(env)) {
			if (raft_term_at(env, raft, entry.index) == entry.term)
				continue; /* Log Matching: it is the same entry */
			/* Figure 2, AppendEntries 3: it conflicts, and so does all behind it. */
			raft_remove_suffix(env, raft, entry.index);
		}
		env_log_append(env, entry.term, entry.command, entry.size);
		if (entry.tag == CONFIG_ENTRY)
			raft_take_config(env, raft, &entry);
		raft->taken++;
	}
}

/* ---- Message handlers ------------------------------------------------------------------------ */

static void refuse(struct env *env, const struct raft *raft, process_id to,
		   const struct append_entries *m, const struct append_entries_reply *conflict)
{
	struct append_entries_reply *reply = env_send(env, to, APPEND_ENTRIES_REPLY, 0);

	*reply = *conflict;
	reply->term = raft->term;
	reply->refused = m->prev_index;
}

static void accept(const struct raft *raft, struct append_entries_reply *reply, uint64_t match)
{
	reply->term = raft->term;
	reply->success = true;
	reply->match = match;
}

void raft_acknowledge(struct env *env, const struct raft *raft, process_id to, uint64_t match)
{
	accept(raft, env_send(env, to, APPEND_ENTRIES_REPLY, 0), match);
}

/* The promise covers what was written by earlier messages as well, so that a reply to an empty or
 * repeated one waits for the disk too. */
static void acknowledge_entries(struct env *env, const struct raft *raft, process_id to,
				uint64_t match)
{
	const struct raft_options *options = env_options(env);
	uint64_t durable = env_log_durable(env);

	/* What the disk has already need not wait for what it is writing: but for the term. */
	if (options->early_acks && durable < match)
		accept(raft, env_send_after(env, raft->vote_ticket, to, APPEND_ENTRIES_REPLY, 0),
		       durable);
	if (BUG(env, ACKS_BEFORE_DURABLE) && raft->taken == 0)
		accept(raft, env_send_after(env, 0, to, APPEND_ENTRIES_REPLY, 0), match);
	else
		raft_acknowledge(env, raft, to, match);
}

/* Figure 2, AppendEntries 5, after the entries are in the log. */
static void learn_commit(struct env *env, struct raft *raft, uint64_t leader_commit,
			 uint64_t verified)
{
	/* The limit is the "index of last new entry". Later entries may be from another leader. */
	uint64_t commit = leader_commit < verified ? leader_commit : verified;

	if (BUG(env, COMMITS_UNVERIFIED))
		commit = leader_commit < env_log_last(env) ? leader_commit : env_log_last(env);
	if (BUG(env, COMMITS_WHAT_IT_LACKS))
		commit = leader_commit;
	/* The commit index only increases. A delayed message or a new leader may carry a lower one.
	 */
	bool updates = commit > raft->commit;

	if (BUG(env, COMMIT_GOES_BACK))
		updates = commit != raft->commit;
	if (updates)
		raft_commit_up_to(env, raft, commit);
}

/* 5.2: AppendEntries from the current leader resets the election timer, even if the follower then
 * rejects it. Returns the result of shares_previous(). */
static bool follow_and_check_log(struct env *env, struct raft *raft, process_id leader,
				 const struct append_entries *m,
				 struct append_entries_reply *conflict)
{
	if (BUG(env, REFUSAL_KEEPS_TIMER)) {
		if (!shares_previous(env, raft, m, conflict))
			return false;
		raft_follow(env, raft, leader);
		return true;
	}
	raft_follow(env, raft, leader);
	return shares_previous(env, raft, m, conflict);
}

void raft_on_append_entries(struct env *env, void *state, process_id from, const void *body,
			    size_t count)
{
	struct raft *raft = state;
	const struct append_entries *m = body;
	struct append_entries_reply conflict = {0};

	(void)count;
	if (m->term > raft->term)
		raft_enter_term(env, raft, m->term);
	if (m->term < raft->term) { /* Figure 2, AppendEntries 1 */
		refuse(env, raft, from, m, &conflict);
		return;
	}
	if (raft->role == LEADER)
		return; /* two leaders in one term: beyond what Raft could mend */
	const bool matches = follow_and_check_log(env, raft, from, m, &conflict);

	if (!env_record_count(body))
		raft_keep_alive(env, raft, from);
	if (!matches) {
		/* Behind the commit index may stand what was acknowledged: it stays until an entry
		 * of the leader really conflicts. */
		if (BUG(env, ROLLS_BACK_TO_COMMIT))
			raft_remove_suffix(env, raft, raft->commit + 1);
		refuse(env, raft, from, m, &conflict);
		return;
	}
	uint64_t verified = m->prev_index + env_record_count(body);

	take_entries(env, raft, body);
	/* The message may be old, and what follows it in the log newer: that stays. */
	if (BUG(env, TRUNCATES_MATCHING_SUFFIX))
		raft_remove_suffix(env, raft, verified + 1);
	acknowledge_entries(env, raft, from, verified);
	raft->taken = 0;
	learn_commit(env, raft, m->commit, verified);
}

static void accepted(struct env *env, struct raft *raft, struct follower *follower, uint64_t index)
{
	/* Replies overtake each other. A match that falls is odd and harmless: each reply says what
	 * the follower has for ever, and a lower number only understates it. */
	bool news = index > follower->match;

	if (news || BUG(env, MATCH_GOES_BACK))
		follower->match = index;
	if (index > raft->match_bound)
		raft->match_bound = index;
	if (follower->next <= index)
		follower->next = index + 1;
	/* It may be a heartbeat that was answered, and the probe with its entries lost. But once a
	 * heartbeat: whose disk takes nothing says again and again what was known already. */
	if (follower->probing && (news || follower->asked)) {
		follower->flying_count = 0;
		raft_report_match(env, raft, follower);
	}
	follower->asked = false;
	follower->probing &= !news;
	while (follower->flying_count > 0 &&
	       follower->flying[follower->flying_first % raft->pipeline] <= index) {
		follower->flying_first = (follower->flying_first + 1) % raft->pipeline;
		follower->flying_count--;
	}
	if (follower->match > raft->commit)
		raft_advance_commit(env, raft);
}

/* 5.3: behind its last entry of the conflicting term, where the leader has that term; else before
 * all that the follower has of it. */
static uint64_t next_after_conflict(struct env *env, const struct raft *raft,
				    const struct append_entries_reply *m)
{
	uint64_t behind = m->conflict_term ? first_of_term(env, raft, m->conflict_term + 1) : 0;

	if (behind > env_log_first(env) && behind <= m->refused &&
	    raft_term_at(env, raft, behind - 1) == m->conflict_term)
		return behind;
	return m->conflict_index < m->refused ? m->conflict_index : m->refused;
}

static void refused(struct env *env, const struct raft *raft, struct follower *follower,
		    const struct append_entries_reply *m)
{
	if (m->refused <= follower->match)
		raft_report_match(env, raft, follower);
	/* Of a message whose place has been settled since, by another reply. */
	if (m->refused <= follower->match || m->refused >= follower->next)
		return;
	if (follower->probing && m->refused != follower->next - 1)
		return;
	uint64_t next = next_after_conflict(env, raft, m);

	probe_from(follower, next > follower->match ? next : follower->match + 1);
}

/* With `early_acks`, a follower replies even if its disk is stalled. A reply does not show a
 * working disk if it acknowledges nothing new while entries are outstanding. */
static bool may_be_stalled(struct env *env, const struct follower *follower,
			   const struct append_entries_reply *m)
{
	return m->match <= follower->match && m->success &&
	       ((const struct raft_options *)env_options(env))->early_acks &&
	       m->match < env_log_last(env);
}

void raft_on_append_entries_reply(struct env *env, void *state, process_id from, const void *body,
				  size_t count)
{
	struct raft *raft = state;
	const struct append_entries_reply *m = body;

	(void)count;
	if (m->term > raft->term && raft->role == LEADER && BUG(env, LEADS_ON_IN_NEWER_TERM))
		raft->term = m->term; /* and the next entry is of a term that it did not win */
	if (!raft_accept_reply(env, raft, from, m->term))
		return;
	struct follower *follower = raft_follower(raft, from);

	if (may_be_stalled(env, follower, m))
		raft->contact.heard |= raft_bit(from);
	else
		raft_hear(env, raft, from);
	if (m->success)
		accepted(env, raft, follower, m->match);
	else
		refused(env, raft, follower, m);
	if (follower->next <= env_log_last(env))
		replicate(env, raft, from);
	if (raft->extended)
		raft_leader_poll(env, raft);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

/* 5.2, 5.3: a heartbeat to all. It asks for what was sent last: where that was lost, it is refused,
 * and replication begins anew behind what the follower has. */
void raft_on_heartbeat_due(struct env *env, void *state, uint64_t key)
{
	struct raft *raft = state;
	const struct raft_options *options = env_options(env);

	(void)key;
	if (env_buggify(env, STEP_DOWN)) {
		raft_step_down(env, raft);
		return;
	}
	if (!raft_check_quorum(env, raft))
		return;
	for (uint64_t left = raft->peers; left; left &= left - 1) {
		process_id to = raft_first(left);
		struct follower *follower = raft_follower(raft, to);

		if (follower->match && follower->match + 1 < follower->next &&
		    env_buggify(env, RESEND_ENTRIES))
			probe_from(follower, follower->match + 1);
		if (raft_needs_snapshot(raft, follower)) {
			follower->snapshot_rewinds = 0;
			raft_send_snapshot(env, raft, to); /* The last chunk may have been lost. */
			if (BUG(env, SNAPSHOT_STOPS_HEARTBEATS))
				break;
			continue;
		}
		follower->asked = true;
		send_entries(env, raft, to, follower, 0);
	}
	if (BUG(env, LEADER_DROPS_ENTRIES))
		raft_remove_suffix(env, raft, raft->commit + 1);
	env_arm(env, HEARTBEAT, 0, options->heartbeat, options->heartbeat);
	if (raft->extended) {
		raft_reads_on_heartbeat(env, raft);
		raft_leader_poll(env, raft);
		raft_assert_leader_advances(env, raft);
	}
}
