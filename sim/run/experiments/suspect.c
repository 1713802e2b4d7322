/* See suspect.h. */
#include "sim/run/experiments/suspect.h"

#include "sim/plugin/plugin.h"
#include "sim/run/context.h"
#include "sim/search/workers/child.h"
#include "sim/world/guard/arguments.h"
#include "sim/world/guard/blame.h"

struct repetition {
	const struct theatre *of;     /* It holds the run that crashed. */
	struct blame_suspect suspect; /* Of that run. */
	bool closely;                 /* With memory checks, which also move all memory. */
};

static bool is_repeating; /* In the child, which reports its suspect instead of testing it. */

static bool always_continue(void *context, const struct violation *violation)
{
	(void)context, (void)violation;
	return true;
}

static void repeat(int parent, void *context)
{
	const struct repetition *repetition = context;
	const struct run_options *first = repetition->of->options;
	const struct run_options options = {.seed = first->seed,
					    .closely = repetition->closely,
					    .source = first->source,
					    .heal_after = first->heal_after,
					    .goes_on = always_continue};
	static struct run_result result;
	unsigned count;
	const struct static_data *statics = plugin_data(SANITIZED || options.closely, &count);

	is_repeating = true;
	arguments_watch(statics, count, repetition->suspect.handler);
	run_scenario(theatre_open(ARENA_BASE), repetition->of->given, &options, &result);
	const struct blame_suspect again = blame_take_suspect();

	child_tell(parent, &again.site, sizeof(again.site));
}

static bool recurs(const struct theatre *theatre, struct blame_suspect suspect, bool closely)
{
	uintptr_t site;

	return child_call(repeat, &(struct repetition){theatre, suspect, closely}, &site,
			  sizeof(site)) &&
	       site == suspect.site;
}

void suspect_test(struct theatre *theatre)
{
	static uintptr_t acquitted; /* A search meets the same invalid argument in many runs. */

	if (is_repeating)
		return;
	const struct blame_suspect suspect = blame_take_suspect();

	if (!suspect.site || suspect.site == acquitted || theatre->options->drain)
		return;
	if (recurs(theatre, suspect, true) && recurs(theatre, suspect, false))
		blame_simulator(theatre->world, suspect.site, suspect.signal);
	acquitted = suspect.site;
}
