/* `ordeal run`: turns each scenario into a campaign, and reports its result. run_options.c parses
 * the options, and campaign.c performs the runs. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* first: it has its own use for names of sim/gnu.h */

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/bugs.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/cli/commands/run.h"
#include "sim/cli/commands/run_gdb.h"
#include "sim/cli/print/rows.h"
#include "sim/cli/summary/run_verdicts.h"
#include "sim/cli/summary/summary.h"
#include "sim/external/external.h"
#include "sim/external/shared_files.h"
#include "sim/plugin/plugin.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/file_kind.h"
#include "sim/results/io/json.h"
#include "sim/results/io/replacement.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/io/temporary.h"
#include "sim/run/verdict/finding.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/search/replay/adapt.h"
#include "sim/search/replay/regression_test.h"
#include "sim/search/replay/saved.h"
#include "sim/search/replay/wider.h"
#include "sim/search/workers/child.h"
#include "sim/world/world.h"

enum { PLACE_MAX = 200 };
/* The summary's medians need the metrics of every run in memory. */
enum { TALLIED_RUNS_MAX = 100000 };

/* ---- One file -------------------------------------------------------------------------------- */

/* The bugs as the command line wants them; STATUS_GO_ON, or complained about. */
static int turn_bugs(struct scenario *scenario, const struct settings *settings)
{
	for (unsigned g = 0; settings->bugs_off && g < scenario->group_count; g++)
		memset(scenario->groups[g].bugs, 0, sizeof(scenario->groups[g].bugs));
	return bug_list_enable(&settings->bugs, scenario);
}

/* Prints the options that end a run, which its scenario does not state. */
static void print_run_bounds(FILE *out, const struct campaign_options *options)
{
	if (options->until_text) {
		fputs(" --until", out);
		shell_word(out, options->until_text);
	}
	limits_print_flags(out, &options->limits);
}

/* What gives a run again: all that changes a run, and nothing that does not. Malloced. */
static char *replay_command(const char *argument, const struct settings *settings)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	shell_run(out, argument);
	short_options_print(out, &settings->shorts);
	shell_settings(out, settings->set.settings, settings->set.count);
	if (settings->bugs_off)
		fputs(" --no-bugs", out);
	for (unsigned i = 0; i < settings->bugs.count; i++) {
		fputs(" --bug", out);
		shell_word(out, settings->bugs.names[i]);
	}
	print_run_bounds(out, &settings->campaign);
	return text_stream_close(&stream);
}

/* Appends "+name", with slashes and control characters percent-encoded. */
static void append_to_place(FILE *out, const char *name)
{
	fputc('+', out);
	for (const unsigned char *at = (const unsigned char *)name; *at; at++)
		fprintf(out, *at == '/' || *at < ' ' ? "%%%02X" : "%c", *at);
}

/* Appends "+KEY=VALUE". A secret, an absolute path, or a value that a shell would need quoted, is
 * replaced by its hash. */
static void append_setting_to_place(FILE *out, const char *key, const char *value, bool is_secret)
{
	char *text = text_printf("%s=%s", key, value);

	if (is_secret || strstr(text, "=/") ||
	    text[strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
			      "_-.=%/")])
		fprintf(out, "+%s=%08" PRIx32, key, finding_hash(text));
	else
		append_to_place(out, text);
	free(text);
}

/* What is not quite the scenario's own run, or only a look into it, has a folder beside, and
 * replaces nothing there: calm+raft.ignores-log+until-9s. */
