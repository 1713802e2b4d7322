/* See livelock.h. */
#include "sim/run/experiments/livelock.h"

#include "sim/base/compare.h"
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/delays.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/experiments/slowness.h"
#include "sim/scenario/workload/clients.h"
#include "sim/workload/conditions.h"
#include "sim/workload/requests.h"

enum { POLLS_PER_PATIENCE = 4 };
/* A stall is suspect if this many requests follow a protocol timeout without a fault or a result.
 */
enum { SUSPECT_REQUESTS = 3 };
/* The bound starts after this many operations of the tested type, because a few may be lost. */
enum { FIRST_OPERATIONS = 10 };
enum { TESTED = OPERATIONS_MAX, EXPECTED_RESULTS = 20 };
#define ANY_TYPE UINT32_MAX

/* The state of a repetition in which the load continues. */
struct load_test {
	nanoseconds stop;    /* The time at which the test begins. */
	nanoseconds backlog; /* The duration of a backlog that may cause no responses. */
	request_id request;  /* A server's clients wait for late results from this one on. */
	uint32_t types;      /* An operation of one of these types must get a result. */
	bool heals;          /* All faults heal at `stop`. */
	/* The repetition sets the other members. */
	request_id first[FIRST_OPERATIONS]; /* The first operations of those types. */
	unsigned count;                     /* Their number. */
	uint32_t refused;                   /* The positions of those that a node has refused. */
	size_t next_record; /* The first one of the history that has not been read. */
	nanoseconds bound_began;
	/* Of the new operations, by type. The tested types share the last element. */
	uint32_t invoked[TESTED + 1], results[TESTED + 1];
	request_id served; /* The operation that has passed the test, or 0. */
	bool has_failed;
	bool may_be_shedding; /* The system has served no type, and has refused the tested one. */
};

/* Returns whether the workload still produces operations by itself, for any length of time. */
static bool workload_continues(const struct theatre *theatre)
{
	const struct workload_setup *workload = &theatre->scenario->workload;

	return !theatre->result->healed && !workload->script_count && !workload->operations;
}

static unsigned type_index(struct world *world, const struct load_test *test,
			   const struct history_record *invocation)
{
	const uint32_t types = history_operation_set(world, invocation);

	assert(types);
	return types & test->types ? TESTED : lowest_bit(types);
}

static void note_invocations(struct world *world, struct load_test *test)
{
	while (test->next_record < history_count(world)) {
		const struct history_record *record = history_at(world, test->next_record++);

		if (record->type != HISTORY_INVOKE)
			continue;
		test->invoked[type_index(world, test, record)]++;
		if (type_index(world, test, record) == TESTED && test->count < FIRST_OPERATIONS) {
			test->first[test->count++] = record->id;
			test->bound_began = record->time;
		}
	}
}

/* The backlog consists of the operations up to the last of `first`, so it is finite. If one of
 * those had to wait for its session, later operations replace them. */
static void note_response(struct world *world, request_id id, enum rejection rejection)
{
	struct load_test *test = theatre_of(world)->options->repetition->state;
	const struct history_record *invocation = history_invocation(world, id);

	note_invocations(world, test);
	if (!test->count || test->served)
		return;
	for (unsigned i = 0; i < test->count; i++) {
		if (invocation ? id != test->first[i]
			       : request_client(id) != request_client(test->first[i]))
			continue;
		test->refused |= (uint32_t)(rejection > REJECTION_REDIRECT) << i;
		if (!invocation && !rejection)
			test->count = test->refused = 0;
	}
	if (!invocation)
		return;
	if (id <= test->first[test->count - 1])
		test->bound_began = world->now;
	if (invocation->time <= test->stop ||
	    (rejection && !(rejection == REJECTION_REFUSAL && conditions_fail_now(world, id))))
		return;
	test->results[type_index(world, test, invocation)]++;
	test->served = test->results[TESTED] ? id : 0;
}

/* A full queue may miss a rare type by chance. So the tested type must have deserved several
 * results at the rate of each type that has any. Conflicts may abort all transactions of one kind.
 */
