/* See fuzz_worker.h. */
#include "sim/search/fuzz/fuzz_worker.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/run/known_crashes.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/reader.h"
#include "sim/search/confirm/confirm.h"
#include "sim/search/fuzz/circumstances.h"
#include "sim/search/fuzz/fuzz_examine.h"
#include "sim/world/world.h"

/* A cluster's abstract state seldom changes from one event to the next. */
enum { EVENTS_PER_SAMPLE = 64 };

struct fuzz_worker {
	const struct fuzz_assignment *assignment;
	struct theatre *theatre;
	int to; /* The pipe to the parent. */
	uint64_t run;
	bool user_code; /* It may overwrite the arena, so `events` checks its count. */
	uint64_t events;
	unsigned executions; /* Of the current run. */
	struct run_options options;
	struct run_result result;
	struct checker_set violated;
	const struct scenario *frame;
	struct confirm_state confirm;
	struct point_count points[POINTS_MAX];
	struct fuzz_report report;
	uint32_t states[FUZZ_STATES_MAX]; /* Reached in this run. They are sent with the report. */
};

const struct scenario *fuzz_run_frame(const struct fuzz_options *options, uint64_t run)
{
	return options->frames[run % options->frame_count];
}

uint64_t fuzz_run_seed(const struct fuzz_options *options, uint64_t run)
{
	return options->seed + run / options->frame_count;
}

/* Uses one write, which wakes the parent once. */
static bool send_report(const struct fuzz_worker *worker, const struct fuzz_report *report)
{
	static struct text message;

	message.size = 0;
	text_append(&message, report,
		    FUZZ_REPORT_HEAD + report->obligations.count * sizeof(struct obligation));
	text_append(&message, worker->states, report->state_count * sizeof(worker->states[0]));
	text_append(&message, worker->points,
		    report->aiming.point_count * sizeof(worker->points[0]));
	return child_tell(worker->to, message.bytes, message.size);
}

static void sample_state(void *context, uint64_t event, uint64_t digest)
{
	struct fuzz_worker *worker = context;

	(void)digest;
	if (event - worker->events <= EVENTS_PER_SAMPLE)
		worker->events = event;
	if (event % EVENTS_PER_SAMPLE != 0 || worker->report.state_count == FUZZ_STATES_MAX ||
	    check_convicted(theatre_world(worker->theatre)))
		return;
	const uint32_t state = situation(theatre_world(worker->theatre));
	const unsigned count = worker->report.state_count;

	if (!count || worker->states[count - 1] != state)
		worker->states[worker->report.state_count++] = state;
}

static uint64_t event_count(const struct fuzz_worker *worker)
{
	const uint64_t events = theatre_world(worker->theatre)->events;
	const bool is_plausible = events - worker->events <= EVENTS_PER_SAMPLE;

	return !worker->user_code || is_plausible ? events : worker->events;
}

static struct fuzz_failure failure_of(const struct fuzz_worker *worker,
				      const struct violation *violation)
{
	struct fuzz_failure failure = {
		.events = event_count(worker),
		.operations = workload_counts(theatre_world(worker->theatre))->invoked};

	finding_of_violation(theatre_scenario(worker->theatre), violation, &failure.key);
	memcpy(failure.sentence, violation->sentence, SENTENCE_MAX);
	return failure;
}

/* Sends a preliminary report before a drain that will take long. The drain repeats the run, and the
 * declared costs estimate its time, so the output does not depend on the machine. */
static void report_suspicion(void *context, const struct violation *violation)
{
	enum { LONG_DRAIN = 1000000000 };
	const struct fuzz_worker *worker = context;
	const struct world *world = theatre_world(worker->theatre);
	const struct cluster_cost cost = cluster_cost_of(worker->frame);

	if (worker->confirm.started || worker->report.failure_count || hosting_is_alone())
		return;
	if (cluster_cost_run(&cost, world->events, world->counters.boots, world->now) < LONG_DRAIN)
		return;
	const struct fuzz_report report = {.run = worker->run,
					   .verdict = VIOLATED,
					   .failures = {failure_of(worker, violation)},
					   .failure_count = 1,
					   .preliminary = true,
					   .undrained = true};

	send_report(worker, &report);
}