static void name_place(const struct scenario *scenario, const struct settings *settings,
		       char place[PLACE_MAX])
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	fputs(scenario->name, out);
	for (unsigned i = 0; i < settings->shorts.count; i++)
		append_setting_to_place(out, settings->shorts.list[i].name,
					settings->shorts.list[i].value, false);
	for (unsigned i = 0; i < settings->set.count; i++) {
		char *value = setting_value_text(settings->set.settings[i]->value);

		append_setting_to_place(out, settings->set.settings[i]->text, value,
					mask_affects_setting(settings->set.settings[i]));
		free(value);
	}
	if (settings->bugs_off)
		fputs("+no-bugs", out);
	for (unsigned i = 0; i < settings->bugs.count; i++)
		append_to_place(out, settings->bugs.names[i]);
	if (settings->campaign.until_text)
		fprintf(out, "+until-%s", settings->campaign.until_text);
	else if (settings->campaign.inspect || settings->campaign.cores)
		fputs("+inspect", out);
	if (settings->viewed)
		fputs("+view", out);
	char *text = text_stream_close(&stream);

	if (stream.size < PLACE_MAX)
		memcpy(place, text, stream.size + 1);
	else /* no file system takes that many bugs in a name */
		snprintf(place, PLACE_MAX, "%s+%016" PRIx64, scenario->name,
			 (uint64_t)XXH3_64bits(text, stream.size));
	free(text);
}

/* Returns true if --set changes the runs, and not only how they are checked or plotted. */
static bool sets_configuration(const struct setting_list *list)
{
	for (unsigned i = 0; i < list->count; i++)
		if (!setting_is_within(list->settings[i]->text, "expect") &&
		    !setting_is_within(list->settings[i]->text, "plots"))
			return true;
	return false;
}

/* Is it held to a baseline, and why not? STATUS_GO_ON, or complained about: there is none. */
static int find_baseline(const struct scenario *scenario, const struct settings *settings,
			 struct campaign_options *options, struct baseline *baseline)
{
	char why[BASELINE_WHY_MAX];
	bool expected = false;

	for (unsigned i = 0; i < scenario->expectation_count; i++)
		expected |= scenario->expect[i].kind == EXPECT_BASELINE;
	if (settings->save && !baseline_may_write(scenario, why))
		return complain_of("%s: %s", scenario->path, why);
	options->unheld = settings->save ? "a new baseline is being saved" : NULL;
	if (settings->seeds_given || settings->budget_ms)
		options->unheld = "the baseline applies only to the scenario's own seeds";
	if (settings->viewed)
		options->unheld = "the baseline does not apply to one run";
	if (settings->campaign.until_text)
		options->unheld = "the baseline does not apply with --until";
	if (sets_configuration(&settings->current.set))
		options->unheld = "the baseline does not apply with --set, --nodes or the like";
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == EXPECT_BASELINE && scenario->expect[i].skipped)
			options->unheld = EXPECTATION_SKIPPED;
	if (!expected || options->unheld || scenario_hunts(scenario))
		return STATUS_GO_ON;
	if (baseline_read(scenario, baseline, why)) {
		options->baseline = baseline;
		return STATUS_GO_ON;
	}
	fflush(stdout);
	return complain_of("%s: %s\nto create it: ordeal run %s --save-baseline", scenario->path,
			   why, scenario->path);
}

static int save_baseline(const struct scenario *scenario, const struct settings *settings,
			 const struct campaign *campaign, const struct tally *tally)
{
	char why[BASELINE_WHY_MAX], *path = baseline_path(scenario);
	int status = STATUS_HELD;

	if (scenario_hunts(scenario))
		status = complain_of(
			"%s: cannot save a baseline for a scenario that expects a violation",
			scenario->path);
	else if (campaign->status != STATUS_HELD || campaign->tolerated.runs)
		complain_of("%s: no baseline was saved, because the scenario did not pass",
			    scenario->path);
	else if (!baseline_write(scenario, tally, why))
		status = complain_of("%s", why);
	else if (!settings->quiet && !settings->document)
		print_unwrapped_row(stdout, "baseline", "saved to %s", path);
	free(path);
	return status;
}

static enum summary_detail detail_of(const struct settings *settings)
{
	if (settings->quiet)
		return SUMMARY_FAILURES;
	return settings->verbose ? SUMMARY_VERBOSE : SUMMARY_CONCISE;
}

