/*
 * Leader election, modelled on ZooKeeper's fast leader election. It is the paper's leader oracle:
 * safety does not depend on it, because discovery verifies the winner's history.
 *
 * Looking nodes exchange notifications, and vote for the highest (current epoch, last zxid, ID). A
 * node with a quorum of votes waits for `finalize_wait`, in case a better candidate appears, and
 * then leads. A looking node follows any node that announces that it leads.
 *
 * Unlike in ZooKeeper, votes are not relayed. A node votes only for a candidate with which it can
 * exchange messages, and which is eligible: it has such links to a quorum that is not ahead of it.
 * Otherwise a node behind a partial partition could win every election and never lead.
 */
#include "protocols/zab/zab.h"

/* ---- Votes ----------------------------------------------------------------------------------- */

static struct zab_history history_of(const struct zab *zab, process_id id)
{
	const struct zab_notification *said = &zab_peer(zab, id)->notification;

	return id == zab->self ? zab_own_history(zab)
			       : (struct zab_history){said->current_epoch, said->last_zxid};
}

static bool is_better(const struct zab *zab, process_id candidate, process_id than)
{
	struct zab_history own = history_of(zab, candidate), other = history_of(zab, than);

	return zab_is_behind(other, own) || (!zab_is_behind(own, other) && candidate > than);
}

/* The looking nodes with which messages have recently passed in both directions. */
static uint64_t linked_nodes(const struct zab *zab)
{
	uint64_t linked = 0;

	for (uint64_t left = zab->heard_from; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->notification.hears_you)
			linked |= zab_bit(zab_first(left));
	return linked;
}

static bool is_eligible(const struct env *env, const struct zab *zab, uint64_t linked)
{
	uint64_t not_ahead = zab_bit(zab->self);

	for (; linked; linked &= linked - 1)
		if (!zab_is_behind(zab_own_history(zab), history_of(zab, zab_first(linked))))
			not_ahead |= zab_bit(zab_first(linked));
	return env_now(env) >= zab->ineligible_until && zab_is_quorum(zab, not_ahead);
}

static process_id best_candidate(const struct zab *zab, uint64_t linked)
{
	process_id best = zab->eligible ? zab->self : NO_PROCESS;

	for (; linked; linked &= linked - 1) {
		process_id id = zab_first(linked);

		if (zab_peer(zab, id)->notification.eligible &&
		    !zab_is_behind(history_of(zab, id), zab_own_history(zab)) &&
		    (best == NO_PROCESS || is_better(zab, id, best)))
			best = id;
	}
	return best;
}

static bool has_won(const struct zab *zab)
{
	uint64_t votes = zab_bit(zab->self);

	for (uint64_t left = zab->heard_from; left; left &= left - 1)
		if (zab_peer(zab, zab_first(left))->notification.vote == zab->self)
			votes |= zab_bit(zab_first(left));
	return zab->vote == zab->self && zab_is_quorum(zab, votes);
}

/* ---- Transitions ----------------------------------------------------------------------------- */

void zab_notify(struct env *env, const struct zab *zab, uint64_t receivers)
{
	for (; receivers; receivers &= receivers - 1) {
		process_id to = zab_first(receivers);
		/* A looking node waits for its disk, so a stalled disk keeps it from winning. */
		struct zab_notification *message = zab->role == ZAB_LOOKING
							   ? env_send(env, to, ZAB_NOTIFICATION, 0)
							   : env_send_after(env, 0, to,
									    ZAB_NOTIFICATION, 0);

		*message = (struct zab_notification){.round = zab->round,
						     .current_epoch = zab->epochs.current,
						     .last_zxid = zab->log.last_id,
						     .role = (uint8_t)zab->role,
						     .vote = zab->vote,
						     .eligible = zab->eligible,
						     .hears_you = zab->heard_from >> to & 1};
	}
}

/* Updates the vote, and sends it to `receivers`, or to all nodes if it has changed. */
static void reconsider(struct env *env, struct zab *zab, uint64_t receivers)
{
	uint64_t linked = linked_nodes(zab);
	process_id vote = zab->vote;
	bool eligible = zab->eligible;

	ORDEAL_ASSERT(env, zab->self != NO_PROCESS);
	zab->eligible = is_eligible(env, zab, linked);
	zab->vote = best_candidate(zab, linked);
	if (zab->vote != vote || zab->eligible != eligible)
		receivers |= zab->others;
	zab_notify(env, zab, receivers);
	if (zab->finalizing || !has_won(zab))
		return;
	zab->finalizing = true;
	env_arm(env, ZAB_FINALIZE, 0, zab->options->finalize_wait, zab->options->finalize_wait);
}

