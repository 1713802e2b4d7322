/*
 * Phase 2, synchronization: the leader's history becomes that of a quorum, and is committed.
 *
 * The paper sends the whole history in NEWLEADER. As in ZooKeeper, the leader instead sends the
 * missing transactions (DIFF), removes those that it lacks itself (TRUNC), or sends a snapshot
 * (SNAP). The follower reports the end of its log after each step.
 *
 * The paper's follower accepts the history and the epoch atomically. Here the order gives the same
 * guarantee: the history is durable, then the current epoch, and only then does the follower
 * acknowledge NEWLEADER.
 */
#include "protocols/zab/zab.h"

/* ---- Transitions: leader --------------------------------------------------------------------- */

/* A new snapshot would restart a transfer, or discard the entries that follow it. */
static void hold_snapshot(struct zab *zab, const struct zab_peer *follower)
{
	nanoseconds until = follower->heard + zab->options->sync_timeout;

	if (until > zab->snapshot_held_until)
		zab->snapshot_held_until = until;
}

void zab_send_snap(struct env *env, struct zab *zab, process_id to)
{
	struct zab_peer *follower = zab_peer(zab, to);
	struct snapshot_view stored;
	enum record found = env_snapshot_get(env, &stored);

	ORDEAL_ASSERT(env, found == WHOLE);
	struct zab_snap *message = env_send_after(env, 0, to, ZAB_SNAP, 0);
	bool continues = follower->position.snapshot_index == stored.index;

	*message = (struct zab_snap){zab->epochs.accepted, stored.index,
				     epoch_log_snapshot_id(&stored), stored.image_size};
	snapshot_attach_chunk(env, message, &stored, continues ? follower->position.offset : 0,
			      (size_t)zab->options->snapshot_chunk);
	follower->data_round = zab->ping_round + 1;
	hold_snapshot(zab, follower);
}

static void send_diff(struct env *env, struct zab *zab, process_id to, uint64_t first,
		      uint64_t last)
{
	struct zab_position *message = env_send_after(env, 0, to, ZAB_DIFF, 0);

	*message = (struct zab_position){zab->epochs.accepted,
					 zab_peer(zab, to)->position.last_zxid};
	if (BUG(env, ZAB_DIFF_HAS_HOLE) && first <= zab->hole_last && zab->hole_last < last) {
		if (first < zab->hole_first)
			env_attach_log(env, message, first, zab->hole_first - 1);
		first = zab->hole_last + 1;
	}
	env_attach_log(env, message, first, last);
	zab_peer(zab, to)->data_round = zab->ping_round + 1;
	hold_snapshot(zab, zab_peer(zab, to));
}

void zab_synchronize(struct env *env, struct zab *zab, process_id to)
{
	struct zab_peer *follower = zab_peer(zab, to);
	uint64_t epoch = zab->epochs.accepted, zxid = follower->position.last_zxid, index;
	uint64_t target = follower->target > zab->history_end ? follower->target : zab->history_end;
	uint64_t batch = env_buggify(env, ZAB_SHORT_DIFF) ? 1 : (uint64_t)zab->options->batch;
	enum epoch_log_relation relation = epoch_log_compare(env, &zab->log, zxid, &index);

	if (relation == EPOCH_LOG_TOO_OLD) {
		zab_send_snap(env, zab, to);
	} else if (relation == EPOCH_LOG_DIVERGED && !BUG(env, ZAB_SKIPS_TRUNC)) {
		struct zab_trunc trunc = {epoch, zxid, epoch_log_id_at(env, &zab->log, index)};

		*(struct zab_trunc *)env_send_after(env, 0, to, ZAB_TRUNC, 0) = trunc;
		follower->answered = (struct epoch_log_progress){0};
	} else if (index < target) {
		send_diff(env, zab, to, index + 1, target - index > batch ? index + batch : target);
	} else { /* Step l.2.1. */
		struct zab_position *message = env_send_after(env, 0, to, ZAB_NEW_LEADER, 0);

		*message = (struct zab_position){epoch, zxid};
	}
}

