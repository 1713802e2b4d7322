/*
 * raft - Raft's core: elections, log replication, persistence, recovery.
 *
 * What holds it together is Figure 3: Election Safety (election.c), Log Matching and Leader
 * Completeness (replication.c), and from these State Machine Safety (client.c). This file boots a
 * server from its disk, and says what becomes of it when that disk fails.
 */
#include "protocols/raft/raft.h"

/* ---- State ----------------------------------------------------------------------------------- */

static void lay_out(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);

	raft->self = env_self(env);
	raft->leader = NO_PROCESS;
	raft->voted_for = NO_PROCESS;
	raft->member_count = env_members(env, env_group(env), &raft->members);
	raft->snapshot.config = raft->committed_config = raft_initial_config(env, raft);
	raft->extended = options->snapshot || options->pre_vote || options->sticky_leader ||
			 options->transfer || options->reads != READS_LOG ||
			 options->membership != MEMBERSHIP_FIXED;
	raft->batch = (uint32_t)options->batch;
	raft->pipeline = (uint32_t)options->pipeline;

	size_t count = raft->member_count;
	uint64_t *flying = env_alloc(env, count * raft->pipeline * sizeof(*flying));

	raft->followers = env_alloc(env, count * sizeof(struct follower));
	for (size_t i = 0; i < count; i++)
		raft->followers[i].flying = flying + i * raft->pipeline;
}

/* ---- Transitions ----------------------------------------------------------------------------- */

/* All is read, for who has lost an entry must not vote. A torn tail was never synced, nobody heard
 * of it, and it goes. */
static void recover_log(struct env *env)
{
	for (uint64_t i = env_log_first(env); i <= env_log_last(env); i++) {
		struct record_view entry = {0};

		if (env_log_read(env, i, &entry) == TORN) {
			env_log_truncate(env, i);
			env_sometimes(env, TORN_TAIL_DROPPED);
		}
	}
}

/* Rebuilds the volatile state from the disk, at boot and after a failed write. */
static void recover(struct env *env, struct raft *raft)
{
	raft->keep_alive = (struct keep_alive_state){.durable = env_log_ticket(env)};
	raft_recall_vote(env, raft);
	recover_log(env);
	raft_load_snapshot(env, raft, SNAPSHOT_RECOVERED);
}

void raft_leader_poll(struct env *env, struct raft *raft)
{
	if (raft->transfer.active)
		raft_advance_transfer(env, raft);
	raft_advance_membership(env, raft);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void raft_on_boot(struct env *env, void *state, enum boot boot)
{
	struct raft *raft = state;
	const struct raft_options *options = env_options(env);

	lay_out(env, raft);
	recover(env, raft);
	/* Thesis 6.4.1: it may have extended a lease just before the crash. */
	if (options->reads == READS_LEASE && boot != BOOT_FIRST && !BUG(env, RESTART_FORGETS_LEASE))
		raft_note_leader_alive(env, raft);
	raft_report_promise(env, raft, NO_PROCESS);
	/* A disk that reorders may have kept an entry and lost the term that it came in. */
	uint64_t last_term = raft_term_at(env, raft, env_log_last(env));

	if (last_term > raft->term) {
		raft_enter_term(env, raft, last_term);
		env_sometimes(env, TERM_LEARNT_FROM_LOG);
	}
	raft_await_leader(env, raft);
}

void raft_on_durable(struct env *env, void *state, ticket_t ticket)
{
	struct raft *raft = state;

	raft->keep_alive.durable = ticket;
	if (raft->snapshot_ticket && ticket >= raft->snapshot_ticket)
		raft_snapshot_durable(env, raft);
	if (raft->role == CANDIDATE && ticket >= raft->vote_ticket)
		raft_count_own_vote(env, raft);
	else if (raft->role == LEADER)
		raft_advance_commit(env, raft);
	if (raft->extended && raft->role == LEADER)
		raft_leader_poll(env, raft);
}

/* What is undone was never promised to anyone. A leader has sent its entries all the same, and they
 * may be committed elsewhere: it leads no more, for it must not write others in their place, and
 * goes on from what its disk still has. What it has committed is a quorum's, and stays. */
void raft_on_disk_failed(struct env *env, void *state, ticket_t ticket, enum disk_error error)
{
	struct raft *raft = state;

	(void)ticket, (void)error;
	raft_step_down(env, raft);
	recover(env, raft); /* A torn tail or a discarded prefix may be back, too. */
	/* The failed write may be the one by which boot restored the term. The log keeps that term
	 * durable, so it is not written again to a disk that may be full. */
	uint64_t last_term = raft_term_at(env, raft, env_log_last(env));

	if (last_term > raft->term) {
		raft->term = last_term;
		raft->voted_for = NO_PROCESS;
		env_observe(env, SAW_TERM_ENTERED, last_term, 0, 0, NULL, 0);
	}
	pending_forget(&raft->pending, env_log_last(env) + 1);
	env_sometimes(env, DISK_FAILED);
}
