/*
 * A linearizable store of registers on one or three nodes, with a chosen capacity, queueing
 * discipline, boot time and failover time. plugin.c and program.c provide the `host_` functions.
 * All times are in nanoseconds, and nodes are numbered from 0.
 */
#ifndef TESTS_SELFTEST_AWKWARD_REPLICA_H
#define TESTS_SELFTEST_AWKWARD_REPLICA_H

#include <stdbool.h>
#include <stdint.h>

#include "tests/selftest/defects/defect.h"

enum { STORE_KEYS = 4, BATCH_SIZE = 4, QUEUE_MAX = 4096, NS_PER_MS = 1000000, NO_LEADER = -1 };

/* Oldest first, newest first, or in batches that take as long whether they are full or not. */
enum queueing { FAIR, UNFAIR, BATCHED, QUEUEINGS };
enum dropping { DROPS_NOTHING, DROPS_TENTH, DROPS_BUSY_READS, DROPS_WRITE_RESPONSES, DROPPINGS };
/* With a `dropping` of DIVERGES + N, node N reads wrong values for the keys that it has received as
 * a follower. A restart or its own write repairs that. */
enum { DIVERGES = 100 };
/* Further values of `dropping`. With LIVELOCKS, a follower that has data rejects each request and
 * restarts its election timer, so no failover happens under load. With WEDGES, a leader that has
 * lost its lease ignores all packets until it restarts. */
enum { LIVELOCKS = 200, WEDGES };
/* These values of `dropping` need no fault. */
enum {
	DEBOUNCES = 300,   /* Each request restarts the timer of the batch in service. */
	DEBOUNCES_BRIEFLY, /* Likewise, but only twice for each batch. */
	SYNCS_WHEN_IDLE,   /* Only a heartbeat or an empty queue triggers the replication. */
	SHEDS,             /* It refuses all requests during a lasting overload. */
	AWAITS_EVERY_NODE, /* A commit needs both followers. */
	DROPS_READS,       /* It ignores every read, and does not promise to respond. */
};
/* With a `dropping` of DEFECTIVE + 100 * job type + 10 * scope + mode, a node that has restarted
 * has that defect of defect.h. ONE_NODE is the first node. */
enum { DEFECTIVE = 1000 };

struct design {
	int64_t capacity; /* Requests per second. */
	int64_t queueing, boot_ms;
	int64_t failover_ms; /* The longest election timeout. With 0, there is only one node. */
	int64_t dropping;
};

enum job_type { JOB_READ, JOB_WRITE, JOB_CAS };
enum job_outcome { JOB_DONE, JOB_MISMATCH, JOB_NOT_EXECUTED, JOB_UNKNOWN, JOB_REFUSED };

/* A client's request. `origin` is the node that received it. A read stores its result in `value`.
 */
struct job {
	int64_t id, origin, type, key, value, expected, outcome, version;
};

struct registers {
	int64_t ballot, version, values[STORE_KEYS];
};

struct durable {
	int64_t promised;
	struct registers store;
};

struct packet {
	int64_t type, from, ballot, nonce;
	struct registers store;
	struct job job;
};

/* The host zeroes this at each boot, and sets the first four members. */
struct replica {
	struct design design;
	struct durable disk;
	int64_t self;
	bool forwards; /* A follower forwards requests. Otherwise it rejects them. */
	int64_t now;   /* The host sets this before each call. */
	enum { BOOTING, FOLLOWING, POLLING, PREPARING, LEADING } role;
	int64_t leader, heard_at, timeout_at, heartbeat_at, done_at, sent_version;
	/* `jobs` has those that await replication, then those in service, and then the queue. */
	unsigned executed, in_service, count;
	unsigned arrivals, writes, forwarded, postponements, close_arrivals;
	int64_t arrived_at, acknowledged[3]; /* The last request's time, and each node's version. */
	bool diverged[STORE_KEYS], wedged, restarted, defect_spent;
	struct job jobs[QUEUE_MAX];
	int64_t nonces[QUEUE_MAX]; /* Of the latest forwarded requests. */
};

static inline int64_t design_service_time(const struct design *design)
{
	return INT64_C(1000000000) * (design->queueing == BATCHED ? BATCH_SIZE : 1) /
	       design->capacity;
}

/* Returns the longest timer of a node, which is the timeout that the system declares. */
static inline int64_t design_timeout(const struct design *design)
{
	const int64_t ms = design->boot_ms > design->failover_ms ? design->boot_ms
								 : design->failover_ms;

	return ms * NS_PER_MS > design_service_time(design) ? ms * NS_PER_MS
							    : design_service_time(design);
}

void replica_request(struct replica *replica, struct job job);
void replica_receive(struct replica *replica, const struct packet *packet);
/* Call this after the boot, after each event, and at the returned time unless that is INT64_MAX. */
int64_t replica_advance(struct replica *replica);

void host_send(int64_t to, const struct packet *packet);
void host_respond(const struct replica *replica, const struct job *job);
/* Later packets and responses must leave only after `disk` is durable. */
void host_save(const struct durable *disk);
/* Reports the end of the boot, and the start or end of a leadership. */
void host_ready(void);
void host_leads(int64_t ballot, bool leads);
/* Returns a number from 0 to INT32_MAX. */
int64_t host_random(void);

#endif
