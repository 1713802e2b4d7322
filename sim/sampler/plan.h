/*
 * The kinds of run that a search has. Each sample follows one plan, which supplies its length, its
 * load and its faults. A fixed key replaces only its own value. If a key or a declaration rules a
 * plan out, it is an obstacle. The same table tells the sampler and the summary of a search so.
 */
#ifndef SIM_SAMPLER_PLAN_H
#define SIM_SAMPLER_PLAN_H

#include "sim/check/obligations.h"
#include "sim/sampler/sampler.h"

/* In the order of their importance. A "part" is never a sample's plan, but a part of other runs. */
enum plan_kind {
	PLAN_RANDOM,          /* Several nemeses, under any load. */
	PLAN_TIMEOUTS,        /* A part: the default timeouts, with all checks. */
	PLAN_RESTARTS,        /* A part. */
	PLAN_PARTITIONS,      /* A part. */
	PLAN_OUTAGE,          /* A random fault that lasts until the heal. */
	PLAN_LASTING,         /* Such a fault from the table of lasting.c. */
	PLAN_MEMBERSHIP,      /* A part: membership requests at random times. */
	PLAN_HANDOVER,        /* See handovers.c. */
	PLAN_REPLAY,          /* A handover that replays messages to the old leader. */
	PLAN_CLOCK_FAILOVER,  /* Likewise, but jumps of clocks give the second leader. */
	PLAN_RECONFIGURATION, /* See changes.c. */
	PLAN_QUIET,           /* A crash, after which the clients pause. */
	PLAN_DENSE,           /* See dense.c. */
	PLAN_LATE_RETRIES,    /* See retries.c. */
	PLAN_LARGE_VALUES,    /* A part: a server's values span several sectors. */
	PLAN_KINDS
};

/* The first obstacle of a plan counts as its cause. obstacles.c has the conditions. */
enum obstacle_kind {
	/* The plan does not apply to such a system, so a search does not report these. */
	OBSTACLE_COSTLY,  /* The window of `progress` takes a server many CPU seconds. */
	OBSTACLE_OPAQUE,  /* No trigger sees the steps of a server, or of several groups. */
	OBSTACLE_COMMITS, /* A commit protocol without a leader. */
	OBSTACLE_NO_LOAD, /* No clients, or a script. */
	OBSTACLE_WRITE_ONLY,
	OBSTACLE_NO_DUPLICATES,
	OBSTACLE_NO_REQUESTS, /* Neither membership changes nor transfers. */
	OBSTACLE_NO_RETRIES,  /* Without deduplication, a client cannot retry a write. */
	/* Declarations */
	OBSTACLE_NO_LEADER,
	OBSTACLE_NO_RESTARTS,
	OBSTACLE_NO_CUTS,
	OBSTACLE_NO_TRANSFERS,
	OBSTACLE_NO_CHANGES,
	/* Keys */
	OBSTACLE_SCHEDULE, /* A fixed `nemesis`, without which `faults` would be an obstacle. */
	OBSTACLE_FAULTS,
	OBSTACLE_FAILURES,
	OBSTACLE_NEMESIS,
	OBSTACLE_FEW_NODES,
	OBSTACLE_SAFETY_ONLY,
	OBSTACLE_DELAY_BOUND,
	OBSTACLE_LOSSY,
	OBSTACLE_LOAD,
	OBSTACLE_EVENT_LIMIT,
	OBSTACLE_SHORT_RUN,
	OBSTACLE_VOTERS,
	OBSTACLE_VOTERS_OFF,
	OBSTACLE_NO_READS,
	OBSTACLE_CONNECTIONS,
	OBSTACLE_QUORUMS,
	OBSTACLE_TRANSFERS_OFF,
	OBSTACLE_CHANGES_OFF,
	OBSTACLE_SCALED,
	OBSTACLE_FIXED_TIMING,
	OBSTACLE_FIXED_TIMEOUT,
	OBSTACLE_FIXED_PATIENCE,
	OBSTACLE_FIXED_VALUES,
	OBSTACLE_SMALL_VALUES,
	OBSTACLE_KINDS
};
static_assert(OBSTACLE_KINDS <= 64, "a set of obstacles fits in one word");

extern const struct obstacle {
	const char *cause;  /* Its keys or its declaration, as in JSON and databases, or NULL. */
	const char *remedy; /* How to include the plans. */
	bool is_declaration;
} obstacles[OBSTACLE_KINDS];

struct plan {
	const char *name;   /* As in JSON and databases. It must not change. */
	uint64_t obstacles; /* A set of enum obstacle_kind. */

	bool fast_network;    /* Several operations must fit into one timeout, without anomalies. */
	bool needs_datagrams; /* The sampler does not choose connections. */
	bool small_counts;    /* The protocol's count options are mostly small. */
	bool one_key;         /* Reads and writes meet on one key, at any server. */
	bool checks_progress; /* The checker `progress` needs the whole run, and reliable links. */

	/* Without one of these functions, the run is like one of PLAN_RANDOM in that respect. */
	nanoseconds (*length)(struct sample *);   /* The time until the heal. */
	nanoseconds (*interval)(struct sample *); /* The mean time between operations. */
	bool (*faults)(struct sample *); /* Adds all nemeses, or returns false if it cannot. */
};

extern const struct plan plans[PLAN_KINDS];

/* Adds the plans that the user's keys have ruled out for this sample to the evidence of its run.
 * With `is_own_code`, it also adds those that need another declaration. */
void plan_note_omissions(const struct sample *sample, bool is_own_code, struct obligations *run);

struct plan_omission {
	const char *cause; /* As in struct obstacle. NULL if the plan was not ruled out. */
	char remedy[80];
};

/* Returns the first cause that has ruled the plan out for some scenario of a search. */
struct plan_omission plan_omission(const struct obligations *search, enum plan_kind kind);

#endif
