/*
 * The heal, and the order and event limits of the phases after it.
 *
 * The heal restores all nodes or only a quorum. The cluster must then settle and respond
 * (liveness.c). Finally, clients read every written key (read_back.c), and write to a sample of the
 * keys (probes.c).
 */
#include "sim/base/compare.h"
#include "sim/check/ledger.h"
#include "sim/faults/servers.h"
#include "sim/run/after_heal/transactions.h"
#include "sim/run/context.h"
#include "sim/run/latent/latent.h"
#include "sim/run/maelstrom.h"
#include "sim/scenario/workload/first_operation.h"

void run_bound_events(struct theatre *theatre, uint64_t most)
{
	uint64_t requested = theatre->options->events_max;

	if (requested && requested < most)
		most = requested;
	theatre->setup.max_events = most < UINT32_MAX ? most : UINT32_MAX;
}

void run_end_measurement(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	struct world *world = theatre->world;

	if (world->workload)
		result->operations = *workload_counts(world);
	result->counters = world->counters;
	result->leader_changes = world->observed[SAW_LEADER_ELECTED];
	check_blocked(world, &result->blocked);
	theatre->measured_events = world->events;
	theatre->measured_until = world->now;
	theatre->measured = world->measures_closed = true;
}

/* Returns the run's totals so far, less `part`. */
static struct probe_counts totals_without(struct world *world, struct probe_counts part)
{
	return (struct probe_counts){workload_counts(world)->invoked - part.operations,
				     world->counters.sent - part.messages,
				     world_node_messages(world) - part.node_messages};
}

/* The leader rotation and the steps after it each have an event limit of their own. */
static void rotate_leaders(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct probe_counts others = totals_without(world, theatre->result->probes);

	run_bound_events(theatre, world->events + theatre->scenario->max_events);
	latent_rotate_leaders(theatre);
	run_bound_events(theatre, world->events + theatre->scenario->max_events);
	theatre->result->probes = totals_without(world, others);
}

static void begin_probes(struct theatre *theatre, bool settled)
{
	struct world *world = theatre->world;

	if (world->stop || theatre->result->cut_short)
		return;
	if (!theatre->measured) {
		workload_end(world);
		run_end_measurement(theatre);
	}
	rotate_leaders(theatre);
	if (settled && theatre->scenario->traits.no_deadlines)
		maelstrom_end_history(theatre);
	const struct probe_counts others = totals_without(world, theatre->result->probes);

	run_probes(theatre, settled);
	latent_probe_membership(theatre);
	latent_check_transfers(theatre);
	theatre->result->probes = totals_without(world, others);
}

/* Gives the servers their declared time to detect the connections that the heal has left dead.
 * The wait does not count towards the event limit. Returns whether the run continues. */
static bool await_detection(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const uint64_t events = world->events, limit = theatre->setup.max_events;
	nanoseconds deadline = 0;

	for (unsigned i = 0; i < faults_count(world); i++)
		deadline = greater(deadline, faults_detection_deadline(world, i));
	if (!deadline)
		return true;
	run_bound_events(theatre, UINT32_MAX);
	const bool continues = run_advance(theatre, deadline - world->now);

	run_bound_events(theatre, limit + world->events - events);
	return continues;
}

bool run_heal_faults(struct theatre *theatre)
{
	struct world *world = theatre->world;

	assert(!theatre->stepped);
	theatre->result->costs_at_heal = run_cost_counts(&world->counters);
	faults_heal(world);
	theatre->result->healed = world->now;
	theatre->result->unserved = world->client_count && !workload_counts(world)->ok;
	theatre->stall.elections_before_heal = world->observed[SAW_LEADER_ELECTED];
	return await_detection(theatre);
}

void run_heal(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const nanoseconds until = theatre->options->duration_max;

	run_note_limits(theatre);
	if (!theatre->scenario->safety_only)
		workload_restrict(world, scenario_first_operation(theatre->scenario));
	if (!run_heal_faults(theatre) || !held_after_heal(theatre))
		return;
	if (world->setup->traits.no_deadlines ? !maelstrom_await_service(theatre)
					      : !liveness_phase(world, theatre->scenario, until,
								theatre->result, &theatre->stall)) {
		if (theatre->scenario->safety_only || theatre->crashes)
			begin_probes(theatre, false);
		transactions_conclude(theatre);
		return;
	}
	run_end_measurement(theatre);
	/* The final reads have an event limit of their own. */
	run_bound_events(theatre, world->events + theatre->scenario->max_events);
	if (maelstrom_await_recovery(theatre))
		run_read_back(theatre);
	run_await_repairs(theatre);
	run_await_invariants(theatre);
	begin_probes(theatre, true);
	transactions_conclude(theatre);
}
