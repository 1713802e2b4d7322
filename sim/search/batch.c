/* See batch.h. */
#include "sim/search/batch.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/search/perform.h"

struct batch_state {
	const struct batch *batch;
	struct pool pool;
	struct run_record record;
};

static void perform_share(void *context, int to, uint64_t first, [[maybe_unused]] unsigned worker)
{
	struct batch_state *state = context;
	const struct batch *batch = state->batch;
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));

	for (size_t run = first; run < batch->count; run += state->pool.jobs) {
		struct run_options options = {
			.series = true, .limits = batch->limits, .duration_max = batch->until};
		struct scenario *scenario = batch->describe(batch->context, run, &options.seed);

		perform_seed(theatre, scenario, &options, &state->record);
		scenario_free(scenario);
		if (!child_tell(to, &state->record, sizeof(state->record)))
			break;
	}
	theatre_close(theatre);
}

static enum heard read_batch_record(void *context, struct child *worker)
{
	struct batch_state *state = context;

	return child_read(worker, &state->record, sizeof(state->record));
}

/* A run that ends its worker is repeated with the checks that find the guilty code. */
static bool examine_death(struct batch_state *state, size_t run)
{
	const struct batch *batch = state->batch;
	uint64_t seed;
	struct scenario *scenario = batch->describe(batch->context, run, &seed);
	const struct campaign *campaign = campaign_examine(
		scenario, seed,
		(struct campaign_options){.limits = batch->limits, .until = batch->until});

	state->record = campaign->sample;
	scenario_free(scenario);
	return campaign->runs > 0;
}

bool batch_perform(const struct batch *batch)
{
	if (!batch->count || child_work_cancelled())
		return !child_work_cancelled();
	struct batch_state *state = array_new(1, sizeof(*state));
	bool is_running = true;

	state->batch = batch;
	state->pool = (struct pool){
		.jobs = (unsigned)lesser((int64_t)batch->count, batch->limits.jobs),
		.shards = 1,
		.context = state,
		.work = perform_share,
		.read = read_batch_record};
	pool_start(&state->pool, 0);
	for (size_t run = 0; run < batch->count && is_running; run++) {
		const enum pool_result result = pool_wait(&state->pool, run, &(int){0});

		is_running = result == POOL_REPORTED ||
			     (result == POOL_DIED && examine_death(state, run));
		if (is_running && !batch->receive(batch->context, run, &state->record))
			break;
	}
	pool_stop(&state->pool);
	free(state);
	return is_running;
}
