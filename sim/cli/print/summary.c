/*
 * The text summary of a campaign: the verdict, each failure with the command that reproduces it,
 * and then the totals over all runs.
 */
#include "sim/cli/print/summary.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/program_errors.h"
#include "sim/external/external.h"
#include "sim/results/formats/stall.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/digest.h"

/* The values of the totals start at VALUE_COLUMN. The rest of a long trace line is indented. */
enum { INSPECT_LINE_MAX = 512, VALUE_COLUMN = 17, DETAIL_INDENT = 4, TRACE_INDENT = 12 };

void folder_of(char folder[FOLDER_PATH_MAX], const struct campaign_options *options, uint64_t seed)
{
	snprintf(folder, FOLDER_PATH_MAX, "%s/%s/seed-%" PRIu64, options->out, options->place,
		 seed);
}

char *again_text(const struct campaign_options *options, uint64_t seed)
{
	char *text;

	if (asprintf(&text, "%s%s --seed %" PRIu64, options->program,
		     options->replay + strlen("ordeal"), seed) < 0)
		out_of_memory();
	return text;
}

bool summary_counts_from_zero(const struct scenario *scenario)
{
	return external_machine_model(scenario->groups[0].protocol).numbered_from_zero;
}

static json_t *verdict_of(const char *folder)
{
	char path[FOLDER_BEFORE_MAX + 16];

	snprintf(path, sizeof(path), "%s/verdict.json", folder);
	return json_load_file(path, 0, NULL);
}

/* ---- Layout ---------------------------------------------------------------------------------- */

/* Text that is collected before it is wrapped. */
struct draft {
	FILE *out;
	char *text;
	size_t size;
};

static FILE *draft_begin(struct draft *draft)
{
	*draft = (struct draft){NULL, NULL, 0};
	draft->out = memory_checked(open_memstream(&draft->text, &draft->size));
	return draft->out;
}

/* Returns the text, which the caller frees. */
static char *draft_end(struct draft *draft)
{
	if (fclose(draft->out) != 0)
		out_of_memory();
	return draft->text;
}

/* Prints each line of the draft, wrapped with `indent`, and frees the draft. */
static void draft_print(struct draft *draft, FILE *out, unsigned indent)
{
	char *text = draft_end(draft), *rest = text;

	while (rest && *rest)
		text_wrap(out, 0, indent, strsep(&rest, "\n"));
	free(text);
}

/* Prints the draft with the program's names for the nodes, and frees it. */
static void draft_print_translated(struct draft *draft, FILE *out, bool from_zero)
{
	char *text = draft_end(draft), *translated = node_names_translate(text, from_zero);

	fputs(translated, out);
	free(translated);
	free(text);
}

/* Prints one of the totals. An empty label continues the previous one. */
static void print_row(FILE *out, const char *label, const char *format, ...) printf_like(3, 4);
static void print_row(FILE *out, const char *label, const char *format, ...)
{
	va_list arguments;
	char *value;

	va_start(arguments, format);
	if (vasprintf(&value, format, arguments) < 0)
		out_of_memory();
	va_end(arguments);
	fprintf(out, "  %-*s", VALUE_COLUMN - 2, label);
	text_wrap(out, VALUE_COLUMN, VALUE_COLUMN + 2, value);
	free(value);
}

/* Prints the draft as a row unless it is empty, and frees it. */
static void draft_print_row(struct draft *draft, FILE *out, const char *label)
{
	char *text = draft_end(draft);

	if (text[0])
		print_row(out, label, "%s", text);
	free(text);
}

/* ---- Failures -------------------------------------------------------------------------------- */

static void print_values(FILE *out, const json_t *facts)
{
	for (size_t i = 0; i < json_array_size(facts); i++) {
		const json_t *fact = json_array_get(facts, i);
		const char *value = json_string_value(json_object_get(fact, "value"));

		if (value)
			fprintf(out, "    value of %s in event %lld: %s\n",
				json_string_value(json_object_get(fact, "process")),
				(long long)json_integer_value(json_object_get(fact, "event")),
				value);
	}
}

/* Prints the stalled operations, the values and the trace lines that the run's verdict.json holds.
 */
