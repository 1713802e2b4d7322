/*
 * Measures the zoo: see zoo.h.
 *
 * The streams of all files are dealt to the workers in turn, and read in turn as well, as the seeds
 * of a campaign are. Each is measured in runs and events alone, never by the clock, so that it is
 * the same on any machine.
 */
#include "sim/search/zoo.h"

#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/scenario/promises.h"
#include "sim/search/aiming/aiming.h"
#include "sim/search/confirm/confirm.h"
#include "sim/search/perform.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

struct work {
	const struct exhibit *exhibits;
	const struct zoo_options *options;
	unsigned first, tasks; /* tasks first, first + jobs, ...: a stream each */
};

int expected_violation(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->expectation_count && scenario_hunts(scenario); i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION)
			return (int)i;
	return -1;
}

const char *expected_judge(const struct exhibit *exhibit)
{
	return exhibit->expected < 0 ? "(control)"
	       : exhibit->worlds     ? "(any)"
				 : objector_name(exhibit->scenario->expect[exhibit->expected].of);
}

const char *exhibit_protocol(const struct exhibit *exhibit)
{
	const struct scenario *scenario = exhibit->scenario;
	unsigned of = scenario->workload.group;

	for (unsigned i = 0; i < scenario->group_count * BUG_WORDS; i++)
		if (scenario->groups[i / BUG_WORDS].bugs[i % BUG_WORDS])
			of = i / BUG_WORDS;
	return scenario->groups[of].protocol->name;
}

/* ---- In a worker ----------------------------------------------------------------------------- */

/* Which world a stream tries next: this is said here and nowhere else. A longer budget goes on with
 * the same ones, and the first stream has the scenario's own seeds. */
static uint64_t next_seed(const struct exhibit *exhibit, unsigned stream,
			  const struct stream *so_far)
{
	return exhibit->scenario->first_seed + stream * SEEDS_MAX +
	       so_far->tried / exhibit->frame_count;
}

/* A control shows what it has to in its own seeds. */
static uint64_t runs_allowed(const struct exhibit *exhibit, const struct zoo_options *options)
{
	const struct scenario *scenario = exhibit->scenario;

	if (exhibit->expected < 0)
		return scenario->last_seed - scenario->first_seed + 1;
	return options->promised ? scenario->expect[exhibit->expected].within_seeds
				 : options->runs_max;
}

static bool is_convicted(const struct exhibit *exhibit, const struct run_record *record)
{
	const struct scenario *scenario = exhibit->scenario;
	bool all = exhibit->expected >= 0;

	if (exhibit->worlds)
		return record->result.verdict == VIOLATED;

	for (unsigned i = 0; i < scenario->expectation_count; i++)
		all = all && (scenario->expect[i].kind != EXPECT_VIOLATION ||
			      record->judgement.outcome[i] == MET);
	return all;
}

/* Like `ordeal fuzz`, a search in sampled configurations ignores expectations. A run in which no
 * operation succeeds leaves `linearizable` undecided, but it has not failed. */
static bool has_failed(const struct exhibit *exhibit, const struct scenario *scenario,
		       const struct run_record *record)
{
	if (exhibit->worlds)
		return record->result.verdict != HOLDS;
	return worth_keeping(scenario, record);
}

/* Performs the run again in a process of its own. A failure there replaces `record`. */
static void examine(struct theatre **theatre, const struct scenario *scenario,
		    const struct run_options *run, struct run_record *record)
{
	theatre_close(*theatre);
	const struct campaign *campaign = campaign_examine(
		scenario, run->seed, (struct campaign_options){.until_event = run->events_max});
	const struct run_result *result = &campaign->sample.result;

	if (campaign->out_of_memory)
		_Exit(MEMORY_EXIT_STATUS);
	if (campaign->died)
		_Exit(EXIT_FAILURE);
	if (result->verdict == VIOLATED || confirm_diverged(result))
		*record = campaign->sample;
	*theatre = theatre_open(ARENA_BASE);
}

