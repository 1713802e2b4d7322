/*
 * Shrinking: see shrink.h.
 *
 * Unless the budget is ample, faults are removed first (fault_removal.h).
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
 * Invariant: the result has no more events than the input, unless it has fewer stalls.
 */
#include "sim/search/shrink/shrink.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/external/transport/memo.h"
#include "sim/external/transport/mode.h"
#include "sim/results/story/timeline.h"
#include "sim/results/trace/causes.h"
#include "sim/run/experiments/reuse.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/reader.h"
#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/choices.h"
#include "sim/search/shrink/shrinking.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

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

	if (!theatre || !text)
		out_of_memory();
	run_for_events(at, theatre, scenario, (struct run_options){0});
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

	take_each(at, simpler_app, 1, SIMPLER_APPS);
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

static unsigned chance_left(const struct scenario *scenario)
{
	return has_chance(scenario);
}

/* Without chance, more may go that only served it. What makes it no smaller is taken back. */
static bool take_more(struct shrinking *at)
{
	if (has_few_runs(at) && at->luck == 1 && !count_of(at, chance_left))
		return false; /* It would only repeat the last round with seed 1. */
	struct convicted is = at->shrunk->is;
	char *text = copy_text(at->shrunk->text);
	uint64_t before = size_of(at);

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

/* Simpler settings can lengthen a run. If it is now longer than its limit, this returns to the last
 * scenario that was not, and continues with only such candidates. */
static void keep_within_input(struct shrinking *at)
{
	for (unsigned pass = 0; at->shrunk->is.events > at->events_max; pass++) {
		go_back(at, memory_checked(strdup(at->fallback)), at->fallback_result);
		at->bounded = true;
		at->luck = 1;
		if (pass == 0 && !at->over)
			take_all(at);
	}
}

/* The reader warns about a fault that would outlast the heal, and about a key without an effect. This
 * ends such faults at the heal, and resets such keys. */
static void remove_warnings(struct shrinking *at)
{
	struct scenario *scenario = parse(at->shrunk->text);
	const nanoseconds heal = scenario->heal ? scenario->heal : scenario->duration;
	struct convicted is = {0};

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct fault *fault = &scenario->faults[i];

		if (fault->at <= heal && fault->at + fault->lasts > heal &&
		    !fault_has_random_timing(fault))
			fault->lasts = fault_has(fault->kind, FAULT_ON_THREAD) ? heal - fault->at : 0;
	}
	ignored_reset_hardware(scenario);
	derive(scenario);
	struct candidate candidate = {scenario_emit(scenario), .seeds = 1,
				      .limits = at->options->limits};

	scenario_free(scenario);
	if (strcmp(candidate.text, at->shrunk->text) != 0 &&
	    reproduces(at, &candidate, &is) &&
	    is.events <= at->shrunk->is.events)
		go_back(at, candidate.text, is);
	else
		free(candidate.text);
}

/* Returns the needs and the timeline of the minimized scenario. The caller frees the text. */
static char *story(struct shrinking *at)
{
	struct shrunk *shrunk = at->shrunk;
	struct scenario *scenario = parse(shrunk->text);
	struct violation *violation = &shrunk->is.violation;
	struct run_options options = {.seed = scenario->first_seed,
				      .limits = at->options->limits,
				      /* Only a run with memory checks detects an invalid write. */
				      .closely = scenario_process_traits(scenario)->shares_memory &&
						 violation->judge == JUDGE_PROTOCOL_CRASHED};
	json_t *causes = NULL;

	reuse_allow(true);
	char *timeline = timeline_of_run(scenario, &options, violation->sentence, &causes);
	struct text_stream stream;

	reuse_allow(false);
	find_needs(at, causes);
	causes_keep_needed(causes, shrunk->needs);
	FILE *out = text_stream_open(&stream);

	causes_print(out, CAUSES_LABEL, causes, false);
	fputs(timeline, out);
	json_decref(causes);
	free(timeline);
	scenario_free(scenario);
	return text_stream_close(&stream);
}

/* A program can notice the in-process supervisor, so a candidate may have failed only because of
 * it. The result must also fail in a whole run under ptrace. A trace selects ptrace and, unlike a
 * checked run, fills the memo, so the story needs no further execution. */
