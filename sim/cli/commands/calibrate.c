/* `ordeal calibrate`: compares a scenario's assumptions with measurements of its system. */
#include "sim/calibrate/calibrate.h"

#include <stdlib.h>

#include "sim/base/json_read.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/print/calibrated.h"

struct settings {
	struct setting_list set;
	struct short_options shorts;
	const char *out;
	bool json;
};

static int calibrate(const char *argument, const struct settings *settings)
{
	struct complaints complaints = {0};
	char *path = shipped_resolve_scenario(argument);
	json_t *document = path ? calibrate_file(path, &settings->set, settings->out,
						 own_code_check, &complaints)
				: NULL;
	const int status = document ? (int)json_get_integer(document, "status") : STATUS_UNUSABLE;

	if (complaints.count || complaints.odd_count)
		scenario_print_errors(path, &complaints, &settings->set);
	if (document && settings->json) {
		json_dumpf(document, stdout, JSON_INDENT(2) | JSON_REAL_PRECISION(6));
		putchar('\n');
	} else if (document) {
		calibrated_print(document);
	}
	json_decref(document);
	free(path);
	return status;
}

static int run_calibrate(int argc, char **argv)
{
	struct settings settings = {.out = "out"};
	int at = 0, status = command_read_options(&calibrate_command, argc, argv, &settings, &at);

	const char *argument = status == STATUS_GO_ON ? protocol_argument_or_operand(
								"calibrate", argc - at, argv + at)
						      : NULL;

	if (status == STATUS_GO_ON)
		status = argument ? experiment_add_settings(
					    (struct experiment_request){argument,
									.shorts = &settings.shorts},
					    &settings.set)
				  : STATUS_UNUSABLE;
	if (status == STATUS_GO_ON)
		status = watch_interrupts();
	if (status == STATUS_GO_ON)
		status = calibrate(argument, &settings);
	setting_list_free(&settings.set);
	return status;
}

static const char *const examples[] = {"ordeal calibrate raft/calm",
				       "Measure the boot, failover and capacity of a cluster.",
				       NULL};

static const struct flag flags[] = {
	SHORT_OPTION_NODES(SHORT_FLAG),
	SET_FLAG(set),
	{"out", "DIR", "save failed trials below this folder (default: out)",
	 FLAG_PARSER(NULL, const char *, out)},
	{"json", NULL, "print one JSON document instead of text", FLAG_PARSER(NULL, bool, json)},
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "no trial failed; there may be settings to add"},
	{STATUS_VIOLATED, "a trial failed"},
	{STATUS_UNUSABLE, "invalid arguments or scenario, a log pattern or client that does not "
			  "fit the server, or unwritable output"},
	{STATUS_INCONCLUSIVE, "a trial was inconclusive"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};

const struct command calibrate_command = {
	.name = "calibrate",
	.usage = "calibrate PROTOCOL|FILE [OPTION...]",
	.summary = "measure a system, and propose settings for fuzzing",
	.what = "Runs fixed trials of the scenario's system: boot, failover, restarts, a full "
		"disk, "
		"clock skew, high load and large values. It prints the measurements and the YAML "
		"to add, and edits no file. A failed trial may be a bug, and is saved as a "
		"scenario.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_calibrate,
	.named_code = NAMED_CODE_ALL,
};
