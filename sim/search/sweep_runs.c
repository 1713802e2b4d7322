/*
 * See sweep_runs.h. Runs are ordered by point and then by seed, so each process holds the scenario
 * of one point at a time, and a slow point is spread over all workers and shards.
 */
#include "sim/search/sweep_runs.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/status.h"
#include "sim/results/formats/runs_table.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/csv.h"
#include "sim/run/series.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/schema.h"
#include "sim/search/confirm/confirm.h"
#include "sim/search/perform.h"
#include "sim/search/workers/pool.h"
#include "sim/search/workers/progress.h"

enum { LONG_RUN_MS = 1000 };

struct sweeping {
	const struct sweep_job *job;
	uint64_t seed_count;
	uint64_t end; /* The workers stop before this run. */
	uint64_t point;
	struct scenario *scenario; /* Of `point`, or NULL. */
	struct run_record record;  /* Of the latest run. */
	char *series;              /* Of the latest run, or NULL. */
	uint64_t done;             /* Runs of this shard, including those of earlier sessions. */
	struct pool pool;
	struct progress progress;
};

static uint64_t seed_of(const struct sweeping *sweeping, uint64_t run)
{
	return sweeping->job->sweep->seeds[0] + run % sweeping->seed_count;
}

static void move_to_point_of(struct sweeping *sweeping, uint64_t run)
{
	struct complaints complaints;

	if (sweeping->scenario && sweeping->point == run / sweeping->seed_count)
		return;
	scenario_free(sweeping->scenario);
	sweeping->point = run / sweeping->seed_count;
	sweeping->scenario = sweep_scenario(sweeping->job->sweep, sweeping->point, &complaints);
	if (sweeping->scenario)
		return;
	/* It was valid before the first run, so a plug-in's file must have been removed. */
	complaints_print(stderr, sweeping->job->sweep->path, NULL, &complaints);
	_Exit(STATUS_UNUSABLE);
}

/* ---- Workers --------------------------------------------------------------------------------- */

static bool send_series(const struct sweeping *sweeping, struct theatre *theatre, int to)
{
	char *text = metrics_series_json(theatre, theatre_scenario(theatre),
					 &sweeping->record.result, sweeping->job->longest,
					 sweeping->job->series);
	size_t size = strlen(text);
	bool sent = child_tell(to, &size, sizeof(size)) && child_tell(to, text, size);

	free(text);
	return sent;
}

/* Returns a width for about 100 slices, or for more if it must divide a plot's window. */
static nanoseconds slice_width(const struct sweep_job *job)
{
	nanoseconds width = series_bucket_width(2 * job->longest);
	const nanoseconds window = job->series->window;

	if (window % width == 0 || window >= job->longest)
		return width;
	for (nanoseconds parts = 2 * window / width; parts > 1; parts--)
		if (window % parts == 0)
			return window / parts;
	return window;
}

static void work(void *context, int to, uint64_t first, unsigned worker)
{
	struct sweeping *sweeping = context;
	const struct fuzz_options *options = sweeping->job->options;
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));

	(void)worker;
	for (uint64_t run = first; run < sweeping->end;
	     run += (uint64_t)options->limits.jobs * options->shards) {
		struct run_options how = {.seed = seed_of(sweeping, run),
					  .series = true,
					  .load = sweeping->job->series->over_time,
					  .load_width = slice_width(sweeping->job),
					  .limits = options->limits};

		move_to_point_of(sweeping, run);
		how.may_be_known = !scenario_hunts(sweeping->scenario);
		perform_seed(theatre, sweeping->scenario, &how, &sweeping->record);
		if (!child_tell(to, &sweeping->record, sizeof(sweeping->record)) ||
		    !send_series(sweeping, theatre, to))
			break;
	}
	theatre_close(theatre);
}

static enum heard read_record(void *context, struct child *worker)
{
	struct sweeping *sweeping = context;
	enum heard heard = child_read(worker, &sweeping->record, sizeof(sweeping->record));
	size_t size = 0;

	if (heard == HEARD)
		heard = child_read(worker, &size, sizeof(size));
	if (heard != HEARD || !size)
		return heard;
	free(sweeping->series);
	sweeping->series = memory_checked(calloc(size + 1, 1));
	return child_read(worker, sweeping->series, size);
}

/* Returns true if the latest run has ended in a known crash, and has another violation. */
static bool is_masked(const struct sweeping *sweeping)
{
	const struct run_result *result = &sweeping->record.result;
	struct finding_key key;

	if (result->check.violations < 2 || result->check.first.judge != JUDGE_PROTOCOL_CRASHED)
		return false;
	verdict_finding(sweeping->scenario, result, &key);
	return known_match(sweeping->job->options->known, &key);
}

/* Returns false if the run was cancelled. */
static bool examine(struct sweeping *sweeping, uint64_t seed)
{
	const struct campaign_options how = {.limits = sweeping->job->options->limits,
					     .may_be_known = !scenario_hunts(sweeping->scenario)};
	struct scenario scenario = *sweeping->scenario;

	if (is_masked(sweeping)) /* The other violation then comes first. */
		checker_set_remove(&scenario.stop_on, JUDGE_PROTOCOL_CRASHED);
	const struct campaign *campaign = campaign_examine(&scenario, seed, how);

	sweeping->record = campaign->sample;
	return campaign->runs > 0;
}

