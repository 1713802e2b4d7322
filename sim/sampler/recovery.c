/*
 * See recovery.h. Few of the states that a stop leaves are harmful, and the harm often shows only
 * after further writes and another restart. So a run has as many restarts as it can afford, and no
 * other faults, which would keep the server from writing.
 */
#include "sim/sampler/recovery.h"

#include <string.h>

#include "sim/base/compare.h"

void recovery_sample_plan(struct sample *sample, const struct aim *aim)
{
	for (unsigned i = 0; aim && i < aim->target_count; i++)
		sample->tests_recovery |= aim->is_tour || aim_is_recovery(aim->targets[i].point);
	if (!sample->tests_recovery)
		return;
	sample->harsh = sample->contended = false;
	sample->healthy = sample->clean_start = true;
	sample->race = RACE_NONE;
}

void recovery_sample_tears(struct sample *sample)
{
	enum { USUAL_MOST = 16000 }; /* Larger values cost more, and tear in the same ways. */
	struct scenario *scenario = &sample->scenario;

	if (!scenario->traits.visible_files || scenario->traits.short_values || !sample->healthy ||
	    sample->race || sample->tests_recovery)
		return;
	const int64_t most = (int64_t)(sample->large_value ? scenario->value_size_max
							   : scenario->value_size);

	if (most < TEARABLE_VALUE_MIN || !sample_chance(sample, sample->large_value ? 50 : 35))
		return;
	sample->tears_records = sample->tests_recovery = true;
	if (!sample->large_value || sample_chance(sample, 20))
		return;
	const int64_t least = greater(lesser(2 * TEARABLE_VALUE_MIN, most),
				      (int64_t)sample->base->value_size);

	sample->large_value = scenario->value_size = (uint64_t)sample_log(sample, least,
									  lesser(most, USUAL_MOST));
}

/* The restarts may cost about as much as a long run. */
static int64_t affordable_restarts(const struct sample *sample)
{
	enum { COST = 1200 * MILLISECOND, LEAST = 3, MOST = 24 };
	const int64_t nodes = scenario_nodes(&sample->scenario);

	return sample_clamp(COST / (sample->cost.startup * nodes + 1), LEAST, MOST);
}

/* The restarts are evenly spaced between this time and the heal. */
static nanoseconds restarts_begin(const struct sample *sample)
{
	return sample_round(lesser(sample->recovery, sample->scenario.heal / 4));
}

static nanoseconds restart_interval(const struct sample *sample)
{
	const nanoseconds span = sample->scenario.heal - restarts_begin(sample);

	return sample_clamp(sample_round(span / (affordable_restarts(sample) + 1)), 2 * MILLISECOND,
			    HOUR);
}

void recovery_sample_restarts(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;

	if (!sample->tests_recovery || !sample->fault_weights[FAULT_POWER_CUT])
		return;
	scenario->nemesis_count = 0;
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->target.count = 0;
	nemesis->between[0] = restarts_begin(sample);
	nemesis->every.a = restart_interval(sample);
	nemesis->limit = (uint32_t)affordable_restarts(sample);
	nemesis->lasts.a = sample_log(sample, sample->timeout / 100, sample->timeout / 20);
	nemesis->weight[FAULT_POWER_CUT] = 2;
	/* After a crash, the recovery reads data that is not durable yet. */
	nemesis->weight[FAULT_CRASH] = !sample->tears_records && sample->fault_weights[FAULT_CRASH];
	if (sample_chance(sample, 10)) /* A server may write only through mappings. */
		return;
	const bool parsed = trigger_parse(scenario, "call write", &nemesis->after);

	assert(parsed);
	/* A record may take several writes, which a sync follows. */
	if (sample_chance(sample, 30))
		nemesis->wait = (struct distribution){
			UNIFORM, 0,
			sample_clamp(sample_round(distribution_typical(&scenario->disk.sync)), 1,
				     HOUR),
			0};
	else if (sample_chance(sample, 30))
		nemesis->nth = (uint32_t)sample_uniform(sample, 2, 3);
}

