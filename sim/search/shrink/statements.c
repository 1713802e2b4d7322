/* See statements.h. */
#include "sim/search/shrink/statements.h"

#include <string.h>

enum { STEPS_MOST = 40, MILLISECOND_US = 1000 };

unsigned statements_left(const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;
	unsigned count = 0;

	if (!scenario->traits.statements || workload->script_count > STEPS_MOST)
		return 0;
	for (unsigned i = 0; i < workload->script_count; i++)
		count += workload->script[i].count;
	return count;
}

static uint32_t *pause_before(struct script_step *step, unsigned part)
{
	return part < step->count ? &step->part[part].pause_us : &step->commit_pause_us;
}

bool statements_drop(struct scenario *scenario, unsigned which, unsigned how)
{
	struct script_step *step = scenario->workload.script;

	(void)how;
	if (which >= statements_left(scenario))
		return false;
	for (; which >= step->count; step++)
		which -= step->count;
	uint64_t pause = (uint64_t)*pause_before(step, which) + *pause_before(step, which + 1);

	if (step->count == 1 || pause > UINT32_MAX)
		return false;
	*pause_before(step, which + 1) = (uint32_t)pause;
	step->count--;
	memmove(&step->part[which], &step->part[which + 1],
		(step->count - which) * sizeof(step->part[0]));
	return true;
}

bool statements_simplify_pauses(struct scenario *scenario, unsigned which, unsigned how)
{
	bool changed = false;

	if (!statements_left(scenario) || which >= scenario->workload.script_count)
		return false;
	struct script_step *step = &scenario->workload.script[which];

	for (unsigned i = 0; i <= step->count; i++) {
		uint32_t *pause = pause_before(step, i);
		uint32_t rounded = (*pause + MILLISECOND_US / 2) / MILLISECOND_US * MILLISECOND_US;
		uint32_t simpler = how ? rounded : 0;

		changed |= simpler != *pause;
		*pause = simpler;
	}
	return changed;
}
