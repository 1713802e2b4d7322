/*
 * The last phase, which turns the minimized scenario into a regression test.
 *
 * A minimal scenario fails only just, so that most edits of the system would lose the failure. This
 * phase tries roles, triggers and wider windows. It judges each change by the share of nearby runs
 * with new random choices that have the finding. The recorded run must always keep it.
 */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/base/version.h"
#include "sim/faults/points.h"
#include "sim/regression/nearby.h"
#include "sim/regression/numbering.h"
#include "sim/run/known_crashes.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/reader.h"
#include "sim/search/shrink/shrinking.h"

enum { SECOND_OF_WORK = 1000 * TRIAL_UNIT_WORK };

static probability_t rate_of(const struct nearby_rate *rate)
{
	return rate->runs ? PROBABILITY_ONE * rate->failures / rate->runs : 0;
}

/* The runs should have ten failures. An edit can make them rarer, so cheap runs get a third of a
 * second in any case. */
static uint32_t planned_runs(const struct scenario *scenario, const struct nearby_rate *rate,
			     uint64_t work)
{
	enum { FAILURES = 10, LEAST = NEARBY_RUNS_LEAST, MOST = 20000 };
	const uint64_t cheap = SECOND_OF_WORK / 3 / work;
	const uint64_t limit = nearby_budget(scenario) * TRIAL_UNIT_WORK / work;
	uint64_t runs = rate->failures ? (uint64_t)FAILURES * rate->runs / rate->failures : MOST;

	runs = runs < cheap ? cheap : runs < limit ? runs : limit;
	return runs < LEAST ? LEAST : runs < MOST ? (uint32_t)runs : MOST;
}

char *shrink_regression_text(const char *text, const char *finding_id, const struct convicted *run)
{
	enum { UNKNOWN_COST_RUNS = 1000, UNKNOWN_COST_SLOW_RUNS = 20, DIGITS = 10000 };
	struct scenario *scenario = parse(text);

	if (!scenario)
		return copy_text(text);
	struct regression *regression = &scenario->regression;

	numbering_record(scenario);
	free(regression->finding);
	regression->finding = copy_text(finding_id);
	regression->reproduces = 0;
	regression->timeout = scenario_patience(scenario);
	regression->nearby_runs = cluster_cost_of(scenario).slow ? UNKNOWN_COST_SLOW_RUNS
								 : UNKNOWN_COST_RUNS;
	if (run && run->nearby.runs) {
		const struct nearby_rate *rate = &run->nearby;
		const uint64_t rounded = (uint64_t)DIGITS * rate->failures / rate->runs;

		regression->nearby_runs = planned_runs(scenario, rate, rate->run_work);
		regression->reproduces = 1 + (PROBABILITY_ONE * rounded + DIGITS / 2) / DIGITS;
	}
	char *result = scenario_emit(scenario);

	scenario_free(scenario);
	return result;
}

/* ---- Trying a change ------------------------------------------------------------------------- */

static bool needs_more(const struct shrinking *at)
{
	return trial_can_start(&at->limits) &&
	       rate_of(&at->shrunk->is.nearby) < PROBABILITY_ONE / 4;
}

/* Keeps `changed` if its rate is at least `percent` of the current one, and frees it. Above 100,
 * the rate must also be above zero. */
static bool keep_if(struct shrinking *at, struct scenario *changed, unsigned percent)
{
	struct shrunk *shrunk = at->shrunk;
	struct candidate candidate = {scenario_emit(changed),
				      .seeds = 1,
				      .events_max = at->events_max + 1,
				      .needs_bug = at->needs_bug,
				      .needs_upgrade = at->needs_upgrade,
				      .limits = at->options->limits,
				      .nearby_work = at->measurement_work,
				      .is_tentative = at->is_tentative,
				      .is_livelock = at->is_livelock};
	struct convicted is;
	const bool kept = (!percent || strcmp(candidate.text, shrunk->text) != 0) &&
			  trials(&candidate, 1, &at->limits, &shrunk->finding, &is) == 0 &&
			  rate_of(&is.nearby) >=
				  rate_of(&shrunk->is.nearby) * percent / 100 + (percent > 100);

	scenario_free(changed);
	if (kept)
		go_back(at, candidate.text, is);
	else
		free(candidate.text);
	return kept;
}

