/* See frozen.h. */
#include "sim/supervisor/kernel/frozen.h"

#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/own_traps.h"
#include "sim/supervisor/kernel/internal.h"

long frozen_call(const struct frozen *frozen, int number, const uint64_t arguments[CALL_ARGUMENTS])
{
	struct tracee tracee = {.process = frozen->id,
				.thread = frozen->id,
				.stop = STOP_BETWEEN,
				.registers = frozen->registers,
				.syscall_address = frozen->syscall_address};

	return tracee_is_child(frozen->id) ? tracee_call(&tracee, number, arguments) : -ESRCH;
}

bool frozen_copy(struct frozen *copy, const struct frozen *original)
{
	long id = frozen_call(original, SYS_clone,
			      (uint64_t[CALL_ARGUMENTS]){CLONE_PARENT | SIGCHLD});
	int status = 0;

	if (id <= 0)
		return false;
	*copy = *original;
	copy->id = (pid_t)id;
	while (waitpid(copy->id, &status, __WALL) < 0 && errno == EINTR)
		continue;
	return WIFSTOPPED(status);
}

static bool shares_memory(const struct process *process)
{
	for (const struct process *other = process->machine->processes; other; other = other->next)
		if (other != process && !other->ended &&
		    other->state->space == process->state->space)
			return true;
	return false;
}

bool frozen_create(struct frozen *copy, struct process *process)
{
	assert(!process->ended);
	const struct tracee *tracee = &process->tasks->state->tracee;

	assert(tracee->carrier);
	if (shares_memory(process) || tracee->stop == STOP_LOST)
		return false;
	/* Afterwards the registers of all threads are in the supervisor's memory. */
	carrier_seize(tracee->carrier, tracee->vectors);
	tracee->carrier->loaded = NULL;
	/* Calls use the instruction at which it has stopped, in the supervisor's code. The usual
	 * one is in the machine's vDSO, whose memory is reused after the run. */
	struct frozen original = {.id = process->host_id};

	if (syscall(SYS_ptrace, (long)GET_REGISTERS, (long)original.id, 0L, &original.registers))
		return false;
	original.syscall_address = original.registers.rip - SYSCALL_INSTRUCTION_BYTES;
	assert(region_contains(original.syscall_address));
	return frozen_copy(copy, &original);
}

void frozen_kill(const struct frozen *frozen)
{
	if (!tracee_is_child(frozen->id))
		return;
	kill(frozen->id, SIGKILL);
	tracee_reap(frozen->id);
}

void frozen_prepare_thaw(void)
{
	assert(!carrier_next(NULL));
	tracee_pin(true);
	own_traps_set(true);
}

void frozen_thaw(const struct frozen *copy, struct process *process)
{
	struct carrier *carrier = process->tasks->state->tracee.carrier;
	cpu_set_t cpus;

	assert(carrier->stopped);
	assert(!carrier->loaded);
	carrier->id = process->host_id = copy->id;
	for (struct task *task = process->tasks; task; task = task->next)
		task->state->tracee.process = task->state->tracee.thread = copy->id;
	if (sched_getaffinity(0, sizeof(cpus), &cpus) == 0)
		sched_setaffinity(copy->id, sizeof(cpus), &cpus);
}
