/*
 * Shrinking: see shrink.h.
 *
 * What clients ask becomes a script; where that takes many operations, first fewer clients ask on
 * their own. Lists go by halves, quarters and so on down to single items (Zeller and Hildebrandt,
 * Simplifying and Isolating Failure-Inducing Input, IEEE TSE 28(2), 2002), everything else one by
 * one; and all of it again, until a whole round has changed nothing. Of several candidates the
 * first that is convicted counts, however many are tried at once: the result does not depend on the
 * machine.
 *
 * A long run first goes through a coarse phase (coarse.h), which tries the cheapest candidates
 * first and gives each one as many seeds as fit into the cost of the current run. Slow nodes
 * (sim/scenario/cost.h) allow only a few dozen runs, so they begin with one run for each big step.
 *
 * Invariant: the result has no more events than the input.
 */
#include "sim/search/shrink/shrink.h"
#include "sim/scenario/promises.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/trace/timeline.h"
#include "sim/run/written.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/choices.h"
#include "sim/search/shrink/coarse.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"
#include "sim/world/world.h"

enum { LUCK_MOST = 256, LONG = 1000 /* events */, READABLE = 12 /* steps */ };
/* The coarse phase ends at COARSE_EVENTS. It comes first for a run above COARSE_FIRST_EVENTS, and
 * otherwise only if no short script of operations is found. */
enum { COARSE_EVENTS = 20000, COARSE_FIRST_EVENTS = 100000 };

struct shrinking {
	const struct shrink_options *options;
	struct shrunk *shrunk;
	struct progress progress;
	unsigned luck;  /* so many times as many seeds has each candidate */
	bool needs_bug; /* a planted one: without it nobody is convicted */
	bool expected;  /* somebody looks for that in a protocol as it is */
	bool over;      /* The time or the budget is used up, or the user interrupted. */
	bool coarse;    /* The coarse phase is in progress. */
	bool must_save; /* A candidate counts only if it has clearly fewer events. */
	struct trial_limits limits;
	char *sampled;   /* The scenario before its faults were listed; NULL if it samples none. */
	bool slow;       /* The cluster is slow. */
	bool big_steps;  /* The first phase for a slow cluster is in progress. */
	bool bounded;    /* No candidate may have more events than the input. */
	uint64_t budget; /* The work that was available at the start. */
	/* The latest scenario that had no more events than the input. */
	char *fallback;
	struct convicted fallback_result;
};

/* ---- One change ------------------------------------------------------------------------------ */

struct change {
	change_maker *make;
	unsigned which, how;
};

static struct scenario *parse(const char *text)
{
	struct complaints complaints;

	return scenario_parse("shrunk", text, strlen(text), &complaints);
}

/* True if `text` is a valid scenario that differs from `before` after it is read back. The reader
 * may derive a removed value again, and such a candidate would be accepted in every round. */
static bool is_new_scenario(const char *text, const char *before)
{
	struct scenario *scenario = strcmp(text, before) != 0 ? parse(text) : NULL;
	char *normalized = scenario ? scenario_emit(scenario) : NULL;
	bool differs = normalized && strcmp(normalized, before) != 0;

	scenario_free(scenario);
	free(normalized);
	return differs;
}

/* Returns NULL if the change has no effect, is invalid, or lengthens the settings. */
static char *changed(const struct shrinking *at, const struct change *change)
{
	const char *before = at->shrunk->text;
	struct scenario *scenario = parse(before);
	char *text = change->make(scenario, change->which, change->how) ? scenario_emit(scenario)
									: NULL;

	scenario_free(scenario);
	if (text &&
	    (change->make != drop_setting || text_line_count(text) <= text_line_count(before)) &&
	    is_new_scenario(text, before))
		return text;
	free(text);
	return NULL;
}

/*
 * Whoever asks less sends other messages, and of those others are lost or late: where a violation
 * takes some luck, a smaller run needs it anew. So each candidate has several seeds, and all of
 * them about as many events.
 */
static unsigned seeds_for(uint64_t events)
{
	enum { EVENTS = 100000, SEEDS = 16 };

	return events * SEEDS < EVENTS ? SEEDS : 1 + (unsigned)(EVENTS / events);
}

/* The budget should last for a few hundred candidates. */
static unsigned slow_seeds(const struct shrinking *at)
{
	enum { CANDIDATES = 300, SEEDS = 16 };
	uint64_t usual = (uint64_t)SHRINK_BUDGET_USUAL * TRIAL_UNIT_WORK;
	uint64_t budget = at->budget == UINT64_MAX ? 3 * usual : at->budget;
	uint64_t seeds = budget / CANDIDATES / (at->shrunk->is.work + 1);

	return at->big_steps || !seeds ? 1 : seeds < SEEDS ? (unsigned)seeds : SEEDS;
}

