/* `ordeal sweep`: runs a scenario at every combination of parameter values, with the same seeds. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/cli/commands/sweep_points.h"
#include "sim/cli/commands/sweep_viewer.h"
#include "sim/cli/print/found.h"
#include "sim/cli/print/sweep_output.h"
#include "sim/results/io/file_claim.h"
#include "sim/search/sweep_files.h"
#include "sim/search/sweep_runs.h"
#include "sim/search/workers/child.h"

struct settings {
	const char *file; /* As the user wrote it. */
	struct sweep_arguments arguments;
	struct sweep_plan plan;
	struct fuzz_options search;
	int64_t budget_ms;
	const char *out, *directory, *database, *known;
	bool resumes, column, plots_off, viewer;
	int findings_exit; /* -1 if the option is absent. */
	struct reports reports;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool take_vary(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = &((struct settings *)context)->arguments;

	return flag_append(arguments->varied, &arguments->varied_count, SWEEP_PARAMETERS_MAX, value,
			   complaint);
}

static bool take_plot(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = &((struct settings *)context)->arguments;

	return flag_append(arguments->plots, &arguments->plot_count, SWEEP_PLOTS_MAX, value,
			   complaint);
}

static bool take_seeds(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = &((struct settings *)context)->arguments;

	if (arguments->has_seeds) {
		snprintf(complaint, COMPLAINT_MAX,
			 "the seeds are given more than once; accepted: one --seeds A..B");
		return false;
	}
	arguments->has_seeds = true;
	return parse_seeds(value, &arguments->seeds[0], &arguments->seeds[1], complaint);
}

/* ---- Output paths ---------------------------------------------------------------------------- */

/* Each combination of --vary and --set options has its own directory. The caller frees the path. */
static char *directory_of(const struct settings *settings)
{
	const struct sweep_arguments *arguments = &settings->arguments;
	struct text path = {0}, options = {0};

	if (settings->directory)
		return copy_text(settings->directory);
	for (unsigned i = 0; i < arguments->varied_count; i++)
		text_add(&options, "--vary %s\n", arguments->varied[i]);
	for (unsigned i = 0; i < arguments->set.count; i++) {
		char *setting = setting_text(arguments->set.settings[i]);

		text_add(&options, "--set %s\n", setting);
		free(setting);
	}
	text_add(&path, "%s/%s+sweep", settings->out ? settings->out : "out", settings->plan.name);
	if (options.size)
		text_add(&path, "-%08" PRIx32, finding_hash(options.bytes));
	free(options.bytes);
	return path.bytes;
}

/* The caller frees the path. */
static char *database_path_of(const struct settings *settings, const char *directory)
{
	const struct fuzz_options *search = &settings->search;
	struct text path = {0};

	if (settings->database)
		text_add(&path, "%s", settings->database);
	else if (search->shards > 1)
		text_add(&path, "%s/shard-%u-of-%u.db", directory, search->shard + 1,
			 search->shards);
	else
		text_add(&path, "%s/sweep.db", directory);
	return path.bytes;
}

struct replacement {
	const char *path, *text;
	const struct fuzz_options *search;
	const struct sweep_header *header;
};

static bool may_replace_database(const void *context)
{
	const struct replacement *next = context;

	return database_sweep_may_replace(next->path) &&
	       !database_sweep_refuse_unfinished(next->path, next->search, next->text,
						 next->header);
}

/* Without --resume, the default database is replaced, unless another sweep is using it or that
 * would lose resumable work. */
static bool remove_earlier_database(const struct settings *settings, const char *path,
				    const char *text, const struct sweep_header *header)
{
	return settings->database || settings->resumes ||
	       file_remove_unclaimed(path, may_replace_database,
				     &(struct replacement){path, text, &settings->search, header});
}

static struct database *open_database(const struct settings *settings, const char *path)
{
	const struct sweep_plan *plan = &settings->plan;
	struct sweep_header header = {
		.name = plan->name,
		.columns = plan->columns,
		.plots = sweep_files_encode_plots(plan->plots, plan->plot_count, settings->column,
						  settings->plots_off),
		.points = plan->sweep.point_count,
		.seeds = settings->search.runs / plan->sweep.point_count};
	char *text = sweep_emit(&plan->sweep);
	struct database *database = NULL;

	if (remove_earlier_database(settings, path, text, &header))
		database = database_sweep_begin(path, &settings->search, text, &header,
						settings->resumes);
	free(text);
	free(header.plots);
	return database;
}

/* ---- The command ----------------------------------------------------------------------------- */

static void print_command(const void *context, FILE *out, uint64_t point, uint64_t seed)
{
	const struct settings *settings = context;
	size_t count;
	struct node **values = sweep_settings(&settings->plan.sweep, point, &count);

	found_print_command(out, settings->file, &settings->search.limits);
	shell_settings(out, values, count);
	fprintf(out, " --seed %" PRIu64, seed);
	free(values);
}

