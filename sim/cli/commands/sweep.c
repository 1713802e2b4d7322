/* `ordeal sweep`: runs a scenario at every combination of parameter values, with the same seeds. */
#include <string.h>

#include "sim/base/clock.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/cli/commands/sweep_perform.h"
#include "sim/cli/commands/sweep_viewer.h"
#include "sim/cli/print/comparison.h"
#include "sim/cli/print/found.h"

struct settings {
	struct sweep_task task;
	struct short_options shorts;
	int64_t budget_ms;
	const char *known;
};

static int read_and_sweep(struct settings *settings)
{
	struct sweep_task *task = &settings->task;
	int status = read_known(settings->known, &task->search);

	if (status != STATUS_GO_ON)
		return status;
	if (!sweep_plan_expand(&task->plan, task->file, &task->arguments, &settings->shorts) ||
	    !sweep_plan_read(&task->plan) ||
	    !sweep_plan_validate(&task->plan, &task->arguments, stderr))
		return STATUS_UNUSABLE;
	known_warn_unmatchable(task->search.known);
	if (sweep_task_text(task))
		comparison_print_heading(&task->plan.sweep, task->plan.name, stdout);
	return sweep_task_perform(task, "sweep", &settings->shorts);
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

static int refuse_operands(char **operands, const char *detached)
{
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
	struct settings settings = {
		.task = {.search = {.limits.jobs = jobs_here(), .shards = 1}, .findings_exit = -1}};
	struct sweep_task *task = &settings.task;
	const char *detached = detached_value(argc, argv);
	int at = 0, status = command_read_options(&sweep_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && at + 1 < argc)
		status = refuse_operands(argv + at, detached);
	if (status == STATUS_GO_ON &&
	    !(task->file = protocol_argument_or_operand("sweep", argc - at, argv + at)))
		status = STATUS_UNUSABLE;
	if (status == STATUS_GO_ON && task->viewer && task->search.shards > 1)
		status = complain_of("--viewer cannot be combined with --shard");
	if (status == STATUS_GO_ON && task->viewer && !viewer_is_included())
		status = complain_of(VIEWER_LEFT_OUT);
	if (status == STATUS_GO_ON)
		status = reports_begin(&task->reports, task->json);
	if (status == STATUS_GO_ON) {
		task->search.ends = settings.budget_ms ? wall_ms() + settings.budget_ms : 0;
		status = sweep_task_end_reports(task, task->file, read_and_sweep(&settings));
	}
	known_free(task->search.known);
	sweep_plan_free(&task->plan);
	setting_list_free(&task->arguments.set);
	return status;
}

static const char *const examples[] = {
	"ordeal sweep raft --nodes 3,5,7 --seeds 1..20",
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
	 PARSE_SWEEP(vary, task.arguments)},
	SHORT_FLAGS,
	SET_FLAG(task.arguments.set),
	{"seeds", "A..B",
	 "run seeds A to B at every point (default: the file's `sweep.seeds`, or else `run.seeds`)",
	 PARSE_SWEEP(seeds, task.arguments)},
	{"plot", "SPEC",
	 "create this plot instead of the file's or the default plots, such as `latency_p99 vs "
	 "nodes by protocol`; may be repeated",
	 PARSE_SWEEP(plot, task.arguments)},
	WIDTH_FLAG(task.column),
	PLOT_FORMATS_FLAG,
	{"no-plots", NULL, "skip the plots", .at = offsetof(struct settings, task.plots_off)},
	{"viewer", NULL,
	 "write a trace viewer page for the first seed of every point, and not only for each "
	 "distinct failure; `index.html` links to them",
	 .at = offsetof(struct settings, task.viewer)},
	{"out", "DIR", "write the results into `DIR/<scenario>+sweep/` (default: out)",
	 .at = offsetof(struct settings, task.out)},
	{"dir", "DIR", "write the results directly into DIR",
	 .at = offsetof(struct settings, task.directory)},
	JOBS_FLAG(task.search.limits.jobs, JOBS_HELP),
	{"for", "TIME", "stop after this much real time, such as 30s, 10m or 8h",
	 PARSE_DURATION(budget_ms)},
	{"resume", NULL, "continue the sweep in the database, if the file exists",
	 .at = offsetof(struct settings, task.resumes)},
	{"shard", "I/N",
	 "do only runs I, I+N, I+2N and so on; `ordeal merge` writes the results of all shards",
	 PARSE_SHARD(task.search)},
	{"db", "FILE",
	 "record the runs in this SQLite database (default: sweep.db or shard-I-of-N.db in the "
	 "results directory)",
	 .at = offsetof(struct settings, task.database)},
	KNOWN_FLAG,
	{"findings-exit", "N",
	 "exit with status N instead of 1 or 3 if all runs finished and some failed; use 0 with a "
	 "scheduler that retries failed jobs",
	 PARSE_EXIT_STATUS(task.findings_exit)},
	LIMIT_FLAGS(task.search.limits, ""),
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	SWEEP_OUTPUT_FLAGS,
	REPORT_FLAGS_IN(task.reports),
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
	.usage = "sweep PROTOCOL|FILE [--vary KEY=V1,V2]... [OPTION...]",
	.summary = "run a scenario over a grid of parameter values",
	.what = "Runs a scenario at every combination of the values that --vary and the file's "
		"`sweep` section list. An option such as --loss also takes a list. Each "
		"combination is a point, and every point uses the same "
		"seeds. All points are validated before the first run.\n\n"
		"The results directory gets the plots and `sweep.csv`, which has a row for each "
		"point and seed: one column per parameter, and then the columns of `runs.csv`. "
		"The directory's name ends with a hash of any options that change the scenario. "
		"Each "
		"distinct failure is printed with a command that reproduces it.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_sweep,
	.named_code = NAMED_CODE_ALL,
};
