/* See tail.h. */
#include "sim/results/plots/tail.h"

#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/results/plots/picture.h"
#include "sim/results/plots/scripts.h"

/* The extent of one or more curves. */
struct tail_range {
	double fastest, slowest; /* Milliseconds. */
	double rarest;           /* A fraction of the operations. */
};

static double bin_milliseconds(const struct pooled *pooled, unsigned bin)
{
	return fmin(pooled_bin_limit(bin), (double)pooled->deadline) / 1e6;
}

static void include_latency(struct tail_range *range, double latency)
{
	range->fastest = range->fastest > 0 ? fmin(range->fastest, latency) : latency;
	range->slowest = fmax(range->slowest, latency);
}

static void tail_widen(struct tail_range *range, const struct pooled *pooled)
{
	uint64_t all = pooled_successes(pooled) + pooled->timeouts, rarest = 0;

	for (unsigned i = 0; i < POOLED_LATENCY_BINS; i++)
		if (pooled->successes[i]) {
			include_latency(range, bin_milliseconds(pooled, i));
			rarest = pooled->successes[i];
		}
	if (pooled->timeouts) {
		include_latency(range, milliseconds(pooled->deadline));
		rarest = pooled->timeouts;
	}
	if (all)
		range->rarest = fmin(range->rarest > 0 ? range->rarest : 1,
				     (double)rarest / (double)all);
}

static void tail_write_axes(struct tail_range range, double width, double height, FILE *out)
{
	double slowest = range.slowest > 0 ? range.slowest : 1;
	double from = fmin(range.fastest > 0 ? range.fastest : 1, slowest / 4) / 1.3;
	/* The margin has room for the marker of a timeout. */
	double to = slowest * pow(slowest / from, 0.35 / width);
	double bottom = fmin(range.rarest > 0 ? range.rarest : 1, 0.2) / 2;

	fprintf(out, "x_least = %g\nx_most = %g\ny_least = %g\ny_most = 1.2\n", from, to, bottom);
	write_ticks('x', from, to, width, out);
	write_ticks('y', bottom, 1, height, out);
}

static void tail_write_data(const struct pooled *pooled, char letter, FILE *out)
{
	uint64_t all = pooled_successes(pooled) + pooled->timeouts, left = all;
	char name[16];

	snprintf(name, sizeof(name), "tail-%c", letter);
	begin_block(out, name,
		    "latency (ms), fraction of the operations that took at least as long; two rows "
		    "per step");
	for (unsigned i = 0; i < POOLED_LATENCY_BINS; i++) {
		if (!pooled->successes[i])
			continue;
		fprintf(out, "%.6f %.9g\n", bin_milliseconds(pooled, i),
			(double)left / (double)all);
		left -= pooled->successes[i];
		if (left)
			fprintf(out, "%.6f %.9g\n", bin_milliseconds(pooled, i),
				(double)left / (double)all);
	}
	if (left && left == all)
		fprintf(out, "%.6f 1\n", pooled_bin_limit(0) / 1e6);
	if (left)
		fprintf(out, "%.6f %.9g\n", milliseconds(pooled->deadline),
			(double)left / (double)all);
	end_block(out);
	snprintf(name, sizeof(name), "timeout-%c", letter);
	begin_block(out, name, "client timeout (ms), fraction of unsuccessful operations");
	if (left)
		fprintf(out, "%.6f %.9g\n", milliseconds(pooled->deadline),
			(double)left / (double)all);
	end_block(out);
}

static void tail_describe(const struct pooled *pooled, FILE *out)
{
	fprintf(out,
		"n = %" PRIu64 " operation%s of %" PRIu64 " seed%s, %" PRIu64
		" of them unsuccessful",
		pooled_successes(pooled) + pooled->timeouts,
		plural(pooled_successes(pooled) + pooled->timeouts), pooled->runs,
		pooled->runs == 1 ? "" : "s", pooled->timeouts);
	if (pooled->refusals)
		fprintf(out, ", without %" PRIu64 " refused or aborted", pooled->refusals);
}

static void write_tail_caption(const struct compared *list, unsigned count, FILE *out)
{
	fputs("Latency tail of all seeds: the fraction of the operations in the measured interval "
	      "that took at least a given latency (CCDF), on logarithmic axes. Latencies are "
	      "rounded up by at most 3%. Timeouts are censored: they stay in the tail until the "
	      "client timeout, where an open circle shows their fraction. No confidence interval "
	      "is shown, because the operations of a run are not independent.\n",
	      out);
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "%s: ", list[i].name);
		tail_describe(&list[i].pooled, out);
		if (list[i].pooled.runs < list[i].seeds)
			fprintf(out, "; only these of its %zu seeds have stored latencies",
				list[i].seeds);
		fputs(".\n", out);
	}
	compare_caption_end(list, count, out);
}

enum plots_outcome tail_draw_each(struct folder *folder, const struct compared *list,
				  unsigned count, bool column, FILE *log)
{
	struct tail_range range = {};
	struct plot_files files;
	const double panel = column ? 4.6 : 6;
	bool has_timeouts = false;

	plot_files_begin(&files);
	for (unsigned i = 0; i < count; i++) {
		tail_widen(&range, &list[i].pooled);
		tail_write_data(&list[i].pooled, (char)('A' + i), files.data);
		has_timeouts |= list[i].pooled.timeouts > 0;
	}
	compare_script_begin("tail", list, count, column, files.script);
	fprintf(files.script, "panel = %g\nhas_timeouts = %d\n", panel, has_timeouts);
	tail_write_axes(range, inner_cm(column), panel, files.script);
	fputs("sentence = 'no operation was invoked'\n", files.script);
	script_end(files.script, range.slowest > 0 ? script_tail : script_nothing);
	write_tail_caption(list, count, files.caption);
	return plot_files_commit(&files, folder, "tail") ? picture_draw(folder, "tail", log)
							 : PLOTS_UNWRITTEN;
}

enum plots_outcome tail_draw(struct folder *folder, const struct pooled *pooled, const char *build,
			     bool column, FILE *log)
{
	char path[PATH_MAX];
	struct compared one = {.pooled = *pooled};

	snprintf(one.name, sizeof(one.name), "%.*s", (int)sizeof(one.name) - 1,
		 realpath(folder->path, path) ? strrchr(path, '/') + 1 : folder->path);
	snprintf(one.run.build, sizeof(one.run.build), "%s", build);
	return tail_draw_each(folder, &one, 1, column, log);
}