static void print_events(FILE *out, const char *folder, bool violated, bool from_zero)
{
	json_t *verdict = verdict_of(folder);
	const json_t *lines = json_object_get(json_object_get(verdict, "violation"), "led_to");
	const json_t *stall = json_object_get(verdict, "stall");
	const json_t *violation = json_object_get(verdict, "violation");
	struct draft draft, part;
	FILE *events = draft_begin(&draft), *named = draft_begin(&part);

	if (stall)
		stall_print(named, stall);
	if (violated)
		print_values(named, json_object_get(violation, "facts"));
	draft_print_translated(&part, events, from_zero);
	if (violated && json_array_size(lines))
		fprintf(events, "    %s:\n",
			json_object_get(stall, "unanswered")
				? "messages of the unanswered operation"
			: stall ? "last messages between the nodes"
				: "events that led to it");
	named = draft_begin(&part);
	for (size_t i = 0; violated && i < json_array_size(lines); i++)
		fprintf(named, "    | %s\n", json_string_value(json_array_get(lines, i)));
	draft_print_translated(&part, events, from_zero);
	draft_print(&draft, out, TRACE_INDENT);
	json_decref(verdict);
}

static void print_program_errors(FILE *out, const struct campaign_options *options,
				 const struct noted *noted, bool from_zero)
{
	char folder[FOLDER_PATH_MAX];
	struct draft draft;

	folder_of(folder, options, noted->seed);
	program_errors_print(draft_begin(&draft), folder, from_zero);
	draft_print(&draft, out, TRACE_INDENT);
}

static void print_trace_limit(FILE *out, const char *folder)
{
	json_t *verdict = verdict_of(folder);
	const json_t *spans = json_object_get(verdict, "trace_events");
	struct draft draft;
	FILE *line = draft_begin(&draft);

	if (spans) {
		fputs("    partial trace: the run is too long, so the trace and the viewer keep ",
		      line);
		trace_plan_print(spans, line);
		fputs(". For all events, add --trace to the command that reproduces the run.",
		      line);
		draft_print(&draft, out, TRACE_INDENT);
	} else {
		free(draft_end(&draft));
	}
	json_decref(verdict);
}

static void print_evidence(FILE *out, const struct campaign_options *options,
			   const struct noted *noted, bool from_zero)
{
	const struct check_result *check = &noted->record.result.check;
	char folder[FOLDER_PATH_MAX], path[FOLDER_PATH_MAX + 32];

	folder_of(folder, options, noted->seed);
	print_events(out, folder, check->violated, from_zero);
	if (from_zero)
		fputs("    names: the program's n0 is n1 in the scenario, the viewer and JSON files\n", out);
	snprintf(path, sizeof(path), "%s/" VIEWER_FILE, folder);
	if (access(path, F_OK) == 0)
		fprintf(out, "    viewer: %s\n", path);
	snprintf(path, sizeof(path), "%s/" EXTERNAL_OUTPUT_FILE, folder);
	if (access(path, F_OK) == 0)
		fprintf(out, "    program output: %s\n", path);
	if (check->violated)
		fprintf(out, "    trace: %s/trace.txt\n", folder);
	print_trace_limit(out, folder);
	if (!check->violated || check->first.judge != JUDGE_LINEARIZABILITY)
		return;
	snprintf(path, sizeof(path), "%s/history.jsonl", folder);
	fprintf(out, "    explain: %s check", options->program);
	shell_word(out, path);
	fputc('\n', out);
}

/* Prints the other seeds with the same failure: "same result: seeds 3, 8, 9 and 31 more". */
static void print_alike(FILE *out, const struct campaign *campaign, unsigned first)
{
	uint64_t more = campaign->noted[first].alike - 1;
	const char *before = more == 1 ? "seed " : "seeds ";
	struct draft draft;

	if (!more)
		return;
	FILE *line = draft_begin(&draft);

	fputs("    same result: ", line);
	for (unsigned i = first + 1; i < campaign->noted_count; i++) {
		if (campaign->noted[i].first != first)
			continue;
		fprintf(line, "%s%" PRIu64, before, campaign->noted[i].seed);
		before = ", ";
		more--;
	}
	if (more && before[0] == ',')
		fprintf(line, " and %" PRIu64 " more", more);
	else if (more)
		fprintf(line, "%" PRIu64 " more seed%s", more, plural(more));
	draft_print(&draft, out, DETAIL_INDENT + 2);
}

