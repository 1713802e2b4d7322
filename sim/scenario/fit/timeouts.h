/* Compares a protocol's timeouts with the delays of a scenario, and scales them. */
#ifndef SIM_SCENARIO_FIT_TIMEOUTS_H
#define SIM_SCENARIO_FIT_TIMEOUTS_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* Returns the declared shortest timeout, or else an estimate from the options. */
nanoseconds timeouts_shortest(const struct cluster_group *group);
/* Returns the shortest timeout that is adequate: three round trips between nodes, or six fsyncs. */
nanoseconds timeouts_adequate(const struct scenario *scenario);
/* Returns the client timeout that is adequate: 20 round trips, or 40 fsyncs. */
nanoseconds timeouts_adequate_deadline(const struct scenario *scenario);

/* Adds each duration that the mapping `options` omits, multiplied so that the group's shortest
 * timeout becomes `shortest`. */
void timeouts_scale(const struct cluster_group *group, nanoseconds shortest, struct node *options);
/* Appends the group's durations that are not 0, as in "heartbeat 50ms, lease 1s". */
void timeouts_describe(const struct cluster_group *group, struct text *out);

#endif
