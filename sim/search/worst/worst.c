/* See worst.h. */
#include "sim/search/worst/worst.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/results/formats/writers.h"
#include "sim/run/written.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/batch.h"
#include "sim/search/workers/progress.h"

enum {
	ENUMERATION_CHUNK = 32,
	SEMIFINALISTS = 6,
	SEMIFINAL_SEEDS = 2,
	FINALISTS = 2,
	FINAL_SEEDS = 7,
	CLIMB_PARENTS = 3,
	CLIMB_CHUNK = 10,
	FINDING_SHRINK_BUDGET = 5000
};
/* A simpler set wins with the first fraction of the best score, or with down to the second if the
 * best set has such a result too. */
static constexpr double NEARLY = 0.9;
static constexpr double WITHIN_NOISE = 0.75;

struct contestant {
	struct fault_set set;
	unsigned faults;  /* The number of listed faults in its scenario. */
	double screening; /* The score of its first run, which stops early. It is -1 before that. */
	unsigned seeds;   /* The number of further runs. */
	struct bounded scores[FINAL_SEEDS];
	double estimate, lowest, highest; /* Of these scores. */
	bool is_invalid; /* A run has had a violation or a fault that never began, or was
			    inconclusive. */
};

/* The search of one system. A contestant is known by its index. */
struct contest {
	struct worst_search *search;
	uint64_t point;
	const struct fault_budget *budget;
	struct fault_space space;
	struct scenario *plain; /* The point without the faults of the search. */
	struct contestant *all;
	size_t count;
	struct contest_run {
		size_t contestant;
		uint64_t seed;
	} * runs; /* Of the current batch. */
	bool is_screening;
	struct pcg32 random;
	uint64_t first_seed;
	struct progress *progress;
	bool has_defect;
};

/* ---- Runs ------------------------------------------------------------------------------------ */

/* Returns a new mapping. It states the times, because a fault would move their defaults. */
static struct node *settings_of_set(const struct contest *contest, const struct fault_set *set)
{
	struct text text = {};
	unsigned listed = 0;

	for (unsigned i = 0; i < contest->plain->fault_count; i++)
		listed += !contest->plain->faults[i].is_repetition;
	text_add(&text, "{run.warmup: ");
	write_duration(contest->plain->warmup, &text);
	text_add(&text, ", run.duration: ");
	write_duration(contest->plain->duration, &text);
	fault_set_write(set, &contest->space, listed + 1, &text);
	text_add(&text, "}");
	struct node *settings = tree_read(text.bytes, text.size, &(struct complaints){0});

	assert(settings);
	free(text.bytes);
	return settings;
}

/* Returns NULL if the system cannot have these faults. */
static struct scenario *scenario_of_set(const struct contest *contest, const struct fault_set *set)
{
	struct node *settings = settings_of_set(contest, set);
	struct scenario *scenario = sweep_scenario_with(contest->search->sweep, contest->point,
							settings, &(struct complaints){0});

	tree_free(settings);
	return scenario;
}

static struct scenario *describe_contest_run(void *context, size_t run, uint64_t *seed)
{
	const struct contest *contest = context;

	*seed = contest->runs[run].seed;
	return memory_checked(
		scenario_of_set(contest, &contest->all[contest->runs[run].contestant].set));
}

static struct shrunk minimize_finding(const struct worst_search *search,
				      const struct scenario *scenario, uint64_t seed,
				      const char *id)
{
	const struct shrink_options options = {.limits = search->limits,
					       .ends = search->ends ? search->ends : INT64_MAX,
					       .finding_id = id,
					       .budget = FINDING_SHRINK_BUDGET};
	struct scenario whole = *scenario;
	struct shrunk shrunk;

	if (shrink(scenario, seed, &options, &shrunk)) {
		shrunk.path = search->sweep->path;
		return shrunk;
	}
	scenario_keep_seed(&whole, seed);
	return (struct shrunk){.text = scenario_emit(&whole)};
}

