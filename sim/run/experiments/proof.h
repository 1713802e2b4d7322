/*
 * The checks that a slow system must pass in a repetition, after it has recovered. They replace the
 * later phases of the run, which the missed bound has prevented.
 */
#ifndef SIM_RUN_EXPERIMENTS_PROOF_H
#define SIM_RUN_EXPERIMENTS_PROOF_H

#include "sim/run/run.h"

/* It starts zeroed. A limit may end the checks early, and refutes nothing. */
struct proof {
	char refutation[SENTENCE_MAX / 2]; /* A clause on the check that failed, or "". */
};

/* Heals the faults if necessary, and shortens all delays. The cluster must then settle, and serve
 * each operation type, the final reads, and an operation like `failed` on the same keys. `failed`
 * may be 0. Call it from `resume` of a repetition. */
void proof_check_service(struct theatre *theatre, request_id failed, struct proof *proof);

#endif
