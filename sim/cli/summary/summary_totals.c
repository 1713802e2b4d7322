/* The totals in the text summary: runs, expectations, checkers, faults and files. */
#include "sim/cli/summary/summary_parts.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/cli/summary/applicable.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/results/io/digest.h"
#include "sim/results/io/replacement.h"
#include "sim/results/plots/plots.h"

/* Says whether the runs reached the point that --until names. */
static void print_until(FILE *out, const struct campaign_options *options,
			const struct campaign *campaign)
{
	bool many = campaign->runs > 1;

	if (!options->until_text) /* A scenario's `steps` also cut a run short. */
		return;
	if (campaign->cut_short && many)
		fprintf(out, "; %" PRIu64 " cut short", campaign->cut_short);
	else if (campaign->cut_short)
		fprintf(out, "; cut short");
	if (campaign->cut_short)
		fprintf(out, " by --until %s", options->until_text);
	if (campaign->ended_before && many)
		fprintf(out, "; %" PRIu64, campaign->ended_before);
	else if (campaign->ended_before)
		fputs("; it", out);
	if (campaign->ended_before)
		fprintf(out, " ended before --until %s", options->until_text);
}

static void print_nearby(FILE *out, const struct campaign *campaign)
{
	const struct nearby_counts *nearby = &campaign->nearby;
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	if (campaign->sample.result.check.violated || campaign->died)
		fprintf(row, "%u tried, because the recorded run had no violation", nearby->runs);
	else
		fprintf(row, "%u without the finding; %u had all its faults and checks",
			nearby->runs, nearby->reached);
	if (nearby->other_violations > campaign->tolerated.known_count &&
	    nearby->other_seed != campaign->first)
		fprintf(row, "; --seed %" PRIu64 " has another violation", nearby->other_seed);
	draft_print_row(&draft, out, "nearby runs");
	if (nearby->original_runs || nearby->fresh_runs)
		print_row(out, "wider runs",
			  "%u in the configuration before minimization, %u in fresh ones",
			  nearby->original_runs, nearby->fresh_runs);
}

static void print_extent(FILE *out, const struct campaign_options *options,
			 const struct campaign *campaign)
{
	char time[DURATION_TEXT_MAX];
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	if (campaign->runs == 1)
		fprintf(row, "seed %" PRIu64, campaign->first);
	else
		fprintf(row, "%" PRIu64 ", seeds %" PRIu64 "..%" PRIu64, campaign->runs,
			campaign->first, campaign->first + campaign->runs - 1);
	if (campaign->runs < campaign->planned)
		fprintf(row, " (of %" PRIu64 ")", campaign->planned);
	fprintf(row, ": %" PRIu64 " event%s in %s of simulated time", campaign->events,
		plural(campaign->events), duration_text(campaign->simulated, time));
	if (campaign->died)
		fprintf(row, "; %" PRIu64 " died", campaign->died);
	print_until(row, options, campaign);
	draft_print_row(&draft, out, campaign->runs == 1 ? "run" : "runs");
}

void print_runs(FILE *out, const struct campaign_options *options, const struct campaign *campaign,
		bool verbose)
{
	if (verbose || campaign->died || (options->until_text && !campaign->violated))
		print_extent(out, options, campaign);
	if (campaign->nearby.runs)
		print_nearby(out, campaign);
}

enum fulfilment expectation_over_all(const struct scenario *scenario,
				     const struct campaign *campaign, unsigned i)
{
	const struct campaign_expectation *found = &campaign->expectation[i];
	enum fulfilment worst = found->judged ? found->worst : NOT_JUDGED;

	/* What no run of a hunt brought about is missing from all of them together. */
	if (judged_expectation(scenario, i).kind == EXPECT_VIOLATION && worst != MET &&
	    !campaign->out_of_memory && !campaign->cut_short &&
	    campaign->status != STATUS_INTERRUPTED)
		return UNMET;
	return worst;
}

