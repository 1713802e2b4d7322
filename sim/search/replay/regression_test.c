/* See regression_test.h. Workers take the runs of a stage in turn, and are read in the same order.
 */
#include "sim/search/replay/regression_test.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/check/rules.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/regression/nearby.h"
#include "sim/run/verdict/policy.h"
#include "sim/search/replay/wider.h"
#include "sim/search/shrink/trial.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

struct test {
	const struct scenario *scenario;
	const struct campaign_options *options;
	const struct setting_list *set;
	struct known_findings *known;
	struct campaign *campaign;
	struct scenario *wider; /* The scenario of `campaign`, if that is a wider run. */
	struct nearby_counts counts;
	uint32_t reworded, unsafe;           /* The numbers of such results. */
	uint64_t reworded_seed, unsafe_seed; /* The first of each. */
	uint32_t clean_run; /* The first nearby run that passed in the finding's situation, or 0. */
	struct known_runs known_run; /* The wider run that has met a known finding, if any. */
	uint64_t work; /* Of the nearby runs, and later of the wider ones; see trial_work(). */
};

/* It ends after `total` runs, or when the test's `work` reaches `work_max`. */
struct stage {
	enum wider_stage kind;
	const struct scenario *frame;
	uint32_t runs, total;
	uint64_t work_max;
};

/* The runs of one worker: `first`, `first + jobs`, and so on. */
struct share {
	const struct test *test;
	const struct stage *stage;
	uint32_t first;
};

struct nearby_result {
	uint64_t work;
	bool fails_test, violated, reached;
	bool unsafe;   /* A safety violation that is not known. */
	bool reworded; /* A crash of the finding's kind, whose ID has another hash. */
};

/* Returns whether all listed faults and overrides have applied, and the finding's checker has
 * decided. */
static bool reached_situation(const struct scenario *scenario, const struct run_result *result)
{
	const struct obligations *obligations = &result->obligations;
	const unsigned checker = regression_checker(&scenario->regression);

	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].missed &&
		    REGRESSION_WAIVED >> obligations->list[i].kind & 1)
			return false;
	return checker < JUDGES && result->check.verdict[checker] == HOLDS;
}

static bool violates_safety(const struct check_result *check)
{
	for (unsigned i = 0; check->violated && i < judge_count; i++)
		if (check->verdict[i] == VIOLATED && !judges[i].depends_on_timing &&
		    judges[i].part_of != PART_OF_LIVE)
			return true;
	return false;
}

/* The protocol may have been renamed. */
static bool is_same_finding(const struct finding_key *wanted, const struct finding_key *found)
{
	struct finding_key renamed = *wanted;

	cut_format(renamed.id, sizeof(renamed.id), "%s%s", found->protocol,
		   wanted->id + strcspn(wanted->id, "/"));
	return finding_matches(&renamed, found);
}

static void run_share(int to, void *context)
{
	const struct share *share = context;
	const struct test *test = share->test;
	const struct regression *regression = &test->scenario->regression;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	static struct run_result result;
	struct finding_key wanted = {0}, found;

	hosting_allow();
	finding_key_parse(&wanted, regression->finding);
	for (uint32_t nth = share->first; nth <= share->stage->total;
	     nth += test->options->limits.jobs) {
		struct run_options how = {
			.seed = wider_seed(test->scenario, share->stage->kind, nth),
			.limits = test->options->limits,
			.reduced_budget = CHECK_BUDGET_REDUCED};

		run_candidate(theatre, share->stage->frame, &how, regression->finding, &result,
			      &found);
		/* A hang is too slow to repeat. */
		const struct nearby_result report = {
			trial_work(theatre_scenario(theatre), &how, &result),
			result.check.violated && (is_same_finding(&wanted, &found) ||
						  result.check.first.rule_id == RULE_HANDLER_HANGS),
			result.check.violated,
			reached_situation(test->scenario, &result),
			violates_safety(&result.check) && !known_match(test->known, &found),
			!test->scenario->traits.crash_sites && !strcmp(wanted.rule, found.rule) &&
				!known_match(test->known, &found) &&
				regression_checker(regression) == JUDGE_PROTOCOL_CRASHED};

		if (!child_tell(to, &report, sizeof(report)))
			break;
	}
	theatre_close(theatre);
}

static void count_run(struct test *test, struct stage *stage, const struct nearby_result *result)
{
	const uint64_t seed = wider_seed(test->scenario, stage->kind, ++stage->runs);
	const bool nearby = stage->kind == WIDER_NONE;

	test->work += result->work;
	test->counts.reached += nearby && (result->fails_test || result->reached);
	if (result->fails_test)
		return;
	if (nearby && result->reached && !result->violated && !test->clean_run)
		test->clean_run = stage->runs;
	if ((nearby ? result->violated : result->unsafe) && test->counts.other_violations++ == 0)
		test->counts.other_seed = seed;
	if (nearby && result->reworded && test->reworded++ == 0)
		test->reworded_seed = seed;
	if (result->unsafe && test->unsafe++ == 0)
		test->unsafe_seed = seed;
}

