/* See fuzz_outages.h. */
#include "sim/search/fuzz/fuzz_outages.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/status.h"
#include "sim/search/base_failure.h"
#include "sim/search/database/database.h"
#include "sim/search/fuzz/filing.h"

/* Records the first failure of a run that is not counted. Returns NULL unless its ID is new. */
static struct found *add_uncounted(struct fuzzing *at, const struct fuzz_report *report)
{
	/* The failure may be the base's own, and there is no time to find out. */
	if (base_failure_is_possible(fuzz_run_frame(at->options, report->run)))
		return NULL;
	struct found *finding = fuzz_finding(at->options, at->fuzz, &report->failures[0].key, NULL);

	if (!finding || finding->first)
		return NULL;
	fuzz_report_note(at->options, report->run, report, &report->failures[0], finding);
	finding->uncounted = true;
	return finding;
}

/* ---- Preliminary findings -------------------------------------------------------------------- */

/* Removes the preliminary finding from the search, and prints why. */
static void withdraw(struct fuzzing *at, const char *reason, bool keeps_file)
{
	struct found *finding = at->preliminary;

	assert(finding == &at->fuzz->findings[at->fuzz->finding_count - 1]);
	const bool is_removed = !keeps_file && !finding->repeats && unlink(finding->path) == 0;

	progress_end(&at->progress);
	if (at->options->announce) {
		fprintf(at->options->announcements,
			"withdrawn in run %" PRIu64 ": %s\n  %s\n  %s %s\n\n", finding->first,
			finding->key.id, reason, is_removed ? "removed" : "kept", finding->path);
		fflush(at->options->announcements);
	}
	if (at->withdrawn_count < FINDINGS_MAX)
		at->withdrawn[at->withdrawn_count++] = finding_hash(finding->key.id);
	*finding = (struct found){0};
	at->fuzz->finding_count--;
	at->preliminary = NULL;
}

static bool was_withdrawn(const struct fuzzing *at, const struct finding_key *key)
{
	for (unsigned i = 0; i < at->withdrawn_count; i++)
		if (at->withdrawn[i] == finding_hash(key->id))
			return true;
	return false;
}

/* Withdraws the preliminary finding, unless it is the first failure of a later report. */
static void withdraw_if_refuted(struct fuzzing *at, const struct fuzz_report *report)
{
	if (!at->preliminary)
		return;
	if (at->preliminary->inconclusive && fuzz_report_is_at_limit(report))
		return;
	if (report->verdict != VIOLATED)
		withdraw(at, "a repetition of the run did not confirm it", false);
	else if (strcmp(report->failures[0].key.id, at->preliminary->key.id) != 0)
		withdraw(at, "another violation in the run takes its place", false);
}

void fuzz_outages_announce(struct fuzzing *at, const struct fuzz_report *report)
{
	const struct finding_key *key = &report->failures[0].key;

	if (!fuzz_report_is_outage(report) && !fuzz_report_is_at_limit(report))
		return;
	withdraw_if_refuted(at, report);
	at->preliminary_is_drained = !report->undrained;
	/* A slow system misses the same bound in many runs. */
	if (at->preliminary || (report->undrained && was_withdrawn(at, key)))
		return;
	if (known_match(at->options->known, key) || !(at->preliminary = add_uncounted(at, report)))
		return;
	/* If the search is killed now, only the file remains. */
	struct fuzz_options without_database = *at->options;

	without_database.database = NULL;
	progress_end(&at->progress);
	filing_save(&without_database, at->fuzz, aiming_frame(at->aiming, report->run),
		    at->preliminary);
}

void fuzz_outages_conclude(struct fuzzing *at, const struct fuzz_report *report)
{
	if (report)
		withdraw_if_refuted(at, report);
	else if (at->preliminary && !at->preliminary_is_drained)
		withdraw(at, "the search ended before it could rule out a slow system", true);
	struct found *finding = at->preliminary;

	at->preliminary = NULL;
	if (finding && report) { /* The search now records it as it does any new finding. */
		finding->uncounted = false;
		finding->first = 0;
	} else if (finding && at->options->database) {
		database_file(at->options->database, finding);
	}
}

