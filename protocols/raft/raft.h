/*
 * Raft: what its files share. The state of one server, its messages and its timers.
 *
 * Sources: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (extended
 * version), 2014: "Figure 2", "5.3"; Ongaro, Consensus: Bridging Theory and Practice, 2014: "thesis
 * 10.2". In each file: state, transitions, message handlers, timer handlers, inspectors, table.
 */
#ifndef PROTOCOLS_RAFT_RAFT_H
#define PROTOCOLS_RAFT_RAFT_H

#include "protocols/common/backlog.h"
#include "protocols/common/check_quorum.h"
#include "protocols/common/pending.h"
#include "protocols/common/sessions.h"
#include "protocols/common/snapshot.h"
#include "sim/ordeal.h"

/* ---- State ----------------------------------------------------------------------------------- */

enum raft_role { FOLLOWER, CANDIDATE, LEADER };

enum raft_read_mode { READS_LOG, READS_READ_INDEX, READS_LEASE };
enum raft_membership { MEMBERSHIP_FIXED, MEMBERSHIP_SINGLE, MEMBERSHIP_JOINT };

struct raft_options {
	nanoseconds election_timeout[2];  /* least, most */
	nanoseconds candidate_timeout[2]; /* Both 0 if a candidate uses election_timeout. */
	nanoseconds heartbeat;
	int64_t batch, pipeline, sessions;
	int64_t snapshot, snapshot_chunk, reads, lease_drift_ppm, membership, check_quorum_period;
	uint8_t early_acks, pre_vote, sticky_leader, check_quorum, transfer, follower_reads;
};

/* Term and vote stand in one cell, so that no crash can part them. */
enum { VOTE_CELL };
struct raft_vote {
	uint64_t term, voted_for;
};

/* A cluster configuration (thesis 4). The members are sets with one bit for each process. */
struct raft_config {
	uint64_t index;      /* The index of its log entry, or 0 for the initial configuration. */
	uint64_t voters;     /* C_new, if the configuration is joint. */
	uint64_t old_voters; /* C_old of a joint configuration. Otherwise 0. */
	uint64_t learners;   /* Members that receive the log and do not vote. */
};
enum { CONFIG_ENTRY = 1 }; /* The tag of a log entry that holds a struct raft_config. */

/* The last entry that a snapshot replaces, and the configuration at that entry (thesis 5.1). */
struct raft_snapshot {
	uint64_t index, term;
	struct raft_config config;
};
enum raft_snapshot_cause { SNAPSHOT_TAKEN, SNAPSHOT_RECEIVED, SNAPSHOT_RECOVERED };

enum { CATCH_UP_ROUNDS_MAX = 10 };

/* A membership change is abandoned after this time without progress. The thesis waits for one
 * election timeout, but the first progress of a new server can take two round trips. */
static inline nanoseconds raft_step_timeout(const struct raft_options *options)
{
	return 2 * options->election_timeout[1];
}

/* The membership change that the leader is carrying out (thesis 4.2.1). */
struct raft_change {
	uint64_t target;    /* The requested voters, or 0 if there is no request. */
	uint64_t joining;   /* The servers that must catch up before they vote. */
	uint64_t round_end; /* The last index of the current catch-up round. */
	uint64_t progress;  /* A sum that changes when a lagging server receives data. */
	nanoseconds round_start, deadline;
	unsigned rounds;
	bool resigning; /* The leader's own removal is committed. */
};

/* The leadership transfer that the leader is carrying out (thesis 3.10). */
struct raft_transfer {
	bool active;
	process_id target;
	nanoseconds deadline;
	nanoseconds resend_at; /* The earliest time for the next TimeoutNow; 0 before the first. */
};

/* The leader's transfer and membership change at an earlier heartbeat. Only assertions use it. */
struct raft_watch {
	nanoseconds disks_since; /* The start of the current period of raft_check_disks(). */
	nanoseconds transfer_deadline, change_deadline;
	uint64_t last_index, change_digest;
};

