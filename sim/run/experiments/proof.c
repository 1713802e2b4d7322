/*
 * See proof.h. The system itself may still be slow, so no wait here has a fixed bound. Requests are
 * sent one at a time, and each wait lasts while responses to earlier requests arrive.
 */
#include "sim/run/experiments/proof.h"

#include <inttypes.h>

#include "sim/base/cut.h"
#include "sim/faults/commands.h"
#include "sim/run/after_heal/read_back.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/after_heal/service.h"
#include "sim/run/context.h"
#include "sim/run/experiments/delays.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/maelstrom.h"
#include "sim/workload/final_reads.h"
#include "sim/workload/requests.h"

/* ---- Settling -------------------------------------------------------------------------------- */

/* Omits one command per node and election, or endless elections would look like catching up. */
static int64_t commands_applied(struct world *world)
{
	const int64_t no_ops = world->observed[SAW_LEADER_ELECTED];
	int64_t applied = 0;

	for (process_id id = 0; id < world->process_count; id++)
		applied += (int64_t)world_process(world, id)->applied - no_ops;
	return applied;
}

/* Returns whether the cluster has worked off its backlog, served a new operation and settled. The
 * bound restarts after each late response, and while replicas catch up. */
static bool await_settling(struct theatre *theatre, struct proof *proof)
{
	struct world *world = theatre->world;
	const struct scenario *scenario = theatre->scenario;
	const struct workload_counts *counts = workload_counts(world);
	const uint64_t invoked = counts->invoked;
	const nanoseconds patience = scenario_patience(scenario);
	const nanoseconds bound = LIVENESS_SETTLE_PATIENCES * patience + scenario->workload.timeout;
	struct unsettled state = {0};
	int64_t applied = commands_applied(world);
	unsigned demands = 0;
	bool has_served = false;

	for (nanoseconds worked = world->now; world->now < worked + bound;) {
		const uint64_t late = counts->late;

		if (!run_advance(theatre, patience))
			return false;
		if (counts->late != late || commands_applied(world) > applied) {
			worked = world->now;
			applied = commands_applied(world);
		}
		if (counts->late != late)
			continue;
		has_served = !scenario->workload.clients || workload_freshest(world) > invoked;
		check_settled(world, scenario->workload.group, faults_core(world), 0, &state);
		if (has_served && state.settled && !commands_busy(world))
			return true;
		if (!has_served ||
		    (liveness_lacks_leader(&state) && demands++ < LIVENESS_SETTLE_PATIENCES))
			workload_probe(world, theatre->entry_servers);
	}
	/* The repetition may have interrupted an operator's command. */
	if (!liveness_exemption(world, scenario) && !scenario->traits.no_deadlines &&
	    !commands_busy(world))
		cut_format(proof->refutation, sizeof(proof->refutation), "%s",
			   has_served ? state.why : "no operation succeeded");
	return false;
}

/* ---- Single requests ------------------------------------------------------------------------- */

/* Like retry_send(), but also waits for a backlog. The clients' retries may have caused one. */
static const struct tracked_operation *send_patiently(struct theatre *theatre,
						      struct invocation invocation)
{
	const struct workload_counts *counts = workload_counts(theatre->world);
	uint64_t late = counts->late;

	if (!retry_await_operations(theatre))
		return NULL;
	const struct tracked_operation *request = retry_send(theatre, invocation, false);

	while (request && !request->succeeded && counts->late != late) {
		late = counts->late;
		if (!run_advance(theatre, liveness_response_time(theatre->scenario)))
			return NULL;
	}
	return request;
}

/* Returns whether the cluster must serve the step. A missing node may hold a lock on its key. */
static bool is_owed(struct theatre *theatre, const struct script_step *step)
{
	const struct scenario *scenario = theatre->scenario;
	const unsigned type = step->part[0].operation;

	if (scenario->traits.no_deadlines || responses_exemption(theatre->world, scenario) ||
	    !scenario->workload.weight[type])
		return false;
	return liveness_all_available(theatre->world) ||
	       (step->count == 1 && asked_group(scenario)->app->operations[type].reads);
}

/* The state of a key may justify the refusal of a transaction or a conditional write. */
static bool may_be_refused(const struct theatre *theatre, const struct script_step *step)
{
	const struct app_operation *operation =
		&asked_group(theatre->scenario)->app->operations[step->part[0].operation];

	return step->count > 1 || !(operation->reads || operation->blind);
}

/* Returns whether no other server can make up for the lack of a response to this request. */
static bool is_ignored(struct theatre *theatre, const struct tracked_operation *request)
{
	return request->waiting && !request->retriable && liveness_all_available(theatre->world) &&
	       service_members(theatre->world, theatre->scenario) >> request->server & 1;
}

/* Sends the step through its server, and then through the others, in the rounds of the service
 * check. `kind` is INVOKE_SINGLE or INVOKE_PROBE. Refutes the proof if it gets no result. */