/* Explains a failure that the user may have expected --known to prevent. */
static void note_known_test(const struct scenario *scenario, const struct settings *settings,
			    const struct campaign *campaign)
{
	struct finding_key key;

	if (!settings->known || !campaign->noted_count || campaign->status == STATUS_HELD)
		return;
	verdict_finding(scenario, &campaign->noted[0].record.result, &key);
	if (known_match(settings->known, &key))
		complain_of("note: %s lists %s, but %s", settings->known_path, key.id,
			    settings->campaign.known
				    ? "that run also violates another checker"
				    : "a regression test must pass; to tolerate the bug, remove the test");
}

/* Writes the viewer page of the most relevant run, unless its failure has done that. */
static int write_viewer(const struct campaign_options *options, const struct campaign *campaign,
			const struct settings *settings)
{
	char folder[FOLDER_PATH_MAX];

	if (!settings->viewer || !campaign->kept)
		return STATUS_HELD;
	folder_of(folder, options, campaign->latest);
	if (settings->viewed)
		memcpy(settings->viewed, folder, sizeof(folder));
	return result_folder_has(folder, VIEWER_FILE)
		       ? STATUS_HELD
		       : report_viewer_write(folder, &(struct viewer_options){0}, false, NULL);
}

/* Prints the summary and the way to its viewer. A failure's report names its own viewer. */
static void print_summary(const struct scenario *scenario, const struct campaign_options *options,
			  const struct campaign *campaign, struct settings *settings)
{
	const enum summary_detail detail = detail_of(settings);
	char folder[FOLDER_PATH_MAX];

	if (summary_is_silent(campaign, detail))
		return;
	run_verdicts_separate(&settings->verdicts, stdout);
	summary_print(stdout, scenario, options, campaign, detail);
	folder_of(folder, options, campaign->latest);
	if (!campaign->kept || campaign->noted_count || !viewer_is_included() ||
	    external_error_status())
		return;
	if (result_folder_has(folder, VIEWER_FILE)) {
		print_unwrapped_row(stdout, "viewer", "%s/" VIEWER_FILE, folder);
	} else if (settings->verdicts.planned == 1) {
		text_label(stdout, "viewer");
		if (external_user_code_loaded()) { /* `view` runs no code that a folder names. */
			report_viewer_print_command(stdout, folder);
			print_run_bounds(stdout, options);
		} else {
			printf("%s view", options->program);
		}
		if (strcmp(options->out, "out") != 0) {
			fputs(" --out", stdout);
			shell_word(stdout, options->out);
		}
		putchar('\n');
	}
}

/* Keeps the result visible if the standard output cannot be written, such as on a full disk. */
static void repeat_on_stderr(const struct scenario *scenario,
			     const struct campaign_options *options,
			     const struct campaign *campaign)
{
	char *reason = summary_reason(scenario, options, campaign);

	summary_print(stderr, scenario, options, campaign, SUMMARY_CONCISE);
	text_row(stderr, "verdict", reason);
	free(reason);
}

/* Limits `options` to the run that `view` shows: the first one that fails, or else the first. */
static int select_viewed_run(const struct scenario *scenario, struct campaign_options *options,
			     struct campaign *campaign)
{
	struct campaign_options search = *options;

	options->without_table = true;
	if (options->first == options->last && !options->ends)
		return STATUS_GO_ON;
	search.out = NULL;
	search.trace = false;
	search.stop_on_violation = true;
	campaign_run(scenario, &search, campaign);
	options->first = options->last = campaign->noted_count ? campaign->noted[0].seed
							       : options->first;
	options->ends = 0;
	return campaign->status == STATUS_UNUSABLE || campaign->status == STATUS_INTERRUPTED
		       ? campaign->status
		       : STATUS_GO_ON;
}

/* Returns what distinguishes two experiments that have one scenario file, or none. */
static char *source_command(const struct scenario *scenario)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	shell_own_code(out);
	if (file_is_stream(scenario->path))
		fprintf(out, " %016" PRIx64, scenario->hash);
	return text_stream_close(&stream);
}

/* Performs the runs, in place of the folder's previous result. Sets `*wider` as
 * regression_test_run() returns it. Returns STATUS_GO_ON unless no run could start. */