/* ---- After --for has expired ----------------------------------------------------------------- */

static bool took_most_time(const struct fuzzing *at, const struct fuzz_pending *worker, int64_t now)
{
	return 2 * (now - worker->began_ms) > now - at->progress.began;
}

bool fuzz_outages_must_finish(struct fuzzing *at, unsigned worker)
{
	const struct fuzz_pending *pending = &at->pending[worker];
	const int64_t ends = at->options->ends;

	/* Another shard counts a learning run, and finishes it. */
	if (!ends || at->learns_only || wall_ms() < ends)
		return false;
	const uint64_t run = pending->current;
	const bool has_violation = pending->run == run;

	if (!run)
		return false;
	/* A violation of safety is certain at once, and fuzz_outages_salvage() keeps it. */
	if (has_violation && !fuzz_failure_is_liveness(&pending->failure))
		return false;
	const bool is_suspect = has_violation || pending->whereabouts.is_overdue ||
				took_most_time(at, pending, wall_ms());

	if (is_suspect && pending->began_ms < ends + FUZZ_GRACE_MS)
		at->finishing[worker] = run;
	return at->finishing[worker] == run;
}

void fuzz_outages_extend_deadline(struct fuzzing *at, unsigned worker)
{
	const struct fuzz_options *options = at->options;

	if (!fuzz_outages_must_finish(at, worker))
		return;
	const uint64_t run = at->finishing[worker] - 1;

	at->awaited = run;
	child_set_deadline(wall_ms() + FUZZ_GRACE_MS);
	if (at->explained == run + 1 || wall_ms() < options->ends + FUZZ_GRACE_MS)
		return;
	at->explained = run + 1;
	progress_end(&at->progress);
	complain_of("--for expired during run %" PRIu64 " (%s, seed %" PRIu64
		    "), which may be an outage; finishing that run",
		    run + 1, fuzz_run_frame(options, run)->name, fuzz_run_seed(options, run));
}

static bool is_worth_salvaging(const struct fuzzing *at, unsigned worker,
			       const struct fuzz_report *report)
{
	if (report->preliminary || !report->failure_count)
		return false;
	if (at->finishing[worker] == report->run + 1)
		return true;
	return report->verdict == VIOLATED &&
	       (at->fuzz->abandoned || fuzz_failure_is_liveness(&report->failures[0]));
}

static void stop_worker(struct fuzzing *at, unsigned worker)
{
	child_stop(&at->pool.workers[worker]);
	at->pending[worker].current = 0;
}

void fuzz_outages_salvage(struct fuzzing *at, uint64_t next)
{
	const unsigned count = at->fuzz->finding_count;
	static struct fuzz_report report;

	child_set_deadline(wall_ms() + FUZZ_GRACE_MS);
	for (unsigned i = 0; i < at->options->limits.jobs; i++)
		if (!fuzz_outages_must_finish(at, i))
			stop_worker(at, i);
	for (unsigned i = 0; i < at->options->limits.jobs; i++) {
		const struct fuzz_pending *pending = &at->pending[i];
		struct child *worker = &at->pool.workers[i];

		while (worker->pid && fuzz_rounds_read_report(at, worker, &report) == HEARD) {
			if (is_worth_salvaging(at, i, &report))
				add_uncounted(at, &report);
			if (!report.preliminary && report.run + 1 == at->finishing[i])
				stop_worker(at, i);
		}
		report = (struct fuzz_report){.run = pending->run - 1,
					      .verdict = VIOLATED,
					      .failures = {pending->failure},
					      .failure_count = 1};
		if (pending->run > next && is_worth_salvaging(at, i, &report))
			add_uncounted(at, &report);
	}
	at->fuzz->abandoned |= at->fuzz->finding_count > count;
}
