/*
 * Clients: what they ask goes through the log, and is answered when it is applied (5.3, 8).
 *
 * The invariant: a response reflects the effect of its command at that command's log index. By
 * default, reads go through the log too, so they see every write that completed before them. A
 * retried write is appended again, but is executed only once (thesis 6.3).
 */
#include "protocols/raft/raft.h"

/* ---- Transitions ----------------------------------------------------------------------------- */

static const void *apply(struct env *env, struct raft *raft, const struct record_view *entry,
			 size_t *answer_size)
{
	const struct raft_options *options = env_options(env);
	uint64_t most = (uint64_t)options->sessions;

	if (entry->tag == CONFIG_ENTRY) /* A no-op for the state machine. */
		return env_apply(env, entry->index, NULL, 0, answer_size);
	if (BUG(env, EXECUTES_AGAIN) && !sessions_opens(entry->command, entry->size))
		return env_apply(env, entry->index, entry->command, entry->size, answer_size);
	if (BUG(env, KEEPS_OTHER_SESSIONS))
		most += raft->self; /* as many as fit into its own memory */
	const void *answer = sessions_apply(env, &raft->sessions, most, entry->index,
					    entry->command, entry->size, answer_size);

	if (raft->sessions.repeated)
		env_sometimes(env, ASKED_AGAIN);
	return answer;
}

void raft_apply(struct env *env, struct raft *raft)
{
	while (raft->applied < raft->commit) {
		struct record_view entry;
		size_t size;
		enum record found = env_log_read(env, raft->applied + 1, &entry);

		ORDEAL_ASSERT(env, found == WHOLE);
		raft->applied++;
		const void *answer = apply(env, raft, &entry, &size);
		/* Who leads no more still answers, if it is its own entry that stands here. */
		request_id request = pending_take(&raft->pending, entry.index, entry.term);

		if (!request)
			continue;
		if (raft->role != LEADER)
			env_sometimes(env, DEPOSED_LEADER_ANSWERED);
		/* A quorum has the entry, so the response does not wait for this node's disk. */
		reply_queue_send(env, &raft->replies, request, answer, size);
		if (!answer)
			env_sometimes(env, SESSION_ENDED);
	}
	if (raft->reads.first)
		raft_serve_reads(env, raft);
	if (raft->applied >= raft->next_snapshot ||
	    (raft->next_snapshot != UINT64_MAX && raft->applied > raft->snapshot.index &&
	     env_buggify(env, SNAPSHOT_NOW)))
		raft_take_snapshot(env, raft);
	if (raft->extended)
		raft_assert_compacted(env, raft);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

static void administer(struct env *env, struct raft *raft, const struct request *request)
{
	const struct raft_options *options = env_options(env);

	if (request->kind == REQUEST_VOTERS && options->membership != MEMBERSHIP_FIXED)
		raft_request_voters(env, raft, request);
	else if (request->kind == REQUEST_TRANSFER && options->transfer)
		raft_request_transfer(env, raft, request);
	else
		env_refuse(env, request->id);
}

/* A read is logged or redirected only if `reads` and `follower_reads` offer no other way. */
static void raft_assert_read_declined(struct env *env, const struct raft *raft,
				      const struct request *request)
{
	if (request->kind != REQUEST_READ)
		return;
	const struct raft_options *options = env_options(env);

	if (raft->role == LEADER || (options->follower_reads && raft->leader != NO_PROCESS))
		ORDEAL_ASSERT(env, options->reads == READS_LOG);
}

void raft_on_request(struct env *env, void *state, const struct request *request)
{
	struct raft *raft = state;

	if (request->kind == REQUEST_READ && raft_accept_read(env, raft, request))
		return;
	raft_assert_read_declined(env, raft, request);
	if (raft->role != LEADER) { /* 8: the client is told who leads, or "not now" */
		bool known = raft->leader != NO_PROCESS && !BUG(env, FOLLOWER_NAMES_ITSELF);

		env_redirect(env, request->id, known ? raft->leader : raft->self);
		return;
	}
	if (request->kind > REQUEST_SESSION) {
		administer(env, raft, request);
		raft_assert_request_accepted(env, raft, request);
		return;
	}
	/* 8: it may have been deposed without knowing, and what it has applied be old. */
	if (BUG(env, SERVES_STALE_READS) && request->kind == REQUEST_READ) {
		size_t size;
		const void *answer = env_query(env, request->command, request->size, &size);

		env_reply_after(env, 0, request->id, answer, size);
		return;
	}
	if (pending_has(&raft->pending, request->id))
		return;
	/* Thesis 3.10: the log must stop growing during a transfer. */
	if (raft->transfer.active || env_buggify(env, LEADER_BUSY)) {
		env_redirect(env, request->id, raft->self);
		return;
	}
	uint64_t term = BUG(env, STAMPS_OLD_TERM) ? raft->term - 1 : raft->term;
	struct written entry = env_log_append(env, term, request->command, request->size);

	pending_add(env, &raft->pending, entry.index, raft->term, request->id);
	if (!env_buggify(env, LATE_REPLICATION))
		raft_replicate_to_all(env, raft);
	if (BUG(env, COUNTS_BEFORE_DURABLE))
		raft_advance_commit(env, raft); /* a lone member would not wait for anyone */
}