static char *with_seed(const char *text, uint64_t seed)
{
	struct scenario *scenario = parse(text);

	scenario->first_seed = scenario->last_seed = seed;
	char *with = scenario_emit(scenario);

	scenario_free(scenario);
	return with;
}

static void limit_candidate(const struct shrinking *at, struct candidate *candidate)
{
	enum { COARSE_SEEDS = 64, SLACK = 1000 };
	uint64_t events = at->shrunk->is.events;

	candidate->needs_bug = at->needs_bug;
	candidate->check_budget = at->options->check_budget;
	if (at->slow) {
		candidate->seeds = slow_seeds(at) * at->luck;
		candidate->events_max = at->must_save ? events : events + events / 2 + SLACK / 10;
	} else if (at->coarse) {
		candidate->seeds = COARSE_SEEDS * at->luck;
		candidate->events_max = at->must_save ? events - events / 8 : events + SLACK;
		candidate->events_total = events * at->luck;
	} else {
		candidate->seeds = seeds_for(events) * at->luck;
		/* A change may lengthen a short run, because later changes make up for it. */
		candidate->events_max = events > COARSE_EVENTS ? events + 3 * COARSE_EVENTS + SLACK
							       : 4 * events + SLACK;
	}
	if (at->bounded && candidate->events_max > at->shrunk->was.events)
		candidate->events_max = at->shrunk->was.events + 1;
}

static void update_fallback(struct shrinking *at)
{
	if (at->shrunk->is.events > at->shrunk->was.events)
		return;
	free(at->fallback);
	at->fallback = memory_checked(strdup(at->shrunk->text));
	at->fallback_result = at->shrunk->is;
}

/* Of candidates that are ready, the first that is convicted of the same; else `count`. */
static unsigned take_text(struct shrinking *at, struct candidate *candidates, unsigned count)
{
	struct shrunk *shrunk = at->shrunk;
	struct convicted convicted;
	unsigned found;

	for (unsigned i = 0; i < count; i++)
		limit_candidate(at, &candidates[i]);
	found = trials(candidates, count, &at->limits, shrunk->finding.id, &convicted);
	shrunk->trials += found < count ? found + 1 : count;
	if (found < count) {
		free(shrunk->text);
		shrunk->text = with_seed(candidates[found].text, convicted.seed);
		shrunk->is = convicted;
		update_fallback(at);
	}
	for (unsigned i = 0; i < count; i++)
		free(candidates[i].text);
	progress_show(&at->progress, "minimizing", shrunk->trials, 0, at->options->ends);
	at->over = child_work_cancelled() || wall_ms() >= at->options->ends || !at->limits.work;
	return found;
}

/* Takes the first of these after which the run is convicted of the same; returns its place, or
 * `count`: none is. */
static unsigned take(struct shrinking *at, const struct change *list, unsigned count)
{
	struct candidate *candidates = calloc(count + 1, sizeof(*candidates));
	unsigned *place = calloc(count + 1, sizeof(*place)), ready = 0;

	if (!candidates || !place)
		out_of_memory();
	for (unsigned i = 0; i < count; i++) {
		candidates[ready].text = changed(at, &list[i]);
		place[ready] = i;
		ready += candidates[ready].text != NULL;
	}
	place[ready] = count;
	count = place[take_text(at, candidates, ready)];
	free(candidates);
	free(place);
	return count;
}

/* ---- Rounds ---------------------------------------------------------------------------------- */

enum { AT_ONCE = 64, ALL = INT_MAX };

/* Candidates that are made ready before any is tried: what comes after the first that is convicted
 * was made in vain. */
static unsigned at_once(const struct shrinking *at)
{
	return 2 * at->options->jobs < AT_ONCE ? 2 * at->options->jobs : AT_ONCE;
}

/* Each of `count` items in each of `ways` ways, from the last item to the first. */
static bool take_each(struct shrinking *at, change_maker *make, unsigned count, unsigned ways)
{
	struct change list[AT_ONCE];
	bool any = false;

	for (unsigned i = count * ways; i > 0 && !at->over;) {
		unsigned ready = 0;

		for (unsigned next = i; next > 0 && ready < at_once(at); next--)
			list[ready++] = (struct change){make, (next - 1) / ways,
							ways - 1 - (next - 1) % ways};
		unsigned taken = take(at, list, ready);

		any |= taken < ready;
		i -= taken < ready ? taken + 1 : ready;
	}
	return any;
}

static unsigned faults_left(const struct scenario *scenario)
{
	return scenario->fault_count;
}

static unsigned steps_left(const struct scenario *scenario)
{
	return scenario->workload.script_count;
}

static unsigned bugs_left(const struct scenario *scenario)
{
	unsigned bugs = 0;

	for (unsigned i = 0; i < scenario->group_count * BUG_WORDS; i++)
		bugs += count_bits(scenario->groups[i / BUG_WORDS].bugs[i % BUG_WORDS]);
	return bugs;
}

