/*
 * Divides a finding's budget among the phases of its minimizations.
 *
 * Candidates are charged to one account, limits.work. A phase ends when the account holds only the
 * reserve of the later phases, so these also get whatever it leaves. Only experiments on faults may
 * use the work that is saved for later minimizations.
 *
 * The runs that convert the first input, test its planted bugs and trace the result are free.
 */
#include "sim/scenario/cost.h"
#include "sim/search/shrink/shrinking.h"

static uint64_t less_work(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* By default, a long run gets a larger budget, up to a limit. Only the cost of idle nodes raises
 * that limit, so that an overloaded run cannot take over a search. */
static uint64_t whole_budget(const struct shrinking *at, const struct scenario *scenario)
{
	enum { RUNS = 64, GROWTH_MAX = 4, THOROUGH = 3 };
	const uint64_t usual = (uint64_t)SHRINK_BUDGET_USUAL * TRIAL_UNIT_WORK;
	const uint64_t given = at->options->budget;
	const struct cluster_cost cost = cluster_cost_of(scenario);
	const nanoseconds idle = cost.startup + cluster_cost_idle(&cost, at->shrunk->was.ended);
	const uint64_t most = GROWTH_MAX * usual +
			      RUNS * (uint64_t)(idle / MILLISECOND) * TRIAL_UNIT_WORK;
	const uint64_t wanted = less_work(RUNS * at->shrunk->was.work, most);

	if (at->options->work_left)
		return at->options->work_left;
	if (given < SHRINK_BUDGET_THOROUGH)
		return given ? given * TRIAL_UNIT_WORK : UINT64_MAX;
	return (given == SHRINK_BUDGET_THOROUGH ? THOROUGH : 1) * (wanted < usual ? usual : wanted);
}

void budget_open(struct shrinking *at, uint64_t spent)
{
	struct scenario *scenario = parse(at->shrunk->text);
	const uint64_t whole = whole_budget(at, scenario);

	scenario_free(scenario);
	if (at->options->work_left)
		at->saved_work = whole / 2;
	else
		at->saved_work = at->options->has_successors ? whole / 3 : 0;
	at->budget = whole - at->saved_work;
	at->limits.work = whole;
	trial_charge(&at->limits, spent);
	budget_enter(at, BUDGET_FAULTS);
}

void budget_enter(struct shrinking *at, enum budget_phase phase)
{
	at->phase = phase;
	budget_update(at);
}

void budget_update(struct shrinking *at)
{
	const uint64_t run = at->shrunk->is.work + TRIAL_PROCESS_WORK;
	const uint64_t each_fault = less_work((count_of(at, faults_left) + 1) * 2 * run,
					      at->budget / 4);
	const uint64_t later[] = {[BUDGET_FAULTS] = each_fault,
				  [BUDGET_REST] = at->saved_work + each_fault + at->budget / 4,
				  [BUDGET_NEARBY] = at->saved_work + each_fault + at->budget / 16,
				  [BUDGET_NEEDED_FAULTS] = 0,
				  [BUDGET_NEEDED_SETTINGS] = at->saved_work};

	assert(at->phase <= BUDGET_NEEDED_SETTINGS);
	at->limits.reserve = later[at->phase] + run;
	at->limits.candidate_work = at->budget / 16 + run;
	at->over = !trial_can_start(&at->limits);
}
