/*
 * See final_checks.h. A server may clean up in the background, long after it serves requests again,
 * so a failed command is repeated. It gets as much time as the cluster had for settling.
 */
#include "sim/run/after_heal/final_checks.h"

#include "sim/check/rules.h"
#include "sim/external/commands.h"
#include "sim/faults/commands.h"
#include "sim/run/after_heal/liveness.h"

enum { POLLS_PER_PATIENCE = 100, FIRST_PAUSES_PER_PATIENCE = 8 };

struct final_checks {
	struct world *world;
	struct run_result *result;
	nanoseconds until, patience, deadline;
	unsigned attempts; /* Of the current command. */
};

static bool advance(const struct final_checks *checks, nanoseconds duration)
{
	return liveness_advance(checks->world, duration, checks->until, checks->result);
}

/* Returns the last attempt, or NULL if the run has ended. The pauses double, because each attempt
 * starts a process. */
static const struct command_run *repeat(struct final_checks *checks,
					const struct named_command *command, process_id node)
{
	struct world *world = checks->world;
	nanoseconds pause = checks->patience / FIRST_PAUSES_PER_PATIENCE + 1;

	for (checks->attempts = 1;; checks->attempts++, pause *= 2) {
		const struct command_run *run = commands_start(
			world, (struct command_run){
				       .line = command->line, .node = node, .member = NO_PROCESS});

		while (commands_running(world, run))
			if (!advance(checks, checks->patience / POLLS_PER_PATIENCE + 1))
				return NULL;
		nanoseconds left = checks->deadline - world->now;

		if (run->state == RUN_SUCCEEDED || left <= 0)
			return run;
		if (!advance(checks, pause < left ? pause : left))
			return NULL;
	}
}

static void report(const struct final_checks *checks, const struct command_run *run)
{
	struct world *world = checks->world;

	assert(world->now >= checks->deadline);
	check_subject(world, "%s", run->line.label);
	check_fact_now(world, run->node, "failed the check %s %u time%s, and the last attempt %s",
		       run->line.label, checks->attempts, plural(checks->attempts),
		       run->result[0] ? run->result : "ended with the node's server");
	check_report(world, RULE_FINAL_CHECK_FAILED, run->node,
		     "a command with `when: settled` must succeed within %d protocol timeouts of "
		     "%lld ms after the cluster has settled",
		     LIVENESS_SETTLE_PATIENCES, (long long)(checks->patience / 1000000));
}

static bool check_on_nodes(struct final_checks *checks, group_id group,
			   const struct named_command *command)
{
	struct world *world = checks->world;
	uint64_t nodes = commands_allowed_nodes(world, group, command) & liveness_available(world) &
			 ~membership_outsiders(world);

	for (; nodes; nodes &= nodes - 1) {
		const struct command_run *run = repeat(checks, command,
						       (process_id)lowest_bit(nodes));

		if (run && run->state != RUN_SUCCEEDED)
			report(checks, run);
		if (!run || run->state != RUN_SUCCEEDED)
			return false;
	}
	return true;
}

bool final_checks_run(struct world *world, const struct scenario *scenario, nanoseconds until,
		      struct run_result *result)
{
	const nanoseconds patience = scenario_patience(scenario);
	struct final_checks checks = {.world = world,
				      .result = result,
				      .until = until,
				      .patience = patience,
				      .deadline = world->now +
						  LIVENESS_SETTLE_PATIENCES * patience};

	if (commands_preparing(world) && !scenario->safety_only)
		check_unknown(world, JUDGE_LIVENESS,
			      "the cluster was never prepared, because no ready node matched the "
			      "target of a command with `when: ready`");
	for (group_id group = 0; !scenario->safety_only && group < scenario->group_count; group++) {
		const struct command_table *table = external_commands(
			scenario->groups[group].protocol);

		for (unsigned i = 0; table && i < table->count; i++)
			if (table->list[i].when == COMMAND_SETTLED &&
			    !check_on_nodes(&checks, group, &table->list[i]))
				return false;
	}
	return true;
}
