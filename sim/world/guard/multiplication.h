/*
 * Ends a run of slow nodes if messages multiply. The limits of storm.c would take them minutes.
 *
 * A delivery multiplies if its handler sends several messages, and absorbs if it sends none. The
 * messages that no delivery has caused are inputs. If nodes discard duplicates, as in gossip or
 * flooding, an input multiplies at most once at each node. So a finite burst of any size stays
 * within that allowance, and only a loop exceeds it by much.
 */
#ifndef SIM_WORLD_GUARD_MULTIPLICATION_H
#define SIM_WORLD_GUARD_MULTIPLICATION_H

#include "sim/world/world.h"

/* Returns the state for one run, in the arena. `budget` is the number of multiplications that a run
 * may have beyond its allowance. */
struct multiplication *multiplication_new(struct world *world, uint64_t budget);
/* Call it for each message of a handler, also if that message waits for the disk. */
void multiplication_note_send(const struct world *world, struct multiplication *state,
			      const struct env_message *message);
/* Call it after each event. It calls world_limit() if the run has exceeded its budget. */
void multiplication_check(struct world *world, struct multiplication *state);
/* Returns a lower bound of the events that have been both caused and executed at the current time.
 * With a constant latency, a large burst arrives at one instant, but does not stop the clock. */
uint64_t multiplication_immediate_events(const struct multiplication *state);
/* If multiplication_check() has ended the run, names the messages of the loop, and returns true.
 * `state` may be NULL.
 */
bool multiplication_describe(const struct world *world, const struct multiplication *state,
			     char *text, size_t size);

#endif
