/*
 * Adds a plug-in's call stacks to the trace. Addresses depend on how the plug-in was compiled, so
 * they are evidence only: they are no part of the violation or its finding ID. All functions do
 * nothing unless the run is traced.
 */
#ifndef SIM_WORLD_BACKTRACE_H
#define SIM_WORLD_BACKTRACE_H

#include "sim/world/trace/trace.h"

/* Emits the current call stack. `process` may be NULL. */
void backtrace_emit_current(struct world *world, const struct process *process);

/* Remembers the current call stack as the place that allocated `memory`, or that freed it. */
void backtrace_note_allocation(struct world *world, const void *memory);
void backtrace_note_free(struct world *world, const void *memory);
/* Emits the stacks that last freed and allocated `memory`, if they are known. */
void backtrace_emit_block(struct world *world, const struct process *process, const void *memory);

/* Remembers the stack that a signal interrupted. `context` is the handler's third argument. */
void backtrace_note_signal(struct world *world, const void *context);
/* Emits and forgets that stack. */
void backtrace_emit_signal(struct world *world, const struct process *process,
			   enum trace_stack role);

/* Frees all remembered stacks. */
void backtrace_forget(void);

#endif
