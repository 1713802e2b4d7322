/*
 * How long a coordinator's crash blocks transactions, against how long its repair takes.
 *
 * Blocked is who has voted and does not know the decision when the coordinator crashes; that lasts
 * until he does. If between crashes L others wait, on average, from their vote until there is a
 * decision, a crash finds as many; where only the coordinator can tell them, a repair of R seconds
 * blocks them for L R seconds. That estimate is drawn beside what was.
 */
#include "sim/base/text.h"
#include "sim/results/plots/compare.h"

#include "sim/results/plots/picture.h"
#include "sim/results/plots/scripts.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/results/metrics/statistic.h"

/* A downtime bin with fewer crashes gives no point. */
enum { CRASHES_LEAST = 6 };

/* Means over its crashes, in seconds, and the 95% interval of `blocked`. */
struct point {
	double repair, blocked, low, high;
	size_t crashes;
};

struct curve {
	struct point points[POOLED_DOWNTIME_BINS];
	unsigned count;
	size_t crashes;
	bool blocks;    /* At least one crash blocked a participant. */
	double waiting; /* for one coordinator, on average, between crashes */
};

/* ---- Points ---------------------------------------------------------------------------------- */

static struct point mean_of(const struct pooled_crashes *bin)
{
	double n = (double)bin->count, mean = bin->blocked / n;
	double variance = fmax(bin->blocked_squares - n * mean * mean, 0) / (n - 1);
	/* The sums have no third moment, so the skewness is that of a gamma distribution. */
	struct statistic blocked = statistic_of_moments(bin->count, mean, variance,
							mean > 0 ? 2 * sqrt(variance) / mean : 0);

	return (struct point){bin->downtime / n, mean, fmax(blocked.low, 0), blocked.high,
			      bin->count};
}

static struct curve curve_of(const struct pooled *pooled)
{
	struct curve curve = {.count = 0};

	curve.waiting = pooled->coordinator_up > 0 ? pooled->waited / pooled->coordinator_up : 0;
	for (unsigned i = 0; i < POOLED_DOWNTIME_BINS; i++) {
		curve.crashes += pooled->crashes[i].count;
		curve.blocks |= pooled->crashes[i].blocked > 0;
		if (pooled->crashes[i].count >= CRASHES_LEAST)
			curve.points[curve.count++] = mean_of(&pooled->crashes[i]);
	}
	return curve;
}

/* ---- The picture ----------------------------------------------------------------------------- */

static void write_data(const struct curve *curves, unsigned count, FILE *out)
{
	char name[16];

	for (unsigned i = 0; i < count; i++) {
		snprintf(name, sizeof(name), "blocked-%c", 'A' + (int)i);
		begin_block(
			out, name,
			"downtime (s), mean blocked time (s), 95% interval: low, high; crashes");
		for (unsigned p = 0; p < curves[i].count; p++) {
			const struct point *point = &curves[i].points[p];

			fprintf(out, "%.6f %.6f %.6f %.6f %zu\n", point->repair, point->blocked,
				point->low, point->high, point->crashes);
		}
		end_block(out);
	}
}

static void write_sizes(const struct curve *curves, unsigned count, bool column, FILE *out)
{
	double x_least = INFINITY, x_most = 0, y_least = INFINITY, y_most = 0;
	double high = column ? 5 : 7;

	for (unsigned i = 0; i < count; i++)
		for (unsigned p = 0; p < curves[i].count; p++) {
			const struct point *point = &curves[i].points[p];

			x_least = fmin(x_least, point->repair / 1.3);
			x_most = fmax(x_most, point->repair * 1.3);
			if (point->blocked > 0)
				y_least = fmin(y_least, point->blocked / 2);
			y_most = fmax(y_most, point->high * 1.3);
		}
	/* A narrower axis may have no numbered tick. */
	double widen = sqrt(fmax(5 * x_least / x_most, 1));

	x_least /= widen;
	x_most *= widen;
	fprintf(out,
		"panel = %g\nwaiting = %.6f\n"
		"x_least = %g\nx_most = %g\ny_least = %g\ny_most = %g\n",
		high, curves[0].waiting, x_least, x_most, y_least, y_most);
	write_ticks('x', x_least, x_most, inner_cm(column), out);
	write_ticks('y', y_least, y_most, high, out);
}

static void write_caption(const struct compared *list, const struct curve *curves, unsigned count,
			  FILE *out)
{
	fputs("Blocked time per coordinator crash against the coordinator's downtime, on "
	      "logarithmic axes. A participant is blocked if it has voted but has not learned the "
	      "decision when the coordinator crashes. Blocked time is the sum over these "
	      "participants, from the crash until each learns the decision. Each point is the mean "
	      "over at least six crashes of similar downtime, from all seeds, with a 95% "
	      "confidence interval (Student's t, widened for skewness).\n",
	      out);
	fprintf(out,
		"The thin black line is the estimate L x downtime for a protocol that blocks until "
		"the coordinator restarts. L = %.2f is the mean number of participants in %s that "
		"wait for a decision between crashes.\n",
		curves[0].waiting, list[0].name);
	for (unsigned i = 0; i < count; i++)
		fprintf(out, "%s: %" PRIu64 " of %zu seed%s, %zu crash%s\n", list[i].name,
			list[i].pooled.runs, list[i].seeds,
			plural(list[i].seeds), curves[i].crashes,
			curves[i].crashes == 1 ? "" : "es");
	compare_caption_end(list, count, out);
}

/* A logarithmic axis cannot show zero, so the plot needs a point above it. */
static bool has_positive_point(const struct curve *curves, unsigned count, FILE *say)
{
	bool blocks = false;

	for (unsigned i = 0; i < count; i++) {
		blocks |= curves[i].blocks;
		for (unsigned p = 0; p < curves[i].count; p++)
			if (curves[i].points[p].blocked > 0)
				return true;
	}
	if (say)
		fprintf(say, "%s; blocked time is not plotted.\n",
			blocks ? "Too few crashes blocked a participant"
			       : "No crash blocked any participant");
	return false;
}

enum plots_outcome blocked_draw(struct folder *folder, const struct compared *list, unsigned count,
				bool column, FILE *say)
{
	static const char *const files[] = {"blocked.dat", "blocked.gp", "blocked.txt"};
	struct curve curves[COMPARED_MAX] = {{.count = 0}};

	for (unsigned i = 0; i < count; i++) {
		curves[i] = curve_of(&list[i].pooled);
		if (!curves[i].count || curves[i].crashes <= list[i].pooled.runs)
			return PLOTS_SKIPPED;
	}
	if (!has_positive_point(curves, count, say))
		return PLOTS_SKIPPED;
	if (!plot_may_write(folder, "blocked"))
		return PLOTS_UNWRITTEN;
	for (unsigned i = 0; i < 3; i++) {
		FILE *out = folder_file(folder, files[i]);

		if (!out)
			return PLOTS_UNWRITTEN;
		if (i == 0) {
			write_data(curves, count, out);
		} else if (i == 1) {
			compare_script_begin("blocked", list, count, column, out);
			write_sizes(curves, count, column, out);
			script_end(out, script_blocked);
		} else {
			write_caption(list, curves, count, out);
		}
		if (!folder_close(folder, out, files[i]))
			return PLOTS_UNWRITTEN;
	}
	return picture_draw(folder, "blocked", say);
}
