/*
 * The promises of Raft's optional features that no client can see: the log is compacted, and a
 * leadership transfer or a membership change takes each step that is possible, or is abandoned in
 * time. The assertions depend only on the node's own state and clock, so they hold under any fault.
 */
#include "protocols/common/invariants.h"

#include "protocols/common/mix.h"
#include "protocols/raft/raft.h"

#include <string.h>

void raft_assert_compacted(struct env *env, const struct raft *raft)
{
	const struct raft_options *options = env_options(env);

	if (!raft->snapshot_ticket)
		snapshot_assert_recent(env, raft->applied, raft->snapshot.index, options->snapshot,
				       raft->snapshot_held_until, options->election_timeout[1]);
}

/* ---- Elections and leadership transfer ------------------------------------------------------- */

void raft_assert_may_enter_term(struct env *env, const struct raft *raft, unsigned type)
{
	const struct raft_options *options = env_options(env);

	if (options->pre_vote && type != TRANSFER_VOTE)
		ORDEAL_ASSERT(env, raft->pre_voting && raft_is_quorum(raft, raft->supporters));
}

void raft_assert_may_campaign_instead(struct env *env, const struct raft *raft)
{
	if (!BUG(env, REMOVED_LEADER_STOPS_EARLY))
		ORDEAL_ASSERT(env, raft_may_campaign(env, raft));
}

void raft_assert_quorum_lost(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);

	/* A scenario may override the timer, so that a recent reply precedes the period. */
	if (env_now(env) - raft->watch.disks_since < options->election_timeout[1])
		return;
	if (env_log_durable(env) == env_log_last(env))
		ORDEAL_ASSERT(env, !raft_is_quorum(raft, raft_responsive(env, raft)));
}

static void assert_transfer_advances(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	const struct raft_transfer *transfer = &raft->transfer;
	struct raft_watch *watch = &raft->watch;
	nanoseconds now = env_now(env);

	ORDEAL_ASSERT(env, raft->config.voters & raft->peers & raft_bit(transfer->target));
	ORDEAL_ASSERT(env, now < transfer->deadline);
	ORDEAL_ASSERT(env, transfer->deadline <= now + options->election_timeout[1]);
	if (raft_follower(raft, transfer->target)->match >= env_log_last(env))
		ORDEAL_ASSERT(env, transfer->resend_at > now); /* TimeoutNow was sent recently. */
	if (watch->transfer_deadline == transfer->deadline && !BUG(env, LEAVES_JOINT_EARLY))
		ORDEAL_ASSERT(env, env_log_last(env) <= watch->last_index);
	watch->transfer_deadline = transfer->deadline;
	watch->last_index = env_log_last(env);
}

/* ---- Membership changes ---------------------------------------------------------------------- */

/* A digest of everything that counts as progress of the change. */
static uint64_t change_digest(struct raft *raft)
{
	uint64_t digest = mix_after(raft->change.joining, (uint64_t)raft->change.round_start);

	digest = mix_after(digest, raft->change.progress);
	digest = mix_after(digest, raft->config.index);
	digest = mix_after(digest, (uint64_t)raft->transfer.deadline);
	for (uint64_t left = raft->change.joining; left; left &= left - 1) {
		const struct follower *follower = raft_follower(raft, raft_first(left));

		digest = mix_after(digest, follower->match);
		digest = mix_after(digest, follower->snapshot_offset);
		digest = mix_after(digest, (uint64_t)follower->responsive_until);
	}
	return digest;
}

/* The change waits only for a server that lags or is unresponsive, and only progress extends its
 * deadline. */
static void assert_change_advances(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	const struct raft_change *change = &raft->change;
	uint64_t awaited = (change->target | raft->config.voters) & ~raft_responsive(env, raft);
	uint64_t digest = change_digest(raft);
	nanoseconds now = env_now(env);

	for (uint64_t left = change->joining; left; left &= left - 1)
		if (raft_follower(raft, raft_first(left))->match < change->round_end)
			awaited |= raft_bit(raft_first(left));
	ORDEAL_ASSERT(env, change->target != raft->config.voters);
	ORDEAL_ASSERT(env, awaited || change->round_start == now);
	ORDEAL_ASSERT(env, change->rounds <= CATCH_UP_ROUNDS_MAX);
	ORDEAL_ASSERT(env, now < change->deadline);
	ORDEAL_ASSERT(env, change->deadline <= now + raft_step_timeout(options));
	if (digest == raft->watch.change_digest)
		ORDEAL_ASSERT(env, change->deadline == raft->watch.change_deadline);
	raft->watch.change_digest = digest;
	raft->watch.change_deadline = change->deadline;
}

