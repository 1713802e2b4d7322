/* See measured.h. */
#include "sim/cli/summary/measured.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/measurement_json.h"

double measured_lowest(const struct tally *tally, unsigned metric)
{
	double lowest = NAN;

	for (size_t i = 0; i < tally->count; i++)
		lowest = fmin(lowest, tally->run[i][metric]);
	return lowest;
}

double measured_median(const struct tally *tally, const struct metrics *first, unsigned metric)
{
	return tally ? tally_median(tally, metric).value
		     : figure_value(first, &run_figures[metric]);
}

double measured_pooled(const struct tally *tally, const struct metrics *first, unsigned metric)
{
	return tally ? tally_pooled(tally, TOTALS_OF_ALL, metric, first->deadline)
		     : figure_value(first, &run_figures[metric]);
}

double measured_during(const struct tally *tally, const struct metrics *first, unsigned metric)
{
	const nanoseconds own = metric == FIGURE_P50 ? first->during_p50 : first->during_p99;

	return tally     ? tally_pooled(tally, TOTALS_DURING_FAULTS, metric, first->deadline)
	       : own < 0 ? NAN
			 : (double)own;
}

static double value_in_run(const struct tally *tally, const struct metrics *first, size_t run,
			   unsigned metric)
{
	return tally ? tally->run[run][metric] : figure_value(first, &run_figures[metric]);
}

/* The next row of the table is the flag of a lower bound. */
static struct bounded bound_in_run(const struct tally *tally, const struct metrics *first,
				   size_t run, unsigned metric)
{
	static_assert(FIGURE_OUTAGE_CENSORED == FIGURE_OUTAGE + 1 &&
		      FIGURE_BLOCKED_CENSORED == FIGURE_BLOCKED_LONGEST + 1);
	const double value = value_in_run(tally, first, run, metric);

	return (struct bounded){value,
				value_in_run(tally, first, run, metric + 1) > 0 ? INFINITY : value};
}

struct statistic measured_doubt(const struct tally *tally, const struct metrics *first)
{
	const size_t runs = tally ? tally->count : 1;
	struct bounded *waits = array_new(runs + 1, sizeof(*waits));
	size_t count = 0;

	for (size_t i = 0; i < runs; i++) {
		waits[count] = bound_in_run(tally, first, i, FIGURE_BLOCKED_LONGEST);
		count += isnan(waits[count].least) ? 0U : 1U;
	}
	const struct statistic median = statistic_of(waits, count, STATISTIC_MEDIAN);

	free(waits);
	return median;
}

struct outage_summary measured_outages(const struct tally *tally, const struct metrics *first)
{
	const size_t count = tally ? tally->count : 1;
	struct run_outage *runs = array_new(count + 1, sizeof(*runs));

	for (size_t i = 0; i < count; i++)
		runs[i] = (struct run_outage){bound_in_run(tally, first, i, FIGURE_OUTAGE),
					      value_in_run(tally, first, i, FIGURE_OUTAGE_SHARE),
					      value_in_run(tally, first, i, FIGURE_OUTAGE_TOO_FEW) >
						      0};
	const struct outage_summary summary = outage_summary_of(runs, count);