static void print_merge_command(const struct settings *settings, const char *directory,
				const char *path)
{
	printf("database: %s\nafter all shards have finished: ordeal merge", path);
	if (settings->database) {
		puts(" FILE.db...");
		return;
	}
	shell_word(stdout, directory);
	printf("/shard-*-of-%u.db\n", settings->search.shards);
}

/* Does the runs, and writes and reports their results. */
static int perform(struct settings *settings, const char *directory, const char *path)
{
	const struct fuzz_options *search = &settings->search;
	struct reports *reports = &settings->reports;
	FILE *out = reports_printed(reports) ? NULL : stdout;
	uint64_t planned = fuzz_shard_runs(search);
	bool killed = false;
	struct advice_topic topic = {0};
	const struct sweep_job job = {&settings->plan.sweep,   search,
				      print_command,           settings,
				      &settings->plan.metrics, &settings->plan.series,
				      settings->plan.longest};
	int status = sweep_run(&job);

	if (status == STATUS_UNUSABLE)
		return status;
	int found = sweep_output_report(search->database, planned, search->known, reports, out,
					&killed, &topic);
	bool unfinished = database_sweep_run_count(search->database) < planned;

	if (search->shards == 1 && status == STATUS_HELD)
		status = sweep_viewer_write(&job, directory, settings->viewer);
	if (search->shards == 1)
		status = gravest(status, sweep_files_write(search->database, directory, out));
	else if (out)
		print_merge_command(settings, directory, path);
	if (out && (unfinished || killed))
		puts("to continue, repeat the command with --resume");
	if (out)
		rule_advice_print_command(out, "explain: ", topic.name, NULL);
	known_report_unused(search->known);
	if ((unfinished || killed) && !reports->allow_unknown)
		status = gravest(status, STATUS_INCONCLUSIVE);
	if (settings->findings_exit < 0 ||
	    (found != STATUS_VIOLATED && found != STATUS_INCONCLUSIVE))
		return gravest(status, found);
	return status == STATUS_HELD ? settings->findings_exit : status;
}

static int sweep(struct settings *settings)
{
	const struct sweep *sweep = &settings->plan.sweep;
	struct fuzz_options *search = &settings->search;
	char *directory = directory_of(settings), *path = database_path_of(settings, directory);
	bool uses_directory = search->shards == 1 || !settings->database;
	int status = uses_directory ? sweep_files_prepare(directory, false) : STATUS_GO_ON;

	search->seed = sweep->seeds[0];
	search->runs = sweep->point_count * (sweep->seeds[1] - sweep->seeds[0] + 1);
	if (status == STATUS_GO_ON)
		search->database = open_database(settings, path);
	if (!search->database)
		status = was_interrupted() ? STATUS_INTERRUPTED : STATUS_UNUSABLE;
	else if (search->shards == 1 && !settings->resumes)
		status = sweep_files_prepare(directory, true);
	if (status == STATUS_GO_ON)
		status = perform(settings, directory, path);
	database_end(search->database);
	free(directory);
	free(path);
	return status;
}

static int read_and_sweep(struct settings *settings)
{
	int status = read_known(settings->known, &settings->search);

	if (status != STATUS_GO_ON)
		return status;
	if (!sweep_plan_read(&settings->plan, settings->file, &settings->arguments) ||
	    !sweep_plan_validate(&settings->plan, &settings->arguments, stderr))
		return STATUS_UNUSABLE;
	known_warn_unmatchable(settings->search.known);
	status = watch_interrupts();
	return status == STATUS_GO_ON ? sweep(settings) : status;
}

/* Returns the first argument that a space has separated from a list, as in "1ms, 2ms", or NULL.
 * Call it before command_read_options(), which reorders the arguments. */
static const char *detached_value(int argc, char **argv)
{
	for (int i = 2; i < argc; i++) {
		const char *comma = strrchr(argv[i - 1], ',');

		if (argv[i][0] == ',' || (comma && !comma[1] && strncmp(argv[i], "--", 2) != 0))
			return argv[i];
	}
	return NULL;
}

static int refuse_operands(int count, char **operands, const char *detached)
{
	if (!count)
		return complain_of("sweep takes one scenario file; see: ordeal help sweep");
	if (detached)
		return complain_of(
			"unexpected word \"%s\": a space ends the value of an option; remove the "
			"space beside the comma, or put the whole value in quotes",
			detached);
	return complain_of("unexpected word \"%s\": sweep takes one scenario file; if the word "
			   "belongs to an option's value, put the whole value in quotes",
			   operands[1]);
}

