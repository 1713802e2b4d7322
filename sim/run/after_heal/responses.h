/* The checker `responsiveness`: a request must get its response without help from a later one. */
#ifndef SIM_RUN_AFTER_HEAL_RESPONSES_H
#define SIM_RUN_AFTER_HEAL_RESPONSES_H

#include "sim/run/stall.h"

enum { RESPONSE_TEXT_MAX = 200 };

/* The state of the checks after the heal. Their caller sets the members up to `no_deadlines`. */
struct responses {
	struct world *world;
	const struct scenario *scenario;
	nanoseconds until;
	struct run_result *result;
	struct stall *stall;
	bool no_deadlines;     /* The nodes declare no timeouts, and may drop any single request. */
	nanoseconds round_due; /* The deadline of the tracked round of probes; 0 before it. */
	bool round_overdue;    /* A round missed its deadline, so later rounds allow retries. */
	bool dropped;          /* A server has dropped a request, and was allowed to. */
	bool unserved;         /* The service check has found a violation of `usefulness`. */
	bool reported;         /* A violation was found, so nothing more is checked. */
};

/* Returns why single requests need not be served after the heal, or NULL if they must be. */
const char *responses_exemption(struct world *, const struct scenario *);

/* Call at the heal. With `run.probe_leaders`, sends a request to the leader, and to each node that
 * is elected later. */
void responses_begin(struct responses *);

/* Starts tracking a round of probes. Returns whether the clients' retries are held back for it. */
bool responses_track_round(struct responses *);

/* Runs the simulation until no tracked request waits, or until one is overdue, and checks them.
 * Clients may then retry again. Returns whether the run continues. */
bool responses_await(struct responses *);

/* Invokes one operation at a server of the idle cluster, and checks that it gets a response.
 * Returns a view that is valid until the next tracking_begin(), or NULL if the run has ended. */
const struct tracked_operation *responses_check_request(struct responses *, unsigned operation,
							process_id server);

/* Returns the type of a tracked operation, or a type of the mix if it is a mixed transaction. */
unsigned responses_operation_like(const struct responses *, const struct tracked_operation *);

/* Writes a clause on the operation's rejection, with the server's own words if there are any:
 * `n1 responded with a refusal (409 busy)`. Returns `text`. */
const char *responses_describe(const struct tracked_operation *, char text[RESPONSE_TEXT_MAX]);

/* Reports `request-held` for an operation that stall_blame() has described. `stop` is as in struct
 * missed_bound. */
void responses_report_held(struct world *, const char *operation, nanoseconds waited,
			   nanoseconds stop);

#endif
