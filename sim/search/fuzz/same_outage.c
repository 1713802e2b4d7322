/* See same_outage.h. */
#include "sim/search/fuzz/same_outage.h"

#include <stdlib.h>
#include <string.h>

#include "sim/check/rules.h"
#include "sim/sampler/aim.h"
#include "sim/search/shrink/fault_removal.h"

enum { OUTAGE_BUDGET_PARTS = 8 };

/* A run of an earlier finding's file. */
struct earlier_outage {
	const struct found *finding;
	struct scenario *scenario;
	uint64_t seed;
};

static bool is_outage_finding(const struct found *finding)
{
	return rule_table[rule_find(finding->key.rule, strlen(finding->key.rule))].is_liveness;
}

/* Returns a run with the finding's ID. The caller frees its scenario, which is NULL if none has it.
 */
static struct earlier_outage find_earlier_outage(const struct fuzz *fuzz,
						 const struct found *finding,
						 const struct shrink_options *options)
{
	enum { SEEDS = 8 };
	const uint64_t budget = options->budget < SHRINK_BUDGET_THOROUGH ? options->budget
									 : SHRINK_BUDGET_USUAL;
	const uint64_t work = budget / OUTAGE_BUDGET_PARTS * TRIAL_UNIT_WORK;
	struct trial_limits limits = {1, options->ends, work, .candidate_work = work};

	for (const struct found *other = fuzz->findings; other < finding; other++) {
		const bool is_minimized = other->tried_runs || other->work_left;

		if (!is_minimized || !is_outage_finding(other) || other->same_outage[0] ||
		    strcmp(other->key.protocol, finding->key.protocol) != 0)
			continue;
		struct scenario *scenario = scenario_read(other->path, &(struct complaints){0});

		if (!scenario)
			continue;
		struct candidate candidate = {scenario_emit(scenario), SEEDS,
					      .limits = options->limits, .other_seeds = true,
					      .is_tentative = true};
		struct convicted run;
		const bool fails = trials(&candidate, 1, &limits, &finding->key, &run) == 0;

		free(candidate.text);
		if (fails)
			return (struct earlier_outage){other, scenario, run.seed};
		scenario_free(scenario);
	}
	return (struct earlier_outage){0};
}

bool same_outage_shrink(const struct fuzz *fuzz, const struct scenario *frame,
			struct found *finding, const struct shrink_options *options,
			struct shrunk *shrunk)
{
	const uint64_t seed = aim_run_seed(frame, finding->seed);
	struct earlier_outage earlier = {0};

	assert(!options->example_count);
	if (is_outage_finding(finding) && !options->work_left)
		earlier = find_earlier_outage(fuzz, finding, options);
	if (!earlier.scenario)
		return shrink(frame, seed, options, shrunk);
	const uint64_t kinds = fault_removal_kinds(earlier.scenario);
	struct shrink_options how = *options;

	how.examples = &kinds;
	how.example_count = 1;
	bool has_result = shrink(frame, seed, &how, shrunk);

	if (has_result && shrunk->is_explained) {
		shrunk_free(shrunk);
		how.example_count = 0;
		how.work_left = shrunk->work_left / OUTAGE_BUDGET_PARTS + 1;
		if (shrink(earlier.scenario, earlier.seed, &how, shrunk)) {
			memcpy(finding->same_outage, earlier.finding->key.id, FINDING_ID_MAX);
			shrunk->path = earlier.finding->path;
		} else {
			has_result = shrink(frame, seed, options, shrunk);
		}
	}
	scenario_free(earlier.scenario);
	return has_result;
}
