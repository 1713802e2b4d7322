/*
 * Egalitarian Paxos (Moraru, Andersen and Kaminsky, SOSP 2013), with the fast path and the recovery
 * of EPaxos* (Ryabinin, Gotsman and Sutra, OPODIS 2025). README.md lists sources and deviations.
 *
 * Each replica leads its own column of instances. An instance chooses a value: a no-op, or a
 * command with its dependencies. Dependencies are a vector with one index for each column. The
 * vector covers all instances up to those indexes, and the command depends on the covered commands
 * that conflict with it.
 *
 * Invariant: of two committed commands that conflict, at least one covers the other.
 */
#ifndef PROTOCOLS_EPAXOS_EPAXOS_H
#define PROTOCOLS_EPAXOS_EPAXOS_H

#include "protocols/common/ballot.h"
#include "protocols/common/completions.h"
#include "protocols/common/pace.h"
#include "protocols/common/table.h"
#include "sim/ordeal.h"

struct epaxos_options {
	nanoseconds retry[2], recovery_timeout[2];
	int64_t window, snapshot, completions;
};

/* ---- Instances ------------------------------------------------------------------------------- */

/* Names an instance in messages, in observations and on disk. It is decimal, so that traces are
 * readable: 20000000017 is instance 17 of the group's second node. Indexes start at 1. */
typedef uint64_t instance_id;
#define COLUMN_STRIDE UINT64_C(10000000000)

static inline instance_id instance_name(unsigned column, uint32_t index)
{
	return (column + 1) * COLUMN_STRIDE + index;
}

static inline unsigned column_of(instance_id id)
{
	return (unsigned)(id / COLUMN_STRIDE) - 1;
}

static inline uint32_t index_of(instance_id id)
{
	return (uint32_t)(id % COLUMN_STRIDE);
}

static inline bool covers(const uint32_t *deps, instance_id id)
{
	return index_of(id) <= deps[column_of(id)];
}

/* The keys of a command. */
struct key_set {
	uint64_t writes; /* Bit i is set if the command writes keys[i]. */
	uint64_t count;
	uint64_t keys[PARTS_MAX];
};

/* Two commands conflict if one of them writes a key that the other reads or writes. */
static inline bool keys_conflict(const struct key_set *a, const struct key_set *b)
{
	for (unsigned i = 0; i < a->count; i++)
		for (unsigned j = 0; j < b->count; j++)
			if (a->keys[i] == b->keys[j] && (a->writes >> i | b->writes >> j) & 1)
				return true;
	return false;
}

/* A view of a value. A no-op has the size 0, and neither dependencies nor a command. */
struct value {
	const uint32_t *deps;
	const void *command;
	size_t size;
};

enum instance_status { NO_VOTE, PRE_ACCEPTED, ACCEPTED, COMMITTED };

/* The durable state of an instance. Its cell has the same bytes. */
struct instance_record {
	ballot_t promised;    /* The highest ballot that this replica has joined. */
	ballot_t voted;       /* The ballot in which the value was accepted or chosen. */
	uint32_t size;        /* Of the command; 0 if it is unknown. A no-op does not erase it. */
	uint8_t status;       /* enum instance_status */
	uint8_t is_noop;      /* The accepted or committed value is a no-op. */
	uint16_t has_initial; /* A PreAccept or a Validate has supplied the initial dependencies. */
	/* The dependencies that the command leader sent, the current dependencies, the command. */
	uint32_t data[];
};

enum phase { PRE_ACCEPTING, ACCEPTING, PREPARING, VALIDATING, WAITING };

/* One ballot of an instance that this replica leads. */
struct round {
	enum phase phase;
	ballot_t ballot;
	uint64_t replied; /* The voters that have replied in this phase. */
	struct asking asking;
	unsigned unchanged; /* The replies that pre-accepted the initial dependencies. */
	bool is_noop;
	bool avoids_leader;   /* The next broadcast omits the command leader. */
	bool is_resubmission; /* It does not wait for more replies than those of a majority. */

	/* Only for recovery. */
	uint64_t quorum; /* The voters whose replies ended the phase PREPARING. */
	bool has_vote;   /* A reply had an accepted value. The highest ballot is `voted`. */
	ballot_t voted;
	instance_id *rivals; /* Uncommitted commands that may rule out a fast commit. */
	size_t rival_count;