static void follow(struct theatre **theatre, const struct exhibit *exhibit,
		   const struct zoo_options *options, unsigned number, struct stream *stream)
{
	uint64_t runs_max = runs_allowed(exhibit, options);
	static struct run_record record;
	static struct point_count points[POINTS_MAX];
	struct obligations obligations = {0};

	*stream = (struct stream){.runs = 0};
	struct aiming *aiming = aiming_new(exhibit->frames, exhibit->frame_count,
					   next_seed(exhibit, number, stream));

	while (!stream->convicted && stream->runs < runs_max &&
	       stream->events < options->events_max) {
		aiming_prepare(aiming, stream->tried);
		const struct scenario *scenario = aiming_frame(aiming, stream->tried);
		struct run_options run = {.seed = next_seed(exhibit, number, stream),
					  .events_max = options->events_max - stream->events,
					  .reduced_budget = exhibit->worlds ? CHECK_BUDGET_REDUCED
									    : 0};
		struct confirm_report report = {.of_scenario = stream->tried /
							       exhibit->frame_count};

		run.counts_points = aiming_learns_from(aiming, stream->tried);
		report.confirmed = perform_seed(*theatre, scenario, &run, &record);
		struct aiming_result result = aiming_result_of(*theatre, &run, &record.result,
							       points);

		aiming_add_result(aiming, stream->tried, &result, points);
		if (confirm_examines(CONFIRM_SEED, scenario_process_traits(scenario), &report))
			examine(theatre, scenario, &run, &record);
		stream->convicted = is_convicted(exhibit, &record);
		stream->others += !stream->convicted && has_failed(exhibit, scenario, &record);
		for (unsigned i = 0; i < judge_count; i++)
			if (record.result.check.verdict[i] == VIOLATED)
				checker_set_add(&stream->objected, i);
		obligations_add(&obligations, &record.result.obligations);
		stream->events += record.result.events;
		stream->tried++;
		/* Of one that was cut short nobody knows what it would have shown. */
		stream->runs += stream->convicted || !record.result.cut_short;
	}
	/* A control without a required piece of evidence fails in all of its runs. */
	if (exhibit->expected < 0 && !stream->others &&
	    obligations_failed(&obligations, exhibit->worlds ? EXTENT_SEARCH : EXTENT_SEEDS, NULL))
		stream->others = stream->runs;
	aiming_free(aiming);
}

static void work(int to, void *context)
{
	const struct work *work = context;
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct stream stream;

	for (unsigned i = work->first; i < work->tasks; i += work->options->jobs) {
		follow(&theatre, &work->exhibits[i / work->options->streams], work->options,
		       work->options->first + i % work->options->streams, &stream);
		if (!child_tell(to, &stream, sizeof(stream)))
			break;
	}
	theatre_close(theatre);
}

/* ---- In the parent --------------------------------------------------------------------------- */

static int complain_of_death(struct child *worker, const struct scenario *scenario)
{
	int how = child_end(worker);

	if (how == CHILD_OUT_OF_MEMORY)
		return STATUS_INCONCLUSIVE;
	complain_of("%s: a run crashed (%s); use `ordeal run` to find the seed and the cause",
		    scenario->path, how > 0 ? strsignal(how) : "its process exited");
	return how == SIGKILL ? STATUS_INCONCLUSIVE : STATUS_DEFECT;
}

/* What the workers tell, up to the first trouble. */
static int gather(struct child *workers, const struct exhibit *exhibits, unsigned tasks,
		  const struct zoo_options *options,
		  void (*tell)(void *context, const struct exhibit *), void *context)
{
	struct progress progress;
	int status = STATUS_HELD;

	progress_begin(&progress);
	progress.unit = "stream";
	for (unsigned i = 0; i < tasks && status == STATUS_HELD; i++) {
		const struct exhibit *exhibit = &exhibits[i / options->streams];
		unsigned stream = i % options->streams;
		struct child *worker = &workers[i % options->jobs];

		switch (child_read(worker, &exhibit->streams[stream], sizeof(struct stream))) {
		case HEARD: break;
		case HEARD_INTERRUPT: status = STATUS_INTERRUPTED; break;
		case HEARD_NOTHING_MORE:
			status = complain_of_death(worker, exhibit->scenario);
			break;
		}
		if (status == STATUS_HELD && stream + 1 == options->streams) {
			progress_end(&progress);
			tell(context, exhibit);
		}
		progress_show(&progress, "zoo", i + 1, tasks, 0);
	}
	progress_end(&progress);
	return status;
}

int zoo_measure(const struct exhibit *exhibits, unsigned count, const struct zoo_options *options,
		void (*tell)(void *context, const struct exhibit *), void *context)
{
	struct child workers[JOBS_MAX] = {{0}};
	struct work work_of = {exhibits, options, 0, count * options->streams};
	int status = STATUS_HELD;

	assert(options->jobs > 0 && options->streams > 0);
	for (; work_of.first < options->jobs && status == STATUS_HELD; work_of.first++)
		if (!child_start(&workers[work_of.first], work, &work_of)) {
			complain_of("cannot start a worker process: %s", strerror(errno));
			status = STATUS_DEFECT;
		}
	if (status == STATUS_HELD)
		status = gather(workers, exhibits, work_of.tasks, options, tell, context);
	for (unsigned w = 0; w < options->jobs; w++)
		child_kill(&workers[w]);
	return status;
}

/* ---- What it comes to ------------------------------------------------------------------------ */

/* As searches that last so many runs, or events. */
static void to_searches(const struct exhibit *exhibit, unsigned streams, bool events,
			struct search *list)
{
	for (unsigned i = 0; i < streams; i++) {
		const struct stream *stream = &exhibit->streams[i];

		list[i] = (struct search){events ? stream->events : stream->runs,
					  stream->convicted};
	}
}

