/* Services of the simulator for sim/external, beyond those of sim/ordeal.h. All of them must be
 * called from a handler. */
#ifndef SIM_WORLD_EXTERNAL_NODES_H
#define SIM_WORLD_EXTERNAL_NODES_H

#include "sim/base/text_tag.h"
#include "sim/world/world.h"

/* Returns the node that runs the handler. */
struct process *world_handler_node(struct env *env);
/* Return the row of the message or timer that is being handled, for tables built at run time. */
unsigned world_handled_message_type(struct env *env);
unsigned world_handled_timer_type(struct env *env);

/* Like env_write_lazily(first), but its cost does not grow with the number of earlier lazy writes.
 * `forced` is the value of disk.forced before the write `first`. */
void world_keep_volatile(struct env *env, ticket_t forced, ticket_t first);
/* Makes the next sync cover every write so far, and starts that sync after the handler. */
void world_request_sync(struct env *env);
/* Marks the handler as the report of a finished sync. */
void world_handler_follows_sync(struct env *env);

/* Returns true if env_buggify() can return true for this point now (buggify.c). */
bool world_buggify_is_enabled(struct env *env, unsigned point);

/* Restarts the handler's CPU time limit, while the handler waits for another process. */
void world_handler_waits(struct env *env);
/* After the handler, the node's programs have ended and are not restarted. Its kernel runs on. */
void world_handler_stops_node(struct env *env);
/* Like env_note(). The tag becomes the subtype of the trace entry. */
void world_handler_notes(struct env *env, enum text_tag tag, const char *text);
/* Ends the run with `protocol-crashed`. `detail` becomes part of the finding ID. `how` completes
 * the sentence "n1 ...". */
[[noreturn]] void world_handler_failed(struct env *env, enum failure_kind kind, const char *detail,
				       const char *how);
/* Likewise for a goroutine or coroutine. Any event can wake one, so the ID omits the event. */
[[noreturn]] void world_task_failed(struct env *env, enum failure_kind kind, const char *detail,
				    const char *how);

#endif
