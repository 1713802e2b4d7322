/*
 * See base_failure.h. A fix changes the timing of a run, so the base alone may pass the very seed
 * in which its bug showed. The experiments therefore become wider: the same run, the same scenario
 * with other seeds, and then the minimized scenario, which fails for far more seeds.
 */
#include "sim/search/base_failure.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/base/base.h"
#include "sim/search/frames.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

/* The budgets are in the units of --shrink-budget. */
enum { SEEDS = 256, SEEDS_BUDGET = 5000, BRIEF_BUDGET = 500, MINIMIZATION_BUDGET = 5000 };
enum { NEARBY_SEEDS = 1024, NEARBY_BUDGET = 5000 };

bool base_failure_is_possible(const struct scenario *scenario)
{
	return scenario->base.runs == RUNS_BOTH &&
	       (scenario->base.is_sampled || base_is_used(scenario));
}

static struct scenario *parse(const char *text)
{
	return scenario_parse("base", text, strlen(text), &(struct complaints){0});
}

/* Tries the seeds from the scenario's first one on. Those of a saved finding are its nearby runs.
 */
static bool fails_alone(const struct base_failure_query *query, struct scenario scenario,
			enum base_versions version, unsigned seeds, uint64_t budget)
{
	struct trial_limits limits = {query->limits.jobs, INT64_MAX,
				      .work = budget * TRIAL_UNIT_WORK};
	struct candidate candidates[TRIALS_MAX];
	const bool is_nearby = regression_is_finding(&scenario.regression);
	const unsigned count = is_nearby ? 1 : TRIALS_MAX;
	struct convicted run;

	scenario.base.runs = (uint8_t)version;
	limits.candidate_work = limits.work;
	for (unsigned i = 0; i < count; i++) {
		candidates[i] = (struct candidate){scenario_emit(&scenario), seeds / count,
						   .limits = query->limits};
		scenario.last_seed = scenario.first_seed = (scenario.first_seed + seeds / count) &
							   INT64_MAX;
	}
	const bool fails = trials(candidates, count, &limits, query->finding, &run) < count;

	for (unsigned i = 0; i < count; i++)
		free(candidates[i].text);
	return fails;
}

static bool minimized_base_fails(const struct base_failure_query *query,
				 const struct scenario *scenario)
{
	const struct shrink_options how = {.limits = query->limits,
					   .ends = INT64_MAX,
					   .finding_id = query->finding->id,
					   .budget = MINIMIZATION_BUDGET,
					   .robust = true};
	struct shrunk shrunk;

	if (!shrink(scenario, scenario->first_seed, &how, &shrunk))
		return false;
	struct scenario *minimized = parse(shrunk.text);
	/* Without an upgrade, the new version has the finding by itself. */
	const bool fails = minimized && base_is_used(minimized) &&
			   fails_alone(query, *minimized, RUNS_BASE, NEARBY_SEEDS, NEARBY_BUDGET);

	scenario_free(minimized);
	shrunk_free(&shrunk);
	return fails;
}

bool base_failure_occurs(const struct base_failure_query *query)
{
	char *text = world_text(query->scenario, query->seed);
	struct scenario *run = parse(text);
	const uint64_t budget = query->is_brief ? BRIEF_BUDGET : SEEDS_BUDGET;
	bool occurs = false;

	assert(base_failure_is_possible(query->scenario));
	progress_task_begin("testing the base alone");
	if (run && base_is_used(run))
		occurs = fails_alone(query, *run, RUNS_BASE, SEEDS, budget) ||
			 (!query->is_brief && minimized_base_fails(query, run));
	/* Only a search that adds the upgrades has other runs that test the new version alone. */
	if (occurs && !query->scenario->base.is_sampled)
		occurs = !fails_alone(query, *run, RUNS_NEW, SEEDS, budget) &&
			 !child_work_cancelled();
	progress_task_end();
	scenario_free(run);
	free(text);
	return occurs;
}
