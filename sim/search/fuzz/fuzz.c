/*
 * Fuzzing: see fuzz.h.
 *
 * Runs are dealt to workers in turn and heard in turn, so that what is found, and in which order,
 * does not depend on how many there are. A worker goes on while its reports wait; one that dies
 * loses the run that it was at, which is a finding as well, and a new one takes over behind it.
 */
#include "sim/search/fuzz/fuzz.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/cut.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/check/rules.h"
#include "sim/run/experiments/reuse.h"
#include "sim/run/run.h"
#include "sim/search/campaign.h"
#include "sim/search/never_started.h"
#include "sim/search/database/database.h"
#include "sim/search/database/situations.h"
#include "sim/search/database/unmet.h"
#include "sim/search/fuzz/examples.h"
#include "sim/search/fuzz/filing.h"
#include "sim/search/fuzz/fuzz_base.h"
#include "sim/search/fuzz/fuzz_examine.h"
#include "sim/search/fuzz/fuzz_outages.h"
#include "sim/search/fuzz/fuzz_rounds.h"
#include "sim/search/fuzz/too_slow.h"
#include "sim/search/replay/saved.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

/* With --for, the time after the search for writing the missing result folders of findings. */
enum { RESULTS_MS = 2000 };

/* ---- Findings -------------------------------------------------------------------------------- */

/* Returns whether a smaller run with the same finding is minimized too. That is worth the rest of
 * the budget only if the first attempt could not even list the operations. */
static bool is_worth_filing(const struct found *finding, const struct fuzz_failure *failure)
{
	if (finding->steps < UNTOLD)
		return false;
	if (finding_is_worse(&finding->key, failure->key.restart))
		return false;
	return !finding->known && !finding->whole && finding->filed < FILED_MOST &&
	       2 * failure->operations < finding->operations;
}

/* Then what comes behind a run's first violation counts as well: it might never be the first. Else
 * it is mostly a consequence, and runs that are convicted of nothing yet would show what is none.
 */
static bool most_are_convicted(const struct fuzz *fuzz)
{
	enum { ENOUGH = 10 };
	uint64_t convicted = 0;

	for (unsigned i = 0; i < fuzz->finding_count; i++)
		convicted += fuzz->findings[i].runs;
	return convicted > ENOUGH && 2 * convicted > fuzz->runs;
}

/* What comes behind the first violation, and nobody has found yet; NULL: nothing. */
static struct found *find_behind(struct fuzzing *at, uint64_t run, const struct fuzz_report *report)
{
	for (unsigned i = 1; i < report->failure_count; i++) {
		struct found *finding = fuzz_finding(at->options, at->fuzz,
						     &report->failures[i].key, NULL);

		if (finding && !finding->first) {
			fuzz_report_note(at->options, run, report, &report->failures[i], finding);
			return finding;
		}
	}
	return NULL;
}

/* What the run is convicted of; NULL: there are too many findings already. `news`: of that, or of
 * what comes behind it, what is to be told anew. */
static struct found *find(struct fuzzing *at, uint64_t run, const struct fuzz_report *report,
			  struct found **news)
{
	const struct fuzz_failure *failure = &report->failures[0];
	const bool crashed = strcmp(failure->key.checker, judges[JUDGE_PROTOCOL_CRASHED].name) == 0;

	/* A database holds one new finding for each run, so a known crash gives way. */
	if (crashed && fuzz_rounds_is_new(at, &failure->key) &&
	    known_match(at->options->known, &failure->key) &&
	    (*news = find_behind(at, run, report)))
		return NULL;
	struct found *finding = fuzz_finding(at->options, at->fuzz, &failure->key, NULL);

	if (!finding)
		return NULL;
	const bool is_worse = finding_is_worse(&failure->key, finding->key.restart);

	if (is_worse) { /* This run gets a new file, which the search then reports. */
		finding->key.restart = failure->key.restart;
		finding->events = failure->events;
		finding->path[0] = finding->needs[0] = '\0';
		memcpy(finding->sentence, failure->sentence, SENTENCE_MAX);
	}
	/* How far shrinking has come depends on the machine, and may not decide what is found. */
	if (finding->runs++ && !is_worse && (crashed || most_are_convicted(at->fuzz)))
		*news = find_behind(at, run, report);
	if (finding->runs == 1 || is_worse || (!*news && is_worth_filing(finding, failure))) {
		fuzz_report_note(at->options, run, report, failure, finding);
		*news = finding;
	}
	return finding;
}

/* ---- All of them ----------------------------------------------------------------------------- */

