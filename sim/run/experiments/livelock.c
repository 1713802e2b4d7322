/* See livelock.h. */
#include "sim/run/experiments/livelock.h"

#include "sim/base/compare.h"
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/delays.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/experiments/slowness.h"
#include "sim/workload/conditions.h"
#include "sim/workload/requests.h"

enum { POLLS_PER_PATIENCE = 4 };
/* A stall is suspect if this many requests follow a protocol timeout without a fault or a result.
 */
enum { SUSPECT_REQUESTS = 3 };
enum { SUCCESSES_PER_TIMEOUT = 3 }; /* The least for a load that counts as served. */

/* The state of a repetition in which the load continues. */
struct load_test {
	nanoseconds stop;    /* The time from which the load continues. */
	nanoseconds backlog; /* The duration of a backlog that may precede the first result. */
	request_id request;  /* A server's clients wait from this one on, so a late result is
				visible. */
	uint64_t quorum;     /* See struct drain. */
	bool heals;          /* All faults heal at `stop`. */
	bool is_fast;        /* All delays become short at `stop`. */
	bool is_stuck;       /* The result. */
};

/* Returns the time of the last result, even if its client had given up. */
static nanoseconds last_result(const struct world *world)
{
	nanoseconds last = 0;

	for (unsigned operation = 0; operation < OPERATIONS_MAX; operation++)
		last = greater(last, workload_served(world, operation));
	return last;
}

/* Returns a number that changes if a node commits or applies a command. */
static uint64_t commands_done(struct world *world)
{
	uint64_t done = (uint64_t)world->observed[SAW_COMMIT_ADVANCED] +
			world->observed[SAW_CHOSEN];

	for (process_id id = 0; id < world->process_count; id++)
		done += world_process(world, id)->applied;
	return done;
}

/* Returns whether the workload still produces operations by itself, for any length of time. */
static bool workload_continues(const struct theatre *theatre)
{
	const struct workload_setup *workload = &theatre->scenario->workload;

	return !theatre->result->healed && !workload->script_count && !workload->operations;
}

static void begin_load(struct theatre *theatre)
{
	struct world *world = theatre->world;

	delays_shorten_syncs(theatre);
	if (!workload_continues(theatre))
		workload_stop(world);
	if (theatre->measured) { /* The final reads or the probes have begun. */
		requests_await_result(world, 0);
		repetition_ignore_final_reads(theatre);
	}
	if (world->healed)
		theatre->entry_servers = liveness_servers(world, theatre->scenario);
	tracking_follow_elections(world, 0);
	tracking_begin(world, 0, false);
	repetition_extend_limit(theatre);
}

/* Runs for one poll. Without the workload, a client adds an operation, as in the wait after the
 * heal. Returns whether the run continues. */
static bool continue_load(struct theatre *theatre)
{
	const nanoseconds poll = scenario_patience(theatre->scenario) / POLLS_PER_PATIENCE + 1;

	if (!workload_continues(theatre))
		workload_probe(theatre->world, theatre->entry_servers);
	return liveness_advance(theatre->world, poll, 0, theatre->result);
}

/* Returns whether each operation after the first `invoked` was refused, and the app would reject
 * it. */
static bool refuses_rightly(struct world *world, uint64_t invoked)
{
	bool any = false;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *end = history_at(world, i);

		if (end->type == HISTORY_INVOKE || end->type > HISTORY_INFO ||
		    request_number(end->id) <= invoked)
			continue;
		if (end->type != HISTORY_FAIL || !conditions_fail_now(world, end->id))
			return false;
		any = true;
	}
	return any;
}

/* Returns whether the system does no work for a whole bound. That period may start a little late,
 * because replicas catch up, and earlier operations may still get their results. */
static bool does_no_work(struct theatre *theatre, nanoseconds backlog)
{
	struct world *world = theatre->world;
	const struct scenario *scenario = theatre->scenario;
	const nanoseconds began = world->now, timeout = health_shortest_timeout(scenario);
	const nanoseconds bound = LIVENESS_SETTLE_PATIENCES * scenario_patience(scenario) +
				  scenario->workload.timeout + backlog;
	const uint64_t invoked = workload_counts(world)->invoked;
	nanoseconds idle_since = began;

	begin_load(theatre);
	world->long_delays.above = timeout;
	for (uint64_t done = commands_done(world); world->now < idle_since + bound;) {
		if (!continue_load(theatre) ||
		    (last_result(world) > began && workload_freshest(world) > invoked))
			return false;
		const bool delayed = world->long_delays.until > idle_since ||
				     world_longest_delay(world) > timeout;

		if (delayed || commands_done(world) != done || last_result(world) > idle_since)
			idle_since = world->now;
		if (idle_since > began + liveness_response_time(scenario))
			return false;
		done = commands_done(world);
	}
	return workload_counts(world)->invoked >= invoked + SUSPECT_REQUESTS &&
	       !refuses_rightly(world, invoked);
}