	free(runs);
	return summary;
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static json_t *value_json(double value, bool is_time)
{
	return measurement_json((struct statistic){.value = value, .low = NAN}, is_time);
}

static json_t *latency_json(double latency, nanoseconds deadline)
{
	json_t *object = value_json(latency, true);

	if (latency >= (double)deadline)
		put(object, "at_least", json_true());
	return object;
}

static json_t *latencies_json(double p50, double p99, nanoseconds deadline)
{
	return json_pack("{s:o, s:o}", "p50", latency_json(p50, deadline), "p99",
			 latency_json(p99, deadline));
}

static json_t *availability_json(const struct tally *tally, const struct metrics *first)
{
	const double value = measured_pooled(tally, first, FIGURE_AVAILABILITY);
	json_t *object = value_json(value, false);

	if (json_is_object(object)) {
		put(object, "worst_run",
		    measurement_number(tally ? measured_lowest(tally, FIGURE_AVAILABILITY) : value,
				       false));
		put(object, "deadline", json_integer(first->deadline));
	}
	return object;
}

static json_t *regions_json(const struct tally *tally, const struct metrics *first)
{
	const struct class_list *classes = tally ? &tally->classes : &first->breakdown.classes;
	json_t *regions = json_object();

	for (unsigned i = 0; i < classes->count; i++) {
		struct class_values values = first->breakdown.values[i];

		if (classes->list[i].dimension != DIMENSION_REGION)
			continue;
		for (unsigned metric = 0; tally && metric < CLASS_METRICS; metric++)
			values.of[metric] = tally_class_median(tally, i, metric).value;
		put(regions, classes->list[i].name,
		    json_pack("{s:o, s:o}", "availability",
			      value_json(values.of[CLASS_AVAILABILITY], false), "latency",
			      latencies_json(values.of[CLASS_P50], values.of[CLASS_P99],
					     first->deadline)));
	}
	return regions;
}

/* The metrics that only some summaries print, under the names of their columns in runs.csv. */
static json_t *medians_json(const struct tally *tally, const struct metrics *first)
{
	static const unsigned metrics[] = {FIGURE_STALE_READS,     FIGURE_STALE_AGE,
					   FIGURE_LOST_KEYS,       FIGURE_MESSAGES_PER_INVOCATION,
					   FIGURE_SERVER_MESSAGES, FIGURE_STABLE_P50,
					   FIGURE_STABLE_P95,      FIGURE_STABLE_P99,
					   FIGURE_STABLE_MAX,      FIGURE_RECOVERED,
					   FIGURE_MESSAGES,        FIGURE_FORCED};
	const struct metric_columns *own = tally ? &tally->protocol : &first->protocol.columns;
	json_t *medians = json_object();

	for (size_t i = 0; i < sizeof(metrics) / sizeof(metrics[0]); i++) {
		const double value = measured_median(tally, first, metrics[i]);

		if (isfinite(value))
			put(medians, run_figures[metrics[i]].name, json_real(value));
	}
	for (unsigned i = 0; i < own->count; i++)
		put(medians, own->list[i].name,
		    measurement_number(tally ? tally_median(tally, RUN_FIGURES + i).value
					     : first->protocol.values[i],
				       false));
	return medians;
}

json_t *measured_json(const struct campaign_options *options, const struct campaign *campaign)
{
	const struct metrics *first = &campaign->sample.metrics;
	const struct tally *tally = campaign->runs > 1 ? options->tally : NULL;

	if (campaign->died == campaign->runs || (!tally && campaign->sample.died))
		return json_null();
	const struct outage_summary outages = measured_outages(tally, first);
	json_t *object = json_object();

	put_count(object, "runs", tally ? tally->count : 1);
	put_count(object, "truncated_runs", tally ? tally->truncated : first->truncated > 0);
	put(object, "availability", availability_json(tally, first));
	put(object, "latency",
	    latencies_json(measured_pooled(tally, first, FIGURE_P50),
			   measured_pooled(tally, first, FIGURE_P99), first->deadline));
	put(object, "outage", measurement_outage_json(&outages));
	put(object, "during",
	    json_pack("{s:o}", "latency",
		      latencies_json(measured_during(tally, first, FIGURE_P50),
				     measured_during(tally, first, FIGURE_P99), first->deadline)));
	put(object, "refusals", value_json(measured_pooled(tally, first, FIGURE_REFUSALS), false));
	put(object, "in_doubt_longest", measurement_json(measured_doubt(tally, first), true));
	put(object, "regions", regions_json(tally, first));
	put(object, "medians", medians_json(tally, first));
	return object;
}
