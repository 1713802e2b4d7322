/*
 * Turns the bytes that users' code prints into TRACE_PRINT entries, one for each line. A line may
 * hold an address or the real time, so it reaches only the trace. A process traces one run at a
 * time; without one, these functions do nothing.
 */
#ifndef SIM_WORLD_TRACE_PRINTED_H
#define SIM_WORLD_TRACE_PRINTED_H

#include "sim/world/message.h"

enum {
	PRINTED_LINE_MAX = 2000, /* Bytes. A longer line is cut. */
	PRINTED_LINES_MAX = 1000 /* Per event. Of the further lines, only the last one is kept. */
};

struct world;

/* Sends later lines to the trace of `world`, or stops doing so. */
void printed_trace(struct world *world, bool traced);

/* Returns true if a traced run is in progress. */
bool printed_is_traced(void);

/* Adds any bytes to the output of `node`, which is ENDPOINTS for code outside a node. */
void printed_add(endpoint_t node, const char *bytes, size_t size);

/* Likewise for the callback of a plug-in that is running. */
void printed_add_from_callback(const char *bytes, size_t size);

/* Ends an unfinished line, and reports omitted ones. Call it before any other entry, and at the end
 * of an event. */
void printed_flush(void);

#endif
