/* Availability over time: the share of successes, above how many were asked for and answered. */
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>

/* Returns the invocations per second. */
static double invoked_rate(const struct slices *slices, const struct time_window *window)
{
	return window->samples / slices_total(slices, SLICE_SECONDS, window->first, window->end);
}

/* The buckets of which the greater part was avoidable. */
static bool was_avoidable(const struct recorded *run, unsigned i)
{
	return run->buckets[i].avoidable * 2 > bucket_end(run, i) - i * run->width;
}

/* Finds the next stretch of avoidable buckets from `*first` on. At a low load, an old lost operation
 * makes every empty bucket avoidable, so the stretch must have an outage or a new failure. */
static bool next_avoidable(const struct show *show, unsigned *first, unsigned *end)
{
	const struct recorded *run = show->run;
	const struct slices *slices = &show->series.pooled;

	for (; *first < run->bucket_count; *first = *end + 1) {
		bool unserved = false;

		for (*end = *first; *end < run->bucket_count && was_avoidable(run, *end); ++*end) {
			size_t slice = (size_t)(*end * run->width / slices->width);

			unserved |= run->buckets[*end].ok < run->buckets[*end].invoked ||
				    (slice < slices->count &&
				     show->series.service[slice] >= SERVICE_SLOW);
		}
		if (unserved)
			return true;
	}
	return false;
}

static void write_avoidable(const struct show *show, FILE *out)
{
	begin_block(out, "avoidable", "from (s), to (s)");
	for (unsigned first = 0, end; next_avoidable(show, &first, &end); first = end)
		fprintf(out, "%.6f %.6f\n", seconds(first * show->run->width),
			seconds(bucket_end(show->run, end - 1)));
	end_block(out);
}

/* A bucket that is empty by chance extends the one before it, so that it does not look like 0%. */
static void write_shares(const struct time_series *series, nanoseconds last_response, FILE *out)
{
	const struct slices *slices = &series->pooled;
	bool failed = false;

	begin_block(out, "buckets", "from (s), successful (%), 100 if any was invoked (%)");
	for (size_t i = 0; i < slices->count; i++) {
		const double *sum = slices->list[i].sum;

		if (i && sum[SLICE_INVOKED] <= 0 && slices_time(slices, i) < last_response &&
		    series->service[i] != SERVICE_IDLE && series->service[i] != SERVICE_DOWN &&
		    !(failed && series->ends[i]))
			continue;
		failed = sum[SLICE_OK] < sum[SLICE_INVOKED];
		fprintf(out, "%.6f %.4f %d\n", seconds(slices_time(slices, i)),
			100 * sum[SLICE_OK] / fmax(sum[SLICE_INVOKED], 1),
			sum[SLICE_INVOKED] > 0 ? 100 : 0);
	}
	if (slices->count)
		fprintf(out, "%.6f 0 0\n", seconds(slices->until));
	end_block(out);
}

/* From the first invocation to the last answer. Where clients have not begun, or have ended by
 * themselves, nothing is asked for, and nothing fails. */
static void busy_time(const struct recorded *run, nanoseconds busy[2])
{
	busy[0] = run->count ? run->calls[0].invoked : 0;
	busy[1] = 0;
	for (size_t i = 0; i < run->count; i++)
		if (!is_probe(run, &run->calls[i]) && run->calls[i].ended > busy[1])
			busy[1] = run->calls[i].ended;
}

void availability_data(const struct show *show, FILE *out)
{
	const struct recorded *run = show->run;
	nanoseconds busy[2];
	const struct slices *slices = &show->series.pooled;
	size_t count;
	struct time_window *windows = show_windows(show, "throughput", &count), *last = NULL;

	write_faults(show, out);
	write_avoidable(show, out);
	busy_time(run, busy);
	write_shares(&show->series, busy[1], out);
	begin_block(out, "rates", "from (s), invoked (1/s), successful by completion time (1/s)");
	for (struct time_window *window = windows; window < windows + count; window++) {
		if (window->too_few || slices_time(slices, window->end) <= busy[0] ||
		    slices_time(slices, window->first) >= busy[1])
			continue;
		last = window;
		fprintf(out, "%.6f %.4f %.4f\n", seconds(slices_time(slices, last->first)),
			invoked_rate(slices, last), last->y.value);
	}
	if (last)
		fprintf(out, "%.6f %.4f %.4f\n", seconds(slices_time(slices, last->end)),
			invoked_rate(slices, last), last->y.value);
	free(windows);
	end_block(out);
}

void availability_sizes(const struct show *show, FILE *out)
{
	const struct recorded *run = show->run;
	unsigned first = 0, end;
	bool avoidable = next_avoidable(show, &first, &end), failed = false;
	double most = 1;
	size_t count;
	struct time_window *windows = show_windows(show, "throughput", &count);

	for (unsigned i = 0; i < run->bucket_count; i++)
		failed |= run->buckets[i].ok < run->buckets[i].invoked;
	for (size_t i = 0; i < count; i++)
		most = fmax(most, fmax(invoked_rate(&show->series.pooled, &windows[i]),
				       windows[i].y.value));
	free(windows);
	fprintf(out, "y_max = %g\nhas_avoidable = %d\nhas_failures = %d\n", most * 1.08, avoidable,
		failed);
}

void availability_caption(const struct show *show, FILE *out)
{
	const double availability = recorded_metric(show->run, "availability");
	const double former = recorded_metric(show->run, "v1_availability");
	const double avoidable = recorded_metric(show->run, "avoidable_unavailability");

	fprintf(out,
		"Availability over time. The upper panel shows the percentage of operations that "
		"succeeded, by invocation time, in buckets of %g ms. A bucket without invocations "
		"joins the one before it, but is blank in an outage or a long pause. "
		"The lower panel shows the rate of invocations and the throughput, which "
		"counts each success at the time of its response (",
		milliseconds(show->series.pooled.width));
	show_describe_windows(show, "throughput", out);
	fputs("). Unavailability is avoidable if no operation succeeded although a server reached "
	      "a live quorum and a waiting client could reach it. The strip between the panels "
	      "marks a bucket if this held for more than half of it, unless clients only waited "
	      "for earlier operations.\n",
	      out);
	if (isfinite(availability))
		fprintf(out, "Availability: %.4f%%. ", 100 * availability);
	else if (isfinite(former))
		fprintf(out, "Successes per invocation: %.4f%%. ", 100 * former);
	else
		fputs("Availability: not measured. ", out);
	fputs("Avoidable unavailability: ", out);
	if (!isfinite(avoidable))
		fprintf(out, "not measured.\n");
	else
		fprintf(out, "%.3f s.\n", avoidable / 1e9);
}
