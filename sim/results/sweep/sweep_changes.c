/* See sweep_changes.h. */
#include "sim/results/sweep/sweep_changes.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_data.h"

static const struct {
	const char *metric, *label;
} compared_metrics[SWEEP_CHANGES] = {{"availability", "availability"},
				     {"unrefused_p50", "latency p50"},
				     {"unrefused_p99", "latency p99"},
				     {"measured_messages_per_operation", "messages"},
				     {"measured_fsyncs_per_operation", "fsyncs"}};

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
		count += !isnan(before[count].least) && !isnan(after[count].least);
	}
	change->before = statistic_of(before, count, STATISTIC_MEAN);
	change->after = statistic_of(after, count, STATISTIC_MEAN);
	change->difference = statistic_of(difference, count, STATISTIC_MEAN);
	free(before);
}

struct sweep_changes *sweep_changes_read(const char *folder, size_t points, size_t stride)
{
	const struct sweep_metric *metrics[SWEEP_CHANGES];
	struct sweep_data *data = array_new(SWEEP_CHANGES, sizeof(*data));
	struct sweep_changes *all = NULL;
	char *path = text_printf("%s/sweep.csv", folder), error[SWEEP_PLOT_ERROR_MAX];

	for (unsigned i = 0; i < SWEEP_CHANGES; i++) {
		metrics[i] = sweep_metric_find(compared_metrics[i].metric);
		assert(metrics[i]);
	}
	if (sweep_data_read_each(path, metrics, SWEEP_CHANGES, data, error) &&
	    data->point_count == points)
		all = array_new(points, sizeof(*all));
	for (unsigned i = 0; i < SWEEP_CHANGES; i++) {
		for (size_t point = 0; all && point + stride < points; point++) {
			struct sweep_change *change = &all[point].of[i];

			change->metric = metrics[i];
			change->label = compared_metrics[i].label;
			pair_samples(&data[i].points[point], &data[i].points[point + stride],
				     change);
		}
		sweep_data_free(&data[i]);
	}
	free(path);
	free(data);
	return all;
}

bool sweep_change_is_clear(const struct sweep_change *change)
{
	const struct statistic *difference = &change->difference;

	return (difference->low > 0 || difference->high < 0) &&
	       fabs(difference->value) >= 0.01 * change->before.value;
}