/* Reads that bypass the log (thesis 6.4). */
struct raft_reads {
	struct raft_read *first, *last; /* The waiting reads, in order of arrival. */
	uint64_t round;                 /* The latest round of ConfirmLeader messages. */
	uint64_t confirmed;             /* The latest round that a quorum has acknowledged. */
	uint64_t needed;                /* The round that the newest read waits for. */
	nanoseconds lease_until;        /* The end of the lease, on the leader's clock. */
	bool lease_revoked;             /* The leader has sent TimeoutNow in this term. */
	nanoseconds last_heartbeat;     /* Only for a planted bug. */
};

/* What a leader knows of another member (Figure 2, "volatile state on leaders"). */
struct follower {
	uint64_t next;    /* nextIndex: a guess, optimistic while not probing */
	uint64_t match;   /* matchIndex: durable there, for certain */
	uint64_t *flying; /* a ring: the last index of each message with entries in flight */
	uint32_t flying_first, flying_count;
	bool asked;   /* by a heartbeat that is not answered yet */
	bool probing; /* where its log parts from ours is not known yet: one message at a time */

	uint64_t snapshot;         /* The index of the snapshot being sent, or 0. */
	uint64_t snapshot_offset;  /* The number of its bytes that the follower has. */
	uint64_t snapshot_rewinds; /* Replies since the last heartbeat that lowered that number. */
	uint64_t round;            /* The latest ConfirmLeader round that it acknowledged. */
	nanoseconds responsive_until; /* It counts as available until this time. */
};

struct raft {
	/* Figure 2, "persistent state", as the cell has it; the log is the disk's. */
	uint64_t term;
	process_id voted_for;

	process_id self;
	process_id leader; /* NO_PROCESS: not known */
	enum raft_role role;
	unsigned member_count;
	const process_id *members; /* Every process of the group, in the configuration or not. */
	uint64_t commit, applied;
	bool extended; /* An option needs the hooks that basic Raft skips. */

	struct raft_config config;           /* The latest one in the log, committed or not. */
	struct raft_config committed_config; /* The configuration at the commit index. */
	unsigned quorum, old_quorum; /* Majorities of config.voters and config.old_voters. */

	struct raft_snapshot snapshot; /* The log starts at snapshot.index + 1. */
	uint64_t next_snapshot;        /* The applied index at which a snapshot is due. */
	ticket_t snapshot_ticket;      /* The write of a newer snapshot in progress, or 0. */
	enum raft_snapshot_cause snapshot_cause; /* The origin of that snapshot. */
	nanoseconds snapshot_held_until; /* A follower is still receiving the current snapshot. */
	struct snapshot_receiver incoming;

	bool blocks_candidate; /* Since its last timeout, it has seen a candidate with an older log.
				*/
	bool pre_voting;       /* This follower is collecting pre-votes. */
	nanoseconds leader_alive_until; /* The minimum election timeout after a leader's message. */
	struct raft_reads reads;
	struct keep_alive_state keep_alive;

	/* The set of servers that have granted a vote or pre-vote. On a leader, the set that has
	 * shown a working disk in the current period of raft_check_disks(). */
	uint64_t supporters;
	ticket_t vote_ticket; /* when this is durable, its own vote counts */

	/* Of a leader. */
	uint64_t noop; /* the index of the first entry of its term */
	struct follower *followers;
	uint64_t peers;       /* The set of servers to which it replicates its log. */
	uint64_t departing;   /* The peers that are removed, but do not know it yet. */
	uint64_t match_bound; /* No follower's `match` is higher. */
	uint32_t batch, pipeline;
	uint64_t awaited_durable; /* CheckQuorum counts the leader if this index is durable. */
	struct quorum_contact contact;
	struct raft_change change;
	struct raft_transfer transfer;
	struct raft_watch watch;

	struct reply_queue replies;
	struct pending pending;   /* clients, by the entry that they wait for */
	struct sessions sessions; /* what they were answered (thesis 6.3) */

	nanoseconds kept_timeout; /* Only for a planted bug: the first election timeout. */
	nanoseconds leader_seen;  /* Only for a planted bug: a time on the wall clock. */
	unsigned grants;          /* Only for a planted bug: the votes, including duplicates. */
	unsigned taken;           /* Only for a planted bug: new entries; 0 between events. */
};

static inline struct follower *raft_follower(struct raft *raft, process_id member)
{
	return &raft->followers[member - raft->members[0]];
}

