/* The library's elections. Every member votes, even if it considers itself a learner. */
#include "tests/designs/raft/raft.h"

static void reset_timer(struct raft *raft)
{
	env_arm(raft->env, TIMER_ELECTION, 0, ELECTION_MIN, ELECTION_MAX);
}

static void redirect_unconfirmed_reads(struct raft *raft)
{
	for (struct read **link = &raft->reads, *read; (read = *link);) {
		if (!read->round) {
			link = &read->next;
			continue;
		}
		env_redirect(raft->env, read->request, raft->leader);
		*link = read->next;
		env_free(raft->env, read);
	}
}

void raft_follow(struct raft *raft, uint64_t term, process_id leader)
{
	if (term > raft->term)
		raft->vote = NO_PROCESS;
	if (leader != NO_PROCESS || raft->role == LEADER)
		reset_timer(raft);
	raft->term = term;
	raft->role = FOLLOWER;
	raft->leader = leader;
	raft->leader_heard = env_now(raft->env);
	redirect_unconfirmed_reads(raft);
}

static bool has_leader(const struct raft *raft)
{
	return raft->role == LEADER || (raft->leader != NO_PROCESS &&
					env_now(raft->env) - raft->leader_heard < ELECTION_MIN);
}

static bool may_campaign(const struct raft *raft)
{
	struct configuration now = raft_configuration(raft);
	/* A new voter that has lost its commit index may be the only one with a complete log. */
	uint64_t voters = now.voters | now.old | raft->log[raft->last]->configuration.voters;

	/* A removed node may be needed to commit its removal (Ongaro's thesis, 4.2.2). */
	if (now.index > raft->commit) {
		const struct configuration *before = &raft->log[now.index - 1]->configuration;

		voters |= before->voters | before->old;
	}
	/* Only a transfer makes a node campaign while it has a leader. */
	if (raft->log[raft->commit]->configuration.index > now.index &&
	    !BUG(raft->env, CAMPAIGNS_UNAPPLIED) &&
	    !(has_leader(raft) && BUG(raft->env, TAKES_OVER_UNAPPLIED)))
		return false;
	return raft->role != LEADER && voters & bit(raft->self) && raft->applied >= raft->base;
}

static void tell_commit(const struct raft *raft, struct body *body)
{
	body->commit = raft->commit;
	body->commit_term = raft->log[raft->commit]->term;
}

void raft_campaign(struct raft *raft, bool pre_vote)
{
	reset_timer(raft);
	if (!may_campaign(raft))
		return;
	raft->role = pre_vote ? PRE_CANDIDATE : CANDIDATE;
	raft->leader = NO_PROCESS;
	raft->votes = 0;
	if (!pre_vote) {
		raft->term++;
		raft->vote = raft->self;
	}
	for (process_id to = 0; raft->members >> to; to++) {
		if (to == raft->self)
			continue;
		struct body *body = &raft_send(raft, to, pre_vote ? PRE_VOTE : REQUEST_VOTE)->body;

		body->term += pre_vote;
		body->index = raft->last;
		body->log_term = raft->log[raft->last]->term;
		if (raft->design->commit_by_vote)
			tell_commit(raft, body);
	}
	/* Otherwise the adapter counts the node's own vote after it is durable. */
	if (pre_vote || (raft->design->eager_sole_voter && raft_is_quorum(raft, bit(raft->self))))
		raft_count_vote(raft, raft->self);
}

void raft_count_vote(struct raft *raft, process_id voter)
{
	raft->votes |= bit(voter);
	if (!(raft->votes & bit(raft->self)) || !raft_is_quorum(raft, raft->votes))
		return;
	if (raft->role == PRE_CANDIDATE)
		raft_campaign(raft, false);
	else
		raft_lead(raft);
}

static void learn_commit(struct raft *raft, const struct body *body)
{
	if (raft->role == LEADER || body->commit <= raft->commit ||
	    !raft_has(raft, body->commit, body->commit_term))
		return;
	if (raft->log[body->commit]->configuration.index > raft->commit)
		raft->role = FOLLOWER;
	raft->commit = body->commit;
}

/* A removed leader may be the only node that knows of its removal, so it always tells. */
static void deny(struct raft *raft, process_id candidate)
{
	struct body *body = &raft_send(raft, candidate, DENY)->body;

	if (raft->design->commit_by_vote || !(raft_configuration(raft).voters & bit(raft->self)))
		tell_commit(raft, body);
}

static bool is_up_to_date(const struct raft *raft, const struct body *body)
{
	uint64_t term = raft->log[raft->last]->term;

	return body->log_term != term ? body->log_term > term : body->index >= raft->last;
}

static void on_request_vote(struct raft *raft, process_id from, const struct body *body)
{
	bool is_free = raft->vote == NO_PROCESS || raft->vote == from;

	if (body->term < raft->term && is_free && BUG(raft->env, VOTES_IN_OLD_TERM)) {
		raft_send(raft, from, GRANT)->body.term = body->term;
	} else if (body->term == raft->term && is_free && is_up_to_date(raft, body)) {
		raft->vote = from;
		reset_timer(raft);
		raft_send(raft, from, GRANT);
	} else {
		deny(raft, from);
	}
}

void raft_step_election(struct raft *raft, process_id from, enum message_kind kind,
			const struct body *body)
{
	learn_commit(raft, body);
	if (kind == PRE_VOTE) {
		if (body->term > raft->term && is_up_to_date(raft, body) && !has_leader(raft))
			raft_send(raft, from, PRE_GRANT)->body.term = body->term;
		else
			deny(raft, from);
	} else if (kind == REQUEST_VOTE) {
		on_request_vote(raft, from, body);
	} else if (kind == PRE_GRANT) {
		if (raft->role == PRE_CANDIDATE && body->term == raft->term + 1)
			raft_count_vote(raft, from);
	} else if (kind == GRANT && raft->role == CANDIDATE && body->term == raft->term) {
		raft_count_vote(raft, from);
	}
}
