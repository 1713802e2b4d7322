/* `ordeal worst`: searches for the worst faults within budgets, and measures them in a sweep. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/comparing/compare_plan.h"
#include "sim/cli/commands/comparing/worst_report.h"
#include "sim/cli/print/comparison.h"
#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/found.h"
#include "sim/results/sweep/plot_spec.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/yaml/tree_edit.h"

enum {
	BUDGETS_MAX = 12,
	USUAL_NODES = 5,
	USUAL_SEEDS = 20,
	USUAL_CANDIDATES = 300,
	CANDIDATES_MAX = 10000
};

struct budget_list {
	unsigned count;
	struct fault_budget list[BUDGETS_MAX];
	struct text axis, options; /* The argument of --vary, and the user's options. */
};

struct settings {
	struct sweep_task task;
	struct short_options shorts;
	struct budget_list budgets;
	const char *metric, *limit, *known;
	uint64_t seed;
	unsigned long long candidates;
	int64_t budget_ms;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool add_budget(struct budget_list *budgets, const char *value,
		       char complaint[COMPLAINT_MAX])
{
	if (budgets->count == BUDGETS_MAX ||
	    !fault_budget_parse(value, &budgets->list[budgets->count])) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid budget; accepted: up to %d options, each "
			 "with " FAULT_BUDGET_SYNTAX,
			 BUDGETS_MAX);
		return false;
	}
	char *label = fault_budget_label(&budgets->list[budgets->count]);

	text_add(&budgets->axis, "%s\"%s\"={}", budgets->count++ ? "," : "budget=", label);
	free(label);
	return true;
}

static bool parse_budget(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct budget_list *budgets = target;

	text_add(&budgets->options, " --budget '%s'", value);
	return add_budget(budgets, value, complaint);
}

static bool parse_search_seed(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return parse_seed(value, target, complaint);
}

static bool parse_candidates(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	snprintf(complaint, COMPLAINT_MAX, "accepted: a number from 1 to %d", CANDIDATES_MAX);
	return parse_count(value, CANDIDATES_MAX, target) && *(unsigned long long *)target;
}

/* Returns the options of the search that are not the defaults. The caller frees them. */
static char *search_options(const struct settings *settings)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	fputs(settings->budgets.options.size ? settings->budgets.options.bytes : "", out);
	if (strcmp(settings->metric, "outage") != 0) {
		fputs(" --metric", out);
		shell_word(out, settings->metric);
	}
	if (settings->seed != 1)
		fprintf(out, " --seed %" PRIu64, settings->seed);
	if (settings->candidates != USUAL_CANDIDATES)
		fprintf(out, " --candidates %llu", settings->candidates);
	return text_stream_close(&stream);
}

/* ---- The sweep ------------------------------------------------------------------------------- */

/* Three nodes have too few links for most weaknesses. */
static bool gets_usual_nodes(const struct settings *settings, const struct contenders *all)
{
	const struct sweep_arguments *arguments = &settings->task.arguments;
	bool gets = !all->file && !short_options_find(&settings->shorts, "nodes") &&
		    !setting_list_find(&arguments->set, "cluster.nodes");

	for (unsigned i = 0; i < arguments->varied_count; i++)
		gets &= !strstr(arguments->varied[i], "cluster.nodes");
	for (unsigned i = 0; i < all->count; i++)
		gets &= !plain_is_stacked(all->list[i]) &&
			all->list[i]->members_min <= USUAL_NODES &&
			(!all->list[i]->members_max || all->list[i]->members_max >= USUAL_NODES);
	return gets;
}

/* A file without protocols keeps its own cluster. */
static bool plan_file(struct sweep_plan *plan, struct sweep_arguments *arguments,
		      const struct short_options *shorts, const char *file)
{
	char *name = defaults_name(file), *axis = text_printf("protocol=%s={}", name),
	     cause[COMPLAINT_MAX];
	const bool has_room = sweep_parse_vary(arguments, axis, cause);
	const bool is_valid = has_room && sweep_plan_expand(plan, file, arguments, shorts) &&
			      sweep_plan_read(plan);

	if (!has_room)
		complain_of("--vary: %s", cause);
	free(axis);
	free(name);
	return is_valid;
}

