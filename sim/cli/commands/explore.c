/* `ordeal explore`: checks every execution of a small cluster. */
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/bugs.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/explore_target.h"
#include "sim/cli/print/explored.h"
#include "sim/results/html/viewer_page.h"
#include "sim/scenario/directory.h"
#include "sim/search/campaign.h"
#include "sim/search/workers/progress.h"

enum { MINUTE_MS = 60000, NAMED_TIMERS_MAX = BOUND_COUNT - BOUND_TIMER, FILE_NAME_ROOM = 256 };
#define DEFAULT_MEMORY ((size_t)4000000000)

struct settings {
	struct explore_options explore;
	const char *protocol, *found;
	struct bug_list bugs;
	struct setting_list set;
	struct short_options shorts;
	/* The arguments of --timeouts NAME=N. They are resolved after the protocol is known. */
	const char *timers[NAMED_TIMERS_MAX];
	unsigned timer_count;
	bool total_timeouts, has_requests, json, verbose;
	int64_t budget_ms;
	struct reports reports;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool parse_bound(const char *value, unsigned most, bool may_be_unlimited, uint8_t *bound,
			char complaint[COMPLAINT_MAX])
{
	unsigned long long count = BOUND_UNLIMITED;

	if (!(may_be_unlimited && !strcmp(value, "unlimited")) &&
	    !parse_count(value, most, &count)) {
		snprintf(complaint, COMPLAINT_MAX, "invalid bound \"%.100s\"; accepted: 0 to %u%s",
			 value, most, may_be_unlimited ? ", or unlimited" : "");
		return false;
	}
	*bound = (uint8_t)count;
	return true;
}

static uint8_t *given_bound(struct settings *settings, enum explore_bound bound)
{
	settings->explore.has_bounds = true;
	return &settings->explore.bounds.of[bound];
}

static bool take_requests(void *settings, const char *value, char complaint[COMPLAINT_MAX])
{
	((struct settings *)settings)->has_requests = true;
	return parse_bound(value, EXPLORE_REQUESTS_MAX, false,
			   given_bound(settings, BOUND_REQUESTS), complaint);
}

static bool take_crashes(void *settings, const char *value, char complaint[COMPLAINT_MAX])
{
	return parse_bound(value, BOUND_MAX, false, given_bound(settings, BOUND_CRASHES),
			   complaint);
}

static bool take_delays(void *settings, const char *value, char complaint[COMPLAINT_MAX])
{
	return parse_bound(value, BOUND_MAX, false, given_bound(settings, BOUND_DELAYS), complaint);
}

static bool take_timeouts(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	uint8_t *total = given_bound(settings, BOUND_TIMEOUTS);
	const char *equals = strrchr(value, '=');

	settings->total_timeouts |= !equals;
	if (!equals)
		return parse_bound(value, BOUND_MAX, true, total, complaint);
	if (settings->timer_count == NAMED_TIMERS_MAX) {
		snprintf(complaint, COMPLAINT_MAX, "too many timers; accepted: at most %d",
			 NAMED_TIMERS_MAX);
		return false;
	}
	settings->timers[settings->timer_count++] = value;
	return parse_bound(equals + 1, BOUND_MAX, true, &(uint8_t){0}, complaint);
}

static bool take_without(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	unsigned *reductions = &((struct settings *)context)->explore.reductions;
	unsigned named = strcmp(value, "all") != 0 ? 0 : REDUCE_ALL;

	for (unsigned i = 0; i < REDUCTIONS; i++)
		named |= strcmp(value, explore_reduction_names[i]) != 0 ? 0 : 1U << i;
	*reductions &= ~named;
	if (!named)
		snprintf(complaint, COMPLAINT_MAX,
			 "unknown reduction \"%.100s\"; accepted: memoize, subsume, stale, "
			 "symmetry, all",
			 value);
	return named != 0;
}

static bool take_states(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	unsigned long long count = 0;

	if (!parse_count(value, INT64_MAX, &count) || !count) {
		snprintf(complaint, COMPLAINT_MAX, "invalid number \"%.100s\"; accepted: 1 or more",
			 value);
		return false;
	}
	((struct settings *)context)->explore.states_max = count;
	return true;
}

/* Sets the bounds of the timer types. Without a total, the types that are not named get 0. */
static int resolve_timers(struct settings *settings, const struct protocol *protocol)
{
	uint8_t *bounds = settings->explore.bounds.of;
	bool named_only = settings->timer_count && !settings->total_timeouts;
	const char *names[NAMED_TIMERS_MAX];
	char name[COMPLAINT_MAX];
	size_t count = 0;

	for (; count < NAMED_TIMERS_MAX && protocol->timers && protocol->timers[count].name;
	     count++)
		names[count] = protocol->timers[count].name;
	memset(bounds + BOUND_TIMER, named_only ? 0 : BOUND_UNLIMITED, NAMED_TIMERS_MAX);
	if (named_only)
		bounds[BOUND_TIMEOUTS] = BOUND_UNLIMITED;
	if (named_only && count == NAMED_TIMERS_MAX && protocol->timers[count].name)
		return complain_of(
			"--timeouts: %s has more than %d timer types, so it needs a total too",
			protocol->name, NAMED_TIMERS_MAX);
	for (unsigned i = 0; i < settings->timer_count; i++) {
		const char *equals = strrchr(settings->timers[i], '=');
		size_t type = 0;

		snprintf(name, sizeof(name), "%.*s", (int)(equals - settings->timers[i]),
			 settings->timers[i]);
		while (type < count && strcmp(names[type], name) != 0)
			type++;
		if (type == count)
			return complain_unknown("timer", name, names, count);
		parse_bound(equals + 1, BOUND_MAX, true, &bounds[BOUND_TIMER + type], name);
	}
	return STATUS_GO_ON;
}

/* ---- The counterexample ---------------------------------------------------------------------- */

struct saved {
	char name[FILE_NAME_ROOM], file[FOLDER_PATH_MAX], folder[FOLDER_PATH_MAX];
	char viewer[FOLDER_PATH_MAX + sizeof(VIEWER_FILE)];
};

/* Runs the saved scenario with a trace, into the folder of the same name. */
static int write_results(const struct settings *settings, uint64_t seed, struct saved *saved)
{
	struct complaints complaints = {0};
	struct scenario *scenario = scenario_read(saved->file, &complaints);
	struct campaign *campaign = array_new(1, sizeof(*campaign));
	struct text_stream stream;

	shell_run(text_stream_open(&stream), saved->file);
	char *command = text_stream_close(&stream);

	if (scenario)
		campaign_run(scenario,
			     &(struct campaign_options){.first = seed,
							.last = seed,
							.trace = true,
							.out = settings->found,
							.place = saved->name,
							.replay = command,
							.program = "ordeal"},
			     campaign);
	const bool has_error = campaign->status == STATUS_UNUSABLE ||
			       campaign->status == STATUS_DEFECT;
	int status = has_error ? campaign->status : STATUS_HELD;

	snprintf(saved->folder, sizeof(saved->folder), "%s/%s/seed-%" PRIu64, settings->found,
		 saved->name, seed);
	snprintf(saved->viewer, sizeof(saved->viewer), "%s/" VIEWER_FILE, saved->folder);
	scenario_free(scenario);
	free(campaign);
	free(command);
	return status;
}

/* The name contains a hash of the text, so it never replaces another counterexample. */
static int save(const struct settings *settings, struct explored *explored, struct saved *saved)
{
	const struct exploration *result = explored->result;
	struct folder place;

	snprintf(saved->name, sizeof(saved->name), "%s-%s-%s-%08x", result->finding.protocol,
		 result->finding.checker,
		 result->verdict == EXPLORE_VIOLATED ? "explored" : "unconfirmed",
		 (unsigned)finding_hash(result->scenario));
	snprintf(saved->file, sizeof(saved->file), "%s%s/%s.yaml",
		 settings->found[0] == '-' ? "./" : "", settings->found, saved->name);
	FILE *file = result_file_begin(&place, saved->file);

	if (file)
		scenario_text_save(file, result->scenario, NULL);
	if (!file || !file_commit(&place, file)) {
		complain_of("%s; printing the scenario instead:", place.error);
		fputs(result->scenario, stderr);
		return STATUS_UNUSABLE;
	}
	int status = write_results(settings, result->seed, saved);

	explored->file = saved->file;
	explored->folder = saved->folder;
	explored->viewer = access(saved->viewer, F_OK) == 0 ? saved->viewer : NULL;
	return status;
}

/* ---- The command ----------------------------------------------------------------------------- */

struct progress_line {
	struct progress progress;
	const struct protocol *protocol;
	int64_t ends;
	struct text bounds;
};

static void show_progress(void *context, const struct explore_bounds *bounds, uint64_t states)
{
	struct progress_line *line = context;

	line->bounds.size = 0;
	explore_bounds_text(line->protocol, bounds, &line->bounds);
	progress_show(&line->progress, line->bounds.bytes, states, 0, line->ends);
}

static void explore_with_progress(const struct scenario *scenario, struct settings *settings,
				  struct exploration *result)
{
	struct explore_options options = settings->explore;

