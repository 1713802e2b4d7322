/*
 * Records the calls that plug-ins make to ordeal.h, to learn whether an argument caused a signal.
 *
 * A plug-in's pointers to these functions are replaced by addresses that fault, and the signal
 * handler records the registers and resumes in the real function. That costs microseconds per
 * call and cannot be undone, so it is for a child process. Ordinary runs pay nothing.
 */
#ifndef SIM_WORLD_GUARD_ARGUMENTS_H
#define SIM_WORLD_GUARD_ARGUMENTS_H

#include <signal.h>
#include <stdint.h>

enum { ADDRESS_BITS = 48 }; /* No valid address is longer. x86-64 does not report a longer one. */

struct signal_stack;
struct static_data;
struct world;

/* Records all later calls of the plug-ins that own `statics`. In handler number `handler` of a run
 * with memory checks, each call is also preceded by those checks. Call it before the run. */
void arguments_watch(const struct static_data *statics, unsigned count, uint64_t handler);

/* For the handler of SIGSEGV. Returns true if the signal was a watched call, which then resumes. */
bool arguments_record(struct world *world, const siginfo_t *info, void *context);

/* Returns false if calls are not watched, or if the signal interrupted a call whose arguments
 * cannot have caused it. */
bool arguments_may_explain(const struct world *world, const siginfo_t *info,
			   const struct signal_stack *stack);

/* Returns the kinds of the parameters of a function of ordeal.h: see arguments.c. */
const char *arguments_of(const char *function);

#endif
