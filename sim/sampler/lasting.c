/*
 * Samples runs with a single fault, which lasts for the whole window of the checker `progress`.
 *
 * A system that mishandles such a fault nearly always does so, and there are few of them. So the
 * seeds take them in turn, and even a short search tries the important ones.
 */
#include "sim/sampler/internal.h"
#include "sim/scenario/workload/progress_window.h"

struct lasting_fault {
	unsigned per_thousand; /* Its share of the seeds. */
	enum fault_number kind;
	enum target_kind target;
	enum link_direction direction;
	bool single_link;
};

static const struct lasting_fault lasting_faults[] = {
	/* Heartbeats prevent an election, but no acknowledgement arrives. */
	{35, FAULT_CUT, TARGET_LEADER, DIRECTION_INBOUND, false},
	/* The old leader hears of its successor, but cannot answer it. */
	{5, FAULT_CUT, TARGET_LEADER, DIRECTION_OUTBOUND, false},
	/* One follower keeps campaigning, while a quorum still has the leader. */
	{5, FAULT_CUT, TARGET_LEADER, DIRECTION_RANDOM, true},
	{5, FAULT_CUT, TARGET_FOLLOWER, DIRECTION_INBOUND, false},
	/* The others must not wait for a node that is silent, but keeps its connections. */
	{5, FAULT_ISOLATE, TARGET_LEADER, DIRECTION_RANDOM, false},
	{5, FAULT_ISOLATE, TARGET_FOLLOWER, DIRECTION_RANDOM, false},
};

/* The multiples of the golden ratio are spread evenly modulo 1, also those of every Nth seed. */
static const struct lasting_fault *fault_of_seed(uint64_t seed)
{
	uint64_t place = (seed * UINT64_C(0x9e3779b97f4a7c15) >> 32) * 1000 >> 32;

	for (size_t i = 0; i < sizeof(lasting_faults) / sizeof(lasting_faults[0]); i++) {
		if (place < lasting_faults[i].per_thousand)
			return &lasting_faults[i];
		place -= lasting_faults[i].per_thousand;
	}
	return NULL;
}

void lasting_sample_plan(struct sample *sample, uint64_t seed)
{
	if (!fault_of_seed(seed))
		return;
	obstacles_find(sample);
	if (plans[PLAN_LASTING].obstacles & sample->stated_obstacles)
		return;
	sample->lasting = fault_of_seed(seed);
	sample->wants_lasting = true;
	sample->harsh = false;
	sample->light = !slow_has_fixed_costs(sample);
}

void lasting_check_cluster(struct sample *sample)
{
	if (!sample->lasting)
		return;
	if (!sample_allows(sample, PLAN_LASTING) ||
	    (sample->stalls && sample->lasting->kind == FAULT_CUT))
		sample->lasting = NULL;
}

/* The first election has usually ended by then. */
static nanoseconds lasting_start(const struct sample *sample)
{
	return sample_clamp(sample_round(sample->recovery), 2 * MILLISECOND, HOUR / 4);
}

nanoseconds lasting_length(struct sample *sample)
{
	assert(sample->lasting);
	/* The margin covers the rounding of the length, and the interval of the checker. */
	return (3 * lasting_start(sample) + progress_window(&sample->scenario)) / 8 * 9;
}

nanoseconds lasting_interval(struct sample *sample)
{
	return sample->scenario.heal / 40;
}

bool lasting_sample_fault(struct sample *sample)
{
	const struct lasting_fault *fault = sample->lasting;

	if (!sample->fault_weights[fault->kind])
		return outage_sample_faults(sample);
	struct nemesis *nemesis = sample_add_nemesis(sample);
	/* A fixed key can make the run shorter than lasting_length(). */
	const nanoseconds start = sample_clamp(lasting_start(sample), 0, sample->scenario.heal / 2);

	nemesis->target = (struct target){1, {{(uint16_t)fault->target, 0, 0}}};
	nemesis->direction = fault->direction;
	nemesis->single_link = fault->single_link ? PROBABILITY_ONE : 0;
	nemesis->every = (struct distribution){UNIFORM, start / 4, start, 0};
	nemesis->between[0] = start;
	nemesis->between[1] = sample->scenario.heal;
	nemesis->lasts.a = sample_clamp(sample->scenario.heal, 1, HOUR);
	nemesis->limit = 1;
	nemesis->weight[fault->kind] = 1;
	return true;
}

bool lasting_is_missed(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (!sample_follows(sample, PLAN_LASTING))
		return sample->wants_lasting;
	return sample_may_stall(sample) ||
	       scenario->heal < 2 * lasting_start(sample) + progress_window(scenario);
}