static unsigned members_left(const struct scenario *scenario)
{
	unsigned nodes = 0;

	for (unsigned i = 0; i < scenario->group_count; i++)
		nodes += scenario->groups[i].nodes;
	return nodes;
}

static unsigned overrides_left(const struct scenario *scenario)
{
	return scenario->override_count;
}

static unsigned count_of(const struct shrinking *at, unsigned (*left)(const struct scenario *))
{
	struct scenario *scenario = parse(at->shrunk->text);
	unsigned count = left(scenario);

	scenario_free(scenario);
	return count;
}

/* In so many parts at most. */
static bool take_from_list(struct shrinking *at, change_maker *make,
			   unsigned (*left)(const struct scenario *), unsigned parts)
{
	unsigned size = count_of(at, left), least = size / parts;
	bool any = false;

	for (; size > least && !at->over; size /= 2) {
		unsigned end = count_of(at, left);

		while (end >= size && !at->over) {
			struct change list[AT_ONCE];
			unsigned ready = 0;

			for (unsigned next = end; next >= size && ready < at_once(at); next -= size)
				list[ready++] = (struct change){make, next - size, size - 1};
			unsigned taken = take(at, list, ready);

			any |= taken < ready;
			end -= (taken < ready ? taken + 1 : ready) * size;
		}
	}
	return any;
}

/* While clients ask on their own, somebody is at it whenever a fault comes: it may come sooner, and
 * of the others few are needed. Of few candidates each may try its luck for longer. */
static bool take_the_crowd(struct shrinking *at)
{
	at->luck *= 3;
	bool any = take_from_list(at, drop_faults, faults_left, ALL);

	any |= take_each(at, closer, count_of(at, faults_left) + 1, 3);
	any |= take_each(at, drop_member, count_of(at, members_left), 1);
	any |= take_each(at, fewer_names, 1, FEWER_NAMES);
	at->luck /= 3;
	return any;
}

static bool take_a_round(struct shrinking *at)
{
	enum { SETTINGS = 200, TARGETS = 16 };
	unsigned items;
	bool any = take_from_list(at, drop_faults, faults_left, ALL);

	any |= take_each(at, drop_bug, 1 + count_of(at, bugs_left), 1);
	any |= take_from_list(at, drop_steps, steps_left, ALL);
	any |= take_from_list(at, drop_overrides, overrides_left, ALL);
	any |= take_each(at, drop_member, count_of(at, members_left), 1);
	any |= take_each(at, drop_setting, SETTINGS, 2);
	any |= take_each(at, drop_target, count_of(at, faults_left), TARGETS);
	any |= take_each(at, fewer_names, 1, FEWER_NAMES);
	any |= take_each(at, fewer_behind, 2, FEWER_NAMES);
	items = count_of(at, faults_left) + count_of(at, steps_left) + 1;
	any |= take_each(at, closer, items, 3);
	any |= take_each(at, shorter, count_of(at, faults_left), 3);
	any |= take_each(at, certain, count_of(at, faults_left), 3);
	any |= take_each(at, rounder, items, 1);
	any |= take_each(at, drop_script, count_of(at, steps_left) != 0, 1);
	return any;
}

unsigned steps_of(const struct scenario *scenario)
{
	if (scenario->nemesis_count || failures_enabled(&scenario->failures) ||
	    (scenario->workload.clients && !scenario->workload.script_count))
		return UNTOLD;
	return faults_left(scenario) + steps_left(scenario) + overrides_left(scenario);
}

static void go_back(struct shrinking *at, char *text, struct convicted is)
{
	free(at->shrunk->text);
	at->shrunk->text = text;
	at->shrunk->is = is;
	update_fallback(at);
}

/*
 * Chance goes: what is left of it are single choices, if they are few enough to be read. From then
 * on the scenario fails whatever is drawn, or nearly so.
 */
static void take_chance(struct shrinking *at)
{
	enum { WAYS = 4 };
	struct scenario *scenario = parse(at->shrunk->text);
	uint64_t seed = scenario->first_seed;
	struct without_chance list[WAYS] = {
		{1, false, NULL}, {1, true, NULL}, {seed, false, NULL}, {seed, true, NULL}};
	struct candidate candidates[WAYS];
	struct convicted before = at->shrunk->is;
	char *text = strdup(at->shrunk->text);
	unsigned ready = 0;

	if (!text)
		out_of_memory();
	choices_written(scenario, list, WAYS);
	scenario_free(scenario);
	for (unsigned i = 0; i < WAYS; i++) {
		candidates[ready].text = list[i].text;
		ready += list[i].text != NULL;
	}
	take_text(at, candidates, ready);
	take_from_list(at, drop_overrides, overrides_left, ALL);
	if (count_of(at, overrides_left) > READABLE) {
		go_back(at, text, before);
		return;
	}
	free(text);
	take_each(at, rounder_choice, count_of(at, overrides_left), 3);
}

