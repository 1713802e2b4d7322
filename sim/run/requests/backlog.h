/* Estimates from the history how many unfinished requests a node had when another one arrived. */
#ifndef SIM_RUN_REQUESTS_BACKLOG_H
#define SIM_RUN_REQUESTS_BACKLOG_H

#include "sim/run/run.h"
#include "sim/workload/requests.h"

enum { BACKLOG_LEAST = 8 }; /* A node with this many unfinished requests is not idle. */

struct backlog {
	const struct theatre *theatre;
	nanoseconds horizon;  /* Within this time, a response is not slow. */
	uint32_t slow_count;  /* The result of requests_finish(). */
	unsigned comparisons; /* It starts at 0, and limits the cost of an overload. */
};

/* Returns whether the request may have arrived at a node that was not idle. */
bool backlog_met(const struct backlog *backlog, const struct slow_request *request);
/* Returns whether the node may have shed the request, for example from a full queue: it was not
 * idle, and accepted no request at a much larger backlog at about that time. */
bool backlog_explains_drop(struct backlog *backlog, const struct slow_request *request);

#endif
