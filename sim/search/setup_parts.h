/* Finds the parts of an experiment's setup in which two scenarios differ. */
#ifndef SIM_SEARCH_SETUP_PARTS_H
#define SIM_SEARCH_SETUP_PARTS_H

struct scenario;

/* Each part has the values that a summary states for it, so a part that differs has a different
 * description. No part depends on the protocol or its options. */
enum setup_part {
	SETUP_NODES = 1 << 0,    /* The number of nodes. */
	SETUP_ARRIVALS = 1 << 1, /* The rate of an open loop, or the clients of a closed one. */
	SETUP_LOAD = 1 << 2,     /* The arrivals, clients, keys, timeout and operations. */
	SETUP_DELAY = 1 << 3,    /* The default latency, or the number of regions. */
	SETUP_LOSS = 1 << 4,     /* The default probability of a loss. */
	SETUP_NETWORK = 1 << 5,  /* The default link, the regions and the transport. */
	SETUP_FAULTS = 1 << 6,   /* The scheduled faults, the nemeses and the random failures. */
	SETUP_INTERVAL = 1 << 7, /* The start and the end of the measurement. */
};

/* Returns a set of enum setup_part. */
unsigned setup_differences(const struct scenario *a, const struct scenario *b);

/* Returns whether a run may have a fault. Listed steps may contain one. */
bool setup_has_faults(const struct scenario *scenario);

#endif