	uint32_t deps[]; /* Of the value to propose. */
};

/* A position among the instances that a command covers. Columns ascend, and indexes descend. */
struct cursor {
	uint32_t column, index;
};

/* The state of an instance in execution.c. */
struct vertex {
	uint64_t rank; /* The sum of the committed dependencies. It orders cycles. */
	bool executed;
	struct instance *blocker; /* An uncommitted instance that this one waits for, or NULL. */
	struct instance *waiters, *next_waiter;
	/* Tarjan's algorithm. `order` is 0 unless the instance is on the stack. */
	uint32_t order, low;
	struct instance *parent, *below;
	struct cursor next; /* The next dependency to visit. */
	/* No dependency before `start` can have an edge again, so each search begins there. */
	struct cursor start;
	bool has_start; /* The current search has found the first edge, and stored it in `start`. */
};

struct instance {
	instance_id id;
	struct instance_record *record;
	struct round *round; /* NULL unless this replica leads a ballot. */
	bool chosen;         /* It is committed, and no crash can undo that. */
	bool contended;      /* Another replica has started a ballot since the last timeout. */
	/* So many replicas pre-accepted its initial dependencies that no conflicting command can
	 * have committed on the fast path without covering it or being covered by it. */
	bool excludes_rivals;
	ballot_t rejected_by; /* The highest ballot in a Reject. */
	request_id request;   /* The client's request, on the command leader. */
	nanoseconds requested_at;
	ticket_t commit_ticket; /* The write of a fast commit. */
	struct instance *next_unsynced;
	struct vertex vertex;
	struct key_set keys; /* Valid if the command is known. */
};

/* The instances of one command leader. Only those in (executed, highest] are in memory. */
struct column {
	uint32_t executed, chosen; /* All instances up to these indexes are executed, or chosen. */
	uint32_t highest;          /* The highest index that is known to exist. */
	uint32_t highest_executed; /* No higher index is executed. */
	uint32_t overdue;          /* `highest` at the previous tick. */
	uint32_t capacity;         /* Of `ring`: 0 or a power of two. */
	struct instance **ring;    /* By index modulo capacity. NULL for an unknown instance. */

	/* The recovery timer, and the values of `chosen` and `highest` when it was armed. */
	bool watched;
	uint32_t watched_chosen, watched_highest;
	unsigned timeouts; /* Consecutive ones, without progress. */
};

/* ---- A replica ------------------------------------------------------------------------------- */

/* For each key, the highest index in each column that writes it, and that reads or writes it. */
struct conflict_index {
	struct table rows; /* From a key to its row number + 1. */
	uint32_t *vectors; /* Two vectors for each row. */
	size_t capacity;
	uint32_t *floor; /* Instances up to here were executed before the boot, and have no row. */
};

enum checkpoint_step { CHECKPOINT_IDLE, CHECKPOINT_STAGING, CHECKPOINT_COMMITTING };

struct checkpoint {
	enum checkpoint_step step;
	ticket_t ticket;     /* The write that ends the step. */
	uint64_t executions; /* Since the last checkpoint began. */
	uint32_t *staged;    /* The executed prefixes in the checkpoint that is being written. */
	uint32_t *durable;   /* The same for the last complete checkpoint. */
	uint64_t listed;   /* The executed instances beyond the prefixes, in the last checkpoint. */
	uint64_t interval; /* The option `snapshot`, or 0 if the app has no image. */
};

struct archive {
	/* One vector for each replica: a checkpoint that it has reported, and an earlier one that
	 * allows instances to be deleted. */
	uint32_t *reported, *released;
	uint32_t *deletable;        /* For each column, the lowest index in `released`. */
	uint32_t *reported_highest; /* The replica's own highest index at the time of the report. */
	uint64_t has_report;        /* A set of columns. */
	bool compacting;
};

/* The results of recent writes, for each key: see retries.c. */
struct key_completions {
	struct table numbers; /* For each key, 1 + the index of its table. */
	struct completions *tables;
	uint64_t allocated;
};

struct epaxos {
	unsigned size, own; /* The number of columns, and this replica's column. */
	process_id first;   /* The leader of column 0. */
	uint64_t voters;
	unsigned majority, fast_quorum;
	size_t vector_size; /* Bytes of a dependency vector. */

