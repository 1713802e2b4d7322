/* See held.h. The simulation is the same with and without checkers. */
#include "sim/run/held.h"

#include "sim/external/external.h"
#include "sim/run/context.h"
#include "sim/run/liveness.h"
#include "sim/run/responses.h"
#include "sim/workload/pauses.h"
#include "sim/world/world.h"

enum {
	IDLE_PATIENCES = 10,
	POLLS_PER_PATIENCE = 4,
	HARMLESS_DELAYS_PER_PATIENCE = 100,
	HARMLESS_DRIFT_PPM = 100000,
};

void held_note_disturbance(struct theatre *theatre)
{
	theatre->disturbance.time = theatre->world->now;
	theatre->disturbance.losses = tracking_losses(theatre->world);
}

/* The clients of a server close their connection at the timeout, and see no later response. */
static bool clients_hang_up(const struct scenario *scenario)
{
	return scenario->server &&
	       !external_machine_model(scenario->groups[0].protocol).patient_clients;
}

/* A server's protocol timeout includes seconds for TCP's retransmissions, so fewer are enough. */
static nanoseconds idle_time(const struct scenario *scenario)
{
	return scenario_patience(scenario) *
	       (clients_hang_up(scenario) ? LIVENESS_RESPONSE_PATIENCES : IDLE_PATIENCES);
}

/* A delayed message, a slow fsync or the wait for a clock may outlast its fault. */
static nanoseconds aftermath(const struct scenario *scenario, const struct fault *fault)
{
	if (fault_kinds[fault->kind].amount == AMOUNT_DURATION)
		return fault->amount < 0 ? -fault->amount : fault->amount;
	if (fault->kind != FAULT_SLOW_DISK)
		return 0;
	int128_t sync = divide_wide(
		(int128_t)distribution_p99(&scenario->disk.sync) * fault->amount, 1000);

	return sync < DURATION_MAX ? (nanoseconds)sync : DURATION_MAX;
}

/* Returns whether the fault is too mild to delay a response by several protocol timeouts. */
static bool is_harmless(const struct scenario *scenario, const struct fault *fault)
{
	switch (fault->kind) {
	case FAULT_DUPLICATE:
	case FAULT_LYING_SYNC: return true;
	case FAULT_CLOCK_DRIFT:
		return fault->amount >= -HARMLESS_DRIFT_PPM && fault->amount <= HARMLESS_DRIFT_PPM;
	case FAULT_DELAY:
		return fault->amount <= scenario_patience(scenario) / HARMLESS_DELAYS_PER_PATIENCE;
	default: return false;
	}
}

/* Returns the time at which the disks of these nodes finish their work so far. */
static nanoseconds disks_idle_at(struct world *world, uint64_t nodes)
{
	nanoseconds idle = 0;

	for (; nodes; nodes &= nodes - 1) {
		const struct process *node = world_process(world, (process_id)lowest_bit(nodes));

		idle = node->disk.busy_until > idle ? node->disk.busy_until : idle;
		idle = node->disk.sync_due > idle ? node->disk.sync_due : idle;
		idle = node->blocked_until > idle ? node->blocked_until : idle;
	}
	return idle;
}

/* Returns the time until which a fault may have delayed a response, or INT64_MAX if it still may.
 */
static nanoseconds hinders_until(const struct theatre *theatre, unsigned number)
{
	struct world *world = theatre->world;
	const struct fault_state *state = faults_state(world, number);

	if (!fault_has_fired(state))
		return 0;
	const struct fault *fault = faults_fault(world, number);

	if (is_harmless(theatre->scenario, fault))
		return 0;
	nanoseconds until = state->state == FAULT_ACTIVE
				    ? INT64_MAX
				    : state->ended + aftermath(theatre->scenario, fault);

	if (fault->kind != FAULT_SLOW_DISK)
		return faults_had_effect(world, number) ? until : 0;
	nanoseconds idle = disks_idle_at(world, state->hit.processes);

	return idle < until ? idle : until;
}

/* Returns the time since which no fault has hindered the cluster, or INT64_MAX if one does. A
 * message or an fsync that takes longer than a protocol timeout counts like a fault. */
static nanoseconds unhindered_since(const struct theatre *theatre)
{
	nanoseconds since = theatre->world->long_delays.until;

	for (unsigned i = 0; i < faults_count(theatre->world); i++) {
		nanoseconds until = hinders_until(theatre, i);

		since = until > since ? until : since;
	}
	return since;
}

