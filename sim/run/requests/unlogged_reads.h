/* Detects that a protocol with leaders serves reads outside its log without reporting them. The
 * fact is stored with the obligations, so that it reaches the totals of resumed and merged
 * searches. */
#ifndef SIM_RUN_REQUESTS_UNLOGGED_READS_H
#define SIM_RUN_REQUESTS_UNLOGGED_READS_H

#include "sim/run/run.h"

/* Notes such reads of the finished run as an operation type that succeeded. It notes no miss. */
void unlogged_reads_note(struct world *world, const struct scenario *scenario,
			 struct run_result *result);
/* Returns true if one of the runs in `obligations` has noted them. */
bool unlogged_reads_noted(const struct obligations *obligations);
/* Notes the condition for reads that a leader served before it had heard from a quorum. */
void unlogged_reads_note_quorums(const struct world *world, struct obligations *obligations);

#endif
