/* Converts a run to a scenario that lists its faults and operations, and expects its finding. */
#include "sim/search/shrink/shrinking.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/check/rules.h"
#include "sim/external/external.h"
#include "sim/external/transport/memo.h"
#include "sim/run/experiments/reuse.h"
#include "sim/run/verdict/policy.h"
#include "sim/run/written.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/reader.h"
#include "sim/world/world.h"

/* Lists the operations of the run, and resets the keys that a script disables. */
void write_script(struct world *world, struct scenario *scenario)
{
	const struct key *think = key_named(IN_WORKLOAD, "think");
	struct workload_setup *workload = &scenario->workload;

	workload->script = array_new(history_count(world) + 1, sizeof(*workload->script));
	workload->script_count = 0;
	workload->arrival = ARRIVAL_CLOSED;
	workload->interval = 0;
	workload->starts = 0;
	workload->quiet_after_stall = false;
	if (workload->connect) /* The script has the extra operations, which the limit excludes. */
		workload->operations = 0;
	workload->connect = workload->exact_parts = false;
	workload->read_after_write = 0;
	workload->local_transactions = workload->partitions = 0;
	value_read(think, think->fallback, scenario);
	free(workload->placement.of_client);
	workload->placement = (struct placement){0};
	workload->rate_point_count = 0;
	workload->pause = (struct distribution){.kind = CONSTANT};
	workload->pause_probability = PROBABILITY_ONE;
	workload->writes_per_key = maelstrom_writes_per_key(scenario);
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
		const uint32_t *pauses = workload_statement_pauses(world, record->id);

		step->commit_pause_us = pauses ? pauses[record->value] : 0;
		for (step->count = 0; step->count < record->value; step->count++) {
			const struct told *part = history_part(world, record, step->count);

			step->part[step->count] = workload_script_part(world, part);
			step->part[step->count].pause_us = pauses ? pauses[step->count] : 0;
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
				       .operation = expect->operation,
				       .period = expect->period,
				       .metric = expect->metric,
				       .least_text = expect->least_text,
				       .most_text = expect->most_text};
	return expect;
}

static void expect_violation(struct scenario *scenario, enum judge of)
{
	bool beyond_model = scenario_counts(scenario, of);

	/* After a fix, the minimized run need not supply the evidence of a whole test. */
	scenario->strict = scenario->states_strict = false;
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
	drop_unchecked_liveness(scenario);
}

static bool is_expected(const struct scenario *scenario, enum judge of)
{
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION && scenario->expect[i].of == of)
			return !scenario->names_bugs;
	return false;
}

/* Returns the text of a sampled scenario that expects this violation from this seed. Returns NULL
 * if its faults are all listed. */
static char *sampled_text(const struct scenario *run, uint64_t seed, enum judge checker)
{
	struct scenario copy = *run;

	if (!run->nemesis_count && !failures_enabled(&run->failures))
		return NULL;
	scenario_keep_seed(&copy, seed);
	copy.plots = 0;
	if (external_run_diagnostics()->inputs)
		copy.host_files = external_run_diagnostics()->inputs;
	expect_violation(&copy, checker);
	return scenario_emit(&copy);
}

bool reproduces(struct shrinking *at, struct candidate *candidate, struct convicted *is)
{
	struct trial_limits unlimited = TRIAL_UNLIMITED;

	candidate->is_tentative = at->is_tentative;
	const bool fails = trials(candidate, 1, &unlimited, &at->shrunk->finding, is) == 0;

	trial_charge(&at->limits, UINT64_MAX - unlimited.work);
	return fails;
}

void test_planted_bugs(struct shrinking *at)
{
	struct candidate candidate = {at->shrunk->text, .seeds = 1, .needs_bug = true,
				      .limits = at->options->limits,
				      .is_tentative = at->is_tentative};

	/* These two runs are free, because they would use up a small budget. */
	at->needs_bug = !at->over && count_of(at, bugs_left) &&
			trials(&candidate, 1, &TRIAL_UNLIMITED, &at->shrunk->finding,
			       &(struct convicted){0}) == 0;
}

static unsigned mixes_versions(const struct scenario *scenario)
{
	return scenario->base.runs == RUNS_BOTH && base_is_used(scenario);
}