/* The next request may meet a fault that had no part in the pause, so the faults are read now. */
static void note_end_of_pause(struct world *world)
{
	theatre_of(world)->disturbance.unhindered = unhindered_since(theatre_of(world));
}

/* Returns the time since which every node has run undisturbed, or INT64_MAX if that is not so.
 * `unhindered` is a result of unhindered_since(). */
static nanoseconds healthy_since(const struct theatre *theatre, nanoseconds unhindered)
{
	struct world *world = theatre->world;
	bool healed = theatre->result->healed != 0;

	if (tracking_losses(world) != theatre->disturbance.losses ||
	    (healed ? !liveness_all_available(world)
		    : scenario_overload_reason(theatre->scenario) != NULL))
		return INT64_MAX;
	for (unsigned id = 0; id < world->process_count; id++)
		if (world_process(world, (process_id)id)->status != UP)
			return INT64_MAX;
	return unhindered > theatre->disturbance.time ? unhindered : theatre->disturbance.time;
}

/* Returns whether the operation is open or has timed out. Otherwise it has had a response. */
static bool lacks_response(struct theatre *theatre, const struct history_record *invocation)
{
	for (size_t i = history_count(theatre->world); i-- > invocation->invocation + 1;) {
		const struct history_record *record = history_at(theatre->world, i);

		if (record->type <= HISTORY_INFO && record->id == invocation->id)
			return record->type == HISTORY_INFO &&
			       record->time >=
				       invocation->time + theatre->scenario->workload.timeout;
	}
	return true;
}

/* Reports the operation if nothing but the next request can explain the time of its result. */
static void check_released(struct world *world, const struct released_operation *released)
{
	struct theatre *theatre = theatre_of(world);
	const struct history_record *invocation = history_invocation(world, released->id);
	nanoseconds since = healthy_since(theatre, theatre->disturbance.unhindered);
	char text[STALL_TEXT_MAX];

	if (!invocation || since > released->resumed - idle_time(theatre->scenario) ||
	    !lacks_response(theatre, invocation))
		return;
	struct tracked_operation operation = {
		.id = released->id,
		.invoked = invocation->time,
		.key = world->setup->parts ? history_part(world, invocation, 0)->key
					   : invocation->key,
		.servers = (uint64_t)1 << invocation->server | (uint64_t)1 << released->server,
		.operation = invocation->operation,
		.server = released->server};

	if (since < invocation->time)
		since = invocation->time;
	stall_capture(world, theatre->result->healed, &theatre->stall);
	stall_blame(world, theatre->scenario, &operation, &theatre->stall, text);
	responses_report_held(world, text, released->resumed - since);
}

/* Sends the next request while the client of the oldest operation is still connected. */
static bool send_next_request(struct world *world)
{
	const struct theatre *theatre = theatre_of(world);
	struct open_operation oldest;

	return healthy_since(theatre, unhindered_since(theatre)) <=
		       world->now - idle_time(theatre->scenario) &&
	       workload_waiting(world, &oldest, 1) && oldest.operation < OPERATIONS_MAX &&
	       tracking_invoke(world, request_client(oldest.id), oldest.operation, oldest.server);
}

void held_begin(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct pause_watch watch = {.least = idle_time(scenario),
				    .prompt = scenario_patience(scenario),
				    .ends = note_end_of_pause,
				    .released = check_released};

	theatre->world->long_delays = (struct long_delays){.above = watch.prompt};
	if (clients_hang_up(scenario) && scenario->workload.timeout > watch.least)
		watch.idle = send_next_request;
	if (!scenario->safety_only && !theatre->stepped && watch.prompt)
		pauses_watch(theatre->world, &watch);
}

bool held_after_heal(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;
	nanoseconds patience = scenario_patience(scenario);
	nanoseconds give_up = world->now + LIVENESS_SETTLE_PATIENCES * patience +
			      scenario->workload.timeout;

	if (tracking_losses(world) != theatre->disturbance.losses || scenario->delay_after_heal)
		held_note_disturbance(theatre);
	if (!scenario->quiet_after_heal || responses_exemption(world, scenario) ||
	    !liveness_all_available(world))
		return true;
	while (world->now < give_up &&
	       (workload_open(world) ||
		workload_freshest(world) < workload_counts(world)->invoked)) {
		nanoseconds idle_since = world->now - idle_time(scenario);

		if (healthy_since(theatre, unhindered_since(theatre)) <= idle_since &&
		    pauses_last_traffic(world) <= idle_since)
			break;
		if (!liveness_advance(world, patience / POLLS_PER_PATIENCE + 1,
				      theatre->options->duration_max, theatre->result))
			return false;
	}
	return true;
}
