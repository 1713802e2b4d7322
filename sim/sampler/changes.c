/*
 * Samples runs with the pattern `reconfiguration` (sim/faults/changes.c).
 *
 * They replace some of the runs with membership requests at random times. Their network is fast, so
 * that several changes fit into one election timeout.
 */
#include "sim/sampler/internal.h"
#include "sim/world/groups/declarations.h"

bool changes_sample_plan(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (!scenario->voters_change.a && !scenario->voters_replace.a)
		return false;
	if (!sample_allows(sample, PLAN_RECONFIGURATION) || !sample->fault_weights[FAULT_CUT] ||
	    sample->harsh || sample->lasting)
		return false;
	if (!sample->light &&
	    !slow_has_fixed_costs(sample)) /* Heavy runs are too rare to replace. */
		return false;
	/* A search of a slow program has few runs. */
	return sample_chance(sample, sample->cost.slow ? 75 : 45);
}

void changes_add_spares(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	struct cluster_group *group = &scenario->groups[0];
	const struct cluster_group before = *group;
	const unsigned nodes = sample_chance(sample, 70) ? 5 : 4;

	assert(sample_follows(sample, PLAN_RECONFIGURATION));
	if (!declarations_resolve(group->protocol, group_options(group)).changes_voters ||
	    sample_names_endpoints(sample) || group->nodes >= nodes || sample_chance(sample, 20))
		return;
	SAMPLE_SET(sample, groups[0].nodes, nodes);
	if (group->nodes > before.nodes && !group->voters && !scenario->traits.static_config)
		SAMPLE_SET(sample, groups[0].voters, before.nodes);
	if (!group_recheck(scenario, group) || (group->unsound[0] && !before.unsound[0]))
		*group = before;
	sample_summarize_cluster(sample);
}

/* A change may have to replicate a few hundred entries, in batches that the options limit. */
bool changes_are_slow(const struct sample *sample)
{
	const struct option_counts *counts = &sample->counts;
	int64_t entries = 256 * sample_clamp(counts->growth, 1, 1000);
	int64_t rounds = entries / (counts->smallest[0] * counts->smallest[1]);

	return rounds > 16 * scenario_patience(&sample->scenario) / sample->round;
}

nanoseconds changes_length(struct sample *sample)
{
	return sample_log(sample, sample->recovery * 10, sample->recovery * 30);
}

bool changes_sample_faults(struct sample *sample)
{
	assert(sample_follows(sample, PLAN_RECONFIGURATION));
	const nanoseconds pause = sample_clamp(sample->recovery, 2 * MILLISECOND, HOUR);
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->pattern = PATTERN_RECONFIGURATION;
	nemesis->target.count = 0;
	nemesis->every = (struct distribution){.kind = EXPONENTIAL,
					       .a = sample_clamp(pause / 8, 2 * MILLISECOND, HOUR)};
	nemesis->lasts = (struct distribution){UNIFORM, pause / 2, pause, 0};
	nemesis->wait = (struct distribution){
		UNIFORM, 0, sample_clamp(sample_round(sample->round), 1, pause), 0};
	nemesis->weight[FAULT_WIPE] = sample->fault_weights[FAULT_WIPE] != 0;
	nemesis->weight[sample_weighted(sample, sample->fault_weights, FAULT_KINDS)]++;
	sample->overloaded |= changes_are_slow(sample);
	return true;
}