void zab_begin_synchronization(struct env *env, struct zab *zab)
{
	ORDEAL_ASSERT(env, zab->phase == ZAB_DISCOVERY);
	ORDEAL_ASSERT(env, zab_is_quorum(zab, zab->supporters));
	ORDEAL_ASSERT(env, zab->awaited_write <= zab->durable); /* The leader's own promise. */
	zab->phase = ZAB_SYNCHRONIZING;
	zab->supporters = 0;
	zab->history_end = env_log_last(env);
	zab->epochs.current = zab->epochs.accepted;
	zab->awaited_write = zab_save_epochs(env, zab);
	for (uint64_t left = zab->others; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->phase == ZAB_SYNCHRONIZING)
			zab_synchronize(env, zab, zab_first(left));
	zab_note_progress(env, zab);
}

/* Step l.2.2. The leader delivers its initial history before it proposes: primary integrity. */
void zab_count_synchronized(struct env *env, struct zab *zab, process_id from)
{
	zab->supporters |= zab_bit(from);
	if (!(zab->supporters & zab_bit(zab->self)) || !zab_is_quorum(zab, zab->supporters))
		return;
	ORDEAL_ASSERT(env, zab->phase == ZAB_SYNCHRONIZING);
	zab_assert_epoch_adopted(env, zab);
	zab->role = ZAB_LEADER;
	zab->phase = ZAB_BROADCAST;
	zab->watched_since = env_now(env);
	env_disarm(env, ZAB_TIMEOUT, 0);
	env_observe(env, SAW_LEADER_ELECTED, zab->epochs.accepted, 0, 0, NULL, 0);
	if (zab->history_end > zab->commit)
		env_sometimes(env, ZAB_HISTORY_COMMITTED);
	zab_commit(env, zab, zab->history_end, ZAB_UP_TO_DATE);
}

/* ---- Transitions: follower ------------------------------------------------------------------- */

void zab_report_position(struct env *env, struct zab *zab)
{
	const struct snapshot_receiver *incoming = &zab->log.incoming;
	struct zab_ack_sync *message = env_send_after(env, 0, zab->leader, ZAB_ACK_SYNC, 0);

	*message = (struct zab_ack_sync){zab->epochs.accepted, zab->log.last_id, incoming->index,
					 incoming->index ? env_snapshot_staged(env) : 0};
	if (zab->phase >= ZAB_SYNCHRONIZED)
		zab_acknowledge(env, zab, 0, false);
}

static void acknowledge_new_leader(struct env *env, struct zab *zab, uint64_t index)
{
	struct zab_index *message = env_send_after(env, 0, zab->leader, ZAB_ACK_NEW_LEADER, 0);

	*message = (struct zab_index){zab->epochs.accepted, index};
	zab->acknowledged = index;
}

static ticket_t adopt_epoch(struct env *env, struct zab *zab)
{
	zab->epochs.current = zab->epochs.accepted;
	return zab_save_epochs(env, zab);
}

/* Step f.2.1. */
void zab_continue_saving(struct env *env, struct zab *zab)
{
	if (zab->phase == ZAB_SAVING_HISTORY) {
		ORDEAL_ASSERT(env, zab->awaited_write <= zab->durable);
		zab->phase = ZAB_SAVING_EPOCH;
		zab->awaited_write = adopt_epoch(env, zab);
	} else if (zab->phase == ZAB_SAVING_EPOCH) {
		zab_assert_epoch_adopted(env, zab);
		zab->phase = ZAB_SYNCHRONIZED;
		acknowledge_new_leader(env, zab, env_log_durable(env));
	}
}

