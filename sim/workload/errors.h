/* The first hang-up or error of unknown outcome of each operation, even if a retry succeeded. */
#ifndef SIM_WORKLOAD_ERRORS_H
#define SIM_WORKLOAD_ERRORS_H

#include "sim/workload/workload.h"

struct workload_error {
	nanoseconds time;
	ref_t text; /* The node's words as a string in the arena, or 0 if the client is the cause.
		     */
	process_id node;
	bool follows_limit; /* A node had reported a limit of its protocol by then. */
	bool unavailable;   /* It is HTTP status 503, with which a node may shed load. */
};

/* Records an error, and copies `text`, which is NULL if the client is the cause. It ignores an ID
 * that is not of a client's open operation. */
void workload_note_error(struct world *world, request_id id, process_id node, const char *text);
/* Likewise, for an error that is `unavailable`. */
void workload_note_unavailable(struct world *world, request_id id, process_id node,
			       const char *text);
bool workload_has_errors(struct world *world);
/* Returns the error that a node has caused in an operation, or NULL. The world owns it. */
const struct workload_error *workload_find_error(struct world *world, request_id id);

#endif
