/*
 * A Raft library and its adapter, with a switch for each design in ../README.md.
 *
 * As in etcd's Raft, the library keeps its state in memory and queues its messages. The adapter
 * takes the changes in batches, writes them, and reports its observations as the manual says.
 */
#ifndef TESTS_DESIGNS_RAFT_RAFT_H
#define TESTS_DESIGNS_RAFT_RAFT_H

#include "sim/ordeal.h"

enum storage { STORAGE_PIPELINED, STORAGE_BATCHED, STORAGE_BLOCKING };
enum membership { WHEN_APPENDED, WHEN_SYNCED, WHEN_COMMITTED, WHEN_APPLIED };
enum bootstrap { BOOTSTRAP_NONE, BOOTSTRAP_ONE_ENTRY, BOOTSTRAP_EACH_VOTER };

/* table.c describes each option. */
struct design {
	int64_t storage, membership, bootstrap, batch_ms, apply_ms, snapshot, trailing;
	uint8_t early_append, early_campaign, eager_sole_voter, early_apply, stores_commit, atomic;
	uint8_t joint, commit_by_vote, pre_vote, check_quorum, forgets_leader, read_index;
	uint8_t late_reports, names_voters, old_voters_first, hard_state_first, chains_batches;
	uint8_t group_commit, late_sends, resigns;
};

enum raft_bug {
	CAMPAIGNS_UNAPPLIED,
	TAKES_OVER_UNAPPLIED,
	OUTGOING_REFUSES_SNAPSHOT,
	KEEPS_FIRST_VOTERS,
	COUNTS_LEARNERS,
	ACKS_REPLACEMENT_EARLY,
	ACKS_SNAPSHOT_EARLY,
	ACKS_AT_NEW_TERM,
	APPLIES_UNSYNCED_ALONE,
	KEEPS_TRUNCATED_VOTERS,
	VOTES_IN_OLD_TERM,
	ACKS_OLD_LEADER,
	OVERLAPS_CHANGES,
	TRANSFERS_BY_PRE_VOTE,
	RESIGNS_FOR_TRANSFER,
	DELAYS_TRANSFER,
	TRANSFERS_ONCE,
};

enum role { FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER };
enum timer { TIMER_ELECTION, TIMER_HEARTBEAT, TIMER_BATCH, TIMER_APPLY, TIMER_SYNC, TIMER_SEND };
enum entry_kind { ENTRY_COMMAND, ENTRY_CHANGE };
enum message_kind {
	PRE_VOTE,
	PRE_GRANT,
	REQUEST_VOTE,
	GRANT,
	DENY,
	APPEND,
	SNAPSHOT,
	ACK,
	REJECT,
	TIMEOUT_NOW
};

#define MILLISECOND  INT64_C(1000000)
#define ELECTION_MIN (150 * MILLISECOND)
#define ELECTION_MAX (300 * MILLISECOND)
#define HEARTBEAT    (50 * MILLISECOND)
#define DISK_DELAY   (3 * MILLISECOND) /* The longest wait before a sync, or after it. */

struct configuration {
	uint64_t voters;
	uint64_t old;   /* The outgoing voters of a joint configuration, or 0. */
	uint64_t index; /* Of its entry; 0 for the initial one. */
};
/* The command of an ENTRY_CHANGE is a configuration without its index. */
enum { CHANGE_SIZE = offsetof(struct configuration, index) };

/* Entries never change and are never freed, so a queued message can refer to replaced ones. */
struct entry {
	struct entry *previous;  /* In its log. */
	struct entry *allocated; /* The entry that was allocated before it. */
	uint64_t index, term;
	struct configuration configuration; /* The latest one up to this entry. */
	request_id request;                 /* If this node must respond. */
	uint32_t kind, size;
	uint8_t command[];
};

/* The body of every message. */
struct body {
	uint64_t kind, term, index, log_term, commit, commit_term, round;
	struct configuration configuration; /* Of a snapshot. */
};

struct message {
	struct message *next;
	struct body body;
	const struct entry *last; /* An Append carries the entries after `body.index` up to it. */
	enum message_kind kind;
	process_id to;
};

struct read {
	struct read *next;
	request_id request;
	uint64_t index, round; /* The round is 0 after a quorum has confirmed it. */
	size_t size;
	uint8_t command[];
};