static void note_finding(struct contest *contest, size_t run, const struct run_record *record)
{
	struct worst_search *search = contest->search;
	struct worst_finding finding = {};
	uint64_t seed;
	struct scenario *scenario = describe_contest_run(contest, run, &seed);

	verdict_finding(scenario, &record->result, &finding.key);
	bool is_new = search->finding_count < WORST_FINDINGS_MAX &&
		      !known_match_run(search->known, &finding.key, &record->result.check);

	for (unsigned i = 0; i < search->finding_count; i++)
		is_new &= strcmp(search->findings[i].key.id, finding.key.id) != 0;
	if (is_new) {
		finding.sentence = copy_text(record_reason(scenario, record));
		finding.shrunk = minimize_finding(search, scenario, seed, finding.key.id);
		search->findings[search->finding_count++] = finding;
	}
	scenario_free(scenario);
}

/* The report has the median. The mean is lower if a set often has no effect, and then counts. A
 * limit applies to each run, so a rare peak counts in that case. */
static void add_score(struct contestant *contestant, double score, bool has_limit)
{
	contestant->lowest = contestant->seeds ? fmin(contestant->lowest, score) : score;
	contestant->scores[contestant->seeds++] = (struct bounded){score, score};
	const double mean =
		statistic_of(contestant->scores, contestant->seeds, STATISTIC_MEAN).value;
	const double median =
		statistic_of(contestant->scores, contestant->seeds, STATISTIC_MEDIAN).value;

	contestant->highest = fmax(contestant->highest, score);
	contestant->estimate = has_limit ? (contestant->highest + mean) / 2
					 : fmin(median, mean) + mean / 1000;
}

/* A worker that has died twice ends the search. */
static bool receive_score(void *context, size_t run, const struct run_record *record)
{
	struct contest *contest = context;
	struct worst_search *search = contest->search;
	struct contestant *contestant = &contest->all[contest->runs[run].contestant];
	const double score = objective_score(search->objective, &record->metrics);

	contest->has_defect |= record->died != 0;
	if (record->result.verdict == VIOLATED)
		note_finding(contest, run, record);
	contestant->is_invalid |= record->died || record->result.verdict != HOLDS ||
				  (!contest->is_screening &&
				   record->result.faults_fired - record->result.faults_drawn <
					   contestant->faults);
	if (contest->is_screening)
		contestant->screening = score;
	else
		add_score(contestant, score, search->has_limit);
	search->simulated += record->result.ended;
	contest->progress->findings = search->finding_count;
	progress_show(contest->progress, "worst", ++search->runs, 0, search->ends);
	if (record->died) {
		progress_end(contest->progress);
		complain_of("internal error: a worker process ended twice in seed %" PRIu64,
			    contest->runs[run].seed);
	}
	return !record->died;
}

/* Returns the time at which a run stops, or 0. A screening run sees a third of the faults' time. */
static nanoseconds stop_of(const struct contest *contest, bool is_screening)
{
	const struct fault_space *space = &contest->space;

	if (contest->search->objective->needs_whole_run)
		return 0;
	return is_screening ? space->start + (space->end - space->start) / 3 : contest->plain->heal;
}

/* Runs each contestant until it has `seeds` scores, or screens it if that is 0. Each screening has
 * a seed of its own, and the other runs share theirs. */
static void measure(struct contest *contest, const size_t *which, size_t count, unsigned seeds)
{
	struct batch batch = {0,
			      contest->search->limits,
			      contest,
			      describe_contest_run,
			      receive_score,
			      stop_of(contest, !seeds)};

	contest->is_screening = !seeds;
	contest->runs = array_new(count * seeds + count + 1, sizeof(*contest->runs));
	for (size_t i = 0; i < count && !contest->has_defect; i++) {
		const struct contestant *contestant = &contest->all[which[i]];

		if (!seeds && contestant->screening < 0 && !contestant->is_invalid)
			contest->runs[batch.count++] = (struct contest_run){
				which[i], contest->first_seed + FINAL_SEEDS + which[i]};
		for (unsigned n = contestant->seeds; n < seeds && !contestant->is_invalid; n++)
			contest->runs[batch.count++] = (struct contest_run){
				which[i], contest->first_seed + n};
	}
	batch_perform(&batch);
	free(contest->runs);
}