/* Returns the number of a frame's file, from 1. A file without an app has several frames. Returns 0
 * if the frame has no file, or if the search has nothing but that file. */
static unsigned file_among_others(const struct fuzz_options *options, unsigned frame)
{
	unsigned first = 0, own = 0;

	if (frame >= options->file_count)
		return 0;
	for (unsigned i = options->file_count; i > 0; i--)
		if (!strcmp(options->frames[i - 1]->path, options->frames[frame]->path)) {
			first = i;
			own++;
		}
	return own < options->frame_count ? first : 0;
}

/* The evidence of one scenario file must not meet what another file requires. */
static void add_obligations(struct fuzzing *at, unsigned frame, const struct obligations *run)
{
	const unsigned file = file_among_others(at->options, frame);
	struct obligations own;

	own.count = run->count;
	for (unsigned i = 0; i < run->count; i++) {
		struct obligation *entry = &own.list[i];
		const struct obligation_row *row = &obligation_rows[run->list[i].kind];
		const bool may_be_required = row->is_remark ? run->strictness == STRICTNESS_STATED
							    : run->strictness != STRICTNESS_LENIENT;

		*entry = run->list[i];
		if (file && row->scope == SCOPE_SOME_RUN && (may_be_required || row->of_each_file))
			cut_format(entry->subject, sizeof(entry->subject), "file %u%s%s", file,
				   run->list[i].subject[0] ? ", " : "", run->list[i].subject);
	}
	obligations_add(&at->fuzz->obligations, &own);
}

static void add(struct fuzzing *at, uint64_t run, const struct fuzz_report *report)
{
	struct fuzz *fuzz = at->fuzz;
	uint64_t *seen = fuzz->sometimes[run % at->options->frame_count];

	fuzz->runs++;
	fuzz->events += report->events;
	fuzz->simulated += report->simulated;
	fuzz->operations += report->operations;
	fuzz->answered += report->answered;
	fuzz->unserved += report->unserved;
	bool first_is_known = false;

	for (unsigned i = report->failure_count; i-- > 0;) /* Each call marks its line as used. */
		first_is_known = known_match(at->options->known, &report->failures[i].key);
	fuzz->cut_short += first_is_known && (report->cut_short || report->died);
	fuzz->faults += report->faults;
	if (fuzz_run_frame(at->options, run)->base.is_sampled) {
		fuzz_base_add_evidence(&fuzz->obligations, &report->obligations);
		return;
	}
	add_obligations(at, (unsigned)(run % at->options->frame_count), &report->obligations);
	for (unsigned i = 0; i < judge_count; i++) {
		fuzz->checks[i] += report->checks[i];
		fuzz->judged[i] += report->checks[i] != 0;
	}
	for (unsigned i = 0; i < GROUPS_MAX; i++)
		seen[i] |= report->sometimes[i];
}

static bool has_failed(const struct fuzzing *at)
{
	for (unsigned i = 0; i < at->fuzz->finding_count; i++) {
		const struct found *finding = &at->fuzz->findings[i];

		if (!finding->known && !(finding->inconclusive && at->options->allow_unknown))
			return true;
	}
	return false;
}

/* Saves the finding of `run` if it has no file, and has that run minimized. */
static void file(struct fuzzing *at, uint64_t run, struct found *finding)
{
	const struct scenario *aimed = aiming_frame(at->aiming, run);

	progress_end(&at->progress);
	if (!finding->path[0])
		filing_save(at->options, at->fuzz, aimed, finding);
	if (finding->path[0] && !finding->inconclusive)
		backlog_add(&at->backlog, aimed, finding);
}

/* Once it counts, there is time to file what it found. */
static bool take(struct fuzzing *at, uint64_t run, const struct fuzz_report *report)
{
	struct found *news = NULL;
	struct found *found = report->failure_count ? find(at, run, report, &news) : NULL;
	struct performed performed = {.run = run + 1,
				      .frame = (unsigned)(run % at->options->frame_count),
				      .seed = fuzz_run_seed(at->options, run),
				      .verdict = report->verdict,
				      .fingerprint = report->fingerprint,
				      .events = report->events,
				      .found = found,
				      .news = news,
				      .situations = at->met};

	add(at, run, report);
	too_slow_note_run(at->fuzz, aiming_frame(at->aiming, run), performed.seed,
			  &report->obligations);
	performed.situation_count = situations_add(at->situations, at->met, report->state_count);
	bool stored = fuzz_rounds_learn(at, run, report);
	/* This includes a smaller run, because it may not replace the finding's file. */
	const bool is_candidate = found && found->runs > 1 && report->has_circumstances &&
				  examples_apply_to(found);
	const struct example_candidate candidate = {run + 1, found ? found->first : 0,
						    report->circumstances};

	if (is_candidate)
		database_add_candidate(at->options->database, &candidate);
	stored = stored &&
		 (!at->options->database || database_add(at->options->database, &performed));

	/* The workers would otherwise run ahead during the minimization, for nothing. */
	if (at->options->fail_fast && has_failed(at))
		fuzz_rounds_stop_workers(at);
	if (news && !news->known)
		file(at, run, news);
	if (is_candidate)
		backlog_offer_example(&at->backlog, aiming_frame(at->aiming, run), found,
				      &candidate);
	return stored;
}