static int replace_runs(struct scenario *scenario, struct campaign_options *options,
			const struct settings *settings, struct campaign *campaign,
			struct scenario **wider)
{
	char *folder = path_join(options->out, options->place), *command = source_command(scenario);
	const bool is_one_seed = options->first == options->last && !options->ends;
	struct replacement replacement = {
		folder,     SCENARIO_MEMBERS,
		"runs.csv", scenario->path,
		command,    .mode = is_one_seed ? ADDS_TO_SAME_SOURCE : REPLACES_ALL};
	const int status = replacement_begin(&replacement);

	if (status == STATUS_GO_ON) {
		if (settings->seeds_given)
			campaign_run(scenario, options, campaign);
		else
			*wider = regression_test_run(scenario, options, &settings->current.set,
						     settings->known, campaign);
		const struct seed_range done = {campaign->first,
						campaign->first + campaign->runs - 1};
		const bool is_complete = campaign->runs && !campaign->out_of_memory &&
					 gravest(campaign->status, STATUS_VIOLATED) ==
						 STATUS_VIOLATED;

		replacement_end(&replacement, campaign->runs ? done : (struct seed_range){},
				is_complete);
		if (rmdir(folder) == 0) /* Nothing was written. */
			rmdir(options->out);
	}
	free(command);
	free(folder);
	return status;
}

/* Prints the results of a campaign, and returns the scenario's exit status. */
static int report_campaign(const struct scenario *scenario, const struct campaign_options *options,
			   struct campaign *campaign, struct settings *settings)
{
	campaign->status = gravest(campaign->status, write_viewer(options, campaign, settings));
	summary_cases(&settings->reports, scenario, options, campaign);
	if (settings->json)
		json_array_append_new(settings->files, summary_json(scenario, options, campaign));
	if (!settings->document)
		print_summary(scenario, options, campaign, settings);
	if (fflush(stdout) != 0 && !settings->document)
		repeat_on_stderr(scenario, options, campaign);
	note_known_test(scenario, settings, campaign);
	int status = campaign->status;

	if (status == STATUS_INCONCLUSIVE && settings->reports.allow_unknown && !campaign->died &&
	    !campaign->out_of_memory && campaign->runs)
		status = STATUS_HELD;
	const bool is_allowed = status != campaign->status;

	if (settings->save)
		status = gravest(status,
				 save_baseline(scenario, settings, campaign, options->tally));
	if (!settings->document)
		run_verdicts_add(&settings->verdicts, scenario->name, summary_status(campaign),
				 is_allowed, summary_reason(scenario, options, campaign),
				 summary_is_silent(campaign, detail_of(settings)) ? NULL : stdout);
	return status;
}

/* `argument` is the scenario's path or shipped name, as the user wrote it. */
static int run_scenario_file(struct scenario *scenario, const char *argument,
			     struct settings *settings)
{
	struct campaign_options options = settings->campaign;
	struct baseline baseline = {0};
	struct tally tally = {0};
	int status = find_baseline(scenario, settings, &options, &baseline);

	if (status != STATUS_GO_ON)
		return status;
	struct campaign *campaign = array_new(1, sizeof(*campaign));
	char *replay = replay_command(argument, settings), *program = shell_program();
	char place[PLACE_MAX];
	struct scenario *wider = NULL;

	options.replay = replay;
	options.program = program;
	options.place = place;
	name_place(scenario, settings, place);
	if (settings->variant)
		snprintf(place, sizeof(place), "%s+%s", scenario->name, settings->variant);
	if (!settings->seeds_given) {
		options.first = scenario->first_seed;
		options.last = scenario->last_seed;
		/* A hunt that was given no seeds may take as many as it says. */
		if (scenario_hunts(scenario))
			options.last = options.first + hunt_seeds(scenario) - 1;
	}
	if (settings->viewed)
		status = select_viewed_run(scenario, &options, campaign);
	if (settings->save || options.baseline ||
	    (!settings->budget_ms && options.last - options.first < TALLIED_RUNS_MAX))
		options.tally = &tally;
	if (status == STATUS_GO_ON)
		status = replace_runs(scenario, &options, settings, campaign, &wider);
	if (status == STATUS_GO_ON)
		status = report_campaign(wider ? wider : scenario, &options, campaign, settings);
	tally_free(&tally);
	baseline_free(&baseline);
	scenario_free(wider);
	free(campaign);
	free(replay);
	free(program);
	return status;
}