/* ---- As it was run --------------------------------------------------------------------------- */

/* What clients have asked, one by one. */
static void write_script(struct world *world, struct scenario *scenario)
{
	struct workload_setup *workload = &scenario->workload;

	workload->script = calloc(history_count(world) + 1, sizeof(*workload->script));
	workload->script_count = 0;
	workload->arrival = ARRIVAL_CLOSED;
	workload->interval = 0;
	workload->rate_point_count = 0;
	if (!workload->script)
		out_of_memory();
	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);
		struct script_step *step = &workload->script[workload->script_count];

		if (record->type != HISTORY_INVOKE || record->time >= scenario->heal)
			continue;
		workload->script_count++;
		*step = (struct script_step){.at = record->time,
					     .client = (uint16_t)request_client(record->id),
					     .server = record->server,
					     .count = 1};
		if (!world->setup->parts) {
			struct told told = history_told(record);

			step->part[0] = workload_script_part(world, &told);
			if (record->key >= workload->keys) /* It was inserted. */
				workload->keys = (unsigned)record->key + 1;
			continue;
		}
		for (step->count = 0; step->count < record->value; step->count++) {
			const struct told *part = history_part(world, record, step->count);

			step->part[step->count] = workload_script_part(world, part);
			if (part->key >= workload->keys) /* It replaces a retired key. */
				workload->keys = (unsigned)part->key + 1;
		}
	}
}

/* Appends an expectation. The entry keeps its strings, which scenario_free() releases. */
static struct expectation *add_expectation(struct scenario *scenario, enum expectation_kind kind)
{
	struct expectation *expect = &scenario->expect[scenario->expectation_count++];

	*expect = (struct expectation){.kind = kind,
				       .file = expect->file,
				       .region = expect->region,
				       .operation = expect->operation};
	return expect;
}

static void expect_violation(struct scenario *scenario, enum judge of)
{
	bool beyond_model = scenario_counts(scenario, of);

	scenario->expectation_count = 0;
	struct expectation *expect = add_expectation(scenario, EXPECT_VIOLATION);

	expect->of = of;
	expect->within_seeds = 1;
	expect->beyond_model = beyond_model;
	scenario->names_bugs = scenario_buggy(scenario);
}

void expect_finding(struct scenario *scenario, enum judge of)
{
	expect_violation(scenario, of);
	if (scenario->names_bugs || scenario->expect[0].beyond_model)
		return;
	scenario->expectation_count = 0;
	add_expectation(scenario, EXPECT_SAFE);
	bool live = of == JUDGE_LIVENESS || of == JUDGE_RESPONSIVENESS;

	if (of == JUDGE_ISOLATION)
		add_expectation(scenario, EXPECT_CONSISTENT);
	if (live || of == JUDGE_LINEARIZABILITY ||
	    (of == JUDGE_SERIALIZABILITY && promises_may_be_weak(scenario)))
		add_expectation(scenario, live ? EXPECT_LIVE : EXPECT_LINEARIZABLE);
}

static bool is_expected(const struct scenario *scenario, enum judge of)
{
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION && scenario->expect[i].of == of)
			return !scenario->names_bugs;
	return false;
}

/* Returns the timeline of the minimized scenario. The caller frees it. */
static char *story(struct shrunk *shrunk, uint64_t check_budget)
{
	struct scenario *scenario = parse(shrunk->text);
	struct violation *violation = &shrunk->is.violation;
	struct run_options options = {.seed = scenario->first_seed,
				      .check_budget = check_budget,
				      /* Only a run with memory checks detects an invalid write. */
				      .closely = plugin_path(0) &&
						 violation->judge == JUDGE_PROTOCOL_CRASHED};
	char *timeline = timeline_of_run(scenario, &options, violation->sentence);

	scenario_free(scenario);
	return timeline;
}

/* Returns the text of a sampled scenario that expects this violation from this seed. Returns NULL
 * if its faults are all listed. */
static char *sampled_text(const struct scenario *run, uint64_t seed, enum judge checker)
{
	struct scenario copy = *run;

	if (!run->nemesis_count && !failures_enabled(&run->failures))
		return NULL;
	copy.first_seed = copy.last_seed = seed;
	copy.plots = 0;
	expect_violation(&copy, checker);
	return scenario_emit(&copy);
}

/* Returns true if one run of the candidate has the finding. This is not charged to the budget. */
static bool reproduces(const struct candidate *candidate, struct shrunk *shrunk)
{
	struct trial_limits unlimited = TRIAL_UNLIMITED;

	return trials(candidate, 1, &unlimited, shrunk->finding.id, &shrunk->is) == 0;
}