const char *expectation_because(const struct scenario *scenario, const struct campaign *campaign,
				unsigned i, char text[BECAUSE_MAX])
{
	const struct campaign_expectation *found = &campaign->expectation[i];
	size_t size = 0;

	text[0] = '\0';
	if (expectation_over_all(scenario, campaign, i) != found->worst || !found->why[0])
		return text;
	if (found->worst == UNMET && found->first_why[0] && found->first_seed != found->seed) {
		/* The summary reproduces and traces the first of these runs. */
		snprintf(text, BECAUSE_MAX, "%s (seed %" PRIu64 "; the worst is seed %" PRIu64 ")",
			 found->first_why, found->first_seed, found->seed);
		return text;
	}
	size = (size_t)snprintf(text, BECAUSE_MAX, "%s", found->why);
	if (campaign->runs > 1 && scenario->expect[i].kind != EXPECT_BASELINE)
		snprintf(text + size, BECAUSE_MAX - size, " (%sseed %" PRIu64 ")",
			 found->badness != 0 ? "at worst, " : "", found->seed);
	return text;
}

/* The JSON value "not judged" is released, but the text says "not checked". */
static const char *outcome_text(enum fulfilment outcome)
{
	return outcome == NOT_JUDGED ? "not checked" : fulfilment_names[outcome];
}

static void print_expectation_table(FILE *out, const struct scenario *scenario,
				    const struct campaign *campaign)
{
	char text[EXPECTATION_TEXT_MAX], because[BECAUSE_MAX];

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation expect = judged_expectation(scenario, i);

		expectation_because(scenario, campaign, i, because);
		print_row(out, i ? "" : "expected", "%-34s %s%s%s", expectation_text(&expect, text),
			  outcome_text(expectation_over_all(scenario, campaign, i)),
			  because[0] ? ": " : "", because);
	}
}

void describe_expectation(const struct expectation *expect, char text[EXPECTATION_TEXT_MAX])
{
	static const char prefix[] = "holds: {of: ";
	char yaml[EXPECTATION_TEXT_MAX];
	const char *start = expectation_text(expect, yaml);
	size_t length = strlen(start);

	if (strncmp(start, prefix, strlen(prefix)) == 0) {
		start += strlen(prefix);
		length = strcspn(start, "}");
	}
	snprintf(text, EXPECTATION_TEXT_MAX, "%.*s", (int)length, start);
}

/* Gives the reason for each expectation that was not met. The verdict names the others. A scenario
 * that expects a violation never checks its other expectations, and a violation explains itself. */
static void print_expectations(FILE *out, const struct scenario *scenario,
			       const struct campaign *campaign)
{
	static const char *const labels[] = {
		[NOT_JUDGED] = "not checked", [UNSETTLED] = "inconclusive", [UNMET] = "unmet"};
	char text[EXPECTATION_TEXT_MAX], because[BECAUSE_MAX];

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation expect = judged_expectation(scenario, i);
		const enum fulfilment outcome = expectation_over_all(scenario, campaign, i);
		const bool is_shown = scenario_hunts(scenario) ? expect.kind == EXPECT_VIOLATION
							       : !campaign->violated;

		describe_expectation(&expect, text);
		expectation_because(scenario, campaign, i, because);
		if (is_shown && outcome != MET)
			print_row(out, labels[outcome], "%s%s%s", text, because[0] ? ": " : "",
				  because);
		else if (is_shown && expect.kind == EXPECT_BASELINE && because[0])
			/* Names the metrics that improved or were not compared. */
			print_row(out, "baseline", "%s", because);
	}
}

enum verdict judge_over_all(const struct campaign *campaign, unsigned judge)
{
	static const enum verdict order[] = {VIOLATED, UNKNOWN, HOLDS};

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++)
		if (campaign->verdicts[judge][order[i]])
			return order[i];
	return NOT_EXERCISED;
}

