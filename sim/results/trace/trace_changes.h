/* Finds the changes of a node that have no trace entry: its inspectors and its timers. */
#ifndef SIM_RESULTS_TRACE_CHANGES_H
#define SIM_RESULTS_TRACE_CHANGES_H

#include "sim/world/trace/trace.h"

enum { SAMPLED_INSPECTORS_MAX = 16, TIMER_KEYS_SHOWN = 3 /* for each type */ };

/* The last sample of one node. It starts zeroed, and survives the node's crashes. */
struct node_sample {
	uint64_t values[SAMPLED_INSPECTORS_MAX];
	uint64_t armed_timers; /* A set of timer types. */
	uint64_t log_durable;
};

/* Prints the inspectors of a live node that differ from `sample`, as " role=leader term=2", and
 * updates it. If `sample` is NULL, prints all of them. Returns false if one fails or hangs. */
bool trace_changes_print_inspectors(struct node_sample *sample, struct process *node, FILE *out);

/* Returns the node's next armed timer of this type, or NULL. Pass NULL for the first one. */
const struct timer *trace_changes_next_timer(const struct process *node, unsigned type,
					     const struct timer *previous);

/* Prints the timers that the current event has set or ended, and updates `sample`. Returns the
 * types that it has set. */
uint64_t trace_changes_print_timers(struct node_sample *sample, const struct process *node,
				    FILE *out);

#endif
