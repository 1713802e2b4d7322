/* The conservation checker: if operations only transfer amounts between keys, the sum is constant.
 */
#include "sim/check/participants/doubts.h"

#include <inttypes.h>

/* Does the state machine offer reads and transfers, and nothing else? */
static bool only_transfers(const struct app *app)
{
	const struct model_operation *operations = app && app->model ? app->model->operations
								     : NULL;
	bool reads = false, transfers = false;

	for (unsigned i = 0; operations && operations[i].name && app->operations[i].name; i++) {
		if (operations[i].act == ACT_READ)
			reads |= app->operations[i].reads;
		else if (operations[i].act == ACT_ADD && app->operations[i].parts > 1)
			transfers = true;
		else
			return false;
	}
	return reads && transfers;
}

/* The node's sum over all keys minus the initial sum, modulo 2^64. */
static uint64_t gain(struct world *world, struct audit *fresh, process_id id, unsigned keys)
{
	struct told current, initial;
	uint64_t gained = 0;

	for (unsigned key = 0; key < keys; key++)
		if (world_app_read(world, id, key, &current) &&
		    world_audit_read(fresh, key, &initial))
			gained += current.result - initial.result;
	return gained;
}

static void check_total(struct world *world, process_id id, uint64_t gained)
{
	check_count(world, JUDGE_CONSERVATION, 1);
	if (!gained)
		return;
	check_guess(world);
	check_report(world, RULE_TOTAL_CHANGED, id,
		     "the sum of all balances changed by %+" PRId64
		     " during the run; transfers must preserve it",
		     (int64_t)gained);
}

static uint64_t running_nodes(const struct world *world, uint64_t set)
{
	for (uint64_t left = set; left; left &= left - 1)
		if (world->processes[lowest_bit(left)].status != UP)
			set &= ~(left & -left);
	return set;
}

/* Returns nodes that together hold each key once, or 0 if a shard has no healed member. */
static uint64_t partition_holders(struct world *world, group_id group, uint64_t core)
{
	const struct protocol *protocol = world->groups[group].protocol;
	uint64_t holders = 0;

	if (protocol->own_logs || !protocol->shards)
		return world_replicas(world, world_members(world, group));
	for (unsigned shard = 0; shard < world->group_count; shard++) {
		if (world->groups[shard].protocol != protocol)
			continue;
		uint64_t members = members_that_count(world, (group_id)shard, core);

		if (!members)
			return 0;
		holders |= members & -members;
	}
	return holders;
}

/* May a node be in doubt? Its part of a committed transfer may then be missing from the sum. */
static bool any_in_doubt(struct world *world, uint64_t nodes, uint64_t core)
{
	const bool may_block = first_bits(world->process_count) & ~core;

	for (uint64_t left = nodes; left; left &= left - 1)
		if (world_inspect(world, (process_id)lowest_bit(left), "in_doubt", may_block))
			return true;
	return doubts_affect_any_app(world) && check_of(world)->commitments->learned[true];
}

/* Does each member hold only some of the accounts? */
static bool is_partitioned(const struct world *world, const struct group *group)
{
	for (unsigned i = 0; i < group->count; i++) {
		const struct process *member = &world->processes[group->members[i]];

		if (member->splits_commands && member->taught)
			return true;
	}
	return group->protocol->own_logs || group->protocol->shards;
}

static void check_group(struct world *world, group_id group, const struct monitor_run *run)
{
	bool partitioned = is_partitioned(world, &world->groups[group]);
	uint64_t holders = partitioned ? partition_holders(world, group, run->core)
				       : world_replicas(world, world_members(world, group));
	uint64_t running = running_nodes(world, holders), total = 0;
	struct audit fresh;

	if (run->unfinished && !partitioned)
		return;
	if (partitioned && !run->quiescent) { /* A participant may not have applied a decision. */
		check_skipped(world, JUDGE_CONSERVATION, "the cluster did not settle");
		return;
	}
	if (!running ||
	    (partitioned && (running != holders || any_in_doubt(world, running, run->core)))) {
		check_skipped(world, JUDGE_CONSERVATION,
			      "a node that holds part of the sum is down or in doubt");
		return;
	}
	world_audit_begin(world, &fresh, group);
	for (uint64_t left = running; left; left &= left - 1) {
		uint64_t gained = gain(world, &fresh, (process_id)lowest_bit(left), run->keys);

		total += gained;
		if (!partitioned)
			check_total(world, (process_id)lowest_bit(left), gained);
	}
	world_audit_end(&fresh);
	if (run->unfinished)
		*run->unfinished |= total != 0;
	else if (partitioned)
		check_total(world, NO_PROCESS, total);
}

/* Does the group forward requests to other groups without applying any itself? */
static bool only_forwards(const struct world *world, const struct group *group)
{
	for (unsigned i = 0; i < group->count; i++) {
		const struct process *process = &world->processes[group->members[i]];

		if (process->applied || process->taught)
			return false;
	}
	return group->asks != 0;
}

static void check_conservation(struct world *world, group_id group, const struct monitor_run *run)
{
	const struct group *front = &world->groups[group];

	if (!only_transfers(front->app))
		check_skipped(world, JUDGE_CONSERVATION,
			      "the state machine has operations other than reads and transfers");
	else if (!only_forwards(world, front))
		check_group(world, group, run);
	else if (front->asks & ~world_whole(world, (group_id)lowest_bit(front->asks)))
		check_skipped(world, JUDGE_CONSERVATION,
			      "requests are forwarded to several independent groups");
	else
		check_conservation(world, (group_id)lowest_bit(front->asks), run);
}

static void on_final_state(struct world *world, void *state, const struct monitor_event *event)
{
	const struct monitor_run *run = event->run;

	(void)state;
	check_conservation(world, run->group, run);
}

static const struct monitor_handler handlers[] = {
	{ON_AWAITING, on_final_state},
	{ON_FINAL_STATE, on_final_state},
	{0},
};

const struct monitor conservation_monitor = {.handlers = handlers};