/* The scenario of the run, with what it drew. */
static bool write_out(struct shrinking *at, const struct scenario *scenario, uint64_t seed)
{
	const char *expected = at->options->finding_id;
	struct shrunk *shrunk = at->shrunk;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	struct run_options how = {.seed = seed, .check_budget = at->options->check_budget};
	static struct run_result result;
	struct scenario *written = NULL;

	if (!theatre)
		out_of_memory();
	convict(theatre, scenario, &how, &result, &shrunk->finding);
	if (result.check.violated && (!expected || !strcmp(expected, shrunk->finding.id))) {
		char *text = scenario_written(theatre_world(theatre), theatre_scenario(theatre),
					      seed);

		written = parse(text);
		free(text);
		at->sampled = sampled_text(theatre_scenario(theatre), seed,
					   result.check.first.judge);
	}
	theatre_close(theatre);
	if (!written)
		return false;
	at->expected = !expected && is_expected(written, result.check.first.judge);
	expect_violation(written, result.check.first.judge);
	written->plots = 0;
	struct candidate candidate = {scenario_emit(written), .seeds = 1,
				      .check_budget = how.check_budget};
	bool found = reproduces(&candidate, shrunk);

	/* If the listed faults give another run, the duration and the load can still be reduced. */
	if (at->sampled && (!found || shrunk->is.events > result.events)) {
		char *listed = candidate.text;

		candidate.text = memory_checked(strdup(at->sampled));
		if (reproduces(&candidate, shrunk)) {
			found = true;
			free(listed);
		} else {
			free(candidate.text);
			candidate.text = listed;
		}
	}

	candidate.needs_bug = true;
	at->needs_bug = bugs_left(written) && reproduces(&candidate, shrunk);
	scenario_free(written);
	shrunk->was = shrunk->is;
	shrunk->text = candidate.text;
	if (!found)
		free(shrunk->text);
	return found;
}

/* ---- Long runs ------------------------------------------------------------------------------- */

enum { MILLISECOND = 1000000 };

static unsigned heal_ms(const struct scenario *scenario)
{
	nanoseconds ms = (scenario->heal + MILLISECOND - 1) / MILLISECOND;

	return ms < INT_MAX ? (unsigned)ms : INT_MAX;
}

/* The time that the cluster gets to start, which no cut removes. */
static unsigned startup_ms(const struct scenario *scenario)
{
	nanoseconds ms = 2 * scenario_patience(scenario) / MILLISECOND;

	return ms < heal_ms(scenario) / 4 ? (unsigned)ms : heal_ms(scenario) / 4;
}

static bool is_long(const struct shrinking *at)
{
	return !at->over && at->shrunk->is.events > COARSE_EVENTS;
}

/* Moves the heal to just after the violation. The run is the same until then. */
static void cut_after_violation(struct shrinking *at)
{
	nanoseconds ms = at->shrunk->is.violation.time / MILLISECOND + 2;
	unsigned heal = count_of(at, heal_ms);

	if (ms < heal)
		take(at, &(struct change){coarse_cut_time, (unsigned)ms, heal - (unsigned)ms}, 1);
}

/* A cut that saves no events would only leave the later phases less room. */
static bool take_saving(struct shrinking *at, const struct change *list, unsigned count)
{
	at->must_save = true;
	bool taken = take(at, list, count) < count;

	at->must_save = false;
	return taken;
}

/* Takes the first of several large cuts that keeps the finding. The cheapest come first. */
static bool take_large_cut(struct shrinking *at)
{
	unsigned start = count_of(at, startup_ms), span = count_of(at, heal_ms) - start;
	const struct change list[] = {
		{coarse_cut_time, start, span - span / 64}, {coarse_reduce_load, COARSE_RATE, 16},
		{coarse_cut_time, start, span - span / 8},  {coarse_reduce_load, COARSE_CLIENTS, 8},
		{coarse_reduce_load, COARSE_RATE, 4},       {coarse_reduce_load, COARSE_KEYS, 16},
		{coarse_cut_time, start, span / 2},         {coarse_reduce_load, COARSE_RATE, 2},
		{coarse_reduce_load, COARSE_CLIENTS, 2},
	};

	return take_saving(at, list, sizeof(list) / sizeof(list[0]));
}

/* Takes the removal of one quarter of the time, for a failure whose causes are far apart. */
static bool take_quarter(struct shrinking *at)
{
	enum { PARTS = 4 };
	unsigned start = count_of(at, startup_ms), length = (count_of(at, heal_ms) - start) / PARTS;
	struct change list[PARTS];

	for (unsigned i = 0; i < PARTS; i++)
		list[i] = (struct change){coarse_cut_time, start + i * length, length};
	return take_saving(at, list, PARTS);
}

