/*
 * Request tracking: follows each request of a few operations until it has a response, also after
 * the client has timed out. A redirect, a refusal, an error and a broken connection count as
 * responses.
 */
#ifndef SIM_WORKLOAD_TRACKING_H
#define SIM_WORKLOAD_TRACKING_H

#include "sim/workload/workload.h"

/* A response without a result. */
enum rejection {
	REJECTION_NONE,
	REJECTION_REDIRECT,
	REJECTION_NOT_NOW,
	REJECTION_REFUSAL,
	REJECTION_UNKNOWN, /* An error that leaves the outcome unknown. */
	REJECTION_BROKEN,  /* A broken connection. */
};

typedef void response_observer(struct world *, request_id, enum rejection);

struct tracked_operation {
	request_id id;             /* 0: none. */
	nanoseconds invoked, sent; /* `sent` is the time of the last request. */
	uint64_t key;
	uint64_t servers;   /* The set of servers that were sent a request. */
	unsigned operation; /* As in struct history_record. */
	unsigned attempts;  /* The number of requests; 0 if it is not known. */
	process_id server;  /* The receiver of the last request. */
	bool opens_session; /* The last request asked for the client's session. */
	bool retriable;     /* The client may send it again if it gets no response. */
	bool waiting;       /* The last request went to an available server, and has no response. */
	bool succeeded;     /* The client received a result, possibly after its timeout. */
	uint64_t responders; /* The set of servers at which a request got a response. */
	/* The server that the client chose last. Only redirects led from it to `server`. */
	process_id entry;
	process_id redirect;      /* The server that the last response named, or NO_PROCESS. */
	process_id rejected_by;   /* The sender of `rejection`. */
	enum rejection rejection; /* The first one that is no redirect, or the last. */
};

/*
 * Forgets the tracked operations, and tracks those that are invoked from now on, up to one round of
 * probes and one more. `available` is the set of processes that can respond. If `quiet` is set, no
 * client retries while a tracked request is waiting, so that no other request can release it.
 */
void tracking_begin(struct world *, uint64_t available, bool quiet);
/* Like tracking_begin() without available processes. From now on, it also passes each response to
 * `observer`, even a late one. A broken connection has the ID of its client's session. */
void tracking_observe_responses(struct world *, response_observer *observer);
/* Lets the clients retry again. The operations remain tracked. */
void tracking_end_quiet(struct world *);
bool tracking_is_quiet(const struct world *);
/* Returns the tracked operation with this position in the order of invocation, or NULL. It is in
 * the arena, and valid until the next tracking_begin(). */
const struct tracked_operation *tracking_operation(struct world *, unsigned position);
/* Returns the waiting operation whose last request is the oldest, or NULL. */
const struct tracked_operation *tracking_oldest_waiting(struct world *);
/* Returns the number of messages that the network has lost or corrupted. Messages to nodes that are
 * down or cut off do not count. */
uint64_t tracking_losses(const struct world *);
/* Whether that number is the same as at tracking_begin(). */
bool tracking_lossless(const struct world *);
/* Whether no node has been elected since tracking_begin(). */
bool tracking_same_leader(const struct world *);
/* Returns the number of elections in the run whose winner held a tracked, waiting request. */
uint32_t tracking_elections_on_demand(const struct world *);

/* Describes a single operation of the first client, on the key that all such operations use. */
struct invocation tracking_invocation(struct world *, unsigned operation, process_id server);
/* Passes it to workload_invoke(), for `client`. */
bool tracking_invoke(struct world *, unsigned client, unsigned operation, process_id server);

/* From now on, each election of an available node begins quiet tracking of one new operation, which
 * goes to that node if it is a server. An empty set turns this off. */
void tracking_follow_elections(struct world *, uint64_t available);
/* For `elected` of struct above. */
void tracking_elected(struct world *, process_id leader);

#endif
