/* Searches that find something, or are given up: see survival.h. */
#include "sim/results/plots/survival.h"

#include "sim/base/text.h"
#include "sim/results/plots/picture.h"
#include "sim/results/plots/scripts.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/results/io/digest.h"

/* A product of shares ends beside a half, a quarter by its rounding. */
#define ROUNDING 1e-9

static int by_length(const void *a, const void *b)
{
	const struct search *x = a, *y = b;

	return (x->length > y->length) - (x->length < y->length);
}

size_t survival_of(struct search *list, size_t count, struct survivors *steps)
{
	size_t step = 0;
	double share = 1;

	qsort(list, count, sizeof(*list), by_length);
	for (size_t from = 0, to; from < count; from = to) {
		size_t found = 0;

		for (to = from; to < count && list[to].length == list[from].length; to++)
			found += list[to].found;
		if (!found)
			continue;
		share *= 1 - (double)found / (double)(count - from);
		steps[step++] = (struct survivors){list[from].length, share};
	}
	return step;
}

struct reached search_percentile(struct search *list, size_t count, unsigned percent)
{
	struct survivors *steps = array_new(count + 1, sizeof(*steps));
	size_t needed = (count * percent + 99) / 100, found = 0, i = 0;

	survival_of(list, count, steps);
	for (size_t s = 0; s < count; s++)
		found += list[s].found;
	if (needed == 0 || found < needed) {
		free(steps);
		return (struct reached){needed ? list[needed - 1].length : 0, true};
	}
	/* Whom it takes no more from the given up, it takes from those that are left: there is one.
	 */
	while (steps[i].share * 100 > 100 - percent + ROUNDING)
		i++;
	struct reached reached = {steps[i].length, false};

	free(steps);
	return reached;
}

/* ---- The picture ----------------------------------------------------------------------------- */

#define PANEL_CM        6.5 /* its height */
#define COLUMN_PANEL_CM 5.0
#define SEEN_PERCENT    0.3 /* less of a step is thinner than its line */

/* For the axis. */
static double thousands(uint64_t length)
{
	return (double)length / 1000;
}

static void write_curve(const struct searches *curve, unsigned i, FILE *out)
{
	struct survivors *steps = array_new(curve->count + 1, sizeof(*steps));
	size_t step_count, step = 0;
	double share = 100;
	char name[32];

	step_count = survival_of(curve->list, curve->count, steps);
	snprintf(name, sizeof(name), "curve-%u", i + 1);
	begin_block(out, name, "events (thousands), not yet detected (%)");
	fputs("1e-9 100\n", out);
	for (size_t s = 0; s < step_count; s++) {
		if (share - steps[s].share * 100 < SEEN_PERCENT)
			continue;
		/* Both corners, for dashes go on along a line, and begin anew with each step. */
		fprintf(out, "%.3f %.6f\n", thousands(steps[s].length), share);
		share = steps[s].share * 100;
		fprintf(out, "%.3f %.6f\n", thousands(steps[s].length), share);
	}
	if (curve->count) /* up to the longest, which may have been given up */
		fprintf(out, "%.3f %.6f\n", thousands(curve->list[curve->count - 1].length),
			step_count ? steps[step_count - 1].share * 100 : 100);
	end_block(out);
	share = 100;
	snprintf(name, sizeof(name), "given-up-%u", i + 1);
	begin_block(out, name, "events (thousands), not yet detected (%)");
	for (size_t s = 0; s < curve->count; s++) {
		for (; step < step_count && steps[step].length <= curve->list[s].length; step++)
			share = steps[step].share * 100;
		if (!curve->list[s].found)
			fprintf(out, "%.3f %.6f\n", thousands(curve->list[s].length), share);
	}
	end_block(out);
	free(steps);
}

static void write_script(const struct searches *curves, unsigned count, bool column, FILE *out)
{
	double high = column ? COLUMN_PANEL_CM : PANEL_CM;
	uint64_t least = UINT64_MAX, most = 0;
	bool given_up = false;

	script_begin(out, "survival", column);
	fprintf(out, "x_max = 1\nlanes = 0\ncurves = %u\narray names[%u]\n", count, count);
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "names[%u] = '%s'\n", i + 1, curves[i].name);
		for (size_t s = 0; s < curves[i].count; s++) {
			const struct search *search = &curves[i].list[s];

			least = search->length && search->length < least ? search->length : least;
			most = search->length > most ? search->length : most;
			given_up |= !search->found;
		}
	}
	double from = thousands(least < most ? least : 1) / 1.3, to = thousands(most + 1) * 1.3;

	fprintf(out, "given_up = %d\npanel = %g\nx_least = %g\nx_most = %g\n", given_up, high, from,
		to);
	write_ticks('x', from, to, inner_cm(column), out);
	script_end(out, script_survival);
}

static void write_caption(const struct searches *curves, unsigned count, const char *words,
			  FILE *out)
{
	fprintf(out,
		"%s Each curve is the Kaplan-Meier estimate of the percentage of searches that "
		"have not yet detected their bug after a given number of simulated events "
		"(logarithmic axis). A cross marks a search that stopped without detecting its "
		"bug.\n",
		words);
	for (unsigned i = 0; i < count; i++) {
		struct reached median = search_percentile(curves[i].list, curves[i].count, 50);

		fprintf(out, "%s: %zu search%s, median %s%" PRIu64 " event%s\n", curves[i].name,
			curves[i].count, curves[i].count == 1 ? "" : "es",
			median.over ? "over " : "", median.length, plural(median.length));
	}
	plot_caption_end(out, build_digest);
}

enum plots_outcome survival_draw(struct folder *folder, const struct searches *curves,
				 unsigned count, bool column, const char *words, FILE *say)
{
	static const char *const files[] = {"survival.dat", "survival.gp", "survival.txt"};

	if (!plot_may_write(folder, "survival"))
		return PLOTS_UNWRITTEN;
	for (unsigned i = 0; i < 3; i++) {
		FILE *out = folder_file(folder, files[i]);

		if (!out)
			return PLOTS_UNWRITTEN;
		for (unsigned c = 0; i == 0 && c < count; c++)
			write_curve(&curves[c], c, out);
		if (i == 1)
			write_script(curves, count, column, out);
		else if (i == 2)
			write_caption(curves, count, words, out);
		if (!folder_close(folder, out, files[i]))
			return PLOTS_UNWRITTEN;
	}
	return picture_draw(folder, "survival", say);
}
