/*
 * dynamo: a leaderless, eventually consistent store (DeCandia et al., Dynamo: Amazon's Highly
 * Available Key-value Store, SOSP 2007). Section numbers refer to that paper.
 *
 * A key's replicas are the first N nodes of its preference list on a hash ring. Any node
 * coordinates a request, and waits for R or W responses. Hints, read repair and anti-entropy carry
 * a write to the replicas that missed it.
 *
 * Invariant: a node only ever merges objects into its store (object.h). A replica's state therefore
 * depends on the set of writes that reached it, and not on their order.
 */
#ifndef PROTOCOLS_DYNAMO_DYNAMO_H
#define PROTOCOLS_DYNAMO_DYNAMO_H

#include "protocols/common/pace.h"
#include "protocols/common/ring.h"
#include "protocols/dynamo/object.h"

/* ---- State ----------------------------------------------------------------------------------- */

enum {
	DYNAMO_REPLICAS_MAX = 16,
	DYNAMO_KEY_BITS = 54, /* The remaining bits of a cell's ID hold its kind and its bucket. */
	DYNAMO_FANOUT = 16,   /* Children of an inner node of a Merkle tree. */
	DYNAMO_LEAVES = DYNAMO_FANOUT * DYNAMO_FANOUT,
};
#define DYNAMO_NO_KEY UINT64_MAX

enum dynamo_conflicts { DYNAMO_LAST_WRITE_WINS, DYNAMO_VERSION_VECTORS };
enum dynamo_contact { DYNAMO_CONTACT_ALL, DYNAMO_CONTACT_QUORUM };

struct dynamo_options {
	int64_t n, r, w, virtual_nodes, conflicts, contact, max_operations;
	nanoseconds retry[2], handoff_interval, anti_entropy, tombstone_grace;
	uint8_t sloppy_quorum, hinted_handoff, read_repair;
};

/* The options N, R and W, limited to the size of the cluster. */
struct dynamo_quorums {
	unsigned n, r, w;
};

/* The progress of hinted handoff to one node. */
struct dynamo_handoff {
	uint64_t batch;    /* The number of the latest Handoff message. */
	uint64_t next_key; /* The next batch starts here. */
};

struct dynamo {
	const struct dynamo_options *options;
	struct dynamo_quorums quorums;
	unsigned siblings; /* The most versions that an object keeps. */
	process_id self, first;
	unsigned member_count;
	struct ring ring;
	uint64_t suspected;    /* Nodes that missed a deadline and have been silent since. */
	uint64_t pinged;       /* Nodes that were sent a Ping and have been silent since. */
	nanoseconds next_ping; /* The earliest time for another round of Pings. */
	/* For each member, the leaves of the Merkle tree over the keys that both nodes replicate.
	 */
	uint64_t (*leaves)[DYNAMO_LEAVES];
	struct dynamo_handoff *handoffs; /* For each member. */
	bool handoff_armed;
	struct dynamo_operation *operations; /* options->max_operations slots. */
	unsigned slots_used;                 /* All later slots are free. */
	uint64_t open;                       /* Operations whose client awaits a response. */
	uint64_t stand_in_reads;             /* Responses of stand-ins that counted for a read. */
	uint64_t purges;                     /* Complete passes over the tombstones. */
	struct pace pace;
};

/* This node's copy of a key. Its values point into the disk, until the key is written again. */
struct dynamo_record {
	uint64_t key;
	uint64_t replicas;
	uint64_t actor; /* This node's ID in the version vector; 0 if it has not written the key. */
	uint64_t digest; /* Of the object as it was loaded. */
	struct object object;
};

/* ---- Messages -------------------------------------------------------------------------------- */

enum {
	DYNAMO_GET,
	DYNAMO_GET_REPLY,
	DYNAMO_PUT,
	DYNAMO_PUT_ACK,
	DYNAMO_REPAIR,
	DYNAMO_HANDOFF,
	DYNAMO_HANDOFF_ACK,
	DYNAMO_TREE,
	DYNAMO_PING,
};