/* Skips a crash, after which the simulator's memory may be damaged. */
static void note_circumstances(struct fuzz_worker *worker, const struct violation *violation)
{
	if (violation->judge >= JUDGES || violation->judge == JUDGE_PROTOCOL_CRASHED)
		return;
	worker->report.circumstances = circumstances_of(worker->theatre, violation, NULL);
	worker->report.has_circumstances = true;
}

/* Returns whether the run continues. It does, so that a frequent violation hides no rare one,
 * except after a message storm, which would be slow. */
static bool record_violation(void *context, const struct violation *violation)
{
	struct fuzz_worker *worker = context;
	struct fuzz_report *report = &worker->report;
	struct fuzz_pending *pending = worker->assignment->pending;

	if (!checker_set_has(worker->violated, violation->judge) &&
	    report->failure_count < FUZZ_FAILURES_MAX)
		report->failures[report->failure_count++] = failure_of(worker, violation);
	if (checker_set_is_empty(worker->violated) && !hosting_is_alone()) {
		pending->run = 0;
		pending->failure = report->failures[0];
		pending->run = worker->run + 1;
	}
	if (checker_set_is_empty(worker->violated))
		note_circumstances(worker, violation);
	checker_set_add(&worker->violated, violation->judge);
	/* The run has failed already, so its history deserves little effort. */
	worker->options.reduced_budget = CHECK_BUDGET_REDUCED / 20;
	return violation->judge != JUDGE_NO_STORM;
}

void fuzz_report_fill(struct fuzz_report *report, const struct scenario *scenario,
		      const struct run_result *result)
{
	struct fuzz_failure *first = &report->failures[0];
	/* A stray write can hit the counters even in a run with memory checks. */
	bool intact = result->events <= UINT32_MAX && result->ended >= 0;
	struct finding_key key;

	finding_of_run(scenario, result, &key);
	if (strcmp(key.id, first->key.id) != 0) {
		report->failure_count = key.id[0] != '\0';
		first->key = key;
		snprintf(first->sentence, SENTENCE_MAX, "%s",
			 result->verdict == VIOLATED ? result->check.first.sentence
						     : result->reason);
		first->events = intact ? result->events : report->events;
		first->operations = result->operations.invoked;
	}
	report->verdict = result->verdict;
	report->fingerprint = result->fingerprint;
	report->reply_digest = result->reply_digest;
	if (!intact)
		return;
	report->events = result->events;
	report->simulated = result->ended;
	report->operations = result->operations.invoked;
	report->answered = result->operations.ok;
	report->unserved = result->unserved;
	report->cut_short = result->interrupted || result->verdict == UNKNOWN;
	report->faults = result->faults_fired;
	report->obligations = result->obligations;
	report->restarted = result->counters.boots > scenario_nodes(scenario);
	memcpy(report->checks, result->check.checks, sizeof(report->checks));
}

bool fuzz_failure_is_liveness(const struct fuzz_failure *failure)
{
	const char *name = failure->key.checker;
	const unsigned checker = judge_named(name, strnlen(name, sizeof(failure->key.checker)));

	return checker < JUDGES && judges[checker].part_of == PART_OF_LIVE;
}

bool fuzz_report_is_outage(const struct fuzz_report *report)
{
	for (unsigned i = 0; i < report->failure_count; i++)
		if (!fuzz_failure_is_liveness(&report->failures[i]))
			return false;
	return report->verdict == VIOLATED;
}

bool fuzz_report_is_at_limit(const struct fuzz_report *report)
{
	const char *rule = strrchr(report->failures[0].key.id, '/');

	return report->verdict == UNKNOWN && rule && strcmp(rule, "/limit-events") == 0;
}

void fuzz_report_note(const struct fuzz_options *options, uint64_t run,
		      const struct fuzz_report *report, const struct fuzz_failure *failure,
		      struct found *finding)
{
	finding->frame = (unsigned)(run % options->frame_count);
	finding->seed = fuzz_run_seed(options, run);
	finding->operations = failure->operations;
	if (finding->first)
		return;
	finding->first = run + 1;
	finding->events = failure->events;
	finding->died = report->died;
	finding->limit_fingerprint = fuzz_report_is_at_limit(report) ? report->fingerprint : 0;
	finding->repeats_once = report->repeats_once;
	finding->inconclusive = report->verdict == UNKNOWN;
	memcpy(finding->sentence, failure->sentence, SENTENCE_MAX);
}

