/* `ordeal compare`: a sweep over protocols, with one workload and plots that suit its axes. */
#include <stdlib.h>
#include <string.h>

#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/comparing/compare_plan.h"
#include "sim/cli/print/comparison.h"
#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/found.h"
#include "sim/results/sweep/plot_spec.h"
#include "sim/world/guard/contract.h"

struct settings {
	struct sweep_task task;
	struct short_options shorts;
	const char *known;
};

/* ---- The plots ------------------------------------------------------------------------------- */

enum { COMPARE_PLOTS = 4 };

static bool any_votes(const struct contenders *all)
{
	bool votes = false;

	for (unsigned i = 0; i < all->count; i++)
		votes |= protocol_observes(all->list[i], SAW_TXN_VOTED);
	return votes;
}

static bool has_faults(const struct sweep *sweep)
{
	bool found = false;

	for (uint64_t point = 0; !found && point < sweep->point_count; point++) {
		struct scenario *scenario = sweep_scenario(sweep, point, &(struct complaints){0});

		found = scenario && (scenario->fault_count || scenario->nemesis_count ||
				     failures_enabled(&scenario->failures));
		scenario_free(scenario);
	}
	return found;
}

/* An option such as `pre_vote` that some protocols lack gives curves, so that each row has one. */
static bool names_variants(const struct sweep *sweep, const struct sweep_parameter *parameter)
{
	return sweep->points && sweep_option_of(parameter) &&
	       quantity_parse(parameter->values[0].label).kind == QUANTITY_TEXT &&
	       sweep->combination_count <= PLOT_CURVES_MAX;
}

/* Plots against the longest axis, or against time if only the protocol varies. With too many
 * curves, the defaults of a sweep apply. */
static void choose_plots(const struct sweep *sweep, bool has_votes,
			 struct sweep_arguments *arguments, char *specs[COMPARE_PLOTS])
{
	const struct sweep_parameter *x = NULL;

	for (const struct sweep_parameter *at = sweep->parameters;
	     at < sweep->parameters + sweep->parameter_count; at++)
		if (strcmp(at->name, "protocol") != 0 && !names_variants(sweep, at) &&
		    at->value_count > (x ? x->value_count : 1))
			x = at;
	if (!x) {
		specs[0] = copy_text("availability vs time by protocol name=availability and "
				     "timely vs time by protocol");
		specs[1] = copy_text("latency_p50 vs time by protocol name=latency and "
				     "cdf latency by protocol log=xy");
		if (has_votes)
			specs[2] = copy_text("in_doubt vs time by protocol name=in-doubt and "
					     "in_doubt_longest vs time by protocol");
	} else if (sweep->combination_count / x->value_count <= PLOT_CURVES_MAX) {
		const bool is_text = quantity_parse(x->values[0].label).kind == QUANTITY_TEXT;
		const char *form = is_text || !x->is_key ? "bars " : "";

		specs[0] = text_printf("%savailability vs %s by protocol name=availability and "
				       "%soutage vs %s by protocol",
				       form, x->name, form, x->name);
		const unsigned panels = has_faults(sweep) ? 4 : 2;
		struct text latency = {0};

		for (unsigned i = 0; i < panels; i++)
			text_add(&latency, "%s%s%slatency_p%d vs %s by protocol%s",
				 i ? " and " : "", form, i < 2 ? "" : "period.during.",
				 i % 2 ? 99 : 50, x->name, i ? "" : " name=latency");
		specs[1] = latency.bytes;
		if (has_votes)
			specs[2] = text_printf("%sin_doubt_longest vs %s by protocol name=in-doubt",
					       form, x->name);
		if (setting_is_within(x->name, "workload"))
			specs[3] = text_printf("%sthroughput vs %s by protocol name=throughput",
					       form, x->name);
	}
	for (unsigned i = 0; i < COMPARE_PLOTS; i++)
		if (specs[i])
			arguments->plots[arguments->plot_count++] = specs[i];
}

/* ---- The command ----------------------------------------------------------------------------- */

static int compare(struct settings *settings, int count, char **operands)
{
	struct sweep_task *task = &settings->task;
	struct contenders all = {0};
	char *specs[COMPARE_PLOTS] = {NULL};
	int status = STATUS_UNUSABLE;

	if (!compare_find_contenders(&all, &task->arguments, count, operands))
		return status;
	if (!all.count)
		return complain_of(
			"compare needs protocols, as in `%s`; see: ordeal list protocols",
			compare_command.examples[0]);
	if (!compare_plan(&task->plan, &task->arguments, &settings->shorts, &all))
		return status;
	char *command = compare_command_text("compare", &task->arguments, &settings->shorts, count,
					     operands);

	if (!task->arguments.plot_count && task->plan.sweep.plot_count)
		complain_of("note: compare draws its own plots; to draw those of `sweep.plots`, "
			    "pass them with --plot");
	if (!task->arguments.plot_count)
		choose_plots(&task->plan.sweep, any_votes(&all), &task->arguments, specs);
	if (sweep_plan_validate(&task->plan, &task->arguments, stderr)) {
		char *setup = comparison_describe(&task->plan.sweep, sweep_task_text(task),
						  task->verbose);

		comparison_notes_add(&task->plan.sweep, &task->plan.notes);
		task->command = command;
		task->setup = setup;
		status = sweep_task_perform(task, "compare", &settings->shorts);
		free(setup);
	}
	free(command);
	for (unsigned i = 0; i < COMPARE_PLOTS; i++)
		free(specs[i]);
	return status;
}