static int run_sweep(int argc, char **argv)
{
	struct settings settings = {.search = {.limits.jobs = jobs_here(), .shards = 1},
				    .findings_exit = -1};
	const char *detached = detached_value(argc, argv);
	int at = 0, status = command_read_options(&sweep_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && at + 1 != argc)
		status = refuse_operands(argc - at, argv + at, detached);
	if (status == STATUS_GO_ON && settings.out && settings.directory)
		status = complain_of("--out cannot be combined with --dir");
	if (status == STATUS_GO_ON && settings.viewer && settings.search.shards > 1)
		status = complain_of("--viewer cannot be combined with --shard");
	if (status == STATUS_GO_ON && settings.viewer && !viewer_is_included())
		status = complain_of(VIEWER_LEFT_OUT);
	if (status == STATUS_GO_ON)
		status = reports_begin(&settings.reports, false);
	if (status == STATUS_GO_ON) {
		settings.file = argv[at];
		settings.search.ends = settings.budget_ms ? wall_ms() + settings.budget_ms : 0;
		status = read_and_sweep(&settings);
		if (!settings.reports.cases.count)
			reports_add_trouble(&settings.reports, settings.file, status, 0);
		status = gravest(status, reports_end(&settings.reports));
	}
	known_free(settings.search.known);
	sweep_plan_free(&settings.plan);
	setting_list_free(&settings.arguments.set);
	return status;
}

static const char *const examples[] = {
	"ordeal sweep raft/calm --vary cluster.nodes=3,5,7 --seeds 1..20",
	"Compare three cluster sizes over the same 20 seeds.",
	"ordeal sweep raft/calm --vary disk.sync=1ms,5ms --plot 'latency_p99 vs sync'",
	"Plot the 99th percentile latency against the fsync latency.",
	"ordeal sweep study.yaml --shard 3/8 --resume",
	"Do one eighth of the sweep in study.yaml, or continue it.",
	NULL};

static const struct flag flags[] = {
	{"vary", "KEY=V1,V2",
	 "run with each of these values of a scenario key; may be repeated. Commas inside brackets "
	 "or quotes do not separate values. `LABEL=VALUE` names a value in the results. If the "
	 "file's sweep has a parameter of the same name, this option replaces its values and may "
	 "refer to its labels",
	 .parse = take_vary},
	SET_FLAG(arguments.set),
	{"seeds", "A..B",
	 "run seeds A to B at every point (default: the file's `sweep.seeds`, or else `run.seeds`)",
	 .parse = take_seeds},
	{"plot", "SPEC",
	 "create this plot instead of the file's or the default plots, such as `latency_p99 vs "
	 "nodes by protocol`; may be repeated",
	 .parse = take_plot},
	WIDTH_FLAG(column),
	PLOT_FORMATS_FLAG,
	{"no-plots", NULL, "skip the plots", .at = offsetof(struct settings, plots_off)},
	{"viewer", NULL,
	 "write a trace viewer page for the first seed of every point, and not only for each "
	 "distinct failure; `index.html` links to them",
	 .at = offsetof(struct settings, viewer)},
	{"out", "DIR", "write the results into `DIR/<scenario>+sweep/` (default: out)",
	 .at = offsetof(struct settings, out)},
	{"dir", "DIR", "write the results directly into DIR",
	 .at = offsetof(struct settings, directory)},
	JOBS_FLAG(search.limits.jobs, JOBS_HELP),
	{"for", "TIME", "stop after this much real time, such as 30s, 10m or 8h",
	 PARSE_DURATION(budget_ms)},
	{"resume", NULL, "continue the sweep in the database, if the file exists",
	 .at = offsetof(struct settings, resumes)},
	{"shard", "I/N",
	 "do only runs I, I+N, I+2N and so on; `ordeal merge` writes the results of all shards",
	 PARSE_SHARD(search)},
	{"db", "FILE",
	 "record the runs in this SQLite database (default: sweep.db or shard-I-of-N.db in the "
	 "results directory)",
	 .at = offsetof(struct settings, database)},
	KNOWN_FLAG,
	{"findings-exit", "N",
	 "exit with status N instead of 1 or 3 if all runs finished and some failed; use 0 with a "
	 "scheduler that retries failed jobs",
	 PARSE_EXIT_STATUS(findings_exit)},
	LIMIT_FLAGS(search.limits, ""),
	PLUGIN_FLAG,
	EXEC_FLAG,
	REPORT_FLAGS,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "all runs finished, and none failed unexpectedly"},
	{STATUS_VIOLATED, "a run had an unexpected violation or missed an expectation"},
	{STATUS_UNUSABLE,
	 "invalid arguments, an invalid point, plot or database, or a file could not be written"},
	{STATUS_INCONCLUSIVE,
	 "a run was inconclusive, a worker ran out of memory or was killed, or --for expired"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; --resume continues after the last finished run"},
	{0, NULL}};

const struct command sweep_command = {
	.name = "sweep",
	.usage = "sweep FILE [--vary KEY=V1,V2]... [OPTION...]",
	.summary = "run a scenario over a grid of parameter values",
	.what = "Runs a scenario at every combination of the values that --vary and the file's "
		"`sweep` section list. Each combination is a point, and every point uses the same "
		"seeds. All points are validated before the first run.\n\n"
		"The results directory gets the plots and `sweep.csv`, which has a row for each "
		"point and seed: one column per parameter, and then the columns of `runs.csv`. "
		"With "
		"--vary or --set, the directory's name ends with a hash of these options. Each "
		"distinct failure is printed with a command that reproduces it.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_sweep,
};
