/* Decides whether a history gives a reason to suspect that a refused operation took effect. */
#ifndef SIM_CHECK_HISTORY_REFUSAL_H
#define SIM_CHECK_HISTORY_REFUSAL_H

#include "sim/consistency/consistency.h"
#include "sim/workload/history.h"

enum refusal_evidence {
	REFUSAL_NOT_SEEN,
	REFUSAL_POSSIBLE, /* A client saw its value, but that may have another source. */
	REFUSAL_CERTAIN   /* A client saw its value, which has no other source. */
};

/* `refusal` is the index of the record in which the operation failed, and `answer` that of the
 * response that makes the history illegal. */
enum refusal_evidence refusal_evidence(struct world *world, const struct model *model,
				       uint32_t refusal, uint32_t answer);

#endif
