/*
 * Elections: terms, votes, and who leads (5.1, 5.2, 5.4.1).
 *
 * The invariant: at most one leader a term (Election Safety, Figure 3). A server votes once a term
 * and never forgets it: the vote is in the cell before the reply leaves, and any two quorums share
 * a voter. A candidate's own vote is a promise like any other: it counts when it is durable.
 */
#include "protocols/raft/raft.h"

/* ---- State ----------------------------------------------------------------------------------- */

static void persist_vote(struct env *env, struct raft *raft)
{
	struct raft_vote vote = {
		.term = raft->term,
		.voted_for = BUG(env, VOTE_NOT_PERSISTED) ? NO_PROCESS : raft->voted_for, /* 5.2 */
	};

	env_observe(env, SAW_VOTE_STORED, vote.term, vote.voted_for, 0, NULL, 0);
	raft->vote_ticket = env_cell_put(env, VOTE_CELL, &vote, sizeof(vote));
}

void raft_recall_vote(struct env *env, struct raft *raft)
{
	const void *value;
	size_t size;

	raft->term = 0;
	raft->voted_for = NO_PROCESS;
	if (env_cell_get(env, VOTE_CELL, &value, &size) == WHOLE) {
		const struct raft_vote *vote = value;

		raft->term = vote->term;
		raft->voted_for = (process_id)vote->voted_for;
		env_observe(env, SAW_VOTE_STORED, raft->term, raft->voted_for, 0, NULL, 0);
	}
}

/* ---- Transitions ----------------------------------------------------------------------------- */

/* What the bug arms every time. Drawn in ticks, as many do it, ten to the spread: two who have
 * drawn the same split each vote to come. */
static nanoseconds kept_timeout(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	nanoseconds spread = options->election_timeout[1] - options->election_timeout[0];
	enum { TICKS = 10 };

	if (!raft->kept_timeout)
		raft->kept_timeout = options->election_timeout[0] +
				     spread / TICKS * env_random(env, TICKS + 1);
	return raft->kept_timeout;
}

void raft_await_leader(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);

	if (BUG(env, KEEPS_TIMEOUT)) {
		nanoseconds timeout = kept_timeout(env, raft);

		env_arm(env, ELECTION, 0, timeout, timeout);
		return;
	}
	if (options->reads != READS_LEASE && env_buggify(env, EARLY_ELECTION)) {
		env_arm(env, ELECTION, 0, 0, options->election_timeout[0]);
		return;
	}
	/* 5.2: drawn anew each time, so that split votes are rare. */
	env_arm(env, ELECTION, 0, options->election_timeout[0], options->election_timeout[1]);
}

void raft_step_down(struct env *env, struct raft *raft)
{
	if (raft->role == LEADER) {
		env_disarm(env, HEARTBEAT, 0);
		raft_await_leader(env, raft);
		env_observe(env, SAW_LEADER_STEPPED_DOWN, raft->term, 0, 0, NULL, 0);
		env_sometimes(env, LEADER_DEPOSED);
	}
	raft->role = FOLLOWER;
	raft->leader = NO_PROCESS;
	raft->pre_voting = false;
	raft->incoming = (struct snapshot_receiver){0};
	raft_abandon_reads(env, raft);
}

/* Figure 2, "all servers": a newer term is adopted, and whoever sees one follows (5.1). */
void raft_enter_term(struct env *env, struct raft *raft, uint64_t term)
{
	ORDEAL_ASSERT(env, term > raft->term);
	raft_step_down(env, raft);
	raft->term = term;
	raft->voted_for = NO_PROCESS;
	persist_vote(env, raft);
	env_observe(env, SAW_TERM_ENTERED, term, 0, 0, NULL, 0);
}

void raft_follow(struct env *env, struct raft *raft, process_id leader)
{
	if (raft->role == CANDIDATE) {
		raft->role = FOLLOWER; /* 5.2: the other one has won this term */
		if (BUG(env, STEP_DOWN_CLEARS_VOTE)) {
			raft->voted_for = NO_PROCESS; /* but the vote stays given */
			persist_vote(env, raft);
		}
	}
	raft->leader = leader;
	if (raft->extended) {
		raft->pre_voting = raft->blocks_candidate = false;
		raft_note_leader_alive(env, raft);
	}
	if (BUG(env, WAITS_BY_WALL_CLOCK))
		raft->leader_seen = env_wall(env);
	raft_await_leader(env, raft);
}

bool raft_accept_leader(struct env *env, struct raft *raft, process_id leader, uint64_t term)
{
	if (term > raft->term)
		raft_enter_term(env, raft, term);
	if (term < raft->term || raft->role == LEADER)
		return false;
	raft_follow(env, raft, leader);
	return true;
}