static bool plan_cells(struct settings *settings, int count, char **operands)
{
	static const char *const usual[] = {"crash=1",   "links=2",   "crash=1,links=2",
					    "one-way=3", "links=any", "slow=1"};
	struct sweep_arguments arguments = settings->task.arguments;
	struct sweep_plan *plan = &settings->task.plan;
	struct short_options shorts = settings->shorts;
	struct contenders all = {};
	char cause[COMPLAINT_MAX] = "";

	for (size_t i = 0; i < sizeof(usual) / sizeof(usual[0]) && !settings->budgets.options.size;
	     i++)
		add_budget(&settings->budgets, usual[i], cause);
	if (!compare_find_contenders(&all, &arguments, count, operands))
		return false;
	if (arguments.compares_versions) /* The file has a base, which only its upgrades use. */
		all = (struct contenders){.file = all.file};
	if ((!all.count && !all.file) ||
	    !sweep_parse_vary(&arguments, settings->budgets.axis.bytes, cause) ||
	    (gets_usual_nodes(settings, &all) &&
	     !short_options_add(&shorts, "nodes", "5", cause))) {
		complain_of("%s", *cause ? cause
					 : "worst needs protocols or a scenario, as in `ordeal "
					   "worst raft paxos`");
		return false;
	}
	arguments.compares_versions = false;
	if (all.count ? !compare_plan(plan, &arguments, &shorts, &all)
		      : !plan_file(plan, &arguments, &shorts, all.file))
		return false;
	if (plan->sweep.point_count <= WORST_CELLS_MAX && !plan->sweep.cases)
		return true;
	if (plan->sweep.cases)
		complain_of("%s: this sweep already has `cases`; accepted: a scenario without them",
			    plan->sweep.path);
	else
		complain_of("the table has %" PRIu64 " cells; accepted: at most %d",
			    plan->sweep.point_count, WORST_CELLS_MAX);
	return false;
}

static bool find_objective(const struct settings *settings, struct objective *objective,
			   struct worst_report *report)
{
	if (!objective_find(objective, settings->metric, &settings->task.plan.metrics)) {
		complain_of("--metric %s: unknown metric; accepted: a column of runs.csv, such as "
			    "outage, "
			    "latency_p99, in_doubt_longest or availability",
			    settings->metric);
		return false;
	}
	const struct quantity limit = quantity_parse(settings->limit ? settings->limit : "");
	const enum quantity_kind kind = objective->kind;

	report->limit_text = settings->limit;
	report->limit = limit.value;
	if (!settings->limit || (limit.kind == kind && limit.value >= 0))
		return true;
	complain_of("--limit %s: this is no value of %s; accepted: such as %s", settings->limit,
		    objective->name,
		    kind == QUANTITY_DURATION   ? "1s"
		    : kind == QUANTITY_FRACTION ? "99%"
		    : kind == QUANTITY_RATE     ? "50/s"
		    : kind == QUANTITY_SIZE     ? "1KB"
						: "10");
	return false;
}

/* Adds the figure unless the user has chosen plots. Returns its text, which the caller frees. */
static char *add_figure(struct sweep_task *task, const struct objective *objective,
			unsigned budgets)
{
	const char *metric = objective->name;
	char *spec = text_printf("bars %s vs budget by protocol stat=median name=worst%s", metric,
				 strcmp(metric, "availability")
					 ? " and bars availability vs budget by protocol"
					 : "");

	if (!task->arguments.plot_count &&
	    task->plan.sweep.combination_count / budgets <= PLOT_CURVES_MAX)
		task->plan.plots[task->plan.plot_count++] = (struct sweep_plot_request){
			.spec = spec};
	return spec;
}

/* ---- The command ----------------------------------------------------------------------------- */

/* Returns the lines of the page's setup, which the caller frees, and sets the plots' caption. */
static char *describe_cells(const struct worst_search *search)
{
	char *shared = comparison_describe(search->sweep, NULL, false);
	char caption[] = "Each bar is for the worst faults that a search found within the budget, "
			 "on seeds that the search did not use. Worse faults may exist.";
	struct text lines = {};

	text_add(&lines, "%s", shared);
	for (uint64_t point = 0; point < search->sweep->point_count; point++) {
		char *name = worst_cell_name(search, point, true);

		text_add(&lines, "%s: %s\n", name, search->cells[point].description);
		free(name);
	}
	tree_put(search->sweep->base, "shows", &(struct node){NODE_TEXT, .text = caption});
	free(shared);
	return lines.bytes;
}