/* Appends the set's contestant to `which`, unless that has it. Returns true if the set is new. */
static bool enter(struct contest *contest, const struct fault_set *set, size_t *which,
		  size_t *count)
{
	size_t index = 0, place = 0;

	while (index < contest->count && (contest->all[index].set.count != set->count ||
					  memcmp(contest->all[index].set.list, set->list,
						 set->count * sizeof(*set->list)) != 0))
		index++;
	while (place < *count && which[place] != index)
		place++;
	which[place] = index;
	*count += place == *count;
	if (index < contest->count)
		return false;
	struct scenario *scenario = scenario_of_set(contest, set);

	contest->all = array_reserve(contest->all, contest->count, 1, sizeof(*contest->all));
	contest->all[contest->count++] = (struct contestant){
		*set, scenario ? scenario->fault_count : 0, .screening = -1,
		.is_invalid = !scenario};
	scenario_free(scenario);
	return true;
}

/* ---- Phases ---------------------------------------------------------------------------------- */

static bool is_ranked(const struct contest *contest, size_t index, unsigned seeds)
{
	const struct contestant *contestant = &contest->all[index];

	return !contestant->is_invalid &&
	       (seeds ? contestant->seeds >= seeds : contestant->screening >= 0) &&
	       fault_set_fits(&contestant->set, &contest->space, contest->budget);
}

static double rank_of(const struct contest *contest, size_t index, unsigned seeds)
{
	return seeds ? contest->all[index].estimate : contest->all[index].screening;
}

/* Stores the best contestants with at least `seeds` scores, or for 0 the best in the screening.
 * Returns their number. */
static size_t find_best(const struct contest *contest, unsigned seeds, size_t *best, size_t most)
{
	size_t count = 0;

	for (size_t i = 0; i < contest->count; i++) {
		size_t place = count;

		if (!is_ranked(contest, i, seeds))
			continue;
		for (;
		     place && rank_of(contest, best[place - 1], seeds) < rank_of(contest, i, seeds);
		     place--)
			if (place < most)
				best[place] = best[place - 1];
		if (place < most)
			best[place] = i;
		count += count < most;
	}
	return count;
}

/* Returns the least estimate with which a simpler set replaces this one. */
static double enough_to_replace(const struct contestant *best)
{
	return fmax(WITHIN_NOISE * best->estimate, fmin(NEARLY * best->estimate, best->lowest));
}

/* Returns the simplest contestant with nearly the best score, among those with the most seeds.
 * Returns SIZE_MAX if there is none. */
static size_t find_winner(const struct contest *contest)
{
	size_t winner = SIZE_MAX;
	unsigned seeds = FINAL_SEEDS;

	while (seeds && !find_best(contest, seeds, &winner, 1))
		seeds--;
	if (!seeds)
		find_best(contest, 0, &winner, 1);
	const double enough = seeds ? enough_to_replace(&contest->all[winner]) : 0;

	for (size_t i = 0; i < contest->count && seeds; i++) {
		const struct contestant *own = &contest->all[i], *other = &contest->all[winner];
		const unsigned a = fault_set_complexity(&own->set),
			       b = fault_set_complexity(&other->set);

		if (is_ranked(contest, i, seeds) && own->estimate >= enough &&
		    (a < b || (a == b && own->estimate > other->estimate)))
			winner = i;
	}
	return winner;
}

static bool is_saturated(const struct contest *contest, size_t index, unsigned seeds)
{
	const nanoseconds stop = stop_of(contest, !seeds), end = contest->space.end;

	return rank_of(contest, index, seeds) >=
	       NEARLY * objective_saturation(contest->search->objective, &contest->space,
					     stop ? lesser(stop, end) : end);
}

/* The screening cannot order the sets that reach the maximum, so each of them gets a longer run. */
static void race(struct contest *contest, size_t least)
{
	size_t *best = array_new(contest->count + 1, sizeof(*best));
	size_t count = find_best(contest, 0, best, contest->count);

	while (count > least && !is_saturated(contest, best[count - 1], 0))
		count--;
	measure(contest, best, count, 1);
	count = find_best(contest, 1, best, SEMIFINALISTS);
	while (count > least && !is_saturated(contest, best[count - 1], 1))
		count--;
	measure(contest, best, count, SEMIFINAL_SEEDS);
	if (count)
		measure(contest, best, find_best(contest, SEMIFINAL_SEEDS, best, FINALISTS),
			FINAL_SEEDS);
	free(best);
}

