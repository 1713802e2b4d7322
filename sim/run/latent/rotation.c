/*
 * Loses one leader after another, and reads the written keys under each. The history's checker then
 * detects a replica that has silently diverged. This step itself requires nothing of the system.
 *
 * A former leader returns only when the quorum needs it, and leaves again with the next leader. Its
 * log is thus behind in each election, so the replicas that have not led are the likely winners.
 */
#include "sim/check/monitor.h"
#include "sim/faults/probes.h"
#include "sim/run/context.h"
#include "sim/run/latent/latent.h"
#include "sim/run/liveness.h"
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

static uint64_t present_nodes(struct world *world)
{
	return liveness_available(world) & ~faults_lost(world);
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
	const uint64_t servers = liveness_servers(world, scenario) & ~faults_lost(world);
	const nanoseconds began = world->now;

	if (!servers)
		return false;
	step.server = next_of(servers, rotation->server);
	tracking_begin(world, present_nodes(world), false);
	workload_invoke(world, (struct invocation){.kind = INVOKE_PROBE,
						   .step = &step,
						   .timeout = liveness_response_time(scenario)});
	while (workload_open(world) &&
	       advance(rotation, (world->now - began) / 4 + rotation->poll / 64 + 1,
		       began + rotation->patience))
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

/* Reads under the current leader. Some systems elect one only for a request, so the wait for a
 * `reported` election is short. */
static bool read_under_leader(struct rotation *rotation, group_id group, bool reported)
{
	struct world *world = rotation->world;
	const nanoseconds began = world->now;

	while (reported && !present_leader(world, group) &&
	       advance(rotation, rotation->poll, began + rotation->turn / 2))
		;
	if (present_leader(world, group))
		rotation->server = world_leader(world, group);
	return read_keys(rotation, began + rotation->turn) && !world->stop;
}

static void lose(struct world *world, process_id node, uint64_t available)
{
	while (!faults_can_lose(world, UINT64_C(1) << node | faults_lost(world), available))
		faults_end_oldest_loss(world);
	faults_lose(world, node);
}

/* If the nodes report no leader, the rotation loses the node that has served the reads. That is the
 * leader if the others redirect, and otherwise each node in turn. */
static void rotate_group(struct rotation *rotation, group_id group)
{
	struct world *world = rotation->world;
	const uint64_t available = liveness_available(world);
	const uint64_t voters = world->groups[group].voters.set & available;
	const bool reported = present_leader(world, group) != 0;
	uint64_t led = 0;
	unsigned next = 0;

	if (!voters || !faults_can_lose(world, voters & -voters, available))
		return;
	for (unsigned losses = 0; read_under_leader(rotation, group, reported); losses++) {
		uint64_t leader = present_leader(world, group);

		if (losses && rotation->theatre->given->leader_rotations)
			obligations_note(&rotation->theatre->result->obligations,
					 OBLIGATION_FAULT_EFFECT, LATENT_ROTATION_SUBJECT, 1, 0);
		led |= leader;
		next = voters >> rotation->server % PROCESSES_MAX & 1 ? rotation->server : next + 1;
		if (!leader)
			leader = UINT64_C(1) << next_of(voters & ~faults_lost(world), next);
		if (losses == rotation->theatre->scenario->leader_rotations || !(voters & ~led) ||
		    !faults_can_lose(world, leader, available))
			break;
		uint64_t former = led & ~leader & ~faults_lost(world);

		while (!faults_can_lose(world, former | leader, available))
			former &= former - 1;
		for (; former; former &= former - 1)
			lose(world, (process_id)lowest_bit(former), available);
		next = lowest_bit(leader);
		lose(world, (process_id)next, available);
		health_note_change(rotation->theatre);
	}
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

void latent_rotate_leaders(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	if (!scenario->leader_rotations || scenario->traits.recorded || workload_open(world) ||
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
