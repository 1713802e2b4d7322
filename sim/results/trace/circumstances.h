/* Selects the trace lines that show how the environment contributed to a violation: the faults
 * around its events, the writes that a power cut lost, and dropped messages. */
#ifndef SIM_RESULTS_CIRCUMSTANCES_H
#define SIM_RESULTS_CIRCUMSTANCES_H

#include "sim/results/trace/evidence.h"

/* Reads the spool from its start, and returns lines to add to `evidence`, in no particular order.
 * The caller frees `lines`. */
struct evidence circumstances_select(struct world *world, const struct violation *violation,
				     const struct evidence *evidence, FILE *spool);

#endif
