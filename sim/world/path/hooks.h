/* The calls through which the simulator records steps. Only sim/world includes this header. */
#ifndef SIM_WORLD_PATH_HOOKS_H
#define SIM_WORLD_PATH_HOOKS_H

#include "sim/world/kernel.h"

/* Calls one of the functions below if the run records paths. */
#define PATH_NOTE(hook, world, ...)                                                                \
	(unlikely((world)->outside->paths != NULL) ? hook(world, __VA_ARGS__) : (void)0)

/* A new message waits in its node: for a write, or for the end of a blocking fsync. */
void path_message_held(struct world *, const struct env_message *);
/* The latest sync of the node has made durable the write for which the message waited. */
void path_message_released(struct world *, const struct process *, const struct env_message *);
void path_message_sent(struct world *, const struct env_message *);
/* Sending takes `duration` of the CPU, which ends at `sending_until` of the sender. */
void path_message_charged(struct world *, const struct env_message *, nanoseconds duration);
void path_message_copied(struct world *, const struct env_message *,
			 const struct env_message *copy);
/* The message joins the CPU queue, or the inbox of a paused or blocked node. */
void path_message_queued(struct world *, const struct env_message *);
/* Receiving the queued message will take `duration` of the CPU. */
void path_message_scheduled(struct world *, const struct env_message *, nanoseconds duration);
void path_message_delivered(struct world *, const struct env_message *);

void path_timer_armed(struct world *, const struct timer *);
void path_timer_fired(struct world *, const struct timer *);

/* The current handler needs the write `ticket` to become durable, unless that write is lazy. */
void path_write_issued(struct world *, const struct process *, ticket_t ticket);
void path_sync_started(struct world *, const struct process *);
/* The current handler waits for the sync that has just started, until `blocked_until`. */
void path_sync_blocks(struct world *, const struct process *);
void path_sync_ended(struct world *, const struct process *);

/* The current handler has charged `duration` of the CPU, which ends at `sending_until`. */
void path_cpu_charged(struct world *, const struct process *, nanoseconds duration);

/* The current handler reports an observation about a transaction or its locks. */
void path_txn_observed(struct world *, const struct process *, const struct effect *saw);

/* Frees the graph, if any run has had one. */
void path_free(struct world *);

#endif
