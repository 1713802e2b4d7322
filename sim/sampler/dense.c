/*
 * Samples runs with a dense, steady load and few faults. They expose work that waits for a
 * gap in the load, such as a batch timer that each request restarts.
 *
 * The load is brief. If some operation type has stalled by the heal, an experiment continues it:
 * see sim/run/experiments/livelock.h.
 */
#include "sim/base/compare.h"
#include "sim/sampler/internal.h"

void dense_sample_plan(struct sample *sample)
{
	if (sample_is_ordinary(sample) && sample_allows(sample, PLAN_DENSE) &&
	    sample_chance(sample, sample_has_leader(&sample->scenario) ? 8 : 4))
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

static struct nemesis *add_fault(struct sample *sample, enum fault_number kind, nanoseconds at,
				 nanoseconds lasts, bool hits_leader)
{
	struct nemesis *nemesis = sample_add_nemesis(sample);

	if (hits_leader)
		nemesis->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	nemesis->every = (struct distribution){.a = sample_clamp(at, MILLISECOND, HOUR)};
	nemesis->between[1] = sample->scenario.heal;
	nemesis->lasts.a = sample_clamp(sample_round(lasts), 1, HOUR);
	nemesis->limit = 1;
	nemesis->weight[kind] = 1;
	return nemesis;
}

/* The leader loses a few messages, and crashes as the load ends. Its successor must complete a log
 * with gaps, and gets no help from later requests. */
static void end_with_failover(struct sample *sample)
{
	enum { OPERATIONS = 30, LAST_DELIVERED = 3 };
	const nanoseconds interval = lesser(sample->interval, HOUR),
			  gap = sample_uniform(sample, 2, 12) * interval;
	const nanoseconds end = sample->scenario.workload.starts + OPERATIONS * interval;
	struct nemesis *cut = add_fault(sample, FAULT_CUT, end - LAST_DELIVERED * interval - gap,
					gap, true);

	cut->direction = DIRECTION_OUTBOUND;
	cut->single_link = 0;
	add_fault(sample, FAULT_CRASH, end, sample->scenario.heal, true);
	SAMPLE_SET(sample, workload.operations, OPERATIONS);
}

/* A node may also restart as the load begins, so that its recovery competes with the requests. */
bool dense_sample_faults(struct sample *sample)
{
	const nanoseconds start = sample->scenario.workload.starts;
	const bool has_leader = sample_has_leader(&sample->scenario);

	SAMPLE_SET(sample, heal_mode, HEAL_ALL);
	if (!start || !sample->fault_weights[FAULT_POWER_CUT])
		return true;
	if (has_leader && sample->fault_weights[FAULT_CUT] && sample_chance(sample, 50))
		end_with_failover(sample);
	else if (sample_chance(sample, 50))
		add_fault(sample, FAULT_CRASH, start, sample->timeout / 4,
			  has_leader && sample_chance(sample, 70));
	return true;
}
