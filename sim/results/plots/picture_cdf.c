/*
 * How latency is distributed: the cumulative share, and the tail on two logarithmic axes.
 *
 * Refusals are omitted. Timeouts are censored: they count in the total, so the CDF ends below 100%,
 * and the tail ends flat.
 */
#include "sim/base/text.h"
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"

enum { STEPS = 200 };

/* What is measured by latency: as in metrics.h. */
static bool measured(const struct recorded *run, const struct timed_call *call)
{
	return call->invoked >= run->warmup && (run->healed < 0 || call->invoked <= run->healed);
}

/* As in fault_period(), a fault that the heal has ended counts as lasting. */
static bool overlaps_fault(const struct recorded *run, const struct timed_call *call)
{
	for (unsigned i = 0; i < run->fault_count; i++) {
		const struct recorded_fault *fault = &run->faults[i];

		if (call->ended >= fault->began && fault->began != fault->ended &&
		    (run->healed < 0 || fault->began < run->healed) &&
		    (fault->ended < 0 || fault->ended == run->healed ||
		     call->invoked < fault->ended))
			return true;
	}
	return false;
}

static bool in_curve(const struct recorded *run, const struct timed_call *call, int under_fault)
{
	return measured(run, call) && !call_is_refusal(call, run->deadline) &&
	       (under_fault < 0 || overlaps_fault(run, call) == (under_fault == 1));
}

nanoseconds *sorted_latencies(const struct recorded *run, int under_fault, size_t *count)
{
	struct timed_call *calls = array_new(run->count + 1, sizeof(*calls));
	nanoseconds *latency = array_new(run->count + 1, sizeof(*latency));
	size_t chosen = 0;

	for (size_t i = 0; i < run->count; i++)
		if (in_curve(run, &run->calls[i], under_fault))
			calls[chosen++] = run->calls[i];
	*count = latencies(calls, 0, chosen, latency);
	free(calls);
	return latency;
}

/* Writes the i-th fastest of `all` operations: its latency, the CDF and the CCDF. */
static void write_rank(const nanoseconds *sorted, size_t all, size_t i, FILE *out)
{
	fprintf(out, "%.6f %.6f %.9g\n", milliseconds(sorted[i]),
		100.0 * (double)(i + 1) / (double)all, (double)(all - i) / (double)all);
}

static void write_timeout(const struct recorded *run, size_t ok, size_t all, FILE *out)
{
	if (ok < all)
		fprintf(out, "%.6f %.6f %.9g\n", milliseconds(run->deadline),
			100.0 * (double)ok / (double)all, (double)(all - ok) / (double)all);
}

/* The rows become denser towards the slowest operations, of which none is left out. */
static void write_distribution_of(const nanoseconds *sorted, size_t ok, size_t all, FILE *out)
{
	for (size_t i = 0; i < ok; i += (ok - i) / STEPS + 1)
		write_rank(sorted, all, i, out);
}

/* ---- The picture ----------------------------------------------------------------------------- */

static const struct {
	const char *name, *words;
	int under_fault;
} curves[] = {{"all", "all", -1}, {"calm", "no fault active", 0}, {"faulty", "during a fault", 1}};
enum { CURVES = sizeof(curves) / sizeof(curves[0]) };
#define PANEL_CM        5.6 /* its height */
#define COLUMN_PANEL_CM 3.8
#define BETWEEN_CM      1.7

/* Points of a curve that have a mark: the same ranks of each. */
static void write_marks(const char *curve, const nanoseconds *sorted, size_t count, size_t all,
			FILE *out)
{
	static const size_t thousandths[] = {100, 250, 500, 750, 900, 970, 990, 997, 999};
	char name[24];

	snprintf(name, sizeof(name), "%s-marks", curve);
	begin_block(out, name, "the same columns, for the ranks that have a marker");
	for (size_t i = 0; count && i < sizeof(thousandths) / sizeof(thousandths[0]); i++)
		write_rank(sorted, all, (count * thousandths[i] + 999) / 1000 - 1, out);
	end_block(out);
}

/* How many operations the curve would have, had all succeeded. */
static size_t asked(const struct recorded *run, int under_fault)
{
	size_t count = 0;

	for (size_t i = 0; i < run->count; i++)
		count += in_curve(run, &run->calls[i], under_fault);
	return count;
}

static size_t count_refusals(const struct recorded *run)
{
	size_t count = 0;

	for (size_t i = 0; i < run->count; i++)
		count += measured(run, &run->calls[i]) &&
			 call_is_refusal(&run->calls[i], run->deadline);
	return count;
}

/* Two of the curves say nothing where there was no fault, or never a calm. */
static bool drawn(unsigned curve, size_t count, size_t all)
{
	return count && (curve == 0 || count < all);
}

