/* Samples runs with a light load and a random fault that lasts until the heal. */
#include "sim/sampler/internal.h"

/* The progress checker waits 20 protocol timeouts and 5 client timeouts. */
nanoseconds outage_length(struct sample *sample)
{
	return 32 * scenario_patience(&sample->scenario) + 7 * sample->scenario.workload.timeout;
}

nanoseconds outage_interval(struct sample *sample)
{
	return sample->scenario.heal / sample_log(sample, 50, 120);
}

/* One fault that begins early and lasts until the heal. Up to two others precede or accompany it.
 */
bool outage_sample_faults(struct sample *sample)
{
	const unsigned *weights = sample->fault_weights;
	const struct scenario *scenario = &sample->scenario;
	nanoseconds start = sample_clamp(sample_round(sample->recovery * 3), 2 * MILLISECOND, HOUR);
	unsigned count = 1 + SAMPLE_PICK(sample, 5, 3, 2), lasting[FAULT_KINDS];

	/* Partial failures are the ones that a failure detector may miss. */
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		lasting[kind] = fault_kinds[kind].lasts && kind != FAULT_POWER_CUT ? weights[kind]
										   : 0;
	bool partial = sample->light && sample_chance(sample, 70);

	lasting[FAULT_CUT] *= partial ? 20 : 3;
	lasting[FAULT_SLOW_DISK] *= partial ? 30 : 3;
	lasting[FAULT_CLOCK_JUMP] = weights[FAULT_CLOCK_JUMP];
	for (unsigned i = 0; i < count; i++) {
		struct nemesis *nemesis = sample_add_nemesis(sample);
		bool precedes = i > 0 && sample_chance(sample, 50);

		if (i == 0 && sample_has_leader(scenario) &&
		    sample_chance(sample, partial ? 70 : 50))
			nemesis->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
		nemesis->every = (struct distribution){.a = precedes ? start / 2 : start};
		nemesis->between[1] = sample_clamp(2 * start, 0, scenario->heal);
		nemesis->lasts.a = sample_clamp(precedes ? start * 2 / 3 : scenario->heal, 1, HOUR);
		nemesis->limit = 1;
		nemesis->amounts = AMOUNTS_WIDE;
		nemesis->weight[sample_weighted(sample, lasting, FAULT_KINDS)] = 1;
	}
	return true;
}

/* Replaces the faults by one crash, at which the clients send a few requests and then pause. Those
 * requests must complete without help from later ones: see sim/run/requests/held.c. */
void outage_sample_quiet(struct sample *sample)
{
	enum { PAUSE_PATIENCES = 13, EVENTS_PER_NODE = 2500 };
	struct scenario *scenario = &sample->scenario;
	nanoseconds step = sample_round(sample->recovery / 2 + sample->round + MILLISECOND);
	nanoseconds crash = 6 * step, resume = crash + step + scenario->workload.timeout +
					       PAUSE_PATIENCES * scenario_patience(scenario);

	if (resume > HOUR)
		return;
	sample->plan = &plans[PLAN_QUIET];
	sample->rate_points[0] = (struct rate_point){.interval = step};
	sample->rate_points[1] = (struct rate_point){.at = crash, .interval = step / 10};
	sample->rate_points[2] = (struct rate_point){.at = crash + step / 5};
	sample->rate_points[3] = (struct rate_point){.at = resume, .interval = step};
	scenario->workload.rate_points = sample->rate_points;
	scenario->workload.rate_point_count = 4;
	scenario->workload.interval = step / 10;
	sample_set_length(sample, resume + 4 * step);
	SAMPLE_SET(sample, workload.operations, 0);
	SAMPLE_SET(sample, heal_events, EVENTS_PER_NODE * (uint64_t)scenario_nodes(scenario));
	SAMPLE_SET(sample, heal_cost, 0);
	SAMPLE_SET(sample, link.loss, 0);
	SAMPLE_SET(sample, link.corrupt, 0);
	SAMPLE_SET(sample, buggify, 0);
	scenario->nemesis_count = 0;
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->target = (struct target){
		1, {{sample_chance(sample, 70) ? TARGET_FOLLOWER : TARGET_LEADER, 0, 0}}};
	nemesis->every = (struct distribution){.a = crash};
	nemesis->between[1] = nemesis->lasts.a = scenario->heal;
	nemesis->limit = 1;
	nemesis->weight[FAULT_CRASH] = 1;
}
