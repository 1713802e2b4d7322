/* `ordeal view`: finds or writes the viewer page of one run, and opens it. */
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/cut.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/cli/commands/run.h"
#include "sim/external/external.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/result_folders.h"
#include "sim/search/plain.h"

struct viewed_result {
	char folder[FOLDER_PATH_MAX]; /* It need not exist, or have a viewer page. */
	const char *out;              /* The value of --out. */
};

/* ---- The arguments --------------------------------------------------------------------------- */

/* Adds the settings that reduce the plain scenario of `protocol` to an election and one write, or
 * to one commit, and stops the run soon after it. */
static void shorten_plain(const char *protocol, struct setting_list *set,
			  struct short_options *shorts, struct campaign_options *options)
{
	static const char *const keys[] = {"workload.clients=1", "workload.operations=1",
					   "workload.rate=100/s", "run.seeds=1..1"};
	static char until[DURATION_TEXT_MAX];
	const nanoseconds ms = 1000000;
	struct experiment plain = {0};
	char complaint[COMPLAINT_MAX];

	assert(!set->count && !short_options_any(shorts));
	struct scenario *scenario =
		experiment_expand(&plain, &(struct experiment_request){protocol, .set = set,
								       .shorts = shorts})
			? scenario_read_with(plain.path, &plain.set, &(struct complaints){0})
			: NULL;

	experiment_free(&plain);
	if (!scenario) /* The run reports the error. */
		return;
	char *writes = plain_mix(scenario->groups[scenario->workload.group].app, 0);

	if (writes)
		short_options_add(shorts, "reads", "0%", complaint);
	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		flag_parse_setting(set, keys[i], complaint);
	char *starts = text_printf("workload.starts=%" PRId64 "ms", scenario->workload.starts / ms);

	flag_parse_setting(set, starts, complaint);
	free(starts);
	/* A sixteenth of the deadline, 63 ms by default, is enough for the write. */
	options->until = (scenario->workload.starts + scenario->workload.timeout / 16 + ms - 1) /
			 ms * ms;
	snprintf(until, sizeof(until), "%" PRId64 "ms", options->until / ms);
	options->until_text = until;
	free(writes);
	scenario_free(scenario);
}

static bool is_result_file(const char *path)
{
	const char *name = strrchr(path, '/') ? strrchr(path, '/') + 1 : path;

	return !fnmatch("@(" VIEWER_FILE "|verdict.json|trace.txt|trace.jsonl|history.jsonl)", name,
			FNM_EXTMATCH);
}

/* Returns true for a folder, and for a file of a run that is never a scenario. */
static bool names_result(const char *path)
{
	struct stat file;

	return stat(path, &file) == 0 && (S_ISDIR(file.st_mode) || is_result_file(path));
}

static bool changes_runs(const struct settings *settings)
{
	return short_options_any(&settings->shorts) || settings->set.count ||
	       settings->bugs.count || settings->seeds_given || settings->budget_ms ||
	       settings->campaign.until_text;
}

static int run_scenario_to_view(struct settings *settings, int count, char **operands)
{
	const char *operand = protocol_argument_or_operand("view", count, operands);

	if (!operand)
		return STATUS_UNUSABLE;
	if (settings->json || reports_printed(&settings->reports) || settings->gdb ||
	    settings->save)
		return complain_of("view cannot be combined with --json, --gdb, --save-baseline, "
				   "or a report on the standard output; use: ordeal run --viewer");
	named_code_allow(NAMED_CODE_ALL); /* The user has named it, as for `ordeal run`. */
	if ((!count || protocol_argument_find(operand)) && !changes_runs(settings)) {
		shorten_plain(operand, &settings->set, &settings->shorts, &settings->campaign);
		settings->plots_off = true;
		settings->variant = "view";
	}
	return run_operands(1, &operand, settings);
}

/* Reads the arguments, and runs their scenario if they name one. Returns STATUS_GO_ON after it has
 * set `result`, which starts as zeros, or else an exit status. */
static int read_arguments(int argc, char **argv, struct viewed_result *result)
{
	struct settings settings = run_options_default();

	settings.viewer = true;
	settings.viewed = result->folder;
	int at = 0, status = command_read_options(&view_command, argc, argv, &settings, &at);
	const int count = argc - at;

	if (status == STATUS_GO_ON && !viewer_is_included())
		status = complain_of(VIEWER_LEFT_OUT);
	const bool is_folder = status == STATUS_GO_ON && count == 1 &&
			       !protocol_argument_find(argv[at]) && names_result(argv[at]);

	result->out = settings.campaign.out;
	if (status == STATUS_GO_ON && !is_folder && (count || external_user_code_loaded())) {
		status = run_scenario_to_view(&settings, count, argv + at);
		/* The page shows the verdict, so a failed run is no error. */
		if (result->folder[0] && (status == STATUS_HELD || status == STATUS_VIOLATED ||
					  status == STATUS_INCONCLUSIVE))
			status = STATUS_GO_ON;
	} else if (status == STATUS_GO_ON && changes_runs(&settings)) {
		status = complain_of(
			"an option that selects or changes a run needs a scenario, as in `ordeal "
			"view raft --seed 7`; a result folder is shown as it is");
	} else if (status == STATUS_GO_ON) {
		snprintf(result->folder, sizeof(result->folder), "%s%s",
			 count ? argv[at] : result->out, count ? "" : "/latest");
	}
	setting_list_free(&settings.set);
	return status;
}

/* ---- The page -------------------------------------------------------------------------------- */