static void print_schedule(const struct worst_search *search, FILE *out)
{
	struct scenario *scenario = memory_checked(
		sweep_scenario(search->sweep, 0, &(struct complaints){0}));
	const struct fault_space space = fault_space_of(scenario);
	char start[DURATION_TEXT_MAX], end[DURATION_TEXT_MAX];
	bool keeps_majority = true;

	for (unsigned i = 0; i < search->sweep->parameters[search->budget_axis].value_count; i++)
		keeps_majority &= !search->budgets[i].may_lose_majority;
	text_label(out, "search");
	fprintf(out, "faults from %s to %s%s\n", duration_text(space.start, start),
		duration_text(space.end, end),
		keeps_majority ? ", which leave some node a majority" : "");
	fflush(out);
	scenario_free(scenario);
}

/* With --for, each cell gets fewer seeds if the usual number would not finish. */
static void fit_seeds(const struct sweep_task *task, const struct worst_search *search,
		      int64_t spent_ms)
{
	struct sweep *sweep = search->sweep;
	/* A whole run also has its warm-up and its recovery. */
	const double run_ms = 2.5 * (double)task->plan.longest * (double)spent_ms /
			      (double)(search->simulated + 1);
	const double seeds = (double)(task->search.ends - wall_ms()) /
			     (run_ms * (double)sweep->point_count + 1);

	if (task->search.ends && !task->arguments.has_seeds && seeds < (double)USUAL_SEEDS)
		sweep->seeds[1] = seeds < 1 ? 1 : (uint64_t)seeds;
}

static int search_and_measure(struct settings *settings, struct worst_search *search,
			      struct worst_report *report, const char *command)
{
	struct sweep_task *task = &settings->task;
	FILE *out = sweep_task_text(task);

	search->sweep->cases = tree_new(NODE_LIST, NULL, search->sweep->base);
	free(comparison_describe(search->sweep, out, task->verbose));
	if (out)
		print_schedule(search, out);
	comparison_notes_add(search->sweep, &task->plan.notes);
	const int64_t began = wall_ms();
	int status = watch_interrupts();

	if (status == STATUS_GO_ON)
		status = worst_search_run(search);
	if (status != STATUS_GO_ON)
		return status;
	fit_seeds(task, search, wall_ms() - began);
	char *options = search_options(settings), *setup = describe_cells(search);
	char *whole = text_printf("%s%s", command, options);
	char *figure = add_figure(task, search->objective, settings->budgets.count);

	task->extension = &(struct sweep_extension){report, options, worst_report_observe,
						    worst_report_write};
	task->command = whole;
	task->setup = setup;
	status = sweep_task_perform(task, "worst", &settings->shorts);
	task->extension = NULL;
	free(figure);
	free(whole);
	free(setup);
	free(options);
	return status;
}

static int worst(struct settings *settings, int count, char **operands)
{
	struct sweep_task *task = &settings->task;
	struct sweep *sweep = &task->plan.sweep;
	struct objective objective;
	/* Half of the time remains for the new seeds. */
	struct worst_search search = {
		sweep,
		.budgets = settings->budgets.list,
		.objective = &objective,
		.has_limit = settings->limit,
		.seed = settings->seed,
		.candidates = settings->candidates,
		.limits = task->search.limits,
		.known = task->search.known,
		.ends = settings->budget_ms ? wall_ms() + settings->budget_ms / 2 : 0};
	struct worst_report report = {.search = &search, .task = task};

	if (task->out && task->directory)
		return complain_of("--out cannot be combined with --dir");
	task->search.ends = settings->budget_ms ? wall_ms() + settings->budget_ms : 0;
	if (!plan_cells(settings, count, operands))
		return STATUS_UNUSABLE;
	sweep->plot_count = 0; /* Those of a file are for its own sweep. */
	sweep->has_seeds = true;
	sweep->seeds[0] = 1;
	sweep->seeds[1] = USUAL_SEEDS;
	if (!sweep_plan_validate(&task->plan, &task->arguments, stderr) ||
	    !find_objective(settings, &objective, &report))
		return STATUS_UNUSABLE;
	while (strcmp(sweep->parameters[search.budget_axis].name, "budget") != 0)
		search.budget_axis++;
	char *command = compare_command_text("worst", &task->arguments, &settings->shorts, count,
					     operands);
	const int status = search_and_measure(settings, &search, &report, command);

	free(command);
	worst_report_free(&report);
	worst_search_free(&search);
	return status;
}

