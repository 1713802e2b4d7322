/* See held.h. The simulation is the same with and without checkers. */
#include "sim/run/requests/held.h"

#include "sim/run/after_heal/liveness.h"
#include "sim/run/after_heal/responses.h"
#include "sim/run/context.h"
#include "sim/workload/pauses.h"
#include "sim/world/world.h"

enum { IDLE_PATIENCES = 10, POLLS_PER_PATIENCE = 4 };

/* A server's protocol timeout includes seconds for TCP's retransmissions, so fewer are enough. */
static nanoseconds idle_time(const struct scenario *scenario)
{
	return scenario_patience(scenario) *
	       (scenario->traits.clients_hang_up ? LIVENESS_RESPONSE_PATIENCES : IDLE_PATIENCES);
}

/* Returns the time since which nothing explains a wait, or INT64_MAX. */
static nanoseconds healthy_since(const struct theatre *theatre, bool outages)
{
	return !theatre->result->healed && scenario_overload_reason(theatre->scenario)
		       ? INT64_MAX
		       : health_calm_since(theatre, outages);
}

/* The next request may meet a fault that had no part in the pause, so the faults are read now. */
static void note_end_of_pause(struct world *world)
{
	struct theatre *theatre = theatre_of(world);

	theatre->pause = (struct held_pause){healthy_since(theatre, false),
					     healthy_since(theatre, true)};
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
	const struct scenario *scenario = theatre->scenario;
	nanoseconds since = theatre->pause.healthy_since;
	char text[STALL_TEXT_MAX];

	/* A leader that responds during an outage does not need the missing nodes. */
	if (released->server == world_leader(world, scenario->workload.group) &&
	    theatre->pause.stable_since <=
		    released->resumed - IDLE_PATIENCES * scenario_patience(scenario))
		since = theatre->pause.stable_since;
	if (!invocation || since > released->resumed - idle_time(scenario) ||
	    theatre->health.changed > since || tracking_losses(world) != theatre->health.losses ||
	    !lacks_response(theatre, invocation))
		return;
	if (since < invocation->time)
		since = invocation->time;
	stall_blame_invocation(theatre, invocation, released->server, text);
	responses_report_held(world, text, released->resumed - since, released->resumed - 1);
}

/* Sends the next request while the client of the oldest operation is still connected. */
static bool send_next_request(struct world *world)
{
	const struct theatre *theatre = theatre_of(world);
	struct open_operation oldest;

	return healthy_since(theatre, false) <= world->now - idle_time(theatre->scenario) &&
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
	if (scenario->traits.clients_hang_up && scenario->workload.timeout > watch.least)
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

	if (tracking_losses(world) != theatre->health.losses || scenario->delay_after_heal)
		health_note_change(theatre);
	health_poll(world);
	if (!scenario->quiet_after_heal || responses_exemption(world, scenario) ||
	    !liveness_all_available(world))
		return true;
	while (world->now < give_up &&
	       (workload_open(world) ||
		workload_freshest(world) < workload_counts(world)->invoked)) {
		nanoseconds idle_since = world->now - idle_time(scenario);

		if (healthy_since(theatre, false) <= idle_since &&
		    pauses_last_traffic(world) <= idle_since)
			break;
		if (!run_advance(theatre, patience / POLLS_PER_PATIENCE + 1))
			return false;
	}
	return true;
}
