/*
 * `ordeal report`: pictures again, from what runs left behind; or a comparison of several results.
 *
 * A path is a run's folder (it has a verdict.json), a scenario's (folders of runs, and perhaps
 * runs.csv), a sweep's (it has a sweep.csv), or the one around these.
 */
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/plots/tail.h"
#include "sim/results/report_compare.h"
#include "sim/results/sweep/sweep_plots.h"

struct settings {
	uint32_t plots; /* 0: all that there is something to see in */
	bool compare, column;
	int64_t window_ms; /* 0 chooses the windows. */
	const char *out, *html;
	struct sweep_plot_request *requests; /* Of --plot. */
	size_t request_count;
	bool viewer_only;
	const char *notes;
	struct viewer_options viewer;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool take_plot(struct settings *settings, const char *name, char complaint[COMPLAINT_MAX])
{
	const char *near = did_you_mean(name, plot_names, PLOTS);

	for (unsigned i = 0; i < PLOTS; i++)
		if (!strcmp(plot_names[i], name)) {
			settings->plots |= (uint32_t)1 << i;
			return true;
		}
	snprintf(complaint, COMPLAINT_MAX,
		 "unknown plot \"%.40s\"; accepted: latency, availability, leaders, transactions, "
		 "ribbon, cdf, messages, load%s%s%s",
		 name, near ? "; did you mean " : "", near ? near : "", near ? "?" : "");
	return false;
}

static bool take_plots(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	if (!fnmatch("@(* vs *|cdf *|heatmap *|diff *)", value, FNM_EXTMATCH)) {
		snprintf(complaint, COMPLAINT_MAX,
			 "this option selects plots of runs by name; for a plot of a sweep, use "
			 "--plot");
		return false;
	}
	char *copy = copy_text(value), *rest = copy, *name;
	bool taken = true;

	while (taken && (name = strsep(&rest, ",")))
		taken = take_plot(context, name, complaint);
	free(copy);
	return taken;
}

static bool take_sweep_plot(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	(void)complaint;
	settings->requests = array_reserve(settings->requests, settings->request_count, 1,
					   sizeof(*settings->requests));
	settings->requests[settings->request_count++] = (struct sweep_plot_request){.spec = value};
	return true;
}

static const struct flag flags[] = {
	{"plots", "A,B,...",
	 "render only these plots: latency, availability, leaders, transactions,\nribbon, cdf, "
	 "messages, load (default: all that apply to the run)",
	 .parse = take_plots},
	{"plot", "SPEC",
	 "render this plot of a sweep or of --compare, such as 'failover vs election_timeout by "
	 "nodes', and save it with the sweep; may be repeated (default: the saved plots)",
	 .parse = take_sweep_plot},
	{"compare", NULL,
	 "compare 2 to 7 results, with the table and the plots of `ordeal compare`",
	 .at = offsetof(struct settings, compare)},
	{"window", "DURATION",
	 "the width of the time windows in a run's availability, ribbon and load plots (default: "
	 "wide enough for each statistic); in a plot of a sweep, write `window=DURATION`",
	 PARSE_DURATION(window_ms)},
	WIDTH_FLAG(column),
	PLOT_FORMATS_FLAG,
	{"out", "DIR", "the folder for the files of --compare (default: out/compare)",
	 .at = offsetof(struct settings, out)},
	{"html", "FILE", "also write a static HTML page that shows the plots with their captions",
	 .at = offsetof(struct settings, html)},
	{"viewer", NULL,
	 "write only the trace viewer, `run.html`. If a run has no trace, repeat it to get one",
	 .at = offsetof(struct settings, viewer_only)},
	{"from", "EVENT|TIME",
	 "like --viewer, with full node state from this event or time on (default: 20,000 events "
	 "around the violation)",
	 PARSE_VIEWER_BOUND(viewer.from)},
	{"to", "EVENT|TIME", "like --viewer, with full node state up to this event or time",
	 PARSE_VIEWER_BOUND(viewer.to)},
	{"notes", "FILE", "like --viewer, with the annotations in this JSON file",
	 .at = offsetof(struct settings, notes)},
	PLUGIN_FLAG,
	NO_PLUGINS_FLAG,
	OWN_CODE_FLAG,
	{.name = NULL},
};

/* ---- Folders of runs ------------------------------------------------------------------------- */

/* Returns true for a folder with a comparison or with pooled results. */
static bool has_summary(const char *path)
{
	return html_report_has_summary(path) || result_folder_has(path, "pooled.json");
}

/* False, after a complaint, where there is none. */
static bool find_or_complain(char *path, bool summaries, struct result_folders *found)
{
	size_t length = strlen(path);

	while (length > 1 && path[length - 1] == '/')
		path[--length] = '\0';
	if (!result_folders_find(path, summaries ? has_summary : NULL, found)) {
		complain_of("cannot read %s: %s", path, strerror(errno));
		return false;
	}
	if (!found->count)
		complain_of("%s contains no results (no verdict.json was found); accepted: a run's "
			    "folder (out/raft-calm/seed-1), a scenario's folder (out/raft-calm), "
			    "a sweep's folder, or out",
			    path);
	return found->count > 0;
}

/* Reads all seeds of one result. Returns false after printing an error. */
static bool gather(char *path, struct compared *compared)
{
	char why[FOLDER_ERROR_MAX];
	struct result_folders found;

	if (result_folder_has(path, "sweep.csv"))
		return complain_of(
			       "%s is a sweep; to compare its points, use --plot 'diff METRIC by "
			       "PARAMETER'",
			       path) == STATUS_HELD;
	bool read = find_or_complain(path, false, &found);

	if (read && !compared_read(compared, path, &found, why))
		read = complain_of("%s", why) == STATUS_HELD;
	result_folders_free(&found);
	return read;
}

/* ---- The HTML page --------------------------------------------------------------------------- */

struct sections {
	struct html_section *list;
	size_t count;
};

static void add_section(struct sections *sections, const char *folder, bool is_run, uint32_t plots)
{
	sections->list = array_reserve(sections->list, sections->count, 1, sizeof(*sections->list));
	sections->list[sections->count++] = (struct html_section){memory_checked(strdup(folder)),
								  is_run, plots};
}

static int write_page(const char *path, const struct sections *sections)
{
	struct folder file;

	fflush(stdout); /* The page may go to the same stream. */
	if (!html_report_write(&file, path, sections->list, sections->count, NULL, 0))
		return complain_of("%s", file.error);
	printf("page: %s\n", path);
	return STATUS_HELD;
}

/* ---- Pictures again -------------------------------------------------------------------------- */

static int tell(enum plots_outcome outcome, const struct folder *folder)
{
	if (outcome == PLOTS_UNWRITTEN)
		return complain_of("%s", folder->error);
	return outcome == PLOTS_FAILED ? STATUS_UNUSABLE : STATUS_HELD;
}

static void print_plots(const char *path, uint32_t plots, uint32_t requested)
{
	bool several = plots & (plots - 1);
	const char *separator = several ? "{" : "";

	if (!plots) {
		printf("%s: nothing to plot: %s\n", path,
		       requested >> PLOT_TRANSACTIONS & 1 ? "no node voted for a transaction"
		       : requested >> PLOT_LOAD & 1
			       ? "the run did not record its load; rerun it with --set 'plots=[load]'"
		       : requested >> PLOT_MESSAGES & 1
			       ? "the run has no trace; rerun it with --trace"
			       : "no node was a leader");
		return;
	}
	printf("plots: %s/", path);
	for (unsigned i = 0; i < PLOTS; i++)
		if (plots >> i & 1) {
			printf("%s%s", separator, plot_names[i]);
			separator = ",";
		}
	printf("%s.%s\n", several ? "}" : "", plot_extension(0));
}

static int draw_run(const char *path, const struct settings *settings, struct sections *sections)
{
	char why[RECORDED_WHY_MAX];
	struct recorded run;
	struct folder folder;

	if (!recorded_read(path, NULL, &run, why))
		return complain_of("%s", why);
	uint32_t plots = settings->plots ? settings->plots & plots_possible(&run)
					 : plots_possible(&run);
	/* Without operations, the other plots are placeholders, which the page omits. */
	uint32_t shown = run.count ? plots
				   : plots & (1u << PLOT_LEADERS | 1u << PLOT_TRANSACTIONS |
					      1u << PLOT_MESSAGES);
	enum plots_outcome outcome = PLOTS_UNWRITTEN;

	if (settings->html)
		plots = shown;
	if (folder_open(&folder, path))
		outcome = plots_draw(&folder, &run, plots, settings->column,
				     settings->window_ms * 1000000, stdout);
	recorded_free(&run);
	if (outcome == PLOTS_DRAWN)
		print_plots(path, plots, settings->plots);
	if (outcome != PLOTS_UNWRITTEN)
		add_section(sections, path, true, shown);
	return tell(outcome, &folder);
}

static int draw_sweep(const char *path, const struct settings *settings, struct sections *sections)
{
	enum plots_outcome outcome = PLOTS_UNWRITTEN;
	struct folder folder;

	if (settings->window_ms)
		return complain_of(
			"%s is a sweep; instead of --window, write window=DURATION in --plot",
			path);
	if (folder_open(&folder, path))
		outcome = sweep_plots_draw(&folder, settings->requests, settings->request_count,
					   settings->column, stdout, true);
	if (outcome != PLOTS_UNWRITTEN)
		add_section(sections, path, false, 0);
	return tell(outcome, &folder);
}

static int draw_tail(char *path, const struct settings *settings)
{
	struct compared *compared = memory_checked(calloc(1, sizeof(*compared)));
	enum plots_outcome outcome = PLOTS_UNWRITTEN;
	int status = STATUS_UNUSABLE;
	struct folder folder;

	if (gather(path, compared)) {
		if (folder_open(&folder, path))
			outcome = tail_draw(&folder, &compared->pooled, compared->run.build,
					    settings->column, stdout);
		status = tell(outcome, &folder);
	}
	if (outcome == PLOTS_DRAWN)
		printf("plots: %s/tail.%s\n", path, plot_extension(0));
	compared_free(compared);
	free(compared);
	return status;
}

static int draw_folder(char *path, const struct settings *settings, struct sections *sections)
{
	int status = STATUS_HELD;

	if (settings->viewer_only) {
		if (!result_folder_has(path, "verdict.json"))
			return STATUS_HELD;
		add_section(sections, path, true, UINT32_MAX);
		return report_viewer_write(path, &settings->viewer, true, stdout);
	}
	if (result_folder_has(path, "sweep.csv"))
		return draw_sweep(path, settings, sections);
	if (result_folder_has(path, "verdict.json")) {
		status = draw_run(path, settings, sections);
		/* An existing page may have a window or notes that the user chose. */
		if (status == STATUS_HELD && viewer_is_included() &&
		    !result_folder_has(path, VIEWER_FILE))
			status = report_viewer_write(path, &settings->viewer, false, stdout);
	} else if (result_folder_has(path, "pooled.json") && result_folder_has(path, "runs.csv") &&
		   (!settings->plots || settings->plots >> PLOT_CDF & 1)) {
		status = draw_tail(path, settings);
	}
	if (html_report_has_summary(path))
		add_section(sections, path, false, 0);
	return status;
}

static int draw_all(int count, char **paths, const struct settings *settings,
		    struct sections *sections)
{
	int status = STATUS_HELD;