	if (!settings->budget_ms && !options.has_bounds && !options.states_max)
		settings->budget_ms = MINUTE_MS;
	options.ends = settings->budget_ms ? wall_ms() + settings->budget_ms : 0;
	struct progress_line line = {.protocol = scenario->groups[0].protocol,
				     .ends = options.ends};

	options.progress = show_progress;
	options.progress_context = &line;
	progress_begin(&line.progress);
	line.progress.unit = "state";
	line.progress.logs = true;
	explore(scenario, &options, result);
	progress_end(&line.progress);
	free(line.bounds.bytes);
}

static int report(struct settings *settings, struct explored *explored)
{
	enum explore_verdict verdict = explored->result->verdict;
	struct saved saved;
	int status = explored->result->scenario ? save(settings, explored, &saved) : STATUS_HELD;

	if (settings->json)
		explored_print_json(stdout, explored);
	else if (!reports_printed(&settings->reports))
		explored_print(stdout, explored, settings->reports.allow_unknown);
	explored_report(&settings->reports, explored);
	explored->file = explored->folder = explored->viewer = NULL;
	if (!file_flush(stdout))
		status = complain_of("cannot write to the standard output");
	if (verdict == EXPLORE_INCONCLUSIVE && !settings->reports.allow_unknown)
		return gravest(status, STATUS_INCONCLUSIVE);
	if (verdict == EXPLORE_INTERRUPTED)
		return STATUS_INTERRUPTED;
	return gravest(status, verdict == EXPLORE_VIOLATED ? STATUS_VIOLATED : STATUS_HELD);
}

static int explore_scenario(struct settings *settings, struct scenario *scenario,
			    const struct text *ignored)
{
	const struct protocol *protocol = scenario->groups[scenario->workload.group].protocol;
	int status = bug_list_enable(&settings->bugs, scenario);

	if (status == STATUS_GO_ON)
		status = resolve_timers(settings, protocol);
	if (status == STATUS_GO_ON)
		status = reports_begin(&settings->reports, settings->json);
	if (status != STATUS_GO_ON)
		return status;
	struct exploration *result = array_new(1, sizeof(*result));

	if (ignored->size)
		complain_of("warning: exploration ignores %s", ignored->bytes);
	if (settings->explore.has_bounds && !settings->has_requests)
		complain_of("warning: an omitted bound is 0, so no client sends a request; add "
			    "--requests 1");
	explore_with_progress(scenario, settings, result);
	struct explored explored = {.scenario = scenario,
				    .result = result,
				    .cpu_seconds = (double)clock() / CLOCKS_PER_SEC,
				    .verbose = settings->verbose};

	if (result->verdict == EXPLORE_REFUSED) {
		status = complain_of("cannot explore %s: %s; `ordeal fuzz` can test it",
				     protocol->name, result->reason);
		reports_add_trouble(&settings->reports, protocol->name, status, 0);
	} else {
		status = report(settings, &explored);
	}
	exploration_free(result);
	free(result);
	return gravest(status, reports_end(&settings->reports));
}

/* Returns 4 GB, or half of the machine's memory if that is less. */
static size_t default_memory(void)
{
	long pages = sysconf(_SC_PHYS_PAGES), page = sysconf(_SC_PAGESIZE);
	size_t half = pages > 0 && page > 0 ? (size_t)pages / 2 * (size_t)page : DEFAULT_MEMORY;

	return half < DEFAULT_MEMORY ? half : DEFAULT_MEMORY;
}

static int run_explore(int argc, char **argv)
{
	struct settings settings = {
		.explore = {.reductions = REDUCE_ALL, .memory_max = default_memory()},
		.found = "found"};
	int at = 0, status = command_read_options(&explore_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && argc - at > (settings.protocol ? 0 : 1))
		status = complain_of(
			"explore takes one scenario or one --protocol; see: ordeal help "
			"explore");
	if (status == STATUS_GO_ON && settings.protocol &&
	    !protocol_argument_check_flag(settings.protocol))
		status = STATUS_UNUSABLE;
	if (status == STATUS_GO_ON && at < argc && protocol_argument_find(argv[at]))
		settings.protocol = argv[at++];
	if (status == STATUS_GO_ON)
		status = experiment_add_settings(
			(struct experiment_request){NULL, .shorts = &settings.shorts},
			&settings.set);
	if (status == STATUS_GO_ON && strlen(settings.found) > FOLDER_PATH_MAX - 2 * FILE_NAME_ROOM)
		status = complain_of("--found: the name is too long; accepted: at most %d bytes",
				     FOLDER_PATH_MAX - 2 * FILE_NAME_ROOM);
	if (status == STATUS_GO_ON)
		status = watch_interrupts();
	if (status == STATUS_GO_ON) {
		struct text ignored = {0};
		struct scenario *scenario =
			at < argc ? explore_file(argv[at], &settings.set, &ignored)
				  : explore_target(settings.protocol, &settings.set, &ignored);

		status = scenario && own_code_check(scenario)
				 ? explore_scenario(&settings, scenario, &ignored)
				 : STATUS_UNUSABLE;
		free(ignored.bytes);
		scenario_free(scenario);
	}
	setting_list_free(&settings.set);
	return status;
}

static const char *const examples[] = {
	"ordeal explore synod --for 10s",
	"Raise the bounds for ten seconds, and print the largest that were completed.",
	"ordeal explore raft --requests 1 --timeouts election=2",
	"Check every execution with one request and two elections.",
	"ordeal explore raft --bug raft.step-down-clears-vote",
	"Find a shortest counterexample, and save it as a scenario.",
	"ordeal explore --plugin ./protocol.so --nodes 2",
	"Explore two nodes of a plug-in's protocol.",
	NULL};

static const struct flag flags[] = {
	{"protocol", "NAME",
	 "explore three nodes of this protocol (default: the protocol of the plug-in)",
	 PARSE_TEXT(protocol)},
	{"requests", "N", "bound on the clients' operations and retries, at most 8",
	 .parse = take_requests},
	{"timeouts", "[TIMER=]N",
	 "bound on the timers that fire, or on those of one type; at most 14, or `unlimited`; may "
	 "be repeated. Without a total, only the named types fire",
	 .parse = take_timeouts},
	{"crashes", "N", "bound on crashes; a crashed node may stay down or restart",
	 .parse = take_crashes},
	{"delays", "N",
	 "bound on postponed fsyncs, inputs that a node handles during one, and lost responses to "
	 "clients",
	 .parse = take_delays},
	{"for", "TIME",
	 "stop after this much real time (default: 1m, or no limit with bounds or --states)",
	 PARSE_DURATION(budget_ms)},
	{"states", "N", "stop after about N states; the result is the same on every machine",
	 .parse = take_states},
	{"memory", "SIZE",
	 "limit the memory for states (default: 4GB, at most half of the machine's)",
	 PARSE_SIZE(explore.memory_max)},
	{"without", "REDUCTION",
	 "turn off a reduction: `memoize`, `subsume`, `stale`, `symmetry` or `all`; may be "
	 "repeated",
	 .parse = take_without},
	{"any-drift", NULL,
	 "explore a protocol although its fault model limits clock drift, because its safety with "
	 "these options does not depend on time",
	 .at = offsetof(struct settings, explore.any_drift)},
	{"bug", "NAME", "enable this planted bug, such as synod.reuses-ballot; may be repeated",
	 PARSE_BUG(bugs)},
	SHORT_OPTION_NODES(SHORT_FLAG),
	SET_FLAG(set),
	{"found", "DIR", "save a counterexample in this directory (default: found)",
	 .at = offsetof(struct settings, found)},
	{"json", NULL, "print the result as JSON", .at = offsetof(struct settings, json)},
	{"verbose", NULL, "list all completed bounds and unreachable points, and more counts",
	 .at = offsetof(struct settings, verbose)},
	REPORT_FLAGS,
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "no violation within the printed bounds"},
	{STATUS_VIOLATED, "a violation was found and confirmed"},
	{STATUS_UNUSABLE,
	 "invalid arguments or scenario, a protocol that cannot be explored, or the "
	 "output could not be written"},
	{STATUS_INCONCLUSIVE, "a limit was reached before any bounds were complete, or a "
			      "counterexample was not confirmed"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted"},
	{0, NULL}};

const struct command explore_command = {
	.name = "explore",
	.usage = "explore [PROTOCOL|FILE] [OPTION...]",
	.summary = "check every execution of a small cluster",
	.what = "Runs a protocol's handlers in every order, with every loss and duplication of "
		"messages, and checks the safety invariants in each state. Bounds limit the number "
		"of requests, timeouts, crashes and delays in one execution. If any bound is "
		"given, the others are 0. If none is, Ordeal raises them step by step, and prints "
		"the largest that it completed.\n\n"
		"Of a scenario, only the cluster, the planted bugs, the kinds of operations and "
		"the disk's crash mode count. A counterexample is saved as a scenario after an "
		"ordinary run has confirmed it.\n\n" RUNS_CODE_HELP,
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_explore,
	.named_code = NAMED_CODE_PLUGINS,
};
