/*
 * CheckQuorum: a leader steps down if it does not hear from a quorum (thesis 6.2), or if the disks
 * of a quorum complete no writes. protocols/common/check_quorum.h describes the two checks.
 *
 * The heartbeat timer drives the first check, and the leader's election timer the second. A server
 * counts in the second only while its disk completes writes, and this includes the leader.
 */
#include "protocols/raft/raft.h"

void raft_note_responsive(struct env *env, struct raft *raft, process_id peer)
{
	const struct raft_options *options = env_options(env);

	raft_follower(raft, peer)->responsive_until = env_now(env) + options->election_timeout[1];
}

uint64_t raft_responsive(const struct env *env, struct raft *raft)
{
	uint64_t set = raft_bit(raft->self);

	for (uint64_t left = raft->peers; left; left &= left - 1)
		if (env_now(env) < raft_follower(raft, raft_first(left))->responsive_until)
			set |= raft_bit(raft_first(left));
	return set;
}

void raft_watch_disks(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	nanoseconds period = check_quorum_disk_period(options->election_timeout[1],
						      options->check_quorum_period);
	uint64_t durable = env_log_durable(env);

	raft->supporters = 0;
	raft->watch.disks_since = env_now(env);
	raft->awaited_durable = durable < env_log_last(env) ? durable + 1 : durable;
	env_arm(env, ELECTION, 0, period, period);
}

/* A leader with a stalled disk still counts if no successor could commit without it either. */
static bool counts_itself(struct env *env, const struct raft *raft)
{
	return env_log_durable(env) >= raft->awaited_durable ||
	       !raft_is_quorum(raft, ~raft_bit(raft->self));
}

static bool is_enabled(const struct env *env)
{
	const struct raft_options *options = env_options(env);

	return options->check_quorum && !BUG(env, LEADS_UNHEARD);
}

void raft_check_disks(struct env *env, struct raft *raft)
{
	if (counts_itself(env, raft))
		raft->supporters |= raft_bit(raft->self);
	if (raft_is_quorum(raft, raft->supporters) || !is_enabled(env)) {
		raft_watch_disks(env, raft);
		return;
	}
	raft_assert_quorum_lost(env, raft);
	raft_step_down(env, raft);
	env_sometimes(env, QUORUM_LOST);
}

bool raft_check_quorum(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	const bool is_quorum = raft_is_quorum(raft, raft->contact.heard | raft_bit(raft->self));

	if (!quorum_contact_lost(&raft->contact, is_quorum || !is_enabled(env), options->heartbeat,
				 options->election_timeout[1], options->check_quorum_period))
		return true;
	raft_step_down(env, raft);
	env_sometimes(env, QUORUM_LOST);
	return false;
}

void raft_keep_alive(struct env *env, struct raft *raft, process_id leader)
{
	const struct raft_options *options = env_options(env);

	if (!options->check_quorum || !keep_alive_is_due(env, &raft->keep_alive))
		return;
	struct keep_alive *m = env_send_after(env, 0, leader, KEEP_ALIVE, 0);

	m->term = raft->term;
}

void raft_on_keep_alive(struct env *env, void *state, process_id from, const void *body,
			size_t count)
{
	struct raft *raft = state;
	const struct keep_alive *m = body;

	(void)count;
	if (raft_accept_reply(env, raft, from, m->term))
		raft->contact.heard |= raft_bit(from);
}