/* Returns true if no further set can be much worse, or if the search must end. */
static bool is_decided(struct contest *contest)
{
	size_t best;

	race(contest, 0);
	return child_work_cancelled() || contest->has_defect ||
	       (find_best(contest, FINAL_SEEDS, &best, 1) &&
		is_saturated(contest, best, FINAL_SEEDS));
}

/* Returns false if it has left out some classes, although they may be worse. */
static bool enumerate(struct contest *contest, size_t most)
{
	size_t total, classes;
	struct fault_set *sets = fault_classes_list(&contest->space, contest->budget, most + 1,
						    &total, &classes);
	const size_t end = total > most ? most : total;

	for (size_t next = 0; next < end && !is_decided(contest);) {
		size_t which[ENUMERATION_CHUNK], count = 0;

		while (next < end && count < ENUMERATION_CHUNK)
			enter(contest, &sets[next++], which, &count);
		measure(contest, which, count, 0);
	}
	free(sets);
	return classes <= end || is_decided(contest);
}

static void climb(struct contest *contest, size_t candidates)
{
	enum { ATTEMPTS = 50 * CLIMB_CHUNK };

	for (size_t tried = 0; tried < candidates && !is_decided(contest); tried += CLIMB_CHUNK) {
		size_t best[CLIMB_PARENTS], which[CLIMB_CHUNK], count = 0;
		const size_t parents = find_best(contest, 0, best, CLIMB_PARENTS);

		for (unsigned i = 0; i < ATTEMPTS && parents && count < CLIMB_CHUNK; i++) {
			const size_t parent =
				best[pcg32_below(&contest->random, (uint32_t)parents)];
			const struct fault_set set = fault_set_mutate(
				&contest->all[parent].set, &contest->space, contest->budget,
				&contest->random);
			size_t larger = count;

			if (fault_set_fits(&set, &contest->space, contest->budget) &&
			    enter(contest, &set, which, &larger))
				count = larger;
		}
		measure(contest, which, count, 0);
	}
}

/* Enters the sets that lack one of the faults, or its trigger, or all delays. */
static size_t enter_simpler(struct contest *contest, const struct fault_set *set, size_t *which)
{
	struct fault_set at_once = *set;
	size_t count = 0;

	for (unsigned i = 0; i < set->count; i++) {
		struct fault_set simpler = fault_set_without(set, i);
		const struct set_fault fault = set->list[i];

		if (simpler.count)
			enter(contest, &simpler, which, &count);
		if (fault.item == BUDGET_CRASH && fault.variant) {
			simpler = *set;
			simpler.list[i].variant = simpler.list[i].level = 0;
			enter(contest, &simpler, which, &count);
		}
		at_once.list[i].delay = 0;
	}
	fault_set_sort(&at_once);
	enter(contest, &at_once, which, &count);
	return count;
}

static size_t minimize(struct contest *contest)
{
	size_t winner = find_winner(contest), previous = SIZE_MAX;

	for (unsigned round = 0; winner != previous && winner != SIZE_MAX && round < BUDGET_ANY;
	     round++) {
		const struct fault_set set = contest->all[winner].set;
		size_t which[2 * BUDGET_ANY + 1];
		const size_t count = enter_simpler(contest, &set, which);
		const double enough = enough_to_replace(&contest->all[winner]);

		measure(contest, which, count, SEMIFINAL_SEEDS);
		previous = winner;
		for (size_t i = 0; i < count && winner == previous; i++)
			if (contest->all[which[i]].estimate >= WITHIN_NOISE * enough) {
				measure(contest, &which[i], 1, FINAL_SEEDS);
				winner = find_winner(contest);
			}
	}
	return winner;
}

/* ---- Cells ----------------------------------------------------------------------------------- */