/* Is everybody there who is to be inspected? */
static int check_inspected(const struct scenario *scenario, const struct settings *settings)
{
	unsigned nodes = 0;

	for (unsigned g = 0; g < scenario->group_count; g++)
		nodes += scenario->groups[g].nodes;
	if (settings->campaign.cores && !scenario->traits.threads)
		return complain_of("%s: --core: the scenario has no section `server`",
				   scenario->path);
	if (settings->inspected <= nodes)
		return STATUS_GO_ON;
	return complain_of(
		"%s: --%s n%u: there is no such node; accepted: n1 to n%u, all", scenario->path,
		settings->campaign.inspect >> (settings->inspected - 1) & 1 ? "inspect" : "core",
		settings->inspected, nodes);
}

/* A shipped scenario's baseline is part of the installation. */
static int check_baseline_target(const struct scenario *scenario, const char *argument,
				 const struct settings *settings)
{
	if (settings->save && scenario_definition(argument))
		return complain_of("--save-baseline needs a file; to create one: ordeal show %s > FILE", argument);
	if (!settings->save || strcmp(argument, scenario->path) == 0)
		return STATUS_GO_ON;
	return complain_of(
		"--save-baseline does not change the shipped scenario %s; copy %s and run the copy",
		argument, scenario->path);
}

static bool is_taken(const char *name, const char **names, unsigned count)
{
	while (count && strcmp(names[count - 1], name) != 0)
		count--;
	return count > 0;
}

static int run_file(const char *path, struct settings *settings, const char **names,
		    unsigned *name_count)
{
	struct scenario *scenario = scenario_of_file(path, &settings->current.set,
						     settings->quiet ? NULL : stderr);

	if (!scenario)
		return STATUS_UNUSABLE;
	if (!settings->quiet && !settings->current.set.count &&
	    scenario_file_has_sweep(scenario->path, &settings->current.set))
		complain_of("note: `run` ignores the `sweep` section; to run it: ordeal sweep %s",
			    path);
	if (is_taken(scenario->name, names, *name_count) && saved_is_finding(path)) {
		char *name = text_printf("%.*s-%08" PRIx32, text_prefix(scenario->name, 50),
					 scenario->name, finding_hash(path));

		free(scenario->name);
		scenario->name = name;
	}
	if (is_taken(scenario->name, names, *name_count)) {
		complain_of("%s: an earlier scenario is also named \"%s\", and its results would be overwritten",
			    path, scenario->name);
		scenario_free(scenario);
		return STATUS_UNUSABLE;
	}
	names[(*name_count)++] = copy_text(scenario->name);
	int status = turn_bugs(scenario, settings);
	const bool is_test = regression_is_finding(&scenario->regression) || saved_is_finding(path);

	settings->campaign.known = is_test || scenario_hunts(scenario) ? NULL : settings->known;
	settings->campaign.excuses_base = true;
	settings->campaign.rejects_server = !is_test && !scenario_hunts(scenario);
	settings->campaign.excluded = NULL;
	if (status == STATUS_GO_ON)
		adapt_finding(&scenario, &settings->current.set, &settings->campaign);
	struct scenario *wider = settings->seeds_given
					 ? wider_scenario(scenario, settings->campaign.first,
							  &settings->current.set)
					 : NULL;

	if (wider) {
		scenario_free(scenario);
		scenario = wider;
	}

	if (settings->plots_off)
		scenario->plots = 0;
	if (status == STATUS_GO_ON)
		status = check_inspected(scenario, settings);
	if (status == STATUS_GO_ON && settings->gdb)
		status = run_in_gdb(scenario,
				    settings->seeds_given ? settings->campaign.first
							  : scenario->first_seed,
				    settings->gdb_event);
	if (status == STATUS_GO_ON)
		status = check_baseline_target(scenario, path, settings);
	if (status == STATUS_GO_ON)
		status = run_scenario_file(scenario, path, settings);
	scenario_free(scenario);
	return status;
}

