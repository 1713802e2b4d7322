/* See livelock.h. */
#include "sim/run/experiments/livelock.h"

#include "sim/base/compare.h"
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/experiments/slow_disks.h"
#include "sim/workload/requests.h"

enum { POLLS_PER_PATIENCE = 4, EVENTS_MAX = 4000000, PROGRAM_EVENTS_MAX = 200000 };
/* A stall is suspect if this many requests follow a protocol timeout without a fault or a result.
 */
enum { SUSPECT_REQUESTS = 3 };
enum { SUCCESSES_PER_TIMEOUT = 3 }; /* The least for a load that counts as served. */

/* The state of a repetition in which the load continues. */
struct load_test {
	nanoseconds backlog; /* The duration of a backlog that may precede the first result. */
	bool heals;          /* All faults heal at the start. */
	bool does_no_work;   /* The result. */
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
	const bool is_program = theatre->scenario->traits.out_of_process;

	slow_disks_speed_up(theatre);
	if (!workload_continues(theatre))
		workload_stop(world);
	if (theatre->measured) /* The final reads or the probes have begun. */
		requests_await_result(world, 0);
	if (world->healed)
		theatre->entry_servers = liveness_servers(world, theatre->scenario);
	tracking_follow_elections(world, 0);
	tracking_begin(world, 0, false);
	theatre->setup.max_events = world->events + (is_program ? PROGRAM_EVENTS_MAX : EVENTS_MAX);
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

/* Returns whether the system does no work for a whole bound. That period may start a little late,
 * because replicas catch up and old messages arrive at first. */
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
		if (!continue_load(theatre) || last_result(world) > began)
			return false;
		const bool delayed = world->long_delays.until > idle_since ||
				     world_longest_delay(world) > timeout;

		if (delayed || commands_done(world) != done)
			idle_since = world->now;
		if (idle_since > began + liveness_response_time(scenario))
			return false;
		done = commands_done(world);
	}
	return workload_counts(world)->invoked >= invoked + SUSPECT_REQUESTS;
}

static void watch_for_work(struct theatre *theatre, void *state)
{
	struct load_test *test = state;

	if (test->heals)
		faults_heal(theatre->world);
	test->does_no_work = does_no_work(theatre, test->backlog);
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
		  successes * 2 * world->process_count > after->failed - before.failed;
}

static bool serves_load_without_faults(const struct theatre *theatre)
{
	bool serves = false;

	repetition_perform(
		theatre,
		&(struct repetition){.phase = REPETITION_DRAIN,
				     .control = repetition_control(theatre, true),
				     .stop = lesser(theatre->world->now, theatre->scenario->heal),
				     .awaits_response = true,
				     .resume = watch_service,
				     .state = &serves,
				     .size = sizeof(serves)});
	return serves;
}

bool livelock_confirmed(const struct theatre *theatre, const struct drain *from)
{
	const request_id next = request_name(workload_counts(theatre->world)->invoked + 1, 0);
	struct load_test test = {.backlog = greater(from->completed - from->stop, 0),
				 .heals = from->before_heal};

	/* The control is the shorter repetition, and an overloaded system fails it. */
	if (!serves_load_without_faults(theatre))
		return false;
	/* A server's clients wait, so that a late result is visible. */
	repetition_perform(theatre, &(struct repetition){.phase = REPETITION_DRAIN,
							 .stop = from->stop,
							 .patient_from = from->id ? from->id : next,
							 .heals_all = test.heals,
							 .awaits_response = true,
							 .resume = watch_for_work,
							 .state = &test,
							 .size = sizeof(test)});
	return test.does_no_work;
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

void livelock_check_heal(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct scenario *scenario = theatre->scenario;
	const nanoseconds healed = theatre->result->healed;
	const bool has_passed = !world->stop && !theatre->result->cut_short &&
				!theatre->options->unjudged && !check_convicted(world);
	char time[TIME_TEXT_MAX];
	nanoseconds since;

	if (!healed || !has_passed || last_result(world) <= healed ||
	    scenario_overload_reason(scenario) || liveness_exemption(world, scenario))
		return;
	const struct drain heal = {
		.id = stall_at_heal(theatre, &since), .stop = healed, .before_heal = true};

	if (!heal.id || !livelock_confirmed(theatre, &heal))
		return;
	check_count(world, JUDGE_PROGRESS, 1);
	slowness_report(
		world, (struct missed_bound){.is_stuck = true}, RULE_LIVELOCK,
		"no operation succeeded from %s until the heal stopped the load. If the load "
		"continues, the healed cluster commits, applies and serves nothing for %d "
		"protocol timeouts, although it serves that load without faults",
		since ? time_text(since, time) : "the start", LIVENESS_SETTLE_PATIENCES);
}