static void print_cause(FILE *out, const struct scenario *scenario, const struct noted *noted)
{
	const struct check_result *check = &noted->record.result.check;
	const char *verdict = record_verdict(scenario, &noted->record);
	char *reason = node_names_translate(record_reason(scenario, &noted->record),
					    summary_counts_from_zero(scenario));
	int column = fprintf(out, "  seed %" PRIu64 " ", noted->seed);

	if (check->violated) {
		fprintf(out, "violated %s:\n%*s", judges[check->first.judge].name, DETAIL_INDENT,
			"");
		column = DETAIL_INDENT;
	} else if (strcmp(verdict, "unknown") == 0) {
		column += fprintf(out, "inconclusive: ");
	} else {
		column += fprintf(out, "missed an expectation: ");
	}
	text_wrap(out, (unsigned)column, DETAIL_INDENT, reason);
	free(reason);
}

static void print_failure(FILE *out, const struct scenario *scenario,
			  const struct campaign_options *options, const struct noted *noted)
{
	char *command = again_text(options, noted->seed);
	struct finding_key finding;

	print_cause(out, scenario, noted);
	fprintf(out, "    reproduce: %s\n", command);
	free(command);
	verdict_finding(scenario, &noted->record.result, &finding);
	if (finding.id[0])
		fprintf(out, "    finding: %s\n", finding.id);
}

/* Prints each distinct failure once. Only the first violation comes with its events. */
static void print_failures(FILE *out, const struct scenario *scenario,
			   const struct campaign_options *options, const struct campaign *campaign)
{
	uint64_t all = campaign->violated + campaign->unmet + campaign->unknown, printed = 0;
	bool explained = false;

	for (unsigned i = 0; i < campaign->noted_count; i++) {
		const struct noted *noted = &campaign->noted[i];
		bool violated = noted->record.result.check.violated;

		if (noted->first != i)
			continue;
		print_failure(out, scenario, options, noted);
		print_alike(out, campaign, i);
		if (noted->kept)
			print_program_errors(out, options, noted,
					     summary_counts_from_zero(scenario));
		if (noted->kept && !(violated && explained))
			print_evidence(out, options, noted, summary_counts_from_zero(scenario));
		explained |= violated;
		printed += noted->alike;
	}
	if (!scenario_hunts(scenario) && all > printed)
		fprintf(out, "  %" PRIu64 " more run%s did not pass; see runs.csv\n", all - printed,
			plural(all - printed));
}

/* Of the run whose folder is worth opening first. */
static void print_inspection(FILE *out, const struct campaign_options *options,
			     const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX], path[FOLDER_PATH_MAX + 16], line[INSPECT_LINE_MAX];

	folder_of(folder, options, campaign->latest);
	snprintf(path, sizeof(path), "%s/" INSPECT_FILE, folder);
	FILE *file = fopen(path, "re");
	struct draft draft;
	FILE *state = draft_begin(&draft);

	fprintf(state, "\n  seed %" PRIu64 ":\n", campaign->latest);
	while (file && fgets(line, sizeof(line), file))
		fprintf(state, line[0] == '\n' ? "%s" : "  %s", line);
	if (file)
		fclose(file);
	draft_print(&draft, out, TRACE_INDENT);
}

/* ---- Totals ---------------------------------------------------------------------------------- */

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

static void print_runs(FILE *out, const struct campaign_options *options,
		       const struct campaign *campaign)
{
	char time[DURATION_TEXT_MAX];
	struct draft draft;
	FILE *row = draft_begin(&draft);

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
	draft_print_row(&draft, out, campaign->runs == 1 ? "run:" : "runs:");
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
		print_row(out, i ? "" : "expected:", "%-34s %s%s%s",
			  expectation_text(&expect, text),
			  outcome_text(expectation_over_all(scenario, campaign, i)),
			  because[0] ? ": " : "", because);
	}
}

/* Like expectation_text(), but `holds: {of: NAME}` is only NAME. */
static void describe_expectation(const struct expectation *expect, char text[EXPECTATION_TEXT_MAX])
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

/* Names the expectations that were met in one row, and gives the reason for each other one. A
 * scenario that expects a violation never checks its other expectations, so they are left out. */