/* Returns the set that contains only `member`. */
static inline uint64_t raft_bit(process_id member)
{
	return (uint64_t)1 << member;
}

/* Returns the lowest member of a set that is not empty. */
static inline process_id raft_first(uint64_t set)
{
	return (process_id)__builtin_ctzll(set);
}

static inline bool raft_is_majority(uint64_t voters, unsigned quorum, uint64_t set)
{
	return (unsigned)__builtin_popcountll(set & voters) >= quorum;
}

/* Thesis 4.3: a joint configuration needs separate majorities of the new and the old voters. */
static inline bool raft_is_quorum(const struct raft *raft, uint64_t set)
{
	return raft_is_majority(raft->config.voters, raft->quorum, set) &&
	       raft_is_majority(raft->config.old_voters, raft->old_quorum, set);
}

static inline uint64_t raft_all_voters(const struct raft_config *config)
{
	return config->voters | config->old_voters;
}

/* ---- Messages and timers --------------------------------------------------------------------- */

/* Figure 2's candidateId and leaderId are the sender of the message. */
enum {
	REQUEST_VOTE,
	REQUEST_VOTE_REPLY,
	APPEND_ENTRIES,
	APPEND_ENTRIES_REPLY,
	PRE_VOTE, /* A struct request_vote with the term that the sender would campaign in. */
	PRE_VOTE_REPLY,
	TIMEOUT_NOW,
	TRANSFER_VOTE, /* A struct request_vote that overrides leader stickiness. */
	CONFIRM_LEADER,
	CONFIRM_LEADER_REPLY, /* A struct confirm_leader with the follower's term. */
	READ_INDEX,
	READ_INDEX_REPLY,
	INSTALL_SNAPSHOT,
	INSTALL_SNAPSHOT_REPLY,
	KEEP_ALIVE,
};

struct request_vote {
	uint64_t term, last_index, last_term;
};

struct request_vote_reply {
	uint64_t term, granted;
};

struct append_entries { /* the entries are attached records */
	uint64_t term, prev_index, prev_term, commit;
};

/*
 * With success, all up to `match` is as the leader has it, and durable: an old or repeated reply
 * says nothing false. Without, `refused` is the prev_index of which that is said, and the conflict
 * is where to try next (5.3).
 */
struct append_entries_reply {
	uint64_t term, success, match, refused, conflict_term, conflict_index;
};

struct pre_vote_reply {
	uint64_t term, proposed_term, granted;
};

struct timeout_now {
	uint64_t term;
};

/* The follower echoes `round` and `sent`, which is a time on the leader's clock. */
struct confirm_leader {
	uint64_t term, round;
	int64_t sent;
};

struct read_index {
	uint64_t term, request;
};

/* An `index` of 0 rejects the request. Otherwise it is committed, and its entry has `term`. */
struct read_index_reply {
	uint64_t term, request, index;
};

/* One chunk of a snapshot of `size` bytes. The chunk is an attached record. */
struct install_snapshot {
	uint64_t term, last_index, last_term, size;
};

/* Requests the chunk at `offset`. An AppendEntriesReply acknowledges the complete snapshot. */
struct install_snapshot_reply {
	uint64_t term, last_index, offset;
};

/* The follower hears the leader of `term`. It promises nothing, not even that it has stored it. */
struct keep_alive {
	uint64_t term;
};

enum { ELECTION, HEARTBEAT };

/* ---- Test points ----------------------------------------------------------------------------- */