/* Returns whether `part` is over half of the requests that one node gets of `others`. */
static bool is_one_nodes_share(const struct world *world, uint64_t part, uint64_t others)
{
	return part * 2 * world->process_count > others;
}

/* Returns whether one of `servers` leaves its requests since `began` without a response. An
 * overloaded system may refuse all of them instead. In any system, all nodes but one may. */
static bool ignores_requests(struct world *world, uint64_t servers, nanoseconds began,
			     uint64_t operations)
{
	uint64_t ignored = 0;

	for (uint32_t i = 0, count = requests_finish(world); i < count; i++) {
		const struct slow_request *request = requests_slow(world, i);

		ignored += request->sent >= began && !request->heard &&
			   servers >> request->server & 1;
	}
	return is_one_nodes_share(world, ignored, operations);
}

static void watch_for_work(struct theatre *theatre, void *state)
{
	struct world *world = theatre->world;
	struct load_test *test = state;
	const uint64_t invoked = workload_counts(world)->invoked;

	if (test->heals)
		faults_heal(world);
	if (test->is_fast)
		delays_shorten_all(theatre);
	if (!does_no_work(theatre, test->backlog))
		return;
	test->is_stuck = !test->is_fast ||
			 ignores_requests(world,
					  world->healed ? liveness_available(world) : test->quorum,
					  test->stop, workload_counts(world)->invoked - invoked);
}

/* Sets the flag `state` if few operations time out. All nodes but one may refuse their requests. */
static void watch_service(struct theatre *theatre, void *state)
{
	bool *serves = state;
	struct world *world = theatre->world;
	const nanoseconds until = world->now + liveness_response_time(theatre->scenario);
	const struct workload_counts before = *workload_counts(world);

	begin_load(theatre);
	while (world->now < until)
		if (!continue_load(theatre))
			return;
	const struct workload_counts *after = workload_counts(world);
	const uint64_t successes = after->ok - before.ok;

	*serves = successes > SUCCESSES_PER_TIMEOUT * (after->unknown - before.unknown) &&
		  is_one_nodes_share(world, successes, after->failed - before.failed);
}

static bool serves_load_without_faults(const struct theatre *theatre)
{
	bool serves = false;

	if (theatre->scenario->delay_after_heal) /* The scenario expects overload. */
		return false;
	repetition_perform(
		theatre,
		&(struct repetition){.phase = REPETITION_DRAIN,
				     .change = "without faults",
				     .control = repetition_control(theatre, true),
				     .stop = lesser(theatre->world->now, theatre->scenario->heal),
				     .awaits_response = true,
				     .resume = watch_service,
				     .state = &serves,
				     .size = sizeof(serves)});
	return serves;
}

/* Performs the test, and returns the clause of livelock_explains(). A cluster that serves the load
 * without faults is not overloaded. Any other may be, unless it also fails without delays. */
static const char *confirm_livelock(const struct theatre *theatre, struct load_test test,
				    bool control_serves)
{
	/* A server that holds its requests occupies all connections, which ends its load. */
	if (!control_serves && theatre->scenario->traits.clients_hang_up)
		return NULL;
	test.is_fast = !control_serves;
	repetition_perform(theatre, &(struct repetition){.phase = REPETITION_DRAIN,
							 .change = "with continued load",
							 .stop = test.stop,
							 .patient_from = test.request,
							 .heals_all = test.heals,
							 .awaits_response = true,
							 .resume = watch_for_work,
							 .state = &test,
							 .size = sizeof(test)});
	if (!test.is_stuck)
		return NULL;
	return control_serves ? "although the cluster serves that load without faults"
			      : "even with fast disks and links";
}

/* Returns the last operation before the heal if the cluster had stalled by then, or else 0. Sets
 * `*since` to the time of the last success. */
static request_id stall_at_heal(struct theatre *theatre, nanoseconds *since)
{
	struct world *world = theatre->world;
	const nanoseconds wait = scenario_patience(theatre->scenario);
	size_t end = history_count(world), first;
	unsigned suspects = 0;
	request_id last = 0;

	while (end && history_at(world, end - 1)->time >= theatre->result->healed)
		end--;
	for (first = end; first && history_at(world, first - 1)->type != HISTORY_OK;)
		first--;
	*since = first ? history_at(world, first - 1)->time : 0;
	for (nanoseconds calm = *since; first < end; first++) {
		const struct history_record *record = history_at(world, first);

		if (record->type != HISTORY_INVOKE)
			continue;
		last = record->id;
		if (suspects == SUSPECT_REQUESTS || record->time - wait < calm)
			continue;
		calm = greater(calm, health_last_disturbance(theatre, record->time, false).until);
		suspects += record->time - wait >= calm;
	}
	return suspects == SUSPECT_REQUESTS ? last : 0;
}