/* Returns a larger budget if the history check of an otherwise clean run used up one that the user
 * did not choose, and otherwise 0. If the order in which the nodes applied the operations does not
 * explain the history, the history is probably illegal. A long search seldom proves that, and other
 * runs would show the same bug sooner. */
static uint64_t larger_check_budget(const struct fuzz_worker *worker)
{
	if (worker->options.limits.check_budget || worker->result.verdict != UNKNOWN ||
	    !worker->result.out_of_check_budget)
		return 0;
	if (check_knows_an_order(theatre_world(worker->theatre)))
		return CHECK_BUDGET_RUN;
	if (asked_group(theatre_scenario(worker->theatre))->protocol->orders_per_key)
		return 0; /* Each key has an order, and the search had the default budget. */
	return (uint64_t)10 * CHECK_BUDGET_RUN;
}

/* Returns whether a failure needs no check, usually because an earlier checked execution had it.
 * Records the failure of a checked execution. */
static bool note_failure(struct fuzz_worker *worker)
{
	struct fuzz_pending *shared = worker->assignment->pending;
	struct finding_key key;

	/* Another shard reports this run. If it were recorded, this shard's first such failure
	 * would go unchecked. The parent would replace it with a repetition that ends at the
	 * violation. */
	if (worker->assignment->learns_only && worker->result.verdict == VIOLATED)
		return true;
	finding_of_run(theatre_scenario(worker->theatre), &worker->result, &key);
	uint32_t hash = finding_hash(key.id);

	for (unsigned i = 0; i < shared->confirmed_count; i++)
		if (shared->confirmed[i] == hash)
			return true;
	if (worker->options.closely && shared->confirmed_count < FINDINGS_MAX)
		shared->confirmed[shared->confirmed_count++] = hash;
	return false;
}

/* Reports the last execution at once, because its repetition can take minutes. */
static void send_preliminary_report(struct fuzz_worker *worker)
{
	struct fuzz_report report = worker->report;

	fuzz_report_fill(&report, theatre_scenario(worker->theatre), &worker->result);
	report.preliminary = true;
	report.state_count = 0;
	assert(!report.aiming.point_count);
	send_report(worker, &report);
}

static void execute(void *context)
{
	struct fuzz_worker *worker = context;

	if (worker->options.closely && !worker->confirm.checks)
		send_preliminary_report(worker);
	worker->report = (struct fuzz_report){.run = worker->run,
					      .state_count = worker->report.state_count};
	worker->violated = checker_set_empty();
	worker->events = 0;
	worker->executions++;
	worker->options.reduced_budget = CHECK_BUDGET_REDUCED;
	run_scenario(worker->theatre, worker->frame, &worker->options, &worker->result);
	/* A plug-in may have overwritten the violation. */
	worker->confirm.known = !worker->confirm.system->shares_memory &&
				worker->result.verdict != HOLDS && note_failure(worker);
	worker->confirm.larger_budget = larger_check_budget(worker);
}

/* Lists the crashes of --known after the run's violations. They also explain missing evidence. */
static void add_known_crashes(struct fuzz_worker *worker)
{
	const struct known_crashes *crashes = known_crashes_of(worker->theatre);
	struct fuzz_report *report = &worker->report;

	for (unsigned i = 0; crashes && i < crashes->count; i++) {
		const struct known_crash *crash = &crashes->list[i];

		if (report->failure_count == FUZZ_FAILURES_MAX ||
		    (i && strcmp(crash->key.id, crash[-1].key.id) == 0) ||
		    !known_match(worker->assignment->options->known, &crash->key))
			continue;
		if (report->verdict != VIOLATED)
			report->failure_count = 0;
		report->verdict = VIOLATED;
		struct fuzz_failure *failure = &report->failures[report->failure_count++];

		*failure = (struct fuzz_failure){crash->key, "", report->events,
						 report->operations};
		memcpy(failure->sentence, crash->sentence, SENTENCE_MAX);
	}
}

