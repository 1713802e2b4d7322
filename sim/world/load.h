/*
 * The load on the nodes over time, in buckets of equal width. It is stored outside the arena and
 * never influences a run. Call these functions only if `load` of struct setup is set.
 */
#ifndef SIM_WORLD_LOAD_H
#define SIM_WORLD_LOAD_H

#include "sim/world/measure.h"

enum { LOAD_BUCKETS = 1024 };

/* Integrals over each bucket. Divided by its length, they give a utilization and a mean length. */
struct resource_load {
	uint64_t busy[LOAD_BUCKETS];  /* Nanoseconds. */
	uint64_t queue[LOAD_BUCKETS]; /* The queue length times nanoseconds. */
};

/* It starts zeroed, except for the members up to `measured_buckets`. */
struct load_series {
	nanoseconds start, width; /* Earlier load is ignored. */
	nanoseconds end; /* Later load is ignored. At most LOAD_BUCKETS * width after `start`. */
	size_t measured_buckets; /* Those for which `measures` has room. */
	nanoseconds disks_counted_until;
	bool ended; /* load_end() has been called. */
	uint64_t retries[LOAD_BUCKETS];
	/* A CPU's queue holds messages. A disk's holds unsynced writes, and it is busy while a sync
	 * is in progress. Concurrent syncs add up, until load_end() divides by their limit. */
	struct resource_load cpu[PROCESSES_MAX], disk[PROCESSES_MAX];
	struct measure_samples measures[][METRICS_MAX]; /* See load_measures(). */
};

/* Returns the samples of a group's protocol metrics in a bucket, or NULL if they are not kept. */
struct measure_samples *load_measures(struct load_series *, group_id group, size_t bucket);

/* Counts the node's CPU queue up to now. Call it before the length changes. */
void load_count_cpu(struct world *, struct process *);
/* Counts the disks up to now. Call it at the start of every event. */
void load_count_disks(struct world *);
/* Counts a client's retry. */
void load_count_retry(struct world *);
/* Counts everything up to now, and ends the series unless it has ended already. */
void load_end(struct world *);

/* Adds `weight` times its overlap with the interval to each of the series' buckets in `sums`. */
void load_add(const struct load_series *, uint64_t sums[LOAD_BUCKETS], nanoseconds from,
	      nanoseconds to, uint64_t weight);

#endif
