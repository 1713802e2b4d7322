/*
 * The service check: each operation type is sent through each available server of the settled
 * cluster. It decides `usefulness`, and detects a server that never responds.
 */
#ifndef SIM_RUN_AFTER_HEAL_SERVICE_H
#define SIM_RUN_AFTER_HEAL_SERVICE_H

#include "sim/run/after_heal/responses.h"

/* Runs the check. No operation may be open, and none is afterwards unless the run has ended.
 * Returns false if it found a violation or the run has ended. */
bool service_check(struct responses *);

/* Returns the set of available servers that must respond to clients. */
uint64_t service_members(struct world *, const struct scenario *);
/* Returns the set of servers through which a request has succeeded, directly or by a redirect. */
uint64_t service_entry(const struct tracked_operation *);

/* Checks whether the server that ignored `request` must respond, given that another server does.
 * It replaces the tracked operations. */
void service_blame_server(struct responses *, struct tracked_operation request);

#endif
