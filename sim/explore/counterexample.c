/* Turns the path to a violation into a scenario, and confirms it with an ordinary run. */
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/status.h"
#include "sim/explore/replay.h"
#include "sim/search/campaign.h"
#include "sim/search/shrink/shrink.h"

/* The search for a shortest path may cost this much more than all searches before it. */
enum { SHORTEST_WORK_FACTOR = 2, SHORTEST_WORK_MIN = 4000000 };

/* These reductions take moves that the violation may not need, or miss paths at first. */
enum { LENGTHENING = REDUCE_SUBSUME | REDUCE_STALE };

/* Repeats the search without those reductions. Keeps the old path if that does not finish. */
static bool find_shortest(struct explorer *explorer, const struct explore_bounds *bounds)
{
	struct path found = explorer->path;
	struct violation violation = explorer->violation;
	struct search_result result;

	if (!(explorer->reductions & LENGTHENING))
		return true;
	explorer->path = (struct path){0};
	explorer->reductions &= ~(unsigned)LENGTHENING;
	if (search_run(explorer, bounds,
		       SHORTEST_WORK_FACTOR * explorer->states + SHORTEST_WORK_MIN,
		       &result) == SEARCH_VIOLATION) {
		free(found.moves);
		return true;
	}
	free(explorer->path.moves);
	explorer->path = found;
	explorer->violation = violation;
	return false;
}

/* Removes default choices and the marks of tickets. Returns the number of clients in the steps. */
static unsigned tidy_steps(struct scenario_step *steps, unsigned count)
{
	unsigned clients = 0;

	for (struct scenario_step *step = steps; step < steps + count; step++) {
		while (step->choice_count && !step->choices[step->choice_count - 1])
			step->choice_count--;
		if (step->kind == STEP_FIRE && is_marked_ticket(step->number))
			step->number -= TICKET_ORIGIN;
		clients += step->kind == STEP_INVOKE;
	}
	return clients ? clients : 1;
}

void counterexample_write(struct explorer *explorer, struct exploration *result)
{
	struct scenario scenario = *explorer->model->scenario;
	char name[SCENARIO_NAME_MAX + 1];

	result->shortest = find_shortest(explorer, &result->found_within);
	result->violation = explorer->violation;
	result->moves = (unsigned)explorer->path.length - explorer->model->nodes;
	finding_of_violation(&scenario, &result->violation, &result->finding);
	snprintf(name, sizeof(name), "explored-%.26s-%.26s", result->finding.protocol,
		 result->finding.checker);
	scenario.name = name;
	scenario.steps = replay_steps(explorer, &scenario.step_count);
	scenario.workload.clients = tidy_steps(scenario.steps, scenario.step_count);
	result->seed = boot_seed(explorer->moves[explorer->path.moves[0]].input);
	scenario.first_seed = scenario.last_seed = result->seed;
	scenario.plots = 1U << PLOT_MESSAGES;
	expect_finding(&scenario, result->violation.judge);
	result->scenario = scenario_emit(&scenario);
	free(scenario.steps);
}

void counterexample_confirm(struct exploration *result)
{
	const struct campaign_options once = {
		.first = result->seed, .last = result->seed, .replay = ""};
	struct campaign *campaign = array_new(1, sizeof(*campaign));
	const struct run_result *run = &campaign->sample.result;
	struct complaints complaints = {0};
	struct scenario *scenario = scenario_parse("counterexample", result->scenario,
						   strlen(result->scenario), &complaints);

	if (scenario)
		campaign_run(scenario, &once, campaign);
	if (run->check.violated) {
		result->verdict = EXPLORE_VIOLATED;
		result->violation = run->check.first;
		finding_of_run(scenario, run, &result->finding);
	} else if (campaign->status == STATUS_DEFECT) {
		result->verdict = EXPLORE_INCONCLUSIVE;
		snprintf(result->reason, EXPLORE_TEXT_MAX, "internal error in Ordeal");
	} else {
		result->verdict = was_interrupted() ? EXPLORE_INTERRUPTED : EXPLORE_INCONCLUSIVE;
		snprintf(result->reason, EXPLORE_TEXT_MAX,
			 "the search found a violation of %s that an ordinary run does not "
			 "confirm%s%.200s",
			 judges[result->violation.judge].name,
			 !scenario || run->reason[0] ? ": " : "",
			 scenario ? run->reason : complaints.list[0].text);
	}
	scenario_free(scenario);
	free(campaign);
}