/* Minimization may leave settings under which even a correct system makes no progress. */
static void check_only_safety(struct shrinking *at)
{
	const enum judge checker = at->shrunk->is.violation.judge;

	if (judges[checker].depends_on_timing || judges[checker].part_of == PART_OF_LIVE)
		return;
	for (unsigned keeps_probes = 0; keeps_probes < 2; keeps_probes++) {
		struct scenario *scenario = parse(at->shrunk->text);

		free(scenario->first_operation);
		scenario->first_operation = NULL;
		const struct scenario before = *scenario;

		scenario->safety_only = true;
		ignored_restore(scenario, &before);
		derive(scenario);
		if (!keeps_probes && scenario->workload.clients)
			scenario->probe_keys = 0;
		/* A replay would warn that these keys do not apply. */
		scenario->every_node_serves = scenario->probe_leaders = false;
		scenario->quiet_after_heal = scenario->probe_membership = false;
		drop_unchecked_liveness(scenario);
		if (keep_if(at, scenario, 0))
			return;
	}
}

/* The faults still end at the old time, and the operations of `world` stay the same. */
static void postpone_heal(struct scenario *scenario, struct world *world, nanoseconds heal)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (!scenario->faults[i].lasts && fault_kinds[scenario->faults[i].kind].lasts)
			scenario->faults[i].lasts = greater(scenario->heal - scenario->faults[i].at,
							    1);
	scenario->heal = scenario->duration = greater(heal, scenario->duration);
	if (scenario->workload.script_count) {
		free(scenario->workload.script);
		write_script(world, scenario);
	}
}

/* The violation may need a known crash. A fault just after each one replaces it once it is fixed.
 */
static void back_up_known_crashes(struct shrinking *at)
{
	enum { DOWNTIME = 100 * MILLISECOND };
	struct scenario *scenario = parse(at->shrunk->text);

	if (!scenario->known_crashes[0]) {
		scenario_free(scenario);
		return;
	}
	struct theatre *theatre = theatre_open(ARENA_BASE);
	const nanoseconds violated =
		run_for_events(at, theatre, scenario, (struct run_options){0})->check.first.time;
	const struct known_crashes *crashes = known_crashes_of(theatre);

	if (crashes && crashes->list[0].time + DOWNTIME > scenario->heal &&
	    crashes->list[0].time <= violated)
		postpone_heal(scenario, theatre_world(theatre), violated + DOWNTIME);
	for (unsigned i = 0; crashes && i < crashes->count && scenario->fault_count < FAULTS_MAX &&
			     crashes->list[i].time + DOWNTIME <= scenario->heal;
	     i++) {
		const struct fault crash = {
			FAULT_CRASH, crashes->list[i].time + 1, DOWNTIME - 1, 1,
			.part = {{1, {{TARGET_ENDPOINT, crashes->list[i].node, 0}}}}};

		scenario->faults = memory_checked(
			reallocarray(scenario->faults, scenario->fault_count + 1, sizeof(crash)));
		scenario->faults[scenario->fault_count++] = crash;
	}
	theatre_close(theatre);
	at->events_max *= 2;
	keep_if(at, scenario, 0);
}

/* ---- Roles and triggers ---------------------------------------------------------------------- */

/* The recorded run just before a fault. */
struct moment {
	process_id leader;
	nanoseconds began; /* The start of that fault, if it has fired. */
	unsigned point_count;
	struct point_count points[POINTS_MAX];
};

static void observe(struct shrinking *at, const struct scenario *scenario, unsigned fault,
		    nanoseconds time, struct moment *moment)
{
	struct theatre *theatre = theatre_open(ARENA_BASE);

	assert(time > 0);
	run_for_events(at, theatre, scenario,
		       (struct run_options){.duration_max = time, .counts_points = true});
	moment->leader = scenario->group_count == 1 ? world_leader(theatre_world(theatre), 0)
						    : NO_PROCESS;
	moment->began = faults_state(theatre_world(theatre), fault)->began;
	if (!scenario->faults[fault].cue.nth)
		moment->point_count = points_of_run(theatre_world(theatre), moment->points);
	theatre_close(theatre);
}

/* Replaces the node names of a fault. A last part that has all remaining nodes becomes `rest`. */
static void use_roles(struct fault *fault, process_id leader, unsigned nodes)
{
	for (unsigned part = 0; part < fault->part_count; part++) {
		struct target *target = &fault->part[part];
		unsigned followers = 0;

		for (unsigned i = 0; i < target->count; i++) {
			struct target_item *item = &target->item[i];

			if (item->kind != TARGET_ENDPOINT || is_client(item))
				continue;
			nodes--;
			followers += item->endpoint != leader;
			*item = (struct target_item){
				item->endpoint == leader ? TARGET_LEADER : TARGET_FOLLOWER, 0, 0};
		}
		if (part && !nodes && followers == target->count)
			*target = (struct target){1, {{TARGET_REST, 0, 0}}};
	}
}

/* Removes and returns the best point to wait for: a recent one that has seldom occurred. */
static struct point_count take_anchor(struct moment *moment, nanoseconds time)
{
	struct point_count *best = moment->points;

