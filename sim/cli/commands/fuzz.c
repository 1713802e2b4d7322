/* `ordeal fuzz`: worlds that nobody has thought of, until time or runs are spent. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/cli/args/bugs.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/print/coverage_report.h"
#include "sim/cli/print/found.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/spelling.h"
#include "sim/search/campaign.h"
#include "sim/search/database/database.h"
#include "sim/search/database/unmet.h"
#include "sim/search/fuzz/fuzz.h"
#include "sim/search/fuzz/fuzz_base.h"
#include "sim/search/workers/child.h"

enum { MINUTE_MS = 60000, NAMED_MAX = 32, FILES_MAX = 64 };

struct settings {
	struct fuzz_options fuzz;
	const char *protocol[NAMED_MAX], *bug[NAMED_MAX];
	unsigned protocols, bugs;
	struct setting_list set;
	struct short_options shorts;
	struct strategy strategy; /* in all worlds */
	int64_t budget_ms;
	const char *known, *database;
	const char *lcov; /* The tracefile; NULL without --coverage. */
	bool resumes, verbose, coverage, json, fail_on_saved;
	int findings_exit; /* -1: it says what was found */
	struct reports reports;
};

static bool take_protocol(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	for (unsigned i = 0; i < settings->protocols; i++)
		if (!strcmp(settings->protocol[i], value))
			return true; /* it would run everything twice */
	return flag_append(settings->protocol, &settings->protocols, NAMED_MAX, value, complaint);
}

static bool take_bug(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	return flag_append(settings->bug, &settings->bugs, NAMED_MAX, value, complaint);
}

/* The runs behind it have seeds as well. */
static bool take_seed(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	uint64_t *seed = &((struct settings *)context)->fuzz.seed;

	if (!parse_seed(value, seed, complaint))
		return false;
	if (*seed <= UINT64_C(1) << 62)
		return true;
	snprintf(complaint, COMPLAINT_MAX, "the first seed is too large; accepted: from 0 to 2^62");
	return false;
}

static bool take_runs(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	unsigned long long runs = 0;

	if (!parse_count(value, SEEDS_MAX, &runs) || !runs) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid number of runs \"%s\"; accepted: 1 to %" PRIu64, value,
			 SEEDS_MAX);
		return false;
	}
	settings->fuzz.runs = runs;
	return true;
}

/* ---- What it is tried in --------------------------------------------------------------------- */

static struct scenario *frames[FRAMES_MAX];

/* Of a file, what it says stays. STATUS_GO_ON, or complained about. */
static int add_file(struct settings *settings, const char *argument)
{
	struct complaints complaints = {0};
	char *path = shipped_resolve_scenario(argument);

	if (!path)
		return STATUS_UNUSABLE;
	struct scenario *frame = frame_read(path, &settings->set, &complaints);

	if (frame)
		complaints_print(stderr, path, NULL, &complaints);
	else
		scenario_print_errors(path, &complaints, &settings->set);
	free(path);
	if (!frame)
		return STATUS_UNUSABLE;
	frames[settings->fuzz.frame_count++] = frame;
	return own_code_check(frame) ? STATUS_GO_ON : STATUS_UNUSABLE;
}

static int add_protocol(struct settings *settings, const char *name)
{
	const char *names[REGISTRY_MAX];
	unsigned before = settings->fuzz.frame_count;
	size_t count = 0;

	if (before == FRAMES_MAX)
		return complain_of("too many files and protocols; accepted: at most %d",
				   FRAMES_MAX);
	int after = frames_add(name, frames, before);

	if (after < 0)
		return STATUS_UNUSABLE;
	settings->fuzz.frame_count = (unsigned)after;
	/* An earlier protocol may have added the same frames. */
	if (settings->fuzz.frame_count > before || (before && name && spelling_find_protocol(name)))
		return STATUS_GO_ON;
	if (!name || spelling_find_protocol(name))
		return complain_of(
			"none of the fuzzer's clusters fits the protocol's declarations; "
			"pass a scenario file, or declare `fuzz_scenarios`");
	for (; protocols[count]; count++)
		names[count] = protocols[count]->name;
	return complain_unknown("protocol", name, names, count);
}

/* The frames that --set makes invalid. */
struct refusals {
	unsigned count;
	/* The name and the errors of the last one among those with the fewest errors. */
	char name[SCENARIO_NAME_MAX + 1];
	struct complaints errors;
};

static void note_refusal(struct refusals *refusals, const char *name,
			 const struct complaints *errors)
{
	if (refusals->count++ && errors->count > refusals->errors.count)
		return;
	snprintf(refusals->name, sizeof(refusals->name), "%s", name);
	refusals->errors = *errors;
}

