/* See backlog.h. */
#include "sim/search/fuzz/backlog.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/sampler/aim.h"
#include "sim/search/fuzz/examples.h"
#include "sim/search/fuzz/filing.h"
#include "sim/search/fuzz/fuzz_worker.h"
#include "sim/search/workers/child.h"

struct backlog_entry {
	struct found *finding;
	struct found run;
	bool is_example;                    /* The run may become a further example. */
	struct example_candidate candidate; /* Only for such a run. */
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
	return !entry->is_example && is_latest(entry) && filing_is_pending(entry->finding);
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
	if (!entry->is_example && is_latest(entry)) {
		filing_minimize(options, backlog->fuzz, &frame, finding, ends);
		backlog->has_minimized = true;
	} else if (entry->is_example && now < ends && !filing_is_pending(finding)) {
		struct example_faults rivals;

		if (examples_want(options, backlog->fuzz, finding, &entry->candidate.circumstances,
				  &rivals)) {
			filing_add_example(options, backlog->fuzz, &frame, finding, entry->run,
					   &rivals, ends);
			backlog->has_minimized = true;
		}
		if (!child_work_cancelled())
			database_remove_candidate(options->database, entry->candidate.run);
	}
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
		minimize(backlog, &entry, INT64_MAX, 1);
	}
}

static void append(struct backlog *backlog, const struct scenario *aimed,
		   struct backlog_entry entry)
{
	entry.is_aimed = aimed->aim != NULL;
	if (aimed->aim)
		entry.aim = *aimed->aim;
	for (unsigned i = 0; i < entry.aim.target_count; i++)
		entry.aim.targets[i].point = entry.points[i] = copy_text(
			entry.aim.targets[i].point);
	backlog->entries = array_reserve(backlog->entries, backlog->count, 1, sizeof(entry));
	backlog->entries[backlog->count++] = entry;
	minimize_due(backlog);
}

void backlog_add(struct backlog *backlog, const struct scenario *aimed, struct found *finding)
{
	append(backlog, aimed, (struct backlog_entry){finding, .run = *finding});
}

static bool may_want(const struct backlog *backlog, const struct found *finding,
		     const struct circumstances *circumstances)
{
	enum { WAITING_MAX = 100 };
	struct example_faults rivals;
	unsigned waiting = 0;

	for (size_t i = 0; i < backlog->count; i++)
		waiting += backlog->entries[i].is_example && backlog->entries[i].finding == finding;
	return waiting < WAITING_MAX &&
	       (filing_is_pending(finding) ||
		examples_want(backlog->options, backlog->fuzz, finding, circumstances, &rivals));
}

void backlog_offer_example(struct backlog *backlog, const struct scenario *aimed,
			   struct found *finding, const struct example_candidate *candidate)
{
	const struct fuzz_options *options = backlog->options;
	const uint64_t run = candidate->run - 1;

	if (may_want(backlog, finding, &candidate->circumstances))
		append(backlog, aimed,
		       (struct backlog_entry){finding,
					      {finding->key,
					       .frame = (unsigned)(run % options->frame_count),
					       .seed = fuzz_run_seed(options, run)},
					      .is_example = true,
					      .candidate = *candidate});
	else
		database_remove_candidate(options->database, candidate->run);
}

void backlog_hold(struct backlog *backlog, bool holds)
{
	backlog->is_held = holds;
	minimize_due(backlog);
}

/* Findings that are not minimized at all come first. The other runs share the time that they leave.
 * Most waiting examples turn out to be unwanted, so no time is reserved for them. */
void backlog_finish(struct backlog *backlog)
{
	const int64_t ends = wall_ms() + backlog->time_left_ms;
	size_t pending = 0, others = 0, smaller = 0;

	for (size_t i = 0; i < backlog->count; i++)
		pending += is_pending(&backlog->entries[i]);
	for (size_t i = 0; i < backlog->count; i++)
		if (is_pending(&backlog->entries[i]))
			minimize(backlog, &backlog->entries[i], ends - wall_ms(), pending--);
		else
			backlog->entries[others++] = backlog->entries[i];
	for (size_t i = 0; i < others; i++)
		smaller += !backlog->entries[i].is_example;
	for (size_t i = 0; i < others; i++)
		minimize(backlog, &backlog->entries[i], ends - wall_ms(),
			 backlog->entries[i].is_example ? smaller + 1 : smaller--);
	free(backlog->entries);
	backlog->entries = NULL;
	backlog->count = 0;
	backlog->time_left_ms = greater(ends - wall_ms(), 0);
}
