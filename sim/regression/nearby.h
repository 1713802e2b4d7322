/* The nearby runs of a saved finding: its faults and operations, with other timing or chance. */
#ifndef SIM_REGRESSION_NEARBY_H
#define SIM_REGRESSION_NEARBY_H

#include "sim/scenario/scenario.h"

/* Every run whose number is a multiple of this has random choices of its own. */
enum { NEARBY_FRESH_STEP = 2 };

/* A test performs at least this many of its nearby runs, whatever they cost. */
enum { NEARBY_RUNS_LEAST = 20 };

/* Returns the CPU time of a test's nearby runs at the declared costs, in milliseconds. */
uint64_t nearby_budget(const struct scenario *scenario);

/* Returns the seed of the `nth` nearby run, from 1. The recorded run is number 0. */
static inline uint64_t nearby_seed(const struct scenario *recorded, uint64_t nth)
{
	return (recorded->first_seed + nth) & INT64_MAX;
}

/* Returns the scenario of the nearby run with `seed`, or NULL if that is no nearby run. Its
 * `first_seed` decides the random choices. It borrows from `recorded`; nearby_free() releases it.
 */
struct scenario *nearby_new(const struct scenario *recorded, uint64_t seed);
void nearby_free(struct scenario *nearby);

/* The instants of a scenario are the starts and ends of its faults, the starts of its listed
 * operations, and the heal. Returns their number. */
unsigned nearby_instants(const struct scenario *scenario);
/* Moves one instant, and all that are not earlier, by `delta`, which may be negative. */
void nearby_shift(struct scenario *scenario, unsigned instant, nanoseconds delta);

#endif
