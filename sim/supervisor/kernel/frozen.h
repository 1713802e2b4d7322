/*
 * Stopped copies of processes, for checkpoints. A process of the in-process supervisor has one real
 * thread, so fork() copies all of it but its shared memory. A copy is traced like any program, and
 * therefore ends with the supervisor.
 */
#ifndef SIM_SUPERVISOR_KERNEL_FROZEN_H
#define SIM_SUPERVISOR_KERNEL_FROZEN_H

#include <sys/types.h>

#include "sim/supervisor/carrier/registers.h"
#include "sim/supervisor/kernel/task.h"

struct frozen {
	pid_t id; /* The real process ID. */
	uint64_t syscall_address;
	struct registers registers;
};

/* Copies a process that has not ended, outside machine_run(). Returns false if it shares its
 * address space, or if the system refuses. */
bool frozen_create(struct frozen *copy, struct process *process);
/* Returns false if the original has been killed from outside, or if the system refuses. */
bool frozen_copy(struct frozen *copy, const struct frozen *original);
void frozen_kill(const struct frozen *frozen);
/* Performs a real call in the copy. Returns its result or -errno. */
long frozen_call(const struct frozen *frozen, int number, const uint64_t arguments[CALL_ARGUMENTS]);

/* Call it while no machine exists, before the supervisor gets the memory of a time with machines.
 */
void frozen_prepare_thaw(void);
/* Makes the copy the real process of `process`. The supervisor's memory must be as it was after
 * frozen_create(). */
void frozen_thaw(const struct frozen *copy, struct process *process);

#endif