/* Repeats large cuts until the run is short or none works with up to `luck_max` times the seeds. */
static void take_coarsely(struct shrinking *at, unsigned luck_max)
{
	enum { FAULT_PARTS = 8 };
	const unsigned luck = at->luck;

	at->coarse = true;
	for (at->luck = 1; is_long(at) && at->luck <= luck_max;) {
		cut_after_violation(at);
		if (!is_long(at) || take_large_cut(at))
			continue;
		if (!count_of(at, faults_left) ||
		    !(take_quarter(at) ||
		      take_from_list(at, drop_faults, faults_left, FAULT_PARTS)))
			at->luck *= 4;
	}
	at->coarse = false;
	at->luck = luck;
}

/* Replaces the current scenario with one that lists the faults of its run, if that still fails. */
static bool list_faults(struct shrinking *at)
{
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct scenario *scenario = parse(at->shrunk->text);
	struct run_options options = {.seed = scenario->first_seed, .check_budget = 1};
	static struct run_result result;

	run_scenario(theatre, scenario, &options, &result);
	struct candidate candidate = {
		scenario_written(theatre_world(theatre), theatre_scenario(theatre), options.seed),
		.seeds = 1, .check_budget = at->options->check_budget};

	theatre_close(theatre);
	scenario_free(scenario);
	free(at->shrunk->text);
	at->shrunk->text = candidate.text;
	return reproduces(&candidate, at->shrunk);
}

/*
 * A configuration that failed once tends to fail with other seeds too, and some of them fail much
 * earlier. So the cuts are first tried with newly sampled faults, and then with the listed ones.
 */
static void shorten_long_run(struct shrinking *at)
{
	enum { LUCK_MAX = 4 };
	struct convicted before = at->shrunk->is;

	if (at->sampled && is_long(at)) {
		char *listed = at->shrunk->text;

		at->shrunk->text = memory_checked(strdup(at->sampled));
		take_coarsely(at, 1);
		if (at->shrunk->is.events < before.events && list_faults(at))
			free(listed);
		else
			go_back(at, listed, before);
	}
	take_coarsely(at, LUCK_MAX);
	free(at->sampled);
	at->sampled = NULL;
}

/* ---- Big steps for slow nodes ---------------------------------------------------------------- */

/* Moves the heal as early as a few runs allow. The run is the same until the new heal. */
static void truncate_run(struct shrinking *at)
{
	enum { BISECTIONS = 3 };
	const unsigned before = count_of(at, heal_ms);
	unsigned too_early = 0;

	cut_after_violation(at);
	if (count_of(at, heal_ms) < before)
		return;
	for (unsigned i = 0; i < BISECTIONS && !at->over; i++) {
		unsigned heal = count_of(at, heal_ms), middle = too_early + (heal - too_early) / 2;

		if (take(at, &(struct change){coarse_cut_time, middle, heal - middle}, 1) != 0)
			too_early = middle;
	}
}

static unsigned first_fault_ms(const struct scenario *scenario)
{
	nanoseconds first = scenario->heal;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].at < first)
			first = scenario->faults[i].at;
	return first / MILLISECOND < INT_MAX ? (unsigned)(first / MILLISECOND) : INT_MAX;
}

/* Removes the time between the start of the cluster and its first fault, if that is much. */
static void skip_to_first_fault(struct shrinking *at)
{
	unsigned start = count_of(at, startup_ms), first = count_of(at, first_fault_ms);

	if (first > start && first - start > count_of(at, heal_ms) / 4 && !at->over)
		take_saving(at, &(struct change){coarse_cut_time, start, first - start}, 1);
}

/* A failure usually needs only one key, and only some types of operation. */
static void take_kinds_of_steps(struct shrinking *at)
{
	enum { KEY_BITS = 16 };

	take_each(at, coarse_drop_keys, KEY_BITS, 2);
	take_each(at, coarse_drop_operation, OPERATIONS_MAX, 1);
}

/* Truncates the run, drops faults and halves the load, with one run for each candidate. */
static void take_big_steps(struct shrinking *at)
{
	enum { FAULT_PARTS = 8 };
	const struct change halve[] = {{coarse_reduce_load, COARSE_RATE, 2},
				       {coarse_reduce_load, COARSE_CLIENTS, 2}};

	at->big_steps = true;
	truncate_run(at);
	if (take_from_list(at, drop_faults, faults_left, FAULT_PARTS))
		cut_after_violation(at);
	skip_to_first_fault(at);
	for (size_t i = 0; i < sizeof(halve) / sizeof(halve[0]); i++)
		while (!at->over && take_saving(at, &halve[i], 1))
			;
	at->big_steps = false;
}

/* ---- All phases ------------------------------------------------------------------------------ */

/* A script in place of the workload, if the run is convicted of the same with it, and soon takes
 * few of its steps. False: it takes many. */
