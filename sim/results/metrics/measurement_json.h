/* The JSON form of the measurements that `run`, `compare` and `sweep` print. */
#ifndef SIM_RESULTS_METRICS_MEASUREMENT_JSON_H
#define SIM_RESULTS_METRICS_MEASUREMENT_JSON_H

#include <jansson.h>

#include "sim/results/metrics/outage_summary.h"

/* Returns a new number, or null if the value is not finite. A time is in whole nanoseconds. */
json_t *measurement_number(double value, bool is_time);

/* Returns a new object with `value`, and with `low` and `high` if it has an interval. `at_least` is
 * true if the real value is larger. Returns JSON null if there is no value. */
json_t *measurement_json(struct statistic statistic, bool is_time);

/* Likewise for the median outage, with `runs` and `partial`. Without an outage, the value is 0. */
json_t *measurement_outage_json(const struct outage_summary *outages);

#endif