/* The body of Get, GetReply and Put. The last two have an attached object. */
struct dynamo_call {
	request_id operation;
	uint64_t key;
	uint32_t slot;    /* Of the operation at its coordinator. */
	uint16_t rank;    /* Of `replica` in the preference list. */
	uint8_t stand_in; /* The node that serves the call is a fallback for `replica`. */
	process_id replica;
};
struct dynamo_put_ack {
	struct dynamo_call call;
	uint64_t cell;
};
struct dynamo_ping {
	uint8_t reply; /* 1 in the response to a Ping. */
};
/* It has attached objects. */
struct dynamo_repair {
	uint8_t by_read; /* 0 if anti-entropy sent it. */
};
/* The body of Handoff, which has attached objects, and of HandoffAck. */
struct dynamo_batch {
	uint64_t batch;
};
/* An element of HandoffAck. */
struct dynamo_receipt {
	uint64_t key, digest;
};
/* The hashes of the children of one inner node. */
struct dynamo_tree {
	uint64_t branch; /* DYNAMO_FANOUT for the root. */
	uint64_t hashes[DYNAMO_FANOUT];
};

enum { DYNAMO_RETRY_TIMER, DYNAMO_HANDOFF_TIMER, DYNAMO_ANTI_ENTROPY_TIMER, DYNAMO_PURGE_TIMER };

enum {
	DYNAMO_BUG_DROPS_TOMBSTONES,
	DYNAMO_BUG_ACCEPTS_LATE_REPLY,
	DYNAMO_BUG_DROPS_HINT_EARLY,
	DYNAMO_BUG_HASHES_ONLY_KEYS,
	DYNAMO_BUG_DROPS_SIBLINGS,
	DYNAMO_BUG_ACKS_BEFORE_DURABLE,
	DYNAMO_BUG_READ_IGNORES_QUORUM,
	DYNAMO_BUG_REPAIR_SKIPS_TOMBSTONES,
	DYNAMO_BUG_PURGES_ONCE,
	DYNAMO_BUG_DROPS_CHANGED_HINT,
};

enum {
	DYNAMO_STOOD_IN,
	DYNAMO_COORDINATOR_HINTED,
	DYNAMO_HINT_DELIVERED,
	DYNAMO_READ_REPAIRED,
	DYNAMO_TREES_DIFFERED,
	DYNAMO_SIBLINGS_READ,
	DYNAMO_TOMBSTONE_WON,
	DYNAMO_TOMBSTONE_PURGED,
	DYNAMO_RECORD_CORRUPT,
	DYNAMO_GAVE_UP,
	DYNAMO_BUSY,
};

enum {
	DYNAMO_BUGGIFY_SUSPECT,
	DYNAMO_BUGGIFY_SINGLE_HINT,
	DYNAMO_BUGGIFY_SHORT_REPAIR,
	DYNAMO_BUGGIFY_SHORT_PURGE,
};
enum { DYNAMO_METRIC_HINTS, DYNAMO_METRIC_READ_REPAIRS, DYNAMO_METRIC_SIBLINGS };

static inline uint64_t dynamo_bit(unsigned number)
{
	return (uint64_t)1 << number;
}

/* Clears the suspicion of a node from which a message has arrived. */
static inline struct dynamo *dynamo_heard(void *state, process_id from)
{
	struct dynamo *dynamo = state;

	dynamo->suspected &= ~dynamo_bit(from);
	dynamo->pinged &= ~dynamo_bit(from);
	return dynamo;
}

/* ---- store.c: this node's records and hints -------------------------------------------------- */

/* Returns the set of a key's N replicas. */
uint64_t dynamo_replicas(const struct dynamo *dynamo, uint64_t key);
/* Rebuilds the app and the Merkle trees from the disk. */
void dynamo_recover(struct env *env, struct dynamo *dynamo);
/* Returns the ID of the cell that stores a key. */
uint64_t dynamo_cell(uint64_t key);
/* Returns the lowest stored key of a Merkle leaf that is at least `key`, or DYNAMO_NO_KEY. */
uint64_t dynamo_next_key(const struct env *env, unsigned leaf, uint64_t key);
/* Loads a key's record, which is empty if the key is absent. Discards a corrupt record. */
void dynamo_load(struct env *env, struct dynamo *dynamo, uint64_t key,
		 struct dynamo_record *record);
