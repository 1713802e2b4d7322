/*
 * The worker processes of `ordeal fuzz` and `ordeal sweep`. Runs are numbered from 0, and a shard
 * has every `shards`-th run. Its runs are assigned to the workers round-robin, and their reports
 * are read in the same order, so the number of workers never affects the result.
 */
#ifndef SIM_SEARCH_POOL_H
#define SIM_SEARCH_POOL_H

#include <stdint.h>

#include "sim/search/workers/child.h"

enum { JOBS_MAX = 256 };

struct pool {
	unsigned jobs, shards;
	void *context; /* The first argument of the two functions. */
	/* The body of worker number `worker`. It sends to `to` a report on run `first`, and then on
	 * every (jobs * shards)-th run. */
	void (*work)(void *context, int to, uint64_t first, unsigned worker);
	/* Reads one report in the parent. */
	enum heard (*read)(void *context, struct child *worker);
	struct child workers[JOBS_MAX];
};

enum pool_result { POOL_REPORTED, POOL_DIED, POOL_CANCELLED };

/* Returns the number of the worker that performs `run`. */
unsigned pool_worker_of(const struct pool *pool, uint64_t run);
/* Starts all workers. `run` is the first run to do. Exits if a process cannot be started. */
void pool_start(struct pool *pool, uint64_t run);
/* Waits until pool_wait() would not block, but not past `ends`, a wall_ms() time. Returns false if
 * that time came first. */
bool pool_is_ready(const struct pool *pool, uint64_t run, int64_t ends);
/* Waits for the report on the next run, which is `run`. If the worker dies, the run is tried once
 * more, because the signal may have come from outside. POOL_DIED means that it died again; `*cause`
 * is then the result of child_end(). POOL_CANCELLED means that child_work_cancelled() is true. */
enum pool_result pool_wait(struct pool *pool, uint64_t run, int *cause);
/* Kills all workers. */
void pool_stop(struct pool *pool);

#endif
