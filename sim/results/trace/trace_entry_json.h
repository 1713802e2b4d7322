/* The JSON form of one trace entry. Its names are part of a stored format, which
 * sim/docs/reference/trace-format.md specifies: add names, but never change one. */
#ifndef SIM_RESULTS_TRACE_ENTRY_JSON_H
#define SIM_RESULTS_TRACE_ENTRY_JSON_H

#include "sim/results/io/json_stream.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace.h"

/* Returns the stable name of an enum trace_kind, such as "fault-begin". */
const char *trace_kind_name(unsigned kind);

/* Writes the members that follow "event", "time" and "kind" into an open object. */
void trace_entry_json(struct json_stream *json, struct world *world,
		      const struct trace_entry *entry);

/* Writes the members `command` and the request ID into the open object. */
void trace_command_json(struct json_stream *json, const struct decoded_command *command);

#endif