void zoo_sum(const struct exhibit *exhibit, unsigned streams, struct measured *measured)
{
	struct search *list = array_new(streams, sizeof(*list));

	*measured = (struct measured){.convicted = 0};
	for (unsigned i = 0; i < streams; i++) {
		const struct stream *stream = &exhibit->streams[i];

		measured->convicted += stream->convicted;
		measured->runs += stream->runs;
		measured->others += stream->others;
		checker_set_add_all(&measured->objected, stream->objected);
	}
	for (unsigned i = 0; i < QUARTERS; i++) {
		to_searches(exhibit, streams, false, list);
		measured->of_runs[i] = search_percentile(list, streams, 25 * (i + 1));
		to_searches(exhibit, streams, true, list);
		measured->of_events[i] = search_percentile(list, streams, 25 * (i + 1));
	}
	free(list);
}

enum { CURVE_NAME_MAX = 48 };

/* Bugs of one protocol; or of all that commit transactions, for these are many, and small. */
struct family {
	const char *name;
	unsigned bugs;
};

static const char *family_name(const struct exhibit *exhibit)
{
	return scenario_parts(exhibit->scenario) ? "commit protocols" : exhibit_protocol(exhibit);
}

/* Most bugs first. */
static int by_bugs(const void *a, const void *b)
{
	const struct family *x = a, *y = b;

	return x->bugs == y->bugs ? strcmp(x->name, y->name)
				  : (x->bugs < y->bugs) - (x->bugs > y->bugs);
}

static unsigned family_of(const struct family *families, unsigned count,
			  const struct exhibit *exhibit)
{
	unsigned i = 0;

	while (i < count && strcmp(families[i].name, family_name(exhibit)) != 0)
		i++;
	return i;
}

static unsigned find_families(const struct exhibit *exhibits, unsigned count,
			      struct family *families)
{
	unsigned found = 0;

	for (unsigned e = 0; e < count; e++) {
		unsigned i = family_of(families, found, &exhibits[e]);

		if (exhibits[e].expected < 0)
			continue;
		found += i == found;
		families[i].name = family_name(&exhibits[e]);
		families[i].bugs++;
	}
	qsort(families, found, sizeof(*families), by_bugs);
	return found;
}

/* The last one is of all families that have no curve of their own. */
static unsigned begin_curves(const struct family *families, unsigned found, unsigned streams,
			     struct searches curves[CURVES_MAX],
			     char names[CURVES_MAX][CURVE_NAME_MAX])
{
	unsigned count = found < CURVES_MAX ? found : CURVES_MAX;

	for (unsigned i = 0; i < count; i++) {
		unsigned bugs = families[i].bugs;
		bool others = i + 1 == CURVES_MAX && found > CURVES_MAX;

		for (unsigned f = i + 1; f < found && others; f++)
			bugs += families[f].bugs;
		snprintf(names[i], CURVE_NAME_MAX, "%.30s (%u)",
			 others ? "others" : families[i].name, bugs);
		curves[i] = (struct searches){
			names[i], array_new((size_t)bugs * streams, sizeof(struct search)), 0};
	}
	return count;
}

enum plots_outcome zoo_draw(struct folder *folder, const struct exhibit *exhibits, unsigned count,
			    unsigned streams, bool column, FILE *say)
{
	struct family *families = array_new(count, sizeof(*families));
	unsigned found = find_families(exhibits, count, families);
	char names[CURVES_MAX][CURVE_NAME_MAX];
	struct searches curves[CURVES_MAX];
	unsigned drawn = begin_curves(families, found, streams, curves, names);
	enum plots_outcome outcome = PLOTS_SKIPPED;

	for (unsigned e = 0; e < count; e++) {
		unsigned i = family_of(families, found, &exhibits[e]);

		if (exhibits[e].expected < 0)
			continue;
		struct searches *curve = &curves[i < drawn ? i : drawn - 1];

		to_searches(&exhibits[e], streams, true, curve->list + curve->count);
		curve->count += streams;
	}
	if (drawn)
		outcome = survival_draw(
			folder, curves, drawn, column,
			"Simulated events until the expected checker detects a planted bug, over "
			"independent searches. The number of bugs is in parentheses.",
			say);
	else
		fputs("no plot was written: no scenario expects a violation\n", say);
	while (drawn)
		free(curves[--drawn].list);
	free(families);
	return outcome;
}

/* No ledger helps: the violation must show in what clients were answered. */
void zoo_restrict_to_clients(struct scenario *scenario)
{
	enum judge judge = scenario_parts(scenario) ? JUDGE_SERIALIZABILITY : JUDGE_LINEARIZABILITY;

	/* Stale reads alone do not reveal a bug in a protocol that promises less. */
	if (!isolation_covers(promises_isolation(scenario), 0))
		judge = JUDGE_ISOLATION;
	else if (promises_consistency(scenario) == CONSISTENCY_SEQUENTIAL)
		judge = JUDGE_SEQUENTIAL;
	else if (promises_consistency(scenario) == CONSISTENCY_EVENTUAL)
		judge = JUDGE_CONVERGENCE;
	scenario->stop_on = checker_set_of(judge);
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION)
			scenario->expect[i].of = judge;
}

/* A file promises a conviction within so many runs: one stream in ten may be unlucky. */
bool zoo_meets_expectation(const struct exhibit *exhibit, unsigned streams,
			   const struct measured *measured)
{
	if (exhibit->expected < 0)
		return !measured->others;
	return (streams - measured->convicted) * 10 <= streams;
}