/* Ends the search when --for expires during the run `slow`. Keeps the violations that the workers
 * have seen in that run and in later ones. */
static void abandon(struct fuzzing *at, uint64_t slow)
{
	const struct fuzz_options *options = at->options;

	progress_end(&at->progress);
	complain_of("--for expired during run %" PRIu64 " (%s, seed %" PRIu64
		    "), which is not counted",
		    slow + 1, fuzz_run_frame(options, slow)->name, fuzz_run_seed(options, slow));
	at->fuzz->abandoned = true;
	fuzz_outages_salvage(at, slow);
}

/* Returns whether only an unmet obligation keeps the search from passing. */
static bool lacks_evidence(const struct fuzzing *at)
{
	const enum obligation_extent extent = at->options->shards == 1 ? EXTENT_SEARCH
								       : EXTENT_SHARD;

	return !has_failed(at) && obligations_failed(&at->fuzz->obligations, extent, NULL);
}

/* Returns the end that --runs sets when `run` is next. Brief runs meet few obligations, so they do
 * not count while the search lacks evidence. */
static uint64_t run_limit(const struct fuzzing *at, uint64_t run)
{
	const uint64_t runs = at->options->runs ? at->options->runs : UINT64_MAX;

	return run >= runs && lacks_evidence(at) ? runs + aiming_brief_runs(at->aiming, run) : runs;
}

/* Returns whether the search ends before `run`, however much time is left. */
static bool is_finished(const struct fuzzing *at, uint64_t run)
{
	const struct fuzz_options *options = at->options;

	return run >= run_limit(at, run) || at->fuzz->abandoned ||
	       (options->fail_fast && has_failed(at));
}

/* The first run is attempted however short --for is. */
static bool is_out_of_time(const struct fuzzing *at)
{
	return at->options->ends && at->fuzz->runs && wall_ms() >= at->options->ends;
}

static bool over(const struct fuzzing *at, uint64_t run)
{
	return is_finished(at, run) || is_out_of_time(at);
}

static bool may_outlast_time(struct fuzzing *at, uint64_t run)
{
	const unsigned worker = pool_worker_of(&at->pool, run);

	return fuzz_outages_must_finish(at, worker) && at->finishing[worker] == run + 1;
}

static void tell_world(struct fuzzing *at, uint64_t run)
{
	char *text = world_text(aiming_frame(at->aiming, run), fuzz_run_seed(at->options, run));

	printf("--- run %" PRIu64 "\n%s", run + 1, text);
	fflush(stdout);
	free(text);
}

/* Prints an error if the server never starts, from the shard's first run of a frame on. */
static bool rejects_server(const struct fuzz_options *options, const struct fuzz_report *report)
{
	const struct scenario *frame = fuzz_run_frame(options, report->run);

	if (!report->failure_count || !report->failures[0].key.never_started ||
	    report->run >= options->frame_count * options->shards || frame->base.is_sampled)
		return false;
	return never_started_reject(frame, fuzz_run_seed(options, report->run),
				    &report->failures[0].key, report->failures[0].sentence,
				    &options->limits);
}

/* Returns the status of an event that ends the search, or STATUS_HELD. */
static int go_through(struct fuzzing *at, uint64_t run)
{
	static struct fuzz_report report;

	if (at->options->tells)
		tell_world(at, run);
	bool finished = fuzz_rounds_await_report(at, run, &report);

	if (finished && rejects_server(at->options, &report))
		return STATUS_UNUSABLE;
	/* With --only-new, the findings so far may still pass. */
	const bool fails_anyway = has_failed(at) && !at->options->only_new;

	if (finished)
		fuzz_base_recognize(at, &report, fails_anyway);
	finished = finished && fuzz_examine(at, run, &report) &&
		   fuzz_base_attribute(at, &report, fails_anyway);

	fuzz_outages_conclude(at, finished ? &report : NULL);
	if (finished && !take(at, run, &report))
		return STATUS_UNUSABLE;
	int status = fuzz_rounds_stop_status(at->options, run);

	if (status == STATUS_HELD && !finished)
		abandon(at, run);
	return status;
}

