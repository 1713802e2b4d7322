/* Records each change of a process's status, role, term or connectivity in RECORDS_SERIES. */
#ifndef SIM_RUN_SERIES_H
#define SIM_RUN_SERIES_H

#include "sim/run/failover.h"

/* The inspectors of one process. A function that returns 0 replaces a missing one. */
struct series_probe {
	uint64_t (*term)(const struct env *, const void *state);
	uint64_t (*role)(const struct env *, const void *state);
	uint64_t last_term; /* As in the process's latest record. */
	uint8_t last_role;
};

struct series {
	struct series_probe probes[PROCESSES_MAX];
	struct series_record last[PROCESSES_MAX]; /* The latest record of each process. */
	uint64_t recorded;                        /* Processes that have a record. */
	uint64_t steady; /* Processes that were last up, and whose inspectors need no guard. */
	uint64_t status_changed; /* Processes whose change of status is complete but unrecorded. */
	uint32_t cuts_seen;      /* world->cut_changes at the last sample. */
	nanoseconds sampled_at;  /* Time of the last sample. */
	uint64_t sampled_event;  /* Event of the last sample. */
	bool changed;            /* The current sample has added a record. */
	struct failover_tracker failover;
	const struct inspector *term[GROUPS_MAX], *role[GROUPS_MAX];
};

/* Resets the series for a new run. The first failover after `warmup` is stored in `failover`. */
void series_begin(struct series *, struct world *, nanoseconds warmup, struct failover *failover);

/* Returns the width of the buckets of a time series: 1, 2 or 5 times a power of ten, at least 1ms,
 * and the smallest such that 200 buckets cover `duration`. */
nanoseconds series_bucket_width(nanoseconds duration);

/* Returns true if neither direction of the link between two endpoints is cut. */
bool series_linked(struct world *, endpoint_t a, endpoint_t b);

/* Returns true if the processes of `set`, of any groups, suffice for `group`: they hold a quorum of
 * it, or its `fewest_serving` members and a quorum of each group that it asks. */
bool series_suffices(const struct world *, group_id group, uint64_t set);

/* Records the changes since the last call, with the time of that call. Call it at the start of
 * every event and at the end of the run. */
void series_sample(struct series *, struct world *);

#endif