/* Fills sweeping->record. Returns false if the wait was cancelled. */
static bool await_run(struct sweeping *sweeping, uint64_t run)
{
	int cause = 0;

	/* Earlier results must not stay uncommitted during a long run. store() reports a failure.
	 */
	if (!pool_is_ready(&sweeping->pool, run, wall_ms() + LONG_RUN_MS))
		database_keep(sweeping->job->options->database);
	enum pool_result result = pool_wait(&sweeping->pool, run, &cause);

	if (result == POOL_CANCELLED)
		return false;
	if (result == POOL_DIED)
		sweeping->record = (struct run_record){.died = cause ? cause : -1};
	if (result == POOL_DIED && sweeping->series)
		sweeping->series[0] = '\0';
	struct confirm_report report = {.of_scenario = run % sweeping->seed_count,
					.died = result == POOL_DIED};

	if (is_masked(sweeping) ||
	    confirm_examines(CONFIRM_SEED, scenario_process_traits(sweeping->scenario), &report))
		return examine(sweeping, seed_of(sweeping, run));
	return true;
}

/* ---- Rows ------------------------------------------------------------------------------------ */

char *sweep_table_header(const struct sweep *sweep, const struct scenario *scenario,
			 const struct metric_columns *metrics)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	for (unsigned i = 0; i < sweep->parameter_count; i++)
		fprintf(out, "%s,", sweep->parameters[i].name);
	runs_table_write_header_with(out, scenario, metrics);
	return text_stream_close(&stream);
}

static char *format_row(const struct sweeping *sweeping, uint64_t seed)
{
	const struct sweep *sweep = sweeping->job->sweep;
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		csv_write_text(out, sweep_value_at(sweep, sweeping->point, i)->label, false);
		fputc(',', out);
	}
	runs_table_write_row_with(out, sweeping->scenario, sweeping->job->metrics,
				  &sweeping->record, seed);
	if (sweeping->series && sweeping->series[0])
		csv_write_text(out, sweeping->series, true);
	return text_stream_close(&stream);
}

/* Returns the first expectation with the worst outcome, or NULL if all were met or not checked. */
static const struct expectation *missed_expectation(const struct scenario *scenario,
						    const struct run_record *record)
{
	const struct expectation *missed = NULL;
	enum fulfilment worst = NOT_JUDGED;

	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (record->judgement.outcome[i] > worst) {
			worst = record->judgement.outcome[i];
			missed = &scenario->expect[i];
		}
	return missed;
}

static enum sweep_outcome outcome_of(const struct scenario *scenario,
				     const struct run_record *record)
{
	const char *verdict = record_verdict(scenario, record);

	if (record->died)
		return record->died == SIGKILL ? SWEEP_KILLED : SWEEP_CRASHED;
	for (unsigned i = 0; i < scenario->expectation_count && scenario_hunts(scenario); i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION &&
		    record->judgement.outcome[i] == MET)
			return SWEEP_EXPECTED;
	if (!strcmp(verdict, "violated"))
		return SWEEP_VIOLATED;
	if (!strcmp(verdict, "unmet"))
		return SWEEP_UNMET;
	return strcmp(verdict, "holds") != 0 ? SWEEP_INCONCLUSIVE : SWEEP_PASSED;
}

/* Returns whether this is a run of the base, or the base has the same failure with this seed. */
static bool base_has(const struct sweeping *sweeping, const struct performed *run,
		     const struct finding_key *of_base)
{
	const struct sweep_job *job = sweeping->job;

	return sweeping->scenario->base.runs == RUNS_BASE ||
	       (job->version_stride &&
		database_sweep_has_failure(job->options->database,
					   run->run - job->version_stride * sweeping->seed_count,
					   of_base->id));
}

static bool store_failure(const struct sweeping *sweeping, const struct performed *run,
			  const char *row, const char *point, enum sweep_outcome outcome)
{
	const struct sweep_job *job = sweeping->job;
	const struct run_record *record = &sweeping->record;
	const struct expectation *missed = missed_expectation(sweeping->scenario, record);
	struct finding_key key = {0};
	struct text message = {0};
	struct text_stream command;

	if (record->died) {
		text_add(&message, "the worker process ended twice with %s %d%s",
			 record->died > 0 ? "signal" : "exit status", abs(record->died),
			 outcome == SWEEP_KILLED
				 ? "; the machine or its cgroup may be out of memory"
				 : "");
	} else {
		verdict_finding(sweeping->scenario, &record->result, &key);
		text_add(&message, "%s", record_reason(sweeping->scenario, record));
	}
	bool names_expectation = missed && (!key.id[0] || outcome == SWEEP_UNMET);

	struct finding_key of_base = key;

	if (names_expectation)
		finding_key_set(&of_base, asked_group(sweeping->scenario)->protocol->name, "unmet",
				expectation_forms[missed->kind].name, "");
	finding_attribute_to_base(&of_base);
	if (!record->died && outcome != SWEEP_EXPECTED && base_has(sweeping, run, &of_base)) {
		key = of_base;
		names_expectation = false;
	}
	job->print_command(job->context, text_stream_open(&command), sweeping->point, run->seed);
	struct sweep_failure failure = {outcome,
					names_expectation ? expectation_forms[missed->kind].name
							  : key.id,
					message.bytes,
					point,
					text_stream_close(&command),
					0};
	bool stored = database_sweep_add(job->options->database, run, row, &failure);

	free(command.text);
	free(message.bytes);
	return stored;
}