enum raft_bug {
	VOTE_NOT_PERSISTED,
	COUNTS_VOTES_NOT_VOTERS,
	COUNTS_OLD_VOTES,
	STEP_DOWN_CLEARS_VOTE,
	IGNORES_LOG,
	COMPARES_LENGTH_FIRST,
	QUORUM_TOO_SMALL,
	LEADER_GRANTS_VOTES,
	COMMITS_OLD_TERMS,
	TRUNCATES_MATCHING_SUFFIX,
	ROLLS_BACK_TO_COMMIT,
	COMMITS_UNVERIFIED,
	COMMIT_GOES_BACK,
	MATCH_GOES_BACK,
	ACKS_BEFORE_DURABLE,
	SERVES_STALE_READS,
	COUNTS_BEFORE_DURABLE,
	REFUSAL_KEEPS_TIMER,
	DENIAL_RESETS_TIMER,
	WAITS_BY_WALL_CLOCK,
	WAITS_FOR_OWN_DISK,
	KEEPS_TIMEOUT,
	FOLLOWER_NAMES_ITSELF,
	LEADS_UNHEARD,
	EXECUTES_AGAIN,
	KEEPS_OTHER_SESSIONS,
	LEADS_ON_IN_NEWER_TERM,
	LEADER_DROPS_ENTRIES,
	STAMPS_OLD_TERM,
	COMMITS_WHAT_IT_LACKS,
	SNAPSHOT_RESETS_TERM,
	COMPACTION_ZEROES_LAST_TERM,
	SNAPSHOT_STOPS_HEARTBEATS,
	APPENDS_COMPACTED_ENTRIES,
	COMPACTED_ENTRY_CONFLICTS,
	SNAPSHOT_OMITS_SESSIONS,
	SNAPSHOT_OMITS_STATE,
	SNAPSHOT_KEEPS_CONFIG,
	CANDIDATE_REJECTS_SNAPSHOT,
	BOOT_SKIPS_LOG_REPAIR,
	KEEPS_CONFLICTING_SUFFIX,
	DROPS_MATCHING_SUFFIX,
	COMPACTS_BEFORE_DURABLE,
	INSTALLS_STALE_SNAPSHOT,
	READS_BEFORE_OWN_COMMIT,
	COUNTS_OLD_CONFIRMATIONS,
	FOLLOWER_READS_BEFORE_APPLY,
	LEASE_IGNORES_PAUSE,
	LEASE_STARTS_AT_REPLY,
	LEASE_SURVIVES_TRANSFER,
	VOTES_DURING_LEASE,
	PRE_VOTE_DROPS_LOWER_TERMS,
	PRE_VOTE_IGNORES_LOG,
	CHANGES_BEFORE_OWN_COMMIT,
	OVERLAPS_CHANGES,
	LEAVES_JOINT_EARLY,
	SKIPS_JOINT_CONFIG,
	JOINT_ELECTION_IGNORES_OLD,
	COMMITS_BY_OLD_CONFIG,
	COUNTS_LEARNERS,
	REMOVED_LEADER_COUNTS_ITSELF,
	REMOVED_LEADER_STOPS_EARLY,
	REMOVED_LEADER_STAYS,
	REMOVED_SERVER_DISRUPTS,
	VOTES_ONLY_FOR_MEMBERS,
	RESTART_FORGETS_CONFIG,
	IGNORES_UNCOMMITTED_CONFIG,
	KEEPS_TRUNCATED_CONFIG,
	KEEPS_MATCH_INDEX,
	RESTART_FORGETS_LEASE,
	SNAPSHOTS_UNCOMMITTED_CONFIG,
	LONG_LOG_REJECTS_SNAPSHOT,
	DROPS_EARLY_READS,
	HOLDS_EARLY_READS,
};

enum raft_buggify {
	SNAPSHOT_NOW,
	TINY_CHUNK,
	TINY_BATCH,
	LATE_REPLICATION,
	RESEND_ENTRIES,
	STALE_COMMIT_INDEX,
	SLOW_BACKTRACK,
	EARLY_ELECTION,
	STEP_DOWN,
	LEADER_BUSY,
	EXPIRE_LEASE,
	SHORT_BACKLOG,
};

