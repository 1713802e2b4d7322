/*
 * Samples a run of a program for Maelstrom. It varies only what Maelstrom's flags could vary, and
 * injects only stalls and the faults of `maelstrom.faults`. Such programs declare no timeouts;
 * those in Maelstrom's guide are up to 4 s, so runs and faults last for seconds.
 */
#include "sim/scenario/maelstrom.h"
#include "sim/sampler/internal.h"

static void sample_network(struct sample *sample)
{
	nanoseconds longest = sample_log(sample, MILLISECOND,
					 (races_replace_faults(sample) ? 10 : 100) * MILLISECOND);

	SAMPLE_SET(sample, link.latency, sample_distribution(sample, longest, false));
}

/* A run has from 40 to 1,000 operations. A stall should meet one, even while some clients wait. */
static void sample_load(struct sample *sample, const struct catalog_workload *workload)
{
	struct scenario *scenario = &sample->scenario;
	const bool busy = races_replace_faults(sample);
	int64_t per_second = sample_log(sample, busy ? 300 : 40, 1000) * SECOND / scenario->heal;
	int64_t per_node = sample_log(sample, busy ? 4 : 1, busy ? 8 : 4);

	if (maelstrom_clients_per_node(scenario))
		per_node = sample_clamp(maelstrom_clients_per_node(scenario), 1,
					CLIENTS_MAX / scenario_nodes(scenario));
	if (scenario->workload.script_count || !scenario->workload.clients)
		return;
	if (!sample_names_endpoints(sample))
		SAMPLE_SET(sample, workload.clients, scenario_nodes(scenario) * (unsigned)per_node);
	/* A wrong value must last until the clients of a partitioned node can read it. */
	if (workload->keys > 1 && workload->app && sample->race == RACE_FAILOVERS)
		SAMPLE_SET(sample, workload.keys, (unsigned)sample_log(sample, 8, 32));
	else if (workload->keys > 1)
		SAMPLE_SET(sample, workload.keys, (unsigned)sample_log(sample, 1, workload->keys));
	if (!sample_is_free(sample, &scenario->workload.interval) ||
	    !sample_is_free(sample, &scenario->workload.think))
		return;
	SAMPLE_SET(sample, workload.arrival, ARRIVAL_POISSON);
	if (scenario->workload.arrival != ARRIVAL_CLOSED)
		scenario->workload.interval = SECOND /
					      sample_clamp(sample_round(per_second), 1, 1000);
}

static void sample_nemesis(struct sample *sample, uint64_t kinds)
{
	struct scenario *scenario = &sample->scenario;
	nanoseconds length = sample_log(sample, SECOND, 12 * SECOND);
	int64_t count = sample_log(sample, 2, 6);
	bool minority = scenario_nodes(scenario) > 2 && sample_chance(sample, 70);
	/* Of an odd number of nodes, the largest minority is as large as Jepsen's half. */
	bool jepsen = sample_chance(sample, scenario_nodes(scenario) % 2 ? 50 : 100);
	struct nemesis *nemesis = &scenario->nemeses[scenario->nemesis_count++];

	*nemesis = (struct nemesis){
		.every = {.kind = UNIFORM,
			  .b = sample_round(
				  sample_clamp(2 * scenario->heal / count, MILLISECOND, HOUR))},
		.lasts = {.kind = UNIFORM, .a = length / 2, .b = length},
		.target = {1, {{minority ? TARGET_RANDOM_MINORITY : TARGET_RANDOM, 0, 0}}},
		.weather = WEATHER_STEADY,
		.nth = 1,
		.until_count = 1,
		.burst = 1,
		.shapes = jepsen && kinds >> FAULT_PARTITION & 1 ? SHAPES_JEPSEN : SHAPES_TARGET,
		.same_target = PROBABILITY_ONE};
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		nemesis->weight[kind] = kinds >> kind & 1 ? kind == FAULT_PARTITION ? 3 : 1 : 0;
	if (nemesis->weight[FAULT_POWER_CUT] && sample_chance(sample, 50))
		nemesis->target.item[0].kind = TARGET_ALL;
}

static void sample_nemeses(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	uint64_t all = 0, chosen = 0;

	if (scenario->fault_count || failures_enabled(&scenario->failures) ||
	    !sample_is_free(sample, scenario->nemeses))
		return;
	for (unsigned fault = 0; fault < MAELSTROM_FAULTS; fault++) {
		uint64_t kinds = maelstrom_allows(scenario, fault)
					 ? maelstrom_fault_kinds(fault, scenario_nodes(scenario))
					 : 0;

		all |= kinds;
		chosen |= sample_chance(sample, 50) ? kinds : 0;
	}
	sample->fault_weights[FAULT_PARTITION] = all >> FAULT_PARTITION & 1;
	if (all)
		sample_nemesis(sample, chosen ? chosen : all);
}

bool sample_maelstrom(struct sample *sample, const struct scenario *frame)
{
	struct scenario *scenario = &sample->scenario;
	const struct catalog_workload *workload = scenario_workload(scenario);

	if (!scenario->traits.fixed_environment)
		return false;
	scenario->strategy.mixed = false;
	races_sample_plan(sample, frame);
	/* A run has 2 to 5 nodes, and lasts 5 to 20 s. */
	if (!sample_names_endpoints(sample) && !maelstrom_named_nodes(scenario))
		SAMPLE_SET(sample, groups[0].nodes,
			   races_replace_faults(sample) ? 3
							: SAMPLE_PICK(sample, 0, 0, 1, 4, 1, 4));
	if (sample_length_is_free(sample))
		scenario->duration = scenario->heal =
			sample_uniform(sample, sample->race == RACE_FAILOVERS ? 18 : 5, 20) *
			SECOND;
	sample_network(sample);
	sample_load(sample, workload);
	sample_nemeses(sample);
	sample->timeout = scenario_patience(scenario) / 2;
	races_sample_faults(sample);
	if (frame->aim)
		aim_sample_faults(sample, frame->aim);
	derive(scenario);
	return true;
}
