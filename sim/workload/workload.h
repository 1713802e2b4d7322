/*
 * Clients: what they ask, whom, when, and when they give up.
 *
 * A closed loop begins the next operation when the last one is over; an open loop begins operations
 * when they are due, however many are still open (no coordinated omission). A client follows
 * redirects, waits a little after a "not now", and asks another server when it has heard nothing
 * for its patience, if that cannot make an operation happen twice: however often it asks, it is one
 * operation. Silence until the deadline is unknown, and the client goes on under a new process
 * number. A late answer changes nothing.
 */
#ifndef SIM_WORKLOAD_WORKLOAD_H
#define SIM_WORKLOAD_WORKLOAD_H

#include "sim/workload/history.h"
#include "sim/world/core/value.h"

enum { OPERATIONS_MAX = 16, OPEN_OPERATIONS_MAX = 65536, KEYS_MAX = 65536 };

enum { PROBES_MAX = 256 };

enum arrival { ARRIVAL_CLOSED, ARRIVAL_CONSTANT, ARRIVAL_POISSON };
extern const char *const arrival_names[]; /* "closed", "constant", "poisson"; ended by NULL */

struct script_part {
	uint32_t key, operation;  /* The operation is the app's. */
	uint32_t value, expected; /* 1 + the number that the script names, or 0 if it names none. */
	uint32_t pause_us;        /* The client waits this long before the part. */
};

/* One operation that somebody has written down, and nobody draws. */
struct script_step {
	nanoseconds at;
	uint16_t client;
	process_id server; /* that is asked first */
	uint8_t count;     /* of parts; 1: it is no transaction */
	struct script_part part[PARTS_MAX];
	uint32_t commit_pause_us; /* The client waits this long after the last part. */
};

/* The argument of workload_invoke(). */
struct invocation {
	enum {
		INVOKE_SAMPLED, /* The workload samples the keys, and any further parts. */
		INVOKE_SINGLE,  /* `operation` on `key`, in a transaction of its own. */
		INVOKE_STEP,    /* `step`, which overrides all other members. */
		/* Likewise, on exactly the step's keys, which may be new. No operation may be open.
		 * It ends the final reads, and only probes may follow. */
		INVOKE_PROBE,
	} kind;
	unsigned client;                /* If it is busy, the next idle client takes its place. */
	unsigned operation;             /* The app's operation. */
	uint32_t key;                   /* Of INVOKE_SINGLE. */
	process_id server;              /* It gets the first request. NO_PROCESS means any. */
	uint64_t servers;               /* If it is not empty, "any" means a member of this set. */
	const struct script_step *step; /* In a closed loop, its client must be idle. */
	nanoseconds timeout;            /* Of INVOKE_PROBE. */
};

/* A point of a rate that varies over time. The rate is 0 before the first point. */
struct rate_point {
	nanoseconds at;
	nanoseconds interval; /* The mean time between arrivals. 0 means no arrivals. */
	bool ramp; /* The rate changes linearly from the previous point, and not in a step. */
};

/* Values of `zipf_thousandths` that select YCSB's key distributions: see patterns.c. */
enum { SKEW_SCRAMBLED_ZIPF = 20000, SKEW_LATEST };

/* A probability that may be absent: 0, or else 1 + the probability. */
typedef uint64_t optional_probability;

/* The server at which clients start their operations: see placement.c. */
struct placement {
	/* The first two select any server. The scenario states the second one. */
	enum { PLACEMENT_DEFAULT, PLACEMENT_ANY, PLACEMENT_NEAREST } rule;
	/* With PLACEMENT_NEAREST: 1 + the node that takes precedence over the nearest one, or 0. */
	uint8_t server;
	uint8_t *of_client; /* The same for each of CLIENTS_MAX clients, or NULL. */
};
static inline bool placement_is_set(const struct placement *placement)
{
	return placement->rule == PLACEMENT_NEAREST;
}

struct workload_setup {
	struct placement placement;
	unsigned clients;
	enum arrival arrival;
	nanoseconds interval;      /* of an open loop: between arrivals, over all clients */
	struct distribution think; /* of a closed loop: between an answer and the next operation */
	struct distribution backoff;     /* after "not now", before asking somebody else */
	struct distribution patience;    /* after silence, before asking somebody else; 0: never */
	nanoseconds timeout;             /* from invocation to giving up */
	unsigned keys;                   /* keys 0 .. keys-1 */
	uint32_t zipf_thousandths;       /* skew; 0: uniform */
	uint32_t weight[OPERATIONS_MAX]; /* the mix, by the app's operations */
	unsigned parts; /* operations are transactions, of at most so many parts; 0: they are not */
	uint64_t operations; /* at most so many are begun; 0: no bound */
	group_id group;      /* whom the clients talk to */
	nanoseconds starts;  /* the first operation may begin */
	/* Where there is a script, clients ask this and nothing else, in order of time. */
	struct script_step *script;
	unsigned script_count;
	/* As in Jepsen, client i always uses node i modulo the number of nodes, and has at most one
	 * open operation. An arrival is dropped if all clients are busy. No operation begins
	 * before the nodes are ready; see workload_awaits_servers(). */
	bool bound_clients;
	/* A client has at most one open operation, and a process belongs to one client. It is
	 * required by `bound_clients`. */
	bool serial_clients;
	bool repeats_keys;       /* Several parts of a transaction may have the same key. */
	uint32_t writes_per_key; /* If not 0, a key is replaced after this many writes. */
	bool random_server; /* Each operation starts at a random server, not at the last one used.
			     */
	/* If there are points, in time order, `interval` is that of the highest rate. */
	struct rate_point *rate_points;
	unsigned rate_point_count;
	uint32_t patience_max; /* The limit of the retry timeout's growth, in thousandths; 0: 4x. */
	/* The scenario keys of the same names. */
	optional_probability conflicts, locality;
	probability_t inserts, read_modify_write, read_after_write;
	struct value_policy values;
	/* Poisson arrivals go to random clients, and some coincide: see bursts.c. */
	bool bursts;
	/* With this probability, a client waits before each part and before the commit. */
	probability_t pause_probability;
	struct distribution pause;
	/* After a stall of a thread, new operations wait for the open ones: see pauses.h. */
	bool quiet_after_stall;
	/* The scenario keys of the same names. In a run, `partitions` has its default filled in. */
	bool connect, exact_parts, shuffle;
	optional_probability local_transactions;
	unsigned partitions;
	unsigned warmup_clients; /* Only in a run: the first N clients connect in the warm-up. */
	bool shared_routing;     /* The scenario key of this name: see placement.c. */
	/* Only in a run, and NULL unless routes are shared: each client's class, counted from 0. */
	const uint16_t *client_classes;
	nanoseconds avoidance; /* Only in a run: how long a placed client avoids a silent server. */
};