/* Replaces a result's file by its folder, and an output folder by its link to the latest run. */
static void find_folder(char folder[FOLDER_PATH_MAX])
{
	char *copy = copy_text(folder);

	if (is_result_file(folder))
		snprintf(folder, FOLDER_PATH_MAX, "%s", dirname(copy));
	else if (result_folder_has(folder, "latest/verdict.json"))
		snprintf(folder, FOLDER_PATH_MAX, "%s/latest", copy);
	free(copy);
}

/* Replaces a folder of several runs by its first run with a page, or else by its first run. */
static int select_run(char folder[FOLDER_PATH_MAX], const char *out)
{
	struct result_folders runs;
	const char *chosen = NULL;

	find_folder(folder);
	if (result_folder_has(folder, "verdict.json"))
		return STATUS_GO_ON;
	result_folders_find(folder, NULL, &runs);
	for (size_t i = runs.count; i-- > 0;)
		if (result_folder_has(runs.path[i], "verdict.json") &&
		    (!chosen || result_folder_has(runs.path[i], VIEWER_FILE) ||
		     !result_folder_has(chosen, VIEWER_FILE)))
			chosen = runs.path[i];
	if (chosen)
		snprintf(folder, FOLDER_PATH_MAX, "%s", chosen);
	result_folders_free(&runs);
	if (chosen)
		return STATUS_GO_ON;
	if (result_folder_has(folder, "sweep.csv"))
		return complain_of("%s has the results of a sweep; its page is index.html there",
				   folder);
	return complain_of("%s has no result of a run; accepted: a result folder, as in %s/, or a "
			   "scenario, as in `ordeal view raft`",
			   folder, out);
}

/* The next run moves the link `latest`, so a path through it would change its meaning. */
static void resolve_latest(char folder[FOLDER_PATH_MAX])
{
	char real[PATH_MAX], here[PATH_MAX];

	if (!strstr(folder, "latest") || !realpath(folder, real))
		return;
	const char *below = *folder != '/' && realpath(".", here) ? path_below(here, real) : NULL;

	cut_format(folder, FOLDER_PATH_MAX, "%s", below ? below : real);
}

static bool is_set(const char *variable)
{
	const char *value = getenv(variable);

	return value && *value;
}

/* Does not wait for the browser. If it cannot start, the user still has the printed path. */
static void open_in_browser(const char *page)
{
	/* BROWSER is a list of commands, in which %s stands for the page. */
	char script[] = "command -v xdg-open && exec xdg-open \"$1\"; set -f; IFS=:; "
			"for c in $BROWSER; do case $c in *%s*) ;; *) c=\"$c %s\" ;; esac; "
			"eval \"${c%%\\%s*}\\\"\\$1\\\"${c#*%s}\" && break; done";
	char shell[] = "/bin/sh", option[] = "-c", absolute[PATH_MAX];
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	struct stat entry;
	pid_t child;

	/* xdg-open would start a program that a link in a received folder points to. */
	if (lstat(page, &entry) != 0 || !S_ISREG(entry.st_mode) || !realpath(page, absolute))
		return;
	posix_spawn_file_actions_init(&files);
	for (int file = STDIN_FILENO; file <= STDERR_FILENO; file++)
		posix_spawn_file_actions_addopen(&files, file, "/dev/null", O_RDWR, 0);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
	posix_spawn(&child, shell, &files, &attributes,
		    (char *[]){shell, option, script, shell, absolute, NULL}, environ);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&files);
}

static int run_view(int argc, char **argv)
{
	struct viewed_result result = {0};
	int status = read_arguments(argc, argv, &result);

	if (status == STATUS_GO_ON)
		status = select_run(result.folder, result.out);
	if (status != STATUS_GO_ON)
		return status;
	resolve_latest(result.folder);
	status = result_folder_has(result.folder, VIEWER_FILE)
			 ? STATUS_HELD
			 : report_viewer_write(result.folder, &(struct viewer_options){0}, true,
					       NULL);
	if (status != STATUS_HELD)
		return status;
	char *page = text_printf("%s/" VIEWER_FILE, result.folder);

	puts(page);
	if (is_set("DISPLAY") || is_set("WAYLAND_DISPLAY") || is_set("BROWSER"))
		open_in_browser(page);
	free(page);
	return STATUS_HELD;
}

static const char *const examples[] = {"ordeal view raft",
				       "Step through an election and one write.",
				       "ordeal view 2pc --crash coordinator",
				       "View the run of `ordeal run` with the same arguments.",
				       "ordeal view",
				       "View the latest result.",
				       NULL};

static const struct command_status statuses[] = {
	{STATUS_HELD, "the page exists, whatever the verdict of its run"},
	{STATUS_UNUSABLE, "invalid arguments, no such result, or the page cannot be written"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};

const struct command view_command = {
	.name = "view",
	.usage = "view [PROTOCOL|FILE|FOLDER] [OPTION...]",
	.summary = "step through one run in a browser",
	.what = "Writes the viewer page of one run, and prints its path. On a desktop, or if "
		"BROWSER is set, it also opens the page.\n\n"
		"With a scenario, it does the runs of `ordeal run`, and shows the first failed "
		"one, or else the first. A PROTOCOL without options is shortened to one write. The "
		"options are those of `run`, except for --json, --gdb, --save-baseline and reports "
		"on the standard output.\n\n"
		"With a result FOLDER, it shows that run, and repeats it if the folder has no "
		"trace. The default is `out/latest`. It never runs the code that a FOLDER names. "
		"To allow that, give `FOLDER/scenario.yaml` instead.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = run_flags,
	.statuses = statuses,
	.run = run_view,
};