/* Prints a reason with the names that the system uses: outside C, SAW_VOTED is `voted`. */
static void print_reason(FILE *out, const struct system_traits *traits, const char *reason)
{
	for (const char *name; traits->out_of_process && (name = strstr(reason, "SAW_"));) {
		fprintf(out, "%.*s`", (int)(name - reason), reason);
		reason = name + strlen("SAW_");
		while (isupper((unsigned char)*reason) || *reason == '_')
			fputc(tolower((unsigned char)*reason++), out);
		fputc('`', out);
	}
	fputs(reason, out);
}

/* Prints one row per reason, with those checkers of `left` that have it. */
static void print_checker_reasons(FILE *out, const struct system_traits *traits, const char *label,
				  struct checker_set left, const char (*reasons)[REASON_MAX])
{
	for (unsigned first = 0; first < judge_count; first++) {
		struct text_stream draft;

		if (!checker_set_has(left, first))
			continue;
		FILE *row = text_stream_open(&draft);

		fputs(judges[first].name, row);
		for (unsigned i = first + 1; i < judge_count; i++) {
			if (!checker_set_has(left, i) || strcmp(reasons[first], reasons[i]) != 0)
				continue;
			fprintf(row, ", %s", judges[i].name);
			checker_set_remove(&left, i);
		}
		fputs(reasons[first][0] ? ": " : "", row);
		print_reason(row, traits, reasons[first]);
		draft_print_row(&draft, out, label);
		label = "";
	}
}

static void print_checker(FILE *out, const struct campaign *campaign, unsigned checker)
{
	enum verdict verdict = judge_over_all(campaign, checker);
	const uint64_t *runs = campaign->verdicts[checker];
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	fprintf(row, "%-22s %-9s %12" PRIu64 " check%s", judges[checker].name,
		verdict_names[verdict], campaign->checks[checker],
		plural(campaign->checks[checker]));
	if (verdict != HOLDS && campaign->runs > 1)
		fprintf(row, ", in %" PRIu64 " of %" PRIu64 " run%s", runs[verdict], campaign->runs,
			plural(campaign->runs));
	else if (runs[NOT_EXERCISED])
		fprintf(row, "; not exercised in %" PRIu64 " of %" PRIu64 " run%s",
			runs[NOT_EXERCISED], campaign->runs, plural(campaign->runs));
	draft_print_row(&draft, out, "");
}

/* The checkers by their verdict over all runs. */
struct checker_groups {
	struct checker_set with[VIOLATED + 1];
	unsigned count[VIOLATED + 1];
	struct checker_set inapplicable; /* These do not count as NOT_EXERCISED. */
};

static struct checker_groups group_checkers(const struct scenario *scenario,
					    const struct campaign *campaign)
{
	struct checker_groups groups = {.inapplicable = checker_set_empty()};

	for (unsigned i = 0; i < judge_count; i++) {
		const enum verdict verdict = judge_over_all(campaign, i);

		if (verdict == NOT_EXERCISED && !applicable_checker(scenario, i)) {
			checker_set_add(&groups.inapplicable, i);
			continue;
		}
		checker_set_add(&groups.with[verdict], i);
		groups.count[verdict]++;
		if (campaign->verdicts[i][UNKNOWN]) /* Even if another run violated it. */
			checker_set_add(&groups.with[UNKNOWN], i);
	}
	return groups;
}

static void print_checker_counts(FILE *out, const struct checker_groups *groups)
{
	static const enum verdict order[] = {VIOLATED, UNKNOWN, HOLDS, NOT_EXERCISED};
	const char *separator = "";
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++) {
		if (!groups->count[order[i]])
			continue;
		fprintf(row, "%s%u %s", separator, groups->count[order[i]],
			order[i] == HOLDS ? "passed" : verdict_names[order[i]]);
		separator = ", ";
	}
	draft_print_row(&draft, out, "checkers");
}

