/* See run_options.h. */
#include "sim/cli/commands/run_options.h"

#include <string.h>

#include "sim/cli/args/own_code.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/results/html/viewer_page.h"
#include "sim/scenario/nodes/range.h"

static bool take_seed(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	uint64_t seed;

	if (!parse_seed(value, &seed, complaint))
		return false;
	settings->seeds_given++;
	settings->campaign.first = settings->campaign.last = seed;
	return true;
}

static bool take_seeds(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	settings->seeds_given++;
	settings->range_given |= strstr(value, "..") != NULL;
	return parse_seeds(value, &settings->campaign.first, &settings->campaign.last, complaint);
}

/* A time has a unit, and an event number has none. */
static bool take_until(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	struct campaign_options *campaign = &settings->campaign;
	unsigned long long event = 0;

	campaign->until = 0;
	if (!(parse_count(value, INT64_MAX, &event) && event > 0) &&
	    (!parse_duration(value, &campaign->until) || campaign->until <= 0)) {
		snprintf(complaint, COMPLAINT_MAX,
			 "expected a time above zero with its unit (500ms, 10s), or an event "
			 "number (317)");
		return false;
	}
	campaign->until_event = event;
	campaign->until_text = value;
	return true;
}

static bool add_node(struct settings *settings, uint64_t *nodes, const char *value,
		     char complaint[COMPLAINT_MAX])
{
	unsigned long long number = 0;
	struct endpoint_range range;

	if (!strcmp(value, "all")) {
		*nodes = UINT64_MAX;
		return true;
	}
	/* Unlike a scenario, a flag accepts a number with leading zeros. */
	if (value[0] == 'n' && parse_count(value + 1, PROCESSES_MAX, &number) && number) {
		range.first = range.last = (endpoint_t)(number - 1);
	} else if (range_parse(value, &range) || range.last >= CLIENT_FIRST) {
		snprintf(complaint, COMPLAINT_MAX,
			 "expected a node from n1 to n%d, a range such as n1..n3, or all",
			 PROCESSES_MAX);
		return false;
	}
	*nodes |= first_bits(range.last - range.first + 1u) << range.first;
	if (range.last >= settings->inspected)
		settings->inspected = range.last + 1u;
	return true;
}

static bool take_inspect(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	return add_node(settings, &settings->campaign.inspect, value, complaint);
}

static bool take_core(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	return add_node(settings, &settings->campaign.cores, value, complaint);
}

static bool take_gdb(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	settings->gdb = parse_count(value, UINT32_MAX, &settings->gdb_event);
	if (!settings->gdb)
		snprintf(complaint, COMPLAINT_MAX, "expected an event number, such as 317");
	return settings->gdb;
}

static bool take_trace_events(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	unsigned long long first, last;

	if (!parse_range(value, &first, &last)) {
		snprintf(complaint, COMPLAINT_MAX,
			 "expected a range A..B of event numbers, such as 100..250");
		return false;
	}
	settings->campaign.trace = true;
	settings->campaign.trace_first = first;
	settings->campaign.trace_end = last + 1;
	return true;
}

