/*
 * The phase before the heal, and the budgets that end it early.
 *
 * The phase runs in slices of simulated time, and the budgets are tested between slices. A burst of
 * events interrupts its slice. No budget depends on the wall clock.
 *
 * Invariant: a run that heals early at time T equals the run of the same scenario with `heal: T`.
 */
#include "sim/faults/commands.h"
#include "sim/run/context.h"
#include "sim/run/progress.h"
#include "sim/world/world.h"

enum { MICROSECOND = 1000, MILLISECOND = 1000000 };

/* Returns the number of coverage points that the run has reached. */
static unsigned count_coverage(const struct world *world)
{
	unsigned count = 0;

	for (unsigned i = 0; i < world->group_count; i++)
		count += count_bits(world->sometimes[i]);
	return count;
}

uint64_t run_cost(struct world *world)
{
	enum { OPERATION_COST = 2, FAULT_COST = 16 };

	return world_cost(world) + OPERATION_COST * workload_counts(world)->invoked +
	       FAULT_COST * (uint64_t)faults_count(world);
}

static bool is_over_budget(struct world *world, const struct scenario *scenario)
{
	return (scenario->heal_events && world_work(world) >= scenario->heal_events) ||
	       (scenario->heal_cost && run_cost(world) >= scenario->heal_cost);
}

/* Moves the heal to the present. The time from the heal to the end of the run stays the same. */
static void heal_now(struct theatre *theatre)
{
	nanoseconds now = theatre->world->now;
	struct scenario *guided = &theatre->buffers->guided;

	*guided = *theatre->scenario;
	guided->heal = now;
	guided->duration += now - theatre->scenario->heal;
	for (unsigned i = 0; i < guided->nemesis_count; i++)
		if (guided->nemeses[i].between[1] > now)
			guided->nemeses[i].between[1] = now;
	theatre->scenario = guided;
}

/* Returns the world_work() at which a slice that starts now is interrupted, or 0 for never. That is
 * an eighth past `run.heal_events`, or after a sixteenth of `run.heal_cost`. */
static uint64_t slice_work_limit(const struct world *world, const struct scenario *scenario)
{
	uint64_t events = scenario->heal_events, work = world_work(world);
	uint64_t by_events = events ? (work > events ? work : events) + events / 8 + 1 : 0;
	uint64_t by_cost = scenario->heal_cost ? work + scenario->heal_cost / 16 + 1 : 0;

	return !by_cost || (by_events && by_events < by_cost) ? by_events : by_cost;
}

/* Runs until `until`, and records the costs of the warm-up if it ends by then. */
static void run_past_warmup(struct theatre *theatre, nanoseconds until)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	if (world->now < scenario->warmup && scenario->warmup <= until) {
		safety_phase(world, scenario, scenario->warmup - 1, theatre->progress,
			     &theatre->stall);
		if (world->stop)
			return;
		theatre->result->costs_at_warmup = run_cost_counts(&world->counters);
	}
	safety_phase(world, scenario, until, theatre->progress, &theatre->stall);
}

/* Runs until `until`. An interrupted slice ends with the current microsecond, so that a scenario
 * can name that time as its heal. */
static void run_slice(struct theatre *theatre, nanoseconds until)
{
	enum { EARLIEST_HEAL = MILLISECOND };
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	world_interrupt_at(world, slice_work_limit(world, scenario));
	run_past_warmup(theatre, until);
	if (!world_take_interrupt(world))
		return;
	nanoseconds end = world->now - world->now % MICROSECOND + MICROSECOND;

	if (end < EARLIEST_HEAL)
		end = EARLIEST_HEAL;
	run_past_warmup(theatre, end < until ? end : until);
}

/* Returns the end of the first slice in which the run has a queued item. */
static nanoseconds next_busy_slice(const struct world *world, nanoseconds length)
{
	nanoseconds idle = world->queue.count ? queue_next_time(&world->queue) - world->now : 0;

	return world->now + (idle > length ? (idle + length - 1) / length : 1) * length;
}

bool run_fault_phase(struct theatre *theatre, nanoseconds until)
{
	enum { SLICES_PER_TIMEOUT = 16, EVENTS_WITHOUT_NEW_COVERAGE = 1000 };
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;
	nanoseconds length = scenario_patience(scenario) / SLICES_PER_TIMEOUT;
	const nanoseconds *heal_after = theatre->options->heal_after;
	uint64_t covered_at = 0;
	unsigned covered = 0;

	length += MILLISECOND -
		  length % MILLISECOND; /* A round number reads better in a finding. */
	if (!scenario->strategy.guided && !scenario->heal_events && !scenario->heal_cost &&
	    !heal_after)
		length = until;
	for (nanoseconds end = world->now + length; !world->stop;) {
		run_slice(theatre, end < until ? end : until);
		if (heal_after && theatre->options->digests) /* No further event may come. */
			theatre->options->digests(theatre->options->digests_context, world->events,
						  world->digest);
		if (world->stop || world->now >= until)
			break;
		if (scenario->strategy.guided && count_coverage(world) > covered) {
			covered = count_coverage(world);
			covered_at = world->events;
		}
		bool stale = scenario->strategy.guided && world->now > scenario->warmup &&
			     world->events - covered_at >= EVENTS_WITHOUT_NEW_COVERAGE;
		bool spent = is_over_budget(world, scenario);

		if (!commands_preparing(world) &&
		    (stale || (heal_after && world->now >= *heal_after) ||
		     (spent && world->now > scenario->workload.starts &&
		      world->now > scenario->warmup))) {
			heal_now(theatre);
			return true;
		}
		end = spent ? world->now + length : next_busy_slice(world, length);
	}
	return false;
}