	for (int i = 0; i < count; i++) {
		struct result_folders found;

		if (settings->request_count && !result_folder_has(paths[i], "sweep.csv"))
			return complain_of(
				"--plot needs a folder that `ordeal sweep` wrote, but %s "
				"has no sweep.csv; for the plots of a run, use --plots",
				paths[i]);
		if (settings->viewer_only && result_folder_has(paths[i], "sweep.csv"))
			return complain_of(
				"%s is a sweep; for pages of its runs, use `ordeal sweep "
				"--viewer`",
				paths[i]);
		if (!find_or_complain(paths[i], true, &found))
			status = gravest(status, STATUS_UNUSABLE);
		for (size_t run = 0; run < found.count; run++)
			status = gravest(status, draw_folder(found.path[run], settings, sections));
		result_folders_free(&found);
	}
	return status;
}

/* ---- A comparison of several results --------------------------------------------------------- */

/* Links into another of them go, as out/latest is one. Returns how many are left. */
static int only_once(int count, char **paths)
{
	char inner[PATH_MAX], outer[PATH_MAX];
	int left = 0;

	for (int i = 0; i < count; i++) {
		struct stat there;
		bool link = lstat(paths[i], &there) == 0 && S_ISLNK(there.st_mode), again = false;

		for (int j = 0; j < count && link && realpath(paths[i], inner); j++)
			again |= realpath(paths[j], outer) &&
				 !strncmp(inner, outer, strlen(outer)) &&
				 inner[strlen(outer)] == '/';
		if (!again)
			paths[left++] = paths[i];
	}
	return left;
}

static int compare(int count, char **paths, const struct settings *settings,
		   struct sections *sections)
{
	int status = STATUS_HELD;