static bool ask_one_by_one(struct shrinking *at)
{
	enum { FEW = 40, FEW_SLOW = 400, PARTS = 8 };
	const unsigned few = at->slow ? FEW_SLOW : FEW;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	struct scenario *scenario = parse(at->shrunk->text);
	struct convicted before = at->shrunk->is;
	char *text = strdup(at->shrunk->text);
	static struct run_result result;

	if (!theatre || !text)
		out_of_memory();
	/* Only the operations matter here, not the verdict on their history. */
	run_scenario(theatre, scenario,
		     &(struct run_options){.seed = scenario->first_seed, .check_budget = 1},
		     &result);
	free(scenario->workload.script);
	write_script(theatre_world(theatre), scenario);
	struct candidate candidate = {scenario_emit(scenario), .seeds = 1};

	scenario_free(scenario);
	theatre_close(theatre);
	take_text(at, &candidate, 1);
	if (at->slow)
		take_kinds_of_steps(at);
	while (count_of(at, steps_left) > FEW && take_from_list(at, drop_steps, steps_left, PARTS))
		;
	if (count_of(at, steps_left) > few) {
		go_back(at, text, before);
		return false;
	}
	free(text);
	return true;
}

static void take_all(struct shrinking *at)
{
	/* Listing the operations again would only cost two more runs. */
	bool listed = at->slow && count_of(at, steps_left);

	if (!listed && !ask_one_by_one(at)) {
		shorten_long_run(at);
		while (!at->over && take_the_crowd(at))
			;
		if (!at->over) /* If the script is still long, the scenario keeps its rate. */
			ask_one_by_one(at);
	}
	while (!at->over && take_a_round(at))
		;
}

/* Chance counts most, for it stands for much that is not said; then all that is named; and then
 * events. */
static uint64_t size_of(const struct shrinking *at)
{
	struct scenario *scenario = parse(at->shrunk->text);
	uint64_t named = steps_of(scenario) + members_left(scenario) + scenario->workload.clients +
			 text_line_count(at->shrunk->text);
	uint64_t size = (uint64_t)has_chance(scenario) << 63 | named << 32 | at->shrunk->is.events;

	scenario_free(scenario);
	return size;
}

/* Without chance, more may go that only served it. What makes it no smaller is taken back. */
static bool take_more(struct shrinking *at)
{
	struct convicted is = at->shrunk->is;
	char *text = strdup(at->shrunk->text);
	uint64_t before = size_of(at);

	if (!text)
		out_of_memory();
	take_chance(at);
	if (!at->over)
		take_all(at);
	if (size_of(at) >= before) {
		go_back(at, text, is);
		return false;
	}
	free(text);
	return true;
}

/* Returns true if little could be removed. Such a failure is rare, and needs more seeds. */
static bool is_rare(const struct shrinking *at)
{
	uint64_t is = at->shrunk->is.events;

	return is > LONG && 2 * is > at->shrunk->was.events && count_of(at, steps_of) > READABLE;
}

/* While it was shrunk, it said what it had to be convicted of. */
static void expect_outcome(struct shrinking *at)
{
	struct scenario *scenario = parse(at->shrunk->text);

	expect_finding(scenario, at->shrunk->is.violation.judge);
	free(at->shrunk->text);
	at->shrunk->text = scenario_emit(scenario);
	scenario_free(scenario);
}

/* By default a long run gets a larger budget, so that it can be repeated often enough. */
static uint64_t work_budget(const struct shrinking *at)
{
	enum { REPETITIONS = 60, GROWTH_MAX = 5, SLOW_REPETITIONS = 40, THOROUGH = 3 };
	const uint64_t usual = (uint64_t)SHRINK_BUDGET_USUAL * TRIAL_UNIT_WORK;
	const uint64_t given = at->options->budget, run = at->shrunk->was.work;
	uint64_t budget = REPETITIONS * run;

	if (given < SHRINK_BUDGET_THOROUGH)
		return given ? given * TRIAL_UNIT_WORK : UINT64_MAX;
	budget = budget < usual ? usual : budget < GROWTH_MAX * usual ? budget : GROWTH_MAX * usual;
	if (at->slow && budget < SLOW_REPETITIONS * run)
		budget = SLOW_REPETITIONS * run;
	return given == SHRINK_BUDGET_THOROUGH ? THOROUGH * budget : budget;
}

/* Simpler settings can lengthen a run. If it is now longer than the input, this returns to the last
 * scenario that was not, and continues with only such candidates. */
static void keep_within_input(struct shrinking *at)
{
	for (unsigned pass = 0; at->shrunk->is.events > at->shrunk->was.events; pass++) {
		go_back(at, memory_checked(strdup(at->fallback)), at->fallback_result);
		at->bounded = true;
		at->luck = 1;
		if (pass == 0 && !at->over)
			take_all(at);
	}
}

