/* Finds the changes of a node that have no trace entry: its inspectors and its timers. */
#ifndef SIM_RESULTS_TRACE_CHANGES_H
#define SIM_RESULTS_TRACE_CHANGES_H

#include "sim/world/trace/trace.h"

enum { SAMPLED_INSPECTORS_MAX = 16 };

/* The last sample of one node. It starts zeroed, and survives the node's crashes. */
struct node_sample {
	uint64_t values[SAMPLED_INSPECTORS_MAX];
	uint64_t armed_timers; /* A set of timer types. */
	uint64_t log_durable;
};

/* Prints the inspectors of a live node that differ from `sample`, as " role=leader term=2", and
 * updates it. If `sample` is NULL, prints all of them. Returns false if one fails or hangs. */
bool trace_changes_print_inspectors(struct node_sample *sample, struct process *node, FILE *out);

/* Returns the node's armed timer of this type that was set last, or NULL. */
const struct timer *trace_changes_latest_timer(const struct process *node, unsigned type);

/* Prints the timers that the current event has set or ended, and updates `sample`. */
void trace_changes_print_timers(struct node_sample *sample, const struct process *node, FILE *out);

#endif