/* Without `verbose`, prints only the checkers that have not finished. */
static void print_checkers(FILE *out, const struct scenario *scenario,
			   const struct campaign *campaign, bool verbose)
{
	const struct checker_groups groups = group_checkers(scenario, campaign);
	const struct system_traits *traits = &scenario->traits;

	if (verbose)
		print_checker_counts(out, &groups);
	for (unsigned i = 0; verbose && i < judge_count; i++)
		if (judge_over_all(campaign, i) != NOT_EXERCISED)
			print_checker(out, campaign, i);
	if (verbose || !campaign->violated ||
	    (scenario_hunts(scenario) && campaign->status != STATUS_HELD))
		print_checker_reasons(out, traits, "unknown", groups.with[UNKNOWN],
				      campaign->unknown_reason);
	if (!verbose)
		return;
	print_checker_reasons(out, traits, "not exercised", groups.with[NOT_EXERCISED],
			      campaign->skip_reason);
	print_checker_reasons(out, traits, "inapplicable", groups.inapplicable,
			      campaign->skip_reason);
}

/* Prints the facts that only some protocols and runs have. */
static void print_incidents(FILE *out, const struct campaign *campaign)
{
	const struct metrics *sample = &campaign->sample.metrics;

	if (campaign->final_keys_unread)
		print_row(out, "final reads",
			  "%" PRIu64 " of %" PRIu64 " written keys could not be read",
			  campaign->final_keys_unread, campaign->final_keys);
	if (campaign->runs == 1 && sample->wrong_guesses)
		print_row(out, "heuristics",
			  "%" PRId64 " heuristic decision%s contradicted the final decision",
			  sample->wrong_guesses, plural((uint64_t)sample->wrong_guesses));
}

static void print_membership(FILE *out, const struct obligations *obligations)
{
	struct text text = {0};

	obligations_describe_requests(obligations, &text);
	if (text.size)
		print_row(out, "membership", "%s", text.bytes);
	free(text.bytes);
}

static void print_broken_guard(FILE *out, const struct campaign *campaign)
{
	struct obligation total = obligations_total(&campaign->obligations, OBLIGATION_GUARDS_HOLD);

	if (!campaign->violated && obligation_needs_action(&total))
		print_row(out, "broken guard", "seed %" PRIu64 ": %s", campaign->broken_guard_seed,
			  campaign->broken_guard);
}

static void print_faults(FILE *out, const struct scenario *scenario,
			 const struct campaign *campaign)
{
	struct text_stream draft;

	if (!scenario->fault_count && !scenario->nemesis_count &&
	    !failures_enabled(&scenario->failures))
		return;
	FILE *row = text_stream_open(&draft);

	fprintf(row, "%" PRIu64 " fired", campaign->faults_fired);
	if (campaign->faults_drawn)
		fprintf(row, " (%" PRIu64 " from a nemesis)", campaign->faults_drawn);
	if (campaign->faults_never_fired)
		fprintf(row, ", %" PRIu64 " never fired", campaign->faults_never_fired);
	draft_print_row(&draft, out, "injected");
}

/* Prints which nodes a partial heal restored, for a single run. */
static void print_heal(FILE *out, const struct scenario *scenario,
		       const struct campaign_options *options, const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX];

	if (campaign->runs > 1 || scenario->heal_mode == HEAL_ALL)
		return;
	folder_of(folder, options, campaign->latest);
	json_t *verdict = verdict_load(folder);
	const json_t *heal = json_object_get(verdict, "heal");
	const char *what = json_string_value(json_object_get(heal, "what"));

	if (what)
		print_row(out, "heal", "%s", what);
	json_decref(verdict);
}