static void search_cell(struct contest *contest, struct worst_cell *cell)
{
	struct worst_search *search = contest->search;
	const size_t local = search->candidates / 10;
	const bool is_complete = enumerate(contest, search->candidates - local);

	climb(contest, local);
	if (!is_decided(contest))
		race(contest, SEMIFINALISTS);
	const size_t winner = minimize(contest);
	const struct fault_set set = winner == SIZE_MAX ? (struct fault_set){}
							: contest->all[winner].set;

	sweep_add_case(search->sweep, contest->point, settings_of_set(contest, &set));
	cell->description = fault_set_describe(&set, &contest->space);
	cell->has_faults = set.count > 0;
	cell->gap = child_work_cancelled() ? "the search was stopped early"
		    : !set.count           ? "no fault fits the budget and gives a conclusive run"
		    : !is_complete         ? "the budget has more sets of faults than --candidates"
					   : NULL;
}

static bool differ_only_in_budget(const struct worst_search *search, uint64_t a, uint64_t b)
{
	for (unsigned i = 0; i < search->sweep->parameter_count; i++)
		if (i != search->budget_axis &&
		    sweep_value_at(search->sweep, a, i) != sweep_value_at(search->sweep, b, i))
			return false;
	return true;
}

/* Returns the first of the search's seeds. Those of the sweep are not among them. */
static uint64_t choose_seeds(const struct sweep *sweep, struct pcg32 *random)
{
	const uint64_t span = UINT64_C(1) << 20,
		       first = (1 + (uint64_t)pcg32_below(random, 1 << 20)) * span;

	return first <= sweep->seeds[1] && sweep->seeds[0] < first + span ? sweep->seeds[1] + 1
									  : first;
}

static int status_of_error(const struct contest *contest)
{
	return external_error_status()     ? external_error_status()
	       : child_ran_out_of_memory() ? STATUS_INCONCLUSIVE
	       : contest->has_defect       ? STATUS_DEFECT
					   : STATUS_GO_ON;
}

/* Searches all cells of the system that has the point `first`. `*left` counts the other cells. */
static int search_system(struct worst_search *search, uint64_t first, struct progress *progress,
			 int64_t *left)
{
	const struct sweep *sweep = search->sweep;
	struct contest contest = {
		search, .random = pcg32_seeded(search->seed, 0), .progress = progress,
		.plain = memory_checked(sweep_scenario(sweep, first, &(struct complaints){0}))};
	int status = STATUS_GO_ON;

	contest.space = fault_space_of(contest.plain);
	contest.first_seed = choose_seeds(sweep, &contest.random);
	for (uint64_t point = first; point < sweep->point_count && status == STATUS_GO_ON;
	     point++) {
		const struct sweep_value *value = sweep_value_at(sweep, point, search->budget_axis);
		struct worst_cell *cell = &search->cells[point];

		if (!differ_only_in_budget(search, first, point))
			continue;
		cell->system = search->systems;
		cell->budget = (unsigned)(value - sweep->parameters[search->budget_axis].values);
		contest.point = point;
		contest.budget = &search->budgets[cell->budget];
		snprintf(progress->detail, sizeof(progress->detail),
			 "%s, %s; %" PRId64 " cells left",
			 asked_group(contest.plain)->protocol->name, value->label, *left);
		assert(*left > 0);
		child_set_deadline(search->ends ? wall_ms() + (search->ends - wall_ms()) / *left
						: 0);
		search_cell(&contest, cell);
		child_set_deadline(0);
		--*left;
		status = status_of_error(&contest);
	}
	search->systems++;
	scenario_free(contest.plain);
	free(contest.all);
	return status;
}

int worst_search_run(struct worst_search *search)
{
	int64_t left = (int64_t)search->sweep->point_count;
	struct progress progress = {};
	int status = STATUS_GO_ON;

	assert(left <= WORST_CELLS_MAX);
	progress_begin(&progress);
	for (uint64_t point = 0; point < search->sweep->point_count && status == STATUS_GO_ON;
	     point++)
		if (!search->cells[point].description)
			status = search_system(search, point, &progress, &left);
	progress_end(&progress);
	return status;
}

void worst_search_free(struct worst_search *search)
{
	for (size_t i = 0; i < WORST_CELLS_MAX; i++)
		free(search->cells[i].description);
	for (unsigned i = 0; i < search->finding_count; i++) {
		free(search->findings[i].sentence);
		shrunk_free(&search->findings[i].shrunk);
	}
}
