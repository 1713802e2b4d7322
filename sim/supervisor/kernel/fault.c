/*
 * Decides whether a memory fault has ended a process. Many programs catch SIGSEGV, print a report,
 * and exit or abort, so the status does not show the fault. Others catch it and continue by design.
 *
 *   the handler                          example                    caused the end?
 *   does not return                      a crash report             yes
 *   returns to the faulting instruction  a collector's barrier      no
 *   leaves a fault in generated code     a null check of the JVM    no
 *   leaves it otherwise                  a panic in Go, longjmp()   see ../exits.c
 */
#include <sys/wait.h>

#include "sim/supervisor/kernel/internal.h"

/* The offset of the instruction pointer in a `ucontext_t`, and the most stack that a handler uses.
 */
enum { FRAME_INSTRUCTION_OFFSET = 168, HANDLER_STACK_MAX = 1 << 20 };

static bool is_memory_fault(int signal)
{
	return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGILL ||
	       signal == SIGTRAP;
}

void fault_enter_handler(struct task *task, int signal, uint64_t instruction)
{
	struct handled_fault *fault = &task->process->state->fault;

	/* A crash report may cause further faults while it reads the stack. */
	if (!is_memory_fault(signal) || (fault->thread && task_find(task->machine, fault->thread)))
		return;
	/* A fault that the process has survived before is routine, and keeps its first time. */
	bool repeats = fault->signal == signal && fault->instruction == instruction &&
		       signal != SIGBUS;

	*fault = (struct handled_fault){.signal = signal,
					.time = repeats ? fault->time : task_now(task),
					.instruction = instruction,
					.thread = task->id,
					.context = task->state->tracee.registers.rdx};
}

void fault_observe_call(struct task *task)
{
	struct handled_fault *fault = &task->process->state->fault;
	uint64_t stack = task->state->tracee.registers.rsp, next = 0;

	assert(fault->thread == task->id);
	if (task->call.number == SYS_rt_sigreturn && stack == fault->context) {
		task_read(task, stack + FRAME_INSTRUCTION_OFFSET, &next, sizeof(next));
		fault->thread = 0;
		if (next == fault->instruction)
			fault->signal = 0;
	} else if (fault->context - stack > HANDLER_STACK_MAX) { /* As after siglongjmp(). */
		fault->thread = 0;
	}
}

void fault_note_end(struct process *process, int status)
{
	const struct handled_fault *fault = &process->state->fault;
	struct machine *machine = process->machine;
	struct memory_fault ended = {.time = machine_now(machine),
				     .ended_at = machine_now(machine)};

	assert(!process->ended);
	if (WIFSIGNALED(status) && is_memory_fault(WTERMSIG(status))) {
		ended.signal = WTERMSIG(status);
	} else if (fault->signal &&
		   (fault->thread || !address_is_anonymous(process, fault->instruction))) {
		ended.signal = fault->signal;
		ended.time = fault->time;
		ended.left_handler = !fault->thread;
	}
	if (ended.signal)
		machine->last_fault = ended;
}
