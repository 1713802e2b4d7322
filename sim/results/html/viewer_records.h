/*
 * Converts trace.jsonl and history.jsonl into the records of a viewer page. Inside a few windows of
 * events, records are copied. Elsewhere they are reduced to an outline: faults, role changes and
 * a few numbers per message or operation.
 */
#ifndef SIM_RESULTS_VIEWER_RECORDS_H
#define SIM_RESULTS_VIEWER_RECORDS_H

#include <stdint.h>
#include <stdio.h>

#include "sim/results/trace/trace_plan.h"

enum { VIEWER_WINDOWS_MAX = 16, VIEWER_ERROR_MAX = 2304 };

/* The events `first` to `last`, inclusive. */
struct viewer_window {
	uint64_t first, last;
	uint64_t from, until; /* Its times in nanoseconds, which viewer_copy_trace() sets. */
};

/* Windows in ascending order, without overlap. */
struct viewer_windows {
	struct viewer_window list[VIEWER_WINDOWS_MAX];
	unsigned count;
};

/* The functions that return bool fail with a message in `error` that names the file and line. */

/* Sets `range` to the events that the trace covers, according to its header, and `kept` to the
 * spans of a partial trace. */
bool viewer_trace_range(const char *path, struct viewer_window *range, struct trace_plan *kept,
			char error[VIEWER_ERROR_MAX]);

/* Returns the last event of the trace at or before `time`, in nanoseconds; 0 if there is none. */
uint64_t viewer_event_at(const char *path, uint64_t time);

/* Writes the records of a trace to `out`. Fails if it is incomplete, or if `fingerprint` is not
 * NULL and differs from its own. */
bool viewer_copy_trace(const char *path, const char *fingerprint, struct viewer_windows *windows,
		       FILE *out, char error[VIEWER_ERROR_MAX]);

/* Writes the client operations of a history to `out`. Call it after viewer_copy_trace(). */
bool viewer_copy_history(const char *path, const struct viewer_windows *windows, FILE *out,
			 char error[VIEWER_ERROR_MAX]);

#endif