static void print_expectations(FILE *out, const struct scenario *scenario,
			       const struct campaign *campaign)
{
	static const char *const labels[] = {
		[NOT_JUDGED] = "not checked:", [UNSETTLED] = "inconclusive:", [UNMET] = "unmet:"};
	char text[EXPECTATION_TEXT_MAX], because[BECAUSE_MAX];
	const char *separator = "";
	struct draft draft;
	FILE *met = draft_begin(&draft);

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation expect = judged_expectation(scenario, i);
		enum fulfilment outcome = expectation_over_all(scenario, campaign, i);

		describe_expectation(&expect, text);
		expectation_because(scenario, campaign, i, because);
		if (outcome == MET) {
			fprintf(met, "%s%s", separator, text);
			separator = ", ";
			/* Names the metrics that improved or were not compared. */
			if (expect.kind == EXPECT_BASELINE && because[0])
				print_row(out, "baseline:", "%s", because);
		} else if (!scenario_hunts(scenario) || expect.kind == EXPECT_VIOLATION) {
			print_row(out, labels[outcome], "%s%s%s", text, because[0] ? ": " : "",
				  because);
		}
	}
	draft_print_row(&draft, out, "met:");
}

enum verdict judge_over_all(const struct campaign *campaign, unsigned judge)
{
	static const enum verdict order[] = {VIOLATED, UNKNOWN, HOLDS};

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++)
		if (campaign->verdicts[judge][order[i]])
			return order[i];
	return NOT_EXERCISED;
}

/* Prints why checkers are UNKNOWN or NOT_EXERCISED: one row per reason, with its checkers. */
static void print_checker_reasons(FILE *out, const struct campaign *campaign, enum verdict verdict)
{
	const char(*reasons)[REASON_MAX] = verdict == UNKNOWN ? campaign->unknown_reason
							      : campaign->skip_reason;
	const char *label = verdict == UNKNOWN ? "unknown:" : "not exercised:";
	struct checker_set left = checker_set_empty();

	for (unsigned i = 0; i < judge_count; i++)
		if (verdict == UNKNOWN ? campaign->verdicts[i][UNKNOWN] > 0
				       : judge_over_all(campaign, i) == verdict)
			checker_set_add(&left, i);
	for (unsigned first = 0; first < judge_count; first++) {
		struct draft draft;

		if (!checker_set_has(left, first))
			continue;
		FILE *row = draft_begin(&draft);

		fputs(judges[first].name, row);
		for (unsigned i = first + 1; i < judge_count; i++) {
			if (!checker_set_has(left, i) || strcmp(reasons[first], reasons[i]) != 0)
				continue;
			fprintf(row, ", %s", judges[i].name);
			checker_set_remove(&left, i);
		}
		fprintf(row, "%s%s", reasons[first][0] ? ": " : "", reasons[first]);
		draft_print_row(&draft, out, label);
		label = "";
	}
}

static void print_checker(FILE *out, const struct campaign *campaign, unsigned checker)
{
	enum verdict verdict = judge_over_all(campaign, checker);
	const uint64_t *runs = campaign->verdicts[checker];
	struct draft draft;
	FILE *row = draft_begin(&draft);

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

/* Violated and unknown checkers are named at every level of detail. */
static void print_checkers(FILE *out, const struct campaign *campaign, bool verbose)
{
	static const enum verdict order[] = {VIOLATED, UNKNOWN, HOLDS, NOT_EXERCISED};
	unsigned count[VIOLATED + 1] = {0};
	const char *separator = "";
	struct draft draft;
	FILE *row = draft_begin(&draft);

	for (unsigned i = 0; i < judge_count; i++)
		count[judge_over_all(campaign, i)]++;
	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++) {
		if (!count[order[i]])
			continue;
		fprintf(row, "%s%u %s", separator, count[order[i]],
			order[i] == HOLDS ? "passed" : verdict_names[order[i]]);
		separator = ", ";
	}
	fputs(verbose ? "" : " (--verbose lists them)", row);
	draft_print_row(&draft, out, "checkers:");
	for (unsigned i = 0; i < judge_count; i++) {
		enum verdict verdict = judge_over_all(campaign, i);

		if (verdict == VIOLATED || (verbose && verdict != NOT_EXERCISED))
			print_checker(out, campaign, i);
	}
	print_checker_reasons(out, campaign, UNKNOWN);
	if (verbose)
		print_checker_reasons(out, campaign, NOT_EXERCISED);
}

/* Returns the lowest value of a metric in any run, or NAN. */
static double tally_lowest(const struct tally *tally, unsigned metric)
{
	double lowest = NAN;

	for (size_t i = 0; i < tally->count; i++)
		lowest = fmin(lowest, tally->run[i][metric]);
	return lowest;
}