static int print_refusal(struct refusals *refusals)
{
	/* Lines would refer to a generated scenario, which the user cannot see. */
	for (unsigned i = 0; i < refusals->errors.count; i++)
		refusals->errors.list[i].line = 0;
	refusals->errors.odd_count = 0;
	scenario_print_errors(refusals->name, &refusals->errors, NULL);
	return STATUS_UNUSABLE;
}

/* Applies --set to the frames from `first` on, which come from no file. It omits a frame whose app
 * or groups do not fit the settings, but each protocol of --protocol must keep one. */
static int fix_settings(struct settings *settings, unsigned first)
{
	unsigned count = settings->fuzz.frame_count, kept = first, kept_before = first;
	struct refusals all = {0}, own = {0};

	for (unsigned i = first; i < count; i++) {
		struct complaints errors = {0};
		struct scenario *frame = frames[i];
		struct scenario *fixed = frame_with_settings(frame, &settings->set, &errors);
		bool ends_protocol = i + 1 == count || strcmp(frame->path, frames[i + 1]->path) != 0;

		if (errors.count) {
			note_refusal(&all, frame->name, &errors);
			note_refusal(&own, frame->name, &errors);
		}
		scenario_free(frame);
		frames[i] = NULL;
		if (fixed)
			frames[kept++] = fixed;
		if (!ends_protocol)
			continue;
		if (settings->protocols && own.count && kept == kept_before)
			return print_refusal(&own);
		kept_before = kept;
		own.count = 0;
	}
	settings->fuzz.frame_count = kept;
	if (kept == first && all.count)
		return print_refusal(&all);
	if (kept == first && count > first)
		return complain_of(
			"--set: no selected protocol runs with this cluster.protocol and "
			"cluster.app; see: ordeal list protocols, ordeal list apps");
	if (all.count)
		complain_of("note: the search omits %u of %u clusters, such as %s: %s", all.count,
			    count - first, all.name, all.errors.list[0].text);
	return STATUS_GO_ON;
}

/* Treats the operands that name protocols like --protocol, and expands the short options. Only the
 * files remain in `operands` and `*count`. */
static int sort_operands(struct settings *settings, int *count, char **operands)
{
	char complaint[COMPLAINT_MAX];
	int files = 0;

	for (unsigned i = 0; i < settings->protocols; i++)
		if (!protocol_argument_check_flag(settings->protocol[i]))
			return STATUS_UNUSABLE;
	for (int i = 0; i < *count; i++) {
		if (!protocol_argument_find(operands[i]))
			operands[files++] = operands[i];
		else if (!take_protocol(settings, operands[i], complaint))
			return complain_of("too many protocols; accepted: at most %d", NAMED_MAX);
	}
	*count = files;
	if (!short_options_any(&settings->shorts))
		return STATUS_GO_ON;
	if (files > (settings->protocols ? 0 : 1))
		return complain_of("options such as --nodes apply to one file, or to protocols; for "
				   "several files, use --set");
	return experiment_add_settings(
			(struct experiment_request){files ? operands[0] : NULL, .shorts = &settings->shorts,
						    .is_search = true},
			&settings->set);
}

static int add_frames(struct settings *settings, int argc, char **argv)
{
	int status = sort_operands(settings, &argc, argv);

	if (argc > FILES_MAX)
		return complain_of("too many files; accepted: at most %d", FILES_MAX);
	for (int i = 0; i < argc && status == STATUS_GO_ON; i++)
		status = add_file(settings, argv[i]);
	for (int i = 0; i < argc && status == STATUS_GO_ON; i++)
		settings->fuzz.frame_count = frames_add_other_apps(frames[i], &settings->set, frames,
								   settings->fuzz.frame_count);
	settings->fuzz.file_count = settings->fuzz.frame_count;
	for (unsigned i = 0; i < settings->protocols && status == STATUS_GO_ON; i++)
		status = add_protocol(settings, settings->protocol[i]);
	if (status == STATUS_GO_ON && !argc && !settings->protocols)
		status = add_protocol(settings, NULL);
	if (status == STATUS_GO_ON && settings->set.count)
		status = fix_settings(settings, settings->fuzz.file_count);
	for (unsigned i = 0; i < settings->bugs && status == STATUS_GO_ON; i++) {
		bool known = false;

		for (unsigned f = 0; f < settings->fuzz.frame_count; f++)
			known |= scenario_bug(frames[f], settings->bug[i], true);
		if (!known && (unsigned)argc + settings->protocols == 1)
			status = bug_report_unknown(frames[0], settings->bug[i]);
		else if (!known)
			status = complain_of("none of the selected protocols has the planted bug "
					     "\"%s\"; see: ordeal list bugs",
					     settings->bug[i]);
	}
	for (unsigned f = 0; f < settings->fuzz.frame_count && status == STATUS_GO_ON; f++)
		follow_strategy(frames[f], &settings->strategy);
	for (unsigned f = settings->fuzz.file_count;
	     f < settings->fuzz.frame_count && status == STATUS_GO_ON; f++)
		own_code_add(frames[f]);
	settings->fuzz.frames = frames;
	if (!own_code_end("the search") ||
	    (status == STATUS_GO_ON && !fuzz_base_add_frames(&settings->fuzz, frames)))
		return STATUS_UNUSABLE;
	return status;
}

