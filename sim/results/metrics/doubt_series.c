/* The transactions that running participants have in doubt, over time. */
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/results/metrics/slices.h"

enum { SAMPLES_PER_SLICE = 10 };

struct doubt_sample {
	uint64_t down;   /* The processes that are not running. */
	uint64_t latest; /* The transaction that was counted last, if `count` is not 0. */
	uint32_t count;
	nanoseconds longest; /* A wait does not grow while its participant is down. */
};

struct doubt_samples {
	nanoseconds from, step;
	struct doubt_sample *list;
	size_t count;
};

static nanoseconds sample_time(const struct doubt_samples *samples, size_t index)
{
	return samples->from + (nanoseconds)index * samples->step + samples->step / 2;
}

static void mark_down_processes(struct world *world, struct doubt_samples *samples)
{
	const size_t records = records_size(world, RECORDS_SERIES) / sizeof(struct series_record);
	uint64_t down = 0;

	for (size_t i = 0, next = 0; i < samples->count; i++) {
		for (; next < records; next++) {
			const struct series_record *record = records_at(world, RECORDS_SERIES,
									next * sizeof(*record));

			if (record->time > sample_time(samples, i))
				break;
			down &= ~((uint64_t)1 << record->process);
			down |= (uint64_t)(record->status != UP && record->status != PAUSED)
				<< record->process;
		}
		samples->list[i].down = down;
	}
}

/* check_doubts() reports the participants of a transaction one after another. */
static void sample_doubt(void *context, const struct told_doubt *doubt)
{
	struct doubt_samples *samples = context;
	nanoseconds waited = 0, previous = doubt->voted.time;

	for (size_t i = (size_t)(greater(previous - samples->from, 0) / samples->step);
	     i < samples->count && (doubt->until < 0 || sample_time(samples, i) < doubt->until);
	     i++) {
		struct doubt_sample *sample = &samples->list[i];
		const nanoseconds passed = sample_time(samples, i) - previous;

		previous += greater(passed, 0);
		if (passed < 0 || sample->down >> doubt->voted.process & 1)
			continue;
		waited += passed;
		sample->count += !sample->count || sample->latest != doubt->txn;
		sample->latest = doubt->txn;
		sample->longest = greater(sample->longest, waited);
	}
}

static void add_gauge(json_t *gauges, const char *name, json_t *values)
{
	json_object_set_new(gauges, name,
			    json_pack("{s:s, s:o}", "statistic", "last", "values", values));
}

void doubt_series_add(const struct measured *run, const struct slices *grid, json_t *gauges)
{
	struct doubt_samples samples = {.from = grid->from,
					.step = greater(grid->width / SAMPLES_PER_SLICE, 1),
					.count = grid->count * SAMPLES_PER_SLICE};

	if (!run->result->blocked.decided && !run->result->blocked.undecided)
		return;
	json_t *counts = json_array(), *waits = json_array();

	samples.list = array_new(samples.count + 1, sizeof(*samples.list));
	mark_down_processes(run->world, &samples);
	check_doubts(run->world, sample_doubt, &samples);
	for (size_t first = 0; first < samples.count; first += SAMPLES_PER_SLICE) {
		double count = 0, taken = 0;
		nanoseconds longest = 0;

		for (size_t i = first; i < first + SAMPLES_PER_SLICE &&
				       (i == first || sample_time(&samples, i) < grid->until);
		     i++) {
			count += samples.list[i].count;
			longest = greater(longest, samples.list[i].longest);
			taken++;
		}
		json_array_append_new(counts, json_pack("[f, i]", count / taken, 1));
		json_array_append_new(waits, json_pack("[I, i]", (json_int_t)longest, 1));
	}
	add_gauge(gauges, "in_doubt", counts);
	add_gauge(gauges, "in_doubt_longest", waits);
	free(samples.list);
}