void test_base_alone(struct shrinking *at)
{
	struct candidate candidate = {at->shrunk->text, .seeds = 1, .needs_upgrade = true,
				      .limits = at->options->limits,
				      .is_tentative = at->is_tentative};

	at->needs_upgrade = !at->over && !at->options->may_reach_base && count_of(at, mixes_versions) &&
			    trials(&candidate, 1, &TRIAL_UNLIMITED, &at->shrunk->finding,
				   &(struct convicted){0}) == 0;
}

/* Returns whether the finding remains if slowness is waived. Fuzzing always waives it. */
static bool is_stuck(struct theatre *theatre, const struct scenario *scenario,
		     struct run_options how, const char *finding_id)
{
	struct scenario lenient = *scenario;
	static struct run_result result;
	struct finding_key finding;

	if (scenario->sampling)
		return true;
	policy_excuse_slowness(&lenient);
	run_candidate(theatre, &lenient, &how, finding_id, &result, &finding);
	return strcmp(finding.id, finding_id) == 0;
}

/* With this waiver, a candidate that is only slow does not have the finding. */
static void waive_slowness(struct shrinking *at, struct scenario *written)
{
	policy_excuse_slowness(written);
	if (!at->sampled)
		return;
	struct scenario *sampled = parse(at->sampled);

	policy_excuse_slowness(sampled);
	free(at->sampled);
	at->sampled = scenario_emit(sampled);
	scenario_free(sampled);
}

const struct run_result *run_for_events(struct shrinking *at, struct theatre *theatre,
					const struct scenario *scenario, struct run_options how)
{
	static struct run_result result;

	how.seed = scenario->first_seed;
	how.limits = at->options->limits;
	how.limits.check_budget = 1;
	how.presumes_stuck = true;
	run_scenario(theatre, scenario, &how, &result);
	trial_charge(&at->limits, trial_work(scenario, &how, &result));
	return &result;
}

/* The scenario of the run, with what it drew. */
bool write_out(struct shrinking *at, const struct scenario *scenario, uint64_t seed)
{
	const char *expected = at->options->finding_id;
	struct shrunk *shrunk = at->shrunk;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	struct run_options how = {.seed = seed, .limits = at->options->limits};
	static struct run_result result;
	struct scenario *written = NULL;

	if (!theatre)
		out_of_memory();
	reuse_allow(expected != NULL);
	run_candidate(theatre, scenario, &how, expected, &result, &shrunk->finding);
	reuse_allow(false);
	/* A tentative run may miss these findings, or give them another ID. */
	if (result.failed_experiment || is_divergence(shrunk->finding.id) ||
	    result.check.first.judge == JUDGE_PROTOCOL_CRASHED)
		at->is_tentative = false;
	at->is_livelock = result.check.first.is_livelock;
	at->is_tentative &= !at->is_livelock;
	if (is_divergence(shrunk->finding.id))
		memo_close();
	if (result.check.violated && (!expected || !strcmp(expected, shrunk->finding.id))) {
		char *text = scenario_written(theatre_world(theatre), theatre_scenario(theatre),
					      seed);

		written = parse(text);
		free(text);
		at->sampled = sampled_text(theatre_scenario(theatre), seed,
					   result.check.first.judge);
	}
	/* An excused bound would otherwise become the finding. */
	const bool was_slow = result.repetitions && !result.check.first.restart;

	if (written && (was_slow || rule_table[result.check.first.rule_id].is_liveness) &&
	    is_stuck(theatre, scenario, how, shrunk->finding.id))
		waive_slowness(at, written);
	theatre_close(theatre);
	if (!written)
		return false;
	at->expected = !expected && is_expected(written, result.check.first.judge);
	expect_violation(written, result.check.first.judge);
	written->plots = 0;
	struct candidate candidate = {scenario_emit(written), .seeds = 1,
				      .limits = how.limits};
	bool found = reproduces(at, &candidate, &shrunk->is);

	/* If the listed faults give another run, the duration and the load can still be reduced. */
	if (at->sampled && (!found || shrunk->is.events > result.events)) {
		char *listed = candidate.text;

		candidate.text = memory_checked(strdup(at->sampled));
		if (reproduces(at, &candidate, &shrunk->is)) {
			found = true;
			free(listed);
		} else {
			free(candidate.text);
			candidate.text = listed;
		}
	}

	if (shrunk->is.events == result.events) /* A tentative run has a shorter message. */
		shrunk->is.violation = result.check.first;
	scenario_free(written);
	shrunk->was = shrunk->is;
	shrunk->text = candidate.text;
	if (!found)
		free(shrunk->text);
	return found;
}