/* The targets take turns. If the server exits at one error, its next start repairs the harm of an
 * error that it has just ignored. */
void recovery_sample_attempts(struct sample *sample, const struct aim *aim, unsigned target,
			      struct nemesis *nemesis)
{
	const int64_t restarts = affordable_restarts(sample), turns = aim->target_count;
	const nanoseconds interval = restart_interval(sample), heal = sample->scenario.heal;
	const nanoseconds start = restarts_begin(sample) + interval / 4;

	assert(nemesis->after.kind == TRIGGER_RECOVERY);
	assert(target < aim->target_count);
	nemesis->target.count = 0;
	nemesis->between[0] = lesser(start + restarts * target / turns * interval, heal - 1);
	nemesis->between[1] = lesser(
		start + restarts * (target + 1) / turns * interval + interval / 2, heal);
	nemesis->every.a = interval / 2;
	nemesis->limit = (uint32_t)greater(restarts / turns, 1);
	if (sample_chance(sample, 25))
		nemesis->nth = (uint32_t)sample_log(sample, 1, aim->targets[target].count / 4);
}

/* The stop waits from `start` until the heal, because its point is rare. Only a power cut tells
 * the state before a sync from that after it. */
static void add_stop(struct sample *sample, const struct trigger *trigger, nanoseconds start,
		     nanoseconds slot)
{
	struct nemesis *stop = sample_add_nemesis(sample);
	const bool cuts_power = sample_chance(sample, strstr(trigger->name, "sync") ? 60 : 25) ||
				!sample->fault_weights[FAULT_CRASH];

	stop->after = *trigger;
	stop->after.before = stop->aimed = true;
	stop->target.count = 0;
	stop->between[0] = lesser(start, sample->scenario.heal - 1);
	stop->between[1] = sample->scenario.heal;
	stop->every.a = slot / 4;
	stop->limit = 1;
	stop->lasts.a = sample_clamp(sample_round(slot / 16), MILLISECOND, sample->timeout);
	stop->weight[cuts_power ? FAULT_POWER_CUT : FAULT_CRASH] = 1;
}

/* Each target has a time slot. A point of recovery shares that of the stop before it. */
void recovery_sample_tour(struct sample *sample, const struct aim *aim)
{
	struct scenario *scenario = &sample->scenario;
	const nanoseconds begin = restarts_begin(sample);
	int64_t slots = 1, index = -1;

	if (!sample->fault_weights[FAULT_POWER_CUT])
		return;
	for (unsigned i = 0; i < aim->target_count; i++)
		slots += !aim_is_recovery(aim->targets[i].point);
	const nanoseconds slot = sample_clamp(sample_round((scenario->heal - begin) / slots),
					      4 * MILLISECOND, HOUR);

	/* A recovery may sync a thousand files, and should end within its slot. */
	SAMPLE_SET(sample, disk.sync, (struct distribution){.a = 20 * MICROSECOND});
	scenario->nemesis_count = 0;
	for (unsigned i = 0; i < aim->target_count; i++) {
		struct trigger trigger;

		index += !aim_is_recovery(aim->targets[i].point);
		assert(index >= 0);
		if (!trigger_parse(scenario, aim->targets[i].point, &trigger))
			continue;
		add_stop(sample, &trigger, begin + index * slot, slot);
		sample->aimed_nemeses[i] = scenario->nemesis_count;
	}
	if (!sample->fault_weights[FAULT_RUN])
		return;
	/* An operator's command, such as a checkpoint, may be the only way to a point. */
	struct nemesis *commands = sample_add_nemesis(sample);

	commands->target.count = 0;
	commands->between[0] = begin;
	commands->every = (struct distribution){UNIFORM, slot / 4, slot * 3 / 4, 0};
	commands->limit = (uint32_t)(2 * slots);
	commands->weight[FAULT_RUN] = 1;
}
