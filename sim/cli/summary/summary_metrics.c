/* The metrics in the text summary, and the warnings about them. */
#include "sim/cli/summary/summary_parts.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/cli/summary/measured.h"
#include "sim/world/path/path.h"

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
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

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
	draft_print_row(&draft, out, "metrics");
}

/* Prints a row for each class of a dimension that has several: medians over `tally`, or `first` if
 * it is NULL. */
static void print_classes(FILE *out, const struct tally *tally, const struct metrics *first,
			  enum dimension dimension)
{
	const struct class_list *classes = tally ? &tally->classes : &first->breakdown.classes;
	const char *label = dimension == DIMENSION_REGION ? "by region" : "by operation";
	char p50[DURATION_TEXT_MAX], p99[DURATION_TEXT_MAX];

	for (unsigned i = 0; i < classes->count && class_list_count(classes, dimension) > 1; i++) {
		struct class_values values = first->breakdown.values[i];

		for (unsigned metric = 0; tally && metric < CLASS_METRICS; metric++)
			values.of[metric] = tally_class_median(tally, i, metric).value;
		if (classes->list[i].dimension != dimension || isnan(values.of[CLASS_AVAILABILITY]))
			continue;
		if (isnan(values.of[CLASS_P50]))
			print_row(out, label, "%s: all refused", classes->list[i].name);
		else
			print_row(out, label, "%s: p50 %s, p99 %s, availability %.2f%%",
				  classes->list[i].name,
				  latency_text((nanoseconds)values.of[CLASS_P50], first->deadline,
					       p50),
				  latency_text((nanoseconds)values.of[CLASS_P99], first->deadline,
					       p99),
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
		print_row(out, "stale reads", "%.2f%%, mean age %s%s", percent(stale),
			  latency_text((nanoseconds)age, INT64_MAX, text), scope);
	if (lost > 0)
		print_row(out, "lost writes", "in %g key(s)%s", lost, scope);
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
		print_row(out, "msgs-per-op", "%.2f between servers, %.2f in all%s", servers, all,
			  scope);
}

/* Prints nothing unless the workload is one of Maelstrom's sets. */
static void print_stable_latencies(FILE *out, const struct tally *tally,
				   const struct metrics *first, const char *scope)
{
	const double ms = 1e6;
	double p50 = tally ? tally_median(tally, FIGURE_STABLE_P50).value
			   : (double)first->stable_p50;
	double p95 = tally ? tally_median(tally, FIGURE_STABLE_P95).value
			   : (double)first->stable_p95;
	double p99 = tally ? tally_median(tally, FIGURE_STABLE_P99).value
			   : (double)first->stable_p99;
	double max = tally ? tally_median(tally, FIGURE_STABLE_MAX).value
			   : (double)first->stable_max;

	if (p50 >= 0)
		print_row(out, "stable after", "p50 %.0fms, p95 %.0fms, p99 %.0fms, max %.0fms%s",
			  p50 / ms, p95 / ms, p99 / ms, max / ms, scope);
}

/* Unlike medians, the means of a breakdown's parts add up. Returns NAN if no run has a value. */
static double mean_over_runs(const struct tally *tally, const struct metrics *first,
			     unsigned metric)
{
	double sum = 0, count = 0;

	if (!tally)
		return figure_value(first, &run_figures[metric]);
	for (size_t i = 0; i < tally->count; i++)
		if (isfinite(tally->run[i][metric])) {
			sum += tally->run[i][metric];
			count++;
		}
	return count > 0 ? sum / count : NAN;
}

/* `total` is FIGURE_PATH_LATENCY or FIGURE_TAIL_LATENCY, which the parts and counts follow. */
static void print_path(FILE *out, const struct tally *tally, const struct metrics *first,
		       unsigned total, const char *scope)
{
	const unsigned parts = total + 1, counts = parts + PATH_PARTS;
	const double latency = mean_over_runs(tally, first, total);
	const double unsuccessful = 1 - mean_over_runs(tally, first, FIGURE_AVAILABILITY);
	char text[DURATION_TEXT_MAX], sign = '=';
	struct text_stream draft;

	if (!isfinite(latency))
		return;
	FILE *row = text_stream_open(&draft);

	fprintf(row, "mean of successes %s", duration_text((nanoseconds)latency, text));
	for (unsigned part = 0; part < PATH_PARTS; part++) {
		nanoseconds time = (nanoseconds)mean_over_runs(tally, first, parts + part);

		if (!time)
			continue;
		fprintf(row, " %c %s %s", sign, path_part_titles[part], duration_text(time, text));
		sign = '+';
	}
	fprintf(row, "; %.1f message delays, %.1f fsyncs%s%s", mean_over_runs(tally, first, counts),
		mean_over_runs(tally, first, counts + 1),
		mean_over_runs(tally, first, FIGURE_PATH_APPROXIMATE) > 0 ? " (approximate)" : "",
		tally ? "" : scope);
	if (unsuccessful > 0)
		fprintf(row, "; omits the %.3g%% of operations that timed out or failed",
			100 * unsuccessful);
	draft_print_row(&draft, out, total == FIGURE_PATH_LATENCY ? "breakdown" : "slowest 1%");
}

/* Appends nothing if no run had an outage. */
static void add_outage(FILE *row, const struct tally *tally, const struct metrics *first)
{
	const struct outage_summary outages = measured_outages(tally, first);
	char text[DURATION_TEXT_MAX];

	if (outages.too_few)
		fputs("; outage: too few operations to measure it", row);
	if (outages.affected)
		fprintf(row, "; %soutage %s%s", outages.affected > 1 ? "median " : "",
			outages.length.censoring ? "over " : "",
			duration_text((nanoseconds)outages.length.value, text));
	if (outages.is_partial)
		fprintf(row, " for %.0f%% of the operations", fmax(100 * outages.share, 1));
	if (outages.affected && outages.affected < outages.runs)
		fprintf(row, " in %zu of %zu runs", outages.affected, outages.runs);
}

static void print_availability(FILE *out, const struct tally *tally, const struct metrics *first,
			       const char *scope)
{
	const double availability = measured_pooled(tally, first, FIGURE_AVAILABILITY);
	char text[DURATION_TEXT_MAX];
	struct text_stream draft;

	if (!isfinite(availability))
		return;
	FILE *row = text_stream_open(&draft);

	fprintf(row, "%g%% within %s", percent(availability), duration_text(first->deadline, text));
	if (tally && measured_lowest(tally, FIGURE_AVAILABILITY) < availability)
		fprintf(row, " (worst run %g%%)",
			percent(measured_lowest(tally, FIGURE_AVAILABILITY)));
	add_outage(row, tally, first);
	fputs(tally ? "" : scope, row);
	draft_print_row(&draft, out, "availability");
}

static void add_percentile(FILE *row, const struct tally *tally, const struct metrics *first,
			   unsigned metric)
{
	const double whole = measured_pooled(tally, first, metric);
	const double during = measured_during(tally, first, metric);
	char text[DURATION_TEXT_MAX];

	fprintf(row, "%s %s", metric == FIGURE_P50 ? "p50" : ", p99",
		latency_text((nanoseconds)whole, first->deadline, text));
	if (fault_changes_latency(during, whole))
		fprintf(row, " (%s during faults)",
			latency_text((nanoseconds)during, first->deadline, text));
}

static void print_latency(FILE *out, const struct tally *tally, const struct metrics *first,
			  const char *scope)
{
	const double refusals = measured_pooled(tally, first, FIGURE_REFUSALS);
	const bool has_latency = isfinite(measured_pooled(tally, first, FIGURE_P50));
	struct text_stream draft;
	FILE *row = text_stream_open(&draft);

	if (has_latency) {
		add_percentile(row, tally, first, FIGURE_P50);
		add_percentile(row, tally, first, FIGURE_P99);
		fputs(tally ? "" : scope, row);
	}
	if (refusals > 0)
		fprintf(row,
			has_latency ? ", without the %.3g%% refused"
				    : "none, because %.3g%% were refused or aborted",
			100 * refusals);
	draft_print_row(&draft, out, "latency");
}

static void print_missing_recovery(FILE *out, const struct tally *tally,
				   const struct metrics *first, const char *scope)
{
	static const char text[] = "the service did not return to its level before the first fault";
	size_t runs = 0;

	for (size_t i = 0; tally && i < tally->count; i++)
		runs += tally->run[i][FIGURE_RECOVERED] == 0;
	if (runs)
		print_row(out, "no recovery", "%s (%zu of %zu runs)", text, runs, tally->count);
	else if (first->recovered == 0)
		print_row(out, "no recovery", "%s%s", text, scope);
}

static bool lasts_until_heal(const struct scenario *scenario, const struct fault *fault)
{
	return fault_kinds[fault->kind].lasts &&
	       (!fault->lasts || fault->at + fault->lasts > scenario->heal);
}

/* A permanent fault meets `recovers` even if the system serves nothing until the heal. */
static void warn_of_recovery_by_heal(FILE *out, const struct scenario *scenario)
{
	bool is_expected = false;

	for (unsigned i = 0; i < scenario->expectation_count; i++)
		is_expected |= scenario->expect[i].kind == EXPECT_RECOVERS &&
			       scenario->expect[i].after == AFTER_FAULT;
	for (unsigned i = 0; is_expected && i < scenario->fault_count; i++)
		if (lasts_until_heal(scenario, &scenario->faults[i])) {
			print_row(out, "warning",
				  "only the heal ends fault %u, so `recovers` measures from the "
				  "heal. To require service during the fault, expect "
				  "`availability: {min: 90%%, period: during}`.",
				  i + 1);
			return;
		}
}

/* Warns if an outage covers much of the time, although neither availability nor latency shows it.
 */
static void warn_of_coordinated_omission(FILE *out, const struct scenario *scenario,
					 const struct tally *tally, const struct metrics *first)
{
	const double least_excess = 0.1, least_ratio = 3;
	const struct outage_summary outages = measured_outages(tally, first);

	if (scenario->workload.arrival != ARRIVAL_CLOSED || scenario->heal <= scenario->warmup ||
	    outages.is_partial)
		return;
	const double down = outages.length.value / (double)(scenario->heal - scenario->warmup);
	const double unsuccessful = 1 - measured_median(tally, first, FIGURE_AVAILABILITY);

	if (down > least_ratio * unsuccessful + least_excess)
		print_row(out, "warning",
			  "an outage covers %.0f%% of the measured time, but availability and "
			  "latency hide it, because waiting clients invoke nothing (coordinated "
			  "omission). Use an open loop, such as --rate 100.",
			  100 * down);
}

static void print_in_doubt(FILE *out, const struct tally *tally, const struct metrics *first,
			   const char *scope)
{
	const struct statistic longest = measured_doubt(tally, first);
	char text[DURATION_TEXT_MAX];

	if (isfinite(longest.value))
		print_row(out, "in doubt", "the longest wait for a commit decision was %s%s%s",
			  longest.censoring ? "over " : "",
			  duration_text((nanoseconds)longest.value, text), scope);
}

/* Prints the statistics of the tallied runs, or the first run's metrics if there is no tally. */
void print_metrics(FILE *out, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign,
		   bool verbose)
{
	const struct metrics *first = &campaign->sample.metrics;
	const struct tally *tally = options->tally;
	char scope[48] = "";
	bool medians = tally && campaign->runs > 1;

	if (medians) {
		snprintf(scope, sizeof(scope), " (median over runs)");
	} else if (campaign->sample.died) {
		return;
	} else if (campaign->runs > 1) {
		snprintf(scope, sizeof(scope), " (seed %" PRIu64 " only)", campaign->first);
	}
	if (medians && tally->truncated && tally_has_whole_runs(tally))
		print_row(out, "measured",
			  "%zu whole run%s, without %zu that a violation ended early", tally->count,
			  plural(tally->count), tally->truncated);
	else if (medians ? tally->truncated > 0 : first->truncated > 0)
		print_row(out, "measured", "only until the violation");
	print_availability(out, medians ? tally : NULL, first, scope);
	print_missing_recovery(out, medians ? tally : NULL, first, scope);
	print_latency(out, medians ? tally : NULL, first, scope);
	if (verbose) {
		print_path(out, medians ? tally : NULL, first, FIGURE_PATH_LATENCY, scope);
		print_path(out, medians ? tally : NULL, first, FIGURE_TAIL_LATENCY, scope);
	}
	print_in_doubt(out, medians ? tally : NULL, first, scope);
	warn_of_recovery_by_heal(out, scenario);
	warn_of_coordinated_omission(out, scenario, medians ? tally : NULL, first);
	if (campaign->sample.result.continuation_failed)
		print_row(out, "warning",
			  "the run could not be continued without the heal, so the heal may have "
			  "raised the availability");
	if (first->retried >= METRICS_RETRIES_FREQUENT)
		print_row(out, "warning", METRICS_RETRIES_WARNING(" "), 100 * first->retried);
	if (first->first_operations > 0)
		print_row(out, "warning", METRICS_FIRST_OPERATIONS_WARNING(" "),
			  ceil(100 * first->first_operations));
	print_messages(out, medians ? tally : NULL, first, scope);
	print_stable_latencies(out, medians ? tally : NULL, first, scope);
	print_classes(out, medians ? tally : NULL, first, DIMENSION_REGION);
	if (verbose)
		print_classes(out, medians ? tally : NULL, first, DIMENSION_OPERATION);
	print_staleness(out, medians ? tally : NULL, first, scope);
	print_protocol_metrics(out, medians ? tally : NULL, &first->protocol, scope);
}

void print_operations(FILE *out, const struct campaign *campaign)
{
	const struct workload_counts *operations = &campaign->operations;
	const struct metrics *sample = &campaign->sample.metrics;
	char slowest[DURATION_TEXT_MAX];

	if (!operations->invoked)
		return;
	print_row(out, "operations",
		  "%" PRIu64 " invoked: %" PRIu64 " ok (%.2f%%), %" PRIu64 " failed, %" PRIu64
		  " unknown%s",
		  operations->invoked, operations->ok,
		  percent((double)operations->ok / (double)operations->invoked), operations->failed,
		  operations->unknown, campaign->cut_short ? " or still in progress" : "");
	if (campaign->runs == 1 && sample->max >= 0)
		print_row(out, "max latency", "%s",
			  latency_text(sample->max, sample->deadline, slowest));
	if (campaign->runs == 1 && isfinite(sample->messages_per_operation))
		print_row(out, "cost", "%.1f messages and %.1f forced writes per operation",
			  sample->messages_per_operation, sample->forced_writes_per_operation);
}