	assert(moment->point_count);
	for (struct point_count *point = best; point < moment->points + moment->point_count;
	     point++)
		if ((int128_t)(time - point->last + MILLISECOND) * point->count * point->count <
		    (int128_t)(time - best->last + MILLISECOND) * best->count * best->count)
			best = point;
	const struct point_count anchor = *best;

	*best = moment->points[--moment->point_count];
	return anchor;
}

static bool try_trigger(struct shrinking *at, unsigned index, struct moment *moment)
{
	enum { ANCHOR_COUNT_MAX = 4 };
	struct scenario *scenario = parse(at->shrunk->text);
	struct fault *fault = &scenario->faults[index];
	const struct point_count anchor = take_anchor(moment, fault->at);
	/* The count of a frequent event, such as a heartbeat, changes with its period. The fault
	 * then waits for the first occurrence after a time. */
	const bool frequent = anchor.count > ANCHOR_COUNT_MAX;
	struct cue cue = {.nth = frequent ? 1 : anchor.count,
			  .wait = fault->at - anchor.last,
			  .where = {1, {{TARGET_ALL, 0, 0}}}};

	if (cue.wait > 0 && trigger_parse(scenario, anchor.text, &cue.trigger)) {
		fault->cue = cue;
		if (!fault->lasts && fault_kinds[fault->kind].lasts)
			fault->lasts = greater(scenario->heal - fault->at, 1);
		fault->at = frequent ? anchor.last : 0;
		/* The event may come later in another run. */
		nearby_shift(scenario, nearby_instants(scenario) - 1, scenario_patience(scenario));
	}
	return keep_if(at, scenario, 150);
}

static void generalize_fault(struct shrinking *at, unsigned index)
{
	enum { ANCHORS = 2 };
	struct scenario *scenario = parse(at->shrunk->text);
	struct fault *fault = &scenario->faults[index];
	struct moment *moment = array_new(1, sizeof(*moment));

	if (fault->cue.nth)
		observe(at, scenario, index, scenario->heal, moment);
	const nanoseconds start = fault->cue.nth ? moment->began : fault->at;

	if (start > 1 && !fault_has_random_timing(fault)) {
		observe(at, scenario, index, start - 1, moment);
		if (moment->leader != NO_PROCESS)
			use_roles(fault, moment->leader, scenario_nodes(scenario));
	}
	keep_if(at, scenario, 100);
	for (unsigned i = 0; i < ANCHORS && moment->point_count && needs_more(at); i++)
		if (try_trigger(at, index, moment))
			break;
	free(moment);
}

/* ---- The phase ------------------------------------------------------------------------------- */

static void widen_windows(struct shrinking *at)
{
	for (unsigned i = count_of(at, nearby_instants); i-- > 0 && needs_more(at);) {
		struct scenario *scenario = parse(at->shrunk->text);

		nearby_shift(scenario, i, scenario_patience(scenario));
		keep_if(at, scenario, 150);
	}
}

static void write_section(struct shrinking *at)
{
	struct shrunk *shrunk = at->shrunk;

	go_back(at, shrink_regression_text(shrunk->text, shrunk->finding.id, &shrunk->is),
		shrunk->is);
}

static unsigned explored_steps(const struct scenario *scenario)
{
	return scenario->step_count;
}

void make_robust(struct shrinking *at)
{
	enum { MEASUREMENTS = 16, RUNS_MIN = 8, FAULTS_TRIED = 8 };
	const uint64_t usual = (uint64_t)SHRINK_BUDGET_USUAL * TRIAL_UNIT_WORK;
	const uint64_t budget = (at->budget == UINT64_MAX ? usual : at->budget) /
				(at->slow ? 3 : 10);
	const uint64_t least = RUNS_MIN * at->shrunk->is.work;

	if (count_of(at, explored_steps)) /* They leave nothing to time or to chance. */
		return;
	write_section(at);
	if (is_divergence(at->shrunk->finding.id))
		return;
	struct trial_limits account = at->limits;

	at->limits = TRIAL_UNLIMITED; /* Without these two changes, the test could mislead. */
	check_only_safety(at);
	const unsigned own_faults = count_of(at, faults_left);

	back_up_known_crashes(at);
	trial_charge(&account, UINT64_MAX - at->limits.work);
	at->limits = account;
	at->limits.ends = at->deadline;
	budget_enter(at, BUDGET_NEARBY);
	if (at->limits.work > at->limits.reserve + budget)
		at->limits.reserve = at->limits.work - budget;
	at->limits.reserve += least;
	at->measurement_work = budget / MEASUREMENTS > least ? budget / MEASUREMENTS : least;
	if (!keep_if(at, parse(at->shrunk->text), 0))
		return;
	for (unsigned i = 0; i < FAULTS_TRIED && i < own_faults && trial_can_start(&at->limits);
	     i++)
		generalize_fault(at, i);
	widen_windows(at);
	write_section(at);
}