/* The first finding may come after hours: whether it has a place is seen now. */
static int try_found(const char *folder)
{
	enum { NAME_LENGTH = 120 }; /* of a finding: at most */
	char path[FINDING_PATH_MAX];
	struct folder place;

	if (snprintf(path, sizeof(path), "%s/finding", folder) + NAME_LENGTH > FINDING_PATH_MAX)
		return complain_of("--found %s: the name is too long; accepted: at most %d bytes",
				   folder, FINDING_PATH_MAX - NAME_LENGTH);
	FILE *file = file_begin(&place, path);

	/* Another shard's check may just have removed a common parent folder. */
	for (unsigned retries = 100; !file && errno == ENOENT && retries; retries--)
		file = file_begin(&place, path);
	if (!file)
		return complain_of("--found %s: %s", folder, place.error);
	file_discard(&place, file);
	return STATUS_GO_ON;
}

/* True if the search could not do its work. --findings-exit does not hide this, so that a scheduler
 * retries the job. */
static bool is_incomplete(const struct fuzz *result)
{
	for (unsigned i = 0; i < result->finding_count; i++)
		if ((found_was_killed(&result->findings[i]) || result->findings[i].voids_search) &&
		    !result->findings[i].known) {
			complain_of("%s", result->findings[i].sentence);
			return true;
		}
	return result->abandoned && !result->runs;
}

/* A search that the clock ended after a few runs must not look like a pass. */
static void warn_of_few_runs(const struct settings *settings, const struct fuzz *result)
{
	enum { MEANINGFUL_RUNS = 100, MISJUDGED = 4 /* times the declared cost */ };
	const struct fuzz_options *options = &settings->fuzz;
	bool failed = false;

	for (unsigned i = 0; i < result->finding_count; i++)
		failed |= !result->findings[i].known;
	if (failed || result->status != STATUS_HELD || !result->runs || !options->ends ||
	    result->runs >= MEANINGFUL_RUNS ||
	    (options->runs && result->runs >= fuzz_shard_runs(options)))
		return;
	complain_of("warning: only %" PRIu64
		    " run%s finished in the time given, which says little; "
		    "aim for at least %d with a longer --for or more --jobs",
		    result->runs, plural(result->runs), MEANINGFUL_RUNS);
	struct cluster_cost cost = cluster_cost_of(options->frames[0]);
	int64_t each = settings->budget_ms * 1000 /
		       (int64_t)(result->events + 1); /* microseconds */

	if (external_user_code_loaded() && !settings->resumes && !cost.boot && !cost.idle &&
	    settings->budget_ms >= MINUTE_MS / 6 && each > MISJUDGED * (cost.event / 1000 + 1))
		complain_of("an event took about %" PRId64
			    " us; if the protocol declares that as its "
			    "`event_cost`, the fuzzer samples shorter runs",
			    each * options->limits.jobs);
}

/* Returns the status of a search whose library has disagreed with the processes. */
static int status_of_library(const struct fuzz *result)
{
	if (!hosting_doubt())
		return STATUS_HELD;
	for (unsigned i = 0; i < result->finding_count; i++)
		if (!result->findings[i].known)
			return STATUS_HELD;
	complain_of("the search is inconclusive, because %s", hosting_doubt());
	return STATUS_INCONCLUSIVE;
}

