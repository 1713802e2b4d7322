/* A run as a scenario: see written.h. */
#include "sim/run/written.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/check/obligations.h"
#include "sim/external/external.h"
#include "sim/faults/probes.h"
#include "sim/faults/watches.h"
#include "sim/world/world.h"

/* A fault that was drawn. What the heal cuts short, or would have, lasts until the heal. */
static struct fault as_scheduled(struct world *world, const struct scenario *scenario,
				 unsigned number)
{
	struct fault fault;

	faults_as_scheduled(world, number, &fault);
	/* The duration of a stall decides whether it is within the fault model. */
	if (!fault_has(fault.kind, FAULT_ON_THREAD) &&
	    faults_state(world, number)->began + fault.lasts > scenario->heal)
		fault.lasts = 0;
	return fault;
}

void scenario_keep_seed(struct scenario *scenario, uint64_t seed)
{
	unsigned kept = 0;

	scenario->first_seed = scenario->last_seed = seed;
	scenario->regression.nearby_runs = 0;
	scenario->regression.origin = (struct regression_origin){0};
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		struct expectation *expect = &scenario->expect[kept];

		*expect = scenario->expect[i];
		expect->within_seeds = 1;
		kept += expect->kind != EXPECT_BASELINE; /* needs several */
	}
	scenario->expectation_count = kept;
}

void scenario_drop_random_faults(struct scenario *scenario)
{
	scenario->nemesis_count = 0;
	scenario->buggify = 0;
	scenario->failures = (struct failures){0};
	scenario->voters_change = scenario->voters_replace = (struct distribution){0};
	scenario->voters_change_on_election = 0;
	scenario->strategy.guided = false;
	scenario->heal_events = scenario->heal_cost = 0;
}

char *scenario_written(struct world *world, const struct scenario *run, uint64_t seed)
{
	struct scenario scenario = *run;
	unsigned count = faults_count_measured(world);
	struct fault *faults = array_new(count + 1, sizeof(*faults));
	char name[SCENARIO_NAME_MAX + 1];

	/* "chaos-7": what is run from its folder shall not take its place. */
	if (snprintf(name, sizeof(name), "%s-%" PRIu64, scenario.name, seed) < (int)sizeof(name))
		scenario.name = name;
	scenario_keep_seed(&scenario, world->setup->seed); /* A nearby run may have another. */
	for (unsigned i = 0; i < count; i++) {
		faults[i] = faults_drawn_by(world, i) ? as_scheduled(world, run, i)
						      : *faults_fault(world, i);
		watches_pin_site(world, i, &faults[i]);
	}
	if (count <= FAULTS_MAX && watches_can_be_listed(world)) { /* Otherwise the nemeses stay. */
		/* Sampled faults need no effect. */
		if (scenario.states_strict && count > run->fault_count)
			scenario.waived |= OBLIGATION_BIT(OBLIGATION_FAULT_EFFECT);
		scenario.faults = faults;
		scenario.fault_count = count;
		scenario_drop_random_faults(&scenario);
	}
	if (world->wall_errors.read &&
	    scenario_clock_origin(&scenario) != world->setup->clock_origin)
		scenario.clock_origin = world->setup->clock_origin;
	if (external_run_diagnostics()->inputs)
		scenario.host_files = external_run_diagnostics()->inputs;
	char *text = scenario_emit(&scenario);

	free(faults);
	return text;
}
