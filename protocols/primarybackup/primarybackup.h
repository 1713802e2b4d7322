/*
 * Primary-backup replication with a view service: the state and the messages.
 *
 * A view names the primary and the in-sync replicas. It is stored in a consensus group, and changes
 * only by compare-and-swap. An entry is committed when it is durable on every in-sync replica, and
 * only an in-sync replica may become primary. The option `replication` decides whether the primary
 * waits for the commit before it responds.
 *
 * Invariant: every in-sync replica of the view service's current view has every committed entry.
 * A deposed primary commits nothing that its successor lacks: the successor is in its view, and
 * rejects its epoch.
 */
#ifndef PROTOCOLS_PRIMARYBACKUP_PRIMARYBACKUP_H
#define PROTOCOLS_PRIMARYBACKUP_PRIMARYBACKUP_H

#include "protocols/common/backlog.h"
#include "protocols/common/client.h"
#include "protocols/common/epoch_log.h"
#include "protocols/common/pending.h"
#include "protocols/common/send_window.h"

/* ---- Tables ---------------------------------------------------------------------------------- */

enum pb_replication { PB_SYNC, PB_SEMI_SYNC, PB_ASYNC };

struct pb_options {
	int64_t replication; /* enum pb_replication */
	nanoseconds heartbeat, failure_timeout, view_retry[2];
	int64_t min_in_sync, batch, window, sessions, snapshot, snapshot_chunk;
};

enum pb_message { PB_REPLICATE, PB_TRUNCATE, PB_SNAPSHOT, PB_ACK, PB_STATUS };
enum pb_timer { PB_TICK, PB_VIEW_RETRY };
enum pb_event { PB_STATUS_SENT, PB_WENT_FIRST };
enum pb_metric { PB_LOST_WRITES };
enum pb_buggify { PB_SNAPSHOT_NOW, PB_DROP_BACKUP, PB_TAKE_OVER, PB_DEFER_RESPONSE };

enum pb_bug {
	PB_SPLIT_BRAIN,
	PB_ACCEPTS_OLD_EPOCH,
	PB_FENCE_IN_MEMORY,
	PB_TRUNCATES_TO_WATERMARK,
	PB_PROMOTES_STALE_BACKUP,
	PB_READS_LOCALLY,
	PB_SKIPS_ROLLBACK,
	PB_SEMI_SYNC_IGNORES_BACKUPS,
	PB_IGNORES_MIN_IN_SYNC,
	PB_STALLS_AFTER_REMOVAL,
};

enum pb_coverage {
	PB_FAILED_OVER,
	PB_TAKEOVER_LOST,
	PB_TAKEOVER_DEFERRED,
	PB_PRIMARY_FENCED,
	PB_PRIMARY_DEGRADED,
	PB_BACKUP_REMOVED,
	PB_BACKUP_ADDED,
	PB_LOG_TRUNCATED,
	PB_ROLLED_BACK,
	PB_ENTRIES_RESENT,
	PB_SNAPSHOT_INSTALLED,
	PB_WRITE_REPEATED,
	PB_SESSION_EXPIRED,
	PB_TORN_TAIL_DROPPED,
	PB_DISK_FAILED,
};

/* ---- Views ----------------------------------------------------------------------------------- */

/*
 * A view is one number, and a later view is a larger one. From the highest bits, it holds the epoch
 * (24 bits), the number of changes within the epoch (20), the primary (4) and the set of in-sync
 * replicas (16). Replicas are numbered within their group. In view 0, all replicas are in sync.
 */
enum { PB_REPLICAS_MAX = 16 };
enum { PB_PRIMARY_SHIFT = 16, PB_CHANGES_SHIFT = 20, PB_EPOCH_SHIFT = 40 };

static inline uint64_t pb_view_epoch(uint64_t view)
{
	return view >> PB_EPOCH_SHIFT;
}

/* The command of the app `views`. Its response is the view that is stored afterwards. */
struct pb_view_change {
	uint64_t expected, view;
	uint64_t store; /* The group whose view it changes. */
};
extern const struct app app_views;

/* ---- Messages -------------------------------------------------------------------------------- */

