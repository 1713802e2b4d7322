/*
 * Samples runs in which an expensive server loses one leader after another under load.
 *
 * A search of such a server has only a few runs, and most random faults depose no leader. Each loss
 * ends with the next election, so a run does not wait longer than the server's actual failover.
 */
#include "sim/sampler/internal.h"

/* The declared CPU time of one node in the shortest run decides. */
static bool is_expensive(const struct sample *sample)
{
	enum { FAILOVERS = 4, COST_PER_NODE = 400 * MILLISECOND };
	const nanoseconds idle = cluster_cost_idle(&sample->cost, FAILOVERS * sample->recovery);

	return (sample->cost.startup + idle) / scenario_nodes(&sample->scenario) >= COST_PER_NODE;
}

void losses_sample_plan(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const bool fails_over = sample_has_elections(scenario) && root_group(scenario)->nodes > 2;

	if (!scenario->traits.costly_runs || !fails_over || !is_expensive(sample))
		return;
	if (sample->contended || races_change_leaders(sample))
		return;
	sample->loses_leaders = !races_replace_faults(sample) && sample_chance(sample, 75);
	sample->stays_short = !sample->loses_leaders && sample_chance(sample, 75);
}

void losses_sample_faults(struct sample *sample)
{
	enum { LOSSES_MAX = 40 };
	struct scenario *scenario = &sample->scenario;
	const unsigned *usable = sample->fault_weights;

	if (!sample->loses_leaders || !usable[FAULT_PARTITION])
		return;
	/* Other faults often leave no quorum for an election. */
	if (sample_chance(sample, 50) || scenario->nemesis_count == NEMESES_MAX)
		scenario->nemesis_count = 0;
	struct nemesis *losses = sample_add_nemesis(sample);
	const bool parsed = trigger_parse(scenario, "observed LEADER_ELECTED", &losses->until);
	/* An election takes about two timeouts, and the new leader should serve for one more. */
	const nanoseconds interval = sample_clamp(
		sample_log(sample, 3 * sample->timeout, sample->recovery), 2 * MILLISECOND,
		HOUR / 2);

	assert(parsed);
	losses->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	losses->every = (struct distribution){UNIFORM, interval * 3 / 4, interval * 5 / 4, 0};
	losses->lasts.a = sample_clamp(2 * sample->recovery, MILLISECOND, HOUR);
	losses->limit = LOSSES_MAX;
	losses->single_link = 0;
	losses->weight[FAULT_PARTITION] = 3;
	losses->weight[FAULT_PAUSE] = usable[FAULT_PAUSE] != 0;
	losses->weight[FAULT_FREEZE] = usable[FAULT_FREEZE] != 0;
	losses->weight[FAULT_CRASH] = usable[FAULT_CRASH] && sample->model.survives_restart;
}
