/* See sweep_changes.h. */
#include "sim/results/sweep/sweep_changes.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_views.h"

static const struct {
	const char *metric, *label;
} compared_metrics[SWEEP_CHANGES] = {{"availability", "availability"},
				     {"latency_p50", "latency p50"},
				     {"latency_p99", "latency p99"},
				     {"messages_per_operation", "messages"},
				     {"fsyncs_per_operation", "fsyncs"}};

static void pair_samples(const struct sweep_data_point *first,
			 const struct sweep_data_point *second, struct sweep_change *change)
{
	const size_t seeds = first->sample_count;
	struct bounded *before = array_new(3 * seeds + 1, sizeof(*before));
	struct bounded *after = before + seeds, *difference = after + seeds;
	size_t count = 0;

	for (size_t i = 0; i < seeds && i < second->sample_count; i++) {
		assert(first->samples[i].seed == second->samples[i].seed);
		before[count] = first->samples[i].metric[0];
		after[count] = second->samples[i].metric[0];
		difference[count] = (struct bounded){after[count].least - before[count].most,
						     after[count].most - before[count].least};
		const bool is_truncated = first->samples[i].is_truncated ||
					  second->samples[i].is_truncated;

		change->truncated += is_truncated;
		count += !is_truncated && !isnan(before[count].least) && !isnan(after[count].least);
	}
	change->before = statistic_of(before, count, STATISTIC_MEAN);
	change->after = statistic_of(after, count, STATISTIC_MEAN);
	change->difference = statistic_of(difference, count, STATISTIC_MEAN);
	free(before);
}

static void find_metric(unsigned which, const struct sweep_metric *metrics[2])
{
	metrics[0] = sweep_metric_find(compared_metrics[which].metric);
	metrics[1] = NULL;
	assert(metrics[0]);
}

static void announce(const char *table)
{
	const struct sweep_metric *metrics[2];

	for (unsigned i = 0; i < SWEEP_CHANGES; i++) {
		find_metric(i, metrics);
		sweep_views_want(table, metrics, NULL);
	}
}

struct sweep_changes *sweep_changes_read(const char *folder, size_t points, size_t stride)
{
	struct sweep_changes *all = array_new(points, sizeof(*all));
	char *path = text_printf("%s/sweep.csv", folder), error[SWEEP_PLOT_ERROR_MAX];
	const struct sweep_metric *metrics[2];

	announce(path);
	for (unsigned i = 0; all && i < SWEEP_CHANGES; i++) {
		find_metric(i, metrics);
		const struct sweep_data *data = sweep_views_get(path, metrics, NULL, error);

		if (!data || data->point_count != points) {
			free(all);
			all = NULL;
		}
		for (size_t point = 0; all && point + stride < points; point++) {
			struct sweep_change *change = &all[point].of[i];

			change->metric = metrics[0];
			change->label = compared_metrics[i].label;
			pair_samples(&data->points[point], &data->points[point + stride], change);
		}
	}
	free(path);
	return all;
}

bool sweep_change_is_clear(const struct sweep_change *change)
{
	const struct statistic *difference = &change->difference;

	return (difference->low > 0 || difference->high < 0) &&
	       fabs(difference->value) >= 0.01 * change->before.value;
}