/* Performs the shard's runs from `*run` on, until their round ends or `end` is reached. */
static int go_through_round(struct fuzzing *at, uint64_t *run, uint64_t end)
{
	const struct fuzz_options *options = at->options;
	uint64_t round_end = aiming_round_of(at->aiming, *run).end;
	int status = fuzz_rounds_prepare(at, *run);

	if (status != STATUS_HELD || at->fuzz->abandoned)
		return status;
	if (at->backlog.count)
		progress_end(&at->progress);
	backlog_hold(&at->backlog, !options->fail_fast && aiming_surveys_boot(at->aiming));
	if (run_limit(at, *run) < end)
		end = run_limit(at, *run);
	fuzz_rounds_start_workers(at, *run, round_end < end ? round_end : end, false);
	for (; status == STATUS_HELD && *run < at->pool_end && !is_finished(at, *run);
	     *run += options->shards) {
		if (is_out_of_time(at) && !may_outlast_time(at, *run)) {
			fuzz_outages_salvage(at, *run);
			break;
		}
		status = go_through(at, *run);
		at->progress.findings = at->fuzz->finding_count;
		if (!options->fail_fast || !has_failed(at))
			progress_show(&at->progress, "fuzz", *run + 1, options->runs,
				      options->ends);
	}
	if (!at->feed.notice || *run < at->pool_end)
		fuzz_rounds_stop_workers(at);
	return status;
}

/* Continues to the end of the search, or of a gap. Returns a status. */
static int go_on(struct fuzzing *at)
{
	const struct fuzz_options *options = at->options;
	uint64_t run = options->shard + at->fuzz->runs * options->shards;
	uint64_t end = at->fuzz->gap_end ? at->fuzz->gap_end - 1 : UINT64_MAX;
	int status = STATUS_HELD;

	progress_begin(&at->progress);
	at->progress.before = run - options->shard;
	at->progress.logs = true;
	if (at->fuzz->runs && lacks_evidence(at)) /* A resumed search must know its brief runs. */
		status = fuzz_rounds_prepare(at, run - options->shards);
	while (status == STATUS_HELD && run < end && !over(at, run))
		status = go_through_round(at, &run, end);
	fuzz_rounds_stop_workers(at);
	progress_end(&at->progress);
	if (!at->fuzz->abandoned) /* Otherwise the salvaged findings are saved first. */
		backlog_finish(&at->backlog);
	/* An interrupt may have come at the last finding. */
	return status == STATUS_HELD && was_interrupted() ? STATUS_INTERRUPTED : status;
}

/* What the database has; `to_gap`: only what comes before the first run that is lacking. */
static bool look_back(struct fuzzing *at, bool to_gap)
{
	struct database *database = at->options->database;

	if (at->situations)
		situations_close(at->situations);
	at->situations = situations_open();
	if (database && !database_keep(database))
		return false;
	memset(at->fuzz, 0, sizeof(*at->fuzz));
	unmet_require_all(at->options, at->fuzz);
	return !database || database_read(database, at->fuzz, at->situations, to_gap);
}

/* Whose process died runs anew, knowing what was known before it: so it comes to the same as if
 * nothing had happened. */
static int fill_gaps(struct fuzzing *at)
{
	int status = STATUS_HELD;
	bool read = look_back(at, true);

	for (uint64_t end; read && (end = at->fuzz->gap_end) != 0;) {
		status = go_on(at);
		if (at->fuzz->abandoned)
			break;
		read = look_back(at, status == STATUS_HELD && !over(at, end));
	}
	return read ? status : STATUS_UNUSABLE;
}

/* Saves the findings that have no file: the search was killed before it wrote them, they were
 * known then, or the file was removed. `minimizes` also repeats unfinished minimizations. */
static void file_the_rest(struct fuzzing *at, bool minimizes)
{
	const struct fuzz_options *options = at->options;

	for (unsigned i = 0; i < at->fuzz->finding_count; i++) {
		struct found *found = &at->fuzz->findings[i];
		uint64_t run = (found->seed - options->seed) * options->frame_count + found->frame;

		if (found->path[0] && access(found->path, F_OK) != 0)
			found->path[0] = '\0';
		if (found->known || (found->path[0] && (!minimizes || found->inconclusive ||
							!filing_is_pending(found))))
			continue;
		if (fuzz_rounds_prepare(at, run) != STATUS_HELD ||
		    aiming_prepare(at->aiming, run) != run)
			at->fuzz->status = STATUS_UNUSABLE;
		else
			file(at, run, found);
	}
}

