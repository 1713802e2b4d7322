/*
 * The assembly code that switches between the supervisor, a program and another process.
 *
 * The supervisor's context is its callee-saved registers, which a switch pushes on its stack. Any
 * process that maps the region can then resume it. Until it does, a process must not use that
 * stack, or any other state of the supervisor.
 */
#ifndef SIM_SUPERVISOR_CARRIER_SWITCH_H
#define SIM_SUPERVISOR_CARRIER_SWITCH_H

#include <stddef.h>

#include "sim/supervisor/carrier/region.h"
#include "sim/supervisor/carrier/registers.h"

extern volatile struct switch_state {
	uint64_t stack;            /* Of the saved context. */
	uint64_t thread_pointer;   /* The supervisor's FS base. */
	struct registers *running; /* Set by switch_run(). The caller clears it. */
	struct vectors *vectors;
	uint64_t target;
	struct place *woken; /* Set by the carrier that resumes the supervisor from its place. */
	int64_t home;        /* The process ID. */
} switch_state;

/* Whether the processor and the kernel have the instructions that this code needs. */
bool switch_supported(void);
/* Stores the caller's thread pointer in `switch_state`. */
void switch_setup(void);
/* Starts a program that is loaded in this process, with the initial stack of the System V ABI. */
[[noreturn]] void switch_start(uint64_t entry, void *stack);

/* Each of these four saves the context, and returns in the process that resumes it. */

/* Calls `next`, which must not return, on another stack. */
void switch_suspend(void (*next)(uintptr_t argument), uintptr_t argument, void *stack_end);
/* Stores 1 in the futex `other` and wakes it, or sends SIGUSR2 home if that is NULL. Then parks. */
void switch_hand_over(atomic_int *other, struct place *own);
/* Runs a program's thread. A jump to switch_call() stores its registers, except `rip` and `r11`. */
void switch_run(struct registers *registers, struct vectors *vectors);
/* Loads the vector registers, and stops under ptrace before a call. */
void switch_stop(const struct vectors *vectors);

[[noreturn]] void switch_resume(void);
/* Continues with other registers. It uses one word of the caller's stack. */
[[noreturn]] void switch_load(const struct registers *registers, const struct vectors *vectors);

/* Targets of jumps. switch_enter() stores the vector registers at `rdi`, unless that is 0. Both
 * resume the supervisor. */
void switch_call(void);
void switch_enter(void);

/* Copies memory, and returns true. After a fault at switch_copying(), the tracer can continue at
 * switch_copy_failed(), which returns false. */
bool switch_copy(void *to, const void *from, size_t size);
void switch_copying(void);
void switch_copy_failed(void);

/* Performs a real call in the current process, and returns its result or -errno. The seccomp filter
 * allows the calls from switch_gate() up to switch_gate_end(). */
long switch_gate(long number, const uint64_t arguments[6]);
void switch_gate_end(void);
#define GATE(number, ...) switch_gate(number, (const uint64_t[6]){__VA_ARGS__})

#endif
