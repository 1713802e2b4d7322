/* Samples the settings that expose latent damage: large values, and two steps after the heal. */
#include "sim/sampler/internal.h"
#include "sim/scenario/maelstrom.h"
#include "sim/world/guard/contract.h"

/* A large value takes many round trips, so it needs a fast network. Stalls need many
 * operations. */
void latent_sample_value_size(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	const int64_t most = (int64_t)scenario->value_size_max;

	if (most <= (int64_t)scenario->value_size || !sample->healthy || sample->race ||
	    !sample_is_free(sample, &scenario->value_size) || !sample_chance(sample, 70))
		return;
	const int64_t least = sample_chance(sample, 70) ? most / 4 : most / 1000;

	sample->large_value = scenario->value_size = (uint64_t)sample_clamp(
		sample_log(sample, least, 2 * most), (int64_t)scenario->value_size, most);
}

int64_t latent_limit_operations(const struct sample *sample, int64_t operations)
{
	enum { BYTES_PER_RUN = 32000000, OPERATIONS_LEAST = 8 };

	if (!sample->large_value)
		return operations;
	return sample_clamp(operations, 1,
			    OPERATIONS_LEAST + BYTES_PER_RUN / (int64_t)sample->large_value);
}

/* Any later election could repair a transfer that is stuck, so the run gets no other fault. */
void latent_sample_lag(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;

	if (!sample->large_value || !sample->fault_weights[FAULT_PARTITION] ||
	    scenario_nodes(scenario) < 3 || !sample_chance(sample, 50))
		return;
	scenario->nemesis_count = 0;
	struct nemesis *absence = sample_add_nemesis(sample);

	absence->target = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	absence->every.a = sample_clamp(scenario->heal / 8, MILLISECOND, HOUR);
	absence->lasts.a = sample_clamp(scenario->heal, MILLISECOND, HOUR);
	absence->limit = 1;
	absence->weight[FAULT_PARTITION] = 3;
	absence->weight[FAULT_CRASH] = sample->fault_weights[FAULT_POWER_CUT] != 0;
	SAMPLE_SET(sample, heal_mode, HEAL_ALL);
}

/* Makes each `rot` prefer the files with the clients' data. Returns whether there is one. */
static bool aim_rot(struct scenario *scenario)
{
	bool any = false;

	for (unsigned i = 0; scenario->traits.visible_files && i < scenario->nemesis_count; i++) {
		if (!scenario->nemeses[i].weight[FAULT_ROT])
			continue;
		scenario->nemeses[i].growing_files = PROBABILITY_ONE * 3 / 4;
		any = true;
	}
	return any;
}

/* Without reported elections, a rotation cannot end early. Each loss then costs a recorded workload
 * a whole recovery. An echo has no state to check. */
static unsigned rotation_count(const struct scenario *scenario)
{
	enum { BLIND_RECOVERIES = 3 };
	const unsigned nodes = root_group(scenario)->nodes;

	if (scenario->traits.recorded &&
	    scenario_workload(scenario) == catalog_workload_named("echo"))
		return 0;
	if (sample_has_elections(scenario))
		return nodes + 1;
	return scenario->traits.recorded ? BLIND_RECOVERIES : 2 * nodes;
}

void latent_sample_steps(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = root_group(scenario);
	/* The checkers compare the replicas of a protocol that reports its log. */
	const bool is_observed = protocol_observes(group->protocol, SAW_COMMIT_ADVANCED) ||
				 protocol_observes(group->protocol, SAW_CHOSEN);
	const bool rotates = sample_chance(sample, scenario->traits.black_box ? 30
						   : is_observed              ? 3
									      : 15) ||
			     races_change_leaders(sample);
	const bool tests_damage = aim_rot(&sample->scenario) && sample_chance(sample, 70);

	if (scenario->safety_only || !scenario->workload.clients)
		return;
	if ((rotates || tests_damage) && scenario_nodes(scenario) > 1)
		SAMPLE_SET(sample, leader_rotations, rotation_count(scenario));
	if (tests_damage && scenario->leader_rotations) /* A partial heal omits the damaged node. */
		SAMPLE_SET(sample, heal_mode, HEAL_ALL);
	if (sample_chance(sample, 30) && group->protocol->changes_voters &&
	    (sample_is_free(sample, &scenario->voters_change) ||
	     !distribution_is_zero(&scenario->voters_change)))
		SAMPLE_SET(sample, probe_membership, true);
}
