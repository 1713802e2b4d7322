/* The driver of the final reads. Call its functions inside world_enter(). */
#ifndef SIM_RUN_READ_BACK_H
#define SIM_RUN_READ_BACK_H

#include "sim/run/run.h"
#include "sim/workload/history.h"

/* Invokes one operation after the final reads, and waits for it. Returns its completion, which is
 * valid until the run continues; or NULL if the run has ended. */
const struct history_record *read_back_request(struct theatre *theatre,
					       const struct script_step *step);

#endif
