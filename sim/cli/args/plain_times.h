/* The times that the points of a plain scenario need, once its options are known. */
#ifndef SIM_CLI_PLAIN_TIMES_H
#define SIM_CLI_PLAIN_TIMES_H

#include "sim/cli/args/experiment.h"

struct plain_times {
	nanoseconds warmup;      /* The longest plain_warmup(), or 0 if no point is valid. */
	nanoseconds heal;        /* The earliest. */
	nanoseconds first_fault; /* The earliest start after 0, or INT64_MAX. */
};

/* Reads every point, and ignores errors. `contenders` may be NULL. */
struct plain_times plain_times_find(const struct experiment *experiment,
				    const struct contenders *contenders);

#endif
