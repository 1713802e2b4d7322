/* The phase after the heal: the cluster settles, answers everybody, and stays settled. */
#ifndef SIM_RUN_AFTER_HEAL_LIVENESS_H
#define SIM_RUN_AFTER_HEAL_LIVENESS_H

#include "sim/check/rules.h"
#include "sim/run/stall.h"

/* Bounds in protocol timeouts. Each also allows one client timeout. */
enum {
	LIVENESS_SETTLE_PATIENCES = 30,  /* From the heal to a settled cluster. */
	LIVENESS_RESPONSE_PATIENCES = 4, /* From a request to its response in that cluster. */
};

/*
 * Runs the simulation from the heal to the scenario's end, or longer if the cluster needs that to
 * settle, and checks liveness. Unless `until` is 0, the run is cut short at that time. The caller
 * sets `healed` in the result. This sets `settled`, and describes a violation in the stall. The
 * simulation is the same with and without checkers. Returns whether the cluster is settled and
 * idle, so that the final reads can begin. With `run.end_on_recovery`, a recovered cluster is
 * enough.
 */
bool liveness_phase(struct world *, const struct scenario *, nanoseconds until, struct run_result *,
		    struct stall *);

/* The same, but it ignores `run.end_on_recovery`. */
bool liveness_await_settling(struct world *, const struct scenario *, nanoseconds until,
			     struct run_result *, struct stall *);

/* Returns why the cluster need not recover, or NULL. Any request can make a node read a damaged
 * file, so call this again before reporting that the request failed. */
const char *liveness_exemption(struct world *, const struct scenario *);
/* One such reason. A run that has it need not exercise `live`. */
#define LIVENESS_NEEDS_DAMAGED_NODE "the cluster needs a node that may stop on its damaged file"

/* Runs the simulation for `duration`. If `until` is not 0 and comes first, stops there and sets
 * `cut_short`. Returns whether the run continues. */
bool liveness_advance(struct world *, nanoseconds duration, nanoseconds until, struct run_result *);

/* Returns whether a leader is missing or outdated. Some protocols elect one only for a request. */
static inline bool liveness_lacks_leader(const struct unsettled *state)
{
	return state->rule_id == RULE_NO_LEADER || state->rule_id == RULE_TERMS_DIFFER;
}

/* The time in which a settled cluster must respond to a request. */
nanoseconds liveness_response_time(const struct scenario *);

/* The processes that the heal restored and that have not fallen silent after losing data. */
uint64_t liveness_available(struct world *);

/* Whether the heal restored every process and none has fallen silent. */
bool liveness_all_available(struct world *);

/* The set of available processes that clients may contact. */
uint64_t liveness_servers(struct world *, const struct scenario *);

/* Whether those servers must serve every key. Unreplicated keys are lost with their node. */
bool liveness_serves_all_keys(struct world *, const struct scenario *);

/* Reports that the settled cluster did not respond to an operation, and captures the stall.
 * `unsettled` is as in struct missed_bound. */
void liveness_report_unanswered(struct world *, const struct tracked_operation *, bool unsettled);

#endif