static int search(struct settings *settings, struct fuzz *result)
{
	struct fuzz_options *options = &settings->fuzz;
	struct reports *reports = &settings->reports;
	bool prints_text = !settings->json && !reports_printed(reports);

	known_warn_unmatchable(options->known);
	if (!settings->budget_ms && !options->runs)
		settings->budget_ms = MINUTE_MS;
	options->set = &settings->set;
	options->announce = found_announce;
	options->announcements = prints_text && !options->tells ? stdout : stderr;
	options->allow_unknown = reports->allow_unknown;
	options->ends = settings->budget_ms ? wall_ms() + settings->budget_ms : 0;
	if (settings->database) {
		options->database = database_begin(settings->database, options, settings->resumes);
		if (!options->database) {
			int status = was_interrupted() ? STATUS_INTERRUPTED : STATUS_UNUSABLE;

			reports_add_trouble(reports, "fuzz", status, 0);
			return gravest(status, reports_end(reports));
		}
	}
	fuzz(options, result);
	database_end(options->database);
	fuzz_add_replay_findings(options, result);
	fuzz_base_test_findings(options, result);
	/* After the last file is deleted, the page must not list it as failing. */
	result->status = gravest(
		result->status,
		found_write_index(result, options->prune_saved ? options->found : NULL));
	if (result->status == STATUS_HELD)
		unmet_add_findings(options, result,
				   options->shards == 1 ? EXTENT_SEARCH : EXTENT_SHARD);
	if (prints_text && (result->finding_count || !external_error_status()))
		print_found(options, result, NULL, settings->verbose);
	if (settings->lcov)
		result->status = gravest(result->status,
					 coverage_report_end(settings->lcov, prints_text));
	known_report_unused(options->known);
	warn_of_few_runs(settings, result);
	result->status = gravest(result->status, status_of_library(result));
	if (!reports->allow_unknown && is_incomplete(result))
		result->status = gravest(result->status, STATUS_INCONCLUSIVE);
	int found = report_found(reports, options, result);
	int status = gravest(result->status, reports_end(reports));

	if (prints_text && (result->finding_count || !external_error_status()))
		found_set_verdict(options, result,
				  found == STATUS_VIOLATED ? found : gravest(status, found),
				  result->abandoned && !result->runs);
	if (found == STATUS_HELD || found == STATUS_DEFECT || settings->findings_exit < 0)
		return gravest(status, found);
	return status == STATUS_HELD ? settings->findings_exit : status;
}

static int run_fuzz(int argc, char **argv)
{
	static struct fuzz result;
	struct settings settings = {.fuzz = {.seed = 1,
					     .limits.jobs = jobs_here(),
					     .found = "found",
					     .replay = found_print_command,
					     .shards = 1},
				    .strategy = {.mixed = true},
				    .findings_exit = -1};
	int at = 0, status = command_read_options(&fuzz_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON)
		status = read_known(settings.known, &settings.fuzz);
	if (status == STATUS_GO_ON)
		status = add_frames(&settings, argc - at, argv + at);
	if (status == STATUS_GO_ON)
		status = try_found(settings.fuzz.found);
	if (status == STATUS_GO_ON && settings.resumes && !settings.database)
		status = complain_of("--resume requires --db FILE");
	if (status == STATUS_GO_ON && settings.fuzz.only_new && settings.fuzz.fail_fast)
		status = complain_of("--only-new needs a whole search; omit --fail-fast");
	if (settings.coverage && !settings.lcov)
		settings.lcov = "coverage.info";
	if (status == STATUS_GO_ON && settings.lcov)
		status = coverage_report_begin(settings.lcov, &settings.fuzz);
	if (status == STATUS_GO_ON)
		status = watch_interrupts();
	if (status == STATUS_GO_ON)
		status = reports_begin(&settings.reports, settings.fuzz.tells + settings.json);
	if (status == STATUS_GO_ON) {
		status = search(&settings, &result);
		if (settings.json)
			found_print_json(&settings.fuzz, &result, status);
	}
	known_free(settings.fuzz.known);
	setting_list_free(&settings.set);
	return status;
}

static const char *const examples[] = {
	"ordeal fuzz raft --for 10m --junit found.xml",
	"Fuzz Raft for ten minutes and write a JUnit report.",
	"ordeal fuzz --plugin ./mine.so --runs 10000 --seed 70001",
	"Fuzz your own protocol, starting at another seed.",
	"ordeal fuzz mine.yaml --for 1h",
	"Keep the settings in mine.yaml fixed, and sample all others.",
	NULL};

