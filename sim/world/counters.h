/* The numbers of messages, writes, crashes and other events in a run. */
#ifndef SIM_WORLD_COUNTERS_H
#define SIM_WORLD_COUNTERS_H

#include <stdint.h>

struct counters {
	uint64_t sent, delivered, lost, cut, duplicated, reordered, refused_dead, broken;
	uint64_t dropped, overflowed, corrupted, altered;
	uint64_t bytes, timers, writes, lazy /* of these */, syncs, crashes, exits, boots, pauses,
		inbox_dropped;
	uint64_t statics_watched; /* handlers */
	uint64_t promises;        /* messages that promise */
	uint64_t betrayed;     /* writes that a lying sync had called durable, and a crash took */
	uint64_t record_bytes; /* Of log records in messages. The links carry these and `bytes`. */
	uint64_t shortened;    /* Delays that world_bound_delays() has shortened. */
	uint64_t failed_syncs;
	uint64_t buggified;     /* Calls of env_buggify() that returned true. */
	uint64_t nominal_bytes; /* The part of `bytes` that no message really contains. */
	uint64_t wall_reads;    /* Calls of env_wall() in handlers. */
};

#endif