static int run_compare(int argc, char **argv)
{
	struct settings settings = {
		.task = {.search = {.limits.jobs = jobs_here(), .shards = 1}, .findings_exit = -1}};
	struct sweep_task *task = &settings.task;
	int at = 0, status = command_read_options(&compare_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON)
		status = read_known(settings.known, &task->search);
	if (status == STATUS_GO_ON)
		status = reports_begin(&task->reports, task->json);
	if (status == STATUS_GO_ON)
		status = sweep_task_end_reports(task, "compare",
						compare(&settings, argc - at, argv + at));
	known_free(task->search.known);
	sweep_plan_free(&task->plan);
	setting_list_free(&task->arguments.set);
	return status;
}

static const char *const examples[] = {
	"ordeal compare raft paxos 2pc --crash leader",
	"Plot availability and latency over time while the leader or coordinator is down.",
	"ordeal compare raft paxos 2pc --loss 0%,5%,10%",
	"Plot them against the message loss.",
	"ordeal compare raft --plugin ./mine.so --nodes 3,5",
	"Compare your own protocol with Raft.",
	"ordeal compare scenario.yaml --base ./old.so",
	"Show whether a change has altered any step, and how it has moved the metrics.",
	NULL};

static const struct flag flags[] = {
	SHORT_FLAGS,
	{"seeds", "A..B", "run seeds A to B for every protocol (default: 1..10, or those of FILE)",
	 PARSE_SWEEP(seeds, task.arguments)},
	{"vary", "KEY=V1,V2", "add any scenario key as an axis; may be repeated",
	 PARSE_SWEEP(vary, task.arguments)},
	SET_FLAG(task.arguments.set),
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	{"base", "FILE.so|COMMAND",
	 "compare the plug-in or program with this previous version of it",
	 .parse = flag_parse_base},
	{"plot", "SPEC",
	 "create this plot instead of the default ones, such as `throughput vs time by protocol`; "
	 "may be repeated",
	 PARSE_SWEEP(plot, task.arguments)},
	WIDTH_FLAG(task.column),
	PLOT_FORMATS_FLAG,
	{"no-plots", NULL, "skip the plots", FLAG_PARSER(NULL, bool, task.plots_off)},
	{"out", "DIR", "write the results into a new folder in DIR (default: out)",
	 FLAG_PARSER(NULL, const char *, task.out)},
	{"dir", "DIR", "write the results directly into DIR",
	 FLAG_PARSER(NULL, const char *, task.directory)},
	JOBS_FLAG(task.search.limits.jobs, JOBS_HELP),
	{"resume", NULL, "continue an interrupted comparison",
	 FLAG_PARSER(NULL, bool, task.resumes)},
	KNOWN_FLAG,
	LIMIT_FLAGS(task.search.limits, ""),
	SWEEP_OUTPUT_FLAGS,
	REPORT_FLAGS_IN(task.reports),
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "all runs finished, and none failed"},
	{STATUS_VIOLATED, "a run had a violation or missed an expectation"},
	{STATUS_UNUSABLE,
	 "invalid arguments, no workload suits all the protocols, or a file could not be written"},
	{STATUS_INCONCLUSIVE, "a run was inconclusive"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; --resume continues after the last finished run"},
	{0, NULL}};

const struct command compare_command = {
	.name = "compare",
	.usage = "compare PROTOCOL... [FILE] [OPTION...]",
	.summary = "compare protocols under the same load and faults",
	.what = "Runs the protocols with one workload and the same seeds, and prints a table of "
		"their verdicts, availability, latency and longest outage. If one of them needs "
		"transactions, all get them. Timeouts that are too short for the delays are "
		"scaled, also in your protocol. An option in --set or --vary applies to each "
		"protocol that has it. A list of values, as in `--loss 0%,5%`, is an axis.\n\n"
		"With a scenario FILE, each protocol takes the place of the file's own. The "
		"results are those of `ordeal sweep`: plots, their page `index.html`, and "
		"`sweep.csv`.\n\n"
		"With a base, the command compares the two versions instead, on at least ten "
		"seeds. "
		"It prints the first step that differs, and the paired changes of the metrics. A "
		"difference does not fail it, and neither does a failure that the "
		"base has.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_compare,
	.named_code = NAMED_CODE_ALL,
};