enum raft_sometimes {
	LEADER_DEPOSED,
	VOTE_SPLIT,
	SUFFIX_REMOVED,
	TORN_TAIL_DROPPED,
	PIPELINE_FULL,
	ENTRY_OF_OLD_TERM_COMMITTED,
	DEPOSED_LEADER_ANSWERED,
	DISK_FAILED,
	TERM_LEARNT_FROM_LOG,
	ASKED_AGAIN,
	SESSION_ENDED,
	QUORUM_LOST,
	PRE_VOTE_DENIED,
	TERM_LEARNT_FROM_PRE_VOTE,
	VOTE_REQUEST_IGNORED,
	TRANSFER_STARTED_ELECTION,
	TRANSFER_TIMED_OUT,
	READS_BATCHED,
	READ_AWAITED_OWN_COMMIT,
	READ_ABANDONED,
	FOLLOWER_SERVED_READ,
	FOLLOWER_READ_AWAITED_APPLY,
	LEASE_SERVED_READ,
	LEASE_EXPIRED,
	LEASE_REVOKED,
	SNAPSHOT_INSTALLED,
	SNAPSHOT_STALE,
	CHUNK_REJECTED,
	SNAPSHOT_POSTPONED,
	SUFFIX_RETAINED,
	SNAPSHOT_CONFLICTED,
	INSTALL_FINISHED_IN_RECOVERY,
	COMPACTED_ENTRY_SKIPPED,
	CONFIG_FROM_SNAPSHOT,
	CONFIG_ROLLED_BACK,
	CATCH_UP_REPEATED,
	CHANGE_ABANDONED,
	CHANGE_AWAITED_OWN_COMMIT,
	JOINT_CONFIG_INHERITED,
	LEADER_REMOVED,
	REMOVED_SERVER_ELECTED,
	UNRESPONSIVE_VOTER_REMOVED,
};

/* ---- raft.c ---------------------------------------------------------------------------------- */

/* Lets the leader's optional features react to a reply, a durable write or a heartbeat. The leader
 * may step down during the call. */
void raft_leader_poll(struct env *, struct raft *);
/* The `boot`, `durable` and `disk_failed` handlers of `struct protocol`. */
void raft_on_boot(struct env *, void *state, enum boot);
void raft_on_durable(struct env *, void *state, ticket_t);
void raft_on_disk_failed(struct env *, void *state, ticket_t, enum disk_error);

/* The planted bugs of bugs.c, indexed by the argument of BUG(). An empty row ends the table. */
extern const struct bug raft_bugs[];

/* ---- election.c ------------------------------------------------------------------------------ */

/* Reads back the cell. */
void raft_recall_vote(struct env *, struct raft *);
void raft_enter_term(struct env *, struct raft *, uint64_t term);
/* A leader of the current term has spoken. */
void raft_follow(struct env *, struct raft *, process_id leader);
/* Applies the term rules to a leader's message. Returns false if the message is stale. */
bool raft_accept_leader(struct env *, struct raft *, process_id leader, uint64_t term);
/* Back to a follower that knows no leader, in the same term. */
void raft_step_down(struct env *, struct raft *);
void raft_await_leader(struct env *, struct raft *);
void raft_count_own_vote(struct env *, struct raft *);
/* Sends a struct request_vote as a message of this type to the other voters. */
void raft_request_votes(struct env *, const struct raft *, unsigned type, uint64_t term);
/* Campaigns in the next term. `type` is REQUEST_VOTE or TRANSFER_VOTE. */
void raft_start_election(struct env *, struct raft *, unsigned type);
/* Is the candidate's log at least as up to date as this server's? If not, sets `blocks_candidate`.
 */