static int run_argument(const char *argument, struct settings *settings, const char **names,
			unsigned *name_count)
{
	const struct experiment_request request = {.argument = argument,
						   .set = &settings->set,
						   .shorts = &settings->shorts,
						   .checks_limits = true};
	const int status = experiment_expand(&settings->current, &request)
				   ? run_file(argument, settings, names, name_count)
				   : STATUS_UNUSABLE;

	experiment_free(&settings->current);
	return status;
}

/* Checks a file before the first one runs. run_file() checks streams, and reports invalid files. */
static bool uses_own_code(const char *argument, const struct settings *settings)
{
	const struct experiment_request request = {
		.argument = argument, .set = &settings->set, .shorts = &settings->shorts};
	struct experiment expanded = {0};
	bool usable = experiment_expand(&expanded, &request);

	if (usable && !file_is_stream(expanded.path)) {
		struct scenario *scenario = scenario_read_with(expanded.path, &expanded.set,
							       &(struct complaints){0});

		usable = !scenario || own_code_check(scenario);
		scenario_free(scenario);
	}
	experiment_free(&expanded);
	return usable;
}

static int run_files(int count, const char *const *paths, struct settings *settings)
{
	const char **names = array_new((size_t)count, sizeof(*names));
	int64_t ends = wall_ms() + settings->budget_ms;
	unsigned name_count = 0;
	int status = STATUS_HELD;

	settings->files = memory_checked(json_array());
	for (int i = 0; i < count; i++) {
		size_t told = settings->reports.cases.count;

		if (was_interrupted()) {
			status = STATUS_INTERRUPTED;
			reports_add_trouble(&settings->reports, paths[i], status, 0);
			break;
		}
		/* Those that are left have equal parts of the time that is left. */
		if (settings->budget_ms)
			settings->campaign.ends = ends - (ends - wall_ms()) / (count - i) *
								 (count - i - 1);
		int of_file = run_argument(paths[i], settings, names, &name_count);

		if (json_array_size(settings->files) == (size_t)i)
			json_array_append_new(settings->files,
					      json_pack("{s:o, s:s, s:i}", "file",
							result_json_text(paths[i]), "verdict",
							"unusable", "status", of_file));
		if (settings->reports.cases.count == told)
			reports_add_trouble(&settings->reports, paths[i], of_file, 0);
		status = gravest(status, of_file);
	}
	while (name_count)
		free((char *)(uintptr_t)names[--name_count]);
	free(names);
	return status;
}

/* The document of `--json`. */
static void print_files(json_t *files, int status)
{
	json_t *document = json_pack("{s:i, s:O}", "status", status, "files", files);

	json_dumpf(document, stdout, JSON_INDENT(2));
	putchar('\n');
	json_decref(document);
}

static int run_and_report(int count, const char *const *paths, struct settings *settings)
{
	settings->document = settings->json || reports_printed(&settings->reports) ||
			     settings->viewed;
	settings->verdicts.planned = (unsigned)count;
	settings->campaign.trace |= settings->viewer;
	int status = run_files(count, paths, settings);

	run_verdicts_end(&settings->verdicts, status, settings->quiet);
	status = gravest(status, reports_end(&settings->reports));
	if (settings->json)
		print_files(settings->files, status);
	json_decref(settings->files);
	return status;
}

int run_operands(int count, const char *const *operands, struct settings *settings)
{
	int status = run_options_check(settings);

	if (status == STATUS_GO_ON && settings->known_path &&
	    !(settings->known = known_read(settings->known_path)))
		status = STATUS_UNUSABLE;
	for (int i = 0; count > 1 && status == STATUS_GO_ON && i < count; i++)
		status = uses_own_code(operands[i], settings) ? status : STATUS_UNUSABLE;
	if (status == STATUS_GO_ON && !settings->gdb)
		status = watch_interrupts();
	if (status == STATUS_GO_ON)
		status = reports_begin(&settings->reports, settings->json);
	listings_omit(settings->campaign.out);
	temporary_delete_abandoned(settings->campaign.out, 1);
	if (status == STATUS_GO_ON)
		status = run_and_report(count, operands, settings);
	known_free(settings->known);
	return status;
}

