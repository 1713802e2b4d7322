/*
 * Samples runs in which clients retry only after several failovers.
 *
 * A deposed leader may keep state about a request whose entry its successor has replaced. That
 * matters if the node leads again when the retry arrives. In other runs, the client has retried at
 * the successor, or has given up, before the cluster is calm enough to require a response.
 */
#include "sim/base/compare.h"
#include "sim/sampler/internal.h"

enum { FAILOVERS = 5, OPERATIONS_PER_FAILOVER = 8, CALM_PATIENCES = 5 };

void retries_sample_plan(struct sample *sample)
{
	if (sample_is_ordinary(sample) && sample_allows(sample, PLAN_LATE_RETRIES) &&
	    sample_chance(sample, 16))
		sample->plan = &plans[PLAN_LATE_RETRIES];
}

/* The time for which each leader is isolated. */
static nanoseconds isolation(const struct sample *sample)
{
	return sample_round(sample_clamp(2 * sample->recovery, 2 * MILLISECOND, HOUR / 100));
}

/* Also sets the clients' timeouts, because the first retry must follow the heal. */
nanoseconds retries_length(struct sample *sample)
{
	const nanoseconds length = (FAILOVERS + 1) * isolation(sample);
	const nanoseconds wait = sample_round(
		lesser(length + CALM_PATIENCES * scenario_patience(&sample->scenario), HOUR / 2));

	SAMPLE_SET(sample, workload.patience, ((struct distribution){.a = wait}));
	SAMPLE_SET(sample, workload.timeout, 2 * wait);
	return length;
}

/* Both the isolated leader and its successor need requests. */
nanoseconds retries_interval(struct sample *sample)
{
	if (!placement_is_set(&sample->scenario.workload.placement))
		SAMPLE_SET(sample, workload.random_server, true);
	return isolation(sample) / OPERATIONS_PER_FAILOVER;
}

bool retries_sample_faults(struct sample *sample)
{
	if (!sample->fault_weights[FAULT_ISOLATE])
		return false;
	struct nemesis *nemesis = sample_add_nemesis(sample);

	SAMPLE_SET(sample, heal_mode, HEAL_ALL);
	nemesis->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	nemesis->every = (struct distribution){.a = isolation(sample)};
	nemesis->lasts = (struct distribution){UNIFORM, isolation(sample) * 3 / 5,
					       isolation(sample) * 4 / 5, 0};
	nemesis->split_clients = 0;
	nemesis->weight[FAULT_ISOLATE] = 1;
	return true;
}