bool raft_check_candidate_log(struct env *, struct raft *, const struct request_vote *);
/* Grants or denies a vote, whether or not a leader is alive. */
void raft_answer_candidate(struct env *, struct raft *, process_id, const struct request_vote *);
void raft_on_request_vote(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_request_vote_reply(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_election_timeout(struct env *, void *state, uint64_t key);

/* Applies the term rules to a reply. Returns true if it is from a peer to the current leader. */
static inline bool raft_accept_reply(struct env *env, struct raft *raft, process_id from,
				     uint64_t term)
{
	if (term > raft->term)
		raft_enter_term(env, raft, term);
	return raft->role == LEADER && term == raft->term && raft->peers & raft_bit(from);
}

/* ---- replication.c --------------------------------------------------------------------------- */

/* The term of an entry in the log, or of the snapshot's last entry. Index 0 has term 0. */
uint64_t raft_term_at(struct env *, const struct raft *, uint64_t index);
/* Is there an intact entry with this index and term in the log? */
bool raft_log_has(struct env *, uint64_t index, uint64_t term);
void raft_remove_suffix(struct env *, struct raft *, uint64_t first_removed);
/* Reports the follower's match index to the checkers. */
void raft_report_match(struct env *, const struct raft *, const struct follower *);
/* Recomputes the leader's peers from the configuration, and starts to probe the new ones. */
void raft_update_peers(struct env *, struct raft *);
/* Tells the leader, after all earlier writes are durable, that the logs match up to `match`. */
void raft_acknowledge(struct env *, const struct raft *, process_id to, uint64_t match);
/* Raises the commit index, and applies the entries. */
void raft_commit_up_to(struct env *, struct raft *, uint64_t index);
/* The first acts of a leader: a no-op, and an AppendEntries to all. `electors` voted for it. */
void raft_begin_replication(struct env *, struct raft *, uint64_t electors);
/* Sends what there is to send, and the windows allow. */
void raft_replicate_to_all(struct env *, struct raft *);
void raft_advance_commit(struct env *, struct raft *);
void raft_on_append_entries(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_append_entries_reply(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_heartbeat_due(struct env *, void *state, uint64_t key);

/* ---- client.c -------------------------------------------------------------------------------- */

void raft_on_request(struct env *, void *state, const struct request *);
/* Applies what is committed, and answers who waits for it. */
void raft_apply(struct env *, struct raft *);

/* ---- check_quorum.c -------------------------------------------------------------------------- */

/* Counts a peer as available for the maximum election timeout from now. */
void raft_note_responsive(struct env *, struct raft *, process_id peer);
/* The set of the leader itself and its available peers. */
uint64_t raft_responsive(const struct env *, struct raft *);

/* Records a reply of the current term that has waited for the peer's disk. */
static inline void raft_hear(struct env *env, struct raft *raft, process_id from)
{
	raft->contact.heard |= raft_bit(from);
	raft->supporters |= raft_bit(from);
	if (raft->extended)
		raft_note_responsive(env, raft, from);
}

/* At each heartbeat: steps down and returns false if no quorum has responded for the period. */
bool raft_check_quorum(struct env *, struct raft *);
/* Starts a period in which the disks of a quorum must complete writes. */
void raft_watch_disks(struct env *, struct raft *);
/* Ends that period: starts the next one, or steps down. */
void raft_check_disks(struct env *, struct raft *);
/* After a heartbeat of the current leader: sends a KeepAlive if the replies wait for the disk. */
void raft_keep_alive(struct env *, struct raft *, process_id leader);
void raft_on_keep_alive(struct env *, void *state, process_id, const void *body, size_t);

/* ---- pre_vote.c ------------------------------------------------------------------------------ */

void raft_start_pre_vote(struct env *, struct raft *);
void raft_on_pre_vote(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_pre_vote_reply(struct env *, void *state, process_id, const void *body, size_t);

/* ---- stickiness.c ---------------------------------------------------------------------------- */

/* Assumes that a leader is alive for the minimum election timeout from now. */
void raft_note_leader_alive(struct env *, struct raft *);
bool raft_leader_is_alive(const struct env *, struct raft *);
/* Must this server ignore a RequestVote now? */
bool raft_sticks_to_leader(const struct env *, struct raft *, process_id candidate);

/* ---- transfer.c ------------------------------------------------------------------------------ */

void raft_request_transfer(struct env *, struct raft *, const struct request *);
/* Starts a transfer to the most up-to-date responsive voter in the set `candidates`. Returns false
 * if there is none, or if another transfer is in progress. */
bool raft_start_transfer(struct env *, struct raft *, uint64_t candidates);
void raft_advance_transfer(struct env *, struct raft *);
void raft_on_timeout_now(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_transfer_vote(struct env *, void *state, process_id, const void *body, size_t);

/* ---- reads.c --------------------------------------------------------------------------------- */

/* Takes a client's read. Returns false if the read must go through the leader's log instead. */
bool raft_accept_read(struct env *, struct raft *, const struct request *);
/* Serves the waiting reads that are ready, and rejects the expired ones, one batch per handler. */
void raft_serve_reads(struct env *, struct raft *);
/* Tells the senders of all waiting reads to retry. */
void raft_abandon_reads(struct env *, struct raft *);
/* Renews the lease, and repeats a round whose messages may have been lost. */
void raft_reads_on_heartbeat(struct env *, struct raft *);
void raft_on_confirm_leader(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_confirm_leader_reply(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_read_index(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_read_index_reply(struct env *, void *state, process_id, const void *body, size_t);

/* ---- lease.c --------------------------------------------------------------------------------- */

/* Reports for how long this server refuses to vote. At a boot, `holder` is NO_PROCESS. */
void raft_report_promise(struct env *, const struct raft *, process_id holder);
/* A quorum has acknowledged the round that the leader sent at the time `sent`. */
void raft_extend_lease(struct env *, struct raft *, nanoseconds sent);
void raft_revoke_lease(struct env *, struct raft *);
bool raft_has_lease(struct env *, const struct raft *);

/* ---- snapshot.c ------------------------------------------------------------------------------ */

struct raft_snapshot raft_snapshot_metadata(const struct snapshot_view *);
/* Starts to write the staged bytes as the snapshot of `index`. */
void raft_write_snapshot(struct env *, struct raft *, uint64_t index, enum raft_snapshot_cause);
/* Starts to write a snapshot of the applied state, unless it must wait. */
void raft_take_snapshot(struct env *, struct raft *);
/* Makes the log, the state machine and the configuration consistent with the stored snapshot,
 * which must be durable. Without a snapshot, it only loads the configuration. */
void raft_load_snapshot(struct env *, struct raft *, enum raft_snapshot_cause);
/* Loads the snapshot whose write `snapshot_ticket` has completed. */
void raft_snapshot_durable(struct env *, struct raft *);

/* ---- install_snapshot.c ---------------------------------------------------------------------- */

/* Has the leader discarded the next entry that the follower needs? */
static inline bool raft_needs_snapshot(const struct raft *raft, const struct follower *follower)
{
	return follower->next <= raft->snapshot.index;
}

/* Sends the next chunk of the snapshot to a follower that needs compacted entries. */
void raft_send_snapshot(struct env *, struct raft *, process_id to);
void raft_on_install_snapshot(struct env *, void *state, process_id, const void *body, size_t);
void raft_on_install_snapshot_reply(struct env *, void *state, process_id, const void *body,
				    size_t);

/* ---- configuration.c ------------------------------------------------------------------------- */

struct raft_config raft_initial_config(const struct env *, const struct raft *);
/* Uses the latest configuration in the log or, if the log has none, the snapshot's. */
void raft_reload_config(struct env *, struct raft *);
/* The leader appends a configuration entry, uses it and replicates it. */
void raft_append_config(struct env *, struct raft *, uint64_t voters, uint64_t old_voters);
/* A follower has just appended this configuration entry. */
void raft_take_config(struct env *, struct raft *, const struct record_view *);
/* The log has lost the entry of the configuration in use. */
void raft_roll_back_config(struct env *, struct raft *);
/* Reports the configurations that become committed when the commit index rises to `index`. */
void raft_commit_configs(struct env *, struct raft *, uint64_t index);
bool raft_may_campaign(const struct env *, const struct raft *);

/* ---- membership.c ---------------------------------------------------------------------------- */

void raft_request_voters(struct env *, struct raft *, const struct request *);
/* Takes the next step of a membership change, if one is possible. The leader may step down. */
void raft_advance_membership(struct env *, struct raft *);

/* ---- invariants.c ---------------------------------------------------------------------------- */

/* After applying entries: no snapshot is overdue. */
void raft_assert_compacted(struct env *, const struct raft *);
/* Before an election of this `type`: with PreVote, a quorum has granted its pre-vote. */
void raft_assert_may_enter_term(struct env *, const struct raft *, unsigned type);
/* After denying a vote or a pre-vote because of the candidate's log: this server may campaign. It
 * could otherwise block every election. */
void raft_assert_may_campaign_instead(struct env *, const struct raft *);
/* Before raft_check_disks() deposes the leader: no quorum is responsive, or its disk is busy. */
void raft_assert_quorum_lost(struct env *, struct raft *);
/* After the poll of a heartbeat: no step of a transfer or a membership change is overdue. */
void raft_assert_leader_advances(struct env *, struct raft *);
/* Before a configuration with these voters is appended: it is the next step towards the target,
 * and its new voters have caught up. */
void raft_assert_next_voters(struct env *, struct raft *, uint64_t next);
/* Before a membership change ends: it is complete, or it has used up its time or its rounds. */
void raft_assert_change_may_end(struct env *, const struct raft *);
/* After the leader has handled an operator's request: it is at work on a valid one. */
void raft_assert_request_accepted(struct env *, struct raft *, const struct request *);

#endif
