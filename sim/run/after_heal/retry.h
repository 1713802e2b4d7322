/*
 * The driver of the requests after the heal. A check chooses what to request in a round, and what
 * the result means. The driver decides whether another round follows, and when:
 *
 *     struct retry retry = retry_begin(theatre, RETRY_PROBE);
 *
 *     while (!try_each_server(request) && retry_again(&retry, RETRY_FAILED))
 *             continue;
 */
#ifndef SIM_RUN_AFTER_HEAL_RETRY_H
#define SIM_RUN_AFTER_HEAL_RETRY_H

#include "sim/run/run.h"
#include "sim/workload/tracking.h"

/* The rows of the table in retry.c. */
enum retry_kind {
	RETRY_SERVICE,       /* Each operation type through each server. */
	RETRY_FIRST_SUCCESS, /* The operation types that a Maelstrom program has never served. */
	RETRY_REQUIRED_KEYS, /* Final reads of keys that the cluster must serve, */
	RETRY_SERVER_KEYS,   /* that a server or a Maelstrom program need not serve, */
	RETRY_OPTIONAL_KEYS, /* and that another system need not serve. */
	RETRY_REPLICAS,      /* Final reads on each node. */
	RETRY_DAMAGED,       /* Final reads on a node with a damaged file. */
	RETRY_VIEWS,         /* Final reads of a whole set, log or the like. */
	RETRY_PROBE,         /* One probe, at one server after another. */
	RETRY_LONE_SHORT,    /* Lone requests after a status 503, with ever longer pauses. */
	RETRY_LONE_MEDIUM,
	RETRY_LONE_LONG,
	RETRY_KINDS
};

/* The reasons for another round, as bits. A round with only the first two is futile. */
enum {
	RETRY_FAILED = 1,   /* A request failed. It counts for the schedule's number of rounds. */
	RETRY_PENDING = 2,  /* The cluster may need more time. It counts until the deadline. */
	RETRY_PROGRESS = 4, /* Some requests succeeded, so the count of futile rounds restarts. */
	RETRY_RENEWED = 8,  /* A session had expired, so the round is not counted. */
};

struct retry {
	struct theatre *theatre;               /* The run. */
	const struct retry_schedule *schedule; /* A row of the table. */
	nanoseconds deadline; /* For RETRY_PENDING. The caller may replace the schedule's. */
	unsigned requests;    /* Those of earlier rounds. Set it if the schedule has a minimum. */
	unsigned round;       /* The number of earlier rounds. */
	unsigned futile;      /* Those since the last progress that were futile. */
	nanoseconds began;    /* The time at which this round began, */
	nanoseconds pause;    /* and the pause before it. */
};

/* Begins the first round. */
struct retry retry_begin(struct theatre *theatre, enum retry_kind kind);
/* Returns the set of reasons for which another round would follow this one. */
unsigned retry_reasons(const struct retry *retry);
/* Ends a round. If one of `reasons` counts, runs the simulation for the pause, and begins the next
 * round. Returns false if none counts, or if the run has ended. */
bool retry_again(struct retry *retry, unsigned reasons);
/* A served request may keep its locks after its response. This runs until the last one is as old as
 * this round's pause, or a few protocol timeouts. Returns whether the run continues. */
bool retry_await_idle(const struct retry *retry);

/* Invokes one operation in the idle cluster, and waits for its end and for a late response. `quiet`
 * is as in tracking_begin(). Returns a view that is valid until the next tracking_begin(), or NULL
 * if the run has ended. */
const struct tracked_operation *retry_send(struct theatre *theatre, struct invocation invocation,
					   bool quiet);
/* Returns whether a finished operation of this type got a result. The app's rejection is one,
 * except for a blind write, which no state justifies. So is a refusal that the state justifies. */
bool retry_is_served(struct theatre *theatre, const struct tracked_operation *request,
		     unsigned type);
/* Runs for `*interval`, which starts at 0, and doubles it. A prompt response thus costs little idle
 * time. Returns whether the run continues. */
bool retry_poll(struct theatre *theatre, nanoseconds *interval);
/* Polls until no operation is open. Returns whether the run continues. */
bool retry_await_operations(struct theatre *theatre);

#endif
