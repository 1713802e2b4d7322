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
/* Output is recent for this long. The writes of one report have no longer gaps than that. */
enum { OUTPUT_RECENT_NS = 1000000000, OUTPUT_GAP_NS = 10000000, OUTPUT_BYTES_MAX = 1 << 20 };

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

/* A process has survived its output if it has since responded to a client. */
static void forget_old_output(struct process *process)
{
	struct process_state *state = process->state;
	const int64_t now = machine_now(process->machine);

	if (!state->last_output.size || state->last_output.size > OUTPUT_BYTES_MAX ||
	    (now - state->output_until > OUTPUT_GAP_NS &&
	     (now - state->output_from > OUTPUT_RECENT_NS ||
	      process->responded_at > state->output_until))) {
		state->last_output.size = 0;
		state->output_from = now;
	}
}

struct text *fault_output_buffer(struct process *process)
{
	if (process->state->ended) /* The host has started it, and reads its console. */
		return NULL;
	forget_old_output(process);
	process->state->output_until = machine_now(process->machine);
	return &process->state->last_output;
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
	forget_old_output(process);
	const uint64_t sent = process->state->foreign_signals;
	const struct text *output = &process->state->last_output;
	const struct process_ending ending = {
		.status = status,
		.fault = ended,
		.killed = WIFSIGNALED(status) && sent & signal_bit(WTERMSIG(status)),
		.told_to_end = sent &
			       (signal_bit(SIGTERM) | signal_bit(SIGQUIT) | signal_bit(SIGABRT)),
		.last_output = output->size ? output->bytes : ""};

	if (machine->on_end)
		machine->on_end(process, &ending);
}