/* Truncates instead of rounding, so that only a complete success reads as 100%. */
static double percent(double fraction)
{
	return floor(fraction * 10000 + 1e-6) / 100;
}

static void print_protocol_metric(FILE *row, const struct metric_column *column, double value)
{
	char text[DURATION_TEXT_MAX];

	fprintf(row, "%s ", column->name);
	if (column->unit == METRIC_DURATION)
		fputs(duration_text((nanoseconds)value, text), row);
	else if (column->unit == METRIC_FRACTION)
		fprintf(row, "%.4g%%", 100 * value);
	else
		fprintf(row, "%.*f%s", value == floor(value) ? 0 : 2, value,
			column->unit == METRIC_BYTES ? "B" : "");
}

/* Prints the metrics that the protocols define: medians over `tally`, or `first` if it is NULL. */
static void print_protocol_metrics(FILE *out, const struct tally *tally,
				   const struct protocol_metrics *first, const char *scope)
{
	const struct metric_columns *columns = tally ? &tally->protocol : &first->columns;
	const char *separator = "";
	struct draft draft;
	FILE *row = draft_begin(&draft);

	for (unsigned i = 0; i < columns->count; i++) {
		double value = tally ? tally_median(tally, RUN_FIGURES + i).value
				     : first->values[i];

		if (isnan(value))
			continue;
		fputs(separator, row);
		print_protocol_metric(row, &columns->list[i], value);
		separator = ", ";
	}
	fputs(separator[0] ? scope : "", row);
	draft_print_row(&draft, out, "metrics:");
}

/* Prints a row for each class of a dimension that has several: medians over `tally`, or `first` if
 * it is NULL. */
static void print_classes(FILE *out, const struct tally *tally, const struct metrics *first,
			  enum dimension dimension)
{
	const struct class_list *classes = tally ? &tally->classes : &first->breakdown.classes;
	const char *label = dimension == DIMENSION_REGION ? "by region:" : "by operation:";
	char p50[DURATION_TEXT_MAX], p99[DURATION_TEXT_MAX];

	for (unsigned i = 0; i < classes->count && class_list_count(classes, dimension) > 1; i++) {
		struct class_values values = first->breakdown.values[i];

		for (unsigned metric = 0; tally && metric < CLASS_METRICS; metric++)
			values.of[metric] = tally_class_median(tally, i, metric).value;
		if (classes->list[i].dimension != dimension || isnan(values.of[CLASS_P50]))
			continue;
		print_row(out, label, "%s: p50 %s, p99 %s, availability %.2f%%",
			  classes->list[i].name,
			  latency_text((nanoseconds)values.of[CLASS_P50], first->deadline, p50),
			  latency_text((nanoseconds)values.of[CLASS_P99], first->deadline, p99),
			  percent(values.of[CLASS_AVAILABILITY]));
		label = "";
	}
}

/* Prints nothing if no read was stale and no write was lost. */
static void print_staleness(FILE *out, const struct tally *tally, const struct metrics *first,
			    const char *scope)
{
	double stale = tally ? tally_median(tally, FIGURE_STALE_READS).value : first->stale_reads;
	double age = tally ? tally_median(tally, FIGURE_STALE_AGE).value : (double)first->stale_age;
	double lost = tally ? tally_median(tally, FIGURE_LOST_KEYS).value
			    : (double)first->lost_keys;
	char text[DURATION_TEXT_MAX];

	if (stale > 0)
		print_row(out, "stale reads:", "%.2f%%, mean age %s%s", percent(stale),
			  latency_text((nanoseconds)age, INT64_MAX, text), scope);
	if (lost > 0)
		print_row(out, "lost writes:", "in %g key(s)%s", lost, scope);
}

/* Prints nothing unless the nodes are programs for Maelstrom. */
static void print_messages(FILE *out, const struct tally *tally, const struct metrics *first,
			   const char *scope)
{
	double all = tally ? tally_median(tally, FIGURE_MESSAGES_PER_INVOCATION).value
			   : first->messages_per_invocation;
	double servers = tally ? tally_median(tally, FIGURE_SERVER_MESSAGES).value
			       : first->server_messages_per_invocation;

	if (isfinite(all))
		print_row(out, "msgs-per-op:", "%.2f between servers, %.2f in all%s", servers, all,
			  scope);
}

