/* `ordeal lint`: is this scenario sound? All complaints and warnings are the reader's own. */
#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/args/experiment.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/sweep_points.h"
#include "sim/results/io/file_kind.h"
#include "sim/tables/log.h"

struct settings {
	struct sweep_arguments arguments;
	struct short_options shorts;
	bool verbose;
};

static int lint_scenario(const char *path, const struct setting_list *set, const struct settings *settings)
{
	struct scenario *scenario = scenario_of_file(path, set, stdout);

	table_log_print(stdout, settings->verbose);
	if (!scenario)
		return STATUS_UNUSABLE;
	printf("%s: valid\n", path);
	scenario_free(scenario);
	return STATUS_HELD;
}

static int lint_sweep(const char *path, struct sweep_plan *plan, const struct settings *settings)
{
	bool valid = sweep_plan_read(plan) && sweep_plan_validate(plan, &settings->arguments, stdout);

	table_log_print(stdout, settings->verbose);
	if (valid)
		printf("%s: valid, a sweep of %" PRIu64 " point%s\n", path, plan->sweep.point_count,
		       plural(plan->sweep.point_count));
	return valid ? STATUS_HELD : STATUS_UNUSABLE;
}

/* `show` validates a file with its code. Only `sweep` also takes the axes of short options. */
static void print_skipped(const char *argument, bool has_axes, const struct settings *settings)
{
	for (size_t i = 0; named_code_skipped(i); i++) {
		fputs("  skipped:", stdout);
		shell_word(stdout, named_code_skipped(i)->name);
		puts(", and the checks that need this code");
	}
	fputs("  to check the rest, if you trust that code:\n    ", stdout);
	shell_as_called(stdout, has_axes ? "ordeal sweep" : "ordeal show");
	shell_word(stdout, argument);
	shell_own_code(stdout);
	short_options_print(stdout, &settings->shorts);
	shell_settings(stdout, settings->arguments.set.settings, settings->arguments.set.count);
	puts(has_axes ? "" : " >/dev/null");
}

/* Returns true if the file's only errors are those of its skipped plug-ins, which exist. */
static bool lacks_only_plugins(const struct experiment *expanded)
{
	struct complaints complaints = {0};
	unsigned plugins = 0;

	if (file_is_stream(expanded->path))
		return false;
	scenario_free(scenario_read_with(expanded->path, &expanded->set, &complaints));
	for (size_t i = 0; named_code_skipped(i); i++)
		plugins += strcmp(named_code_skipped(i)->option, "--plugin") == 0 &&
			   access(named_code_skipped(i)->name, F_OK) == 0;
	return plugins && complaints.count == plugins;
}

static int lint_expanded(const char *argument, struct sweep_plan *plan,
			 const struct settings *settings)
{
	const struct experiment *expanded = &plan->experiment;

	if (lacks_only_plugins(expanded)) {
		printf("%s: no error was found without its plug-in\n", argument);
		return STATUS_HELD;
	}
	return expanded->varied_count || scenario_file_has_sweep(expanded->path, &expanded->set)
		       ? lint_sweep(argument, plan, settings)
		       : lint_scenario(argument, &expanded->set, settings);
}

static int lint(const char *argument, const struct settings *settings)
{
	struct sweep_plan plan = {0};
	const struct experiment *expanded = &plan.experiment;
	int status = STATUS_UNUSABLE;

	if (argument && sweep_plan_expand(&plan, argument, &settings->arguments, &settings->shorts))
		status = lint_expanded(argument, &plan, settings);
	if (argument && named_code_skipped(0))
		print_skipped(argument, expanded->varied_count > 0, settings);
	named_code_forget_skipped();
	sweep_plan_free(&plan);
	return status;
}

static int run_lint(int argc, char **argv)
{
	struct settings settings = {0};

	table_log_defer();
	int at = 0, status = command_read_options(&lint_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && at == argc)
		status = lint(protocol_argument_or_operand("lint", 0, NULL), &settings);
	if (status == STATUS_GO_ON)
		for (status = STATUS_HELD; at < argc; at++)
			status = gravest(status, lint(argv[at], &settings));
	setting_list_free(&settings.arguments.set);
	return status;
}

static const char *const examples[] = {
	"ordeal lint mine.yaml",
	"validate one scenario",
	"ordeal lint scenario.yaml --plugin ./protocol.so",
	"validate a scenario that names a plug-in",
	NULL,
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "no file has an error, apart from the checks that need skipped code"},
	{STATUS_UNUSABLE, "a file is invalid or unreadable, or the command line is invalid"},
	COMMAND_STATUS_DEFECT,
	{0, NULL},
};
static const struct flag flags[] = {
	SHORT_FLAGS,
	SET_FLAG(arguments.set),
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	NO_PLUGINS_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	{"verbose", NULL, "also print the columns and units that were read from each CSV file",
	 .at = offsetof(struct settings, verbose)},
	{.name = NULL}};
const struct command lint_command = {
	.name = "lint",
	.usage = "lint FILE... [OPTION...]",
	.summary = "validate scenario files without running them",
	.what = "Validates scenario files without running them, and prints `FILE: valid` for each "
		"valid file. An error gives the line, the column, the cause and the accepted "
		"values. A setting that is valid but probably unintended produces a warning. "
		"Warnings do not affect the exit status. If a file has a `sweep` section, every "
		"point and plot of the sweep is validated.\n\n"
		"`lint` runs only the code of --plugin, --exec and --base. It skips the code that "
		"a file names, and prints the command that checks the rest.\n",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_lint,
};