/* Whether the follower can handle a DIFF, TRUNC, SNAP or NEWLEADER now. */
static bool accepts_step(struct env *env, struct zab *zab, process_id from, uint64_t epoch)
{
	if (!zab_from_leader(env, zab, from, epoch) || zab->log.installing)
		return false;
	if (BUG(env, ZAB_EPOCH_BEFORE_HISTORY) && zab->epochs.current < epoch)
		adopt_epoch(env, zab);
	return true;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void zab_on_diff(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_position *message = body;
	uint64_t first = env_log_last(env) + 1;

	(void)count;
	if (!accepts_step(env, zab, from, message->epoch))
		return;
	if (message->zxid == zab->log.last_id) {
		epoch_log_append_records(env, &zab->log, body, 0);
		zab->hole_first = first;
		zab->hole_last = env_log_last(env);
		env_sometimes(env, ZAB_DIFF_APPLIED);
	}
	zab_report_position(env, zab);
}

void zab_on_trunc(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_trunc *message = body;

	(void)count;
	if (!accepts_step(env, zab, from, message->epoch))
		return;
	if (message->last_zxid == zab->log.last_id) {
		epoch_log_truncate_after(env, &zab->log, message->kept_zxid);
		env_sometimes(env, ZAB_TRUNC_APPLIED);
	}
	zab_report_position(env, zab);
}

void zab_on_snap(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_snap *message = body;

	(void)count;
	if (accepts_step(env, zab, from, message->epoch) &&
	    epoch_log_receive_chunk(env, &zab->log, from, message->index, message->zxid,
				    message->size, body) != CHUNK_COMPLETED)
		zab_report_position(env, zab);
}

void zab_on_ack_sync(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_ack_sync *message = body;
	struct zab_peer *follower = zab_from_follower(env, zab, from, message->epoch);

	(void)count;
	if (!follower || follower->phase < ZAB_SYNCHRONIZING || zab->phase < ZAB_SYNCHRONIZING)
		return;
	bool moved = message->last_zxid != follower->position.last_zxid ||
		     message->offset != follower->position.offset;

	follower->position = *message;
	if (!moved ||
	    !epoch_log_note_progress(&follower->answered, message->last_zxid, message->offset))
		return;
	zab_note_progress(env, zab);
	if (follower->phase == ZAB_SYNCHRONIZING)
		zab_synchronize(env, zab, from);
	else if (message->offset && follower->window.next <= epoch_log_oldest(env, &zab->log))
		zab_send_snap(env, zab, from);
	if (follower->phase == ZAB_SYNCHRONIZING)
		zab_assert_history_kept(env, zab, follower);
}

void zab_on_new_leader(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct zab *zab = state;
	const struct zab_position *message = body;

	(void)count;
	if (!accepts_step(env, zab, from, message->epoch))
		return;
	if (zab->phase >= ZAB_SYNCHRONIZED) {
		acknowledge_new_leader(env, zab, env_log_durable(env));
		return;
	}
	if (zab->phase != ZAB_SYNCHRONIZING || message->zxid != zab->log.last_id) {
		zab_report_position(env, zab);
		return;
	}
	if (BUG(env, ZAB_ACKS_BEFORE_HISTORY))
		acknowledge_new_leader(env, zab, env_log_last(env));
	zab->phase = ZAB_SAVING_HISTORY;
	/* Writes become durable in order, so any new write can stand in for an unknown one. */
	zab->awaited_write = zab->log.last_write == EPOCH_LOG_UNKNOWN_WRITE
				     ? zab_save_epochs(env, zab)
				     : zab->log.last_write;
	ORDEAL_ASSERT(env, zab->awaited_write > zab->durable ||
				   env_log_durable(env) == env_log_last(env));
	if (zab->awaited_write <= zab->durable)
		zab_continue_saving(env, zab);
}

void zab_on_ack_new_leader(struct env *env, void *state, process_id from, const void *body,
			   size_t count)
{
	struct zab *zab = state;
	const struct zab_index *message = body;
	struct zab_peer *follower = zab_from_follower(env, zab, from, message->epoch);

	(void)count;
	if (!follower || follower->phase != ZAB_SYNCHRONIZING || zab->phase < ZAB_SYNCHRONIZING)
		return;
	follower->phase = ZAB_SYNCHRONIZED;
	send_window_acknowledge(&follower->window, message->index, 0);
	env_observe(env, SAW_FOLLOWER_MATCHED, from, follower->window.match, zab->epochs.accepted,
		    NULL, 0);
	follower->window.next = follower->window.match + 1;
	follower->window.size = (uint64_t)zab->options->window;
	if (zab->role == ZAB_PROSPECTIVE) {
		zab_count_synchronized(env, zab, from);
		return;
	}
	env_sometimes(env, ZAB_JOINED_ESTABLISHED);
	*(struct zab_index *)env_send_after(env, 0, from, ZAB_UP_TO_DATE, 0) = (struct zab_index){
		zab->epochs.accepted, zab->commit};
	zab_send_proposals(env, zab, from);
	zab_advance_commit(env, zab);
}