static void simulate(struct fuzz_worker *worker)
{
	const struct fuzz_options *options = worker->assignment->options;
	struct aiming *aiming = worker->assignment->aiming;
	struct fuzz_pending *pending = worker->assignment->pending;
	struct fuzz_report *report = &worker->report;

	pending->whereabouts = (struct whereabouts){0};
	pending->began_ms = wall_ms();
	pending->current = worker->run + 1;
	worker->frame = aiming_frame(aiming, worker->run);
	worker->confirm = (struct confirm_state){.purpose = CONFIRM_FUZZ,
						 .system = scenario_process_traits(worker->frame),
						 .accepts_library = true};
	worker->options = (struct run_options){.seed = fuzz_run_seed(options, worker->run),
					       .limits = options->limits,
					       .on_suspicion = true,
					       .whereabouts = &pending->whereabouts,
					       .digests = sample_state,
					       .digests_context = worker,
					       .digests_every = EVENTS_PER_SAMPLE,
					       .before_drain = report_suspicion,
					       .goes_on = record_violation,
					       .goes_on_context = worker};
	worker->options.counts_points = aiming_learns_from(aiming, worker->run);
	report->state_count = worker->executions = 0;
	report->confirmed = confirm_run(&worker->confirm, &worker->options, &worker->result,
					execute, worker);
	report->hosted = hosting_is_alone();
	report->repeats_once = confirm_repeats_once(worker->confirm.system, &worker->result);
	report->examined = report->repeats_once && worker->executions > 1;
	report->events = event_count(worker);
	fuzz_report_fill(report, theatre_scenario(worker->theatre), &worker->result);
	if (report->verdict == VIOLATED && !report->has_circumstances)
		note_circumstances(worker, &worker->result.check.first);
	/* A restart during the first boot recovers no data, so its spot check would show little. */
	if (worker->frame->aim && worker->frame->aim->at_boot)
		report->restarted = worker->result.counters.boots >
				    2 * (uint64_t)scenario_nodes(worker->frame);
	if (report->verdict != VIOLATED && pending->run == worker->run + 1)
		pending->run = 0;
	if (fuzz_report_is_outage(report) && sample_lacks_room(theatre_sample(worker->theatre)))
		obligations_note(&report->obligations, OBLIGATION_ROOM_FOR_PROGRESS, "", 1, 1);
	add_known_crashes(worker);
	memcpy(report->sometimes, theatre_world(worker->theatre)->sometimes,
	       sizeof(report->sometimes));
	report->aiming = aiming_result_of(worker->theatre, &worker->options, &worker->result,
					  worker->points);
}

/* Performs the runs from `worker->run` on, below `end`. Returns false if the parent has ended. */
static bool report_runs(struct fuzz_worker *worker, uint64_t end)
{
	const struct fuzz_assignment *runs = worker->assignment;

	for (; worker->run < end; worker->run += runs->step) {
		if (runs->learns_only && aiming_profile_of(runs->aiming, worker->run))
			worker->report = (struct fuzz_report){.run = worker->run};
		else
			simulate(worker);
		if (!worker->report.examined)
			fuzz_spot_check(runs, &worker->report);
		if (!send_report(worker, &worker->report))
			return false;
	}
	return true;
}

/* Waits for the next round. Returns false if this worker does not take part in it. */
static bool enter_next_round(const struct fuzz_worker *worker)
{
	const struct fuzz_assignment *runs = worker->assignment;

	if (!runs->feed->notice)
		return false;
	external_worker_trim();
	round_feed_wait(runs->feed);
	if (!round_feed_follow(runs->feed, runs->aiming))
		return false;
	assert(worker->run >= runs->feed->first);
	assert(worker->run < runs->feed->first + runs->step);
	fuzz_examiner_follow(runs);
	return true;
}

void fuzz_worker_main(int to, void *assignment)
{
	struct fuzz_worker *worker = memory_checked(calloc(1, sizeof(*worker)));

	hosting_allow();
	worker->assignment = assignment;
	worker->to = to;
	worker->user_code = external_user_code_loaded();
	worker->theatre = memory_checked(theatre_open(ARENA_BASE));
	worker->run = worker->assignment->first;
	for (uint64_t end = worker->assignment->end;
	     report_runs(worker, end) && enter_next_round(worker);)
		end = worker->assignment->feed->end;
	theatre_close(worker->theatre);
	free(worker);
}