void cdf_data(const struct show *show, FILE *out)
{
	size_t ok, all = asked(show->run, -1);
	char name[24];

	for (unsigned i = 0; i < CURVES; i++) {
		nanoseconds *sorted = sorted_latencies(show->run, curves[i].under_fault, &ok);
		size_t count = asked(show->run, curves[i].under_fault);

		if (!drawn(i, count, all))
			ok = count = 0;
		begin_block(out, curves[i].name, "latency (ms), CDF (%), CCDF (fraction)");
		write_distribution_of(sorted, ok, count, out);
		write_timeout(show->run, ok, count, out);
		end_block(out);
		write_marks(curves[i].name, sorted, ok, count, out);
		snprintf(name, sizeof(name), "%s-timeout", curves[i].name);
		begin_block(out, name, "the same columns, at the client timeout");
		write_timeout(show->run, ok, count, out);
		end_block(out);
		free(sorted);
	}
}

void cdf_sizes(const struct show *show, FILE *out)
{
	double wide = inner_cm(show->column), high = show->column ? COLUMN_PANEL_CM : PANEL_CM;
	nanoseconds least = 0, most = 0;
	size_t ok, all = asked(show->run, -1);
	double rarest = 1;
	unsigned shown = 0;

	for (unsigned i = 0; i < CURVES; i++) {
		nanoseconds *sorted = sorted_latencies(show->run, curves[i].under_fault, &ok);
		size_t count = asked(show->run, curves[i].under_fault);

		if (i == 0 && ok) {
			least = sorted[0];
			most = ok < all ? show->run->deadline : sorted[ok - 1];
			fprintf(out, "has_timeouts = %d\n", ok < all);
		}
		if (drawn(i, count, all)) {
			fprintf(out, "title_%s = '%s: %zu of %zu%s succeeded'\n", curves[i].name,
				curves[i].words, ok, count,
				count_refusals(show->run) ? " unrefused" : "");
			rarest = fmin(rarest,
				      (double)(ok < count ? count - ok : 1) / (double)count);
			shown++;
		} else {
			fprintf(out, "title_%s = ''\n", curves[i].name);
		}
		free(sorted);
	}
	if (least <= 0)
		least = most > 0 ? most / 100 + 1 : 1;
	if (most < 4 * least)
		most = 4 * least;
	if (!show->column)
		wide = (wide - BETWEEN_CM) / 2;
	fprintf(out, "panel = %g\nbetween = %g\nwide = %g\n", high, BETWEEN_CM, wide);
	fprintf(out, "curves_shown = %u\nx_least = %g\nx_most = %g\ny_least = %g\n", shown,
		milliseconds(least) / 1.3, milliseconds(most) * 1.4, rarest / 2);
	write_ticks('x', milliseconds(least) / 1.3, milliseconds(most) * 1.4, wide, out);
	write_ticks('y', rarest / 2, 1, high, out);
}

static void tell_percentiles(const struct recorded *run, unsigned curve, const nanoseconds *sorted,
			     size_t ok, FILE *out)
{
	static const struct {
		const char *name;
		unsigned percent;
	} of[] = {{"median", 50}, {"p95", 95}, {"p99", 99}, {"max", 100}};
	size_t count = asked(run, curves[curve].under_fault);

	fprintf(out, "%s: %zu of %zu%s operation%s succeeded;", curves[curve].words, ok, count,
		count_refusals(run) ? " unrefused" : "", plural(count));
	for (unsigned i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
		nanoseconds at = percentile(sorted, ok, count, run->deadline, of[i].percent);

		fprintf(out, "%s %s %s%.3f ms", i ? "," : "", of[i].name,
			at < run->deadline ? "" : "over ", milliseconds(at));
	}
	fputs(".\n", out);
}

void cdf_caption(const struct show *show, FILE *out)
{
	const struct recorded *run = show->run;
	const size_t refusals = count_refusals(run);
	size_t count;

	fprintf(out, "Latency distribution of the operations that one run invoked between the "
		     "warm-up and the heal. The CDF is the percentage with at most a given "
		     "latency. The CCDF is the fraction with at least that latency, on logarithmic "
		     "axes. Operations are grouped by whether they overlap a fault. "
		     "Timeouts are censored at the client timeout, where "
		     "an open circle ends the curve. The percentiles below are nearest ranks and "
		     "include them.\n");
	if (refusals)
		fprintf(out, "The plot omits %zu refused or aborted operation%s.\n", refusals,
			plural(refusals));
	for (unsigned i = 0; i < CURVES; i++) {
		nanoseconds *sorted = sorted_latencies(run, curves[i].under_fault, &count);

		if (count)
			tell_percentiles(run, i, sorted, count, out);
		free(sorted);
	}
}