/* Prints nothing unless the workload is one of Maelstrom's sets. */
static void print_stable_latencies(FILE *out, const struct tally *tally, const struct metrics *first,
				   const char *scope)
{
	const double ms = 1e6;
	double p50 = tally ? tally_median(tally, FIGURE_STABLE_P50).value : (double)first->stable_p50;
	double p95 = tally ? tally_median(tally, FIGURE_STABLE_P95).value : (double)first->stable_p95;
	double p99 = tally ? tally_median(tally, FIGURE_STABLE_P99).value : (double)first->stable_p99;
	double max = tally ? tally_median(tally, FIGURE_STABLE_MAX).value : (double)first->stable_max;

	if (p50 >= 0)
		print_row(out, "stable after:", "p50 %.0fms, p95 %.0fms, p99 %.0fms, max %.0fms%s",
			  p50 / ms, p95 / ms, p99 / ms, max / ms, scope);
}

/* Prints the medians over the tallied runs, or the first run's metrics if there is no tally. */
static void print_metrics(FILE *out, const struct campaign_options *options,
			  const struct campaign *campaign, bool verbose)
{
	const struct metrics *first = &campaign->sample.metrics;
	const struct tally *tally = options->tally;
	char p50_text[DURATION_TEXT_MAX], p99_text[DURATION_TEXT_MAX], scope[48] = "";
	double availability = first->availability, lowest = 0;
	double p50 = figure_value(first, &run_figures[FIGURE_P50]);
	double p99 = figure_value(first, &run_figures[FIGURE_P99]);
	bool medians = tally && campaign->runs > 1;

	if (medians) {
		availability = tally_median(tally, FIGURE_AVAILABILITY).value;
		lowest = tally_lowest(tally, FIGURE_AVAILABILITY);
		p50 = tally_median(tally, FIGURE_P50).value;
		p99 = tally_median(tally, FIGURE_P99).value;
		snprintf(scope, sizeof(scope), " (median over runs)");
	} else if (campaign->sample.died) {
		return;
	} else if (campaign->runs > 1) {
		snprintf(scope, sizeof(scope), " (seed %" PRIu64 " only)", campaign->first);
	}
	if (isfinite(availability) && medians)
		print_row(out, "availability:", "%.2f%%%s, lowest %.2f%%", percent(availability),
			  scope, percent(lowest));
	else if (isfinite(availability))
		print_row(out, "availability:", "%.2f%%%s", percent(availability), scope);
	if (isfinite(p50) && isfinite(p99))
		print_row(out, "latency:", "p50 %s, p99 %s%s",
			  latency_text((nanoseconds)p50, first->deadline, p50_text),
			  latency_text((nanoseconds)p99, first->deadline, p99_text), scope);
	print_messages(out, medians ? tally : NULL, first, scope);
	print_stable_latencies(out, medians ? tally : NULL, first, scope);
	print_classes(out, medians ? tally : NULL, first, DIMENSION_REGION);
	if (verbose)
		print_classes(out, medians ? tally : NULL, first, DIMENSION_OPERATION);
	print_staleness(out, medians ? tally : NULL, first, scope);
	print_protocol_metrics(out, medians ? tally : NULL, &first->protocol, scope);
}

static void print_operations(FILE *out, const struct campaign *campaign)
{
	const struct workload_counts *operations = &campaign->operations;
	const struct metrics *sample = &campaign->sample.metrics;
	char slowest[DURATION_TEXT_MAX];

	if (!operations->invoked)
		return;
	print_row(out, "operations:",
		  "%" PRIu64 " invoked: %" PRIu64 " ok (%.2f%%), %" PRIu64 " failed, %" PRIu64
		  " unknown%s",
		  operations->invoked, operations->ok,
		  percent((double)operations->ok / (double)operations->invoked), operations->failed,
		  operations->unknown, campaign->cut_short ? " or still in progress" : "");
	if (campaign->runs == 1 && sample->max >= 0)
		print_row(out, "max latency:", "%s",
			  latency_text(sample->max, sample->deadline, slowest));
	if (campaign->runs == 1 && isfinite(sample->messages_per_operation))
		print_row(out, "cost:", "%.1f messages and %.1f forced writes per operation",
			  sample->messages_per_operation, sample->forced_writes_per_operation);
}