static int run_worst(int argc, char **argv)
{
	struct settings settings = {
		.task = {.search = {.limits.jobs = jobs_here(), .shards = 1}, .findings_exit = -1},
		.metric = "outage",
		.seed = 1,
		.candidates = USUAL_CANDIDATES};
	struct sweep_task *task = &settings.task;
	int at = 0, status = command_read_options(&worst_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON)
		status = read_known(settings.known, &task->search);
	if (status == STATUS_GO_ON)
		status = reports_begin(&task->reports, task->json);
	if (status == STATUS_GO_ON)
		status = sweep_task_end_reports(task, "worst",
						worst(&settings, argc - at, argv + at));
	known_free(task->search.known);
	sweep_plan_free(&task->plan);
	setting_list_free(&task->arguments.set);
	free(settings.budgets.axis.bytes);
	free(settings.budgets.options.bytes);
	return status;
}

static const char *const examples[] = {
	"ordeal worst raft paxos 2pc",
	"Tabulate and plot the longest outages for six budgets.",
	"ordeal worst raft --no-check-quorum --budget one-way=3",
	"Find the leader that cannot hear its followers.",
	"ordeal worst 2pc paxoscommit --budget crash=1 --metric in_doubt_longest",
	"Show that one crash blocks two-phase commit.",
	"ordeal worst raft --budget crash=1 --limit 1s",
	"Fail if one crash can cause an outage of over a second.",
	NULL};

static const struct flag flags[] = {
	{"budget", "KIND=N,...",
	 "the most faults of each kind: `crash`, `links` (cut both ways), `one-way` and `slow`; N "
	 "may be `any`, and `majority=no` allows faults that leave no node a majority; may be "
	 "repeated (default: six budgets)",
	 FLAG_PARSER(parse_budget, struct budget_list, budgets)},
	{"metric", "NAME",
	 "the objective, such as p99, in_doubt_longest or availability (default: outage)",
	 PARSE_TEXT(metric)},
	{"limit", "VALUE", "fail if a run of a cell is worse than this, such as 1s or 99%",
	 PARSE_TEXT(limit)},
	{"for", "TIME", "take at most this much real time, such as 30s or 10m",
	 PARSE_DURATION(budget_ms)},
	{"candidates", "N", "try at most N sets of faults for each cell (default: 300)",
	 FLAG_PARSER(parse_candidates, unsigned long long, candidates)},
	{"seed", "N", "the seed of the search (default: 1)",
	 FLAG_PARSER(parse_search_seed, uint64_t, seed)},
	{"seeds", "A..B",
	 "measure the results on seeds A to B, which the search does not use (default: 1..20)",
	 PARSE_SWEEP(seeds, task.arguments)},
	SHORT_FLAGS,
	{"vary", "KEY=V1,V2", "search with each of these values; may be repeated",
	 PARSE_SWEEP(vary, task.arguments)},
	SET_FLAG(task.arguments.set),
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	{"known", "FILE", "do not fail for the findings that FILE lists", PARSE_TEXT(known)},
	{"plot", "SPEC", "create this plot instead of the default one; may be repeated",
	 PARSE_SWEEP(plot, task.arguments)},
	WIDTH_FLAG(task.column),
	PLOT_FORMATS_FLAG,
	{"no-plots", NULL, "skip the plots", FLAG_PARSER(NULL, bool, task.plots_off)},
	{"out", "DIR", "write the results into a new folder in DIR (default: out)",
	 FLAG_PARSER(NULL, const char *, task.out)},
	{"dir", "DIR", "write the results directly into DIR",
	 FLAG_PARSER(NULL, const char *, task.directory)},
	JOBS_FLAG(task.search.limits.jobs, JOBS_HELP),
	LIMIT_FLAGS(task.search.limits, ""),
	SWEEP_OUTPUT_FLAGS,
	REPORT_FLAGS_IN(task.reports),
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "no run failed, and no cell misses the limit"},
	{STATUS_VIOLATED,
	 "a cell misses the limit, or a run had a violation or missed an expectation"},
	{STATUS_UNUSABLE, "invalid arguments, or a file could not be written"},
	{STATUS_INCONCLUSIVE,
	 "a run or a comparison with the limit was inconclusive, or --for left runs undone"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};

const struct command worst_command = {
	.name = "worst",
	.usage = "worst PROTOCOL... [FILE] [OPTION...]",
	.summary = "find the longest outage within a budget of faults",
	.what = "Searches for the faults that cause the longest outage, for each protocol and "
		"budget. Some node always reaches a majority. The result is minimized, measured on "
		"new seeds, and saved as a scenario. Worse faults may exist.\n\n"
		"The operands and options are those of `ordeal compare`, but there are five nodes "
		"by default, and a FILE needs no protocol. The result does not depend on --jobs "
		"unless --for expires.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_worst,
	.named_code = NAMED_CODE_ALL,
};