static bool has_budget(const struct test *test, const struct stage *stage)
{
	return test->work < stage->work_max ||
	       (stage->kind == WIDER_NONE && stage->runs < NEARBY_RUNS_LEAST);
}

/* Continues the stage. Returns true at a run that has the finding, hangs or ends its process. */
static bool find_failure(struct test *test, struct stage *stage)
{
	const unsigned jobs = test->options->limits.jobs;
	struct child workers[JOBS_MAX] = {0};
	struct nearby_result result = {0};
	struct progress progress;
	bool has_lost_library = false;

	assert(jobs > 0 && jobs <= JOBS_MAX);
	progress_begin(&progress);
	progress.unit = stage->kind == WIDER_NONE ? "nearby run" : "wider run";
	for (unsigned w = 0; w < jobs && stage->runs + w < stage->total; w++)
		child_start_or_exit(&workers[w], run_share,
				    &(struct share){test, stage, stage->runs + w + 1});
	for (unsigned i = 0; !result.fails_test && stage->runs < stage->total &&
			     has_budget(test, stage) && !child_work_cancelled();
	     i++) {
		enum heard heard = child_read(&workers[i % jobs], &result, sizeof(result));

		has_lost_library = heard == HEARD_NOTHING_MORE &&
				   hosting_explains_death(workers[i % jobs].pid);
		if (has_lost_library)
			break;
		if (heard != HEARD)
			result = (struct nearby_result){.work = TRIAL_UNIT_WORK,
							.fails_test = heard != HEARD_INTERRUPT};
		if (heard == HEARD_INTERRUPT)
			break;
		count_run(test, stage, &result);
		progress_show(&progress, "", stage->runs,
			      stage->kind == WIDER_NONE ? stage->total : 0, 0);
	}
	for (unsigned w = 0; w < jobs; w++)
		child_kill(&workers[w]);
	progress_end(&progress);
	return has_lost_library ? find_failure(test, stage) : result.fails_test;
}

static bool is_open(const struct campaign *campaign)
{
	return campaign->runs == 1 && !campaign->died && !campaign->cut_short &&
	       !campaign->sample.result.check.violated && campaign->status == campaign->verdict;
}

bool regression_test_met_other(const char *id, const struct scenario *scenario,
			       const struct run_result *result, struct finding_key *other)
{
	struct finding_key wanted;

	if (!result->check.violated || !finding_key_parse(&wanted, id))
		return false;
	finding_of_run(scenario, result, other);
	const unsigned checker = judge_named(wanted.checker, strlen(wanted.checker));
	const bool secondary = checker < JUDGES && result->check.verdict[checker] == VIOLATED &&
			       strcmp(wanted.checker, other->checker) != 0;

	return !secondary && !is_same_finding(&wanted, other);
}

bool regression_test_met_base(const struct campaign *campaign)
{
	return campaign->runs == 1 && campaign->tolerated.known_count &&
	       finding_is_of_base(campaign->tolerated.known[0].id);
}

/* Returns whether the campaign's run has passed, or has failed with another finding that is known
 * or the base's own. If the base explains the saved finding itself, no further run can decide. */
static bool is_undecided(const struct test *test)
{
	const struct campaign *campaign = test->campaign;
	struct finding_key other;

	if (is_open(campaign) || (test->known_run.runs && campaign->first == test->known_run.seed))
		return true;
	if (campaign->runs != 1 || campaign->died || scenario_hunts(test->scenario))
		return false;
	return regression_test_met_other(test->scenario->regression.finding, test->scenario,
					 &campaign->sample.result, &other) &&
	       (known_match(test->known, &other) || regression_test_met_base(campaign));
}

/* Replaces the campaign with one of this run, unless the test is already decided. */
static void repeat(struct test *test, uint64_t seed)
{
	struct campaign_options one = *test->options;

	if (!is_undecided(test) || child_work_cancelled())
		return;
	one.baseline = NULL;
	one.unheld = "the baseline applies only to the recorded run";
	one.first = one.last = seed;
	if (one.tally) {
		tally_free(one.tally);
		*one.tally = (struct tally){0};
	}
	scenario_free(test->wider);
	test->wider = wider_scenario(test->scenario, seed, test->set);
	campaign_run(test->wider ? test->wider : test->scenario, &one, test->campaign);
}

/* Returns the number of runs. */
static uint32_t run_stage(struct test *test, struct stage stage)
{
	while (stage.frame && is_undecided(test) && find_failure(test, &stage))
		repeat(test, wider_seed(test->scenario, stage.kind, stage.runs));
	return stage.runs;
}