static bool store(struct sweeping *sweeping, uint64_t run)
{
	const struct run_record *record = &sweeping->record;
	const struct performed performed = {
		.run = run + 1,
		.seed = seed_of(sweeping, run),
		.verdict = record->died ? UNKNOWN : record->result.verdict,
		.fingerprint = record->result.fingerprint,
		.events = record->result.events <= UINT32_MAX ? record->result.events : 0};
	enum sweep_outcome outcome = outcome_of(sweeping->scenario, record);
	char *row = format_row(sweeping, performed.seed);
	char *point = sweep_point_text(sweeping->job->sweep, sweeping->point);
	const struct sweep_failure none = {.outcome = SWEEP_PASSED, .point = point};
	struct database *database = sweeping->job->options->database;

	if (sweeping->job->observe)
		sweeping->job->observe(sweeping->job->observer, sweeping->point, record);
	if (scenario_hunts(sweeping->scenario))
		obligations_note(&sweeping->record.result.obligations, OBLIGATION_VIOLATION_FOUND,
				 "", outcome == SWEEP_EXPECTED, outcome != SWEEP_EXPECTED);
	if (sweeping->scenario->base.runs != RUNS_BASE) /* The base cannot fail the command. */
		database_sweep_add_obligations(database, sweeping->point,
					       &record->result.obligations);
	bool stored = outcome == SWEEP_PASSED
			      ? database_sweep_add(database, &performed, row, &none)
			      : store_failure(sweeping, &performed, row, point, outcome);

	free(point);
	free(row);
	return stored;
}

/* ---- All runs -------------------------------------------------------------------------------- */

static int cancellation_status(struct sweeping *sweeping, uint64_t run)
{
	if (was_interrupted())
		return STATUS_INTERRUPTED;
	if (!child_ran_out_of_memory())
		return STATUS_HELD;
	char *point = sweep_point_text(sweeping->job->sweep, sweeping->point);

	progress_end(&sweeping->progress);
	complain_of("out of memory at %s, seed %" PRIu64 "; allow more memory, or reduce --jobs",
		    point, seed_of(sweeping, run));
	free(point);
	return STATUS_INCONCLUSIVE;
}

/* Does the shard's runs from `*run` to sweeping->end. Returns STATUS_GO_ON if it did them all. */
static int fill_gap(struct sweeping *sweeping, uint64_t *run)
{
	const struct fuzz_options *options = sweeping->job->options;
	uint64_t planned = fuzz_shard_runs(options);
	int status = STATUS_GO_ON;

	pool_start(&sweeping->pool, *run);
	for (; *run < sweeping->end && status == STATUS_GO_ON; *run += options->shards) {
		move_to_point_of(sweeping, *run);
		if ((options->ends && wall_ms() >= options->ends) || !await_run(sweeping, *run))
			status = cancellation_status(sweeping, *run);
		else if (!store(sweeping, *run))
			status = STATUS_UNUSABLE;
		else
			progress_show(&sweeping->progress, "sweep", ++sweeping->done, planned, 0);
	}
	pool_stop(&sweeping->pool);
	return status;
}

int sweep_run(const struct sweep_job *job)
{
	const struct fuzz_options *options = job->options;
	struct sweeping *sweeping = memory_checked(calloc(1, sizeof(*sweeping)));
	int status = STATUS_GO_ON;

	sweeping->job = job;
	sweeping->seed_count = job->sweep->seeds[1] - job->sweep->seeds[0] + 1;
	sweeping->pool = (struct pool){.jobs = options->limits.jobs,
				       .shards = options->shards,
				       .context = sweeping,
				       .work = work,
				       .read = read_record};
	progress_begin(&sweeping->progress);
	sweeping->done = sweeping->progress.before = database_sweep_run_count(options->database);
	child_set_deadline(options->ends);
	for (uint64_t run = options->shard; status == STATUS_GO_ON;) {
		if (!database_sweep_next_gap(options->database, &run, &sweeping->end))
			status = STATUS_UNUSABLE;
		else
			status = run < options->runs ? fill_gap(sweeping, &run) : STATUS_HELD;
	}
	child_set_deadline(0);
	progress_end(&sweeping->progress);
	scenario_free(sweeping->scenario);
	free(sweeping->series);
	free(sweeping);
	return database_keep(options->database) ? status : gravest(status, STATUS_UNUSABLE);
}
