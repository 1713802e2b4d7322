/*
 * The conditions under which the app rejects a transaction. An empty response claims that a
 * condition failed. That claim is a read, and the history checker verifies it.
 */
#ifndef SIM_WORKLOAD_CONDITIONS_H
#define SIM_WORKLOAD_CONDITIONS_H

#include "sim/workload/history.h"

/* Properties of an app with transfers, measured on a fresh instance. All false for other apps. */
struct bank_rules {
	bool has_initial_balance; /* Every account starts with `initial_balance`. */
	int64_t initial_balance;
	bool rejects_only_overdrafts; /* No other condition was found, such as a maximum balance. */
};

/* The rules of the workload's app. The pointer is valid until the next run. */
const struct bank_rules *conditions_bank_rules(const struct world *);

/* Whether `record` is a rejected transaction whose conditions are all known to the model. */
bool conditions_failed(struct world *, const struct history_record *record);

/* Whether this part of a transaction is such a condition: a compare-and-set or a withdrawal. */
bool conditions_include(const struct world *, const struct told *part);

/* Only the app knows how long a list may grow. Replays the appends in the first `records` records
 * on a fresh instance, and returns the first rejection of a transaction for which every list still
 * had room, or NULL. Call it inside world_enter(). */
const struct history_record *conditions_find_false_full(struct world *, uint32_t records);

/* Returns whether the app would now reject the transaction with this ID. The evidence is the state
 * of the running nodes, and the history for a system that keeps its own state. */
bool conditions_fail_now(struct world *world, request_id id);

#endif
