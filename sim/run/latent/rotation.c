/*
 * Loses one leader after another, and reads the data under each. The history's checker then
 * detects a replica that has silently diverged. This step itself requires nothing of the system.
 *
 * A former leader returns only when the quorum needs it, and leaves again with the next leader. Its
 * log is thus behind in each election, so the replicas that have not led are the likely winners.
 */
#include "sim/check/monitor.h"
#include "sim/faults/probes.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/after_heal/read_back.h"
#include "sim/run/context.h"
#include "sim/run/latent/latent.h"
#include "sim/workload/final_reads.h"
#include "sim/workload/tracking.h"

/* A program for Maelstrom declares no timeout, and its elections may take several seconds. */
enum { TURN_PATIENCES = 4, MAELSTROM_TURN_PATIENCES = 12, POLLS_PER_PATIENCE = 16 };

struct rotation {
	struct theatre *theatre;
	struct world *world;
	nanoseconds patience, poll, turn;
	uint64_t events_most;
	process_id server; /* It has served the last read, or gets the next one. */
};

/* Returns false if the deadline has passed or the rotation must end. */
static bool advance(const struct rotation *rotation, nanoseconds duration, nanoseconds deadline)
{
	struct theatre *theatre = rotation->theatre;
	struct world *world = rotation->world;

	return world->now < deadline && world->events < rotation->events_most && !world->stop &&
	       run_advance(theatre, duration);
}

/* Returns the first of the nodes from `first` on, in cyclic order. */
static process_id next_of(uint64_t nodes, unsigned first)
{
	const uint64_t later = nodes & ~first_bits(first);

	assert(nodes);
	return (process_id)lowest_bit(later ? later : nodes);
}

static uint64_t damaged_nodes(struct world *world)
{
	uint64_t nodes = 0;

	for (group_id group = 0; group < world->group_count; group++)
		nodes |= read_back_damaged_nodes(world, group);
	return nodes;
}

/* Returns the nodes that are the most likely to have diverged: the damaged ones among `nodes`, or
 * else those that have restarted. */
static uint64_t suspects_among(struct world *world, uint64_t nodes)
{
	uint64_t restarted = 0;

	for (uint64_t left = nodes; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->boots > 1)
			restarted |= left & -left;
	return nodes & damaged_nodes(world) ? nodes & damaged_nodes(world) : restarted;
}

static uint64_t present_nodes(struct world *world)
{
	return (liveness_available(world) | damaged_nodes(world)) & ~faults_lost(world);
}

/* Returns the leader that the group reports as a set, which is empty if that node is lost. */
static uint64_t present_leader(struct world *world, group_id group)
{
	const process_id leader = world_leader(world, group);

	return leader == NO_PROCESS ? 0 : present_nodes(world) & UINT64_C(1) << leader;
}

/* A request that went to a lost node may hang, so the client gives up after a protocol timeout. */
static bool read_once(struct rotation *rotation, struct script_step step)
{
	const struct scenario *scenario = rotation->theatre->scenario;
	struct world *world = rotation->world;
	const uint64_t servers = present_nodes(world) &
				 world->groups[scenario->workload.group].servers;
	const nanoseconds began = world->now;
	/* Maelstrom's checker of `echo` would take an abandoned request for a lost one. */
	const nanoseconds wait = rotation->patience +
				 (scenario->traits.no_final_reads ? scenario->workload.timeout : 0);

	if (!servers)
		return false;
	step.server = next_of(servers, rotation->server);
	tracking_begin(world, present_nodes(world), false);
	workload_invoke(world, (struct invocation){.kind = INVOKE_PROBE,
						   .step = &step,
						   .timeout = liveness_response_time(scenario)});
	while (workload_open(world) &&
	       advance(rotation, (world->now - began) / 4 + rotation->poll / 64 + 1, began + wait))
		;
	workload_end(world);
	const struct tracked_operation *read = tracking_operation(world, 0);
	const bool served = read->succeeded && servers >> read->server & 1;

	rotation->server = served ? read->server : (process_id)(step.server + 1);
	return served;
}

/* Reads the written keys until the turn is over. Returns whether any read has succeeded. */
static bool read_keys(struct rotation *rotation, nanoseconds deadline)
{
	struct script_step step = {0};
	bool served = false;

	for (uint32_t key = 0;
	     final_reads_repeat(rotation->world, key, &step) && advance(rotation, 1, deadline);) {
		if (read_once(rotation, step)) {
			served = true;
			key = step.part[step.count - 1].key + 1;
		} else {
			advance(rotation, 4 * rotation->poll, deadline);
		}
	}
	return served;
}

/* Makes an ordinary request of a recorded workload. Returns whether it succeeds within the turn. */
static bool await_service(struct rotation *rotation, nanoseconds deadline)
{
	const struct script_step step = {
		.count = 1,
		.part = {{.operation = read_back_first_operation(rotation->theatre->scenario)}}};

	for (nanoseconds pause = 1; advance(rotation, pause, deadline); pause = 4 * rotation->poll)
		if (read_once(rotation, step))
			return true;
	return false;
}

/* Reads under the current leader. Some systems elect one only for a request, so the wait for a
 * `reported` election is short. A recorded workload may be served without a leader, so it also
 * waits for an unreported one. */
