/*
 * The kinds of run that a search has. Each sample follows one plan, which supplies its length, its
 * load and its faults. A fixed key replaces only its own value.
 */
#ifndef SIM_SAMPLER_PLAN_H
#define SIM_SAMPLER_PLAN_H

#include "sim/sampler/sampler.h"

enum plan_kind {
	PLAN_RANDOM,          /* Several nemeses, under any load. */
	PLAN_OUTAGE,          /* A random fault that lasts until the heal. */
	PLAN_LASTING,         /* Such a fault from the table of lasting.c. */
	PLAN_HANDOVER,        /* See handovers.c. */
	PLAN_REPLAY,          /* A handover that replays messages to the old leader. */
	PLAN_RECONFIGURATION, /* See changes.c. */
	PLAN_QUIET,           /* A crash, after which the clients pause. */
	PLAN_KINDS
};

struct plan {
	bool fast_network;    /* Several operations must fit into one timeout, without anomalies. */
	bool needs_datagrams; /* The sampler does not choose connections. */
	bool small_counts;    /* The protocol's count options are mostly small. */
	bool one_key;         /* Reads and writes meet on one key, at any server. */
	bool checks_progress; /* Its fault outlasts the window of the checker `progress`. */

	/* Without one of these functions, the run is like one of PLAN_RANDOM in that respect. */
	nanoseconds (*length)(struct sample *);   /* The time until the heal. */
	nanoseconds (*interval)(struct sample *); /* The mean time between operations, or 0. */
	bool (*faults)(struct sample *); /* Adds all nemeses, or returns false if it cannot. */
};

extern const struct plan plans[PLAN_KINDS];

#endif