static void become_leader(struct env *env, struct raft *raft)
{
	const struct raft_options *options = env_options(env);
	const struct raft_config *config = &raft->config;
	uint64_t electors = raft->supporters;

	raft->role = LEADER;
	raft->leader = raft->self;
	raft->change = (struct raft_change){0};
	raft->departing = 0;
	raft->transfer.active = false;
	/* Abandoned reads may still await their rejection. */
	raft->reads = (struct raft_reads){.first = raft->reads.first, .last = raft->reads.last};
	raft->contact = (struct quorum_contact){0};
	raft_watch_disks(env, raft);
	env_arm(env, HEARTBEAT, 0, options->heartbeat, options->heartbeat);
	env_observe(env, SAW_LEADER_ELECTED, raft->term, config->index ? config->voters : 0,
		    config->old_voters, NULL, 0);
	if (!(raft_all_voters(config) & raft_bit(raft->self)))
		env_sometimes(env, REMOVED_SERVER_ELECTED);
	raft_begin_replication(env, raft, electors);
}

static bool has_won(struct env *env, const struct raft *raft)
{
	if (BUG(env, COUNTS_VOTES_NOT_VOTERS))
		return raft->grants >= raft->quorum;
	if (BUG(env, JOINT_ELECTION_IGNORES_OLD))
		return raft_is_majority(raft->config.voters, raft->quorum, raft->supporters);
	return raft_is_quorum(raft, raft->supporters);
}

static void count_vote(struct env *env, struct raft *raft, process_id from)
{
	/* Votes and pre-votes share `supporters`, so a node collects only one kind at a time. */
	ORDEAL_ASSERT(env, raft->role == CANDIDATE);
	ORDEAL_ASSERT(env, !raft->pre_voting);
	raft->supporters |= raft_bit(from); /* A set, because the network may repeat a reply. */
	raft->grants++;
	if (has_won(env, raft))
		become_leader(env, raft);
}

void raft_count_own_vote(struct env *env, struct raft *raft)
{
	if (!(raft->supporters >> raft->self & 1))
		count_vote(env, raft, raft->self);
}

/* Thesis 5.1: if compaction has emptied the log, this is the term of the snapshot's last entry. */
static uint64_t last_log_term(struct env *env, const struct raft *raft)
{
	if (BUG(env, COMPACTION_ZEROES_LAST_TERM) && env_log_last(env) == raft->snapshot.index)
		return 0;
	return raft_term_at(env, raft, env_log_last(env));
}

void raft_request_votes(struct env *env, const struct raft *raft, unsigned type, uint64_t term)
{
	struct request_vote request = {term, env_log_last(env), last_log_term(env, raft)};
	uint64_t others = raft_all_voters(&raft->config) & ~raft_bit(raft->self);

	/* A wrong vote soon violates leader completeness, but a wrong pre-vote rarely does damage.
	 * Both use the same comparison of logs, so only pre-votes are reported as evidence. */
	if (type == PRE_VOTE)
		env_observe(env, SAW_VOTES_REQUESTED, term, 0, 0, NULL, 0);
	for (; others; others &= others - 1) {
		struct request_vote *m = env_send(env, raft_first(others), type, 0);

		*m = request;
	}
}

/* Howard et al., "Raft Refloated" (2015): a shorter timeout resolves a split vote sooner. */
static void await_votes(struct env *env, struct raft *raft)
{
	const nanoseconds *timeout =
		((const struct raft_options *)env_options(env))->candidate_timeout;

	if (timeout[1])
		env_arm(env, ELECTION, 0, timeout[0], timeout[1]);
	else
		raft_await_leader(env, raft);
}

void raft_start_election(struct env *env, struct raft *raft, unsigned type)
{
	raft_assert_may_enter_term(env, raft, type);
	raft_step_down(env, raft);
	raft->role = CANDIDATE;
	raft->term++;
	raft->voted_for = raft->self;
	raft->supporters = 0;
	raft->grants = 0;
	persist_vote(env, raft);
	env_observe(env, SAW_TERM_ENTERED, raft->term, 0, 0, NULL, 0);
	env_observe(env, SAW_VOTED, raft->term, raft->self, 0, NULL, 0);
	await_votes(env, raft);
	raft_request_votes(env, raft, type, raft->term);
}

/* 5.4.1: the later last term is more up to date; of equal terms, the longer log. */
static bool up_to_date(struct env *env, const struct raft *raft, const struct request_vote *m)
{
	uint64_t last = env_log_last(env);
	uint64_t last_term = last_log_term(env, raft);

	if (BUG(env, COMPARES_LENGTH_FIRST) && m->last_index != last)
		return m->last_index > last;
	if (m->last_term != last_term)
		return m->last_term > last_term;
	return m->last_index >= last;
}

bool raft_check_candidate_log(struct env *env, struct raft *raft, const struct request_vote *m)
{
	bool eligible = up_to_date(env, raft, m);

	raft->blocks_candidate |= !eligible;
	return eligible;
}

