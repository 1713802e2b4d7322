/*
 * Samples runs with a dense, steady load and at most one fault. They expose work that waits for a
 * gap in the load, such as a batch timer that each request restarts.
 *
 * The load is brief. If some operation type has stalled by the heal, an experiment continues it:
 * see sim/run/experiments/livelock.h.
 */
#include "sim/sampler/internal.h"

void dense_sample_plan(struct sample *sample)
{
	if (sample_follows(sample, PLAN_RANDOM) && sample_allows(sample, PLAN_DENSE) &&
	    !sample->harsh && !sample->lasting && !sample->loses_leaders && !sample->race &&
	    !sample_may_stall(sample) && sample_chance(sample, 4))
		sample->plan = &plans[PLAN_DENSE];
}

/* The first election has usually ended by then. */
static nanoseconds dense_start(const struct sample *sample)
{
	return sample_round(sample_clamp(2 * sample->recovery, 2 * MILLISECOND, HOUR));
}

nanoseconds dense_length(struct sample *sample)
{
	return dense_start(sample) + 2 * scenario_patience(&sample->scenario);
}

nanoseconds dense_interval(struct sample *sample)
{
	if (dense_start(sample) < sample->scenario.heal)
		SAMPLE_SET(sample, workload.starts, dense_start(sample));
	return scenario_patience(&sample->scenario) / sample_log(sample, 40, 160);
}

/* A node may restart as the load begins, so that its recovery competes with the requests. */
bool dense_sample_faults(struct sample *sample)
{
	const nanoseconds start = sample->scenario.workload.starts;

	SAMPLE_SET(sample, heal_mode, HEAL_ALL);
	if (!start || !sample->fault_weights[FAULT_POWER_CUT] || sample_chance(sample, 50))
		return true;
	struct nemesis *nemesis = sample_add_nemesis(sample);

	if (sample_has_leader(&sample->scenario) && sample_chance(sample, 70))
		nemesis->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	nemesis->every = (struct distribution){.a = start};
	nemesis->between[1] = sample->scenario.heal;
	nemesis->lasts.a = sample_clamp(sample_round(sample->timeout / 4), 1, HOUR);
	nemesis->limit = 1;
	nemesis->weight[FAULT_CRASH] = 1;
	return true;
}