static bool is_confirmed(const struct shrinking *at)
{
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct scenario *scenario = parse(at->shrunk->text);
	FILE *discarded = memory_checked(fopencookie(NULL, "w", (cookie_io_functions_t){0}));
	struct run_options options = {.seed = scenario->first_seed,
				      .trace = discarded,
				      .limits = at->options->limits,
				      .reduced_budget = CHECK_BUDGET_REDUCED};
	static struct run_result result;
	struct finding_key finding;

	reuse_allow(true);
	run_scenario(theatre, scenario, &options, &result);
	reuse_allow(false);
	fclose(discarded);
	finding_of_run(theatre_scenario(theatre), &result, &finding);
	theatre_close(theatre);
	scenario_free(scenario);
	return strcmp(finding.id, at->shrunk->finding.id) == 0;
}

/* Confirms the result of tentative runs, and takes the message of a whole run. A plug-in gets a new
 * process for this. */
static bool fails_with_all_checks(struct shrinking *at, const struct scenario *input)
{
	struct candidate candidate = {at->shrunk->text, .seeds = 1, .limits = at->options->limits};
	struct convicted is;

	assert(at->is_tentative);
	if (scenario_process_traits(input)->shares_memory)
		trials_keep_workers(false);
	at->is_tentative = false;
	const bool fails = reproduces(at, &candidate, &is);

	at->is_tentative = true;
	if (fails)
		at->shrunk->is.violation = is.violation;
	return fails;
}

/* The later rounds then remove the faults too. They try more seeds, which gives smaller results. */
static bool has_ample_budget(const struct shrinking *at)
{
	enum { RUNS = 1000 };

	return !at->slow && at->budget / RUNS > at->shrunk->is.work + TRIAL_PROCESS_WORK;
}

/* Returns false if an earlier example explains the run. Milder faults may be those of an example. */
static bool minimize_faults(struct shrinking *at)
{
	if (!fails_without_examples(at))
		return false;
	test_planted_bugs(at);
	test_base_alone(at);
	if (at->slow)
		take_big_cuts(at);
	else if (at->shrunk->is.events > COARSE_FIRST_EVENTS)
		shorten_long_run(at);
	if (!has_ample_budget(at) || at->options->example_count)
		take_faults(at);
	return fails_without_examples(at);
}

static void minimize_rest(struct shrinking *at)
{
	budget_enter(at, BUDGET_REST);
	if (at->slow)
		take_big_steps(at);
	if (!at->over)
		take_all(at);
	free(at->sampled);
	at->sampled = NULL; /* It lacks the changes made since. */
	do
		while (!at->over && take_more(at))
			;
	while (!at->over && (at->luck *= 4) <= LUCK_MOST && is_rare(at));
	keep_within_input(at);
	at->shrunk->whole = !at->over;
	if (at->over) { /* The last changes may have made a fault unnecessary. */
		at->bounded = true;
		budget_enter(at, BUDGET_FAULTS);
		take_single_faults(at);
	}
	remove_warnings(at);
}

/* Returns false if the run lacks the finding. */
static bool begin_minimization(struct shrinking *at, const struct scenario *scenario, uint64_t seed)
{
	*at->shrunk = (struct shrunk){.path = scenario->path, .seed = seed};
	progress_begin(&at->progress);
	at->progress.unit = "candidate";
	at->limits = (struct trial_limits){at->options->limits.jobs, at->options->ends, .work = UINT64_MAX};
	const bool fails = write_out(at, scenario, seed);

	if (!fails || at->options->example_count) { /* New samples would have the removed faults. */
		free(at->sampled);
		at->sampled = NULL;
	}
	if (!fails)
		return false;
	update_fallback(at);
	at->slow = cluster_cost_of(scenario).slow;
	at->servers = scenario->traits.costly_runs;
	budget_open(at, at->options->work_left ? 2 * (UINT64_MAX - at->limits.work) : 0);
	return true;
}

/* With `is_tentative`, a result that fails only in a tentative run is discarded, and the
 * minimization starts again without such runs, and with half its budget. */