static void require_result(struct theatre *theatre, struct proof *proof, struct script_step step,
			   unsigned kind)
{
	struct retry retry = retry_begin(theatre, RETRY_SERVICE);
	const unsigned type = step.part[0].operation;
	const process_id entry = step.server;
	const struct invocation probe = {.kind = INVOKE_PROBE, .step = &step};
	const struct tracked_operation *request = NULL;
	char response[RESPONSE_TEXT_MAX];

	assert(kind == INVOKE_SINGLE || kind == INVOKE_PROBE);
	if (proof->refutation[0] || !is_owed(theatre, &step))
		return;
	do {
		bool is_justified = may_be_refused(theatre, &step);

		for (uint64_t left = theatre->entry_servers; left;
		     left &= ~(UINT64_C(1) << step.server)) {
			step.server = left >> entry & 1 ? entry : (process_id)lowest_bit(left);
			request = send_patiently(
				theatre,
				kind == INVOKE_PROBE
					? probe
					: tracking_invocation(theatre->world, type, step.server));
			if (!request || retry_is_served(theatre, request, type))
				return;
			is_justified &= request->rejection == REJECTION_REFUSAL;
			if (is_ignored(theatre, request))
				break;
		}
		if (is_justified)
			return;
	} while (retry_again(&retry, RETRY_FAILED));
	assert(request);
	if (run_continues(theatre) && is_owed(theatre, &step))
		cut_format(proof->refutation, sizeof(proof->refutation),
			   "%s k%" PRIu64 " kept failing (at n%u, %s)",
			   asked_group(theatre->scenario)->app->operations[type].name, request->key,
			   request->server + 1U, responses_describe(request, response));
}

/* Returns a step with the operations, keys and first server of an invocation, but new values. */
static struct script_step step_like(struct world *world, const struct history_record *invocation)
{
	const struct told single = history_told(invocation);
	struct script_step step = {.server = invocation->server,
				   .count = world->setup->parts ? (uint8_t)invocation->value : 1};

	assert(invocation->type == HISTORY_INVOKE && step.count <= PARTS_MAX);
	for (unsigned i = 0; i < step.count; i++) {
		const struct told *part = world->setup->parts ? history_part(world, invocation, i)
							      : &single;

		step.part[i] = (struct script_part){.key = (uint32_t)part->key,
						    .operation = part->operation};
	}
	return step;
}

/* ---- The checks ------------------------------------------------------------------------------ */

static void require_each_type(struct theatre *theatre, struct proof *proof)
{
	for (uint64_t left = service_members(theatre->world, theatre->scenario); left;
	     left &= left - 1)
		for (unsigned type = 0; type < OPERATIONS_MAX; type++) {
			const struct script_step step = {.server = (process_id)lowest_bit(left),
							 .count = 1,
							 .part = {{.operation = type}}};

			require_result(theatre, proof, step, INVOKE_SINGLE);
		}
}

/* The final reads have fixed bounds, so each key that they have missed gets a patient read. */
static void require_unread_keys(struct theatre *theatre, struct proof *proof)
{
	struct world *world = theatre->world;
	size_t end = history_count(world);

	while (end && !(history_at(world, end - 1)->final &&
			history_at(world, end - 1)->type == HISTORY_INVOKE))
		end--;
	if (!end || !theatre->result->final_reads.unread)
		return;
	struct script_step step = step_like(world, history_at(world, end - 1));

	for (uint32_t key = 0; final_reads_next_written(world, &key); key++) {
		if (step.count == 1) /* A read of several keys by nature keeps them. */
			step.part[0].key = key;
		if (final_reads_is_unread(world, key))
			require_result(theatre, proof, step, INVOKE_PROBE);
	}
}

/* Returns whether the final reads have taken place. */
static bool reach_final_reads(struct theatre *theatre, struct proof *proof)
{
	struct read_back_evidence unused;

	if (!await_settling(theatre, proof))
		return false;
	theatre->entry_servers = liveness_servers(theatre->world, theatre->scenario);
	require_each_type(theatre, proof);
	if (proof->refutation[0] || !retry_await_operations(theatre) ||
	    !maelstrom_await_recovery(theatre))
		return false;
	run_end_measurement(theatre);
	read_back_run(theatre, &unused);
	return run_continues(theatre);
}

void proof_check_service(struct theatre *theatre, request_id failed, struct proof *proof)
{
	struct world *world = theatre->world;
	const struct scenario *scenario = theatre->scenario;

	assert(theatre->options->repetition && !proof->refutation[0]);
	requests_await_result(world, 0);
	repetition_extend_limit(theatre);
	if (!world->healed && !run_heal_faults(theatre))
		return;
	delays_shorten_all(theatre);
	theatre->entry_servers = liveness_servers(world, scenario);
	if (!theatre->measured && !reach_final_reads(theatre, proof))
		return;
	/* The checkers of sets, counters and logs assume that nothing follows the final reads. */
	if (scenario->traits.recorded && scenario_workload(scenario)->final &&
	    !scenario_workload(scenario)->servers_only)
		final_reads_end_history(world);
	require_unread_keys(theatre, proof);
	/* This comes last, because a write could hide a lost write. */
	if (history_invocation(world, failed))
		require_result(theatre, proof, step_like(world, history_invocation(world, failed)),
			       INVOKE_PROBE);
}
