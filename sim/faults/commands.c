/*
 * Runs an operator's commands: see commands.h.
 *
 * The operator polls while it has work. It makes no random choice of its own, so a saved scenario
 * repeats its actions from the faults alone.
 */
#include "sim/base/cut.h"
#include "sim/faults/internal.h"
#include "sim/workload/operator.h"
#include "sim/world/operator.h"

enum {
	POLLS_PER_PATIENCE = 100,
	/* Failures without an active fault, after which a preparation is postponed or ends. */
	PREPARATION_ATTEMPTS = 10,
	LAST_ATTEMPT_PATIENCES = 10, /* After the heal. Settling may take 30. */
	/* The time after the heal in which a membership change or a preparation must finish. */
	GIVE_UP_PATIENCES = 15,
	SLOW_DELAY = 20000000, /* In nanoseconds, for a message and a sync. */
	FAST_DELAY = 1000000,
};

const char *const command_when_names[] = {"any", "scheduled", "ready", "settled", NULL};
const char *const command_task_names[] = {"none", "admit", "dismiss", "transfer", NULL};
const char *const command_place_names[] = {"random", "leader", "follower", "all", "member", NULL};

struct commands {
	struct command_run *latest;
	bool polls, has_queued, postponed;
	/* The command with COMMAND_READY that is next. `group` is beyond the last one afterwards.
	 */
	struct preparation {
		unsigned group, index;
		uint64_t done; /* The nodes on which it has succeeded. */
		unsigned failures;
		const struct command_run *run;
		nanoseconds not_before;
	} preparation;
};

static struct commands *commands_of(const struct world *world)
{
	const struct faults *faults = world->faults;

	return faults ? faults->commands : NULL;
}

const struct command_table *commands_table(const struct world *world, group_id group)
{
	const struct faults *faults = world->faults;

	return faults->setup.commands[group];
}

bool faults_hit_servers(const struct world *world)
{
	return commands_table(world, 0) != NULL;
}

const struct named_command *commands_performing(const struct command_table *table,
						enum command_task task)
{
	for (unsigned i = 0; table && i < table->count; i++)
		if (table->list[i].performs == task)
			return &table->list[i];
	return NULL;
}

/* ---- Executions ------------------------------------------------------------------------------ */

const struct command_run *commands_start(struct world *world, struct command_run run)
{
	struct commands *commands = commands_of(world);
	struct command_run *kept = world_take(world, sizeof(*kept));

	assert(commands_table(world, world_process(world, run.node)->group));
	run.state = RUN_QUEUED;
	run.id = commands->latest ? commands->latest->id + 1 : 1;
	run.incarnation = world_process(world, run.node)->incarnation;
	run.earlier = commands->latest;
	*kept = run;
	commands->latest = kept;
	if (!commands->has_queued)
		faults_schedule_commands(world);
	commands->has_queued = true;
	return kept;
}

bool commands_running(struct world *world, const struct command_run *run)
{
	return run->state <= RUN_STARTED &&
	       run->incarnation == world_process(world, run->node)->incarnation;
}

/* Starts the queued runs up to this one, oldest first. */
static void deliver(struct world *world, struct command_run *run)
{
	if (!run || run->state != RUN_QUEUED)
		return;
	deliver(world, run->earlier);
	const struct process *process = world_process(world, run->node);

	run->state = process->status == UP && commands_running(world, run) ? RUN_STARTED
									   : RUN_FAILED;
	if (run->state == RUN_STARTED)
		world_operate(world, run->node, commands_table(world, process->group)->start, run);
}

void commands_deliver(struct world *world)
{
	commands_of(world)->has_queued = false;
	deliver(world, commands_of(world)->latest);
}

bool commands_ended(struct world *world, uint64_t id, bool succeeded, const char *result)
{
	struct command_run *run = commands_of(world)->latest;

	while (run && run->id != id)
		run = run->earlier;
	if (!run || run->state != RUN_STARTED)
		return false;
	run->state = succeeded ? RUN_SUCCEEDED : RUN_FAILED;
	cut_format(run->result, sizeof(run->result), "%s", result);
	return true;
}

const struct command_run *commands_latest(const struct world *world)
{
	return commands_of(world) ? commands_of(world)->latest : NULL;
}

/* ---- Targets --------------------------------------------------------------------------------- */

uint64_t commands_ready_nodes(struct world *world, uint64_t nodes)
{
	for (uint64_t left = nodes; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);

		if (world_process(world, id)->status != UP ||
		    world_inspect(world, id, "awaits_readiness", 0))
			nodes &= ~(left & -left);
	}
	return nodes;
}

