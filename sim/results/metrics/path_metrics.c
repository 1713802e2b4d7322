/* The latency breakdown: means over the critical paths of the measured, successful operations. */
#include "sim/results/metrics/measured.h"
#include "sim/run/experiments/continuation.h"
#include "sim/world/path/path.h"

/* The rows of one breakdown in table.h, relative to its first part. */
enum { ROW_LATENCY = -1, ROW_MESSAGES = PATH_PARTS, ROW_FSYNCS };
static_assert(FIGURE_PATH_FSYNCS - FIGURE_PATH_NETWORK == ROW_FSYNCS, "a row for each part");
static_assert(FIGURE_TAIL_FSYNCS - FIGURE_TAIL_NETWORK == ROW_FSYNCS, "a row for each part");

struct path_sums {
	int128_t parts[PATH_PARTS];
	uint64_t operations, messages, fsyncs;
};

size_t measured_path_count(const struct measured *run)
{
	const struct continuation *continuation = run->world->setup->continuation;

	return continuation ? continuation->first_path + continuation->path_count
			    : path_count(run->world);
}

const struct operation_path *measured_path(const struct measured *run, size_t index)
{
	const struct continuation *continuation = run->world->setup->continuation;

	if (continuation && index >= continuation->first_path)
		return &continuation->paths[index - continuation->first_path];
	return path_at(run->world, index);
}

static void add_path(struct path_sums *sums, const struct operation_path *path)
{
#pragma GCC unroll 8
	for (unsigned part = 0; part < PATH_PARTS; part++)
		sums->parts[part] += path->parts[part];
	sums->operations++;
	sums->messages += path->messages;
	sums->fsyncs += path->fsyncs;
}

/* Rounding the running total instead of each part makes the parts add up exactly. */
static void store_means(const struct path_sums *sums, const struct run_figure *rows,
			struct metrics *metrics)
{
	char *members = (char *)metrics;
	int128_t total = 0;
	nanoseconds mean = 0;

	for (unsigned part = 0; part < PATH_PARTS; part++) {
		nanoseconds before = mean;

		total += sums->parts[part];
		mean = sums->operations ? (nanoseconds)(total / sums->operations) : -1;
		*(nanoseconds *)(members + rows[part].at) = mean < 0 ? -1 : mean - before;
	}
	*(nanoseconds *)(members + rows[ROW_LATENCY].at) = mean;
	*(double *)(members + rows[ROW_MESSAGES].at) = ratio(sums->messages, sums->operations);
	*(double *)(members + rows[ROW_FSYNCS].at) = ratio(sums->fsyncs, sums->operations);
}

void path_metrics_compute(const struct measured *run, const bool *chosen, const nanoseconds *sorted,
			  size_t count, struct metrics *metrics)
{
	const size_t tail_first = count - (count + 99) / 100,
		     paths = count ? measured_path_count(run) : 0;
	struct path_sums all = {0}, tail = {0};
	bool approximate = run->scenario->traits.threads;
	size_t ties = 0; /* The slowest 1% have room for this many with their lowest latency. */

	while (tail_first + ties < count && sorted[tail_first + ties] == sorted[tail_first])
		ties++;
	for (size_t i = 0; i < paths; i++) {
		if (chosen && !chosen[i])
			continue;
		const struct operation_path *path = measured_path(run, i);
		const nanoseconds latency = path_latency(path);

		if (path->invoked < run->from || path->invoked > run->until ||
		    latency > metrics->deadline)
			continue;
		const bool fills_tie = latency == sorted[tail_first] && ties;

		add_path(&all, path);
		if (latency > sorted[tail_first] || fills_tie)
			add_path(&tail, path);
		ties -= fills_tie;
		approximate |= path->truncated;
	}
	store_means(&all, &run_figures[FIGURE_PATH_NETWORK], metrics);
	store_means(&tail, &run_figures[FIGURE_TAIL_NETWORK], metrics);
	metrics->path_approximate = all.operations ? approximate : -1;
}