/* The stage ends when all wider runs so far have used `percent` of their budget. */
static uint32_t run_wider(struct test *test, enum wider_stage kind, unsigned percent)
{
	const uint64_t budget = (uint64_t)test->scenario->regression.origin.wider_budget *
				TRIAL_UNIT_WORK;
	struct scenario *frame = is_undecided(test) ? wider_frame(test->scenario, kind, test->set)
						    : NULL;
	const uint32_t runs = run_stage(
		test, (struct stage){kind, frame, 0, REGRESSION_RUNS_MAX, budget * percent / 100});

	scenario_free(frame);
	return runs;
}

/* If a nearby run has passed in the finding's situation, the failure of a wider run may be another
 * bug with the same ID. It is then tolerated if it is known, as in a search. */
static void tolerate_known(struct test *test)
{
	const struct campaign *campaign = test->campaign;
	struct finding_key key;

	if (!test->wider || !test->clean_run || !campaign->violated)
		return;
	finding_of_run(test->wider, &campaign->sample.result, &key);
	if (!known_match_run(test->known, &key, &campaign->sample.result.check))
		return;
	test->known_run = (struct known_runs){.runs = 1, .seed = campaign->first};
	memcpy(test->known_run.id, key.id, FINDING_ID_MAX);
	if (test->counts.other_violations++ == 0)
		test->counts.other_seed = campaign->first;
}

/* Adds the evidence of a test that has not failed. `reached` is that of the recorded run. */
static void conclude(const struct scenario *scenario, struct campaign *campaign, bool reached)
{
	struct nearby_counts *counts = &campaign->nearby;
	const uint32_t runs = counts->runs + counts->original_runs + counts->fresh_runs;

	reached |= campaign->tolerated.excluded[0] != '\0'; /* That situation no longer matters. */
	counts->is_doubtful = counts->other_violations || (!counts->reached && !reached);
	campaign->obligations.strictness = policy_of(scenario).strictness;
	campaign->obligations.waived = scenario->waived;
	obligations_note(&campaign->obligations, OBLIGATION_SITUATION_REACHED, "",
			 counts->reached + reached, counts->runs - counts->reached + !reached);
	obligations_note(&campaign->obligations, OBLIGATION_NEARBY_HOLDS, "",
			 runs - counts->other_violations, counts->other_violations);
	if (campaign_unmet_obligation(campaign, NULL))
		campaign->status = campaign->verdict = gravest(campaign->verdict,
							       STATUS_INCONCLUSIVE);
	if (child_work_cancelled())
		campaign->status = gravest(campaign->status, was_interrupted()
								     ? STATUS_INTERRUPTED
								     : STATUS_INCONCLUSIVE);
}

struct scenario *regression_test_run(const struct scenario *scenario,
				     const struct campaign_options *options,
				     const struct setting_list *set, struct known_findings *known,
				     struct campaign *campaign)
{
	const struct regression *regression = &scenario->regression;
	struct campaign_options how = *options;
	struct test test = {scenario, &how, set, known, .campaign = campaign};

	how.passes_excused |= regression_checker(regression) < JUDGES;
	how.logs_progress |= regression->nearby_runs > 0;
	campaign_run(scenario, &how, campaign);
	if (options->excluded && !campaign->sample.result.check.violated)
		cut_format(campaign->tolerated.excluded, sizeof(campaign->tolerated.excluded),
			   "it needs %s, which %s", options->excluded,
			   scenario->base.is_missing ? "is missing; name it with --base"
						     : "a search no longer samples in such a run");
	if (!regression->nearby_runs || options->first != scenario->first_seed || options->ends ||
	    options->until_text || !is_undecided(&test))
		return NULL;
	const bool reached = reached_situation(scenario, &campaign->sample.result);
	char *label = text_printf("replaying %s", scenario->name);

	progress_task_begin(label);
	free(label);
	test.counts.runs = run_stage(
		&test, (struct stage){WIDER_NONE, scenario, 0, regression->nearby_runs,
				      nearby_budget(scenario) * TRIAL_UNIT_WORK});
	test.work = 0;
	/* The ID of a crash hashes source text, which an unrelated edit can change. A much rarer
	 * crash is taken for another bug. */
	if (test.reworded &&
	    4 * PROBABILITY_ONE * test.reworded / test.counts.runs >= regression->reproduces)
		repeat(&test, test.reworded_seed);
	test.counts.original_runs = run_wider(&test, WIDER_ORIGINAL, 40);
	test.counts.fresh_runs = run_wider(&test, WIDER_FRESH, 100);
	tolerate_known(&test);
	if (test.unsafe && (scenario->states_strict || regression->origin.strict))
		repeat(&test, test.unsafe_seed);
	if (test.clean_run && !is_open(campaign)) /* It replaces a masked run. */
		repeat(&test, wider_seed(scenario, WIDER_NONE, test.clean_run));
	progress_task_end();
	campaign->nearby = test.counts;
	if (test.known_run.runs)
		campaign->tolerated.known[campaign->tolerated.known_count++] = test.known_run;
	if (is_open(campaign))
		conclude(scenario, campaign, reached);
	return test.wider;
}
