/* Latency percentiles over time. Each percentile has its own windows. */
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

enum { P50, P95, P99, PERCENTILES };
static const char *const metrics[PERCENTILES] = {"latency_p50", "latency_p95", "latency_p99"};

/* A period in which no window ends. */
struct ribbon_step {
	double from, to;        /* Seconds. */
	double ms[PERCENTILES]; /* NAN without a value. */
	double operations;
};

/* The caller frees the steps. */
static struct ribbon_step *list_steps(const struct show *show, size_t *count)
{
	const struct slices *slices = &show->series.pooled;
	struct ribbon_step *steps = array_new(slices->count + 1, sizeof(*steps));
	struct time_window *windows[PERCENTILES], *current[PERCENTILES];

	for (unsigned p = 0; p < PERCENTILES; p++)
		current[p] = windows[p] = show_windows(show, metrics[p], count);
	*count = 0;
	for (size_t first = 0, end; first < slices->count; first = end) {
		struct ribbon_step *step = &steps[(*count)++];

		end = slices->count;
		for (unsigned p = 0; p < PERCENTILES; p++) {
			current[p] += current[p]->end == first;
			end = current[p]->end < end ? current[p]->end : end;
			step->ms[p] = current[p]->y.value / 1e6;
		}
		step->from = seconds(slices_time(slices, first));
		step->to = seconds(slices_time(slices, end));
		step->operations = slices_total(slices, SLICE_INVOKED, first, end);
	}
	for (unsigned p = 0; p < PERCENTILES; p++)
		free(windows[p]);
	return steps;
}

void ribbon_data(const struct show *show, FILE *out)
{
	double timeout = milliseconds(show->run->deadline);
	size_t count;
	struct ribbon_step *steps = list_steps(show, &count);

	write_faults(show, out);
	begin_block(out, "band", "from (s), to (s), p50 (ms), p99 (ms)");
	for (const struct ribbon_step *step = steps; step < steps + count; step++)
		if (step->ms[P50] <= step->ms[P99])
			fprintf(out, "%.6f %.6f %.6f %.6f\n", step->from, step->to, step->ms[P50],
				step->ms[P99]);
	end_block(out);
	begin_block(out, "ribbon", "time (s), p50 (ms), p95 (ms), p99 (ms), operations");
	for (const struct ribbon_step *step = steps; step < steps + count; step++)
		for (unsigned end = 0; end < 2; end++)
			fprintf(out, "%.6f %.6f %.6f %.6f %.0f\n", end ? step->to : step->from,
				step->ms[P50], step->ms[P95], step->ms[P99], step->operations);
	end_block(out);
	begin_block(out, "censored",
		    "from (s), to (s), 1 if p50 is beyond the timeout, 1 if p95 is; p99 always is");
	for (const struct ribbon_step *step = steps; step < steps + count; step++) {
		bool p50 = step->ms[P50] >= timeout, p95 = p50 || step->ms[P95] >= timeout;

		if (p95 || step->ms[P99] >= timeout)
			fprintf(out, "%.6f %.6f %d %d\n", step->from, step->to, p50, p95);
	}
	end_block(out);
	free(steps);
}

struct extent {
	double least, most;          /* In milliseconds, or NAN without values. */
	double covered[PERCENTILES]; /* The fraction of the operations in steps with a value. */
};

static struct extent extent_of(const struct show *show)
{
	const struct slices *slices = &show->series.pooled;
	const double all = slices_total(slices, SLICE_INVOKED, 0, slices->count);
	struct extent extent = {.least = NAN, .most = NAN};
	size_t count;
	struct ribbon_step *steps = list_steps(show, &count);

	for (size_t i = 0; i < count; i++)
		for (unsigned p = 0; p < PERCENTILES; p++) {
			extent.least = fmin(extent.least, steps[i].ms[p]);
			extent.most = fmax(extent.most, steps[i].ms[p]);
			if (!isnan(steps[i].ms[p]))
				extent.covered[p] += steps[i].operations / all;
		}
	free(steps);
	return extent;
}

const char *ribbon_nothing(const struct show *show)
{
	const char *nothing = nothing_succeeded(show);

	return nothing || !isnan(extent_of(show).least) ? nothing
							: "too few operations for percentiles";
}

void ribbon_sizes(const struct show *show, FILE *out)
{
	struct extent extent = extent_of(show);
	double least = extent.least, most = extent.most;
	bool censored = most >= milliseconds(show->run->deadline);
	/* Censored percentiles have three rows above the timeout, each this factor high. */
	double row = pow(fmax(least > 0 ? most / least : 1000, 4) * 3, 0.05);

	latency_write_range(show, least, most, censored ? pow(row, 3.7) : 0, out);
	fprintf(out, "timeout = %.6f\ncensored_row = %g\nhas_p95 = %d\nhas_p99 = %d\n",
		censored ? most : 0, row, extent.covered[P95] > 0.5, extent.covered[P99] > 0.5);
}

void ribbon_caption(const struct show *show, FILE *out)
{
	fprintf(out,
		"Latency percentiles by invocation time, to within 1%%. The band spans p50 to p99, "
		"and the lines show p50 and p95. Refusals are omitted. A timeout is censored: it "
		"counts "
		"as slower than the client timeout, %g ms. A percentile beyond the timeout is "
		"marked by a bar above the timeout line. During an outage, the waiting operations "
		"replace those that blocked clients did not invoke, and p95 and p99 may be lower "
		"bounds.\n",
		milliseconds(show->run->deadline));
	for (unsigned p = 0; p < PERCENTILES; p++) {
		fprintf(out, "  %s: ", strchr(metrics[p], 'p'));
		show_describe_windows(show, metrics[p], out);
		fputc('\n', out);
	}
}