	struct column *columns;
	uint64_t instances; /* The number in memory. */
	struct conflict_index conflicts;
	struct checkpoint checkpoint;
	struct archive archive;
	struct key_completions completions;

	struct pace pace;
	uint64_t requests; /* The clients' requests that await execution. */
	uint64_t suspects; /* Voters that have let a fast path time out, and been silent since. */
	struct instance *unsynced, *last_unsynced; /* Fast commits that are not yet durable. */

	instance_id *ready; /* Chosen instances that execution has yet to examine. */
	size_t ready_count, ready_capacity;
	uint64_t executed;

	unsigned next_peer; /* The column whose leader gets the next Status. */
	uint64_t heard;     /* The peers that have sent a Status since the last Fetch to them. */
	process_id source;  /* The receiver of the last Fetch. */
};

static inline uint64_t process_bit(process_id process)
{
	return (uint64_t)1 << process;
}

static inline unsigned process_count(uint64_t set)
{
	return (unsigned)__builtin_popcountll(set);
}

static inline process_id leader_of(const struct epaxos *epaxos, instance_id id)
{
	return (process_id)(epaxos->first + column_of(id));
}

static inline size_t record_size(const struct epaxos *epaxos, size_t command_size)
{
	return sizeof(struct instance_record) + 2 * epaxos->vector_size + command_size;
}

/* The value that a record has pre-accepted, accepted or committed. */
static inline struct value value_of(const struct epaxos *epaxos,
				    const struct instance_record *record)
{
	const uint32_t *deps = record->data + epaxos->size;

	return record->is_noop ? (struct value){0}
			       : (struct value){deps, deps + epaxos->size, record->size};
}

static inline const void *command_of(const struct epaxos *epaxos,
				     const struct instance_record *record)
{
	return record->data + 2 * (size_t)epaxos->size;
}

/* Returns the instance if it is in memory, or NULL. */
static inline struct instance *instance_at(const struct column *column, uint32_t index)
{
	if (index <= column->executed || index - column->executed > column->capacity)
		return NULL;
	return column->ring[index & (column->capacity - 1)];
}

static inline struct instance *instance_find(const struct epaxos *epaxos, instance_id id)
{
	return instance_at(&epaxos->columns[column_of(id)], index_of(id));
}

/* ---- Messages and other tables --------------------------------------------------------------- */

enum {
	PRE_ACCEPT,
	PRE_ACCEPT_OK,
	ACCEPT,
	ACCEPT_OK,
	COMMIT,
	PREPARE,
	PREPARE_OK,
	VALIDATE,
	VALIDATE_OK,
	WAITS,
	REJECT,
	STATUS,
	FETCH,
	FETCHED
};

/* Starts each message about one instance. If the message has a value, the elements are its
 * dependencies, and an attached record is its command. A no-op has neither. */
struct header {
	instance_id instance;
	ballot_t ballot;
};
struct prepare_ok {
	struct header header;
	ballot_t voted;
	uint32_t status;
	uint32_t unchanged; /* The sender pre-accepted the initial dependencies. */
};
struct validate_ok { /* The elements are the uncommitted rivals. */
	struct header header;
	uint64_t refuted; /* A committed command rules out a fast commit. */
};
struct status_report {    /* The elements are one struct column_report for each column. */
	uint64_t highest; /* Of the sender's own column. */
};
struct column_report {
	uint32_t chosen, checkpoint;
};
/* The elements of Fetch are instance IDs. Fetched has two records for each instance: the
 * dependencies, with the ID as the index and the ballot as the term, and the command. */
struct fetch {
	uint64_t is_full; /* The sender of the Fetch lacks further instances. */
};