struct raft {
	struct env *env;
	const struct design *design;
	process_id self, vote, leader, successor;
	enum role role;
	uint64_t members, term, votes;
	nanoseconds leader_heard;

	struct entry **log, *allocated; /* The log has the entries from `base` to `last`. */
	uint64_t capacity, base, last, bootstrapped;
	uint64_t compacted; /* A follower that needs this entry gets a snapshot. */
	uint64_t unwritten; /* The first entry that no batch has taken. */
	uint64_t persisted, commit, applied;
	uint64_t assumed; /* The last commit that counted this node's unsynced copy. */
	void *image;      /* Of a received snapshot at `base` that no batch has taken. */
	size_t image_size;
	struct message *outbox, **outbox_end;

	uint64_t next[PROCESSES_MAX], match[PROCESSES_MAX], rounds[PROCESSES_MAX];
	uint64_t round, active, wanted, heartbeats, transfer_deadline;
	uint64_t first_own;        /* The index of the leader's no-op. */
	uint64_t commit_at_change; /* The commit index when it last proposed a change. */
	struct read *reads;
	struct configuration elected_by;
};

/* The library's changes since the previous batch. */
struct batch {
	struct batch *next;
	ticket_t ticket; /* Its last write that is not lazy, or that of an earlier batch. */
	uint64_t term, commit, commit_at_change;
	const struct entry *last;
	struct message *messages;
};

struct node {
	struct raft raft;
	struct batch *batches; /* These wait for the disk, oldest first. */
	ticket_t forced, durable;
	bool batch_due, apply_due, sync_due;
	/* The library's state in the latest batch. */
	uint64_t term, commit;
	process_id vote;
	bool leads;
	uint64_t durable_term, appliable;
	/* The latest observations. `reported_leader` is a term, or 0. */
	uint64_t reported_leader, reported_commit;
	struct configuration reported_configuration;
};

static inline uint64_t bit(unsigned node)
{
	return UINT64_C(1) << node;
}

static inline uint64_t min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t max(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static inline void observe(struct env *env, enum observation what, uint64_t a, uint64_t b,
			   uint64_t c)
{
	env_observe(env, what, a, b, c, NULL, 0);
}

/* log.c */
struct entry *raft_append(struct raft *raft, uint64_t term, enum entry_kind kind,
			  const void *command, size_t size);
/* Replaces the log by a snapshot with this `index`, `log_term` and `configuration`. */
void raft_reset_log(struct raft *raft, const struct body *snapshot);
bool raft_has(const struct raft *raft, uint64_t index, uint64_t term);
/* Returns the configuration by which the node counts votes and acknowledgements. */
struct configuration raft_configuration(const struct raft *raft);
bool raft_is_quorum(const struct raft *raft, uint64_t nodes);
struct message *raft_send(struct raft *raft, process_id to, enum message_kind kind);

/* election.c */
void raft_follow(struct raft *raft, uint64_t term, process_id leader);
void raft_campaign(struct raft *raft, bool pre_vote);
void raft_count_vote(struct raft *raft, process_id voter);
void raft_step_election(struct raft *raft, process_id from, enum message_kind kind,
			const struct body *body);

/* replication.c */
void raft_lead(struct raft *raft);
void raft_heartbeat(struct raft *raft);
void raft_request(struct raft *raft, const struct request *request);
/* Lets a leader commit, confirm reads and continue a membership change. */
void raft_advance(struct raft *raft);
/* `body` is the received one, which is followed by `size` bytes. */
void raft_step(struct raft *raft, process_id from, enum message_kind kind, const struct body *body,
	       size_t size);

/* storage.c */
void storage_load(struct node *node);
void storage_write(struct node *node);
void storage_sync(struct node *node);
void storage_restore(struct node *node);
void storage_compact(struct node *node);

/* reports.c */
void report_votes(struct node *node, const struct message *messages);
/* Reports the role, the commit index and, in `membership` appended or synced, the configuration. */
void report_progress(struct node *node, const struct batch *batch);
void report_voters(struct node *node, enum observation what, uint64_t index,
		   const struct configuration *configuration);
void report_change(struct node *node, const struct entry *entry);
bool reports_are_late(const struct design *design);

/* adapter.c */
void adapter_begin_batch(struct node *node);
/* Call it at the end of each handler that has called the library. */
void adapter_poll(struct node *node);
void adapter_durable(struct node *node, ticket_t ticket);
void adapter_apply(struct node *node);

#endif
