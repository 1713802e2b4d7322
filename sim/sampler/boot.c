/* See boot.h. The question of such a run is whether the cluster can still form and serve. */
#include "sim/sampler/boot.h"

#include <string.h>

#include "sim/base/compare.h"

/* Returns a time by which the point should occur, although this run has other delays. */
static nanoseconds boot_deadline(const struct sample *sample, const struct aim *aim)
{
	assert(aim->at_boot);
	assert(aim->target_count == 1);
	const nanoseconds unit = scenario_patience(&sample->scenario) / UINT16_MAX + 1;

	return sample_round(2 * unit * aim->targets[0].first + sample->recovery);
}

bool boot_sample_plan(struct sample *sample, const struct aim *aim)
{
	if (!aim || !aim->at_boot || !sample_length_is_free(sample))
		return false;
	sample->harsh = sample->contended = false;
	sample->healthy = sample->clean_start = true;
	sample->race = RACE_NONE;
	return true;
}

void boot_shorten(struct sample *sample, const struct scenario *base, const struct aim *aim)
{
	enum { OPERATIONS_MOST = 100 };
	struct scenario *scenario = &sample->scenario;

	sample_set_length(sample, lesser(scenario->heal, boot_deadline(sample, aim)));
	scenario->workload.starts = 0;
	if (scenario->workload.operations > OPERATIONS_MOST) /* They may all come at once. */
		SAMPLE_SET(sample, workload.operations, OPERATIONS_MOST);
	scenario->nemesis_count = 0;
	scenario->failures = base->failures;
	scenario->voters_change = base->voters_change;
	scenario->voters_change_on_election = base->voters_change_on_election;
	scenario->voters_replace = base->voters_replace;
	SAMPLE_SET(sample, heal_mode, HEAL_ALL); /* A partial heal could omit the stopped node. */
}

/* Crashes before all calls that change a file give every state that a crash can leave. A power cut
 * loses the most just before a sync. */
void boot_sample_fault(struct sample *sample, const struct aim *aim)
{
	struct scenario *scenario = &sample->scenario;
	const struct aim_target *target = &aim->targets[0];
	struct trigger trigger;

	if (!sample->fault_weights[FAULT_POWER_CUT] || scenario->nemesis_count == NEMESES_MAX)
		return;
	if (sample->race == RACE_REQUESTS) /* A restart would excuse a lost response. */
		return;
	if (!trigger_parse(scenario, target->point, &trigger))
		return;
	assert(trigger_allows_before(&trigger));
	const bool cuts_power = strstr(trigger.name, "sync") || !sample->fault_weights[FAULT_CRASH];
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->after = trigger;
	nemesis->after.before = nemesis->aimed = true;
	nemesis->target.count = 0;
	/* If several nodes make the call, any of them may be stopped. */
	nemesis->nth = (uint32_t)sample_uniform(sample, 1,
						lesser(target->count, scenario_nodes(scenario)));
	nemesis->between[1] = lesser(boot_deadline(sample, aim), scenario->heal);
	nemesis->lasts.a = sample_log(sample, sample->timeout / 100, sample->timeout / 10);
	nemesis->limit = 1;
	nemesis->weight[cuts_power ? FAULT_POWER_CUT : FAULT_CRASH] = 1;
	sample->aimed_nemeses[0] = scenario->nemesis_count;
}
