/* Adds a rolling upgrade from the base to a sample, among its other faults. */
#include "sim/base/compare.h"
#include "sim/sampler/internal.h"

void upgrades_sample_rollout(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;

	assert(scenario->base.versions);
	if (scenario->nemesis_count == NEMESES_MAX)
		scenario->nemesis_count--;
	struct nemesis *nemesis = sample_add_nemesis(sample);
	/* The run may heal early, when it has used its budget of events. */
	const nanoseconds end = sample->busy[1] ? lesser(sample->busy[1], scenario->heal)
						: scenario->heal;
	const nanoseconds span = end / sample_log(sample, 1, 8);
	const int64_t steps = sample_uniform(sample, 2, 2 * (int64_t)scenario_nodes(scenario));

	nemesis->target = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	nemesis->weight[FAULT_UPGRADE] = 1;
	nemesis->between[0] = sample_round(sample_uniform(sample, 0, span / 2));
	nemesis->every = (struct distribution){
		.kind = EXPONENTIAL,
		.a = sample_round(sample_clamp(span / 2 / steps, 2 * MILLISECOND, HOUR))};
	nemesis->lasts = (struct distribution){.kind = CONSTANT, .a = MILLISECOND};
	/* A third of the rollouts stop early, so that the final checks meet both versions. */
	if (scenario->base.downgrades || sample_chance(sample, 33))
		nemesis->limit = (uint32_t)(scenario->base.downgrades ? 2 * steps : steps / 2);
}
