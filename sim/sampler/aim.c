/* Turns each target of an aim into a nemesis that waits for the target's point. See aim.h. */
#include <string.h>

#include "sim/sampler/internal.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/types.h"

/* A program for Maelstrom gets only the faults that Maelstrom's own nemeses could inject. */
bool aim_applies(const struct scenario *frame)
{
	return frame->sampling && frame->strategy.mixed && !maelstrom_workload_of(frame);
}

bool aim_is_storage_point(const char *point)
{
	size_t size = strcspn(point, " ") + 1;

	return !strncmp(point, "wrote ", size) || !strncmp(point, "call ", size);
}

/* The window around a point is mostly one in which the node must not stop, or must not be late.
 * At a point of storage, crashes and power cuts get a higher weight. */
static unsigned sample_kind(struct sample *sample, bool storage)
{
	static const unsigned preferred[FAULT_KINDS] = {
		[FAULT_CRASH] = 8,       [FAULT_POWER_CUT] = 8, [FAULT_PAUSE] = 3,
		[FAULT_ISOLATE] = 3,     [FAULT_PARTITION] = 2, [FAULT_CUT] = 1,
		[FAULT_DELAY] = 2,       [FAULT_HOLD] = 2,      [FAULT_SLOW_DISK] = 2,
		[FAULT_WRITE_ERROR] = 1, [FAULT_FULL_DISK] = 1, [FAULT_FREEZE] = 2,
		[FAULT_STALLED_SYNC] = 2};
	const unsigned *usable = sample->fault_weights;
	unsigned weights[FAULT_KINDS], total = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		bool stops = kind == FAULT_CRASH || kind == FAULT_POWER_CUT;

		weights[kind] = usable[kind] ? preferred[kind] * (storage && stops ? 4 : 1) : 0;
		total += weights[kind];
	}
	return sample_weighted(sample, total && sample_chance(sample, 75) ? weights : usable,
			       FAULT_KINDS);
}

/* The fault comes at once, within a few syncs, within a round trip or within a failover. */
static struct distribution sample_delay(struct sample *sample, bool storage)
{
	const nanoseconds longest[] = {0, 3 * distribution_p99(&sample->scenario.disk.sync),
				       sample->round, sample->recovery};
	nanoseconds wait = sample_round(
		longest[SAMPLE_PICK(sample, 40, storage ? 80 : 25, 25, 10)]);

	return (struct distribution){wait ? UNIFORM : CONSTANT, 0, sample_clamp(wait, 0, HOUR), 0};
}

static struct distribution sample_length(struct sample *sample)
{
	nanoseconds length = sample_chance(sample, 40)
				     ? sample_log(sample, sample->timeout / 50, sample->timeout)
				     : sample_log(sample, sample->timeout, 4 * sample->recovery);

	length = sample_clamp(length, MILLISECOND, HOUR);
	return (struct distribution){UNIFORM, length / 2, length, 0};
}

/* The nemesis starts to wait before the point's first occurrence, or before a later one. A frequent
 * point gets several faults, because each costs less than another run. */
static void sample_attempts(struct sample *sample, const struct aim_target *target,
			    struct nemesis *nemesis)
{
	nanoseconds unit = sample->scenario.heal / UINT16_MAX;
	nanoseconds first = unit * target->first / 2, last = unit * target->last;
	int64_t most = sample->cost.slow ? 3 : 24;
	int64_t faults = sample_uniform(sample, 1, sample_clamp(target->count, 1, most));

	if (target->count > 1 && sample_chance(sample, 50))
		first = sample_uniform(sample, first, last * 3 / 4);
	nemesis->between[0] = sample_round(first);
	nemesis->every = (struct distribution){
		.kind = EXPONENTIAL,
		.a = sample_round(sample_clamp((last - first) / (4 * faults), MILLISECOND, HOUR))};
	/* An attempt is an event, and a point that comes early needs frequent ones. */
	nemesis->between[1] = sample_clamp(nemesis->between[0] + 200 * nemesis->every.a, 1,
					   sample->scenario.heal);
	nemesis->limit = (uint32_t)faults;
}

static void add_nemesis(struct sample *sample, const struct aim_target *target)
{
	const bool storage = aim_is_storage_point(target->point);
	struct trigger trigger;

	assert(target->count > 0 && target->first <= target->last);
	/* A resampled option can remove the point. */
	if (!trigger_parse(&sample->scenario, target->point, &trigger))
		return;
	sample->pcg = choice_pcg(&(struct choices){.seed = target->seed},
				 choice_address(CHOICE_WORLD, 1, 0, SAMPLE_STAGES, 0));
	struct nemesis *nemesis = sample_add_nemesis(sample);

	trigger.before = trigger_allows_before(&trigger) && sample_chance(sample, 40);
	nemesis->after = trigger;
	if (sample_chance(sample, 75))
		nemesis->target.count = 0; /* The faults affect the node that reaches the point. */
	sample_attempts(sample, target, nemesis);
	nemesis->lasts = sample_length(sample);
	if (!trigger.before)
		nemesis->wait = sample_delay(sample, storage);
	nemesis->burst = sample_chance(sample, 25) ? 2 : 1;
	nemesis->limit *= nemesis->burst;
	nemesis->same_target = sample_chance(sample, 60) ? PROBABILITY_ONE : 0;
	for (unsigned i = 0; i < nemesis->burst; i++)
		nemesis->weight[sample_kind(sample, storage)]++;
}

void aim_sample_faults(struct sample *sample, const struct aim *aim)
{
	const struct scenario *scenario = &sample->scenario;
	unsigned total = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		total += sample->fault_weights[kind];
	for (unsigned i = 0; total && i < aim->target_count; i++) {
		unsigned before = scenario->nemesis_count;

		if (before < NEMESES_MAX)
			add_nemesis(sample, &aim->targets[i]);
		sample->aimed_nemeses[i] = scenario->nemesis_count > before ? before + 1 : 0;
	}
}

unsigned sample_aimed_nemesis(const struct sample *sample, unsigned target)
{
	assert(target < AIM_TARGETS_MAX);
	return sample->aimed_nemeses[target];
}