static void conclude_test(const struct world *world, struct load_test *test)
{
	const bool is_refused = 2 * count_bits(test->refused) >= FIRST_OPERATIONS;

	test->may_be_shedding = is_refused;
	for (unsigned type = 0; type < TESTED; type++) {
		if (!test->results[type])
			continue;
		if ((is_refused && world->setup->parts) ||
		    (uint64_t)test->invoked[TESTED] * test->results[type] <
			    (uint64_t)EXPECTED_RESULTS * test->invoked[type])
			return;
		test->may_be_shedding = false;
	}
	test->has_failed = test->count == FIRST_OPERATIONS;
}

static void begin_load(struct theatre *theatre, const struct load_test *test)
{
	struct world *world = theatre->world;

	if (test->heals)
		faults_heal(world);
	/* The queue behind a server's blocked thread is an invisible delay. */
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
	tracking_observe_responses(world, note_response);
	repetition_extend_limit(theatre);
}

/* Without the workload, a client adds an operation at each poll, as in the wait after the heal. */
static void await_result(struct theatre *theatre, void *state)
{
	struct world *world = theatre->world;
	const struct scenario *scenario = theatre->scenario;
	struct load_test *test = state;
	const nanoseconds patience = scenario_patience(scenario);
	const nanoseconds bound = LIVENESS_SETTLE_PATIENCES * patience +
				  scenario->workload.timeout + test->backlog;

	assert(test->types);
	begin_load(theatre, test);
	world->long_delays.above = health_shortest_timeout(scenario);
	test->next_record = history_count(world);
	for (test->bound_began = world->now; world->now < test->bound_began + bound;) {
		if (!workload_continues(theatre))
			workload_probe(world, theatre->entry_servers);
		if (!run_advance(theatre, patience / POLLS_PER_PATIENCE + 1) || test->served)
			return;
		note_invocations(world, test);
		if (world_longest_delay(world) > world->long_delays.above)
			world->long_delays.until = greater(world->long_delays.until, world->now);
		if (world->long_delays.until > test->stop + liveness_response_time(scenario))
			return;
	}
	conclude_test(world, test);
}

/* `control` is as in struct repetition. */
static struct load_test perform_test(const struct theatre *theatre, struct load_test test,
				     const struct scenario *control)
{
	repetition_perform(theatre, &(struct repetition){.phase = REPETITION_DRAIN,
							 .change = control ? "without faults"
									   : "with continued load",
							 .control = control,
							 .stop = test.stop,
							 .patient_from = test.request,
							 .heals_all = test.heals,
							 .awaits_response = true,
							 .resume = await_result,
							 .state = &test,
							 .size = sizeof(test)});
	return test;
}

/* With fewer sessions than clients, a load can evict each session before its first write. */
static uint32_t types_owed(const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;
	uint32_t reads = 0;

	if (scenario_clients_with_session(scenario) == scenario->workload.clients)
		return ANY_TYPE;
	for (unsigned type = 0; type < operation_count(app); type++)
		reads |= (uint32_t)app->operations[type].reads << type;
	return reads;
}

/* Refusing a load is no livelock if the load is too high even without faults. */
static bool is_livelock(const struct theatre *theatre, struct load_test test)
{
	test.types &= types_owed(theatre->scenario);
	if (!test.types)
		return false;
	test = perform_test(theatre, test, NULL);
	if (!test.has_failed || !test.may_be_shedding)
		return test.has_failed;
	if (theatre->scenario->delay_after_heal) /* The scenario expects overload. */
		return false;
	test = (struct load_test){.stop = lesser(test.stop, theatre->scenario->heal),
				  .types = test.types};
	test = perform_test(theatre, test, repetition_control(theatre));
	return test.served && test.served <= test.first[test.count - 1];
}

/* Returns whether the state, a conflict or the role of a node may justify this failure. */
static bool may_be_justified(const struct theatre *theatre, const struct history_record *failure)
{
	return !theatre->all_nodes_serve || theatre->setup.parts ||
	       theatre->scenario->traits.error_responses ||
	       !history_operation(asked_group(theatre->scenario)->app, failure->operation)->reads;
}

/* Returns the last operation of these types before the heal if they had stalled by then, or else 0.
 */
