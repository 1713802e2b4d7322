/* An undisturbed cluster must neither hang up nor return an error of unknown outcome. */
#include "sim/check/rules.h"
#include "sim/run/context.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/workload/errors.h"
#include "sim/workload/history.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

/* The evidence about one node, up to the current record of the history. */
struct node_record {
	/* By type: 1 + the time of invocation of its latest successful operation, or 0. */
	nanoseconds served[OPERATION_READS + 1];
	nanoseconds latency;   /* Of its latest successful operation. */
	nanoseconds disturbed; /* The end of a disturbance, */
	unsigned errors;       /* and the errors since the node recovered from it. */
};

/* Without any fault, the session of a write may expire, and a rival may preempt the proposer of a
 * rewritable register. A snapshot of its log may take a shard past a transaction's decision. Each
 * may happen in any group that the request reaches. */
static bool is_declared(const struct theatre *theatre, unsigned operation)
{
	const struct scenario *scenario = theatre->scenario;
	const bool reads = history_operation(asked_group(scenario)->app, operation)->reads;

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].protocol->ballots == BALLOTS_REWRITABLE ||
		    (scenario->groups[i].protocol->shards && scenario->groups[i].on &&
		     theatre->world->snapshot_bytes) ||
		    (scenario->groups[i].protocol->asked_again == ONCE_IN_SESSION && !reads))
			return true;
	return false;
}

/* A router that has retried a transaction cannot take one node's abort for the outcome of all its
 * attempts. `waited` is the time from the invocation to the error. */
static bool follows_own_retry(const struct scenario *scenario, unsigned operation,
			      nanoseconds waited)
{
	const struct cluster_group *router = asked_group(scenario);
	const nanoseconds retry = timeouts_shortest(router);

	if (history_operation(router->app, operation)->reads || retry <= 0 || waited < retry)
		return false;
	for (uint64_t left = router->asks; left; left &= left - 1) {
		const struct cluster_group *store = &scenario->groups[lowest_bit(left)];

		if (protocol_observes(store->protocol, SAW_TXN_BEGUN) &&
		    declarations_resolve(store->protocol, group_options(store)).asked_again ==
			    HAPPENS_ONCE)
			return true;
	}
	return false;
}

static bool is_explained(const struct theatre *theatre, struct node_record *node,
			 const struct history_record *invocation,
			 const struct workload_error *error)
{
	const nanoseconds failed_at = error->time;
	const struct scenario *scenario = theatre->scenario;
	const nanoseconds slow = scenario_patience(scenario) / 4;

	if (is_declared(theatre, invocation->operation) || error->follows_limit ||
	    follows_own_retry(scenario, invocation->operation, failed_at - invocation->time))
		return true;
	/* A node may time out or shed requests under a load or delay that the sampler chose. */
	if (theatre->policy.excuses_overload &&
	    (failed_at - invocation->time >= slow || node->latency >= slow))
		return true;
	const nanoseconds disturbed = health_last_disturbance(theatre, failed_at, false).until;

	/* A node may learn of a failed attempt to connect after it has served requests again. */
	if (node->served[invocation->operation] <= disturbed ||
	    (disturbed && failed_at - disturbed < slow) ||
	    model_excuse(theatre->world, scenario, JUDGE_RESPONSIVENESS, NO_PROCESS, failed_at).why)
		return true;
	if (error->unavailable)
		return false;
	/* Each client may find one connection broken, however long after the disturbance. */
	node->errors = disturbed > node->disturbed ? 1 : node->errors + 1;
	node->disturbed = disturbed;
	return disturbed && node->errors <= scenario->workload.clients;
}

/* Only the experiment of shedding.c makes a status 503 count. Other errors during that experiment
 * do not count, because its long pauses may let connections expire. */
static bool can_count(const struct theatre *theatre, const struct history_record *invocation,
		      const struct workload_error *error)
{
	const size_t first = theatre->shedding.first_record;

	if (first && invocation->invocation >= first)
		return invocation->id == theatre->shedding.error;
	return !error->unavailable;
}

void run_check_outcomes(struct theatre *theatre)
{
	struct world *world = theatre->world;
	struct obligations *obligations = &theatre->result->obligations;
	const struct app *app = asked_group(theatre->scenario)->app;
	char time[TIME_TEXT_MAX];

	if (!workload_has_errors(world) || theatre->stepped || theatre->options->unjudged ||
	    check_convicted(world))
		return;
	struct node_record nodes[PROCESSES_MAX] = {0};

	health_poll(world);
	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);
		const struct workload_error *error = record->type == HISTORY_INVOKE
							     ? workload_find_error(world,
										   record->id)
							     : NULL;

		if (record->type == HISTORY_OK) {
			const nanoseconds invoked = history_at(world, record->invocation)->time;

			assert(record->server < PROCESSES_MAX);
			nodes[record->server].served[record->operation] = invoked + 1;
			nodes[record->server].latency = record->time - invoked;
		}
		if (!error || !can_count(theatre, record, error) ||
		    is_explained(theatre, &nodes[error->node], record, error))
			continue;
		char idle[TIME_TEXT_MAX + 32] = "";

		if (error->unavailable)
			snprintf(idle, sizeof(idle), ", after %s without load",
				 time_text(theatre->shedding.pause, time));
		obligations_miss(obligations, OBLIGATION_OUTCOME_KNOWN, "",
				 "n%u failed c%u's %s at %s in an undisturbed cluster%s: %s",
				 error->node + 1U, request_client(record->id) + 1,
				 history_operation(app, record->operation)->name,
				 time_text(error->time, time), idle,
				 (const char *)arena_at(&world->arena, error->text));
	}
}