static const struct flag flags[] = {
	{"protocol", "NAME",
	 "fuzz this protocol; may be repeated (default without FILE: the protocols of the "
	 "plug-ins, or all built-in protocols if no plug-in is loaded)",
	 .parse = take_protocol},
	{"for", "TIME",
	 "search for this much real time, such as 30s, 10m or 8h, after the replays of saved "
	 "findings (default: 1m, or no limit with --runs)",
	 PARSE_DURATION(budget_ms)},
	{"runs", "N", "stop after N runs, counted over all shards", .parse = take_runs},
	{"fail-fast", NULL, "stop after the first finding that is not known, and minimize it",
	 .at = offsetof(struct settings, fuzz.fail_fast)},
	{"only-new", NULL, "do not fail on a finding that the base has too",
	 .at = offsetof(struct settings, fuzz.only_new)},
	{"seed", "N", "the first seed (default: 1)", .parse = take_seed},
	JOBS_FLAG(fuzz.limits.jobs, "number of worker processes; it does not affect the runs "
				    "(default: one per available CPU)"),
	STRATEGY_FLAG(strategy),
	{"found", "DIR",
	 "save findings in this folder, and replay its earlier ones first (default: found)",
	 .at = offsetof(struct settings, fuzz.found)},
	FAIL_ON_SAVED_FLAG,
	{"prune-saved", NULL, "delete the saved findings that are fixed, with their results",
	 .at = offsetof(struct settings, fuzz.prune_saved)},
	KNOWN_FLAG,
	{"findings-exit", "N",
	 "exit with status N instead of 1 or 3 if the search worked and has findings; use 0 with a "
	 "scheduler that retries failed jobs",
	 PARSE_EXIT_STATUS(findings_exit)},
	{"bug", "NAME", "enable this planted bug, such as raft.ignores-log; may be repeated",
	 .parse = take_bug},
	SHORT_FLAGS,
	SET_FLAG(set),
	{"db", "FILE",
	 "record every run in this SQLite database, which is committed about once a second",
	 .at = offsetof(struct settings, database)},
	{"resume", NULL, "continue the search in the --db file, if the file exists",
	 .at = offsetof(struct settings, resumes)},
	{"shard", "I/N", "do only runs I, I+N, I+2N and so on, to split a search over N machines",
	 PARSE_SHARD(fuzz)},
	{"worlds", NULL, "print each run's sampled configuration as a scenario",
	 .at = offsetof(struct settings, fuzz.tells)},
	{"coverage", NULL,
	 "write code coverage to coverage.info, and list the functions that were never called; the "
	 "plug-in needs -g -O0 -fsanitize-coverage=trace-pc (clang: trace-pc,no-prune)",
	 .at = offsetof(struct settings, coverage)},
	{"lcov", "FILE", "like --coverage, but write the lcov tracefile to FILE",
	 .at = offsetof(struct settings, lcov)},
	FOUND_VERBOSE_FLAG,
	{"json", NULL, "print the totals and the findings as one JSON document instead",
	 .at = offsetof(struct settings, json)},
	LIMIT_FLAGS(fuzz.limits, ". Without this flag, fuzzing lowers the limit to 100 if the "
				 "order in which the nodes applied the operations is known, and to "
				 "5 if the run already has a violation"),
	{"shrink-budget", "N",
	 "work limit for minimizing a finding and its examples, in units of about 1 ms of CPU at "
	 "the declared costs (default: 20000, or more for a long run; less for the later findings of a short search)",
	 PARSE_WORK_BUDGET(fuzz.shrink_budget)},
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	REPORT_FLAGS,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "no findings, or only known findings"},
	{STATUS_VIOLATED, "a checker detected a violation, or a saved finding still fails"},
	{STATUS_UNUSABLE,
	 "invalid arguments, scenario or database, or a file could not be written"},
	{STATUS_INCONCLUSIVE,
	 "a run was inconclusive, a worker ran out of memory or was killed, or no run finished"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; saved findings and the database are kept"},
	{0, NULL}};

const struct command fuzz_command = {
	.name = "fuzz",
	.usage = "fuzz [PROTOCOL|FILE...] [OPTION...]",
	.summary = "test random configurations and minimize each failure",
	.what = "Each run samples a random configuration within the protocol's declared fault "
		"model: cluster size, network, disks, clocks, workload, protocol options and "
		"faults. Failures are deduplicated by finding ID, and each finding is saved as a "
		"minimized scenario.\n\n"
		"If a scenario FILE is given, its settings stay fixed and only the others are "
		"sampled, except for the number of nodes and the quorums. Keys that options set "
		"also stay fixed. Only the checkers decide "
		"whether a run fails. The file's expectations select whether the search must "
		"exercise consistency, liveness or both.\n\n"
		"With a base, each run is followed by an additional one that upgrades the nodes "
		"from "
		"that version.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_fuzz,
	.named_code = NAMED_CODE_ALL,
};