/* Its records follow `prev_index`. Without records, it is a heartbeat. */
struct pb_replicate {
	uint64_t epoch, view, prev_index, prev_id, commit;
	uint64_t degraded; /* The primary cannot commit, so the backups should replace it. */
};

struct pb_truncate {
	uint64_t epoch;
	uint64_t last_id; /* Only a log that still ends here may be truncated. */
	uint64_t kept_id;
};

struct pb_snapshot {
	uint64_t epoch, index, id, size;
};

struct pb_ack {
	uint64_t epoch;
	uint64_t durable; /* 0 until the backup knows that its log is a prefix of the primary's. */
	uint64_t last_id;
	uint64_t needs_repair; /* The primary should continue from `last_id`. */
	uint64_t snapshot_index,
		offset; /* The next chunk of the snapshot that is being received. */
};

/* A backup that suspects the primary sends this to the others, and they reply with their own. */
struct pb_status {
	uint64_t epoch, last_id;
	uint8_t suspects;
	uint8_t eligible; /* It may take over. */
	uint8_t wants_reply;
	uint8_t unused[5];
};

/* ---- State ----------------------------------------------------------------------------------- */

/* Multiples of `failure_timeout`. */
enum {
	PB_DEFERRAL_TIMEOUTS = 2, /* A candidate defers to a better one for this long. */
	PB_DEGRADED_TIMEOUTS = 3, /* A primary is degraded if a replica stalls it for longer. */
};

enum pb_role { PB_BACKUP, PB_CANDIDATE, PB_PROMOTED, PB_PRIMARY };

struct pb_peer {
	/* Used by a backup. */
	struct pb_status status;
	nanoseconds status_until; /* The status is recent until then. */
	/* Used by the primary. The primary's own entry tracks its disk. */
	struct send_window window;
	nanoseconds progressed; /* When it last was up to date, or acknowledged a new entry. */
	bool streaming;         /* Its log is a prefix of the primary's. */
	struct epoch_log_progress repaired;
	/* For assertions: the entry that it lacked at the last tick, or 0, and since when. */
	uint64_t lacked;
	nanoseconds lacked_since;
};

struct pb {
	const struct pb_options *options;
	enum pb_replication replication;
	process_id self, first_member;
	uint64_t members;
	unsigned min_in_sync;
	struct pb_peer peers[PB_REPLICAS_MAX];

	enum pb_role role;
	uint64_t view;    /* The latest known view. Its epoch is stored on the disk. */
	ticket_t fence;   /* The write of that epoch. */
	uint64_t in_sync; /* The view's replicas, as a set of processes. */
	struct epoch_log log;
	uint64_t commit;          /* On a backup, at most the end of its verified log. */
	uint64_t staged_snapshot; /* The index of a snapshot that waits for its commit, or 0. */
	void *initial_image; /* Of the app, for a rollback. NULL if replication is synchronous. */
	size_t initial_size;

	struct client view_service;
	bool asking; /* A request to the view service is in progress. */

	/* Backup. */
	bool verified; /* The log is a prefix of the log of this epoch's primary. */
	uint64_t acknowledged;
	nanoseconds primary_heard, suspects_since, ineligible_until, next_poll;

	/* Primary. */
	uint64_t proposed; /* A view that the view service may have stored already, or 0. */
	uint64_t required; /* The replicas of `view` and of `proposed`. */
	uint64_t inherited_end;
	uint32_t counter;
	bool degraded;
	nanoseconds snapshot_held_until;
	struct pending pending;
	struct reply_queue replies;
};

static inline uint64_t pb_bit(process_id id)
{
	return (uint64_t)1 << id;
}

static inline process_id pb_first(uint64_t set)
{
	return (process_id)__builtin_ctzll(set);
}

static inline unsigned pb_count(uint64_t set)
{
	return (unsigned)__builtin_popcountll(set);
}

static inline uint64_t pb_others(const struct pb *pb)
{
	return pb->members & ~pb_bit(pb->self);
}

static inline struct pb_peer *pb_peer(struct pb *pb, process_id id)
{
	return &pb->peers[id - pb->first_member];
}