static int run_run(int argc, char **argv)
{
	struct settings settings = run_options_default();
	int at = 0, status = command_read_options(&run_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && at == argc) {
		const char *own = protocol_argument_or_operand("run", 0, NULL);

		status = own ? run_operands(1, &own, &settings) : STATUS_UNUSABLE;
	} else if (status == STATUS_GO_ON) {
		status = run_operands(argc - at, (const char *const *)argv + at, &settings);
	}
	setting_list_free(&settings.set);
	return status;
}

static void explain_trace(FILE *out)
{
	fputs("\nFormat of trace.txt:\n", out);
	world_trace_legend(out, "  ");
}

static const char *const examples[] = {
	"ordeal run paxos --nodes 5 --loss 10%",
	"run a protocol's plain scenario with five nodes and message loss",
	"ordeal run 2pc --crash coordinator",
	"crash a coordinator in the middle of a commit",
	"ordeal run raft/majority-partition",
	"run a shipped scenario with its own seeds",
	"ordeal run *.yaml --seeds 1..50 --jobs 4",
	"run every scenario in this directory with up to 50 seeds",
	"ordeal run raft/calm --seed 7 --bug raft.ignores-log --trace",
	"run one seed with a planted bug, and write its trace",
	"ordeal run raft/calm --nodes 7 --set disk.sync=5ms",
	"run a scenario with two settings changed",
	"ordeal run raft/leader-crash-loop --seed 7 --until 12345 --inspect n2",
	"stop after event 12345 and print the state of node n2",
	"ordeal run raft/chaos --for 10m --seed 20261121 --fail-fast",
	"run consecutive seeds for ten minutes, or until the first failure",
	NULL,
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "every scenario met its expectations, including any expected violation, or "
		      "had only known findings"},
	{STATUS_VIOLATED, "an unexpected violation, an unmet expectation, or an expected violation "
			  "that was not found"},
	{STATUS_UNUSABLE,
	 "the arguments or a scenario are invalid, or the results cannot be written"},
	{STATUS_INCONCLUSIVE, "inconclusive: for example, a run reached a limit, a scheduled fault "
			      "never fired, or memory ran out"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; finished results are kept"},
	{0, NULL},
};
const struct command run_command = {
	.name = "run",
	.usage = "run PROTOCOL|FILE... [OPTION...]",
	.summary = "run scenarios and check their expectations",
	.what = "Runs each scenario once per seed, checks its expectations, and writes results "
		"and plots. FILE is a scenario file, or a name from `ordeal list scenarios`. A "
		"PROTOCOL stands for a plain scenario, which `ordeal show` prints; so does "
		"--plugin "
		"or --exec alone. A "
		"scenario that expects a violation stops at the first run that has this "
		"violation.\n\n"
		"The first seed gets a result directory, `DIR/<scenario>/seed-<n>/`. The first "
		"ten other runs with a violation or an inconclusive result also get one, as does "
		"the "
		"first run that fails each checker or expectation. `DIR/latest` links to the most "
		"relevant of these "
		"directories. With --inspect or an option that changes the run, results go to "
		"`DIR/<scenario>+<options>/`, so the normal results are kept.\n\n"
		"`DIR/<scenario>/runs.csv` has one row per run. Running several seeds replaces "
		"this file, and running one seed updates its row. Earlier results move to "
		"`DIR/<scenario>-before/` if they are of another file, have other seeds or were "
		"edited.\n\n"
		"With several scenarios, the exit status is the first of 130, 70, 2, 1, 3 and 0 "
		"that applies to any of them.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = run_flags,
	.statuses = statuses,
	.more = explain_trace,
	.run = run_run,
	.named_code = NAMED_CODE_ALL,
};