uint64_t commands_allowed_nodes(struct world *world, group_id group,
				const struct named_command *command)
{
	uint64_t nodes = world_members(world, group) & ~membership_absent(world);
	process_id leader = world_leader(world, group);
	uint64_t leaders = leader == NO_PROCESS ? 0 : (uint64_t)1 << leader;

	switch (command->place) {
	case ON_LEADER: return leaders;
	case ON_FOLLOWER: return leaders ? nodes & ~leaders : 0;
	case ON_NODES: return nodes & command->nodes;
	default: return nodes;
	}
}

static const struct named_command *find_named(const struct command_table *table, const char *name)
{
	for (unsigned i = 0; table && i < table->count; i++)
		if (strcmp(table->list[i].line.label, name) == 0)
			return &table->list[i];
	return NULL;
}

/* Returns the running nodes that have the command. For a nemesis, they must also be its targets. */
static uint64_t nodes_for(struct world *world, const struct command_line *line, bool sampled)
{
	uint64_t nodes = 0;

	for (group_id group = 0; group < world->group_count; group++) {
		const struct command_table *table = commands_table(world, group);
		const struct named_command *named = line->words ? NULL
								: find_named(table, line->label);

		if (named && sampled)
			nodes |= commands_allowed_nodes(world, group, named);
		else if (named || (table && line->words))
			nodes |= world_members(world, group);
	}
	for (uint64_t left = nodes; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->status != UP)
			nodes &= ~(left & -left);
	return sampled ? commands_ready_nodes(world, nodes) : nodes;
}

/* ---- The fault `run` ------------------------------------------------------------------------- */

static const struct named_command *sample_named(struct world *world, address_t address)
{
	const struct named_command *sampled[GROUPS_MAX * COMMANDS_MAX];
	unsigned count = 0;

	for (group_id group = 0; group < world->group_count; group++) {
		const struct command_table *table = commands_table(world, group);

		for (unsigned i = 0; table && i < table->count; i++)
			if (command_is_sampled(&table->list[i]))
				sampled[count++] = &table->list[i];
	}
	return count ? sampled[choose_below(&world->choices, address, count)] : NULL;
}

static bool runs_everywhere(const struct world *world, const struct command_line *line)
{
	for (group_id group = 0; !line->words && group < world->group_count; group++) {
		const struct named_command *named = find_named(commands_table(world, group),
							       line->label);

		if (named)
			return named->place == ON_ALL;
	}
	return false;
}

bool commands_sample(struct world *world, unsigned number, uint32_t draw, bool aimed,
		     struct fault *fault)
{
	const struct faults *faults = world->faults;

	fault->command = faults->setup.nemeses[number].command;
	if (!fault->command) {
		const struct named_command *named = sample_named(
			world, draw_address(number, DRAW_TYPE, 0, draw));

		if (!named)
			return false;
		fault->command = &named->line;
	}
	if (aimed)
		return true;
	uint64_t nodes = nodes_for(world, fault->command, true);

	if (!nodes)
		return false;
	nodes = set_choose(world, draw_address(number, DRAW_TYPE, 1, draw), nodes, 1);
	fault->part[0] = (struct target){1, {{TARGET_ENDPOINT, (endpoint_t)lowest_bit(nodes), 0}}};
	if (runs_everywhere(world, fault->command))
		fault->part[0].item[0] = (struct target_item){TARGET_ALL, 0, 0};
	return true;
}

bool commands_trim(struct world *world, struct fault_entry *entry)
{
	assert(entry->fault->command);
	entry->hit[0].processes &= nodes_for(world, entry->fault->command,
					     drawn_by(world, entry) != NULL);
	return entry->hit[0].processes != 0;
}

bool begin_run(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	for (uint64_t left = hit->processes; left; left &= left - 1)
		commands_start(world, (struct command_run){.line = *fault->command,
							   .node = (process_id)lowest_bit(left),
							   .member = NO_PROCESS});
	return true;
}

/* ---- Preparation ----------------------------------------------------------------------------- */

static bool is_late(const struct world *world, unsigned patiences)
{
	const struct faults *faults = world->faults;

	return faults->healed && !faults->probes_membership &&
	       world->now >= faults->gone_since + patiences * faults->setup.patience;
}

bool commands_preparing(const struct world *world)
{
	return commands_of(world) && commands_of(world)->preparation.group < world->group_count;
}

/* Advances to the first command with COMMAND_READY from `index` on. */
static void select_preparation(struct world *world, unsigned group, unsigned index)
{
	for (; group < world->group_count; group++, index = 0) {
		const struct command_table *table = commands_table(world, (group_id)group);

		while (table && index < table->count && table->list[index].when != COMMAND_READY)
			index++;
		if (table && index < table->count)
			break;
	}
	commands_of(world)->preparation = (struct preparation){.group = group, .index = index};
	workload_hold(world, commands_preparing(world));
}