	count = only_once(count, paths);
	if (count < 2 || count > COMPARED_MAX)
		return complain_of("%d result%s to compare; accepted: 2 to %d", count,
				   plural((uint64_t)count), COMPARED_MAX);
	struct compared *list = array_new((size_t)count, sizeof(*list));

	for (int i = 0; i < count && status == STATUS_HELD; i++)
		if (!gather(paths[i], &list[i]))
			status = STATUS_UNUSABLE;
	if (status == STATUS_HELD)
		status = report_compare(list, (unsigned)count, settings->out, settings->requests,
					settings->request_count, settings->column);
	if (status == STATUS_HELD)
		add_section(sections, settings->out, false, 0);
	while (count)
		compared_free(&list[--count]);
	free(list);
	return status;
}

static int report_paths(int count, char **paths, const struct settings *settings)
{
	struct sections sections = {NULL, 0};

	if (!count)
		return complain_of("report needs a folder of results; see: ordeal help report");
	if (settings->window_ms && (settings->compare || settings->viewer_only))
		return complain_of("--window cannot be combined with --compare or --viewer");
	int status = settings->compare ? compare(count, paths, settings, &sections)
				       : draw_all(count, paths, settings, &sections);

	if (settings->html && status == STATUS_HELD)
		status = write_page(settings->html, &sections);
	while (sections.count)
		free(sections.list[--sections.count].folder);
	free(sections.list);
	return status;
}

/* Validates the viewer's options and reads the notes. Returns STATUS_GO_ON, or complains. */
static int prepare_viewer(struct settings *settings)
{
	char error[FOLDER_ERROR_MAX];

	settings->viewer_only |= settings->viewer.from.kind || settings->viewer.to.kind ||
				 settings->notes;
	if (!settings->viewer_only)
		return STATUS_GO_ON;
	if (settings->compare || settings->plots || settings->request_count)
		return complain_of("--viewer, --from, --to and --notes cannot be combined with "
				   "--compare, --plot or --plots");
	if (!viewer_is_included())
		return complain_of(VIEWER_LEFT_OUT);
	if (settings->notes)
		settings->viewer.notes = viewer_read_notes(settings->notes, error);
	return settings->notes && !settings->viewer.notes ? complain_of("%s", error) : STATUS_GO_ON;
}

static int run_report(int argc, char **argv)
{
	struct settings settings = {.out = "out/compare"};
	int at = 0, status = command_read_options(&report_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON)
		status = prepare_viewer(&settings);
	if (status == STATUS_GO_ON)
		status = report_paths(argc - at, argv + at, &settings);
	json_decref(settings.viewer.notes);
	free(settings.requests);
	return status;
}

static const char *const examples[] = {
	"ordeal report out/latest",
	"all plots of the latest run",
	"ordeal report out --plots ribbon,cdf",
	"two plots for every run that has a folder",
	"ordeal report out/raft-calm out/raft-leader-crash-loop --compare",
	"a table and plots that compare two results",
	"ordeal report out/latest --plots leaders --width column",
	"leaders.pdf, sized for one column of a paper",
	"ordeal report out/study+sweep --plot 'cdf latency_p99 by nodes'",
	"a new plot of a finished sweep",
	"ordeal report out --html out/index.html",
	"one page with the plots of all runs and comparisons in out",
	"ordeal report out/latest --from 2s --to 3s",
	"the trace viewer, with the full node state for that second",
	NULL,
};

static const struct command_status statuses[] = {
	{STATUS_HELD, "the plots were written, even if some runs had failed; without gnuplot, only "
		      "the plots' data, scripts and captions are written"},
	{STATUS_UNUSABLE, "invalid arguments, missing or invalid results, an output file that "
			  "cannot be written, or a gnuplot failure"},
	{STATUS_INCONCLUSIVE, "out of memory"},
	COMMAND_STATUS_DEFECT,
	{0, NULL},
};

const struct command report_command = {
	.name = "report",
	.usage = "report PATH... [OPTION...]",
	.summary = "plot, compare or view saved results",
	.what = "Renders plots and the trace viewer from saved results. A PATH is a run's "
		"folder, a scenario's folder, a sweep's folder, or the output folder above them. "
		"Each plot is "
		"written into its result's folder as `NAME.svg`, `NAME.png` and `NAME.pdf`, with "
		"its "
		"caption in `NAME.txt`. Rendering needs gnuplot.\n\n"
		"The SPEC of `--plot` is one of: `METRIC vs PARAMETER`, `METRIC vs METRIC`, "
		"`METRIC vs time`, `cdf latency`, "
		"`cdf METRIC`, `heatmap METRIC vs PARAMETER by PARAMETER` and `diff METRIC by "
		"PARAMETER`. Add `by PARAMETER` for a curve per value, and `where PARAMETER=VALUE` "
		"to select runs. The manual's page reference/plots.md describes plots and options.\n\n"
		"With `--compare`, the results become the values of the parameter `result` of a "
		"sweep in the folder of --out. The command prints the table of `ordeal compare`, "
		"and plots the availability, the outage and the latency of each result. If "
		"transaction coordinators crashed repeatedly in every result, another plot shows "
		"how long the participants were blocked.\n\n"
		"With `--html`, the page also shows comparisons that were saved in or below a "
		"PATH. It links to the images by relative paths, so copy it together with the "
		"results.\n\n"
		"`report` runs only the code of --plugin. If --viewer must repeat a run that needs "
		"other code, it prints the command that does so. It writes each gnuplot script "
		"anew, and never runs a stored one.\n",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_report,
};
