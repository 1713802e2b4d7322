/*
 * The table of workloads and their anomalies. tests/extending.md lists the steps to add a workload.
 *
 *     APP_WORKLOAD(id, name)       lists `catalog_id`, whose app has the checkers
 *     RECORDED_WORKLOAD(id, name)  lists `catalog_id` and its checker `checker_of_id`
 *     SERVER_WORKLOAD(id, name)    is a RECORDED_WORKLOAD that has `servers_only`
 *     ANOMALY(ID, name, RULE)      defines WORKLOAD_ID, which violates a rule of sim/check/table.h
 *     LIVENESS_ANOMALY(...)        is an ANOMALY that more time could have avoided
 *
 * Released names never change. If a history has several anomalies, the first row of safety is
 * reported, or else the first of liveness. `run.safety_only` ignores the latter.
 * To expand the table, define any of these macros and include this file.
 */
#ifndef APP_WORKLOAD
#define APP_WORKLOAD(id, name)
#endif
#ifndef RECORDED_WORKLOAD
#define RECORDED_WORKLOAD(id, name)
#endif
#ifndef SERVER_WORKLOAD
#define SERVER_WORKLOAD(id, name) RECORDED_WORKLOAD(id, name)
#endif
#ifndef ANOMALY
#define ANOMALY(id, name, rule)
#endif
#ifndef LIVENESS_ANOMALY
#define LIVENESS_ANOMALY ANOMALY
#endif

/* clang-format off */

APP_WORKLOAD(lin_kv, "lin-kv")
APP_WORKLOAD(txn_list_append, "txn-list-append")
APP_WORKLOAD(txn_rw_register, "txn-rw-register")

RECORDED_WORKLOAD(echo, "echo")
ANOMALY(WRONG_ECHO, "wrong-echo", NOT_ECHOED)
LIVENESS_ANOMALY(MISSING_ECHO, "missing-echo", NOT_ECHOED)

RECORDED_WORKLOAD(unique_ids, "unique-ids")
ANOMALY(DUPLICATE_ID, "duplicate-id", ID_NOT_UNIQUE)

RECORDED_WORKLOAD(broadcast, "broadcast")
RECORDED_WORKLOAD(g_set, "g-set")
ANOMALY(UNEXPECTED_ELEMENT, "unexpected-element", WRONG_ELEMENTS)
ANOMALY(MISSING_ELEMENT, "missing-element", WRONG_ELEMENTS)

RECORDED_WORKLOAD(g_counter, "g-counter")
RECORDED_WORKLOAD(pn_counter, "pn-counter")
ANOMALY(WRONG_FINAL_COUNT, "wrong-final-count", WRONG_COUNT)
ANOMALY(IMPOSSIBLE_COUNT, "impossible-count", WRONG_COUNT)

/* These anomalies have Jepsen's names. */
RECORDED_WORKLOAD(kafka, "kafka")
ANOMALY(INCONSISTENT_OFFSETS, "inconsistent-offsets", LOG_ANOMALY)
ANOMALY(DUPLICATE_MESSAGE, "duplicate", LOG_ANOMALY)
ANOMALY(UNEXPECTED_MESSAGE, "unexpected-message", LOG_ANOMALY)
ANOMALY(ABORTED_READ, "G1a", LOG_ANOMALY)
ANOMALY(LOST_WRITE, "lost-write", LOG_ANOMALY)
ANOMALY(NONMONOTONIC_SEND, "nonmonotonic-send", LOG_ANOMALY)
ANOMALY(NONMONOTONIC_POLL, "nonmonotonic-poll", LOG_ANOMALY)
ANOMALY(POLL_SKIP, "poll-skip", LOG_ANOMALY)
ANOMALY(INTERNAL_NONMONOTONIC_POLL, "int-nonmonotonic-poll", LOG_ANOMALY)
ANOMALY(INTERNAL_POLL_SKIP, "int-poll-skip", LOG_ANOMALY)
ANOMALY(UNSEEN, "unseen", LOG_ANOMALY)

/* A watch that goes back in time may also be cancelled or skip a change, so that comes first. */
SERVER_WORKLOAD(revisions, "revisions")
SERVER_WORKLOAD(watches, "watches")
SERVER_WORKLOAD(lossy_watches, "lossy-watches")
ANOMALY(REVISION_DECREASED, "revision-decreased", REVISION_ANOMALY)
ANOMALY(REVISION_CONFLICT, "revision-conflict", REVISION_ANOMALY)
ANOMALY(WRONG_READ, "wrong-read", REVISION_ANOMALY)
ANOMALY(WATCH_OUT_OF_ORDER, "watch-out-of-order", WATCH_REORDERED)
ANOMALY(WRONG_EVENT, "watch-wrong-event", WATCH_INVENTED)
ANOMALY(WATCH_GAP, "watch-gap", WATCH_INCOMPLETE)
ANOMALY(PARTIAL_REVISION, "partial-revision", WATCH_INCOMPLETE)
ANOMALY(WRONG_CANCELLATION, "wrong-cancellation", WATCH_ABANDONED)
LIVENESS_ANOMALY(WATCH_STALLED, "watch-stalled", WATCH_ABANDONED)

/* These have the names of the rules for the built-in coordination service, where there is one. */
SERVER_WORKLOAD(locks, "locks")
ANOMALY(UNEXPECTED_HOLDER, "unexpected-holder", LOCK_ANOMALY)
ANOMALY(EXPIRED_EARLY, "session-expired-early", LEASE_CUT_SHORT)
ANOMALY(LEASES_OVERLAP, "lock-leases-overlap", LEASE_CUT_SHORT)
ANOMALY(OUTLIVES_SESSION, "key-outlives-session", LEASE_OUTLIVED)
ANOMALY(TOKEN_REUSED, "token-reused", LOCK_ANOMALY)
ANOMALY(TOKEN_DECREASED, "token-decreased", LOCK_ANOMALY)
LIVENESS_ANOMALY(NEVER_ENDS, "session-never-ends", LEASE_OUTLIVED)
/* A deposed leader can cause these without harm to any lock, so they come last. */
ANOMALY(RESURRECTED, "session-resurrected", LEASE_OUTLIVED)
ANOMALY(RENEWAL_REFUSED, "renewal-refused", LEASE_CUT_SHORT)
ANOMALY(RELEASE_REFUSED, "release-refused", LEASE_CUT_SHORT)

/* The final reads of a simulated run. An update that some node still has is only late. */
ANOMALY(WRITE_LOST, "write-lost", WRITE_LOST)
LIVENESS_ANOMALY(ELEMENT_LAGS, "missing-element", WRONG_ELEMENTS)
LIVENESS_ANOMALY(COUNT_LAGS, "wrong-final-count", WRONG_COUNT)
LIVENESS_ANOMALY(READ_OVERDUE, "no-response-when-settled", NO_RESPONSE_WHEN_SETTLED)
LIVENESS_ANOMALY(REPLICA_LAGS, "final-states-differ", FINAL_STATES_DIFFER)

/* clang-format on */

#undef APP_WORKLOAD
#undef RECORDED_WORKLOAD
#undef SERVER_WORKLOAD
#undef ANOMALY
#undef LIVENESS_ANOMALY
