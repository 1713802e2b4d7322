/* See backlog.h. */
#include "sim/search/fuzz/backlog.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/sampler/aim.h"
#include "sim/search/fuzz/filing.h"

struct backlog_entry {
	struct found *finding; /* NULL for a further example. */
	struct found run;
	bool is_aimed;
	struct aim aim;
	char *points[AIM_TARGETS_MAX]; /* The copies that `aim` borrows. */
};

/* A smaller run of the same finding supersedes an entry. */
static bool is_latest(const struct backlog_entry *entry)
{
	return entry->finding->seed == entry->run.seed && entry->finding->frame == entry->run.frame;
}

static bool is_pending(const struct backlog_entry *entry)
{
	return entry->finding && is_latest(entry) && filing_is_pending(entry->finding);
}

/* One share of the time is held back, because a minimization ends with some unlimited runs. */
static void minimize(struct backlog *backlog, struct backlog_entry *entry, int64_t time_ms,
		     size_t sharers)
{
	const struct fuzz_options *options = backlog->options;
	const int64_t now = wall_ms();
	const int64_t share = lesser(time_ms, options->ends - now) / (int64_t)(sharers + 1);
	const int64_t ends = options->ends ? now + share : INT64_MAX;
	struct scenario frame = *options->frames[entry->run.frame];
	struct found *finding = entry->finding;

	frame.aim = entry->is_aimed ? &entry->aim : NULL;
	if (!finding)
		filing_add_example(options, backlog->fuzz, &frame, entry->run, ends);
	else if (is_latest(entry))
		filing_minimize(options, backlog->fuzz, &frame, finding, ends);
	for (unsigned i = 0; i < entry->aim.target_count; i++)
		free(entry->points[i]);
}

/* Minimizes the runs that need not wait. */
static void minimize_due(struct backlog *backlog)
{
	if (backlog->is_held)
		return;
	while (backlog->count && (!backlog->options->ends || !backlog->has_minimized)) {
		struct backlog_entry entry = backlog->entries[0];

		memmove(backlog->entries, backlog->entries + 1, --backlog->count * sizeof(entry));
		backlog->has_minimized = !entry.finding || is_latest(&entry);
		minimize(backlog, &entry, INT64_MAX, 1);
	}
}

void backlog_add(struct backlog *backlog, const struct scenario *aimed, struct found *finding,
		 const struct found *example)
{
	struct backlog_entry entry = {finding, finding ? *finding : *example,
				      .is_aimed = aimed->aim != NULL};

	if (aimed->aim)
		entry.aim = *aimed->aim;
	for (unsigned i = 0; i < entry.aim.target_count; i++)
		entry.aim.targets[i].point = entry.points[i] = copy_text(
			entry.aim.targets[i].point);
	backlog->entries = array_reserve(backlog->entries, backlog->count, 1, sizeof(entry));
	backlog->entries[backlog->count++] = entry;
	minimize_due(backlog);
}

void backlog_hold(struct backlog *backlog, bool holds)
{
	backlog->is_held = holds;
	minimize_due(backlog);
}

/* Findings that are not minimized at all come first. The other runs share the time that they leave.
 */
void backlog_finish(struct backlog *backlog)
{
	const int64_t ends = wall_ms() + backlog->time_left_ms;
	size_t pending = 0, others = 0;

	for (size_t i = 0; i < backlog->count; i++)
		pending += is_pending(&backlog->entries[i]);
	for (size_t i = 0; i < backlog->count; i++)
		if (is_pending(&backlog->entries[i]))
			minimize(backlog, &backlog->entries[i], ends - wall_ms(), pending--);
		else
			backlog->entries[others++] = backlog->entries[i];
	for (size_t i = 0; i < others; i++)
		minimize(backlog, &backlog->entries[i], ends - wall_ms(), others - i);
	free(backlog->entries);
	backlog->entries = NULL;
	backlog->count = 0;
	backlog->time_left_ms = greater(ends - wall_ms(), 0);
}
