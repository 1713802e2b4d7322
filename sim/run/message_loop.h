/*
 * Ends a run of slow nodes early if a loop of messages is taking it to its event limit. Reaching
 * the limit would take minutes, and give the same inconclusive result. Timers feed such a loop;
 * sim/world/guard/multiplication.h detects one that multiplies by itself.
 *
 * A busy cluster is no such loop. The healed cluster must stay unsettled and apply nothing for
 * three protocol timeouts, with more events in each. In the last one, 99% of the messages must be
 * exact copies. At that growth, the event limit must come before the deadline for settling.
 */
#ifndef SIM_RUN_MESSAGE_LOOP_H
#define SIM_RUN_MESSAGE_LOOP_H

#include "sim/run/run.h"

enum { MESSAGE_LOOP_SLOTS = 1024 };

/* The measurements of the current period, which lasts one protocol timeout. It starts zeroed. */
struct message_loop {
	nanoseconds began;
	uint64_t first_event, applied; /* At its start. */
	uint64_t events_before;        /* In the previous period. */
	unsigned growing;              /* The suspicious periods directly before this one. */
	uint64_t messages, distinct;
	uint32_t digests[MESSAGE_LOOP_SLOTS]; /* A collision counts as a distinct message. */
};

/* Call it regularly during each wait for a healed cluster. It may call world_limit(). */
void message_loop_check(struct theatre *theatre, bool settled);

#endif
