/*
 * InstallSnapshot: the leader sends its snapshot to a follower that needs discarded entries
 * (Figure 13; thesis 5.1).
 *
 * One chunk is in flight at a time. Each reply names the offset that the follower needs next, and
 * each heartbeat repeats the last chunk, so chunks may be lost, duplicated or reordered. The
 * follower acknowledges the whole snapshot after it is durable (snapshot.c).
 */
#include "protocols/raft/raft.h"

enum { REWINDS_MAX = 8 }; /* For each follower and heartbeat. */

/* ---- Transitions ----------------------------------------------------------------------------- */

void raft_send_snapshot(struct env *env, struct raft *raft, process_id to)
{
	const struct raft_options *options = env_options(env);
	struct follower *follower = raft_follower(raft, to);
	struct snapshot_view stored;
	enum record found = env_snapshot_get(env, &stored);

	ORDEAL_ASSERT(env, found == WHOLE);
	if (follower->snapshot != stored.index) {
		follower->snapshot = stored.index;
		follower->snapshot_offset = 0;
	}
	/* A responsive follower will soon need the entries that follow this snapshot. */
	if (follower->responsive_until > raft->snapshot_held_until)
		raft->snapshot_held_until = follower->responsive_until;
	/* The snapshot holds only committed state, so it need not be durable here yet. */
	struct install_snapshot *m = env_send_after(env, 0, to, INSTALL_SNAPSHOT, 0);

	*m = (struct install_snapshot){raft->term, stored.index,
				       raft_snapshot_metadata(&stored).term, stored.image_size};
	size_t chunk = (size_t)options->snapshot_chunk;

	if (chunk > stored.image_size / 4 && env_buggify(env, TINY_CHUNK))
		chunk = stored.image_size / 4;
	snapshot_attach_chunk(env, m, &stored, follower->snapshot_offset, chunk);
}

/* The commit index alone is not enough: a failed write may have removed committed entries. */
static bool is_stale(struct env *env, const struct raft *raft, const struct install_snapshot *m)
{
	return m->last_index <= raft->snapshot.index ||
	       (m->last_index <= raft->commit && raft_log_has(env, m->last_index, m->last_term));
}

static void request_chunk(struct env *env, const struct raft *raft, process_id to, uint64_t index)
{
	uint64_t offset = snapshot_resume_offset(env, &raft->incoming, to, index);
	struct install_snapshot_reply *reply = env_send(env, to, INSTALL_SNAPSHOT_REPLY, 0);

	*reply = (struct install_snapshot_reply){raft->term, index, offset};
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void raft_on_install_snapshot(struct env *env, void *state, process_id from, const void *body,
			      size_t count)
{
	struct raft *raft = state;
	const struct install_snapshot *m = body;
	struct record_view chunk = {0};

	(void)count;
	if (BUG(env, CANDIDATE_REJECTS_SNAPSHOT) && (raft->role == CANDIDATE || raft->pre_voting))
		return;
	if (!raft_accept_leader(env, raft, from, m->term)) {
		request_chunk(env, raft, from, 0); /* Figure 13, step 1: report the newer term. */
		return;
	}
	raft_keep_alive(env, raft, from); /* A chunk replaces the heartbeat. */
	if (is_stale(env, raft, m) && !BUG(env, INSTALLS_STALE_SNAPSHOT)) {
		raft_acknowledge(env, raft, from, m->last_index);
		env_sometimes(env, SNAPSHOT_STALE);
		return;
	}
	if (BUG(env, LONG_LOG_REJECTS_SNAPSHOT) && m->last_index < env_log_last(env)) {
		request_chunk(env, raft, from, m->last_index);
		return;
	}
	/* One snapshot is written at a time. The leader repeats the chunk. */
	if (raft->snapshot_ticket || !env_next_record(body, &chunk))
		return;
	enum chunk_result result = snapshot_receive_chunk(env, &raft->incoming, from, m->last_index,
							  m->size, &chunk);

	if (result == CHUNK_COMPLETED)
		raft_write_snapshot(env, raft, m->last_index, SNAPSHOT_RECEIVED);
	else
		request_chunk(env, raft, from, m->last_index);
	if (result == CHUNK_UNEXPECTED)
		env_sometimes(env, CHUNK_REJECTED);
}

void raft_on_install_snapshot_reply(struct env *env, void *state, process_id from, const void *body,
				    size_t count)
{
	struct raft *raft = state;
	const struct install_snapshot_reply *m = body;
	struct follower *follower = raft_follower(raft, from);

	(void)count;
	if (!raft_accept_reply(env, raft, from, m->term))
		return;
	raft_hear(env, raft, from);
	/* Answering a repeated offset would multiply the chunks in flight. */
	if (!raft_needs_snapshot(raft, follower) || m->last_index != follower->snapshot ||
	    m->offset == follower->snapshot_offset)
		return;
	/* So would following every reply that is duplicated and late. */
	if (m->offset < follower->snapshot_offset && ++follower->snapshot_rewinds > REWINDS_MAX)
		return;
	follower->snapshot_offset = m->offset;
	raft_send_snapshot(env, raft, from);
	/* No new snapshot restarts a transfer that is advancing, so it finishes under any load. */
	if (raft->next_snapshot != UINT64_MAX)
		ORDEAL_ASSERT(env, env_now(env) < raft->snapshot_held_until);
}
