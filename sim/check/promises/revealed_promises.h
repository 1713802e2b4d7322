/*
 * The part of persist-before-send that concerns messages which leave from a later handler than the
 * promise that they announce, such as the callback of a sync.
 */
#ifndef SIM_CHECK_PROMISES_REVEALED_PROMISES_H
#define SIM_CHECK_PROMISES_REVEALED_PROMISES_H

#include "sim/check/ledger.h"

/* The callback `revealed_write` of struct observer. */
ticket_t revealed_promise_write(struct world *world, process_id id,
				const struct env_message *message);

#endif