/* Lists the failed results that another build or scenario left for this seed, or only the last. */
static void print_earlier_results(FILE *out, const char *folder, bool verbose)
{
	char *before = replacement_before(folder, 1);
	json_t *verdict;

	for (unsigned nth = 2; (verdict = verdict_load(before)); nth++) {
		const char *what = json_string_value(json_object_get(verdict, "verdict"));
		const char *build = json_string_value(json_object_get(verdict, "build"));
		char *next = replacement_before(folder, nth);

		if (what && build && (verbose || access(next, F_OK) != 0))
			print_row(out, "earlier", "%s: %s, in build %s%s%s", before, what, build,
				  strcmp(build, build_digest) != 0 ? "; this is build " : "",
				  strcmp(build, build_digest) != 0 ? build_digest : "");
		json_decref(verdict);
		free(before);
		before = next;
	}
	free(before);
}

/* Returns the names of the plots that exist in `folder`. The caller frees them. */
static char *plots_in(const struct campaign *campaign, const char *folder)
{
	char path[FOLDER_PATH_MAX + 64];
	const char *separator = "", *extension = plot_extension(0);
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	for (unsigned i = 0; i < PLOTS; i++) {
		snprintf(path, sizeof(path), "%s/%s.%s", folder, plot_names[i], extension);
		if (access(path, F_OK) != 0)
			continue;
		fprintf(row, "%s%s.%s", separator, plot_names[i], extension);
		separator = " ";
	}
	snprintf(path, sizeof(path), "%s/../tail.%s", folder, extension);
	if (separator[0] && campaign->runs > 1 && access(path, F_OK) == 0)
		fprintf(row, " ../tail.%s", extension);
	for (unsigned i = 1; separator[0] && plot_extension(i); i++)
		fprintf(row, " %s .%s%s", i == 1 ? "(also as" : "and", plot_extension(i),
			plot_extension(i + 1) ? "" : ")");
	return text_stream_close(&draft);
}

/* A failure has its own paths, so only --verbose adds these. */
void print_files(FILE *out, const struct campaign_options *options, const struct campaign *campaign,
		 enum summary_detail detail)
{
	const bool verbose = detail == SUMMARY_VERBOSE;
	char folder[FOLDER_PATH_MAX];

	if (!campaign->kept)
		return;
	folder_of(folder, options, campaign->latest);
	char *plots = plots_in(campaign, folder);

	if (verbose)
		print_unwrapped_row(out, "results", "%s%s", folder,
				    campaign->runs > 1 ? " and ../runs.csv" : "");
	else if (!campaign->violated)
		print_unwrapped_row(out, plots[0] ? "plots" : "results", "%s", folder);
	if (verbose && plots[0])
		text_row(out, "plots", plots);
	if (campaign->plots[0])
		text_row(out, "no plots", campaign->plots);
	if (options->trace && !(verbose && campaign->noted_count))
		print_unwrapped_row(out, "trace", "%s/trace.txt", folder);
	print_earlier_results(out, folder, verbose);
	free(plots);
}

void print_totals(FILE *out, const struct scenario *scenario,
		  const struct campaign_options *options, const struct campaign *campaign,
		  enum summary_detail detail)
{
	bool verbose = detail == SUMMARY_VERBOSE;

	if (verbose)
		print_expectation_table(out, scenario, campaign);
	else
		print_expectations(out, scenario, campaign);
	print_checkers(out, scenario, campaign, verbose);
	if (verbose)
		obligations_print(out, &campaign->obligations, campaign_extent(campaign));
	if (verbose || !campaign->violated)
		print_condition_rows(out, &campaign->obligations, verbose);
	print_broken_guard(out, campaign);
	if (detail == SUMMARY_FAILURES)
		return;
	/* A violation usually ends its run, so the metrics would describe only a part of it. */
	if (verbose || !campaign->violated)
		print_metrics(out, scenario, options, campaign, verbose);
	if (verbose)
		print_operations(out, campaign);
	if (verbose || !campaign->violated) {
		print_incidents(out, campaign);
		print_membership(out, &campaign->obligations);
	}
	if (verbose || (campaign->faults_never_fired && !campaign->violated))
		print_faults(out, scenario, campaign);
	if (verbose)
		print_heal(out, scenario, options, campaign);
}
