/* The sink that writes trace.jsonl, as specified in sim/docs/reference/trace-format.md. */
#ifndef SIM_RESULTS_TRACE_JSONL_H
#define SIM_RESULTS_TRACE_JSONL_H

#include "sim/results/trace/trace_plan.h"
#include "sim/world/trace/trace.h"

enum { TRACE_FORMAT_VERSION = 1 };

/* The events e with first <= e < end. An `end` of 0 means no upper bound. */
struct event_range {
	uint64_t first, end;
};

/* Returns a sink for one run. The caller closes `out` and checks it for errors. The header lists
 * the spans of `plan`, which may be NULL and must outlive the sink. */
struct trace_sink *trace_jsonl_begin(FILE *out, struct event_range range,
				     const struct trace_plan *plan);

/* Writes a `gap` record. Until the gap ends, `state` records have no log entries and no timers. */
void trace_jsonl_begin_gap(struct trace_sink *sink, struct world *world, struct event_range gap);

/* Takes note of an entry in a gap without writing it, or of the end of an event if it is NULL. */
void trace_jsonl_skip(struct trace_sink *sink, struct world *world,
		      const struct trace_entry *entry);

/* Ends the gap. The next sample reports the timers of every node, and the end of its log. */
void trace_jsonl_end_gap(struct trace_sink *sink, struct world *world);

/* Writes the last line for the finished run and frees the sink, which must be detached. The
 * messages in flight are listed only if `intact` says that the simulator's memory can be trusted.
 */
void trace_jsonl_end(struct trace_sink *sink, struct world *world, bool intact);

#endif