static request_id stall_at_heal(struct theatre *theatre, uint32_t types)
{
	struct world *world = theatre->world;
	const nanoseconds wait = scenario_patience(theatre->scenario);
	size_t end = history_count(world), first;
	nanoseconds calm = 0;
	unsigned suspects = 0;
	request_id last = 0;

	while (end && history_at(world, end - 1)->time >= theatre->result->healed)
		end--;
	for (first = end; first && !calm; first--) {
		const struct history_record *record = history_at(world, first - 1);

		if ((record->type == HISTORY_OK ||
		     (record->type == HISTORY_FAIL && types != ANY_TYPE &&
		      may_be_justified(theatre, record))) &&
		    history_operation_set(world, record) & types)
			calm = record->time;
	}
	for (; first < end; first++) {
		const struct history_record *record = history_at(world, first);

		if (record->type != HISTORY_INVOKE ||
		    !(history_operation_set(world, record) & types))
			continue;
		last = record->id;
		if (suspects == SUSPECT_REQUESTS || record->time - wait < calm)
			continue;
		calm = greater(calm, health_last_disturbance(theatre, record->time, false).until);
		suspects += record->time - wait >= calm;
	}
	return suspects == SUSPECT_REQUESTS ? last : 0;
}

static const char *types_name(const struct theatre *theatre, uint32_t types)
{
	if (count_bits(types) > 1)
		return types == ANY_TYPE ? "operation" : "transaction of this kind";
	return asked_group(theatre->scenario)->app->operations[lowest_bit(types)].name;
}

/* Like livelock_explains(), for a stall at the heal that had ended by `recovered`. */
static const char *test_heal(struct theatre *theatre, nanoseconds recovered)
{
	const nanoseconds healed = theatre->result->healed;

	if (!healed || theatre->scenario->safety_only)
		return NULL;
	struct load_test test = {.stop = healed,
				 .backlog = greater(recovered - healed, 0),
				 .request = stall_at_heal(theatre, ANY_TYPE),
				 .types = ANY_TYPE,
				 .heals = true};

	for (unsigned type = 0; type < OPERATIONS_MAX && !test.request; type++) {
		test.types = 1U << type;
		if (theatre->scenario->workload.weight[type])
			test.request = stall_at_heal(theatre, test.types);
	}
	return test.request && is_livelock(theatre, test) ? types_name(theatre, test.types) : NULL;
}

const char *livelock_explains(struct theatre *theatre, const struct drain *drain, bool heals)
{
	struct world *world = theatre->world;
	const struct history_record *failed = history_invocation(world, drain->id);
	const struct load_test test = {
		.stop = drain->stop,
		.backlog = greater(drain->completed - drain->stop, 0),
		.request = failed ? failed->id
				  : request_name(workload_counts(world)->invoked + 1, 0),
		.types = failed ? history_operation_set(world, failed) : ANY_TYPE,
		.heals = heals};

	/* The backlog of a livelock before the heal may outlast a bound after it. */
	return is_livelock(theatre, test) ? types_name(theatre, test.types)
					  : test_heal(theatre, drain->completed);
}

/* Returns the time of the first success after the heal, or else of the last late result. */
static nanoseconds recovery_time(const struct theatre *theatre)
{
	struct world *world = theatre->world;
	nanoseconds first = workload_last_served(world);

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

	if (!has_passed || workload_last_served(world) <= theatre->result->healed ||
	    liveness_exemption(world, theatre->scenario))
		return;
	const char *starved = test_heal(theatre, recovery_time(theatre));

	if (!starved)
		return;
	check_count(world, JUDGE_PROGRESS, 1);
	slowness_report(world, (struct missed_bound){.is_stuck = true}, RULE_LIVELOCK,
			"the cluster had stalled until the heal stopped the load" LIVELOCK_CLAUSE,
			starved);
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

	if (theatre->failed) /* A crash may have damaged the history. */
		return;
	if (served_undisturbed(theatre))
		obligations_note(&result->obligations, OBLIGATION_SERVES_LOAD, "", 1, 0);
	else if (result->unserved && owes_service && stall_at_heal(theatre, ANY_TYPE))
		obligations_note(&result->obligations, OBLIGATION_SERVES_LOAD, "", 0, 1);
}
