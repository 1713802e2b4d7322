/* See pool.h. */
#include "sim/search/workers/pool.h"

#include <assert.h>

#include "sim/external/external.h"

struct assignment {
	const struct pool *pool;
	uint64_t first;
};

unsigned pool_worker_of(const struct pool *pool, uint64_t run)
{
	assert(pool->shards > 0);
	assert(pool->jobs > 0);
	return (unsigned)(run / pool->shards % pool->jobs);
}

static void worker_main(int to, void *context)
{
	const struct assignment *assignment = context;
	const struct pool *pool = assignment->pool;

	pool->work(pool->context, to, assignment->first, pool_worker_of(pool, assignment->first));
}

static void start_worker(struct pool *pool, uint64_t run)
{
	child_start_or_exit(&pool->workers[pool_worker_of(pool, run)], worker_main,
			    &(struct assignment){pool, run});
}

void pool_start(struct pool *pool, uint64_t run)
{
	for (uint64_t i = 0; i < pool->jobs; i++)
		start_worker(pool, run + i * pool->shards);
}

bool pool_is_ready(const struct pool *pool, uint64_t run, int64_t ends)
{
	return child_speaks(&pool->workers[pool_worker_of(pool, run)], ends);
}

enum pool_result pool_wait(struct pool *pool, uint64_t run, int *cause)
{
	struct child *worker = &pool->workers[pool_worker_of(pool, run)];

	for (bool retried = false;; retried = true) {
		enum heard heard = pool->read(pool->context, worker);

		if (external_error_status())
			return POOL_CANCELLED;
		if (heard != HEARD_NOTHING_MORE)
			return heard == HEARD ? POOL_REPORTED : POOL_CANCELLED;
		*cause = child_end(worker);
		if (*cause == CHILD_OUT_OF_MEMORY)
			return POOL_CANCELLED;
		start_worker(pool, retried ? run + (uint64_t)pool->jobs * pool->shards : run);
		if (retried)
			return POOL_DIED;
	}
}

void pool_stop(struct pool *pool)
{
	for (unsigned i = 0; i < pool->jobs; i++)
		child_kill(&pool->workers[i]);
}