/* Stores a record that was loaded and then changed. Its values are invalid afterwards. */
void dynamo_save(struct env *env, struct dynamo *dynamo, struct dynamo_record *record);
/* Merges an object into the stored one. */
void dynamo_merge(struct env *env, struct dynamo *dynamo, uint64_t key, const struct object *other);
/* Sets the app's key to the object's latest version. */
void dynamo_materialize(struct env *env, uint64_t key, const struct object *object);
/* Sets the app's key to the stored value, after the app has served a request for that key. */
void dynamo_reset_app(struct env *env, struct dynamo *dynamo, uint64_t key);
/* Attaches an object to a message, with the key as the record's index. */
void dynamo_attach(struct env *env, void *body, uint64_t key, const struct object *object);
/* A hint records durably that `replica` needs this node's record of `key`. */
void dynamo_put_hint(struct env *env, process_id replica, uint64_t key);
/* Drops a hint. A node that is not a replica drops the record with its last hint. */
void dynamo_drop_hint(struct env *env, process_id replica, struct dynamo_record *record);
/*
 * Returns true if this node keeps the record only as a former coordinator, and tombstones expire.
 * No delete reaches such a record, so its versions must not be passed on.
 */
bool dynamo_may_revive(const struct env *env, const struct dynamo *dynamo,
		       const struct dynamo_record *record);
/* Returns the lowest key, at least `key`, with a hint for `replica`, or DYNAMO_NO_KEY. */
uint64_t dynamo_next_hint(const struct env *env, process_id replica, uint64_t key);
/* Returns the time between two purges of tombstones, if they have a grace period. */
nanoseconds dynamo_purge_interval(const struct dynamo_options *options);
void dynamo_on_purge_timer(struct env *env, void *state, uint64_t key);

/* ---- coordinator.c: client requests ---------------------------------------------------------- */

void dynamo_coordinator_boot(struct env *env, struct dynamo *dynamo);
void dynamo_on_request(struct env *env, void *state, const struct request *request);
void dynamo_on_get_reply(struct env *env, void *state, process_id from, const void *body,
			 size_t count);
void dynamo_on_put_ack(struct env *env, void *state, process_id from, const void *body,
		       size_t count);
void dynamo_on_ping(struct env *env, void *state, process_id from, const void *body, size_t count);
void dynamo_on_retry_timer(struct env *env, void *state, uint64_t slot);

/* ---- replica.c: requests from other nodes, hinted handoff and anti-entropy ------------------- */

void dynamo_replica_boot(struct env *env, struct dynamo *dynamo);
/* Records a hint, and schedules its delivery. */
void dynamo_hint(struct env *env, struct dynamo *dynamo, process_id replica, uint64_t key);
/* Returns the set of nodes for which this node has hints. */
uint64_t dynamo_hinted_nodes(const struct env *env, const void *state);
void dynamo_on_get(struct env *env, void *state, process_id from, const void *body, size_t count);
void dynamo_on_put(struct env *env, void *state, process_id from, const void *body, size_t count);
void dynamo_on_repair(struct env *env, void *state, process_id from, const void *body,
		      size_t count);
void dynamo_on_handoff(struct env *env, void *state, process_id from, const void *body,
		       size_t count);
void dynamo_on_handoff_ack(struct env *env, void *state, process_id from, const void *body,
			   size_t count);
void dynamo_on_tree(struct env *env, void *state, process_id from, const void *body, size_t count);
void dynamo_on_handoff_timer(struct env *env, void *state, uint64_t key);
void dynamo_on_anti_entropy_timer(struct env *env, void *state, uint64_t key);

/* ---- invariants.c ---------------------------------------------------------------------------- */

enum { DYNAMO_EVENT_HANDOFF_STORED, DYNAMO_EVENT_HINT_DROPPED };

extern const struct invariant_event_type dynamo_events[];
extern const struct invariant dynamo_invariants[];

/* Asserts that the vector and the versions are sorted, and that the vector covers each version. */
void dynamo_assert_object(struct env *env, const struct dynamo *dynamo,
			  const struct object *object);
/* Asserts that `merged` has seen all writes of `other`, and keeps none that `other` superseded. */
void dynamo_assert_merged(struct env *env, const struct object *merged, const struct object *other);
/* Asserts that this node has stored the write, and will hand it off to each of `replicas`. */
void dynamo_assert_hinted(struct env *env, struct dynamo *dynamo, uint64_t key, uint64_t replicas,
			  const struct object *write);
/* Call it after a purge in one handler. Asserts for a sample of keys that no tombstone is due. */
void dynamo_assert_purged(struct env *env, struct dynamo *dynamo);

#endif
