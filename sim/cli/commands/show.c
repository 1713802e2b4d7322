/* `ordeal show`: prints the scenario that a name and its options stand for. */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/path.h"
#include "sim/cli/args/bugs.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/sweep_points.h"
#include "sim/scenario/directory.h"
#include "sim/search/sweep_files.h"

struct settings {
	struct sweep_arguments arguments;
	struct short_options shorts;
	struct bug_list bugs;
};

static int show_scenario(const struct experiment *experiment, const struct settings *settings)
{
	struct scenario *scenario = scenario_of_file(experiment->path, &experiment->set, stderr);
	int status = scenario ? bug_list_enable(&settings->bugs, scenario) : STATUS_UNUSABLE;

	if (status == STATUS_GO_ON) {
		if (settings->arguments.has_seeds) {
			scenario->first_seed = settings->arguments.seeds[0];
			scenario->last_seed = settings->arguments.seeds[1];
		}
		scenario->keeps_statements = true;
		char *text = scenario_emit(scenario);

		scenario_text_save(stdout, text, NULL);
		free(text);
		status = STATUS_HELD;
	}
	scenario_free(scenario);
	return status;
}

/* The output may be saved anywhere, so files outside the working directory get absolute paths. */
static void print_sweep(const struct sweep_plan *plan)
{
	char *text = sweep_emit(&plan->sweep), *folder = path_folder_of(plan->experiment.path);
	struct sweep_plot_request *plots = array_new(plan->plot_count + 1, sizeof(*plots));
	char **specs = array_new(plan->plot_count + 1, sizeof(*specs));
	const bool is_elsewhere = folder && !path_is_same_file(folder, ".");

	for (unsigned i = 0; i < plan->plot_count; i++) {
		specs[i] = is_elsewhere ? sweep_plots_move_reference(plan->plots[i].spec, folder)
					: copy_text(plan->plots[i].spec);
		plots[i].spec = specs[i];
	}
	sweep_files_print_scenario(stdout, text, NULL, plots, plan->plot_count);
	for (unsigned i = 0; i < plan->plot_count; i++)
		free(specs[i]);
	free(specs);
	free(plots);
	free(folder);
	free(text);
}

static int show_sweep(struct sweep_plan *plan, const struct settings *settings)
{
	if (settings->bugs.count)
		return complain_of("--bug does not apply to a sweep; write --set 'bugs=[%s]'",
				   settings->bugs.names[0]);
	if (!sweep_plan_read(plan) || !sweep_plan_validate(plan, &settings->arguments, stderr))
		return STATUS_UNUSABLE;
	print_sweep(plan);
	return STATUS_HELD;
}

static int show(const char *argument, const struct settings *settings)
{
	const struct experiment_request request = {.argument = argument,
						   .set = &settings->arguments.set,
						   .shorts = &settings->shorts,
						   .checks_limits = true,
						   .is_copied = true};
	struct sweep_plan plan = {0};
	int status = STATUS_UNUSABLE;

	if (argument && experiment_expand(&plan.experiment, &request))
		status = scenario_file_has_sweep(plan.experiment.path, &plan.experiment.set)
				 ? show_sweep(&plan, settings)
				 : show_scenario(&plan.experiment, settings);
	sweep_plan_free(&plan);
	return status;
}

static int run_show(int argc, char **argv)
{
	struct settings settings = {0};
	int at = 0, status = command_read_options(&show_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON)
		status = show(protocol_argument_or_operand("show", argc - at, argv + at),
			      &settings);
	setting_list_free(&settings.arguments.set);
	return status;
}

static const char *const examples[] = {
	"ordeal show raft --crash n1@2s > mine.yaml", "Start a scenario of your own.",
	"ordeal show raft/majority-partition", "Print a shipped scenario.", NULL};

static const struct flag flags[] = {
	SHORT_FLAGS,
	SET_FLAG(arguments.set),
	{"seeds", "A..B", "set the seeds", PARSE_SWEEP(seeds, arguments)},
	{"bug", "NAME", "enable a planted bug; may be repeated", PARSE_BUG(bugs)},
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "the scenario was printed"},
	{STATUS_UNUSABLE, "invalid arguments or scenario, or unwritable output"},
	COMMAND_STATUS_DEFECT,
	{0, NULL}};

const struct command show_command = {
	.name = "show",
	.usage = "show PROTOCOL|FILE [OPTION...]",
	.summary = "print the scenario of a command, ready to edit",
	.what = "Prints the scenario that `ordeal run` would run with the same arguments. Most "
		"keys that "
		"have their default are left out; `ordeal list keys` names "
		"them.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_show,
	.named_code = NAMED_CODE_ALL,
};