/* Returns true if the workload needs patterns.c, which constrains its keys, clients and parts. */
static inline bool workload_has_pattern(const struct workload_setup *setup)
{
	return setup->conflicts || setup->locality || setup->inserts || setup->read_modify_write ||
	       setup->zipf_thousandths >= SKEW_SCRAMBLED_ZIPF;
}

struct workload_counts {
	uint64_t invoked, ok, failed, unknown;
	uint64_t redirects, not_now, silences, late;
	uint64_t sessions_over; /* of the unknown: told that nobody knows */
};

/* Takes its memory in the world's arena and schedules the first arrivals. */
void workload_begin(struct world *, const struct workload_setup *);
/* Returns the microseconds that the client waits before each of a transaction's N parts, and at
 * index N before its commit. Returns NULL if it never waits. The world owns the array. */
const uint32_t *workload_statement_pauses(struct world *, request_id);
void workload_stop(struct world *); /* no more operations begin */
/* Starts one more operation, even after the stop. It starts at one of `servers`, unless that set is
 * empty. Returns false if no client is idle. */
bool workload_probe(struct world *, uint64_t servers);
/* Starts a round of at most `most` probes (at most PROBES_MAX), each by another client. */
void workload_probe_round(struct world *, unsigned most, uint64_t servers);
/* The number of probes of the last round without a response. A late response counts. */
unsigned workload_probes_unanswered(const struct world *);
/* Returns whether a probe of this round was never sent, because its session opened too late. */
bool workload_probe_missed_session(const struct world *);
/* Whether this operation is one of them. */
bool workload_probe_unanswered(const struct world *, request_id);
/* Replaces the mix by this one of its types. OPERATIONS_MAX restores the mix. */
void workload_restrict(struct world *, unsigned operation);
/* Invokes an operation, even after the stop. Returns false if all clients are busy. */
bool workload_invoke(struct world *, struct invocation);
/* Returns the number of keys, including those that were inserted or have replaced others. */
uint32_t workload_key_count(const struct world *);
/* Of the mix, the operations that have not succeeded once: a set. */
uint32_t workload_undone(const struct world *);
/* Returns true until all running nodes have once been ready at the same time. Jepsen likewise sets
 * up every node before its first operation. Returns false unless the clients are bound. */
bool workload_awaits_servers(struct world *);
/* When one of those operations last had an answer, were it "not done"; 0: not yet. What comes after
 * its client has given up counts for all of them. */
nanoseconds workload_served(const struct world *, unsigned operation);
/* Returns the latest of those times, over all types. */
nanoseconds workload_last_served(const struct world *);
/* The number of the latest-begun of all operations that were answered, be it too late; 0: none. */
uint64_t workload_freshest(struct world *);
unsigned workload_open(struct world *); /* operations without an outcome so far */
/* One that has none, as its client sees it. */
struct open_operation {
	request_id id;
	nanoseconds since;
	nanoseconds asks_at; /* it waits until then before it asks again; -1: for an answer */
	uint64_t key;
	unsigned operation; /* of the app */
	unsigned asked;     /* how often */
	process_id server;  /* that was asked last */
};
/* The oldest of them, at most `most`; returns how many. */
unsigned workload_waiting(struct world *, struct open_operation *, unsigned most);
const struct workload_counts *workload_counts(struct world *);
/* At the end of a run: every open operation becomes unknown, in order of invocation. */
void workload_end(struct world *);
/* At the end of the run, records a failure in place of the unknown outcome of each write of which
 * all copies were refused. Returns the number of those that ended by `until`. */
unsigned workload_resolve_refusals(struct world *, nanoseconds until);

/* Returns whether the policy chooses a value for this operation, and a script may name one. */
bool workload_writes_value(const struct value_policy *, bool transactions,
			   const struct app_operation *);
/* Returns the part of a script's step that repeats an invocation, or one part of it. */
struct script_part workload_script_part(const struct world *, const struct told *);

/* For struct above. */
bool workload_due(struct world *, uint32_t argument);
void workload_answered(struct world *, unsigned client, const struct env_message *);

#endif
