/* The bound of the checker `progress`. The sampler also needs it, for the length of a run. */
#ifndef SIM_SCENARIO_WORKLOAD_PROGRESS_WINDOW_H
#define SIM_SCENARIO_WORKLOAD_PROGRESS_WINDOW_H

#include "sim/scenario/scenario.h"

enum { PROGRESS_PATIENCES = 20, PROGRESS_TIMEOUTS = 5 };

/* A link that loses more messages is not healthy. It is rounded like `loss: 1%`. */
#define PROGRESS_LOSS_MOST ((PROBABILITY_ONE + 50) / 100)

/* Returns the time within which a healthy majority must serve a request. */
static inline nanoseconds progress_window(const struct scenario *scenario)
{
	return PROGRESS_PATIENCES * scenario_patience(scenario) +
	       PROGRESS_TIMEOUTS * scenario->workload.timeout;
}

#endif