static inline uint64_t pb_epoch(const struct pb *pb)
{
	return pb_view_epoch(pb->view);
}

/* The primary of the known view, or NO_PROCESS. */
static inline process_id pb_primary(const struct pb *pb)
{
	unsigned place = pb->view >> PB_PRIMARY_SHIFT & (PB_REPLICAS_MAX - 1);

	return pb->view ? (process_id)(pb->first_member + place) : NO_PROCESS;
}

/* The signature of a message handler. */
typedef void pb_handler(struct env *env, void *state, process_id from, const void *body,
			size_t count);

/* ---- view.c ---------------------------------------------------------------------------------- */

/* Reads the stored view. */
void pb_load_view(struct env *env, struct pb *pb);
/* Adopts a view if it is newer. A view of a new epoch makes the node a backup. */
void pb_learn_view(struct env *env, struct pb *pb, uint64_t view);
/* Makes the node a backup that gives its primary one `failure_timeout` to be heard. */
void pb_become_backup(struct env *env, struct pb *pb);
/* Asks the view service to make this node the primary of the next epoch. */
void pb_request_takeover(struct env *env, struct pb *pb);
/* Asks the view service for the current view. */
void pb_poll_view(struct env *env, struct pb *pb);
/* On the primary: asks the view service to change the in-sync replicas. */
void pb_propose_replicas(struct env *env, struct pb *pb, uint64_t replicas);
/* Handles the outcome of a request to the view service. */
void pb_on_view_reply(struct env *env, void *state, uint64_t tag, const struct reply *reply);

/* ---- failover.c ------------------------------------------------------------------------------ */

void pb_suspect(struct env *env, struct pb *pb);
void pb_backup_tick(struct env *env, struct pb *pb);
pb_handler pb_on_status;

/* ---- primary.c ------------------------------------------------------------------------------- */

/* Starts a promoted node's epoch, after that epoch is durable. */
void pb_start_primary(struct env *env, struct pb *pb);
/* Sends new entries to all backups. */
void pb_replicate(struct env *env, struct pb *pb);
/* Commits and applies the entries that the acknowledgements allow. */
void pb_advance(struct env *env, struct pb *pb);
void pb_primary_durable(struct env *env, struct pb *pb);
void pb_primary_tick(struct env *env, struct pb *pb);
pb_handler pb_on_ack;

/* ---- backup.c -------------------------------------------------------------------------------- */

void pb_acknowledge(struct env *env, struct pb *pb, process_id to, bool needs_repair);
pb_handler pb_on_replicate, pb_on_truncate, pb_on_snapshot;

/* ---- apply.c --------------------------------------------------------------------------------- */

/* Raises the commit index, and applies the log up to `commit` or `applied`, whichever is higher. */
void pb_apply(struct env *env, struct pb *pb, uint64_t commit, uint64_t applied);
/* Undoes the applied entries that are no longer in the log. */
void pb_undo_removed(struct env *env, struct pb *pb);
void pb_on_request(struct env *env, void *state, const struct request *request);

/* ---- invariants.c ---------------------------------------------------------------------------- */

/* Asserts that the role, the views and the snapshots agree. Call it between steps. */
void pb_assert_invariants(struct env *env, const struct pb *pb);
/* Asserts, after a commit, that no snapshot is overdue, and that none was started while snapshots
 * are postponed. `previous` is the log's `snapshot_ticket` before the commit. */
void pb_assert_compacted(struct env *env, const struct pb *pb, ticket_t previous);
/* Asserts, at each tick of the primary, that it has reacted to the replicas that have stalled or
 * caught up. `unwanted` is the set of backups that a buggify point treats as stalled. */
void pb_assert_replicas_reviewed(struct env *env, struct pb *pb, uint64_t unwanted);
/* Checks that the statuses of the other replicas allow this candidate to take over now. */
void pb_assert_may_take_over(struct env *env, struct pb *pb);

/* The custom invariant `newest-log-first` and its events, indexed by enum pb_event. */
extern const struct invariant_event_type pb_events[];
extern const struct invariant pb_invariants[];

#endif