static bool read_under_leader(struct rotation *rotation, group_id group, bool reported)
{
	struct world *world = rotation->world;
	const nanoseconds began = world->now;
	const bool recorded = rotation->theatre->scenario->traits.recorded;
	const bool waits = reported || (recorded && faults_lost(world));

	while (waits && !present_leader(world, group) &&
	       advance(rotation, rotation->poll, began + rotation->turn / 2))
		;
	if (present_leader(world, group))
		rotation->server = world_leader(world, group);
	const bool served = read_keys(rotation, began + rotation->turn) ||
			    (recorded && await_service(rotation, began + rotation->turn));

	return served && !world->stop;
}

/* A returning node may cause an election, and a probe that is lost in it would cost a long wait. */
static void restore(struct rotation *rotation)
{
	struct world *world = rotation->world;
	const nanoseconds deadline = world->now + rotation->turn;
	struct unsettled state = {0};

	if (world->stop || !faults_lost(world))
		return;
	while (faults_lost(world))
		faults_end_oldest_loss(world);
	health_note_change(rotation->theatre);
	while (!state.settled && advance(rotation, 2 * rotation->poll, deadline))
		check_settled(world, rotation->theatre->scenario->workload.group,
			      faults_core(world), 0, &state);
}

/* A set, counter or log may be stale during a fault, so its final reads need all nodes back. The
 * new leader usually stays. A program for Maelstrom does not settle, and gets a whole turn to
 * recover. */
static void read_views(struct rotation *rotation)
{
	const struct system_traits *traits = &rotation->theatre->scenario->traits;

	if (!traits->recorded || traits->no_final_reads)
		return;
	restore(rotation);
	if (advance(rotation, traits->never_settles ? rotation->turn : 1, INT64_MAX))
		read_back_repeat_views(rotation->theatre);
}

static void lose(struct world *world, process_id node, uint64_t available)
{
	while (!faults_can_lose(world, UINT64_C(1) << node | faults_lost(world), available))
		faults_end_oldest_loss(world);
	faults_lose(world, node);
}

/* Loses the leader, and as many `rivals` of the preferred successors as the quorum allows. */
static void depose(struct world *world, uint64_t leader, uint64_t rivals, uint64_t available)
{
	rivals &= ~leader & ~faults_lost(world);
	while (!faults_can_lose(world, rivals | leader, available))
		rivals &= rivals - 1;
	for (; rivals; rivals &= rivals - 1)
		lose(world, (process_id)lowest_bit(rivals), available);
	lose(world, (process_id)lowest_bit(leader), available);
}

/* If the nodes report no leader, the rotation loses the node that has served the reads. That is the
 * leader if the others redirect, and otherwise each node in turn. */
static void rotate_group(struct rotation *rotation, group_id group)
{
	struct world *world = rotation->world;
	const uint64_t available = present_nodes(world);
	const uint64_t voters = world->groups[group].voters.set & available;
	const bool reported = present_leader(world, group) != 0;
	uint64_t led = 0;
	unsigned next = 0;

	if (!voters || !faults_can_lose(world, voters & -voters, available))
		return;
	/* Only the last polls of a log or watch count, so further ones could hide a loss. */
	if (read_back_lags(rotation->theatre))
		return;
	for (unsigned losses = 0; read_under_leader(rotation, group, reported); losses++) {
		uint64_t leader = present_leader(world, group);

		if (losses && rotation->theatre->given->leader_rotations)
			obligations_note(&rotation->theatre->result->obligations,
					 OBLIGATION_FAULT_EFFECT, LATENT_ROTATION_SUBJECT, 1, 0);
		if (losses && !(led & leader)) {
			read_views(rotation);
			if (read_back_lags(rotation->theatre))
				break;
		}
		led |= leader;
		leader = present_leader(world, group);
		next = voters >> rotation->server % PROCESSES_MAX & 1 ? rotation->server : next + 1;
		if (!leader)
			leader = UINT64_C(1) << next_of(voters & ~faults_lost(world), next);
		if (losses == rotation->theatre->scenario->leader_rotations || !(voters & ~led) ||
		    !run_continues(rotation->theatre) || !faults_can_lose(world, leader, available))
			break;
		const uint64_t suspects = reported ? suspects_among(world, voters & ~led) : 0;

		next = lowest_bit(leader);
		depose(world, leader, suspects ? voters & ~suspects : led, available);
		health_note_change(rotation->theatre);
	}
}

void latent_rotate_leaders(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	if (!scenario->leader_rotations || !scenario->workload.clients || workload_open(world) ||
	    !theatre->has_read_back)
		return;
	const nanoseconds patience = scenario_patience(scenario);
	struct rotation rotation = {.theatre = theatre,
				    .world = world,
				    .patience = patience,
				    .poll = patience / POLLS_PER_PATIENCE + 1,
				    .turn = patience * (scenario->traits.no_deadlines
								? MAELSTROM_TURN_PATIENCES
								: TURN_PATIENCES),
				    .events_most = world->events + scenario->max_events / 2};

	monitor_publish(world, &(struct monitor_event){.kind = ON_PROBING, .node = NO_PROCESS});
	for (group_id group = 0; group < world->group_count; group++) {
		if (world->groups[group].base == group) /* A layer shares its base's machines. */
			rotate_group(&rotation, group);
		restore(&rotation);
	}
}
