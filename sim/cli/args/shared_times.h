/* The warm-up and the length that suit all points of an experiment. */
#ifndef SIM_CLI_SHARED_TIMES_H
#define SIM_CLI_SHARED_TIMES_H

#include "sim/cli/args/experiment.h"

struct shared_times {
	nanoseconds warmup;   /* The longest that hides no point's fault. */
	nanoseconds duration; /* The longest. It is 0 if no point is valid. */
	nanoseconds heal;     /* The earliest, once all points have `duration`. */
	/* All points omit the key, and its default is not the same for all. */
	bool needs_warmup, needs_duration;
};

/* Reads every point, and ignores errors. `contenders` may be NULL. */
struct shared_times shared_times_find(const struct experiment *experiment,
				      const struct contenders *contenders);

#endif