const struct flag run_flags[] = {
	{"seeds", "A..B", "run seeds A to B inclusive (default: the scenario's `seeds`)",
	 .parse = take_seeds},
	{"seed", "N", "run only seed N", .parse = take_seed},
	{"for", "TIME",
	 "run consecutive seeds for this wall-clock time (30s, 10m, 8h), divided among the "
	 "scenarios. With --seed N, start at seed N. When the time is up, unfinished runs are "
	 "discarded, but a run that is writing its results gets 10 s more",
	 PARSE_DURATION(budget_ms)},
	{"fail-fast", NULL,
	 "skip a scenario's remaining seeds after a violation or an unmet expectation",
	 .at = offsetof(struct settings, campaign.stop_on_violation)},
	{"stop-on-violation", NULL, "the same as --fail-fast",
	 .at = offsetof(struct settings, campaign.stop_on_violation)},
	JOBS_FLAG(campaign.limits.jobs, JOBS_HELP),
	{"until", "TIME|EVENT",
	 "stop each run at a simulated time (500ms, 10s) or after an event number from the trace. "
	 "Expectations that need a complete run are not checked",
	 .parse = take_until},
	{"inspect", "n2|all",
	 "print the state of a node when the run stops: its inspectors, values, log, cells, timers "
	 "and pending messages, and the stack traces of a server (this needs gdb); may be repeated",
	 .parse = take_inspect},
	{"core", "n2|all",
	 "write a core file of each process of a server's node when the run stops; may be repeated",
	 .parse = take_core},
	{"gdb", "EVENT",
	 "run the first seed, and stop in gdb in the handler of this event; writes no results",
	 .parse = take_gdb},
	SHORT_FLAGS,
	SET_FLAG(set),
	{"known", "FILE",
	 "count the runs that fail with a finding listed in FILE, but do not fail on them. A "
	 "regression test still fails with its own finding, except in a wider run",
	 .at = offsetof(struct settings, known_path)},
	{"bug", "NAME", "enable a planted bug, such as raft.ignores-log; may be repeated",
	 PARSE_BUG(bugs)},
	{"no-bugs", NULL,
	 "disable the scenario's planted bugs; if it has a `bugs` list, expect `safe` instead of a "
	 "violation",
	 .at = offsetof(struct settings, bugs_off)},
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	LIMIT_FLAGS(campaign.limits, ""),
	{"save-baseline", NULL,
	 "save the median of each metric in a file beside the scenario. "
	 "`expect: [baseline: {within: 5%}]` compares later runs against that file",
	 .at = offsetof(struct settings, save)},
	{"trace", NULL,
	 "write trace.txt and trace.jsonl into each result directory (a violation always gets "
	 "them, up to a size limit)",
	 .at = offsetof(struct settings, campaign.trace)},
	{"trace-events", "A..B", "like --trace, but trace.jsonl has only events A to B",
	 .parse = take_trace_events},
	{"viewer", NULL,
	 "like --trace, and also write the viewer page of the first failed run, or else of the "
	 "first run",
	 .at = offsetof(struct settings, viewer)},
	{"out", "DIR", "write the results into DIR (default: out)",
	 .at = offsetof(struct settings, campaign.out)},
	WIDTH_FLAG(campaign.column),
	PLOT_FORMATS_FLAG,
	{"no-plots", NULL, "skip the plots; `ordeal report` can create them later",
	 .at = offsetof(struct settings, plots_off)},
	{"verbose", NULL,
	 "also print the setup, the full story of a violation, every expectation, every checker, "
	 "and counts of operations and faults",
	 .at = offsetof(struct settings, verbose)},
	{"quiet", NULL, "print only the scenarios that did not pass",
	 .at = offsetof(struct settings, quiet)},
	{"json", NULL,
	 "print one JSON document instead of the summaries. It has each scenario's verdict, "
	 "measurements, expectations and checkers, and the commands that reproduce its failures",
	 .at = offsetof(struct settings, json)},
	REPORT_FLAGS,
	{.name = NULL},
};

struct settings run_options_default(void)
{
	return (struct settings){.campaign = {.out = "out", .limits.jobs = jobs_here()}};
}

int run_options_check(const struct settings *settings)
{
	if (settings->seeds_given > 1)
		return complain_of("the seeds are given more than once; accepted: one --seed N, or "
				   "one --seeds A..B");
	if (settings->range_given && settings->budget_ms)
		return complain_of("--for cannot be combined with --seeds; use --seed N to set the "
				   "first seed");
	if (settings->bugs_off && settings->bugs.count)
		return complain_of("--no-bugs cannot be combined with --bug");
	if (settings->gdb && (settings->range_given || settings->budget_ms || settings->save ||
			      settings->json || settings->campaign.until_text))
		return complain_of("--gdb cannot be combined with --seeds, --for, --until, --json "
				   "or --save-baseline");
	if (settings->viewer && !viewer_is_included())
		return complain_of(VIEWER_LEFT_OUT);
	if (settings->quiet && settings->verbose)
		return complain_of("--quiet cannot be combined with --verbose");
	if (settings->save &&
	    (settings->seeds_given || settings->budget_ms || settings->bugs.count ||
	     settings->bugs_off || settings->campaign.until_text || settings->set.count ||
	     short_options_any(&settings->shorts)))
		return complain_of(
			"--save-baseline cannot be combined with --seed, --seeds, --for, "
			"--until, --bug, --no-bugs or --set, or with an option such as --nodes");
	return STATUS_GO_ON;
}
