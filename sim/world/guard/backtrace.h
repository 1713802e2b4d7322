/*
 * Adds a plug-in's call stacks to the trace. Addresses depend on how the plug-in was compiled, so
 * they are no part of the violation or its finding ID. Unless the run is traced, only the stack of
 * a fatal signal is read.
 */
#ifndef SIM_WORLD_BACKTRACE_H
#define SIM_WORLD_BACKTRACE_H

#include <signal.h>

#include "sim/world/trace/trace.h"

/* Emits the current call stack. `process` may be NULL. */
void backtrace_emit_current(struct world *world, const struct process *process);

/* Remembers the current call stack as the place that allocated `memory`, or that freed it. */
void backtrace_note_allocation(struct world *world, const void *memory);
void backtrace_note_free(struct world *world, const void *memory);
/* Emits the stacks that last freed and allocated `memory`, if they are known. */
void backtrace_emit_block(struct world *world, const struct process *process, const void *memory);

struct crash_site {
	char function[120];
	char source[80]; /* " (FILE:LINE)", or empty without debug information. */
};

/* Loads the unwinder, which a signal handler cannot do safely. */
void backtrace_prepare(void);
/* Remembers the stack that a signal interrupted, given the handler's arguments. Returns the signal
 * to report: if reading the stack has crashed, that is the earlier one. */
int backtrace_note_signal(struct world *world, const siginfo_t *info, const void *context);
struct signal_stack {
	void *const *returns; /* Return addresses, innermost first. The module owns them. */
	int count;            /* Only 1 if the stack is too damaged to read. */
	bool overflowed;      /* The signal was for an address near the stack pointer. */
};
/* Returns the remembered stack. */
struct signal_stack backtrace_signal_stack(void);
/* Returns true if `code` belongs to a plug-in of the run. */
bool backtrace_is_in_plugin(const struct world *world, const void *code);
/* Returns the innermost function of a plug-in on that stack, valid until the next call. Returns
 * NULL if it has no name, or after a stack overflow, whose function differs between runs. */
const struct crash_site *backtrace_crash_site(const struct world *world);
/* Emits and forgets that stack. */
void backtrace_emit_signal(struct world *world, const struct process *process,
			   enum trace_stack role);

/* Frees all remembered stacks. */
void backtrace_forget(void);

#endif
