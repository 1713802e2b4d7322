/* Latency over time: each operation as a point, or all of them as a ribbon of percentiles. */
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"

enum { POINTS_MAX = 20000, DENSE = 3000, RIBBON_WANTS = 100 };
#define PANEL_CM        5.2 /* its height */
#define COLUMN_PANEL_CM 4.0

/* ---- Points ---------------------------------------------------------------------------------- */

/* Every how many-th success is drawn: a picture of a million points says no more. */
static size_t thinning(const struct recorded *run)
{
	return run->count / POINTS_MAX + 1;
}

static void write_outcome(const struct recorded *run, enum history_type outcome, const char *name,
			  FILE *out)
{
	size_t every = outcome == HISTORY_OK ? thinning(run) : 1, seen = 0;

	begin_block(out, name, "invoked (s), latency (ms)");
	for (size_t i = 0; i < run->count; i++) {
		const struct timed_call *call = &run->calls[i];

		if (call->outcome == outcome && !is_probe(run, call) && seen++ % every == 0)
			fprintf(out, "%.6f %.6f\n", seconds(call->invoked),
				milliseconds(call->ended - call->invoked));
	}
	end_block(out);
}

void latency_data(const struct show *show, FILE *out)
{
	write_faults(show, out);
	write_outcome(show->run, HISTORY_OK, "ok", out);
	write_outcome(show->run, HISTORY_FAIL, "fail", out);
	write_outcome(show->run, HISTORY_INFO, "unknown", out);
}

/* A little around all latencies, and at least a power of ten. The axis continues without ticks by
 * the factor `headroom` if that is not 0. */
static void write_range(const struct show *show, double least, double most, double headroom,
			FILE *out)
{
	double high = show->column ? COLUMN_PANEL_CM : PANEL_CM;

	if (most <= 0)
		least = most = 1;
	if (least <= 0) /* a network without latency */
		least = most / 1000;
	if (most < 4 * least)
		least = most / 4;
	double top = most * (headroom > 0 ? headroom : 1.7);

	fprintf(out, "panel = %g\ny_min = %g\ny_max = %g\n", high, least / 1.7, top);
	write_ticks('y', least / 1.7, headroom > 0 ? most * 1.001 : top,
		    headroom > 0 ? high * 0.8 : high, out);
}

void latency_sizes(const struct show *show, FILE *out)
{
	const struct recorded *run = show->run;
	double least = 1e9, most = 0;
	bool occurs[HISTORY_INFO + 1] = {false};

	for (size_t i = 0; i < run->count; i++) {
		double latency = milliseconds(run->calls[i].ended - run->calls[i].invoked);

		if (is_probe(run, &run->calls[i]))
			continue;
		occurs[run->calls[i].outcome] = true;
		if (latency > 0 && latency < least)
			least = latency;
		if (latency > most)
			most = latency;
	}
	write_range(show, least, most, 0, out);
	fprintf(out, "timeout = %g\n",
		most >= milliseconds(run->deadline) ? milliseconds(run->deadline) : 0);
	fprintf(out, "dot = %g\nhas_ok = %d\nhas_fail = %d\nhas_unknown = %d\n",
		run->count > DENSE ? 0.16 : 0.28, occurs[HISTORY_OK], occurs[HISTORY_FAIL],
		occurs[HISTORY_INFO]);
}

void latency_caption(const struct show *show, FILE *out)
{
	fprintf(out,
		"Latency of each operation by invocation time, on a logarithmic scale. For a "
		"failed operation, this is the time until the client learned of the failure. For "
		"an operation with an unknown outcome, it is the time until the client gave up, "
		"which is a lower bound. "
		"A transaction that the state machine rejects is successful.\n");
	if (thinning(show->run) > 1)
		fprintf(out, "Only one in %zu successful operations is plotted.\n",
			thinning(show->run));
}

/* ---- A ribbon -------------------------------------------------------------------------------- */

struct slice {
	nanoseconds from, to, p50, p95, p99;
	size_t count;
};

/* The operations invoked in a part of time; *call moves behind them. */
static struct slice slice_at(const struct recorded *run, unsigned first, size_t *call,
			     nanoseconds *latency)
{
	unsigned last = first + slice_buckets(run, RIBBON_WANTS) - 1;

	if (last >= run->bucket_count)
		last = run->bucket_count - 1;
	struct slice slice = {.from = first * run->width, .to = bucket_end(run, last)};
	size_t begin = *call;

	while (*call < run->count && run->calls[*call].invoked < slice.to)
		++*call;
	size_t ok = latencies(run->calls, begin, *call, latency);

	slice.count = *call - begin;
	slice.p50 = percentile(latency, ok, slice.count, run->deadline, 50);
	slice.p95 = percentile(latency, ok, slice.count, run->deadline, 95);
	slice.p99 = percentile(latency, ok, slice.count, run->deadline, 99);
	return slice;
}

