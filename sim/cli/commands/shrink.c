/* `ordeal shrink`: from a run that is convicted to a scenario that says only what it takes. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/bugs.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/external/external.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/directory.h"
#include "sim/search/campaign.h"
#include "sim/search/fuzz/origin.h"
#include "sim/search/missed_limit.h"
#include "sim/search/replay/adapt.h"
#include "sim/search/replay/wider.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

enum { MINUTE_MS = 60000 };

struct settings {
	uint64_t seed;
	bool seeded;
	int64_t budget_ms; /* --for; 0 if it is not given. */
	struct bug_list bugs;
	struct setting_list set;
	struct short_options shorts;
	struct shrink_options shrink;
};

static bool take_seed(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	settings->seeded = true;
	return parse_seed(value, &settings->seed, complaint);
}

/* Prints the minimized scenario of the first seed that misses a limit, or returns false. */
static bool shrink_missed_limit(const struct scenario *scenario, uint64_t first, uint64_t last,
				const struct shrink_options *options)
{
	struct missed_limit missed;

	if (!missed_limit_shrink(scenario, first, last, options, &missed))
		return false;
	printf("# Seed %" PRIu64 " misses a limit: %.*s\n", missed.seed,
	       (int)strcspn(missed.reason, "\r\n"), missed.reason);
	if (!missed.is_minimal)
		puts("# Minimization stopped early. Run `ordeal shrink` on this file.");
	scenario_text_save(stdout, missed.text, NULL);
	free(missed.text);
	return true;
}

/* The header comment names the original file together with its --set options. */
static void print_shrunk(const struct scenario *scenario, struct shrunk shrunk,
			 const struct setting_list *set)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	fputs(scenario->path, out);
	shell_settings(out, set->settings, set->count);
	char *origin = text_stream_close(&stream);

	shrunk.path = origin;
	shrunk.text = origin_record(shrunk.text, shrunk.finding.id,
				    &(struct origin){scenario, !scenario_definition(scenario->path),
						     set, NULL, 0});
	shrunk_write(stdout, &shrunk);
	printf("# Explain: ordeal explain %s\n", shrunk.finding.id); /* An ID needs no quotes. */
	free(shrunk.text);
	free(origin);
}

/* Minimization checks only candidates that have failed, so it misses a violation that only a
 * checked execution shows, and a crash of Ordeal. Reports either, or returns STATUS_GO_ON. */
static int report_examined(const struct scenario *scenario, const char *path, uint64_t seed,
			   const struct settings *settings)
{
	const struct campaign_options how = {.limits = settings->shrink.limits};

	if (child_work_cancelled())
		return STATUS_GO_ON;
	const struct campaign *campaign = campaign_examine(scenario, seed, how);
	const struct check_result *check = &campaign->sample.result.check;

	if (campaign->status == STATUS_DEFECT)
		return STATUS_DEFECT;
	if (!check->violated || child_work_cancelled())
		return STATUS_GO_ON;
	return complain_of("%s: seed %" PRIu64 " violates %s, but cannot be minimized; "
			   "`ordeal run` shows the violation",
			   path, seed, judges[check->first.judge].name);
}

/* The first of the seeds that is convicted. */
static int shrink_first(const struct scenario *scenario, const char *path,
			const struct settings *settings)
{
	uint64_t hunt = hunt_seeds(scenario), first = scenario->first_seed;
	uint64_t last = hunt ? first + hunt - 1 : scenario->last_seed;
	struct progress progress;
	struct shrunk shrunk;
	bool found = false;

	if (last == first && first <= INT64_MAX - REGRESSION_RUNS_MAX)
		last += scenario->regression.nearby_runs;
	if (settings->seeded)
		first = last = settings->seed;
	progress_begin(&progress);
	for (uint64_t seed = first; seed <= last && !found && !child_work_cancelled(); seed++) {
		if (seed > first && wall_ms() >= settings->shrink.ends)
			return complain_of("%s: no violation in seeds %" PRIu64 " to %" PRIu64
					   " before --for expired",
					   path, first, seed - 1);
		struct scenario *wider = wider_scenario(scenario, seed, &settings->set);

		found = shrink(wider ? wider : scenario, seed, &settings->shrink, &shrunk);
		scenario_free(wider);
		progress_show(&progress, scenario->name, seed - first + 1, last - first + 1, 0);
		if (found) {
			progress_end(&progress);
			print_shrunk(scenario, shrunk, &settings->set);
			shrunk_free(&shrunk);
		}
	}
	progress_end(&progress);
	if (!found)
		found = shrink_missed_limit(scenario, first, last, &settings->shrink);
	const int examined = found ? STATUS_GO_ON : report_examined(scenario, path, first, settings);

	if (was_interrupted())
		return STATUS_INTERRUPTED;
	if (child_ran_out_of_memory())
		return STATUS_INCONCLUSIVE;
	if (found)
		return fflush(stdout) ? complain_of("cannot write the scenario") : STATUS_HELD;
	if (external_error_status()) /* main() prints the program's error. */
		return external_error_status();
	if (examined != STATUS_GO_ON)
		return examined;
	if (first == last)
		return complain_of("%s: no violation or missed limit in seed %" PRIu64, path,
				   first);
	return complain_of("%s: no violation or missed limit in seeds %" PRIu64 " to %" PRIu64,
			   path, first, last);
}

