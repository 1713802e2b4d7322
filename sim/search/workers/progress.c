/* See progress.h. Progress goes to stderr, so that stdout does not depend on the machine's speed.
 */
#include "sim/search/workers/progress.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/search/workers/child.h"

enum { FIRST_AFTER_MS = 2000 };
/* The time between the lines of a log doubles within these bounds. */
enum { LOG_LEAST_MS = 9500, LOG_MOST_MS = 60000 };
enum { TASK_TEXT_MAX = 400 };

static struct {
	unsigned depth;
	pid_t owner;
	char label[TASK_TEXT_MAX];
	struct task_line { /* Shared with the children. */
		bool shown;
		char status[TASK_TEXT_MAX];
	} * line;
	/* It outlasts a task, so that a series of short tasks is not silent. */
	struct progress progress;
} task;

void progress_begin(struct progress *progress)
{
	progress->unit = "run";
	progress->before = 0;
	progress->findings = 0;
	progress->logs = false;
	progress->detail[0] = '\0';
	progress->terminal = text_has_escapes(stderr);
	progress->shown = false;
	progress->began = progress->last = wall_ms();
}

static bool is_due(const struct progress *progress, int64_t now)
{
	int64_t wait = progress->last - progress->began;

	if (task.depth)
		return true;
	if (!progress->terminal && !progress->logs)
		return false;
	if (progress->terminal)
		return now - progress->began >= FIRST_AFTER_MS &&
		       now - progress->last >= PROGRESS_UPDATE_MS;
	wait = wait < LOG_LEAST_MS ? LOG_LEAST_MS : wait > LOG_MOST_MS ? LOG_MOST_MS : wait;
	return now - progress->last >= wait;
}

/* Prints the line, or makes it the status of the task. Frees it. */
static void show_line(struct progress *progress, char *line, int64_t now)
{
	if (task.depth) {
		cut_format(task.line->status, TASK_TEXT_MAX, "%s", line);
		progress_task_poll();
	} else {
		fprintf(stderr, progress->terminal ? "\r\033[K%s%s" : "%s%s\n", line,
			progress->detail);
		fflush(stderr);
		progress->last = now;
		progress->shown = progress->terminal;
	}
	free(line);
}

void progress_show(struct progress *progress, const char *name, uint64_t done, uint64_t of,
		   int64_t ends)
{
	int64_t now = wall_ms();
	bool timed = ends && ends != INT64_MAX;
	struct text line = {0};

	if (!is_due(progress, now))
		return;
	text_add(&line, "%s%s%" PRIu64, name, *name ? ": " : "", done);
	if (of && done <= of && !timed)
		text_add(&line, " of %" PRIu64, of);
	text_add(&line, " %s%s", progress->unit, plural(of && !timed ? of : done));
	if (progress->findings)
		text_add(&line, ", %u finding%s", progress->findings, plural(progress->findings));
	if (timed)
		text_add(&line, ", about %.0f s left",
			 ends > now ? (double)(ends - now) / 1000 : 0);
	else if (of >= done && done > progress->before)
		text_add(&line, ", about %.0f s left",
			 (double)(now - progress->began) / 1000 * (double)(of - done) /
				 (double)(done - progress->before));
	show_line(progress, line.bytes, now);
}

void progress_show_run(struct progress *progress, const char *name, uint64_t seed, double seconds,
		       const char *phase)
{
	int64_t now = wall_ms();

	if (!is_due(progress, now))
		return;
	show_line(progress,
		  text_printf("%s: seed %" PRIu64 " is at %.3f s of simulated time (%s)", name,
			      seed, seconds, phase),
		  now);
}

void progress_end(struct progress *progress)
{
	bool *shown = task.depth ? &task.line->shown : &progress->shown;

	if (*shown)
		fputs("\r\033[K", stderr);
	*shown = false;
}

/* ---- Tasks ----------------------------------------------------------------------------------- */

void progress_task_begin(const char *label)
{
	if (task.depth++) {
		cut_format(task.line->status, TASK_TEXT_MAX, "%s", label);
		return;
	}
	if (task.owner != getpid())
		progress_begin(&task.progress);
	task.owner = getpid();
	task.line = memory_checked(shared_memory(sizeof(*task.line)));
	cut_format(task.label, TASK_TEXT_MAX, "%s", label);
}

void progress_task_end(void)
{
	assert(task.depth);
	progress_end(&task.progress);
	if (--task.depth == 0)
		shared_memory_free(task.line, sizeof(*task.line));
}

bool progress_task_poll(void)
{
	struct progress *progress = &task.progress;
	struct winsize window = {0};

	if (!task.depth || task.owner != getpid())
		return false;
	const int64_t now = wall_ms();

	if (now - progress->began < FIRST_AFTER_MS ||
	    now - progress->last < (progress->terminal ? PROGRESS_UPDATE_MS : LOG_LEAST_MS))
		return true;
	const struct task_line copy = *task.line; /* A child may be writing it. */
	char *line = text_printf("%s%s%.*s", task.label, copy.status[0] ? ": " : "", TASK_TEXT_MAX,
				 copy.status);

	text_make_printable(line);
	/* A line that wraps cannot be erased. Without a width, the precision is negative. */
	ioctl(STDERR_FILENO, TIOCGWINSZ, &window);
	fprintf(stderr, progress->terminal ? "\r\033[K%.*s" : "%.*s\n", window.ws_col - 1, line);
	fflush(stderr);
	free(line);
	progress->last = now;
	task.line->shown = progress->terminal;
	return true;
}
