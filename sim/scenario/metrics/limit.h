/* The expectation `limit`: bounds for a metric of table.h that has no expectation of its own. */
#ifndef SIM_SCENARIO_METRICS_LIMIT_H
#define SIM_SCENARIO_METRICS_LIMIT_H

#include "sim/scenario/reader.h"

enum limit_unit { LIMIT_NUMBER, LIMIT_DURATION, LIMIT_RATE, LIMIT_FRACTION };

struct limit {
	const char *metric;      /* Its current name. */
	const char *censored_by; /* The metric that marks it as a lower bound, or NULL. */
	enum limit_unit unit;
	double least, most; /* In nanoseconds, per second or from 0 to 1. Infinite if not stated. */
};

/* Refuses an unknown metric or an invalid bound. `place` is the node that an error names. */
void limit_check(struct reading *reading, const struct node *place,
		 const struct expectation *expect);

/* The expectation must have passed limit_check(). */
struct limit limit_of(const struct expectation *expect);

#endif