/* 5.2: one vote a term, first come, first served. */
static bool may_vote_for(const struct raft *raft, process_id candidate)
{
	return raft->voted_for == NO_PROCESS || raft->voted_for == candidate;
}

static void vote_for(struct env *env, struct raft *raft, process_id candidate)
{
	raft_await_leader(env, raft);
	raft->pre_voting = false;
	if (raft->voted_for != candidate) { /* or the reply was lost, or the request repeated */
		raft->voted_for = candidate;
		persist_vote(env, raft);
	}
	env_observe(env, SAW_VOTED, raft->term, candidate, 0, NULL, 0);
}

/* A candidate that has missed a change of members sends no requests to a new voter. The two then
 * never split a vote, and the stale one can enter each term first without ever winning. It
 * therefore lets the other's timer expire first. */
static void yield_to_unknown_voter(struct env *env, const struct raft *raft, process_id rival,
				   const struct request_vote *m)
{
	const struct raft_options *options = env_options(env);
	nanoseconds election = options->election_timeout[1], retry = options->candidate_timeout[1];
	nanoseconds longest = retry > election ? retry : election;

	if (!(raft_all_voters(&raft->config) & raft_bit(rival)) && up_to_date(env, raft, m))
		env_arm(env, ELECTION, 0, longest, 2 * longest);
}

void raft_answer_candidate(struct env *env, struct raft *raft, process_id from,
			   const struct request_vote *m)
{
	/* Thesis 4.1: the candidate may be in a configuration that this server has not received. */
	if (BUG(env, VOTES_ONLY_FOR_MEMBERS) && !(raft_all_voters(&raft->config) & raft_bit(from)))
		return;
	if (m->term > raft->term)
		raft_enter_term(env, raft, m->term);
	/* Figure 2, RequestVote 1 and 2: a node grants its vote in the current term, if it has not
	 * voted for another candidate and the candidate's log is up to date. */
	bool granted = m->term == raft->term && may_vote_for(raft, from) &&
		       raft_check_candidate_log(env, raft, m);

	if (BUG(env, IGNORES_LOG))
		granted = m->term == raft->term && may_vote_for(raft, from);
	/* This leader ignores its own vote. It also ignores its log, because its no-op would rule
	 * out every candidate of its term. */
	if (BUG(env, LEADER_GRANTS_VOTES) && raft->role == LEADER)
		granted = m->term == raft->term;
	if (granted)
		vote_for(env, raft, from);
	else if (BUG(env, DENIAL_RESETS_TIMER) && raft->role == FOLLOWER)
		raft_await_leader(env, raft); /* and who can't win keeps it from trying */
	else if (raft->role == CANDIDATE && m->term == raft->term)
		yield_to_unknown_voter(env, raft, from, m);
	if (!granted && m->term == raft->term && raft->voted_for == NO_PROCESS)
		raft_assert_may_campaign_instead(env, raft);
	struct request_vote_reply *reply = env_send(env, from, REQUEST_VOTE_REPLY, 0);

	reply->term = raft->term;
	reply->granted = granted;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void raft_on_request_vote(struct env *env, void *state, process_id from, const void *body,
			  size_t count)
{
	struct raft *raft = state;

	(void)count;
	if (raft_sticks_to_leader(env, raft, from))
		env_sometimes(env, VOTE_REQUEST_IGNORED);
	else
		raft_answer_candidate(env, raft, from, body);
}

void raft_on_request_vote_reply(struct env *env, void *state, process_id from, const void *body,
				size_t count)
{
	struct raft *raft = state;
	const struct request_vote_reply *m = body;

	(void)count;
	if (m->term > raft->term)
		raft_enter_term(env, raft, m->term);
	/* A grant of an earlier candidacy is worth nothing in this one. */
	bool current = m->term == raft->term || BUG(env, COUNTS_OLD_VOTES);

	if (raft->role == CANDIDATE && current && m->granted)
		count_vote(env, raft, from);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void raft_on_election_timeout(struct env *env, void *state, uint64_t key)
{
	const struct raft_options *options = env_options(env);
	struct raft *raft = state;

	(void)key;
	if (raft->role == LEADER) {
		raft_check_disks(env, raft);
		return;
	}
	/* This timer runs on the monotonic clock; the other one can be set back. */
	if (BUG(env, WAITS_BY_WALL_CLOCK) &&
	    env_wall(env) - raft->leader_seen < options->election_timeout[0]) {
		raft_await_leader(env, raft);
		return;
	}
	if (raft->role == CANDIDATE)
		env_sometimes(env, VOTE_SPLIT);
	if (!raft_may_campaign(env, raft)) {
		raft_step_down(env, raft); /* Stop redirecting clients to the silent leader. */
		raft_await_leader(env, raft);
	} else if (options->pre_vote) {
		raft_start_pre_vote(env, raft);
	} else {
		raft_start_election(env, raft, REQUEST_VOTE);
	}
	raft->blocks_candidate = false;
}
