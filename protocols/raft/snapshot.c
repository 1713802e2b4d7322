/*
 * Log compaction: a snapshot replaces the entries that a server has applied (thesis 5.1).
 *
 * A snapshot holds the state machine, the sessions, and the index, term and configuration of its
 * last entry. A server first writes the snapshot, whether it took it or received it, and goes on
 * using its old log. After the write is durable, raft_load_snapshot() discards the log. Recovery
 * calls the same function, so a crash between the two steps is harmless.
 *
 * The invariant: the log starts directly after a durable snapshot.
 */
#include "protocols/raft/raft.h"

#include <string.h>

/* ---- State ----------------------------------------------------------------------------------- */

struct raft_snapshot raft_snapshot_metadata(const struct snapshot_view *stored)
{
	struct raft_snapshot snapshot;

	memcpy(&snapshot, stored->image, sizeof(snapshot));
	return snapshot;
}

static void report(struct env *env, const struct raft *raft, enum observation what)
{
	const struct raft_config *config = &raft->committed_config;
	uint64_t digest = sessions_digest(&raft->sessions);

	env_observe(env, what, raft->applied, config->voters, config->old_voters, &digest,
		    sizeof(digest));
}

/* ---- Transitions: loading -------------------------------------------------------------------- */

/* Figure 13, steps 6 and 7. The entries after the snapshot may have been acknowledged. They stay,
 * unless the log disagrees with the snapshot's last entry. */
static void discard_log(struct env *env, struct raft *raft, const struct raft_snapshot *snapshot,
			enum raft_snapshot_cause cause)
{
	uint64_t last = env_log_last(env);

	if (env_log_first(env) > snapshot->index)
		return; /* It was discarded before. */
	bool matches = raft_log_has(env, snapshot->index, snapshot->term);

	if ((!matches && !BUG(env, KEEPS_CONFLICTING_SUFFIX)) ||
	    (BUG(env, DROPS_MATCHING_SUFFIX) && cause == SNAPSHOT_RECEIVED))
		raft_remove_suffix(env, raft, snapshot->index);
	env_observe(env, SAW_COMPACTED, snapshot->index, 0, 0, NULL, 0);
	env_log_discard(env, snapshot->index);

	if (matches && last > snapshot->index && cause == SNAPSHOT_RECEIVED)
		env_sometimes(env, SUFFIX_RETAINED);
	if (!matches && last >= snapshot->index)
		env_sometimes(env, SNAPSHOT_CONFLICTED);
	if (!matches && cause == SNAPSHOT_RECOVERED)
		env_sometimes(env, INSTALL_FINISHED_IN_RECOVERY);
}

/* Figure 13, step 8. */
static void restore(struct env *env, struct raft *raft, const struct snapshot_view *stored,
		    enum raft_snapshot_cause cause)
{
	const struct raft_config *config = &raft->snapshot.config;

	if (!BUG(env, SNAPSHOT_OMITS_STATE) || cause != SNAPSHOT_RECOVERED)
		snapshot_restore_state(env, stored, &raft->snapshot, sizeof(raft->snapshot),
				       BUG(env, SNAPSHOT_OMITS_SESSIONS) ? NULL : &raft->sessions);
	raft->commit = raft->applied = stored->index;
	raft->committed_config = *config;
	/* The outcomes of the requests that it covers are unknown here. Their clients retry. */
	pending_take(&raft->pending, stored->index, 0);
	if (BUG(env, SNAPSHOT_RESETS_TERM)) {
		raft->term = raft->snapshot.term;
		raft->voted_for = NO_PROCESS;
	}
	if (config->index)
		env_observe(env, SAW_VOTERS_CHANGED, config->index, config->voters,
			    config->old_voters, NULL, 0);
	report(env, raft, SAW_SNAPSHOT_RESTORED);
}

void raft_load_snapshot(struct env *env, struct raft *raft, enum raft_snapshot_cause cause)
{
	const struct raft_options *options = env_options(env);
	struct snapshot_view stored;

	raft->snapshot_ticket = 0;
	if (env_snapshot_get(env, &stored) == WHOLE) {
		struct raft_snapshot snapshot = raft_snapshot_metadata(&stored);

		if (!BUG(env, BOOT_SKIPS_LOG_REPAIR) || cause != SNAPSHOT_RECOVERED)
			discard_log(env, raft, &snapshot, cause);
		raft->snapshot = snapshot;
		if (snapshot.index > raft->applied)
			restore(env, raft, &stored, cause);
	}
	ORDEAL_ASSERT(env, env_log_first(env) == raft->snapshot.index + 1);
	raft->next_snapshot = options->snapshot ? raft->snapshot.index + (uint64_t)options->snapshot
						: UINT64_MAX;
	if (cause == SNAPSHOT_RECEIVED && raft->snapshot.config.index > raft->config.index)
		env_sometimes(env, CONFIG_FROM_SNAPSHOT);
	if (!BUG(env, SNAPSHOT_KEEPS_CONFIG) || cause != SNAPSHOT_RECEIVED)
		raft_reload_config(env, raft);
}

void raft_snapshot_durable(struct env *env, struct raft *raft)
{
	raft_load_snapshot(env, raft, raft->snapshot_cause);
	if (raft->snapshot_cause != SNAPSHOT_RECEIVED)
		return;
	/* The snapshot is committed, so it also matches the log of any later leader. */
	if (raft->role == FOLLOWER && raft->leader != NO_PROCESS)
		raft_acknowledge(env, raft, raft->leader, raft->snapshot.index);
	raft_serve_reads(env, raft);
	env_sometimes(env, SNAPSHOT_INSTALLED);
}

/* ---- Transitions: writing -------------------------------------------------------------------- */

void raft_write_snapshot(struct env *env, struct raft *raft, uint64_t index,
			 enum raft_snapshot_cause cause)
{
	if (cause == SNAPSHOT_TAKEN)
		ORDEAL_ASSERT(env, env_now(env) >= raft->snapshot_held_until);
	raft->snapshot_ticket = snapshot_commit(env, &raft->incoming, index, NULL, 0);
	raft->snapshot_cause = cause;
	/* A crash may lose the snapshot and keep the later write that discards the log. */
	if (BUG(env, COMPACTS_BEFORE_DURABLE))
		raft_snapshot_durable(env, raft);
}

void raft_take_snapshot(struct env *env, struct raft *raft)
{
	if (raft->snapshot_ticket)
		return;
	/* A new snapshot restarts every transfer. Under load, a slow one would never finish. */
	if (env_now(env) < raft->snapshot_held_until) {
		env_sometimes(env, SNAPSHOT_POSTPONED);
		return;
	}
	struct raft_snapshot snapshot = {raft->applied, raft_term_at(env, raft, raft->applied),
					 raft->committed_config};

	if (BUG(env, SNAPSHOTS_UNCOMMITTED_CONFIG))
		snapshot.config = raft->config;
	if (!snapshot_stage_state(env, &snapshot, sizeof(snapshot), &raft->sessions))
		return; /* A layered protocol needs the whole log. */
	report(env, raft, SAW_SNAPSHOT_TAKEN);
	raft_write_snapshot(env, raft, snapshot.index, SNAPSHOT_TAKEN);
}