static bool has_active_fault(const struct world *world)
{
	unsigned at = 0;

	return faults_next_active(world, &at) != NULL;
}

/* Whether the preparation gets further attempts after the heal, with short delays. */
static bool may_postpone(const struct world *world)
{
	const struct setup *setup = world->setup;

	return !commands_postponed(world) &&
	       (setup->delay_after_heal || setup->link.loss || setup->region_count ||
		distribution_p99(&setup->link.latency) + distribution_p99(&setup->disk.sync) >
			SLOW_DELAY);
}

bool commands_postponed(const struct world *world)
{
	return commands_of(world) && commands_of(world)->postponed;
}

static void conclude_attempt(struct world *world, struct preparation *next)
{
	const struct faults *faults = world->faults;

	if (next->run->state == RUN_SUCCEEDED) {
		next->done |= (uint64_t)1 << next->run->node;
		next->failures = 0;
	} else {
		next->failures += !has_active_fault(world);
		next->not_before = world->now + faults->setup.patience / 4;
	}
	next->run = NULL;
}

/* Takes one step, and returns whether there was one to take. */
static bool prepare(struct world *world)
{
	struct preparation *next = &commands_of(world)->preparation;
	group_id group = (group_id)next->group;
	const struct named_command *command = &commands_table(world, group)->list[next->index];
	uint64_t members = world_members(world, group) & ~membership_absent(world);

	if (next->run && commands_running(world, next->run))
		return false;
	if (next->run)
		conclude_attempt(world, next);
	if (next->failures >= PREPARATION_ATTEMPTS && may_postpone(world)) {
		if (!world->healed)
			return false;
		commands_of(world)->postponed = true;
		next->failures = 0;
		if (!world->setup->delay_after_heal)
			world_bound_delays(world, FAST_DELAY);
		return true;
	}
	uint64_t left = commands_allowed_nodes(world, group, command) & ~next->done;
	bool on_each = command->place == ON_ALL || command->place == ON_NODES;

	if (on_each ? !left : next->done != 0) {
		select_preparation(world, group, next->index + 1);
		return true;
	}
	if (!left || world->now < next->not_before ||
	    commands_ready_nodes(world, members) != members)
		return false;
	bool last = (next->failures + 1 >= PREPARATION_ATTEMPTS && !has_active_fault(world) &&
		     !may_postpone(world)) ||
		    is_late(world, LAST_ATTEMPT_PATIENCES);

	next->run = commands_start(world, (struct command_run){.line = command->line,
							       .node = (process_id)lowest_bit(left),
							       .member = NO_PROCESS,
							       .last_attempt = last});
	return true;
}

/* ---- The operator ---------------------------------------------------------------------------- */

void commands_wake(struct world *world)
{
	const struct faults *faults = world->faults;

	if (!faults->commands->polls)
		faults_schedule_operator(
			world, world->now + 1 + faults->setup.patience / POLLS_PER_PATIENCE);
	faults->commands->polls = true;
}

bool commands_poll(struct world *world)
{
	bool acted = membership_poll(world, is_late(world, GIVE_UP_PATIENCES));

	while (commands_preparing(world) && prepare(world))
		acted = true;
	if (is_late(world, GIVE_UP_PATIENCES)) /* Probes then show whether the cluster is live. */
		workload_hold(world, false);
	commands_of(world)->polls = false;
	if (commands_preparing(world) || membership_changing(world))
		commands_wake(world);
	return acted;
}

bool commands_busy(struct world *world)
{
	if (commands_preparing(world) && commands_of(world)->preparation.run)
		return true;
	if (!commands_of(world) || is_late(world, GIVE_UP_PATIENCES))
		return false;
	for (const struct command_run *run = commands_latest(world); run; run = run->earlier)
		if (commands_running(world, run))
			return true;
	return commands_preparing(world) || membership_changing(world);
}

void commands_boot(struct world *world)
{
	struct faults *faults = world->faults;

	for (group_id group = 0; group < world->group_count && !faults->commands; group++)
		if (commands_table(world, group))
			faults->commands = world_take(world, sizeof(*faults->commands));
	if (faults->commands) {
		membership_begin(world);
		select_preparation(world, 0, 0);
	}
	if (commands_preparing(world))
		commands_wake(world);
	if (!membership_absent(world)) {
		world_boot(world);
		return;
	}
	for (uint64_t left = set_everyone(world) & ~membership_absent(world); left;
	     left &= left - 1)
		world_restart(world, (process_id)lowest_bit(left));
}
