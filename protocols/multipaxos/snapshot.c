/*
 * Snapshots: what the first slots have made stands for them, and their votes are dropped (PML 5.5).
 *
 * Each replica takes its own, every so many slots. Four writes follow each other, and a crash may
 * come after any: the image is staged, and then committed; when that is durable the votes are
 * dropped, which a boot completes. Who asks about a slot that is gone is sent the snapshot, piece
 * by piece, and asks for each by what it has: so pieces may be lost, late or doubled.
 *
 * The main invariant: where a vote is missing that was given, a durable snapshot stands for its
 * slot.
 */
#include "protocols/multipaxos/multipaxos.h"

enum { CHUNK_SIZE = 1024 }; /* bytes in one message */

/* The part of an image that precedes the sessions and the app. */
struct image_prefix {
	struct acceptors acceptors, coming;
};

/* All is as the snapshot says. */
static void restore(struct env *env, struct multipaxos *paxos)
{
	struct snapshot_view snapshot;
	struct image_prefix prefix;

	if (env_snapshot_get(env, &snapshot) != WHOLE)
		return;
	snapshot_restore_state(env, &snapshot, &prefix, sizeof(prefix),
			       BUG(env, FORGETS_SESSIONS) ? NULL : &paxos->sessions);
	paxos->acceptors = prefix.acceptors;
	paxos->coming = prefix.coming;
	paxos->executed = paxos->snapshot = snapshot.index;
}

static void drop_votes(struct env *env, struct multipaxos *paxos)
{
	ORDEAL_ASSERT(env, paxos->snapshot >= paxos->dropped);
	paxos->dropped = paxos->snapshot;
	if (paxos->dropped)
		env_observe(env, SAW_COMPACTED, paxos->dropped, 0, 0, NULL, 0);
	ticket_t first = env_log_ticket(env) + 1;

	/* The deletions need no fsync, because a boot repeats them. */
	if (env_cell_drop(env, 1, paxos->dropped) >= first)
		env_write_lazily(env, first);
}

void paxos_snapshot_boots(struct env *env, struct multipaxos *paxos)
{
	restore(env, paxos);
	drop_votes(env, paxos);
}

/* ---- Its own --------------------------------------------------------------------------------- */

/* What is staged stands for all slots up to this one. */
static void commit(struct env *env, struct multipaxos *paxos, uint64_t slot)
{
	paxos->snapshot_ticket = snapshot_commit(env, &paxos->incoming, slot, NULL, 0);
	paxos->snapshot = slot;
	if (BUG(env, DROPS_BEFORE_DURABLE))
		drop_votes(env, paxos);
}

/* Other acceptors begin with one: after a crash of all they can't ask the old ones. And who is
 * being sent the last one gets all of it before there is another: else, where slots are filled
 * faster than pieces travel, he would begin anew for ever. */
void paxos_snapshot_due(struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	bool due = options->snapshot &&
		   (paxos->executed >= paxos->snapshot + (uint64_t)options->snapshot ||
		    env_buggify(env, SNAPSHOT_NOW)) &&
		   env_now(env) >= paxos->lent;

	if (!due && paxos->acceptors.from != paxos->executed + 1)
		return;
	struct image_prefix prefix = {paxos->acceptors, paxos->coming};

	if (snapshot_stage_state(env, &prefix, sizeof(prefix), &paxos->sessions))
		commit(env, paxos, paxos->executed);
}

void paxos_snapshot_durable(struct env *env, struct multipaxos *paxos, ticket_t ticket)
{
	if (paxos->dropped < paxos->snapshot && ticket >= paxos->snapshot_ticket)
		drop_votes(env, paxos);
}

/* ---- Another's ------------------------------------------------------------------------------- */

void paxos_hold_snapshot(const struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);

	paxos->lent = env_now(env) + options->election_timeout[0];
}

void paxos_send_snapshot(struct env *env, struct multipaxos *paxos, process_id to,
			 const struct catch_up *ask)
{
	struct snapshot_view own;

	/* A crash could take it, and the next one of that slot may have other bytes; so may this
	 * one, where an earlier one of that slot was lost with the disk. */
	if (paxos->only_learns || paxos->dropped < paxos->snapshot ||
	    env_snapshot_get(env, &own) != WHOLE)
		return;
	struct snapshot *snapshot = env_send_after(env, 0, to, SNAPSHOT, 0);
	bool tiny = own.image_size / 4 < CHUNK_SIZE && env_buggify(env, TINY_CHUNK);

	paxos_hold_snapshot(env, paxos);
	*snapshot = (struct snapshot){own.index, own.image_size};
	snapshot_attach_chunk(env, snapshot, &own, ask->snapshot == own.index ? ask->offset : 0,
			      tiny ? own.image_size / 4 : CHUNK_SIZE);
}

void paxos_on_snapshot(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	const struct snapshot *snapshot = body;
	struct multipaxos *paxos = state;
	struct record_view piece = {0};

	(void)count;
	if (snapshot->slot <= paxos->executed || !env_next_record(body, &piece))
		return; /* it has come so far without */
	if (paxos->role == LEADER) {
		if (paxos_has_promises(env, paxos, paxos->next))
			return;
		paxos_follow(env, paxos, NO_PROCESS); /* new acceptors have gone on without it */
	}
	enum chunk_result result = snapshot_receive_chunk(env, &paxos->incoming, from,
							  snapshot->slot, snapshot->size, &piece);

	if (result == CHUNK_UNEXPECTED) {
		env_sometimes(env, PIECE_MISSED);
		if (!piece.index) /* offered anew: the next one was lost, and nobody else asks */
			paxos_ask_for_more(env, paxos, from);
		return; /* it has this one, or lacks the one before */
	}
	if (result == CHUNK_COMPLETED) {
		commit(env, paxos, snapshot->slot);
		restore(env, paxos);
		env_sometimes(env, RESTORED);
	}
	paxos_ask_for_more(env, paxos, from);
}