/* Every part of time in turn, to `take`. */
static void each_slice(const struct recorded *run, void (*take)(const struct slice *, void *),
		       void *context)
{
	nanoseconds *latency = array_new(run->count + 1, sizeof(*latency));
	size_t call = 0;

	for (unsigned i = 0; i < run->bucket_count; i += slice_buckets(run, RIBBON_WANTS)) {
		struct slice slice = slice_at(run, i, &call, latency);

		take(&slice, context);
	}
	free(latency);
}

/* Two rows, so that a part is a step; a gap where nothing was invoked. No blank line is written:
 * the second of two would end the block. */
static void write_slice(const struct slice *slice, void *context)
{
	const nanoseconds ends[] = {slice->from, slice->to};
	FILE *out = context;

	for (unsigned i = 0; slice->count && i < 2; i++)
		fprintf(out, "%.6f %.6f %.6f %.6f %zu\n", seconds(ends[i]),
			milliseconds(slice->p50), milliseconds(slice->p95),
			milliseconds(slice->p99), slice->count);
	if (!slice->count)
		fputs("NaN NaN NaN NaN NaN\n", out);
}

/* As one box. */
static void write_band(const struct slice *slice, void *context)
{
	if (slice->count)
		fprintf(context, "%.6f %.6f %.6f %.6f\n", seconds(slice->from), seconds(slice->to),
			milliseconds(slice->p50), milliseconds(slice->p99));
}

struct censored_block {
	nanoseconds deadline;
	FILE *out;
};

static void write_censored(const struct slice *slice, void *context)
{
	const struct censored_block *block = context;

	if (slice->count && slice->p99 >= block->deadline)
		fprintf(block->out, "%.6f %.6f %d %d\n", seconds(slice->from), seconds(slice->to),
			slice->p50 >= block->deadline, slice->p95 >= block->deadline);
}

void ribbon_data(const struct show *show, FILE *out)
{
	write_faults(show, out);
	begin_block(out, "band", "from (s), to (s), p50 (ms), p99 (ms)");
	each_slice(show->run, write_band, out);
	end_block(out);
	begin_block(out, "ribbon", "time (s), p50 (ms), p95 (ms), p99 (ms), operations");
	each_slice(show->run, write_slice, out);
	end_block(out);
	begin_block(out, "censored",
		    "from (s), to (s), 1 if p50 is beyond the timeout, 1 if p95 is; p99 always is");
	each_slice(show->run, write_censored, &(struct censored_block){show->run->deadline, out});
	end_block(out);
}

struct range {
	nanoseconds least, most;
};

static void widen(const struct slice *slice, void *context)
{
	struct range *range = context;

	if (!slice->count)
		return;
	if (slice->p50 < range->least)
		range->least = slice->p50;
	if (slice->p99 > range->most)
		range->most = slice->p99;
}

void ribbon_sizes(const struct show *show, FILE *out)
{
	struct range range = {INT64_MAX, 0};

	each_slice(show->run, widen, &range);
	double least = range.most ? milliseconds(range.least) : 1, most = milliseconds(range.most);
	bool censored = range.most >= show->run->deadline;
	/* Censored percentiles have three rows above the timeout, each this factor high. */
	double row = pow(fmax(least > 0 ? most / least : 1000, 4) * 3, 0.05);

	write_range(show, least, most, censored ? pow(row, 3.7) : 0, out);
	fprintf(out, "timeout = %.6f\ncensored_row = %g\n", censored ? most : 0, row);
}

void ribbon_caption(const struct show *show, FILE *out)
{
	fprintf(out,
		"Latency percentiles (nearest rank) by invocation time, in intervals of %g ms. The "
		"band spans p50 to p99, and the lines show p50 and p95. An unsuccessful operation "
		"is censored: it counts as slower than the client timeout, %g ms. A percentile "
		"beyond the timeout has no value, and is marked by a bar above the timeout line. A "
		"gap is an interval "
		"without invocations.\n",
		milliseconds(show->run->width * slice_buckets(show->run, RIBBON_WANTS)),
		milliseconds(show->run->deadline));
}