static void leave_role(struct env *env, struct zab *zab)
{
	if (zab->role == ZAB_LEADER)
		env_observe(env, SAW_LEADER_STEPPED_DOWN, zab->epochs.accepted, 0, 0, NULL, 0);
	zab_release_clients(env, zab);
	epoch_log_abandon_transfer(&zab->log);
	zab->role = ZAB_LOOKING;
	zab->phase = ZAB_CONNECTING;
	zab->leader = zab->vote = NO_PROCESS;
	zab->eligible = false;
	zab->heard_from = 0;
	zab->awaited_write = 0;
	zab->commit = zab->log.applied;
	zab->snapshot_held_until = 0;
	zab->round++;
	env_disarm(env, ZAB_TIMEOUT, 0);
}

void zab_look(struct env *env, struct zab *zab)
{
	leave_role(env, zab);
	if (!zab->resting && env_buggify(env, ZAB_LEAD_UNELECTED))
		zab_lead(env, zab);
	else if (!zab->resting)
		reconsider(env, zab, zab->others);
	env_arm(env, ZAB_TICK, 0, zab->options->tick, zab->options->tick);
}

void zab_withdraw(struct env *env, struct zab *zab)
{
	zab->ineligible_until = env_now(env) + zab->options->init_timeout;
	zab_look(env, zab);
}

void zab_delay_candidacy(struct env *env, struct zab *zab)
{
	zab->ineligible_until = INT64_MAX;
	env_arm(env, ZAB_CANDIDACY, 0, zab->options->sync_timeout / 3,
		4 * zab->options->sync_timeout / 3);
}

static void follow(struct env *env, struct zab *zab, process_id leader, uint64_t round)
{
	zab->role = ZAB_FOLLOWING;
	zab->leader = zab->vote = leader;
	zab->leader_round = round;
	zab->leader_heard = env_now(env);
	zab_send_follower_info(env, zab);
	env_disarm(env, ZAB_TICK, 0);
	env_arm(env, ZAB_TIMEOUT, 0, zab->options->sync_timeout, zab->options->sync_timeout);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

static bool announces_leadership(const struct zab_notification *message)
{
	return message->role == ZAB_PROSPECTIVE || message->role == ZAB_LEADER;
}

static void notified_while_looking(struct env *env, struct zab *zab, process_id from,
				   const struct zab_notification *message)
{
	bool is_new = !(zab->heard_from & zab_bit(from));

	if (announces_leadership(message)) {
		follow(env, zab, from, message->round);
		return;
	}
	if (message->role == ZAB_LOOKING) {
		zab_peer(zab, from)->notification = *message;
		zab_peer(zab, from)->heard = env_now(env);
		zab->heard_from |= zab_bit(from);
	} else {
		zab->heard_from &= ~zab_bit(from);
	}
	reconsider(env, zab,
		   message->role == ZAB_LOOKING && (is_new || !message->hears_you) ? zab_bit(from)
										   : 0);
}

/* Two nodes can win at about the same time. The worse one yields if it has no epoch yet. */
static void notified_while_leading(struct env *env, struct zab *zab, process_id from,
				   const struct zab_notification *message)
{
	if (message->role == ZAB_LOOKING)
		zab_notify(env, zab, zab_bit(from));
	if (!announces_leadership(message) || zab->phase != ZAB_CONNECTING)
		return;
	zab_peer(zab, from)->notification = *message;
	if (message->role != ZAB_LEADER && !is_better(zab, from, zab->self))
		return;
	env_sometimes(env, ZAB_LEADER_YIELDED);
	leave_role(env, zab);
	follow(env, zab, from, message->round);
	zab_notify(env, zab, zab->others);
}

void zab_on_notification(struct env *env, void *state, process_id from, const void *body,
			 size_t count)
{
	struct zab *zab = state;
	const struct zab_notification *message = body;

	(void)count;
	if (zab->role == ZAB_FOLLOWING && from == zab->leader) {
		if (announces_leadership(message) && message->round == zab->leader_round)
			zab_send_follower_info(env, zab);
		else if (message->round != zab->leader_round)
			zab_look(env, zab); /* The leader has given up. */
	}
	if (zab_leads(zab))
		notified_while_leading(env, zab, from, message);
	else if (zab->role == ZAB_LOOKING && !zab->resting)
		notified_while_looking(env, zab, from, message);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void zab_election_tick(struct env *env, struct zab *zab)
{
	zab->resting = false;
	for (uint64_t left = zab->heard_from; left; left &= left - 1)
		if (env_now(env) - zab_peer(zab, zab_first(left))->heard >
		    zab->options->sync_timeout)
			zab->heard_from &= ~zab_bit(zab_first(left));
	reconsider(env, zab, zab->others);
}

void zab_on_finalize(struct env *env, void *state, uint64_t key)
{
	struct zab *zab = state;

	(void)key;
	zab->finalizing = false;
	if (zab->role == ZAB_LOOKING && has_won(zab))
		zab_lead(env, zab);
}

void zab_on_candidacy(struct env *env, void *state, uint64_t key)
{
	struct zab *zab = state;

	(void)key;
	if (zab->ineligible_until == INT64_MAX)
		zab->ineligible_until = 0;
	if (zab->role == ZAB_LOOKING && !zab->resting)
		reconsider(env, zab, 0);
}
