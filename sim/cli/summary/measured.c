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
	return tally ? tally_pooled(tally, metric, first->deadline)
		     : figure_value(first, &run_figures[metric]);
}

struct outage_summary measured_outages(const struct tally *tally, const struct metrics *first)
{
	const size_t count = tally ? tally->count : 1;
	struct run_outage *runs = array_new(count + 1, sizeof(*runs));

	for (size_t i = 0; i < count; i++) {
		const double total = tally ? tally->run[i][FIGURE_TOTAL_OUTAGE]
					   : figure_value(first, &run_figures[FIGURE_TOTAL_OUTAGE]);
		const bool is_censored = tally ? tally->run[i][FIGURE_TOTAL_OUTAGE_CENSORED] > 0
					       : first->total_outage_censored > 0;

		runs[i] = (struct run_outage){{total, is_censored ? INFINITY : total},
					      tally ? tally->run[i][FIGURE_PARTIAL_OUTAGE]
						    : first->partial_outage};
	}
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
		for (unsigned metric = 0; tally && metric < CLASS_VALUES; metric++)
			values.of[metric] = tally_class_median(tally, i, metric).value;
		put(regions, classes->list[i].name,
		    json_pack("{s:o, s:o}", "availability",
			      value_json(values.of[CLASS_AVAILABILITY], false), "latency",
			      latencies_json(values.of[CLASS_UNREFUSED_P50],
					     values.of[CLASS_UNREFUSED_P99], first->deadline)));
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
					   FIGURE_STABLE_MAX,      FIGURE_RECOVERED};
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
	put(object, "availability", availability_json(tally, first));
	put(object, "latency",
	    latencies_json(measured_pooled(tally, first, FIGURE_UNREFUSED_P50),
			   measured_pooled(tally, first, FIGURE_UNREFUSED_P99), first->deadline));
	put(object, "outage", measurement_outage_json(&outages));
	put(object, "refused", value_json(measured_pooled(tally, first, FIGURE_REFUSALS), false));
	put(object, "in_doubt",
	    value_json(measured_median(tally, first, FIGURE_BLOCKED_LONGEST), true));
	put(object, "regions", regions_json(tally, first));
	put(object, "medians", medians_json(tally, first));
	return object;
}
