/*
 * The custom invariants of a run. The `eventually` ones are checked after the final reads, and the
 * run continues while one of them is false. The metrics of the run are complete by then.
 */
#include "sim/check/invariants/monitors.h"
#include "sim/check/ledger.h"
#include "sim/plugin/plugin.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/scenario/base/base.h"

enum { POLLS_PER_PATIENCE = 4 };
/* On slow hardware, the wait is extended by this many of its longest delays, within two limits. */
enum { EXTENSION_DELAYS = 120, EXTENSION_EVENTS_MAX = 1000000, EXTENSION_POLLS_MAX = 120000 };

void run_add_invariants(struct theatre *theatre)
{
	struct world *world = theatre->world;

	if (judge_count == JUDGES_BUILTIN)
		return;
	for (group_id group = 0; group < world->group_count; group++) {
		const struct protocol *protocol = world->groups[group].protocol;

		custom_monitors_add(world, group, protocol->invariants);
		for (unsigned i = 0; plugin_path(i); i++)
			custom_monitors_add(
				world, group,
				plugin_attached(i, protocol, theatre->options->closely));
	}
	struct checker_set monitored = custom_monitors_checkers(world);

	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++)
		if (!checker_set_has(monitored, i))
			check_skipped(world, (enum judge)i,
				      base_is_used(theatre->scenario)
					      ? "it does not apply to both versions"
					      : "it belongs to another protocol");
		else if (judges[i].part_of == PART_OF_LIVE && theatre->scenario->safety_only)
			check_skipped(world, (enum judge)i, "run.safety_only is set");
}

/* Returns the available nodes, without the layers on a machine whose base has fallen silent. */
static uint64_t restored_nodes(struct world *world)
{
	uint64_t available = liveness_available(world), restored = available;

	for (process_id id = 0; id < world->process_count; id++)
		if (!(available >> id & 1))
			restored &= ~(world_process(world, id)->machine >> id << id);
	return restored;
}

/* An invariant may belong to a group that the clients do not depend on. */
static nanoseconds longest_timeout(const struct scenario *scenario)
{
	nanoseconds longest = 0;

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].patience > longest)
			longest = scenario->groups[i].patience;
	return longest;
}

struct wait {
	struct theatre *theatre;
	nanoseconds step;          /* The time between two polls. */
	nanoseconds longest_delay; /* Of all work that was in progress at a poll. */
};

/* Polls the invariants for `duration`, or until the run has had `events_max` events. Returns true
 * if one of them is still false then, and the run can continue. */
static bool remain_false(struct wait *wait, nanoseconds duration, uint64_t events_max)
{
	struct theatre *theatre = wait->theatre;
	struct world *world = theatre->world;
	nanoseconds deadline = world->now + duration;

	while (world->now <= deadline && world->events < events_max) {
		if (custom_monitors_poll(world, restored_nodes(world), 0) || world->stop)
			return false;
		nanoseconds delay = world_longest_delay(world);

		if (delay > wait->longest_delay)
			wait->longest_delay = delay;
		if (!run_advance(theatre, wait->step))
			return false;
	}
	return true;
}

/* Reports each invariant that is still false. */
static void poll_last_time(struct theatre *theatre)
{
	struct world *world = theatre->world;

	custom_monitors_poll(world, restored_nodes(world), world->now - theatre->result->healed);
}

/* Background work may depend on a slow link or disk that the clients' requests avoid. The wait is
 * then extended, so that the work can finish on the stated hardware. */
static bool remain_false_on_slow_hardware(struct wait *wait)
{
	const struct world *world = wait->theatre->world;
	uint64_t events = wait->theatre->scenario->max_events / 2;
	nanoseconds most = EXTENSION_POLLS_MAX / EXTENSION_DELAYS * wait->step;

	return remain_false(
		wait, EXTENSION_DELAYS * (wait->longest_delay < most ? wait->longest_delay : most),
		world->events + (events < EXTENSION_EVENTS_MAX ? events : EXTENSION_EVENTS_MAX));
}

/* An invariant that becomes true only with shorter delays has not held on the stated hardware. It
 * is inconclusive, because a longer wait might have been enough. */
static void retry_on_fast_hardware(struct wait *wait)
{
	struct world *world = wait->theatre->world;
	struct checker_set pending = custom_monitors_pending(world);
	char reason[REASON_MAX], time[TIME_TEXT_MAX];

	world_bound_delays(world, wait->step);
	bool remain = remain_false(
		wait, LIVENESS_SETTLE_PATIENCES / 2 * POLLS_PER_PATIENCE * wait->step, UINT64_MAX);

	snprintf(reason, sizeof(reason),
		 "false with the scenario's delays, and true only after Ordeal cut them to %s",
		 time_text(wait->step, time));
	if (remain)
		poll_last_time(wait->theatre);
	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++)
		if (checker_set_has(pending, i) &&
		    !checker_set_has(custom_monitors_pending(world), i))
			check_unknown(world, (enum judge)i, reason);
}

void run_await_invariants(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	if (checker_set_is_empty(custom_monitors_checkers(world)) || scenario->safety_only ||
	    world->stop || theatre->result->cut_short)
		return;
	nanoseconds patience = longest_timeout(scenario);
	struct wait wait = {.theatre = theatre, .step = patience / POLLS_PER_PATIENCE + 1};

	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++)
		if (judges[i].part_of == PART_OF_LIVE)
			check_skipped(world, (enum judge)i, "the invariant made no assertion");
	if (!remain_false(&wait, LIVENESS_SETTLE_PATIENCES * patience + scenario->workload.timeout,
			  UINT64_MAX))
		return;
	if (wait.longest_delay <= wait.step)
		poll_last_time(theatre);
	else if (remain_false_on_slow_hardware(&wait))
		retry_on_fast_hardware(&wait);
}