/* Prints the facts that only some protocols and runs have. */
static void print_incidents(FILE *out, const struct campaign *campaign)
{
	const struct metrics *sample = &campaign->sample.metrics;
	char longest[DURATION_TEXT_MAX];

	if (campaign->final_keys_unread)
		print_row(out, "final reads:",
			  "%" PRIu64 " of %" PRIu64 " written keys could not be read",
			  campaign->final_keys_unread, campaign->final_keys);
	if (campaign->runs == 1 && sample->blocked_longest >= 0)
		print_row(out, "in doubt:", "the longest wait for a commit decision was %s",
			  duration_text(sample->blocked_longest, longest));
	if (campaign->runs == 1 && sample->wrong_guesses)
		print_row(out, "heuristics:",
			  "%" PRId64 " heuristic decision%s contradicted the final decision",
			  sample->wrong_guesses, plural((uint64_t)sample->wrong_guesses));
}

static void print_conditions(FILE *out, const struct conditions *conditions, bool verbose)
{
	struct text text = {0};

	conditions_describe(conditions, verbose, &text);
	if (text.size)
		print_row(out, "conditions:", "%s", text.bytes);
	free(text.bytes);
}

static void print_faults(FILE *out, const struct scenario *scenario,
			 const struct campaign *campaign)
{
	struct draft draft;

	if (!scenario->fault_count && !scenario->nemesis_count &&
	    !failures_enabled(&scenario->failures))
		return;
	FILE *row = draft_begin(&draft);

	fprintf(row, "%" PRIu64 " fired", campaign->faults_fired);
	if (campaign->faults_drawn)
		fprintf(row, " (%" PRIu64 " from a nemesis)", campaign->faults_drawn);
	if (campaign->faults_never_fired)
		fprintf(row, ", %" PRIu64 " never fired", campaign->faults_never_fired);
	draft_print_row(&draft, out, "faults:");
}

/* Prints which nodes a partial heal restored, for a single run. */
static void print_heal(FILE *out, const struct scenario *scenario,
		       const struct campaign_options *options, const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX];

	if (campaign->runs > 1 || scenario->heal_mode == HEAL_ALL)
		return;
	folder_of(folder, options, campaign->latest);
	json_t *verdict = verdict_of(folder);
	const json_t *heal = json_object_get(verdict, "heal");
	const char *what = json_string_value(json_object_get(heal, "what"));

	if (what)
		print_row(out, "heal:", "%s", what);
	json_decref(verdict);
}

/* Lists the failed results that another build or scenario left for this seed. */
static void print_earlier_results(FILE *out, const char *folder)
{
	char before[FOLDER_BEFORE_MAX];
	json_t *verdict;

	for (unsigned nth = 1;; nth++) {
		folder_before(before, folder, nth);
		if (!(verdict = verdict_of(before)))
			return;
		const char *what = json_string_value(json_object_get(verdict, "verdict"));
		const char *build = json_string_value(json_object_get(verdict, "build"));

		if (what && build)
			print_row(out, "earlier:", "%s: %s, in build %s%s%s", before, what, build,
				  strcmp(build, build_digest) != 0 ? "; this is build " : "",
				  strcmp(build, build_digest) != 0 ? build_digest : "");
		json_decref(verdict);
	}
}

/* Names the plots that exist in `folder`, or says why there are none. */
static void print_plots(FILE *out, const struct campaign *campaign, const char *folder)
{
	char path[FOLDER_PATH_MAX + 64];
	const char *separator = "";
	struct draft draft;
	FILE *row = draft_begin(&draft);

	for (unsigned i = 0; i < PLOTS; i++) {
		snprintf(path, sizeof(path), "%s/%s.svg", folder, plot_names[i]);
		if (access(path, F_OK) != 0)
			continue;
		fprintf(row, "%s%s.svg", separator, plot_names[i]);
		separator = " ";
	}
	snprintf(path, sizeof(path), "%s/../tail.svg", folder);
	if (separator[0] && campaign->runs > 1 && access(path, F_OK) == 0)
		fputs(" ../tail.svg", row);
	fputs(separator[0] ? " (also as .png and .pdf)" : "", row);
	if (campaign->plots[0])
		fprintf(row, "%s%s", separator[0] ? "; " : "", campaign->plots);
	draft_print_row(&draft, out, "plots:");
}

static void print_files(FILE *out, const struct campaign_options *options,
			const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX];

	if (!campaign->kept)
		return;
	folder_of(folder, options, campaign->latest);
	fprintf(out, "  %-*s%s%s\n", VALUE_COLUMN - 2, "results:", folder,
		campaign->runs > 1 ? " and ../runs.csv" : "");
	print_earlier_results(out, folder);
	print_plots(out, campaign, folder);
}

