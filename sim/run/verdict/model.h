/* Decides whether a fault outside a protocol's declared fault model can explain a violation. */
#ifndef SIM_RUN_VERDICT_MODEL_H
#define SIM_RUN_VERDICT_MODEL_H

#include "sim/scenario/scenario.h"

struct excuse {
	const char *why;   /* The earliest such fault, as a static phrase. NULL if there is none. */
	nanoseconds since; /* When that fault began. */
	nanoseconds
		until; /* When the effects of all such faults end. INT64_MAX if they never do. */
};

/* The excuse for a violation of `checker` by `process` (NO_PROCESS: by the cluster) at time `at`.
 * Only faults that have fired count. For the two history checkers `at` is ignored, and the caller
 * compares the operations with `since` and `until`. */
struct excuse model_excuse(const struct world *, const struct scenario *, enum judge checker,
			   process_id process, nanoseconds at);

#endif
