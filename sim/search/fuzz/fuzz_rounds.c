/*
 * Starts the workers of a search, and reads their reports. Most workers start anew for each round
 * of sim/search/aiming, and so inherit its corpus. Those of an external program stay, because each
 * new one would have to start the program again.
 */
#include "sim/search/fuzz/fuzz_rounds.h"

#include <inttypes.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/plugin/coverage.h"
#include "sim/search/database/database.h"
#include "sim/search/fuzz/fuzz_examine.h"
#include "sim/search/fuzz/fuzz_outages.h"
#include "sim/search/unfinished.h"
#include "sim/search/workers/child.h"

/* Makes the report for a run whose process ended twice. `cause` comes from child_end(). */
static void bury(const struct scenario *frame, int cause, struct fuzz_report *report)
{
	struct fuzz_failure *failure = &report->failures[0];
	char rule[FINDING_NAME_MAX];

	*report = (struct fuzz_report){
		.verdict = UNKNOWN, .died = true, .killed = cause == SIGKILL, .failure_count = 1};
	snprintf(rule, sizeof(rule), "signal-%d", cause);
	finding_key_set(&failure->key, frame->groups[frame->workload.group].protocol->name,
			FINDING_DIED, rule, "");
	snprintf(failure->sentence, SENTENCE_MAX, "the worker process ended twice with %s %d%s",
		 cause > 0 ? "signal" : "exit status", abs(cause),
		 cause == SIGKILL
			 ? "; the machine or its cgroup may be out of memory"
			 : "; this is a bug in Ordeal, so please report it with the scenario");
}

void fuzz_rounds_show_phase(void *context, const struct whereabouts *run)
{
	struct fuzzing *at = context;
	char phase[UNFINISHED_PHASE_MAX];

	snprintf(at->progress.detail, PROGRESS_DETAIL_MAX, "; run %" PRIu64 " at %.1f s (%s)",
		 at->awaited + 1, (double)run->now / 1e9, unfinished_phase(run, phase));
	progress_show(&at->progress, "fuzz", at->awaited, at->options->runs, at->options->ends);
	at->progress.detail[0] = '\0';
}

/* Waits like child_speaks(), but shows the progress, and lets an outage outlast --for. */
static bool await_worker(struct fuzzing *at, struct child *worker, int64_t ends)
{
	const unsigned index = (unsigned)(worker - at->pool.workers);

	for (int64_t now; (now = wall_ms()) < ends;) {
		fuzz_outages_extend_deadline(at, index);
		if (child_speaks(worker, lesser(now + PROGRESS_UPDATE_MS, ends)))
			return true;
		if (child_deadline_passed() && !fuzz_outages_must_finish(at, index))
			break;
		fuzz_rounds_show_phase(at, &at->pending[index].whereabouts);
	}
	return false;
}

enum heard fuzz_rounds_read_report(struct fuzzing *at, struct child *worker,
				   struct fuzz_report *report)
{
	await_worker(at, worker, INT64_MAX);
	enum heard heard = child_read(worker, report, FUZZ_REPORT_HEAD);

	if (heard == HEARD)
		heard = child_read(worker, report->obligations.list,
				   report->obligations.count * sizeof(struct obligation));
	if (heard == HEARD)
		heard = child_read(worker, at->met, report->state_count * sizeof(at->met[0]));
	if (heard == HEARD)
		heard = child_read(worker, at->points,
				   report->aiming.point_count * sizeof(at->points[0]));
	if (heard == HEARD_INTERRUPT)
		child_kill(worker);
	return heard;
}

static enum heard read_next_report(void *context, struct child *worker)
{
	struct fuzzing *at = context;

	for (;;) {
		/* A slow run must not use up the time that is reserved for minimization. */
		if (at->backlog.count && at->options->ends &&
		    !await_worker(at, worker, at->options->ends - at->backlog.time_left_ms)) {
			progress_end(&at->progress);
			backlog_finish(&at->backlog);
		}
		const enum heard heard = fuzz_rounds_read_report(at, worker, at->report);

		if (heard != HEARD || !at->report->preliminary)
			return heard;
		if (!at->learns_only)
			fuzz_outages_announce(at, at->report);
	}
}

bool fuzz_rounds_await_report(struct fuzzing *at, uint64_t run, struct fuzz_report *report)
{
	int cause = 0;

	at->report = report;
	at->awaited = run;
	enum pool_result result = pool_wait(&at->pool, run, &cause);

	/* The worker may not have begun its next run, but this one needs no more time. */
	if (result != POOL_CANCELLED)
		atomic_compare_exchange_strong(&at->pending[pool_worker_of(&at->pool, run)].current,
					       &(uint64_t){run + 1}, 0);
	if (result == POOL_DIED)
		bury(fuzz_run_frame(at->options, run), cause, report);
	return result != POOL_CANCELLED;
}

static void work(void *context, int to, uint64_t first, unsigned worker)
{
	struct fuzzing *at = context;

	coverage_begin_worker(worker);
	fuzz_worker_main(
		to, &(struct fuzz_assignment){.options = at->options,
					      .aiming = at->aiming,
					      .first = first,
					      .step = (uint64_t)at->pool.jobs * at->pool.shards,
					      .end = at->pool_end,
					      .feed = &at->feed,
					      .learns_only = at->learns_only,
					      .examiner = &at->examiners[worker],
					      .pending = &at->pending[worker]});
}