static void print_totals(FILE *out, const struct scenario *scenario,
			 const struct campaign_options *options, const struct campaign *campaign,
			 enum summary_detail detail)
{
	bool verbose = detail == SUMMARY_VERBOSE;

	if (verbose)
		print_expectation_table(out, scenario, campaign);
	else
		print_expectations(out, scenario, campaign);
	print_checkers(out, campaign, verbose);
	if (verbose || !campaign->violated)
		print_conditions(out, &campaign->conditions, verbose);
	if (detail == SUMMARY_FAILURES)
		return;
	/* A violation usually ends its run, so the metrics would describe only a part of it. */
	if (verbose || !campaign->violated)
		print_metrics(out, options, campaign, verbose);
	if (verbose)
		print_operations(out, campaign);
	print_incidents(out, campaign);
	if (verbose || campaign->faults_never_fired)
		print_faults(out, scenario, campaign);
	if (verbose)
		print_heal(out, scenario, options, campaign);
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* For an expected violation that was not found: names the checkers that were violated instead. */
static void print_other_checkers(FILE *out, const struct campaign *campaign)
{
	const char *before = "  violated instead: ";
	struct draft draft;
	FILE *text = draft_begin(&draft);

	for (unsigned i = 0; i < judge_count; i++) {
		uint64_t runs = campaign->verdicts[i][VIOLATED];

		if (!runs)
			continue;
		fprintf(text, "%s%s in %" PRIu64 " run%s", before, judges[i].name, runs,
			plural(runs));
		before = ", ";
	}
	fputs(before[0] == ',' ? "\n" : "  no checker reported a violation\n", text);
	if (campaign->excused)
		fprintf(text,
			"  %" PRIu64
			" run%s had a violation outside the protocol's fault model. To "
			"count it, set `beyond_model: true` and name one of the unknown checkers "
			"below in `of`.\n",
			campaign->excused, plural(campaign->excused));
	draft_print(&draft, out, DETAIL_INDENT);
}

static const char *headline(const struct scenario *scenario, const struct campaign *campaign)
{
	if (external_error_status() == STATUS_UNUSABLE)
		return "ERROR in the external program";
	/* A write error has been reported already, and does not change the verdict. */
	switch (campaign->status == STATUS_UNUSABLE ? campaign->verdict : campaign->status) {
	case STATUS_HELD:
		if (scenario_hunts(scenario))
			return "violation found, as expected";
		if (campaign->cut_short)
			return scenario->step_count ? "holds for the steps that were taken"
						    : "holds up to the --until limit";
		return scenario_buggy(scenario) ? "holds; the planted bug was not detected"
						: "holds";
	case STATUS_VIOLATED:
		if (scenario_hunts(scenario))
			return "EXPECTED VIOLATION NOT FOUND";
		return campaign->violated ? "VIOLATED" : "UNMET";
	case STATUS_INCONCLUSIVE: return "INCONCLUSIVE";
	case STATUS_INTERRUPTED: return "interrupted; finished results are kept";
	case STATUS_DEFECT: return "INTERNAL ERROR in Ordeal";
	default: return "";
	}
}

void summary_print(FILE *out, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign,
		   enum summary_detail detail)
{
	if (campaign->runs == 0 || (detail == SUMMARY_FAILURES && campaign->status == STATUS_HELD))
		return;
	text_wrap(out, (unsigned)fprintf(out, "%s: ", scenario->name), 2,
		  headline(scenario, campaign));
	if (campaign->status == STATUS_VIOLATED && scenario_hunts(scenario))
		print_other_checkers(out, campaign);
	print_failures(out, scenario, options, campaign);
	if (external_error_status()) /* The totals of an aborted run would suggest a result. */
		return;
	if (detail == SUMMARY_VERBOSE && scenario->shows && scenario->shows[0])
		print_row(out, "scenario:", "%s", scenario->shows);
	print_runs(out, options, campaign);
	if (campaign->died < campaign->runs) {
		struct draft totals;

		print_totals(draft_begin(&totals), scenario, options, campaign, detail);
		draft_print_translated(&totals, out, summary_counts_from_zero(scenario));
	}
	print_files(out, options, campaign);
	if (options->inspect || options->cores)
		print_inspection(out, options, campaign);
	fputc('\n', out);
}
