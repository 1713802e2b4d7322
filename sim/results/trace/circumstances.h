/* Selects the trace lines that show how the environment contributed to a violation: the faults
 * before it, the writes that a power cut lost, failed system calls, dropped messages and
 * clients' timeouts. */
#ifndef SIM_RESULTS_CIRCUMSTANCES_H
#define SIM_RESULTS_CIRCUMSTANCES_H

#include "sim/external/external.h"
#include "sim/results/trace/evidence.h"

/* The note that follows the selected losses of a power cut, if it had more. */
#define CIRCUMSTANCES_FURTHER_LOSSES "further losses are in " EXTERNAL_LOG_FILE

/* Returns how many of a run's `count` faults a report lists. It omits the earliest ones. */
static inline size_t circumstances_listed_faults(size_t count)
{
	enum { ALL_UP_TO = 16, OF_MORE = 6 };

	return count <= ALL_UP_TO ? count : OF_MORE;
}

/* A program's event may follow from any earlier one, so its causal chain can have the wrong
 * request. Returns the requests that `evidence` should have, like circumstances_select(). Removes
 * those that are known to be unrelated, and their responses. */
struct evidence circumstances_requests(const struct violation *violation, struct evidence *evidence,
				       FILE *spool);

/* Reads the spool from its start, and returns lines to add to `evidence`, in no particular order.
 * The caller frees `lines`. */
struct evidence circumstances_select(struct world *world, const struct violation *violation,
				     const struct evidence *evidence, FILE *spool);

/* Likewise returns the last crash, restart and loss of data of each node that the violation cites.
 * Conflicting facts also get the last loss of another node, which may have been in their quorum. */
struct evidence circumstances_damage(struct world *world, const struct violation *violation,
				     FILE *spool);

#endif