/* Takes up the further examples that an interrupted search has left. */
static void resume_examples(struct fuzzing *at)
{
	struct example_candidate candidate = {0};

	while (!child_work_cancelled() &&
	       database_next_candidate(at->options->database, &candidate))
		for (unsigned i = 0; i < at->fuzz->finding_count; i++) {
			struct found *found = &at->fuzz->findings[i];
			const uint64_t run = candidate.run - 1;

			if (found->first == candidate.finding && found->runs &&
			    examples_apply_to(found) &&
			    fuzz_rounds_prepare(at, run) == STATUS_HELD &&
			    aiming_prepare(at->aiming, run) == run)
				backlog_offer_example(&at->backlog, aiming_frame(at->aiming, run),
						      found, &candidate);
		}
}

/* The status needs every verdict, so --for starts afterwards. A resumed search has the results in
 * its database. */
static void replay_saved(struct fuzz_options *options, struct fuzz *fuzz)
{
	const int64_t began = wall_ms();

	if (fuzz->runs || fuzz->finding_count)
		return;
	fuzz->saved_count = 0;
	child_set_deadline(0);
	saved_replay_all(options, fuzz);
	if (options->ends)
		options->ends += wall_ms() - began;
	child_set_deadline(options->ends ? options->ends + FUZZ_GRACE_MS : 0);
	database_store_saved(options->database, fuzz);
}

static void count_points(const struct aiming *aiming, struct fuzz *fuzz)
{
	size_t count;
	const struct aiming_point *points = aiming_points(aiming, &count);

	fuzz->points = count;
	fuzz->points_hit = 0;
	for (size_t i = 0; i < count; i++)
		fuzz->points_hit += points[i].hit;
}

void fuzz(struct fuzz_options *options, struct fuzz *fuzz)
{
	static struct fuzzing at;

	at.options = options;
	at.fuzz = fuzz;
	at.backlog = (struct backlog){options, fuzz,
				      .time_left_ms = (options->ends - wall_ms()) / 4};
	at.restart_checked = false;
	at.explained = at.withdrawn_count = 0;
	reuse_share();
	fuzz_rounds_init(&at);
	/* The database has stored the frames already, so a resumed search may have another list. */
	for (unsigned i = 0; i < options->frame_count; i++)
		known_add_crashes(options->known, options->frames[i]);
	at.pending = memory_checked(shared_memory(options->limits.jobs * sizeof(*at.pending)));
	child_set_deadline(options->ends ? options->ends + FUZZ_GRACE_MS : 0);
	at.aiming = aiming_new(options->frames, options->frame_count, options->seed);
	if (options->database) /* After an error, fill_gaps() fails. */
		database_use_aiming(options->database, at.aiming);
	int status = fill_gaps(&at);

	if (status == STATUS_HELD) {
		replay_saved(options, fuzz);
		file_the_rest(&at, true);
		resume_examples(&at);
		status = go_on(&at);
	}
	if (fuzz->abandoned)
		file_the_rest(&at, false);
	backlog_finish(&at.backlog);
	child_set_deadline(options->ends ? wall_ms() + RESULTS_MS : 0);
	for (unsigned i = 0; i < fuzz->finding_count; i++)
		if (!filing_add_results(options, &fuzz->findings[i]))
			status = gravest(status, STATUS_UNUSABLE);
	/* Another shard may have saved another bug under the same ID, and a merge lists both. */
	for (unsigned i = 0; options->shards > 1 && i < fuzz->finding_count; i++)
		if (examples_apply_to(&fuzz->findings[i]) && !filing_is_pending(&fuzz->findings[i]))
			examples_list_files(options, fuzz, &fuzz->findings[i]);
	child_set_deadline(0);
	shared_memory_free(at.pending, options->limits.jobs * sizeof(*at.pending));
	fuzz->status = gravest(fuzz->status, status); /* a finding may have had no place */
	if (options->database && !database_keep(options->database))
		fuzz->status = gravest(fuzz->status, STATUS_UNUSABLE);
	if (options->database)
		database_use_aiming(options->database, NULL);
	count_points(at.aiming, fuzz);
	aiming_free(at.aiming);
	fuzz->situations = situations_count(at.situations);
	fuzz->lately = situations_lately(at.situations);
}
