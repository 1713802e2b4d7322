/* See objective.h. */
#include "sim/search/worst/objective.h"

#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/results/sweep/sweep_metric.h"

static void describe_objective(struct objective *objective, const struct sweep_metric *metric,
			       const struct metric_columns *columns)
{
	char text[METRIC_COLUMN_SIZE];

	snprintf(objective->name, sizeof(objective->name), "%s",
		 metric->column ? metric->column : metric->name);
	snprintf(objective->title, sizeof(objective->title), "%s", metric->title);
	objective->kind = metric->kind;
	objective->censored_by = metric->censored_by;
	for (unsigned i = 0; metric->column && i < columns->count; i++)
		if (!strcmp(metric_column_text(&columns->list[i], text), metric->column))
			objective->column = columns->list[i];
}

bool objective_find(struct objective *objective, const char *name,
		    const struct metric_columns *columns)
{
	static const char *const gains[] = {"availability",
					    "availability_majority",
					    "availability_minority",
					    "throughput",
					    "recovered",
					    NULL};
	char *latency = text_printf("latency_%s", name), *plain = latency + strlen("latency_");

	for (char *dash = plain; (dash = strchr(dash, '-'));)
		*dash = '_';
	*objective = (struct objective){.figure = figure_named(plain) ? figure_named(plain)
								      : figure_named(latency)};
	struct sweep_protocol_metric storage;
	const struct sweep_metric *metric = objective->figure
						    ? sweep_metric_find(objective->figure->name)
						    : sweep_metric_of_protocol(columns, name,
									       &storage);

	if (metric)
		describe_objective(objective, metric, columns);
	objective->needs_whole_run = fnmatch("@(*outage*|latency_*|availability*|in_doubt*|"
					     "leaderless|refusals|throughput|elections)",
					     objective->name, FNM_EXTMATCH) != 0 ||
				     !objective->figure;
	objective->less_is_worse = text_is_among(objective->name, gains);
	free(latency);
	return metric;
}

static bool ends_at_deadline(const struct objective *objective)
{
	return objective->censored_by && !strcmp(objective->censored_by, "deadline_ns");
}

struct bounded objective_value(const struct objective *objective, const struct metrics *metrics)
{
	const double value = objective->figure
				     ? figure_value(metrics, objective->figure)
				     : protocol_metrics_get(&metrics->protocol, &objective->column);
	const char *mark = objective->censored_by;
	const struct run_figure *flag = mark ? figure_named(mark) : NULL;
	const bool is_censored = flag ? figure_value(metrics, flag) > 0
				      : ends_at_deadline(objective) &&
						 value >= (double)metrics->deadline;

	return (struct bounded){value, is_censored ? (double)INFINITY : value};
}

double objective_score(const struct objective *objective, const struct metrics *metrics)
{
	const double value = objective_value(objective, metrics).least;

	if (isnan(value))
		return 0;
	if (objective->less_is_worse)
		return objective->kind == QUANTITY_FRACTION ? 1 - value : 1 / (1 + value);
	/* Of two outages of about the same length, the complete one is worse. */
	if (objective->figure == &run_figures[FIGURE_OUTAGE] && value > 0)
		return value * (3 + fmin(metrics->outage_share, 1)) / 4;
	if (ends_at_deadline(objective) && value >= (double)metrics->deadline)
		return value * (2 - metrics->availability); /* More timeouts are worse. */
	return fmax(value, 0);
}

double objective_saturation(const struct objective *objective, const struct fault_space *space,
			    nanoseconds end)
{
	static const char *const waits[] = {"outage",     "read_outage",      "write_outage",
					    "leaderless", "in_doubt_longest", NULL};

	if (objective->figure && text_is_among(objective->figure->name, waits))
		return (double)(end - space->start);
	return ends_at_deadline(objective) ? 1.5 * (double)space->deadline : (double)INFINITY;
}
