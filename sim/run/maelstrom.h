/*
 * The end of a run of a program for Maelstrom. Maelstrom sets no deadlines for recovery, so these
 * phases replace those of liveness.c. Call them inside world_enter().
 */
#ifndef SIM_RUN_MAELSTROM_H
#define SIM_RUN_MAELSTROM_H

#include "sim/run/run.h"
#include "sim/scenario/maelstrom.h"

struct history_record;

/* Waits for the open operations, and checks that each type of operation can succeed. Returns false
 * if the run has ended. */
bool maelstrom_await_service(struct theatre *theatre);
/* Waits as long as Maelstrom does before its final reads, unless the system is of another kind.
 * Returns whether the run continues. */
bool maelstrom_await_recovery(struct theatre *theatre);
/* Ends the history of a set, counter or log, and then checks the service of each node. */
void maelstrom_end_history(struct theatre *theatre);
/* Waits until no operation is open, which its timeout ensures. Returns false if the run ends. */
bool maelstrom_await_operations(struct theatre *theatre);

/* Returns a new object with the members of a record's line, up to the value of its invocation. */
json_t *recorded_invocation(const struct catalog_workload *workload,
			    const struct history_record *record);
/* Returns a new reference to a member of the result in a record of the type HISTORY_OK, or NULL. */
json_t *recorded_result_member(struct world *world, const struct history_record *end,
			       const char *name);
/* Returns whether that result has the member CATALOG_UNSEEN. */
bool recorded_has_unseen(struct world *world, const struct history_record *end);
/* Writes the history of any workload, as JSON Lines in Jepsen's terms. */
void run_history_write(struct world *world, const struct scenario *scenario, FILE *out);
/* Prints the result in a record of the type HISTORY_OK: "41 elements", "7" or "ok (add -2)". */
void maelstrom_result_print(struct world *world, const struct catalog_workload *workload,
			    const struct history_record *record, FILE *out);
/* Checks that history for the workload's property, and stores its stable latencies. */
void maelstrom_check_history(struct theatre *theatre);
/* Returns whether that check would find no violation if the operations from the record `first` on
 * were the final reads. It reports nothing. */
bool recorded_accepts_as_final(struct theatre *theatre, size_t first);

/* Checks the decisive reads of a server's keys. Returns whether it reported a lost write. */
bool recorded_check_keys(struct theatre *theatre);
/* Selects the keys that this check objects to, and reports nothing. Returns whether any exist. */
bool recorded_select_stale_keys(struct theatre *theatre);

#endif
