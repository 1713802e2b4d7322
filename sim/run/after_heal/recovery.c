/*
 * See recovery.h. Each round sends one read to every server that has not responded yet.
 *
 * A node that has lost data often fails only at its first contact with the leader, so the wait
 * includes every restored server, and not only a quorum.
 */
#include "sim/run/after_heal/recovery.h"

#include "sim/faults/commands.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/scenario/reader.h"
#include "sim/workload/tracking.h"
#include "sim/world/world.h"

enum {
	POLLS_PER_PATIENCE = 32,
	ROUND_POLLS_MOST = POLLS_PER_PATIENCE / 2,
	FUTILE_ROUND_POLLS = POLLS_PER_PATIENCE / 8, /* The pause after a round without progress. */
};

struct recovery {
	struct world *world;
	const struct scenario *scenario;
	struct run_result *result;
	nanoseconds until, deadline;
	uint64_t events_most;
	uint64_t missing; /* The servers that have yet to respond. */
	bool served;      /* A request has succeeded. */
};

/* Returns whether the wait continues. */
static bool advance(const struct recovery *recovery, unsigned polls)
{
	struct world *world = recovery->world;
	nanoseconds poll = scenario_patience(recovery->scenario) / POLLS_PER_PATIENCE + 1;

	return world->now < recovery->deadline && world->events < recovery->events_most &&
	       liveness_advance(world, polls * poll, recovery->until, recovery->result);
}

/* A request to an unmodified server cannot be retried, so a lost one would stay open until its
 * timeout. The wait gives up on it, like a client that hangs up. */
static bool is_settled(const struct recovery *recovery)
{
	struct world *world = recovery->world;
	struct unsettled state;

	check_settled(world, recovery->scenario->workload.group, faults_core(world),
		      recovery->scenario->traits.black_box ? 0 : workload_open(world), &state);
	return state.settled && !commands_busy(world);
}

/* Returns a read of the mix if it has one, because a write could hide a lost write. */
static unsigned probe_operation(const struct recovery *recovery)
{
	const uint32_t *weight = recovery->scenario->workload.weight;
	const struct app_operation *operations = asked_group(recovery->scenario)->app->operations;
	unsigned chosen = OPERATIONS_MAX;

	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		if (weight[i] && (chosen == OPERATIONS_MAX ||
				  (operations[i].reads && !operations[chosen].reads)))
			chosen = i;
	return chosen == OPERATIONS_MAX ? 0 : chosen;
}

static void send_probes(const struct recovery *recovery)
{
	struct world *world = recovery->world;
	unsigned client = 0;

	tracking_begin(world, liveness_available(world), false);
	for (uint64_t left = recovery->missing;
	     left && client < recovery->scenario->workload.clients; left &= left - 1)
		tracking_invoke(world, client++, probe_operation(recovery),
				(process_id)lowest_bit(left));
}

/* A server may refuse requests for ever, as a replica does. That counts as its response if the
 * cluster was `serving` before the round. */
static void note_responses(struct recovery *recovery, bool serving)
{
	const struct tracked_operation *probe;

	for (unsigned i = 0; (probe = tracking_operation(recovery->world, i)); i++) {
		recovery->served |= probe->succeeded;
		if (probe->succeeded)
			recovery->missing &= ~((uint64_t)1 << probe->entry);
		if (serving && probe->rejection != REJECTION_BROKEN)
			recovery->missing &= ~probe->responders;
	}
}

/* Returns whether the wait continues. */
static bool run_round(struct recovery *recovery)
{
	const uint64_t missing = recovery->missing;

	/* Some systems elect a leader only for a request, so this pause is limited. */
	for (unsigned i = 0; i < POLLS_PER_PATIENCE && !is_settled(recovery); i++)
		if (!advance(recovery, 1))
			return false;
	bool serving = recovery->served && is_settled(recovery);
	unsigned polls = 0;

	send_probes(recovery);
	do {
		if (!advance(recovery, 1))
			return false;
	} while (++polls < ROUND_POLLS_MOST && tracking_oldest_waiting(recovery->world));
	note_responses(recovery, serving);
	recovery->missing &= ~membership_outsiders(recovery->world);
	return recovery->missing != missing || advance(recovery, FUTILE_ROUND_POLLS);
}

bool recovery_await(struct world *world, const struct scenario *scenario, nanoseconds until,
		    uint64_t events_most, struct run_result *result)
{
	if (!scenario->workload.clients || !liveness_servers(world, scenario))
		return false;
	if (world->now < scenario->duration &&
	    !liveness_advance(world, scenario->duration - world->now, until, result))
		return false;
	struct recovery recovery = {.world = world,
				    .scenario = scenario,
				    .result = result,
				    .until = until,
				    .deadline = world->now + liveness_response_time(scenario),
				    .events_most = events_most,
				    .missing = liveness_servers(world, scenario)};

	while (recovery.missing)
		if (!run_round(&recovery))
			return false;
	while (!is_settled(&recovery))
		if (!advance(&recovery, 1))
			return false;
	workload_end(world);
	return true;
}