/* Returns whether the workers keep a program between their runs. A server starts for each boot. */
static bool workers_keep_programs(const struct fuzz_options *options)
{
	const struct system_traits *system = scenario_process_traits(options->frames[0]);

	return system->user_code && !system->shares_memory && !system->fresh_boots;
}

/* If a worker has no run, no report shows that it has followed the feed. */
static bool all_workers_have_runs(const struct fuzzing *at, uint64_t first, uint64_t end)
{
	return first + (uint64_t)(at->pool.jobs - 1) * at->options->shards < end;
}

void fuzz_rounds_start_workers(struct fuzzing *at, uint64_t first, uint64_t end, bool learns_only)
{
	const bool can_stay = !learns_only && workers_keep_programs(at->options) &&
			      all_workers_have_runs(at, first, end);

	at->pool_end = end;
	for (unsigned i = 0; i < at->pool.jobs; i++)
		at->pending[i].current = at->finishing[i] = 0;
	if (can_stay && at->feed.notice && round_feed_publish(&at->feed, first, end))
		return;
	fuzz_rounds_stop_workers(at);
	at->pool.shards = learns_only ? 1 : at->options->shards;
	at->learns_only = learns_only;
	if (can_stay)
		round_feed_open(&at->feed);
	for (unsigned i = 0; i < at->pool.jobs; i++)
		fuzz_examiner_start(at, i);
	pool_start(&at->pool, first);
}

void fuzz_rounds_stop_workers(struct fuzzing *at)
{
	pool_stop(&at->pool);
	for (unsigned i = 0; i < at->pool.jobs; i++)
		child_kill(&at->examiners[i]);
	round_feed_close(&at->feed);
}

bool fuzz_rounds_is_new(const struct fuzzing *at, const struct finding_key *key)
{
	for (unsigned i = 0; i < at->fuzz->finding_count; i++)
		if (strcmp(at->fuzz->findings[i].key.id, key->id) == 0)
			return at->fuzz->findings[i].uncounted;
	return true;
}

void fuzz_rounds_init(struct fuzzing *at)
{
	at->pool = (struct pool){.context = at, .work = work, .read = read_next_report};
	at->pool.jobs = at->options->limits.jobs;
}

bool fuzz_rounds_learn(struct fuzzing *at, uint64_t run, const struct fuzz_report *report)
{
	/* Another search would have finished this run, so the end of the round repeats it. */
	if (report->killed)
		return true;
	aiming_add_result(at->aiming, run, &report->aiming, at->points);
	if (!aiming_learns_from(at->aiming, run))
		return true;
	round_feed_add(&at->feed, run, &report->aiming, at->points);
	return !at->options->database || database_add_profile(at->options->database, run);
}

int fuzz_rounds_stop_status(const struct fuzz_options *options, uint64_t run)
{
	if (was_interrupted())
		return STATUS_INTERRUPTED;
	if (external_error_status())
		return external_error_status();
	if (!child_ran_out_of_memory())
		return STATUS_HELD;
	complain_of("out of memory in run %" PRIu64 " (%s, seed %" PRIu64 "); the search stops",
		    run + 1, fuzz_run_frame(options, run)->name, fuzz_run_seed(options, run));
	return STATUS_INCONCLUSIVE;
}

/* Performs the learning runs from `run` to `end` - 1 that have no profile. Their own shards count
 * them, and report their failures. Returns a status. */
static int learn_from_other_shards(struct fuzzing *at, uint64_t run, uint64_t end)
{
	static struct fuzz_report report;
	bool stored = true, killed = false;

	fuzz_rounds_start_workers(at, run, end, true);
	for (; stored && run < end && fuzz_rounds_await_report(at, run, &report); run++) {
		killed = report.killed;
		if (killed)
			break;
		stored = fuzz_rounds_learn(at, run, &report) &&
			 (!at->options->database || database_keep_if_due(at->options->database));
	}
	fuzz_rounds_stop_workers(at);
	for (unsigned i = 0; i < at->options->limits.jobs; i++)
		at->pending[i].run = 0;
	if (!stored || run == end)
		return stored ? STATUS_HELD : STATUS_UNUSABLE;
	int status = fuzz_rounds_stop_status(at->options, run);

	at->fuzz->abandoned = true;
	progress_end(&at->progress);
	if (status != STATUS_HELD)
		return status;
	complain_of("%s run %" PRIu64 ", a learning run that later runs depend on",
		    killed ? "the worker was killed twice in" : "--for expired during", run + 1);
	return killed ? STATUS_INCONCLUSIVE : STATUS_HELD;
}

int fuzz_rounds_prepare(struct fuzzing *at, uint64_t run)
{
	struct database *database = at->options->database;
	int status = STATUS_HELD;

	for (uint64_t next;
	     status == STATUS_HELD && (next = aiming_prepare(at->aiming, run)) != run;) {
		struct aiming_round round = aiming_round_of(at->aiming, next);

		fuzz_rounds_stop_workers(at); /* The feed lacks these profiles. */
		if (database && !database_read_profiles(database, round))
			return STATUS_UNUSABLE;
		if (aiming_profile_of(at->aiming, next))
			continue;
		if (at->fuzz->abandoned)
			break;
		status = learn_from_other_shards(at, next, round.learning_end);
	}
	return status;
}