static bool shrink_here(const struct scenario *scenario, uint64_t seed,
			const struct shrink_options *options, bool is_tentative, struct shrunk *shrunk)
{
	struct shrink_options minimizing = *options;
	struct shrinking at = {
		.options = &minimizing, .shrunk = shrunk, .luck = 1, .deadline = options->ends, .is_tentative = is_tentative};
	const bool is_plugin = scenario_process_traits(scenario)->shares_memory;

	trials_keep_workers(!is_plugin);
	if (options->ends < INT64_MAX) { /* Leave time for make_robust() and find_needs(). */
		const int64_t eighth = (options->ends - wall_ms()) / 8;

		at.deadline -= eighth / 2;
		minimizing.ends = at.deadline - (options->robust ? eighth : 0);
	}
	if (!begin_minimization(&at, scenario, seed))
		return false;
	const bool has_candidates = !at.over;

	/* A plug-in's stray write can reach the later candidates of a worker, so the result must be
	 * confirmed. Such writes and static variables also cause divergences. */
	if (is_plugin && at.is_tentative && !is_divergence(shrunk->finding.id))
		trials_keep_workers(true);
	shrunk->is_explained = !minimize_faults(&at);
	if (!shrunk->is_explained)
		minimize_rest(&at);
	progress_task_begin("measuring nearby runs");
	if (options->robust && !shrunk->is_explained)
		make_robust(&at);
	progress_task_end();
	free(at.fallback);
	free_spare(&at);
	progress_end(&at.progress);
	const bool needs_confirmation = !shrunk->is_explained && !child_work_cancelled();

	if (needs_confirmation && has_candidates && at.is_tentative && !fails_with_all_checks(&at, scenario)) {
		struct shrink_options again = *options;

		free(shrunk->text);
		again.work_left = options->budget ? at.budget : 0;
		return shrink_here(scenario, seed, &again, false, shrunk);
	}
	const bool is_in_process = scenario->traits.mode_sensitive && mode_allows_in_process();

	if (needs_confirmation && is_in_process && !is_divergence(shrunk->finding.id) && !is_confirmed(&at)) {
		mode_fall_back("a minimized scenario failed only with the in-process supervisor");
		free(shrunk->text);
		return shrink_here(scenario, seed, options, is_tentative, shrunk);
	}
	if (!at.expected)
		expect_outcome(&at);
	at.deadline = options->ends;
	progress_task_begin("testing its needs");
	shrunk->story = shrunk->is_explained ? copy_text("") : story(&at);
	progress_task_end();
	shrunk->steps = count_of(&at, steps_of);
	shrunk->work_left = at.limits.work > 2 * shrunk->was.work || options->work_left ? at.limits.work : 0;
	return true;
}

static bool shrink_with_workers(const struct scenario *scenario, uint64_t seed,
				const struct shrink_options *options, struct shrunk *shrunk)
{
	const bool reproduced = shrink_here(scenario, seed, options, true, shrunk);

	trials_keep_workers(false);
	return reproduced;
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

	if (scenario_process_traits(task->scenario)->out_of_process)
		memo_open(MEMO_BYTES);
	bool reproduced = shrink_with_workers(task->scenario, task->seed, task->options, &shrunk);

	memo_close();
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
	char *text = memory_checked(malloc(size));

	if (child_read(child, text, size) == HEARD)
		return text;
	free(text);
	return NULL;
}

/* Uses a child process if a plug-in could corrupt this one, or a slow run could miss a deadline. */
static bool shrink_isolated(const struct scenario *scenario, uint64_t seed,
			    const struct shrink_options *options, struct shrunk *shrunk)
{
	struct task task = {scenario, seed, options};
	struct child child;
	size_t text, story;

	if (!external_user_code_loaded() && !child_has_deadline())
		return shrink_with_workers(scenario, seed, options, shrunk);
	child_start_or_exit(&child, shrink_there, &task);
	bool read = child_read(&child, shrunk, sizeof(*shrunk)) == HEARD &&
		    child_read(&child, &text, sizeof(text)) == HEARD &&
		    child_read(&child, &story, sizeof(story)) == HEARD &&
		    (shrunk->text = read_text(&child, text)) &&
		    (shrunk->story = read_text(&child, story));

	child_kill(&child);
	return read;
}

bool shrink(const struct scenario *scenario, uint64_t seed, const struct shrink_options *options,
	    struct shrunk *shrunk)
{
	reuse_share();
	progress_task_begin("minimizing");
	const bool reproduced = shrink_isolated(scenario, seed, options, shrunk);

	progress_task_end();
	return reproduced;
}

void shrunk_free(struct shrunk *shrunk)
{
	free(shrunk->text);
	free(shrunk->story);
}
