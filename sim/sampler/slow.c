/*
 * Limits the samples of a slow cluster (sim/scenario/cost.h), so that a search finishes many runs.
 *
 * A run aims at a tenth of a CPU second, or at the cost of its first boots if that is more. It
 * never gets too short for a few failovers, and it always has a source of faults.
 */
#include "sim/sampler/internal.h"

enum {
	TARGET_COST = 100 * MILLISECOND,
	TARGETS_MOST = 8,      /* A rare long run may cost this many times the target. */
	BUDGET_SLOWEST = 500,  /* Events that suffice for an election and some operations. */
	FAILOVERS_LEAST = 4,   /* The length of the shortest run. */
	FAILOVERS_ALLOWED = 6, /* A length that is allowed at any cost. */
	ASSUMED_EVENT_COST = 50 * MICROSECOND, /* If only the other costs are declared. */
};

static nanoseconds target_cost(const struct sample *sample)
{
	return sample->cost.startup > TARGET_COST ? sample->cost.startup : TARGET_COST;
}

static int64_t events_in(const struct sample *sample, nanoseconds cost)
{
	return cost / (sample->cost.event ? sample->cost.event : ASSUMED_EVENT_COST);
}

/* The events of the idle cluster in this much simulated time. */
static int64_t idle_events(const struct sample *sample, nanoseconds simulated)
{
	return events_in(sample, cluster_cost_idle(&sample->cost, simulated));
}

bool slow_has_fixed_costs(const struct sample *sample)
{
	return sample->cost.boot || sample->cost.idle;
}

unsigned slow_largest_group(const struct protocol *protocol)
{
	if (protocol->boot_cost || protocol->idle_cost)
		return 5;
	return protocol->event_cost >= SLOW_EVENT_COST ? 7 : PROCESSES_MAX;
}

int64_t slow_least_budget(const struct sample *sample, int64_t usual)
{
	return sample_clamp(events_in(sample, target_cost(sample)), BUDGET_SLOWEST, usual);
}

int64_t slow_limit_budget(const struct sample *sample, int64_t budget)
{
	int64_t most = events_in(sample, TARGETS_MOST * target_cost(sample));
	int64_t least = BUDGET_SLOWEST * (int64_t)(scenario_nodes(&sample->scenario) + 3) / 6;

	return sample_clamp(budget, 0, most > least ? most : least);
}

nanoseconds slow_limit_length(const struct sample *sample, nanoseconds heal)
{
	nanoseconds recovery = sample->recovery;
	int64_t failovers = TARGETS_MOST * target_cost(sample) /
			    (cluster_cost_idle(&sample->cost, recovery) + 1);

	if (failovers < FAILOVERS_ALLOWED || sample->stays_short)
		failovers = FAILOVERS_ALLOWED;
	if (heal / recovery >= failovers)
		heal = failovers * recovery;
	return heal > FAILOVERS_LEAST * recovery ? heal : FAILOVERS_LEAST * recovery;
}

/* An outage lasts for more than 30 protocol timeouts. Outages get about a quarter of the time. */
unsigned slow_limit_outages(const struct sample *sample, unsigned weight)
{
	return (unsigned)sample_clamp(weight, 0, sample->cost.idle ? 2 : 4);
}

void slow_limit_events(struct sample *sample, int64_t budget, int64_t usual_most)
{
	enum {
		/* The limit allows this much CPU time, and BUDGETS times the expected events. */
		LIMIT_SECONDS = 4,
		LIMIT_LEAST = 20000,
		BUDGETS = 20,
		SETTLING = 60, /* timeouts */
		/* Without a declared idle cost, heartbeats may have one event in this time, up to
		 * HEARTBEAT_SECONDS of CPU time. */
		HEARTBEAT_GAP = MILLISECOND,
		HEARTBEAT_SECONDS = 26
	};
	const struct scenario *scenario = &sample->scenario;
	nanoseconds longest = scenario->duration + SETTLING * scenario_patience(scenario);
	int64_t most = sample_clamp(events_in(sample, LIMIT_SECONDS * SECOND), LIMIT_LEAST,
				    usual_most);

	most += BUDGETS * budget + 2 * idle_events(sample, longest);
	if (!sample->cost.idle)
		most += sample_clamp(longest / HEARTBEAT_GAP, 0,
				     events_in(sample, HEARTBEAT_SECONDS * SECOND));
	SAMPLE_SET(sample, max_events, (uint64_t)sample_round(sample_clamp(most, 1, usual_most)));
	if (!scenario->heal_events)
		return;
	int64_t before_heal = 2 * (budget + idle_events(sample, scenario->heal));

	SAMPLE_SET(sample, heal_events,
		   (uint64_t)sample_round(sample_clamp(before_heal, 1, usual_most / 2)));
}

/* Returns the number of nodes that one fault of the nemesis may restart. */
static int64_t restarts_per_fault(const struct scenario *scenario, const struct nemesis *nemesis)
{
	int64_t restarts = 0;

	if (nemesis->weight[FAULT_POWER_CUT])
		return scenario_nodes(scenario);
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		enum fault_needs needs = fault_kinds[kind].needs;

		if (nemesis->weight[kind] &&
		    (needs == NEEDS_RESTART || needs == NEEDS_WRITE_ERRORS || needs == NEEDS_WIPE ||
		     needs == NEEDS_DETECTED_ROT))
			restarts = 1;
	}
	return restarts;
}

/* Spreads fewer faults over the same time, if their restarts would dominate the run's cost. */
static void limit_restarts(const struct sample *sample, struct nemesis *nemesis)
{
	enum { FAULTS_LEAST = 2 };
	const struct scenario *scenario = &sample->scenario;
	int64_t restarts = restarts_per_fault(scenario, nemesis);

	if (!restarts || !sample->cost.boot || nemesis->limit)
		return;
	nanoseconds affordable = target_cost(sample) +
				 cluster_cost_idle(&sample->cost, scenario->heal);
	int64_t faults = sample_clamp(affordable / sample->cost.boot / restarts, FAULTS_LEAST,
				      1000);
	nanoseconds end = nemesis->between[1] ? nemesis->between[1] : scenario->heal;
	nanoseconds interval = sample_clamp((end - nemesis->between[0]) / faults, 1, HOUR);

	if (nemesis->every.a < interval)
		nemesis->every.a = sample_round(interval);
	nemesis->limit = (uint32_t)(2 * faults);
}

void slow_limit_faults(struct sample *sample)
{
	enum { FAULTS_LEAST = 3 };
	struct scenario *scenario = &sample->scenario;
	bool certain = false;

	if (!scenario->nemesis_count || sample->plan->checks_progress)
		return;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		certain |= scenario->nemeses[i].after.kind == TRIGGER_NONE;
	/* A trigger may never fire, and a run is too expensive to go without faults. */
	if (!certain && slow_has_fixed_costs(sample))
		scenario->nemeses[0].after = (struct trigger){.kind = TRIGGER_NONE};
	for (unsigned i = 0; i < scenario->nemesis_count; i++) {
		struct nemesis *nemesis = &scenario->nemeses[i];
		nanoseconds longest = sample_clamp(scenario->heal / FAULTS_LEAST, MILLISECOND,
						   HOUR);

		if (nemesis->every.a > longest)
			nemesis->every.a = sample_round(longest);
		if (slow_has_fixed_costs(sample))
			nemesis->weather = WEATHER_STEADY;
		limit_restarts(sample, nemesis);
	}
}