/* The reader warns about a fault that would outlast the heal, so this ends such faults there. */
static void end_faults_by_the_heal(struct shrinking *at)
{
	struct scenario *scenario = parse(at->shrunk->text);
	const nanoseconds heal = scenario->heal ? scenario->heal : scenario->duration;
	struct convicted is = {0};
	bool changed = false;

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct fault *fault = &scenario->faults[i];

		if (fault->at <= heal && fault->at + fault->lasts > heal &&
		    !fault_has_random_timing(fault)) {
			fault->lasts = heal - fault->at;
			changed = true;
		}
	}
	struct candidate candidate = {scenario_emit(scenario), .seeds = 1,
				      .check_budget = at->options->check_budget};

	scenario_free(scenario);
	if (changed && trials(&candidate, 1, &TRIAL_UNLIMITED, at->shrunk->finding.id, &is) == 0 &&
	    is.events <= at->shrunk->is.events)
		go_back(at, candidate.text, is);
	else
		free(candidate.text);
}

static bool shrink_here(const struct scenario *scenario, uint64_t seed,
			const struct shrink_options *options, struct shrunk *shrunk)
{
	struct shrinking at = {.options = options, .shrunk = shrunk, .luck = 1};

	*shrunk = (struct shrunk){.path = scenario->path, .seed = seed};
	progress_begin(&at.progress);
	at.progress.unit = "candidates";
	at.progress.logs = true;
	if (!write_out(&at, scenario, seed)) {
		free(at.sampled);
		return false;
	}
	update_fallback(&at);
	at.slow = cluster_cost_of(scenario).slow;
	at.budget = work_budget(&at);
	at.limits = (struct trial_limits){options->jobs, options->ends, at.budget};
	at.over = wall_ms() >= options->ends;
	if (at.slow)
		take_big_steps(&at);
	else if (shrunk->is.events > COARSE_FIRST_EVENTS)
		shorten_long_run(&at);
	if (!at.over)
		take_all(&at);
	free(at.sampled);
	at.sampled = NULL; /* It lacks the changes made since. */
	do
		while (!at.over && take_more(&at))
			;
	while (!at.over && (at.luck *= 4) <= LUCK_MOST && is_rare(&at));
	keep_within_input(&at);
	end_faults_by_the_heal(&at);
	free(at.fallback);
	shrunk->whole = !at.over;
	if (!at.expected)
		expect_outcome(&at);
	progress_end(&at.progress);
	shrunk->story = story(shrunk, options->check_budget);
	shrunk->steps = count_of(&at, steps_of);
	return true;
}

/* ---- In a process of its own ----------------------------------------------------------------- */

struct task {
	const struct scenario *scenario;
	uint64_t seed;
	const struct shrink_options *options;
};

/* The texts follow, with their ends. */
static void shrink_there(int to, void *context)
{
	const struct task *task = context;
	struct shrunk shrunk;

	trials_keep_workers(exec_group(task->scenario) && !plugin_path(0));
	bool reproduced = shrink_here(task->scenario, task->seed, task->options, &shrunk);

	trials_keep_workers(false);
	if (child_ran_out_of_memory())
		_Exit(MEMORY_EXIT_STATUS);
	if (reproduced && child_tell(to, &shrunk, sizeof(shrunk)) &&
	    child_tell(to, &(size_t){strlen(shrunk.text) + 1}, sizeof(size_t)) &&
	    child_tell(to, &(size_t){strlen(shrunk.story) + 1}, sizeof(size_t)) &&
	    child_tell(to, shrunk.text, strlen(shrunk.text) + 1))
		child_tell(to, shrunk.story, strlen(shrunk.story) + 1);
}

static char *read_text(struct child *child, size_t size)
{
	char *text = malloc(size);

	if (!text)
		out_of_memory();
	if (child_read(child, text, size) == HEARD)
		return text;
	free(text);
	return NULL;
}

/* Uses a child process if a plug-in could corrupt this one, or a slow run could miss a deadline. */
bool shrink(const struct scenario *scenario, uint64_t seed, const struct shrink_options *options,
	    struct shrunk *shrunk)
{
	struct task task = {scenario, seed, options};
	struct child child;
	size_t text, story;

	if (!external_user_code_loaded() && !child_has_deadline())
		return shrink_here(scenario, seed, options, shrunk);
	child_start_or_exit(&child, shrink_there, &task);
	bool read = child_read(&child, shrunk, sizeof(*shrunk)) == HEARD &&
		    child_read(&child, &text, sizeof(text)) == HEARD &&
		    child_read(&child, &story, sizeof(story)) == HEARD &&
		    (shrunk->text = read_text(&child, text)) &&
		    (shrunk->story = read_text(&child, story));

	child_kill(&child);
	return read;
}

void shrunk_free(struct shrunk *shrunk)
{
	free(shrunk->text);
	free(shrunk->story);
}
