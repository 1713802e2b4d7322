/*
 * Phase 3, broadcast: the leader proposes transactions, and commits each one after a quorum has
 * made it durable.
 *
 * A synchronized follower's log is a prefix of the leader's, so these messages name transactions
 * by their index. Acknowledgements and commits are cumulative.
 */
#include "protocols/zab/zab.h"

/* ---- Transitions: leader --------------------------------------------------------------------- */

static struct zab_proposal *begin_message(struct env *env, const struct zab *zab, process_id to,
					  enum zab_message type)
{
	/* The leader writes to its own disk in parallel. */
	struct zab_proposal *message = env_send_after(env, 0, to, type, 0);

	*message = (struct zab_proposal){.epoch = zab->epochs.accepted,
					 .sent = zab_peer(zab, to)->window.next - 1,
					 .commit = zab->commit};
	return message;
}

/* Step l.3.1. */
void zab_send_proposals(struct env *env, struct zab *zab, process_id to)
{
	struct send_window *window = &zab_peer(zab, to)->window;
	uint64_t last = env_log_last(env), batch = (uint64_t)zab->options->batch, end;

	if (window->next < env_log_first(env))
		return; /* The next tick sends a snapshot. */
	while ((end = send_window_batch_end(window, last, batch)) != 0) {
		env_attach_log(env, begin_message(env, zab, to, ZAB_PROPOSAL), window->next, end);
		window->next = end + 1;
	}
	if (window->next <= last)
		env_sometimes(env, ZAB_WINDOW_FULL);
}

uint64_t zab_propose(struct env *env, struct zab *zab, const void *command, size_t size)
{
	uint64_t zxid = epoch_log_id(zab->epochs.accepted, ++zab->counter);

	/* The report comes first, because the entry may survive a crash during this handler. */
	env_observe(env, SAW_BROADCAST, zab->epochs.accepted, zab->counter, 0, NULL, 0);
	uint64_t index = epoch_log_append(env, &zab->log, zxid, command, size);

	for (uint64_t left = zab->others; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->phase == ZAB_SYNCHRONIZED)
			zab_send_proposals(env, zab, zab_first(left));
	return index;
}

void zab_commit(struct env *env, struct zab *zab, uint64_t index, enum zab_message message)
{
	zab->commit = index;
	for (uint64_t left = zab->others; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->phase == ZAB_SYNCHRONIZED)
			*(struct zab_index *)env_send_after(env, 0, zab_first(left), message, 0) =
				(struct zab_index){zab->epochs.accepted, index};
	zab_deliver(env, zab, index);
}

/* The highest value that a quorum has reached, or `known` if that is higher. */
static uint64_t quorum_value(const struct zab *zab, uint64_t own, uint64_t known, bool of_rounds)
{
	uint64_t above[PROCESSES_MAX]; /* In descending order. */
	unsigned count = 0;

	for (uint64_t left = zab->members; left; left &= left - 1) {
		const struct zab_peer *peer = zab_peer(zab, zab_first(left));
		uint64_t value = of_rounds ? peer->round : peer->window.match;

		if (zab_first(left) == zab->self)
			value = own;
		if (value <= known)
			continue;
		unsigned place = count++;

		for (; place > 0 && above[place - 1] < value; place--)
			above[place] = above[place - 1];
		above[place] = value;
	}
	return count && count >= zab->quorum ? above[zab->quorum - 1] : known;
}

/* Step l.3.2. */
void zab_advance_commit(struct env *env, struct zab *zab)
{
	uint64_t index = quorum_value(zab, env_log_durable(env), zab->commit, false);

	if (index > zab->commit)
		zab_commit(env, zab, index, ZAB_COMMIT);
}

static void confirm_rounds(struct env *env, struct zab *zab)
{
	zab->confirmed_round = quorum_value(zab, zab->ping_round, zab->confirmed_round, true);
	zab_complete_syncs(env, zab);
}

void zab_ping(struct env *env, struct zab *zab)
{
	zab->ping_round++;
	for (uint64_t left = zab->others; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->phase == ZAB_SYNCHRONIZED)
			begin_message(env, zab, zab_first(left), ZAB_PING)->round = zab->ping_round;
	if (zab->quorum == 1)
		confirm_rounds(env, zab);
}

/* ---- Transitions: follower ------------------------------------------------------------------- */

/* Step f.3.2. It reports only what is durable already, so it does not wait for the disk. */
void zab_acknowledge(struct env *env, struct zab *zab, uint64_t round, bool has_gap)
{
	struct zab_ack *message = env_send_after(env, 0, zab->leader, ZAB_ACK, 0);

	zab->acknowledged = env_log_durable(env);
	*message = (struct zab_ack){zab->epochs.accepted, zab->acknowledged, env_log_last(env),
				    round, has_gap};
}

static bool is_synchronized_with(struct env *env, struct zab *zab, process_id from, uint64_t epoch)
{
	return zab->phase >= ZAB_SYNCHRONIZED && zab_from_leader(env, zab, from, epoch);
}

/* Steps f.2.2 and f.3.3. Only an established leader sends its commit index. */
static void learn_commit(struct env *env, struct zab *zab, uint64_t commit)
{
	uint64_t last = env_log_last(env);

	zab->phase = ZAB_BROADCAST;
	if (commit > zab->commit)
		zab->commit = commit;
	zab_deliver(env, zab, zab->commit < last ? zab->commit : last);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void zab_on_proposal(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_proposal *message = body;
	uint64_t last = env_log_last(env);

	(void)count;
	if (!is_synchronized_with(env, zab, from, message->epoch) || zab->log.installing)
		return;
	if (message->sent > last)
		zab_acknowledge(env, zab, 0, true);
	else /* The acknowledgement follows the fsync. */
		epoch_log_append_records(env, &zab->log, body, last - message->sent);
	learn_commit(env, zab, message->commit);
}

void zab_on_ping(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_proposal *message = body;

	(void)count;
	if (is_synchronized_with(env, zab, from, message->epoch)) {
		zab_acknowledge(env, zab, message->round, message->sent > env_log_last(env));
		if (zab->options->sync)
			env_observe(env, SAW_LEADER_ACKNOWLEDGED, from, zab->epochs.accepted, 0,
				    NULL, 0);
		learn_commit(env, zab, message->commit);
		zab_serve_reads(env, zab);
	} else if (zab->role == ZAB_FOLLOWING && from == zab->leader &&
		   zab->phase <= ZAB_SYNCHRONIZING) {
		zab_send_follower_info(env, zab); /* The leader has missed a reconnection. */
	}
}

void zab_on_commit(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_index *message = body;

	(void)count;
	if (is_synchronized_with(env, zab, from, message->epoch))
		learn_commit(env, zab, message->index);
}

void zab_on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_ack *message = body;
	struct zab_peer *follower = zab_from_follower(env, zab, from, message->epoch);

	(void)count;
	if (!follower || follower->phase != ZAB_SYNCHRONIZED || zab->role != ZAB_LEADER)
		return;
	send_window_acknowledge(&follower->window, message->durable,
				(uint64_t)zab->options->window);
	if (message->has_gap &&
	    send_window_rewind(&follower->window, message->received, (uint64_t)zab->options->batch))
		env_sometimes(env, ZAB_PROPOSALS_RESENT);
	if (message->round > follower->round)
		follower->round = message->round;
	if (follower->window.match > zab->commit)
		zab_advance_commit(env, zab);
	if (follower->window.next <= env_log_last(env))
		zab_send_proposals(env, zab, from);
	if (message->round > zab->confirmed_round)
		confirm_rounds(env, zab);
}