enum { RETRY_TIMER, RECOVERY_TIMER, TICK_TIMER };
enum { RECOVERY_DOUBLINGS = 2 };
enum { EVENT_COMMITTED, EVENT_VOTED, EVENT_VOTE_REPORTED };
enum { FAST_PATH, COMMIT_LATENCY, RECOVERIES, LARGEST_CYCLE };
enum {
	FORCE_SLOW_PATH,
	RECOVER_EARLY,
	PREPARE_AGAIN,
	WITHHOLD_COMMIT,
	CHECKPOINT_NOW,
	PACK_NOW,
	SHORT_FETCH,
	SHORT_BATCH,
	AVOID_LEADER,
};
enum {
	ONE_BALLOT_VARIABLE,
	SKIPS_VALIDATION,
	IGNORES_FAST_PATH,
	KEEPS_OWN_DEPENDENCIES,
	COMMITS_BEFORE_DURABLE,
	FORGETS_CONFLICTS,
	SKIPS_UNCOMMITTED,
	KEEPS_FIRST_REPORT,
	EVICTS_COMPLETIONS
};
enum {
	TOOK_SLOW_PATH,
	WINDOW_FULL,
	ADOPTED_VOTE,
	VALIDATED,
	REFUTED,
	WAITED_FOR_RIVAL,
	EXCLUDED_BY_RIVAL,
	RESUBMITTED,
	EXECUTED_CYCLE,
	CAUGHT_UP,
	RESTORED_CHECKPOINT,
	DELETED_CELLS,
	PACKED_CELLS,
	REPEATED_RESULT,
	REQUEST_TOO_OLD
};

/* The data of EVENT_COMMITTED. Only the dependencies of existing columns are reported. */
struct committed_command {
	struct key_set keys;
	uint32_t deps[PROCESSES_MAX];
};

typedef void epaxos_handler(struct env *, void *state, process_id from, const void *body,
			    size_t count);

/* ---- instances.c ----------------------------------------------------------------------------- */

/* Returns the instance, and creates it if it is new. Returns NULL if it has left the memory. */
struct instance *epaxos_instance(struct env *, struct epaxos *, instance_id);
/* Returns the record from memory or from disk, or NULL. It is valid until the next change. */
const struct instance_record *epaxos_record(struct env *, const struct epaxos *, instance_id);
/* Stores the command if it is new, and adds it to the conflict index. Moves the record. */
void epaxos_set_command(struct env *, struct epaxos *, struct instance *, const void *command,
			size_t size);
void epaxos_set_value(struct env *, struct epaxos *, struct instance *, struct value);
ticket_t epaxos_save(struct env *, const struct epaxos *, const struct instance *);
/* Creates an instance from its cell, at a boot. */
struct instance *epaxos_load(struct env *, struct epaxos *, instance_id);
void epaxos_mark_executed(struct epaxos *, struct instance *);
/* Frees the executed instances at the start of a column. */
void epaxos_prune(struct env *, struct epaxos *, struct column *);
/* Raises `deps` until they cover every known command that conflicts with `keys`. */
void epaxos_add_conflicts(const struct epaxos *, const struct key_set *keys, uint32_t *deps);
void epaxos_merge(const struct epaxos *, uint32_t *deps, const uint32_t *other);
void epaxos_observe(struct env *, const struct epaxos *, enum observation, instance_id, ballot_t,
		    struct value);
/* Sends a message that consists of a header and a value. Returns its body. */
void *epaxos_send(struct env *, const struct epaxos *, process_id to, unsigned type, struct header,
		  struct value);
/* Returns the value of a received message whose fixed part has `fixed_size` bytes. */
struct value epaxos_received(const void *body, size_t fixed_size, size_t count);

/* ---- acceptor.c ------------------------------------------------------------------------------ */

void epaxos_pre_accept(struct env *, struct epaxos *, struct instance *, const uint32_t *initial);
void epaxos_promise(struct env *, struct epaxos *, struct instance *, ballot_t);
/* Records a value that is known to be chosen. The caller must call epaxos_execute() afterwards. */
void epaxos_learn(struct env *, struct epaxos *, struct instance *, ballot_t, struct value);
/* The same for an instance whose record is committed already. */
void epaxos_mark_chosen(struct env *, struct epaxos *, struct instance *);
epaxos_handler epaxos_on_pre_accept, epaxos_on_accept, epaxos_on_commit, epaxos_on_prepare,
	epaxos_on_validate;

/* ---- leader.c -------------------------------------------------------------------------------- */

/* Starts the next instance of this replica's column. */
void epaxos_submit(struct env *, struct epaxos *, request_id, nanoseconds requested_at,
		   const void *command, size_t size);
