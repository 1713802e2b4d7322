/* See progress.h. Progress goes to stderr, so that stdout does not depend on the machine's speed.
 */
#include "sim/search/workers/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/text.h"

enum { FIRST_AFTER_MS = 2000 };
/* The time between the lines of a log doubles within these bounds. */
enum { LOG_LEAST_MS = 10000, LOG_MOST_MS = 60000 };

void progress_begin(struct progress *progress)
{
	progress->unit = "run";
	progress->before = 0;
	progress->findings = 0;
	progress->logs = false;
	progress->detail[0] = '\0';
	progress->terminal = isatty(STDERR_FILENO);
	progress->shown = false;
	progress->began = progress->last = wall_ms();
}

static bool is_due(const struct progress *progress, int64_t now)
{
	int64_t wait = progress->last - progress->began;

	if (!progress->terminal && !progress->logs)
		return false;
	if (progress->terminal)
		return now - progress->began >= FIRST_AFTER_MS &&
		       now - progress->last >= PROGRESS_UPDATE_MS;
	wait = wait < LOG_LEAST_MS ? LOG_LEAST_MS : wait > LOG_MOST_MS ? LOG_MOST_MS : wait;
	return now - progress->last >= wait;
}

static void end_line(struct progress *progress, int64_t now)
{
	fprintf(stderr, "%s%s", progress->detail, progress->terminal ? "" : "\n");
	fflush(stderr);
	progress->last = now;
	progress->shown = progress->terminal;
}

void progress_show(struct progress *progress, const char *name, uint64_t done, uint64_t of,
		   int64_t ends)
{
	int64_t now = wall_ms();
	bool timed = ends && ends != INT64_MAX;

	if (!is_due(progress, now))
		return;
	fprintf(stderr, "%s%s: %" PRIu64, progress->terminal ? "\r\033[K" : "", name, done);
	if (of && done <= of && !timed)
		fprintf(stderr, " of %" PRIu64, of);
	fprintf(stderr, " %s%s", progress->unit, plural(of && !timed ? of : done));
	if (progress->findings)
		fprintf(stderr, ", %u finding%s", progress->findings, plural(progress->findings));
	if (timed)
		fprintf(stderr, ", about %.0f s left",
			ends > now ? (double)(ends - now) / 1000 : 0);
	else if (of >= done && done > progress->before)
		fprintf(stderr, ", about %.0f s left",
			(double)(now - progress->began) / 1000 * (double)(of - done) /
				(double)(done - progress->before));
	end_line(progress, now);
}

void progress_show_run(struct progress *progress, const char *name, uint64_t seed, double seconds,
		       const char *phase)
{
	int64_t now = wall_ms();

	if (!is_due(progress, now))
		return;
	fprintf(stderr, "%s%s: seed %" PRIu64 " is at %.3f s of simulated time (%s)",
		progress->terminal ? "\r\033[K" : "", name, seed, seconds, phase);
	end_line(progress, now);
}

void progress_end(struct progress *progress)
{
	if (progress->shown)
		fputs("\r\033[K", stderr);
	progress->shown = false;
}
