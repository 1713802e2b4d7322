/*
 * Checks the final reads that a simulated run has marked as decisive. Such a read had to succeed,
 * and its node had all the time that the scenario allows to catch up. A weak isolation level
 * accepts stale reads, so only this check finds a lost write or a stuck replica there.
 */
#ifndef SIM_HISTORIES_WORKLOADS_FINAL_STATE_H
#define SIM_HISTORIES_WORKLOADS_FINAL_STATE_H

#include "sim/histories/workloads/checker.h"

/* It has only the words for a verdict. */
extern const struct workload_checker final_state_checker;

struct final_state {
	/* Set by the caller, or NULL. It gets a read of each key that has an anomaly. */
	void (*on_stale)(void *context, const struct recorded_call *read);
	void *context;
	uint64_t agreeing; /* The reads that equal another node's; 0 if any nodes disagree. */
	uint64_t compared; /* The keys that were compared with their acknowledged writes. */
};

/* Checks a history of keys or transactions. workload_check() covers the other workloads. */
void final_state_check(const struct recording *recording, struct final_state *state,
		       struct workload_finding *finding);

#endif
