/* `ordeal zoo`: how soon each known bug is convicted, and whether every judge convicts one. */
#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/results/io/csv.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/schema.h"
#include "sim/search/campaign.h"
#include "sim/search/compare.h"
#include "sim/search/frames.h"

#define ZOO "scenarios/zoo"
enum { STREAMS = 30, RUNS = 1000, EVENTS = 10 * 1000 * 1000 };
enum { NAME_SIZE = 48, CELL_SIZE = 80 };

struct settings {
	bool canary, clients, column, budgeted, compares, worlds;
	struct strategy strategy; /* in all runs */
	const char *csv, *markdown, *out;
	struct zoo_options zoo;

	struct exhibit *exhibits;
	unsigned count, told;
	unsigned missed;             /* files that do not keep what they promise */
	struct checker_set objected; /* Checkers that detected any bug. */
	int name_width, judge_width;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool take_streams(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	unsigned long long number;

	if (parse_count(value, STREAMS_MAX, &number) && number > 0) {
		settings->zoo.streams = (unsigned)number;
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX, "invalid number of streams; accepted: 1 to %d",
		 STREAMS_MAX);
	return false;
}

static bool take_budget(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	unsigned long long runs = 0, events = EVENTS;
	char *copy = copy_text(value), *rest = copy;

	settings->budgeted = parse_count(strsep(&rest, ","), SEEDS_MAX, &runs) && runs > 0 &&
			     (!rest || parse_count(rest, INT64_MAX, &events)) && events > 0;
	free(copy);
	settings->zoo.runs_max = runs;
	settings->zoo.events_max = events;
	if (!settings->budgeted)
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid budget; accepted: RUNS or RUNS,EVENTS, such as 100 or "
			 "100,5000000");
	return settings->budgeted;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* All return false, after complaints, where something is unusable. */
static bool add_file(struct settings *settings, const char *path)
{
	struct scenario *scenario = scenario_of_file(path, NULL, NULL);

	if (!scenario)
		return false;
	if (settings->clients)
		zoo_restrict_to_clients(scenario);
	int expected = expected_violation(scenario);

	struct exhibit exhibit = {scenario, expected, settings->worlds, .frame_count = 1};

	exhibit.frames = memory_checked(calloc(FRAMES_MAX, sizeof(struct scenario *)));
	exhibit.frames[0] = scenario;
	if (settings->worlds) {
		exhibit.frame_count = expected < 0 ? 0 : frames_for_bugs(scenario, exhibit.frames);
		exhibit.scenario = exhibit.frames[0];
		scenario_free(scenario);
	}
	if (!exhibit.frame_count) { /* It has no bug to search for. */
		free(exhibit.frames);
		return true;
	}
	for (unsigned i = 0; i < exhibit.frame_count; i++)
		follow_strategy(exhibit.frames[i],
				settings->compares ? &(struct strategy){0} : &settings->strategy);
	settings->exhibits = array_reserve(settings->exhibits, settings->count, 1,
					   sizeof(*settings->exhibits));
	exhibit.streams = array_new(settings->zoo.streams, sizeof(*exhibit.streams));
	settings->exhibits[settings->count++] = exhibit;
	return true;
}

static int is_scenario(const struct dirent *entry)
{
	const char *ending = strrchr(entry->d_name, '.');

	return ending && !strcmp(ending, ".yaml");
}

/* A file, or all of a folder. */
static bool add_path(struct settings *settings, const char *path)
{
	struct dirent **entries;
	struct stat there;
	bool usable = true;

	if (stat(path, &there) != 0 || !S_ISDIR(there.st_mode))
		return add_file(settings, path);
	int count = scandir(path, &entries, is_scenario, versionsort);

	if (count <= 0)
		complain_of("%s contains no scenario (*.yaml)", path);
	for (int i = 0; i < count; i++) {
		char *inner = text_printf("%s/%s", path, entries[i]->d_name);

		usable = add_file(settings, inner) && usable;
		free(inner);
		free(entries[i]);
	}
	if (count >= 0)
		free(entries);
	return usable && count > 0;
}

/* A checkout in the current directory takes precedence over the shipped scenarios. */
static bool add_default_zoo(struct settings *settings)
{
	struct stat there;
	struct text path = {0};

	if (stat(ZOO, &there) == 0)
		return add_path(settings, ZOO);
	if (!shipped_data_dir()) {
		complain_of("cannot find " ZOO
			    "; accepted: scenario files or folders as arguments");
		return false;
	}
	text_add(&path, "%s/" ZOO, shipped_data_dir());
	bool usable = add_path(settings, path.bytes);

	free(path.bytes);
	return usable;
}

static bool add_paths(struct settings *settings, int count, char **paths)
{
	bool usable = true;

	if (count == 0)
		return add_default_zoo(settings);
	for (int i = 0; i < count; i++)
		usable = add_path(settings, paths[i]) && usable;
	return usable;
}

static void free_files(struct settings *settings)
{
	while (settings->count) {
		struct exhibit *exhibit = &settings->exhibits[--settings->count];

		while (exhibit->frame_count)
			scenario_free(exhibit->frames[--exhibit->frame_count]);
		free(exhibit->frames);
		free(exhibit->streams);
	}
	free(settings->exhibits);
}

/* ---- Tables ---------------------------------------------------------------------------------- */

/* The file's, without folder and ending. */
static const char *name_of(const struct exhibit *exhibit, char name[NAME_SIZE])
{
	const char *path = exhibit->scenario->path, *slash = strrchr(path, '/');

	snprintf(name, NAME_SIZE, "%s", slash ? slash + 1 : path);
	name[strcspn(name, ".")] = '\0';
	return name;
}

/* Formats "1106 (802 to 2311)", or only the median without `quartiles`, or "> 1000". */
static const char *cell(const struct exhibit *exhibit, const struct reached of[QUARTERS],
			bool quartiles, char text[CELL_SIZE])
{
	if (exhibit->expected < 0)
		return "-";
	int length = snprintf(text, CELL_SIZE, "%s%" PRIu64, of[MEDIAN].over ? "> " : "",
			      of[MEDIAN].length);

	if (quartiles && !of[LOWER].over && of[LOWER].length != of[UPPER].length)
		snprintf(text + length, CELL_SIZE - (size_t)length,
			 " (%" PRIu64 " to %s%" PRIu64 ")", of[LOWER].length,
			 of[UPPER].over ? "> " : "", of[UPPER].length);
	return text;
}

/* The plain table has no borders and no quartiles, so that it fits a terminal. */
static void write_line(const struct settings *settings, FILE *out, enum text_format format,
		       const char *const cells[6])
{
	if (format == TEXT_MARKDOWN)
		fprintf(out, "| %s | %s | %s | %s | %s | %s |\n", cells[0], cells[1], cells[2],
			cells[3], cells[4], cells[5]);
	else
		fprintf(out, "%-*s  %-*s  %8s  %6s  %10s  %6s\n", settings->name_width, cells[0],
			settings->judge_width, cells[1], cells[2], cells[3], cells[4], cells[5]);
}

static void write_heading(const struct settings *settings, FILE *out, enum text_format format)
{
	write_line(settings, out, format,
		   (const char *const[]){"bug", "checker", "detected", "runs", "events", "others"});
	if (format == TEXT_MARKDOWN)
		fputs("|---|---|---|---|---|---|\n", out);
}

static void write_row(const struct settings *settings, FILE *out, enum text_format format,
		      const struct exhibit *exhibit)
{
	char name[NAME_SIZE], detected[32], runs[CELL_SIZE], events[CELL_SIZE], others[32];
	bool quartiles = format == TEXT_MARKDOWN;
	struct measured measured;

	zoo_sum(exhibit, settings->zoo.streams, &measured);
	snprintf(detected, sizeof(detected), "%u of %u", measured.convicted, settings->zoo.streams);
	snprintf(others, sizeof(others), "%" PRIu64, measured.others);
	write_line(settings, out, format,
		   (const char *const[]){name_of(exhibit, name), expected_judge(exhibit), detected,
					 cell(exhibit, measured.of_runs, quartiles, runs),
					 cell(exhibit, measured.of_events, quartiles, events),
					 others});
}

static void write_markdown(const struct settings *settings, FILE *out)
{
	write_heading(settings, out, TEXT_MARKDOWN);
	for (unsigned i = 0; i < settings->told; i++)
		write_row(settings, out, TEXT_MARKDOWN, &settings->exhibits[i]);
}

/* What is more than all that was tried is an empty field. */
static void write_quantiles(FILE *out, const struct reached of[QUARTERS])
{
	for (unsigned i = 0; i < QUARTERS; i++)
		if (of[i].over)
			fputc(',', out);
		else
			fprintf(out, ",%" PRIu64, of[i].length);
}

static void write_csv(const struct settings *settings, FILE *out)
{
	char name[NAME_SIZE];
	struct measured measured;

	fputs("bug,protocol,judge,streams,convicted,others,runs_tried,"
	      "runs_lower_quartile,runs_median,runs_upper_quartile,"
	      "events_lower_quartile,events_median,events_upper_quartile\n",
	      out);
	for (unsigned i = 0; i < settings->told; i++) {
		const struct exhibit *exhibit = &settings->exhibits[i];

		zoo_sum(exhibit, settings->zoo.streams, &measured);
		csv_write_text(out, name_of(exhibit, name), false);
		fputc(',', out);
		csv_write_text(out, exhibit_protocol(exhibit), false);
		fprintf(out, ",%s,%u,%u,%" PRIu64 ",%" PRIu64, expected_judge(exhibit),
			settings->zoo.streams, measured.convicted, measured.others, measured.runs);
		write_quantiles(out, measured.of_runs);
		write_quantiles(out, measured.of_events);
		fputc('\n', out);
	}
}

/* Returns false after printing an error if a file of another kind is at `path`, which may be NULL.
 */
static bool may_write(const char *path, enum file_kind kind)
{
	struct folder file = {0};

	if (!path || folder_may_replace(&file, path, kind))
		return true;
	complain_of("%s", file.error);
	return false;
}

static int write_file(const struct settings *settings, const char *path, enum file_kind kind,
		      void (*write)(const struct settings *, FILE *))
{
	struct folder file;

	if (!path)
		return STATUS_HELD;
	if (!may_write(path, kind))
		return STATUS_UNUSABLE;
	FILE *out = file_begin(&file, path);

	if (out)
		write(settings, out);
	return out && file_commit(&file, out) ? STATUS_HELD : complain_of("%s", file.error);
}

static int draw(const struct settings *settings)
{
	struct folder folder;

	if (!settings->out)
		return STATUS_HELD;
	enum plots_outcome outcome = PLOTS_UNWRITTEN;

	if (folder_open(&folder, settings->out))
		outcome = zoo_draw(&folder, settings->exhibits, settings->told,
				   settings->zoo.streams, settings->column, stderr);
	if (outcome == PLOTS_UNWRITTEN)
		return complain_of("%s", folder.error);
	return outcome == PLOTS_FAILED ? STATUS_UNUSABLE : STATUS_HELD;
}

/* ---- Every judge convicts its bug ------------------------------------------------------------ */

static void tell_missed(const struct exhibit *exhibit, unsigned streams,
			const struct measured *measured)
{
	const struct scenario *scenario = exhibit->scenario;
	struct text line = {0};

	if (exhibit->expected < 0)
		text_add(&line,
			 "%s: this control must pass, but %" PRIu64 " of %" PRIu64 " run%s failed",
			 scenario->path, measured->others, measured->runs, plural(measured->runs));
	else
		text_add(&line,
			 "%s: %s detected the bug in %u of %u stream%s within %" PRIu32
			 " run%s; %" PRIu64 " run%s failed in another way",
			 scenario->path, expected_judge(exhibit), measured->convicted, streams,
			 plural(streams), scenario->expect[exhibit->expected].within_seeds,
			 plural(scenario->expect[exhibit->expected].within_seeds), measured->others,
			 plural(measured->others));
	for (unsigned i = 0, count = 0; i < judge_count; i++)
		if (checker_set_has(measured->objected, i))
			text_add(&line, "%s%s", count++ ? ", " : "; violated: ", judges[i].name);
	text_wrap(stdout, 0, 2, line.bytes);
	free(line.bytes);
}

static void tell(void *context, const struct exhibit *exhibit)
{
	struct settings *settings = context;
	unsigned streams = settings->zoo.streams;
	struct measured measured;

	zoo_sum(exhibit, streams, &measured);
	bool kept = zoo_meets_expectation(exhibit, streams, &measured);

	settings->told++;
	checker_set_add_all(&settings->objected, measured.objected);
	settings->missed += !kept && (settings->canary || exhibit->expected < 0);
	if (!settings->canary)
		write_row(settings, stdout, TEXT_PLAIN, exhibit);
	else if (!kept)
		tell_missed(exhibit, streams, &measured);
	fflush(stdout);
}

static void tell_canary(const struct settings *settings)
{
	struct text idle = {0};

	printf("%u of %u scenario%s passed (a bug must be detected, a control must have no "
	       "violation)\n",
	       settings->told - settings->missed, settings->count, plural(settings->count));
	for (unsigned i = 0; i < judge_count; i++)
		if (!checker_set_has(settings->objected, i))
			text_add(&idle, "%s%s",
				 idle.size ? ", " : "checkers that detected no bug: ",
				 judges[i].name);
	if (idle.size)
		text_wrap(stdout, 0, 2, idle.bytes);
	free(idle.bytes);
}

/* ---- The command ----------------------------------------------------------------------------- */

static void find_widths(struct settings *settings)
{
	char name[NAME_SIZE];

	settings->name_width = (int)strlen("bug");
	settings->judge_width = (int)strlen("checker");
	for (unsigned i = 0; i < settings->count; i++) {
		int of_name = (int)strlen(name_of(&settings->exhibits[i], name));
		int of_judge = (int)strlen(expected_judge(&settings->exhibits[i]));

		if (of_name > settings->name_width)
			settings->name_width = of_name;
		if (of_judge > settings->judge_width)
			settings->judge_width = of_judge;
	}
}

static int measure(struct settings *settings)
{
	/* A measurement can take hours, so a wrong path is refused before it starts. */
	if (!may_write(settings->csv, FILE_KIND_ZOO_CSV) ||
	    !may_write(settings->markdown, FILE_KIND_ZOO_MARKDOWN))
		return STATUS_UNUSABLE;
	find_widths(settings);
	if (!settings->canary)
		write_heading(settings, stdout, TEXT_PLAIN);
	int status = zoo_measure(settings->exhibits, settings->count, &settings->zoo, tell,
				 settings);

	if (settings->canary)
		tell_canary(settings);
	if (settings->missed)
		status = gravest(status, STATUS_VIOLATED);
	status = gravest(status, write_file(settings, settings->csv, FILE_KIND_ZOO_CSV, write_csv));
	status = gravest(status, write_file(settings, settings->markdown, FILE_KIND_ZOO_MARKDOWN,
					    write_markdown));
	return gravest(status, draw(settings));
}

static int compare(const struct settings *settings)
{
	struct comparison is;
	int status = compare_with_chance(settings->exhibits, settings->count, &settings->zoo,
					 &settings->strategy, &is);
	char interval[64] = "it needs 16 streams";

	if (is.least > 0)
		snprintf(interval, sizeof(interval), "%.2f to %.2f", is.least, is.most);
	if (status == STATUS_HELD && is.bugs)
		printf("random search needs %.2f times as many events as this strategy (95%% "
		       "interval: %s)\n"
		       "  geometric mean over the harder half of the bugs (%u), %u stream%s each\n"
		       "  ratio of the summed events: %.2f\n",
		       is.ratio, interval, is.bugs, is.streams, plural(is.streams),
		       is.total);
	else if (status == STATUS_HELD)
		puts("nothing to compare: random search detected no bug often enough within the "
		     "budget");
	return status;
}

static int run_zoo(int argc, char **argv)
{
	struct settings settings = {
		.strategy = {.mixed = true},

		.zoo = {.jobs = jobs_here(), .runs_max = RUNS, .events_max = EVENTS}};
	int at = 0, status = command_read_options(&zoo_command, argc, argv, &settings, &at);

	if (status != STATUS_GO_ON)
		return status;
	if (settings.canary && settings.budgeted)
		return complain_of("--canary cannot be combined with --budget: each scenario sets "
				   "its own number of runs");
	if (settings.worlds && (settings.canary || settings.clients))
		return complain_of("--worlds cannot be combined with --canary or --clients");
	if (settings.canary)
		settings.zoo.events_max = INT64_MAX;
	settings.zoo.promised = settings.canary;
	if (!settings.zoo.streams)
		settings.zoo.streams = settings.canary ? 1 : STREAMS;
	if (settings.compares && settings.zoo.streams <= LEARNING)
		return complain_of("--compare needs more than %d streams, because that many are "
				   "used only to select the harder bugs",
				   LEARNING);
	status = watch_interrupts();
	if (status != STATUS_GO_ON)
		return status;
	status = !add_paths(&settings, argc - at, argv + at) ? STATUS_UNUSABLE
		 : settings.compares                         ? compare(&settings)
							     : measure(&settings);
	free_files(&settings);
	return status;
}

static const char *const examples[] = {
	"ordeal zoo --csv zoo.csv --markdown zoo.md --out out/zoo",
	"Measure all planted bugs, and write the tables and the plot.",
	"ordeal zoo --canary",
	"Check quickly that every planted bug is still detected.",
	"ordeal zoo --clients --streams 10 --budget 10",
	"Measure which bugs are visible in the client history alone.",
	"ordeal zoo mine.yaml --budget 5000,100000000",
	"Search for one bug with a larger budget.",
	NULL,
};
static const struct flag flags[] = {
	{"canary", NULL,
	 "only check that each bug is detected within the number of runs that its scenario states, "
	 "in at least 90% of the streams",
	 .at = offsetof(struct settings, canary)},
	{"clients", NULL,
	 "count only violations of linearizability or strict serializability, which clients can "
	 "observe",
	 .at = offsetof(struct settings, clients)},
	{"streams", "N", "number of independent searches per bug (default: 30, or 1 with --canary)",
	 .parse = take_streams},
	{"budget", "N[,EVENTS]",
	 "end a search after N runs or EVENTS simulated events (default: 1000,10000000)",
	 .parse = take_budget},
	JOBS_FLAG(zoo.jobs, "number of worker processes; it does not affect the results (default: "
			    "one per available CPU)"),
	{"worlds", NULL,
	 "search in the random configurations of `ordeal fuzz` instead of the bug's own scenario; "
	 "any violation counts as a detection",
	 .at = offsetof(struct settings, worlds)},
	STRATEGY_FLAG(strategy),
	{"compare", NULL,
	 "print only the ratio of the events that random search needs to the events that "
	 "--strategy needs",
	 .at = offsetof(struct settings, compares)},
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	{"csv", "FILE", "write the table, with quartiles, as CSV",
	 .at = offsetof(struct settings, csv)},
	{"markdown", "FILE", "write the table, with quartiles, as Markdown",
	 .at = offsetof(struct settings, markdown)},
	{"out", "DIR",
	 "plot the fraction of undetected bugs against events in DIR/survival.svg, .png and .pdf",
	 .at = offsetof(struct settings, out)},
	WIDTH_FLAG(column),
	PLOT_FORMATS_FLAG,
	{.name = NULL},
};
static const struct command_status statuses[] = {
	{STATUS_HELD,
	 "the measurement finished; without --canary, an undetected bug is not a failure"},
	{STATUS_VIOLATED, "a control failed, or --canary missed a bug"},
	{STATUS_UNUSABLE, "invalid arguments or scenario, or a table or plot could not be written"},
	{STATUS_INCONCLUSIVE, "a worker ran out of memory or was killed"},
	{STATUS_DEFECT, "a worker crashed or could not be started"},
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};
const struct command zoo_command = {
	.name = "zoo",
	.usage = "zoo [FILE|FOLDER...] [OPTION...]",
	.summary = "measure how quickly planted bugs are detected",
	.what = "Runs several independent searches, called streams, for the bug in each scenario "
		"(default: the shipped " ZOO
		"). A stream ends when the checker that the scenario expects reports a violation, "
		"or when its budget is spent.\n\nThe table shows the median number of runs and of "
		"simulated events until detection. The median is a Kaplan-Meier estimate, so "
		"streams that ended without a detection count too; `> N` means that too few "
		"streams detected the bug. The column `others` counts runs that failed in another "
		"way. A scenario that expects no violation is a control, and all of its runs must "
		"pass.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_zoo,
	.named_code = NAMED_CODE_ALL,
};