/* Describes the test for a stall at the heal, which had ended by `recovered`. Its `request` is 0 if
 * there was none. `since` is as in stall_at_heal(). */
static struct load_test plan_heal_test(struct theatre *theatre, nanoseconds recovered,
				       nanoseconds *since)
{
	const nanoseconds healed = theatre->result->healed;

	if (!healed || theatre->scenario->safety_only)
		return (struct load_test){0};
	return (struct load_test){.stop = healed,
				  .backlog = greater(recovered - healed, 0),
				  .request = stall_at_heal(theatre, since),
				  .heals = true};
}

const char *livelock_explains(struct theatre *theatre, const struct drain *drain, bool heals)
{
	const request_id next = request_name(workload_counts(theatre->world)->invoked + 1, 0);
	const bool control_serves = serves_load_without_faults(theatre);
	const struct load_test at_miss = {.stop = drain->stop,
					  .backlog = greater(drain->completed - drain->stop, 0),
					  .request = drain->id ? drain->id : next,
					  .quorum = drain->quorum,
					  .heals = heals};
	const char *clause = confirm_livelock(theatre, at_miss, control_serves);
	nanoseconds since;

	/* The backlog of a livelock may outlast a bound after the heal. */
	const struct load_test at_heal = plan_heal_test(theatre, drain->completed, &since);

	return clause || !at_heal.request ? clause
					  : confirm_livelock(theatre, at_heal, control_serves);
}

/* Returns the time of the first success after the heal, or else of the last late result. */
static nanoseconds recovery_time(const struct theatre *theatre)
{
	struct world *world = theatre->world;
	nanoseconds first = last_result(world);

	for (size_t i = history_count(world);
	     i-- > 0 && history_at(world, i)->time > theatre->result->healed;)
		if (history_at(world, i)->type == HISTORY_OK)
			first = history_at(world, i)->time;
	return first;
}

void livelock_check_heal(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const bool has_passed = !world->stop && !theatre->result->cut_short &&
				!theatre->options->unjudged && !check_convicted(world);
	char time[TIME_TEXT_MAX];
	nanoseconds since = 0;

	if (!theatre->result->healed || !has_passed ||
	    last_result(world) <= theatre->result->healed ||
	    liveness_exemption(world, theatre->scenario))
		return;
	const struct load_test test = plan_heal_test(theatre, recovery_time(theatre), &since);
	const char *control = test.request ? confirm_livelock(theatre, test,
							      serves_load_without_faults(theatre))
					   : NULL;

	if (!control)
		return;
	check_count(world, JUDGE_PROGRESS, 1);
	slowness_report(
		world, (struct missed_bound){.is_stuck = true}, RULE_LIVELOCK,
		"no operation succeeded from %s until the heal stopped the load. This is a "
		"livelock: if the load continues, no node commits, applies or serves anything "
		"for %d protocol timeouts, %s",
		since ? time_text(since, time) : "the start", LIVENESS_SETTLE_PATIENCES, control);
}

/* Returns whether an operation succeeded before the heal, away from any fault that may have paused
 * the load. To bound its cost, this looks only at the 1st, 2nd, 4th... success. */
static bool served_undisturbed(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const nanoseconds healed = theatre->result->healed;
	/* The sampler may have ended the stated load after this many operations. */
	const uint64_t limit = theatre->given->workload.operations
				       ? 0
				       : theatre->scenario->workload.operations;

	for (size_t i = 0, successes = 0, invoked = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		invoked += record->type == HISTORY_INVOKE;
		if ((healed && record->time > healed) || (limit && invoked == limit))
			break;
		if (record->type == HISTORY_OK && count_bits(++successes) == 1 &&
		    health_last_disturbance(theatre, record->time, false).until <=
			    history_at(world, record->invocation)->time)
			return true;
	}
	return false;
}

void livelock_note_service(struct theatre *theatre)
{
	enum { STARTUP_PATIENCES = 3 }; /* For an election and the first operation. */
	struct run_result *result = theatre->result;
	/* A sample that checks only safety may have timeouts that allow no service. */
	const bool owes_service = result->healed > STARTUP_PATIENCES *
							   scenario_patience(theatre->scenario) &&
				  theatre->policy.owes_liveness && !theatre->scenario->safety_only;
	nanoseconds since;

	if (theatre->failed) /* A crash may have damaged the history. */
		return;
	if (served_undisturbed(theatre))
		obligations_note(&result->obligations, OBLIGATION_SERVES_LOAD, "", 1, 0);
	else if (result->unserved && owes_service && stall_at_heal(theatre, &since))
		obligations_note(&result->obligations, OBLIGATION_SERVES_LOAD, "", 0, 1);
}
