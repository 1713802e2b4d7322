/*
 * See base_failure.h. A fix changes the timing of a run, so the base alone may pass the very seed
 * in which its bug showed. The run is then minimized, and the base is tested near that scenario.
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
/* After this many minimizations, a run is minimized only if the base passes its other seeds. */
enum { THOROUGH_TESTS = 8 };
/* The upgrade has a failure of its own if it adds this many failures in so many seeds. */
enum { PAIRED_SEEDS = 32, ADDED_FAILURES = 10 };
static_assert((int)PAIRED_SEEDS <= (int)TRIALS_MAX, "each seed is a candidate");

bool base_failure_is_possible(const struct scenario *scenario)
{
	return scenario->base.name && scenario->base.runs == RUNS_BOTH &&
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
	const unsigned count = is_nearby || seeds == 1 ? 1 : TRIALS_MAX;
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

/* Returns the set of the seeds with the finding, and reduces `*count` to the seeds that were run.
 */
static uint64_t failing_seeds(const struct base_failure_query *query, struct scenario scenario,
			      enum base_versions version, unsigned *count)
{
	struct trial_limits limits = {query->limits.jobs, INT64_MAX,
				      .work = (uint64_t)NEARBY_BUDGET * TRIAL_UNIT_WORK};
	struct candidate candidates[PAIRED_SEEDS];
	const unsigned planned = *count;
	struct convicted run;
	uint64_t failing = 0;

	scenario.base.runs = (uint8_t)version;
	scenario.regression = (struct regression){};
	for (unsigned i = 0; i < planned; i++) {
		scenario.last_seed = scenario.first_seed = (scenario.first_seed + 1) & INT64_MAX;
		candidates[i] = (struct candidate){scenario_emit(&scenario), 1,
						   .limits = query->limits};
	}
	for (unsigned next = 0; next < *count; next++) {
		const unsigned first = next;

		next += trials(candidates + next, planned - next, &limits, query->finding, &run);
		if (next < planned)
			failing |= UINT64_C(1) << next;
		else if (!trial_can_start(&limits))
			*count = first;
	}
	for (unsigned i = 0; i < planned; i++)
		free(candidates[i].text);
	return failing;
}

/* An incompatibility fails every seed that the base's bug fails, and many others. A mere change of
 * timing would also let some of the base's failures pass. */
static bool upgrade_adds_failures(const struct base_failure_query *query,
				  const struct scenario *minimized)
{
	unsigned count = PAIRED_SEEDS;
	const uint64_t mixed = failing_seeds(query, *minimized, RUNS_BOTH, &count);

	if (count_bits(mixed) < ADDED_FAILURES)
		return false;
	const uint64_t alone = failing_seeds(query, *minimized, RUNS_BASE, &count);
	const uint64_t added = mixed & ~alone & first_bits(count);

	return !(alone & ~mixed) && count_bits(added) >= ADDED_FAILURES;
}

/* A frequent bug of the base fails near every scenario, so only the rates can show an
 * incompatibility with its ID. This is McNemar's test, over all runs that the command has tested.
 */
static bool upgrade_raises_rate(const struct base_failure_query *query, const struct scenario *run)
{
	enum { CHI_SQUARED = 12 }; /* p = 0.0003 on one side. */
	const uint32_t hash = finding_hash(query->finding->id);
	struct paired_seeds *sum = query->evidence->findings;
	unsigned count = PAIRED_SEEDS;
	const uint64_t mixed = failing_seeds(query, *run, RUNS_BOTH, &count);
	const uint64_t alone = failing_seeds(query, *run, RUNS_BASE, &count);

	while (sum->hash && sum->hash != hash &&
	       sum < &query->evidence->findings[BASE_EVIDENCE_MAX - 1])
		sum++;
	sum->hash = hash;
	sum->added += count_bits(mixed & ~alone & first_bits(count));
	sum->repaired += count_bits(alone & ~mixed & first_bits(count));
	const int64_t excess = (int64_t)sum->added - sum->repaired;

	return excess > 0 && excess * excess > (int64_t)CHI_SQUARED * (sum->added + sum->repaired);
}

/* Without an upgrade, the new version has the finding by itself. */
static bool base_explains(const struct base_failure_query *query, const struct scenario *minimized)
{
	return minimized && base_is_used(minimized) &&
	       fails_alone(query, *minimized, RUNS_BASE, NEARBY_SEEDS, NEARBY_BUDGET) &&
	       !upgrade_adds_failures(query, minimized);
}

static bool base_explains_minimized(const struct base_failure_query *query,
				    const struct scenario *scenario)
{
	const struct shrink_options how = {.limits = query->limits,
					   .ends = INT64_MAX,
					   .finding_id = query->finding->id,
					   .budget = MINIMIZATION_BUDGET,
					   .robust = true,
					   .may_reach_base = true};
	struct shrunk shrunk;

	query->evidence->minimizations++;
	if (regression_is_finding(&scenario->regression))
		return base_explains(query, scenario);
	if (!shrink(scenario, scenario->first_seed, &how, &shrunk))
		return fails_alone(query, *scenario, RUNS_BASE, SEEDS, SEEDS_BUDGET);
	struct scenario *minimized = parse(shrunk.text);
	/* An unfinished minimization may leave a scenario that seldom fails. */
	const bool explains = base_explains(query, minimized) ||
			      (!shrunk.whole && minimized && base_is_used(minimized) &&
			       fails_alone(query, *scenario, RUNS_BASE, SEEDS, SEEDS_BUDGET) &&
			       !upgrade_adds_failures(query, minimized));

	scenario_free(minimized);
	shrunk_free(&shrunk);
	return explains;
}

/* The base alone has passed the run's own seed. */
static bool fails_nearby(const struct base_failure_query *query, const struct scenario *run)
{
	if (query->is_brief)
		return fails_alone(query, *run, RUNS_BASE, SEEDS, BRIEF_BUDGET);
	if (query->is_repeated && upgrade_raises_rate(query, run))
		return false;
	const bool is_hurried = query->is_repeated &&
				query->evidence->minimizations >= THOROUGH_TESTS;

	return (is_hurried && fails_alone(query, *run, RUNS_BASE, SEEDS, BRIEF_BUDGET)) ||
	       base_explains_minimized(query, run);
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
		occurs = fails_alone(query, *run, RUNS_BASE, 1, budget) || fails_nearby(query, run);
	/* Only a search that adds the upgrades has other runs that test the new version alone. */
	if (occurs && !query->scenario->base.is_sampled)
		occurs = !fails_alone(query, *run, RUNS_NEW, query->is_repeated ? 1 : SEEDS,
				      budget) &&
			 !child_work_cancelled();
	progress_task_end();
	scenario_free(run);
	free(text);
	return occurs;
}

bool base_failure_is_shared(const struct scenario *saved, const struct finding_key *finding,
			    const struct search_limits *limits)
{
	const struct base_failure_query query = {.finding = finding, .limits = *limits};

	assert(saved->base.name);
	return fails_alone(&query, *saved, RUNS_BASE, NEARBY_SEEDS, NEARBY_BUDGET);
}