/* Without a limit from the user, slow nodes get a work budget that follows their costs. */
static void choose_limits(const struct scenario *scenario, struct settings *settings)
{
	if (settings->budget_ms || settings->shrink.budget || !cluster_cost_of(scenario).slow)
		return;
	settings->shrink.budget = SHRINK_BUDGET_THOROUGH;
	settings->shrink.ends = INT64_MAX;
}

static int shrink_file(const char *path, struct settings *settings)
{
	struct scenario *scenario = scenario_of_file(path, &settings->set, stderr);

	if (!scenario)
		return STATUS_UNUSABLE;
	int status = bug_list_enable(&settings->bugs, scenario);

	if (status == STATUS_GO_ON)
		adapt_finding(&scenario, &settings->set,
			      &(struct campaign_options){.limits = settings->shrink.limits});
	choose_limits(scenario, settings);
	if (status == STATUS_GO_ON)
		status = shrink_first(scenario, path, settings);
	scenario_free(scenario);
	return status;
}

static int run_shrink(int argc, char **argv)
{
	struct settings settings = {.shrink = {.limits.jobs = jobs_here(), .robust = true}};
	int at = 0, status = command_read_options(&shrink_command, argc, argv, &settings, &at);

	if (settings.budget_ms)
		settings.shrink.ends = wall_ms() + settings.budget_ms;
	else
		settings.shrink.ends = settings.shrink.budget ? INT64_MAX : wall_ms() + MINUTE_MS;
	const char *argument = status == STATUS_GO_ON
				       ? protocol_argument_or_operand("shrink", argc - at, argv + at)
				       : NULL;

	if (status == STATUS_GO_ON)
		status = argument ? experiment_add_settings(
			(struct experiment_request){argument, .shorts = &settings.shorts},
			&settings.set)
				  : STATUS_UNUSABLE;
	if (status == STATUS_GO_ON)
		status = watch_interrupts();
	if (status == STATUS_GO_ON)
		status = shrink_file(argument, &settings);
	setting_list_free(&settings.set);
	return status;
}

static const char *const examples[] = {
	"ordeal shrink zoo/29-serves-stale-reads > small.yaml",
	"Reduce a stale read to two operations and one partition.",
	"ordeal run small.yaml --trace",
	"Reproduce the violation, with a trace and plots.",
	"ordeal shrink out/latest/scenario.yaml > small.yaml",
	"Minimize the most recent run, including its randomly generated faults.",
	NULL};

static const struct flag flags[] = {
	{"seed", "N", "minimize this seed (default: the scenario's first seed with a violation)",
	 .parse = take_seed},
	{"for", "TIME",
	 "stop after this much real time and print the smallest scenario so far (default: 1m, or "
	 "no limit with --shrink-budget or for slow nodes, which get a work budget)",
	 PARSE_DURATION(budget_ms)},
	{"shrink-budget", "N",
	 "stop after this much work, in units of about 1 ms of CPU; the result is the same on "
	 "every machine",
	 PARSE_WORK_BUDGET(shrink.budget)},
	JOBS_FLAG(shrink.limits.jobs,
		  "number of candidates to test in parallel (default: one per available CPU)"),
	{"bug", "NAME", "enable this planted bug, such as raft.ignores-log; may be repeated",
	 PARSE_BUG(bugs)},
	SHORT_FLAGS,
	SET_FLAG(set),
	LIMIT_FLAGS(shrink.limits, ""),
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "a scenario that reproduces the failure was printed"},
	{STATUS_UNUSABLE, "no failure was found, invalid arguments or scenario, or the output "
			  "could not be written"},
	{STATUS_INCONCLUSIVE, "out of memory, or a worker process could not be started"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};

const struct command shrink_command = {
	.name = "shrink",
	.usage = "shrink PROTOCOL|FILE [OPTION...]",
	.summary = "minimize a failing run to a small scenario",
	.what = "Prints a minimized scenario that fails with the same finding ID. Ordeal first "
		"lists the run's faults and client operations explicitly. It then removes faults, "
		"operations, nodes and settings and shortens delays, keeping each change only if "
		"the violation remains. Without a violation, it takes a run that misses a limit, "
		"and removes only faults. The result does not depend on --jobs unless --for "
		"expires.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_shrink,
	.named_code = NAMED_CODE_ALL,
};