void epaxos_begin_round(struct env *, struct epaxos *, struct instance *, ballot_t);
void epaxos_end_round(struct env *, struct instance *);
/* Enters a phase, sends its messages and arms the retry timer. */
void epaxos_enter(struct env *, struct epaxos *, struct instance *, enum phase);
/* Returns the instance if its round has the header's ballot, or NULL. */
struct instance *epaxos_leading(const struct epaxos *, const struct header *);
/* Starts the Accept phase with the round's value. */
void epaxos_propose(struct env *, struct epaxos *, struct instance *);
/* Announces the fast commits that have become durable. */
void epaxos_commits_durable(struct env *, struct epaxos *, ticket_t);
void epaxos_on_request(struct env *, void *state, const struct request *);
void epaxos_on_retry(struct env *, void *state, uint64_t id);
epaxos_handler epaxos_on_pre_accept_ok, epaxos_on_accept_ok, epaxos_on_reject;

/* ---- recovery.c ------------------------------------------------------------------------------ */

/* Starts explicit prepare in a new ballot. */
void epaxos_recover(struct env *, struct epaxos *, struct instance *);
/* The same, as if the first Prepare to the command leader were lost. Validation needs that. */
void epaxos_recover_without_leader(struct env *, struct epaxos *, struct instance *);
/* Handles the retry timer in the phase WAITING. */
void epaxos_keep_waiting(struct env *, struct epaxos *, struct instance *);
/* Arms or restarts the recovery timer of a column, as its progress requires. */
void epaxos_watch(struct env *, struct epaxos *, unsigned number);
/* The timer's key is the number of the column. */
void epaxos_on_recovery_timeout(struct env *, void *state, uint64_t key);
epaxos_handler epaxos_on_prepare_ok, epaxos_on_validate_ok, epaxos_on_waits;

/* ---- execution.c ----------------------------------------------------------------------------- */

void epaxos_schedule(struct env *, struct epaxos *, const struct instance *);
/* Schedules the instances that wait for this one. */
void epaxos_wake(struct env *, struct epaxos *, struct instance *);
/* Executes as much as possible. It frees instances, so pointers to them become invalid. */
void epaxos_execute(struct env *, struct epaxos *);

/* ---- retries.c ------------------------------------------------------------------------------- */

/* Applies a chosen write, unless another attempt of its request came first. Sets the request's
 * first result, which is valid until the next call. Returns false if the request is too old to
 * tell. */
bool epaxos_apply_once(struct env *, struct epaxos *, const struct instance *, const void **answer,
		       size_t *size);
/* Writes the completion records to `bytes` unless that is NULL, or restores them at a boot. Each
 * returns the size of the image, which is 0 without the option `completions`. */
size_t epaxos_completions_image(const struct env *, const struct epaxos *, void *bytes);
size_t epaxos_restore_completions(struct env *, struct epaxos *, const void *bytes);

/* ---- catch_up.c and checkpoint.c ------------------------------------------------------------- */

void epaxos_on_tick(struct env *, void *state, uint64_t key);
epaxos_handler epaxos_on_status, epaxos_on_fetch, epaxos_on_fetched;

/* Restores the checkpoint and the instances from the disk. */
void epaxos_restore(struct env *, struct epaxos *);
void epaxos_checkpoint_if_due(struct env *, struct epaxos *);
void epaxos_checkpoint_durable(struct env *, struct epaxos *, ticket_t);

/* ---- archive.c ------------------------------------------------------------------------------- */

void epaxos_open_archive(struct env *, struct epaxos *);
/* Returns the record of an instance that has left the memory, or NULL if it has been deleted. */
const struct instance_record *epaxos_archived(const struct env *, const struct epaxos *,
					      instance_id);
/* Counts the peers' reports. Deletes or packs old instances if that releases any, or if a
 * checkpoint has just become durable (`checkpointed`). */
void epaxos_compact(struct env *, struct epaxos *, bool checkpointed);
/* Notes the checkpoint of the leader of `column`, and the highest index that it had used. */
void epaxos_note_checkpoint(struct epaxos *, unsigned column, const uint32_t *prefixes,
			    uint32_t highest);

/* ---- invariants.c ---------------------------------------------------------------------------- */

extern const struct invariant_event_type epaxos_events[];
extern const struct invariant epaxos_invariants[];

/* Asserts that the indexes of the columns, the checkpoint and the counters agree. */
void epaxos_assert_invariants(struct env *, const struct epaxos *);
/* Asserts that the instance's cell has its ballots, its status and its initial dependencies. */
void epaxos_assert_saved(struct env *, const struct epaxos *, const struct instance *);

#endif
