/* See suspect.h. */
#include "sim/run/experiments/suspect.h"

#include "sim/plugin/plugin.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"
#include "sim/world/guard/arguments.h"
#include "sim/world/guard/blame.h"

struct suspect_trial {
	struct blame_suspect suspect; /* Of the original run, and then of the repetition. */
	bool closely;                 /* With memory checks, which also move all memory. */
};

static void record_calls(void *state)
{
	const struct suspect_trial *trial = state;
	unsigned count;
	const struct static_data *statics = plugin_data(SANITIZED || trial->closely, &count);

	arguments_watch(statics, count, trial->suspect.handler);
}

static void take_suspect(struct theatre *theatre, void *state)
{
	(void)theatre;
	((struct suspect_trial *)state)->suspect = blame_take_suspect();
}

static bool recurs(const struct theatre *theatre, struct blame_suspect suspect, bool closely)
{
	struct suspect_trial trial = {suspect, closely};

	return repetition_perform(theatre, &(struct repetition){.checks_safety = true,
								.closely = closely,
								.prepare = record_calls,
								.conclude = take_suspect,
								.state = &trial,
								.size = sizeof(trial)}) &&
	       trial.suspect.site == suspect.site;
}

void suspect_test(struct theatre *theatre)
{
	static uintptr_t acquitted; /* A search meets the same invalid argument in many runs. */

	if (theatre->options->repetition)
		return;
	const struct blame_suspect suspect = blame_take_suspect();

	if (!suspect.site || suspect.site == acquitted)
		return;
	if (recurs(theatre, suspect, true) && recurs(theatre, suspect, false))
		blame_simulator(theatre->world, suspect.site, suspect.signal);
	acquitted = suspect.site;
}