/* The leader replicates to a removed server only until it has its removal or stops responding. */
static void assert_removed_are_released(struct env *env, struct raft *raft)
{
	uint64_t members = raft->config.voters | raft->config.learners | raft->change.target;

	for (uint64_t left = raft->peers & ~members; left; left &= left - 1) {
		const struct follower *removed = raft_follower(raft, raft_first(left));

		ORDEAL_ASSERT(env, env_now(env) < removed->responsive_until);
		ORDEAL_ASSERT(env, removed->match < raft->config.index);
	}
}

void raft_assert_leader_advances(struct env *env, struct raft *raft)
{
	if (raft->role != LEADER)
		return;
	if (raft->transfer.active) {
		assert_transfer_advances(env, raft);
		return;
	}
	if (raft->commit < raft->config.index || raft->commit < raft->noop)
		return;
	ORDEAL_ASSERT(env, !raft->config.old_voters);
	if (!BUG(env, REMOVED_LEADER_STAYS))
		ORDEAL_ASSERT(env, raft->config.voters & raft_bit(raft->self));
	assert_removed_are_released(env, raft);
	if (raft->change.target)
		assert_change_advances(env, raft);
}

void raft_assert_next_voters(struct env *env, struct raft *raft, uint64_t next)
{
	const struct raft_options *options = env_options(env);
	uint64_t voters = raft->config.voters, target = raft->change.target;
	uint64_t removed = voters & ~next, responsive = raft_responsive(env, raft);

	ORDEAL_ASSERT(env, next != voters);
	ORDEAL_ASSERT(env, !((next ^ voters) & ~(target ^ voters)));
	for (uint64_t left = next & ~voters & ~raft_bit(raft->self); left; left &= left - 1)
		if (!BUG(env, MATCH_GOES_BACK))
			ORDEAL_ASSERT(env, raft_follower(raft, raft_first(left))->match >=
						   raft->change.round_end);
	if (options->membership == MEMBERSHIP_JOINT || removed & raft_bit(raft->self))
		ORDEAL_ASSERT(env, next == target);
	if (removed)
		ORDEAL_ASSERT(env, !(target & ~next));
	if (removed & responsive)
		ORDEAL_ASSERT(env, !(next & ~target & ~responsive));
}

void raft_assert_change_may_end(struct env *env, const struct raft *raft)
{
	const struct raft_change *change = &raft->change;

	if (change->target != raft->config.voters && change->rounds < CATCH_UP_ROUNDS_MAX)
		ORDEAL_ASSERT(env, env_now(env) - change->round_start >=
					   raft_step_timeout(env_options(env)));
}

/* ---- Operators' requests --------------------------------------------------------------------- */

void raft_assert_request_accepted(struct env *env, struct raft *raft, const struct request *request)
{
	const struct raft_options *options = env_options(env);
	struct raft_config initial = raft_initial_config(env, raft);
	uint64_t voters = 0;
	process_id target = NO_PROCESS;

	if (request->kind == REQUEST_VOTERS && request->size == sizeof(voters))
		memcpy(&voters, request->command, sizeof(voters));
	if (request->kind == REQUEST_TRANSFER && request->size == sizeof(target))
		memcpy(&target, request->command, sizeof(target));
	if (options->membership != MEMBERSHIP_FIXED && voters &&
	    !(voters & ~(initial.voters | initial.learners)))
		ORDEAL_ASSERT(env, raft->change.target == voters || raft->config.voters == voters);
	if (options->transfer && target < PROCESSES_MAX && target != raft->self &&
	    raft->config.voters & raft_responsive(env, raft) & raft_bit(target))
		ORDEAL_ASSERT(env, raft->transfer.active);
}
